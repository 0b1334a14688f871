//! What the reviewers of a pull request were shown, and which of their reviews came after that.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::pull_requests::records;
use plangate_control::pull_requests::shown_plans::{ShownPlan, ShownPlans};
use plangate_records::automated_review::reviewed_plan::{Doubt, PullRequestReview, ReviewedPlan};
use plangate_records::pull_request::requirements::Stage;

use super::{ReconcileError, Surveyor, unless_refused};
use crate::requirements::is_approved;
use crate::situation::Situation;

impl Surveyor<'_> {
    /// Compares the present plans of the pull request's last commit with its first ones.
    pub(crate) async fn note_plans(&self, situation: &Situation, shown: &mut ShownPlans) -> Result<(), ReconcileError> {
        for (workspace, plan) in shown.undoubted() {
            // After the merge, the newest run is that of another commit.
            let newest = if situation.stage() == Stage::Open { situation.newest_run(workspace) } else { None };
            if !situation.applies_on_merge(workspace) {
                // Plans go unnoticed from now on, so no review of this commit may count if the setting comes back.
                plan.doubt = Some(Doubt::NotRecorded);
            } else if let Some(run) = newest.filter(|run| plan.run.as_ref() != Some(&run.id)) {
                self.note_plan_for_merge(plan, run).await?;
            }
        }
        Ok(())
    }

    /// Whether plangate's comment has a text of somebody else, or is hidden. `None` if it is not found.
    pub(crate) async fn has_foreign_edit(&self, comment: u64) -> Result<Option<bool>, ReconcileError> {
        Ok(match unless_refused(self.forge.last_edit(comment).await)? {
            Some(edit) => edit.map(|edit| !edit.is_by_author),
            None => Some(true),
        })
    }

    /// An edit is recorded only when plangate overwrites it, so this asks the forge.
    pub(super) async fn is_comment_unedited(&self) -> Result<bool, ReconcileError> {
        let Some(comment) = records::find(self.store, self.id).await?.comment else { return Ok(false) };
        // A review that lapses after the merge never comes back, so one read is not enough for that.
        Ok(self.has_foreign_edit(comment).await? == Some(false) || self.has_foreign_edit(comment).await? == Some(false))
    }

    /// The shown plan with the reviews that count, or why there is none.
    pub(super) async fn reviewed_plan(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<Result<ReviewedPlan, Doubt>, ReconcileError> {
        let (run, since) = match shown_plan(situation, workspace) {
            Ok((run, ShownPlan { since: Some(since), .. })) => (run.clone(), *since),
            Ok(_) => return Ok(Err(Doubt::NotShown)),
            Err(doubt) => return Ok(Err(doubt)),
        };
        let Some(mut readiness) = self.readiness(&situation.facts).await?.ok().filter(is_approved) else {
            return Ok(Err(Doubt::NotReviewed));
        };
        readiness.approved_at.retain(|user, _| readiness.approved_without_access.iter().all(|one| one.id != *user));
        if readiness.approved_at.is_empty() {
            return Ok(Err(Doubt::NotAnApprover));
        }
        let counted = Box::pin(self.counted_reviews(&situation.facts)).await?;
        readiness.approved_at.retain(|user, _| counted.contains_key(user));

        // The forge tells whole seconds, so the same one is too early.
        let later = Vec::from_iter(readiness.approved_at.into_iter().filter(|(_, at)| *at > since));
        if later.is_empty() {
            return Ok(Err(Doubt::ReviewedEarlier));
        }
        let mut reviews = Vec::new();
        for (user, at) in later {
            let owner = self.owner(user).await?.filter(|owner| !owner.is_bot);
            reviews.extend(owner.map(|owner| PullRequestReview { person: owner.person, user, at }));
        }
        let commit = situation.facts.head.clone();
        Ok(if reviews.is_empty() { Err(Doubt::NotAnApprover) } else { Ok(ReviewedPlan { run, commit, reviews }) })
    }
}

/// A doubt as a clause that can follow "because".
pub(super) fn clause(doubt: Doubt) -> String {
    let mut letters = doubt.meaning().trim().trim_end_matches('.').chars();
    letters.next().into_iter().flat_map(char::to_lowercase).chain(letters).collect()
}

/// The first plan of the pull request's last commit, if reviews of it can count.
pub(super) fn shown_plan<'a>(
    situation: &'a Situation,
    workspace: &WorkspaceId,
) -> Result<(&'a RunId, &'a ShownPlan), Doubt> {
    let shown = situation.survey.shown_plans.as_ref().filter(|shown| shown.commit == situation.facts.head);
    let plan = shown.and_then(|shown| shown.workspaces.get(workspace)).ok_or(Doubt::NotRecorded)?;
    plan.doubt.map_or(Ok(()), Err)?;
    Ok((plan.run.as_ref().ok_or(Doubt::NotShown)?, plan))
}
