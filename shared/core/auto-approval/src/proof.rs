//! What authorizes an apply without a person.

use plangate_policy_checks::Eligible;
use plangate_records::automated_review::verdict::{Judgement, Verdict};
use plangate_records::run::{Actor, Choice, Run};

/// Proof that a run may be approved automatically: the guardrails found it eligible, the workspace allows automatic
/// approval (`R34`), and the reviewer approved.
#[derive(Debug, PartialEq, Eq)]
pub struct AutomaticApproval(());

impl AutomaticApproval {
    /// Returns the proof if all three conditions are met. The verdict can only withhold it, because no field of a
    /// verdict replaces one of the other two (`R37`, `R44`).
    pub fn of(_eligible: &Eligible, verdict: &Verdict, workspace_enabled: bool) -> Option<Self> {
        (workspace_enabled && verdict.decision() == Judgement::Approve).then_some(Self(()))
    }
}

/// Whether the record proves an automatic approval (`R34`-`R37`): the current rules found the run eligible, a reviewer
/// approved exactly this projection, and the workspace allowed automatic approval. The status `approved` alone proves
/// none of that, so every step that acts on an automatic approval checks this again.
#[must_use]
pub fn is_auto_approved(run: &Run) -> bool {
    let Some(decision) = &run.decision else { return false };
    let projection = run.projection.as_ref().map(|projection| projection.object.digest);
    let reviewed = run.review.as_ref().is_some_and(|review| {
        review.decision == Judgement::Approve && review.cause.is_none() && Some(review.projection) == projection
    });
    decision.by == Actor::Automatic
        && decision.choice == Choice::Approve
        && Some(decision.projection) == projection
        && reviewed
        && run.required_approvals.is_empty()
        && !run.proposer.has_unknown_author()
        && run.approvers().is_none()
        && !run.is_exception()
        && run.guardrails.as_ref().and_then(Eligible::recorded).is_some()
        && run.pinned.as_ref().is_some_and(|pinned| pinned.spec.approves_automatically())
}
