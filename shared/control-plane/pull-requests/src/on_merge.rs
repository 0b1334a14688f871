//! Looks after the runs that only the merge can apply: ends those that no merge will, makes a rejection hold for its commit,
//! and keeps the authors and the reviews of the others up to date. `executor` proposes the merge itself.

use plangate_api::PullRequestCommit;
use plangate_base::digest::Digest;
use plangate_base::ids::{RequestId, RunId, WorkspaceId};
use plangate_control::access::is_pipeline;
use plangate_control::actions::on_merge::{record_authors, record_reviews, set_aside, start_fresh_run};
use plangate_control::actions::pull_request_runs::plan_for_merge;
use plangate_control::pull_requests::records::{Draft, LeasedPullRequest, keep};
use plangate_control::runs::unmerged;
use plangate_control::table::rows::RunRow;
use plangate_control::workspaces::stops::{WithdrawnChange, remember_withdrawn};
use plangate_control::{Error, StepContext};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::{Actor, Run};

use crate::situation::{Situation, is_planning};
use crate::survey::{ReconcileError, Surveyor};

pub(crate) struct UnmergedRunKeeper<'a, 'b> {
    pub(crate) context: &'a StepContext<'b>,
    /// The name of the exchange bucket.
    pub(crate) bucket: &'a str,
    /// Whether the installation lets people decide in pull requests.
    pub(crate) takes_decisions: bool,
    pub(crate) surveyor: &'a mut Surveyor<'b>,
    pub(crate) situation: &'a mut Situation,
    pub(crate) leased: &'a mut LeasedPullRequest,
}

impl UnmergedRunKeeper<'_, '_> {
    /// Needs the survey, and has to come before anything proposes or releases an apply.
    pub(crate) async fn update(&mut self) -> Result<(), ReconcileError> {
        Box::pin(self.end_unwanted()).await?;
        if self.situation.workspaces.values().any(|spec| spec.applies_on_merge()) {
            Box::pin(self.follow_draft()).await?;
        }
        for workspace in Vec::from_iter(self.situation.workspaces.keys().cloned()) {
            Box::pin(self.follow_people(&workspace)).await?;
        }
        Ok(())
    }

    fn listed(&self) -> Vec<Run> {
        self.situation.survey.unmerged.values().flatten().cloned().collect()
    }

    async fn end_unwanted(&mut self) -> Result<(), ReconcileError> {
        // A cancel of the commit ends its other runs, and ending those can reveal a rejection.
        let mut has_held = self.hold_withdrawals().await?;
        for run in self.listed().iter().filter(|run| run.collects_approvals()) {
            // Nobody is to be asked about a plan that can never be applied.
            let is_overtaken = self.situation.stage() == Stage::Open
                && self.surveyor.overtaking_apply(self.situation, run).await?.is_some();
            if let Some(cause) = self.why_unwanted(run).or(is_overtaken.then_some(Outdated::OtherState)) {
                self.situation.refresh(set_aside(self.context, &run.id, cause).await?);
            }
        }
        has_held |= self.hold_withdrawals().await?;
        if has_held || self.listed().iter().any(Run::has_merged_plan) {
            // Before the runs leave the list, or a crash would lose the cancel, or propose the merge a second time.
            keep(self.context.store, self.leased, self.context.now).await?;
        }

        for (workspace, runs) in &self.situation.survey.unmerged {
            let settled = Vec::from_iter(runs.iter().filter(|run| self.is_settled(run)).map(|run| run.id.clone()));
            if !settled.is_empty() {
                unmerged::remove(self.context.store, workspace, &self.leased.record.id, &settled, self.context.now)
                    .await?;
            }
        }
        Ok(())
    }

    /// Makes each rejection and cancel of a run hold for its commit, as `/plangate cancel` does. Returns whether there was a new one.
    async fn hold_withdrawals(&mut self) -> Result<bool, Error> {
        let mut has_held = false;
        for run in self.listed() {
            let (Some(by), Some(on_merge)) = (run.withdrawn_before_merge_by(), &run.on_merge) else { continue };
            let record = &mut self.leased.record;
            let Some(person) = by.person() else { continue };
            if record.cancels.by(&on_merge.commit, &run.workspace).is_some() {
                continue;
            }
            let rejected = run.rejected_by().map(|_| run.id.clone());
            if !record.cancels.hold(&on_merge.commit, by, [run.workspace.clone()].into(), rejected) {
                continue;
            }
            has_held = true;
            // A branch that builds on this one has the change too. A rejected run has recorded that itself.
            if run.rejected_by().is_none() {
                let change = WithdrawnChange::canceled(record.id.number, &run.id, person, self.context.now);
                remember_withdrawn(self.context, &run.workspace, &change).await?;
            }
        }
        self.situation.survey.cancels.clone_from(&self.leased.record.cancels);
        Ok(has_held)
    }

    /// Why no merge is going to apply a run that collects approvals.
    fn why_unwanted(&self, run: &Run) -> Option<Outdated> {
        let (situation, workspace) = (&*self.situation, &run.workspace);
        let newest = situation.newest_run(workspace);
        let is_last = situation.run_for_merge(workspace).is_some_and(|last| last.id == run.id);
        let is_wanted = match situation.stage() {
            _ if !situation.applies_on_merge(workspace) => return Some(Outdated::OtherSettings),
            Stage::Closed => false,
            Stage::Open if situation.facts.is_draft => return Some(Outdated::Draft),
            // A job reports its run a moment after proposing it, and only then does that replace the one before.
            Stage::Open if newest.is_some_and(|newest| newest.id == run.id) => true,
            // The new plan may turn out to be the same.
            Stage::Open if self.awaits_comparison(run) => true,
            Stage::Open => is_last && newest.is_none_or(|newest| newest.proposed_at < run.proposed_at),
            Stage::Merged => {
                let is_due = matches!(situation.outcome(workspace), Outcome::Expected | Outcome::NotPlanned(_));
                let may_be_proposed = is_due || situation.is_unapplied(workspace) || newest.is_some_and(is_planning);
                is_last
                    && may_be_proposed
                    && newest.is_none_or(Run::is_preview)
                    && !self.leased.record.proposed.contains(workspace)
            }
        };
        let is_void = situation.canceled_by(workspace).is_some() || situation.survey.mismatch.is_some();
        (!is_wanted || is_void).then_some(Outdated::Replaced)
    }

    /// Whether later runs of the same commit are still being planned, and each is going to be compared with the one before it.
    fn awaits_comparison(&self, run: &Run) -> bool {
        let later: Vec<&Run> =
            self.situation.runs_for_merge(&run.workspace).skip_while(|one| one.id != run.id).skip(1).collect();
        let is_compared = |one: &&Run| one.on_merge.as_ref().is_some_and(|on_merge| on_merge.earlier.is_some());
        !later.is_empty() && later.iter().all(|one| is_planning(one) && is_compared(one))
    }

    /// Whether nothing needs a run in the list any more. The last one tells the merge why it needs a fresh run.
    fn is_settled(&self, run: &Run) -> bool {
        let Some(on_merge) = &run.on_merge else { return true };
        if !run.awaits_merge() {
            return true;
        }
        if run.withdrawn_before_merge_by().is_some() {
            return self.leased.record.cancels.by(&on_merge.commit, &run.workspace).is_some();
        }
        run.status.is_terminal() && self.situation.run_for_merge(&run.workspace).is_none_or(|last| last.id != run.id)
    }

    /// Plans a commit for its merge when the pull request has left draft. GitLab starts no pipeline then, nor do most workflows.
    async fn follow_draft(&mut self) -> Result<(), ReconcileError> {
        let facts = &self.situation.facts;
        let record = &mut self.leased.record;
        record.draft.take_if(|draft| draft.commit != facts.head);
        if self.situation.stage() != Stage::Open || record.draft.is_none() && !facts.is_draft {
            return Ok(());
        }
        record.draft = Some(Draft { commit: facts.head.clone(), has_ended: !facts.is_draft });

        let commit = PullRequestCommit { pull_request: record.id.clone(), commit: facts.head.clone() };
        let is_of_draft = |run: &&Run| {
            let was_for_draft = run.on_merge.is_none() || run.outdated() == Some(Outdated::Draft);
            run.has_preview() && run.options.is_default() && was_for_draft
        };
        let workspaces = self.situation.workspaces.keys().filter(|id| self.situation.takes_plan_for_merge(id));
        let drafted = workspaces.filter_map(|id| self.situation.newest_run(id)).filter(is_of_draft);
        for (workspace, run) in Vec::from_iter(drafted.map(|run| (run.workspace.clone(), run.id.clone()))) {
            let plan = self.surveyor.plan_of_pipeline(self.situation, &workspace).await?;
            let Some(plan) = plan.filter(Run::is_preview) else { continue };
            if !is_pipeline(self.context.store, &plan.proposer).await? {
                continue;
            }
            let (actor, request) = (Actor::gate("pull-requests"), request_after_draft(&run)?);
            match Box::pin(plan_for_merge(self.context, self.bucket, &actor, &plan, commit.clone(), &request)).await {
                Ok(run) => self.add(run),
                // The merge then makes its own plan.
                Err(Error::Refused(refusal)) => {
                    tracing::warn!(%workspace, reason = %refusal.reason, "a draft was not planned again")
                }
                Err(error) => return Err(error.into()),
            }
        }
        Ok(())
    }

    /// Records the authors and the reviews in the run of a workspace, until its apply begins.
    async fn follow_people(&mut self, workspace: &WorkspaceId) -> Result<(), ReconcileError> {
        let proposed = self.situation.pending_apply(workspace);
        let collecting = self.situation.run_for_merge(workspace).filter(|run| run.collects_approvals());
        let Some(mut run) = proposed.or(collecting).cloned() else { return Ok(()) };
        if self.situation.stage() == Stage::Open && self.situation.newest.get(workspace) == Some(&run.id) {
            let authors = self.surveyor.own_people(&self.situation.facts).await?;
            run = record_authors(self.context, &run, &authors, self.situation.earlier_merges(workspace)).await?;
        }

        if run.on_merge.as_ref().is_some_and(|one| run.awaits_merge() || !one.reviews.is_empty()) {
            let is_trusted = self.situation.workspaces.get(workspace).is_some_and(|spec| spec.trusts_reviews());
            let reviews = match self.takes_decisions && is_trusted && run.review_gap().is_none() {
                true => Box::pin(self.surveyor.approving_reviews(self.situation, &run)).await?,
                false => Vec::new(),
            };
            run = Box::pin(record_reviews(self.context, &run, reviews)).await?;
        }

        let fresh: Option<RunId> = run.fresh_run().cloned();
        self.situation.refresh(run);
        if let Some(fresh) = fresh {
            self.add(RunRow::load(self.context.store, &fresh).await?.run);
        }
        let newest = self.situation.pending_apply(workspace);
        if let Some(run) = newest.filter(|run| run.pull_request().is_some_and(|source| source.outdated.is_some())) {
            start_fresh_run(self.context, run).await;
        }
        Ok(())
    }

    fn add(&mut self, run: Run) {
        self.leased.record.runs.insert(run.workspace.clone(), run.id.clone());
        self.situation.add(run);
    }
}

/// The id of the request that plans the draft's run `run` again. It is the same in each attempt.
fn request_after_draft(run: &RunId) -> Result<RequestId, Error> {
    let id = format!("ready-{}", Digest::of(run.as_str().as_bytes()).hex().get(..40).unwrap_or_default());
    id.parse().map_err(|_| Error::RecordInvalid { what: "a request", error: id })
}
