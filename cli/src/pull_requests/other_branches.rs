//! `plangate.yaml` can list the workspaces of several branches, and a change concerns only those of its own.

use std::collections::BTreeSet;

use plangate_api::{Document, Push, WhoamiAnswer};
use plangate_base::ids::WorkspaceId;
use plangate_records::settings::grant::Action;

use super::change::Changeset;
use super::repository_workspace::RepositoryWorkspace;
use crate::api::Api;
use crate::error::CliError;

/// Does not plan a workspace that tracks another branch, if another workspace of its directory tracks that of the change. No workspace
/// tracks the target of a stacked pull request, so that keeps all its previews.
pub(super) fn prefer_own(change: &Changeset, workspaces: &mut [RepositoryWorkspace]) {
    let Some(branch) = change.branch() else { return };
    // `None` if it is not known.
    let tracks = |workspace: &RepositoryWorkspace| {
        let document = workspace
            .document
            .as_ref()
            .filter(|document| document.spec.pointer("/pull_requests/repository").is_some())?;
        match tracked_branch(document).or(change.default_branch.as_deref()) {
            Some(tracked) => Some(tracked == branch),
            // A wrong guess only leaves out a workspace that names another branch.
            None => matches!(branch, "main" | "master").then_some(true),
        }
    };
    let served =
        BTreeSet::from_iter(workspaces.iter().filter(|one| tracks(one) == Some(true)).map(|one| one.folder.clone()));
    for workspace in workspaces.iter_mut().filter(|one| served.contains(&one.folder) && tracks(one) == Some(false)) {
        workspace.is_affected = false;
    }
}

/// Leaves the workspaces of other branches out of a push, unless the caller may propose there. The job of a branch has permissions only
/// for the workspaces of that branch.
pub(super) fn leave_out(api: &Api<'_>, push: &Push, workspaces: &mut [RepositoryWorkspace]) -> Result<(), CliError> {
    let pushed = push.branch.as_str();
    let is_named =
        workspaces.iter().filter_map(|one| tracked_branch(one.document.as_ref()?)).any(|name| name == pushed);
    // Without a name, a workspace tracks the default branch. Only the grants tell whether that is this one.
    let may_track_other = |document: &Document| tracked_branch(document).map_or(is_named, |name| name != pushed);
    if !workspaces.iter().filter_map(|one| one.document.as_ref()).any(may_track_other) {
        return Ok(());
    }

    let WhoamiAnswer { grants, .. } = api.get(&["v1", "whoami"], &[])?;
    let is_own = |id: &WorkspaceId, document: &Document| {
        let needed = if tracked_branch(document).is_some() { Action::Propose } else { Action::ReportPush };
        grants.iter().any(|grant| grant.allows_on(needed, id, &document.namespace))
    };
    for workspace in workspaces {
        if let (Ok(id), Some(document)) = (&workspace.id, &workspace.document)
            && may_track_other(document)
            && !is_own(id, document)
        {
            workspace.is_affected = false;
            workspace.is_of_other_branch = true;
        }
    }
    Ok(())
}

fn tracked_branch(document: &Document) -> Option<&str> {
    document.spec.pointer("/pull_requests/branch")?.as_str()
}
