//! The arguments of the commands for policies.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use plangate_base::time::Timestamp;

use super::documents::DocumentCommand;
use super::moment::first_moment;

/// Commands for policies.
#[derive(Debug, Subcommand)]
pub(crate) enum PolicyCommand {
    #[command(flatten)]
    Document(DocumentCommand),
    /// Run the test cases of a policy on this machine
    Test {
        /// The file with the policy; `-` is standard input
        file: PathBuf,
    },
    /// Show which past runs a policy would have judged differently
    Try(TryPolicy),
    /// Show findings that people decide on in several workspaces, and that no toggle avoids
    Gaps(PolicyGaps),
}

/// `policy gaps`
#[derive(Debug, Args)]
pub(crate) struct PolicyGaps {
    /// Only findings of at least this many workspaces
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) workspaces: u32,
    /// Only runs since this day or time. The default is 30 days ago
    #[arg(long, value_name = "TIME", value_parser = first_moment)]
    pub(crate) since: Option<Timestamp>,
}

/// `policy try`
#[derive(Debug, Args)]
pub(crate) struct TryPolicy {
    /// The file with the policy, or a `.rego` file with custom rules alone
    pub(crate) file: PathBuf,
    /// Only runs of this workspace (id or name). By default, only runs that had the policy with the id in the file
    #[arg(long, short)]
    pub(crate) workspace: Option<String>,
    /// Number of runs, the newest first
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    pub(crate) runs: u32,
    /// Only runs since this day or time: `2026-11-01`, or `2026-11-01T08:00:00+01:00`. A day is one in UTC
    #[arg(long, value_name = "TIME", value_parser = first_moment)]
    pub(crate) since: Option<Timestamp>,
}
