//! Finds the way through JSON Schemas that refer to each other.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::schema::catalog::API;

/// Schemas by the names of their files.
#[derive(Debug)]
pub struct SchemaFiles(pub BTreeMap<String, Value>);

/// A schema in one of the files.
#[derive(Debug, Clone, Copy)]
pub struct Subschema<'a> {
    all: &'a SchemaFiles,
    file: &'a str,
    /// The schema itself.
    pub json: &'a Value,
}

impl SchemaFiles {
    /// The schema of the document with this name, such as `workspace`.
    pub fn document(&self, name: &str) -> Option<Subschema<'_>> {
        self.at(&format!("{name}.v1.json"), "")
    }

    /// The schema at a JSON pointer in a file.
    pub fn at(&self, file: &str, pointer: &str) -> Option<Subschema<'_>> {
        let (file, json) = self.0.get_key_value(file)?;
        Some(Subschema { all: self, file, json: json.pointer(pointer)? })
    }
}

impl<'a> Subschema<'a> {
    /// What a keyword has.
    pub fn get(self, keyword: &str) -> Option<Self> {
        Some(Self { json: self.json.get(keyword)?, ..self })
    }

    /// The items of a keyword such as `oneOf`.
    pub fn each(self, keyword: &str) -> impl Iterator<Item = Self> + use<'a> {
        self.json.get(keyword).and_then(Value::as_array).into_iter().flatten().map(move |json| Self { json, ..self })
    }

    /// The schema to which `$ref` leads.
    pub fn referenced(self) -> Option<Self> {
        let reference = self.json.get("$ref")?.as_str()?;
        let (file, pointer) = reference.split_once('#').unwrap_or((reference, ""));
        self.all.at(if file.is_empty() { self.file } else { file.trim_start_matches("schemas/") }, pointer)
    }

    /// The schema of a field. `None` if this schema does not describe the field, or forbids it.
    pub fn field(self, name: &str) -> Option<Self> {
        let named = self.get("properties").and_then(|fields| fields.get(name));
        named.or_else(|| self.get("additionalProperties")).filter(|schema| *schema.json != false)
    }

    /// Whether this is a structure of the API, and not of a stored record.
    pub fn is_of_api(self) -> bool {
        self.file == API
    }
}
