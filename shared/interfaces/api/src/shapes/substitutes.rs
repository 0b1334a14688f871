//! What a program gets in place of a code that it does not know. No substitute reads as a success or an approval.

use serde_json::{Map, Value, json};

/// Codes with a close relative in an older release.
const RELATIVES: &[(&str, &str)] = &[
    ("credential-in-plain-text", "protected-resource-changed"),
    ("same-object", "protected-resource-changed"),
    ("apply-may-fail", "protected-resource-changed"),
    ("policy-pattern-useless", "type-not-allowed"),
    ("output-removed", "output-changed"),
    ("plan-role-granted", "touches-gate"),
    ("safeguard-removed", "protected-resource-changed"),
    ("service-stopped", "protected-resource-changed"),
    ("monitoring-reduced", "protected-resource-changed"),
    ("access-lost", "protected-resource-changed"),
    ("service-disrupted", "protected-resource-changed"),
    ("provider-version-unlocked", "provider-not-allowed"),
    ("provider-changed", "provider-not-allowed"),
    ("provider-role-unconfirmed", "provider-not-allowed"),
    ("approvals-missing", "distinct-approver-required"),
    ("outside-hours", "plan-expired"),
    ("not-interruptible", "already-applying"),
    ("unlock-requested", "refresh-only"),
    ("state-lock-changed", "state-identity-mismatch"),
    ("state-lock-in-use", "already-applying"),
    ("approvals-lapsed", "apply-not-started"),
    ("approval-not-signed", "apply-not-started"),
    ("approval-revoked", "apply-not-started"),
    ("plan-file-mismatch", "apply-not-started"),
    ("approvers-invalid", "apply-not-started"),
    ("no-approver", "apply-not-started"),
    ("destroy-not-permitted", "apply-not-started"),
    ("policy-forbidden", "apply-not-started"),
    ("workspace-reserved", "apply-not-started"),
    ("state-not-adopted", "apply-not-started"),
    ("state-missing", "plan-errored"),
    ("outputs-unavailable", "plan-errored"),
    ("output-withheld", "plan-errored"),
    ("outputs-changed", "state-identity-mismatch"),
    ("earlier-run-failed", "apply-not-started"),
    ("stopped-change", "drift-present"),
    ("state-written-outside", "drift-present"),
    ("upstream-changed", "drift-present"),
    ("merge-outdated", "drift-present"),
    ("commit-unreviewed", "drift-present"),
    ("merged-by-bot", "drift-present"),
    ("pull-request-bypassed", "drift-present"),
    ("workspace-paused", "drift-present"),
    ("engine-changed", "drift-present"),
    ("state-may-exist", "drift-present"),
    ("access-missing", "protected-resource-changed"),
    ("access-reduced", "protected-resource-changed"),
    ("rules-conflict", "protected-resource-changed"),
    ("index-rebuilt", "protected-resource-changed"),
    ("firewall-weakened", "protected-resource-changed"),
    ("made-public", "protected-resource-changed"),
    ("setting-invalid", "protected-resource-changed"),
    ("cost-exceeded", "change-count-exceeded"),
    ("cost-unknown", "change-count-exceeded"),
    ("rollback", "drift-present"),
    ("made-current", "drift-present"),
    ("partial-plan", "plan-incomplete"),
    ("budget-used", "automatic-approval-off"),
    ("paused", "automatic-approval-off"),
    ("interrupted", "unavailable"),
    ("address-forbidden", "unavailable"),
    ("prompt-cut", "cut-off"),
    ("remote-output", "computed"),
];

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
        let relative = RELATIVES.iter().filter(|(new, _)| *new == code).map(|(_, old)| *old);
        let status = if has_ended { "failed" } else { "evaluating" };
        return relative.chain(GENERAL).chain([status]).map(Value::from).collect::<Vec<_>>().into_iter();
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
