//! The steps of an open pull request whose change is applied after its merge.

use plangate_api::{ChangeState, Checklist, Step, StepCode};
use plangate_base::display::{inert, list_some};
use plangate_base::ids::{Person, WorkspaceId};
use plangate_records::pull_request::command::listed;
use plangate_records::run::Run;

use super::{Lister, without_steps};
use crate::forecasts::MergeForecast;
use crate::merge_effect::MergeEffect;
use crate::requirements::plain_review;

const MAX_NAMED_PEOPLE: usize = 3;
const MAX_NAMED_WORKSPACES: usize = 3;

impl Lister<'_> {
    pub(super) fn before_merge(&self) -> Checklist {
        let Self { situation, workspace, .. } = *self;
        if situation.merge_effect(workspace) == MergeEffect::OtherBranch {
            return without_steps(ChangeState::PlanOnly);
        }
        let forecast = situation.survey.merge_forecasts.get(workspace);
        let waiting = situation.newest_run(workspace).filter(|run| run.collects_approvals());
        let (run, approvers) = waiting.map(|run| self.offers.places.of(run)).unzip();

        // A new plan ends reviews and approvals, so it comes before them.
        let mut open = Vec::from_iter(match forecast {
            Some(MergeForecast::OutOfDate { remedy: StepCode::UpdateBranch, why }) => {
                Some(self.update_branch().with_detail(why))
            }
            Some(MergeForecast::OutOfDate { why, .. }) => Some(self.plan_again().with_detail(why)),
            _ => situation.survey.outdated_previews.contains(workspace).then(|| self.update_branch()),
        });
        open.extend(self.obstacles());

        let mut has_review = situation.is_reviewed() && situation.requires_review(workspace);
        if let (Some(MergeForecast::NeedsApproval { takes_review, why }), Some(run)) = (forecast, run)
            && !situation.has_too_few_approvers(workspace)
        {
            let people =
                Vec::from_iter(approvers.flatten().iter().flat_map(|all| &all.approvers).map(|one| one.person.clone()));
            let mut step = Step::approval(run, approvers.flatten());
            if *takes_review && !people.is_empty() {
                step = Step::approving_review(run, people);
                open.retain(|one| *one != plain_review());
                has_review = false;
            }
            step.detail = step.detail.or(why.clone());
            open.push(step);
        }
        open.sort_by_key(|step| step.code.state());

        let counted = match forecast {
            Some(MergeForecast::Approved | MergeForecast::NeedsApproval { .. }) => run,
            _ => None,
        };
        let approved = counted.and_then(Step::approved);
        let is_by_review = counted.is_some_and(|run| run.agreements.is_empty()) && approved.is_some();
        let reviewed = (has_review && !is_by_review).then(|| Step::done(StepCode::Review, self.reviewed_by()));
        let upstream = self.withdrawn_upstream(workspace).map(|upstream| {
            let name = listed(&[situation.name(&upstream)]);
            let why = "The change was stopped there, so the merge of this commit starts no apply after it either.";
            Step::new(StepCode::Correct, format!("correct the change in {name}, or drop it.")).with_detail(why)
        });
        let merge = upstream.is_none().then(|| self.merge(forecast, run));
        let steps = reviewed.into_iter().chain(approved).chain(upstream).chain(open).chain(merge);
        Checklist::from_steps(steps.collect(), ChangeState::ReadyToMerge)
    }

    /// A workspace before this one in which a person has rejected or canceled the commit. The merge holds both back.
    fn withdrawn_upstream(&self, workspace: &WorkspaceId) -> Option<WorkspaceId> {
        let situation = self.situation;
        let is_withdrawn = |id: &WorkspaceId| situation.canceled_by(id).is_some() && situation.is_unapplied(id);
        // The order costs time in a wide pull request.
        if !situation.newest.keys().any(is_withdrawn) {
            return None;
        }
        situation.workspaces_before(workspace).into_iter().find(is_withdrawn)
    }

    /// Continues "the merge starts no apply" with the workspaces in which it does.
    pub(super) fn applies_elsewhere(&self) -> String {
        let situation = self.situation;
        let goes_on = |id: &&WorkspaceId| {
            situation.merge_effect(id) == MergeEffect::Proposes
                && situation.is_unapplied(id)
                && self.withdrawn_upstream(id).is_none()
        };
        let others: Vec<&WorkspaceId> =
            situation.newest.keys().filter(|id| *id != self.workspace).filter(goes_on).collect();
        if others.is_empty() {
            return String::new();
        }

        let is_ready = |id: &&WorkspaceId| {
            situation.survey.merge_forecasts.get(*id) == Some(&MergeForecast::Approved)
                && situation.obstacles(id).is_empty()
        };
        let verb = if others.iter().all(is_ready) { "still applies" } else { "can still apply" };
        let names = list_some(others.iter().map(|id| listed(&[situation.name(id)])), MAX_NAMED_WORKSPACES);
        format!(" there, but {verb} {names}")
    }

    fn reviewed_by(&self) -> String {
        let reviews = self.situation.survey.reviews.iter().flatten();
        let logins = reviews.flat_map(|state| &state.readiness.approved_by).map(|account| inert(&account.login));
        format!("reviewed by {}", list_some(logins, MAX_NAMED_PEOPLE))
    }

    fn merge(&self, forecast: Option<&MergeForecast>, run: Option<&Run>) -> Step {
        let Self { situation, workspace, .. } = *self;
        let (code, outlook) = self.outlook(forecast);

        let is_approved = forecast == Some(&MergeForecast::Approved);
        let counts =
            |person: &Person| !is_approved || run.is_some_and(|run| run.agreed().any(|name| name == person.as_str()));
        let expected = situation.survey.approvals.get(workspace).filter(|expected| expected.is_possible());
        let excluded =
            Vec::from_iter(expected.into_iter().flat_map(|expected| expected.must_not_merge(counts)).cloned());

        let needs_proposer = code != StepCode::MergeThenApply && !situation.survey.author_proposes.contains(workspace);
        let permission = if needs_proposer { " with the `propose` permission" } else { "" };
        let action = match excluded.as_slice() {
            [] if needs_proposer => format!("someone{permission} merges this pull request."),
            [] => "merge this pull request.".to_owned(),
            people => {
                let names = list_some(people.iter().map(Person::as_str), MAX_NAMED_PEOPLE);
                format!("someone{permission} other than {names} merges, because whoever merges cannot approve.")
            }
        };
        Step { excluded, ..Step::new(code, action).with_detail(outlook) }
    }

    /// What follows the merge.
    fn outlook(&self, forecast: Option<&MergeForecast>) -> (StepCode, String) {
        let Self { situation, workspace, .. } = *self;
        let applies = |text: &str| (StepCode::Merge, text.to_owned());
        let asks = |text: &str| (StepCode::MergeThenApprove, text.to_owned());
        if situation.merge_effect(workspace) == MergeEffect::NeedsCommand {
            return (
                StepCode::MergeThenApply,
                "The merge starts no apply: comment `/plangate apply` after it.".to_owned(),
            );
        }
        match forecast {
            Some(MergeForecast::Approved | MergeForecast::NeedsApproval { .. } | MergeForecast::OutOfDate { .. }) => {
                match situation.survey.frozen.contains(workspace) {
                    true => applies("The workspace is frozen, so the apply waits until an administrator lifts that."),
                    false => applies("The merge applies the plan."),
                }
            }
            Some(MergeForecast::MayBeAutoApproved { is_routine: true }) => {
                applies("The plan is routine, so expect the merge to auto-approve it.")
            }
            Some(MergeForecast::MayBeAutoApproved { is_routine: false }) => {
                asks("Only after the merge does the automated reviewer decide whether a person must approve.")
            }
            Some(MergeForecast::AsksAfterMerge(why)) => {
                asks(&format!("Expect to approve after the merge, because {why}."))
            }
            None if situation.facts.is_draft && situation.applies_on_merge(workspace) => {
                applies("The merge applies the approved plan.")
            }
            None if situation.needs_approver(workspace) => asks("The merge makes a new plan, which needs an approval."),
            None => asks("The merge makes a new plan, which needs an approval unless it is auto-approved."),
        }
    }
}
