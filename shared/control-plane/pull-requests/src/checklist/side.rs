//! The steps and notes of a workspace with a side run.

use plangate_api::{ChangeState, Checklist, Step, StepCode};
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::{Lister, only, without_steps};
use crate::side::Side;
use crate::situation::is_planning;

impl Lister<'_> {
    pub(crate) fn of_side(&self, side: &Side, id: &PullRequestId) -> Checklist {
        self.with_causes(self.of_side_run(side, id))
    }

    fn of_side_run(&self, side: &Side, id: &PullRequestId) -> Checklist {
        let Self { situation, workspace, .. } = *self;
        let is_behind = side.entry.is_behind;
        let run = situation.current_side_run(workspace);
        match run {
            Some(run) if !run.is_preview() && !run.status.is_terminal() => self.of_open_apply(run),
            Some(run) if is_planning(run) => only(Step::wait_for_plan()),
            Some(run) if run.status == Status::Applied && !is_behind => without_steps(ChangeState::Applied),
            _ if situation.stage() == Stage::Closed => without_steps(ChangeState::Dropped),
            Some(run) if run.forbidden_by().is_some() => Checklist::from_run(run, &[]),
            // A retry would be refused while another run has the newest files.
            Some(run) if run.status == Status::Failed && (run.is_preview() || !side.has_other_apply()) => {
                self.of_failure(run)
            }
            Some(run) if let Some(checklist) = of_stopped(run, side) => checklist,
            _ if is_behind => only(situation.side_hold(workspace, side, id).unwrap_or_else(|| apply_step(side))),
            Some(run) if run.status == Status::NoChanges => without_steps(ChangeState::NoChanges),
            Some(run) if run.has_preview() => without_steps(ChangeState::PlanOnly),
            // Nothing in this pull request needs that run.
            Some(_) => without_steps(ChangeState::Dropped),
            None => without_steps(ChangeState::Applied),
        }
    }

    pub(crate) fn notes_of_side(&self, side: &Side) -> Vec<String> {
        let run = self.situation.current_side_run(self.workspace);
        let note = match run {
            Some(run) if side.entry.is_reader && run.status.is_terminal() && run.has_succeeded() => return Vec::new(),
            Some(run) => {
                let what = match side.entry.is_reader {
                    true => "It reads outputs that this pull request has changed",
                    false => "This pull request does not change it",
                };
                let commit = run.commit().map(|commit| format!(" ({})", listed(&[commit.short()]))).unwrap_or_default();
                format!("{what}. The run has the files of its own branch{commit}.")
            }
            None if side.entry.is_behind => "It reads outputs that this pull request has changed.".to_owned(),
            None => "Another run has brought it the new outputs.".to_owned(),
        };
        let outside_write = run.and_then(Run::outside_write_notice).map(|notice| format!("{notice}."));
        [note].into_iter().chain(outside_write).collect()
    }
}

fn apply_step(side: &Side) -> Step {
    match &side.entry.refusal {
        Some(why) => side.apply_step().with_detail(why.clone()),
        None if side.has_newer_outputs() => Step::new(StepCode::WaitForPlan, "wait for the plan."),
        None => side.apply_step(),
    }
}

/// For a run that a person has rejected or canceled. Applying it all the same is possible, and never the advice.
fn of_stopped(run: &Run, side: &Side) -> Option<Checklist> {
    let (state, what, by) = match run.rejected_by() {
        Some(by) => (ChangeState::Rejected, "rejected", by.name()),
        None => (ChangeState::Canceled, "stopped", run.cancel.as_ref()?.by.person()?.as_str()),
    };
    let why = format!(
        "It was {what} by {by}, but the outputs have changed; to apply it after all, comment {}.",
        listed(&[&side.apply_command])
    );
    let step = Step::correct(true).with_detail(why).with_comment(Some(&side.apply_command));
    Some(Checklist { state, steps: Vec::from_iter(side.entry.is_behind.then_some(step)) })
}
