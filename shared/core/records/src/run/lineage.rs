//! Where a run comes from: by its provenance, or else by the claims in its purpose.

use plangate_base::digest::Digest;
use plangate_base::purpose::{CommitId, Message, PullRequestId};
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, Phase};
use plangate_findings::{Detail, FindingCode};
use plangate_plan::setup::RepositoryFiles;

use crate::run::lifecycle::Status;
use crate::run::merges::IncludedMerge;
use crate::run::provenance::{PullRequestSource, Renewal, RepeatedRun};
use crate::run::{Actor, EarlierRun, Run};
use crate::settings::backend::KeptBackend;

/// How long the forge's answer about an approved run counts, in seconds.
const VERIFIED_SECONDS: u32 = 120;

impl RepeatedRun {
    /// What a repetition records of `run`.
    pub fn of(run: &Run) -> Self {
        let by = run.rejected_by().and_then(Actor::person);
        let rejected_by = by.or_else(|| run.repeats()?.rejected_by.as_ref()).cloned();
        let since = run.first_proposed_at();
        Self { run: run.id.clone(), status: run.status, rejected_by, reviewed: false, outdated: None, since }
    }
}

impl Run {
    /// Returns the digest of the configuration, without the repository files that only programs can read.
    pub fn configuration_digest(&self) -> Digest {
        self.repository_files.and_then(RepositoryFiles::configuration).unwrap_or(self.bundle.digest)
    }

    /// Whether both runs have the same configuration and values. Until a run is planned, only its bundle tells.
    pub fn has_configuration_of(&self, other: &Self) -> bool {
        self.bundle.digest == other.bundle.digest || self.configuration_digest() == other.configuration_digest()
    }

    /// Whether it was planned against the state of another tool.
    pub fn is_beside(&self) -> bool {
        self.pinned.as_ref().is_some_and(|pinned| pinned.spec.beside.is_some())
    }

    /// The team's own backend, if the run's state is in it.
    pub fn kept_backend(&self) -> Option<&KeptBackend> {
        self.pinned.as_ref()?.spec.backend.as_ref()
    }

    /// Whether it is an ordinary plan-only run of a kept backend that no pull request has asked for. Only that can be a baseline.
    pub fn is_plain_preview(&self) -> bool {
        let is_asked_for = self.is_from_forge() || self.checked_run().is_some();
        self.kind == Kind::PlanOnly && self.options.is_default() && self.kept_backend().is_some() && !is_asked_for
    }

    /// The pull request that has proposed the run.
    pub fn pull_request(&self) -> Option<&PullRequestSource> {
        self.provenance.as_ref()?.pull_request.as_ref()
    }

    /// The same, to change it.
    pub fn pull_request_mut(&mut self) -> Option<&mut PullRequestSource> {
        self.provenance.as_mut()?.pull_request.as_mut()
    }

    /// Whether its pull request only shows the run, which applies the newest files of the workspace's own branch.
    pub fn is_side_run(&self) -> bool {
        self.pull_request().is_some_and(|source| source.is_side_run)
    }

    /// The pull request that has proposed the run, unless that is in another repository than the workspace.
    pub fn local_pull_request(&self) -> Option<&PullRequestId> {
        let source = self.pull_request()?;
        let rules = self.pinned.as_ref().and_then(|pinned| pinned.spec.pull_requests.as_ref());
        let is_local =
            !source.is_side_run || rules.is_some_and(|rules| rules.repository.is_same(&source.id.repository));
        is_local.then_some(&source.id)
    }

    /// Whether a command or the merge of a pull request has proposed the run. This also holds for records without a provenance.
    pub fn is_from_forge(&self) -> bool {
        // The subject of an OpenID Connect user can be a number too, but its issuer is a URL.
        let is_account = |(account, host): (&str, &str)| account.parse::<u64>().is_ok() && !host.contains("://");
        self.pull_request().is_some() || self.proposer.arn.split_once('@').is_some_and(is_account)
    }

    /// The pull request, by the forge or else by the proposer's claim.
    pub fn pull_request_id(&self) -> Option<PullRequestId> {
        // The removal of a state lock names where it was asked for, and has none of that pull request's change.
        if self.unlocks() {
            return None;
        }
        let claimed = || PullRequestId::of(self.purpose.as_ref()?.pull_request.as_ref()?);
        let planned_for = || Some(self.on_merge.as_ref()?.pull_request.clone());
        self.pull_request().map(|source| source.id.clone()).or_else(planned_for).or_else(claimed)
    }

    /// The commit, by the forge or else by the proposer's claim.
    pub fn commit(&self) -> Option<&CommitId> {
        self.pull_request().map(|source| &source.commit).or_else(|| self.purpose.as_ref()?.commit.as_ref())
    }

    /// The upstream runs that its plan is compared with, whether it had to wait for them or not.
    pub fn upstream_runs(&self) -> impl Iterator<Item = &EarlierRun> {
        self.after.iter().chain(self.pull_request().into_iter().flat_map(|source| &source.finished_upstream))
    }

    /// The run that this one repeats.
    pub fn repeats(&self) -> Option<&RepeatedRun> {
        self.provenance.as_ref()?.repeats.as_ref()
    }

    /// How the run renews an expired one.
    pub fn renewal(&self) -> Option<&Renewal> {
        self.provenance.as_ref()?.renewal.as_ref()
    }

    /// The same, to change it.
    pub fn renewal_mut(&mut self) -> Option<&mut Renewal> {
        self.provenance.as_mut()?.renewal.as_mut()
    }

    /// When the run, or the first one that it repeats, was proposed.
    pub fn first_proposed_at(&self) -> Timestamp {
        self.repeats().map_or(self.proposed_at, |first| first.since)
    }

    /// Whether the run only makes its bundle the current configuration.
    pub fn makes_current(&self) -> bool {
        self.provenance.as_ref().is_some_and(|provenance| provenance.makes_current)
    }

    /// Whether the run was proposed as a rollback.
    pub fn is_proposed_as_rollback(&self) -> bool {
        self.provenance.as_ref().is_some_and(|provenance| provenance.rollback)
    }

    /// The branch that has newer files than those which the run repeats.
    pub fn differing_branch(&self) -> Option<&str> {
        self.provenance.as_ref()?.differs_from.as_deref()
    }

    /// Whether the run was proposed or judged as a rollback.
    pub fn is_rollback(&self) -> bool {
        self.is_proposed_as_rollback()
            || self.findings().iter().any(|finding| finding.reason == FindingCode::Rollback.code())
    }

    /// Whether people can be told that the run is a rollback. Decisions use [`Self::is_rollback`], which includes the doubtful ones.
    pub fn is_known_rollback(&self) -> bool {
        self.is_rollback()
            && !self.findings().iter().any(|finding| matches!(finding.detail(), Some(Detail::MayUndo(_))))
    }

    /// The reason, if the run is urgent.
    pub fn urgent(&self) -> Option<&Message> {
        self.provenance.as_ref()?.urgent.as_ref()
    }

    /// The reason, if the run is urgent or renews an urgent one.
    pub fn fixes_urgently(&self) -> Option<&Message> {
        self.urgent().or_else(|| self.renewal()?.was_urgent.as_ref())
    }

    /// Whether the run cancels a holder of the lock that only waits.
    pub fn cancels_waiting(&self) -> bool {
        self.provenance.as_ref().is_some_and(|provenance| provenance.cancels_waiting)
    }

    /// Whether the run was canceled for an urgent one.
    pub fn has_made_way(&self) -> bool {
        self.cancel.as_ref().is_some_and(|cancel| cancel.by == Actor::queue())
    }

    /// Whether the run was canceled for newer files of its branch, which include its change.
    pub fn was_replaced(&self) -> bool {
        self.cancel.as_ref().is_some_and(|cancel| cancel.by == Actor::branch())
    }

    /// Whether the run has ended without success, although no person has stopped it.
    pub fn has_ended_unwanted(&self) -> bool {
        matches!(self.status, Status::Failed | Status::Expired) || self.has_made_way()
    }

    /// Whether the run was approved, and its apply then failed, was interrupted or could not start. An outdated plan only makes
    /// way for its fresh run.
    pub fn has_failed_after_approval(&self) -> bool {
        self.status == Status::Failed && self.decision.is_some() && self.fresh_run().is_none()
    }

    /// Whether the hours of applies hold for the run.
    pub fn keeps_hours(&self) -> bool {
        !self.is_preview() && self.urgent().is_none()
    }

    /// Whether the run was proposed to undo drift.
    pub fn undoes_drift(&self) -> bool {
        self.provenance.as_ref().is_some_and(|provenance| provenance.undoes_drift)
    }

    /// Whether the run was proposed as an exception from routine work, which is never approved automatically.
    pub fn is_exception(&self) -> bool {
        self.urgent().is_some()
            || self.is_proposed_as_rollback()
            || self.differing_branch().is_some()
            || self.undoes_drift()
            || self.is_side_run()
            || self.renewal().is_some()
            || !self.options.is_default()
            || self.has_skipped_refresh()
    }

    /// Whether the whole configuration of the run was applied, and a person who is not behind it has approved that.
    pub fn was_applied_with_second_person(&self) -> bool {
        let decisions = self.decision.iter().chain(self.agreements.iter().map(|one| &one.decision));
        let approvers = decisions.filter_map(|decision| decision.by.person());
        // Somebody without a principal could be any approver.
        let has_second_person = !self.proposer.unknown_person
            && match self.merges() {
                [] => approvers.clone().any(|one| !self.proposer.includes(one)),
                merges => merges.iter().all(|merge| approvers.clone().any(|one| !merge.people.contains(one))),
            };
        self.has_set_configuration() && has_second_person
    }

    /// Whether its plan is ordered and not recorded yet. A merged plan has the status `planning` a second time, without a task.
    pub const fn has_plan_task(&self) -> bool {
        self.plan_order.is_some() && self.plan.is_none()
    }

    /// Whether the run waits for ECS to accept the task of this phase.
    pub fn lacks_task(&self, phase: Phase) -> bool {
        let status = if phase == Phase::Plan { Status::Planning } else { Status::Applying };
        self.status == status && self.waits_for_capacity.is_some()
    }

    /// Whether the run is approved, and its forge has to be asked again before the apply.
    pub fn awaits_forge(&self, now: Timestamp) -> bool {
        self.status == Status::Approved && self.lacks_answer_of_forge(now)
    }

    /// Whether the run comes from a pull request, and its forge has not allowed the apply just now.
    pub fn lacks_answer_of_forge(&self, now: Timestamp) -> bool {
        let is_stale =
            |source: &PullRequestSource| source.verified_at.is_none_or(|at| at.plus_seconds(VERIFIED_SECONDS) < now);
        self.pull_request().is_some_and(is_stale)
    }

    /// What a team calls the run: `#42`, or its id.
    pub fn short_name(&self) -> String {
        match self.pull_request_id() {
            Some(id) if self.is_from_forge() => format!("#{}", id.number),
            _ => self.id.to_string(),
        }
    }

    /// The merges whose approvals are counted separately.
    pub fn merges(&self) -> &[IncludedMerge] {
        let expected = || self.expected_merges().map(|expected| &expected.counted);
        self.pull_request().map(|source| &source.merges).or_else(expected).map_or(&[], Vec::as_slice)
    }

    /// Whether the first approval may not be the decision.
    pub fn counts_approvals(&self) -> bool {
        !self.required_approvals.is_empty() || !self.merges().is_empty()
    }
}
