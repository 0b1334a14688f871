//! Shadow mode: the reviewer examines eligible runs while people decide on them, and its verdicts have no effect.
//!
//! Nobody sees a verdict before the decision. An approver who had read it would often follow it, and the comparison would then say
//! little about the reviewer.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::schema;
use plangate_base::time::Timestamp;
use plangate_plan::canonical;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::automated_review::verdict::Judgement;
use crate::automated_review::{Cause, ReviewRecord};
use crate::run::lifecycle::Status;
use crate::run::{Actor, Choice, DecisionRecord, Run};
use crate::settings::workspace::WorkspaceSpec;

/// A review in shadow mode.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShadowReview {
    /// The run.
    pub run: RunId,
    /// The digest of the workspace's reviewer and its instructions. Verdicts of different reviewers are not mixed.
    pub reviewer: Digest,
    /// The review, without the findings.
    pub review: ReviewRecord,
}

impl ShadowReview {
    /// The record of a review of `run`.
    pub fn new(run: RunId, spec: &WorkspaceSpec, mut review: ReviewRecord) -> Self {
        // The reasoning explains a verdict, and a hundred reviews are read at once.
        review.findings.clear();
        Self { run, reviewer: reviewer_digest(spec), review }
    }
}

/// Identifies the reviewer of a workspace with its instructions.
fn reviewer_digest(spec: &WorkspaceSpec) -> Digest {
    // This cannot fail, because both contain texts and whole numbers only.
    Digest::of(&canonical::to_bytes(&(&spec.reviewer, &spec.review_policy)).unwrap_or_default())
}

/// How often the automated reviewer and the approvers agreed in shadow mode.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ShadowReviews")]
pub struct ShadowComparison {
    /// The number of runs that have both a verdict and a person's decision.
    #[schemars(with = "schema::Count")]
    pub compared: u64,
    /// The number of compared runs that both approved, or that the automated reviewer escalated and a person rejected.
    #[schemars(with = "schema::Count")]
    pub agreed: u64,
    /// The runs on which they disagreed. Runs that a person rejected come first, then the newest.
    #[serde(default)]
    pub differences: Vec<Difference>,
    /// The number of reviews without a verdict, because the automated reviewer failed.
    #[schemars(with = "schema::Count")]
    pub without_verdict: u64,
    /// Why the latest such review has no verdict.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub last_cause: Option<Cause>,
    /// The time of the oldest review that was compared.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub since: Option<Timestamp>,
}

/// A run on which the automated reviewer and a person did not agree.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Difference {
    /// The run.
    pub run: RunId,
    /// The verdict.
    pub verdict: Judgement,
    /// The automated reviewer's reasons, escaped.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reasoning: Option<String>,
    /// The decision.
    pub decision: Choice,
    /// The person who decided.
    pub by: String,
    /// The person's reason.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reason: Option<String>,
    /// The time of the decision.
    pub at: Timestamp,
}

impl ShadowComparison {
    /// Compares reviews, newest first, with the decisions on their runs. Only reviews by the reviewer of `spec` count.
    ///
    /// A run counts if a person decided on exactly the projection that was reviewed. Runs that expired or were canceled have no
    /// decision, or one that was withdrawn. A verdict after the decision counts too: neither side knew the other.
    pub fn of(spec: &WorkspaceSpec, reviews: &[ShadowReview], runs: &[Run]) -> Self {
        let reviewer = reviewer_digest(spec);
        let runs: BTreeMap<&RunId, &Run> = runs.iter().map(|run| (&run.id, run)).collect();
        let mut found = Self::default();
        for ShadowReview { run, review, .. } in reviews.iter().filter(|review| review.reviewer == reviewer) {
            if review.cause.is_some_and(|cause| cause != Cause::Escalated) {
                found.without_verdict += 1;
                found.last_cause = found.last_cause.or(review.cause);
                continue;
            }
            let Some(decision) = runs.get(run).and_then(|run| persons_decision(run, review)) else { continue };
            found.since = Some(review.at);
            found.compared += 1;
            if (review.decision == Judgement::Approve) == (decision.choice == Choice::Approve) {
                found.agreed += 1;
                continue;
            }
            found.differences.push(Difference {
                run: run.clone(),
                verdict: review.decision,
                reasoning: review.reasoning.clone(),
                decision: decision.choice,
                by: decision.by.name().to_owned(),
                reason: decision.reason.clone(),
                at: decision.at,
            });
        }
        found.differences.sort_by_key(|difference| difference.decision == Choice::Approve);
        found
    }
}

/// The decision of a person on the projection that was reviewed, unless it was withdrawn.
fn persons_decision<'r>(run: &'r Run, review: &ReviewRecord) -> Option<&'r DecisionRecord> {
    let decision = run.decision.as_ref()?;
    let counts =
        decision.by != Actor::Automatic && run.status != Status::Canceled && decision.projection == review.projection;
    counts.then_some(decision)
}
