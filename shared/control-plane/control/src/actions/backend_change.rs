//! Ends the runs that wait for a backend which the setting or the branch no longer names.

use plangate_api::ReportedResult;
use plangate_base::ids::WorkspaceId;
use plangate_base::types::Kind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};
use plangate_records::settings::backend::KeptBackend;
use serde::Deserialize;
use serde_json::Value;

use crate::actions::cancel::cancel_if_open;
use crate::context::StepContext;
use crate::error::Error;
use crate::runs::open_runs;
use crate::workspaces::kept_backend::{BRANCH_MOVED, BranchBackend, SETTING_CHANGED};

/// Records what the job of a push has reported about a workspace with this `backend`.
pub(crate) async fn note_push(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    backend: &KeptBackend,
    result: &ReportedResult,
) -> Result<(), Error> {
    let Some(branch) = BranchBackend::from_result(result) else { return Ok(()) };
    branch.record(context.store, workspace).await?;
    if branch == BranchBackend::Left(backend.location().url()) {
        end_runs(context, workspace, BRANCH_MOVED, |_| true).await?;
    }
    Ok(())
}

/// A change of a workspace's `backend`.
#[derive(Debug, Clone)]
pub(crate) struct BackendChange {
    before: Option<KeptBackend>,
    after: Option<KeptBackend>,
}

impl BackendChange {
    /// Compares two versions of a document's spec.
    pub(crate) fn between(before: Option<&Value>, after: Option<&Value>) -> Option<Box<Self>> {
        let backend = |spec: &Value| spec.get("backend").and_then(|backend| KeptBackend::deserialize(backend).ok());
        let (before, after) = (backend(before?), backend(after?));
        (before != after).then(|| Box::new(Self { before, after }))
    }

    /// Ends the runs that waited for the former backend. If that fails, [`crate::workspaces::kept_backend::refusal`] still keeps their plans from being applied.
    pub(crate) async fn end_runs(&self, context: &StepContext<'_>, id: &str) {
        let Ok(workspace) = id.parse() else { return };
        let [from, to] = [&self.before, &self.after].map(|one| one.as_ref().map(|backend| backend.location().url()));
        // Other settings leave a run that has no plan yet, and the plan of an open pull request, which is made again.
        let is_outdated = |run: &Run| {
            let waits = matches!(run.status, Status::AwaitingApproval | Status::Approved) && !run.is_preview();
            from != to || (waits && !run.fits_backend(self.after.as_ref()))
        };
        if let Err(error) = end_runs(context, &workspace, SETTING_CHANGED, is_outdated).await {
            tracing::warn!(%workspace, %error, "the runs for the former backend were not ended");
        }
    }
}

async fn end_runs(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    why: &str,
    is_meant: impl Fn(&Run) -> bool,
) -> Result<(), Error> {
    let mut open = open_runs::of_workspace(context.store, workspace).await?;
    open.retain(|row| row.run.kind == Kind::Applicable && is_meant(&row.run));
    // The queue ends first, so that none of its runs gets the lock.
    open.sort_by_key(|row| row.run.fence);
    for row in open {
        // A person's cancel would withdraw the change, although only its plan is outdated.
        Box::pin(cancel_if_open(context, &Actor::gate("api"), &row.run.id, why)).await?;
    }
    Ok(())
}
