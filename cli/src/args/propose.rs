//! The arguments of `propose`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use plangate_base::ids::Person;
use plangate_base::purpose::Message;
use plangate_records::run::Origin;

use super::follow::Follow;
use super::plan::PlanArguments;
use super::run::RunName;
use super::values::ValueArguments;

/// What `--again` takes from the earlier run. clap waives a `requires` if the required option conflicts with a given one, so an option
/// repeats the conflicts of the one that it requires.
const OF_NEW_PROPOSAL: [&str; 11] = [
    "folder",
    "workspace",
    "var",
    "var_file",
    "destroy",
    "replace",
    "refresh_only",
    "target",
    "exclude",
    "plan_only",
    "derived_from",
];

/// `propose`
#[derive(Debug, Args)]
pub(crate) struct Propose {
    /// Directory of the root module. Its local modules can be anywhere in the same repository
    #[arg(value_name = "DIRECTORY", default_value = ".")]
    pub(crate) folder: PathBuf,
    /// Workspace name or ID [default: the directory's workspace in `plangate.yaml`, then PLANGATE_WORKSPACE]
    #[arg(long, short)]
    pub(crate) workspace: Option<String>,
    /// Reason for the change, shown to approvers [default: the commit subject or the pull request title]
    #[arg(long, short, value_name = "TEXT")]
    pub(crate) message: Option<String>,
    /// Repeat a finished run with the same uploaded configuration, variable values, kind and plan options. Local files are not read
    #[arg(long, value_name = "RUN", conflicts_with_all = OF_NEW_PROPOSAL)]
    pub(crate) again: Option<RunName>,
    /// With `--again` on a run that had no changes: request approval to record its configuration as the workspace's current configuration, which
    /// drift checks and break-glass use
    #[arg(long, requires = "again", conflicts_with_all = OF_NEW_PROPOSAL)]
    pub(crate) make_current: bool,
    #[command(flatten)]
    pub(crate) values: ValueArguments,
    #[command(flatten)]
    pub(crate) plan: PlanArguments,
    /// Create a plan-only run, which can never be applied
    #[arg(long)]
    pub(crate) plan_only: bool,
    /// Put the run first in the queue and ignore maintenance windows, for the given reason. Requires the `urgent` permission and
    /// approval by another person
    #[arg(long, value_name = "REASON", conflicts_with = "plan_only")]
    pub(crate) urgent: Option<Message>,
    /// With `--urgent`: cancel the run that holds the workspace lock, if that run is only waiting for approval or a maintenance window
    #[arg(long, requires = "urgent", conflicts_with = "plan_only")]
    pub(crate) cancel_waiting: bool,
    /// Record who or what started the run
    #[arg(long, value_enum, default_value_t = From::Person)]
    pub(crate) origin: From,
    /// Record an earlier run that this run is derived from
    #[arg(long, value_name = "RUN")]
    pub(crate) derived_from: Option<RunName>,
    /// Do not plan until this run in another workspace has succeeded. Can be repeated
    #[arg(long, value_name = "RUN")]
    pub(crate) after: Vec<RunName>,
    /// For bots and pipelines: the person on whose behalf the run is proposed
    #[arg(long, value_name = "PERSON", value_parser = person)]
    pub(crate) on_behalf_of: Option<Person>,
    /// Follow the run until it finishes or is awaiting approval
    #[arg(long)]
    pub(crate) watch: bool,
    /// Like `--watch`, but exit with code 8 if the run has to wait in the queue, so that a pipeline does not wait for earlier runs
    #[arg(long, conflicts_with_all = ["watch", "to_end"])]
    pub(crate) until_queued: bool,
    /// If the plan has findings, search for variable values that avoid them, as `plangate reassemble` does
    #[arg(long, requires = "watch", conflicts_with = "again")]
    pub(crate) reassemble: bool,
    #[command(flatten)]
    pub(crate) follow: Follow,
}

/// The origin of a proposal.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum From {
    /// A person at a terminal
    Person,
    /// A CI pipeline
    Ci,
    /// A variant of another run, found by `plangate reassemble`
    Reassembly,
}

impl std::convert::From<From> for Origin {
    fn from(from: From) -> Self {
        match from {
            From::Person => Self::Person,
            From::Ci => Self::Ci,
            From::Reassembly => Self::Reassembly,
        }
    }
}

/// Reads a name as other systems write it, which is often with capital letters.
pub(super) fn person(text: &str) -> Result<Person, String> {
    text.to_ascii_lowercase().parse().map_err(|error| format!("it is {error}"))
}
