//! Decisions and their signatures.

pub(crate) mod approvers;
pub(crate) mod decisions;
mod revocations;
pub(crate) mod signed_approvals;
