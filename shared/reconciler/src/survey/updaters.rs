//! Where the merge applies the plan, pressing *Update branch* makes nobody an author, if [`UpdateProof`] shows that it added nothing.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_control::Error;
use plangate_control::table::reports::find_report;
use plangate_forge::{Account, CallError, Contributors, PullRequestFacts};
use plangate_wire::{PullRequestReport, ReportedResult};

use super::{ReconcileError, Surveyor};
use crate::situation::Situation;
use crate::update_proof::UpdateProof;

/// How many of the newest updates of the target branch are searched for the one with which a merge queue has merged several at once.
const MAX_SEARCHED_UPDATES: usize = 3;

/// The pull requests that get a proof: those for this branch that concern only these workspaces.
pub(super) struct UpdateScope {
    branch: String,
    workspaces: BTreeSet<WorkspaceId>,
}

impl UpdateScope {
    /// A pull request has the same authors in all workspaces. So none gets a proof if this one concerns a workspace in another mode.
    pub(super) fn new(situation: &Situation) -> Option<Self> {
        let workspaces =
            BTreeSet::from_iter(situation.workspaces.keys().filter(|id| situation.applies_on_merge(id)).cloned());
        let mut concerned =
            affected(situation.report.as_ref()).chain(situation.runs.values().map(|run| &run.workspace));
        let applies = !workspaces.is_empty() && concerned.all(|id| workspaces.contains(id));
        applies.then(|| Self { branch: situation.facts.target_branch.clone(), workspaces })
    }
}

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
        let scope = self.update_scope.as_ref().filter(|scope| scope.branch == facts.target_branch);
        let Some(scope) = scope.filter(|_| !facts.is_from_fork && facts.stacked_on.is_none()) else { return Ok(false) };
        let report = find_report(self.store, &self.sibling(facts.number), &facts.head).await?;
        let affected = Vec::from_iter(affected(report.as_ref()));
        Ok(!affected.is_empty() && affected.into_iter().all(|id| scope.workspaces.contains(id)))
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

fn affected(report: Option<&PullRequestReport>) -> impl Iterator<Item = &WorkspaceId> {
    let reported = report.into_iter().flat_map(|report| &report.workspaces);
    reported.filter(|one| !matches!(one.result, ReportedResult::Unaffected {})).map(|one| &one.workspace)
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
