//! What types need to describe themselves in the published JSON Schemas.
//!
//! The name of a type's schema is its place: `#[schemars(rename = "run.v1.plan")]` is `run.v1.json#/$defs/plan`, `run.v1`
//! is the whole file, and `api.Lock` is a component of `openapi.json`. Any other type is written out where it is used,
//! so a recursive type needs a place. Doc comments become descriptions.

pub mod catalog;
pub mod files;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;

pub use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::Value;

/// The pattern of a text without control characters.
pub const LINE: &str = r"^[^\u0000-\u001f\u007f-\u009f]+$";
/// The same, or an empty text.
pub const LINE_OR_EMPTY: &str = r"^[^\u0000-\u001f\u007f-\u009f]*$";
/// The pattern of a text with at least one visible character.
pub const VISIBLE: &str = r"[^\s\u0000-\u001f\u007f-\u009f\ufeff]";
pub const VARIABLE: &str = "^[A-Za-z_][A-Za-z0-9_-]{0,127}$";

/// Expands the abbreviations in a pattern. `<control>` belongs in a class of characters.
pub fn expand(pattern: &str) -> String {
    pattern
        .replace("<text>", "[^<control>]*")
        .replace("<control>", r"\u0000-\u001f\u007f-\u009f")
        .replace("<workspace>", "ws-[0-9a-hjkmnp-tv-z]{16}")
        .replace("<run>", "run-[0-9a-hjkmnp-tv-z]{26}")
        .replace("<day>", "(19[7-9][0-9]|[2-9][0-9]{3})-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])")
}

/// A reference to a place, for a module that cannot import the type.
pub fn reference(place: &str) -> Schema {
    Schema::new_ref(format!("#/$defs/{place}"))
}

/// Publishes a schema that has no type of its own.
pub fn define(generator: &mut SchemaGenerator, place: &str, schema: Schema) {
    generator.definitions_mut().insert(place.to_owned(), schema.into());
}

/// A transform that removes a keyword.
pub fn without(keyword: &'static str) -> impl FnMut(&mut Schema) {
    move |schema| drop(schema.remove(keyword))
}

/// A transform for an object whose optional fields are left out, and never `null`.
pub fn without_nulls(schema: &mut Schema) {
    let required = schema.get("required").and_then(Value::as_array).cloned().unwrap_or_default();
    for (name, field) in schema.get_mut("properties").and_then(Value::as_object_mut).into_iter().flatten() {
        if required.iter().any(|other| other == name) {
            continue;
        }
        let Some(field) = field.as_object_mut() else { continue };
        let [types, choices] = ["type", "anyOf"].map(|keyword| field.get(keyword).and_then(Value::as_array).cloned());
        match (types.as_deref(), choices.as_deref()) {
            (Some([only, null]), _) if null == "null" => drop(field.insert("type".to_owned(), only.clone())),
            (_, Some([Value::Object(only), null])) if null.get("type").is_some_and(|name| name == "null") => {
                field.remove("anyOf");
                field.extend(only.clone());
            }
            _ => {}
        }
    }
}

/// For `#[schemars(skip_serializing_if)]`: a field that is always written, and that older records lack.
pub const fn may_be_absent<T>(_: &T) -> bool {
    true
}

schema_type! {
    /// A reason or a note.
    pub struct Words = "common.v1.words", |_| json_schema!({
        "description": "A reason or a note: one line that is not blank.",
        "allOf": [{ "type": "string", "maxLength": 1000, "pattern": LINE }, { "pattern": r"\S" }],
    })
}

schema_type! {
    /// A number without a published maximum.
    pub struct Count = "Count", |_| json_schema!({ "type": "integer", "minimum": 0 })
}

schema_type! {
    /// The code of a refusal, in a field that is a text.
    pub struct RefusalCode = "RefusalCode", |_| reference("common.v1.refusal_reason")
}

schema_type!(pub struct FindingCode = "FindingCode", |_| reference("common.v1.finding_reason"));

schema_type!(pub struct RegoModules = "RegoModules", |_| json_schema!({
    "type": "object",
    "propertyNames": { "pattern": r"^[A-Za-z0-9._/-]{0,95}\.rego$" },
    "additionalProperties": { "type": "string", "maxLength": 32_768 },
}));

/// An optional field of a record that can also be `null`.
#[derive(Debug)]
pub struct Nullable<T>(PhantomData<T>);

impl<T: JsonSchema> JsonSchema for Nullable<T> {
    fn schema_name() -> Cow<'static, str> {
        format!("Nullable_{}", T::schema_name().replace('.', "_")).into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        generator.subschema_for::<Option<T>>()
    }
}

/// The condition that all these fields are `true`.
pub fn all_true(names: &[&str]) -> Schema {
    let fields: BTreeMap<_, _> = names.iter().map(|name| (name, json_schema!({ "const": true }))).collect();
    json_schema!({ "required": names, "properties": fields })
}

/// The condition that this list has an item.
pub fn has_items(name: &str) -> Schema {
    json_schema!({ "required": [name], "properties": { name: { "minItems": 1 } } })
}
