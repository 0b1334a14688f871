//! Everything that is known about a pull request during one reconciliation of it. What has to be done is computed from this alone.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{PullRequestReport, ReportedResult, ReportedWorkspace, RootModules, Standing, Step};
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_control::access::AccountOwner;
use plangate_control::pull_requests::cancels::HeldCancels;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::pull_requests::shown_plans::ShownPlans;
use plangate_control::runs::unmerged::UnmergedRuns;
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::branch_facts::BranchChange;
use plangate_control::workspaces::pauses::{PauseCause, WorkspacePause};
use plangate_git_hosts::{CallError, PullRequestFacts};
use plangate_records::failure::FailureReason;
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::merges::IncludedMerge;
use plangate_records::run::{Actor, Run};
use plangate_records::settings::pull_requests::{ApplyTime, PullRequestRules};
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::expected_approval::ExpectedApproval;
use crate::forecasts::{BranchForecast, MergeForecast};
use crate::newer_files::NewerFiles;
use crate::requirements::ReviewState;
use crate::side::Side;
use crate::targets::{ReportMismatch, has_new_target, is_for_other_target};

/// What is known.
#[derive(Debug, Clone)]
pub(crate) struct Situation {
    /// What the forge says.
    pub(crate) facts: PullRequestFacts,
    /// What the pipeline has reported about the newest commit.
    pub(crate) report: Option<PullRequestReport>,
    /// The workspaces whose documents name the repository.
    pub(crate) workspaces: BTreeMap<WorkspaceId, WorkspaceSpec>,
    /// The runs that the record and the report name.
    pub(crate) runs: BTreeMap<RunId, Run>,
    /// The newest run of each workspace.
    pub(crate) newest: BTreeMap<WorkspaceId, RunId>,
    /// The time.
    pub(crate) now: Timestamp,
    pub(crate) survey: Survey,
}

/// How the pull request relates to its workspaces and to people. Most of it is read only where an apply can follow.
#[derive(Debug, Clone, Default)]
pub(crate) struct Survey {
    pub(crate) histories: BTreeMap<WorkspaceId, ApplyHistory>,
    /// The failed applies of each workspace since its last successful one, oldest first.
    pub(crate) failed_applies: BTreeMap<WorkspaceId, Vec<Run>>,
    /// The paused workspaces among those that a merge affects.
    pub(crate) pauses: BTreeMap<WorkspaceId, WorkspacePause>,
    /// The runs whose apply has passed the point of no return.
    pub(crate) claimed: BTreeSet<RunId>,
    /// The cancels that the record holds.
    pub(crate) cancels: HeldCancels,
    /// The rejected runs that the record, a stop or a pause names for the newest commit.
    pub(crate) rejected: BTreeMap<WorkspaceId, Run>,
    /// Who has rejected the change that the merged plan which awaits approval may repeat.
    pub(crate) repeats_rejection: BTreeMap<WorkspaceId, String>,
    /// Why a report about the newest commit does not count.
    pub(crate) mismatch: Option<ReportMismatch>,
    /// The plans of the last commit before the merge.
    pub(crate) reviewed: BTreeMap<WorkspaceId, RunId>,
    /// The current runs whose commits contain the pull request.
    pub(crate) applied_with: BTreeMap<WorkspaceId, Run>,
    /// Where the current configuration is that of the pull request's newest commit.
    pub(crate) delivered: BTreeSet<WorkspaceId>,
    /// The runs that have applied something else after the pull request.
    pub(crate) undone_by: BTreeMap<WorkspaceId, Run>,
    /// Where a merge had no changes, and an earlier one was applied after its plan.
    pub(crate) overtaken: BTreeSet<WorkspaceId>,
    /// Where the target branch has a change that the uploaded files of the open pull request lack.
    pub(crate) outdated_previews: BTreeSet<WorkspaceId>,
    /// Where a plan has no changes or lacks outputs only so far, each with the names of the workspaces that change them.
    pub(crate) deferred: BTreeMap<WorkspaceId, String>,
    /// The runs for which those of the pull request wait.
    pub(crate) ahead: BTreeMap<WorkspaceId, Run>,
    /// Where the merge proposes its apply by itself, once other workspaces have had their turn.
    pub(crate) awaits_turn: BTreeSet<WorkspaceId>,
    /// The workspaces that are ahead of the branch, where the plan that awaits approval may undo that.
    pub(crate) undoing: BTreeMap<WorkspaceId, Standing>,
    /// The rejected or canceled merge that the plan which awaits approval may apply too.
    pub(crate) refused: BTreeMap<WorkspaceId, PullRequestId>,
    /// The name of a workspace whose new outputs that plan brings, although it lacks a later change to its files.
    pub(crate) behind_sources: BTreeMap<WorkspaceId, String>,
    /// The newest run that removes a state lock, where a run of the pull request has met one.
    pub(crate) removals: BTreeMap<WorkspaceId, Run>,
    /// Where the branch has changed the workspace since the merge. Only read where that matters.
    pub(crate) newer: BTreeMap<WorkspaceId, NewerFiles>,
    /// Where the merge is known to have the newest files.
    pub(crate) current: BTreeSet<WorkspaceId>,
    /// The other pull requests, such as `#42`, whose open applies have the files of this merge or newer ones.
    pub(crate) carried_by: BTreeMap<WorkspaceId, String>,
    /// Whether the report names another commit of the branch in place of the pull request's own.
    pub(crate) has_branch_files: bool,
    /// Where the runs of the pull request wait for the end of a quarantine.
    pub(crate) quarantined: BTreeSet<WorkspaceId>,
    /// Those in which a freeze holds the queued run back, or would hold the merge back.
    pub(crate) frozen: BTreeSet<WorkspaceId>,
    /// The later merges or commits that have taken the change back.
    pub(crate) reverted: BTreeMap<WorkspaceId, String>,
    /// Where a rejected merge needs nothing more and is not shown to be applied. No decision reads it.
    pub(crate) settled_rejections: BTreeMap<WorkspaceId, SettledRejection>,
    /// The workspaces that have gone on with a branch from which a force push has removed the merge.
    pub(crate) dropped: BTreeSet<WorkspaceId>,
    /// An earlier merge or push in the apply that too few people are allowed to approve.
    pub(crate) lacks_approvers: BTreeMap<WorkspaceId, IncludedMerge>,
    /// The merges for whose checks or plan an apply waits.
    pub(crate) awaited: BTreeMap<WorkspaceId, BranchChange>,
    /// The only person who could approve the pull request, if there is just one.
    pub(crate) last_approver: BTreeMap<WorkspaceId, Person>,
    /// The runs that can be renewed.
    pub(crate) renewable: BTreeSet<RunId>,
    pub(crate) default_branch: Option<String>,
    /// Reviews and checks, or why the forge never shows them.
    pub(crate) reviews: Option<Result<ReviewState, CallError>>,
    /// The reviews and checks that an open pull request misses where it has no changes, and that no other workspace asks for.
    pub(crate) missed_without_changes: BTreeMap<WorkspaceId, Vec<Step>>,
    /// Who could approve the apply in each workspace that lacks the change.
    pub(crate) approvals: BTreeMap<WorkspaceId, ExpectedApproval>,
    /// The person or bot who has opened the pull request, unless the account has no principal.
    pub(crate) author: Option<AccountOwner>,
    /// Where the author can propose the merge for a merger who cannot.
    pub(crate) author_proposes: BTreeSet<WorkspaceId>,
    /// Whether the pull request adds `plangate.yaml`, without which nothing is planned.
    pub(crate) adds_settings: bool,
    /// What the comment has shown to reviewers.
    pub(crate) shown_plans: Option<ShownPlans>,
    /// The runs that were proposed for a merge to apply them, oldest first.
    pub(crate) unmerged: UnmergedRuns,
    /// What the merge will bring besides the pull request, where it can apply the plan.
    pub(crate) branch_forecasts: BTreeMap<WorkspaceId, BranchForecast>,
    /// What the merge is expected to do with each plan, where it can apply that or reviews can count.
    pub(crate) merge_forecasts: BTreeMap<WorkspaceId, MergeForecast>,
    /// The workspaces that have a side run, or may get one.
    pub(crate) sides: BTreeMap<WorkspaceId, Side>,
    /// The merges that share the push of this one.
    pub(crate) batch: Option<MergeBatch>,
}

/// A rejected merge that needs nothing more.
#[derive(Debug, Clone)]
pub(crate) struct SettledRejection {
    pub(crate) run: Run,
    /// What has taken the change back, if it is shown that none of it was applied.
    pub(crate) reverted_by: Option<String>,
}

impl SettledRejection {
    /// What has become of the change, as a clause.
    pub(crate) fn remark(&self) -> String {
        let reverted = self.reverted_by.as_deref().and_then(|by| Outcome::Reverted(by).remark());
        reverted.unwrap_or_else(|| "a later apply may have made some or all of this change".to_owned())
    }
}

/// Several merges that share the report of one push.
#[derive(Debug, Clone, Default)]
pub(crate) struct MergeBatch {
    pub(crate) merges: BTreeSet<u64>,
    /// The one that has the newest commit. It proposes every workspace without an owner.
    pub(crate) last: u64,
    /// The workspaces that only one of them changes. Their files are exactly those of its reviewed plan.
    pub(crate) owners: BTreeMap<WorkspaceId, u64>,
}

/// Whether a run has not ended, and nobody has asked for its end.
pub(crate) fn is_open(run: &Run) -> bool {
    !run.status.is_terminal() && run.cancel.is_none()
}

/// Whether a preview has no result yet.
pub(crate) fn is_planning(run: &Run) -> bool {
    run.is_preview() && is_open(run) && !run.collects_approvals()
}

/// Whether an apply was proposed, and has not ended.
pub(crate) fn is_open_apply(run: &Run) -> bool {
    !run.is_preview() && is_open(run)
}

/// The runs that a report names.
pub(crate) fn reported_runs(report: Option<&PullRequestReport>) -> impl Iterator<Item = (&WorkspaceId, &RunId)> {
    let reported = report.into_iter().flat_map(|report| &report.workspaces);
    reported.filter_map(|one| match &one.result {
        ReportedResult::Planned { run } => Some((&one.workspace, run)),
        _ => None,
    })
}

impl Situation {
    /// Whether another tool applies the workspace.
    pub(crate) fn is_beside(&self, workspace: &WorkspaceId) -> bool {
        self.workspaces.get(workspace).is_some_and(|spec| spec.beside.is_some())
    }

    /// The root modules that the newest commit adds or removes. Those of a closed pull request need nothing.
    pub(crate) fn root_modules(&self) -> Option<&RootModules> {
        if self.stage() == Stage::Closed {
            return None;
        }
        self.report.as_ref().map(|report| &report.root_modules)
    }

    /// Whether the repository has a workspace that `plangate.yaml` can name so.
    pub(crate) fn has_workspace(&self, name: &str) -> bool {
        self.workspaces.iter().any(|(id, spec)| spec.name == name || id.as_str() == name)
    }

    /// Whether the newest commit deletes the directory of a workspace.
    pub(crate) fn removes(&self, workspace: &WorkspaceId) -> bool {
        let mut removed = self.root_modules().into_iter().flat_map(|roots| &roots.removed);
        self.workspaces.get(workspace).is_some_and(|spec| removed.any(|root| root.workspace == spec.name))
    }

    pub(crate) fn stage(&self) -> Stage {
        match (&self.facts.merged_as, self.facts.is_open) {
            (Some(_), _) => Stage::Merged,
            (None, true) => Stage::Open,
            (None, false) => Stage::Closed,
        }
    }

    /// Whether nothing may be planned, because the commits come from another repository. The merge makes them commits of this one.
    pub(crate) fn is_from_fork(&self) -> bool {
        self.facts.is_from_fork && self.facts.merged_as.is_none()
    }

    pub(crate) fn rules(&self, workspace: &WorkspaceId) -> Option<&PullRequestRules> {
        self.workspaces.get(workspace)?.pull_requests.as_ref()
    }

    /// Whether the pull request is open, and the workspace applies only after the merge.
    pub(crate) fn awaits_merge(&self, workspace: &WorkspaceId) -> bool {
        self.stage() == Stage::Open && self.rules(workspace).is_some_and(|rules| rules.apply != ApplyTime::BeforeMerge)
    }

    pub(crate) fn proposes_on_merge(&self, workspace: &WorkspaceId) -> bool {
        self.rules(workspace).is_some_and(PullRequestRules::proposes_on_merge)
    }

    /// Whether the merge applies the plan that the pull request shows.
    pub(crate) fn applies_on_merge(&self, workspace: &WorkspaceId) -> bool {
        self.workspaces.get(workspace).is_some_and(WorkspaceSpec::applies_on_merge)
    }

    /// Whether a plan that is made now can be applied by the merge.
    pub(crate) fn takes_plan_for_merge(&self, workspace: &WorkspaceId) -> bool {
        self.applies_on_merge(workspace)
            && self.stage() == Stage::Open
            && !self.facts.is_draft
            && self.canceled_by(workspace).is_none()
    }

    /// The runs of the pull request's last commit that were proposed for its merge, oldest first, whatever has become of them.
    /// One that only repeats an earlier run is none of them.
    pub(crate) fn runs_for_merge(&self, workspace: &WorkspaceId) -> impl DoubleEndedIterator<Item = &Run> {
        let is_of_head = |run: &&Run| run.on_merge.as_ref().is_some_and(|on_merge| on_merge.commit == self.facts.head);
        let listed = self.survey.unmerged.get(workspace).into_iter().flatten();
        listed.filter(is_of_head).filter(|run| run.kept_run().is_none())
    }

    /// The last of those.
    pub(crate) fn run_for_merge(&self, workspace: &WorkspaceId) -> Option<&Run> {
        self.runs_for_merge(workspace).next_back()
    }

    /// Takes the newer record of a run.
    pub(crate) fn refresh(&mut self, run: Run) {
        let mut listed = self.survey.unmerged.get_mut(&run.workspace).into_iter().flatten();
        if let Some(old) = listed.find(|old| old.id == run.id) {
            old.clone_from(&run);
        }
        self.runs.insert(run.id.clone(), run);
    }

    /// The commit whose bundles are applied. After a push with several merges, it is the last of them.
    pub(crate) fn commit(&self) -> &CommitId {
        self.report.as_ref().map_or(self.facts.newest_commit(), |report| &report.commit)
    }

    /// Whether that commit is on the target branch.
    pub(crate) const fn has_branch_files(&self) -> bool {
        self.facts.merged_as.is_some() || self.survey.has_branch_files
    }

    /// Whether that commit contains the pull request.
    pub(crate) const fn is_in_files(&self) -> bool {
        self.facts.merged_as.is_some() || !self.survey.has_branch_files
    }

    /// Whether the pull request takes what that commit has to an upstream workspace, too.
    pub(crate) fn will_apply(&self, upstream: &WorkspaceId) -> bool {
        self.is_in_files() && self.is_affected(upstream) && !(self.survey.has_branch_files && self.is_settled(upstream))
    }

    /// The pull request of this repository for which a workspace is reserved.
    pub(crate) fn holder(&self, workspace: &WorkspaceId) -> Option<&PullRequestId> {
        self.survey.histories.get(workspace)?.reserved_for(self.workspaces.get(workspace)?)
    }

    /// Whether that is this one.
    pub(crate) fn holds(&self, workspace: &WorkspaceId) -> bool {
        self.holder(workspace).is_some_and(|holder| holder.number == self.facts.number)
    }

    /// See [`WorkspaceSpec::enforces_reservation`].
    pub(crate) fn enforces_reservation(&self, workspace: &WorkspaceId) -> bool {
        self.workspaces.get(workspace).is_none_or(WorkspaceSpec::enforces_reservation)
    }

    /// Notes that a reservation has ended.
    pub(crate) fn release(&mut self, workspace: &WorkspaceId, id: &PullRequestId) {
        if let Some(history) = self.survey.histories.get_mut(workspace) {
            history.release(id);
        }
    }

    /// Whether an apply can follow: the plan has changes, or an earlier apply has not changed everything, or was undone. A partial
    /// run shows nothing about the rest.
    pub(crate) fn is_unapplied(&self, workspace: &WorkspaceId) -> bool {
        match self.outcome(workspace) {
            _ if self.is_beside(workspace) => false,
            Outcome::Run(run) if run.options.is_partial() => run.status.is_terminal(),
            // What a comment asks for besides the change neither brings the change nor takes it back.
            Outcome::Run(run) if !run.options.is_default() && !run.has_set_configuration() => {
                let is_retired = run.options.destroy && run.was_fully_applied() && self.stage() == Stage::Merged;
                run.status.is_terminal() && !is_retired && !self.survey.delivered.contains(workspace)
            }
            Outcome::Run(run) if run.is_preview() => {
                run.has_preview()
                    || run.status == Status::NoChanges
                        && (self.survey.overtaken.contains(workspace) || self.survey.deferred.contains_key(workspace))
            }
            Outcome::Run(run) => run.status.is_terminal() && !matches!(run.status, Status::Applied | Status::NoChanges),
            outcome => matches!(outcome, Outcome::Undone(_) | Outcome::Deferred(_)),
        }
    }

    /// Whether an apply is known to need a person: nothing is auto-approved, or the last attempt has found nobody.
    pub(crate) fn needs_approver(&self, workspace: &WorkspaceId) -> bool {
        let failure = self.newest_run(workspace).and_then(|run| run.failure.as_ref());
        failure.is_some_and(|failure| failure.reason == FailureReason::NoApprover)
            || self.workspaces.get(workspace).is_none_or(|spec| !spec.approves_automatically())
    }

    /// Whether the apply would fail, because too few people can approve the pull request.
    pub(crate) fn has_too_few_approvers(&self, workspace: &WorkspaceId) -> bool {
        let expected = self.survey.approvals.get(workspace);
        expected.is_some_and(|one| !one.is_possible() && (self.needs_approver(workspace) || one.needs_people()))
    }

    /// The cause by which the pause of a workspace says that the merge was rejected or canceled there.
    pub(crate) fn withdrawal_in_pause(&self, workspace: &WorkspaceId) -> Option<&PauseCause> {
        self.survey.pauses.get(workspace)?.withdrawal_of(self.facts.number)
    }

    /// Who has rejected or canceled the merge in a workspace before it had an apply there.
    pub(crate) fn withdrawn_by(&self, workspace: &WorkspaceId) -> Option<&str> {
        let cause = self.withdrawal_in_pause(workspace)?;
        let has_no_apply = self.newest_run(workspace).is_none_or(|run| run.is_preview() || run.was_replaced());
        (has_no_apply && self.is_unapplied(workspace)).then_some(&cause.by)
    }

    /// Who has rejected or canceled the last commit in a workspace, until its merge is withdrawn there.
    pub(crate) fn canceled_by(&self, workspace: &WorkspaceId) -> Option<&Actor> {
        self.survey.cancels.by(&self.facts.head, workspace)
    }

    /// The applicable run that has not begun its apply yet.
    pub(crate) fn pending_apply(&self, workspace: &WorkspaceId) -> Option<&Run> {
        self.newest_run(workspace).filter(|run| is_open_apply(run) && !self.has_begun(run))
    }

    /// Whether a runner is known to have the claim of `run`. Whatever stops another run asks for the claim itself.
    fn has_begun(&self, run: &Run) -> bool {
        self.survey.claimed.contains(&run.id)
    }

    /// What the pipeline has reported about a workspace.
    pub(crate) fn reported(&self, workspace: &WorkspaceId) -> Option<&ReportedWorkspace> {
        self.report.as_ref()?.workspaces.iter().find(|one| one.workspace == *workspace)
    }

    /// The newest run of a workspace.
    pub(crate) fn newest_run(&self, workspace: &WorkspaceId) -> Option<&Run> {
        self.runs.get(self.newest.get(workspace)?)
    }

    /// Makes a run the newest one of its workspace. The removal of a state lock stands beside that, and so does a side run.
    pub(crate) fn add(&mut self, run: Run) {
        if run.unlocks() {
            self.survey.removals.insert(run.workspace.clone(), run);
            return;
        }
        if !run.is_side_run() {
            self.newest.insert(run.workspace.clone(), run.id.clone());
        }
        self.refresh(run);
    }

    /// The open runs that a push, a new target, a merge or the end of the pull request has replaced, with the reason. None of their applies has begun.
    pub(crate) fn replaced(&self, record: &PullRequestRecord) -> BTreeMap<RunId, &'static str> {
        let recorded = record.runs.values().filter_map(|run| self.runs.get(run));
        let waits = |run: &&Run| is_open(run) && !self.has_begun(run);
        let named = |runs: Vec<&Run>, why| runs.into_iter().map(|run| (run.id.clone(), why)).collect();
        if self.stage() == Stage::Closed {
            let reported = reported_runs(self.report.as_ref()).filter_map(|(_, run)| self.runs.get(run));
            return named(recorded.chain(reported).filter(waits).collect(), "the pull request was closed");
        }
        if has_new_target(record, &self.facts)
            || recorded.clone().filter(waits).any(|run| is_for_other_target(run, &self.facts))
        {
            return named(recorded.filter(waits).collect(), "the pull request's target branch has changed");
        }
        if !self.has_new_commit(record) {
            return BTreeMap::new();
        }
        let replaced = recorded.filter(waits).filter(|run| !self.survives_merge(record, run));
        named(replaced.collect(), "the pull request has a newer commit")
    }

    /// Whether the newest commit is another one than at the last reconciliation.
    fn has_new_commit(&self, record: &PullRequestRecord) -> bool {
        record.newest.as_ref().is_some_and(|newest| newest.commit != *self.facts.newest_commit())
    }

    /// An apply that was proposed before the merge is still wanted after it, and so is a plan that was made for the merge.
    fn survives_merge(&self, record: &PullRequestRecord, run: &Run) -> bool {
        let was_head = record.newest.as_ref().is_some_and(|newest| newest.commit == self.facts.head);
        self.stage() == Stage::Merged && was_head && (!run.is_preview() || run.awaits_merge())
    }

    /// Determines the newest run of each workspace. The runs in [`Self::replaced`] have ended before.
    pub(crate) fn determine_newest(&mut self, record: &PullRequestRecord) {
        let is_new =
            (self.has_new_commit(record) || has_new_target(record, &self.facts)) && self.stage() != Stage::Closed;
        let recorded = record.runs.iter().filter_map(|(workspace, run)| Some((workspace, self.runs.get(run)?)));
        // A run that is being applied stays until its end, whatever commit it has.
        let is_outdated = |run: &Run| {
            let unmerged = run.pull_request().filter(|source| !source.merged);
            unmerged.is_some_and(|source| source.commit != self.facts.head || is_for_other_target(run, &self.facts))
        };
        // A plan that was made for the merge counts again when the merge has proposed it.
        let counts = |run: &Run| match run.awaits_merge() {
            true => !is_new,
            false => is_open(run) || !is_outdated(run) && (!is_new || self.survives_merge(record, run)),
        };
        let mut newest: BTreeMap<&WorkspaceId, &Run> = recorded.filter(|(_, run)| counts(run)).collect();
        newest.retain(|_, run| !run.is_preview() || self.survey.mismatch.is_none());
        // A fast-forward brings no new commit that would replace the previews.
        if self.facts.merged_as.as_ref() == Some(&self.facts.head) {
            let is_of_branch = |run: &Run| {
                self.reported_bundle(&run.workspace) == Some(run.bundle.digest) || self.later_commit_of(run).is_some()
            };
            newest.retain(|_, run| !run.is_preview() || run.is_from_forge() && is_of_branch(run));
        }
        for (workspace, run) in reported_runs(self.report.as_ref()) {
            let Some(run) = self.runs.get(run) else { continue };
            // Within a second, ids have no order. The recorded run is then the newer one, because a command follows the report.
            let is_newer = |known: &&Run| {
                // What was applied, and who approved it, says more than that nothing is left.
                let only_confirms = known.has_set_configuration() && !run.has_preview();
                known.proposed_at < run.proposed_at && !only_confirms && !is_open_apply(known)
            };
            if newest.get(workspace).is_none_or(is_newer) {
                newest.insert(workspace, run);
            }
        }
        self.newest = newest.into_iter().map(|(workspace, run)| (workspace.clone(), run.id.clone())).collect();
    }

    /// The result for a workspace.
    pub(crate) fn outcome(&self, workspace: &WorkspaceId) -> Outcome<'_> {
        let run = self.newest_run(workspace);
        // While a run may be applied, nothing else matters.
        if let Some(run) = run.filter(|run| is_open_apply(run)) {
            return Outcome::Run(run);
        }
        if let Some(other) = self.survey.undone_by.get(workspace) {
            return Outcome::Undone(other);
        }
        if let Some(run) = run.filter(|run| run.has_set_configuration() && self.stage() == Stage::Merged) {
            return Outcome::Run(run);
        }
        if let Some(by) = self.survey.reverted.get(workspace) {
            return Outcome::Reverted(by);
        }
        if let Some(other) = self.survey.applied_with.get(workspace) {
            return Outcome::AppliedWith(other);
        }
        match self.reported(workspace).map(|one| &one.result) {
            // What an earlier commit has applied has to be planned away.
            Some(ReportedResult::Unaffected {}) if self.holds(workspace) => Outcome::Expected,
            Some(ReportedResult::Unaffected {}) => Outcome::Unaffected,
            Some(ReportedResult::Waiting {}) => Outcome::Expected,
            Some(ReportedResult::Failed { message, .. }) => Outcome::NotPlanned(message),
            Some(ReportedResult::Planned { .. } | ReportedResult::Uploaded { .. }) => {
                match self.survey.deferred.get(workspace) {
                    Some(sources) if run.is_some_and(Run::lacks_outputs) => Outcome::Deferred(sources),
                    _ => run.map_or(Outcome::Expected, Outcome::Run),
                }
            }
            None if self.report.is_some() => Outcome::Unassigned,
            None => run.map_or(Outcome::Expected, Outcome::Run),
        }
    }

    /// Whether the newest commit affects a workspace.
    pub(crate) fn is_affected(&self, workspace: &WorkspaceId) -> bool {
        !matches!(self.outcome(workspace), Outcome::Unaffected | Outcome::Unassigned)
    }
}
