//! The arguments of the commands for existing runs.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser as _};
use clap::{Args, ValueEnum};
use plangate_records::run::lifecycle::Status;

use super::follow::interval;
use super::run::RunName;

/// `runs`
#[derive(Debug, Args)]
pub(crate) struct Runs {
    /// Only runs of this workspace (id or name)
    #[arg(long, short)]
    pub(crate) workspace: Option<String>,
    /// Only runs that wait for approval
    #[arg(long, conflicts_with = "status")]
    pub(crate) waiting: bool,
    /// Only runs that you have proposed, or a bot for you
    #[arg(long)]
    pub(crate) mine: bool,
    /// Only runs with this status. Can be repeated
    #[arg(long, value_parser = status_parser(), ignore_case = true, value_delimiter = ',')]
    pub(crate) status: Vec<String>,
    /// Maximum number of runs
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
    /// The run: its id, the beginning of its id, or `latest` for your newest one
    pub(crate) run: Option<RunName>,
    /// The reason; it is recorded
    #[arg(long)]
    pub(crate) reason: Option<String>,
    /// Also stop a running apply, as one Ctrl-C does. For approvers and administrators (docs/operate/recovery.md#interrupt-an-apply)
    #[arg(long, requires = "reason")]
    pub(crate) interrupt: bool,
}

/// `renew`
#[derive(Debug, Args)]
pub(crate) struct Renew {
    /// The expired run: its id, or the beginning of its id
    pub(crate) run: RunName,
    /// Follow the new run until it ends or waits for approval
    #[arg(long)]
    pub(crate) watch: bool,
    #[command(flatten)]
    pub(crate) follow: super::follow::Follow,
}

/// `dismiss`
#[derive(Debug, Args)]
pub(crate) struct Dismiss {
    /// The run that names the stop, as in `plangate status`
    pub(crate) run: RunName,
    /// Why its change may come back; this is recorded
    #[arg(long, value_name = "TEXT")]
    pub(crate) reason: String,
}

/// `annotate`
#[derive(Debug, Args)]
pub(crate) struct Annotate {
    /// The run: its id, the beginning of its id, or `latest` for your newest one
    pub(crate) run: Option<RunName>,
    /// The note, in one line; it cannot be changed later
    #[arg(long, value_name = "TEXT")]
    pub(crate) note: String,
    /// Number of the event that the note corrects, as in `plangate audit RUN`
    #[arg(long, value_name = "EVENT", value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) corrects: Option<u64>,
}

/// `purge-bundle`
#[derive(Debug, Args)]
pub(crate) struct PurgeBundle {
    /// A run with the configuration: its id, the beginning of its id, or `latest` for your newest one
    pub(crate) run: RunName,
    /// The reason; it is recorded, so do not repeat the secret
    #[arg(long)]
    pub(crate) reason: String,
}

/// `log`
#[derive(Debug, Args)]
pub(crate) struct Log {
    /// The run: its id, the beginning of its id, or `latest` for your newest one
    pub(crate) run: Option<RunName>,
    /// The phase. The default is the last one that has begun
    #[arg(value_enum)]
    pub(crate) phase: Option<PhaseName>,
    /// Continue until the phase has ended
    #[arg(long, short)]
    pub(crate) follow: bool,
    /// Seconds between two requests
    #[arg(long, value_name = "SECONDS", default_value_t = 2.0, value_parser = interval)]
    pub(crate) interval: f64,
}

/// A phase of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum PhaseName {
    /// Planning
    Plan,
    /// Applying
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
