//! `approve`, `reject`, `cancel` and `approvers`: decisions, and the keys that sign them.

pub(crate) mod approve;
pub(crate) mod approver_lists;
pub(crate) mod approvers;
pub(crate) mod cancel;
pub(crate) mod decision;
pub(crate) mod reject;
pub(crate) mod revocation;
pub(crate) mod signed_approval;
pub(crate) mod ssh_key;
