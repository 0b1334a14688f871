//! Splits a range of the target branch into the merges and direct pushes that may touch a workspace.

use std::collections::BTreeSet;
use std::sync::Arc;

use plangate_api::{PullRequestReport, ReportedResult};
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_control::Error;
use plangate_control::pull_requests::records;
use plangate_control::table::reports::{StoredReport, find_push_reports, find_stored_report};
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_git_hosts::{BranchUpdate, CallError, CommitNode, PullRequestFacts};

use super::cache::PushResults;
use super::{ReconcileError, Surveyor, applied_commit, has_no_changes, is_overtaken, unless_refused};
use crate::commit_graph::{children_first, updates_by_commit};
use crate::situation::Situation;

/// Each costs about six requests. Beyond this, a person decides.
const MAX_LANDINGS: usize = 30;
/// The most commits whose pull request is looked up.
pub(super) const MAX_LOOKUPS: usize = 100;
/// How many full applies are tried as the start of a range. The commit of a hotfix may never have been pushed.
const MAX_RANGE_STARTS: usize = 3;

/// A merge or a direct push.
#[derive(Debug, Clone)]
pub(crate) struct Landing {
    /// Its newest commit.
    pub(super) commit: CommitId,
    pub(super) older_commits: Vec<CommitId>,
    /// `None` for a direct push.
    pub(super) pull_request: Option<PullRequestFacts>,
    pub(super) update: Option<BranchUpdate>,
    /// What the pipeline reported for the workspace.
    pub(crate) result: Option<ReportedResult>,
    /// The newest commit of the push, if the pipeline reported it.
    pub(crate) reported_commit: Option<CommitId>,
    /// Whether GitHub or GitLab made a merge commit, whose second parent is the reviewed one.
    is_merge_commit: bool,
    /// Whether it is another merge that had nothing to apply in the workspace. Only included landings know that.
    pub(super) has_no_changes: bool,
}

impl Landing {
    /// `#42`, or `commit 1a2b3c4d`.
    pub(crate) fn name(&self) -> String {
        self.number().map_or_else(|| format!("commit {}", self.commit.short()), |number| format!("#{number}"))
    }

    pub(crate) fn number(&self) -> Option<u64> {
        self.pull_request.as_ref().map(|facts| facts.number)
    }

    /// Whether nothing shows that `older` came with another push.
    fn may_share_push(&self, older: &Self) -> bool {
        self.update == older.update
            && (older.reported_commit.is_none() || self.reported_commit == older.reported_commit)
    }
}

/// The landings of a range, newest first. The default knows nothing.
#[derive(Debug, Default)]
pub(crate) struct Landings {
    pub(crate) list: Vec<Landing>,
    pub(crate) is_complete: bool,
}

impl Landings {
    /// Drops what is beyond the limit. Merges without changes do not count, because no apply ever takes them out of the range.
    fn limited(mut self) -> Self {
        let beyond = self.list.iter().enumerate().filter(|(_, landing)| !landing.has_no_changes).nth(MAX_LANDINGS);
        if let Some((position, _)) = beyond {
            self.list.truncate(position);
            self.is_complete = false;
        }
        self
    }
}

/// The commits since a base, children first.
pub(super) struct CommitRange {
    /// `None` if these are only the newest commits.
    base: Option<CommitId>,
    pub(super) commits: Arc<[CommitNode]>,
}

impl Surveyor<'_> {
    /// The newest commit of the target branch.
    pub(crate) async fn branch_head(&mut self, situation: &Situation) -> Result<Option<CommitId>, CallError> {
        self.head_of(&situation.facts.target_branch).await
    }

    pub(super) async fn head_of(&mut self, branch: &str) -> Result<Option<CommitId>, CallError> {
        if let Some(known) = self.history.heads.get(branch) {
            return Ok(known.clone());
        }
        let head = unless_refused(self.forge.branch_head(branch).await)?.flatten();
        Ok(self.history.heads.entry(branch.to_owned()).or_insert(head).clone())
    }

    /// The landings that an apply of the pull request brings. The bundle of an open one can have all of the branch.
    pub(super) async fn included_landings(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        applies: &ApplyHistory,
    ) -> Result<Landings, ReconcileError> {
        let head = match situation.has_branch_files() {
            true => Some(situation.commit().clone()),
            false => self.branch_head(situation).await?,
        };
        let Some(head) = head else { return Ok(Landings::default()) };
        let Some(range) = self.unapplied_range(applies, &head).await? else { return Ok(Landings::default()) };

        let mut landings = Box::pin(self.landings(situation, workspace, &range)).await?;
        if let Some(baseline) = applies.current_baseline() {
            // A commit that lacks the baseline's could undo what the old tool has applied since.
            landings.is_complete &= range.base.is_some();
            if applies.latest().is_none() {
                Box::pin(self.drop_confirmed(&mut landings.list, workspace, baseline)).await?;
            }
        }
        for landing in &mut landings.list {
            landing.has_no_changes = self.had_nothing_to_apply(landing, workspace, applies).await?;
        }
        Ok(landings.limited())
    }

    /// Whether a landing is another merge whose newest full plan has no changes, and has not become outdated since.
    async fn had_nothing_to_apply(
        &self,
        landing: &Landing,
        workspace: &WorkspaceId,
        applies: &ApplyHistory,
    ) -> Result<bool, Error> {
        let Some(number) = landing.number().filter(|number| *number != self.id.number) else { return Ok(false) };
        let record = records::find(self.store, &self.sibling(number)).await?;
        let plan = match (record.runs.get(workspace), &landing.result) {
            (Some(run), _) if record.merged => self.run(Some(run)).await?,
            (_, Some(ReportedResult::Planned { run })) => self.run(Some(run)).await?,
            _ => None,
        };
        let Some(plan) = plan.filter(has_no_changes) else {
            return Ok(false);
        };

        // Only its own reconciliation knows whether outputs that the plan has read were about to change.
        let is_final = !record.unapplied.contains_key(workspace) && (record.merged || plan.reads().is_empty());
        Ok(is_final && self.run(applies.latest()).await?.is_none_or(|applied| !is_overtaken(&plan, &applied)))
    }

    /// The commits before `head` since the workspace's last full apply, with that one, newest first.
    pub(crate) async fn commits_before(
        &mut self,
        applies: &ApplyHistory,
        head: &CommitId,
    ) -> Result<Vec<CommitId>, ReconcileError> {
        let range = self.unapplied_range(applies, head).await?;
        let commits = range.iter().flat_map(|range| range.commits.iter());
        Ok(commits.flat_map(|commit| commit.parents.iter().cloned()).collect())
    }

    /// The landings after `commit`. They are unknown if the branch does not have that commit, as after a force push.
    pub(crate) async fn later_landings(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        commit: &CommitId,
    ) -> Result<Landings, ReconcileError> {
        let Some(head) = self.branch_head(situation).await? else { return Ok(Landings::default()) };
        let has_commit =
            |range: &CommitRange| head == *commit || range.commits.iter().any(|one| one.parents.contains(commit));
        match self.range(Some(commit), &head).await?.filter(has_commit) {
            Some(range) => Ok(Box::pin(self.landings(situation, workspace, &range)).await?.limited()),
            None => Ok(Landings::default()),
        }
    }

    /// Whether `commit` has the workspace's newest configuration on the target branch.
    pub(crate) async fn is_newest(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        commit: &CommitId,
    ) -> Result<bool, ReconcileError> {
        let later = self.later_landings(situation, workspace, commit).await?;
        Ok(later.is_complete && later.list.is_empty())
    }

    /// The commits from the last full apply of a known commit, or else from the baseline, up to `head`.
    pub(super) async fn unapplied_range(
        &mut self,
        applies: &ApplyHistory,
        head: &CommitId,
    ) -> Result<Option<CommitRange>, ReconcileError> {
        let mut tried = BTreeSet::new();
        for id in applies.current.iter().chain(applies.newest_first()) {
            let Some(run) = self.run(Some(id)).await?.filter(|run| run.was_fully_applied()) else { continue };
            if run.options.destroy || tried.len() == MAX_RANGE_STARTS {
                return Ok(self.range(None, head).await?);
            }
            if let Some(base) = applied_commit(&run)
                && tried.insert(base.clone())
                && let Some(range) = self.range(Some(base), head).await?
            {
                return Ok(Some(range));
            }
        }
        if let Some(baseline) = &applies.baseline
            && self.follows_baseline(head, baseline).await?
            && let Some(range) = self.range(Some(&baseline.commit), head).await?
        {
            return Ok(Some(range));
        }
        Ok(self.range(None, head).await?)
    }

    async fn range(&mut self, base: Option<&CommitId>, head: &CommitId) -> Result<Option<CommitRange>, CallError> {
        let ends = (base.cloned(), head.clone());
        if !self.history.ranges.contains_key(&ends) {
            let commits = match base {
                Some(base) if base == head => Some(Vec::new()),
                Some(base) => Box::pin(self.kept.between(base, head)).await?,
                None => unless_refused(self.forge.recent_commits(head).await)?.filter(|commits| !commits.is_empty()),
            };
            self.history.ranges.insert(ends.clone(), commits.map(|commits| children_first(commits).into()));
        }
        Ok(self.history.ranges.get(&ends).cloned().flatten().map(|commits| CommitRange { base: ends.0, commits }))
    }

    async fn landings(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        range: &CommitRange,
    ) -> Result<Landings, ReconcileError> {
        let Some(head) = range.commits.first() else { return Ok(Landings { list: Vec::new(), is_complete: true }) };
        self.load_reports(situation, &range.commits).await?;
        let updates = self.branch_updates(situation).await?;
        let update_of = updates_by_commit(&range.commits, &updates);

        // First parents do not suffice: after `git pull` and a push, the former head is a second parent.
        let former_heads = updates.iter().flat_map(|update| update.before.iter().chain([&update.after]));
        let mut on_branch: BTreeSet<&CommitId> = former_heads.chain([&head.id]).collect();
        let mut list = Vec::new();
        let mut lookups = 0;
        let mut is_complete = range.base.is_some() || has_all_parents(&range.commits);
        let is_reported = |commit: &CommitNode| {
            self.history
                .reports
                .get(&commit.id)
                .is_some_and(|report| report.iter().any(|one| one.results.contains_key(workspace)))
        };
        let oldest_reported = range.commits.iter().rposition(is_reported);
        for (position, commit) in range.commits.iter().enumerate() {
            let report = self.history.reports.get(&commit.id).cloned().flatten();
            let reported_commit = report.as_ref().map(|report| report.commit.clone());
            if !on_branch.contains(&commit.id) && reported_commit.as_ref() != Some(&commit.id) {
                continue;
            }
            on_branch.extend(commit.parents.first());

            let result = report.and_then(|report| report.results.get(workspace).cloned());
            if result == Some(ReportedResult::Unaffected {}) {
                continue;
            }
            // The history before plangate would make everybody an author of the first apply.
            if range.base.is_none() && Some(position) > oldest_reported || lookups == MAX_LOOKUPS {
                is_complete = false;
                continue;
            }

            lookups += 1;
            let Some(related) = self.merges_with(situation, &commit.id).await? else {
                is_complete = false;
                continue;
            };
            // A forge can take a moment to relate a merge to its commits, so no other answer is final.
            if (!related.is_empty() || update_of.get(&commit.id).is_some_and(|update| update.is_push))
                && let Some(Some(numbers)) = self.history.merges.get(&commit.id)
            {
                self.kept.keep_merges(&commit.id, numbers.clone()).await;
            }
            let push = Landing {
                commit: commit.id.clone(),
                older_commits: Vec::new(),
                pull_request: None,
                update: update_of.get(&commit.id).copied().cloned(),
                result,
                reported_commit,
                is_merge_commit: false,
                has_no_changes: false,
            };
            if !add_commit(&mut list, push, commit, related) {
                on_branch.extend(&commit.parents);
            }
        }

        self.kept.save().await;
        if let Some(batch) = &situation.survey.batch {
            list.retain(|landing| !landing.number().is_some_and(|number| batch.leaves_alone(number, workspace)));
        }
        Ok(Landings { list: self.without_irrelevant(list, workspace, range).await?, is_complete })
    }

    /// Drops the pull request that was applied before its merge. Where no push report is about one merge alone, its own report decides,
    /// unless that is a preview.
    async fn without_irrelevant(
        &self,
        list: Vec<Landing>,
        workspace: &WorkspaceId,
        range: &CommitRange,
    ) -> Result<Vec<Landing>, ReconcileError> {
        let mut unaffected = BTreeSet::new();
        for landing in &list {
            let is_shared = list.iter().filter(|other| other.reported_commit == landing.reported_commit).count() > 1;
            if let Some(facts) = &landing.pull_request
                && (is_shared || landing.result.is_none())
                && let Some(StoredReport { report, is_preview: false }) =
                    find_stored_report(self.store, &self.sibling(facts.number), &facts.head).await?
                && report.target.as_ref() == Some(&facts.target_branch)
                && report
                    .workspaces
                    .iter()
                    .any(|one| one.workspace == *workspace && one.result == ReportedResult::Unaffected {})
            {
                unaffected.insert(&landing.commit);
            }
        }

        // If a push affects the workspace, one of its merges does.
        let explained: BTreeSet<_> =
            list.iter().filter(|one| !unaffected.contains(&one.commit)).map(|one| &one.reported_commit).collect();
        let is_irrelevant = |one: &&Landing| {
            unaffected.contains(&one.commit) && (one.result.is_none() || explained.contains(&one.reported_commit))
                || one.pull_request.as_ref().is_some_and(|facts| Some(&facts.head) == range.base.as_ref())
        };
        Ok(list.iter().filter(|one| !is_irrelevant(one)).cloned().collect())
    }

    /// Whether the push of this merge has merged another pull request too. That one shows the same report.
    pub(crate) async fn shares_push(&mut self, situation: &Situation) -> Result<bool, ReconcileError> {
        let push = situation.report.as_ref().and_then(|report| report.push.as_ref());
        for commit in push.iter().flat_map(|push| &push.earlier) {
            let related = self.merges_with(situation, commit).await?;
            if related.is_none_or(|related| related.iter().any(|other| other.number != self.id.number)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The pull requests that are related to a commit and merged into the target branch. `None` if that cannot be read.
    pub(super) async fn merges_with(
        &mut self,
        situation: &Situation,
        commit: &CommitId,
    ) -> Result<Option<Vec<PullRequestFacts>>, CallError> {
        if situation.facts.merged_as.as_ref() == Some(commit) {
            return Ok(Some(vec![situation.facts.clone()]));
        }
        if !self.history.merges.contains_key(commit) {
            let numbers = match self.kept.merges_with(commit).await {
                None => unless_refused(self.forge.merges_with(commit).await)?,
                kept => kept,
            };
            self.history.merges.insert(commit.clone(), numbers);
        }

        let Some(numbers) = self.history.merges.get(commit).cloned().flatten() else { return Ok(None) };
        let mut merged = Vec::new();
        for number in numbers {
            merged.extend(self.other(number).await?);
        }
        merged.retain(|other| other.merged_as.is_some() && other.target_branch == situation.facts.target_branch);
        Ok(Some(merged))
    }

    pub(super) async fn branch_updates(&mut self, situation: &Situation) -> Result<Arc<[BranchUpdate]>, CallError> {
        self.updates_of_target(&situation.facts.target_branch).await
    }

    /// A reconciliation has only one target branch.
    pub(super) async fn updates_of_target(&mut self, branch: &str) -> Result<Arc<[BranchUpdate]>, CallError> {
        if let Some(known) = &self.history.updates {
            return Ok(known.clone());
        }
        let updates = unless_refused(self.forge.branch_updates(branch).await)?;
        Ok(self.history.updates.insert(updates.unwrap_or_default().into()).clone())
    }

    pub(super) async fn load_reports(
        &mut self,
        situation: &Situation,
        commits: &[CommitNode],
    ) -> Result<(), ReconcileError> {
        let missing: Vec<CommitId> =
            commits.iter().map(|one| &one.id).filter(|id| !self.history.reports.contains_key(id)).cloned().collect();
        let extract = |report: PullRequestReport| {
            let relevant = report.workspaces.into_iter().filter(|one| situation.is_affected(&one.workspace));
            Arc::new(PushResults {
                commit: report.commit,
                results: relevant.map(|one| (one.workspace, one.result)).collect(),
            })
        };

        let mut found =
            find_push_reports(self.store, &self.id.repository, &situation.facts.target_branch, &missing, extract)
                .await?;
        for commit in missing {
            let report = found.remove(&commit);
            self.history.reports.insert(commit, report);
        }
        Ok(())
    }
}

/// Adds a commit to its landing, or begins one. `push` describes the commit as a direct push. Returns whether it is a merge commit
/// that GitHub or GitLab has made.
fn add_commit(list: &mut Vec<Landing>, push: Landing, commit: &CommitNode, related: Vec<PullRequestFacts>) -> bool {
    // A rebase or a fast-forward brings several commits.
    let is_part_of = |merge: &&mut Landing| {
        !merge.is_merge_commit
            && merge.may_share_push(&push)
            && related.iter().any(|one| Some(one.number) == merge.number())
    };
    let is_result = |facts: &PullRequestFacts| facts.merged_as.as_ref() == Some(&commit.id);
    if let Some(merge) = list.iter_mut().find(is_part_of)
        && !related.iter().any(is_result)
    {
        merge.older_commits.push(push.commit);
        return false;
    }

    // A merge commit that somebody made locally closes the pull request too, and can contain anything.
    let was_pushed = push.update.as_ref().is_some_and(|update| update.is_push);
    let is_merge = |facts: &PullRequestFacts| {
        (is_result(facts) || facts.is_merge_unknown) && (!was_pushed || facts.head == commit.id)
    };
    if let Some(facts) = related.into_iter().find(is_merge) {
        let is_merge_commit = commit.parents.len() > 1 && facts.head != commit.id;
        list.push(Landing { pull_request: Some(facts), is_merge_commit, ..push });
        return is_merge_commit;
    }

    match list.last_mut().filter(|last| last.pull_request.is_none() && last.may_share_push(&push)) {
        Some(last) => last.older_commits.push(push.commit),
        None => list.push(push),
    }
    false
}

fn has_all_parents(commits: &[CommitNode]) -> bool {
    let ids: BTreeSet<&CommitId> = commits.iter().map(|commit| &commit.id).collect();
    commits.iter().flat_map(|commit| &commit.parents).all(|parent| ids.contains(parent))
}
