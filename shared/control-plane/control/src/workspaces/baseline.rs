//! Which plan can be the baseline of a workspace, and the transaction that records it.
//!
//! A baseline is no apply: it publishes nothing, starts no drift check, and cannot be rolled back to. Only the rules about the origin of a
//! state, the commits of a merge and the providers' accounts start from it.

use plangate_api::{BaselineRefusal, BaselineView};
use plangate_base::ids::{ChangeId, RunId};
use plangate_base::time::Timestamp;
use plangate_records::audit::EventKind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::state_tracker::{Baseline, StateTracker};
use plangate_records::run::{Actor, Run};
use plangate_records::settings::backend::KeptBackend;
use plangate_records::settings::workspace::WorkspaceSpec;
use plangate_records::state::StateIdentity;

use crate::documents::workspace_and_check;
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::state_tracker::{StateTrackerRow, is_applying};

/// Why the workspace cannot get a baseline, whatever the plan.
async fn obstacle(
    store: &dyn Store,
    spec: &WorkspaceSpec,
    tracker: &StateTracker,
) -> Result<Option<BaselineRefusal>, Error> {
    if tracker.baseline.is_some() {
        return Ok(Some(BaselineRefusal::HasBaseline));
    }
    // Side by side, the old tool goes on writing the state. A sealed state is verified by an apply, which publishes its outputs.
    if spec.backend.is_none() {
        return Ok(Some(BaselineRefusal::NoKeptBackend));
    }
    let has_apply = tracker.applied.is_some()
        || tracker.unsettled.is_some()
        || ApplyHistory::load(store, &tracker.workspace).await?.latest().is_some()
        || is_applying(store, &tracker.workspace).await?;
    Ok(has_apply.then_some(BaselineRefusal::HasApply))
}

/// The baseline that `run` would be.
pub(crate) async fn check(
    store: &dyn Store,
    run: &Run,
    spec: &WorkspaceSpec,
    tracker: &StateTracker,
) -> Result<Result<Baseline, BaselineRefusal>, Error> {
    Ok(match obstacle(store, spec, tracker).await? {
        Some(refusal) => Err(refusal),
        None => from_plan(run, spec, tracker),
    })
}

fn from_plan(run: &Run, spec: &WorkspaceSpec, tracker: &StateTracker) -> Result<Baseline, BaselineRefusal> {
    let plan = run.plan.as_ref().ok_or(BaselineRefusal::NotAFullPlan)?;
    if run.kept_backend().map(KeptBackend::location) != spec.backend.as_ref().map(KeptBackend::location) {
        return Err(BaselineRefusal::StateChanged);
    }
    match run.status {
        _ if !run.is_plain_preview() || run.has_skipped_refresh() => return Err(BaselineRefusal::NotAFullPlan),
        Status::NoChanges => {}
        Status::Planned => return Err(BaselineRefusal::HasChanges),
        _ => return Err(BaselineRefusal::NotAFullPlan),
    }
    if run.approvers().is_some() {
        return Err(BaselineRefusal::SignedApprovals);
    }
    if plan.state == StateIdentity::None {
        return Err(BaselineRefusal::NoState);
    }
    // A refused state is not recorded, although it has replaced this one.
    if !tracker.is_current(&plan.state) || tracker.refused.is_some() {
        return Err(BaselineRefusal::StateChanged);
    }

    let committed = run.purpose.as_ref().filter(|purpose| !purpose.uncommitted);
    let commit = committed.and_then(|purpose| purpose.commit.clone()).ok_or(BaselineRefusal::NoCommit)?;
    Ok(Baseline { run: run.id.clone(), commit, state: plan.state.clone(), has_ended: false })
}

/// Makes `run` the baseline of its workspace on behalf of `by`, or returns why not. It can be repeated.
pub(crate) async fn record(
    store: &dyn Store,
    run: &RunId,
    by: &Actor,
    change: Option<&ChangeId>,
    now: Timestamp,
) -> Result<Option<BaselineRefusal>, Error> {
    let run = RunRow::load(store, run).await?.run;
    commit(store, run.workspace.as_str(), async || {
        let mut known = StateTrackerRow::load(store, &run.workspace).await?;
        if known.tracker.valid_baseline().is_some_and(|baseline| baseline.run == run.id) {
            return Ok(Attempt::Done(None));
        }
        let (spec, unchanged) = workspace_and_check(store, &run.workspace).await?;
        let baseline = match check(store, &run, &spec, &known.tracker).await? {
            Ok(baseline) => baseline,
            Err(refusal) => return Ok(Attempt::Done(Some(refusal))),
        };

        let Baseline { run: id, commit, state, .. } = baseline.clone();
        let mut ledger = ChainRow::of_workspace(store, &run.workspace).await?;
        ledger.append(now, by, EventKind::BaselineConfirmed { run: id, commit, state, change: change.cloned() })?;
        known.tracker.confirm(baseline);

        let mut writes = vec![known.put()?, unchanged];
        writes.extend(ledger.writes()?);
        Ok(Attempt::Write(writes, None))
    })
    .await
}

/// The baseline of a workspace for the API. `None` if it has none and can get none.
pub async fn view(
    store: &dyn Store,
    spec: &WorkspaceSpec,
    tracker: &StateTracker,
) -> Result<Option<BaselineView>, Error> {
    if let Some(Baseline { run, commit, state, .. }) = tracker.valid_baseline().cloned() {
        return Ok(Some(BaselineView::Confirmed { run, commit, state }));
    }
    if obstacle(store, spec, tracker).await?.is_some() {
        return Ok(None);
    }
    // Only a plan can read whether approvals are signed.
    let last_plan = match &tracker.seen {
        Some(seen) => RunRow::find(store, &seen.run).await?,
        None => None,
    };
    Ok(last_plan.is_none_or(|row| row.run.approvers().is_none()).then_some(BaselineView::Missing))
}
