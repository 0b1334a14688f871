//! The arguments of `approve` and `reject`.

use std::path::PathBuf;

use clap::Args;
use plangate_base::digest::Digest;

use super::follow::interval;
use super::run::RunName;

/// `approve`
#[derive(Debug, Args)]
pub(crate) struct Approve {
    /// The run: its id, the beginning of its id, or `latest` for your newest one
    pub(crate) run: Option<RunName>,
    /// Further runs. All are shown, and one question approves each by its own digest
    #[arg(value_name = "RUNS", conflicts_with = "projection")]
    pub(crate) others: Vec<RunName>,
    /// All runs of this pull request that wait for approval
    #[arg(long, value_name = "NUMBER", conflicts_with_all = ["run", "projection"])]
    pub(crate) pull_request: Option<u64>,
    /// Digest of the projection that you have read. Without it, the command shows the projection and asks
    #[arg(long, value_name = "DIGEST", conflicts_with = "yes")]
    pub(crate) projection: Option<Digest>,
    /// Show the projection and approve it without a question
    #[arg(long)]
    pub(crate) yes: bool,
    /// Has no effect: nothing is shortened before a decision
    #[arg(long)]
    pub(crate) full: bool,
    /// The reason; it is recorded
    #[arg(long)]
    pub(crate) reason: Option<String>,
    /// File of the SSH key that signs the approval, if the workspace requires that [env: PLANGATE_SSH_KEY]
    #[arg(long, value_name = "FILE")]
    pub(crate) key: Option<PathBuf>,
    /// Follow the run to its end
    #[arg(long)]
    pub(crate) watch: bool,
    /// Seconds between two requests
    #[arg(long, value_name = "SECONDS", default_value_t = 2.0, value_parser = interval)]
    pub(crate) interval: f64,
}

/// `reject`
#[derive(Debug, Args)]
pub(crate) struct Reject {
    /// The run: its id, the beginning of its id, or `latest` for your newest one
    pub(crate) run: Option<RunName>,
    /// The reason; it is recorded
    #[arg(long)]
    pub(crate) reason: String,
    /// Digest of the projection that you have read. The default is that of the run
    #[arg(long, value_name = "DIGEST")]
    pub(crate) projection: Option<Digest>,
}
