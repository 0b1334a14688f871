//! The checklist of a run, as far as its record shows it.

use plangate_base::display::inert;
use plangate_base::types::Kind;
use plangate_records::advice::{NextStep, StepKind, either};
use plangate_records::failure::FailureReason;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::recall::StateLockWait;

use super::{ChangeState, Checklist, Step, StepCode};

impl Checklist {
    /// `next` are the commands that the reader is offered. The record does not tell what else the merge of a pull request needs, so
    /// the result never says that it is ready.
    pub fn from_run(run: &Run, next: &[NextStep]) -> Self {
        // Another run has a checklist of its own.
        let next = Vec::from_iter(next.iter().filter(|step| step.action != StepKind::Show).cloned());
        let commands = either(&next);
        let again = |code| commands.iter().map(|text| Step::new(code, format!("to try again: {text}."))).collect();
        let ended = |state, steps| Self { state, steps };

        match run.status {
            _ if run.outdated().is_some() => ended(ChangeState::OutOfDate, Vec::new()),
            _ if run.forbidden_by().is_some() => ended(ChangeState::Blocked, vec![Step::remove_forbidden()]),
            Status::Failed => ended(failed_state(run), Vec::from_iter(Step::from_failure(run, commands.as_deref()))),
            _ if run.rejected_by().is_some() => ended(
                ChangeState::Rejected,
                vec![Step::correct(run.pull_request().is_some_and(|source| source.merged))],
            ),
            Status::Canceled => ended(ChangeState::Canceled, again(StepCode::Apply)),
            Status::Expired => ended(ChangeState::Expired, again(StepCode::Apply)),
            Status::Applied => ended(ChangeState::Applied, Vec::new()),
            Status::NoChanges => ended(ChangeState::NoChanges, Vec::new()),
            Status::Planned => ended(ChangeState::PlanOnly, Vec::new()),
            Status::AwaitingApproval => {
                let open = if run.is_ready_for_merge() { Step::see_comment() } else { Step::approval(run, None) };
                Self::from_steps(Step::approved(run).into_iter().chain([open]).collect(), ChangeState::Waiting)
            }
            _ => Self::from_steps(vec![Step::progress(run)], ChangeState::Waiting),
        }
    }
}

fn failed_state(run: &Run) -> ChangeState {
    let awaited_upstream =
        run.failure.as_ref().is_some_and(|failure| failure.reason == FailureReason::EarlierRunFailed);
    match run.decision {
        Some(_) => ChangeState::ApplyFailed,
        None if run.guardrails.is_some() || awaited_upstream => ChangeState::Blocked,
        None => ChangeState::PlanFailed,
    }
}

impl Step {
    /// For a run that has what it needs, in a pull request that may not.
    pub fn see_comment() -> Self {
        Self::new(StepCode::SeeComment, "see what else plangate's comment in the pull request lists.")
    }

    /// For a plan that is not finished.
    pub fn wait_for_plan() -> Self {
        Self::new(StepCode::WaitForPlan, "wait for the plan.")
    }

    /// For a workspace that the pipeline could not propose.
    pub fn fix_pipeline() -> Self {
        Self::new(StepCode::FixPlan, "fix the cause, and run the pipeline again.")
    }

    /// For a change that someone has refused.
    pub fn correct(is_merged: bool) -> Self {
        let action = if is_merged { "merge a revert or a correction." } else { "correct the change, or drop it." };
        Self::new(StepCode::Correct, action)
    }

    fn remove_forbidden() -> Self {
        Self::new(StepCode::RemoveForbidden, format!("{}.", FailureReason::PolicyForbidden.next_step()))
    }

    /// It has no text of the runner, so a channel can show it.
    fn from_failure(run: &Run, commands: Option<&str>) -> Option<Self> {
        let code = if failed_state(run) == ChangeState::ApplyFailed { StepCode::FixApply } else { StepCode::FixPlan };
        let step = Self::new(code, format!("{}.", run.failure.as_ref()?.split_next_step().0));
        Some(Self { detail: commands.map(|text| format!("Use {text}.")), ..step })
    }

    /// For a run that continues by itself.
    fn progress(run: &Run) -> Self {
        let wait = |what: &str| Self::new(StepCode::Wait, format!("wait for {what}."));
        if let Some(StateLockWait { lock, until }) = run.state_lock_wait() {
            let owner = inert(lock.owner().unwrap_or("another process"));
            let step = Self::new(
                StepCode::WaitForApply,
                format!("wait for the apply, which follows the state lock of {owner}."),
            );
            return step.with_detail(format!("It fails if the state is still locked at {until}."));
        }
        match run.status {
            Status::Applying => Self::new(StepCode::WaitForApply, "wait for the apply."),
            Status::Approved if run.pending_check().is_some() => wait("the check before the apply"),
            Status::Approved => wait("the apply to begin"),
            Status::Queued => wait("the workspace's lock"),
            _ if run.kind == Kind::Applicable && !run.awaited().is_empty() => wait(&inert(&run.earlier_names())),
            _ => Self::wait_for_plan(),
        }
    }
}
