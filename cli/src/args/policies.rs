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
    /// Run the test cases in a policy file. Works offline
    Test {
        /// Policy file; `-` reads standard input
        file: PathBuf,
    },
    /// Check past runs against a policy file, and show which would have had a different outcome
    Try(TryPolicy),
    /// List findings that recur in several workspaces and that no variable toggle in the policy avoids
    Gaps(PolicyGaps),
}

/// `policy gaps`
#[derive(Debug, Args)]
pub(crate) struct PolicyGaps {
    /// Include only findings that occur in at least this many workspaces
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) workspaces: u32,
    /// Include only runs since this date or time [default: 30 days ago]
    #[arg(long, value_name = "TIME", value_parser = first_moment)]
    pub(crate) since: Option<Timestamp>,
}

/// `policy try`
#[derive(Debug, Args)]
pub(crate) struct TryPolicy {
    /// Policy file, or a `.rego` file that contains only custom rules
    pub(crate) file: PathBuf,
    /// Check only the runs of this workspace (name or ID) [default: runs that used the policy whose ID is in the file]
    #[arg(long, short)]
    pub(crate) workspace: Option<String>,
    /// Number of recent runs to check
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    pub(crate) runs: u32,
    /// Check only runs since this date (UTC) or time, such as `2026-11-01` or `2026-11-01T08:00:00+01:00`
    #[arg(long, value_name = "TIME", value_parser = first_moment)]
    pub(crate) since: Option<Timestamp>,
}
