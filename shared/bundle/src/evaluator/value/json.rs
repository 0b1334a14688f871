//! Values from and to JSON.

use serde_json::Value as Json;

use super::{Shape, Value};

/// A value with more parts counts as unknown.
const MOST_PARTS: usize = 1_000_000;

impl From<&Json> for Value {
    fn from(json: &Json) -> Self {
        match json {
            Json::Null => Self::null(),
            Json::Bool(flag) => Self::boolean(*flag),
            Json::Number(number) => Self::number(&number.to_string()),
            Json::String(text) => Self::text(text.as_str()),
            Json::Array(items) => Self::tuple(items.iter().map(Self::from)),
            Json::Object(fields) => Self::object(fields.iter().map(|(name, field)| (name.clone(), field.into()))),
        }
    }
}

impl Value {
    /// The whole value, if it is known with all its types.
    pub(crate) fn json(&self) -> Option<Json> {
        self.json_with(&|scalar| match scalar.only()? {
            Shape::Bool(flag) => Some(Json::Bool(*flag)),
            Shape::Number(number) => serde_json::from_str(number.as_str()).ok(),
            _ => scalar.exact().map(Json::String),
        })
    }

    /// The same with numbers and booleans as texts, for a reader that converts them.
    pub(crate) fn json_of_texts(&self) -> Option<Json> {
        self.json_with(&|scalar| scalar.exact().map(Json::String))
    }

    fn json_with(&self, scalar: &dyn Fn(&Self) -> Option<Json>) -> Option<Json> {
        match self.only() {
            _ if self.size() > MOST_PARTS => None,
            Some(Shape::Null) => Some(Json::Null),
            Some(Shape::Tuple(items)) => items.iter().map(|item| item.json_with(scalar)).collect(),
            Some(Shape::Object(object)) if object.is_closed() => {
                object.entries().map(|(key, field)| Some((key.exact()?.to_owned(), field.json_with(scalar)?))).collect()
            }
            _ => scalar(self),
        }
    }
}
