//! What else an apply of the pull request brings into a workspace: earlier merges, direct pushes, and outputs that others have changed.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::ReportedResult;
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_control::Error;
use plangate_control::pull_requests::records::{self, PullRequestRecord, followed};
use plangate_control::table::reports::{find_push_report, find_report};
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::branch_facts::Arrival;
use plangate_control::workspaces::plan_comparison::reverts;
use plangate_control::workspaces::stops::{Cause, StoppedMerge, UpstreamGap};
use plangate_control::workspaces::upstream::{UpstreamState, upstream_state};
use plangate_control::workspaces::{output_authors, unread_outputs};
use plangate_git_hosts::PullRequestFacts;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::Run;
use plangate_records::run::merges::IncludedMerge;
use plangate_records::run::provenance::RepeatedRun;

use super::history::{Landing, Landings};
use super::{ReconcileError, Surveyor, applied_commit, has_no_changes, is_overtaken};
use crate::situation::{Situation, is_open_apply};

/// What an apply of the pull request brings into a workspace.
#[derive(Debug, Default)]
pub(crate) struct Contents {
    /// The people behind the pull request itself. `None` has no principal.
    pub(crate) people: BTreeSet<Option<Person>>,
    /// The other merges and pushes that are not applied yet.
    pub(crate) earlier: Vec<IncludedMerge>,
    /// The last apply and those in progress, as far as the commit contains their change.
    pub(crate) includes: Vec<RunId>,
    /// Whether it brings another pull request or a push, too.
    pub(crate) has_others: bool,
    /// The apply of an earlier merge that is in progress.
    pub(crate) ahead: Option<Run>,
    /// The apply of an earlier merge that somebody has rejected.
    pub(crate) rejected: Option<RepeatedRun>,
    /// The earlier merges that miss a requirement, or that an upstream workspace lacks.
    pub(crate) held_back: Vec<HeldBackMerge>,
    /// For the files of a later commit, the upstream workspaces that lack one of its merges.
    pub(crate) lacking_upstream: BTreeSet<WorkspaceId>,
}

#[derive(Debug)]
pub(crate) struct HeldBackMerge {
    pub(crate) id: PullRequestId,
    pub(crate) cause: Cause,
    pub(crate) merge: StoppedMerge,
}

/// Another pull request in the commit.
struct ContainedPullRequest {
    record: PullRequestRecord,
    facts: PullRequestFacts,
    /// Its newest run in the workspace, if it has one.
    plan: Option<RunId>,
    pushed_as: Option<CommitId>,
}

impl Surveyor<'_> {
    pub(crate) async fn contents(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<Contents, ReconcileError> {
        let applies = ApplyHistory::load(self.store, workspace).await?;
        let mut landings = self.included_landings(situation, workspace, &applies).await?;
        for landing in std::mem::take(&mut landings.list) {
            if situation.has_branch_files() || self.contains(situation.commit(), &landing.commit).await? {
                landings.list.push(landing);
            }
        }
        Box::pin(self.contents_of(situation, workspace, &applies, landings)).await
    }

    /// The same for an apply that brings `landings`.
    pub(super) async fn contents_of(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        applies: &ApplyHistory,
        landings: Landings,
    ) -> Result<Contents, ReconcileError> {
        let mut last_applies = Vec::new();
        for id in BTreeSet::from_iter(applies.latest().into_iter().chain(&applies.current)) {
            last_applies.extend(self.run(Some(id)).await?);
        }
        let mut contents = Contents::default();
        if situation.is_in_files() {
            contents.people = self.people_behind(situation, workspace, &situation.facts).await?;
        }

        // A plan without changes shows that the branch matched the state: it had any hotfix, and older pushes bring nothing.
        let mut has_matched = false;
        let mut matched_states = Vec::new();
        for landing in &landings.list {
            if let Some(plan) = self.plan_of_landing(landing, workspace).await?.filter(has_no_changes) {
                has_matched |=
                    plan.reads().is_empty() && !last_applies.iter().any(|applied| is_overtaken(&plan, applied));
                matched_states.extend(plan.plan.map(|plan| plan.state));
            }
            if landing.pull_request.is_none() && !has_matched {
                Box::pin(self.add_push(&mut contents, situation, workspace, landing)).await?;
            }
        }
        let is_matched = |applied: &Run| {
            applied.apply.iter().flat_map(|apply| &apply.state_after).any(|state| matched_states.contains(state))
        };
        let has_latest =
            last_applies.iter().any(|applied| Some(&applied.id) == applies.latest() && is_matched(applied));
        for applied in &last_applies {
            if has_latest || is_matched(applied) || self.includes(situation.commit(), applied).await? {
                contents.includes.push(applied.id.clone());
            }
        }

        let current = last_applies.iter().find(|run| Some(&run.id) == applies.current.as_ref());
        for other in Box::pin(self.contained(situation, workspace, applies, &landings)).await? {
            // Like a merge without changes, a reverted one brings nothing.
            if !self.has_revert(situation, workspace, &landings, &other).await?
                && !self.has_applied(current, &other.facts).await?
            {
                Box::pin(self.add_other(&mut contents, situation, workspace, current, other)).await?;
            }
        }

        let unread = self.unread_merges(situation, workspace).await?;
        contents.has_others |= !unread.is_empty();
        contents.earlier.extend(unread);

        if let Some(maker) = self.maker_of_bundle(situation, workspace).await? {
            for merge in &mut contents.earlier {
                merge.people.insert(maker.clone());
            }
            contents.people.insert(Some(maker));
        }
        Ok(contents)
    }

    /// The other pull requests whose outputs a workspace has not applied. Its next apply brings them, whatever files it has.
    pub(super) async fn unread_merges(
        &self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<Vec<IncludedMerge>, Error> {
        let Some(spec) = situation.workspaces.get(workspace) else { return Ok(Vec::new()) };
        let unread = Box::pin(unread_outputs::in_next_plan(self.store, workspace, spec)).await?;
        Ok(output_authors::merges_of_others(&unread, self.id))
    }

    /// The pull requests of `landings`, and those that came another way: in a stack, or in a part of the history that is unknown.
    async fn contained(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        applies: &ApplyHistory,
        landings: &Landings,
    ) -> Result<Vec<ContainedPullRequest>, ReconcileError> {
        let mut found = BTreeMap::new();
        for landing in &landings.list {
            let Some(facts) = landing.pull_request.clone().filter(|facts| facts.number != self.id.number) else {
                continue;
            };
            let record = records::find(self.store, &self.sibling(facts.number)).await?;
            let plan = self.newest_plan(&record, &facts, workspace).await?;
            found.insert(
                facts.number,
                ContainedPullRequest { record, facts, plan, pushed_as: landing.reported_commit.clone() },
            );
        }

        let range = self.unapplied_range(applies, situation.commit()).await?;
        let commits: BTreeSet<&CommitId> =
            range.iter().flat_map(|range| range.commits.iter()).map(|commit| &commit.id).collect();
        let may_hide_merges = !landings.is_complete || landings.list.iter().any(|one| one.pull_request.is_none());
        for (record, _) in followed(self.store).await? {
            let number = record.id.number;
            if !record.id.repository.is_same(&self.id.repository)
                || number == self.id.number
                || found.contains_key(&number)
                || situation.survey.batch.as_ref().is_some_and(|batch| batch.leaves_alone(number, workspace))
            {
                continue;
            }
            // Unrelated open pull requests must cost no request.
            let is_in_range =
                range.is_none() || record.newest.as_ref().is_some_and(|newest| commits.contains(&newest.commit));
            if !(is_in_range && (may_hide_merges || record.runs.contains_key(workspace))
                || record.merged && may_hide_merges)
            {
                continue;
            }

            let Some(facts) = self.other(number).await? else { continue };
            let plan = self.newest_plan(&record, &facts, workspace).await?;
            // If a merge's commit is unknown, any commit of its branch may contain it.
            let may_contain = facts.is_merge_unknown && facts.target_branch == situation.facts.target_branch;
            if plan.is_some() && (may_contain || self.contains(situation.commit(), facts.newest_commit()).await?) {
                found.insert(number, ContainedPullRequest { record, facts, plan, pushed_as: None });
            }
        }
        Ok(found.into_values().collect())
    }

    /// Whether the commit also has the revert of `other`. A merge between the two still has the change.
    async fn has_revert(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        landings: &Landings,
        other: &ContainedPullRequest,
    ) -> Result<bool, ReconcileError> {
        if !other.record.reverted.contains_key(workspace) {
            return Ok(false);
        }
        if self.is_newest(situation, workspace, situation.commit()).await? {
            return Ok(true);
        }

        let Some(plan) = self.run(other.plan.as_ref()).await? else { return Ok(false) };
        for landing in landings.list.iter().take_while(|landing| landing.number() != Some(other.facts.number)) {
            if let Some(later) = self.plan_of_landing(landing, workspace).await?
                && reverts(self.objects, &plan, &later).await
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    async fn newest_plan(
        &self,
        record: &PullRequestRecord,
        facts: &PullRequestFacts,
        workspace: &WorkspaceId,
    ) -> Result<Option<RunId>, Error> {
        match record.runs.get(workspace) {
            Some(run) => Ok(Some(run.clone())),
            None => Ok(self.plans_of(facts).await?.remove(workspace)),
        }
    }

    async fn add_push(
        &mut self,
        contents: &mut Contents,
        situation: &Situation,
        workspace: &WorkspaceId,
        push: &Landing,
    ) -> Result<(), ReconcileError> {
        let people = self.people_of_push(push).await?;
        contents.earlier.push(IncludedMerge::new(push.name(), people.clone()));
        contents.has_others = true;

        // Nothing proposes the apply of a push, so an upstream workspace that this pull request leaves alone may never have had it.
        let report =
            find_push_report(self.store, &self.id.repository, &situation.facts.target_branch, &push.commit).await?;
        let mut gaps = Vec::new();
        for upstream in situation.workspaces_before(workspace).into_iter().filter(|one| !situation.will_apply(one)) {
            let reported = report.iter().flat_map(|report| &report.workspaces).find(|one| one.workspace == upstream);
            let plan = match reported.map(|one| &one.result) {
                Some(ReportedResult::Unaffected {}) => continue,
                Some(ReportedResult::Planned { run }) => self.run(Some(run)).await?,
                _ if !situation.workspaces.contains_key(&upstream) => continue,
                _ => None,
            };
            let current = self.run(ApplyHistory::load(self.store, &upstream).await?.current.as_ref()).await?;
            let is_applied = match current.as_ref().and_then(applied_commit) {
                Some(applied) => self.contains(applied, &push.commit).await?,
                None => false,
            };
            if !is_applied && !plan.as_ref().is_some_and(has_no_changes) {
                gaps.push(UpstreamGap {
                    name: situation.name(&upstream).to_owned(),
                    run: plan.map(|plan| plan.id),
                    was_rolled_back: false,
                });
            }
        }

        if let Some(plan) = self.plan_of_pipeline(situation, workspace).await?
            && !gaps.is_empty()
        {
            let merge = StoppedMerge { plan: plan.id, people, gaps, push: Some(push.commit.clone()) };
            contents.held_back.push(HeldBackMerge { id: self.id.clone(), cause: Cause::MergeFailedEarlier, merge });
        }
        Ok(())
    }

    async fn add_other(
        &mut self,
        contents: &mut Contents,
        situation: &Situation,
        workspace: &WorkspaceId,
        current: Option<&Run>,
        other: ContainedPullRequest,
    ) -> Result<(), ReconcileError> {
        let ContainedPullRequest { record, facts, plan, pushed_as } = other;
        let mut run = self.run(record.runs.get(workspace)).await?;
        // Its record follows a moment later.
        while let Some(fresh) = run.as_ref().and_then(Run::fresh_run).cloned() {
            run = self.run(Some(&fresh)).await?;
        }
        let may_be_preview = facts.merged_as.is_some() && self.predates_merge(&record);
        if !may_be_preview
            && let Some(run) = &run
            && has_no_changes(run)
            && current.is_none_or(|current| !is_overtaken(run, current))
        {
            return Ok(());
        }

        contents.has_others = true;
        if let Some(rejected) = run.as_ref().map(RepeatedRun::of).filter(|run| run.rejected_by.is_some()) {
            contents.rejected = Some(RepeatedRun { since: situation.now, ..rejected });
        }
        if let Some(run) = run.filter(is_open_apply)
            && self.includes(situation.commit(), &run).await?
        {
            contents.includes.push(run.id.clone());
            contents.ahead = Some(run);
        }

        let people = self.people_behind(situation, workspace, &facts).await?;
        contents.earlier.push(IncludedMerge::new(format!("#{}", facts.number), people.clone()));
        let Some(plan) = plan else { return Ok(()) };
        if facts.merged_as.is_none() {
            return Ok(());
        }

        let merge = StoppedMerge { plan, people, gaps: Vec::new(), push: None };
        if facts.target_branch == situation.facts.target_branch
            && self.arrival(situation, workspace, &facts, pushed_as.as_ref()).await? == Arrival::RequirementMissed
        {
            contents.held_back.push(HeldBackMerge {
                id: record.id.clone(),
                cause: Cause::MergeMissesRequirement,
                merge: merge.clone(),
            });
        }
        let mut gaps = Vec::new();
        for upstream in situation.workspaces_before(workspace) {
            let will_apply = situation.will_apply(&upstream);
            if (situation.survey.has_branch_files || !will_apply)
                && let Some(gap) = self.upstream_gap(situation, &upstream, &record, &facts).await?
            {
                gaps.extend((!will_apply).then_some(gap));
                contents.lacking_upstream.extend(situation.survey.has_branch_files.then_some(upstream));
            }
        }
        if !gaps.is_empty() {
            let merge = StoppedMerge { gaps, ..merge };
            contents.held_back.push(HeldBackMerge { id: record.id, cause: Cause::MergeFailedEarlier, merge });
        }
        Ok(())
    }

    /// Whether the workspace `upstream` lacks the merge `other`.
    async fn upstream_gap(
        &mut self,
        situation: &Situation,
        upstream: &WorkspaceId,
        record: &PullRequestRecord,
        other: &PullRequestFacts,
    ) -> Result<Option<UpstreamGap>, ReconcileError> {
        if record.reverted.contains_key(upstream) {
            return Ok(None);
        }
        let run = match record.runs.get(upstream) {
            Some(run) => Some(run.clone()),
            None => match self.reported(other, upstream).await? {
                Some(ReportedResult::Planned { run }) => Some(run),
                Some(ReportedResult::Unaffected {}) | None => return Ok(None),
                Some(_) => None,
            },
        };

        let mut was_rolled_back = false;
        if let Some(applied) = self.run(run.as_ref()).await?.filter(Run::has_delivered) {
            match Box::pin(upstream_state(self.store, self.objects, &applied.id)).await? {
                UpstreamState::Applied => return Ok(None),
                state => was_rolled_back = matches!(state, UpstreamState::RolledBack(_)),
            }
        }
        // A rollback that was partial or has failed leaves the current configuration as it was.
        let applies = ApplyHistory::load(self.store, upstream).await?;
        let current =
            self.run(applies.current.as_ref().filter(|id| !was_rolled_back || applies.latest() == Some(id))).await?;
        if self.has_applied(current.as_ref(), other).await? {
            return Ok(None);
        }
        Ok(Some(UpstreamGap { name: situation.name(upstream).to_owned(), run, was_rolled_back }))
    }

    /// What the pipeline has reported about a workspace for a merge, or else for the last commit before it.
    pub(super) async fn reported(
        &self,
        facts: &PullRequestFacts,
        workspace: &WorkspaceId,
    ) -> Result<Option<ReportedResult>, Error> {
        let id = self.sibling(facts.number);
        let report =
            match find_push_report(self.store, &id.repository, &facts.target_branch, facts.newest_commit()).await? {
                None => find_report(self.store, &id, &facts.head).await?,
                of_merge => of_merge,
            };
        let mut reported = report.into_iter().flat_map(|report| report.workspaces);
        Ok(reported.find(|one| one.workspace == *workspace).map(|one| one.result))
    }
}
