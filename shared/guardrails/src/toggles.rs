//! Toggles: the variables of a configuration that avoid a finding. They stand in the policy whose findings they avoid.

use std::collections::BTreeMap;

use plangate_base::pattern::Pattern;
use plangate_base::schema;
use plangate_plan::address::type_of_address;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::finding::Reason;
use crate::record::FindingRecord;

/// The most toggles of a policy.
const MOST_TOGGLES: usize = 100;
/// The most variables that one toggle can set.
const MOST_VARIABLES: usize = 20;
/// The longest `note`, in characters.
const LONGEST_NOTE: usize = 200;

/// What a policy says about reassembly.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "policy.v1.reassembly")]
pub struct ReassemblyRules {
    /// The toggles. The first one that is about a finding is tried.
    #[schemars(length(min = 1, max = MOST_TOGGLES))]
    pub toggles: Vec<Toggle>,
    /// How many variables may be changed in all.
    #[serde(default = "five")]
    #[schemars(range(min = 1))]
    pub max_variables: u8,
}

const fn five() -> u8 {
    5
}

/// Variables that avoid findings. A finding is meant if its reason is one of `reasons`, its resource has one of `types`, and its address
/// matches one of `addresses`. A missing list means every finding.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(extend("anyOf" = [
    schema::has_items("reasons"),
    schema::has_items("types"),
    schema::has_items("addresses"),
]))]
pub struct Toggle {
    /// The reasons of the findings. `own-rule-denied:ID` names a custom rule. Left out: every reason.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("items" = { "anyOf": [schema::reference("common.v1.finding_reason"), { "type": "string", "pattern": "^own-rule-denied:." }] }))]
    pub reasons: Vec<String>,
    /// Patterns of resource types.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub types: Vec<Pattern>,
    /// Patterns of addresses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<Pattern>,
    /// The variables and their values. It is about configurations that declare all of them.
    #[schemars(extend("minProperties" = 1))]
    #[schemars(extend("maxProperties" = 20))]
    #[schemars(extend("propertyNames" = { "pattern": "^[A-Za-z_][A-Za-z0-9_-]*$" }))]
    pub set: BTreeMap<String, Value>,
    /// Whether it is tried without asking the proposer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub automatic: bool,
    /// What it does, for people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = LONGEST_NOTE), pattern(schema::LINE_OR_EMPTY))]
    pub note: Option<String>,
}

impl Toggle {
    /// Whether it avoids this finding.
    #[must_use]
    pub fn avoids(&self, finding: &FindingRecord) -> bool {
        let address = finding.address.as_deref();
        let matches = |patterns: &[Pattern], text: Option<&str>| {
            patterns.is_empty() || text.is_some_and(|text| patterns.iter().any(|pattern| pattern.matches(text)))
        };
        let is_meant = |reason: &String| match reason.split_once(':') {
            Some((code, rule)) => code == finding.reason && finding.path.as_deref() == Some(rule),
            None => *reason == finding.reason,
        };
        (self.reasons.is_empty() || self.reasons.iter().any(is_meant))
            && matches(&self.types, address.and_then(type_of_address))
            && matches(&self.addresses, address)
    }

    /// The codes of its reasons, to check them.
    pub(super) fn codes(&self) -> impl Iterator<Item = &str> {
        self.reasons.iter().map(|reason| match reason.split_once(':') {
            Some((code, rule)) if code == Reason::CustomRuleDenied.code() && !rule.is_empty() => code,
            _ => reason,
        })
    }

    fn problem(&self) -> Option<&'static str> {
        let is_name = |name: &String| {
            let is_letter = |letter: char| letter.is_alphanumeric() || matches!(letter, '_' | '-');
            name.chars().all(is_letter) && name.starts_with(|first: char| first.is_alphabetic() || first == '_')
        };
        let is_plain = |note: &String| note.chars().count() <= LONGEST_NOTE && !note.chars().any(char::is_control);
        if self.reasons.is_empty() && self.types.is_empty() && self.addresses.is_empty() {
            Some("has a toggle that names no reasons, types or addresses")
        } else if !(1..=MOST_VARIABLES).contains(&self.set.len()) || !self.set.keys().all(is_name) {
            Some("has a toggle whose `set` does not name 1 to 20 variables")
        } else if !self.note.as_ref().is_none_or(is_plain) {
            Some("has a `note` over 200 characters or one line")
        } else {
            None
        }
    }
}

impl ReassemblyRules {
    /// What the types do not express, and is wrong.
    pub(super) fn problem(&self) -> Option<&'static str> {
        if !(1..=MOST_TOGGLES).contains(&self.toggles.len()) {
            return Some("has 1 to 100 toggles");
        }
        if self.max_variables == 0 {
            return Some("allows at least one variable in `max_variables`");
        }
        self.toggles.iter().find_map(Toggle::problem)
    }
}
