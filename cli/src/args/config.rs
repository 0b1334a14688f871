//! The arguments of `config`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use plangate_base::digest::Digest;
use plangate_base::ids::{ChangeId, Person};
use plangate_records::settings::DocumentKind;

use super::documents::document_kind;
use super::propose::person;

/// `config`
#[derive(Debug, Subcommand)]
pub(crate) enum ConfigCommand {
    /// Show how a directory of configuration documents would change plangate's settings and people's permissions
    Plan(FolderArguments),
    /// Update plangate's workspaces, policies and permissions to match a directory of configuration documents
    Apply(ConfigApply),
    /// Export plangate's configuration documents (workspaces, policies, grants and so on) to a directory
    Export(ConfigExport),
    /// Change the source (the repository directory or tool) that manages the given configuration documents
    Transfer(ConfigTransfer),
    /// List or show configuration changes that are waiting for a second administrator
    Changes {
        /// ID of the configuration change to show [default: list all pending changes]
        change: Option<ChangeId>,
    },
    /// Review and accept a configuration change as the second administrator
    Accept(AcceptChange),
    /// Reject a pending configuration change, or withdraw your own
    Reject(RejectChange),
}

/// A folder with documents, and how it is compared with the gate.
#[derive(Debug, Args)]
pub(crate) struct FolderArguments {
    /// Directory of configuration documents in YAML or JSON
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: PathBuf,
    /// Name of the source that manages these documents; only that source can change them [default: the Git remote plus the directory's path]
    #[arg(long, value_name = "NAME")]
    pub(crate) source: Option<String>,
    /// Take over documents in the directory that another source currently manages
    #[arg(long)]
    pub(crate) take_over: bool,
    /// Allow an empty directory, which deletes all configuration documents that its source manages
    #[arg(long)]
    pub(crate) allow_empty: bool,
    /// For pipelines: the person on whose behalf the directory is applied
    #[arg(long, value_name = "PERSON", value_parser = person)]
    pub(crate) on_behalf_of: Option<Person>,
}

/// `config apply`
#[derive(Debug, Args)]
pub(crate) struct ConfigApply {
    #[command(flatten)]
    pub(crate) folder: FolderArguments,
    /// Do not ask for confirmation
    #[arg(long)]
    pub(crate) yes: bool,
}

/// `config export`
#[derive(Debug, Args)]
pub(crate) struct ConfigExport {
    /// New or empty directory to export to
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: PathBuf,
    /// Export the documents that this source manages [default: the documents that no directory manages]
    #[arg(long, value_name = "NAME")]
    pub(crate) source: Option<String>,
}

/// `config transfer`
#[derive(Debug, Args)]
pub(crate) struct ConfigTransfer {
    /// Kind of the configuration documents
    #[arg(value_parser = document_kind())]
    pub(crate) kind: DocumentKind,
    /// IDs of the configuration documents; workspaces can also be given by name
    #[arg(required = true, value_name = "ID")]
    pub(crate) documents: Vec<String>,
    /// Source that will manage the documents; use `default` for documents that you edit with individual commands
    #[arg(long, value_name = "NAME")]
    pub(crate) to: String,
}

/// `config accept`
#[derive(Debug, Args)]
pub(crate) struct AcceptChange {
    /// ID of the configuration change, as listed by `plangate config changes`
    pub(crate) change: ChangeId,
    /// More changes to accept together. The command shows every change and asks for confirmation once
    #[arg(value_name = "CHANGES", conflicts_with = "digest")]
    pub(crate) others: Vec<ChangeId>,
    /// Digest of the change that you reviewed. Without this flag, the command shows the change and asks for confirmation
    #[arg(long, value_name = "DIGEST", conflicts_with = "yes")]
    pub(crate) digest: Option<Digest>,
    /// Show the change and accept it without asking for confirmation
    #[arg(long)]
    pub(crate) yes: bool,
}

/// `config reject`
#[derive(Debug, Args)]
pub(crate) struct RejectChange {
    /// ID of the configuration change, as listed by `plangate config changes`
    pub(crate) change: ChangeId,
    /// Reason to record in the audit log
    #[arg(long)]
    pub(crate) reason: String,
}
