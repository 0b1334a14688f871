//! Where the merge applies the plan: which reviews approve it, and whether another apply has overtaken it.

use plangate_control::pull_requests::shown_plans::ShownPlan;
use plangate_records::automated_review::reviewed_plan::Doubt;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::PlanComparison;
use plangate_records::run::{Actor, Choice, DecisionRecord, Run, Surface};

use super::{ReconcileError, Surveyor};
use crate::situation::Situation;

impl Surveyor<'_> {
    /// Lets reviews count from when the comment shows `run`. If that adds something to the plan before it, none does: the commit
    /// is the same, so nothing tells which of the two a reviewer has read.
    pub(super) async fn note_plan_for_merge(&self, shown: &mut ShownPlan, run: &Run) -> Result<(), ReconcileError> {
        if !run.has_preview() && run.status != Status::NoChanges {
            return Ok(());
        }
        let changes = |run: &Run| run.projection.as_ref().map(|projection| projection.object.digest);
        let shows_it = |before: &Run| {
            let earlier = run.on_merge.as_ref().and_then(|on_merge| on_merge.earlier.as_ref());
            match earlier.filter(|earlier| earlier.run == before.id).and_then(|earlier| earlier.comparison) {
                Some(comparison) => comparison != PlanComparison::AddsSomething,
                None => {
                    changes(before) == changes(run) && run.findings().iter().all(|one| before.findings().contains(one))
                }
            }
        };
        match self.run(shown.run.as_ref()).await? {
            Some(before) if !shows_it(&before) => shown.doubt = Some(Doubt::SeveralPlans),
            _ => *shown = ShownPlan { run: Some(run.id.clone()), ..ShownPlan::default() },
        }
        Ok(())
    }

    /// The reviews that were given after the comment showed the whole plan of `run`, each as an approval of it.
    pub(crate) async fn approving_reviews(
        &mut self,
        situation: &Situation,
        run: &Run,
    ) -> Result<Vec<DecisionRecord>, ReconcileError> {
        let reviewed = self.reviewed_plan(situation, &run.workspace).await?.ok().filter(|one| one.run == run.id);
        let (Some(reviewed), Some(projection)) = (reviewed, &run.projection) else { return Ok(Vec::new()) };
        // Nothing is decided before the merge, so the request can wait until then.
        if situation.stage() == Stage::Merged && !self.is_comment_unedited().await? {
            return Ok(Vec::new());
        }

        let host = self.id.repository.host().to_ascii_lowercase();
        let approvals = reviewed.reviews.into_iter().map(|review| DecisionRecord {
            choice: Choice::Approve,
            by: Actor::Forge { person: review.person, host: host.clone(), user: review.user },
            surface: Surface::PullRequest,
            projection: projection.object.digest,
            reason: Some(format!("approving review of commit {}", reviewed.commit.short())),
            signed_with: None,
            at: review.at,
        });
        Ok(approvals.collect())
    }

    /// The apply that has replaced the state for which `run` was planned.
    pub(crate) async fn overtaking_apply(
        &self,
        situation: &Situation,
        run: &Run,
    ) -> Result<Option<Run>, ReconcileError> {
        let history = situation.survey.histories.get(&run.workspace);
        let last = self.run(history.and_then(|history| history.latest())).await?;
        Ok(last.filter(|last| {
            let state_after = last.apply.as_ref().and_then(|apply| apply.state_after.as_ref());
            last.ended_at > run.plan_ordered_at
                && state_after.zip(run.plan.as_ref()).is_some_and(|(after, plan)| *after != plan.state)
        }))
    }
}
