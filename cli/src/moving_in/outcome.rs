//! What a migration command has done with each workspace.

use plangate_base::ids::RunId;
use serde::Serialize;

use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::repository::shown;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Status {
    Adopted,
    /// It had a state before.
    Present,
    /// Its verifying run, or that of a workspace that it reads, needs approval.
    Waiting,
    /// It has a current configuration.
    Complete,
    Retired,
    /// Its own backend has the live state.
    Returned,
    /// A person has to take the steps in the message.
    Manual,
    Failed,
}

#[derive(Debug, Clone, Serialize)]
pub(super) struct Outcome {
    pub(super) folder: String,
    pub(super) workspace: String,
    pub(super) status: Status,
    message: String,
    /// The verifying run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) run: Option<RunId>,
}

impl Outcome {
    /// Prints the result at once, as the command's progress.
    pub(super) fn report(
        console: &Console,
        folder: &str,
        workspace: &str,
        result: Result<(Status, String), String>,
    ) -> Self {
        let (status, message) = result.unwrap_or_else(|cause| (Status::Failed, cause));
        let failed = if status == Status::Failed { "failed: " } else { "" };
        console.note(&inert(&format!("{workspace}: {failed}{message}")));
        Self { folder: shown(folder).to_owned(), workspace: workspace.to_owned(), status, message, run: None }
    }
}

pub(super) fn number_with(outcomes: &[Outcome], status: Status) -> usize {
    outcomes.iter().filter(|outcome| outcome.status == status).count()
}

/// Prints the totals, with the word for those that are `done`. `next` follows if all are.
pub(super) fn summarize(
    console: &Console,
    outcomes: &[Outcome],
    done: (Status, &str),
    next: &str,
) -> Result<Exit, CliError> {
    let others = [
        (Status::Failed, "failed", Exit::Error),
        (Status::Manual, "to do by hand", Exit::Refused),
        (Status::Waiting, "waiting", Exit::Waiting),
    ];
    let others = Vec::from_iter(others.into_iter().filter(|(status, ..)| number_with(outcomes, *status) > 0));

    if console.json {
        console.out_json(&serde_json::json!({ "workspaces": outcomes }))?;
    } else {
        let totals = others.iter().map(|(status, word, _)| format!(", {} {word}", number_with(outcomes, *status)));
        let next = match others.first() {
            None => next,
            Some((Status::Waiting, ..)) => "Repeat the command to continue.",
            Some(_) => "The lines above say what to do. You can then run the command again.",
        };
        console.out(&format!("{} {}{}. {next}\n", number_with(outcomes, done.0), done.1, String::from_iter(totals)))?;
    }
    Ok(others.first().map_or(Exit::Success, |(.., exit)| *exit))
}

/// Asks before a command changes states.
pub(super) fn confirm(console: &Console, question: &str, yes: bool) -> Result<bool, CliError> {
    if !yes && !console.can_ask() {
        return Err(CliError::Usage(
            "nothing was changed, because there is no terminal to ask for confirmation: use --yes".to_owned(),
        ));
    }
    let is_confirmed = yes || console.ask(question)?;
    if !is_confirmed {
        console.note("nothing was changed");
    }
    Ok(is_confirmed)
}
