//! Releasing a quarantined lock: a person has checked the infrastructure, and a plan-only run has read the state since. The
//! state that this run read becomes the last recorded one.

use plangate_api::{AcknowledgeRequest, ErrorCode, SuggestedCommand};
use plangate_base::ids::WorkspaceId;
use plangate_base::types::Kind;
use plangate_records::audit::EventKind;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::settings::grant::Action;

use crate::access::Caller;
use crate::context::StepContext;
use crate::documents::existing_workspace;
use crate::error::{Error, Refusal};
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, LockRow, RunRow};
use crate::waiting::queue::{grant_to_next, wake_holder};
use crate::workspaces::last_applied::last_applied;
use crate::workspaces::{outputs, state_tracker};
use crate::written_text::to_words;

/// Releases the lock of `workspace` on behalf of `caller`, and grants it to the next queued run. Returns what is left to do.
pub async fn acknowledge(
    context: &StepContext<'_>,
    caller: &Caller,
    workspace: &WorkspaceId,
    request: &AcknowledgeRequest,
) -> Result<Vec<SuggestedCommand>, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    caller.require(Action::Administer, Some(workspace))?;
    let note = to_words("note", &request.note)?;
    let refuse = |message: &str| Error::from(Refusal::new(ErrorCode::NothingToAcknowledge, message));
    let actor = caller.actor();
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &(workspace, request), now)?;
    commit(store, workspace.as_str(), async || {
        if idempotent.first_answer(store).await?.is_some() {
            return Ok(Attempt::Done(()));
        }
        let mut lock = LockRow::load(store, workspace).await?;
        let since = match &lock.lock.lock {
            LockState::Quarantined { since, .. } => Some(*since),
            // A run that has ended holds the lock only if the table was edited outside plangate.
            LockState::Held { run } => RunRow::load(store, run).await?.run.ended_at,
            LockState::Free => None,
        };
        let Some(since) = since else {
            return Err(refuse("there is nothing to acknowledge: the workspace's lock is neither quarantined nor held by a finished run"));
        };
        let shown = match RunRow::load(store, &request.run).await {
            Err(Error::NoSuchRun) => return Err(refuse("the run does not exist")),
            other => other?.run,
        };
        let checked = shown.workspace == *workspace
            && shown.kind == Kind::PlanOnly
            && !shown.options.is_partial()
            && !shown.has_skipped_refresh()
            && matches!(shown.status, Status::Planned | Status::NoChanges)
            && shown.proposed_at >= since
            && shown.plan.is_some();
        if !checked {
            return Err(refuse(
                "the run must be a successful plan-only run of this workspace that refreshes the whole configuration \
                 and was proposed after the quarantine started",
            ));
        }
        let mut writes = grant_to_next(store, &mut lock, actor, now).await?;
        writes.push(lock.put()?);
        writes.push(idempotent.write("acknowledged")?);
        let state = shown.plan.as_ref().map(|plan| plan.state.clone());
        let (note, run) = (note.clone(), request.run.clone());
        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        ledger.append(now, actor, EventKind::LockAcknowledged { note, run, state })?;
        writes.extend(state_tracker::acknowledge(store, &shown, now).await?);
        writes.extend(ledger.writes()?);
        Ok(Attempt::Write(writes, ()))
    })
    .await?;
    wake_holder(store, workflow, workspace).await?;
    remaining_steps(context, &RunRow::load(store, &request.run).await?.run).await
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
        if spec.pull_requests.is_some_and(|rules| rules.only) {
            add(&format!("{wait}; plan a pull request again"), "/plangate plan");
            add("if the new plan has changes, comment `/plangate apply`; otherwise", "/plangate accept");
        } else if let Some(applied) = last_applied(store, workspace).await? {
            // The default of a rollback is another configuration than the interrupted one, which can be the current one.
            let command = format!("plangate rollback {workspace} --to {} --watch", applied.id);
            add(&format!("{wait}; propose a fix, or roll back"), &command);
        } else {
            add(
                &format!("{wait}; propose the configuration"),
                &format!("plangate propose FOLDER --workspace {workspace} --watch"),
            );
        }
    }
    Ok(steps)
}
