//! Configuration from a folder, and changes that wait for a second person.

use plangate_base::digest::Digest;
use plangate_base::ids::{ChangeId, Person};
use plangate_base::schema;
use plangate_base::schema_type;
use plangate_base::time::Timestamp;
use plangate_records::run::Actor;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::Effect;
use plangate_records::settings::source::Source;
use schemars::{JsonSchema, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The most bytes of a [`ConfigurationRequest`]. Lambda accepts events of 6 MB, in which each quotation mark of the body takes two bytes.
pub const FOLDER_LIMIT: usize = 4 * 1024 * 1024;
/// The most documents of a kind that a control plane has.
pub const DOCUMENTS_OF_A_KIND: u64 = 10_000;

/// A configuration document from a directory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FolderDocument {
    /// The kind.
    pub kind: DocumentKind,
    /// The id.
    pub id: String,
    /// The namespace.
    pub namespace: String,
    /// The team or person responsible. For information only.
    pub owner: String,
    /// The content.
    #[schemars(extend("type" = "object"))]
    pub spec: Value,
}

/// `POST /v1/configuration`: updates the documents that a source manages to match a directory. A request writes as many
/// documents as it has time for. To continue, send it again, with the `digest` of the last response if that has one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.ConfigurationRequest")]
pub struct ConfigurationRequest {
    /// The name of the source.
    #[schemars(length(max = 128), pattern(schema::LINE))]
    pub source: String,
    /// Validates the request without writing anything.
    #[serde(default)]
    pub validate_only: bool,
    /// Transfers documents that other sources manage to this source.
    #[serde(default)]
    pub take_over: bool,
    /// The person for whom a pipeline applies the directory.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub on_behalf_of: Option<Person>,
    /// The digest of the changes that were previewed. Nothing is written if the changes are now different.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub digest: Option<Digest>,
    /// All documents in the directory. Other documents that the source manages are deleted.
    pub documents: Vec<FolderDocument>,
}

/// What happens to a document.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum DocumentAction {
    /// It is created.
    Create,
    /// It is changed.
    Update,
    /// It is deleted.
    Delete,
    /// It stays as it is, and gets another source.
    TakeOver,
}

/// How far a document is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "kebab-case")]
pub enum DocumentProgress {
    /// Nothing is written yet.
    Planned,
    /// It is written.
    Written,
    /// It waits for a second person.
    Waiting {
        /// The change that the person has to accept.
        change: ChangeId,
    },
}

schema_type!(impl DocumentProgress = "DocumentProgress", |_| json_schema!({
    "type": "object",
    "required": ["state"],
    "properties": { "state": { "enum": ["planned", "written", "waiting"] }, "change": { "type": "string" } },
}));

/// A document that the directory changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DocumentResult {
    /// The kind.
    #[schemars(with = "String")]
    pub kind: DocumentKind,
    /// The id.
    pub id: String,
    /// What happens to the document.
    pub action: DocumentAction,
    /// The progress of the write. `waiting` means that a second administrator must accept the change in `change`.
    pub progress: DocumentProgress,
    /// Whether a second administrator must accept this document, or a document that it depends on.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub waits: bool,
    /// The document before the change, if nothing is written. Omitted if the response would be too large.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "OpenDocument")]
    pub before: Option<FolderDocument>,
    /// The controls that the change relaxes. With `validate_only`, the effects in all workspaces, including permissions
    /// that end.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(with = "Vec<OpenEffect>")]
    pub effects: Vec<Effect>,
    /// Warnings about settings that are valid but will not work.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub warnings: Vec<String>,
}

/// A document that cannot be written. While there is any such document, nothing is written.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DocumentProblem {
    /// The kind.
    #[schemars(with = "String")]
    pub kind: DocumentKind,
    /// The id.
    pub id: String,
    /// The stable error code.
    #[schemars(with = "schema::RefusalCode")]
    pub reason: String,
    /// The problem in one line.
    pub message: String,
}

/// The response to [`ConfigurationRequest`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ConfigurationAnswer")]
pub struct ConfigurationAnswer {
    /// The documents that change, in the order in which they are written.
    pub results: Vec<DocumentResult>,
    /// The number of documents that already match the directory.
    #[schemars(with = "schema::Count")]
    pub unchanged: u64,
    /// The documents that cannot be written.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub problems: Vec<DocumentProblem>,
    /// Warnings about settings that will not work in combination.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub warnings: Vec<String>,
    /// The digest of the changes that are not written.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub digest: Option<Digest>,
    /// Whether everything is written. If `false`, send the same request again to continue.
    pub complete: bool,
}

/// The status of a change that needed a second person.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ChangeStatus {
    /// It waits for a decision.
    Waiting,
    /// It was accepted, and is being written.
    Accepted,
    /// It is written.
    Written,
    /// It was rejected or withdrawn.
    Rejected,
    /// It has lapsed after a week, or because one of its documents has changed.
    Lapsed,
}

/// A document in a change that requires a second administrator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangedDocumentView {
    /// The kind.
    #[schemars(with = "String")]
    pub kind: DocumentKind,
    /// The id.
    pub id: String,
    /// What happens to the document.
    pub action: DocumentAction,
    /// The document before the change. A workspace with a profile is shown with all its fields.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "OpenDocument")]
    pub before: Option<FolderDocument>,
    /// The document after the change. A workspace with a profile is shown with all its fields.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "OpenDocument")]
    pub after: Option<FolderDocument>,
}

/// A configuration change that requires a second administrator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ConfigurationChange")]
pub struct ChangeView {
    /// The id.
    pub id: ChangeId,
    /// The status of the change. `accepted` means that it is being written. `lapsed` means that it expired after a
    /// week, or that one of its documents has changed.
    pub status: ChangeStatus,
    /// The author.
    pub by: Actor,
    /// The person for whom a pipeline requested the change.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub on_behalf_of: Option<Person>,
    /// When the change was requested.
    pub at: Timestamp,
    /// When the change expires.
    pub until: Timestamp,
    /// The source of the documents.
    #[schemars(with = "OpenSource")]
    pub source: Source,
    /// The controls that the change relaxes.
    #[schemars(with = "Vec<OpenEffect>")]
    pub effects: Vec<Effect>,
    /// The documents.
    pub documents: Vec<ChangedDocumentView>,
    /// The digest of the documents and effects. A request to accept or reject the change must include it.
    pub digest: Digest,
    /// When the change takes effect without acceptance, because there is no second administrator.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub alone_at: Option<Timestamp>,
    /// Who accepted or rejected the change.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub decided_by: Option<Actor>,
    /// The reason for a rejection, or why the change has lapsed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reason: Option<String>,
}

/// A response with one change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ChangeAnswer")]
pub struct ChangeAnswer {
    /// The change.
    pub change: ChangeView,
}

/// The changes that are waiting for a second administrator, oldest first, and those that finished in the last week.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ChangesAnswer")]
pub struct ChangesAnswer {
    /// The changes.
    pub changes: Vec<ChangeView>,
}

/// What a person decides about a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ChangeChoice {
    /// It takes effect.
    Accept,
    /// It ends without effect.
    Reject,
}

/// `POST /v1/configuration/changes/{id}/decision`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.ChangeDecisionRequest")]
#[schemars(extend("if" = { "required": ["decision"], "properties": { "decision": { "const": "reject" } } }))]
#[schemars(extend("then" = { "required": ["reason"], "properties": { "reason": { "type": "string" } } }))]
pub struct ChangeDecisionRequest {
    /// Whether to accept or reject the change.
    pub decision: ChangeChoice,
    /// The digest of the change that the caller reviewed.
    pub digest: Digest,
    /// The reason for the decision. Required for a rejection.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<schema::Words>")]
    pub reason: Option<String>,
}

/// The schema of a strict type in an answer, which can get new fields. The fields in `texts` can get new values.
fn open<T: JsonSchema>(generator: &mut schemars::SchemaGenerator, texts: &[&str]) -> schemars::Schema {
    let mut schema = T::json_schema(generator);
    schema.ensure_object().retain(|keyword, _| !["additionalProperties", "if", "then"].contains(&keyword.as_str()));
    if let Some(Value::Object(fields)) = schema.get_mut("properties") {
        fields.extend(texts.iter().map(|name| ((*name).to_owned(), String::json_schema(generator).into())));
    }
    schema
}

schema_type!(struct OpenDocument = "api.FolderDocument", |generator| open::<FolderDocument>(generator, &["kind"]));
schema_type!(struct OpenEffect = "api.ConfigurationEffect", |generator| open::<Effect>(generator, &[]));
schema_type!(struct OpenSource = "OpenSource", |generator| open::<Source>(generator, &["name"]));
