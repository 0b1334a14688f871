//! Proposing an ended run again in the console: as a retry, by the command of its pull request, as a rollback, or to undo drift.

use std::collections::{BTreeMap, VecDeque};

use plangate_api::{ErrorCode, ProposeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::purpose::{Message, PullRequestId, Purpose};
use plangate_base::types::{Kind, PlanOptions};
use plangate_records::failure::FailureReason;
use plangate_records::run::{EarlierRun, Origin, Run};

use crate::access::{Caller, hide_missing_run};
use crate::actions::propose::{Channel, permit, propose_as, require_allowed, require_bundle, require_engine};
use crate::context::StepContext;
use crate::documents::known_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::pull_requests::records;
use crate::pull_requests::retries::{self, RetryRequest};
use crate::table::rows::{ChainRow, RunRow};
use crate::waiting::earlier_runs::later_runs;
use crate::waiting::freeze_state::active_freeze_of;
use crate::workspaces::older_files;
use crate::workspaces::workspace_overview::last_applicable;

/// What a retry has led to.
#[derive(Debug)]
pub enum Retried {
    /// The new run.
    Proposed(RunId),
    /// The function `pull-requests` will propose the run, or refuse it.
    Requested,
}

fn invalid(message: impl Into<String>) -> Error {
    Refusal::new(ErrorCode::InvalidRequest, message).into()
}

/// Retries a run. `new` is the id for a run that is proposed at once.
pub async fn retry(
    context: &StepContext<'_>,
    caller: &Caller,
    request: &RetryRequest,
    new: &RunId,
) -> Result<Retried, Error> {
    let run = RunRow::load(context.store, &request.run).await.map_err(hide_missing_run)?.run;
    if let Some(id) = check_retry(context.store, caller, &run).await? {
        retries::put(context.store, &id, request).await?;
        return Ok(Retried::Requested);
    }

    let proposal = repetition(&run, &[], &request.id)?;
    let proposed = Box::pin(submit(context, caller, &run, &proposal, &[], new)).await?;
    Box::pin(retry_followers(context, caller, &run.id, &proposed.id)).await?;
    Ok(Retried::Proposed(proposed.id))
}

/// Requires that `caller` can retry `run` now. Returns its pull request, if the retry is a command there.
pub async fn check_retry(store: &dyn Store, caller: &Caller, run: &Run) -> Result<Option<PullRequestId>, Error> {
    permit(caller, &run.workspace, &run.options)?;
    if !run.status.is_terminal() || run.unlocks() {
        return Err(invalid("only a finished run can be retried, and not a run that removes a state lock"));
    }

    // Any proposer can name a pull request. It counts only for the plans that plangate shows there.
    if (run.is_from_forge() || run.is_preview())
        && let Some(id) = run.pull_request_id()
    {
        let record = records::find(store, &id).await?;
        if run.is_from_forge() || record.runs.contains_key(&run.workspace) {
            if run.is_side_run() && run.pinned.is_some() && run.local_pull_request().is_none() {
                let command = format!("/plangate apply {}", run.workspace_name());
                return Err(invalid(format!(
                    "to retry this run, comment `{command}` in a pull request of its own repository"
                )));
            }
            if record.shown_runs().all(|(_, shown)| *shown != run.id) {
                return Err(invalid(format!(
                    "#{} has a newer commit or run in this workspace, so this older run cannot be retried",
                    id.number
                )));
            }
            if !run.options.is_default() {
                return Err(invalid("this run has plan options. To retry it, repeat its command in the pull request"));
            }
            return Ok(Some(id));
        }
    }
    check_proposal(store, caller, run, run.kind_to_repeat(), &run.options).await?;
    Ok(None)
}

/// Why the configuration of an earlier run is proposed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Recovery {
    /// As `plangate rollback`.
    Rollback,
    /// As `plangate drift undo`.
    UndoDrift,
}

/// Requires that `caller` can propose the whole configuration of `target` now.
pub async fn check_recovery(store: &dyn Store, caller: &Caller, target: &Run) -> Result<(), Error> {
    check_proposal(store, caller, target, Kind::Applicable, &PlanOptions::default()).await?;
    match active_freeze_of(store, &target.workspace).await? {
        Some(_) => Err(invalid("no run can be planned while the workspace is frozen")),
        None => Ok(()),
    }
}

/// Proposes the whole configuration of `target` as the applicable run `new`, or returns the open run that does the same.
pub async fn recover(
    context: &StepContext<'_>,
    caller: &Caller,
    recovery: Recovery,
    target: &Run,
    new: &RunId,
) -> Result<Run, Error> {
    let message = match recovery {
        Recovery::Rollback => format!("Roll back to {}", target.id),
        Recovery::UndoDrift => "Undo drift".to_owned(),
    };
    let former = target.purpose.as_deref().cloned().unwrap_or_default();
    let request = ProposeRequest {
        kind: Kind::Applicable,
        options: PlanOptions::default(),
        purpose: Some(Purpose { message: Message::shortened(&message), ..former }),
        rollback: recovery == Recovery::Rollback,
        undo_drift: recovery == Recovery::UndoDrift,
        ..repetition(target, &[], new.as_str())?
    };
    check_recovery(context.store, caller, target).await?;
    submit(context, caller, target, &request, &[], new).await
}

/// Proposes the runs again that failed only because they came after `retried`, each after the new run of its upstream workspace.
async fn retry_followers(
    context: &StepContext<'_>,
    caller: &Caller,
    retried: &RunId,
    new: &RunId,
) -> Result<(), Error> {
    let store = context.store;
    let mut successors = BTreeMap::from([(retried.clone(), new.clone())]);
    let mut candidates = VecDeque::from_iter(later_runs(store, retried).await?.0);
    while let Some(id) = candidates.pop_front() {
        let run = RunRow::load(store, &id).await?.run;
        let is_newest =
            last_applicable(&mut ChainRow::of_workspace(store, &run.workspace).await?).as_ref() == Some(&id);
        let has_waited_in_vain = run.failure.as_ref().is_some_and(|one| one.reason == FailureReason::EarlierRunFailed);
        if !is_newest
            || !has_waited_in_vain
            || run.is_from_forge()
            || permit(caller, &run.workspace, &run.options).is_err()
            || Box::pin(older_files::replacing(store, &run)).await?.is_some()
        {
            continue;
        }

        let mut after = run.after.clone();
        let mut can_follow = true;
        for earlier in &mut after {
            match successors.get(&earlier.run) {
                Some(successor) => earlier.run = successor.clone(),
                // A further upstream run may still be retried, which lists this one again.
                None => can_follow &= RunRow::load(store, &earlier.run).await?.run.has_succeeded(),
            }
        }
        if !can_follow {
            continue;
        }

        let seed = Digest::of(format!("{new} {id}").as_bytes());
        let own = RunId::new(context.now, seed.raw().first_chunk().copied().unwrap_or_default());
        match propose_again(context, caller, &run, &after, &own).await {
            Ok(proposed) => {
                candidates.extend(later_runs(store, &id).await?.0);
                successors.insert(id, proposed.id);
            }
            Err(Error::Refused(_)) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

async fn propose_again(
    context: &StepContext<'_>,
    caller: &Caller,
    run: &Run,
    after: &[EarlierRun],
    new: &RunId,
) -> Result<Run, Error> {
    check_proposal(context.store, caller, run, run.kind_to_repeat(), &run.options).await?;
    submit(context, caller, run, &repetition(run, after, new.as_str())?, after, new).await
}

/// The checks of the API for a proposal with the bundle of `first`.
async fn check_proposal(
    store: &dyn Store,
    caller: &Caller,
    first: &Run,
    kind: Kind,
    options: &PlanOptions,
) -> Result<(), Error> {
    permit(caller, &first.workspace, options)?;
    let spec = known_workspace(store, &first.workspace).await?;
    require_engine(&spec, options)?;
    if kind == Kind::Applicable {
        require_allowed(&first.workspace, &spec, &caller.to_proposer(), caller.is_bot())?;
    }
    require_bundle(store, first).await
}

async fn submit(
    context: &StepContext<'_>,
    caller: &Caller,
    first: &Run,
    request: &ProposeRequest,
    after: &[EarlierRun],
    new: &RunId,
) -> Result<Run, Error> {
    let proposer = caller.to_proposer();
    propose_as(context, Channel::Console { first }, request, (&proposer, caller.actor()), after, new).await
}

fn repetition(run: &Run, after: &[EarlierRun], request_id: &str) -> Result<ProposeRequest, Error> {
    Ok(ProposeRequest {
        request_id: request_id.parse().map_err(|_| invalid("the request id is invalid"))?,
        workspace: run.workspace.clone(),
        kind: run.kind_to_repeat(),
        bundle: run.bundle.digest,
        origin: Origin::Person,
        derived_from: Some(run.id.clone()),
        on_behalf_of: None,
        options: run.options.clone(),
        purpose: run.purpose.as_deref().cloned(),
        make_current: false,
        rollback: false,
        undo_drift: false,
        urgent: None,
        cancel_waiting: false,
        on_merge: None,
        after: after.iter().map(|earlier| earlier.run.clone()).collect(),
    })
}
