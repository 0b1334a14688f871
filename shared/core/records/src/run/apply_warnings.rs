//! What could interrupt an apply, as far as that is known before the approval. These are no findings, and decide nothing.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What could interrupt the apply of a run.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.apply-warnings")]
pub struct ApplyWarnings {
    /// Whether a change needs IAM permissions that plangate could not check, because its role is unknown or unreadable.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub permissions_unchecked: bool,
    /// The number of objects that plangate could not look up in the AWS account, if there are any.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub unanswered_lookups: Option<u64>,
    /// The longest `timeouts` value of a change, if it exceeds the time limit of the apply.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub long_timeout: Option<LongTimeout>,
    /// The sources of tokens that cannot be renewed, and can expire before the time limit of the apply: names of
    /// environment variables, and types of data sources and ephemeral resources.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub expiring_tokens: Vec<String>,
}

/// A change that is allowed to take longer than the whole apply.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.long-timeout")]
pub struct LongTimeout {
    /// The address of the resource.
    pub address: String,
    /// Its timeout, in seconds.
    pub seconds: u32,
    /// The time limit of the apply, in seconds.
    pub limit_seconds: u32,
    /// The number of other changes whose timeouts exceed the limit.
    pub others: u64,
}

impl ApplyWarnings {
    /// Whether there is no warning.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}
