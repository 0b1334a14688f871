//! Converts values from and to JSON.

use serde_json::Value as Json;

use super::{AbstractValue, ValueShape};

/// A value with more parts counts as unknown.
const MAX_JSON_NODES: usize = 1_000_000;

impl From<&Json> for AbstractValue {
    fn from(json: &Json) -> Self {
        match json {
            Json::Null => Self::null(),
            Json::Bool(flag) => Self::from_bool(*flag),
            Json::Number(number) => Self::from_digits(&number.to_string()),
            Json::String(text) => Self::from_string(text.as_str()),
            Json::Array(items) => Self::tuple(items.iter().map(Self::from)),
            Json::Object(fields) => Self::object(fields.iter().map(|(name, field)| (name.clone(), field.into()))),
        }
    }
}

impl AbstractValue {
    /// Converts the value to JSON, if it is fully known, including its types.
    pub fn to_json(&self) -> Option<Json> {
        self.to_json_with(&|scalar| match scalar.single_shape()? {
            ValueShape::Bool(flag) => Some(Json::Bool(*flag)),
            ValueShape::Number(number) => serde_json::from_str(number.as_str()).ok(),
            _ => scalar.to_exact_string().map(Json::String),
        })
    }

    /// Like [`Self::to_json`], but writes numbers and booleans as strings.
    pub fn to_stringified_json(&self) -> Option<Json> {
        self.to_json_with(&|scalar| scalar.to_exact_string().map(Json::String))
    }

    fn to_json_with(&self, scalar: &dyn Fn(&Self) -> Option<Json>) -> Option<Json> {
        match self.single_shape() {
            _ if self.node_count() > MAX_JSON_NODES => None,
            Some(ValueShape::Null) => Some(Json::Null),
            Some(ValueShape::Tuple(items)) => items.iter().map(|item| item.to_json_with(scalar)).collect(),
            Some(ValueShape::Object(object)) if object.is_closed() => object
                .entries()
                .map(|(key, field)| Some((key.as_exact()?.to_owned(), field.to_json_with(scalar)?)))
                .collect(),
            _ => scalar(self),
        }
    }
}
