//! What a finding is.

mod finding;
mod forbid_match;
mod grade;
mod guardrail_record;
mod quote;
mod reason;
mod record;
mod severity;

pub use finding::{Finding, UNKNOWN_STATE_ORIGIN};
pub use forbid_match::{Certainty, ForbidEffect, ForbidMatch};
pub use grade::Grade;
pub use guardrail_record::{GuardrailRecord, MAX_RECORDED_FINDINGS, RequiredApproval, RuleSetRecord};
pub use quote::code;
pub use reason::Reason;
pub use record::FindingRecord;
pub use severity::{CORRECTION_PREFIX, Severity, SeverityCounts};
