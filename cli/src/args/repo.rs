//! The arguments of `repo`.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};
use plangate_base::ids::Person;
use plangate_base::purpose::PullRequest;
use plangate_base::time::Timestamp;
use plangate_plan::provider_target::is_region;

use super::break_glass::BreakGlassLogin;
use super::follow::interval;
use super::moment::first_moment;
use super::propose::person;

/// `repo`
#[derive(Debug, Subcommand)]
pub(crate) enum RepoCommand {
    /// List each root module with its workspaces, anything that prevents plangate from running it, and the fix. Works offline
    Check(RepoCheck),
    /// Assign workspaces to the root modules in `plangate.yaml`, and add their settings to `deploy.json`. Does not use the API
    Init(RepoInit),
    /// Summarize a side-by-side trial: plans, failures, findings, and what the rule sets would have auto-approved
    Report(RepoReport),
    /// Copy each workspace's state from its existing backend into plangate, using your own credentials
    Adopt(RepoAdopt),
    /// Finish a migration: back up each old S3 state and replace it with a marker, so that the old tool fails
    Retire(RepoRetire),
    /// Stop using plangate: end all applies in the workspaces, and write each state back to its S3 backend
    Leave(RepoLeave),
    /// In a CI pipeline, plan the workspaces that a pull request or push affects
    Plan(RepoPlan),
    /// Start runs that can be applied for the workspaces that a change affects, in dependency order. For changes without a pull request
    Propose(RepoPlan),
    /// List the environment variables that `public_env` in `plangate.yaml` allows a CI job to pass to plans. Works offline
    Env(RepoEnv),
}

impl RepoCommand {
    /// Whether `--output json` was given.
    pub(crate) fn wants_json(&self) -> bool {
        match self {
            Self::Check(RepoCheck { output })
            | Self::Plan(RepoPlan { output, .. })
            | Self::Propose(RepoPlan { output, .. }) => *output == Output::Json,
            Self::Init(_) | Self::Report(_) | Self::Adopt(_) | Self::Retire(_) | Self::Leave(_) | Self::Env(_) => false,
        }
    }
}

/// The form of the output.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Output {
    /// Human-readable text
    Text,
    /// JSON, as with `--json`
    Json,
}

/// `repo check`
#[derive(Debug, Args)]
pub(crate) struct RepoCheck {
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    output: Output,
}

/// `repo init`
#[derive(Debug, Args)]
pub(crate) struct RepoInit {
    /// Create workspaces only for the root modules in and below these directories, and correct the state locations and backends of their existing ones
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folders: Vec<PathBuf>,
    /// Settings file for `plangate-install`. The command adds to the file, or creates it
    #[arg(long, value_name = "FILE", default_value = "deploy.json")]
    pub(crate) settings: PathBuf,
    /// Start a side-by-side trial: create plan-only workspaces that read your existing S3 states while your current tool keeps applying
    #[arg(long)]
    pub(crate) beside: bool,
    /// Apply with plangate, and keep the states in your S3 backends. Also ends a side-by-side trial. Reads each backend with your AWS
    /// credentials
    #[arg(long, conflicts_with_all = ["beside", "end_beside", "seal_state"])]
    pub(crate) keep_state: bool,
    /// Confirm that your own runs take no state lock, where a backend that is kept names none
    #[arg(long)]
    pub(crate) no_lock: bool,
    /// Stop keeping the states in your S3 backends, so that `repo adopt` can copy them into plangate
    #[arg(long, conflicts_with = "beside")]
    pub(crate) seal_state: bool,
    /// End a side-by-side trial, so that `repo adopt` can copy the states into plangate
    #[arg(long, conflicts_with = "beside")]
    pub(crate) end_beside: bool,
    /// Region for AWS providers that do not set one; usually the AWS_REGION of your pipeline
    #[arg(long, value_name = "REGION", value_parser = region)]
    pub(crate) default_region: Option<String>,
    /// IAM role or user that is allowed to copy existing states into the workspaces. Can be repeated
    #[arg(long, value_name = "ARN", value_parser = principal)]
    pub(crate) adopter: Vec<String>,
    /// IAM policy to use during applies, for workspaces that have no such policy yet. Can be repeated
    #[arg(long, value_name = "ARN", value_parser = policy)]
    pub(crate) apply_policy: Vec<String>,
    /// Name from `terraform workspace list` or `tofu workspace list`, for root modules that use such workspaces. Each name gets its own plangate
    /// workspace. Can be repeated
    #[arg(long, value_name = "NAME", value_parser = engine_workspace)]
    pub(crate) engine_workspace: Vec<String>,
    /// Value that you pass to `terraform init` or `tofu init` as `-backend-config`: a file, or NAME=VALUE. Can be repeated
    #[arg(long, value_name = "FILE")]
    pub(crate) backend_config: Vec<String>,
    /// Variable file for the new workspaces. Can be repeated
    #[arg(long, value_name = "FILE")]
    pub(crate) var_file: Vec<PathBuf>,
    /// Show the workspaces without writing any file
    #[arg(long)]
    pub(crate) dry_run: bool,
}

fn region(text: &str) -> Result<String, &'static str> {
    Some(text.trim().to_owned()).filter(|text| is_region(text)).ok_or("expected a region like us-west-2")
}

fn reconciled(text: &str) -> Result<(String, u64), &'static str> {
    let parts =
        text.rsplit_once('=').and_then(|(name, serial)| Some((name.trim().to_owned(), serial.trim().parse().ok()?)));
    parts.ok_or("expected a workspace and the `serial` of its old state, like network=42; `--replace` prints this option if it is needed")
}

fn principal(text: &str) -> Result<String, String> {
    let expected = "expected a role or user ARN like arn:aws:iam::111122223333:role/platform, not a session ARN";
    iam_arn(text, &["role/", "user/"]).ok_or_else(|| expected.to_owned())
}

fn policy(text: &str) -> Result<String, String> {
    iam_arn(text, &["policy/"]).ok_or_else(|| "expected an ARN like arn:aws:iam::aws:policy/PowerUserAccess".to_owned())
}

fn iam_arn(text: &str, kinds: &[&str]) -> Option<String> {
    let (partition, rest) = text.trim().split_once(":iam::")?;
    if !partition.starts_with("arn:aws") {
        return None;
    }
    let (_, resource) = rest.split_once(':')?;
    kinds.iter().any(|kind| resource.starts_with(kind)).then(|| text.trim().to_owned())
}

/// The name of an engine workspace, if plangate can have it.
pub(crate) fn engine_workspace(text: &str) -> Result<String, String> {
    let is_name =
        (1..=90).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-".contains(&b));
    is_name
        .then(|| text.to_owned())
        .ok_or_else(|| "expected one name of up to 90 letters, digits, `-` and `_`".to_owned())
}

/// `repo adopt`
#[derive(Debug, Args)]
pub(crate) struct RepoAdopt {
    /// Include only the workspaces in and below these directories
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folders: Vec<PathBuf>,
    /// Copy nothing: let the workspaces start empty whose S3 backend has no state, because their root modules were never applied
    #[arg(long, conflicts_with_all = ["verify", "replace", "by_hand"])]
    pub(crate) empty: bool,
    /// Also start a run in each workspace to verify the copied state, in dependency order, and wait until the runs are approved
    #[arg(long)]
    pub(crate) verify: bool,
    /// With `--verify`: exit with code 8 instead of waiting for approvals. Run the command again to continue
    #[arg(long, requires = "verify")]
    pub(crate) no_wait: bool,
    /// Copy a state again, if plangate has applied no change to its copy, or after `repo leave`. Uses the workspaces' break-glass roles
    #[arg(long)]
    pub(crate) replace: bool,
    /// Copy nothing into this workspace: record that you bring the resources of its old state with this serial there yourself. Can be
    /// repeated
    #[arg(long, value_name = "WORKSPACE=SERIAL", value_parser = reconciled)]
    pub(crate) by_hand: Vec<(String, u64)>,
    #[command(flatten)]
    pub(crate) login: BreakGlassLogin,
    /// Polling interval in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 5.0, value_parser = interval)]
    pub(crate) interval: f64,
}

/// `repo report`
#[derive(Debug, Args)]
pub(crate) struct RepoReport {
    /// Include only the workspaces in and below these directories
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folders: Vec<PathBuf>,
    /// First day to include, such as 2026-11-30 [default: the whole trial]
    #[arg(long, value_name = "DAY", value_parser = first_moment)]
    pub(crate) since: Option<Timestamp>,
}

/// `repo retire`
#[derive(Debug, Args)]
pub(crate) struct RepoRetire {
    /// Include only the workspaces in and below these directories
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folders: Vec<PathBuf>,
    /// Do not ask for confirmation
    #[arg(long)]
    pub(crate) yes: bool,
}

/// `repo leave`
#[derive(Debug, Args)]
pub(crate) struct RepoLeave {
    /// Include only the workspaces in and below these directories
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folders: Vec<PathBuf>,
    /// Do not ask for confirmation
    #[arg(long)]
    pub(crate) yes: bool,
    #[command(flatten)]
    pub(crate) login: BreakGlassLogin,
    /// Polling interval in seconds while waiting for a running apply
    #[arg(long, value_name = "SECONDS", default_value_t = 5.0, value_parser = interval)]
    pub(crate) interval: f64,
}

/// `repo env`
#[derive(Debug, Args)]
pub(crate) struct RepoEnv {
    /// Any directory in the repository
    #[arg(value_name = "DIRECTORY", default_value = ".")]
    pub(crate) folder: PathBuf,
}

/// `repo plan`
#[derive(Debug, Args)]
pub(crate) struct RepoPlan {
    /// Branch to compare the change with [default: the pull request's target branch, then the remote's default branch]
    #[arg(long, value_name = "BRANCH")]
    pub(crate) target: Option<String>,
    /// After a merge: the commit that the target branch pointed to before the merge [default: the commit that the CI system reports]
    #[arg(long, value_name = "COMMIT", conflicts_with = "target")]
    pub(crate) since: Option<String>,
    /// URL of the pull request, if the CI system does not provide it
    #[arg(long, value_name = "URL")]
    pub(crate) pull_request: Option<PullRequest>,
    /// For bots and pipelines: the person on whose behalf the run is proposed
    #[arg(long, value_name = "PERSON", value_parser = person)]
    pub(crate) on_behalf_of: Option<Person>,
    /// For `repo plan` after a merge: skip the plan-only run in workspaces where `propose_on_merge` starts a run anyway, and report
    /// that run instead. PLANGATE_PLAN_ONCE=true has the same effect
    #[arg(long)]
    pub(crate) plan_once: bool,
    /// Exit as soon as all runs are created, without waiting for their results
    #[arg(long)]
    pub(crate) no_wait: bool,
    /// Polling interval in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 2.0, value_parser = interval)]
    pub(crate) interval: f64,
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    output: Output,
}
