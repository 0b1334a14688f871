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
        if self.field(path, name).is_none() {
            self.open(path)?.append(name, input(value));
        }
        Ok(())
    }

    /// Changes the value of a field, if the object at `path` has that field.
    pub(super) fn replace(&self, path: &[&str], name: &str, value: Value) -> Result<(), String> {
        if let Some(field) = self.open(path)?.get(name) {
            field.set_value(input(value));
        }
        Ok(())
    }

    /// Gives a field of the object at `path` this value.
    pub(super) fn set(&self, path: &[&str], name: &str, value: Value) -> Result<(), String> {
        self.replace(path, name, value.clone())?;
        self.add(path, name, value)
    }

    /// Removes a field of the object at `path`.
    pub(super) fn remove(&self, path: &[&str], name: &str) -> Result<(), String> {
        if let Some(field) = self.open(path)?.get(name) {
            field.remove();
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
        let present = self.field(path, name).unwrap_or_default();
        let present = present.as_array().map(Vec::as_slice).unwrap_or_default();
        for item in items {
            if present.iter().all(|own| key(own) != key(&item)) {
                let list = self.open(path)?.array_value_or_create(name).ok_or_else(|| wrong_type(name))?;
                list.append(input(item));
            }
        }
        Ok(())
    }

    pub(super) fn text(&self) -> String {
        self.0.to_string()
    }

    /// The value of a field of the object at `path`, if there is one.
    pub(super) fn field(&self, path: &[&str], name: &str) -> Option<Value> {
        let mut object = self.0.object_value()?;
        for step in path {
            object = object.object_value(step)?;
        }
        object.get(name)?.value()?.to_serde_value()
    }

    /// The object at `path`, ready for an addition: it exists, and it and those around it have a line for each field.
    fn open(&self, path: &[&str]) -> Result<CstObject, String> {
        let mut object = self.0.object_value_or_create().ok_or("the file does not contain a JSON object")?;
        object.ensure_multiline();
        for step in path {
            object = object.object_value_or_create(step).ok_or_else(|| wrong_type(step))?;
            object.ensure_multiline();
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
