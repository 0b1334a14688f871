//! What a run waits for, in sentences.

use plangate_api::{LockHolder, QueueView, RunView};
use plangate_base::time::Timestamp;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Run, listed_proposer};

use crate::format::{self, inert, moment, span};

/// One line for each cause: freezes, the hours of applies, a check, a quarantine, the run that holds the lock, the position in the queue.
pub(crate) fn causes(view: &RunView, now: Timestamp) -> Vec<String> {
    let freeze = |freeze| format!("frozen: {}", format::freeze(freeze));
    let mut lines: Vec<String> = view.frozen.iter().map(freeze).collect();
    let earlier = view.run.awaited().iter();
    let next = if view.run.has_merged_plan() { "continue" } else { "be planned" };
    lines.extend(earlier.map(|one| format!("will {next} after {} in {} succeeds", one.run, inert(&one.name))));
    lines.extend(hours(view));
    lines.extend(missing_task(view));
    lines.extend(view.run.pending_check().map(|check| format!("{check} checks whether the plan still holds")));
    let Some(queue) = &view.queue else { return lines };
    if let Some(quarantine) = &queue.quarantine {
        lines.push(format!(
            "the workspace has been quarantined since {}, because the result of {} is unknown; `{}` shows how to lift it",
            moment(quarantine.since),
            quarantine.run,
            inert(&quarantine.command)
        ));
    }
    if let Some(holder) = &queue.holder {
        lines.push(format!("waiting for {}", holder_text(holder, now)));
        lines.extend(view.next_step.as_deref().map(|step| format!("next: {}", inert(step))));
    }
    lines.extend(position(queue).map(|position| format!("position {position} in the queue")));
    if view.run.status == Status::AwaitingApproval && queue.length > 0 {
        let runs = if queue.length == 1 {
            "1 run is waiting".to_owned()
        } else {
            format!("{} runs are waiting", queue.length)
        };
        lines.push(format!("{runs} for this decision"));
    }
    lines
}

/// What a rejection or a cancel before the merge means for the pull request.
pub(crate) fn withdrawal(run: &Run) -> Option<String> {
    let number = run.withdrawn_before_merge_by().and(run.on_merge.as_ref())?.pull_request.number;
    Some(format!("the merge of #{number} now starts no apply in this workspace, unless a new commit is pushed"))
}

/// Why a run has no task: ECS has refused it, or it has found the state locked.
pub(crate) fn missing_task(view: &RunView) -> Option<String> {
    if let Some(why) = &view.run.waits_for_capacity {
        return Some(format!("waiting for Fargate capacity: {}", inert(why)));
    }
    if view.run.status != Status::Approved {
        return None;
    }
    let wait = view.run.state_lock_wait()?;
    Some(format!("waiting until {} for the state lock: {}", moment(wait.until), inert(&wait.lock.holder())))
}

/// What the hours of applies mean for a run. `None` if they do not affect it.
pub(crate) fn hours(view: &RunView) -> Option<String> {
    let hours = view.apply_hours.as_ref()?;
    match view.run.status {
        Status::Proposed | Status::Queued => {
            let from = moment(hours.plans_from?);
            Some(format!("waiting for the maintenance window: planning can start at {from}"))
        }
        Status::AwaitingApproval => {
            let (text, at) = hours.status().sentence(view.run.plan.as_ref()?.expires_at)?;
            Some(format!("{text} {}", moment(at)))
        }
        Status::Approved if !hours.open => Some(format!("will not be applied before {}", moment(hours.until?))),
        _ => None,
    }
}

/// The position in the queue: `2 of 3`.
pub(crate) fn position(queue: &QueueView) -> Option<String> {
    queue.position.map(|position| format!("{position} of {}", queue.length))
}

/// The run that holds the lock, with its proposer and its status.
pub(crate) fn holder_text(holder: &LockHolder, now: Timestamp) -> String {
    let proposer = listed_proposer(&holder.proposer, holder.on_behalf_of.as_ref());
    let since = span(holder.since.seconds_until(now));
    format!("{} by {proposer}, {} for {since}", holder.run, holder.status)
}
