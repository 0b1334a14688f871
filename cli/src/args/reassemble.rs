//! The arguments of `reassemble`.

use std::path::PathBuf;

use clap::Args;

use super::follow::interval;
use super::run::RunName;
use super::values::ValueArguments;

/// `reassemble`
#[derive(Debug, Args)]
pub(crate) struct Reassemble {
    /// The run whose findings you want to avoid
    pub(crate) run: RunName,
    /// Directory with the same configuration that the run planned
    #[arg(value_name = "DIRECTORY", default_value = ".")]
    pub(crate) folder: PathBuf,
    #[command(flatten)]
    pub(crate) values: ValueArguments,
    /// Do not ask before trying variable values for which the policy requires your consent
    #[arg(long)]
    pub(crate) yes: bool,
    /// If values are found that avoid the findings, write them to the variable files
    #[arg(long)]
    pub(crate) write: bool,
    /// Polling interval in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 2.0, value_parser = interval)]
    pub(crate) interval: f64,
}
