//! The reasons why a text can be a secret.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Why a string is treated as a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum SecretCause {
    /// The policy's `withhold` lists the value, or it is a workspace secret. Its copies are redacted unless it is too
    /// short to search for.
    Withheld,
    /// The value is marked as sensitive.
    Marked,
    /// The value is part of a set, an object or a JSON string that is marked as sensitive as a whole.
    Contained,
    /// The value was redacted at the last apply, or a secret replaces it.
    Former,
    /// The value has the format or the name of a credential.
    Credential,
    /// The value has a name such as `DB_SECRET`, which can mean a secret or the place where a secret is stored.
    CredentialOrName,
    /// The value belongs to a `random_*` resource that generates a secret.
    Random,
    /// A provider computes the value from a secret.
    Computed,
    /// The value is too large or too deeply encoded to be checked for secrets.
    Undecodable,
    /// The value may have been redacted at the last apply, but plangate has no record of that apply.
    Unrecorded,
    /// The value is an output of another state, and plangate could not check whether that state marks it as sensitive.
    RemoteOutput,
}

impl SecretCause {
    /// Whether the lines and JSON strings of such a text are also searched for alone.
    pub(crate) fn has_parts(self, text: &str) -> bool {
        match self {
            Self::Withheld | Self::Marked | Self::Contained | Self::Former | Self::RemoteOutput => true,
            Self::Credential | Self::CredentialOrName => text.starts_with("-----"),
            Self::Random | Self::Computed | Self::Undecodable | Self::Unrecorded => false,
        }
    }
}
