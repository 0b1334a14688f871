//! Signed approvals: who can sign for a workspace, and whether a signature counts. Signatures are those of `ssh-keygen -Y sign`.
//!
//! The crate is pure: no I/O, no clock, no randomness. The runner, the control plane and the command line use the same checks. [`Approvers`]
//! and [`Signer`] can only be created by them.

mod approvers;
mod error;
mod key;
mod list;
mod revocation;
mod signature;
mod statement;
#[cfg(any(test, feature = "test-keys"))]
pub mod test_keys;
#[cfg(test)]
mod tests;

pub use approvers::{Approver, Approvers, Signer, next_version};
pub use error::{ApprovalError, ApproversError, ListProblem, Missing};
pub use key::{KeyError, PublicKey};
pub use list::{ApproversList, ApproversParameter, ListSchema};
pub use plangate_records::protocol::approvers::{
    APPROVALS_LIMIT, ApproverKey, ApproversSummary, SIGNATURES, SignedApproval,
};
pub use revocation::{REVOCATION_NAMESPACE, SignedRevocation, revocation_statement};
pub use signature::SignatureError;
pub use statement::{Expected, LONGEST, Scope, SignedDecision, Statement, StatementError, StatementSchema};

/// The namespace of signed approvals: the argument of `ssh-keygen -Y sign -n`.
pub const APPROVAL_NAMESPACE: &str = "plangate-approval";

/// The namespace of signed lists of approvers.
pub const APPROVERS_NAMESPACE: &str = "plangate-approvers";
