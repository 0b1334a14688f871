//! The arguments of `approve` and `reject`.

use std::path::PathBuf;

use clap::Args;
use plangate_base::digest::Digest;

use super::follow::interval;
use super::run::RunName;

/// `approve`
#[derive(Debug, Args)]
pub(crate) struct Approve {
    /// Run ID, a unique prefix of the ID, or `latest` for your most recent run
    pub(crate) run: Option<RunName>,
    /// More runs to approve together. The command shows every plan and asks for confirmation once
    #[arg(value_name = "RUNS", conflicts_with = "projection")]
    pub(crate) others: Vec<RunName>,
    /// Approve all runs of this pull request that are awaiting approval
    #[arg(long, value_name = "NUMBER", conflicts_with_all = ["run", "projection"])]
    pub(crate) pull_request: Option<u64>,
    /// Digest of the redacted plan that you reviewed, as printed by `plangate show`. Without this flag, the command shows the plan and asks for
    /// confirmation
    #[arg(long, value_name = "DIGEST", conflicts_with = "yes")]
    pub(crate) projection: Option<Digest>,
    /// Show the plan and approve it without asking for confirmation
    #[arg(long)]
    pub(crate) yes: bool,
    /// Has no effect, because `approve` always shows the plan in full
    #[arg(long)]
    pub(crate) full: bool,
    /// Reason to record in the audit log
    #[arg(long)]
    pub(crate) reason: Option<String>,
    /// SSH key file to sign the approval with, if the workspace requires signed approvals [env: PLANGATE_SSH_KEY]
    #[arg(long, value_name = "FILE")]
    pub(crate) key: Option<PathBuf>,
    /// Follow the run until it finishes
    #[arg(long)]
    pub(crate) watch: bool,
    /// Polling interval in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 2.0, value_parser = interval)]
    pub(crate) interval: f64,
}

/// `reject`
#[derive(Debug, Args)]
pub(crate) struct Reject {
    /// Run ID, a unique prefix of the ID, or `latest` for your most recent run
    pub(crate) run: Option<RunName>,
    /// Reason to record in the audit log
    #[arg(long)]
    pub(crate) reason: String,
    /// Digest of the redacted plan that you reviewed, as printed by `plangate show` [default: the digest of the run's plan]
    #[arg(long, value_name = "DIGEST")]
    pub(crate) projection: Option<Digest>,
}
