//! Every change is a finding, routine, or not checked. This is what a run stores of the last two.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How many of the changes that were not checked a run lists.
const MAX_RECORDED_CHANGES: usize = 50;
const MAX_CHARS: usize = 200;

/// The changes without a finding. They are information for people, and decide nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.verdicts")]
pub struct ChangeVerdicts {
    /// The number of changes that the rule sets accept.
    pub routine: u64,
    /// The first 50 of the changes that were not checked, updates first.
    pub unchecked: Vec<ChangePlace>,
    /// The number of all changes that were not checked.
    pub unchecked_total: u64,
}

/// One change of a plan.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.change-place")]
pub struct ChangePlace {
    /// The address of a resource or an action, or `output.NAME`.
    pub address: String,
    /// The attribute of an update. Absent if the change is that of the whole resource.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub path: Option<String>,
}

impl ChangeVerdicts {
    /// Shortens the list to what a run stores.
    #[must_use]
    pub fn into_record(mut self) -> Self {
        self.unchecked = self.unchecked.into_iter().take(MAX_RECORDED_CHANGES).map(ChangePlace::shortened).collect();
        self
    }
}

impl ChangePlace {
    /// Shortens its texts to what a run stores.
    #[must_use]
    pub fn shortened(self) -> Self {
        let shorten = |text: String| plangate_base::display::truncate(&text, MAX_CHARS);
        Self { address: shorten(self.address), path: self.path.map(shorten) }
    }
}
