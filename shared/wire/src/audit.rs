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
    /// Their digest, as recorded.
    pub digest: Digest,
}

/// A page of a run's audit chain, from its first event on.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.AuditAnswer")]
pub struct AuditAnswer {
    /// The events.
    pub events: Vec<EventView>,
    /// Where the next page begins.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(pattern("^[0-9]+$"))]
    pub cursor: Option<String>,
}

/// `POST /v1/runs/{id}/annotations`: a note to what is recorded of a run, ended or not (`R6`).
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.AnnotateRequest")]
pub struct AnnotateRequest {
    /// Sent again, it is noted once.
    pub request_id: RequestId,
    /// The text: one line of 1 to 1,000 characters.
    #[schemars(with = "schema::Words")]
    pub note: String,
    /// The event of the run's chain that it corrects.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1))]
    pub corrects: Option<u64>,
}

/// A note to what is recorded of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Annotation")]
pub struct AnnotationView {
    /// Its place in the run's chain.
    pub seq: u64,
    /// The author.
    pub by: Actor,
    /// When.
    pub at: Timestamp,
    /// The text.
    #[schemars(with = "schema::Words")]
    pub note: String,
    /// The event that it corrects.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub corrects: Option<u64>,
}

/// The answer that holds one note.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.AnnotationAnswer")]
pub struct AnnotationAnswer {
    /// The run.
    pub run: RunId,
    /// The note.
    pub annotation: AnnotationView,
}
