//! Toggles: the variables of a configuration that avoid a finding. They stand in the policy whose findings they avoid.

use std::collections::BTreeMap;

use plangate_base::pattern::Pattern;
use plangate_base::schema;
use plangate_findings::{Detail, FindingCode, FindingRecord};
use plangate_plan::address::type_of_address;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The most toggles of a policy.
const MOST_TOGGLES: usize = 100;
/// The most variables that one toggle can set.
const MOST_VARIABLES: usize = 20;
/// The longest `note`, in characters.
const LONGEST_NOTE: usize = 200;

/// The alternative variable values that `plangate reassemble` can try in order to avoid findings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "policy.v1.reassembly")]
pub struct ReassemblyRules {
    /// Each toggle is a set of variable values that may avoid certain findings. For each finding, `plangate reassemble`
    /// tries the first toggle that matches.
    #[schemars(length(min = 1, max = MOST_TOGGLES))]
    pub toggles: Vec<Toggle>,
    /// The maximum number of variables that `plangate reassemble` can change, across all toggles.
    #[serde(default = "five")]
    #[schemars(range(min = 1))]
    pub max_variables: u8,
}

const fn five() -> u8 {
    5
}

/// Variable values that may avoid certain findings. A finding matches if its code is one of `reasons`, its resource
/// type matches one of `types`, and its address matches one of `addresses`. An omitted list matches every finding.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(extend("anyOf" = [
    schema::has_items("reasons"),
    schema::has_items("types"),
    schema::has_items("addresses"),
]))]
pub struct Toggle {
    /// The finding codes for which these variable values are tried. `own-rule-denied:ID` selects one custom rule.
    /// Default: all codes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("items" = { "anyOf": [schema::reference("common.v1.finding_reason"), { "type": "string", "pattern": "^own-rule-denied:." }] }))]
    pub reasons: Vec<String>,
    /// Limits the toggle to findings on resource types that match these patterns. Default: all types.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub types: Vec<Pattern>,
    /// Limits the toggle to findings on resource addresses that match these patterns. Default: all addresses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<Pattern>,
    /// The variable values to try, by variable name. They are only tried if the configuration declares all of these
    /// variables.
    #[schemars(extend("minProperties" = 1))]
    #[schemars(extend("maxProperties" = 20))]
    #[schemars(extend("propertyNames" = { "pattern": "^[A-Za-z_][A-Za-z0-9_-]*$" }))]
    pub set: BTreeMap<String, Value>,
    /// If true, `plangate reassemble` tries these variable values without asking the proposer for confirmation.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(!skip_serializing_if)]
    pub automatic: bool,
    /// A one-line explanation that is shown when these variable values are tried.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = LONGEST_NOTE), pattern(schema::LINE_OR_EMPTY))]
    pub note: Option<String>,
}

impl Toggle {
    /// Whether it avoids this finding.
    pub fn avoids(&self, finding: &FindingRecord) -> bool {
        let address = finding.address.as_deref();
        let matches = |patterns: &[Pattern], text: Option<&str>| {
            patterns.is_empty() || text.is_some_and(|text| patterns.iter().any(|pattern| pattern.matches(text)))
        };
        let is_meant = |reason: &String| match reason.split_once(':') {
            Some((code, rule)) => code == finding.reason && finding.detail() == Some(Detail::Rule(rule.to_owned())),
            None => *reason == finding.reason,
        };
        (self.reasons.is_empty() || self.reasons.iter().any(is_meant))
            && matches(&self.types, address.and_then(type_of_address))
            && matches(&self.addresses, address)
    }

    /// The codes of its reasons, to check them.
    pub(super) fn codes(&self) -> impl Iterator<Item = &str> {
        self.reasons.iter().map(|reason| match reason.split_once(':') {
            Some((code, rule)) if code == FindingCode::CustomRuleDenied.code() && !rule.is_empty() => code,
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
            Some("has a toggle without `reasons`, `types` or `addresses`; each toggle needs at least one of them")
        } else if !(1..=MOST_VARIABLES).contains(&self.set.len()) || !self.set.keys().all(is_name) {
            Some("must have 1 to 20 valid variable names in the `set` of each toggle")
        } else if !self.note.as_ref().is_none_or(is_plain) {
            Some("has a toggle whose `note` is not a single line of at most 200 characters")
        } else {
            None
        }
    }
}

impl ReassemblyRules {
    /// What the types do not express, and is wrong.
    pub(super) fn problem(&self) -> Option<&'static str> {
        if !(1..=MOST_TOGGLES).contains(&self.toggles.len()) {
            return Some("must have 1 to 100 `toggles`");
        }
        if self.max_variables == 0 {
            return Some("must have a `max_variables` of at least 1");
        }
        self.toggles.iter().find_map(Toggle::problem)
    }
}
