//! The steps that concern a whole pull request, and take the place of those of its workspaces.

use plangate_api::{ChangeState, Checklist, Step, StepCode};
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;

use super::only;
use crate::requirements::plain_review;
use crate::situation::Situation;

impl Situation {
    /// `has_waited` is whether the pipeline has had enough time for its report.
    pub(crate) fn checklist_of_whole(&self, has_waited: bool) -> Option<Checklist> {
        let merge = |code, outlook: &str| Step::new(code, "merge this pull request.").with_detail(outlook);
        let is_open = self.stage() == Stage::Open;
        if self.stage() == Stage::Closed {
            return None;
        }
        if self.is_from_fork() {
            let review = (!self.is_reviewed()).then(plain_review);
            let merge = merge(StepCode::MergeThenApprove, "The change is planned only after the merge.");
            return Some(Checklist::from_steps(review.into_iter().chain([merge]).collect(), ChangeState::ReadyToMerge));
        }

        if let Some(step) = self.root_modules().and_then(|roots| roots.step_of_added(|name| self.has_workspace(name))) {
            return Some(only(step));
        }
        let unknown =
            Vec::from_iter(self.report.iter().flat_map(|report| &report.unknown_folders).map(|one| one.as_str()));
        if !unknown.is_empty() {
            let action = "create the workspace, or map a renamed directory to its old workspace in `plangate.yaml`.";
            let why = format!("No workspace exists for {}.", listed(&unknown));
            return Some(only(Step::new(StepCode::Configure, action).with_detail(why)));
        }
        if self.survey.adds_settings {
            let merge = merge(StepCode::Merge, "Plans begin after this merge, which adds `plangate.yaml`.");
            return Some(Checklist::from_steps(Vec::from_iter(is_open.then_some(merge)), ChangeState::NoChanges));
        }
        if let Some(mismatch) = &self.survey.mismatch {
            return Some(Checklist { state: ChangeState::OutOfDate, steps: vec![mismatch.to_step(&self.facts)] });
        }
        (self.report.is_none() && has_waited).then(|| {
            let step = Step::new(StepCode::RunJob, "check that the pipeline runs `plangate repo plan`.");
            only(step.with_detail("The pipeline has not reported this commit."))
        })
    }
}
