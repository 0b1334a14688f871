//! The arguments of `approvers`.

use std::path::{Path, PathBuf};
use std::str::FromStr;

use clap::{Args, Subcommand};
use plangate_base::ids::{Person, WorkspaceId};
use plangate_files::yaml;
use plangate_signed_approvals::{KeyError, PublicKey};

use super::propose::person;
use crate::files::text_file::read_text;
use crate::format::inert;

/// The maximum size of a file with public keys, in bytes.
const KEYS_LIMIT: u64 = 64 * 1024;

/// `approvers`
#[derive(Debug, Subcommand)]
pub(crate) enum ApproversCommand {
    /// Show who can sign a workspace's approvals, and verify each version of the approver list. Reads SSM with your AWS credentials
    Show(Show),
    /// Write the next version of an approver list to a local directory
    Change(Change),
    /// Review and sign the next version of an approver list
    Sign(Sign),
}

/// `approvers show`
#[derive(Debug, Args)]
pub(crate) struct Show {
    /// Workspace names or IDs
    #[arg(required = true)]
    pub(crate) workspace: Vec<String>,
    /// Save all versions of the approver list to this directory for editing. With several workspaces, each gets a subdirectory
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) save: Option<PathBuf>,
}

/// `approvers change`
#[derive(Debug, Args)]
pub(crate) struct Change {
    /// Directories that each contain the versions of one approver list (`1.json`, `2.json`, ...)
    #[arg(required = true, value_name = "DIRECTORY")]
    pub(crate) folder: Vec<PathBuf>,
    /// Add a person's public SSH keys, given as a file such as `id_ed25519.pub` or as the key itself. Can be repeated
    #[arg(long, value_name = "PERSON=KEY")]
    pub(crate) add: Vec<NewKeys>,
    /// Remove a person from the approver list, or one key by its fingerprint. Can be repeated
    #[arg(long, value_name = "PERSON|SHA256:...")]
    pub(crate) remove: Vec<String>,
    /// Number of people who must sign an approval; 0 turns signed approvals off [default: unchanged, or 1 for a new list]
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u8).range(0..=16))]
    pub(crate) require: Option<u8>,
    /// Workspace ID; required for the first version of a list
    #[arg(long = "workspace", value_name = "ID")]
    pub(crate) id: Option<WorkspaceId>,
}

/// `approvers sign`
#[derive(Debug, Args)]
pub(crate) struct Sign {
    /// Directories that each contain the versions of one approver list
    #[arg(required = true, value_name = "DIRECTORY")]
    pub(crate) folder: Vec<PathBuf>,
    /// SSH key file to sign with [env: PLANGATE_SSH_KEY]
    #[arg(long, value_name = "FILE")]
    pub(crate) key: Option<PathBuf>,
    /// Do not ask for confirmation
    #[arg(long)]
    pub(crate) yes: bool,
}

/// Keys of a person.
#[derive(Debug, Clone)]
pub(crate) struct NewKeys {
    pub(crate) person: Person,
    pub(crate) keys: Vec<PublicKey>,
}

impl FromStr for NewKeys {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (name, key) = text.split_once('=').ok_or("expected PERSON=KEY")?;
        let person = person(name)?;
        let path = Path::new(key);
        let keys = match key.trim().parse() {
            Ok(key) => vec![key],
            Err(_) if path.is_file() => read_keys(path)?,
            Err(error) => return Err(format!("`{}` is neither a file nor a valid public key: {error}", inert(key))),
        };
        Ok(Self { person, keys })
    }
}

/// The keys in a file, one on each line.
fn read_keys(path: &Path) -> Result<Vec<PublicKey>, String> {
    let text = read_text(path, KEYS_LIMIT).map_err(|error| error.to_string())?;
    let text = yaml::utf8(text).map_err(|error| error.to_string())?;
    if text.contains("PRIVATE KEY-----") {
        return Err(
            "the file contains a private key: pass the public key file instead, which ends with .pub".to_owned()
        );
    }
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    let keys: Result<Vec<PublicKey>, KeyError> = lines.map(str::parse).collect();
    let keys = keys.map_err(|error| error.to_string())?;
    if keys.is_empty() { Err("the file contains no public key".to_owned()) } else { Ok(keys) }
}
