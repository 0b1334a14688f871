//! What a signer signs to take back all approvals of a run.

use plangate_base::ids::{RunId, WorkspaceId};
use serde::{Deserialize, Serialize};

/// The namespace of signed revocations: the argument of `ssh-keygen -Y sign -n`.
pub const REVOCATION_NAMESPACE: &str = "plangate-revocation";

/// A revocation and its SSH signature.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignedRevocation {
    /// The text from [`revocation_statement`].
    pub statement: String,
    /// The signature, as `ssh-keygen -Y sign` writes it.
    pub signature: String,
}

/// The exact text to sign. It never expires, because a run is applied at most once.
pub fn revocation_statement(workspace: &WorkspaceId, run: &RunId) -> String {
    format!(r#"{{"schema":"plangate.revocation.v1","workspace":"{workspace}","run":"{run}"}}"#)
}
