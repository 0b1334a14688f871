//! What the comment and the status of an open pull request say about the plan that its merge is to apply.

use plangate_base::ids::{Person, WorkspaceId};
use plangate_control::access::person_may;
use plangate_control::documents::{find_workspace, readable_policy};
use plangate_control::table::rows::LockRow;
use plangate_records::config::grant::Action;
use plangate_records::config::reviewer::ReviewerBinding;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::review::reviewed_plan::Doubt;
use plangate_records::run::Run;
use plangate_records::run::lock::LockState;
use plangate_records::run::on_merge::{Outdated, ReviewGap};

use super::reviewed_plans::shown_plan;
use super::{ReconcileError, Surveyor, applied_commit};
use crate::situation::{MergeForecast, Situation};

const FIRST_APPLY: &str = "Expect to approve after the merge, because this is the workspace's first apply from the branch. \
    Later plans can be approved before their merge.";
const UNLESS: &str = "unless another change reaches the workspace first";

impl Surveyor<'_> {
    /// Says for each workspace of an open pull request whether its merge will apply the plan. `takes_decisions` is whether the
    /// installation lets people decide in pull requests.
    pub(crate) async fn foresee_merges(
        &mut self,
        situation: &mut Situation,
        takes_decisions: bool,
    ) -> Result<(), ReconcileError> {
        let is_concerned = |id: &&WorkspaceId| {
            situation.stage() == Stage::Open
                && situation.applies_on_merge(id)
                && situation.is_unapplied(id)
                && !situation.facts.is_draft
        };
        let mut forecasts = Vec::new();
        for run in situation.workspaces.keys().filter(is_concerned).filter_map(|id| situation.newest_run(id)) {
            if run.has_preview() && run.forbidden_by().is_none() {
                forecasts.push((run.workspace.clone(), self.foresee_merge(situation, run, takes_decisions).await?));
            }
        }

        for (workspace, (forecast, text)) in forecasts {
            situation.survey.merge_forecasts.insert(workspace.clone(), forecast);
            situation.survey.second_approval.insert(workspace, text);
        }
        Ok(())
    }

    async fn foresee_merge(
        &mut self,
        situation: &Situation,
        run: &Run,
        takes_decisions: bool,
    ) -> Result<(MergeForecast, String), ReconcileError> {
        if self.is_first_apply(situation, &run.workspace).await? {
            return Ok((MergeForecast::AsksAfterMerge, FIRST_APPLY.to_owned()));
        }
        if let Some(warning) = self.why_planned_again(situation, run).await? {
            return Ok((MergeForecast::AsksAfterMerge, warning));
        }
        if let Some(text) = approved(situation, run) {
            return Ok((MergeForecast::Approved, text));
        }

        let is_routine = run.verdicts.as_ref().is_some_and(|one| one.unchecked_total == 0);
        let may_be_automatic = may_be_auto_approved(situation, run, is_routine);
        if may_be_automatic && is_routine {
            let text = "This plan is routine, so expect the merge to auto-approve it.";
            return Ok((MergeForecast::MayBeAutoApproved, text.to_owned()));
        }
        let (forecast, how) = self.how_to_approve(situation, run, takes_decisions).await?;
        let text = format!("{}{}{how}", self.lost_approvals(run).await?, two_people(situation));
        Ok((if may_be_automatic { MergeForecast::MayBeAutoApproved } else { forecast }, text))
    }

    /// Says why an approval is needed again, if a second plan of the commit has ended the first one's.
    async fn lost_approvals(&self, run: &Run) -> Result<&'static str, ReconcileError> {
        let earlier = run.on_merge.as_ref().and_then(|on_merge| on_merge.earlier.as_ref());
        let earlier = self.run(earlier.map(|earlier| &earlier.run)).await?;
        if earlier.is_some_and(|earlier| earlier.approvals().next().is_some()) {
            return Ok("This plan has replaced an approved one, and no approval moves to another plan. ");
        }
        Ok("")
    }

    async fn how_to_approve(
        &mut self,
        situation: &Situation,
        run: &Run,
        takes_decisions: bool,
    ) -> Result<(MergeForecast, String), ReconcileError> {
        let approve = format!("Approve this plan now, and the merge applies it, {UNLESS}.");
        let not_by_review = |why: &str| {
            Ok((MergeForecast::NeedsApproval, format!("A review does not approve this plan{why} {approve}")))
        };
        if !takes_decisions || situation.workspaces.get(&run.workspace).is_none_or(|spec| !spec.trusts_reviews()) {
            return Ok((MergeForecast::NeedsApproval, approve));
        }
        if let Some(gap) = run.on_merge.as_ref().and_then(|on_merge| on_merge.review_gap) {
            return not_by_review(&format!(", because {}.", gap.clause()));
        }
        match shown_plan(situation, &run.workspace) {
            Ok((_, shown)) if shown.is_cut => return not_by_review(", because it is too long for this comment."),
            Ok(_) | Err(Doubt::NotShown) => {}
            Err(doubt) => return not_by_review(&format!(" until the next push.{}", doubt.meaning())),
        }

        let is_early = match self.reviewed_plan(situation, &run.workspace).await? {
            // The comment that is about to be written is the first to show the plan.
            Err(Doubt::NotShown) => situation.is_reviewed(),
            reviewed => reviewed.is_err_and(|doubt| doubt == Doubt::ReviewedEarlier),
        };
        let review =
            format!("An approver's review from now on approves this plan. The merge then applies it, {UNLESS}.");
        Ok(match is_early {
            true => (MergeForecast::ReviewedTooEarly, format!("The review came before this plan was shown. {review}")),
            false => (MergeForecast::NeedsApproval, review),
        })
    }

    /// Whether no recent apply names its commit. The merge then cannot check the commits before it, which is a finding.
    async fn is_first_apply(&self, situation: &Situation, workspace: &WorkspaceId) -> Result<bool, ReconcileError> {
        let history = situation.survey.histories.get(workspace);
        for id in history.iter().flat_map(|history| history.current.iter().chain(history.newest_first().take(10))) {
            if self.run(Some(id)).await?.is_some_and(|run| run.was_fully_applied() && applied_commit(&run).is_some()) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// The warning if the merge is already known not to apply the plan of `run`.
    async fn why_planned_again(&self, situation: &Situation, run: &Run) -> Result<Option<String>, ReconcileError> {
        const PLAN_AGAIN: &str = "To approve before the merge, comment `/plangate plan`.";
        const UPDATE_BRANCH: &str = "To approve before the merge, update the branch.";
        let workspace = &run.workspace;
        let overtaken_by = self.overtaking_apply(situation, run).await?;
        let is_busy = matches!(LockRow::load(self.store, workspace).await?.lock.lock, LockState::Held { .. });
        let outdated_settings = self.outdated_settings(run).await?;
        let (why, remedy) = match &run.on_merge {
            _ if situation.survey.outdated_previews.contains(workspace) => {
                ("the target branch has changed this workspace", UPDATE_BRANCH)
            }
            // The job has planned the files of an earlier merge too, so the branch may have nothing to update.
            _ if overtaken_by.as_ref().is_some_and(|apply| apply.proposed_at < run.proposed_at) => {
                (Outdated::OtherState.clause(), PLAN_AGAIN)
            }
            _ if overtaken_by.is_some() => (Outdated::OtherState.clause(), UPDATE_BRANCH),
            _ if is_busy => (
                "another change is on its way to this workspace",
                "To approve before the merge, wait for it, and then plan again.",
            ),
            None if run.options.is_partial() => ("this plan is partial", PLAN_AGAIN),
            None => ("the CI job asked for a plan-only run", PLAN_AGAIN),
            Some(one)
                if person_may(self.store, &one.uploaded_by, Action::ReportPush, workspace, situation.now).await? =>
            {
                let remedy = "Ask an administrator to run `plangate-install`, which gives each job its own role.";
                ("this job can also report pushes, so it may be the only one to upload the files", remedy)
            }
            Some(_) if run.outdated() == Some(Outdated::Expired) => ("this plan has expired", PLAN_AGAIN),
            Some(_) if !run.collects_approvals() => ("this run has ended", PLAN_AGAIN),
            Some(_) => match outdated_settings {
                Some(cause) => (cause.clause(), PLAN_AGAIN),
                None => return Ok(None),
            },
        };
        Ok(Some(format!("Expect a new plan and its own approval after the merge, because {why}. {remedy}")))
    }

    async fn outdated_settings(&self, run: &Run) -> Result<Option<Outdated>, ReconcileError> {
        // The settings in the situation are cached, and can be older than those of the plan.
        let spec = find_workspace(self.store, &run.workspace).await?;
        let (Some(pinned), Some(spec)) = (&run.pinned, spec) else { return Ok(None) };
        if pinned.spec != spec {
            return Ok(Some(Outdated::OtherSettings));
        }
        let policy = readable_policy(self.store, &spec.policy).await?;
        Ok(policy.is_some_and(|policy| policy.digest() != pinned.policy).then_some(Outdated::OtherPolicy))
    }
}

fn two_people(situation: &Situation) -> &'static str {
    if situation.survey.author.as_ref().is_some_and(|author| author.writes_on_request != Some(false)) {
        return "This bot writes what a person asks for, so two different people must approve. ";
    }
    ""
}

/// Who has approved the plan, if they are enough, and still have the permission.
fn approved(situation: &Situation, run: &Run) -> Option<String> {
    let approvers: Vec<&str> = run.agreed().collect();
    let has_approved = |person: &Person| approvers.contains(&person.as_str());
    let expected = situation.survey.approvals.get(&run.workspace);
    if !run.has_enough_approvals() || expected.is_some_and(|expected| !expected.suffice(has_approved)) {
        return None;
    }

    let needed = expected.into_iter().flat_map(|expected| expected.must_not_merge(has_approved));
    let merger = match needed.map(Person::as_str).collect::<Vec<_>>().as_slice() {
        [] => String::new(),
        names => format!(" An approval does not count for the person who merges, so {} must not.", listed(names)),
    };
    Some(format!("Approved by {}. The merge applies this plan, {UNLESS}.{merger}", listed(&approvers)))
}

/// Whether nothing that is known before the merge rules auto-approval out.
fn may_be_auto_approved(situation: &Situation, run: &Run, is_routine: bool) -> bool {
    let Some(spec) = situation.workspaces.get(&run.workspace) else { return false };
    // The verdicts are those of the rule sets. What a model or the team's own rules say is known only after the merge.
    let has_only_rule_sets = matches!(&spec.reviewer, ReviewerBinding::Rules { modules, .. } if modules.is_empty());
    let may_be_accepted = spec.reviewer.can_approve() && (is_routine || !has_only_rule_sets);
    let is_paused = run.on_merge.as_ref().is_some_and(|on_merge| on_merge.review_gap == Some(ReviewGap::Paused));
    let needs_people = run.approvers().is_some() || run.proposer.has_unknown_author() || is_paused;
    let is_eligible = run.guardrails.as_ref().is_some_and(|outcome| outcome.eligible);
    spec.approves_automatically() && is_eligible && may_be_accepted && !needs_people
}
