//! The steps that come before a review, an approval or an apply, because plangate knows what would go wrong without them.

use plangate_api::{AheadCause, ChangeState, Checklist, DecisionPlace, Standing, Step, StepCode};
use plangate_records::pull_request::command::{PREFIX, listed};
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::Lister;

impl Lister<'_> {
    /// Adds them to the steps of a change that is still on its way.
    pub(super) fn with_causes(&self, mut checklist: Checklist) -> Checklist {
        let Outcome::Run(run) =
            self.situation.side_outcome(self.workspace).unwrap_or_else(|| self.situation.outcome(self.workspace))
        else {
            return checklist;
        };
        // A new plan can end a cause, and another obstacle needs its own step anyway.
        let is_affected = |step: &Step| {
            !step.is_done && step.code.state() > ChangeState::Blocked && step.code != StepCode::WaitForPlan
        };
        if checklist.state.is_failure() || checklist.state == ChangeState::Applied {
            return checklist;
        }
        let Some(position) = checklist.steps.iter().position(is_affected) else {
            return checklist;
        };

        let is_undecided = run.is_preview() || run.status == Status::AwaitingApproval;
        let has_lent = self.situation.open_removal(self.workspace).is_some();
        let needs_approval = checklist.open().any(|step| step.code == StepCode::Approve);

        let mut causes = Vec::new();
        causes.extend(self.merge_or_revert());
        if needs_approval {
            causes.extend(self.revert_refused());
        }
        if is_undecided {
            causes.extend(self.missing_permission(run));
        }
        // Once a run is approved, the lock of its plan can be long gone. Its task looks again.
        if is_undecided || has_lent || run.state_lock_wait().is_some() {
            causes.extend(self.state_lock());
        }
        if needs_approval {
            causes.extend(self.wait_for_source());
        }
        if causes.is_empty() {
            return checklist;
        }
        checklist.steps.splice(position..position, causes);
        Checklist::from_steps(checklist.steps, checklist.state)
    }

    fn merge_or_revert(&self) -> Option<Step> {
        let Standing::Ahead { branch, cause, pull_request, .. } = self.situation.survey.undoing.get(self.workspace)?
        else {
            return None;
        };
        let what = match (cause, pull_request) {
            (AheadCause::Rollback, _) => "a revert of the change that was rolled back".to_owned(),
            (AheadCause::OutsideWrite, _) => "the change that was applied outside plangate".to_owned(),
            (_, Some(id)) => format!("#{}, which is applied,", id.number),
            (_, None) => "the change that was applied without a pull request".to_owned(),
        };
        let step = Step::new(StepCode::MergeOrRevert, format!("merge {what} into {}.", listed(&[branch])));
        Some(step.with_detail("Approve this plan only if it keeps that, or should undo it."))
    }

    fn revert_refused(&self) -> Option<Step> {
        let survey = &self.situation.survey;
        let Some(number) = survey.refused.get(self.workspace).map(|id| id.number) else {
            let by = survey.repeats_rejection.get(self.workspace)?;
            let why = format!("It was rejected by {by}, so approve this plan only if the change is wanted after all.");
            return Some(Step::correct(true).with_detail(why));
        };
        let step = Step::new(
            StepCode::MergeOther,
            format!("merge a revert or a correction of what was stopped in #{number}."),
        );
        Some(step.with_detail("Approve this plan only if that change is wanted after all."))
    }

    fn wait_for_source(&self) -> Option<Step> {
        let source = self.situation.survey.behind_sources.get(self.workspace)?;
        let action = format!("wait for {}, which lacks a later change to its files.", listed(&[source]));
        Some(Step::new(StepCode::Wait, action).with_detail("That can change these outputs again."))
    }

    fn missing_permission(&self, run: &Run) -> Option<Step> {
        let step = Step::from_missing_permissions(run)?;
        Some(match run.is_preview() {
            true => {
                let replan = self.plan_again();
                step.with_detail(format!("Then {}", replan.action)).with_comment(replan.comment.as_deref())
            }
            false => step.with_detail("The plan can then be approved as it is."),
        })
    }

    /// The step that the removal of a state lock needs now.
    pub(super) fn state_lock(&self) -> Option<Step> {
        let Self { situation, workspace, .. } = *self;
        if let Some(removal) = situation.open_removal(workspace) {
            return Some(self.of_removal(removal));
        }
        let (run, lock) = situation.state_lock(workspace)?;
        let step = Step::remove_state_lock(run, lock, true);
        Some(if run.is_preview() {
            step.with_detail("If the lock is already gone, this needs no approval.")
        } else {
            step
        })
    }

    fn of_removal(&self, removal: &Run) -> Step {
        let (run, approvers) = self.offers.places.of(removal);
        let (Status::AwaitingApproval, Some(lock), Some(projection)) =
            (run.status, run.state_lock_to_remove(), &run.projection)
        else {
            return Step::new(StepCode::Wait, "wait for the removal of the state lock.");
        };

        let step = Step::approval(run, approvers);
        let warning = format!("Make sure that the lock {} is stale", Step::describe_lock(lock));
        // A comment can approve it also where the step names a better place, and nothing else shows the digest.
        let takes_comments =
            self.offers.decisions && self.situation.rules(self.workspace).is_some_and(|rules| rules.decide);
        if !takes_comments || run.approvers().is_some() || step.code != StepCode::Approve {
            return step.with_detail(format!("{warning}."));
        }
        let digest = run.digest_to_approve(projection.object.digest);
        let comment = format!("{PREFIX} approve {} {digest}", self.situation.name(self.workspace));
        let way = if step.places.contains(&DecisionPlace::PullRequest) {
            ", and comment"
        } else {
            "; to approve in a comment, write"
        };
        step.with_detail(format!("{warning}{way} {}.", listed(&[&comment])))
    }
}
