//! Records a stop for a merge that is held back, and ends the stops that the plan of a merge has made obsolete.

use plangate_base::ids::WorkspaceId;
use plangate_control::StepContext;
use plangate_control::conditions::end_shown_stops;
use plangate_control::workspaces::stops::{Cause, Stop, StoppedMerge, Stops, end_absent, end_recovered, note_merge};
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;

use crate::situation::{Situation, reported_runs};
use crate::survey::{ReconcileError, Surveyor, applied_commit};

/// Keeps the stops of a pull request's workspaces up to date.
pub(crate) struct StopKeeper<'a, 'b> {
    pub(crate) context: &'a StepContext<'b>,
    pub(crate) surveyor: &'a mut Surveyor<'b>,
    pub(crate) situation: &'a Situation,
    pub(crate) id: &'a PullRequestId,
}

impl StopKeeper<'_, '_> {
    pub(crate) async fn update(&mut self) -> Result<(), ReconcileError> {
        let situation = self.situation;
        if situation.stage() != Stage::Merged {
            return Ok(());
        }
        let workspaces: Vec<&WorkspaceId> = situation.newest.keys().collect();
        let all = Stops::load_all(self.context.store, &workspaces).await?;
        for (workspace, stops) in workspaces.into_iter().zip(all) {
            let is_concerned = situation.is_unapplied(workspace) || !stops.open().is_empty();
            if is_concerned && self.surveyor.is_for_branch_of(situation, workspace).await? {
                let stops = end_recovered(self.context, workspace, stops, "pull-requests").await?;
                self.note_own(workspace, &stops).await?;
                self.end_others(workspace, &stops).await?;
                self.end_overruled(workspace, &stops).await?;
            }
        }
        Ok(())
    }

    /// Records why the merge is held back. If its apply was proposed, that run records a failure in an earlier workspace itself.
    async fn note_own(&mut self, workspace: &WorkspaceId, stops: &Stops) -> Result<(), ReconcileError> {
        let situation = self.situation;
        let Some(run) = situation.newest_run(workspace) else { return Ok(()) };
        if !situation.is_unapplied(workspace) {
            return Ok(());
        }
        let gaps = if run.is_preview() { situation.upstream_gaps(workspace) } else { Vec::new() };
        let causes = [
            (Cause::MergeMissesRequirement, situation.misses_requirement(workspace), Vec::new()),
            (Cause::MergeFailedEarlier, !gaps.is_empty(), gaps),
        ];
        for (cause, holds, gaps) in causes {
            if holds {
                let people = self.surveyor.people_behind(situation, workspace, &situation.facts).await?;
                let merge = StoppedMerge { plan: run.id.clone(), people, gaps, push: None };
                note_merge(self.context, workspace, self.id, cause, Some(&merge)).await?;
            } else if cause == Cause::MergeMissesRequirement && !stops.open().is_empty() {
                // The review has come after the merge, or the checks have ended.
                note_merge(self.context, workspace, self.id, cause, None).await?;
            }
        }
        Ok(())
    }

    /// Ends the stops whose change the target branch does not have, if this merge is its newest commit.
    async fn end_others(&mut self, workspace: &WorkspaceId, stops: &Stops) -> Result<(), ReconcileError> {
        let situation = self.situation;
        let Some(plan) = plan_of_merge(situation, workspace) else { return Ok(()) };
        let mut candidates: Vec<&Stop> = Vec::new();
        for stop in stops.open().iter().filter(|stop| stop.can_end_by(plan)) {
            // The branch never had the change of an open pull request, which can still bring it.
            if !self.surveyor.is_still_open(stop.pull_request.as_ref()).await? {
                candidates.push(stop);
            }
        }
        if !candidates.is_empty() && self.surveyor.is_newest(self.situation, workspace, situation.commit()).await? {
            end_absent(self.context, plan, &candidates).await?;
        }
        Ok(())
    }

    /// Ends the stops of this merge if people saw them in a run from the CLI that has applied the head of the branch.
    async fn end_overruled(&mut self, workspace: &WorkspaceId, stops: &Stops) -> Result<(), ReconcileError> {
        let own = Vec::from_iter(
            stops.open().iter().filter(|stop| stop.pull_request.as_ref().is_some_and(|id| id.is_same(self.id))),
        );
        if own.is_empty() {
            return Ok(());
        }
        let Some(applies) = self.situation.survey.histories.get(workspace) else { return Ok(()) };

        if let Some(run) = self.surveyor.run(applies.current.as_ref()).await?.filter(|run| !run.is_from_forge())
            && let Some(commit) = applied_commit(&run)
            && self.surveyor.is_newest(self.situation, workspace, commit).await?
        {
            end_shown_stops(self.context, &run, &own).await?;
        }
        Ok(())
    }
}

/// The pipeline's plan of the merged commit, if it shows all that the commit changes.
pub(crate) fn plan_of_merge<'a>(situation: &'a Situation, workspace: &WorkspaceId) -> Option<&'a Run> {
    let (_, run) = reported_runs(situation.report.as_ref()).find(|(id, _)| *id == workspace)?;
    let reads_changing_outputs = situation.survey.deferred.contains_key(workspace);
    let may_be_outdated = situation.survey.overtaken.contains(workspace);
    if reads_changing_outputs || may_be_outdated { None } else { situation.runs.get(run) }
}
