//! What a migration command has done with each workspace.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::capital;
use plangate_base::ids::RunId;
use serde::Serialize;

use super::differences::Differences;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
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
    /// It is verified, or never had another tool.
    Complete,
    /// It has no state to migrate.
    Skipped,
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
    pub(super) message: String,
    /// The verifying run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) run: Option<RunId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) differences: Option<Differences>,
    /// The same, as lines.
    #[serde(skip)]
    pub(super) details: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) steps: Vec<Step>,
}

/// Something that a person has to do.
#[derive(Debug, Clone, Serialize)]
pub(super) struct Step {
    what: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    command: Option<String>,
}

impl Step {
    pub(super) fn text(what: &str) -> Self {
        Self { what: what.to_owned(), command: None }
    }

    pub(super) fn run(what: &str, command: String) -> Self {
        Self { what: what.to_owned(), command: Some(command) }
    }
}

impl Outcome {
    pub(super) fn new(folder: &str, workspace: &str, status: Status, message: String) -> Self {
        Self {
            folder: shown(folder).to_owned(),
            workspace: workspace.to_owned(),
            status,
            message,
            run: None,
            differences: None,
            details: Vec::new(),
            steps: Vec::new(),
        }
    }

    /// Prints the result at once, as the command's progress.
    pub(super) fn report(
        console: &Console,
        folder: &str,
        workspace: &str,
        result: Result<(Status, String), String>,
    ) -> Self {
        let (status, message) = result.unwrap_or_else(|cause| (Status::Failed, cause));
        Self::new(folder, workspace, status, message).print(console)
    }

    /// Prints it in one piece, because workspaces are handled at the same time.
    pub(super) fn print(self, console: &Console) -> Self {
        let failed = if self.status == Status::Failed { "failed: " } else { "" };
        let mut text = inert(&format!("{}: {failed}{}", self.workspace, self.message));
        text.extend(self.details.iter().map(|line| format!("\n    {line}")));
        for (number, Step { what, command }) in (1..).zip(&self.steps) {
            text += &format!("\n  {number}. {}", inert(&capital(what)));
            text += &command.as_ref().map_or(".".to_owned(), |command| format!(":\n       {}", inert(command)));
        }
        console.note(&text);
        self
    }
}

/// The states of engine workspaces that the old backends have, and plangate does not.
#[derive(Debug, Default, Serialize)]
pub(super) struct LeftBehind {
    pub(super) states: Vec<UnmigratedState>,
    /// The directories whose backends were not listed, by the reason.
    pub(super) not_checked: BTreeMap<String, BTreeSet<String>>,
}

#[derive(Debug, Serialize)]
pub(super) struct UnmigratedState {
    pub(super) folder: String,
    pub(super) engine_workspace: String,
    pub(super) state: String,
    /// The command that adds its workspace.
    pub(super) command: String,
}

impl LeftBehind {
    /// A line for the end of the output, if there are any.
    pub(super) fn summary(&self) -> String {
        match self.states.len() as u64 {
            0 => String::new(),
            number => {
                format!("Not migrated: {} without a workspace. See the warnings above.\n", count(number, "state"))
            }
        }
    }
}

pub(super) fn number_with(outcomes: &[Outcome], status: Status) -> usize {
    outcomes.iter().filter(|outcome| outcome.status == status).count()
}

/// Prints the totals, with the word for those that are `done`. `next` follows if all are.
pub(super) fn summarize(
    console: &Console,
    outcomes: &[Outcome],
    left_behind: &LeftBehind,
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
        console.out_json(&serde_json::json!({ "workspaces": outcomes, "left_behind": left_behind }))?;
    } else {
        let totals = others.iter().map(|(status, word, _)| format!(", {} {word}", number_with(outcomes, *status)));
        let next = match others.first() {
            None => next,
            Some((Status::Waiting, ..)) => "Repeat the command to continue.",
            Some(_) => "The lines above say what to do. You can then run the command again.",
        };
        console.out(&format!("{} {}{}. {next}\n", number_with(outcomes, done.0), done.1, String::from_iter(totals)))?;
        console.out(&left_behind.summary())?;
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
