//! The checklist of a run, as far as its record shows it.

use plangate_base::display::inert;
use plangate_base::types::Kind;
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::{ChangeState, Checklist, NextStep, Step, StepCode, StepKind, either};

impl Checklist {
    /// `next` are the commands that try again. The record does not tell what else the merge of a pull request needs, so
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
            Status::Failed => ended(failed_state(run), Step::from_failure(run, commands.as_deref())),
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
                let state = open.code.state();
                let open = Step::chain(Step::from_missing_permissions(run).into_iter().chain([open]).collect());
                Self { state, steps: Step::approved(run).into_iter().chain(open).collect() }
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

    /// For a workspace whose upstream workspaces lack the change too.
    pub fn wait_for_upstream() -> Self {
        Self::new(StepCode::Wait, "wait for the workspaces that come before this one.")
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
    fn from_failure(run: &Run, commands: Option<&str>) -> Vec<Self> {
        let Some(failure) = &run.failure else { return Vec::new() };
        let code = if failed_state(run) == ChangeState::ApplyFailed { StepCode::FixApply } else { StepCode::FixPlan };
        let causes = Self::from_causes(run);
        let action = match failure.known_cause() {
            Some(FailureCause::NameTaken) => return Self::chain(causes),
            Some(FailureCause::PermissionDenied | FailureCause::StateLocked) if !causes.is_empty() => "try again",
            _ => failure.split_next_step().0,
        };
        // Nobody proposes the run of a pull request by hand.
        let action =
            if run.pull_request_id().is_some() { &action.replace("propose again", "try again") } else { action };

        let last =
            Self { detail: commands.map(|text| format!("Use {text}.")), ..Self::new(code, format!("{action}.")) };
        Self::chain(causes.into_iter().chain([last]).collect())
    }

    /// For a run that continues by itself, unless a state lock is stale.
    fn progress(run: &Run) -> Self {
        let wait = |what: &str| Self::new(StepCode::Wait, format!("wait for {what}."));
        if let Some(wait) = run.state_lock_wait() {
            return Self::remove_state_lock(run, &wait.lock, false);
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
