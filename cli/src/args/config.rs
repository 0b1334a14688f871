//! The arguments of `config`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use plangate_base::digest::Digest;
use plangate_base::ids::{ChangeId, Person};
use plangate_records::config::DocumentKind;

use super::documents::document_kind;
use super::propose::person;

/// `config`
#[derive(Debug, Subcommand)]
pub(crate) enum ConfigCommand {
    /// Show what a folder would change in the gate, and who could then do what
    Plan(FolderArguments),
    /// Make the configuration of the gate that of a folder
    Apply(ConfigApply),
    /// Write the documents of the gate into a folder
    Export(ConfigExport),
    /// Give documents to another source
    Transfer(ConfigTransfer),
    /// Show the changes that wait for a second person
    Changes {
        /// Id of the change to show. Without it, all changes that wait are listed
        change: Option<ChangeId>,
    },
    /// Accept a change after you have read it
    Accept(AcceptChange),
    /// Reject a change, or withdraw your own
    Reject(RejectChange),
}

/// A folder with documents, and how it is compared with the gate.
#[derive(Debug, Args)]
pub(crate) struct FolderArguments {
    /// The folder with the documents, in YAML or JSON
    pub(crate) folder: PathBuf,
    /// Name of the source that manages the documents. The default is the address of the repository with the path of the folder
    #[arg(long, value_name = "NAME")]
    pub(crate) source: Option<String>,
    /// Let this source manage documents of the folder that another source manages
    #[arg(long)]
    pub(crate) take_over: bool,
    /// Accept a folder without documents: it deletes all documents of the source
    #[arg(long)]
    pub(crate) allow_empty: bool,
    /// The person that a pipeline applies the folder for
    #[arg(long, value_name = "PERSON", value_parser = person)]
    pub(crate) on_behalf_of: Option<Person>,
}

/// `config apply`
#[derive(Debug, Args)]
pub(crate) struct ConfigApply {
    #[command(flatten)]
    pub(crate) folder: FolderArguments,
    /// Apply without a question
    #[arg(long)]
    pub(crate) yes: bool,
}

/// `config export`
#[derive(Debug, Args)]
pub(crate) struct ConfigExport {
    /// A new or empty folder
    pub(crate) folder: PathBuf,
    /// Write the documents of this source. By default, those that no folder manages
    #[arg(long, value_name = "NAME")]
    pub(crate) source: Option<String>,
}

/// `config transfer`
#[derive(Debug, Args)]
pub(crate) struct ConfigTransfer {
    /// The kind of the documents
    #[arg(value_parser = document_kind())]
    pub(crate) kind: DocumentKind,
    /// Ids of the documents; for workspaces also names
    #[arg(required = true, value_name = "ID")]
    pub(crate) documents: Vec<String>,
    /// Name of the new source; `default` is for documents that people write one by one
    #[arg(long, value_name = "NAME")]
    pub(crate) to: String,
}

/// `config accept`
#[derive(Debug, Args)]
pub(crate) struct AcceptChange {
    /// Id of the change
    pub(crate) change: ChangeId,
    /// Further changes. The command shows all, and asks once
    #[arg(value_name = "CHANGES", conflicts_with = "digest")]
    pub(crate) others: Vec<ChangeId>,
    /// Digest of the change that you have read. Without it, the command shows the change and asks
    #[arg(long, value_name = "DIGEST", conflicts_with = "yes")]
    pub(crate) digest: Option<Digest>,
    /// Show the change and accept it without a question
    #[arg(long)]
    pub(crate) yes: bool,
}

/// `config reject`
#[derive(Debug, Args)]
pub(crate) struct RejectChange {
    /// Id of the change
    pub(crate) change: ChangeId,
    /// The reason; it is recorded
    #[arg(long)]
    pub(crate) reason: String,
}
