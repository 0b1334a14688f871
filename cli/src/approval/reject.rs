//! `plangate reject`

use plangate_api::DecisionRequest;
use plangate_records::run::Choice;

use crate::api::Api;
use crate::approval::decision::decide;
use crate::args::decision::Reject;
use crate::args::run::RunName;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::runs::find_run::find_to_decide;
use crate::runs::{projection, waiting};

/// Rejects a run.
///
/// # Errors
/// The API refuses or does not respond, or there is no terminal for a necessary question.
pub(crate) fn reject(api: &Api<'_>, console: &Console, args: Reject) -> Result<Exit, CliError> {
    // Without an id, the command shows the run before it asks.
    let is_named = matches!(args.run, Some(RunName::Id(_) | RunName::Beginning(_)));
    let asks = !is_named && args.projection.is_none() && !console.json && console.can_ask();
    let run = find_to_decide(api, console, args.run.as_ref(), asks)?;
    if asks && !console.ask("Reject this run?")? {
        console.note("not rejected");
        return Ok(Exit::Waiting);
    }
    let digest = match args.projection {
        Some(digest) => digest,
        None => {
            let view = api.run(&run)?;
            match view.projection_digest() {
                Some(digest) => digest,
                None => projection::fetch(api, &view)?.digest(),
            }
        }
    };
    let request =
        DecisionRequest { decision: Choice::Reject, projection: digest, reason: Some(args.reason), signed: None };
    let answer = decide(api, console, &run, &request)?;
    waiting::withdrawal(&answer.run.run).iter().for_each(|text| console.note(text));
    if console.json {
        console.out_json(&answer)?;
    }
    Ok(Exit::Success)
}
