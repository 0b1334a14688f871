//! Collects the facts about the target branch on which auto-approval of a merge depends.

use std::collections::BTreeSet;

use plangate_api::ReportedResult;
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::pull_requests::records;
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::branch_facts::{Arrival, BranchChange, BranchFacts, BranchHead};
use plangate_control::workspaces::kept_backend::BranchBackend;
use plangate_control::workspaces::plan_comparison::keeps;
use plangate_control::workspaces::stops::Stops;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::history::{Landing, Landings};
use super::{ReconcileError, Surveyor};
use crate::situation::Situation;

impl Surveyor<'_> {
    /// Reads and records the facts for the pending apply of a workspace, or else for the one that is about to be proposed.
    pub(crate) async fn record_branch_facts(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<BranchFacts, ReconcileError> {
        let applies = ApplyHistory::load(self.store, workspace).await?;
        let included = self.included_landings(situation, workspace, &applies).await?;
        let mut facts = BranchFacts {
            included: Box::pin(self.unapplied_changes(situation, workspace, &applies, &included)).await?,
            is_complete: included.is_complete,
            head: BranchHead::Unmerged,
            ..BranchFacts::default()
        };

        let commit = situation.pending_apply(workspace).and_then(Run::commit).unwrap_or(situation.commit());
        // Before its merge, a pull request can be older than the branch.
        if let Some(baseline) = applies.current_baseline() {
            facts.is_complete &= self.follows_baseline(situation.commit(), baseline).await?;
        }
        if situation.has_branch_files() {
            let pull_request = Some(self.id.number);
            if let Some(merged_as) = &situation.facts.merged_as
                && facts.included.iter().all(|change| change.pull_request != pull_request)
            {
                let arrival = self.arrival(situation, workspace, &situation.facts, Some(situation.commit())).await?;
                facts.included.insert(0, BranchChange { commit: merged_as.clone(), pull_request, arrival });
            }

            let later = self.later_landings(situation, workspace, situation.commit()).await?;
            Box::pin(self.record_backend(situation, workspace, &later)).await?;
            facts.later = self.changes(situation, workspace, &later).await?;
            facts.head = match later.list.first() {
                _ if !later.is_complete => BranchHead::Unknown,
                Some(newest) => Box::pin(self.compare_with(situation, workspace, newest)).await?,
                None if commit == situation.commit() => BranchHead::Same,
                // The apply was proposed before the merge.
                None => BranchHead::Ahead,
            };
            facts.head = with_pushes(facts.head, &later);
            facts.ended_pull_requests = self.ended_pull_requests(workspace, &applies).await?;
        } else if let Some(arrival) = Box::pin(self.objection(situation, workspace, &situation.facts)).await? {
            facts
                .included
                .insert(0, BranchChange { commit: commit.clone(), pull_request: Some(self.id.number), arrival });
        }
        facts.oldest_review = Box::pin(self.oldest_review(situation, workspace, &included, &facts)).await?;
        Box::pin(self.record_upstream_changes(situation, workspace)).await?;
        Ok(facts.record(self.store, workspace, commit, situation.now).await?)
    }

    /// Records what the newest job that knows it has said about the workspace's own backend.
    async fn record_backend(
        &self,
        situation: &Situation,
        workspace: &WorkspaceId,
        later: &Landings,
    ) -> Result<(), Error> {
        if !later.is_complete || situation.workspaces.get(workspace).is_none_or(|spec| spec.backend.is_none()) {
            return Ok(());
        }
        for landing in &later.list {
            let newest = match self.plan_of_landing(landing, workspace).await? {
                Some(run) => Some(BranchBackend::Named(Some(run.id))),
                None => landing.result.as_ref().and_then(BranchBackend::from_result),
            };
            if let Some(newest) = newest {
                return newest.record(self.store, workspace).await;
            }
        }
        if !later.list.is_empty() {
            return Ok(());
        }
        match situation.reported(workspace).and_then(|own| BranchBackend::from_result(&own.result)) {
            Some(own) => own.record(self.store, workspace).await,
            None => Ok(()),
        }
    }

    /// The time of the oldest review on which an auto-approval would rest. Of one pull request, the newest review is enough.
    async fn oldest_review(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        included: &Landings,
        facts: &BranchFacts,
    ) -> Result<Option<Timestamp>, ReconcileError> {
        let mut times = Vec::new();
        if situation.requires_review(workspace) {
            // At a merge without changes the workspace matched the branch, so nothing older is left to apply.
            let unapplied = included.list.iter().take_while(|landing| !landing.has_no_changes);
            let counting = unapplied.filter(|landing| facts.included.iter().any(|one| one.commit == landing.commit));
            let own = situation.is_in_files().then_some(&situation.facts);
            for merge in Vec::from_iter(counting.filter_map(|one| one.pull_request.as_ref()).chain(own)) {
                times.extend(self.counted_reviews(merge).await?.into_values().max());
            }
        }
        Ok(times.into_iter().min())
    }

    /// The changes of `landings` that count against an apply, newest first.
    pub(super) async fn unapplied_changes(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        applies: &ApplyHistory,
        landings: &Landings,
    ) -> Result<Vec<BranchChange>, ReconcileError> {
        let changes = self.changes(situation, workspace, landings).await?;
        if changes.len() < 2 && landings.list.iter().all(|landing| !landing.has_no_changes) {
            return Ok(changes);
        }
        let applied = self.run(applies.current.as_ref()).await?;

        let mut kept: Vec<(&Landing, BranchChange, Option<Run>)> = Vec::new();
        for (landing, change) in landings.list.iter().zip(changes).rev() {
            let plan = self.plan_of_landing(landing, workspace).await?;
            // A reviewed merge that restores an earlier configuration byte for byte leaves nothing of what came in between.
            if change.arrival == Arrival::Reviewed
                && let Some(plan) = &plan
            {
                let is_restored = |run: &Option<Run>| run.as_ref().is_some_and(|run| run.has_configuration_of(plan));
                match kept.iter().rposition(|(.., earlier)| is_restored(earlier)) {
                    Some(position) => kept.truncate(position + 1),
                    None if is_restored(&applied) => kept.clear(),
                    None => {}
                }
            }
            kept.push((landing, change, plan));
        }

        kept.retain(|(landing, change, _)| {
            !(landing.has_no_changes
                && matches!(change.arrival, Arrival::Reviewed | Arrival::ByBot | Arrival::Canceled))
        });
        Ok(kept.into_iter().rev().map(|(_, change, _)| change).collect())
    }

    async fn changes(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        landings: &Landings,
    ) -> Result<Vec<BranchChange>, ReconcileError> {
        let mut changes = Vec::new();
        for landing in &landings.list {
            let arrival = match &landing.pull_request {
                Some(merge) => self.arrival(situation, workspace, merge, landing.reported_commit.as_ref()).await?,
                None => Arrival::Pushed,
            };
            changes.push(BranchChange { commit: landing.commit.clone(), pull_request: landing.number(), arrival });
        }
        Ok(changes)
    }

    /// Compares the merge with the `newest` change of the workspace on the branch.
    async fn compare_with(
        &self,
        situation: &Situation,
        workspace: &WorkspaceId,
        newest: &Landing,
    ) -> Result<BranchHead, Error> {
        let Some(later) = self.plan_of_landing(newest, workspace).await? else {
            let has_failed = matches!(newest.result, Some(ReportedResult::Failed { .. }));
            return Ok(if has_failed { BranchHead::Unknown } else { BranchHead::Planning });
        };
        if situation.newest_run(workspace).is_some_and(|own| own.has_configuration_of(&later)) {
            return Ok(BranchHead::Same);
        }
        if later.projection.is_none() && later.status != Status::NoChanges {
            return Ok(if later.status.is_terminal() { BranchHead::Unknown } else { BranchHead::Planning });
        }

        let apply = situation.pending_apply(workspace).filter(|run| run.projection.is_some());
        let state = |run: &Run| run.plan.as_ref().map(|plan| plan.state.clone());
        for plan in apply.into_iter().chain(&self.plan_of_pipeline(situation, workspace).await?) {
            match keeps(self.objects, plan, &later).await {
                Some(true) => return Ok(BranchHead::Ahead),
                // An older plan can have changes that were applied since.
                Some(false) if apply.is_some_and(|run| run.id == plan.id) || state(plan) == state(&later) => {
                    return Ok(BranchHead::Reverts);
                }
                _ => {}
            }
        }
        // A run that has no plan yet is compared when it has one, which is before its apply.
        Ok(if apply.is_some() { BranchHead::Unknown } else { BranchHead::Ahead })
    }

    /// The run that has planned the bundle of a landing.
    pub(crate) async fn plan_of_landing(
        &self,
        landing: &Landing,
        workspace: &WorkspaceId,
    ) -> Result<Option<Run>, Error> {
        match (&landing.result, landing.number()) {
            (Some(ReportedResult::Planned { run }), _) => self.run(Some(run)).await,
            // A job can also report a merge under the number of its pull request.
            (Some(ReportedResult::Uploaded { .. }) | None, Some(number)) => {
                let record = records::find(self.store, &self.sibling(number)).await?;
                if self.predates_merge(&record) {
                    return Ok(None);
                }
                let run = self.run(record.runs.get(workspace)).await?;
                Ok(run.filter(|run| run.commit() == Some(&landing.commit)))
            }
            _ => Ok(None),
        }
    }

    /// The pipeline's last plan of this pull request: that of the merge, or else the reviewed one.
    pub(crate) async fn plan_of_pipeline(
        &self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<Option<Run>, Error> {
        match situation.reported(workspace).map(|one| &one.result) {
            Some(ReportedResult::Planned { run }) => Ok(situation.runs.get(run).cloned()),
            _ => self.run(situation.survey.reviewed.get(workspace)).await,
        }
    }

    async fn ended_pull_requests(
        &mut self,
        workspace: &WorkspaceId,
        applies: &ApplyHistory,
    ) -> Result<BTreeSet<PullRequestId>, ReconcileError> {
        let stops = Stops::load(self.store, workspace).await?;
        let last_apply = self.run(applies.latest()).await?;
        let source = last_apply.as_ref().and_then(Run::pull_request);

        let mut ended = BTreeSet::from_iter(source.filter(|source| source.merged).map(|source| source.id.clone()));
        let ids = Vec::from_iter(
            stops.open().iter().filter_map(|stop| stop.pull_request.as_ref()).chain(source.map(|source| &source.id)),
        );
        for id in ids {
            if !ended.contains(id) && !self.is_still_open(Some(id)).await? {
                ended.insert(id.clone());
            }
        }
        Ok(ended)
    }
}

/// An apply does not wait for the job of the newest push if a push is already known to affect the workspace.
fn with_pushes(head: BranchHead, later: &Landings) -> BranchHead {
    let is_push = |landing: &Landing| landing.pull_request.is_none();
    let is_affected = later.list.iter().any(|landing| is_push(landing) && landing.result.is_some());
    if head == BranchHead::Planning && is_affected && later.list.first().is_some_and(is_push) {
        return BranchHead::Unknown;
    }
    head
}
