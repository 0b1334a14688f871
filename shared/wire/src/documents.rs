//! Reading and writing one configuration document.

use plangate_base::ids::{ChangeId, RequestId};
use plangate_base::schema;
use plangate_guardrails::toggles::ReassemblyRules;
use plangate_records::config::DocumentKind;
use plangate_records::config::approval_budget::SpentBudget;
use plangate_records::config::profile::ProfileUse;
use plangate_records::config::source::Source;
use plangate_records::run::shadow_review::ShadowComparison;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{DriftView, KnownView, LockView, WorkspaceStatus};

/// `PUT /v1/{kind}s/{id}`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DocumentPut {
    /// The etag of the document that was read. `None`: it is new.
    pub etag: Option<String>,
    /// Repeated, the same request gets the first answer.
    pub request_id: RequestId,
    /// Whether nothing is written.
    #[serde(default)]
    pub validate_only: bool,
    /// The namespace.
    #[schemars(length(max = 128), pattern(schema::LINE))]
    pub namespace: String,
    /// The owner, for people.
    #[schemars(length(max = 128), pattern(schema::LINE))]
    pub owner: String,
    /// The content. A workspace can instead have a `profile` and the fields that it sets. To leave a profile, send the
    /// whole spec with null for `profile`.
    pub spec: Value,
}

/// `DELETE /v1/{kind}s/{id}`, in the query.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DocumentDelete {
    /// The etag of the document that was read.
    pub etag: String,
    /// Repeated, the same request gets the first answer.
    pub request_id: RequestId,
    /// Whether nothing is deleted.
    #[serde(default)]
    pub validate_only: bool,
}

/// `POST /v1/{kind}s/{id}/transfer`: gives a document another source.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.TransferRequest")]
pub struct TransferRequest {
    /// The etag of the document that was read.
    pub etag: String,
    /// Repeated, the same request gets the first answer.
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
    /// The owner, for people.
    pub owner: String,
    /// The version.
    pub etag: String,
    /// The content.
    pub spec: Value,
    /// The source that manages it, if that is not the default one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub source: Option<Source>,
    /// What the spec of a workspace was made from, if it has a profile.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub profile: Option<ProfileUse>,
    /// The state of a workspace in a list that was asked for it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<WorkspaceStatus>,
    /// The lock of a workspace, and its queue.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub lock: Option<LockView>,
    /// The last recorded state of a workspace.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub known: Option<KnownView>,
    /// The drift of a workspace.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub drift: Option<DriftView>,
    /// What a workspace has approved automatically today, if it has a budget for that.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub automatic_approvals: Option<SpentBudget>,
    /// How often the reviewer of a workspace in shadow mode and its approvers agreed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub shadow_reviews: Option<ShadowComparison>,
}

/// The answer with one document.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct DocumentAnswer {
    /// The document.
    pub document: Document,
    /// Whether it was written (`false`: read, or only validated).
    pub committed: bool,
    /// The change that waits for a second person, if the document was not written because of that.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub change: Option<ChangeId>,
    /// What will not work, although the document is valid.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub warnings: Vec<String>,
    /// Of a workspace that is read: the platform of the runner, such as `linux_arm64`. The lock file needs its hashes.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub platform: Option<String>,
    /// Of a workspace that is read: the variables that avoid findings, by its policy.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reassembly: Option<ReassemblyRules>,
    /// Of a document that is read: the spec with the values that apply because it leaves them out.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("type" = "object"))]
    pub effective: Option<Value>,
    /// Of a workspace that is read: its permanent URL, if the console is on.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("format" = "uri"))]
    pub console: Option<String>,
}

impl DocumentAnswer {
    /// The answer with a document that was not written, and nothing else.
    #[must_use]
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
        }
    }
}

/// A page of documents.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct DocumentsAnswer {
    /// The documents.
    pub documents: Vec<Document>,
    /// Where the next page begins.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cursor: Option<String>,
    /// The revision of the configuration that the page shows. If it differs between two pages, a document was written meanwhile, and the
    /// list has to be read again.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<schema::Count>")]
    pub revision: Option<u64>,
}
