//! Where a run comes from: by its provenance, or else by the claims in its purpose.

use plangate_base::purpose::{CommitId, Message, PullRequestId};
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_guardrails::Reason;

use crate::run::Run;
use crate::run::lifecycle::Status;
use crate::run::provenance::{PullRequestSource, RepeatedRun};

/// How long the forge's answer about an approved run counts, in seconds.
const VERIFIED_SECONDS: u32 = 120;

impl RepeatedRun {
    /// What a repetition records of `run`.
    #[must_use]
    pub fn of(run: &Run) -> Self {
        let rejection = run.decision.as_ref().filter(|_| run.status == Status::Rejected);
        let by = rejection.and_then(|decision| decision.by.person());
        let rejected_by = by.or_else(|| run.repeats()?.rejected_by.as_ref()).cloned();
        Self { run: run.id.clone(), status: run.status, rejected_by, since: run.first_proposed_at() }
    }
}

impl Run {
    /// The pull request that has proposed the run.
    #[must_use]
    pub fn pull_request(&self) -> Option<&PullRequestSource> {
        self.provenance.as_ref()?.pull_request.as_ref()
    }

    /// The same, to change it.
    pub fn pull_request_mut(&mut self) -> Option<&mut PullRequestSource> {
        self.provenance.as_mut()?.pull_request.as_mut()
    }

    /// Whether an account of a forge has proposed the run. This also holds for records without a provenance.
    #[must_use]
    pub fn is_from_forge(&self) -> bool {
        self.proposer.arn.split_once('@').is_some_and(|(account, _)| account.parse::<u64>().is_ok())
    }

    /// The pull request, by the forge or else by the proposer's claim.
    #[must_use]
    pub fn pull_request_id(&self) -> Option<PullRequestId> {
        let claimed = || PullRequestId::of(self.purpose.as_ref()?.pull_request.as_ref()?);
        self.pull_request().map(|source| source.id.clone()).or_else(claimed)
    }

    /// The commit, by the forge or else by the proposer's claim.
    #[must_use]
    pub fn commit(&self) -> Option<&CommitId> {
        self.pull_request().map(|source| &source.commit).or_else(|| self.purpose.as_ref()?.commit.as_ref())
    }

    /// The run that this one repeats.
    #[must_use]
    pub fn repeats(&self) -> Option<&RepeatedRun> {
        self.provenance.as_ref()?.repeats.as_ref()
    }

    /// When the run, or the first one that it repeats, was proposed.
    #[must_use]
    pub fn first_proposed_at(&self) -> Timestamp {
        self.repeats().map_or(self.proposed_at, |first| first.since)
    }

    /// Whether the run only makes its bundle the current configuration.
    #[must_use]
    pub fn makes_current(&self) -> bool {
        self.provenance.as_ref().is_some_and(|provenance| provenance.makes_current)
    }

    /// Whether the run was proposed or judged as a rollback.
    #[must_use]
    pub fn is_rollback(&self) -> bool {
        self.provenance.as_ref().is_some_and(|provenance| provenance.rollback)
            || self.findings().iter().any(|finding| finding.reason == Reason::Rollback.code())
    }

    /// The reason, if the run is urgent.
    #[must_use]
    pub fn urgent(&self) -> Option<&Message> {
        self.provenance.as_ref()?.urgent.as_ref()
    }

    /// Whether the hours of applies hold for the run.
    #[must_use]
    pub fn keeps_hours(&self) -> bool {
        self.kind == Kind::Applicable && self.urgent().is_none()
    }

    /// Whether the run was proposed to undo drift.
    #[must_use]
    pub fn undoes_drift(&self) -> bool {
        self.provenance.as_ref().is_some_and(|provenance| provenance.undoes_drift)
    }

    /// Whether the run was proposed as an exception from routine work, which is never approved automatically.
    #[must_use]
    pub fn is_exception(&self) -> bool {
        self.provenance.as_ref().is_some_and(|one| one.urgent.is_some() || one.rollback || one.undoes_drift)
    }

    /// Whether the run is approved, and its forge has to be asked again before the apply.
    #[must_use]
    pub fn awaits_forge(&self, now: Timestamp) -> bool {
        let is_stale =
            |source: &PullRequestSource| source.verified_at.is_none_or(|at| at.plus_seconds(VERIFIED_SECONDS) < now);
        self.status == Status::Approved && self.pull_request().is_some_and(is_stale)
    }

    /// What a team calls the run: `#42`, or its id.
    #[must_use]
    pub fn short_name(&self) -> String {
        let id = self.pull_request_id().filter(|_| self.is_from_forge());
        id.map_or_else(|| self.id.to_string(), |id| format!("#{}", id.number))
    }
}
