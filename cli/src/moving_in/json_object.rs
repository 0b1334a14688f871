//! An object of a JSON file that people have written. A change keeps the order of its fields, and the text of all other values.

use serde::de::{DeserializeOwned, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;
use serde_json::value::RawValue;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct JsonObject {
    /// Each name with the text of its value.
    fields: Vec<(String, String)>,
    /// The number of objects around it.
    depth: usize,
}

impl<'de> Deserialize<'de> for JsonObject {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Fields;
        impl<'de> Visitor<'de> for Fields {
            type Value = JsonObject;

            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<JsonObject, A::Error> {
                let mut object = JsonObject::default();
                while let Some((name, value)) = map.next_entry::<String, Box<RawValue>>()? {
                    object.fields.push((name, value.get().to_owned()));
                }
                Ok(object)
            }
        }
        deserializer.deserialize_map(Fields)
    }
}

impl JsonObject {
    /// The value of a field, if there is one.
    pub(super) fn get<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, String> {
        let text = self.fields.iter().find(|(own, _)| own == name).map(|(_, text)| serde_json::from_str(text));
        text.transpose().map_err(|_| format!("`{name}` has a value of the wrong type"))
    }

    /// Gives a field its value, unless it has one.
    pub(super) fn add(&mut self, name: &str, value: &impl Serialize) {
        if self.fields.iter().all(|(own, _)| own != name) {
            self.set_value(name, value);
        }
    }

    /// Adds those `items` to a list that are not in it, by `key`.
    pub(super) fn extend<K: PartialEq>(
        &mut self,
        name: &str,
        items: Vec<Value>,
        key: impl Fn(&Value) -> K,
    ) -> Result<(), String> {
        let list: Vec<Value> = self.get(name)?.unwrap_or_default();
        let new: Vec<Value> = items.into_iter().filter(|item| list.iter().all(|own| key(own) != key(item))).collect();
        if !new.is_empty() {
            self.set_value(name, &[list, new].concat());
        }
        Ok(())
    }

    /// Changes the object in a field, which need not exist.
    pub(super) fn change(
        &mut self,
        name: &str,
        change: impl FnOnce(&mut Self) -> Result<(), String>,
    ) -> Result<(), String> {
        let before = Self { depth: self.depth + 1, ..self.get(name)?.unwrap_or_default() };
        let mut after = before.clone();
        change(&mut after)?;
        if after != before {
            self.set(name, after.text());
        }
        Ok(())
    }

    pub(super) fn text(&self) -> String {
        let indent = "  ".repeat(self.depth);
        let lines =
            self.fields.iter().map(|(name, text)| format!("\n{indent}  {}: {text}", Value::from(name.as_str())));
        format!("{{{}\n{indent}}}", Vec::from_iter(lines).join(","))
    }

    fn set_value(&mut self, name: &str, value: &impl Serialize) {
        let text = format!("{:#}", serde_json::json!(value));
        self.set(name, text.replace('\n', &format!("\n{}", "  ".repeat(self.depth + 1))));
    }

    fn set(&mut self, name: &str, text: String) {
        match self.fields.iter_mut().find(|(own, _)| own == name) {
            Some((_, own)) => *own = text,
            None => self.fields.push((name.to_owned(), text)),
        }
    }
}
