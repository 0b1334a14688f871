//! Approvals of runs: by several people, with signatures, and the budget of automatic ones.

pub mod agreements;
pub mod approval_budget;
pub mod candidates;
pub mod places;
pub(crate) mod shown_findings;
pub(crate) mod signed_approvals;
