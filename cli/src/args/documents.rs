//! The arguments of the commands for administrators.

use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};
use plangate_records::config::DocumentKind;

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
    /// Id or name of the workspace
    #[arg(required_unless_present = "gate", conflicts_with = "gate")]
    pub(crate) workspace: Option<String>,
    /// The whole control plane
    #[arg(long)]
    pub(crate) gate: bool,
    /// The reason; it is recorded
    #[arg(long)]
    pub(crate) reason: String,
}

/// Commands for configuration documents.
#[derive(Debug, Subcommand)]
pub(crate) enum DocumentCommand {
    /// Show a document
    Get {
        /// Id of the document
        id: String,
    },
    /// Write a document from a file in YAML or JSON
    Put(Put),
    /// Change a document in your editor: VISUAL, EDITOR or `vi`
    Edit {
        /// Id of the document
        id: String,
    },
    /// Delete a document that nothing uses
    Delete {
        /// Id of the document
        id: String,
        /// Delete it without a question
        #[arg(long)]
        yes: bool,
    },
    /// List the documents that you may read
    List,
}

/// `put`
#[derive(Debug, Args)]
pub(crate) struct Put {
    /// A file with `id`, `namespace`, `owner` and `spec`, or the output of `get`; `-` is standard input
    pub(crate) file: PathBuf,
    /// Etag of the version to replace, or `none` for a new document. The default is the etag in the file, then that of the current version
    #[arg(long)]
    pub(crate) etag: Option<String>,
    /// Validate the document without writing it
    #[arg(long)]
    pub(crate) validate_only: bool,
}

/// Commands for workspaces.
#[derive(Debug, Subcommand)]
pub(crate) enum WorkspaceCommand {
    /// Show a workspace with its lock, its state and its drift
    Get {
        /// Id or name of the workspace
        workspace: String,
    },
    /// Write a workspace from a file in YAML or JSON
    Put(Put),
    /// Change a workspace in your editor: VISUAL, EDITOR or `vi`
    Edit {
        /// Id or name of the workspace
        workspace: String,
    },
    /// Retire a workspace: its waiting runs end, and its infrastructure and its record stay
    Delete {
        /// Id or name of the workspace
        workspace: String,
        /// Delete it without a question
        #[arg(long)]
        yes: bool,
    },
    /// List workspaces with lock, freezes and last run
    List,
    /// Create an id for a new workspace
    NewId,
    /// Lift a quarantine after you have checked the infrastructure
    Acknowledge {
        /// Id or name of the workspace
        workspace: String,
        /// A plan-only run made since the quarantine; it has recorded the current state
        #[arg(long)]
        run: RunName,
        /// What you found
        #[arg(long)]
        note: String,
    },
}

/// Commands for states.
#[derive(Debug, Subcommand)]
pub(crate) enum StateCommand {
    /// Make an existing state the first state of a workspace (docs/guides/migrating.md)
    Adopt {
        /// Id or name of the workspace
        workspace: String,
        /// The state file; `-` is standard input, for the output of `tofu state pull`
        file: PathBuf,
        /// Accept a state that OpenTofu encrypted, because the configuration can decrypt it
        #[arg(long)]
        encrypted: bool,
        /// Replace an adopted state before the workspace's first apply, under the break-glass role
        #[arg(long)]
        replace: bool,
        #[command(flatten)]
        login: BreakGlassLogin,
    },
    /// Propose to remove a stale lock from the state. People approve it as an apply (docs/operate/recovery.md#remove-a-stale-state-lock)
    Unlock {
        #[command(flatten)]
        recovery: Recovery,
        /// The id of the lock, as `plangate show` prints it. No other lock is removed
        lock: String,
    },
    /// List the addresses of the resources, as the last apply has published them
    List {
        /// Id or name of the workspace
        workspace: String,
    },
}

/// `output`
#[derive(Debug, clap::Args)]
pub(crate) struct OutputArguments {
    /// Id or name of the workspace
    pub(crate) workspace: String,
    /// The name of one output
    pub(crate) name: Option<String>,
    /// Print a string, number or boolean without quotes and line break, for scripts
    #[arg(long, requires = "name", conflicts_with = "json")]
    pub(crate) raw: bool,
}

/// Commands for Slack.
#[derive(Debug, Clone, Copy, Subcommand)]
pub(crate) enum SlackCommand {
    /// Print the manifest from which Slack creates the app, with the API address of PLANGATE_API or --api
    Manifest,
}
