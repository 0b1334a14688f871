//! The section in which the runner records where values of the configuration come from. Plan JSON has no local values, so only the
//! files can tell. No projection reads it.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use serde::{Deserialize, Serialize};

/// The section with the [`Flows`] of a plan.
pub const FLOWS_SECTION: &str = "plangate_flows";

/// It has names and a digest, and no value.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Flows {
    pub provider_inputs: BTreeSet<ProviderInput>,
    pub volatile_arguments: BTreeSet<VolatileArgument>,
    /// The digest of the providers' `exec` blocks, unless there is none, or one may run a file of the repository.
    pub exec_blocks: Option<Digest>,
    pub dependencies: Dependencies,
}

/// What the blocks of the changed resources wait for directly, and so on through local values, variables, outputs and modules.
/// A node without an entry is one whose files are missing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dependencies(pub BTreeMap<String, BTreeSet<String>>);

impl Dependencies {
    /// Returns all that `block` waits for, or `None` if a part of that is not known.
    pub fn of(&self, block: &str) -> Option<BTreeSet<&str>> {
        let mut found = BTreeSet::new();
        let mut open = vec![self.0.get(block)?];
        while let Some(nodes) = open.pop() {
            for node in nodes.iter().filter(|node| found.insert(node.as_str())) {
                open.push(self.0.get(node)?);
            }
        }
        Some(found)
    }
}

/// A data source that an argument of a provider depends on.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ProviderInput {
    /// The key in plan JSON's `provider_config`: `kubernetes`, or `module.app:helm.east`.
    pub provider: String,
    /// The innermost name of the argument.
    pub argument: String,
    /// The address of the data source's block.
    pub source: String,
}

/// An argument of a resource that depends on a function with a new result in each plan.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct VolatileArgument {
    /// The address of the resource's block.
    pub block: String,
    /// The top-level name of the argument.
    pub argument: String,
    /// Such as `timestamp`.
    pub function: String,
}
