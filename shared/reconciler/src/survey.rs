//! Asks the forge and the table how a pull request relates to what its workspaces run, and who is behind it.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_base::types::Kind;
use plangate_control::Error;
use plangate_control::access::person_of_account;
use plangate_control::approvals::candidates::Candidates;
use plangate_control::ports::store::Store;
use plangate_control::pull_requests::records::{PullRequestRecord, followed};
use plangate_control::pull_requests::reports::{find_push_report, find_report};
use plangate_control::renewals;
use plangate_control::table::rows::{LockRow, RunRow};
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::stops::{Cause, StoppedMerge};
use plangate_forge::{CallError, Forge, PullRequestFacts, Readiness};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::{PullRequestId, Unapplied};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::provenance::RepeatedRun;
use plangate_wire::ReportedResult;

use crate::obstacles::{binding, unmet};
use crate::situation::{Situation, is_open, reported_runs};

/// Why a reconciliation has not come to its end.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Interruption {
    #[error(transparent)]
    Forge(#[from] CallError),
    #[error(transparent)]
    Control(#[from] Error),
}

/// What an apply of the pull request brings into a workspace.
#[derive(Debug, Default)]
pub(crate) struct Contents {
    /// The people behind it, and behind the merges in its commit that are not applied yet. `None` has no principal.
    pub(crate) people: BTreeSet<Option<Person>>,
    /// The last apply and those in progress, as far as the commit contains theirs.
    pub(crate) includes: Vec<RunId>,
    /// Whether it brings another pull request, too.
    pub(crate) has_others: bool,
    /// The apply of an earlier merge that is in progress.
    pub(crate) ahead: Option<Run>,
    /// The apply of an earlier merge that somebody has rejected.
    pub(crate) rejected: Option<RepeatedRun>,
    /// The earlier merges that miss a requirement, or have not succeeded in a workspace that comes before.
    pub(crate) held_back: Vec<(PullRequestId, Cause, StoppedMerge)>,
}

/// Asks the questions of one reconciliation. Many workspaces have the same ones, so it remembers the forge's answers.
pub(crate) struct Surveyor<'a> {
    store: &'a dyn Store,
    forge: &'a dyn Forge,
    id: &'a PullRequestId,
    ancestors: BTreeMap<(CommitId, CommitId), bool>,
    others: BTreeMap<u64, Option<PullRequestFacts>>,
    authors: BTreeMap<u64, BTreeSet<u64>>,
    candidates: Option<Candidates>,
}

impl<'a> Surveyor<'a> {
    pub(crate) fn new(store: &'a dyn Store, forge: &'a dyn Forge, id: &'a PullRequestId) -> Self {
        Self {
            store,
            forge,
            id,
            ancestors: BTreeMap::new(),
            others: BTreeMap::new(),
            authors: BTreeMap::new(),
            candidates: None,
        }
    }

    /// Fills the survey of a situation whose newest runs are known.
    pub(crate) async fn survey(&mut self, situation: &mut Situation) -> Result<(), Interruption> {
        let ids: Vec<WorkspaceId> = situation.workspaces.keys().cloned().collect();
        let histories = ApplyHistory::load_all(self.store, &Vec::from_iter(&ids)).await?;
        situation.survey.histories = ids.iter().cloned().zip(histories).collect();
        situation.survey.reviewed = self.plans_of(&situation.facts).await?;
        for workspace in &ids {
            self.compare(situation, workspace).await?;
            let Some(run) = situation.newest_run(workspace) else { continue };
            if run.status == Status::Queued {
                match LockRow::load(self.store, workspace).await?.lock.lock {
                    LockState::Held { run } => {
                        situation.survey.ahead.insert(workspace.clone(), RunRow::load(self.store, &run).await?.run);
                    }
                    LockState::Quarantined { .. } => drop(situation.survey.quarantined.insert(workspace.clone())),
                    LockState::Free => {}
                }
            } else if renewals::is_possible(self.store, run, situation.now).await? {
                situation.survey.renewable.insert(run.id.clone());
            }
        }
        situation.defer();
        let may_apply = ids.iter().any(|id| situation.is_unapplied(id) || situation.pending_apply(id).is_some());
        if situation.stage() != Stage::Closed && (may_apply || situation.is_from_fork()) {
            self.requirements(situation).await?;
            self.approvers(situation).await?;
        }
        Ok(())
    }

    /// Reads what the requirements refer to, once.
    pub(crate) async fn requirements(&mut self, situation: &mut Situation) -> Result<(), CallError> {
        if situation.survey.default_branch.is_some() {
            return Ok(());
        }
        situation.survey.default_branch = Some(self.forge.default_branch().await?);
        let mut rules = situation.workspaces.values().filter_map(|spec| spec.pull_requests.as_ref());
        if situation.is_from_fork() || rules.any(|rules| !rules.require.is_empty()) {
            situation.survey.readiness = match self.readiness(&situation.facts).await {
                Err(error @ CallError::Later { .. }) => return Err(error),
                readiness => Some(readiness),
            };
        }
        Ok(())
    }

    async fn readiness(&mut self, facts: &PullRequestFacts) -> Result<Readiness, CallError> {
        let (mut readiness, authors) = (self.forge.readiness(facts).await?, self.authors(facts).await?);
        readiness.approved_by.retain(|reviewer| !authors.contains(&reviewer.id));
        Ok(readiness)
    }

    async fn approvers(&mut self, situation: &mut Situation) -> Result<(), Interruption> {
        let asking = situation.workspaces.iter().filter(|(_, spec)| spec.distinct_approver);
        let ids: Vec<WorkspaceId> = asking.map(|(id, _)| id).filter(|id| situation.is_unapplied(id)).cloned().collect();
        if ids.is_empty() {
            return Ok(());
        }
        let excluded = self.own_people(&situation.facts).await?;
        let mut merges: Vec<PullRequestRecord> = followed(self.store).await?.into_iter().map(|(one, _)| one).collect();
        merges.retain(|one| {
            one.merged && one.id.repository.is_same(&self.id.repository) && one.id.number != self.id.number
        });
        merges.sort_by_key(|one| one.newest.as_ref().map(|newest| newest.since));
        for workspace in ids {
            let mut people = self.candidates(situation, &workspace).await?;
            people.retain(|person| !excluded.contains(&Some(person.clone())));
            let mut left = people.clone();
            let first = self.exclude_authors(situation, &workspace, &merges, &mut left).await?;
            // Without a finding, such a workspace needs no approver.
            if situation.workspaces.get(&workspace).is_some_and(|spec| !spec.approves_automatically()) {
                situation
                    .survey
                    .behind
                    .extend(first.filter(|_| left.is_empty()).map(|number| (workspace.clone(), number)));
                situation.survey.approvers.insert(workspace.clone(), people);
            }
            if let (Some(last), true) = (left.pop_first(), left.is_empty()) {
                situation.survey.last_approver.insert(workspace, last);
            }
        }
        Ok(())
    }

    /// Removes the authors of earlier merges that are not applied from `approvers`. Returns the first merge that had one of them.
    async fn exclude_authors(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        merges: &[PullRequestRecord],
        approvers: &mut BTreeSet<Person>,
    ) -> Result<Option<u64>, Interruption> {
        let mut first = None;
        for record in merges.iter().filter(|record| record.unapplied.contains_key(workspace)) {
            let Some(other) = self.other(record.id.number).await? else { continue };
            // Its record can lag behind the end of its apply.
            let was_open = record.unapplied.get(workspace) == Some(&Unapplied::InProgress {});
            let is_applied =
                was_open && self.run(record.runs.get(workspace)).await?.is_some_and(|run| run.has_succeeded());
            let is_earlier = situation.stage() == Stage::Open && other.target_branch == situation.facts.target_branch
                || self.contains(situation.commit(), other.newest_commit()).await?;
            if is_applied || !is_earlier {
                continue;
            }
            let authors = self.authors(&other).await?;
            for author in self.people(authors).await?.into_iter().flatten() {
                if approvers.remove(&author) {
                    first.get_or_insert(other.number);
                }
            }
        }
        Ok(first)
    }

    async fn candidates(&mut self, situation: &Situation, workspace: &WorkspaceId) -> Result<BTreeSet<Person>, Error> {
        let known = match self.candidates.take() {
            Some(known) => known,
            None => Candidates::load(self.store, situation.now).await?,
        };
        self.candidates.insert(known).of(self.store, workspace).await
    }

    /// Compares the pull request with the current configuration of a workspace.
    async fn compare(&mut self, situation: &mut Situation, workspace: &WorkspaceId) -> Result<(), Interruption> {
        let own = situation.newest_run(workspace);
        let is_affected = own.is_some() || situation.survey.reviewed.contains_key(workspace);
        let Some(history) = situation.survey.histories.get(workspace).filter(|_| is_affected) else { return Ok(()) };
        // After everything was destroyed, nothing is current.
        let Some(mut current) = self.run(history.current.as_ref().or(history.latest())).await? else { return Ok(()) };
        // A run without a commit is taken to build on the one before it, so it does not bring back what that has undone.
        let mut earlier = own.map(|own| history.applied_after(&own.id)).unwrap_or_default();
        while own.is_some_and(Run::was_fully_applied) && !has_known_content(&current) {
            let Some(run) = self.run(earlier.pop()).await? else { break };
            if run.was_fully_applied() {
                current = run;
            }
        }
        if !current.was_fully_applied() || self.is_own(&current) {
            return Ok(());
        }
        let (applied, facts) = (own.filter(|run| run.was_fully_applied()), &situation.facts);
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
                || own.is_some_and(|run| run.bundle.digest == current.bundle.digest);
            // A command can bring the target branch back after a pull request that was never merged.
            let is_asked_for = own.is_some_and(|run| run.is_from_forge() && Some(run.proposed_at) >= current.ended_at);
            if has_values && !(is_asked_for && self.is_unmerged(&current).await?) {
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

    /// Whether the commit that a run has applied contains a pull request, merged or not.
    async fn has_applied(&mut self, run: Option<&Run>, facts: &PullRequestFacts) -> Result<bool, CallError> {
        let Some(commit) = run.and_then(applied_commit) else { return Ok(false) };
        Ok(self.contains(commit, facts.newest_commit()).await? || self.contains(commit, &facts.head).await?)
    }

    async fn is_unmerged(&mut self, run: &Run) -> Result<bool, CallError> {
        let Some(source) = run.pull_request().filter(|source| !source.merged) else { return Ok(false) };
        Ok(self.other(source.id.number).await?.is_some_and(|other| other.merged_as.is_none()))
    }

    /// What an apply would bring into a workspace.
    pub(crate) async fn contents(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<Contents, Interruption> {
        let (history, commit) =
            (ApplyHistory::load_all(self.store, &[workspace]).await?.pop().unwrap_or_default(), situation.commit());
        let mut contents = Contents { people: self.own_people(&situation.facts).await?, ..Contents::default() };
        // Only its maker knows that a bundle has the files of the commit.
        if let Some((_, plan)) = reported_runs(situation.report.as_ref()).find(|(id, _)| *id == workspace)
            && let Some(plan) = situation.runs.get(plan)
        {
            contents.people.extend(self.candidates(situation, workspace).await?.take(&plan.proposer.person).map(Some));
        }
        for id in BTreeSet::from_iter(history.latest().into_iter().chain(&history.current)) {
            if let Some(applied) = self.run(Some(id)).await?
                && self.includes(commit, &applied).await?
            {
                contents.includes.push(applied.id);
            }
        }
        let current = self.run(history.current.as_ref()).await?;
        for (record, _) in followed(self.store).await? {
            if !record.id.repository.is_same(&self.id.repository) || record.id.number == self.id.number {
                continue;
            }
            // Like a merge without changes, it brings nothing.
            if record.reverted.contains_key(workspace) {
                continue;
            }
            let Some(other) = self.other(record.id.number).await? else { continue };
            let plan = match record.runs.get(workspace) {
                Some(run) => Some(run.clone()),
                None => self.plans_of(&other).await?.remove(workspace),
            };
            let Some(plan) = plan else { continue };
            // If a merge's commit is unknown, any commit of its branch may contain it.
            let may_contain = other.is_merge_unknown && other.target_branch == situation.facts.target_branch;
            if !may_contain && !self.contains(commit, other.newest_commit()).await? {
                continue;
            }
            if self.has_applied(current.as_ref(), &other).await? {
                continue;
            }
            let run = self.run(record.runs.get(workspace)).await?;
            let still_holds = |run: &Run| current.as_ref().is_none_or(|current| !is_overtaken(run, current));
            if run
                .as_ref()
                .is_some_and(|run| run.status == Status::NoChanges && run.has_succeeded() && still_holds(run))
            {
                continue;
            }
            contents.has_others = true;
            if let Some(rejected) = run.as_ref().map(RepeatedRun::of).filter(|run| run.rejected_by.is_some()) {
                contents.rejected = Some(RepeatedRun { since: situation.now, ..rejected });
            }
            let misses_requirement = self.misses_requirement(situation, workspace, &other).await?;
            let failed_in = self.skipped(situation, workspace, &record, &other).await?;
            let causes =
                [(Cause::MergeMissesRequirement, misses_requirement), (Cause::MergeFailedEarlier, failed_in.is_some())];
            for (cause, _) in causes.into_iter().filter(|(_, holds)| *holds) {
                let people = self.own_people(&other).await?;
                let merge = StoppedMerge { plan: plan.clone(), people, failed_in: failed_in.clone() };
                contents.held_back.push((record.id.clone(), cause, merge));
            }
            let authors = self.authors(&other).await?;
            contents.people.extend(self.people(authors).await?);
            if let Some(run) = run.filter(|run| run.kind == Kind::Applicable && is_open(run))
                && self.includes(commit, &run).await?
            {
                contents.includes.push(run.id.clone());
                contents.ahead = Some(run);
            }
        }
        Ok(contents)
    }

    /// The name of a workspace before `workspace` that lacks the merge `other`, and does not get it with this pull request either.
    async fn skipped(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        record: &PullRequestRecord,
        other: &PullRequestFacts,
    ) -> Result<Option<String>, Interruption> {
        if other.merged_as.is_none() {
            return Ok(None);
        }
        let is_left_out = |one: &WorkspaceId| !situation.is_affected(one) && !record.reverted.contains_key(one);
        for earlier in situation.workspaces_before(workspace).into_iter().filter(is_left_out) {
            let (run, is_affected) = match record.runs.get(&earlier) {
                Some(run) => (Some(run.clone()), true),
                None => match self.reported(other, &earlier).await? {
                    Some(ReportedResult::Planned { run }) => (Some(run), true),
                    Some(ReportedResult::Unaffected {}) | None => (None, false),
                    Some(_) => (None, true),
                },
            };
            if !is_affected || self.run(run.as_ref()).await?.is_some_and(|run| run.has_succeeded()) {
                continue;
            }
            let current = ApplyHistory::load_all(self.store, &[&earlier]).await?.pop().and_then(|one| one.current);
            let current = self.run(current.as_ref()).await?;
            if self.has_applied(current.as_ref(), other).await? {
                continue;
            }
            return Ok(Some(situation.name(&earlier).to_owned()));
        }
        Ok(None)
    }

    /// Whether another pull request is merged into the same branch, and misses what a workspace requires.
    async fn misses_requirement(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        other: &PullRequestFacts,
    ) -> Result<bool, CallError> {
        let require = situation.rules(workspace).map(binding).unwrap_or_default();
        if require.is_empty() || other.merged_as.is_none() || other.target_branch != situation.facts.target_branch {
            return Ok(false);
        }
        let readiness = match self.readiness(other).await {
            Err(error @ CallError::Later { .. }) => return Err(error),
            readiness => readiness,
        };
        Ok(!unmet(&require, Some(&readiness), &other.target_branch).is_empty())
    }

    /// Whether the target of the pull request is the branch of a workspace.
    pub(crate) async fn is_for_branch_of(
        &self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<bool, CallError> {
        let named = situation.rules(workspace).and_then(|rules| rules.branch.as_ref()).map(|branch| branch.as_str());
        Ok(match named.or(situation.survey.default_branch.as_deref()) {
            Some(branch) => branch == situation.facts.target_branch,
            None => self.forge.default_branch().await? == situation.facts.target_branch,
        })
    }

    /// Whether the push of this merge has merged another pull request too. That one shows the same report.
    pub(crate) async fn shares_push(&mut self, situation: &Situation) -> Result<bool, Interruption> {
        let push = situation.report.as_ref().and_then(|report| report.push.as_ref());
        let Some(push) = push.filter(|push| !push.earlier.is_empty()) else { return Ok(false) };
        for (record, _) in followed(self.store).await? {
            if record.id.repository.is_same(&self.id.repository)
                && let Some(other) = self.other(record.id.number).await?
                && other.merged_as.is_some_and(|merged| push.earlier.contains(&merged))
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether the planned commit is the newest one of the target branch.
    pub(crate) async fn is_newest(&self, situation: &Situation) -> Result<bool, CallError> {
        Ok(self.forge.branch_head(&situation.facts.target_branch).await?.as_ref() == Some(situation.commit()))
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
        let source = run.pull_request_id().filter(|id| id.repository.is_same(&self.id.repository));
        let Some(source) = source else {
            return Ok(false);
        };
        let is_of_branch =
            |other: &PullRequestFacts| other.head == *applied || run.pull_request().is_none_or(|source| !source.merged);
        match self.other(source.number).await?.filter(is_of_branch).and_then(|other| other.merged_as) {
            Some(merged) => self.contains(commit, &merged).await,
            None => Ok(false),
        }
    }

    fn is_own(&self, run: &Run) -> bool {
        run.is_from_forge() && run.pull_request_id().is_some_and(|id| id.is_same(self.id))
    }

    async fn run(&self, id: Option<&RunId>) -> Result<Option<Run>, Error> {
        let Some(id) = id else { return Ok(None) };
        Ok(RunRow::find(self.store, id).await?.map(|row| row.run))
    }

    /// What the pipeline has reported about a workspace for a merge, or else for the last commit before it.
    async fn reported(
        &self,
        facts: &PullRequestFacts,
        workspace: &WorkspaceId,
    ) -> Result<Option<ReportedResult>, Error> {
        let id = PullRequestId { number: facts.number, ..self.id.clone() };
        let report =
            match find_push_report(self.store, &id.repository, &facts.target_branch, facts.newest_commit()).await? {
                None => find_report(self.store, &id, &facts.head).await?,
                of_merge => of_merge,
            };
        let mut reported = report.into_iter().flat_map(|report| report.workspaces);
        Ok(reported.find(|one| one.workspace == *workspace).map(|one| one.result))
    }

    /// The plans of the last commit of a pull request itself.
    pub(crate) async fn plans_of(&self, facts: &PullRequestFacts) -> Result<BTreeMap<WorkspaceId, RunId>, Error> {
        let report =
            find_report(self.store, &PullRequestId { number: facts.number, ..self.id.clone() }, &facts.head).await?;
        Ok(reported_runs(report.as_ref()).map(|(workspace, run)| (workspace.clone(), run.clone())).collect())
    }

    pub(crate) async fn own_people(
        &mut self,
        facts: &PullRequestFacts,
    ) -> Result<BTreeSet<Option<Person>>, Interruption> {
        let mut accounts = self.authors(facts).await?;
        accounts.extend(facts.merged_by.as_ref().map(|merger| merger.id));
        Ok(self.people(accounts).await?)
    }

    async fn people(&self, accounts: BTreeSet<u64>) -> Result<BTreeSet<Option<Person>>, Error> {
        let mut people = BTreeSet::new();
        for account in accounts {
            people.insert(person_of_account(self.store, self.id.repository.host(), account).await?);
        }
        Ok(people)
    }

    /// The accounts that have opened a pull request, or written or pushed its commits.
    async fn authors(&mut self, facts: &PullRequestFacts) -> Result<BTreeSet<u64>, CallError> {
        if let Some(known) = self.authors.get(&facts.number) {
            return Ok(known.clone());
        }
        let contributors = match self.forge.contributors(facts).await {
            Err(CallError::Never { code }) => {
                tracing::error!(code, "the forge does not tell who has pushed, so two people must approve");
                vec![plangate_forge::Account::unknown()]
            }
            contributors => contributors?,
        };
        let accounts = contributors.iter().chain([&facts.author]).map(|account| account.id).collect();
        Ok(self.authors.entry(facts.number).or_insert(accounts).clone())
    }

    async fn other(&mut self, number: u64) -> Result<Option<PullRequestFacts>, CallError> {
        if let Some(known) = self.others.get(&number) {
            return Ok(known.clone());
        }
        let facts = self.forge.pull_request(number).await?;
        Ok(self.others.entry(number).or_insert(facts).clone())
    }

    async fn contains(&mut self, commit: &CommitId, ancestor: &CommitId) -> Result<bool, CallError> {
        let pair = (commit.clone(), ancestor.clone());
        if let Some(known) = self.ancestors.get(&pair) {
            return Ok(*known);
        }
        let contains = commit == ancestor || self.forge.contains(commit, ancestor).await?;
        Ok(*self.ancestors.entry(pair).or_insert(contains))
    }
}

/// The commit whose files a run has applied. A pipeline adds built files to those of a pull request.
fn applied_commit(run: &Run) -> Option<&CommitId> {
    let is_committed = run.is_from_forge() || run.purpose.as_ref().is_none_or(|purpose| !purpose.uncommitted);
    run.commit().filter(|_| is_committed && !run.options.destroy)
}

/// Whether it is known which merges a run has applied.
fn has_known_content(run: &Run) -> bool {
    applied_commit(run).is_some() || run.is_rollback() || run.options.destroy
}

/// Whether `plan` has found no changes in a state that `applied` has replaced since.
fn is_overtaken(plan: &Run, applied: &Run) -> bool {
    let after = applied.apply.as_ref().and_then(|apply| apply.state_after.as_ref());
    plan.status == Status::NoChanges
        && !plan.options.is_partial()
        && applied.ended_at >= Some(plan.proposed_at)
        && plan.plan.as_ref().map(|plan| &plan.state) != after
}
