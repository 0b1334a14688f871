//! The plans of these tests. The tests of their display in `overview` use them too.

use super::*;

/// An entry at `address`. The action follows from its sides.
pub(super) fn at(address: &str, before: Value, after: Value) -> Value {
    let kind = address.split('.').next().unwrap().strip_prefix("aws_").unwrap();
    let mut entry = row(kind, before, after);
    entry["address"] = address.into();
    entry
}

pub(super) fn new(address: &str, values: Value) -> Value {
    at(address, Value::Null, values)
}

pub(super) fn kept(address: &str, values: Value) -> Value {
    at(address, values.clone(), values)
}

pub(super) fn gone(address: &str, values: Value) -> Value {
    at(address, values, Value::Null)
}

pub(super) fn doing(actions: &[&str], mut entry: Value) -> Value {
    entry["change"]["actions"] = json!(actions);
    entry
}

pub(super) fn marked(attribute: &str, mut entry: Value) -> Value {
    for side in ["before", "after"] {
        if !entry["change"][side].is_null() {
            entry["change"][format!("{side}_sensitive")] = json!({ attribute: true });
        }
    }
    entry
}

pub(super) fn foreseen(plan: &Value) -> Judgement {
    let lenient =
        json!({ "protect": [], "access_widening": "allow", "deny_harm": false, "deny_moves_and_imports": false });
    let mut judged = judge_by(plan, lenient, GuardContext::default());
    judged.findings.retain(|one| one.starts_with("same-object") || one.starts_with("apply-may-fail"));
    judged
}

pub(super) fn found(rows: impl IntoIterator<Item = Value>) -> Vec<String> {
    foreseen(&plan(rows)).findings
}

pub(super) fn alarm(name: &str, region: &str) -> Value {
    json!({ "alarm_name": name, "region": region })
}

/// Three ways to hide the value `s3cret-name-7f3a` of `attribute`: a mark, a copy of a secret, and the policy.
pub(super) fn hiding(attribute: &str, rows: &[Value]) -> [(Value, Value); 3] {
    let secret = marked("value", kept("aws_ssm_parameter.s", json!({ "name": "/s", "value": "s3cret-name-7f3a" })));
    let withhold = json!({ "withhold": [{ "types": ["*"], "paths": [attribute] }] });
    [
        (plan(rows.iter().map(|one| marked(attribute, one.clone()))), json!({})),
        (plan(rows.iter().cloned().chain([secret])), json!({})),
        (plan(rows.to_vec()), withhold),
    ]
}
