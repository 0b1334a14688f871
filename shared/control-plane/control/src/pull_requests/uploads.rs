//! Tells the pipeline of a pull request where the merge can apply its plan, and that of a merge where it need not plan.
//!
//! Only a bot can report a bundle without a run. No run records who made that bundle, so a person could otherwise
//! upload files and then approve them.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{PullRequestReport, PushOrigin, ReportedResult};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;

use crate::access::Caller;
use crate::context::StepContext;
use crate::documents::{of_workspaces, workspace_spec};
use crate::error::Error;
use crate::ports::store::Store;
use crate::pull_requests::pushes::origin_of_report;
use crate::pull_requests::records;

/// What has become of the workspaces of a report that have no plan-only run.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Uploads {
    /// Where the merge may still propose its apply from an uploaded bundle.
    pub undecided: Vec<WorkspaceId>,
    /// Where it has done so.
    pub proposed: BTreeMap<WorkspaceId, RunId>,
}

/// Answers a report that was stored. Everything is undecided until the git host has told whether the push is a merge.
pub async fn uploads(context: &StepContext<'_>, caller: &Caller, report: &PullRequestReport) -> Result<Uploads, Error> {
    let mut uploads = Uploads::default();
    if report.push.is_none() || !caller.is_bot() {
        return Ok(uploads);
    }
    let candidates = proposed_on_merge(context.store, report).await?;
    if candidates.is_empty() {
        return Ok(uploads);
    }
    let merge = match report.repository().zip(origin_of_report(context.store, report).await?) {
        Some((repository, PushOrigin::Merge { number })) => {
            records::find(context.store, &PullRequestId { repository: repository.clone(), number }).await?
        }
        Some((_, PushOrigin::Pending {})) => {
            return Ok(Uploads { undecided: candidates.into_iter().collect(), ..uploads });
        }
        Some((_, PushOrigin::Direct {})) | None => return Ok(uploads),
    };
    for one in report.workspaces.iter().filter(|one| candidates.contains(&one.workspace)) {
        let is_uploaded = matches!(one.result, ReportedResult::Uploaded { .. });
        let is_proposed = merge.proposed.contains(&one.workspace);
        let is_decided = merge.decided_uploads.contains(&one.workspace);
        // A job that is repeated after the proposal makes a plan of its own.
        if !is_decided && (is_uploaded || !is_proposed) {
            uploads.undecided.push(one.workspace.clone());
        } else if is_uploaded
            && is_proposed
            && let Some(run) = merge.runs.get(&one.workspace)
        {
            uploads.proposed.insert(one.workspace.clone(), run.clone());
        }
    }
    Ok(uploads)
}

/// The workspaces in which the job of an open pull request should ask for a plan that the merge can apply.
pub async fn planned_on_merge(
    context: &StepContext<'_>,
    caller: &Caller,
    report: &PullRequestReport,
) -> Result<Vec<WorkspaceId>, Error> {
    if !caller.is_bot() {
        return Ok(Vec::new());
    }
    let Some(id) = &report.pull_request else { return Ok(Vec::new()) };
    let waiting = report.workspaces.iter().filter(|one| one.result == ReportedResult::Waiting {});
    let ids = Vec::from_iter(waiting.map(|one| one.workspace.clone()));

    let mut found = Vec::new();
    for document in of_workspaces(context.store, &ids).await? {
        if workspace_spec(document.spec)?.applies_on_merge() {
            found.extend(document.id.as_str().parse::<WorkspaceId>());
        }
    }
    if !found.is_empty() {
        let record = records::find(context.store, id).await?;
        // A job can also report a merge under the number of its pull request.
        if record.merged || record.draft.as_ref().is_some_and(|draft| !draft.has_ended) {
            return Ok(Vec::new());
        }
    }
    Ok(found)
}

/// The affected workspaces without a run in which a merge proposes its apply.
async fn proposed_on_merge(store: &dyn Store, report: &PullRequestReport) -> Result<BTreeSet<WorkspaceId>, Error> {
    let has_no_run =
        |result: &ReportedResult| matches!(result, ReportedResult::Waiting {} | ReportedResult::Uploaded { .. });
    let without_run = report.workspaces.iter().filter(|one| has_no_run(&one.result));
    let ids: Vec<WorkspaceId> = without_run.map(|one| one.workspace.clone()).collect();
    let mut found = BTreeSet::new();
    for document in of_workspaces(store, &ids).await? {
        let spec = workspace_spec(document.spec)?;
        if spec.beside.is_none() && spec.pull_requests.is_some_and(|rules| rules.proposes_on_merge()) {
            found.extend(document.id.as_str().parse::<WorkspaceId>());
        }
    }
    Ok(found)
}
