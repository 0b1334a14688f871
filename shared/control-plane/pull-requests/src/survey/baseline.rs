//! How the commits of the target branch relate to the baseline of a workspace.

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_control::Error;
use plangate_git_hosts::CallError;
use plangate_records::run::state_tracker::Baseline;

use super::history::Landing;
use super::{Surveyor, unless_refused};

impl Surveyor<'_> {
    /// Whether the git host confirms that `commit` has the commit of the baseline in its history.
    pub(super) async fn follows_baseline(&mut self, commit: &CommitId, baseline: &Baseline) -> Result<bool, CallError> {
        Ok(unless_refused(self.contains(commit, &baseline.commit).await)? == Some(true))
    }

    /// Drops the newest landing that has exactly the confirmed files and values, and all before it, because nothing of them is left to
    /// apply. The commit that adds `plangate.yaml` is such a landing. A plan without changes is not enough: it can hide a new provisioner.
    pub(super) async fn drop_confirmed(
        &self,
        landings: &mut Vec<Landing>,
        workspace: &WorkspaceId,
        baseline: &Baseline,
    ) -> Result<(), Error> {
        let Some(confirmed) = self.run(Some(&baseline.run)).await? else { return Ok(()) };
        let mut kept = 0;
        for landing in landings.iter() {
            // The plan of a push with several landings is that of the newest.
            if landing.number() != Some(self.id.number)
                && landing.reported_commit.as_ref() == Some(&landing.commit)
                && self
                    .plan_of_landing(landing, workspace)
                    .await?
                    .is_some_and(|plan| plan.has_configuration_of(&confirmed))
            {
                break;
            }
            kept += 1;
        }
        landings.truncate(kept);
        Ok(())
    }
}
