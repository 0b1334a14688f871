//! Which reviews count for the branch that a pull request is merged into.
//!
//! A reviewer sees only what the target branch lacks. So a review for another target says nothing about the commits of that branch,
//! unless those were reviewed and merged in a pull request of their own, as the bottom of a stack is.

use std::collections::BTreeSet;

use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_git_hosts::{CallError, PullRequestFacts, TargetChange};

use super::cache::CountedReviews;
use super::{ReconcileError, Surveyor, unless_refused};
use crate::requirements::is_approved;

/// Each costs a request. Beyond this, a person decides.
const MAX_PUSHES_TO_FORMER_TARGET: usize = 30;

impl Surveyor<'_> {
    pub(super) async fn counted_reviews(&mut self, facts: &PullRequestFacts) -> Result<CountedReviews, ReconcileError> {
        if let Some(known) = self.counted_reviews.get(&facts.number) {
            return Ok(known.clone());
        }
        // Two pull requests that each targeted the other must not vouch for each other.
        self.counted_reviews.insert(facts.number, CountedReviews::new());

        let readiness = self.readiness(facts).await?.ok().filter(is_approved).unwrap_or_default();
        let mut counted = CountedReviews::new();
        for reviewer in &readiness.approved_by {
            let at = readiness.approved_at.get(&reviewer.id).copied();
            let mut targets = former_targets_at(&readiness.target_changes, at);
            targets.retain(|target| *target != facts.target_branch);

            // A review without a time is older than anything.
            let at = at.unwrap_or(Timestamp::EPOCH);
            let mut oldest = Some(at);
            for target in targets {
                oldest = oldest.min(Box::pin(self.review_of_bottom(facts, target, at)).await?);
            }
            counted.extend(oldest.map(|oldest| (reviewer.id, oldest)));
        }
        self.counted_reviews.insert(facts.number, counted.clone());
        Ok(counted)
    }

    /// When a merged pull request was reviewed that covers all commits which `branch` has hidden from a review of `top` at a time.
    async fn review_of_bottom(
        &mut self,
        top: &PullRequestFacts,
        branch: &str,
        at: Timestamp,
    ) -> Result<Option<Timestamp>, ReconcileError> {
        let updates = unless_refused(self.forge.branch_updates(branch).await)?.unwrap_or_default();
        let reaches_review =
            updates.iter().any(|one| one.before.is_none() && one.at.is_some_and(|created| created <= at));
        if !reaches_review || updates.len() > MAX_PUSHES_TO_FORMER_TARGET {
            return Ok(None);
        }
        let Some(newest) = updates.first() else { return Ok(None) };
        let former_heads = BTreeSet::from_iter(updates.iter().flat_map(|one| one.before.iter().chain([&one.after])));

        for number in unless_refused(self.forge.merges_with(&newest.after).await)?.unwrap_or_default() {
            if let Some(bottom) = self.other(number).await?
                && bottom.merged_as.is_some()
                && bottom.branch == branch
                && bottom.target_branch == top.target_branch
                && self.contains(&top.head, &bottom.head).await?
                && !self.may_have_hidden(&former_heads, &bottom.head, &top.head).await?
            {
                return Ok(self.counted_reviews(&bottom).await?.into_values().max());
            }
        }
        Ok(None)
    }

    /// Whether a branch with these `heads` may ever have had one of the commits from `bottom` up to `top`.
    async fn may_have_hidden(
        &self,
        heads: &BTreeSet<&CommitId>,
        bottom: &CommitId,
        top: &CommitId,
    ) -> Result<bool, CallError> {
        let Some(own) = self.commits_after(bottom, top).await? else { return Ok(true) };
        for head in heads {
            if *head != bottom && self.commits_after(bottom, head).await?.is_none_or(|had| !had.is_disjoint(&own)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    async fn commits_after(&self, base: &CommitId, head: &CommitId) -> Result<Option<BTreeSet<CommitId>>, CallError> {
        let commits = unless_refused(self.forge.commits_between(base, head).await)?.flatten();
        Ok(commits.map(|commits| commits.into_iter().map(|commit| commit.id).collect()))
    }
}

/// The former targets that a pull request may have had at a time. Events within one second have no order.
fn former_targets_at(changes: &[TargetChange], at: Option<Timestamp>) -> BTreeSet<&str> {
    let next = changes.iter().map(|change| change.at).filter(|changed| Some(*changed) > at).min();
    let ends_it = |change: &&TargetChange| at.is_none_or(|at| change.at == at || Some(change.at) == next);
    changes.iter().filter(ends_it).map(|change| change.from.as_str()).collect()
}
