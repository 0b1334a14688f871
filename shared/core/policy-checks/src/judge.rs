//! Judges a plan: the decision about it, and all that people need to read its findings.
//!
//! ```text
//! plan ── checks ── findings ─┬─ approvals, `forbid` ──────────────────── Outcome: only for a gate
//!                             └─ hidden and predicted values, names, cost ── Assessment
//! ```

use std::sync::Arc;

use plangate_findings::{Finding, FindingRecord, ForbidMatch, RuleWarnings};
use plangate_plan::document::{DocumentError, PlanDocument};
use plangate_policy::{Limits, Policy};
use plangate_redacted_plan::RedactedPlan;

use crate::cost::{self, CostEstimate};
use crate::evaluation::{Evaluated, Evaluation, Purpose};
use crate::index::IndexSupplement;
use crate::predictions::{EvaluatedPlan, PredictedPlan};
use crate::prices::Prices;
use crate::references::OutsideObject;
use crate::unset_values::ConfigurationGaps;
use crate::{Descriptions, GuardContext, HiddenValues, Outcome, RuleEngine};

/// A plan with its redacted form.
#[derive(Clone, Copy)]
pub struct ParsedPlan<'p> {
    pub document: &'p PlanDocument<'p>,
    pub redacted: &'p RedactedPlan,
}

/// What a review without an installation knows besides the plan and the policy.
#[derive(Debug, Clone, Default)]
pub struct OfflineContext {
    /// The account in which the plan acts.
    pub account: Option<String>,
    /// The price file, if there is one.
    pub prices: Option<Arc<Prices>>,
}

/// What people are told about a plan. It has no secret, and no decision of a run depends on it.
#[derive(Debug, Clone, Default)]
pub struct Assessment {
    /// All findings, also those that do not fit into the record of a run.
    pub findings: Vec<Finding>,
    /// Their sentences and severities, if the decision has needed them.
    pub descriptions: Descriptions,
    /// The entries of `forbid` that match, the gravest first.
    pub forbid: Vec<ForbidMatch>,
    /// The notes of custom rules.
    pub rule_warnings: RuleWarnings,
    /// The limits of the policy.
    pub limits: Option<Limits>,
    /// The size of the redacted plan.
    pub bytes: Option<u64>,
    /// The account in which the plan acts.
    pub account: Option<String>,
    /// What the plan leaves open about its configuration. That of a run has no gaps.
    pub gaps: Option<ConfigurationGaps>,
    /// What the values say that the redacted plan does not show.
    pub hidden: HiddenValues,
    /// What the checks say with the predicted and the hidden values.
    pub predicted: PredictedPlan,
    /// The unchanged resources, and what else gives findings their names.
    pub supplement: IndexSupplement,
    /// What the changes name outside their workspace.
    pub relies_on: Vec<OutsideObject>,
    /// `None` without a price file.
    pub cost: Option<CostEstimate>,
}

impl Assessment {
    /// Returns the findings as records, each with its whole address.
    pub fn records(&self) -> Vec<FindingRecord> {
        self.findings.iter().map(FindingRecord::with_whole_address).collect()
    }
}

/// Judges a plan for a gate.
pub fn judge(
    engine: &dyn RuleEngine,
    plan: Result<ParsedPlan<'_>, &DocumentError>,
    policy: &Policy,
    context: &GuardContext,
) -> (Outcome, Assessment) {
    let document = plan.map(|plan| plan.document);
    let shown = plan.ok().map(|plan| plan.redacted);
    assess(&Evaluation { purpose: Purpose::Gate, engine, document, shown, policy, context })
}

/// Judges a plan as [`judge`] does, without the findings that need an installation.
///
/// It returns no [`Outcome`], which is the only source of a run's record and of eligibility. So a run cannot pass by these rules.
pub fn judge_offline(
    engine: &dyn RuleEngine,
    plan: ParsedPlan<'_>,
    policy: &Policy,
    OfflineContext { account, prices }: OfflineContext,
) -> Assessment {
    let context = &GuardContext { account, prices, ..GuardContext::default() };
    let document = Ok(plan.document);
    let shown = Some(plan.redacted);
    let (_, assessment) = assess(&Evaluation { purpose: Purpose::Offline, engine, document, shown, policy, context });
    assessment
}

fn assess(evaluation: &Evaluation<'_>) -> (Outcome, Assessment) {
    let Evaluation { policy, context, .. } = *evaluation;
    let Evaluated { outcome, descriptions, hidden, credentials, relies_on, redactions } = evaluation.run();
    let mut assessment = Assessment {
        findings: outcome.findings().to_vec(),
        forbid: outcome.forbid().to_vec(),
        rule_warnings: outcome.rule_warnings().clone(),
        limits: Some(policy.limits()),
        account: context.account.clone(),
        hidden,
        relies_on,
        ..Assessment::default()
    };
    // Without the policy's redactions, nothing more may be read from the plan.
    let (Ok(document), Some(projection), Some(redactions)) = (evaluation.document, evaluation.shown, &redactions)
    else {
        return (outcome, assessment);
    };

    assessment.bytes = Some(projection.bytes().len() as u64);
    if !context.is_run {
        assessment.gaps = Some(ConfigurationGaps::new(document, projection));
    }
    assessment.predicted = PredictedPlan::new(EvaluatedPlan {
        document,
        projection,
        findings: outcome.findings(),
        credentials: &credentials,
        policy,
        redactions,
        context,
        gaps: assessment.gaps.as_ref(),
    });
    // Predicted values give other sentences.
    if assessment.predicted.expected.is_empty() {
        assessment.descriptions = descriptions;
    }
    assessment.supplement = IndexSupplement::new(document, projection, redactions);
    assessment.cost = context.prices.as_ref().map(|prices| cost::estimate(document, projection, redactions, prices));
    (outcome, assessment)
}
