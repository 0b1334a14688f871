//! `plangate purge-bundle` (`R21`)

use http::Method;
use plangate_api::{PurgeRequest, RunAnswer};

use crate::api::{Api, RetryPolicy};
use crate::args::runs::PurgeBundle;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};

/// Deletes the configuration of a run from the exchange bucket.
pub(crate) fn purge_bundle(api: &Api<'_>, console: &Console, args: PurgeBundle) -> Result<Exit, CliError> {
    let run = find(api, console, Some(&args.run), Candidates::Newest)?;
    let path = ["v1", "runs", run.as_str(), "purge-bundle"];
    let request = PurgeRequest { reason: args.reason, shown: args.shown };
    let answer: RunAnswer = api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?;
    console.note(&format!("the configuration of {run} is deleted: {}", answer.run.run.bundle.digest));
    if args.shown {
        console.note(
            "the redacted plans, summaries and logs of its runs are deleted; comments and Slack messages are not",
        );
    }
    console.note("if the configuration contained a secret, rotate that secret: people and pipelines may have copies");
    if console.json {
        console.out_json(&answer)?;
    }
    Ok(Exit::Success)
}
