//! The step of a merge whose apply is left to newer files of the branch.

use plangate_api::{Step, StepCode};
use plangate_records::pull_request::command::listed;

use super::Lister;
use crate::newer_files::Upload;

impl Lister<'_> {
    /// Nothing continues by itself if the apply of the newer files has ended badly in an upstream workspace.
    pub(super) fn step_of_stalled_upstream(&self) -> Option<Step> {
        let Self { situation, workspace, .. } = *self;
        let (upstream, other) = situation.superseded_by(workspace)?.stalled_upstream.as_ref()?;
        let why = format!("Its apply has not succeeded in {}, which comes first.", listed(&[situation.name(upstream)]));
        Some(Step::new(StepCode::MergeOther, format!("take the next step of {other}.")).with_detail(why))
    }

    /// `None` if a command in this pull request is the way on.
    pub(super) fn step_of_newer_files(&self) -> Option<Step> {
        let Self { situation, workspace, .. } = *self;
        if let Some(other) = situation.included_in(workspace) {
            let follow = || Step::new(StepCode::Wait, format!("follow {other}, whose apply includes this change."));
            return Some(self.step_of_stalled_upstream().unwrap_or_else(follow));
        }

        let newer = situation.superseded_by(workspace)?;
        if !situation.is_unapplied(workspace) {
            return None;
        }
        let name = &newer.name;
        match newer.upload {
            Upload::Done(_) => None,
            Upload::Awaited => Some(Step::new(
                StepCode::WaitForPlan,
                format!("wait for the CI job of the later {name}, or run it again if it has failed."),
            )),
            Upload::Failed => Some(Step {
                action: format!("run the failed CI job of the later {name} again, or merge a fix."),
                detail: None,
                ..Step::fix_pipeline()
            }),
        }
    }
}
