//! The section in which the runner lists what unknown values are expected to be.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// The section with the [`Prediction`]s.
pub const PREDICTIONS_SECTION: &str = "plangate_predictions";
/// They enclose the name of a hole: a part of a string that the apply generates. Equal names stand for equal texts.
pub const HOLE_BRACKETS: [char; 2] = ['⟨', '⟩'];
/// The name of the hole for the one account in which all providers act, if the plan does not reveal it.
pub const OWN_ACCOUNT_HOLE: &str = "account";
/// That hole, as a predicted value has it.
pub const OWN_ACCOUNT: &str = "⟨account⟩";
/// The name of the hole for the region of a provider.
pub const REGION_HOLE: &str = "region";

/// The expected value of an attribute that is unknown, or has unknown parts. There is no debug output, because it may be a secret.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prediction {
    pub address: String,
    /// The name of a top-level attribute.
    pub attribute: String,
    /// Null means that the configuration leaves it to the provider.
    pub value: serde_json::Value,
    /// Whether it derives from a secret.
    pub is_secret: bool,
    /// The types and attributes of resources that it derives from, which a policy may withhold. An empty one stands for any.
    pub reads: BTreeSet<(String, String)>,
}

/// What `PlanDocument::completed` borrows.
pub struct CompletedObjects<'p> {
    /// For each address, the JSON of the object with its predictions, and the names of those.
    pub(super) objects: BTreeMap<&'p str, (String, Vec<&'p str>)>,
    pub(super) unset: Vec<&'p Prediction>,
}
