//! The section in which the runner lists what unknown values are expected to be.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// The section with the [`Predictions`].
pub const PREDICTIONS_SECTION: &str = "plangate_predictions";
/// They enclose the name of a hole: a part of a string that the apply generates. Equal names stand for equal texts.
pub const HOLE_BRACKETS: [char; 2] = ['⟨', '⟩'];
/// The name of the hole for the one account in which all providers act, if the plan does not reveal it.
pub const OWN_ACCOUNT_HOLE: &str = "account";
/// That hole, as a predicted value has it.
pub const OWN_ACCOUNT: &str = "⟨account⟩";
/// The name of the hole for the region of a provider.
pub const REGION_HOLE: &str = "region";

/// All that is predicted about a plan. Release 0.7 has written a list, which does not tell the secrets, and counts as empty.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Predictions {
    pub values: Vec<Prediction>,
    /// The addresses and attributes that stay unknown because of a limit.
    pub limited: Vec<(String, String, PredictionLimit)>,
    /// For the name of each hole, the address of the resource that it is a part of.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub holes: BTreeMap<String, String>,
}

/// The expected value of an attribute that is unknown, or has unknown parts. There is no debug output, because it may be a secret.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prediction {
    pub address: String,
    /// The name of a top-level attribute.
    pub attribute: String,
    /// Null means that the configuration leaves it to the provider.
    pub value: serde_json::Value,
    pub secrecy: Secrecy,
    /// The types and attributes of resources that it derives from, which a policy may withhold. An empty one stands for any.
    pub reads: BTreeSet<(String, String)>,
}

/// Which parts of a prediction come from a secret.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Secrecy {
    Public,
    /// The value with a hole without a name in the place of each secret.
    Masked(serde_json::Value),
    /// A secret decides whether it is set, or which blocks it has.
    Secret,
}

/// What can keep a value from being predicted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum PredictionLimit {
    PlanSize,
    ValueSize,
    Steps,
    Nesting,
    Blocks,
}

impl PredictionLimit {
    /// Returns the name of its row in docs/reference/limits.md.
    pub const fn name(self) -> &'static str {
        match self {
            Self::PlanSize => "the size of a plan's predictions",
            Self::ValueSize => "the size of a predicted value",
            Self::Steps => "the steps of a prediction",
            Self::Nesting => "the nesting of a prediction",
            Self::Blocks => "the blocks of a predicted value",
        }
    }
}

/// What `PlanDocument::completed` borrows.
pub struct PredictedObjects<'p> {
    /// For each address, the JSON of the object with its predictions, and the names of those.
    pub(super) objects: BTreeMap<&'p str, (String, Vec<&'p str>)>,
    pub(super) unset: Vec<&'p Prediction>,
}
