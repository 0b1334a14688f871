//! The step of a merge whose apply is left to newer files of the branch.

use plangate_api::{Step, StepCode};

use super::Lister;
use crate::newer_files::Upload;

impl Lister<'_> {
    /// `None` if a command in this pull request is the way on.
    pub(super) fn step_of_newer_files(&self) -> Option<Step> {
        let Self { situation, workspace, .. } = *self;
        if let Some(other) = situation.included_in(workspace) {
            return Some(Step::new(StepCode::Wait, format!("follow {other}, whose apply includes this change.")));
        }

        let newer = situation.superseded_by(workspace).filter(|_| situation.is_unapplied(workspace))?;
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
