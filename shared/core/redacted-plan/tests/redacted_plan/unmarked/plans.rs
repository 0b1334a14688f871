//! The plans of these tests. The tests of their display in `overview` use them too.

use super::*;

pub(super) const SECRET: &str = "purple-window";

pub(super) fn marked_row(kind: &str, before: Value, after: Value, mask: Value) -> Value {
    let action = match (&before, &after) {
        (Value::Null, _) => "create",
        (_, Value::Null) => "delete",
        _ if before == after => "no-op",
        _ => "update",
    };
    json!({"address": format!("{kind}.a"), "type": kind, "change": {
        "actions": [action], "before": before, "after": after, "before_sensitive": mask, "after_sensitive": mask}})
}

pub(super) fn row(kind: &str, before: Value, after: Value) -> Value {
    marked_row(kind, before, after, json!({}))
}

/// An unchanged resource that marks `value`.
pub(super) fn source(value: impl Into<Value>) -> Value {
    let values = json!({"value": value.into()});
    marked_row("source", values.clone(), values, json!({"value": true}))
}

/// A plan of a workspace whose last apply has hidden nothing.
pub(super) fn plan(rows: &[Value]) -> Value {
    json!({"format_version": "1.2", "resource_changes": rows, "plangate_plan": {"projection": 4}, "plangate_former": {}})
}

pub(super) fn parsed<T>(plan: &Value, with: impl FnOnce(&PlanDocument<'_>) -> T) -> T {
    with(&PlanDocument::parse_untrusted(plan.to_string().as_bytes()).unwrap())
}

pub(super) fn bytes(plan: &Value) -> String {
    String::from_utf8(
        parsed(plan, |document| RedactedPlan::from_plan(document, &RedactionPolicy::default())).into_bytes(),
    )
    .unwrap()
}

pub(super) struct AfterApply {
    pub(super) places: HiddenPlaces,
    #[allow(dead_code, reason = "only the tests in `overview` read it")]
    pub(super) secrets: SecretSearch,
}

pub(super) fn after_apply(plan: &Value, state: &[u8]) -> AfterApply {
    let json = plan.to_string();
    let mut plan = PlanDocument::parse_untrusted(json.as_bytes()).unwrap();
    let mut state = State::parse(state);
    let inputs =
        SecretInputs { plan: Some(&mut plan), state: Some(&mut state), only_certain: true, ..SecretInputs::default() };
    let found = find_secrets(&RedactionPolicy::default(), inputs);
    AfterApply { places: found.hidden_places(&state), secrets: found.search }
}
