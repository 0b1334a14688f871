//! Reads the values at a path, also inside JSON texts.

use serde_json::Value as Json;

use crate::document::HOLE_BRACKETS;
use crate::value::Value;

/// Reads a text that plangate has composed, in which brackets enclose holes.
pub fn with_holes<'v>(text: &str) -> Value<'v> {
    if text.contains(HOLE_BRACKETS) { Value::Reference(text.into()) } else { plain(text) }
}

/// Copies an ordinary text.
pub fn plain<'v>(text: &str) -> Value<'v> {
    Value::String(text.to_owned().into())
}

/// A computed number is a text, because a [`Value::Number`] borrows its digits. Clauses read both alike.
pub fn from_number<'v>(number: f64) -> Value<'v> {
    if number.is_finite() { Value::String(number.to_string().into()) } else { Value::Unknown }
}

/// Reads a prediction, or a value of the catalog.
pub fn from_json(json: &Json) -> Value<'_> {
    convert(json, with_holes, Value::Number)
}

fn convert<'j, 'v>(json: &'j Json, text: fn(&str) -> Value<'v>, number: fn(&'j str) -> Value<'v>) -> Value<'v> {
    match json {
        Json::Null => Value::Null,
        Json::Bool(flag) => Value::Bool(*flag),
        Json::Number(digits) => number(digits.as_str()),
        Json::String(content) => text(content),
        Json::Array(items) => Value::Array(items.iter().map(|item| convert(item, text, number)).collect()),
        Json::Object(fields) => {
            let mut fields: Vec<_> = fields.iter().collect();
            fields.sort_unstable_by_key(|(key, _)| *key);
            let fields = fields.into_iter().map(|(key, field)| (key.clone().into(), convert(field, text, number)));
            Value::Object(fields.collect())
        }
    }
}

/// The text of a value that is neither unknown nor redacted. Null is empty.
pub fn visible<'v>(value: &'v Value<'_>) -> Option<&'v str> {
    if *value == Value::Null { Some("") } else { value.text_with_holes() }
}

/// The values below `names`. Null and an empty text are left out.
pub fn values_at<'v>(value: &Value<'v>, names: &[String]) -> Vec<Value<'v>> {
    let mut found = Vec::new();
    collect(value, names, &mut found);
    found
}

/// Like [`values_at`], but a JSON text at the end of the path gives its elements.
pub fn blocks_at<'v>(value: &Value<'v>, names: &[String]) -> Vec<Value<'v>> {
    values_at(value, names).into_iter().flat_map(entered).collect()
}

/// The elements of a JSON text, or else the value itself.
pub fn entered(value: Value<'_>) -> Vec<Value<'_>> {
    document(&value).map_or_else(|| vec![value], |document| values_at(&document, &[]))
}

fn collect<'v>(value: &Value<'v>, names: &[String], found: &mut Vec<Value<'v>>) {
    match (value, names.split_first()) {
        (Value::Null, _) => {}
        (Value::Array(items), _) => items.iter().for_each(|item| collect(item, names, found)),
        (Value::String(text), _) if text.is_empty() => {}
        (_, None) => found.push(value.clone()),
        (Value::Object(fields), Some((name, rest))) if name == "*" => {
            fields.iter().for_each(|(_, field)| collect(field, rest, found));
        }
        (Value::Object(_), Some((name, rest))) => collect(value.get(name), rest, found),
        _ => match document(value) {
            Some(document) => collect(&document, names, found),
            // Everything below an unknown value is unknown too.
            None if value.has_gap() => found.push(Value::Unknown),
            None => {}
        },
    }
}

/// Unlike [`Value::of_document`], this accepts a repeated key, which must not hide a document from its constraints.
fn document<'v>(value: &Value<'_>) -> Option<Value<'v>> {
    let text = value.text_with_holes().filter(|text| text.trim_start().starts_with(['{', '[']))?;
    let json = serde_json::from_str(text).ok()?;
    Some(convert(&json, if value.has_gap() { with_holes } else { plain }, plain))
}

/// The name by which a block is paired with its former self.
pub fn key_of(block: &Value<'_>) -> Option<String> {
    // The others are those of a firewall's rules in JSON, and of the classic firewall.
    let keys = plangate_catalog::block_keys().iter().map(String::as_str).chain(["Name", "rule_id"]);
    let key = keys.map(|key| block.get(key)).find(|key| visible(key) != Some(""))?;
    key.word().map(str::to_owned)
}

/// A number, also if it is written as a text.
pub fn number(value: &Value<'_>) -> Option<f64> {
    value.scalar()?.parse().ok()
}
