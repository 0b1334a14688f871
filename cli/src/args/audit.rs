//! The arguments of `audit`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use plangate_base::ids::RunId;
use plangate_base::pattern::Pattern;
use plangate_base::time::Timestamp;
use plangate_records::settings::grant::Action;

use super::control_plane;
use super::moment::{Period, first_moment, last_moment, period};
use super::run::RunName;

/// How many seconds an event may take to reach the archive, by default.
pub(crate) const LAG: u32 = 900;

/// `audit`
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct Audit {
    /// Run ID, a unique prefix of the ID, or `latest` for your most recent run
    pub(crate) run: Option<RunName>,
    #[command(subcommand)]
    pub(crate) command: Option<AuditCommand>,
}

/// Commands of an auditor, which do not use the API.
#[derive(Debug, Subcommand)]
pub(crate) enum AuditCommand {
    /// Check the audit log for tampering: compare the audit table with its S3 archive and its checkpoints, and report the first mismatch in each
    /// hash chain
    Verify(AuditVerify),
    /// Export the audit table, its S3 archive and its checkpoints to a directory of text files
    Export(AuditExport),
    /// Print all approvals and rejections as CSV
    Report(AuditReport),
    /// Print the permissions that each person had on a given date or at a given time, as CSV
    Access(AuditAccess),
    /// Write an HTML evidence page with the changes, people and audit events of each given run, or of a sample of runs
    Evidence(AuditEvidence),
}

/// `audit verify`
#[derive(Debug, Args)]
pub(crate) struct AuditVerify {
    /// Directory created by `plangate audit export` [default: read the live audit table and archive]
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) stores: Stores,
    /// Seconds that an audit event can take to reach the archive before it counts as missing
    #[arg(long, value_name = "SECONDS", default_value_t = LAG)]
    pub(crate) lag: u32,
}

/// `audit export`
#[derive(Debug, Args)]
pub(crate) struct AuditExport {
    /// Directory to create for the export
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: PathBuf,
    #[command(flatten)]
    pub(crate) stores: Stores,
}

/// `audit report`
#[derive(Debug, Args)]
pub(crate) struct AuditReport {
    /// Directory created by `plangate audit export` [default: read the live audit table]
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) decisions: Decisions,
    /// Include only runs that change this resource or module, given by its address, ID, ARN or name. `*` is a wildcard
    #[arg(long, value_name = "RESOURCE", value_parser = resource)]
    pub(crate) resource: Option<Pattern>,
    /// Name of the plangate installation (stack parameter GateName), which is the prefix of its table names [env: PLANGATE_GATE]
    #[arg(long, default_value_t = control_plane::name())]
    pub(crate) gate: String,
    /// S3 bucket of the audit archive; needed for `--resource` without an export directory [env: PLANGATE_ARCHIVE]
    #[arg(long, value_name = "BUCKET")]
    pub(crate) archive: Option<String>,
}

/// A selection of decisions.
#[derive(Debug, Clone, Default, Args)]
pub(crate) struct Decisions {
    /// Include only approvals and rejections since this date (UTC) or time, such as `2026-11-01` or `2026-11-01T08:00:00+01:00`
    #[arg(long, value_name = "TIME", value_parser = first_moment)]
    pub(crate) from: Option<Timestamp>,
    /// Include only approvals and rejections up to and including this date (UTC) or time
    #[arg(long, value_name = "TIME", value_parser = last_moment)]
    pub(crate) to: Option<Timestamp>,
    /// Include only this workspace, given by its ID or by a current or former name
    #[arg(long)]
    pub(crate) workspace: Option<String>,
}

/// `audit access`
#[derive(Debug, Args)]
pub(crate) struct AuditAccess {
    /// Directory created by `plangate audit export` [default: read the live audit table]
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: Option<PathBuf>,
    /// Date (UTC) or time to report on, such as `2026-11-01` or `2026-11-01T08:00:00+01:00` [default: now, or the time of the export]
    #[arg(long, value_name = "TIME", value_parser = period)]
    pub(crate) at: Option<Period>,
    /// Include only this workspace, given by its ID or by a current or former name
    #[arg(long)]
    pub(crate) workspace: Option<String>,
    /// Include only this permission, such as `approve`
    #[arg(long, value_parser = action)]
    pub(crate) action: Option<Action>,
    /// Name of the plangate installation (stack parameter GateName), which is the prefix of its table names [env: PLANGATE_GATE]
    #[arg(long, default_value_t = control_plane::name())]
    pub(crate) gate: String,
}

/// `audit evidence`
#[derive(Debug, Args)]
pub(crate) struct AuditEvidence {
    /// Directory to create, or an existing audit export to add the evidence to
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: PathBuf,
    /// Full IDs of the runs to write evidence for. Without IDs or `--sample`, the directory's evidence gets new pages
    #[arg(value_parser = whole_id)]
    #[arg(conflicts_with_all = ["sample", "seed", "from", "to", "workspace"])]
    pub(crate) runs: Vec<RunId>,
    /// Pick a random sample of this many runs from those that started to apply
    #[arg(long, value_name = "NUMBER", requires = "seed", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) sample: Option<u32>,
    /// Seed for `--sample`; any string. The same seed picks the same runs
    #[arg(long, value_name = "TEXT", requires = "sample")]
    #[arg(value_parser = clap::builder::NonEmptyStringValueParser::new())]
    pub(crate) seed: Option<String>,
    #[command(flatten)]
    pub(crate) decisions: Decisions,
    #[command(flatten)]
    pub(crate) stores: Stores,
}

fn resource(text: &str) -> Result<Pattern, String> {
    Pattern::new(text.trim()).map_err(|error| error.to_string())
}

fn action(text: &str) -> Result<Action, String> {
    serde_json::from_value(text.trim().to_lowercase().into()).map_err(|error| error.to_string())
}

fn whole_id(text: &str) -> Result<RunId, String> {
    match text.parse() {
        Ok(RunName::Id(run)) => Ok(run),
        _ => Err("expected a full run ID, as printed by `plangate audit report`".to_owned()),
    }
}

/// The stores of the audit.
#[derive(Debug, Args)]
pub(crate) struct Stores {
    /// Name of the plangate installation (stack parameter GateName), which is the prefix of its table names [env: PLANGATE_GATE]
    #[arg(long, default_value_t = control_plane::name())]
    pub(crate) gate: String,
    /// S3 bucket of the audit archive [env: PLANGATE_ARCHIVE]
    #[arg(long, value_name = "BUCKET")]
    pub(crate) archive: Option<String>,
    /// S3 bucket in another account that holds copies of the audit checkpoints [env: PLANGATE_WITNESSES]
    #[arg(long, value_name = "BUCKET")]
    pub(crate) witnesses: Option<String>,
    /// Directory of an earlier or interrupted export. Archived objects found there are not downloaded again, and its approver lists are used to
    /// verify runs whose list has since been replaced
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) previous: Option<PathBuf>,
}

impl Decisions {
    /// Whether a moment is in the period.
    pub(crate) fn contains(&self, moment: Timestamp) -> bool {
        self.overlaps(moment, Some(moment))
    }

    /// Whether a span of time, which may not have ended, reaches into the period.
    pub(crate) fn overlaps(&self, first: Timestamp, last: Option<Timestamp>) -> bool {
        self.to.is_none_or(|to| first <= to) && self.from.zip(last).is_none_or(|(from, last)| from <= last)
    }
}
