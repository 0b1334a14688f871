//! What a program gets in place of a code that it does not know. No substitute reads as a success or an approval.

use serde_json::{Map, Value, json};

/// The most general failure, refusal, cause of a review, surface, origin, kind of run, effect and severity.
const GENERAL: [&str; 8] =
    ["gate-error", "invalid-request", "escalated", "api", "ci", "applicable", "weaker-workspace", "critical"];

/// The most characters of a failure's detail.
const DETAIL_LIMIT: usize = 500;

/// The code itself, or the tag of a variant.
pub(super) fn code_of(value: &Value) -> Option<&str> {
    value.as_str().or_else(|| ["type", "kind", "binding", "word"].iter().find_map(|tag| value.get(tag)?.as_str()))
}

/// Whether the `status` among these fields is a final one.
pub(super) fn has_ended(fields: &Map<String, Value>) -> bool {
    fields.contains_key("ended_at") || fields.get("type").is_some_and(|event| event == "run-ended")
}

/// Substitutes of all kinds, the best first. The schema decides which of them is of the right kind.
pub(super) fn candidates(value: &Value, has_ended: bool) -> impl Iterator<Item = Value> + use<> {
    let code = code_of(value).unwrap_or_default();
    if value.is_string() {
        let status = if has_ended { "failed" } else { "evaluating" };
        return GENERAL.into_iter().chain([status]).map(Value::from).collect::<Vec<_>>().into_iter();
    }
    let actor = match value.get("person") {
        Some(person) => json!({ "kind": "person", "person": person, "arn": code }),
        None => json!({ "kind": "gate", "function": code }),
    };
    let note =
        format!("an event of the unknown type `{code}`; to see it, use the CLI of the installed plangate release");
    vec![actor, json!({ "type": "run-annotated", "note": note })].into_iter()
}

/// Names the real reason in the text beside its substitute.
pub(super) fn mention(reason: &str, fields: &mut Map<String, Value>) {
    for (name, limit) in [("detail", DETAIL_LIMIT), ("message", usize::MAX)] {
        if let Some(Value::String(text)) = fields.get_mut(name) {
            *text = format!("{reason}: {text}").chars().take(limit).collect();
        }
    }
}
