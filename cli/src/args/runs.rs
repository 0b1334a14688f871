//! The arguments of the commands for existing runs.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser as _};
use clap::{Args, ValueEnum};
use plangate_records::run::lifecycle::Status;

use super::follow::interval;
use super::run::RunName;

/// `runs`
#[derive(Debug, Args)]
pub(crate) struct Runs {
    /// List only the runs of this workspace (name or ID)
    #[arg(long, short)]
    pub(crate) workspace: Option<String>,
    /// List only runs that are awaiting approval
    #[arg(long, conflicts_with = "status")]
    pub(crate) waiting: bool,
    /// List only runs proposed by you, or by a bot on your behalf
    #[arg(long)]
    pub(crate) mine: bool,
    /// List only runs with this status. Can be repeated
    #[arg(long, value_parser = status_parser(), ignore_case = true, value_delimiter = ',')]
    pub(crate) status: Vec<String>,
    /// Maximum number of runs to list
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pub(crate) limit: u32,
}

/// Accepts the names of all statuses, also with hyphens.
fn status_parser() -> impl clap::builder::TypedValueParser<Value = String> {
    let value = |status: &Status| {
        let name = PossibleValue::new(status.as_str());
        match status {
            Status::AwaitingApproval => name.alias("awaiting-approval"),
            Status::NoChanges => name.alias("no-changes"),
            _ => name,
        }
    };
    PossibleValuesParser::new(Status::ALL.iter().map(value)).map(|name| name.to_ascii_lowercase().replace('-', "_"))
}

/// `cancel`
#[derive(Debug, Args)]
pub(crate) struct Cancel {
    /// Run ID, a unique prefix of the ID, or `latest` for your most recent run
    pub(crate) run: Option<RunName>,
    /// Reason to record in the audit log
    #[arg(long)]
    pub(crate) reason: Option<String>,
    /// Also stop a running apply gracefully, like pressing Ctrl-C once. Only for approvers and administrators
    /// (docs/operate/interrupt.md)
    #[arg(long, requires = "reason")]
    pub(crate) interrupt: bool,
    /// SSH key that signs the revocation, if approvals are signed. Defaults to your key on the approver list [env: PLANGATE_SSH_KEY]
    #[arg(long, value_name = "FILE")]
    pub(crate) key: Option<std::path::PathBuf>,
    /// ID of the run's workspace, to revoke a signed approval without relying on the API
    /// (docs/guides/revoke-a-signature.md)
    #[arg(long, value_name = "ID", requires = "run")]
    pub(crate) workspace: Option<plangate_base::ids::WorkspaceId>,
}

/// `renew`
#[derive(Debug, Args)]
pub(crate) struct Renew {
    /// ID of the expired run, or a unique prefix of the ID
    pub(crate) run: RunName,
    /// Follow the new run until it finishes or is awaiting approval
    #[arg(long)]
    pub(crate) watch: bool,
    #[command(flatten)]
    pub(crate) follow: super::follow::Follow,
}

/// `dismiss`
#[derive(Debug, Args)]
#[command(group = clap::ArgGroup::new("place").args(["workspace", "everywhere"]))]
pub(crate) struct Dismiss {
    /// The run that identifies the stopped change or the cause of the pause, as listed by `plangate status`
    #[arg(required_unless_present = "pull_request")]
    pub(crate) run: Option<RunName>,
    /// Instead of a run: the number of a merged pull request that was canceled
    #[arg(long, value_name = "NUMBER", conflicts_with = "run", requires = "place")]
    pub(crate) pull_request: Option<u64>,
    /// Name or ID of the workspace in which to dismiss it [default: the run's own]
    #[arg(long, short)]
    pub(crate) workspace: Option<String>,
    /// List the workspaces that have this cause, and dismiss it in each one where you are allowed to
    #[arg(long)]
    pub(crate) everywhere: bool,
    /// With --everywhere: do not ask for confirmation
    #[arg(long, short)]
    pub(crate) yes: bool,
    /// Why the stopped change is now acceptable; recorded in the audit log
    #[arg(long, value_name = "TEXT")]
    pub(crate) reason: String,
}

/// `annotate`
#[derive(Debug, Args)]
pub(crate) struct Annotate {
    /// Run ID, a unique prefix of the ID, or `latest` for your most recent run
    pub(crate) run: Option<RunName>,
    /// One-line note, which cannot be edited later
    #[arg(long, value_name = "TEXT")]
    pub(crate) note: String,
    /// Number of the audit event that the note corrects, as listed by `plangate audit RUN`
    #[arg(long, value_name = "EVENT", value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) corrects: Option<u64>,
}

/// `purge-bundle`
#[derive(Debug, Args)]
pub(crate) struct PurgeBundle {
    /// A run that used the configuration: its ID, a unique prefix of the ID, or `latest` for your most recent run
    pub(crate) run: RunName,
    /// Reason to record in the audit log. Do not include the secret
    #[arg(long)]
    pub(crate) reason: String,
    /// Also delete the redacted plans, summaries and logs of the finished runs that used the configuration
    #[arg(long)]
    pub(crate) shown: bool,
}

/// `log`
#[derive(Debug, Args)]
pub(crate) struct Log {
    /// Run ID, a unique prefix of the ID, or `latest` for your most recent run
    pub(crate) run: Option<RunName>,
    /// Which log to show [default: the most recent phase that has started]
    #[arg(value_enum)]
    pub(crate) phase: Option<PhaseName>,
    /// Keep printing new output until the plan or apply finishes
    #[arg(long, short)]
    pub(crate) follow: bool,
    /// Polling interval in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 2.0, value_parser = interval)]
    pub(crate) interval: f64,
}

/// A phase of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum PhaseName {
    /// Output of the plan
    Plan,
    /// Output of the apply
    Apply,
}

impl PhaseName {
    /// The name in the API.
    pub(crate) const fn as_str(self) -> &'static str {
        match self {
            Self::Plan => "plan",
            Self::Apply => "apply",
        }
    }
}
