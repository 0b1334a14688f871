//! Whether a person has only merged someone else's reviewed commits (`pull_requests.reviewer_may_merge`), and who proposes a merge.
//!
//! The forecast for an open pull request and the decision about a merged one both come from [`Surveyor::change_owner`].

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::ReportedResult;
use plangate_base::ids::WorkspaceId;
use plangate_control::Error;
use plangate_control::access::{Caller, identify_forge, is_pipeline};
use plangate_control::table::reports::find_push_report;
use plangate_git_hosts::{Account, PullRequestFacts, Readiness};
use plangate_records::settings::grant::Action;

use super::{ReconcileError, Surveyor, unless_refused};
use crate::requirements::is_approved;
use crate::situation::Situation;

/// The result of [`Surveyor::change_owner`] in each workspace whose apply a merge proposes.
type ChangeOwners<'w> = BTreeMap<&'w WorkspaceId, Option<Account>>;

impl Surveyor<'_> {
    /// The person or bot whose change it is, if the merger does not count as one of its authors.
    pub(crate) async fn merged_for(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        merge: &PullRequestFacts,
    ) -> Result<Option<Account>, ReconcileError> {
        let is_allowed = situation.rules(workspace).is_some_and(|rules| rules.reviewer_may_merge);
        if !is_allowed {
            return Ok(None);
        }
        let Some(merger) = &merge.merged_by else { return Ok(None) };
        // An unknown merger asks for two approvals, and a bot has no approval to keep.
        if !self.is_person(merger).await? || self.authors(merge).await?.contains(&merger.id) {
            return Ok(None);
        }

        let Some(owner) = self.change_owner(situation, workspace, merge).await? else { return Ok(None) };
        // A bot proposes with the permission of the merger.
        let counts =
            self.is_person(&owner).await? || !self.may_propose_in(situation, merger, &[workspace]).await?.is_empty();
        Ok(counts.then_some(owner))
    }

    /// The account that proposes the applies of a merge: the owner of the change, the merger, or else the author. The merger comes
    /// second, because a proposer may not approve.
    pub(crate) async fn proposer_of_merge(
        &mut self,
        situation: &Situation,
        workspaces: &[&WorkspaceId],
    ) -> Result<Account, ReconcileError> {
        let facts = &situation.facts;
        let Some(merger) = &facts.merged_by else { return Ok(facts.author.clone()) };
        let mut owners = ChangeOwners::new();
        for workspace in workspaces {
            owners.insert(workspace, self.merged_for(situation, workspace, facts).await?);
        }

        if let Some(owner) = self.proposing_owner(situation, &owners).await? {
            // The answer in the comment is about the merge, so it has the merger's login.
            return Ok(Account { id: owner.id, ..merger.clone() });
        }
        let may_propose = self.may_propose_in(situation, merger, workspaces).await?.len() == workspaces.len();
        Ok(if may_propose { merger } else { &facts.author }.clone())
    }

    /// Those of the workspaces in which the merge of the open pull request would leave its merger free to approve.
    pub(super) async fn free_to_merge(
        &mut self,
        situation: &Situation,
        workspaces: &[&WorkspaceId],
    ) -> Result<BTreeSet<WorkspaceId>, ReconcileError> {
        let mut owners = ChangeOwners::new();
        for workspace in workspaces {
            owners.insert(workspace, self.change_owner(situation, workspace, &situation.facts).await?);
        }

        let (proposed, mut free): (ChangeOwners<'_>, ChangeOwners<'_>) =
            owners.into_iter().partition(|(workspace, _)| situation.proposes_on_merge(workspace));
        if self.proposing_owner(situation, &proposed).await?.is_some() {
            free.extend(proposed);
        }
        Ok(free.into_iter().filter(|(_, owner)| owner.is_some()).map(|(workspace, _)| workspace.clone()).collect())
    }

    /// Those of the workspaces in which an account is that of a person with the `propose` permission.
    pub(super) async fn may_propose_in(
        &self,
        situation: &Situation,
        account: &Account,
        workspaces: &[&WorkspaceId],
    ) -> Result<BTreeSet<WorkspaceId>, Error> {
        let person = self.registered(situation, account).await?.filter(|caller| !caller.is_bot());
        let may = |id: &&WorkspaceId| person.as_ref().is_some_and(|person| person.may(Action::Propose, Some(id)));
        Ok(workspaces.iter().copied().filter(may).cloned().collect())
    }

    /// Unlike [`Self::owner`], this forgets an account whose principal was removed.
    async fn registered(&self, situation: &Situation, account: &Account) -> Result<Option<Caller>, Error> {
        match identify_forge(self.store, self.id.repository.host(), account.id, situation.now).await {
            Err(Error::Refused(_)) => Ok(None),
            caller => caller.map(Some),
        }
    }

    /// One account proposes all applies of a merge. A bot can do that only if the change is its own in each of the workspaces.
    async fn proposing_owner(
        &mut self,
        situation: &Situation,
        owners: &ChangeOwners<'_>,
    ) -> Result<Option<Account>, ReconcileError> {
        let Some(owner) = owners.values().flatten().next() else { return Ok(None) };
        let workspaces = Vec::from_iter(owners.keys().copied());
        let may_propose = match self.is_person(owner).await? {
            true => self.may_propose_in(situation, owner, &workspaces).await?.len() == workspaces.len(),
            false => owners.values().all(Option::is_some),
        };
        Ok(may_propose.then(|| owner.clone()))
    }

    /// The person or bot whose change it is, if merging it is no part in it. An open pull request is judged as if it met its
    /// requirements and were merged now.
    async fn change_owner(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        facts: &PullRequestFacts,
    ) -> Result<Option<Account>, ReconcileError> {
        let Some(rules) = situation.rules(workspace).filter(|rules| rules.reviewer_may_merge) else { return Ok(None) };
        let Ok(readiness) = self.readiness(facts).await? else { return Ok(None) };
        let is_reviewed = is_approved(&readiness) || facts.is_open && situation.requires_review(workspace);
        let adds_nothing = match facts.is_open {
            _ if !is_reviewed => return Ok(None),
            true => self.forge.tells_merges_from_pushes() || !readiness.is_behind,
            false => self.adds_nothing(situation, workspace, facts).await?,
        };
        if !adds_nothing {
            return Ok(None);
        }

        // A change on request needs two approvers anyway, so it does not matter whether the merger is behind it.
        if self.is_person(&facts.author).await?
            || (self.is_opened_on_request(facts).await? && self.registered(situation, &facts.author).await?.is_some())
            || (rules.reviewer_may_merge_bots && self.is_bots_own(situation, facts, &readiness).await?)
        {
            return Ok(Some(facts.author.clone()));
        }
        self.known_pusher(facts).await
    }

    /// Whether a registered bot has opened the pull request, and the forge proves that nobody else has added to it.
    async fn is_bots_own(
        &mut self,
        situation: &Situation,
        facts: &PullRequestFacts,
        readiness: &Readiness,
    ) -> Result<bool, ReconcileError> {
        // A branch that was made for another target contains the commits of that one, which anybody may have pushed.
        let has_one_target = readiness.target_changes.is_empty() && facts.stacked_on.is_none();
        let is_registered = self.registered(situation, &facts.author).await?.is_some_and(|caller| caller.is_bot());
        if !is_registered || !has_one_target || facts.is_from_fork || self.authors(facts).await?.len() > 1 {
            return Ok(false);
        }

        if !self.accounts.sole_pushers.contains_key(&facts.number) {
            let pusher = unless_refused(self.forge.sole_pusher(&facts.branch, &facts.head).await)?.flatten();
            self.accounts.sole_pushers.insert(facts.number, pusher);
        }
        let pusher = self.accounts.sole_pushers.get(&facts.number).and_then(Option::as_ref);
        Ok(pusher.is_some_and(|pusher| pusher.id == facts.author.id))
    }

    /// One of those who have pushed a pull request, if all are known people. The author in a commit proves nothing.
    async fn known_pusher(&mut self, facts: &PullRequestFacts) -> Result<Option<Account>, ReconcileError> {
        let pushers = match self.accounts.pushers.get(&facts.number) {
            Some(known) => known.clone(),
            None => unless_refused(self.forge.pushers(facts).await)?.unwrap_or_default(),
        };
        self.accounts.pushers.insert(facts.number, pushers.clone());
        // Whatever a bot has pushed can be the merger's work.
        for pusher in &pushers {
            if !self.is_person(pusher).await? {
                return Ok(None);
            }
        }
        // The change does not belong to somebody who has only updated its branch.
        let authors = self.authors(facts).await?;
        Ok(pushers.into_iter().find(|pusher| authors.contains(&pusher.id)))
    }

    async fn is_person(&mut self, account: &Account) -> Result<bool, ReconcileError> {
        Ok(self.owner(account.id).await?.is_some_and(|owner| !owner.is_bot))
    }

    /// Whether the merge is known to have no content of the merger. A merge commit that was made locally can have any.
    async fn adds_nothing(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        merge: &PullRequestFacts,
    ) -> Result<bool, ReconcileError> {
        if merge.is_merge_unknown {
            return Ok(false);
        }
        let Some(merged_as) = &merge.merged_as else { return Ok(false) };
        if *merged_as == merge.head {
            return Ok(true);
        }
        if self.forge.tells_merges_from_pushes() {
            let updates = self.branch_updates(situation).await?;
            let first = updates.iter().rfind(|update| update.after == *merged_as);
            if first.is_some_and(|update| !update.is_push && update.before.is_some()) {
                return Ok(true);
            }
        }

        let report = find_push_report(self.store, &self.id.repository, &merge.target_branch, merged_as).await?;
        let reported = report.into_iter().flat_map(|report| report.workspaces).find(|one| one.workspace == *workspace);
        let merged = match reported.map(|one| one.result) {
            Some(ReportedResult::Uploaded { bundle, .. }) => Some(bundle),
            Some(ReportedResult::Planned { run }) => self.run(Some(&run)).await?.map(|run| run.bundle.digest),
            _ => None,
        };
        match self.run(self.plans_of(merge).await?.get(workspace)).await? {
            Some(plan) if merged == Some(plan.bundle.digest) => {
                // Only a bot can propose a run with `on_merge`, whose proposer the merge has replaced.
                Ok(plan.on_merge.is_some() || is_pipeline(self.store, &plan.proposer).await?)
            }
            _ => Ok(false),
        }
    }
}
