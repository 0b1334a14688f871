//! Reads the values at a path. They are plain JSON with the placeholders of [`crate::sides`], and a text can have holes.

use plangate_plan::document::HOLE_BRACKETS;
use plangate_plan::value::Value;
use serde_json::Value as Json;

pub(crate) fn to_json(value: &Value<'_>) -> Json {
    match value {
        Value::Null => Json::Null,
        Value::Bool(flag) => Json::Bool(*flag),
        Value::Number(digits) => digits.parse().map_or_else(|_| unknown(), Json::Number),
        Value::String(text) => Json::String(text.to_string()),
        Value::Array(items) => items.iter().map(to_json).collect(),
        Value::Object(fields) => fields.iter().map(|(name, field)| (name.to_string(), to_json(field))).collect(),
    }
}

pub(crate) fn unknown() -> Json {
    Json::from("\0")
}

pub(crate) fn is_unseen(value: &Json) -> bool {
    value.as_str().is_some_and(|text| text.starts_with('\0'))
}

pub(crate) fn has_hidden(value: &Json) -> bool {
    has_text(value, &|text| text.starts_with("\0="))
}

/// Whether a part is unknown or redacted, or has a hole.
pub(crate) fn has_gap(value: &Json) -> bool {
    has_text(value, &|text| text.starts_with('\0') || text.contains(HOLE_BRACKETS))
}

fn has_text(value: &Json, is_wanted: &dyn Fn(&str) -> bool) -> bool {
    match value {
        Json::String(text) => is_wanted(text),
        Json::Array(items) => items.iter().any(|item| has_text(item, is_wanted)),
        Json::Object(fields) => fields.values().any(|field| has_text(field, is_wanted)),
        _ => false,
    }
}

/// The text of a value that is neither unknown nor redacted. Null is empty.
pub(crate) fn visible(value: &Json) -> Option<&str> {
    if value.is_null() { Some("") } else { value.as_str().filter(|_| !is_unseen(value)) }
}

/// The values below `names`. Null and an empty text are left out.
pub(crate) fn values_at(value: &Json, names: &[String]) -> Vec<Json> {
    let mut found = Vec::new();
    collect(value, names, &mut found);
    found
}

/// Like [`values_at`], but a JSON text at the end of the path gives its elements.
pub(crate) fn blocks_at(value: &Json, names: &[String]) -> Vec<Json> {
    values_at(value, names).into_iter().flat_map(entered).collect()
}

pub(crate) fn entered(value: Json) -> Vec<Json> {
    document(&value).map_or_else(|| vec![value], |document| values_at(&document, &[]))
}

fn collect(value: &Json, names: &[String], found: &mut Vec<Json>) {
    match (value, names.split_first()) {
        (Json::Null, _) => {}
        (Json::Array(items), _) => items.iter().for_each(|item| collect(item, names, found)),
        (Json::String(text), _) if text.is_empty() => {}
        (_, None) => found.push(value.clone()),
        (Json::Object(fields), Some((name, rest))) if name == "*" => {
            fields.values().for_each(|field| collect(field, rest, found));
        }
        (Json::Object(fields), Some((name, rest))) => {
            fields.get(name).into_iter().for_each(|field| collect(field, rest, found));
        }
        _ => match document(value) {
            Some(document) => collect(&document, names, found),
            // Everything below an unknown value is unknown too.
            None => found.extend(has_gap(value).then(unknown)),
        },
    }
}

fn document(value: &Json) -> Option<Json> {
    serde_json::from_str(value.as_str().filter(|text| text.trim_start().starts_with(['{', '[']))?).ok()
}

/// The name by which a block is paired with its former self.
pub(crate) fn key_of(block: &Json) -> Option<String> {
    // The others are those of a firewall's rules in JSON, and of the classic firewall.
    let keys = plangate_catalog::block_keys().iter().map(String::as_str).chain(["Name", "rule_id"]);
    let key = keys.filter_map(|key| block.get(key)).find(|key| !key.is_null() && *key != "")?;
    word(key).filter(|_| !has_gap(key))
}

/// A text, a number or a flag as it is written.
pub(crate) fn word(value: &Json) -> Option<String> {
    match value {
        Json::String(text) => Some(text.clone()),
        Json::Bool(_) | Json::Number(_) => Some(value.to_string()),
        _ => None,
    }
}

pub(crate) fn number(value: &Json) -> Option<f64> {
    value.as_f64().or_else(|| value.as_str()?.parse().ok())
}
