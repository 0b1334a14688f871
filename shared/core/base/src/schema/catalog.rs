//! Sorts the schemas of types into the published files.

use std::collections::BTreeMap;

use schemars::generate::SchemaSettings;
use schemars::transform::transform_subschemas;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Value, json};

use crate::schema::{define, reference, without_nulls};

/// The file of the places that begin with `api`.
pub const API: &str = "openapi.json";

const NATURAL: &str = "common.v1.natural";

/// Parts of the configuration that records copy. Their limits hold only where people write them.
const COPIED: [&str; 7] = [
    "common.v1.aws_role",
    "common.v1.engine",
    "common.v1.environment_variable",
    "common.v1.estate",
    "common.v1.secret_reference",
    "common.v1.state_location",
    "common.v1.withheld",
];

/// Who writes a document.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Side {
    /// People or clients. The schema describes what plangate accepts: it has defaults, and optional fields can be `null`.
    Input,
    /// plangate. The schema describes what it writes.
    Output,
}

/// The schemas of some types, and of all types in them. A place that both sides use is described as input.
#[derive(Debug)]
pub struct Catalog {
    input: SchemaGenerator,
    output: SchemaGenerator,
}

impl Default for Catalog {
    fn default() -> Self {
        let mut output = SchemaSettings::draft2020_12().for_serialize().into_generator();
        define(&mut output, NATURAL, json_schema!({ "type": "integer", "minimum": 0, "maximum": u64::MAX }));
        let common =
            json_schema!({ "title": "Shared definitions", "description": "Definitions that the other schemas share." });
        define(&mut output, "common.v1", common);
        Self { input: SchemaSettings::draft2020_12().into_generator(), output }
    }
}

impl Catalog {
    /// The generator that collects the types of a side.
    pub const fn generator(&mut self, side: Side) -> &mut SchemaGenerator {
        match side {
            Side::Input => &mut self.input,
            Side::Output => &mut self.output,
        }
    }

    /// Adds a type that has a place.
    pub fn add<T: JsonSchema>(&mut self, side: Side) {
        self.generator(side).subschema_for::<T>();
    }

    /// Adds a type of the standard library at a place.
    pub fn add_as<T: JsonSchema>(&mut self, side: Side, place: &str) {
        let generator = self.generator(side);
        let schema = generator.subschema_for::<T>();
        define(generator, place, schema);
    }

    /// The files, by name. [`API`] has only its components, in `$defs`.
    pub fn files(&self) -> BTreeMap<String, Value> {
        let output = self.output.definitions().iter().map(|(place, schema)| (place, (Side::Output, schema)));
        let input = self.input.definitions().iter().map(|(place, schema)| (place, (Side::Input, schema)));
        let mut places: BTreeMap<_, _> = output.collect();
        places.extend(input.filter(|(place, _)| !COPIED.contains(&place.as_str())));
        let mut files = BTreeMap::<String, Schema>::new();
        for (place, (side, schema)) in places {
            let Some((file, name)) = locate(place) else { continue };
            let mut schema = Schema::try_from(schema.clone()).unwrap_or_default();
            self.publish(&mut schema, side, &file);
            if COPIED.contains(&place.as_str()) {
                remove_limits(&mut schema);
            }
            let empty = json_schema!({ "$schema": "https://json-schema.org/draft/2020-12/schema", "$id": file });
            let root = files.entry(file).or_insert(empty).ensure_object();
            let Some(name) = name else {
                root.append(schema.ensure_object());
                continue;
            };
            if let Value::Object(definitions) = root.entry("$defs").or_insert(json!({})) {
                definitions.insert(name.to_owned(), schema.into());
            }
        }
        files.into_iter().map(|(name, schema)| (name, schema.into())).collect()
    }

    /// Gives a schema the form that it has in `file`.
    pub fn publish(&self, schema: &mut Schema, side: Side, file: &str) {
        let definitions = if side == Side::Input { self.input.definitions() } else { self.output.definitions() };
        let is_inline = |place: &&str| locate(place).is_none() || side == Side::Input && COPIED.contains(place);
        while let Some(Value::Object(inline)) =
            place_of(schema).filter(is_inline).and_then(|name| definitions.get(name))
        {
            schema.remove("$ref");
            for (keyword, value) in inline {
                schema.ensure_object().entry(keyword).or_insert_with(|| value.clone());
            }
        }
        if side == Side::Output {
            without_nulls(schema);
            schema.remove("default");
        }
        simplify(schema);
        bound_integer(schema);
        if let Some(address) = place_of(schema).and_then(|place| address(place, file)) {
            schema.insert("$ref".to_owned(), address.into());
        }
        if let Some(Ok(content)) = schema.get_mut("contentSchema").map(<&mut Schema>::try_from) {
            self.publish(content, side, file);
        }
        transform_subschemas(&mut |inner: &mut Schema| self.publish(inner, side, file), schema);
    }
}

fn place_of(schema: &Schema) -> Option<&str> {
    schema.get("$ref")?.as_str()?.strip_prefix("#/$defs/")
}

/// The file of a place, and the name in it.
fn locate(place: &str) -> Option<(String, Option<&str>)> {
    let mut parts = place.split('.');
    match (parts.next()?, parts.next()?) {
        ("api", name) => Some((API.to_owned(), Some(name))),
        (stem, version) => Some((format!("{stem}.{version}.json"), parts.next())),
    }
}

/// The value of a `$ref` to `place` in the file `from`.
fn address(place: &str, from: &str) -> Option<String> {
    let (file, name) = locate(place)?;
    let section = if file == API { "components/schemas" } else { "$defs" };
    let pointer = name.map(|name| format!("#/{section}/{name}")).unwrap_or_default();
    let folder = if from == API { "schemas/" } else { "" };
    Some(if file == from { pointer } else { format!("{folder}{file}{pointer}") })
}

/// Replaces the `format` of an integer, which validators ignore, by its range.
fn bound_integer(schema: &mut Schema) {
    let (minimum, maximum): (i64, u64) = match schema.get("format").and_then(Value::as_str) {
        Some("uint8") => (0, u8::MAX.into()),
        Some("uint16") => (0, u16::MAX.into()),
        Some("uint32") => (0, u32::MAX.into()),
        Some("uint64" | "uint") => (0, u64::MAX),
        Some("int32") => (i32::MIN.into(), i32::MAX.unsigned_abs().into()),
        Some("int64") => (i64::MIN, i64::MAX.unsigned_abs()),
        _ => return,
    };
    let keywords = schema.ensure_object();
    keywords.remove("format");
    keywords.entry("minimum").or_insert(minimum.into());
    keywords.entry("maximum").or_insert(maximum.into());
    let natural = [("type", json!("integer")), ("minimum", json!(0)), ("maximum", json!(u64::MAX))];
    if natural.iter().all(|(keyword, value)| keywords.get(*keyword) == Some(value)) {
        keywords.retain(|keyword, _| natural.iter().all(|(other, _)| other != keyword));
        keywords.append(reference(NATURAL).ensure_object());
    }
}

/// Makes a list of codes an `enum`, and removes keywords without an effect.
fn simplify(schema: &mut Schema) {
    let Some(keywords) = schema.as_object_mut() else { return };
    let codes = |variant: &Value| match variant.get("const") {
        Some(code) => Some(vec![code.clone()]),
        None => variant.get("enum")?.as_array().cloned(),
    };
    let variants = keywords.get("oneOf").and_then(Value::as_array);
    if let Some(codes) = variants.and_then(|variants| variants.iter().map(codes).collect::<Option<Vec<_>>>()) {
        keywords.remove("oneOf");
        match codes.concat().as_slice() {
            [only] => keywords.insert("const".to_owned(), only.clone()),
            codes => keywords.insert("enum".to_owned(), codes.into()),
        };
    }
    let is_listed = keywords.contains_key("const") || keywords.contains_key("enum");
    keywords.retain(|keyword, value| match keyword.as_str() {
        "type" | "format" | "minimum" | "maximum" => !is_listed,
        "items" | "additionalProperties" => *value != true,
        "default" => ![json!(null), json!([]), json!({})].contains(value),
        _ => true,
    });
    if let Some(Value::String(text)) = keywords.get_mut("description") {
        *text = text.split_whitespace().collect::<Vec<_>>().join(" ").replace("[`", "`").replace("`]", "`");
    }
}

fn remove_limits(schema: &mut Schema) {
    for keyword in ["minItems", "minLength", "maxLength", "pattern"] {
        schema.remove(keyword);
    }
    transform_subschemas(&mut remove_limits, schema);
}
