//! Groups: people that a grant or a policy can name.

use plangate_base::ids::Person;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::settings::{SpecError, require};

/// A group is a list of people that grants and policies can refer to. These are the fields of its `spec`, which can
/// have at most 65536 bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "group.v1", title = "A group")]
pub struct GroupSpec {
    /// The members of the group, by the `person` name in their principals.
    #[schemars(length(max = 1000))]
    pub members: Vec<Person>,
}

impl GroupSpec {
    /// Checks the spec.
    ///
    /// # Errors
    /// The list is too long.
    pub fn validate(&self) -> Result<(), SpecError> {
        require("members", self.members.len() <= 1000, "must have at most 1000 entries")
    }
}
