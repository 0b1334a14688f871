//! The state of a workspace: what the gate knows of it, what it has published, and adopting the first one.

use plangate_base::digest::Digest;
use plangate_base::ids::{RequestId, RunId};
use plangate_base::outputs::Outputs;
use plangate_base::purpose::CommitId;
use plangate_base::schema;
use plangate_records::migration::{MigrationRecord, MigrationStep};
use plangate_records::run::state_tracker::ObservedState;
use plangate_records::settings::workspace::{EngineName, StateLocation};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::SuggestedCommand;

/// What plangate has recorded about a workspace's state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RecordedState")]
pub struct KnownView {
    /// The state as plangate last saw it. Absent until a plan has read it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub seen: Option<ObservedState>,
    /// The run whose apply has an unknown result, until a person acknowledges it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub unsettled: Option<RunId>,
    /// The last change to the state that was made outside plangate.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub outside: Option<OutsideView>,
    /// The workspace's current configuration.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub current: Option<CurrentView>,
    /// The state that fails every plan until an administrator accepts it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub refused: Option<RefusedView>,
    /// The states that applies could not save, and of which plangate has the only copy. The newest is first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub unsaved: Vec<UnsavedView>,
}

/// A state from which no plan may start.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RefusedState")]
pub struct RefusedView {
    /// The state, and the last run that read it.
    pub found: ObservedState,
    /// How to accept it.
    pub steps: Vec<SuggestedCommand>,
}

/// A state that an apply could not save.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.UnsavedState")]
pub struct UnsavedView {
    /// The run of that apply.
    pub run: RunId,
    /// The digest of the stored copy.
    pub digest: Digest,
    /// How to recover it, or else to discard it.
    pub steps: Vec<SuggestedCommand>,
}

/// The current configuration of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.CurrentConfiguration")]
pub struct CurrentView {
    /// The run that made this configuration current.
    pub run: RunId,
    /// The bundle, which includes the proposed values.
    pub bundle: Digest,
    /// The digest of the configuration alone, if the bundle also has the repository's other files.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub configuration: Option<Digest>,
    /// The commit, if the run has one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub commit: Option<CommitId>,
    /// The pull request that has proposed the run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pull_request: Option<plangate_base::purpose::PullRequestId>,
}

/// A change to the state that was made outside plangate, and how to find out who made it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.OutsideStateChange")]
pub struct OutsideView {
    /// The state that plangate had recorded, and when it was last seen.
    pub before: ObservedState,
    /// The state that was found instead, and the run that found it.
    pub after: ObservedState,
    /// CloudTrail queries that show who wrote the state.
    pub who: Vec<SuggestedCommand>,
}

/// `POST /v1/workspaces/{id}/adopt`: announces that a person is about to upload the first state of a workspace. The
/// request identifies the state, and never contains its content.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.AdoptRequest")]
pub struct AdoptRequest {
    /// A repeated request with the same id has no further effect.
    pub request_id: RequestId,
    /// The lineage of the state.
    #[schemars(length(min = 1, max = 128), pattern(schema::LINE_OR_EMPTY))]
    pub lineage: String,
    /// The serial number of the state.
    pub serial: u64,
    /// The digest of the state file.
    pub digest: Digest,
    /// The digest of the workspace's state, to replace it using the break-glass role. That state must be a copy to which
    /// no change was applied, or the one that the workspace has left with. Unfinished runs are canceled.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub replaces: Option<Digest>,
    /// Whether nothing will be uploaded, because an administrator has brought this state into the workspace by hand.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub by_hand: bool,
    /// The engine that wrote the state. If it is not the workspace's, the verifying run gets a finding.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub engine: Option<EngineName>,
}

/// `POST /v1/workspaces/{id}/migration`: records a step of the workspace's migration.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.MigrationRequest")]
pub struct MigrationRequest {
    /// A repeated request with the same id has no further effect.
    pub request_id: RequestId,
    /// The step.
    pub step: MigrationStep,
}

/// Who holds the live state of a workspace.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.MigrationAnswer")]
pub struct MigrationAnswer {
    /// The workspace's migration.
    pub migration: MigrationRecord,
    /// Whether plangate may hold the only current copy of a migrated state, or of one that an apply could not save.
    /// The workspace can then be neither deleted nor put into side-by-side mode. Only `GET` returns it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub only_copy: Option<bool>,
    /// Whether that copy is of a state that an apply could not save. Only `GET` returns it.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unsaved: bool,
    /// Whether the workspace has no state, awaits none, and was not started empty. Only `GET` returns it.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub undecided: bool,
}

/// How to write the state.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.AdoptAnswer")]
pub struct AdoptAnswer {
    /// The IAM role that is allowed to create the state object, if none exists.
    pub role: String,
    /// The location of the state.
    pub state: StateLocation,
    /// The ARN of the KMS key that the upload should name.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub kms_key: Option<String>,
}

/// What the last apply of a workspace has published.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.OutputsAnswer")]
pub struct OutputsAnswer {
    /// The run of that apply.
    pub run: RunId,
    /// Whether the state is known to have changed since, or an apply is changing the outputs.
    pub outdated: bool,
    /// The outputs.
    pub outputs: Outputs,
    /// A JSON list with the addresses of the resources.
    pub resources: Download,
}

/// An object to fetch.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct Download {
    /// A presigned URL.
    pub url: String,
    /// The size in bytes.
    pub bytes: u64,
    /// The digest of the content.
    pub digest: Digest,
}
