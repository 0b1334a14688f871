//! Where a run stands on its way from a pull request to the apply by its merge.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_findings::{Detail, FindingCode, FindingRecord, Headline};

use crate::run::lifecycle::Status;
use crate::run::on_merge::{ExpectedMerges, MAX_UNCHECKED_AGE_SECONDS, Outdated, PlanComparison, ReviewGap};
use crate::run::{Actor, Agreement, DecisionRecord, Proposer, Run};

impl Run {
    /// Whether only a merge can apply the run, and none has proposed that. This stays true if it ends before.
    pub fn awaits_merge(&self) -> bool {
        self.on_merge.is_some() && self.pull_request().is_none()
    }

    /// Whether the run is plan-only or awaits a merge. Such a run has no lock, and its end says nothing about the workspace.
    pub fn is_preview(&self) -> bool {
        self.kind == Kind::PlanOnly || self.awaits_merge()
    }

    /// The kind of a run that repeats this one. That of a preview must not become an apply outside its pull request.
    pub fn kind_to_repeat(&self) -> Kind {
        if self.is_preview() { Kind::PlanOnly } else { Kind::Applicable }
    }

    /// Whether it is a preview with changes whose evaluation has finished.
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
    pub fn collects_approvals(&self) -> bool {
        self.awaits_merge() && self.status == Status::AwaitingApproval
    }

    /// Whether nothing but its job says that the run is the plan of a pull request.
    pub fn is_only_claimed(&self) -> bool {
        self.awaits_merge() && self.on_merge.as_ref().is_some_and(|on_merge| !on_merge.confirmed)
    }

    /// Whether the run has collected all its approvals, and waits only for its merge.
    pub fn is_ready_for_merge(&self) -> bool {
        self.collects_approvals() && self.has_enough_approvals()
    }

    /// What the merge is expected to apply besides the pull request, until it has happened.
    pub fn expected_merges(&self) -> Option<&ExpectedMerges> {
        if self.awaits_merge() { self.on_merge.as_ref()?.expected_merges.as_ref() } else { None }
    }

    /// Whether a merge has proposed the run with the plan of its pull request.
    pub fn has_merged_plan(&self) -> bool {
        self.on_merge.is_some() && !self.awaits_merge()
    }

    /// Whether the run holds the lock of its workspace (`R3`).
    pub const fn holds_lock(&self) -> bool {
        self.fence > 0 && self.status.holds_lock()
    }

    /// Who has rejected or canceled the run before its merge. A job that gives up its own run withdraws nothing.
    pub fn withdrawn_before_merge_by(&self) -> Option<&Actor> {
        if !self.awaits_merge() {
            return None;
        }
        let uploader = &self.on_merge.as_ref()?.uploaded_by;
        let by =
            self.decision.as_ref().map(|rejection| &rejection.by).or(self.cancel.as_ref().map(|cancel| &cancel.by));
        by.filter(|by| by.person().is_some_and(|person| person != uploader))
    }

    /// Why plangate has ended the run without applying its plan.
    pub fn outdated(&self) -> Option<Outdated> {
        match &self.on_merge {
            Some(on_merge) => on_merge.outdated,
            None if self.cancel.as_ref().is_some_and(|cancel| cancel.by == Actor::upgrade()) => {
                Some(Outdated::Upgraded)
            }
            // Besides an upgrade, only a check replaces such a run. People renew one that has expired or failed.
            None => (self.status == Status::Canceled && self.renewed_as.is_some()).then_some(Outdated::OtherChanges),
        }
    }

    /// The same as a clause that can follow "because". After a check, it says what has differed.
    pub fn why_outdated(&self) -> Option<&str> {
        let cause = self.outdated()?;
        let recorded = match &self.cancel {
            Some(cancel) if self.fresh_run().is_some() => cancel.reason.as_deref(),
            _ => None,
        };
        Some(recorded.unwrap_or(cause.clause()))
    }

    /// The earlier run of the same commit that stays in place of this one, because both have the same plan.
    pub fn kept_run(&self) -> Option<&RunId> {
        let earlier = self.on_merge.as_ref()?.earlier.as_ref()?;
        (earlier.comparison == Some(PlanComparison::Same)).then_some(&earlier.run)
    }

    /// Whether the plan is applied only after a check: it was made before its merge, or is too old. An urgent run does not wait for one.
    pub fn needs_check(&self, now: Timestamp) -> bool {
        let is_old =
            self.plan.as_ref().is_some_and(|one| one.received_at.seconds_until(now) > MAX_UNCHECKED_AGE_SECONDS);
        let has_changes = !self.unlocks() && !self.makes_current();
        (self.has_merged_plan() || is_old) && has_changes && self.urgent().is_none()
    }

    /// The newest check, while the run is approved and has not come as far as the state lock.
    pub fn pending_check(&self) -> Option<&RunId> {
        if self.status == Status::Approved && self.state_lock_wait().is_none() { self.recheck.as_ref() } else { None }
    }

    /// The approved run, if this one is the check before its apply.
    pub fn checked_run(&self) -> Option<&RunId> {
        let origin = self.derived_from.as_ref()?;
        if self.proposer == Proposer::apply_check() { Some(origin) } else { None }
    }

    /// The fresh run that has taken the place of this outdated one.
    pub fn fresh_run(&self) -> Option<&RunId> {
        self.outdated().and(self.renewed_as.as_ref())
    }

    /// Why no review counts as an approval of the run.
    pub fn review_gap(&self) -> Option<ReviewGap> {
        self.on_merge.as_ref()?.review_gap.or(self.expected_merges().map(|_| ReviewGap::OtherMerge))
    }

    /// The same as a clause that can follow "because". It names the finding that needs more than a review.
    pub fn review_gap_clause(&self) -> Option<String> {
        let gap = self.review_gap()?;
        let uncovered = self.findings().iter().filter(|finding| !is_covered_by_review(finding));
        // People see the other findings of a first apply under the headline of this one.
        let first = uncovered.min_by_key(|finding| finding.detail() != Some(Detail::UnknownStateOrigin));
        Some(match first.and_then(FindingRecord::to_real_finding) {
            Some(finding) if gap == ReviewGap::OtherFinding => {
                format!("only an approval covers this finding: {}", Headline::new(&finding).text)
            }
            _ => gap.clause().to_owned(),
        })
    }

    /// The approvals that have not decided the run, one for each person. Reviews are among them until the evaluation after the
    /// merge, which moves those that count to `agreements` and `decision`.
    pub fn approvals(&self) -> impl Iterator<Item = &Agreement> {
        let counted = self.on_merge.iter().filter(|one| self.review_gap().is_none() && one.evaluated_at.is_none());
        let is_only =
            |review: &&Agreement| self.agreements.iter().all(|one| one.decision.by.name() != review.decision.by.name());
        self.agreements.iter().chain(counted.flat_map(|one| &one.reviews).filter(is_only))
    }

    /// Whether approvals from before the merge have decided the run.
    pub fn has_collected_decision(&self) -> bool {
        let is_collected = |one: &DecisionRecord| one.by.person().is_some() && one.at <= self.proposed_at;
        self.has_merged_plan() && self.decision.as_ref().is_some_and(is_collected)
    }
}

fn is_covered_by_review(finding: &FindingRecord) -> bool {
    FindingCode::of_code(&finding.reason).is_some_and(FindingCode::is_about_change)
}

impl ReviewGap {
    /// The gap of an evaluated run. Its record tells neither whether its redacted plan can be read nor whether the workspace is paused.
    pub fn of(run: &Run, is_unreadable: bool, is_paused: bool) -> Option<Self> {
        let may_be_critical = run.severities.map_or(run.findings_total() > 0, |severities| severities.critical > 0);
        [
            (Self::Signed, run.approvers().is_some()),
            (Self::ManagesGate, run.pinned.as_ref().is_none_or(|pinned| pinned.spec.manages_gate)),
            (Self::Critical, may_be_critical),
            (Self::Redacted, is_unreadable),
            (Self::Paused, is_paused),
            (Self::OtherFinding, !run.findings().iter().all(is_covered_by_review)),
            (Self::LateFinding, run.late_findings.is_some()),
        ]
        .into_iter()
        .find_map(|(gap, holds)| holds.then_some(gap))
    }
}
