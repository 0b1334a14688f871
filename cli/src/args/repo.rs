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
    /// List each root module with its workspaces, what keeps it from running, and what to do. Needs no AWS
    Check(RepoCheck),
    /// Write the workspaces of the root modules into `plangate.yaml`, and their settings for `plangate-install`. Needs no AWS
    Init(RepoInit),
    /// Summarize a side-by-side trial: plans, failures, findings, and what the rule sets would have auto-approved
    Report(RepoReport),
    /// Copy the state of each workspace from its present backend, with your own credentials
    Adopt(RepoAdopt),
    /// Finish a migration: back up each old S3 state and replace it with a marker, so that the old tool fails
    Retire(RepoRetire),
    /// Stop using plangate: freeze the workspaces, and write each state back to its S3 backend
    Leave(RepoLeave),
    /// Plan the workspaces that a change touches. For pipelines
    Plan(RepoPlan),
    /// Propose to apply the workspaces that a change touches, in their order. For changes without a pull request
    Propose(RepoPlan),
    /// List the environment variables that a CI job may pass on: those of `public_env`. Needs no AWS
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
    /// For people
    Text,
    /// For programs, as with --json
    Json,
}

/// `repo check`
#[derive(Debug, Args)]
pub(crate) struct RepoCheck {
    /// The form of the output
    #[arg(long, value_enum, value_name = "FORM", default_value_t = Output::Text)]
    output: Output,
}

/// `repo init`
#[derive(Debug, Args)]
pub(crate) struct RepoInit {
    /// Only root modules in and below these folders get new workspaces
    #[arg(value_name = "FOLDER")]
    pub(crate) folders: Vec<PathBuf>,
    /// The settings of the installation. The command adds to them, or begins them
    #[arg(long, value_name = "FILE", default_value = "deploy.json")]
    pub(crate) settings: PathBuf,
    /// Make plan-only workspaces that read your S3 states where they are, while your present tool keeps applying
    #[arg(long)]
    pub(crate) beside: bool,
    /// End that trial, so that the workspaces can adopt their states and apply
    #[arg(long, conflicts_with = "beside")]
    pub(crate) end_beside: bool,
    /// Region for the AWS providers that set none: the AWS_REGION of your pipeline
    #[arg(long, value_name = "REGION", value_parser = region)]
    pub(crate) default_region: Option<String>,
    /// IAM role or user that may adopt the states. Can be repeated
    #[arg(long, value_name = "ARN", value_parser = principal)]
    pub(crate) adopter: Vec<String>,
    /// IAM policy for the applies of the workspaces that have none. Can be repeated
    #[arg(long, value_name = "ARN", value_parser = policy)]
    pub(crate) apply_policy: Vec<String>,
    /// An engine workspace of the root modules that use them. Each gets a workspace. Can be repeated
    #[arg(long, value_name = "NAME", value_parser = engine_workspace)]
    pub(crate) engine_workspace: Vec<String>,
    /// What you give to `init` of the engine as -backend-config: a file, or NAME=VALUE. Can be repeated
    #[arg(long, value_name = "FILE")]
    pub(crate) backend_config: Vec<String>,
    /// A variable file for the new workspaces. Can be repeated
    #[arg(long, value_name = "FILE")]
    pub(crate) var_file: Vec<PathBuf>,
}

fn region(text: &str) -> Result<String, &'static str> {
    Some(text.trim().to_owned()).filter(|text| is_region(text)).ok_or("expected a region like us-west-2")
}

fn principal(text: &str) -> Result<String, String> {
    let expected = "expected an ARN like arn:aws:iam::111122223333:role/platform, not that of a session";
    iam_arn(text, &["role/", "user/"]).ok_or_else(|| expected.to_owned())
}

fn policy(text: &str) -> Result<String, String> {
    iam_arn(text, &["policy/"]).ok_or_else(|| "expected an ARN like arn:aws:iam::aws:policy/PowerUserAccess".to_owned())
}

fn iam_arn(text: &str, kinds: &[&str]) -> Option<String> {
    let (partition, rest) = text.trim().split_once(":iam::")?;
    let (_, resource) = rest.split_once(':').filter(|_| partition.starts_with("arn:aws"))?;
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
    /// Only the workspaces in and below these folders
    #[arg(value_name = "FOLDER")]
    pub(crate) folders: Vec<PathBuf>,
    /// Also propose a verifying run for each workspace, in dependency order, and wait until people have approved them
    #[arg(long)]
    pub(crate) verify: bool,
    /// With --verify, exit with code 8 when runs need approval. Repeat the command to continue
    #[arg(long, requires = "verify")]
    pub(crate) no_wait: bool,
    /// Replace copies that are out of date, before their first apply. Uses the break-glass roles
    #[arg(long)]
    pub(crate) replace: bool,
    #[command(flatten)]
    pub(crate) login: BreakGlassLogin,
    /// Seconds between two requests for results
    #[arg(long, value_name = "SECONDS", default_value_t = 5.0, value_parser = interval)]
    pub(crate) interval: f64,
}

/// `repo report`
#[derive(Debug, Args)]
pub(crate) struct RepoReport {
    /// Only the workspaces in and below these directories
    #[arg(value_name = "FOLDER")]
    pub(crate) folders: Vec<PathBuf>,
    /// The first day, such as 2026-11-30. The default is the whole trial
    #[arg(long, value_name = "DAY", value_parser = first_moment)]
    pub(crate) since: Option<Timestamp>,
}

/// `repo retire`
#[derive(Debug, Args)]
pub(crate) struct RepoRetire {
    /// Only the workspaces in and below these directories
    #[arg(value_name = "FOLDER")]
    pub(crate) folders: Vec<PathBuf>,
    /// Do not ask for confirmation
    #[arg(long)]
    pub(crate) yes: bool,
}

/// `repo leave`
#[derive(Debug, Args)]
pub(crate) struct RepoLeave {
    /// Only the workspaces in and below these directories
    #[arg(value_name = "FOLDER")]
    pub(crate) folders: Vec<PathBuf>,
    /// Do not ask for confirmation
    #[arg(long)]
    pub(crate) yes: bool,
    #[command(flatten)]
    pub(crate) login: BreakGlassLogin,
    /// Seconds between two checks of a running apply
    #[arg(long, value_name = "SECONDS", default_value_t = 5.0, value_parser = interval)]
    pub(crate) interval: f64,
}

/// `repo env`
#[derive(Debug, Args)]
pub(crate) struct RepoEnv {
    /// A folder of the repository
    #[arg(value_name = "FOLDER", default_value = ".")]
    pub(crate) folder: PathBuf,
}

/// `repo plan`
#[derive(Debug, Args)]
pub(crate) struct RepoPlan {
    /// The target branch of the change. The default is that of the pull request, then that of the remote repository
    #[arg(long, value_name = "BRANCH")]
    pub(crate) target: Option<String>,
    /// After a merge: the commit that the target branch had before. The default is the one that the pipeline knows
    #[arg(long, value_name = "COMMIT", conflicts_with = "target")]
    pub(crate) since: Option<String>,
    /// The web address of the pull request, if the pipeline does not know it
    #[arg(long, value_name = "URL")]
    pub(crate) pull_request: Option<PullRequest>,
    /// The person that a bot proposes for
    #[arg(long, value_name = "PERSON", value_parser = person)]
    pub(crate) on_behalf_of: Option<Person>,
    /// After a merge, make no plan-only run where `propose_on_merge` proposes the apply anyway, and report that run instead. Only for
    /// `repo plan`. PLANGATE_PLAN_ONCE=true does the same
    #[arg(long)]
    pub(crate) plan_once: bool,
    /// End when all runs are proposed, without their results
    #[arg(long)]
    pub(crate) no_wait: bool,
    /// Seconds between two requests for results
    #[arg(long, value_name = "SECONDS", default_value_t = 2.0, value_parser = interval)]
    pub(crate) interval: f64,
    /// The form of the output
    #[arg(long, value_enum, value_name = "FORM", default_value_t = Output::Text)]
    output: Output,
}
