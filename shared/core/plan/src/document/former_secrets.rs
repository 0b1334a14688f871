//! What the state has in the places that were hidden at the last apply. The runner adds this section to the engine's plan document.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The section with [`FormerSecrets`].
pub const FORMER_SECTION: &str = "plangate_former";

/// The content of the section. It cannot be printed.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FormerSecrets {
    /// The texts in those places.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub secrets: BTreeSet<String>,
    /// All texts of the attributes with such a place that were changed without plangate.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub doubtful: BTreeSet<String>,
    /// Whether the state was last written by something that recorded no places, such as an older release.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_incomplete: bool,
    /// This is here because it takes the same way from the plan to its apply.
    #[serde(skip_serializing_if = "RemoteOutputs::is_empty")]
    pub remote_outputs: RemoteOutputs,
}

/// What the states that `terraform_remote_state` reads say about their outputs. It cannot be printed.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RemoteOutputs {
    /// The strings in outputs without a secret.
    pub published: BTreeSet<String>,
    /// The strings and numbers in the other outputs.
    pub withheld: BTreeSet<String>,
}

impl RemoteOutputs {
    fn is_empty(&self) -> bool {
        self.published.is_empty() && self.withheld.is_empty()
    }
}
