//! The audit chain of a run, and notes to it.

use plangate_base::digest::Digest;
use plangate_base::ids::{RequestId, RunId};
use plangate_base::schema;
use plangate_base::time::Timestamp;
use plangate_records::run::Actor;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

/// One audit event: exact bytes and recorded digest.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct EventView {
    /// The canonical bytes.
    #[schemars(with = "plangate_records::audit::AuditEvent")]
    pub event: Box<RawValue>,
    /// The recorded digest of those bytes.
    pub digest: Digest,
}

/// A page of a run's audit events, oldest first.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.AuditAnswer")]
pub struct AuditAnswer {
    /// The events.
    pub events: Vec<EventView>,
    /// The `cursor` for the next page. Absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(pattern("^[0-9]+$"))]
    pub cursor: Option<String>,
}

/// `POST /v1/runs/{id}/annotations`: adds a note to a run's audit log, even after the run has finished.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.AnnotateRequest")]
pub struct AnnotateRequest {
    /// An idempotency key. A request that is sent again adds the note only once.
    pub request_id: RequestId,
    /// The text: one line of 1 to 1,000 characters.
    #[schemars(with = "schema::Words")]
    pub note: String,
    /// The number of the audit event that the note corrects.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1))]
    pub corrects: Option<u64>,
}

/// A note in a run's audit log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Annotation")]
pub struct AnnotationView {
    /// The number of the note's event in the run's audit log.
    pub seq: u64,
    /// The author.
    pub by: Actor,
    /// When the note was added.
    pub at: Timestamp,
    /// The text.
    #[schemars(with = "schema::Words")]
    pub note: String,
    /// The number of the audit event that the note corrects.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub corrects: Option<u64>,
}

/// A response with one note.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.AnnotationAnswer")]
pub struct AnnotationAnswer {
    /// The run.
    pub run: RunId,
    /// The note.
    pub annotation: AnnotationView,
}
