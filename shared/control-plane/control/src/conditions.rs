//! The conditions of auto-approval that a plan does not show (docs/guides/merges.md).
//!
//! `facts` reads what is recorded about the state, upstream workspaces and the branch. `rule` turns that into violations, and `shown`
//! remembers which of them a run displays. `guard` makes findings of them, `late_findings` adds those that arise while approvers
//! wait, and `authorize` refuses a run with one that nobody was shown.

pub(crate) mod bypass;
pub(crate) mod facts;
pub(crate) mod forbidden;
pub mod forecast;
mod late_findings;
pub(crate) mod rule;
pub(crate) mod shown;

pub use late_findings::show_late_findings;
pub use shown::{end_shown_pause, end_shown_stops, repeated_rejection};
