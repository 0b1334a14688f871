//! How the summary of a plan names a type.

use std::collections::BTreeMap;

use plangate_base::pattern::Pattern;
use serde::Deserialize;

/// The first rule that fits a type decides.
#[derive(Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SummaryRule {
    pub types: Vec<Pattern>,
    /// What it is called among other types. Without one, it has its noun in findings.
    pub noun: Option<String>,
    /// Other nouns, by an attribute and its value: `{engine: {postgres: PostgreSQL database}}`.
    pub variants: BTreeMap<String, BTreeMap<String, String>>,
    /// Types of equal importance are named in the order of their rules.
    pub importance: Importance,
    /// The few attributes that describe one.
    pub described_by: Vec<String>,
    /// For a type that only supports another: the attributes that can name that one, each with its type.
    pub part_of: BTreeMap<String, String>,
    /// Whether such parts are worth a mention, as in "a VPC with 9 subnets".
    pub is_counted: bool,
}

/// The most important comes first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Importance {
    /// It holds data or does the work.
    High,
    #[default]
    Normal,
    /// It comes with most others, as a role does.
    Low,
    /// It is only named if nothing else is.
    Minor,
}
