//! What the receipt of a failed apply says about its progress.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How far a failed apply has come, in changes of resources.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.progress")]
pub struct ProgressCounts {
    /// The changes that are complete.
    pub done: u64,
    /// The changes that have not begun.
    pub not_begun: u64,
    /// All changes of the plan.
    pub total: u64,
}

impl fmt::Display for ProgressCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {} done", self.done, self.total)
    }
}
