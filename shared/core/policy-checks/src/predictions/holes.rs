//! Where a hole may stand. The checks read it as ordinary text, which is only right where its content cannot decide anything.

use plangate_base::arn::Arn;
use plangate_plan::document::{HOLE_BRACKETS, OWN_ACCOUNT, OWN_ACCOUNT_HOLE, REGION_HOLE};
use plangate_plan::provider_target::is_account;
use plangate_plan::value::Value;
use serde_json::Value as Json;

use crate::access::definitions::DefinitionKind;
use crate::access::is_readable_policy;

/// Whether the checks come to the same result about the `value` of the attribute `name` as about the one that the apply will set.
pub(super) fn can_judge(name: &str, value: &Json, before: Option<&Value<'_>>, kind: Option<DefinitionKind>) -> bool {
    let text = value.to_string();
    let names = Vec::from_iter(holes(&text).map(str::to_lowercase));
    let former = before.map(Value::to_json).unwrap_or_default().to_lowercase();
    if names.is_empty() {
        return true;
    }
    if former.contains(HOLE_BRACKETS) || former.contains("\\u27e") {
        return false;
    }

    // A pattern must cover a hole only with a `*`, and not because of its name or its length.
    let inspects = |text: &str| {
        text.contains('?')
            || text.split('*').any(|piece| !piece.is_empty() && names.iter().any(|hole| hole.contains(piece)))
    };
    match kind {
        Some(DefinitionKind::ContainerDefinition) => true,
        Some(DefinitionKind::Policy) if inspects(&text.to_lowercase()) || inspects(&former) => false,
        _ => are_placed(value, name, kind),
    }
}

fn holes(text: &str) -> impl Iterator<Item = &str> {
    let [open, close] = HOLE_BRACKETS;
    text.split(open).skip(1).filter_map(move |rest| Some(rest.split_once(close)?.0))
}

fn is_generated(hole: &str) -> bool {
    hole != OWN_ACCOUNT_HOLE && hole.split('#').next() != Some(REGION_HOLE)
}

/// `key` is the nearest one above `value`.
fn are_placed(value: &Json, key: &str, kind: Option<DefinitionKind>) -> bool {
    match value {
        Json::Array(items) => items.iter().all(|item| are_placed(item, key, kind)),
        Json::Object(fields) => {
            fields.iter().all(|(key, field)| !key.contains(HOLE_BRACKETS) && are_placed(field, key, kind))
        }
        Json::String(text) if !text.contains(HOLE_BRACKETS) => true,
        Json::String(text) if text.trim_start().starts_with(['{', '[']) => {
            // A hole must not keep the checks from reading the other statements.
            is_readable_policy(text) && serde_json::from_str(text).is_ok_and(|document| are_placed(&document, "", None))
        }
        Json::String(text) => is_placed(text, key, kind),
        _ => true,
    }
}

fn is_placed(text: &str, key: &str, kind: Option<DefinitionKind>) -> bool {
    if ["action", "effect", "notaction", "version"].contains(&key.to_lowercase().as_str()) {
        return false;
    }
    if let Some(Arn { partition, service, region, account, .. }) = Arn::parse(text) {
        // Whose resource it is decides nothing. Whose principal or policy it is does.
        let is_owned = is_account(account) || ["", "cloudfront", OWN_ACCOUNT].contains(&account);
        let is_known = |part: &str| !holes(part).any(is_generated);
        return [partition, service, region].into_iter().all(is_known)
            && (is_owned || matches!(key, "Resource" | "NotResource"));
    }

    // The digits of an account or of an address range decide who is admitted, and a rule with any other address is not read at all.
    if kind == Some(DefinitionKind::NetworkRule) {
        return text.starts_with("sg-") && key.contains("group");
    }
    let is_path = text.starts_with("https://") || text.ends_with('*');
    !text.starts_with(|first: char| first.is_ascii_digit() || first == ':') && (is_path || !text.contains('/'))
}
