//! Describes the visible part of a partly redacted policy.
//!
//! The input is the redacted plan, and all its masks are made equal first. So a sentence depends neither on a redacted
//! value nor on whether that value changes.

use plangate_findings::Grade;
use plangate_plan::display::SENSITIVE;
use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_redacted_plan::Shown;
use plangate_secrets::change::outline::is_mask;
use serde_json::Value as Json;

use crate::access::describe::describe;
use crate::access::step_budget::StepBudget;
use crate::access::table;
use crate::access::table::AttributeRule;
use crate::description::Description;
use crate::sentence::say;
use crate::sides;
use crate::sides::Change;
use crate::subject::Resource;

/// Describes what the policy in the attribute `name` visibly gains. `None` if nothing of it is redacted, or if the
/// visible part gains nothing.
pub(crate) fn describe_visible_part(
    resource: &Resource<'_>,
    name: &str,
    account: Option<&str>,
    budget: &StepBudget,
) -> Option<Description> {
    let rule = table::find(&resource.kind)?.rule(name)?;
    let is_part = |path: &str| path::is_in(path, name);
    let is_redacted = resource.attributes.iter().any(|part| is_part(&part.path) && part.outline.is_some());
    if !is_redacted || !matches!(rule, AttributeRule::Document(_) | AttributeRule::Documents) {
        return None;
    }

    let mut visible = resource.clone();
    for attribute in visible.attributes.iter_mut().filter(|attribute| is_part(&attribute.path)) {
        if let Some(outline) = attribute.outline.take() {
            attribute.before = outline.before.as_ref().map(|side| Shown::Known(side.map_leaves(&visible_part)));
            attribute.after = outline.after.as_ref().map(|side| Shown::Known(side.map_leaves(&visible_part)));
        }
    }

    let [before, after] = &sides::of_projection(&visible);
    let change = Change { kind: &resource.kind, actions: &resource.actions, before, after };
    let mut description = describe(change, Some(name), account, budget).filter(|found| found.is_certain)?;
    description.details.insert(0, say!("partly-redacted", "Part of the policy is redacted"));

    // The redacted part can grant anything, so every approval rule still applies.
    Some(description.possibly(Grade::ALL))
}

/// Makes the policies in one side of an outline parsable. One that is redacted as a whole has no statements.
fn visible_part(side: &Value<'static>) -> Value<'static> {
    match side {
        Value::String(text) if is_mask(text) => Value::Null,
        Value::String(text) => visible_policy(text).map_or_else(|| side.clone(), |policy| Value::String(policy.into())),
        _ => side.clone(),
    }
}

fn visible_policy(text: &str) -> Option<String> {
    // Unlike serde, this parser rejects duplicate keys.
    Value::of_document(text)?;
    let mut policy: Json = serde_json::from_str(text).ok()?;
    unify_masks(&mut policy);
    policy.as_object_mut()?.retain(|_, value| value != SENSITIVE);

    let statements = match policy.get_mut("Statement")? {
        Json::Array(statements) => statements.as_mut_slice(),
        statement => std::slice::from_mut(statement),
    };
    for conditions in statements.iter_mut().filter_map(|statement| statement.get_mut("Condition")?.as_object_mut()) {
        compare_redacted_addresses_as_text(conditions);
    }
    Some(policy.to_string())
}

/// A mask is not a CIDR, so an `IpAddress` condition with one would make the whole policy unparsable.
fn compare_redacted_addresses_as_text(conditions: &mut serde_json::Map<String, Json>) {
    for (mut operator, keys) in std::mem::take(conditions) {
        if keys.to_string().contains(SENSITIVE) {
            operator = operator.replace("NotIpAddress", "StringNotEquals").replace("IpAddress", "StringEquals");
        }
        match (conditions.get_mut(&operator), keys) {
            (Some(Json::Object(existing)), Json::Object(keys)) => existing.extend(keys),
            (_, keys) => drop(conditions.insert(operator, keys)),
        }
    }
}

fn unify_masks(value: &mut Json) {
    match value {
        Json::String(text) if is_mask(text) => SENSITIVE.clone_into(text),
        Json::Array(items) => items.iter_mut().for_each(unify_masks),
        Json::Object(fields) => fields.values_mut().for_each(unify_masks),
        _ => {}
    }
}
