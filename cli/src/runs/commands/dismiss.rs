//! `plangate dismiss`

use http::Method;
use plangate_wire::{DismissAnswer, DismissRequest};

use crate::api::{Api, RetryPolicy};
use crate::args::runs::Dismiss;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};

/// Ends the stop that a run names.
///
/// # Errors
/// The API refuses or does not respond.
pub(crate) fn dismiss(api: &Api<'_>, console: &Console, args: Dismiss) -> Result<Exit, CliError> {
    let Dismiss { run, reason } = args;
    let run = find(api, console, Some(&run), Candidates::Newest)?;
    let path = ["v1", "runs", run.as_str(), "dismiss-stop"];
    let answer: DismissAnswer = api.send(&Method::POST, &path, &DismissRequest { reason }, RetryPolicy::Idempotent)?;
    if answer.dismissed {
        console.note(&format!(
            "the stopped change of {run} is dismissed; later runs can make the same change without a finding about it"
        ));
    } else {
        console.note(&format!("{run} has no stopped change to dismiss; `plangate status` lists the stopped changes"));
    }
    if console.json {
        console.out_json(&answer)?;
    }
    Ok(Exit::Success)
}
