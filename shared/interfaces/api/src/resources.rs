//! One resource of a workspace, and its history.

use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_records::run::lifecycle::Status;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

/// A resource as the last apply has published it, and one page of its history.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ResourceAnswer")]
pub struct ResourceAnswer {
    /// The address.
    pub address: String,
    /// The name of the workspace.
    pub workspace_name: String,
    /// The last apply that published the workspace's resources. Absent if this one was not among them.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub published_by: Option<RunId>,
    /// The attribute `id`, unless it is redacted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub id: Option<String>,
    /// The attribute `arn`, unless it is redacted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub arn: Option<String>,
    /// The resources of the same workspace that use it.
    pub used_by: SomeNames,
    /// The other workspaces that use it. Only those that the caller may read are named.
    pub used_in: SomeNames,
    /// The applies that changed it, newest first.
    pub changes: Vec<ResourceHistoryEntry>,
    /// The applies whose redacted plan is too large or no longer stored. They may have changed it too.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub unread: Vec<RunId>,
    /// Present if older runs remain. Pass it as `cursor`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cursor: Option<String>,
}

/// A list of which only a part has names.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.PartlyNamedList")]
pub struct SomeNames {
    /// The names.
    pub names: Vec<String>,
    /// How many further ones there are.
    pub unnamed: u64,
}

/// An apply that changed a resource.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ResourceHistoryEntry")]
pub struct ResourceHistoryEntry {
    /// The run.
    pub run: RunId,
    /// `applied` or `failed`. A failed apply may not have made the change.
    pub status: Status,
    /// When the run ended.
    pub at: Timestamp,
    /// The first line of the run's message.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub message: Option<String>,
    /// The run's pull request.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pull_request: Option<PullRequestId>,
    /// Who proposed the run, in words for people.
    pub proposer: String,
    /// The people who approved the run. Empty if it was auto-approved.
    pub approvers: Vec<Person>,
    /// The run's redacted plan in format 2, with only this resource. Absent if that is larger than 500 kB.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<serde_json::Map<String, serde_json::Value>>")]
    pub projection: Option<Box<RawValue>>,
}

impl ResourceAnswer {
    /// What people are told if the address has a redacted instance key.
    pub fn redaction_remark(&self) -> Option<&'static str> {
        let remark =
            "Its instance key is redacted, so plangate cannot tell which runs and which id belong to this instance.";
        self.address.contains("[\"(sensitive").then_some(remark)
    }
}

impl ResourceHistoryEntry {
    /// Says who approved the run.
    pub fn approval_in_words(&self) -> String {
        match Vec::from_iter(self.approvers.iter().map(Person::as_str)).join(", ") {
            names if names.is_empty() => "auto-approved".to_owned(),
            names => format!("approved by {names}"),
        }
    }
}
