//! `plangate annotate` (`R6`)

use http::Method;
use plangate_api::{AnnotateRequest, AnnotationAnswer};

use crate::api::random_ids;
use crate::api::{Api, RetryPolicy};
use crate::args::runs::Annotate;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};

/// Adds a note to a run's audit events.
pub(crate) fn annotate(api: &Api<'_>, console: &Console, args: Annotate) -> Result<Exit, CliError> {
    let Annotate { run, note, corrects } = args;
    let run = find(api, console, run.as_ref(), Candidates::Newest)?;
    let request = AnnotateRequest { request_id: random_ids::request_id()?, note, corrects };
    let path = ["v1", "runs", run.as_str(), "annotations"];
    let answer: AnnotationAnswer = api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?;
    console.note(&format!("added the note as audit event {} of {run}", answer.annotation.seq));
    if console.json {
        console.out_json(&answer)?;
    }
    Ok(Exit::Success)
}
