//! What auditors read and verify.

mod access;
pub(crate) mod approvals;
mod evidence;
mod exceptions;
mod export;
mod merges;
pub(crate) mod outside_changes;
mod receipts;
pub(crate) mod records;
pub(crate) mod reports;
