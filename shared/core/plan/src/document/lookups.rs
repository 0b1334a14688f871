//! The questions that the plan phase asks the account, and the section with their answers. No projection reads it.

use std::collections::{BTreeMap, BTreeSet};

use plangate_catalog::lookups::{Call, Kind, ObjectId};
use serde::{Deserialize, Serialize};

/// The section with the [`Answers`].
pub const LOOKUPS_SECTION: &str = "plangate_lookups";

/// By the key of each [`Lookup`].
pub type Answers = BTreeMap<String, Answer>;

/// One question. All its texts are readable in the redacted plan.
#[derive(Debug, Clone, PartialEq)]
pub struct Lookup {
    /// A digest of the question and the provider configuration.
    pub key: String,
    /// Where the resource's provider acts, if that is known.
    pub account: Option<String>,
    pub region: Option<String>,
    pub kind: &'static Kind,
    pub call: &'static Call,
    pub object: ObjectId,
    pub question: LookupQuestion,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LookupQuestion {
    /// Whether the object exists, and its facts.
    Exists,
    /// The same, where no finding depends on the answer.
    Remarks,
    /// Whether anything uses it, other than the users with these identifiers, which the plan changes.
    Users { changed: Vec<String> },
}

/// All that is recorded of a response.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Answer {
    /// With the facts that the catalog names.
    Exists(BTreeMap<String, BTreeSet<String>>),
    Missing,
    InUse,
    NotChecked,
}

/// The fact with the region of an object whose name has none.
pub const REGION_FACT: &str = "region";
