//! The steps after something has ended badly: a run has failed, a person has withdrawn the change, or the pull request was closed.

use plangate_api::{ChangeState, Checklist, DecisionPlace, Step, StepCode};
use plangate_base::display::capital;
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;
use plangate_records::run::engine_log::failed_phase;
use plangate_records::run::lifecycle::Status;

use super::{Lister, only, without_steps};

impl Lister<'_> {
    pub(super) fn of_failure(&self, run: &Run) -> Checklist {
        let Checklist { state, mut steps } = Checklist::from_run(run, &[]);
        let (Some(failure), Some(mut step)) = (&run.failure, steps.pop()) else { return without_steps(state) };
        // The record does not tell what has become of a state lock.
        steps.retain(|cause| cause.code != StepCode::RemoveStateLock);
        let causes = Vec::from_iter(self.state_lock().into_iter().chain(steps));
        // The step that matters is in the upstream workspace, and must come first.
        if failure.reason == FailureReason::EarlierRunFailed {
            return self.of_unapplied();
        }
        let obstacles = if run.is_preview() { Vec::new() } else { self.obstacles() };
        let see_why = self.see_why(run);
        if see_why.is_none() && !obstacles.is_empty() {
            return Checklist::from_steps([causes, obstacles].concat(), state);
        }

        let replan = self.plan_again();
        let needs_other_files = step.code == StepCode::ImportOrRename
            || (run.is_preview() && failure.known_cause().is_some_and(|cause| !cause.allows_repeating()));
        let (comment, retry) = if needs_other_files {
            (None, None)
        } else if run.is_preview() {
            (replan.comment.as_deref(), Some(replan.action.trim_end_matches('.').to_owned()))
        } else if self.situation.superseded_by(self.workspace).is_some_and(|newer| newer.is_withdrawn) {
            // A retry applies the newest files, which people do not want.
            (None, None)
        } else {
            self.apply_comment().unzip()
        };
        let is_in_configuration = failure.known_cause().is_none()
            && matches!(
                failure.reason,
                FailureReason::InitFailed | FailureReason::PlanErrored | FailureReason::ApplyErrored
            );
        let fix = if self.situation.stage() == Stage::Merged { "merge a fix" } else { "push a fix" };
        let retry = retry.map(|words| format!("{words} to retry"));

        if see_why.is_some() {
            step.places.push(self.log_place());
        }
        // Once the steps of its causes are taken, only the retry is left.
        let is_mended_outside = match failure.known_cause() {
            Some(FailureCause::PermissionDenied) => !failure.denied.is_empty(),
            cause => cause == Some(FailureCause::StateLocked),
        };
        match (see_why, retry) {
            (_, Some(retry)) if is_mended_outside => (step.action, step.detail) = (format!("{retry}."), None),
            (Some(see_why), Some(retry)) if is_in_configuration && !run.is_preview() => {
                let then = match run.repeats().map(|first| first.status) {
                    Some(Status::Failed) => {
                        format!("The retry has failed too, so {fix}, or remove the cause and only then {retry}.")
                    }
                    _ => format!("Then {fix}, or {retry}."),
                };
                (step.action, step.detail) = (format!("{see_why}."), Some(then));
            }
            (Some(see_why), _) if is_in_configuration => step.action = format!("{see_why}, and {fix}."),
            (see_why, retry) => {
                let ways = see_why.into_iter().chain(retry).reduce(|first, second| format!("{first}, and {second}"));
                step.detail = ways.map(|ways| format!("{}.", capital(&ways)));
            }
        }
        let steps = Step::chain([causes, vec![step.with_comment(comment)]].concat());
        Checklist { state, steps: [steps, obstacles].concat() }
    }

    /// The text of an error can have secrets, so only people with `read-logs` get to it.
    fn see_why(&self, run: &Run) -> Option<String> {
        let command = format!("`plangate log {} {}`", run.id, failed_phase(run)?);
        Some(match self.log_place() {
            DecisionPlace::Cli if self.offers.some_lack_credentials => {
                format!("have someone with AWS credentials run {command}")
            }
            DecisionPlace::Cli => format!("read the log with {command}"),
            place => format!("see why {}", place.in_words()),
        })
    }

    /// For a change that a person has rejected, canceled or rolled back. Applying it all the same is possible, and never the advice.
    pub(super) fn of_withdrawn(&self) -> Option<Checklist> {
        let Self { situation, workspace, .. } = *self;
        let run = situation.newest_run(workspace);
        let is_merged = situation.stage() == Stage::Merged;
        let rejection = situation.rejection(workspace).or(run).and_then(Run::rejected_by);
        let canceled_run = run
            .filter(|run| is_merged && !run.is_preview() && !run.has_made_way())
            .and_then(|run| run.cancel.as_ref()?.by.person());
        let canceled_commit = if situation.awaits_merge(workspace) { situation.canceled_by(workspace) } else { None };
        let canceler = situation.withdrawn_by(workspace).or(canceled_commit.map(|by| by.name()));

        let (state, what) = match (rejection, canceler.or(canceled_run.map(|by| by.as_str()))) {
            (Some(by), _) => (ChangeState::Rejected, format!("It was rejected by {}", by.name())),
            (None, Some(by)) => (ChangeState::Canceled, format!("It was stopped by {by}")),
            _ if is_merged && situation.survey.undone_by.contains_key(workspace) => {
                (ChangeState::NotApplied, "It was undone".to_owned())
            }
            (None, None) => return None,
        };
        let effect = match situation.stage() {
            Stage::Merged => ", but the branch still has it".to_owned(),
            _ if situation.awaits_merge(workspace) => {
                format!(", so the merge of this commit starts no apply{}", self.applies_elsewhere())
            }
            _ => String::new(),
        };

        let (comment, words) = self.apply_comment().unzip();
        let after_all = words.map(|words| format!("; to apply it after all, {words}")).unwrap_or_default();
        let step = Step::correct(is_merged).with_detail(format!("{what}{effect}{after_all}.")).with_comment(comment);
        Some(Checklist { state, steps: vec![step] })
    }

    pub(super) fn of_closed(&self, outcome: Outcome<'_>) -> Checklist {
        if self.situation.holds(self.workspace) {
            let why = "The applied change is still live, but is not on the target branch, so after an unlock the next apply undoes it.";
            let step =
                Step::new(StepCode::MergeOther, "reopen and merge this pull request, or comment `/plangate unlock`.");
            return only(step.with_detail(why).with_comment(Some("/plangate unlock")));
        }
        match outcome {
            Outcome::Run(run) if run.status == Status::Applied => without_steps(ChangeState::Applied),
            Outcome::AppliedWith(_) => without_steps(ChangeState::Applied),
            _ => without_steps(ChangeState::Dropped),
        }
    }
}
