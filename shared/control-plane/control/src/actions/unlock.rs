//! Proposing to remove the lock of a state. It is an applicable run, so it has the workspace's lock, the approvals and the signed order of
//! an apply. While it holds that lock, no other task of plangate can hold the lock of the state.
//!
//! plangate does not try to recognize a lock that its own task left behind: a killed task reports no lock ID, and the
//! holder's name cannot be verified. The audit log has a separate event for an unlock, because reports take every other
//! applied run as proof that the infrastructure matched the configuration.

use plangate_api::{ErrorCode, ProposeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::types::{Kind, StoredObject};

use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::ports::objects::bundle_key;
use crate::workspaces::state_tracker::is_applying;

/// Requires that a proposal with the option `unlock` asks for nothing else, and that no apply is running.
pub(super) async fn require_possible(context: &StepContext<'_>, request: &ProposeRequest) -> Result<(), Error> {
    let has_configuration =
        request.bundle != Digest::of(b"") || request.make_current || request.rollback || request.undo_drift;
    let names_other_runs = request.derived_from.is_some() || !request.after.is_empty();
    if request.kind != Kind::Applicable || has_configuration || names_other_runs {
        let message = "a run that removes a state lock must have the kind `applicable` and the digest of zero bytes as its \
             `bundle`, and must not refer to another run";
        return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
    }
    if is_applying(context.store, &request.workspace).await? {
        let message = "an apply is running in this workspace, and it may be holding the state lock";
        return Err(Refusal::new(ErrorCode::StateLockInUse, message).into());
    }
    Ok(())
}

/// What the record, the orders and the signatures of such a run have in place of a bundle. The object does not exist.
pub(super) fn no_bundle(bucket: &str, workspace: &WorkspaceId) -> StoredObject {
    let digest = Digest::of(b"");
    StoredObject { bucket: bucket.to_owned(), key: bundle_key(workspace, &digest), version_id: None, digest, bytes: 0 }
}
