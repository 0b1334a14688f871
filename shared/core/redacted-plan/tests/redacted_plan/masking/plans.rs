//! The plans of these tests. The tests of their display in `overview` use them too.

use super::*;

pub(super) const SECRET: &str = "purple-window";

pub(super) const ARN: &str = "arn:aws:dynamodb:eu-west-1:111122223333:table/orders";

pub(super) fn row(kind: &str, before: Value, after: Value, mask: Value) -> Value {
    let action = if before.is_null() {
        "create"
    } else if before == after {
        "no-op"
    } else {
        "update"
    };
    json!({"address": format!("{kind}.a"), "type": kind, "change": {
        "actions": [action], "before": before, "after": after, "before_sensitive": mask, "after_sensitive": mask}})
}

/// A plan in which an unchanged resource marks `secret`, and another one changes an attribute without a mark.
pub(super) fn plan(secret: impl Into<Value>, before: impl Into<Value>, after: impl Into<Value>) -> Value {
    let source = json!({"type": "SecureString", "value": secret.into()});
    json!({"format_version": "1.2", "resource_changes": [
        row("aws_ssm_parameter", source.clone(), source, json!({"value": true})),
        row("app", json!({"text": before.into()}), json!({"text": after.into()}), json!({}))]})
}

pub(super) fn parsed<T>(plan: &Value, with: impl FnOnce(&PlanDocument<'_>) -> T) -> T {
    with(&PlanDocument::parse_untrusted(plan.to_string().as_bytes()).unwrap())
}

pub(super) fn bytes(plan: &Value, redactions: &RedactionPolicy) -> String {
    String::from_utf8(parsed(plan, |document| RedactedPlan::from_plan(document, redactions)).into_bytes()).unwrap()
}

pub(super) fn shows(plan: &Value, text: &str) -> bool {
    bytes(plan, &RedactionPolicy::default()).contains(text)
}

pub(super) fn with_variable(mut plan: Value, runner: u32, source: &str, value: &str) -> Value {
    let mut recorded = json!({"name": "v", "source": source});
    if source != "secret" {
        recorded["value"] = value.into();
    }
    plan["variables"] = json!({"v": {"value": value}});
    plan["plangate_plan"] = json!({"projection": runner, "variables": [recorded]});
    plan
}

/// A plan that changes one attribute. Each side is a value with its mask.
pub(super) fn marked(before: Value, after: Value) -> Value {
    let mut row = row("app", json!({"a": before[0]}), json!({"a": after[0]}), json!({"a": before[1]}));
    row["change"]["after_sensitive"] = json!({"a": after[1]});
    row["change"]["actions"] = json!(["update"]);
    json!({"format_version": "1.2", "resource_changes": [row]})
}
