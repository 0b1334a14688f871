//! The arguments and help texts of `break-glass`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use plangate_base::ids::{RunId, WorkspaceId};

use super::control_plane;

/// Commands to plan and apply manually when plangate is unavailable. They work offline.
#[derive(Debug, Subcommand)]
pub(crate) enum BreakGlass {
    /// Print a script that plans and applies a workspace manually, using the workspace's break-glass IAM role
    Print(Box<Print>),
    /// Verify and unpack a run's configuration bundle (used by the break-glass script)
    Unpack(Unpack),
    /// Print one field of a run's work order (used by the break-glass script)
    Read(Read),
    /// Print a workspace's secrets as a variable file, converted to their variables' types (used by the break-glass script)
    Secrets(Secrets),
    /// Print the ephemeral variables that must be passed to `apply` again (used by the break-glass script)
    Ephemeral(Ephemeral),
}

/// `break-glass print`
#[derive(Debug, Args)]
pub(crate) struct Print {
    /// Workspace ID, or a file with the output of `plangate workspace get --json`; `-` reads standard input
    pub(crate) workspace: String,
    /// AWS account in which plangate is installed; not needed if the workspace is given as a file
    #[arg(long, value_name = "ID")]
    pub(crate) account: Option<String>,
    /// Region in which plangate is installed; not needed if the workspace is given as a file
    #[arg(long)]
    pub(crate) region: Option<String>,
    /// Name of the plangate installation (stack parameter GateName) [env: PLANGATE_GATE]
    #[arg(long, default_value_t = control_plane::name(), conflicts_with = "exchange_bucket")]
    pub(crate) gate: String,
    /// S3 bucket in which plangate stores configuration bundles and work orders [default: GATE-exchange-ACCOUNT-REGION]
    #[arg(long, value_name = "BUCKET")]
    pub(crate) exchange_bucket: Option<String>,
    /// Run whose configuration to start from [default: the last run that applied the whole configuration successfully, or else the last apply]
    #[arg(long)]
    pub(crate) run: Option<RunId>,
    /// Serial number (ARN) of your MFA device. Without this flag, the script prompts for it
    #[arg(long, value_name = "SERIAL", conflicts_with = "identity_center")]
    pub(crate) mfa_serial: Option<String>,
    /// Do not prompt for an MFA code, because you used MFA to sign in to IAM Identity Center
    #[arg(long)]
    pub(crate) identity_center: bool,
    /// Role session name that appears in CloudTrail [default: derived from your user name]
    #[arg(long, value_name = "NAME")]
    pub(crate) session_name: Option<String>,
}

/// The workspace of an order.
#[derive(Debug, Args)]
pub(crate) struct OrderOf {
    /// ID of the workspace that the work order must belong to
    #[arg(long, value_name = "ID")]
    pub(crate) workspace: WorkspaceId,
}

/// `break-glass unpack`
#[derive(Debug, Args)]
pub(crate) struct Unpack {
    /// Configuration bundle file
    pub(crate) bundle: PathBuf,
    /// Directory to create. The configuration is unpacked into `source`, and `data` serves as TF_DATA_DIR
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: PathBuf,
    /// File with the work order for the run's apply
    #[arg(long, value_name = "FILE")]
    pub(crate) order: PathBuf,
    #[command(flatten)]
    pub(crate) of: OrderOf,
}

/// `break-glass read`
#[derive(Debug, Args)]
pub(crate) struct Read {
    /// File with the work order for a run's apply
    pub(crate) order: PathBuf,
    /// Field to print
    #[arg(value_enum)]
    pub(crate) field: Field,
    #[command(flatten)]
    pub(crate) of: OrderOf,
}

/// A field of an order. A tab separates the two parts of a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Field {
    /// Human-readable summary of the run, bundle, engine version and state location
    Summary,
    /// S3 key of the configuration bundle in the exchange bucket
    Bundle,
    /// Name of the OpenTofu or Terraform binary, and the first line that its `version` command must print
    Engine,
    /// Break-glass role in the target account, if the infrastructure is in another account
    EstateRole,
    /// Backend settings for the state, each as `name=value`
    Backend,
    /// Bucket and key of the state
    State,
    /// Secret variables, each with the SSM parameter that holds its value
    Secrets,
    /// OpenTofu or Terraform workspace to select with TF_WORKSPACE
    EngineWorkspace,
    /// Variable file with the values that the workspace settings define
    Variables,
    /// Variable files that the workspace settings list
    VarFiles,
    /// AWS profiles of the providers, each with the role to assume
    AwsProfiles,
    /// Shell commands that set the providers' environment variables
    Environment,
}

/// `break-glass secrets`
#[derive(Debug, Args)]
pub(crate) struct Secrets {
    /// JSON variable file that contains the secrets as strings
    pub(crate) variables: PathBuf,
    /// Directory created by `plangate break-glass unpack`
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: PathBuf,
}

/// `break-glass ephemeral`
#[derive(Debug, Args)]
pub(crate) struct Ephemeral {
    /// Plan JSON from `tofu show -json` or `terraform show -json`
    pub(crate) document: PathBuf,
    /// Variable file that the plan was created with
    pub(crate) variables: PathBuf,
}

/// How to assume break-glass roles.
#[derive(Debug, Args)]
pub(crate) struct BreakGlassLogin {
    /// AWS profile to assume the break-glass role with, if your usual credentials are not allowed to
    #[arg(long, value_name = "NAME")]
    pub(crate) break_glass_profile: Option<String>,
    /// ARN of your MFA device, if you assume the break-glass role as an IAM user. The command prompts for one code
    #[arg(long, value_name = "SERIAL")]
    pub(crate) mfa_serial: Option<String>,
}
