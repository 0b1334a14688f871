//! Parses JSON configuration as the engines do, keeping duplicate keys.

use std::fmt;

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};

/// A JSON value that keeps repeated keys: a parser that kept only the last would not see what the engine sees.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum JsonNode {
    /// A string.
    String(String),
    /// An array.
    Array(Vec<JsonNode>),
    /// An object, in the order of the text.
    Object(Vec<(String, JsonNode)>),
    /// `true` or `false`.
    Bool(bool),
    Null,
    Number(String),
}

impl JsonNode {
    /// Returns the members of an object, or of all objects in an array. The engines treat both forms alike.
    pub fn members(&self) -> Vec<(&str, &JsonNode)> {
        match self {
            Self::Object(members) => members.iter().map(|(key, value)| (key.as_str(), value)).collect(),
            Self::Array(items) => items.iter().flat_map(Self::members).collect(),
            Self::String(_) | Self::Bool(_) | Self::Null | Self::Number(_) => Vec::new(),
        }
    }

    /// Returns the bodies of the blocks of one type: the object itself, or the objects in an array.
    pub fn objects(&self) -> Vec<&JsonNode> {
        match self {
            Self::Array(items) => items.iter().flat_map(Self::objects).collect(),
            Self::Object(_) => vec![self],
            _ => Vec::new(),
        }
    }

    /// Whether an object at any depth has this key.
    pub fn has_key(&self, key: &str) -> bool {
        match self {
            Self::Array(items) => items.iter().any(|item| item.has_key(key)),
            Self::Object(members) => members.iter().any(|(name, value)| name == key || value.has_key(key)),
            _ => false,
        }
    }

    /// Returns every value stored under `key`.
    pub fn get_all<'a>(&'a self, key: &'a str) -> impl Iterator<Item = &'a JsonNode> {
        self.members().into_iter().filter(move |(name, _)| *name == key).map(|(_, value)| value)
    }

    /// Returns the content of a string node.
    pub fn as_str(&self) -> Option<&str> {
        match self {
            Self::String(text) => Some(text),
            _ => None,
        }
    }
}

impl<'de> Deserialize<'de> for JsonNode {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct NodeVisitor;

        impl<'de> Visitor<'de> for NodeVisitor {
            type Value = JsonNode;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("JSON")
            }

            fn visit_bool<E>(self, value: bool) -> Result<JsonNode, E> {
                Ok(JsonNode::Bool(value))
            }

            fn visit_i64<E>(self, number: i64) -> Result<JsonNode, E> {
                Ok(JsonNode::Number(number.to_string()))
            }

            fn visit_u64<E>(self, number: u64) -> Result<JsonNode, E> {
                Ok(JsonNode::Number(number.to_string()))
            }

            fn visit_f64<E>(self, number: f64) -> Result<JsonNode, E> {
                Ok(JsonNode::Number(number.to_string()))
            }

            fn visit_unit<E>(self) -> Result<JsonNode, E> {
                Ok(JsonNode::Null)
            }

            fn visit_str<E>(self, text: &str) -> Result<JsonNode, E> {
                Ok(JsonNode::String(text.to_owned()))
            }

            fn visit_string<E>(self, text: String) -> Result<JsonNode, E> {
                Ok(JsonNode::String(text))
            }

            fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<JsonNode, A::Error> {
                let mut list = Vec::new();
                while let Some(item) = items.next_element()? {
                    list.push(item);
                }
                Ok(JsonNode::Array(list))
            }

            fn visit_map<A: MapAccess<'de>>(self, mut members: A) -> Result<JsonNode, A::Error> {
                let mut object = Vec::new();
                while let Some(member) = members.next_entry()? {
                    object.push(member);
                }
                Ok(JsonNode::Object(object))
            }
        }

        deserializer.deserialize_any(NodeVisitor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_key_is_not_lost() {
        let json: JsonNode =
            serde_json::from_str(r#"{"module":{"a":{}},"module":[{"b":{}},{"c":{}}],"n":1e999999,"x":null}"#).unwrap();
        let names: Vec<_> = json.get_all("module").flat_map(JsonNode::members).map(|(name, _)| name).collect();
        assert_eq!(names, ["a", "b", "c"]);
    }
}
