//! The keys of the objects that the control plane and the runner exchange. All are in the exchange bucket, unless their
//! comment names the workspace's own bucket.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Phase;

use crate::protocol::receipt::FIRST_CLAIM;

/// In the sealed bucket: the secrets of the environment of which the state has a copy. Plans can read both.
pub const COPIES_KEY: &str = "state/plangate-copies.json";

/// In the sealed bucket: the places of the state that were hidden at the last apply.
pub const HIDDEN_PLACES_KEY: &str = "state/plangate-hidden.json";

/// In the sealed bucket: the lock file of the last apply. Only the apply role writes below `state/`.
pub const APPLIED_LOCK_KEY: &str = "state/plangate-applied.lock.hcl";

/// The price file. Only whoever installs plangate writes it, and its older versions stay.
pub const PRICES_KEY: &str = "prices/current.json";

/// What the keys of bundles begin with.
pub const BUNDLES: &str = "bundles/";

/// The key of a bundle.
pub fn bundle_key(workspace: &WorkspaceId, digest: &Digest) -> String {
    format!("{BUNDLES}{workspace}/{}.tar.zst", digest.hex())
}

/// The workspace and the digest of the bundle with this key, if it is the key of one.
pub fn bundle_of_key(key: &str) -> Option<(WorkspaceId, Digest)> {
    let (workspace, name) = key.strip_prefix(BUNDLES)?.split_once('/')?;
    Some((workspace.parse().ok()?, format!("sha256:{}", name.strip_suffix(".tar.zst")?).parse().ok()?))
}

/// The key of a phase's work order.
pub fn order_key(workspace: &WorkspaceId, run: &RunId, phase: Phase) -> String {
    format!("orders/{workspace}/{run}/{phase}.json")
}

/// The key of the detached signatures of the apply order.
pub fn signatures_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("orders/{workspace}/{run}/apply.sig.json")
}

/// The key of the signed approvals of a run: a JSON list of [`SignedApproval`](crate::protocol::approvers::SignedApproval).
pub fn approvals_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("orders/{workspace}/{run}/apply.approvals.json")
}

/// The key of the empty object that asks the runner to interrupt the apply. The apply roles of all releases may read `apply*.json`.
pub fn interruption_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("orders/{workspace}/{run}/apply.interrupt.json")
}

/// The key of a signer's revocation of all approvals of a run. No role of plangate can write it.
pub fn revocation_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("orders/{workspace}/{run}/apply.revocation.json")
}

/// The name in the metadata of a receipt with which its runner says that it looks for revocations.
pub const CHECKS_REVOCATIONS: &str = "plangate-checks-revocations";

/// The name of the SSM parameter with a version of the workspace's list of approvers. Versions count from 1.
pub fn approvers_parameter(workspace: &WorkspaceId, version: u32) -> String {
    format!("/plangate/{workspace}/approvers/{version}")
}

/// The name of the SSM parameter with the [keys](crate::protocol::receipt_keys::ReceiptKeys) that sign the workspace's receipts. It has the same
/// permissions as the lists of approvers beside it.
pub fn receipt_keys_parameter(workspace: &WorkspaceId) -> String {
    format!("/plangate/{workspace}/approvers/receipt-keys")
}

/// The name under which a receipt carries the token of the execution that waits for it, in the metadata of its object. The token only
/// resumes the execution, and proves nothing.
pub const TASK_TOKEN: &str = "plangate-task-token";
/// What stands there instead if the run continues only at the end of the task.
pub const NO_TASK_TOKEN: &str = "none";

/// The key of a phase's receipt.
pub fn receipt_key(workspace: &WorkspaceId, run: &RunId, phase: Phase) -> String {
    format!("receipts/{workspace}/{run}/{phase}.json")
}

/// The run and the phase of the receipt with this key, if it is the key of one.
pub fn receipt_of_key(key: &str) -> Option<(RunId, Phase)> {
    let (_, place) = key.strip_prefix("receipts/")?.split_once('/')?;
    let (run, phase) = place.strip_suffix(".json")?.split_once('/')?;
    Some((run.parse().ok()?, phase.parse().ok()?))
}

/// The key of the plan document.
pub fn document_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("documents/{workspace}/{run}.json")
}

/// The key of the plan artifact, in the workspace's own bucket.
pub fn artifact_key(run: &RunId) -> String {
    format!("artifacts/{run}/plan.tfplan")
}

/// The key of the projection.
pub fn projection_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("projections/{workspace}/{run}.json")
}

/// The key of the copy in format 1 that releases before 0.9 stored. Their approvals can name it.
pub fn former_projection_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("projections/{workspace}/{run}.v1.json")
}

/// The key of a claim. That of the first one is the beginning of all others.
pub fn claim_key(workspace: &WorkspaceId, run: &RunId, number: u32) -> String {
    match number {
        FIRST_CLAIM => format!("claims/{workspace}/{run}"),
        _ => format!("claims/{workspace}/{run}.{number}"),
    }
}

/// The key of the empty object with which `authorize` resumes a recalled apply, and allows a runner the claim with this number.
pub fn resumption_key(workspace: &WorkspaceId, run: &RunId, number: u32) -> String {
    format!("orders/{workspace}/{run}/apply.resumption-{number}.json")
}

/// The key of the apply result.
pub fn result_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("results/{workspace}/{run}.json")
}

/// The key of the [`Head`](plangate_base::outputs::Head) of a workspace's outputs. Each apply overwrites it.
pub fn outputs_head_key(workspace: &WorkspaceId) -> String {
    format!("outputs/{workspace}/head.json")
}

/// The key of the object that names the workspace which applies the state at this place of a team's own backend. It ends like a
/// head's, which every workspace can read.
pub fn state_owner_key(bucket: &str, key: &str) -> String {
    format!("outputs/states/{bucket}/{key}/head.json")
}

/// The key of the [`Outputs`](plangate_base::outputs::Outputs) that an apply has published.
pub fn outputs_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("outputs/{workspace}/{run}/outputs.json")
}

/// The key of the addresses that an apply has published: a JSON list.
pub fn resources_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("outputs/{workspace}/{run}/resources.json")
}

/// The key of the objects that the workspace owns after an apply: a JSON list of digests.
pub fn objects_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("outputs/{workspace}/{run}/objects.json")
}

/// The key of the [`PublishedResource`](plangate_base::outputs::PublishedResource)s after an apply: a JSON list.
pub fn inventory_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("outputs/{workspace}/{run}/inventory.json")
}

/// The key of the identifiers that the workspace uses after an apply: a JSON list of digests.
pub fn uses_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("outputs/{workspace}/{run}/uses.json")
}

/// The key of the same list for a plan in side-by-side mode. It counts only once the control plane has adopted it.
pub fn planned_uses_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("projections/{workspace}/{run}.uses.json")
}

/// The key of a run's findings and verdicts as people read them. It is beside the projection, because it has some of its values.
pub fn judgement_key(workspace: &WorkspaceId, run: &RunId) -> String {
    format!("projections/{workspace}/{run}.judgement.json")
}

/// The beginnings of the keys of all that a run shows of its plan: the redacted plan, what is made of that, and the logs.
pub fn shown_prefixes(workspace: &WorkspaceId, run: &RunId) -> [String; 2] {
    [format!("projections/{workspace}/{run}."), format!("logs/{workspace}/{run}/")]
}

/// The key of a phase's log, or of its first part.
pub fn log_key(workspace: &WorkspaceId, run: &RunId, phase: Phase) -> String {
    format!("logs/{workspace}/{run}/{phase}.log")
}

/// The key of a part of a long log, counted from 1. The policies of workspaces permit `logs/WORKSPACE/*/PHASE.log`, where `*` also
/// stands for several folders.
pub fn log_part_key(workspace: &WorkspaceId, run: &RunId, phase: Phase, number: usize) -> String {
    match number {
        0 | 1 => log_key(workspace, run, phase),
        _ => format!("logs/{workspace}/{run}/part-{number}/{phase}.log"),
    }
}

/// The key of a state that the engine could not save, in the workspace's own bucket.
pub fn errored_state_key(run: &RunId) -> String {
    format!("sealed/{run}/errored.tfstate")
}

/// The key of the state from before a run's apply, in the workspace's own bucket. Only a state without versions is copied there.
pub fn state_copy_key(run: &RunId) -> String {
    format!("sealed/{run}/before.tfstate")
}

/// The key of an empty object in the workspace's own bucket: an apply has said that it cannot list the versions in `bucket`.
pub fn versions_denied_key(bucket: &str) -> String {
    format!("sealed/versions-denied/{bucket}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_key_of_a_receipt_tells_its_run_and_phase() {
        let run = RunId::new("2026-11-30T05:00:00Z".parse().unwrap(), [1; 10]);
        let workspace = "ws-0000000000000001".parse().unwrap();
        for phase in [Phase::Plan, Phase::Apply] {
            assert_eq!(receipt_of_key(&receipt_key(&workspace, &run, phase)), Some((run.clone(), phase)));
        }
        assert_eq!(receipt_of_key(&order_key(&workspace, &run, Phase::Plan)), None);
        assert_eq!(receipt_of_key("receipts/plan.json"), None);
    }
}
