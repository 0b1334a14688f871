//! The arguments of `rollback` and `drift`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use plangate_base::ids::Person;
use plangate_base::purpose::Message;

use super::follow::Follow;
use super::propose::person;
use super::run::RunName;
use super::values::ValueArguments;

/// What these commands have in common with `propose`.
#[derive(Debug, Args)]
pub(crate) struct Recovery {
    /// Id or name of the workspace
    pub(crate) workspace: String,
    /// Reason for the change, for the approvers
    #[arg(long, short, value_name = "TEXT")]
    pub(crate) message: Option<Message>,
    /// Come first in the queue and ignore the hours of applies, for this reason. This needs the action `urgent` and another approver
    #[arg(long, value_name = "REASON")]
    pub(crate) urgent: Option<Message>,
    /// With `--urgent`: cancel a run that holds the lock and only waits for a decision or for the hours
    #[arg(long, requires = "urgent")]
    pub(crate) cancel_waiting: bool,
    /// The person that a bot proposes for
    #[arg(long, value_name = "PERSON", value_parser = person)]
    pub(crate) on_behalf_of: Option<Person>,
    /// Follow the run until it ends or waits for approval
    #[arg(long)]
    pub(crate) watch: bool,
    #[command(flatten)]
    pub(crate) follow: Follow,
}

/// `rollback`
#[derive(Debug, Args)]
pub(crate) struct Rollback {
    #[command(flatten)]
    pub(crate) recovery: Recovery,
    /// The applied run to return to. The default is the last successful one with another configuration than the last apply
    #[arg(long, value_name = "RUN")]
    pub(crate) to: Option<RunName>,
}

/// `drift`
#[derive(Debug, Subcommand)]
pub(crate) enum DriftCommand {
    /// Check now whether the infrastructure still matches the current configuration
    Check(CheckDrift),
    /// Propose the current configuration again, so that the infrastructure matches it
    Undo(Recovery),
    /// Check that a folder matches the infrastructure, and ask for approval to make it the current configuration
    Accept(AcceptDrift),
}

/// `drift check`
#[derive(Debug, Args)]
pub(crate) struct CheckDrift {
    /// Id or name of the workspace
    pub(crate) workspace: String,
    /// Follow the check, and show its result
    #[arg(long)]
    pub(crate) watch: bool,
    #[command(flatten)]
    pub(crate) follow: Follow,
}

/// `drift accept`
#[derive(Debug, Args)]
pub(crate) struct AcceptDrift {
    #[command(flatten)]
    pub(crate) recovery: Recovery,
    /// The folder with the changed configuration
    #[arg(default_value = ".")]
    pub(crate) folder: PathBuf,
    #[command(flatten)]
    pub(crate) values: ValueArguments,
}
