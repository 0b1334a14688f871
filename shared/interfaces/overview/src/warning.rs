//! A warning about changes that cannot be reviewed.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::fact::{Fact, FactKind, Weight};

/// Its texts are safe to print.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Warning {
    /// An interface may fold the addresses.
    WithPlaces { text: String, places: String },
    /// As releases before 0.9 stored it.
    Whole(String),
}

impl Warning {
    pub(crate) fn new(text: impl Into<String>, places: String) -> Self {
        Self::WithPlaces { text: text.into(), places }
    }

    pub(crate) fn to_fact(&self, label: &'static str, weight: Weight) -> Fact {
        let fact = Fact::new(label, self.to_string(), weight).with_kind(FactKind::Unreviewable);
        match self {
            Self::WithPlaces { text, .. } => Fact { place: text.clone(), ..fact },
            Self::Whole(_) => fact,
        }
    }

    /// Returns the part that can be long.
    pub(crate) const fn long_part_mut(&mut self) -> &mut String {
        let (Self::WithPlaces { places: long, .. } | Self::Whole(long)) = self;
        long
    }
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::WithPlaces { text, places } => write!(f, "{text}: {places}"),
            Self::Whole(text) => f.write_str(text),
        }
    }
}
