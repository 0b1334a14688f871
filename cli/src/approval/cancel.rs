//! `plangate cancel`

use http::Method;
use plangate_api::{CancelRequest, ErrorCode, InterruptRequest, RunAnswer};
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::run::lifecycle::Status;
use serde::Serialize;

use crate::api::{Api, RetryPolicy};
use crate::approval::revocation::{Revocation, RunToRevoke};
use crate::args::control_plane;
use crate::args::runs::Cancel;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};
use crate::runs::waiting;

/// The output of `cancel --json`.
#[derive(Serialize)]
struct CancelOutput {
    #[serde(flatten)]
    answer: RunAnswer,
    #[serde(skip_serializing_if = "Option::is_none")]
    revocation: Option<Revocation>,
}

/// Cancels a run whose apply has not begun, or interrupts its apply.
pub(crate) fn cancel(api: &Api<'_>, console: &Console, args: Cancel) -> Result<Exit, CliError> {
    let run = find(api, console, args.run.as_ref(), Candidates::Open)?;
    // First, because a compromised control plane could respond to the cancel with the apply.
    let revocation = signed_run(api, console, &run, &args).map(|signed| signed.revoke(console, args.key.as_deref()));
    let is_revoked = revocation == Some(Revocation::Confirmed);

    let interrupt = |reason| {
        let path = ["v1", "runs", run.as_str(), "interrupt"];
        api.send(&Method::POST, &path, &InterruptRequest { reason }, RetryPolicy::Idempotent)
    };
    let answer: RunAnswer = match args.reason {
        Some(reason) if args.interrupt => interrupt(reason)?,
        reason => {
            let path = ["v1", "runs", run.as_str(), "cancel"];
            let request = CancelRequest { reason };
            match api.send(&Method::POST, &path, &request, RetryPolicy::OnlyIfNotReceived) {
                // The task will refuse by itself. This tells the audit log who has stopped it.
                Err(error) if is_revoked && error.is(ErrorCode::AlreadyApplying) => {
                    interrupt(request.reason.unwrap_or_else(|| "the approval was revoked".to_owned()))?
                }
                answer => answer?,
            }
        }
    };
    console.note(&match answer.run.run.status {
        Status::Canceled => format!("{run} is canceled"),
        Status::Applying if is_revoked => format!("{run} will finish without applying anything"),
        Status::Applying => format!(
            "OpenTofu/Terraform was asked to finish its current operations and save the state; `plangate watch {run}` then shows what was applied"
        ),
        status => format!("{run} is being canceled; it is still {status}, and finishes as soon as that step has stopped"),
    });
    waiting::withdrawal(&answer.run.run).iter().for_each(|text| console.note(text));
    if console.json {
        console.out_json(&CancelOutput { answer, revocation })?;
    }
    Ok(Exit::Success)
}

/// Returns the run if somebody may have signed it. A signature also outlasts the end of its run.
fn signed_run<'a>(api: &'a Api<'_>, console: &Console, run: &'a RunId, args: &Cancel) -> Option<RunToRevoke<'a>> {
    let region = api.region();
    if let Some(workspace) = args.workspace.clone() {
        return Some(RunToRevoke { gate: control_plane::name(), region, workspace, run });
    }

    // The permission to cancel does not include that to read. A compromised control plane could also deny that the run exists.
    let record = api.run(run).ok().map(|view| view.run);
    let is_unknown = record.is_none();
    let Some(record) = record.filter(|record| record.approvers().is_some() && record.kind == Kind::Applicable) else {
        if is_unknown {
            console.note("warning: the run cannot be read, so no revocation was signed. If its approvals are signed, pass --workspace");
        } else if args.key.is_some() {
            console.note("warning: no revocation was signed, because the API reports no signed approvals for this run. To sign one anyway, pass --workspace");
        }
        return None;
    };
    let gate = record.bundle.bucket.split('-').next().unwrap_or_default().to_owned();
    Some(RunToRevoke { gate, region, workspace: record.workspace, run })
}
