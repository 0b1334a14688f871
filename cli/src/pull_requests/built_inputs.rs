//! Proves by digests that a change leaves a workspace alone, although it reads files that git does not track.

use std::collections::BTreeSet;
use std::path::Path;

use plangate_api::{Document, ErrorCode, RunAnswer, RunsAnswer};
use plangate_bundle::STACK_FOLDER;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Origin, Run};
use plangate_records::settings::DocumentKind;

use super::repository_workspace::{RepositoryWorkspace, Upload};
use crate::api::parallel::in_parallel;
use crate::api::{Api, settings};
use crate::error::CliError;

/// How many pages of runs are searched for the current one.
const MAX_PAGES: usize = 10;

/// Puts the unaffected workspaces in doubt whose last apply, or a change that is not applied yet, had a file that a CI job has built.
/// The checkout does not show a file that is no longer built, so a request that fails leaves the doubt.
pub(super) fn doubt_earlier_builds(api: &Api<'_>, top: &Path, workspaces: &mut [RepositoryWorkspace]) {
    let documents = match settings::workspaces_with_status(api) {
        // A job without the permission to read would plan every workspace for every change.
        Err(error) if error.is(ErrorCode::NotPermitted) => return,
        documents => documents.ok(),
    };
    let were_built = in_parallel(workspaces, |workspace| {
        let id = workspace.id.as_ref().ok()?;
        if workspace.is_affected || !top.join(&workspace.folder).is_dir() {
            return None;
        }
        let Some(documents) = &documents else { return Some(true) };
        let status = documents.iter().find(|document| document.id == id.as_str())?.status.as_ref()?;
        let mut runs = BTreeSet::new();
        if !status.destroyed {
            runs.extend(&status.last_apply);
        }
        runs.extend(status.run.iter().chain(status.unapplied.iter().map(|merge| &merge.run)));
        // Git tracks no unit of a stack. Without an apply to compare with, as in side-by-side mode, each plan would cause the next.
        let is_endless = status.last_apply.is_none() && workspace.folder.split('/').any(|name| name == STACK_FOLDER);
        if !status.destroyed
            && !is_endless
            && let Some(last) = &status.last_run
        {
            runs.insert(&last.id);
        }
        let mut runs = runs.into_iter().map(|id| api.get::<RunAnswer>(&["v1", "runs", id.as_str()], &[]).ok());
        Some(runs.any(|answer| answer.is_none_or(|answer| has_built_file(&answer.run.run))))
    });
    for (workspace, _) in workspaces.iter_mut().zip(were_built).filter(|(_, was_built)| *was_built == Some(true)) {
        (workspace.is_affected, workspace.is_in_doubt) = (true, true);
    }
}

fn has_built_file(run: &Run) -> bool {
    run.purpose.as_ref().is_some_and(|purpose| purpose.uncommitted) && (run.origin == Origin::Ci || run.is_from_forge())
}

/// Whether a workspace has nothing left that a plan of its current configuration would show or end. `document` has its status.
pub(super) fn is_settled(document: &Document) -> bool {
    document.status.as_ref().is_some_and(|status| {
        status.failed_apply.is_none()
            && status.partial_apply.is_none()
            && status.unapplied.is_empty()
            && status.stops.is_empty()
            && status.paused.is_empty()
    })
}

/// Whether the bundle of `upload` is the workspace's current configuration, and `branch` has had no other since. A revert of a merge
/// that is not applied yet has the current configuration too, and only its plan cancels that merge.
pub(super) fn is_unchanged(
    api: &Api<'_>,
    repository_workspace: &RepositoryWorkspace,
    upload: &Upload,
    branch: Option<&str>,
) -> Result<bool, CliError> {
    let workspace = upload.request.workspace.as_str();
    let known = settings::document(api, DocumentKind::Workspace, workspace)?.document.known;
    let Some(current) = known.and_then(|known| known.current) else { return Ok(false) };
    let is_same =
        |run: &Run| run.bundle.digest == upload.request.bundle || run.configuration_digest() == upload.configuration;
    let is_other_preview = |run: &Run| {
        let own = run.purpose.as_ref().and_then(|purpose| purpose.branch.as_ref());
        run.is_preview() && own.zip(branch).is_some_and(|(own, branch)| own.as_str() != branch)
    };

    // The run of a merge has the id that it got in its pull request, which can be older than the current one.
    if repository_workspace.applies_on_merge() {
        let open =
            Vec::from_iter(Status::ALL.iter().filter(|one| !one.is_terminal()).map(|one| one.as_str())).join(",");
        let page: RunsAnswer =
            api.get(&["v1", "runs"], &[("workspace", workspace), ("status", &open), ("limit", "100")])?;
        if page.cursor.is_some() || page.runs.iter().any(|view| view.run.has_merged_plan() && !is_same(&view.run)) {
            return Ok(false);
        }
    }

    let mut cursor: Option<String> = None;
    for _ in 0..MAX_PAGES {
        let mut query = vec![("workspace", workspace), ("limit", "100")];
        query.extend(cursor.as_deref().map(|cursor| ("cursor", cursor)));
        let page: RunsAnswer = api.get(&["v1", "runs"], &query)?;
        for run in page.runs.iter().map(|view| &view.run) {
            if run.id == current.run {
                return Ok(is_same(run));
            }
            if !is_same(run) && !is_other_preview(run) {
                return Ok(false);
            }
        }
        cursor = page.cursor;
        if cursor.is_none() {
            break;
        }
    }
    Ok(false)
}
