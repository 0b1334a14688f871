//! Records a stop for a merge that is held back, and ends the stops that the plan of a merge has made obsolete.

use plangate_base::ids::WorkspaceId;
use plangate_base::types::Kind;
use plangate_control::StepContext;
use plangate_control::workspaces::stops::{Cause, Stop, StoppedMerge, Stops, end_absent, note_merge};
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;

use crate::situation::{Situation, reported_runs};
use crate::survey::{Interruption, Surveyor};

/// Keeps the stops of a pull request's workspaces up to date.
pub(crate) struct StopKeeper<'a, 'b> {
    pub(crate) context: &'a StepContext<'b>,
    pub(crate) surveyor: &'a mut Surveyor<'b>,
    pub(crate) situation: &'a Situation,
    pub(crate) id: &'a PullRequestId,
}

impl StopKeeper<'_, '_> {
    pub(crate) async fn update(&mut self) -> Result<(), Interruption> {
        let situation = self.situation;
        if situation.stage() != Stage::Merged {
            return Ok(());
        }
        let workspaces: Vec<&WorkspaceId> = situation.newest.keys().collect();
        let all = Stops::load_all(self.context.store, &workspaces).await?;
        for (workspace, stops) in workspaces.into_iter().zip(all) {
            let is_concerned = situation.is_unapplied(workspace) || !stops.open().is_empty();
            if is_concerned && self.surveyor.is_for_branch_of(situation, workspace).await? {
                self.note_own(workspace, &stops).await?;
                self.end_others(workspace, &stops).await?;
            }
        }
        Ok(())
    }

    /// Records why the merge is held back. If its apply was proposed, that run records a failure in an earlier workspace itself.
    async fn note_own(&mut self, workspace: &WorkspaceId, stops: &Stops) -> Result<(), Interruption> {
        let situation = self.situation;
        let Some(run) = situation.newest_run(workspace).filter(|_| situation.is_unapplied(workspace)) else {
            return Ok(());
        };
        let failed_in = situation.failed_before(workspace).filter(|_| run.kind == Kind::PlanOnly);
        let causes = [
            (Cause::MergeMissesRequirement, situation.misses_requirement(workspace)),
            (Cause::MergeFailedEarlier, failed_in.is_some()),
        ];
        for (cause, holds) in causes {
            if holds {
                let people = self.surveyor.own_people(&situation.facts).await?;
                let merge = StoppedMerge { plan: run.id.clone(), people, failed_in: failed_in.map(str::to_owned) };
                note_merge(self.context, workspace, self.id, cause, Some(&merge)).await?;
            } else if cause == Cause::MergeMissesRequirement && !stops.open().is_empty() {
                // The review has come after the merge, or the checks have ended.
                note_merge(self.context, workspace, self.id, cause, None).await?;
            }
        }
        Ok(())
    }

    /// Ends the stops whose change the target branch does not have, if this merge is its newest commit.
    async fn end_others(&mut self, workspace: &WorkspaceId, stops: &Stops) -> Result<(), Interruption> {
        let situation = self.situation;
        let Some(plan) = plan_of_merge(situation, workspace) else { return Ok(()) };
        let mut candidates: Vec<&Stop> = Vec::new();
        for stop in stops.open().iter().filter(|stop| stop.can_end_by(plan)) {
            // The branch never had the change of an open pull request, which can still bring it.
            if !self.surveyor.is_still_open(stop.pull_request.as_ref()).await? {
                candidates.push(stop);
            }
        }
        if !candidates.is_empty() && self.surveyor.is_newest(situation).await? {
            end_absent(self.context, plan, &candidates).await?;
        }
        Ok(())
    }
}

/// The pipeline's plan of the merged commit, if it shows all that the commit changes.
fn plan_of_merge<'a>(situation: &'a Situation, workspace: &WorkspaceId) -> Option<&'a Run> {
    let (_, run) = reported_runs(situation.report.as_ref()).find(|(id, _)| *id == workspace)?;
    let reads_changing_outputs = situation.survey.deferred.contains_key(workspace);
    let may_be_outdated = situation.survey.overtaken.contains(workspace);
    situation.runs.get(run).filter(|_| !reads_changing_outputs && !may_be_outdated)
}
