//! Conditions on the attributes of a resource, such as `{skip_final_snapshot: unset, versioning.enabled: true}`.

use std::fmt;

use serde::de::{MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};

/// Conditions that must all hold, in the order in which they are written.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Conditions(pub Vec<Condition>);

/// A condition on one attribute.
#[derive(Debug, PartialEq, Eq)]
pub struct Condition {
    /// An attribute, or `block.attribute`.
    pub path: String,
    /// Its value.
    pub expected: Expected,
}

/// The value that a condition expects.
#[derive(Debug, PartialEq, Eq)]
pub enum Expected {
    /// `unset`: missing, null, empty, false or 0.
    Unset,
    /// `set`: anything else.
    Set,
    /// A word, a number or a boolean, or a list of words.
    OneOf(Vec<String>),
}

impl Conditions {
    /// The top-level attributes that they read, in their order.
    pub fn attributes(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter_map(|condition| condition.path.split('.').next())
    }
}

impl<'de> Deserialize<'de> for Conditions {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(ConditionsVisitor)
    }
}

struct ConditionsVisitor;

impl<'de> Visitor<'de> for ConditionsVisitor {
    type Value = Conditions;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a mapping from attributes to their values")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Conditions, A::Error> {
        let mut conditions = Vec::new();
        while let Some((path, expected)) = map.next_entry()? {
            conditions.push(Condition { path, expected });
        }
        Ok(Conditions(conditions))
    }
}

impl<'de> Deserialize<'de> for Expected {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ExpectedVisitor)
    }
}

struct ExpectedVisitor;

impl<'de> Visitor<'de> for ExpectedVisitor {
    type Value = Expected;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("`set`, `unset`, a value, or a list of words")
    }

    fn visit_str<E>(self, word: &str) -> Result<Expected, E> {
        Ok(match word {
            "unset" => Expected::Unset,
            "set" => Expected::Set,
            _ => Expected::OneOf(vec![word.to_owned()]),
        })
    }

    fn visit_bool<E>(self, flag: bool) -> Result<Expected, E> {
        Ok(Expected::OneOf(vec![flag.to_string()]))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Expected, E> {
        Ok(Expected::OneOf(vec![number.to_string()]))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Expected, E> {
        Ok(Expected::OneOf(vec![number.to_string()]))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Expected, A::Error> {
        let words = std::iter::from_fn(|| list.next_element().transpose());
        words.collect::<Result<_, _>>().map(Expected::OneOf)
    }
}
