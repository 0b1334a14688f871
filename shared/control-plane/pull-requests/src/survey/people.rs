//! Who is behind a merge or a push, and who is left to approve it.

use std::collections::BTreeSet;

use plangate_base::ids::{Person, WorkspaceId};
use plangate_control::Error;
use plangate_control::access::{AccountOwner, account_owner};
use plangate_control::approvals::candidates::Candidates;
use plangate_git_hosts::{Account, CallError, Contributors, PullRequestFacts};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::merges::IncludedMerge;

use super::history::Landing;
use super::{ReconcileError, Surveyor, unless_refused};
use crate::expected_approval::ExpectedApproval;
use crate::situation::{Situation, reported_runs};

impl Surveyor<'_> {
    /// Finds who could approve the apply in each workspace that lacks the change.
    pub(super) async fn approvers(&mut self, situation: &mut Situation) -> Result<(), ReconcileError> {
        let unapplied = Vec::from_iter(situation.workspaces.keys().filter(|id| situation.is_unapplied(id)).cloned());
        let merging = Vec::from_iter(unapplied.iter().filter(|id| situation.awaits_merge(id)));
        let free = Box::pin(self.free_to_merge(situation, &merging)).await?;
        if !merging.is_empty() {
            situation.survey.author_proposes =
                self.may_propose_in(situation, &situation.facts.author, &merging).await?;
        }
        situation.survey.author = self.owner(situation.facts.author.id).await?;

        for workspace in &unapplied {
            let mut people = self.people_behind(situation, workspace, &situation.facts).await?;
            people.extend(self.maker_of_bundle(situation, workspace).await?.map(Some));
            let Some(expected) = self.expected_approval(situation, workspace, &people).await? else { continue };
            let mut expected = expected.with_earlier(situation.earlier_merges(workspace));
            let is_distinct = situation.workspaces.get(workspace).is_some_and(|spec| spec.distinct_approver);
            expected.excludes_merger = is_distinct && merging.contains(&workspace) && !free.contains(workspace);
            if let ([last], true) = (expected.approvers().as_slice(), is_distinct) {
                situation.survey.last_approver.insert(workspace.clone(), (*last).clone());
            }

            let is_due = situation.stage() == Stage::Merged && situation.needs_approver(workspace);
            if is_due && is_distinct && expected.is_possible() {
                let earlier = Box::pin(self.contents(situation, workspace)).await?.earlier;
                let merge = Box::pin(self.first_without_approvers(situation, workspace, earlier)).await?;
                situation.survey.lacks_approvers.extend(merge.map(|merge| (workspace.clone(), merge)));
            }
            situation.survey.approvals.insert(workspace.clone(), expected);
        }
        Ok(())
    }

    async fn expected_approval(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        people: &BTreeSet<Option<Person>>,
    ) -> Result<Option<ExpectedApproval>, Error> {
        let Some((run, spec)) = situation.newest_run(workspace).zip(situation.workspaces.get(workspace)) else {
            return Ok(None);
        };
        let store = self.store;
        let candidates = self.candidates(situation).await?.with_groups(store, run).await?;
        Ok(Some(ExpectedApproval::new(run, spec, people, candidates)))
    }

    /// The first of these `merges` and pushes that too few people can approve.
    pub(super) async fn first_without_approvers(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        merges: Vec<IncludedMerge>,
    ) -> Result<Option<IncludedMerge>, ReconcileError> {
        for merge in merges {
            let mut people = BTreeSet::from_iter(merge.people.iter().cloned().map(Some));
            people.extend(merge.unknown_person.then_some(None));
            if self.expected_approval(situation, workspace, &people).await?.is_some_and(|one| !one.is_possible()) {
                return Ok(Some(merge));
            }
        }
        Ok(None)
    }

    /// The approver who has planned the commit instead of the pipeline. Only its maker knows that a bundle has the files of the commit.
    pub(super) async fn maker_of_bundle(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<Option<Person>, Error> {
        let reported = reported_runs(situation.report.as_ref()).find(|(id, _)| *id == workspace);
        let Some(plan) = reported.and_then(|(_, plan)| situation.runs.get(plan)) else { return Ok(None) };
        Ok(self.granted(situation, workspace).await?.take(&plan.proposer.person))
    }

    /// The people with the `approve` permission in a workspace.
    pub(crate) async fn granted(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<BTreeSet<Person>, Error> {
        let store = self.store;
        self.candidates(situation).await?.of(store, workspace).await
    }

    pub(crate) async fn candidates(&mut self, situation: &Situation) -> Result<&Candidates, Error> {
        let known = match self.candidates.take() {
            Some(known) => known,
            None => Candidates::load(self.store, situation.now).await?,
        };
        Ok(self.candidates.insert(known))
    }

    /// Those who may not approve a pull request in a workspace: its authors, and its merger unless that has only merged.
    pub(crate) async fn people_behind(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        facts: &PullRequestFacts,
    ) -> Result<BTreeSet<Option<Person>>, ReconcileError> {
        if Box::pin(self.merged_for(situation, workspace, facts)).await?.is_none() {
            return self.own_people(facts).await;
        }
        self.writers(facts).await
    }

    /// The authors and the merger. `None` is an account without a principal, or whoever has asked a bot for the change.
    pub(crate) async fn own_people(
        &mut self,
        facts: &PullRequestFacts,
    ) -> Result<BTreeSet<Option<Person>>, ReconcileError> {
        let mut people = self.writers(facts).await?;
        if let Some(merger) = &facts.merged_by {
            people.insert(self.owner(merger.id).await?.map(|owner| owner.person));
        }
        Ok(people)
    }

    async fn writers(&mut self, facts: &PullRequestFacts) -> Result<BTreeSet<Option<Person>>, ReconcileError> {
        let authors = self.authors(facts).await?;
        let mut people = self.people(authors).await?;
        if self.is_opened_on_request(facts).await? {
            people.insert(None);
        }
        Ok(people)
    }

    /// Whether a bot has opened the pull request that writes on request, or of which no administrator has said that it does not.
    pub(super) async fn is_opened_on_request(&mut self, facts: &PullRequestFacts) -> Result<bool, Error> {
        Ok(self.owner(facts.author.id).await?.is_some_and(|author| author.writes_on_request != Some(false)))
    }

    /// The accounts that have opened a pull request, or written or pushed its commits, without its [`Self::updaters`].
    pub(super) async fn authors(&mut self, facts: &PullRequestFacts) -> Result<BTreeSet<u64>, ReconcileError> {
        if let Some(known) = self.accounts.authors.get(&facts.number) {
            return Ok(known.clone());
        }
        let contributors = match self.forge.contributors(facts).await {
            Err(CallError::Never { code }) => {
                tracing::error!(code, "the forge does not tell who has pushed, so two people must approve");
                Contributors { authors: Vec::new(), pushers: vec![Account::unknown()] }
            }
            contributors => contributors?,
        };
        let updaters = Box::pin(self.updaters(facts, &contributors)).await?;
        let accounts = contributors.accounts().chain([&facts.author]).map(|account| account.id);
        let accounts = accounts.filter(|account| !updaters.contains(account)).collect();
        Ok(self.accounts.authors.entry(facts.number).or_insert(accounts).clone())
    }

    /// The pusher and the authors of a direct push.
    pub(super) async fn people_of_push(&mut self, push: &Landing) -> Result<BTreeSet<Option<Person>>, ReconcileError> {
        let mut accounts = BTreeSet::from([push.update.as_ref().map_or(Account::unknown().id, |update| update.by.id)]);
        for commit in push.older_commits.iter().chain([&push.commit]) {
            if !self.accounts.commit_authors.contains_key(commit) {
                let author =
                    unless_refused(self.forge.commit_author(commit).await)?.unwrap_or_else(|| Some(Account::unknown()));
                self.accounts.commit_authors.insert(commit.clone(), author.map(|author| author.id));
            }
            accounts.extend(self.accounts.commit_authors.get(commit).copied().flatten());
        }
        Ok(self.people(accounts).await?)
    }

    /// Whether a bot opened a pull request, and no known person merged it.
    pub(super) async fn is_merged_by_bot(&mut self, merge: &PullRequestFacts) -> Result<bool, Error> {
        let merger = merge.merged_by.as_ref().unwrap_or(&merge.author);
        Ok(self.owner(merge.author.id).await?.is_some_and(|author| author.is_bot)
            && self.owner(merger.id).await?.is_none_or(|merger| merger.is_bot))
    }

    /// The people behind what these accounts have written.
    async fn people(&mut self, accounts: BTreeSet<u64>) -> Result<BTreeSet<Option<Person>>, Error> {
        let mut people = BTreeSet::new();
        for account in accounts {
            let owner = self.owner(account).await?;
            // Nothing proves who has asked the bot, so it can be any approver.
            if owner.as_ref().is_some_and(|owner| owner.writes_on_request == Some(true)) {
                people.insert(None);
            }
            people.insert(owner.map(|owner| owner.person));
        }
        Ok(people)
    }

    pub(super) async fn owner(&mut self, account: u64) -> Result<Option<AccountOwner>, Error> {
        if let Some(known) = self.accounts.owners.get(&account) {
            return Ok(known.clone());
        }
        let owner = account_owner(self.store, self.id.repository.host(), account).await?;
        Ok(self.accounts.owners.entry(account).or_insert(owner).clone())
    }
}
