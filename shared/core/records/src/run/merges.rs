//! Runs that contain several merges. Each merge needs its approvals from people who are not behind that merge.

use std::collections::BTreeSet;

use plangate_base::ids::Person;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A merge or a direct push that a run applies.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct IncludedMerge {
    /// `#42`, or `commit 1a2b3c4d`.
    pub name: String,
    /// Who wrote, pushed, merged or proposed it.
    pub people: BTreeSet<Person>,
    /// Whether one of those people has no principal or asked a bot to write it, in which case two people must approve the merge.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unknown_person: bool,
}

impl IncludedMerge {
    /// `None` among the `people` is an account without a principal.
    pub fn new(name: String, people: BTreeSet<Option<Person>>) -> Self {
        Self { name, unknown_person: people.contains(&None), people: people.into_iter().flatten().collect() }
    }

    /// Whether all approvals that suffice for this merge also suffice for `other`.
    fn covers(&self, other: &Self) -> bool {
        self.people.is_superset(&other.people) && (self.unknown_person || !other.unknown_person)
    }
}

/// Returns the merges whose approvals have to be counted separately. Empty if one merge has the people of all.
pub fn counted_separately(merges: Vec<IncludedMerge>) -> Vec<IncludedMerge> {
    let mut kept: Vec<IncludedMerge> = Vec::new();
    for merge in merges {
        if !kept.iter().any(|other| other.covers(&merge)) {
            kept.retain(|other| !merge.covers(other));
            kept.push(merge);
        }
    }
    if kept.len() > 1 { kept } else { Vec::new() }
}
