//! Reads the reviews and checks of this pull request, and of the other merges that an apply concerns.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_control::Error;
use plangate_control::pull_requests::records;
use plangate_control::runs::unmerged;
use plangate_control::workspaces::branch_facts::Arrival;
use plangate_git_hosts::{CallError, PullRequestFacts, Readiness};
use plangate_records::run::Run;

use super::{ReconcileError, Surveyor};
use crate::requirements::{Requirements, ReviewState, is_approved};
use crate::situation::Situation;

impl Surveyor<'_> {
    /// Reads what the requirements refer to, once.
    pub(crate) async fn requirements(&mut self, situation: &mut Situation) -> Result<(), ReconcileError> {
        if situation.survey.default_branch.is_some() {
            return Ok(());
        }
        if self.default_branch.is_none() {
            self.default_branch = Some(self.forge.default_branch().await?);
        }
        situation.survey.default_branch.clone_from(&self.default_branch);

        let mut rules = situation.workspaces.values().filter_map(|spec| spec.pull_requests.as_ref());
        if situation.is_from_fork() || rules.any(|rules| !rules.require.is_empty()) {
            situation.survey.reviews =
                Some(self.review_state(situation, &situation.facts, Some(situation.commit())).await?);
        }
        Ok(())
    }

    /// How a merged pull request came to the branch. `pushed_as` is the newest commit of its push, on which CI ran.
    pub(super) async fn arrival(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        merge: &PullRequestFacts,
        pushed_as: Option<&CommitId>,
    ) -> Result<Arrival, ReconcileError> {
        let requirements =
            Requirements { awaits_absent_checks: merge.number == self.id.number, ..situation.requirements(workspace) };
        if !requirements.require.is_empty() {
            let unmet = requirements.unmet(Some(&self.review_state(situation, merge, pushed_as).await?));
            if !unmet.missed.is_empty() {
                return Ok(Arrival::RequirementMissed);
            }
            if !unmet.running.is_empty() {
                return Ok(Arrival::ChecksRunning);
            }
        }
        if self.is_merged_by_bot(merge).await? {
            return Ok(Arrival::ByBot);
        }
        Ok(Box::pin(self.objection(situation, workspace, merge)).await?.unwrap_or(Arrival::Reviewed))
    }

    /// Why a pull request that meets the requirements still needs a person, if it does.
    pub(super) async fn objection(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        facts: &PullRequestFacts,
    ) -> Result<Option<Arrival>, ReconcileError> {
        if situation.requires_review(workspace) && self.counted_reviews(facts).await?.is_empty() {
            return Ok(Some(Arrival::ReviewedForOtherTarget));
        }
        // The webhook of a canceled merge can be late or lost, so the workspace need not be paused yet.
        let is_canceled = match facts.number == self.id.number {
            true => situation.canceled_by(workspace).is_some(),
            false => records::find(self.store, &self.sibling(facts.number))
                .await?
                .cancels
                .by(&facts.head, workspace)
                .is_some(),
        };
        let is_withdrawn = is_canceled || self.has_withdrawn_run(situation, workspace, facts).await?;
        Ok(is_withdrawn.then_some(Arrival::Canceled))
    }

    /// Whether somebody has rejected or canceled the plan of the last commit, and the record does not hold that yet.
    async fn has_withdrawn_run(
        &self,
        situation: &Situation,
        workspace: &WorkspaceId,
        facts: &PullRequestFacts,
    ) -> Result<bool, Error> {
        if !situation.applies_on_merge(workspace) {
            return Ok(false);
        }
        let listed = unmerged::find(self.store, &self.sibling(facts.number), &[workspace]).await?;
        let is_of_head = |run: &&Run| run.on_merge.as_ref().is_some_and(|on_merge| on_merge.commit == facts.head);
        Ok(listed.values().flatten().filter(is_of_head).any(|run| run.withdrawn_before_merge_by().is_some()))
    }

    /// The commits whose checks were read for a pull request.
    pub(crate) fn checked_commits(&self, number: u64) -> impl Iterator<Item = CommitId> {
        self.reviews.get(&number).into_iter().flatten().flat_map(|state| state.commits.clone())
    }

    /// The inner error is one that a retry does not fix.
    async fn review_state(
        &mut self,
        situation: &Situation,
        facts: &PullRequestFacts,
        pushed_as: Option<&CommitId>,
    ) -> Result<Result<ReviewState, CallError>, ReconcileError> {
        if let Some(known) = self.reviews.get(&facts.number) {
            return Ok(known.clone());
        }

        let mut merged_commits = BTreeSet::new();
        if let Some(merged_as) = &facts.merged_as
            && situation.workspaces.keys().any(|id| situation.requirements(id).counts_merge_checks())
        {
            merged_commits.extend([merged_as].into_iter().chain(pushed_as).cloned());
        }
        let state = match self.readiness(facts).await? {
            Ok(readiness) => self.with_merge_checks(facts, readiness, merged_commits).await,
            Err(error) => Err(error),
        };
        match state {
            Err(error @ CallError::Later { .. }) => Err(error.into()),
            state => Ok(self.reviews.entry(facts.number).or_insert(state).clone()),
        }
    }

    /// The reviews by others than the authors, and the pull request's own checks. The inner error is one that a retry does not fix.
    pub(super) async fn readiness(
        &mut self,
        facts: &PullRequestFacts,
    ) -> Result<Result<Readiness, CallError>, ReconcileError> {
        if let Some(known) = self.readiness.get(&facts.number) {
            return Ok(known.clone());
        }
        let mut readiness = match self.forge.readiness(facts).await {
            Err(error @ CallError::Later { .. }) => return Err(error.into()),
            readiness => readiness,
        };
        if let Ok(readiness) = &mut readiness {
            let authors = self.authors(facts).await?;
            readiness.approved_by.retain(|reviewer| !authors.contains(&reviewer.id));
            readiness.approved_at.retain(|reviewer, _| !authors.contains(reviewer));
            if facts.merged_as.is_some() && !readiness.approved_without_access.is_empty() && !is_approved(readiness) {
                count_leavers(readiness, &records::find(self.store, &self.sibling(facts.number)).await?.reviewers);
            }
        }
        Ok(self.readiness.entry(facts.number).or_insert(readiness).clone())
    }

    /// The reviewers to record for a merge. `None` unless their reviews meet the requirement.
    pub(crate) async fn reviewers(
        &mut self,
        situation: &Situation,
        is_first_look: bool,
    ) -> Result<Option<BTreeSet<u64>>, ReconcileError> {
        if is_first_look && !situation.survey.reviewed.is_empty() {
            self.readiness(&situation.facts).await?.ok();
        }
        let readiness = self.readiness.get(&self.id.number).and_then(|known| known.as_ref().ok());
        Ok(readiness.filter(|one| is_approved(one)).map(|one| one.approved_by.iter().map(|by| by.id).collect()))
    }

    async fn with_merge_checks(
        &self,
        facts: &PullRequestFacts,
        readiness: Readiness,
        mut commits: BTreeSet<CommitId>,
    ) -> Result<ReviewState, CallError> {
        let mut merge_checks: Option<Vec<_>> = None;
        for commit in &commits {
            merge_checks.get_or_insert_default().extend(self.forge.merge_checks(facts, commit).await?);
        }
        commits.insert(facts.head.clone());
        Ok(ReviewState { readiness, merge_checks, commits })
    }
}

/// The `recorded` reviewers have met the requirement. It stays met after one of them has left, until one withdraws their review.
fn count_leavers(readiness: &mut Readiness, recorded: &BTreeSet<u64>) {
    let leavers =
        Vec::from_iter(readiness.approved_without_access.iter().filter(|one| recorded.contains(&one.id)).cloned());
    let standing = BTreeSet::from_iter(readiness.approved_by.iter().chain(&leavers).map(|one| one.id));
    if !leavers.is_empty() && recorded.is_subset(&standing) {
        readiness.approved_by.extend(leavers);
        readiness.review_required = false;
    }
}
