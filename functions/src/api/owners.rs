//! Names the other workspaces that own or use objects of a run, as far as the caller may read them.

use std::collections::BTreeMap;

use plangate_api::{OtherWorkspace, RunView};
use plangate_base::ids::RunId;
use plangate_control::Error;
use plangate_control::access::Caller;
use plangate_control::documents::existing_workspace;
use plangate_control::workspaces::owned_objects;
use plangate_control::workspaces::owned_objects::{Match, Relation};
use plangate_findings::Detail;
use plangate_records::settings::grant::Action;

use crate::api::context::RequestContext;

pub(super) async fn add_to(context: &RequestContext<'_>, caller: &Caller, view: &mut RunView) -> Result<(), Error> {
    // The record keeps a finding of each reason, but that one can have another detail.
    let is_cut = view.run.unrecorded_findings() > 0;
    let details = Vec::from_iter(view.run.findings().iter().filter_map(|finding| finding.detail()));
    if is_cut || details.contains(&Detail::InOtherWorkspace) {
        view.other_owners = readable(context, caller, Relation::Owns, &view.run.id).await?;
    }
    if is_cut || details.iter().any(|detail| matches!(detail, Detail::UsedElsewhere(_))) {
        view.other_users = readable(context, caller, Relation::Uses, &view.run.id).await?;
    }
    Ok(())
}

async fn readable(
    context: &RequestContext<'_>,
    caller: &Caller,
    relation: Relation,
    run: &RunId,
) -> Result<Vec<OtherWorkspace>, Error> {
    let mut by_workspace: BTreeMap<_, Vec<String>> = BTreeMap::new();
    for Match { address, workspace } in owned_objects::matches(context.store, relation, run).await? {
        if caller.may(Action::Read, Some(&workspace)) {
            by_workspace.entry(workspace).or_default().push(address);
        }
    }

    let mut others = Vec::new();
    for (workspace, addresses) in by_workspace {
        let spec = existing_workspace(context.store, &workspace).await?;
        let name = spec.map_or_else(|| workspace.to_string(), |spec| spec.name);
        others.push(OtherWorkspace { workspace, name, addresses });
    }
    Ok(others)
}
