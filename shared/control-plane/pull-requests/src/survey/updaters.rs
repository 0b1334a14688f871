//! Where the merge applies the plan, pressing *Update branch* makes nobody an author, if [`UpdateProof`] shows that it added nothing.

use std::collections::BTreeSet;

use plangate_base::purpose::CommitId;
use plangate_control::Error;
use plangate_control::table::reports::find_report;
use plangate_git_hosts::{Account, CallError, Contributors, PullRequestFacts};

use super::{ReconcileError, Surveyor};
use crate::update_proof::UpdateProof;

/// How many of the newest updates of the target branch are searched for the one with which a merge queue has merged several at once.
const MAX_SEARCHED_UPDATES: usize = 3;

impl Surveyor<'_> {
    /// The contributors who have only brought the pull request up to date.
    pub(super) async fn updaters(
        &mut self,
        facts: &PullRequestFacts,
        contributors: &Contributors,
    ) -> Result<BTreeSet<u64>, ReconcileError> {
        let pushers =
            BTreeSet::from_iter(contributors.pushers.iter().map(|by| by.id).filter(|id| *id != facts.author.id));
        // Whatever the forge leaves unknown can be the work of any of them.
        if pushers.is_empty() || pushers.contains(&Account::unknown().id) || !self.is_in_update_scope(facts).await? {
            return Ok(BTreeSet::new());
        }
        let Some(pushes) = or_unproven(self.forge.pushes_up_to(&facts.branch, &facts.head).await)? else {
            return Ok(BTreeSet::new());
        };
        let Some(target) = or_unproven(self.target_before(facts).await)? else { return Ok(BTreeSet::new()) };

        let (mut proof, mut updaters) = (UpdateProof::new(self.forge, target), BTreeSet::new());
        for pusher in pushers {
            if or_unproven(proof.has_only_updated(pusher, &pushes, contributors).await)? {
                updaters.insert(pusher);
            }
        }
        Ok(updaters)
    }

    async fn is_in_update_scope(&self, facts: &PullRequestFacts) -> Result<bool, Error> {
        let Some(scope) = self.update_scope.as_ref().filter(|scope| scope.has_branches_of(facts)) else {
            return Ok(false);
        };
        let report = find_report(self.store, &self.sibling(facts.number), &facts.head).await?;
        Ok(scope.has_workspaces_of(report.as_ref()))
    }

    /// The target branch without the pull request. Only the forge's record tells that after the merge: whoever pushes a merge chooses
    /// its parents.
    async fn target_before(&mut self, facts: &PullRequestFacts) -> Result<Option<CommitId>, CallError> {
        let Some(merged_as) = &facts.merged_as else { return self.head_of(&facts.target_branch).await };
        let updates = self.updates_of_target(&facts.target_branch).await?;
        if let Some(update) = updates.iter().rfind(|update| update.after == *merged_as) {
            return Ok(update.before.clone());
        }
        for update in updates.iter().take(MAX_SEARCHED_UPDATES) {
            let Some(before) = &update.before else { break };
            if !self.contains(before, merged_as).await? {
                return Ok(self.contains(&update.after, merged_as).await?.then(|| before.clone()));
            }
        }
        Ok(None)
    }
}

/// A read that will never succeed proves nothing.
fn or_unproven<T: Default>(response: Result<T, CallError>) -> Result<T, CallError> {
    match response {
        Err(CallError::Never { code }) => {
            tracing::warn!(code, "a push cannot be compared with the target branch, so it counts as authorship");
            Ok(T::default())
        }
        response => response,
    }
}
