//! Where a run stands on its way from a pull request to the apply by its merge.

use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_findings::Reason;

use crate::run::lifecycle::Status;
use crate::run::on_merge::{Outdated, ReviewGap};
use crate::run::{Actor, Agreement, DecisionRecord, Run};

impl Run {
    /// Whether only a merge can apply the run, and none has proposed that. This stays true if it ends before.
    #[must_use]
    pub fn awaits_merge(&self) -> bool {
        self.on_merge.is_some() && self.pull_request().is_none()
    }

    /// Whether the run is plan-only or awaits a merge. Such a run has no lock, and its end says nothing about the workspace.
    #[must_use]
    pub fn is_preview(&self) -> bool {
        self.kind == Kind::PlanOnly || self.awaits_merge()
    }

    /// The kind of a run that repeats this one. That of a preview must not become an apply outside its pull request.
    #[must_use]
    pub fn kind_to_repeat(&self) -> Kind {
        if self.is_preview() { Kind::PlanOnly } else { Kind::Applicable }
    }

    /// Whether it is a preview with changes whose evaluation has finished.
    #[must_use]
    pub fn has_preview(&self) -> bool {
        match self.status {
            Status::Planned => self.is_preview(),
            Status::AwaitingApproval | Status::Rejected | Status::Canceled => {
                self.awaits_merge() && self.guardrails.is_some()
            }
            _ => false,
        }
    }

    /// Whether the run collects approvals for its merge now.
    #[must_use]
    pub fn collects_approvals(&self) -> bool {
        self.awaits_merge() && self.status == Status::AwaitingApproval
    }

    /// Whether nothing but its job says that the run is the plan of a pull request.
    #[must_use]
    pub fn is_only_claimed(&self) -> bool {
        self.awaits_merge() && self.on_merge.as_ref().is_some_and(|on_merge| !on_merge.confirmed)
    }

    /// Whether the run has collected all its approvals, and waits only for its merge.
    #[must_use]
    pub fn is_ready_for_merge(&self) -> bool {
        self.collects_approvals() && self.has_enough_approvals()
    }

    /// Whether a merge has proposed the run with the plan of its pull request.
    #[must_use]
    pub fn has_merged_plan(&self) -> bool {
        self.on_merge.is_some() && !self.awaits_merge()
    }

    /// Whether the run holds the lock of its workspace (`R3`).
    #[must_use]
    pub const fn holds_lock(&self) -> bool {
        self.fence > 0 && self.status.holds_lock()
    }

    /// Who has rejected or canceled the run before its merge. A job that gives up its own run withdraws nothing.
    #[must_use]
    pub fn withdrawn_before_merge_by(&self) -> Option<&Actor> {
        let uploader = &self.on_merge.as_ref().filter(|_| self.awaits_merge())?.uploaded_by;
        let by =
            self.decision.as_ref().map(|rejection| &rejection.by).or(self.cancel.as_ref().map(|cancel| &cancel.by));
        by.filter(|by| by.person().is_some_and(|person| person != uploader))
    }

    /// Why plangate has not applied the plan of a pull request.
    #[must_use]
    pub fn outdated(&self) -> Option<Outdated> {
        self.on_merge.as_ref()?.outdated
    }

    /// The fresh run that has taken the place of this outdated one.
    #[must_use]
    pub fn fresh_run(&self) -> Option<&RunId> {
        self.outdated().and(self.renewed_as.as_ref())
    }

    /// The approvals that have not decided the run, one for each person. Reviews are among them until the evaluation after the
    /// merge, which moves those that count to `agreements` and `decision`.
    pub fn approvals(&self) -> impl Iterator<Item = &Agreement> {
        let counted = self.on_merge.iter().filter(|one| one.review_gap.is_none() && one.evaluated_at.is_none());
        let is_only =
            |review: &&Agreement| self.agreements.iter().all(|one| one.decision.by.name() != review.decision.by.name());
        self.agreements.iter().chain(counted.flat_map(|one| &one.reviews).filter(is_only))
    }

    /// Whether approvals from before the merge have decided the run.
    #[must_use]
    pub fn has_collected_decision(&self) -> bool {
        let is_collected = |one: &DecisionRecord| one.by.person().is_some() && one.at <= self.proposed_at;
        self.has_merged_plan() && self.decision.as_ref().is_some_and(is_collected)
    }
}

impl ReviewGap {
    /// The gap of an evaluated run. Its record tells neither whether a change is redacted nor whether the workspace is paused.
    #[must_use]
    pub fn of(run: &Run, hides_changes: bool, is_paused: bool) -> Option<Self> {
        let may_be_critical = run.severities.map_or(run.findings_total() > 0, |severities| severities.critical > 0);
        let is_about_change = |reason: &str| Reason::of_code(reason).is_some_and(Reason::is_about_change);
        [
            (Self::Signed, run.approvers().is_some()),
            (Self::ManagesGate, run.pinned.as_ref().is_none_or(|pinned| pinned.spec.manages_gate)),
            (Self::Critical, may_be_critical),
            (Self::Redacted, hides_changes),
            (Self::Paused, is_paused),
            (Self::OtherFinding, !run.findings().iter().all(|finding| is_about_change(&finding.reason))),
            (Self::LateFinding, run.late_findings.is_some()),
        ]
        .into_iter()
        .find_map(|(gap, holds)| holds.then_some(gap))
    }
}
