//! Says of documents whether the gate's own readers take them, so that tests can hold the published schemas against them.
//! Takes lines `{"schema", "document", "workspace"}`: a schema's file, a document's text, and of a workspace's configuration
//! the id that it is for. Answers each with a line: `null`, or in words why it is refused.

use std::io;
use std::io::{BufRead as _, Write as _};

use plangate_base::ids::WorkspaceId;
use plangate_base::untrusted;
use plangate_policy::Policy;
use plangate_records::audit::AuditEvent;
use plangate_records::audit::announce::Announcement;
use plangate_records::audit::archive::Tampering;
use plangate_records::audit::history::{ArchivedEvent, TableEvent};
use plangate_records::audit::witness::Witness;
use plangate_records::automated_review::verdict::{Verdict, VerdictError};
use plangate_records::protocol::order::{Signatures, WorkOrder};
use plangate_records::protocol::receipt::{ApplyResult, Claim, Receipt};
use plangate_records::protocol::receipt_keys::ReceiptKeys;
use plangate_records::run::Run;
use plangate_records::run::drift::Drift;
use plangate_records::run::freeze::GateFreeze;
use plangate_records::run::lock::Lock;
use plangate_records::run::state_tracker::StateTracker;
use plangate_records::settings::grant::GrantSpec;
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::profile::ProfileSpec;
use plangate_records::settings::repository::RepositorySettings;
use plangate_records::settings::workspace::WorkspaceSpec;
use plangate_redacted_plan::RedactedPlanView;
use plangate_signed_approvals::{ApproversParameter, SignedApproval};
use serde::Deserialize;
use serde::de::DeserializeOwned;

/// The most bytes of a document here; the readers have their own limits.
const LIMIT: usize = 64 * 1024 * 1024;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Question {
    schema: String,
    document: String,
    workspace: Option<WorkspaceId>,
}

fn strict<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    untrusted::parse("document", text.as_bytes(), LIMIT).map_err(told)
}

fn told(error: impl std::fmt::Display) -> String {
    error.to_string()
}

fn read(question: &Question) -> Result<(), String> {
    let text = question.document.as_str();
    let bytes = text.as_bytes();
    match question.schema.as_str() {
        "audit-event.v1.json" => strict::<AuditEvent>(text).map(drop),
        "audit-export.v1.json#/$defs/archive" => strict::<ArchivedEvent>(text).map(drop),
        "audit-export.v1.json#/$defs/table" => strict::<TableEvent>(text).map(drop),
        "approvals.v1.json" => SignedApproval::parse_list(bytes).map(drop).map_err(told),
        "approvers.v1.json" => strict::<ApproversParameter>(text).map(drop),
        "claim.v1.json" => Claim::parse_untrusted(bytes).map(drop).map_err(told),
        "drift.v1.json" => strict::<Drift>(text).map(drop),
        "freeze.v1.json" => strict::<GateFreeze>(text).map(drop),
        "repository.v1.json" => strict::<Option<RepositorySettings>>(text).map(drop),
        "grant.v1.json" => strict::<GrantSpec>(text)?.validate().map_err(told),
        "group.v1.json" => strict::<GroupSpec>(text)?.validate().map_err(told),
        "known.v1.json" => strict::<StateTracker>(text).map(drop),
        "lock.v1.json" => strict::<Lock>(text).map(drop),
        "policy.v1.json" => Policy::parse_untrusted(bytes).map(drop).map_err(told),
        "principal.v1.json" => strict::<PrincipalSpec>(text)?.validate().map_err(told),
        "profile.v1.json" => strict::<ProfileSpec>(text)?.validate().map_err(told),
        "projection.v1.json" | "projection.v2.json" => {
            let view = RedactedPlanView::parse(bytes).map_err(told)?;
            let named = format!("projection.v{}.json", view.format);
            if named == question.schema { Ok(()) } else { Err("another format".to_owned()) }
        }
        "receipt-keys.v1.json" => strict::<ReceiptKeys>(text).map(drop),
        "receipt.v1.json" => Receipt::parse_untrusted(bytes).map(drop).map_err(told),
        "result.v1.json" => ApplyResult::parse_untrusted(bytes).map(drop).map_err(told),
        "run-status.v1.json" => strict::<Announcement>(text).map(drop),
        "run.v1.json" => strict::<Run>(text).map(drop),
        "signatures.v1.json" => Signatures::parse_untrusted(bytes).map(drop).map_err(told),
        "tampering.v1.json" => strict::<Tampering>(text).map(drop),
        // Which addresses there are is for the projection that it is about.
        "verdict.v1.json" => match Verdict::parse_untrusted(bytes, []) {
            Ok(_) | Err(VerdictError::UnknownAddress) => Ok(()),
            Err(error) => Err(told(error)),
        },
        "witness.v1.json" => strict::<Witness>(text).map(drop),
        "work-order.v1.json" => WorkOrder::parse_untrusted(bytes).map(drop).map_err(told),
        "workspace.v1.json" => {
            let id = question.workspace.as_ref().ok_or("name the workspace")?;
            strict::<WorkspaceSpec>(text)?.validate(id).map_err(told)
        }
        other => Err(format!("no reader of {other}")),
    }
}

fn main() -> io::Result<()> {
    let mut out = io::stdout().lock();
    for line in io::stdin().lock().lines() {
        let question: Question = serde_json::from_str(&line?)?;
        serde_json::to_writer(&mut out, &read(&question).err())?;
        out.write_all(b"\n")?;
    }
    out.flush()
}
