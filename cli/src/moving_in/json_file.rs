//! Additions to a JSON file that people have written. All that is in it stays, with its layout.

use jsonc_parser::ParseOptions;
use jsonc_parser::cst::{CstInputValue, CstObject, CstRootNode};
use serde_json::Value;

pub(super) struct JsonFile(CstRootNode);

impl JsonFile {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        CstRootNode::parse(text, &ParseOptions::default()).map(Self).map_err(|error| error.to_string())
    }

    /// Gives a field of the object at `path` its value, unless it has one.
    pub(super) fn add(&self, path: &[&str], name: &str, value: Value) -> Result<(), String> {
        let object = self.object(path)?;
        if object.get(name).is_none() {
            object.append(name, input(value));
        }
        Ok(())
    }

    /// Adds those `items` to a list that are not in it, by `key`.
    pub(super) fn extend(
        &self,
        path: &[&str],
        name: &str,
        items: Vec<Value>,
        key: fn(&Value) -> &Value,
    ) -> Result<(), String> {
        if items.is_empty() {
            return Ok(());
        }
        let list = self.object(path)?.array_value_or_create(name).ok_or_else(|| wrong_type(name))?;
        let present: Vec<Value> = list.elements().iter().filter_map(|element| element.to_serde_value()).collect();
        for item in items {
            if present.iter().all(|own| key(own) != key(&item)) {
                list.append(input(item));
            }
        }
        Ok(())
    }

    pub(super) fn text(&self) -> String {
        self.0.to_string()
    }

    /// The object at `path`, which is created if it is missing.
    fn object(&self, path: &[&str]) -> Result<CstObject, String> {
        let mut object = self.0.object_value_or_create().ok_or("the file is no object")?;
        for name in path {
            object = object.object_value_or_create(name).ok_or_else(|| wrong_type(name))?;
        }
        Ok(object)
    }
}

fn wrong_type(name: &str) -> String {
    format!("`{name}` has a value of the wrong type")
}

fn input(value: Value) -> CstInputValue {
    match value {
        Value::Null => CstInputValue::Null,
        Value::Bool(flag) => CstInputValue::Bool(flag),
        Value::Number(number) => CstInputValue::Number(number.to_string()),
        Value::String(text) => CstInputValue::String(text),
        Value::Array(items) => CstInputValue::Array(items.into_iter().map(input).collect()),
        Value::Object(fields) => {
            CstInputValue::Object(fields.into_iter().map(|(name, value)| (name, input(value))).collect())
        }
    }
}
