//! What a sentence calls an object, such as "table `ledger`".

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::quote::escape_name;
use crate::text::{Part, Text};

/// The kind and the name of an object. Both are safe to print.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ObjectName {
    /// For example `log group`.
    pub noun: String,
    /// The escaped name, or the address if no name is visible.
    pub name: String,
    /// Whether `name` is only that of a resource which configures the object.
    pub is_name_of_part: bool,
}

impl ObjectName {
    /// Escapes `name`.
    pub fn new(noun: impl Into<String>, name: &str) -> Self {
        Self { noun: noun.into(), name: escape_name(name), is_name_of_part: false }
    }

    /// Returns the words after the noun.
    pub fn name_to_text(&self) -> Text {
        let preposition = if self.is_name_of_part { "of " } else { "" };
        Text::from_iter([Part::Words(preposition.into()), Part::Name(self.name.clone())])
    }

    /// Returns the noun and the name as ordinary parts.
    pub fn to_text(&self) -> Text {
        let mut text = Text::from(format!("{} ", self.noun));
        text.append(&self.name_to_text());
        text
    }
}

impl fmt::Display for ObjectName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_text().fmt(f)
    }
}
