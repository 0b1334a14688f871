//! `plangate workspace`

use http::Method;
use plangate_api::{AcknowledgeRequest, SuggestedCommand};
use plangate_records::settings::DocumentKind;
use serde::Deserialize;

use super::{baseline, documents, edit};
use crate::api::random_ids;
use crate::api::settings::workspace_id;
use crate::api::{Api, RetryPolicy};
use crate::args::documents::{Acknowledgement, WorkspaceCommand};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};

/// Runs a command about workspaces.
pub(crate) fn workspace(api: &Api<'_>, console: &Console, command: WorkspaceCommand) -> Result<Exit, CliError> {
    const KIND: DocumentKind = DocumentKind::Workspace;
    match command {
        WorkspaceCommand::Get { workspace } => {
            let id = workspace_id(api, &workspace)?;
            documents::get(api, console, KIND, id.as_str())
        }
        WorkspaceCommand::Put(args) => documents::put(api, console, KIND, &args),
        WorkspaceCommand::Edit { workspace } => {
            let id = workspace_id(api, &workspace)?;
            edit::edit(api, console, KIND, id.as_str())
        }
        WorkspaceCommand::Delete { workspace, yes } => {
            let id = workspace_id(api, &workspace)?;
            documents::delete(api, console, KIND, id.as_str(), yes)
        }
        WorkspaceCommand::List => documents::list(api, console, KIND),
        WorkspaceCommand::NewId => new_id(console),
        WorkspaceCommand::Acknowledge(arguments) => acknowledge(api, console, arguments),
    }
}

/// Prints a new workspace id. This needs no API.
pub(crate) fn new_id(console: &Console) -> Result<Exit, CliError> {
    let id = random_ids::workspace_id()?;
    if console.json {
        console.out_json(&serde_json::json!({ "id": id }))?;
    } else {
        console.out(&format!("{id}\n"))?;
    }
    Ok(Exit::Success)
}

/// Confirms baselines, lifts the quarantine of a workspace, or decides on one of its states.
fn acknowledge(api: &Api<'_>, console: &Console, arguments: Acknowledgement) -> Result<Exit, CliError> {
    let Acknowledgement { workspace, baseline, run, accept_state, discard_state, note } = arguments;
    let Some((workspace, note)) = workspace.zip(note) else { return baseline::confirm(api, console, &baseline) };
    let run = run.map(|run| find(api, console, Some(&run), Candidates::Newest)).transpose()?;
    let id = workspace_id(api, &workspace)?;
    let request = AcknowledgeRequest { request_id: random_ids::request_id()?, run, accept_state, discard_state, note };
    let path = ["v1", "workspaces", id.as_str(), "acknowledge"];
    let answer: serde_json::Value = api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?;
    if console.json {
        console.out_json(&answer)?;
    }
    if accept_state.is_some() {
        console.note(&format!("the state is accepted, and the next plan of {id} starts from it"));
    }
    if discard_state.is_some() {
        console.note("the unsaved state is discarded, and no longer counts as the only copy");
    }
    if request.run.is_some() {
        console.note(&format!("the quarantine of {id} is lifted"));
    }
    let steps = answer.get("steps").and_then(|steps| Vec::<SuggestedCommand>::deserialize(steps).ok());
    for step in steps.unwrap_or_default() {
        console.note(&format!("next: {}:\n  {}", inert(&step.what), inert(&step.command)));
    }
    Ok(Exit::Success)
}
