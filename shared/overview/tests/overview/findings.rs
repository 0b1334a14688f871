//! What the guardrails say about single changes. Each case that passes stands beside a similar one that must not.

mod containers;
mod drift;
mod grades;
mod harm;
mod no_new_access;
mod objects;
mod redacted_policies;
mod references;
mod sentences;
mod unreviewable;
mod unset;

use plangate_guardrails::{GuardContext, Guardrails, Outcome};
use plangate_overview::{Finding, Judged, explain};
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_projection::{Projection, ProjectionView};
use serde_json::{Value, json};

const ACCOUNT: &str = "111122223333";

/// An entry for `aws_KIND.x`, or for `PROVIDER_KIND.x` if `kind` is `PROVIDER:KIND`. Its sides tell the action, and an attribute `"?"` is unknown.
fn row(kind: &str, before: Value, mut after: Value) -> Value {
    let action = match (&before, &after) {
        (Value::Null, _) => "create",
        (_, Value::Null) => "delete",
        _ if before == after => "no-op",
        _ => "update",
    };
    let mut unknown = json!({});
    if let Some(fields) = after.as_object_mut() {
        fields.iter().filter(|(_, value)| *value == "?").for_each(|(name, _)| unknown[name] = true.into());
        fields.retain(|_, value| value != "?");
    }
    let change = json!({ "actions": [action], "before": before, "after": after, "after_unknown": unknown });
    let (provider, kind) = kind.split_once(':').unwrap_or(("aws", kind));
    json!({ "address": format!("{provider}_{kind}.x"), "type": format!("{provider}_{kind}"), "change": change })
}

fn plan(rows: impl IntoIterator<Item = Value>) -> Value {
    json!({ "format_version": "1.2", "resource_changes": Vec::from_iter(rows) })
}

fn iam(statements: Value) -> Value {
    json!({ "Version": "2012-10-17", "Statement": statements }).to_string().into()
}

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
    let projection = Projection::from_plan(&document, &policy.withhold().unwrap());
    let context = GuardContext { account: Some(ACCOUNT.to_owned()), ..context };
    let outcome = Guardrails::evaluate(Ok(&document), Some(&projection), &policy, &context);
    let view = ProjectionView::parse(projection.bytes()).unwrap();
    let judged = Judged { change: Some(&view), account: Some(ACCOUNT), ..Judged::default() };
    Judgement {
        findings: outcome.findings().iter().map(ToString::to_string).collect(),
        texts: explain(&outcome.record(policy.digest(), None).findings, &judged)
            .into_iter()
            .map(|one| as_text(&one))
            .collect(),
        projection: serde_json::from_slice(projection.bytes()).unwrap(),
        outcome,
    }
}

/// The lines of a table without its comments, each split into its columns.
fn table<const N: usize>(text: &str) -> impl Iterator<Item = [&str; N]> {
    text.lines().filter(|line| !line.starts_with('#')).map(|line| Vec::from_iter(line.split(" | ")).try_into().unwrap())
}

/// JSON in which `{"iam": STATEMENTS}` stands for the text of a policy.
fn parsed(text: &str) -> Value {
    let mut value: Value = serde_json::from_str(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    for field in value.as_object_mut().into_iter().flat_map(|fields| fields.values_mut()) {
        if let Some(statements) = field.get("iam") {
            *field = iam(statements.clone());
        }
    }
    value
}
