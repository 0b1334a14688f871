//! The detail of a finding about a need or a constraint of the catalog.

use serde::{Deserialize, Serialize};

/// With more, a record would shorten the path, and lose its end.
const MAX_PARTY_BYTES: usize = 330;

/// Which rule a change breaks, and who is concerned. It has only ids, addresses, positions and a port that is not redacted.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct BrokenRule {
    /// The attribute of the finding's resource. Empty if it is about all of it.
    pub attribute: String,
    /// The type in whose entry the rule stands.
    pub kind: String,
    pub id: String,
    pub parties: Parties,
}

/// Resources are named by their displayed addresses.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Parties {
    /// The resource that the sentence is about, unless that is the finding's own.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub who: Option<String>,
    /// What it cannot use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub what: Option<String>,
    /// The role or the security group that lacks the access.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// The position of the block, or of the value that names an object outside the workspace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<usize>,
    /// The position of the missing action among those of the need. For traffic, 0 is the way in and 1 the way out.
    #[serde(skip_serializing_if = "is_default")]
    pub action: usize,
    /// For traffic, the port of the target.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// Whether the need was met before. Otherwise it is new.
    #[serde(skip_serializing_if = "is_default")]
    pub was_met: bool,
    /// Whether something outside the workspace may meet the need. For a conflict of rules, whether a later change may end it.
    #[serde(skip_serializing_if = "is_default")]
    pub is_open: bool,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl BrokenRule {
    pub(crate) fn to_text(&self) -> String {
        let json = |parties: &Parties| serde_json::to_string(parties).unwrap_or_default();
        let without_addresses = || json(&Parties { who: None, what: None, by: None, at: None, ..self.parties });
        let without_role = || json(&Parties { by: None, ..self.parties.clone() });
        let fits = |text: &String| text.len() <= MAX_PARTY_BYTES;
        let parties = Some(json(&self.parties)).filter(fits).or_else(|| Some(without_role()).filter(fits));
        format!("{} breaks {}/{} {}", self.attribute, self.kind, self.id, parties.unwrap_or_else(without_addresses))
    }

    pub(crate) fn from_text(text: &str) -> Option<Self> {
        let (attribute, rest) = text.split_once(" breaks ")?;
        let (kind, rest) = rest.split_once('/')?;
        let (id, parties) = rest.split_once(' ')?;
        let [attribute, kind, id] = [attribute, kind, id].map(str::to_owned);
        Some(Self { attribute, kind, id, parties: serde_json::from_str(parties).ok()? })
            .filter(|one| one.to_text() == text)
    }
}
