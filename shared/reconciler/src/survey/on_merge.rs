//! Where the merge applies the plan: which reviews approve it, and what the comment says is still needed.

use std::collections::BTreeSet;

use plangate_base::ids::{Person, WorkspaceId};
use plangate_control::access::person_may;
use plangate_control::pull_requests::shown_plans::ShownPlan;
use plangate_control::table::rows::LockRow;
use plangate_records::config::grant::Action;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::review::reviewed_plan::Doubt;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::{Actor, Choice, DecisionRecord, Run, Surface};

use super::reviewed_plans::shown_plan;
use super::{ReconcileError, Surveyor, applied_commit};
use crate::situation::Situation;

const FIRST_APPLY: &str = "Expect to approve after the merge, because this is the workspace's first apply from the branch. \
    Later plans can be approved before their merge.";

impl Surveyor<'_> {
    /// Lets reviews count from when the comment shows `run`. If that differs from the plan before it, none does: the commit is the
    /// same, so nothing tells which of the two a reviewer has read.
    pub(super) async fn note_plan_for_merge(&self, shown: &mut ShownPlan, run: &Run) -> Result<(), ReconcileError> {
        if !run.has_preview() && run.status != Status::NoChanges {
            return Ok(());
        }
        let changes = |run: &Run| run.projection.as_ref().map(|projection| projection.object.digest);
        let shows_it = |before: &Run| {
            changes(before) == changes(run) && run.findings().iter().all(|one| before.findings().contains(one))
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

    /// Says for each workspace of an open pull request whether its merge will apply the plan. `takes_decisions` is whether the
    /// installation lets people decide in pull requests.
    pub(crate) async fn foresee_merges(
        &self,
        situation: &mut Situation,
        takes_decisions: bool,
    ) -> Result<(), ReconcileError> {
        let is_concerned = |id: &&WorkspaceId| {
            situation.stage() == Stage::Open
                && situation.applies_on_merge(id)
                && situation.is_unapplied(id)
                && !situation.facts.is_draft
        };
        let (mut forecasts, mut asking) = (Vec::new(), BTreeSet::new());
        for run in situation.workspaces.keys().filter(is_concerned).filter_map(|id| situation.newest_run(id)) {
            if run.has_preview() && run.forbidden_by().is_none() {
                let warning = match self.is_first_apply(situation, &run.workspace).await? {
                    true => Some(FIRST_APPLY.to_owned()),
                    false => self.why_planned_again(situation, run).await?,
                };
                asking.extend(warning.as_ref().map(|_| run.workspace.clone()));
                let text = warning.unwrap_or_else(|| needed_approval(situation, run, takes_decisions));
                forecasts.push((run.workspace.clone(), text));
            }
        }
        situation.survey.second_approval.extend(forecasts);
        situation.survey.asks_after_merge = asking;
        Ok(())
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
            Some(_) => return Ok(None),
        };
        Ok(Some(format!("Expect a new plan and its own approval after the merge, because {why}. {remedy}")))
    }
}

/// What the plan of `run` still needs, so that the merge applies it without asking anybody.
fn needed_approval(situation: &Situation, run: &Run, takes_decisions: bool) -> String {
    const UNLESS: &str = "unless another change reaches the workspace first";
    let spec = situation.workspaces.get(&run.workspace);
    if run.has_enough_approvals() {
        let approvers = Vec::from_iter(run.agreed());
        let expected = situation.survey.approvals.get(&run.workspace);
        let needed = expected.map(|one| one.must_not_merge(|person| approvers.contains(&person.as_str())));
        let merger = match Vec::from_iter(needed.into_iter().flatten().map(Person::as_str)).as_slice() {
            [] => String::new(),
            names => format!(" An approval does not count for the person who merges, so {} must not.", listed(names)),
        };
        return format!("Approved by {}. The merge applies this plan, {UNLESS}.{merger}", listed(&approvers));
    }
    let is_routine = run.findings_total() == 0 && run.verdicts.as_ref().is_some_and(|one| one.unchecked_total == 0);
    if is_routine && run.approvers().is_none() && spec.is_some_and(|spec| spec.approves_automatically()) {
        return "This plan is routine, so expect the merge to auto-approve it.".to_owned();
    }

    let approve = format!("Approve this plan now, and the merge applies it, {UNLESS}.");
    if !takes_decisions || spec.is_none_or(|spec| !spec.trusts_reviews()) {
        return approve;
    }
    if let Some(gap) = run.on_merge.as_ref().and_then(|on_merge| on_merge.review_gap) {
        return format!("A review does not approve this plan, because {}. {approve}", gap.clause());
    }
    match shown_plan(situation, &run.workspace) {
        Ok((_, shown)) if shown.is_cut => {
            format!("A review does not approve this plan, because it is too long for this comment. {approve}")
        }
        Ok(_) | Err(Doubt::NotShown) => {
            format!("An approver's review from now on approves this plan. The merge then applies it, {UNLESS}.")
        }
        Err(doubt) => format!("A review does not approve this plan until the next push.{} {approve}", doubt.meaning()),
    }
}
