//! `plangate freeze` and `plangate unfreeze`

use http::Method;
use plangate_api::{FreezeRequest, GateAnswer, LockView};
use plangate_records::migration::MigrationStatus;
use plangate_records::settings::DocumentKind;
use plangate_terminal::style::Tone;

use crate::api::{Api, RetryPolicy};
use crate::api::{random_ids, settings};
use crate::args::documents::FreezeArgs;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{inert, shell_word};
use crate::output::console::Console;

/// Freezes a workspace or the whole control plane.
pub(crate) fn freeze(api: &Api<'_>, console: &Console, args: FreezeArgs) -> Result<Exit, CliError> {
    let target = args.workspace.as_deref().map_or("--gate".to_owned(), |name| inert(&shell_word(name)));
    let lift = format!("plangate unfreeze {target} --reason TEXT");
    let (target, _) = change(api, console, args, "freeze")?;
    console.note(&format!(
        "{target} is frozen: no run can start or be approved; plans and applies in progress finish normally"
    ));
    console.note(&console.err_paint.tone(Tone::Dim, &format!("lift the freeze with `{lift}`")));
    Ok(Exit::Success)
}

/// Lifts a freeze.
pub(crate) fn unfreeze(api: &Api<'_>, console: &Console, args: FreezeArgs) -> Result<Exit, CliError> {
    let workspace = args.workspace.clone();
    let (target, still_frozen) = change(api, console, args, "unfreeze")?;
    console.note(&format!("the freeze of {target} is lifted; waiting runs continue"));
    if workspace.is_some_and(|name| has_left(api, &name)) {
        console.note(&format!(
            "{target} has left plangate, so no run can be applied there until its state is adopted again"
        ));
    }
    if still_frozen {
        console.note("the whole installation is still frozen, so runs cannot start yet");
    }
    Ok(Exit::Success)
}

/// Lifting a freeze needs no permission to read the workspace, so this can be unknown.
fn has_left(api: &Api<'_>, name: &str) -> bool {
    let id = settings::workspace_id(api, name);
    let answer = id.and_then(|id| settings::document(api, DocumentKind::Workspace, id.as_str()));
    answer.is_ok_and(|answer| answer.document.migration == Some(MigrationStatus::Left))
}

/// Sends the request. Returns the name of what was changed, and whether a freeze still applies to it.
fn change(api: &Api<'_>, console: &Console, args: FreezeArgs, verb: &str) -> Result<(String, bool), CliError> {
    let request = FreezeRequest { request_id: random_ids::request_id()?, reason: args.reason };
    let Some(name) = args.workspace.as_deref() else {
        let answer: GateAnswer = api.send(&Method::POST, &["v1", verb], &request, RetryPolicy::Idempotent)?;
        if console.json {
            console.out_json(&answer)?;
        }
        return Ok(("the installation".to_owned(), answer.frozen.is_some()));
    };
    let id = settings::workspace_id(api, name)?;
    let path = ["v1", "workspaces", id.as_str(), verb];
    let answer: LockView = api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?;
    if console.json {
        console.out_json(&answer)?;
    }
    Ok((inert(name), !answer.frozen.is_empty()))
}
