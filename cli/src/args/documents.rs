//! The arguments of the commands for administrators.

use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};
use plangate_base::digest::Digest;
use plangate_records::settings::DocumentKind;

use super::break_glass::BreakGlassLogin;
use super::recovery::Recovery;
use super::run::RunName;

/// Parses the name of a kind of documents.
pub(super) fn document_kind() -> impl TypedValueParser<Value = DocumentKind> {
    PossibleValuesParser::new(DocumentKind::ALL.map(DocumentKind::as_str)).map(|name| {
        // The parser has checked the name.
        DocumentKind::ALL.into_iter().find(|kind| kind.as_str() == name).unwrap_or(DocumentKind::Workspace)
    })
}

/// `freeze` and `unfreeze`
#[derive(Debug, Args)]
pub(crate) struct FreezeArgs {
    /// Workspace name or ID
    #[arg(required_unless_present = "gate", conflicts_with = "gate")]
    pub(crate) workspace: Option<String>,
    /// Apply to the whole plangate installation instead of one workspace
    #[arg(long)]
    pub(crate) gate: bool,
    /// Reason to record in the audit log
    #[arg(long)]
    pub(crate) reason: String,
}

/// Commands for configuration documents.
#[derive(Debug, Subcommand)]
pub(crate) enum DocumentCommand {
    /// Show a configuration document
    Get {
        /// ID of the configuration document
        id: String,
    },
    /// Create or update a configuration document from a YAML or JSON file
    Put(Put),
    /// Edit a configuration document in your editor (VISUAL, EDITOR or `vi`)
    Edit {
        /// ID of the configuration document
        id: String,
    },
    /// Delete a configuration document that is no longer in use
    Delete {
        /// ID of the configuration document
        id: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// List the configuration documents of this kind that you are allowed to read
    List,
}

/// `put`
#[derive(Debug, Args)]
pub(crate) struct Put {
    /// File with the fields `id`, `namespace`, `owner` and `spec`, such as the output of `get`; `-` reads standard input
    pub(crate) file: PathBuf,
    /// Write only if the stored document has this ETag; `none` requires a new document [default: the ETag in the file, then the current ETag]
    #[arg(long)]
    pub(crate) etag: Option<String>,
    /// Validate the document without saving it
    #[arg(long)]
    pub(crate) validate_only: bool,
}

/// Commands for workspaces.
#[derive(Debug, Subcommand)]
pub(crate) enum WorkspaceCommand {
    /// Show a workspace's settings, lock, state and drift
    Get {
        /// Workspace name or ID
        workspace: String,
    },
    /// Create or update a workspace's settings from a YAML or JSON file
    Put(Put),
    /// Edit a workspace's settings in your editor (VISUAL, EDITOR or `vi`)
    Edit {
        /// Workspace name or ID
        workspace: String,
    },
    /// Delete a workspace and end its waiting runs. Its infrastructure, state and audit log are kept
    Delete {
        /// Workspace name or ID
        workspace: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// List workspaces with their lock, freeze status and last run
    List,
    /// Generate an ID for a new workspace
    NewId,
    /// Confirm baselines, lift the quarantine after an apply with an unknown outcome, accept a refused state, or discard an unsaved one (docs/operate/recovery.md)
    Acknowledge(Acknowledgement),
}

/// The arguments of `plangate workspace acknowledge`.
#[derive(Debug, Args)]
pub(crate) struct Acknowledgement {
    /// Workspace name or ID
    #[arg(required_unless_present = "baseline")]
    pub(crate) workspace: Option<String>,
    /// Confirm these plans without changes as the baselines of their workspaces. It always asks (docs/guides/baseline.md)
    #[arg(long, value_name = "RUN", num_args = 1.., conflicts_with_all = ["workspace", "run", "accept_state", "discard_state", "note"])]
    pub(crate) baseline: Vec<RunName>,
    /// Lift the quarantine: a plan-only run created after it started, which recorded the current state
    #[arg(long, required_unless_present_any = ["accept_state", "discard_state", "baseline"])]
    pub(crate) run: Option<RunName>,
    /// Let plans start from the older, foreign or outdated state with this digest, which has failed the last plan
    #[arg(long, value_name = "DIGEST")]
    pub(crate) accept_state: Option<Digest>,
    /// Give up the state with this digest, which an apply could not save
    #[arg(long, value_name = "DIGEST")]
    pub(crate) discard_state: Option<Digest>,
    /// What you found when you checked the infrastructure; recorded in the audit log
    #[arg(long, required_unless_present = "baseline")]
    pub(crate) note: Option<String>,
}

/// Commands for states.
#[derive(Debug, Subcommand)]
pub(crate) enum StateCommand {
    /// Migrate an existing state file into a workspace that has no state yet (docs/guides/migrate-by-hand.md)
    Adopt(StateAdopt),
    /// Record that you have retired a workspace's old state by hand (docs/guides/migrate-by-hand.md)
    Retire {
        /// Workspace name or ID
        workspace: String,
    },
    /// Stop a workspace from applying until a new adoption, so that you can move its state back by hand
    Leave {
        /// Workspace name or ID
        workspace: String,
        /// Record that you have moved the state, so that `adopt --replace` can overwrite it later
        #[arg(long)]
        moved: bool,
        /// Change nothing, and show whether plangate holds the only current copy of a migrated state
        #[arg(long, conflicts_with = "moved")]
        dry_run: bool,
    },
    /// Start a run that removes a stale state lock. The run requires approval, like an apply (docs/operate/state-lock.md)
    Unlock {
        #[command(flatten)]
        recovery: Recovery,
        /// ID of the state lock, as printed by `plangate show`. Only this lock is removed
        lock: String,
    },
    /// List the addresses of the resources in a workspace's state, as of the last apply
    List {
        /// Workspace name or ID
        workspace: String,
    },
    /// Show a resource's ID and ARN, what uses it, and the runs that changed it
    Show {
        /// Workspace name or ID
        workspace: String,
        /// Resource address, as `plangate state list` prints it
        address: String,
        /// Continue the history where an earlier output ended
        #[arg(long, value_name = "CURSOR")]
        before: Option<String>,
    },
}

/// `state adopt`
#[derive(Debug, Args)]
pub(crate) struct StateAdopt {
    /// Workspace name or ID
    pub(crate) workspace: String,
    /// State file; `-` reads standard input, such as the output of `tofu state pull` or `terraform state pull`
    #[arg(required_unless_present = "empty")]
    pub(crate) file: Option<PathBuf>,
    /// Accept a state that OpenTofu encrypted. The configuration must be able to decrypt it
    #[arg(long)]
    pub(crate) encrypted: bool,
    /// Replace a state that was migrated earlier, if plangate has applied no change to it. Uses the break-glass role
    #[arg(long)]
    pub(crate) replace: bool,
    /// Copy nothing: record that you have brought this state into the workspace yourself
    #[arg(long, conflicts_with = "replace")]
    pub(crate) by_hand: bool,
    /// After side-by-side mode, start without the old state. The first run then creates everything
    #[arg(long, conflicts_with_all = ["file", "replace", "by_hand", "encrypted"])]
    empty: bool,
    #[command(flatten)]
    pub(crate) login: BreakGlassLogin,
}

/// `output`
#[derive(Debug, clap::Args)]
pub(crate) struct OutputArguments {
    /// Workspace name or ID
    pub(crate) workspace: String,
    /// Name of the output to print [default: all outputs]
    pub(crate) name: Option<String>,
    /// Print a string, number or boolean without quotes or a trailing newline, for scripts
    #[arg(long, requires = "name", conflicts_with = "json")]
    pub(crate) raw: bool,
}

/// Commands for Slack.
#[derive(Debug, Clone, Copy, Subcommand)]
pub(crate) enum SlackCommand {
    /// Print the manifest for creating the Slack app, filled in with the API URL from PLANGATE_API or `--api`
    Manifest,
}
