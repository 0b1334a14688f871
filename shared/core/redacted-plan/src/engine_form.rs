//! Assembles the paths of a projection into values and masks, as plan JSON has them.

use std::collections::BTreeMap;

use plangate_plan::address::AddressParts;
use plangate_plan::canonical::{write_list, write_string, write_value};
use plangate_plan::path::OwnedPathStep;
use plangate_plan::value::Value;

use crate::changes::{ResourceChange, Shown};

/// Replaces a sensitive value.
const SENSITIVE: &str = "(sensitive)";

/// A JSON value that is assembled path by path.
#[derive(Default)]
pub(super) enum JsonNode {
    #[default]
    Empty,
    Leaf(Vec<u8>),
    Object(BTreeMap<String, JsonNode>),
    Array(Vec<JsonNode>),
}

impl JsonNode {
    /// Inserts `leaf` at `path`. Returns false if the path contradicts an earlier one.
    pub(super) fn insert(&mut self, path: &[OwnedPathStep], leaf: Vec<u8>) -> bool {
        let Some(node) = self.get_or_insert(path) else { return false };
        let was_empty = matches!(node, Self::Empty);
        *node = Self::Leaf(leaf);
        was_empty
    }

    /// Makes the containers around an unknown value, as the engines write them: an unknown element of a list is null, and an unknown
    /// field is missing. Returns false if the path contradicts an earlier one.
    pub(super) fn reserve(&mut self, path: &[OwnedPathStep]) -> bool {
        match path.split_last() {
            Some((OwnedPathStep::Key(_), around)) => self.get_or_insert(around).and_then(Self::fields).is_some(),
            _ => self.get_or_insert(path).is_some(),
        }
    }

    /// Returns the node at `path`, and creates it if it is missing.
    fn get_or_insert(&mut self, path: &[OwnedPathStep]) -> Option<&mut Self> {
        let mut node = self;
        for step in path {
            node = match step {
                OwnedPathStep::Key(key) => node.fields()?.entry(key.clone()).or_default(),
                OwnedPathStep::Position(position) => node.element(*position)?,
            };
        }
        Some(node)
    }

    fn fields(&mut self) -> Option<&mut BTreeMap<String, Self>> {
        if matches!(self, Self::Empty) {
            *self = Self::Object(BTreeMap::new());
        }
        if let Self::Object(fields) = self { Some(fields) } else { None }
    }

    fn element(&mut self, position: usize) -> Option<&mut Self> {
        if matches!(self, Self::Empty) {
            *self = Self::Array(Vec::new());
        }
        let Self::Array(items) = self else { return None };
        // This cannot grow without limit, because a projection has an entry for each element of a split list.
        if position >= items.len() {
            items.resize_with(position + 1, Self::default);
        }
        items.get_mut(position)
    }

    /// Writes the value where readers need an object. A resource that is redacted or unknown as a whole has no fields.
    pub(super) fn write_object(&self, out: &mut Vec<u8>, empty: &[u8]) {
        if matches!(self, Self::Object(_)) {
            self.write(out, empty);
        } else {
            out.extend_from_slice(b"{}");
        }
    }

    /// Writes the value. `empty` is written for a part without a value.
    fn write(&self, out: &mut Vec<u8>, empty: &[u8]) {
        match self {
            Self::Empty => out.extend_from_slice(empty),
            Self::Leaf(bytes) => out.extend_from_slice(bytes),
            Self::Object(fields) => {
                out.push(b'{');
                write_list(out, fields, |out, (key, node)| {
                    write_string(out, key);
                    out.push(b':');
                    node.write(out, empty);
                });
                out.push(b'}');
            }
            Self::Array(items) => {
                out.push(b'[');
                write_list(out, items, |out, node| node.write(out, empty));
                out.push(b']');
            }
        }
    }
}

/// One side of a change: the values, and the masks for sensitive and unknown values.
#[derive(Default)]
pub(super) struct ChangeSide {
    pub(super) values: JsonNode,
    pub(super) sensitive: JsonNode,
    pub(super) unknown: JsonNode,
}

impl ChangeSide {
    /// Whether the resource exists on this side.
    pub(super) const fn exists(&self) -> bool {
        !matches!(self.values, JsonNode::Empty)
    }

    /// Inserts one shown value. Returns false if its path contradicts an earlier one.
    pub(super) fn insert(&mut self, path: &[OwnedPathStep], shown: &Shown<Value<'_>>) -> bool {
        match shown {
            Shown::Known(value) => {
                let mut leaf = Vec::new();
                write_value(&mut leaf, value);
                self.values.insert(path, leaf)
            }
            Shown::Sensitive => self.insert_redacted(path, &Value::String(SENSITIVE.into())),
            Shown::Unknown => self.unknown.insert(path, b"true".to_vec()),
        }
    }

    /// Inserts a redacted value, with `substitute` in its place. Returns false if its path contradicts an earlier one.
    pub(super) fn insert_redacted(&mut self, path: &[OwnedPathStep], substitute: &Value<'_>) -> bool {
        let mut leaf = Vec::new();
        write_value(&mut leaf, substitute);
        self.values.insert(path, leaf) && self.sensitive.insert(path, b"true".to_vec())
    }
}

pub(super) fn write_field(out: &mut Vec<u8>, name: &str, node: &JsonNode, empty: &[u8]) {
    out.push(b',');
    write_string(out, name);
    out.push(b':');
    node.write(out, empty);
}

/// Writes a further field with a text, if there is one.
pub(super) fn write_text(out: &mut Vec<u8>, name: &str, text: Option<&str>) {
    if let Some(text) = text {
        out.push(b',');
        write_string(out, name);
        out.push(b':');
        write_string(out, text);
    }
}

/// Writes the further fields that name a resource.
pub(super) fn write_address(out: &mut Vec<u8>, resource: &ResourceChange<'_, Value<'_>>, parts: &AddressParts<'_>) {
    write_text(out, "address", Some(&resource.address));
    write_text(out, "type", Some(&resource.kind));
    write_text(out, "mode", Some(parts.mode));
    write_text(out, "name", Some(parts.name));
    write_text(out, "module_address", parts.module);
    if let Some(index) = &parts.index {
        out.extend_from_slice(br#","index":"#);
        index.write(out);
    }
}
