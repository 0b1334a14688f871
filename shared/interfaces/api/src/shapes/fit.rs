//! Walks a value along its schema, and takes out what the schema does not know. It does not validate.

use plangate_base::schema::files::Subschema;
use serde_json::{Map, Value};

use super::substitutes;

/// A field or a code that a release does not know.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Unknown {
    /// The names of the fields on the way: `run.failure.reason`.
    pub place: String,
    /// The code, if the field itself is known.
    pub code: Option<String>,
}

impl std::fmt::Display for Unknown {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.code {
            Some(code) => write!(f, "`{}: {code}`", self.place),
            None => write!(f, "`{}`", self.place),
        }
    }
}

/// Fits `value` to `schema`.
pub(super) fn fit(schema: Subschema<'_>, value: &mut Value) -> Vec<Unknown> {
    let mut walk = Walk { path: Vec::new(), unknown: Vec::new() };
    walk.value(&[schema], value, false);
    walk.unknown
}

struct Walk {
    path: Vec<String>,
    unknown: Vec<Unknown>,
}

impl Walk {
    /// Returns whether the value fits now. If not, the nearest optional field around it is left out.
    fn value(&mut self, schemas: &[Subschema<'_>], value: &mut Value, has_ended: bool) -> bool {
        let mut parts = Vec::new();
        if !schemas.iter().all(|schema| collect(*schema, value, &mut parts)) {
            self.note(substitutes::code_of(value));
            let is_known = |other: &Value| schemas.iter().all(|schema| collect(*schema, other, &mut Vec::new()));
            let Some(substitute) = substitutes::candidates(value, has_ended).find(is_known) else { return false };
            *value = substitute;
            return true;
        }
        match value {
            Value::Object(fields) => self.object(&parts, fields),
            Value::Array(items) => {
                let schemas: Vec<_> = parts.iter().filter_map(|part| part.get("items")).collect();
                let mut is_whole = true;
                // A list of codes loses the unknown ones. A list of records must not look complete without one of them.
                items.retain_mut(|item| {
                    let fits = self.value(&schemas, item, false);
                    is_whole &= fits || item.is_string();
                    fits || !item.is_string()
                });
                is_whole
            }
            _ => true,
        }
    }

    fn object(&mut self, parts: &[Subschema<'_>], fields: &mut Map<String, Value>) -> bool {
        let is_closed = parts.iter().any(|part| {
            let further = part.json.get("additionalProperties").or_else(|| part.json.get("unevaluatedProperties"));
            further.map_or(part.get("properties").is_some(), |further| *further == false)
        });
        let has_ended = substitutes::has_ended(fields);
        let reason = fields.get("reason").cloned();
        let mut is_whole = true;
        fields.retain(|name, value| {
            let schemas: Vec<_> = parts.iter().filter_map(|part| part.field(name)).collect();
            // Clients write the spec of a document back. A setting that they never got would be deleted.
            if name == "spec" && schemas.iter().any(|schema| schema.is_of_api()) || schemas.is_empty() && !is_closed {
                return true;
            }
            self.path.push(name.clone());
            if schemas.is_empty() {
                self.note(None);
            }
            let fits = !schemas.is_empty() && self.value(&schemas, value, has_ended);
            self.path.pop();
            let is_missed =
                !fits && parts.iter().flat_map(|part| part.each("required")).any(|field| field.json == name);
            is_whole &= !is_missed;
            fits || is_missed
        });
        if let Some(Value::String(reason)) = reason.filter(|reason| fields.get("reason") != Some(reason)) {
            substitutes::mention(&reason, fields);
        }
        is_whole
    }

    fn note(&mut self, code: Option<&str>) {
        self.unknown.push(Unknown { place: self.path.join("."), code: code.map(str::to_owned) });
    }
}

/// Adds all schemas that describe `value` itself to `parts`. Returns false if it is an unknown code or variant.
fn collect<'a>(schema: Subschema<'a>, value: &Value, parts: &mut Vec<Subschema<'a>>) -> bool {
    if value.is_string() && schema.get("enum").is_some() && !schema.each("enum").any(|code| code.json == value) {
        return false;
    }
    parts.push(schema);
    let variant = |schema| {
        let mut parts = Vec::new();
        (collect(schema, value, &mut parts) && parts.iter().all(|part| selects(*part, value))).then_some(parts)
    };
    for keyword in ["oneOf", "anyOf"].into_iter().filter(|keyword| schema.get(keyword).is_some()) {
        let Some(chosen) = schema.each(keyword).find_map(variant) else { return false };
        parts.extend(chosen);
    }
    schema.referenced().into_iter().chain(schema.each("allOf")).all(|schema| collect(schema, value, parts))
}

/// Whether a value is of this variant, by its type, its tag and its required fields.
fn selects(variant: Subschema<'_>, value: &Value) -> bool {
    let is_constant = |schema: Subschema<'_>, value| schema.get("const").is_none_or(|only| only.json == value);
    let has_type = variant.json.get("type").and_then(Value::as_str).is_none_or(|name| match value {
        Value::Null => name == "null",
        Value::Bool(_) => name == "boolean",
        Value::Number(_) => name == "integer" || name == "number",
        Value::String(_) => name == "string",
        Value::Array(_) => name == "array",
        Value::Object(_) => name == "object",
    });
    has_type
        && is_constant(variant, value)
        && value.as_object().is_none_or(|fields| {
            variant.each("required").filter_map(|name| name.json.as_str()).all(|name| fields.contains_key(name))
                && fields.iter().all(|(name, value)| variant.field(name).is_none_or(|tag| is_constant(tag, value)))
        })
}
