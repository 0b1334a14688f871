//! Names the other workspaces that own objects of a run, as far as the caller may read them.

use std::collections::BTreeMap;

use plangate_control::Error;
use plangate_control::access::Caller;
use plangate_control::documents::existing_workspace;
use plangate_control::workspaces::owned_objects;
use plangate_control::workspaces::owned_objects::Match;
use plangate_findings::Detail;
use plangate_records::config::grant::Action;
use plangate_wire::{OtherOwner, RunView};

use crate::api::context::RequestContext;

pub(super) async fn add_to(context: &RequestContext<'_>, caller: &Caller, view: &mut RunView) -> Result<(), Error> {
    // The record keeps a finding of each reason, but that one can be about two addresses of the plan.
    if view.run.unrecorded_findings() == 0
        && !view.run.findings().iter().any(|finding| finding.detail() == Some(Detail::InOtherWorkspace))
    {
        return Ok(());
    }
    let mut by_owner: BTreeMap<_, Vec<String>> = BTreeMap::new();
    for Match { address, workspace } in owned_objects::matches(context.store, &view.run.id).await? {
        if caller.may(Action::Read, Some(&workspace)) {
            by_owner.entry(workspace).or_default().push(address);
        }
    }
    for (workspace, addresses) in by_owner {
        let spec = existing_workspace(context.store, &workspace).await?;
        let name = spec.map_or_else(|| workspace.to_string(), |spec| spec.name);
        view.other_owners.push(OtherOwner { workspace, name, addresses });
    }
    Ok(())
}
