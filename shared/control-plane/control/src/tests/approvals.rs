//! Decisions of people, and the budget of automatic ones.

pub(crate) mod agreements;
pub(crate) mod approval_budget;
pub(crate) mod callbacks;
pub(crate) mod decisions;
mod recorded;
mod revocation;
pub(crate) mod signed_approvals;
