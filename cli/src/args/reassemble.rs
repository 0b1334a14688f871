//! The arguments of `reassemble`.

use std::path::PathBuf;

use clap::Args;

use super::follow::interval;
use super::run::RunName;
use super::values::ValueArguments;

/// `reassemble`
#[derive(Debug, Args)]
pub(crate) struct Reassemble {
    /// The run with the findings
    pub(crate) run: RunName,
    /// The folder that it has planned, unchanged
    #[arg(default_value = ".")]
    pub(crate) folder: PathBuf,
    #[command(flatten)]
    pub(crate) values: ValueArguments,
    /// Agree to all changes that the policy allows only with your consent
    #[arg(long)]
    pub(crate) yes: bool,
    /// Write the changes of the variant that passes into the variable files
    #[arg(long)]
    pub(crate) write: bool,
    /// Seconds between two requests for results
    #[arg(long, value_name = "SECONDS", default_value_t = 2.0, value_parser = interval)]
    pub(crate) interval: f64,
}
