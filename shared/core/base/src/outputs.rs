//! The outputs that a workspace publishes after an apply, and what a run records of those that it reads.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::digest::Digest;
use crate::ids::{RunId, WorkspaceId};
use crate::types::RedactionRule;

/// The most bytes of the published outputs of a workspace.
pub const OUTPUTS_LIMIT: usize = 2 * 1024 * 1024;
/// The most bytes of all outputs that one run gets.
pub const SOURCES_LIMIT: usize = 8 * 1024 * 1024;
/// The most objects that a workspace publishes.
pub const MOST_OBJECTS: usize = 100_000;
/// The most bytes of their list.
pub const OBJECTS_LIMIT: usize = 8 * 1024 * 1024;
/// The most bytes of a workspace's list of [`PublishedResource`]s.
pub const INVENTORY_LIMIT: usize = 48 * 1024 * 1024;
/// The most bytes of a [`Head`].
pub const HEAD_LIMIT: usize = 4096;

/// A published output.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Output {
    /// The value.
    pub value: Value,
    /// The output's type, as OpenTofu and Terraform write it in the state.
    #[serde(rename = "type")]
    pub kind: Value,
}

/// Why an output is not published.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Withheld {
    /// The configuration marks it as sensitive.
    Sensitive,
    /// It contains a copy of a secret.
    ContainsSecret,
    /// The outputs together exceed their limit, and this is one of the largest.
    TooLarge,
}

impl std::fmt::Display for Withheld {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Sensitive => "it is sensitive",
            Self::ContainsSecret => "it contains a copy of a secret",
            Self::TooLarge => "it is too large",
        })
    }
}

/// The outputs of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.outputs")]
pub struct Outputs {
    /// A digest of the state's lineage. All workspaces can read the digest of the outputs, and this salt prevents them
    /// from guessing the values.
    pub salt: String,
    /// The published outputs, by name.
    pub values: BTreeMap<String, Output>,
    /// The outputs that are not published, each with the reason.
    pub withheld: BTreeMap<String, Withheld>,
}

impl Outputs {
    /// The stored form.
    pub fn bytes(&self) -> Vec<u8> {
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// The digest of the stored form.
    pub fn digest(&self) -> Digest {
        Digest::of(&self.bytes())
    }

    /// A state with only these outputs, for `terraform_remote_state`.
    pub fn as_state(&self) -> Vec<u8> {
        let state = json!({
            "version": 4, "terraform_version": "1.0.0", "serial": 1, "lineage": "outputs", "outputs": self.values, "resources": [],
        });
        state.to_string().into_bytes()
    }
}

/// What an apply publishes about a managed resource. No other attribute leaves the state.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PublishedResource {
    /// The address, with a secret instance key redacted.
    pub address: String,
    /// The attribute `id`, unless it is redacted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The attribute `arn`, unless it is redacted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub arn: Option<String>,
    /// The digests by which other workspaces say that they use the object.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub identifiers: Vec<Digest>,
    /// The first resources of the same state that use it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub used_by: Vec<String>,
    /// How many further ones do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub more_users: Option<u64>,
}

/// One version of a workspace's outputs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Publication {
    /// The run whose apply published the outputs.
    pub run: RunId,
    /// The digest of the outputs.
    pub digest: Digest,
}

/// Names the current outputs of a workspace. Only its apply role can write this, and a reader's runner reads it itself. So the
/// control plane, which hands on the values, can neither forge them nor pass old ones for current.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Head {
    /// The last publication.
    pub current: Publication,
    /// A later run whose apply changes outputs, and has not published them.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub changing: Option<RunId>,
    /// The digest of the state that the outputs are from, if others can write that state.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub state: Option<Digest>,
}

/// What a run gets of a workspace that it may want to read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum Offered<T> {
    /// The workspace's outputs.
    Published(T),
    /// No outputs, because the workspace has not published those of its present state.
    Unpublished,
    /// No outputs, because the workspace does not exist or does not list the reader in `output_readers`.
    NotPermitted,
    /// No outputs, because those of earlier entries in `reads` already reach the run's limit of 8 MiB.
    TooLarge,
}

impl<T> Offered<T> {
    /// The outputs, or why there are none and what to do.
    ///
    /// # Errors
    /// The end of a sentence that begins with the workspace.
    pub const fn get(&self) -> Result<&T, &'static str> {
        match self {
            Self::Published(outputs) => Ok(outputs),
            Self::Unpublished => Err("has published no outputs of its present state yet: apply it first"),
            Self::NotPermitted => Err("does not exist, or does not list this workspace in `output_readers`"),
            Self::TooLarge => {
                Err("has too many outputs: together, the workspaces under `reads` exceed the limit of 8 MiB per run")
            }
        }
    }

    /// The same offer with other content.
    pub fn with<U>(&self, content: impl FnOnce(&T) -> U) -> Offered<U> {
        match self {
            Self::Published(outputs) => Offered::Published(content(outputs)),
            Self::Unpublished => Offered::Unpublished,
            Self::NotPermitted => Offered::NotPermitted,
            Self::TooLarge => Offered::TooLarge,
        }
    }
}

/// A workspace under `reads`, as it was when the plan started.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Offer {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The workspace's name, or its id if the run is not allowed to read it.
    pub name: String,
    /// The version of the workspace's outputs.
    pub outputs: Offered<Publication>,
    /// The state from which the runner reads the outputs directly after another tool has written it, if both
    /// workspaces have `beside` or `backend`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub live: Option<LiveState>,
}

/// A state that another tool can write, with the rules by which its workspace would publish outputs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LiveState {
    /// The bucket.
    pub bucket: String,
    /// The key.
    pub key: String,
    /// The redaction rules of that workspace's policy.
    pub withhold: Vec<RedactionRule>,
    /// The values that that workspace's policy declares public.
    pub public_values: Vec<String>,
    /// Whether that workspace has secrets, which its state may contain without a sensitive mark.
    pub has_secrets: bool,
    /// The digest of the state that an administrator has confirmed as that workspace's baseline, until it is written.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub baseline: Option<Digest>,
}

/// Outputs that a plan has read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OutputsRead {
    /// The workspace that published the outputs.
    pub workspace: WorkspaceId,
    /// The name of that workspace.
    pub name: String,
    /// The version of the outputs.
    pub outputs: Publication,
    /// Whether the outputs have changed since the last applied run read them.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub changed: bool,
    /// Whether they came directly from a state that plangate did not write. `outputs` then names the run that read them.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub live: bool,
    /// Whether that state was the workspace's baseline.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub baseline: bool,
}

impl std::fmt::Display for OutputsRead {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}{}", self.name, if self.changed { " (changed since the last apply)" } else { "" })
    }
}

/// What an apply means for the workspaces that read its outputs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum ReaderEffect {
    /// A published output is removed or withheld.
    Removed,
    /// Outputs change.
    Changed,
    /// The plan changes no output, but the state may have other outputs than the published ones.
    Published,
}

/// The workspaces that read the outputs of a run's workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Readers {
    /// The effect of the apply on the outputs that these workspaces read.
    pub effect: ReaderEffect,
    /// The names of the first ten workspaces.
    pub names: Vec<String>,
    /// The total number of such workspaces.
    pub total: u64,
}
