//! `plangate dismiss`

use http::Method;
use plangate_wire::{DismissAnswer, DismissCauseAnswer, DismissCauseRequest, DismissRequest};

use crate::api::{Api, RetryPolicy, configuration};
use crate::args::runs::Dismiss;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};

/// Ends a stopped change, and the pause that it causes in one workspace.
///
/// # Errors
/// The API refuses or does not respond.
pub(crate) fn dismiss(api: &Api<'_>, console: &Console, args: Dismiss) -> Result<Exit, CliError> {
    let Dismiss { run, pull_request, workspace, reason } = args;
    let find_run = || find(api, console, run.as_ref(), Candidates::Newest);

    let (subject, is_dismissed) = if let Some(workspace) = workspace {
        let run = pull_request.is_none().then(find_run).transpose()?;
        let name = run.as_ref().map_or_else(|| format!("#{}", pull_request.unwrap_or_default()), ToString::to_string);
        let id = configuration::workspace_id(api, &workspace)?;
        let path = ["v1", "workspaces", id.as_str(), "dismiss"];
        let request = DismissCauseRequest { run, pull_request, reason };
        let answer: DismissCauseAnswer = api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?;
        if console.json {
            console.out_json(&answer)?;
        }
        (format!("{name} in `{}`", inert(&workspace)), answer.dismissed)
    } else {
        let run = find_run()?;
        let path = ["v1", "runs", run.as_str(), "dismiss-stop"];
        let answer: DismissAnswer =
            api.send(&Method::POST, &path, &DismissRequest { reason }, RetryPolicy::Idempotent)?;
        if console.json {
            console.out_json(&answer)?;
        }
        (run.to_string(), answer.dismissed)
    };

    console.note(&match is_dismissed {
        true => format!(
            "{subject} is dismissed: it no longer pauses auto-approval in that workspace, and later runs can make the \
             same change without a finding about it; `plangate status` lists what remains"
        ),
        false => format!(
            "nothing is dismissed for {subject}; `plangate status` prints the command for each stopped change and pause"
        ),
    });
    Ok(Exit::Success)
}
