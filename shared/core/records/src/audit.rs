//! The audit trail: chains of events that are linked by digests (`R52`, `R6`), their archive, and everything that is
//! derived from events.

pub mod announce;
pub mod archive;
mod chain;
mod dismissal;
mod event;
pub mod history;
pub mod measure;
pub mod outside_changes;
mod seal;
mod shown;
pub mod witness;

pub use chain::{Chain, ChainHead, ChainNameError};
pub use dismissal::DismissalEffect;
pub use event::{AuditEvent, ChangedDocument, EVENT_LIMIT, EventKind, EventSchema, PolicyChecksStatus};
pub use seal::{ChainError, SealedEvent, verify};
pub use shown::{ShownFinding, ShownFindings};
