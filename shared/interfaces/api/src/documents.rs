//! Reading and writing one configuration document.

use plangate_base::ids::{ChangeId, RequestId, RunId};
use plangate_base::schema;
use plangate_policy::ReassemblyRules;
use plangate_records::migration::MigrationStatus;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::shadow_review::ShadowComparison;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::approval_budget::SpentBudget;
use plangate_records::settings::profile::ProfileUse;
use plangate_records::settings::source::Source;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{DriftView, KnownView, LockView, WorkspaceStatus};

/// `PUT /v1/{kind}s/{id}`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DocumentPut {
    /// The etag of the version that the caller read. Omit it to create a document.
    pub etag: Option<String>,
    /// An idempotency key. A request that is sent again gets the first response.
    pub request_id: RequestId,
    /// Validates the request without writing anything.
    #[serde(default)]
    pub validate_only: bool,
    /// The namespace.
    #[schemars(length(max = 128), pattern(schema::LINE))]
    pub namespace: String,
    /// The team or person responsible. For information only.
    #[schemars(length(max = 128), pattern(schema::LINE))]
    pub owner: String,
    /// The content. A workspace can instead have `profile` and the fields that the profile lets it set. To stop using a
    /// profile, send the whole spec with `profile` set to null.
    pub spec: Value,
}

/// `DELETE /v1/{kind}s/{id}`, in the query.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DocumentDelete {
    /// The etag of the document that was read.
    pub etag: String,
    /// An idempotency key. A request that is sent again gets the first response.
    pub request_id: RequestId,
    /// Validates the request without deleting anything.
    #[serde(default)]
    pub validate_only: bool,
}

/// `POST /v1/{kind}s/{id}/transfer`: transfers a document to another source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.TransferRequest")]
pub struct TransferRequest {
    /// The etag of the document that was read.
    pub etag: String,
    /// An idempotency key. A request that is sent again gets the first response.
    pub request_id: RequestId,
    /// The new source.
    pub source: Source,
}

/// A document.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Document {
    /// The kind.
    pub kind: DocumentKind,
    /// The id.
    pub id: String,
    /// The namespace.
    pub namespace: String,
    /// The team or person responsible. For information only.
    pub owner: String,
    /// The version.
    pub etag: String,
    /// The content.
    pub spec: Value,
    /// The source that manages it, if that is not the default one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub source: Option<Source>,
    /// The workspace's profile and the fields that the workspace sets itself, if it uses a profile.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub profile: Option<ProfileUse>,
    /// The workspace's status, if the list was requested with `status`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<WorkspaceStatus>,
    /// The lock of a workspace, and its queue.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub lock: Option<LockView>,
    /// The last recorded state of a workspace.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub known: Option<KnownView>,
    /// The baseline of a workspace. Absent if it has none and can get none.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub baseline: Option<crate::BaselineView>,
    /// Whether a workspace is up to date with its branch, behind it or ahead of it. In a list, `status` has that.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub standing: Option<crate::Standing>,
    /// The stage of a workspace's migration from another tool.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub migration: Option<MigrationStatus>,
    /// The drift of a workspace.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub drift: Option<DriftView>,
    /// How much of its auto-approval budget the workspace has used today, if it has a budget.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub automatic_approvals: Option<SpentBudget>,
    /// How often the automated reviewer of a workspace in shadow mode and its approvers agreed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub shadow_reviews: Option<ShadowComparison>,
}

/// A response with one document.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct DocumentAnswer {
    /// The document.
    pub document: Document,
    /// Whether it was written (`false`: read, or only validated).
    pub committed: bool,
    /// The id of the pending change, if the document was not written because a second administrator must accept it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub change: Option<ChangeId>,
    /// Warnings about settings that are valid but will not work.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub warnings: Vec<String>,
    /// When a workspace is read: the runner's platform, such as `linux_arm64`. `.terraform.lock.hcl` needs hashes for
    /// it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub platform: Option<String>,
    /// When a workspace is read: the variable values that its policy suggests for avoiding findings.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reassembly: Option<ReassemblyRules>,
    /// When a document is read: the spec with the defaults of omitted fields filled in.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("type" = "object"))]
    pub effective: Option<Value>,
    /// When a workspace is read: its permanent URL in the console, if the console is enabled.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("format" = "uri"))]
    pub console: Option<String>,
    /// When a workspace is deleted, also with `validate_only`: what that ends, and what it leaves.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub deletion: Option<WorkspaceDeletion>,
}

/// The effects of deleting a workspace. It destroys nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.WorkspaceDeletion")]
pub struct WorkspaceDeletion {
    /// The open runs, which the deletion cancels.
    pub canceled_runs: Vec<CanceledRun>,
    /// The number of resources in the state, without data sources. Absent if plangate has not counted them.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub remaining_resources: Option<u64>,
    /// Whether the state has changed since they were counted.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub is_count_outdated: bool,
}

/// A run that the deletion of its workspace cancels.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.CanceledRun")]
pub struct CanceledRun {
    /// The run.
    pub run: RunId,
    /// Its status before the deletion.
    pub status: Status,
    /// Whether it would have destroyed every resource.
    pub destroys: bool,
    /// Its title, if the caller may read the run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub title: Option<String>,
}

impl DocumentAnswer {
    /// The answer with a document that was not written, and nothing else.
    pub const fn of(document: Document) -> Self {
        Self {
            document,
            committed: false,
            change: None,
            warnings: Vec::new(),
            platform: None,
            reassembly: None,
            effective: None,
            console: None,
            deletion: None,
        }
    }
}

/// A page of documents.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct DocumentsAnswer {
    /// The documents.
    pub documents: Vec<Document>,
    /// The `cursor` for the next page. Absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cursor: Option<String>,
    /// The revision of the configuration that the page shows. If it differs between two pages, a document was written meanwhile, and the
    /// list has to be read again.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<schema::Count>")]
    pub revision: Option<u64>,
}
