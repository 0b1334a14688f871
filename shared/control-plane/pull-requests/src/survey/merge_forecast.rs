//! Finds out what the merge of an open pull request would do with its plans, by asking the rules that decide after it.

use plangate_api::{ReportedResult, StepCode};
use plangate_base::display::capital;
use plangate_base::ids::{Person, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_control::access::person_may;
use plangate_control::conditions::forecast::{Staleness, finding_of_branch, staleness};
use plangate_control::table::reports::find_report;
use plangate_control::table::rows::LockRow;
use plangate_control::waiting::freeze_state::active_freeze;
use plangate_control::workspaces::branch_facts::{BranchFacts, BranchHead};
use plangate_control::{Error, StepContext};
use plangate_git_hosts::CallError;
use plangate_records::automated_review::reviewed_plan::Doubt;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;
use plangate_records::run::lock::LockState;
use plangate_records::run::on_merge::{Outdated, ReviewGap};
use plangate_records::settings::grant::Action;
use plangate_records::settings::reviewer::ReviewerBinding;

use super::history::Landing;
use super::reviewed_plans::{clause, shown_plan};
use super::{ReconcileError, Surveyor};
use crate::display::REPORT_SECONDS;
use crate::forecasts::{BranchForecast, MergeForecast};
use crate::situation::Situation;

/// The plans that the merge could apply.
fn plans_for_merge(situation: &Situation) -> impl Iterator<Item = &Run> {
    let is_concerned = |id: &&WorkspaceId| {
        situation.stage() == Stage::Open
            && situation.applies_on_merge(id)
            && situation.is_unapplied(id)
            && !situation.facts.is_draft
    };
    let runs = situation.workspaces.keys().filter(is_concerned).filter_map(|id| situation.newest_run(id));
    runs.filter(|run| run.has_preview() && run.forbidden_by().is_none())
}

impl Surveyor<'_> {
    /// Reads what the merge would bring into each workspace besides the pull request.
    pub(super) async fn foresee_branch(&mut self, situation: &mut Situation) -> Result<(), ReconcileError> {
        let waiting = plans_for_merge(situation).filter(|run| run.collects_approvals());
        let mut has_push = false;
        for workspace in Vec::from_iter(waiting.map(|run| run.workspace.clone())) {
            let Some(applies) = situation.survey.histories.get(&workspace) else { continue };
            if situation.other_target(&workspace).is_some() {
                continue;
            }
            let mut landings = self.included_landings(situation, &workspace, applies).await?;
            has_push |= landings.list.iter().any(|landing| landing.number().is_none());
            let commits = landings.list.iter().map(|landing| landing.commit.clone()).collect();
            landings.list = self.known_to_touch(landings.list, &workspace, situation.now).await?;
            let finding = finding_of_branch(BranchFacts {
                included: Box::pin(self.unapplied_changes(situation, &workspace, applies, &landings)).await?,
                is_complete: landings.is_complete,
                head: BranchHead::Unmerged,
                ..BranchFacts::default()
            });

            // Usually the workspace has all of the branch, and that must cost no further request.
            let earlier = match landings.list.iter().all(|landing| landing.has_no_changes) {
                true => self.unread_merges(situation, &workspace).await?,
                false => Box::pin(self.contents_of(situation, &workspace, applies, landings)).await?.earlier,
            };
            situation.survey.branch_forecasts.insert(workspace, BranchForecast { earlier, finding, commits });
        }

        // Auto-merge follows a review within seconds. If it has come since the pull request was read, the pull request's own merge
        // looks like somebody's push, and the review would stop counting.
        if has_push && self.forge.pull_request(self.id.number).await?.is_some_and(|facts| facts.merged_as.is_some()) {
            return Err(CallError::later("merged_meanwhile").into());
        }
        Ok(())
    }

    /// The landings that a comment can name. The merge counts all others too, and trusts no preview, so this only decides what is foretold.
    async fn known_to_touch(
        &self,
        landings: Vec<Landing>,
        workspace: &WorkspaceId,
        now: Timestamp,
    ) -> Result<Vec<Landing>, Error> {
        let mut previews = Vec::new();
        for landing in &landings {
            let mut report = None;
            if let Some(facts) = &landing.pull_request {
                report = find_report(self.store, &self.sibling(facts.number), &facts.head).await?;
            }
            let own = report.into_iter().flat_map(|report| report.workspaces).find(|one| one.workspace == *workspace);
            previews.push(own.map(|own| own.result != ReportedResult::Unaffected {}));
        }

        let all = || landings.iter().zip(&previews);
        let newest_reported = landings.iter().position(|landing| landing.reported_commit.is_some());
        let mut known = Vec::new();
        for (position, (landing, preview)) in all().enumerate() {
            let touches = match (&landing.reported_commit, preview) {
                (_, Some(true)) | (Some(_), None) => true,
                // The report of a merge queue's push is about all of its merges.
                (Some(push), Some(false)) => {
                    !all().any(|(other, its)| other.reported_commit.as_ref() == Some(push) && *its != Some(false))
                }
                (None, Some(false)) => false,
                // A push whose job was skipped affects every workspace, but only when no report is to be expected any more.
                (None, None) => match &landing.update {
                    Some(update) => update.at.is_none_or(|at| at.seconds_until(now) >= REPORT_SECONDS),
                    // The git host lists neither the oldest updates, nor at once the newest.
                    None => newest_reported.is_some_and(|reported| reported < position),
                },
            };
            if touches {
                known.push(landing.clone());
            }
        }
        Ok(known)
    }

    /// Says for each workspace of an open pull request whether its merge will apply the plan. `takes_decisions` is whether the
    /// installation lets people decide in pull requests.
    pub(crate) async fn foresee_merges(
        &mut self,
        context: &StepContext<'_>,
        situation: &mut Situation,
        takes_decisions: bool,
    ) -> Result<(), ReconcileError> {
        let (mut forecasts, mut frozen) = (Vec::new(), Vec::new());
        for run in plans_for_merge(situation) {
            let lock = LockRow::load(self.store, &run.workspace).await?;
            if active_freeze(self.store, &lock).await?.is_some() {
                frozen.push(run.workspace.clone());
            }
            let forecast = match Box::pin(self.why_planned_again(context, situation, run, &lock.lock.lock)).await? {
                Some(forecast) => forecast,
                None => self.foresee_decision(situation, run, takes_decisions).await?,
            };
            forecasts.push((run.workspace.clone(), forecast));
        }
        situation.survey.merge_forecasts.extend(forecasts);
        situation.survey.frozen.extend(frozen);
        Ok(())
    }

    async fn foresee_decision(
        &mut self,
        situation: &Situation,
        run: &Run,
        takes_decisions: bool,
    ) -> Result<MergeForecast, ReconcileError> {
        let branch = situation.survey.branch_forecasts.get(&run.workspace);
        if let Some(finding) = branch.and_then(|branch| branch.finding.clone()) {
            return Ok(MergeForecast::AsksAfterMerge(finding));
        }
        if is_approved(situation, run) {
            return Ok(MergeForecast::Approved);
        }

        let is_routine = run.verdicts.as_ref().is_some_and(|one| one.unchecked_total == 0);
        if may_be_auto_approved(situation, run, is_routine) {
            return Ok(MergeForecast::MayBeAutoApproved { is_routine });
        }
        // The run has not been told yet whom the other merges need.
        if !situation.earlier_merges(&run.workspace).is_empty() && run.expected_merges().is_none() {
            return Ok(MergeForecast::AsksAfterMerge(ReviewGap::OtherMerge.clause().to_owned()));
        }

        let (takes_review, uncounted) = self.effect_of_reviews(situation, run, takes_decisions).await?;
        // Where reviews usually approve, nobody should have to review first to learn which finding is the exception.
        let is_exception = run.review_gap() == Some(ReviewGap::OtherFinding)
            && takes_decisions
            && situation.workspaces.get(&run.workspace).is_some_and(|spec| spec.trusts_reviews());
        let uncounted = match uncounted {
            Some(why) if situation.is_reviewed() => {
                Some(format!("The review does not count as an approval, because {why}."))
            }
            Some(why) if is_exception => Some(format!("A review is not enough, because {why}.")),
            _ => None,
        };
        let why = self.lost_approvals(run).await?.or(uncounted);
        Ok(MergeForecast::NeedsApproval { takes_review, why })
    }

    /// Says why an approval is needed again, if a second plan of the commit has ended the first one's.
    async fn lost_approvals(&self, run: &Run) -> Result<Option<String>, ReconcileError> {
        let earlier = run.on_merge.as_ref().and_then(|on_merge| on_merge.earlier.as_ref());
        let earlier = self.run(earlier.map(|earlier| &earlier.run)).await?;
        let had_approvals = earlier.is_some_and(|earlier| earlier.approvals().next().is_some());
        Ok(had_approvals
            .then(|| "This plan has replaced an approved one, and no approval moves to another plan.".to_owned()))
    }

    /// Whether an approver's review from now on approves the plan, and why the present ones do not.
    async fn effect_of_reviews(
        &mut self,
        situation: &Situation,
        run: &Run,
        takes_decisions: bool,
    ) -> Result<(bool, Option<String>), ReconcileError> {
        let never = |why: &str| Ok((false, Some(why.to_owned())));
        if !takes_decisions || situation.workspaces.get(&run.workspace).is_none_or(|spec| !spec.trusts_reviews()) {
            return never("this workspace takes no review as one");
        }
        if let Some(gap) = run.review_gap_clause() {
            return never(&gap);
        }
        match shown_plan(situation, &run.workspace) {
            Ok((_, shown)) if shown.is_cut => return never("the plan is too long for this comment"),
            Ok(_) | Err(Doubt::NotShown) => {}
            Err(doubt) => return never(&clause(doubt)),
        }

        let why = match self.reviewed_plan(situation, &run.workspace).await? {
            // The comment that is about to be written can be the first to show the plan.
            Err(Doubt::NotShown | Doubt::ReviewedEarlier) => Some("it came before this plan was shown".to_owned()),
            Err(Doubt::NotReviewed) => None,
            Ok(_) if run.approvals().next().is_some() => None,
            Ok(_) | Err(_) => Some(clause(Doubt::NotAnApprover)),
        };
        Ok((true, why))
    }

    /// Whether the merge is already known not to apply the plan of `run` as it is approved.
    async fn why_planned_again(
        &self,
        context: &StepContext<'_>,
        situation: &Situation,
        run: &Run,
        lock: &LockState,
    ) -> Result<Option<MergeForecast>, ReconcileError> {
        let out_of_date =
            |remedy, why: &str| Ok(Some(MergeForecast::OutOfDate { remedy, why: format!("{}.", capital(why)) }));
        let afterwards = |why: &str| Ok(Some(MergeForecast::AsksAfterMerge(why.to_owned())));
        let workspace = &run.workspace;

        if let Some(apply) = self.overtaking_apply(situation, run).await? {
            // The job has planned the files of an earlier merge too, so the branch may have nothing to update.
            let is_planned =
                apply.proposed_at < run.proposed_at && !situation.survey.outdated_previews.contains(workspace);
            let remedy =
                if is_planned || !apply.is_from_forge() { StepCode::PlanAgain } else { StepCode::UpdateBranch };
            let by = if apply.is_from_forge() { apply.short_name() } else { "another run".to_owned() };
            return out_of_date(remedy, &format!("{by} has changed this workspace"));
        }
        if situation.survey.outdated_previews.contains(workspace) {
            let branch = listed(&[&situation.facts.target_branch]);
            return out_of_date(StepCode::UpdateBranch, &format!("{branch} has changed this workspace"));
        }
        match lock {
            LockState::Held { .. } => return afterwards("another change is on its way to this workspace"),
            LockState::Quarantined { .. } => return afterwards("the workspace is quarantined"),
            LockState::Free => {}
        }

        let Some(on_merge) = &run.on_merge else {
            return match run.is_from_forge() && run.options.is_default() {
                // The command would give the same again.
                true => afterwards("this plan was not made for the merge"),
                false => out_of_date(StepCode::PlanAgain, "this plan was not made for the merge"),
            };
        };
        if person_may(self.store, &on_merge.uploaded_by, Action::ReportPush, workspace, situation.now).await? {
            return afterwards("this job can also report pushes, until `plangate-install` gives each job its own role");
        }
        if run.outdated() == Some(Outdated::Expired) {
            return out_of_date(StepCode::PlanAgain, "this plan has expired");
        }
        if !run.collects_approvals() {
            return out_of_date(StepCode::PlanAgain, run.outdated().map_or("this run has ended", Outdated::clause));
        }
        match staleness(context, run).await? {
            Some(Staleness::Outdated(cause)) => out_of_date(StepCode::PlanAgain, cause.clause()),
            Some(Staleness::NewFinding) => out_of_date(StepCode::PlanAgain, "a finding has arisen since this plan"),
            None => Ok(None),
        }
    }
}

/// Whether those who have approved the plan are enough, and still have the permission.
fn is_approved(situation: &Situation, run: &Run) -> bool {
    let has_approved = |person: &Person| run.agreed().any(|name| name == person.as_str());
    let expected = situation.survey.approvals.get(&run.workspace);
    run.has_enough_approvals() && expected.is_none_or(|expected| expected.suffice(has_approved))
}

/// Whether nothing that is known before the merge rules auto-approval out.
fn may_be_auto_approved(situation: &Situation, run: &Run, is_routine: bool) -> bool {
    let Some(spec) = situation.workspaces.get(&run.workspace) else { return false };
    // The verdicts are those of the rule sets. What a model or the team's own rules say is known only after the merge.
    let has_only_rule_sets = matches!(&spec.reviewer, ReviewerBinding::Rules { modules, .. } if modules.is_empty());
    let may_be_accepted = spec.reviewer.can_approve() && (is_routine || !has_only_rule_sets);
    let is_paused = run.review_gap() == Some(ReviewGap::Paused);
    let needs_people = run.approvers().is_some() || run.proposer.has_unknown_author() || is_paused;
    let is_eligible = run.guardrails.as_ref().is_some_and(|outcome| outcome.eligible);
    spec.approves_automatically() && is_eligible && may_be_accepted && !needs_people
}
