//! `plangate cancel`

use http::Method;
use plangate_records::run::lifecycle::Status;
use plangate_wire::{CancelRequest, InterruptRequest, RunAnswer};

use crate::api::{Api, RetryPolicy};
use crate::args::runs::Cancel;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};
use crate::runs::waiting;

/// Cancels a run that is not being applied yet, or interrupts its apply.
///
/// # Errors
/// The API refuses or does not respond.
pub(crate) fn cancel(api: &Api<'_>, console: &Console, args: Cancel) -> Result<Exit, CliError> {
    let run = find(api, console, args.run.as_ref(), Candidates::Open)?;
    let answer: RunAnswer = match args.reason {
        Some(reason) if args.interrupt => {
            let path = ["v1", "runs", run.as_str(), "interrupt"];
            api.send(&Method::POST, &path, &InterruptRequest { reason }, RetryPolicy::Idempotent)?
        }
        reason => {
            let path = ["v1", "runs", run.as_str(), "cancel"];
            api.send(&Method::POST, &path, &CancelRequest { reason }, RetryPolicy::OnlyIfNotReceived)?
        }
    };
    console.note(&match answer.run.run.status {
        Status::Canceled => format!("{run} is canceled"),
        Status::Applying => format!(
            "OpenTofu/Terraform was asked to finish its current operations and save the state; `plangate watch {run}` then shows what was applied"
        ),
        status => format!("{run} is being canceled; it is still {status}, and finishes as soon as that step has stopped"),
    });
    waiting::withdrawal(&answer.run.run).iter().for_each(|text| console.note(text));
    if console.json {
        console.out_json(&answer)?;
    }
    Ok(Exit::Success)
}
