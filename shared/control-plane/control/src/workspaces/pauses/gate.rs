//! What the pause of a workspace means for a run.

use plangate_base::display::count;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_records::run::Run;

use super::cause::{PauseCause, PauseKind};
use super::record::WorkspacePause;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Store;
use crate::workspaces::branch_facts::{BranchFacts, contains_pull_request};

/// Returns the finding of the latest cause if its number is above `shown`, and raises that.
///
/// Without auto-approval a cause counts as shown without a finding, so that the workspace resumes as it would with one.
pub(crate) async fn finding_of_new_cause(
    context: &StepContext<'_>,
    pause: &WorkspacePause,
    run: &Run,
    shown: &mut u64,
) -> Result<Option<Finding>, Error> {
    let Some(latest) = pause.latest().filter(|latest| latest.number > *shown && !run.unlocks()) else {
        return Ok(None);
    };
    let before = std::mem::replace(shown, latest.number);
    if has_auto_approval(run) {
        return Ok(Some(finding(paused(pause, latest))));
    }

    // A merge that was canceled before it had any plan has no stop to tell approvers of it.
    for cause in pause.causes().iter().filter(|cause| cause.number > before && cause.run.is_none()) {
        if is_withdrawn_by(context.store, run, cause).await? {
            return Ok(Some(finding(contains(cause))));
        }
    }
    Ok(None)
}

/// Returns a finding if the run could otherwise be auto-approved with a commit from before the end of the last pause.
pub(crate) async fn finding_of_older_commit(
    context: &StepContext<'_>,
    pause: &WorkspacePause,
    run: &Run,
) -> Result<Option<Finding>, Error> {
    if !has_auto_approval(run) || pause.latest().is_some() || run.unlocks() {
        return Ok(None);
    }
    Ok(why_older(context.store, pause, run).await?.map(finding))
}

/// Why `run` must not be auto-approved now, as a clause.
pub(crate) async fn why_not_auto_approved(
    store: &dyn Store,
    pause: &WorkspacePause,
    run: &Run,
) -> Result<Option<String>, Error> {
    match pause.latest() {
        Some(latest) => Ok(Some(paused(pause, latest))),
        None => why_older(store, pause, run).await,
    }
}

/// Why the approval of `run` no longer counts. That of people does, unless a merge in the run was withdrawn after they looked.
pub(crate) async fn why_not_applied(
    store: &dyn Store,
    pause: &WorkspacePause,
    run: &Run,
    shown: u64,
) -> Result<Option<String>, Error> {
    if run.decision.as_ref().is_none_or(|decision| decision.by.person().is_none()) {
        return why_not_auto_approved(store, pause, run).await;
    }
    for cause in pause.causes().iter().filter(|cause| cause.number > shown) {
        if is_withdrawn_by(store, run, cause).await? {
            return Ok(Some(contains(cause)));
        }
    }
    Ok(None)
}

async fn is_withdrawn_by(store: &dyn Store, run: &Run, cause: &PauseCause) -> Result<bool, Error> {
    let is_unwanted = cause.kind.is_withdrawal() || cause.kind == PauseKind::RolledBack;
    if !is_unwanted || cause.run.as_ref() == Some(&run.id) {
        return Ok(false);
    }
    match &cause.pull_request {
        Some(id) => contains_pull_request(store, run, id).await,
        None => Ok(false),
    }
}

async fn why_older(store: &dyn Store, pause: &WorkspacePause, run: &Run) -> Result<Option<String>, Error> {
    let Some(resumption) = pause.resumption() else { return Ok(None) };
    let head = resumption.commit.as_ref();
    if head.is_some() && head == run.commit() {
        return Ok(None);
    }

    let is_listed = run.commit().is_some_and(|own| resumption.older_commits.iter().any(|one| one == own.short()));
    let is_older = is_listed
        || run.first_proposed_at() < resumption.proposed_at
        || BranchFacts::find(store, run)
            .await?
            .iter()
            .flat_map(|facts| &facts.later)
            .any(|one| Some(&one.commit) == head);
    let name = head.map_or_else(|| "the run".to_owned(), |commit| format!("commit {}", commit.short()));
    Ok(is_older.then(|| format!("this run is older than {name}, which ended a pause of auto-approval")))
}

fn has_auto_approval(run: &Run) -> bool {
    run.pinned.as_ref().is_some_and(|pinned| pinned.spec.automatic_approval)
}

fn paused(pause: &WorkspacePause, latest: &PauseCause) -> String {
    match pause.causes().len().saturating_sub(1) as u64 {
        0 => format!("auto-approval is paused since {latest}"),
        others => format!(
            "auto-approval is paused since {latest}; `plangate status` lists {}",
            count(others, "earlier cause")
        ),
    }
}

fn contains(cause: &PauseCause) -> String {
    format!("this run contains a withdrawn change: {cause}")
}

fn finding(text: String) -> Finding {
    Finding::plan(FindingCode::WorkspacePaused).with(Detail::Cause(text))
}
