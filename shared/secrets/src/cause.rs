//! The reasons why a text can be a secret.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The reason why a text is a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum SecretCause {
    /// The policy withholds it, or it is a workspace secret. Only the minimum length applies as an exception.
    Withheld,
    /// It is marked as sensitive.
    Marked,
    /// It is part of a set, an object or a document that is marked as a whole.
    Contained,
    /// It was redacted at the last apply, or a secret replaces it.
    Former,
    /// It has the form or the name of a credential.
    Credential,
    /// It has a name such as `DB_SECRET`, which can also mean where a secret is stored.
    CredentialOrName,
    /// It belongs to a `random_*` resource that generates a secret.
    Random,
    /// A provider computes it from a secret.
    Computed,
    /// It exceeds the limits of decoding.
    Undecodable,
    /// It may have been redacted at the last apply, of which there is no record.
    Unrecorded,
}

impl SecretCause {
    /// Whether the lines and JSON strings of such a text are also searched for alone.
    pub(crate) fn has_parts(self, text: &str) -> bool {
        match self {
            Self::Withheld | Self::Marked | Self::Contained | Self::Former => true,
            Self::Credential | Self::CredentialOrName => text.starts_with("-----"),
            Self::Random | Self::Computed | Self::Undecodable | Self::Unrecorded => false,
        }
    }
}
