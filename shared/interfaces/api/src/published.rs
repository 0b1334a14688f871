//! The published schemas and the description of the API, from the types and the table of routes.

mod document_kinds;
mod openapi;
mod operation_ids;

use std::collections::BTreeMap;

use plangate_base::schema::catalog::Side::{Input, Output};
use plangate_base::schema::catalog::{API, Catalog};
use plangate_base::schema::{self, json_schema};
use plangate_base::schema_type;
use plangate_plan::provider_target::ProviderTarget;
use plangate_records::protocol::approvers::{SIGNATURES, SignedApproval};
use plangate_records::{audit, automated_review, protocol, run, settings};
use serde_json::Value;

/// `openapi.json` and the files of `docs/schemas`, by name. `catalog` has the documents of crates above this one.
pub fn published_files(mut catalog: Catalog) -> BTreeMap<String, Value> {
    settings::published_schema::add_specs(&mut catalog);
    catalog.add::<settings::repository::RepositorySettings>(Input);
    catalog.add::<automated_review::verdict::Verdict>(Input);
    catalog.add::<Line>(Input);
    catalog.add::<audit::AuditEvent>(Output);
    catalog.add::<audit::announce::Announcement>(Output);
    catalog.add::<audit::archive::Tampering>(Output);
    catalog.add::<audit::witness::Witness>(Output);
    catalog.add::<protocol::order::Signatures>(Output);
    catalog.add::<protocol::order::WorkOrder>(Output);
    catalog.add::<protocol::receipt::ApplyResult>(Output);
    catalog.add::<protocol::receipt::Claim>(Output);
    catalog.add::<protocol::receipt::Receipt>(Output);
    catalog.add::<protocol::receipt_keys::ReceiptKeys>(Output);
    catalog.add::<run::confirmation::Confirmation>(Output);
    catalog.add::<run::drift::Drift>(Output);
    catalog.add::<run::drift::LastLook>(Output);
    catalog.add::<run::freeze::GateFreeze>(Output);
    catalog.add::<run::lock::Lock>(Output);
    catalog.add::<run::state_tracker::StateTracker>(Output);
    catalog.add::<SignedApprovals>(Output);
    catalog.add::<StoredRun>(Output);
    catalog.add_as::<Vec<ProviderTarget>>(Output, "run.v1.providers");
    document_kinds::add(&mut catalog);
    let paths = openapi::paths(&mut catalog);
    let mut files = catalog.files();
    if let Some(api) = files.get_mut(API) {
        *api = openapi::document(&paths, api.get("$defs"));
    }
    files
}

schema_type!(struct Line = "common.v1.line", |_| json_schema!({ "type": "string", "pattern": schema::LINE }));

// The fields have a place of their own, because an answer of the API has more beside them.
schema_type!(struct StoredRun = "run.v1", |generator| json_schema!({
    "title": "A run",
    "description": "The record of a run: its plan, policy checks, automated review, approval and apply.",
    "$ref": generator.subschema_for::<run::Run>().get("$ref"),
    "unevaluatedProperties": false,
}));

schema_type!(struct SignedApprovals = "approvals.v1", |generator| json_schema!({
    "title": "The signed approvals of a run",
    "description": "The statements that approvers have signed, which the runner verifies before an apply; at most 131072 bytes.",
    "type": "array",
    "items": generator.subschema_for::<SignedApproval>(),
    "minItems": 1,
    "maxItems": SIGNATURES,
}));
