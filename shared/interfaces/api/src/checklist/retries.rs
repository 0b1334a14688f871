//! The steps after a run has failed, has expired or has made way, with the commands that can still help.

use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::PullRequestId;
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::pull_request::command::{PREFIX, Verb, listed};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::commands::{NextStep, StepKind};
use super::list::Checklist;
use super::step::Step;
use super::workspace::AdvisedWorkspace;

/// What matters after the end of a run, as far as its record does not show it.
#[derive(Debug, Clone, Copy, Default)]
pub struct Circumstances<'a> {
    /// The checklist that its pull request has for it.
    pub checklist: Option<&'a Checklist>,
    /// Whether the run can be renewed.
    pub can_renew: bool,
    /// Whether `plangate rollback` finds a configuration to go back to.
    pub can_roll_back: bool,
    /// The last applicable run of the workspace, if it is a newer one.
    pub successor: Option<&'a RunId>,
    /// Whether the workspace is quarantined now.
    pub is_quarantined: bool,
    /// The pull request for which the workspace is reserved now.
    pub reserved_for: Option<&'a PullRequestId>,
    /// The only person who could approve a repetition, if there is just one.
    pub last_approver: Option<&'a Person>,
}

impl AdvisedWorkspace {
    /// The checklist of a run that has ended without success.
    pub fn after(&self, run: &Run, now: Circumstances<'_>) -> Checklist {
        // It knows the reviews and the branch, and its comment must not be contradicted.
        if let (Some(checklist), Some(id)) = (now.checklist, run.pull_request_id()) {
            let is_merged = run.pull_request().is_some_and(|source| source.merged);
            let steps = self.in_pull_request(checklist, &id, is_merged, now.can_renew.then_some(&run.id));
            return Checklist { state: checklist.state, steps };
        }

        if let Some(step) = self.instead_of_retry(run, now) {
            return Checklist { steps: vec![step], ..Checklist::from_run(run, &[]) };
        }
        let commands = self.retries(run, now);
        let mut checklist = Checklist::from_run(run, &commands);
        if let Some(last) = checklist.steps.pop() {
            checklist.steps.push(last.with_commands(commands).excluding(now.last_approver));
        }
        checklist
    }

    fn instead_of_retry(&self, run: &Run, now: Circumstances<'_>) -> Option<Step> {
        let reason = run.failure.as_ref().map(|failure| failure.reason);
        if now.is_quarantined && reason == Some(FailureReason::ApplyOutcomeUnknown) {
            return Some(self.lift_quarantine());
        }
        if now.can_renew {
            return Some(self.renew(&run.id));
        }
        // The steps for an older run could undo what has happened since.
        if let Some(later) = run.renewed_as.as_ref().or(now.successor)
            && !run.unlocks()
        {
            return Some(self.continue_with(later));
        }
        if reason == Some(FailureReason::WorkspaceReserved)
            && let Some(holder) = now.reserved_for
        {
            return Some(self.end_reservation(holder));
        }
        None
    }

    fn retries(&self, run: &Run, now: Circumstances<'_>) -> Vec<NextStep> {
        use FailureReason as Reason;
        if run.unlocks() || run.rejected_by().is_some() {
            return Vec::new();
        }
        let cause = run.failure.as_ref().and_then(PhaseFailure::known_cause);
        let again = if cause.is_none_or(FailureCause::allows_repeating) { self.again(run) } else { None };
        let again = again.map(|again| again.not_by(now.last_approver));

        match run.failure.as_ref().map(|failure| failure.reason) {
            // The same bundle or the same proposer would fail again.
            Some(
                Reason::BundleInvalid
                | Reason::BundleRefused
                | Reason::LockFileInvalid
                | Reason::ModuleNotCaptured
                | Reason::BackendMismatch
                | Reason::BackendChanged
                | Reason::PolicyForbidden
                | Reason::StateNotAdopted
                | Reason::StateMissing
                | Reason::DestroyNotPermitted,
            ) => Vec::new(),
            Some(Reason::StateNotAccepted) => {
                [self.inspect()].into_iter().chain(again.map(|again| NextStep { follows: true, ..again })).collect()
            }
            Some(Reason::NoApprover) => self.rollback_by_first_proposer(run).into_iter().collect(),
            Some(Reason::EarlierRunFailed) if run.pull_request().is_none() => {
                run.after.iter().map(|earlier| self.on_run(StepKind::Show, &earlier.run)).collect()
            }
            Some(Reason::ApplyErrored | Reason::ApplyOutcomeUnknown) => {
                // A rollback would destroy or change what AWS is still working on.
                let can_roll_back = now.can_roll_back && cause != Some(FailureCause::TimeLimit);
                let other = if self.follows_branch() {
                    Some(NextStep::open_pull_request(&self.id))
                } else {
                    can_roll_back.then(|| self.shell(StepKind::RollBack, "rollback", ""))
                };
                let mut commands: Vec<NextStep> = again.into_iter().chain(other).collect();
                commands.dedup();
                commands
            }
            _ => again.into_iter().collect(),
        }
    }

    /// Proposes the change of a run again.
    fn again(&self, run: &Run) -> Option<NextStep> {
        if !self.follows_branch() {
            return Some(self.on_run(StepKind::Repeat, &run.id));
        }
        // Comments in another repository cannot name this workspace.
        let id = if run.is_side_run() { run.local_pull_request().cloned() } else { run.pull_request_id() };
        // A comment would lack the options, and bring the whole change.
        if run.is_from_forge() && !run.options.is_default() {
            return None;
        }
        if run.is_preview() {
            return Some(self.comment(Some(&id?), Verb::Plan));
        }
        // The branch may lack the files that a person has proposed with the CLI.
        if !run.is_from_forge() {
            return Some(NextStep::open_pull_request(&self.id));
        }
        // A workspace that comes after another one cannot be applied alone.
        if id.is_some() && !run.after.is_empty() {
            return Some(NextStep::comment(&self.id, id.as_ref(), format!("{PREFIX} {}", Verb::Apply.code())));
        }
        Some(self.comment(id.as_ref(), Verb::Apply))
    }

    /// If the people behind the former configuration propose the rollback themselves, its present proposer can approve it.
    fn rollback_by_first_proposer(&self, run: &Run) -> Option<NextStep> {
        let has_matched = |status| matches!(status, Status::Applied | Status::NoChanges);
        let first = run.repeats().filter(|first| run.is_proposed_as_rollback() && has_matched(first.status))?;
        let names: Vec<&str> = run.proposer.changed_by.iter().map(Person::as_str).collect();
        if names.is_empty() {
            return None;
        }
        // Somebody has asked for this rollback, so it is offered also in a workspace that follows a branch.
        let command = self.shell(StepKind::RollBack, "rollback", &format!(" --to {}", first.run));
        Some(NextStep { run: Some(first.run.clone()), by: Some(listed(&names)), ..command })
    }
}
