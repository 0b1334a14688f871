//! Whether the runner has the identity that the order names, and whether that belongs to the workspace (`R16`, `R18`).

use plangate_base::ids::WorkspaceId;
use plangate_base::types::Phase;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::identity::{is_session_of, role_of_session};

use crate::error::{Result, RunnerError};

/// Checks that `caller`, as STS returns it, is a session of the role `role`, and that this is not a role of another workspace. The names of a
/// workspace's roles contain its id, so a task with the role of one workspace cannot work for another, whatever its order says. STS does not return
/// the path of a role, so a role that has the id only there passes.
///
/// The order of a plan is not signed. So the role that can change the infrastructure never plans, because providers and data sources of a plan run
/// before anybody has approved something.
///
/// # Errors
/// `identity-mismatch`.
pub(crate) fn check(caller: &str, role: &str, workspace: &WorkspaceId, phase: Phase) -> Result<()> {
    let name = role_of_session(caller).unwrap_or_default();
    let detail = if !is_session_of(caller, role) {
        format!("the runner task runs as `{caller}`, but its work order requires the role `{role}`")
    } else if workspaces(name).next().is_some() && workspaces(name).all(|named| named != *workspace) {
        format!("the role `{role}` does not belong to the workspace {workspace}")
    } else if phase == Phase::Plan && name.ends_with(&format!("{workspace}-{}", Phase::Apply)) {
        format!("the role `{role}` is an apply role, and cannot be used for a plan")
    } else {
        return Ok(());
    };
    Err(RunnerError::failed(FailureReason::IdentityMismatch, detail))
}

/// The ids of workspaces in the name of a role.
fn workspaces(name: &str) -> impl Iterator<Item = WorkspaceId> {
    name.match_indices("ws-").filter_map(|(at, _)| name.get(at..at + 19)?.parse().ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_role_works_for_its_own_workspace_and_phase() {
        let (own, other): (WorkspaceId, _) = ("ws-0000000000000001".parse().unwrap(), "ws-0000000000000002");
        for (path, name, phase, fits) in [
            ("/plangate/apply/gate/", format!("gate-{own}-apply"), Phase::Apply, true),
            ("/plangate/plan/gate/", format!("gate-{own}-plan"), Phase::Plan, true),
            ("/plangate/apply/ws-0000000000000001/", "deployer".to_owned(), Phase::Apply, true),
            ("/plangate/apply/gate/", format!("gate-{other}-apply"), Phase::Apply, false),
            ("/plangate/apply/gate/", format!("gate-{own}-apply"), Phase::Plan, false),
        ] {
            let (caller, role) = (
                format!("arn:aws:sts::111122223333:assumed-role/{name}/task"),
                format!("arn:aws:iam::111122223333:role{path}{name}"),
            );
            assert_eq!(check(&caller, &role, &own, phase).is_ok(), fits, "{role}");
        }
    }
}
