//! What the checks find in single changes. Each case that passes stands beside a similar one that must not.

mod cuts;
mod deposed;
mod drift;
mod harm;
mod no_new_access;
mod objects;
mod plans;
mod sentences;
mod unset;

use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, Outcome, PolicyChecks};
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use serde_json::{Value, json};

use plans::*;

struct Judgement {
    outcome: Outcome,
    /// Reason, address and path.
    findings: Vec<String>,
    projection: Value,
}

fn opens_ssh() -> Value {
    let group = |range| json!({ "name": "jump", "ingress": [{ "protocol": "tcp", "from_port": 22, "to_port": 22, "cidr_blocks": [range] }] });
    row("security_group", group("172.16.0.0/12"), group("0.0.0.0/0"))
}

fn forbids_public() -> Value {
    json!({ "forbid": [{ "name": "private", "message": "Use the VPN.", "grades": ["public"] }] })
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
    Judgement {
        findings: outcome.findings().iter().map(ToString::to_string).collect(),
        projection: serde_json::from_slice(projection.bytes()).unwrap(),
        outcome,
    }
}
