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
    /// Workspace name or ID
    pub(crate) workspace: String,
    /// Reason for the change, shown to approvers
    #[arg(long, short, value_name = "TEXT")]
    pub(crate) message: Option<Message>,
    /// Put the run first in the queue and ignore maintenance windows, for the given reason. Requires the `urgent` permission and
    /// approval by another person
    #[arg(long, value_name = "REASON")]
    pub(crate) urgent: Option<Message>,
    /// With `--urgent`: cancel the run that holds the workspace lock, if that run is only waiting for approval or a maintenance window
    #[arg(long, requires = "urgent")]
    pub(crate) cancel_waiting: bool,
    /// For bots and pipelines: the person on whose behalf the run is proposed
    #[arg(long, value_name = "PERSON", value_parser = person)]
    pub(crate) on_behalf_of: Option<Person>,
    /// Follow the run until it finishes or is awaiting approval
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
    /// Run whose configuration to restore: an applied one, or one without changes [default: the newest that matched the infrastructure before the last apply]
    #[arg(long, value_name = "RUN")]
    pub(crate) to: Option<RunName>,
}

/// `drift`
#[derive(Debug, Subcommand)]
pub(crate) enum DriftCommand {
    /// Check now whether the infrastructure still matches the workspace's last applied configuration
    Check(CheckDrift),
    /// Start a run that reverts drift by applying the workspace's last applied configuration again
    Undo(Recovery),
    /// Keep the drift: check that your updated configuration matches the infrastructure, and request approval to record it as the workspace's
    /// current configuration
    Accept(AcceptDrift),
}

/// `drift check`
#[derive(Debug, Args)]
pub(crate) struct CheckDrift {
    /// Workspace name or ID
    pub(crate) workspace: String,
    /// Wait for the drift check to finish, and show its result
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
    /// Directory with the updated configuration
    #[arg(value_name = "DIRECTORY", default_value = ".")]
    pub(crate) folder: PathBuf,
    #[command(flatten)]
    pub(crate) values: ValueArguments,
}
