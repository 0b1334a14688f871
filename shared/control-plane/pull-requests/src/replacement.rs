//! What becomes of a merge when the branch has newer files for a workspace: its run gives way unless it is approved, and the run of the
//! newer files applies its change.
//!
//! Each pull request ends only its own runs, and proposes only when no earlier run is open. So no two steps have to happen together,
//! and after a crash the next reconciliation of either finds what is left.

use plangate_api::ReportedResult;
use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_control::actions::pull_request_runs::end_replaced;
use plangate_control::actions::replace::{follow_instead, replace_unapproved};
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, StepContext};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::newer_files::NewerFiles;
use crate::situation::Situation;
use crate::survey::{ReconcileError, Surveyor};

impl Situation {
    /// The digest of the bundle that the pipeline has reported for the newest commit.
    pub(crate) fn reported_bundle(&self, workspace: &WorkspaceId) -> Option<Digest> {
        match &self.reported(workspace)?.result {
            ReportedResult::Planned { run } => self.runs.get(run).map(|plan| plan.bundle.digest),
            ReportedResult::Uploaded { bundle, .. } => Some(*bundle),
            _ => None,
        }
    }

    /// The commit of a run that a command has made of files from after the merge.
    pub(crate) fn later_commit_of<'a>(&self, run: &'a Run) -> Option<&'a CommitId> {
        let is_asked_for = run.pull_request().map_or(run.is_from_forge(), |source| source.merged);
        let own = [&self.facts.head, self.facts.newest_commit(), self.commit()];
        run.commit().filter(|commit| self.stage() == Stage::Merged && is_asked_for && !own.contains(commit))
    }

    /// The newer files, unless the newest run of the pull request has them.
    pub(crate) fn superseded_by(&self, workspace: &WorkspaceId) -> Option<&NewerFiles> {
        let newer = self.survey.newer.get(workspace)?;
        let has_them = |run: &Run| {
            run.commit() == Some(&newer.commit)
                || newer.upload.bundle().is_some_and(|files| files.bundle == run.bundle.digest)
        };
        (!self.newest_run(workspace).is_some_and(has_them)).then_some(newer)
    }

    /// Whether the newer files have to be applied upstream first, where no command in this pull request does that.
    pub(crate) fn awaits_other_merges_upstream(&self, workspace: &WorkspaceId) -> bool {
        self.superseded_by(workspace).is_some_and(|newer| newer.lacking_upstream.iter().any(|id| self.is_settled(id)))
    }

    /// The newer files to which the merge leaves its apply.
    fn gives_way_to(&self, workspace: &WorkspaceId) -> Option<&NewerFiles> {
        let successor = |id: &WorkspaceId| self.superseded_by(id).filter(|newer| newer.unapprovable.is_none());
        let newer = successor(workspace)?;

        // Their run waits for an upstream workspace only if they affect that too. Otherwise this merge has to keep the order.
        let is_taken_along = |id: &WorkspaceId| successor(id).is_some_and(|other| other.commit == newer.commit);
        let keeps_order = self.workspaces_before(workspace).iter().all(|id| self.is_settled(id) || is_taken_along(id));
        keeps_order.then_some(newer)
    }

    /// The other pull request whose run applies this merge, such as `#42`, while no run of this one is open.
    pub(crate) fn included_in(&self, workspace: &WorkspaceId) -> Option<&str> {
        if !self.is_unapplied(workspace) || self.is_stopped(workspace) {
            return None;
        }
        let successor = self.superseded_by(workspace).filter(|newer| newer.has_own_run && newer.unapprovable.is_none());
        self.survey.carried_by.get(workspace).or(successor.map(|newer| &newer.name)).map(String::as_str)
    }

    /// Whether a person has rejected, canceled or undone the merge. No other run hides that.
    fn is_stopped(&self, workspace: &WorkspaceId) -> bool {
        let is_ended_by_person = |run: &Run| {
            let is_canceled = run.cancel.as_ref().is_some_and(|cancel| cancel.by.person().is_some());
            run.rejected_by().is_some() || (is_canceled && !run.is_preview())
        };
        self.newest_run(workspace).is_some_and(is_ended_by_person)
            || self.withdrawn_by(workspace).is_some()
            || self.rejection(workspace).is_some()
            || self.survey.undone_by.contains_key(workspace)
    }

    /// The result that people see. It hides a run of older files, which says nothing about what is going to be applied.
    pub(crate) fn shown_outcome(&self, workspace: &WorkspaceId) -> Outcome<'_> {
        let reverted_by = self.survey.settled_rejections.get(workspace).and_then(|one| one.reverted_by.as_deref());
        match (self.included_in(workspace), self.outcome(workspace)) {
            (_, Outcome::AppliedWith(_)) if let Some(by) = reverted_by => Outcome::Reverted(by),
            (Some(other), _) => Outcome::IncludedIn(other),
            (None, outcome) => outcome,
        }
    }

    /// Whether the merge has something left to do in a workspace, or is about to.
    fn is_due(&self, workspace: &WorkspaceId) -> bool {
        let is_uploaded =
            matches!(self.reported(workspace).map(|one| &one.result), Some(ReportedResult::Uploaded { .. }));
        let is_undecided = is_uploaded && matches!(self.outcome(workspace), Outcome::Expected);
        is_undecided || self.is_unapplied(workspace) || self.pending_apply(workspace).is_some()
    }
}

/// Takes a merge out of the way of newer files.
pub(crate) struct Replacer<'a, 'b> {
    pub(crate) context: &'a StepContext<'b>,
    pub(crate) surveyor: &'a mut Surveyor<'b>,
    pub(crate) situation: &'a mut Situation,
    pub(crate) record: &'a mut PullRequestRecord,
}

impl Replacer<'_, '_> {
    /// Needs the survey and the reverts, and has to come before anything proposes an apply.
    pub(crate) async fn update(&mut self) -> Result<(), ReconcileError> {
        if self.situation.stage() != Stage::Merged {
            return Ok(());
        }
        let situation = &*self.situation;
        // A reverted merge ends for that reason.
        let is_left = |id: &&WorkspaceId| situation.is_due(id) && !situation.survey.reverted.contains_key(*id);
        let due: Vec<WorkspaceId> = situation.workspaces.keys().filter(is_left).cloned().collect();

        // What happens in one workspace depends on the newer files of those before it.
        for workspace in &due {
            Box::pin(self.survey(workspace)).await?;
        }
        for workspace in &due {
            Box::pin(self.give_way(workspace)).await?;
        }
        for workspace in &due {
            Box::pin(self.follow_upstream(workspace)).await?;
            Box::pin(self.find_other_run(workspace)).await?;
        }
        Ok(())
    }

    async fn survey(&mut self, workspace: &WorkspaceId) -> Result<(), ReconcileError> {
        let Self { surveyor, situation, .. } = self;
        surveyor.read_newer_files(situation, workspace).await?;
        if situation.pending_apply(workspace).is_some_and(|run| run.decision.is_some()) {
            return Ok(());
        }
        let Some(newer) = situation.superseded_by(workspace) else { return Ok(()) };

        let newer = surveyor.with_obstacles(situation, workspace, newer).await?;
        situation.survey.newer.insert(workspace.clone(), newer);
        Ok(())
    }

    async fn give_way(&mut self, workspace: &WorkspaceId) -> Result<(), Error> {
        let situation = &*self.situation;
        let Some(newer) = situation.gives_way_to(workspace) else { return Ok(()) };
        match situation.pending_apply(workspace) {
            Some(run) => {
                let is_automatic =
                    situation.workspaces.get(workspace).is_some_and(|spec| spec.approves_automatically());
                if run.status == Status::AwaitingApproval || !is_automatic {
                    let run = replace_unapproved(self.context, &run.id, &newer.name).await?;
                    self.situation.add(run);
                }
            }
            None if situation.run_for_merge(workspace).is_some_and(Run::is_ready_for_merge) => {}
            // The merge has had its turn.
            None => drop(self.record.proposed.insert(workspace.clone())),
        }
        Ok(())
    }

    /// Lets a run that waits for a replaced one wait for what has taken its place.
    async fn follow_upstream(&mut self, workspace: &WorkspaceId) -> Result<(), ReconcileError> {
        let Some(run) = self.situation.pending_apply(workspace).cloned() else { return Ok(()) };
        for earlier in run.awaited() {
            let mut upstream = RunRow::load(self.context.store, &earlier.run).await?.run;
            while let Some(fresh) = upstream.fresh_run().cloned() {
                upstream = RunRow::load(self.context.store, &fresh).await?.run;
            }
            if !upstream.was_replaced() {
                continue;
            }

            let situation = &*self.situation;
            let successor = match situation.outcome(&upstream.workspace) {
                Outcome::AppliedWith(applied) => Some(applied),
                _ => situation.awaitable(&upstream.workspace),
            };
            match successor {
                Some(successor) => follow_instead(self.context, &run.id, &upstream.id, &successor.id).await?,
                None if situation.is_settled(&upstream.workspace) => {
                    let why = format!("`{}` has gone on without this change", earlier.name);
                    end_replaced(self.context, &run.id, &why).await?;
                }
                // The run then fails, as it would have after its own upstream run.
                None if let Some(failed) = self.failed_successor(&upstream).await? => {
                    follow_instead(self.context, &run.id, &upstream.id, &failed.id).await?;
                }
                // No successor comes by itself after a push. The command that proposes one proposes this run again.
                None if situation.superseded_by(&upstream.workspace).is_some_and(|newer| !newer.has_own_run)
                    && self.surveyor.carrying_run(situation, &upstream.workspace).await?.is_none() =>
                {
                    let why = format!("`{}` has to apply its newer files before this run", earlier.name);
                    end_replaced(self.context, &run.id, &why).await?;
                }
                None => continue,
            }
            self.situation.add(RunRow::load(self.context.store, &run.id).await?.run);
        }
        Ok(())
    }

    /// The last run of a merge in the workspace of the `replaced` one, if that has ended without success and nothing follows it.
    async fn failed_successor(&self, replaced: &Run) -> Result<Option<Run>, Error> {
        Ok(self.surveyor.last_merge_run(&replaced.workspace).await?.filter(|run| {
            let is_followed = run.was_replaced() || run.fresh_run().is_some();
            run.status.is_terminal() && !run.has_succeeded() && !is_followed
        }))
    }

    /// Finds what a merge without an open run depends on: the run of another pull request, or more approvers.
    async fn find_other_run(&mut self, workspace: &WorkspaceId) -> Result<(), ReconcileError> {
        let Self { surveyor, situation, record, .. } = self;
        if !situation.is_unapplied(workspace) {
            return Ok(());
        }
        if let Some(run) = surveyor.carrying_run(situation, workspace).await? {
            situation.survey.carried_by.insert(workspace.clone(), run.short_name());
        }

        // From now on only a command proposes an apply, and that has the newer files.
        let needs_command = record.proposed.contains(workspace) || !situation.proposes_on_merge(workspace);
        let unapprovable = situation.superseded_by(workspace).and_then(|newer| newer.unapprovable.clone());
        if let Some(merge) = unapprovable
            && needs_command
            && situation.needs_approver(workspace)
        {
            situation.survey.lacks_approvers.entry(workspace.clone()).or_insert(merge);
        }
        Ok(())
    }
}
