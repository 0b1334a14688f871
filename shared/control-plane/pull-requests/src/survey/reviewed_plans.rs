//! What the reviewers of a pull request were shown, and whether their reviews can stand for an approval (`reviewer.reviewed_plans`).

use std::collections::BTreeSet;

use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::types::Kind;
use plangate_control::access::is_pipeline;
use plangate_control::approvals::reviewed_plans::{Evidence, difference};
use plangate_control::pull_requests::records;
use plangate_control::pull_requests::shown_plans::{ShownPlan, ShownPlans};
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::branch_facts::Arrival;
use plangate_control::workspaces::pauses::WorkspacePause;
use plangate_control::workspaces::stops::Stops;
use plangate_records::automated_review::reviewed_plan::{Doubt, PullRequestReview, ReviewedPlan};
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;
use plangate_redacted_plan::RedactedPlanView;

use super::{ReconcileError, Surveyor, unless_refused};
use crate::expected_approval::ExpectedApproval;
use crate::forecasts::MergeForecast;
use crate::requirements::is_approved;
use crate::situation::Situation;

/// A comment has no room for a larger plan, in bytes.
const MAX_PLAN_BYTES: u64 = 1_000_000;

impl Surveyor<'_> {
    /// Compares the present plans of the pull request's last commit with its first ones.
    pub(crate) async fn note_plans(&self, situation: &Situation, shown: &mut ShownPlans) -> Result<(), ReconcileError> {
        for (workspace, plan) in shown.undoubted() {
            // After the merge, the newest run is that of another commit.
            let newest = situation.newest_run(workspace).filter(|_| situation.stage() == Stage::Open);
            if situation.applies_on_merge(workspace) {
                if let Some(run) = newest.filter(|run| plan.run.as_ref() != Some(&run.id)) {
                    self.note_plan_for_merge(plan, run).await?;
                }
                continue;
            }
            let reported = match situation.survey.reviewed.get(workspace) {
                Some(id) if plan.run.as_ref() != Some(id) => self.run(Some(id)).await?,
                _ => None,
            };
            for run in reported.iter().chain(newest) {
                if plan.doubt.is_none() && plan.run.as_ref() != Some(&run.id) {
                    self.note_plan(plan, run).await?;
                }
            }
        }
        Ok(())
    }

    async fn note_plan(&self, plan: &mut ShownPlan, run: &Run) -> Result<(), ReconcileError> {
        let is_full = run.kind == Kind::PlanOnly && run.options.is_default();
        if !is_full || !is_pipeline(self.store, &run.proposer).await? {
            plan.doubt = Some(Doubt::NotThePipelinesPlan);
        } else if run.has_succeeded() || run.projection.is_some() && run.status.is_terminal() {
            match self.run(plan.run.as_ref()).await? {
                Some(first) => plan.doubt = difference(&first, run).map(|_| Doubt::SeveralPlans),
                None => plan.run = Some(run.id.clone()),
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

    /// What the reviewers of a merged pull request have approved.
    pub(super) async fn reviewed_merge(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<Evidence, ReconcileError> {
        let reviewed = self.reviewed_plan(situation, workspace).await?;
        if reviewed.is_err() {
            return Ok(reviewed);
        }
        if self.contents(situation, workspace).await?.has_others {
            return Ok(Err(Doubt::OtherMerge));
        }
        Ok(if self.is_comment_unedited().await? { reviewed } else { Err(Doubt::CommentEdited) })
    }

    /// An edit is recorded only when plangate overwrites it, so this asks the forge.
    pub(super) async fn is_comment_unedited(&self) -> Result<bool, ReconcileError> {
        let Some(comment) = records::find(self.store, self.id).await?.comment else { return Ok(false) };
        // A review that lapses after the merge never comes back, so one read is not enough for that.
        Ok(self.has_foreign_edit(comment).await? == Some(false) || self.has_foreign_edit(comment).await? == Some(false))
    }

    pub(super) async fn reviewed_plan(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<Evidence, ReconcileError> {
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

    /// Says for each workspace of an open pull request whether its apply will need an approval besides the review.
    pub(crate) async fn foresee_approvals(&mut self, situation: &mut Situation) -> Result<(), ReconcileError> {
        let is_concerned = |id: &WorkspaceId| situation.stage() == Stage::Open && situation.is_unapplied(id);
        let workspaces =
            situation.workspaces.iter().filter(|(id, spec)| spec.accepts_reviewed_plans() && is_concerned(id));
        for workspace in Vec::from_iter(workspaces.map(|(id, _)| id.clone())) {
            let Some(plan) = situation.newest_run(&workspace) else { continue };
            let Some(expected) = situation.survey.approvals.get(&workspace) else { continue };
            let is_bot = situation.survey.author.as_ref().is_some_and(|author| author.is_bot);
            let of_bot = if is_bot { ", and no bot merges it" } else { "" };
            let of_merger = if expected.excludes_merger { " someone else merges it," } else { "" };
            let none = |why: &str| (false, format!("No second approval is expected {why}{of_bot}."));
            let second = |why: &str| (true, format!("Expect a second approval after the merge, {why}."));
            let after_review =
                none(&format!("if an approver reviews this plan,{of_merger} and no other change comes first"));

            let (asks, outlook) = match self.needs_person(situation, plan).await? {
                Some(why) => second(&format!("because {why}")),
                None if plan.verdicts.as_ref().is_some_and(|verdicts| verdicts.unchecked_total == 0) => {
                    none("if the plan stays routine")
                }
                None => match self.expected_reviewers(situation, plan, expected).await? {
                    Ok(reviewers) => none(&with_reviews(expected, &reviewers)),
                    Err(Doubt::NotShown) if shown_plan(situation, &workspace).is_ok_and(|(_, one)| !one.is_cut) => {
                        after_review
                    }
                    Err(Doubt::NotReviewed) => after_review,
                    Err(doubt @ (Doubt::ReviewedEarlier | Doubt::NotAnApprover)) => {
                        second(&format!("unless an approver reviews now: {}", clause(doubt)))
                    }
                    Err(doubt @ (Doubt::Redacted | Doubt::NotShown)) => second(&format!("because {}", clause(doubt))),
                    Err(doubt) => second(&format!("unless a new commit is pushed: {}", clause(doubt))),
                },
            };
            situation.survey.merge_forecasts.insert(workspace, MergeForecast::PlansAgain { asks, outlook });
        }
        Ok(())
    }

    /// Why no run with this plan would be auto-approved, whatever the reviewer says.
    async fn needs_person(
        &mut self,
        situation: &Situation,
        plan: &Run,
    ) -> Result<Option<&'static str>, ReconcileError> {
        let history = situation.survey.histories.get(&plan.workspace);
        Ok(if plan.findings_total() > 0 {
            Some("the plan has findings")
        } else if plan.approvers().is_some() {
            Some("approvals are signed in this workspace")
        } else if !WorkspacePause::load_paused(self.store, &[&plan.workspace]).await?.is_empty() {
            Some("auto-approval is paused")
        } else if !Stops::load(self.store, &plan.workspace).await?.open().is_empty() {
            Some("the workspace has a stopped change")
        } else if self.readiness(&situation.facts).await?.is_ok_and(|readiness| is_approved(&readiness))
            && Box::pin(self.objection(situation, &plan.workspace, &situation.facts)).await?
                == Some(Arrival::ReviewedForOtherTarget)
        {
            Some("the review was given for another target branch")
        } else if self.own_people(&situation.facts).await?.contains(&None) {
            Some("plangate cannot tell who is behind the change")
        } else if history.is_none_or(|history| history.latest().is_none()) {
            Some("this is the first apply in the workspace")
        } else {
            None
        })
    }

    /// The reviewers whose reviews would approve the run.
    async fn expected_reviewers(
        &mut self,
        situation: &Situation,
        plan: &Run,
        expected: &ExpectedApproval,
    ) -> Result<Result<BTreeSet<Person>, Doubt>, ReconcileError> {
        if let Err(doubt) = shown_plan(situation, &plan.workspace) {
            return Ok(Err(doubt));
        }
        if let Some(stored) = plan.projection.as_ref().map(|one| &one.object).filter(|one| one.bytes <= MAX_PLAN_BYTES)
            && let Ok(Some(object)) = self.objects.get(&stored.key, stored.version_id.as_deref(), MAX_PLAN_BYTES).await
            && RedactedPlanView::parse(&object.bytes).is_ok_and(|view| view.hides_changes())
        {
            return Ok(Err(Doubt::Redacted));
        }
        let last = situation.survey.histories.get(&plan.workspace).and_then(ApplyHistory::latest);
        if self.run(last).await?.is_some_and(|last| last.ended_at > Some(plan.proposed_at)) {
            return Ok(Err(Doubt::OtherState));
        }

        Ok(self.reviewed_plan(situation, &plan.workspace).await?.and_then(|reviewed| {
            let reviewers = BTreeSet::from_iter(reviewed.reviews.into_iter().map(|review| review.person));
            expected.suffice(|person| reviewers.contains(person)).then_some(reviewers).ok_or(Doubt::NotAnApprover)
        }))
    }
}

/// The condition on which the `reviewers` suffice. Merging can void a review.
fn with_reviews(expected: &ExpectedApproval, reviewers: &BTreeSet<Person>) -> String {
    let needed = expected.must_not_merge(|person| reviewers.contains(person));
    match Vec::from_iter(needed.into_iter().map(Person::as_str)).as_slice() {
        [] => "if no other change comes first".to_owned(),
        names => format!("if {} does not merge, and no other change comes first", listed(names)),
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
