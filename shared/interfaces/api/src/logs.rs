//! The logs of a run.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A page of a phase's log.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.LogAnswer")]
pub struct LogAnswer {
    /// The lines.
    pub lines: Vec<String>,
    /// The `cursor` for the next page. Absent once the whole log has been read.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cursor: Option<String>,
    /// Whether the log is complete: the phase has finished and no more lines follow.
    pub complete: bool,
}
