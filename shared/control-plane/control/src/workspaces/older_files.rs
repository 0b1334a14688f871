//! Keeps files from running by themselves once the branch has newer ones. Only a person can ask for that.

use plangate_api::{ErrorCode, ProposeRequest};
use plangate_base::ids::WorkspaceId;
use plangate_base::types::Kind;
use plangate_records::run::Run;

use crate::documents::known_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::pull_requests::records;
use crate::table::rows::{ChainRow, RunRow};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_files::{self, BranchFiles};
use crate::workspaces::workspace_overview::last_applicable;

/// The newest files of the branch, if `run` has others.
pub(super) async fn other_than(store: &dyn Store, run: &Run) -> Result<Option<BranchFiles>, Error> {
    let Some(files) = branch_files::find(store, &run.workspace).await? else { return Ok(None) };
    let plan = match files.upload.as_ref().and_then(|upload| upload.run.as_ref()) {
        Some(plan) => RunRow::find(store, plan).await?.map(|row| row.run),
        None => None,
    };
    Ok(if files.are_those_of(run, plan.as_ref()) { None } else { Some(files) })
}

/// The newest files of the branch, if they came after those of `run`.
pub(crate) async fn newer_than(store: &dyn Store, run: &Run) -> Result<Option<BranchFiles>, Error> {
    let is_newer = |files: &BranchFiles| match run.pull_request().filter(|source| source.merged) {
        Some(source) => source.commit != files.commit,
        // Only time relates the files of the CLI or of an open pull request to the branch.
        None => run.looks_for_drift() || run.is_known_rollback() || run.first_proposed_at() <= files.since,
    };
    Ok(other_than(store, run).await?.filter(is_newer))
}

/// The same for a run that plangate would repeat. A rollback is meant to have older files.
pub(crate) async fn replacing(store: &dyn Store, run: &Run) -> Result<Option<BranchFiles>, Error> {
    if run.is_proposed_as_rollback() || run.unlocks() { Ok(None) } else { newer_than(store, run).await }
}

/// The branch that differs from a request which repeats `first` from the CLI or the console.
///
/// # Errors
/// The request would undo drift with older files.
pub(crate) async fn differing_branch(
    store: &dyn Store,
    request: &ProposeRequest,
    first: &Run,
) -> Result<Option<String>, Error> {
    if request.kind != Kind::Applicable || request.options.destroy || request.options.refresh_only {
        return Ok(None);
    }
    let files = if request.rollback { other_than(store, first).await? } else { newer_than(store, first).await? };
    let Some(files) = files else { return Ok(None) };
    if !request.undo_drift {
        return Ok(Some(files.branch));
    }

    let name = known_workspace(store, &request.workspace).await?.name;
    let place = files.pull_request.map_or("a merged pull request".to_owned(), |number| format!("#{number}"));
    let message = format!(
        "`{}` has newer files than the last apply, from {}. To undo the drift with them, comment `/plangate apply {name}` in {place}",
        files.branch,
        files.name()
    );
    Err(Refusal::new(ErrorCode::InvalidRequest, message).into())
}

/// A run with the bundle of the newest files. A function that may not read bundles takes their place in S3 from it.
pub(crate) async fn run_with(
    store: &dyn Store,
    workspace: &WorkspaceId,
    files: &BranchFiles,
) -> Result<Option<Run>, Error> {
    let Some(upload) = &files.upload else { return Ok(None) };
    let of_merge = match files.pull_request_id() {
        Some(id) => records::find(store, &id).await?.runs.remove(workspace),
        None => None,
    };
    let last = last_applicable(&mut ChainRow::of_workspace(store, workspace).await?);
    let current = ApplyHistory::load(store, workspace).await?.current;

    let mut runs = Vec::new();
    for id in [upload.run.clone(), of_merge, last, current].iter().flatten() {
        runs.extend(RunRow::find(store, id).await?.map(|row| row.run));
    }
    // The newest one, because a purged bundle can have been uploaded again.
    Ok(runs.into_iter().filter(|run| run.bundle.digest == upload.bundle).max_by_key(|run| run.proposed_at))
}
