//! What a pull request needs whose backend takes other state locks than its workspace. It only computes.

use plangate_api::{Step, StepCode};
use plangate_base::ids::WorkspaceId;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;

use crate::situation::Situation;

const UPDATE_WORKSPACE: &str =
    "ask an administrator to run `plangate repo init DIRECTORY` on this branch, and `plangate-install`.";

impl Situation {
    /// The step without which the configuration cannot be applied. A plan without changes needs it too, for the applies that follow.
    pub(crate) fn missing_lock(&self, workspace: &WorkspaceId) -> Option<Step> {
        let present = self.workspaces.get(workspace)?.backend.as_ref()?;
        let Outcome::Run(run) = self.outcome(workspace) else { return None };
        let team = run.team_locks().filter(|team| !present.locks_overlap(team))?;
        if self.stage() != Stage::Open || !run.is_preview() {
            return None;
        }

        let difference = present.lock_difference(team)?;
        let step = if run.kept_backend().is_some_and(|planned| planned.locks_overlap(team)) {
            Step::new(StepCode::UpdateBranch, "update the branch, once the change of the locks is merged.")
        } else {
            Step::new(StepCode::Configure, UPDATE_WORKSPACE)
        };
        Some(step.with_detail(format!("The state locks change: {difference}.")))
    }
}
