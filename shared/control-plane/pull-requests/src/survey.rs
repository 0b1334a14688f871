//! Reads from GitHub or GitLab, and from the table, how a pull request relates to what its workspaces have applied.

mod baseline;
mod branch;
mod cache;
pub(crate) mod contents;
mod first_pull_request;
mod history;
pub(crate) mod kept_history;
mod merge_batch;
mod merge_forecast;
mod mergers;
mod newest_files;
mod on_merge;
mod outdated_previews;
mod people;
pub(crate) mod responses;
mod review_targets;
mod reviewed_plans;
mod reviews;
mod update_scope;
mod updaters;
mod upstream;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use plangate_api::{BehindCause, Standing};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_control::approvals::candidates::Candidates;
use plangate_control::conditions::repeated_rejection;
use plangate_control::ports::objects::Objects;
use plangate_control::ports::store::Store;
use plangate_control::pull_requests::memos::Memo;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::table::reports::find_report;
use plangate_control::table::rows::{LockRow, RunRow};
use plangate_control::waiting::freeze_state::active_freeze;
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::pauses::WorkspacePause;
use plangate_control::workspaces::stops::refused_merge;
use plangate_control::workspaces::{standing, undoing, unread_outputs};
use plangate_control::{Error, StepContext, renewals};
use plangate_git_hosts::{CallError, GitHost, PullRequestFacts, RateLimit, Readiness};
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;

pub(crate) use self::cache::unless_refused;
use self::cache::{AccountCache, CountedReviews, HistoryCache};
use self::kept_history::KeptHistory;
use self::update_scope::UpdateScope;
use crate::requirements::ReviewState;
use crate::situation::{Situation, is_open_apply, reported_runs};
use crate::{rejections, second_reads, state_locks};

/// Why a reconciliation has not come to its end.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ReconcileError {
    #[error(transparent)]
    Forge(#[from] CallError),
    #[error(transparent)]
    Control(#[from] Error),
}

impl ReconcileError {
    pub(crate) fn only_delays_writes(&self) -> bool {
        matches!(self, Self::Forge(error) if RateLimit::of(error) == Some(RateLimit::Writes))
    }
}

/// Up to so many applied commits are compared one by one. That takes fewer requests than the history between them.
const MAX_SINGLE_COMPARISONS: usize = 3;

/// The reads of one reconciliation. Many workspaces need the same ones, so responses are cached.
pub(crate) struct Surveyor<'a> {
    store: &'a dyn Store,
    objects: &'a dyn Objects,
    forge: &'a dyn GitHost,
    id: &'a PullRequestId,
    default_branch: Option<String>,
    ancestors: BTreeMap<(CommitId, CommitId), bool>,
    others: BTreeMap<u64, Option<PullRequestFacts>>,
    readiness: BTreeMap<u64, Result<Readiness, CallError>>,
    reviews: BTreeMap<u64, Result<ReviewState, CallError>>,
    counted_reviews: BTreeMap<u64, CountedReviews>,
    ended_runs: Mutex<HashMap<RunId, Run>>,
    history: HistoryCache,
    kept: KeptHistory<'a>,
    accounts: AccountCache,
    update_scope: Option<UpdateScope>,
    candidates: Option<Candidates>,
}

impl<'a> Surveyor<'a> {
    pub(crate) fn new(
        context: &StepContext<'a>,
        forge: &'a dyn GitHost,
        id: &'a PullRequestId,
        situation: &Situation,
    ) -> Self {
        let branch = &situation.facts.target_branch;
        Self {
            store: context.store,
            objects: context.objects,
            forge,
            id,
            default_branch: None,
            ancestors: BTreeMap::new(),
            others: BTreeMap::new(),
            readiness: BTreeMap::new(),
            reviews: BTreeMap::new(),
            counted_reviews: BTreeMap::new(),
            ended_runs: Mutex::default(),
            history: HistoryCache::default(),
            kept: KeptHistory::new(context.store, forge, Memo::history(&id.repository, branch), context.now),
            accounts: AccountCache::default(),
            update_scope: UpdateScope::new(situation),
            candidates: None,
        }
    }

    /// Fills the survey of a situation whose newest runs are known.
    pub(crate) async fn survey(&mut self, situation: &mut Situation) -> Result<(), ReconcileError> {
        self.others.insert(self.id.number, Some(situation.facts.clone()));
        let ids: Vec<WorkspaceId> = situation.workspaces.keys().cloned().collect();
        let histories = ApplyHistory::load_all(self.store, &Vec::from_iter(&ids)).await?;
        for (workspace, history) in ids.iter().zip(&histories) {
            let failed = Box::pin(history.failed_since_success(self.store)).await?;
            situation.survey.failed_applies.insert(workspace.clone(), failed);
        }
        situation.survey.histories = ids.iter().cloned().zip(histories).collect();
        situation.survey.reviewed = self.plans_of(&situation.facts).await?;
        Box::pin(self.read_applied_commits(situation)).await?;
        for workspace in &ids {
            self.compare(situation, workspace).await?;
            self.find_earlier_inclusion(situation, workspace).await?;
            let Some(run) = situation.newest_run(workspace) else { continue };
            if matches!(run.status, Status::Queued | Status::Approved) {
                let own = run.id.clone();
                self.read_lock(situation, workspace, &own).await?;
            } else if renewals::is_possible(self.store, run, situation.now).await? {
                situation.survey.renewable.insert(run.id.clone());
            }
        }
        situation.defer();
        Box::pin(state_locks::read_removals(self.store, situation)).await?;
        Box::pin(self.read_undoing(situation)).await?;
        self.read_pauses(situation).await?;
        situation.survey.adds_settings = Box::pin(self.adds_settings(situation)).await?;
        situation.survey.outdated_previews = Box::pin(self.outdated_previews(situation)).await?;
        let may_apply = ids.iter().any(|id| situation.is_unapplied(id) || situation.pending_apply(id).is_some());
        if situation.stage() != Stage::Closed && (may_apply || situation.is_from_fork()) {
            self.requirements(situation).await?;
            Box::pin(self.foresee_branch(situation)).await?;
            Box::pin(self.approvers(situation)).await?;
        }
        if situation.unchanged_with_requirements().next().is_some() {
            self.requirements(situation).await?;
            situation.survey.missed_without_changes = situation.find_missed_without_changes();
        }
        Ok(())
    }

    /// Reads what keeps the queued or approved run `own` back.
    pub(crate) async fn read_lock(
        &self,
        situation: &mut Situation,
        workspace: &WorkspaceId,
        own: &RunId,
    ) -> Result<(), Error> {
        let lock = LockRow::load(self.store, workspace).await?;
        if active_freeze(self.store, &lock).await?.is_some() {
            situation.survey.frozen.insert(workspace.clone());
        }
        match lock.lock.lock {
            LockState::Held { run } if run == *own => {}
            LockState::Held { run } => {
                situation.survey.ahead.insert(workspace.clone(), RunRow::load(self.store, &run).await?.run);
            }
            LockState::Quarantined { .. } => drop(situation.survey.quarantined.insert(workspace.clone())),
            LockState::Free => {}
        }
        Ok(())
    }

    /// Reads the history down to the commits that the affected workspaces have applied, if there are many.
    async fn read_applied_commits(&mut self, situation: &Situation) -> Result<(), ReconcileError> {
        let mut applied = BTreeMap::new();
        for (workspace, history) in &situation.survey.histories {
            if (situation.newest.contains_key(workspace) || situation.survey.reviewed.contains_key(workspace))
                && let Some(run) = self.run(history.current.as_ref().or(history.latest())).await?
            {
                applied.extend(applied_commit(&run).map(|commit| (commit.clone(), run.ended_at)));
            }
        }
        if applied.len() <= MAX_SINGLE_COMPARISONS {
            return Ok(());
        }
        let Some(head) = self.branch_head(situation).await? else { return Ok(()) };
        self.history.compares_many = self.kept.begin_at(&head).await?;

        // The range from the oldest one has most of the others.
        let mut applied = Vec::from_iter(applied);
        applied.sort_by_key(|(_, at)| *at);
        for (commit, _) in applied {
            self.kept.with(&commit).await?;
        }
        Ok(())
    }

    /// Reads where an approval could lead away from the branch.
    pub(crate) async fn read_undoing(&self, situation: &mut Situation) -> Result<(), Error> {
        let (mut found, mut refused, mut sources) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
        let mut repeated = BTreeMap::new();
        for run in situation.waiting_runs() {
            if situation.stage() == Stage::Merged && !run.is_preview() && !run.is_side_run() {
                repeated.extend(repeated_rejection(self.store, run).await?.map(|by| (run.workspace.clone(), by)));
            }
            found.extend(undoing::find(self.store, self.objects, run).await?.map(|one| (run.workspace.clone(), one)));
            refused.extend(refused_merge(self.store, self.objects, run).await?.map(|id| (run.workspace.clone(), id)));
            sources.extend(Box::pin(self.behind_source(run)).await?.map(|name| (run.workspace.clone(), name)));
        }
        (situation.survey.undoing, situation.survey.refused, situation.survey.behind_sources) =
            (found, refused, sources);
        situation.survey.repeats_rejection = repeated;
        Ok(())
    }

    /// The name of a workspace whose branch may have changed the outputs again that `run` brings.
    async fn behind_source(&self, run: &Run) -> Result<Option<String>, Error> {
        if run.reads().is_empty() {
            return Ok(None);
        }
        let unread = unread_outputs::in_plan(self.store, run).await?;
        let sources = Vec::from_iter(BTreeSet::from_iter(unread.iter().map(|apply| apply.workspace.clone())));
        let standings = standing::find_all(self.store, &sources, |_| true).await?;
        let lacks_files = |apply: &&Run| {
            let standing = standings.get(&apply.workspace);
            matches!(standing, Some(Standing::Behind { cause, .. }) if *cause != BehindCause::ChangedOutputs)
        };
        Ok(unread.iter().find(lacks_files).map(|apply| apply.workspace_name().to_owned()))
    }

    /// Reads which of the workspaces that a merge affects are paused, and where its change was rejected.
    pub(crate) async fn read_pauses(&self, situation: &mut Situation) -> Result<(), Error> {
        let is_concerned = |id: &&WorkspaceId| situation.stage() == Stage::Merged && situation.is_affected(id);
        let ids = Vec::from_iter(situation.workspaces.keys().filter(is_concerned));
        let pauses = WorkspacePause::load_paused(self.store, &ids).await?;
        situation.survey.pauses = pauses.into_iter().map(|pause| (pause.workspace.clone(), pause)).collect();
        Box::pin(rejections::read(self.store, self.id, situation)).await
    }

    /// The workspaces that a merge changes and that no job has planned since, each with its plan before the merge.
    pub(crate) async fn unplanned(
        &self,
        situation: &Situation,
    ) -> Result<BTreeMap<WorkspaceId, RunId>, ReconcileError> {
        let mut unplanned = BTreeMap::new();
        for (workspace, plan) in &situation.survey.reviewed {
            if situation.workspaces.get(workspace).is_some_and(|spec| spec.beside.is_none())
                && matches!(situation.outcome(workspace), Outcome::Expected | Outcome::NotPlanned(_))
                && self.run(Some(plan)).await?.is_some_and(|plan| plan.status != Status::NoChanges)
                && self.is_for_branch_of(situation, workspace).await?
            {
                unplanned.insert(workspace.clone(), plan.clone());
            }
        }
        Ok(unplanned)
    }

    /// Compares the pull request with the current configuration of a workspace.
    async fn compare(&mut self, situation: &mut Situation, workspace: &WorkspaceId) -> Result<(), ReconcileError> {
        let own = situation.newest_run(workspace);
        let is_affected = own.is_some() || situation.survey.reviewed.contains_key(workspace);
        if !is_affected {
            return Ok(());
        }
        let Some(history) = situation.survey.histories.get(workspace) else { return Ok(()) };
        // After everything was destroyed, nothing is current.
        let Some(mut current) = self.run(history.current.as_ref().or(history.latest())).await? else { return Ok(()) };
        // A run without a commit is taken to build on the one before it, so it does not bring back what that has undone.
        let mut earlier = own.map(|own| history.applied_after(&own.id)).unwrap_or_default();
        while own.is_some_and(Run::has_set_configuration) && !has_known_content(&current) {
            let Some(run) = self.run(earlier.pop()).await? else { break };
            if run.was_fully_applied() {
                current = run;
            }
        }
        let has_commit = current.commit() == Some(situation.commit()) || situation.later_commit_of(&current).is_some();
        if self.is_own(&current) && current.has_set_configuration() && has_commit {
            situation.survey.delivered.insert(workspace.clone());
            return Ok(());
        }
        if !current.was_fully_applied() || self.is_own(&current) {
            return Ok(());
        }
        let (applied, facts) = (own.filter(|run| run.has_set_configuration()), &situation.facts);
        let commit = applied_commit(&current);
        let is_included = self.has_applied(Some(&current), facts).await?;
        if applied.is_some() {
            if !is_included && has_known_content(&current) {
                situation.survey.undone_by.insert(workspace.clone(), current);
            }
        } else if is_included {
            // Somebody may have applied the very same commit with other values.
            let has_values = current.is_from_forge()
                || commit != Some(facts.newest_commit())
                || own.is_some_and(|run| run.has_configuration_of(&current));
            // A command can bring the target branch back after a pull request that was never merged.
            let is_asked_for = own.is_some_and(|run| run.is_from_forge() && Some(run.proposed_at) >= current.ended_at);
            // A command can also run the newest files on top of that apply.
            let follows_it = own.is_some_and(|run| match run.pull_request() {
                Some(source) => source.merged && source.includes.contains(&current.id),
                None => is_asked_for && situation.later_commit_of(run).is_some(),
            });
            if has_values && !follows_it && !(is_asked_for && self.is_unmerged(&current).await?) {
                situation.survey.applied_with.insert(workspace.clone(), current);
            }
        } else if situation.stage() == Stage::Merged
            && own.is_some_and(|run| is_overtaken(run, &current))
            && self.includes(situation.commit(), &current).await?
        {
            situation.survey.overtaken.insert(workspace.clone());
        }
        Ok(())
    }

    /// A merge that a later apply has included stays settled. A run without a commit, such as a hotfix, builds on that apply.
    async fn find_earlier_inclusion(
        &mut self,
        situation: &mut Situation,
        workspace: &WorkspaceId,
    ) -> Result<(), ReconcileError> {
        let own = situation.newest_run(workspace);
        let is_settled = situation.survey.applied_with.contains_key(workspace) || own.is_some_and(Run::has_delivered);
        if situation.stage() != Stage::Merged || is_settled || own.is_some_and(is_open_apply) {
            return Ok(());
        }
        let since = match own {
            Some(own) => Some(own.proposed_at),
            None => self.run(situation.survey.reviewed.get(workspace)).await?.map(|plan| plan.proposed_at),
        };
        let (Some(since), Some(history)) = (since, situation.survey.histories.get(workspace)) else { return Ok(()) };

        let current = history.current.clone();
        for id in history.newest_first().cloned().collect::<Vec<_>>() {
            let Some(run) = self.run(Some(&id)).await?.filter(|run| run.ended_at >= Some(since)) else { break };
            if !run.was_fully_applied() || !has_known_content(&run) {
                continue;
            }
            let is_of_merge = run.pull_request().is_none_or(|source| source.merged);
            let has_same_values = run.is_from_forge() || applied_commit(&run) != Some(situation.facts.newest_commit());
            // The current one was compared already.
            if current != Some(id)
                && is_of_merge
                && has_same_values
                && !self.is_own(&run)
                && self.has_applied(Some(&run), &situation.facts).await?
            {
                situation.survey.applied_with.insert(workspace.clone(), run);
            }
            break;
        }
        Ok(())
    }

    /// Whether the commit that a run has applied contains a pull request, merged or not.
    async fn has_applied(&mut self, run: Option<&Run>, facts: &PullRequestFacts) -> Result<bool, CallError> {
        let Some(commit) = run.and_then(applied_commit) else { return Ok(false) };
        Ok(self.contains(commit, facts.newest_commit()).await? || self.contains(commit, &facts.head).await?)
    }

    async fn is_unmerged(&mut self, run: &Run) -> Result<bool, CallError> {
        let Some(source) = run.pull_request().filter(|source| !source.merged) else { return Ok(false) };
        Ok(self.other(source.id.number).await?.is_some_and(|other| other.merged_as.is_none()))
    }

    /// Whether the target of the pull request is the branch of a workspace.
    pub(crate) async fn is_for_branch_of(
        &self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<bool, CallError> {
        let named = situation.rules(workspace).and_then(|rules| rules.branch.as_ref()).map(|branch| branch.as_str());
        Ok(match named.or(self.default_branch.as_deref()) {
            Some(branch) => branch == situation.facts.target_branch,
            None => self.forge.default_branch().await? == situation.facts.target_branch,
        })
    }

    /// Whether a pull request of this repository is neither merged nor closed.
    pub(crate) async fn is_still_open(&mut self, id: Option<&PullRequestId>) -> Result<bool, CallError> {
        let Some(id) = id.filter(|id| id.repository.is_same(&self.id.repository)) else { return Ok(false) };
        Ok(self.other(id.number).await?.is_some_and(|other| other.is_open))
    }

    /// Whether a commit follows what a run applies. A squash or a rebase gives that another commit.
    async fn includes(&mut self, commit: &CommitId, run: &Run) -> Result<bool, CallError> {
        let Some(applied) = applied_commit(run) else { return Ok(false) };
        if self.is_own(run) || self.contains(commit, applied).await? {
            return Ok(true);
        }
        let source =
            run.pull_request_id().filter(|id| !run.is_side_run() && id.repository.is_same(&self.id.repository));
        let Some(source) = source else {
            return Ok(false);
        };
        // A proposer can have taken the number from the subject of any commit, such as a cherry-picked one.
        let claimed_branch = run.purpose.as_ref().and_then(|purpose| purpose.branch.as_ref());
        let is_of_branch = |other: &PullRequestFacts| match run.pull_request() {
            _ if other.head == *applied => true,
            Some(source) => !source.merged,
            None => claimed_branch.is_some_and(|branch| branch.as_str() == other.branch),
        };
        match self.other(source.number).await?.filter(is_of_branch).and_then(|other| other.merged_as) {
            Some(merged) => self.contains(commit, &merged).await,
            None => Ok(false),
        }
    }

    /// Whether the record of a merged pull request can still have its previews, because the merge was not reconciled yet.
    fn predates_merge(&self, record: &PullRequestRecord) -> bool {
        !record.merged
    }

    fn sibling(&self, number: u64) -> PullRequestId {
        PullRequestId { number, ..self.id.clone() }
    }

    fn is_own(&self, run: &Run) -> bool {
        run.is_from_forge() && !run.is_side_run() && run.pull_request_id().is_some_and(|id| id.is_same(self.id))
    }

    pub(crate) async fn run(&self, id: Option<&RunId>) -> Result<Option<Run>, Error> {
        let Some(id) = id else { return Ok(None) };
        let ended_runs = || self.ended_runs.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = ended_runs().get(id) {
            return Ok(Some(known.clone()));
        }

        let mut run = RunRow::find(self.store, id).await?.map(|row| row.run);
        // Reports keep naming a preview that an upgrade has ended before it had a plan.
        while let Some(fresh) =
            run.as_ref().filter(|run| run.is_preview() && !run.has_preview()).and_then(Run::fresh_run)
        {
            run = Some(RunRow::load(self.store, fresh).await?.run);
        }
        ended_runs().extend(run.iter().filter(|run| run.status.is_terminal()).map(|run| (id.clone(), run.clone())));
        Ok(run)
    }

    /// The plans of the last commit of a pull request itself.
    pub(crate) async fn plans_of(&self, facts: &PullRequestFacts) -> Result<BTreeMap<WorkspaceId, RunId>, Error> {
        let report = find_report(self.store, &self.sibling(facts.number), &facts.head).await?;
        Ok(reported_runs(report.as_ref()).map(|(workspace, run)| (workspace.clone(), run.clone())).collect())
    }

    async fn other(&mut self, number: u64) -> Result<Option<PullRequestFacts>, CallError> {
        if let Some(known) = self.others.get(&number) {
            return Ok(known.clone());
        }
        let facts = second_reads::pull_request(self.forge, number, Duration::ZERO).await?;
        Ok(self.others.entry(number).or_insert(facts).clone())
    }

    pub(crate) async fn contains(&mut self, commit: &CommitId, ancestor: &CommitId) -> Result<bool, CallError> {
        let mut pair = (commit.clone(), ancestor.clone());
        if self.history.compares_many
            && let Some(known) = Box::pin(self.kept.with(commit)).await?
        {
            match known.contains(commit, ancestor) {
                Some(contains) => return Ok(contains),
                None => pair.0 = known.floor.clone(),
            }
        }
        if let Some(known) = self.ancestors.get(&pair) {
            return Ok(*known);
        }
        let contains = commit == ancestor || self.forge.contains(&pair.0, ancestor).await?;
        Ok(*self.ancestors.entry(pair).or_insert(contains))
    }
}

/// The commit whose files a run has applied. A pipeline adds built files to those of a pull request.
pub(crate) fn applied_commit(run: &Run) -> Option<&CommitId> {
    let is_committed = run.is_from_forge() || run.purpose.as_ref().is_none_or(|purpose| !purpose.uncommitted);
    if is_committed && !run.options.destroy && !run.options.refresh_only { run.commit() } else { None }
}

/// Whether it is known which merges a run has applied.
fn has_known_content(run: &Run) -> bool {
    applied_commit(run).is_some() || run.is_rollback() || run.options.destroy
}

/// Whether `plan` has found no changes in what `applied` has changed since.
fn is_overtaken(plan: &Run, applied: &Run) -> bool {
    let apply = applied.apply.as_ref();
    let after = apply.and_then(|apply| apply.state_after.as_ref());
    // An apply that undoes a change by hand can leave the state as it was. Only a preview can have run beside it.
    let has_kept_state = apply.is_some_and(|apply| apply.state_before == apply.state_after);
    let may_have_run_beside = has_kept_state && plan.is_preview() && plan.plan_ordered_at <= applied.ended_at;
    plan.status == Status::NoChanges
        && plan.options.is_default()
        && applied.ended_at >= Some(plan.proposed_at)
        && (may_have_run_beside || plan.plan.as_ref().map(|plan| &plan.state) != after)
}

/// Whether a full plan has no changes.
fn has_no_changes(run: &Run) -> bool {
    run.status == Status::NoChanges && run.has_delivered()
}
