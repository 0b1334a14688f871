//! What a finding is: a reason why a run cannot be auto-approved.
//!
//! 1. A check in `policy-checks` or `control` reports a [`Finding`]: a [`FindingCode`], an address and a typed [`Detail`].
//! 2. The run stores it as a [`FindingRecord`], in a [`PolicyChecksRecord`]. The detail becomes the text `path`.
//! 3. Readers get the typed finding back, and [`Headline`] gives its words and its [`Severity`]. With the redacted plan at hand,
//!    `overview` can say more.
//!
//! ```
//! use plangate_findings::{Detail, Finding, FindingCode, FindingRecord, Headline};
//!
//! let finding = Finding::plan(FindingCode::Rollback).with(Detail::Undoes("#4".into()));
//! let stored = FindingRecord::from(&finding);
//! assert_eq!(stored.detail(), finding.detail);
//! println!("{}", Headline::new(&finding).text);
//! ```

mod broken_reference;
mod broken_rule;
mod detail;
mod finding;
mod finding_code;
mod forbid_match;
mod grade;
mod headline;
mod policy_checks_record;
mod quote;
mod record;
mod rule_warnings;
mod severity;
mod template;
mod text;
mod verdicts;

pub use broken_reference::{BrokenReference, ReferenceProblem};
pub use broken_rule::{BrokenRule, Parties};
pub use detail::{Detail, MissingPermission, PermissionObstacle, VersionChange, deposed_key, filter_path};
pub use finding::Finding;
pub use finding_code::FindingCode;
pub use forbid_match::{Certainty, ForbidEffect, ForbidMatch};
pub use grade::Grade;
pub use headline::{Headline, other_workspaces_use};
pub use policy_checks_record::{MAX_RECORDED_FINDINGS, PolicyChecksRecord, RequiredApproval, RuleSetRecord};
pub use quote::{code, quote};
pub use record::FindingRecord;
pub use rule_warnings::{RuleWarning, RuleWarnings};
pub use severity::{Severity, SeverityCounts};
pub use template::ToText;
pub use text::{List, ObjectName, Part, Text};
pub use verdicts::{ChangePlace, ChangeVerdicts};
