//! Completes the arguments of a command line for a shell: also runs and workspaces, which only the API knows.
//!
//! Completions are quick and silent: they give up after five seconds and after any error, and they never ask for credentials.

use std::ffi::OsStr;
use std::sync::mpsc;
use std::time::Duration;

use clap::{Command, CommandFactory as _};
use clap_complete::CompleteEnv;
use clap_complete::engine::{ArgValueCompleter, CompletionCandidate};
use plangate_records::settings::DocumentKind;

use crate::api::Api;
use crate::api::address::BaseAddress;
use crate::api::{credentials, settings};
use crate::args::Cli;
use crate::clock;
use crate::format::{distance, inert};
use crate::output::console::Console;
use crate::runs::find_run::Candidates;
use crate::runs::run_list::{self, RunFilter};

/// The variable with the name of the shell that asks for completions.
pub(crate) const VARIABLE: &str = "PLANGATE_COMPLETE";

/// How long a person may wait for completions.
const PATIENCE: Duration = Duration::from_secs(5);
/// The maximum number of runs.
const RUNS: usize = 50;

/// Completes a command line if a shell has started this process for that.
pub(crate) fn completed() -> bool {
    let folder = std::env::current_dir().ok();
    // A shell shows errors between the words of the command line, so there are none.
    CompleteEnv::with_factory(command)
        .var(VARIABLE)
        .try_complete(std::env::args_os(), folder.as_deref())
        .unwrap_or(true)
}

/// The command line, with completions for the names of runs and workspaces.
fn command() -> Command {
    with_names(Cli::command())
}

fn with_names(command: Command) -> Command {
    let offer = match command.get_name() {
        // This command is for the time when the API does not work.
        "break-glass" => return command,
        "approve" | "reject" => Candidates::Waiting,
        "watch" | "cancel" => Candidates::Open,
        _ => Candidates::Newest,
    };
    let is_transfer = command.get_name() == "transfer";
    let command = command.mut_args(|argument| match argument.get_id().as_str() {
        "run" | "derived_from" | "again" | "to" if !is_transfer => {
            argument.add(ArgValueCompleter::new(move |text: &OsStr| runs(text, offer)))
        }
        "workspace" => argument.add(ArgValueCompleter::new(workspaces)),
        _ => argument,
    });
    command.mut_subcommands(with_names)
}

fn runs(text: &OsStr, offer: Candidates) -> Vec<CompletionCandidate> {
    let Some(text) = text.to_str().map(str::to_owned) else { return Vec::new() };
    let candidates = from_api(move |api| {
        let filter = RunFilter { statuses: offer.statuses(), ..RunFilter::default() };
        let runs = run_list::list(api, &filter, RUNS).ok()?.runs;
        let now = clock::now().ok()?;
        let candidate = |view: &plangate_api::RunView| {
            let run = &view.run;
            let (workspace, proposed) = (inert(run.workspace_name()), distance(run.proposed_at, now));
            let help = format!("{workspace}, {}, {} {proposed}", run.status, run.listed_author());
            (run.id.to_string(), help)
        };
        Some(runs.iter().map(candidate).collect())
    });
    // A person can leave `run-` out.
    let has_prefix = "run-".starts_with(&text) || text.starts_with("run-");
    let named = candidates.into_iter().map(|(id, help)| match id.strip_prefix("run-") {
        Some(digits) if !has_prefix => (digits.to_owned(), help),
        _ => (id, help),
    });
    matching(named, &text)
}

fn workspaces(text: &OsStr) -> Vec<CompletionCandidate> {
    let Some(text) = text.to_str() else { return Vec::new() };
    let candidates = from_api(|api| {
        let documents = settings::all(api, DocumentKind::Workspace).ok()?;
        let name = |spec: &serde_json::Value| spec.get("name")?.as_str().map(str::to_owned);
        Some(documents.into_iter().filter_map(|document| Some((name(&document.spec)?, inert(&document.id)))).collect())
    });
    matching(candidates.into_iter(), text)
}

/// The candidates that begin with `text`. Names that a shell would split or expand are left out.
fn matching(candidates: impl Iterator<Item = (String, String)>, text: &str) -> Vec<CompletionCandidate> {
    let is_plain = |name: &str| name.chars().all(|c| c.is_alphanumeric() || "._-/@:+".contains(c));
    candidates
        .filter(|(name, _)| name.starts_with(text) && is_plain(name))
        .map(|(name, help)| CompletionCandidate::new(name).help(Some(help.into())))
        .collect()
}

/// Names with their descriptions from the API. None after an error or without a quick answer.
fn from_api<F>(names: F) -> Vec<(String, String)>
where
    F: FnOnce(&Api<'_>) -> Option<Vec<(String, String)>> + Send + 'static,
{
    let (sender, receiver) = mpsc::channel();
    // The thread ends with the process.
    std::thread::spawn(move || {
        let address = std::env::var("PLANGATE_API").ok().and_then(|address| BaseAddress::parse(&address).ok());
        let console = Console::silent();
        let found = if let Some(base) = address
            && !credentials::may_ask()
            && let Ok(api) = Api::new(base, &console)
        {
            names(&api)
        } else {
            None
        };
        // The receiver may have given up.
        let _ = sender.send(found.unwrap_or_default());
    });
    receiver.recv_timeout(PATIENCE).unwrap_or_default()
}
