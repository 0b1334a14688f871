//! The arguments and help texts of `break-glass`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use plangate_base::ids::{RunId, WorkspaceId};

use super::control_plane;

/// Commands to plan and apply by hand while plangate does not work. They need neither network nor API.
#[derive(Debug, Subcommand)]
pub(crate) enum BreakGlass {
    /// Print a script that plans and applies a workspace by hand, under its break-glass role
    Print(Box<Print>),
    /// Verify and unpack the bundle of an order for the engine (a step of the script)
    Unpack(Unpack),
    /// Print a field of an order (a step of the script)
    Read(Read),
    /// Print the secrets with the types of their variables (a step of the script)
    Secrets(Secrets),
    /// Print the ephemeral variables that `apply` needs again (a step of the script)
    Ephemeral(Ephemeral),
}

/// `break-glass print`
#[derive(Debug, Args)]
pub(crate) struct Print {
    /// Id of the workspace, or a file with the output of `plangate workspace get --json`; `-` is standard input
    pub(crate) workspace: String,
    /// AWS account of the control plane; not needed with a file
    #[arg(long, value_name = "ID")]
    pub(crate) account: Option<String>,
    /// Region of the control plane; not needed with a file
    #[arg(long)]
    pub(crate) region: Option<String>,
    /// Name of the control plane (parameter GateName) [env: PLANGATE_GATE]
    #[arg(long, default_value_t = control_plane::name(), conflicts_with = "exchange_bucket")]
    pub(crate) gate: String,
    /// The exchange bucket, if it is not called GATE-exchange-ACCOUNT-REGION
    #[arg(long, value_name = "BUCKET")]
    pub(crate) exchange_bucket: Option<String>,
    /// The run with the bundle to use. The default is the last run with an apply order
    #[arg(long)]
    pub(crate) run: Option<RunId>,
    /// Serial number (ARN) of your MFA device. Without it, the script asks
    #[arg(long, value_name = "SERIAL", conflicts_with = "identity_center")]
    pub(crate) mfa_serial: Option<String>,
    /// Do not ask for an MFA code, because your sign-in to IAM Identity Center included one
    #[arg(long)]
    pub(crate) identity_center: bool,
    /// Name of the session in CloudTrail. The default contains your user name
    #[arg(long, value_name = "NAME")]
    pub(crate) session_name: Option<String>,
}

/// The workspace of an order.
#[derive(Debug, Args)]
pub(crate) struct OrderOf {
    /// The workspace for which the order must be
    #[arg(long, value_name = "ID")]
    pub(crate) workspace: WorkspaceId,
}

/// `break-glass unpack`
#[derive(Debug, Args)]
pub(crate) struct Unpack {
    /// The file with the bundle
    pub(crate) bundle: PathBuf,
    /// The folder to create, with the configuration in `source` and the engine's TF_DATA_DIR in `data`
    pub(crate) folder: PathBuf,
    /// The apply order of the bundle's run
    #[arg(long, value_name = "FILE")]
    pub(crate) order: PathBuf,
    #[command(flatten)]
    pub(crate) of: OrderOf,
}

/// `break-glass read`
#[derive(Debug, Args)]
pub(crate) struct Read {
    /// The apply order
    pub(crate) order: PathBuf,
    /// The field
    #[arg(value_enum)]
    pub(crate) field: Field,
    #[command(flatten)]
    pub(crate) of: OrderOf,
}

/// A field of an order. A tab separates the two parts of a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Field {
    /// Run, bundle, engine and state, for people
    Summary,
    /// Key of the bundle in the exchange bucket
    Bundle,
    /// Name of the engine's program, and the first line that its `version` command prints
    Engine,
    /// Break-glass role in the target account, if the infrastructure is in another account
    EstateRole,
    /// Settings of the state's backend, each as `name=value`
    Backend,
    /// Bucket and key of the state
    State,
    /// Variables with secrets, each with its parameter
    Secrets,
    /// The engine's own workspace
    EngineWorkspace,
    /// Variable file with the values that the workspace fixes
    Variables,
    /// Variable files that the workspace names
    VarFiles,
    /// AWS profiles of the providers, each with the role to assume
    AwsProfiles,
    /// Commands of the script that set the environment of the providers
    Environment,
}

/// `break-glass secrets`
#[derive(Debug, Args)]
pub(crate) struct Secrets {
    /// A variable file in JSON with the secrets as texts
    pub(crate) variables: PathBuf,
    /// The folder that `unpack` has created
    pub(crate) folder: PathBuf,
}

/// `break-glass ephemeral`
#[derive(Debug, Args)]
pub(crate) struct Ephemeral {
    /// The plan document, as the engine's `show -json` prints it
    pub(crate) document: PathBuf,
    /// The variable file with which the plan was made
    pub(crate) variables: PathBuf,
}

/// How to assume break-glass roles.
#[derive(Debug, Args)]
pub(crate) struct BreakGlassLogin {
    /// AWS profile that assumes the break-glass role, if your usual credentials cannot
    #[arg(long, value_name = "NAME")]
    pub(crate) break_glass_profile: Option<String>,
    /// ARN of your MFA device, if an IAM user assumes the break-glass role. The command asks for one code
    #[arg(long, value_name = "SERIAL")]
    pub(crate) mfa_serial: Option<String>,
}
