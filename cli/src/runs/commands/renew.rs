//! `plangate renew`

use http::Method;
use plangate_api::RenewAnswer;

use crate::api::{Api, RetryPolicy};
use crate::args::runs::Renew;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};
use crate::runs::follow::{Until, follow, print_outcome};

/// Plans an expired run again, and follows the new run if that is wanted.
pub(crate) fn renew(api: &Api<'_>, console: &Console, args: &Renew) -> Result<Exit, CliError> {
    let expired = find(api, console, Some(&args.run), Candidates::Newest)?;
    let path = ["v1", "runs", expired.as_str(), "renew"];
    let answer: RenewAnswer = api.send(&Method::POST, &path, &serde_json::json!({}), RetryPolicy::Idempotent)?;
    let id = &answer.run.run.id;
    if !console.json {
        console.out(&format!("{id}\n"))?;
    }
    for later in &answer.later {
        console.note(&format!("also started {later}, to renew a run that depended on the expired run"));
    }
    if let Some(until) = Until::from_flags(args.watch, args.follow.to_end) {
        let view = follow(api, console, answer.run, until, args.follow.interval)?;
        return print_outcome(api, console, &view);
    }
    if console.json {
        console.out_json(&answer)?;
    } else {
        console.note(&format!("follow it with `plangate watch {id}`"));
    }
    Ok(Exit::Success)
}
