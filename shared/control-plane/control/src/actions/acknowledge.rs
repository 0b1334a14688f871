//! An administrator's word on a workspace's state: releasing a quarantined lock after a plan-only run has read the state, accepting
//! a state that has failed a plan, or discarding one that an apply could not save.

use plangate_api::{AcknowledgeRequest, ErrorCode, SuggestedCommand};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Kind;
use plangate_records::audit::EventKind;
use plangate_records::failure::FailureReason;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::state_tracker::{ObservedState, StateComparison};
use plangate_records::settings::grant::Action;

use crate::access::Caller;
use crate::context::StepContext;
use crate::documents::existing_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, LockRow, RunRow};
use crate::waiting::queue::{grant_to_next, wake_holder};
use crate::workspaces::outputs;
use crate::workspaces::state_tracker::StateTrackerRow;
use crate::written_text::to_words;

/// Does what `request` asks for on behalf of `caller`, all of it or nothing. Returns what is left to do.
pub async fn acknowledge(
    context: &StepContext<'_>,
    caller: &Caller,
    workspace: &WorkspaceId,
    request: &AcknowledgeRequest,
) -> Result<Vec<SuggestedCommand>, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    caller.require(Action::Administer, Some(workspace))?;
    let note = to_words("note", &request.note)?;
    if request.run.is_none() && request.accept_state.is_none() && request.discard_state.is_none() {
        let message = "the request needs `run`, `accept_state` or `discard_state`";
        return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
    }

    let actor = caller.actor();
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &(workspace, request), now)?;
    commit(store, workspace.as_str(), async || {
        if idempotent.first_answer(store).await?.is_some() {
            return Ok(Attempt::Done(()));
        }
        let mut known = StateTrackerRow::load(store, workspace).await?;
        let mut writes = vec![idempotent.write("acknowledged")?];
        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        let event = |run, state, accepted, discarded| EventKind::LockAcknowledged {
            note: note.clone(),
            run,
            state,
            accepted,
            discarded,
        };

        if let Some(run) = &request.run {
            let mut lock = LockRow::load(store, workspace).await?;
            let observed = checked_state(store, &lock, run).await?;
            writes.extend(grant_to_next(store, &mut lock, actor, now).await?);
            writes.push(lock.put()?);
            ledger.append(now, actor, event(run.clone(), Some(observed.state.clone()), None, None))?;
            known.tracker.acknowledge(observed);
        }
        if let Some(digest) = request.accept_state {
            let stale = "the last plan has not refused a state with this digest: plan again, and use the digest of that failure";
            let accepted = known.tracker.accept(digest).ok_or_else(|| refuse(stale))?;
            ledger.append(now, actor, event(accepted.run, Some(accepted.state), Some(digest), None))?;
        }
        if let Some(digest) = request.discard_state {
            let unknown = "the workspace has no unsaved state with this digest";
            let discarded = known.tracker.discard(digest).ok_or_else(|| refuse(unknown))?;
            ledger.append(now, actor, event(discarded.run, None, None, Some(digest)))?;
        }

        writes.push(known.put()?);
        writes.extend(ledger.writes()?);
        Ok(Attempt::Write(writes, ()))
    })
    .await?;

    let Some(run) = &request.run else { return Ok(Vec::new()) };
    wake_holder(store, workflow, workspace).await?;
    remaining_steps(context, &RunRow::load(store, run).await?.run).await
}

fn refuse(message: &str) -> Error {
    Refusal::new(ErrorCode::NothingToAcknowledge, message).into()
}

/// The state that `run` has read, if that run can release `lock`.
async fn checked_state(store: &dyn Store, lock: &LockRow, run: &RunId) -> Result<ObservedState, Error> {
    let since = match &lock.lock.lock {
        LockState::Quarantined { since, .. } => Some(*since),
        // A run that has ended holds the lock only if the table was edited outside plangate.
        LockState::Held { run } => RunRow::load(store, run).await?.run.ended_at,
        LockState::Free => None,
    };
    let Some(since) = since else {
        return Err(refuse(
            "there is nothing to acknowledge: the workspace's lock is neither quarantined nor held by a finished run",
        ));
    };
    let shown = RunRow::find(store, run).await?.ok_or_else(|| refuse("the run does not exist"))?.run;
    if let Some(failure) = shown.failure.as_ref().filter(|failure| failure.reason == FailureReason::StateNotAccepted)
        && shown.workspace == lock.lock.workspace
    {
        return Err(refuse(&format!("the run has failed, because {}. Then plan again", failure.detail)));
    }

    let is_check = shown.workspace == lock.lock.workspace
        && shown.kind == Kind::PlanOnly
        && !shown.options.is_partial()
        && !shown.has_skipped_refresh()
        && matches!(shown.status, Status::Planned | Status::NoChanges)
        && shown.proposed_at >= since
        // Its state becomes the recorded one, so it must have been compared.
        && shown.compared != Some(StateComparison::Unclear);
    let observed = shown.plan.as_ref().and_then(|plan| shown.observed_state(plan.received_at));
    match observed {
        Some(observed) if is_check => Ok(observed),
        _ => Err(refuse(
            "the run must be a successful plan-only run of this workspace that refreshes the whole configuration \
             and was proposed after the quarantine started",
        )),
    }
}

/// The steps that remove what an interrupted apply has left. `checked` is the plan-only run that has read the state since.
async fn remaining_steps(context: &StepContext<'_>, checked: &Run) -> Result<Vec<SuggestedCommand>, Error> {
    let (StepContext { store, objects, .. }, workspace) = (*context, &checked.workspace);
    let mut steps = Vec::new();
    let mut add =
        |what: &str, command: &str| steps.push(SuggestedCommand { what: what.into(), command: command.into() });
    if let Some(lock) = checked.found_state_lock()
        && let Some(command) = checked.remove_lock_command(lock)
    {
        let holder = format!("{} since {}, id {}", lock.operation, lock.created, lock.id);
        add(
            &format!(
                "the state was still locked ({holder}), so every apply will fail; if the process that locked it has \
                 exited, remove the lock"
            ),
            &command,
        );
    }
    if let Some(spec) = existing_workspace(store, workspace).await?
        && outputs::are_awaited(store, objects, workspace, &spec).await?
    {
        let wait = "workspaces that read this workspace's outputs cannot apply until a run in this workspace is approved and applied";
        if spec.pull_requests.is_some() {
            add(&format!("{wait}; plan a pull request again"), "/plangate plan");
            add("if the new plan has changes, comment `/plangate apply`; otherwise", "/plangate accept");
        } else {
            add(
                &format!("{wait}; propose the configuration"),
                &format!("plangate propose FOLDER --workspace {workspace} --watch"),
            );
        }
    }
    Ok(steps)
}
