//! Keeps the roles of applies from plans, across workspaces (`R18`). Several workspaces may share a role in one phase.

use std::collections::BTreeSet;

use plangate_api::ErrorCode;
use plangate_base::types::Phase;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::aws_roles::{AwsRole, roles_of_phase};
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::documents::{self, current, workspace_spec};
use crate::error::{Error, Refusal};
use crate::ports::store::{MOST_KEYS, Store};
use crate::table::keys::config_key;

/// Checks the roles that the workspace `id` gets anew. Those that it has already stay, so that an existing workspace can still be changed.
///
/// Documents of older releases reserve no such roles, so all workspaces are read. Every change also writes the revision of the
/// configuration, which keeps two of them from passing at once.
pub(super) async fn check(store: &dyn Store, id: &str, old: &[AwsRole], new: &WorkspaceSpec) -> Result<(), Error> {
    let added = |phase| &roles_of_phase(&new.aws_roles, phase) - &roles_of_phase(old, phase);
    let (of_plans, of_applies): (BTreeSet<String>, BTreeSet<String>) = (added(Phase::Plan), added(Phase::Apply));
    if of_plans.is_empty() && of_applies.is_empty() {
        return Ok(());
    }
    let others = documents::workspaces(store).await?.into_iter().filter(|other| other.as_str() != id);
    let keys = Vec::from_iter(others.map(|other| config_key(DocumentKind::Workspace, other.as_str())));
    for chunk in keys.chunks(MOST_KEYS) {
        for item in store.get_all(chunk).await?.iter().flatten() {
            // A corrupt document starts no run.
            let Some(Ok(other)) = current(item).ok().flatten().map(|document| workspace_spec(document.spec)) else {
                continue;
            };
            if let Some(role) = of_plans.intersection(&roles_of_phase(&other.aws_roles, Phase::Apply)).next() {
                return Err(refusal(role, "plan_role", "apply_role"));
            }
            if let Some(role) = of_applies.intersection(&roles_of_phase(&other.aws_roles, Phase::Plan)).next() {
                return Err(refusal(role, "apply_role", "plan_role"));
            }
        }
    }
    Ok(())
}

fn refusal(role: &str, own: &str, other: &str) -> Error {
    let message = format!(
        "`aws_roles`: the `{own}` `{role}` is also the `{other}` of another workspace, so unreviewed plans could use \
         permissions that are meant for applies"
    );
    Refusal::new(ErrorCode::NotUnique, message).into()
}
