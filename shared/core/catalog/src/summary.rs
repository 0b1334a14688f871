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
    /// A sentence about what its replacement entails, in the same form.
    pub if_replaced: BTreeMap<String, BTreeMap<String, String>>,
    /// Types of equal importance are named in the order of their rules.
    pub importance: Importance,
    /// The few attributes that describe one. Their changes are named first.
    pub described_by: Vec<String>,
    /// For a type that only supports another: the attributes that can name that one, each with its type, or with `one|another`.
    pub part_of: BTreeMap<String, String>,
    /// Whether such parts are worth a mention, as in "a VPC with 9 subnets".
    pub is_counted: bool,
    /// What to say if one of these attributes changes, because its values tell nothing: `{source_code_hash: new code}`.
    pub edits: BTreeMap<String, String>,
    /// The attributes with which a new one overwrites or configures an existing object.
    pub reaches_existing_by: Vec<String>,
    /// Whether one in a module only orders or triggers its other resources, so that its name says nothing.
    pub is_helper: bool,
    /// The verb for an update that only follows another change, if it has an effect of its own.
    pub follows_as: Option<String>,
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
