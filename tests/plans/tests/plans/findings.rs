//! What the guardrails say about single changes. Each case that passes stands beside a similar one that must not.

mod containers;
mod grades;
mod harm;
mod objects;
#[path = "../../../../shared/core/policy-checks/tests/policy_checks/findings/plans.rs"]
mod plans;
mod redacted_policies;
mod references;
mod unreviewable;
mod unset;

use plangate_overview::{Finding, Judged, explain_all};
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{Assessment, GuardContext, Outcome, PolicyChecks};
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use serde_json::{Value, json};

use plans::*;

struct Judgement {
    outcome: Outcome,
    /// Reason, address and path.
    findings: Vec<String>,
    /// What people read.
    texts: Vec<String>,
    projection: Value,
}

/// The sentences, the grades, and after `, in ` the resources.
fn as_text(finding: &Finding) -> String {
    let sentences =
        Vec::from_iter([&finding.headline].into_iter().chain(&finding.details).chain(&finding.remedy).cloned())
            .join(". ");
    let grades = Vec::from_iter(finding.grades.iter().map(|grade| grade.code())).join(", ");
    let grades = if grades.is_empty() { grades } else { format!(" ({grades})") };
    format!("{sentences}{grades}, in {}", finding.resources.join(", "))
}

fn judge(plan: &Value) -> Judgement {
    judge_by(plan, json!({}), GuardContext::default())
}

fn judge_by(plan: &Value, mut policy: Value, context: GuardContext) -> Judgement {
    policy["schema"] = "plangate.policy.v1".into();
    let policy = Policy::parse_untrusted(policy.to_string().as_bytes()).unwrap();
    let text = plan.to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &policy.withhold().unwrap());
    let context = GuardContext { account: Some(ACCOUNT.to_owned()), ..context };
    let outcome = PolicyChecks::evaluate(Ok(&document), Some(&projection), &policy, &context);
    let view = RedactedPlanView::parse(projection.bytes()).unwrap();
    let assessment = Assessment { account: context.account, ..Assessment::default() };
    let judged = Judged { change: Some(&view), assessment: &assessment };
    Judgement {
        findings: outcome.findings().iter().map(ToString::to_string).collect(),
        texts: explain_all(&outcome.record(policy.digest(), None).findings, &judged)
            .into_iter()
            // These resources are too incomplete to work. `outages::breakage` has those findings.
            .filter(|one| !one.is_breakage())
            .map(|one| as_text(&one))
            .collect(),
        projection: serde_json::from_slice(projection.bytes()).unwrap(),
        outcome,
    }
}
