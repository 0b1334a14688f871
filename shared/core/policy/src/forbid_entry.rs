//! An entry of `forbid`, as a policy has it.

use std::collections::BTreeSet;

use plangate_base::pattern::Pattern;
use plangate_base::schema;
use plangate_findings::Grade;
use plangate_plan::document::Row;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::selector::{Selector, is_valid_id};

const MAX_ENTRIES: usize = 50;
/// With the name, a message fits into the detail of a failure.
const MAX_MESSAGE_CHARS: usize = 300;

/// Changes that are blocked, whoever approves them. An entry with only `types` or `addresses` blocks every change to
/// those resources.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(extend("anyOf" = [
    schema::has_items("reasons"),
    schema::has_items("grades"),
    schema::has_items("rules"),
    schema::has_items("types"),
    schema::has_items("addresses"),
]))]
pub struct ForbidEntry {
    /// The name under which messages refer to this `forbid` entry. It must be unique in the policy.
    #[schemars(pattern("^[A-Za-z0-9._-]{1,64}$"))]
    pub name: String,
    /// Why the change is forbidden, and what to do instead. This message is shown in pull requests and in Slack.
    #[schemars(length(min = 1, max = MAX_MESSAGE_CHARS))]
    pub message: String,
    /// The finding codes that this entry forbids, such as `protected-resource-deleted`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "Vec<schema::FindingCode>")]
    pub reasons: Vec<String>,
    /// Forbids `access-widened` findings of these grades (kinds of wider access). `reasons` does not need to list that
    /// code. See docs/reference/access-findings.md#grades.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub grades: Vec<Grade>,
    /// Forbids the denials (`own-rule-denied`) of the custom rules with these ids. `reasons` does not need to list that
    /// code.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(inner(pattern("^[A-Za-z0-9._-]{1,64}$")))]
    pub rules: Vec<String>,
    /// Limits the entry to resource types that match these patterns. Without `reasons`, `grades` or `rules`, every
    /// change to those resources is forbidden.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub types: Vec<Pattern>,
    /// Limits the entry to resource addresses that match these patterns. An address without `*` works like `-target`:
    /// it includes all instances of a resource, or all resources of a module. Instance keys can be left out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<Pattern>,
    /// What happens when the plan does not show whether the entry matches, for example because a value is unknown. If
    /// true, the run fails. If false, the run requires manual approval.
    #[serde(default)]
    pub strict: bool,
    /// What happens when the entry matches: `enforce` fails the run, and `warn` only shows a warning.
    #[serde(default)]
    pub mode: ForbidMode,
}

/// What happens when a `forbid` entry matches.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ForbidMode {
    /// The run fails.
    #[default]
    Enforce,
    /// The run shows a warning, and continues as it would without the entry.
    Warn,
}

impl ForbidEntry {
    /// Returns which findings the entry is about.
    pub fn selector(&self) -> Selector<'_> {
        let Self { reasons, grades, rules, types, addresses, .. } = self;
        Selector { reasons, grades, rules, types, addresses, includes_children: true }
    }

    /// Whether a match fails a run.
    pub fn is_enforced(&self) -> bool {
        self.mode == ForbidMode::Enforce
    }

    /// Whether the entry is about every change of certain resources, and this is one.
    pub fn matches_change(&self, row: &Row<'_>) -> bool {
        let selector = self.selector();
        let previous = row.details.as_deref().and_then(|details| details.previous.as_deref());
        !selector.is_about_reasons()
            && (row.is_relocated() || !row.actions.is_no_op() && !row.actions.only_reads())
            && previous.into_iter().chain([row.address.as_ref()]).any(|address| selector.covers(address))
    }

    fn problem(&self) -> Option<&'static str> {
        if !self.rules.iter().chain([&self.name]).all(|name| is_valid_id(name)) {
            Some("needs a `name` and `rules` of 1 to 64 letters, digits, `.`, `_` or `-`")
        } else if !(1..=MAX_MESSAGE_CHARS).contains(&self.message.chars().count()) {
            Some("needs a `message` of 1 to 300 characters in each entry")
        } else if !self.selector().is_about_reasons() && !self.selector().is_about_resources() {
            Some("needs `reasons`, `grades`, `rules`, `types` or `addresses` in each entry")
        } else {
            None
        }
    }
}

/// Returns what is wrong with the first invalid entry.
pub(crate) fn problem_of(entries: &[ForbidEntry]) -> Option<&'static str> {
    if entries.len() > MAX_ENTRIES {
        Some("can have at most 50 entries")
    } else if BTreeSet::from_iter(entries.iter().map(|entry| &entry.name)).len() < entries.len() {
        Some("has two entries with the same `name`")
    } else {
        entries.iter().find_map(ForbidEntry::problem)
    }
}
