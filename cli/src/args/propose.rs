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

/// `propose`
#[derive(Debug, Args)]
pub(crate) struct Propose {
    /// The folder with the configuration. Local modules may be anywhere in its repository
    #[arg(default_value = ".")]
    pub(crate) folder: PathBuf,
    /// Id or name of the workspace. The default is the folder's workspace in `plangate.yaml`, then PLANGATE_WORKSPACE
    #[arg(long, short)]
    pub(crate) workspace: Option<String>,
    /// Reason for the change, for the approvers. The default is the subject of the commit or the title of the pull request
    #[arg(long, short, value_name = "TEXT")]
    pub(crate) message: Option<String>,
    /// Propose an ended run again, with its configuration, values, kind and plan options
    #[arg(long, value_name = "RUN", conflicts_with_all = [
        "folder", "workspace", "var", "var_file", "destroy", "replace", "refresh_only", "target", "exclude", "plan_only",
        "derived_from",
    ])]
    pub(crate) again: Option<RunName>,
    /// With a run that had no changes: ask for approval to make its configuration the current one, for drift checks and break-glass
    #[arg(long, requires = "again")]
    pub(crate) make_current: bool,
    #[command(flatten)]
    pub(crate) values: ValueArguments,
    #[command(flatten)]
    pub(crate) plan: PlanArguments,
    /// Only plan: the run can never be applied
    #[arg(long)]
    pub(crate) plan_only: bool,
    /// Come first in the queue and ignore the hours of applies, for this reason. This needs the action `urgent` and another approver
    #[arg(long, value_name = "REASON", conflicts_with = "plan_only")]
    pub(crate) urgent: Option<Message>,
    /// With `--urgent`: cancel a run that holds the lock and only waits for a decision or for the hours
    #[arg(long, requires = "urgent")]
    pub(crate) cancel_waiting: bool,
    /// The origin of the proposal
    #[arg(long, value_enum, default_value_t = From::Person)]
    pub(crate) origin: From,
    /// The run from which this run is derived
    #[arg(long, value_name = "RUN")]
    pub(crate) derived_from: Option<RunName>,
    /// A run of another workspace that has to succeed before this one is planned. Can be repeated
    #[arg(long, value_name = "RUN")]
    pub(crate) after: Vec<RunName>,
    /// The person that a bot proposes for
    #[arg(long, value_name = "PERSON", value_parser = person)]
    pub(crate) on_behalf_of: Option<Person>,
    /// Follow the run until it ends or waits for approval
    #[arg(long)]
    pub(crate) watch: bool,
    /// Like --watch, but end with 8 when the run waits in the queue. A pipeline need not wait for the run ahead
    #[arg(long, conflicts_with_all = ["watch", "to_end"])]
    pub(crate) until_queued: bool,
    /// If the plan is not eligible, search for a variant that is, as `plangate reassemble` does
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
    /// A pipeline
    Ci,
    /// Another run, assembled again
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
