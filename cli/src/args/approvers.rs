//! The arguments of `approvers`.

use std::path::{Path, PathBuf};
use std::str::FromStr;

use clap::{Args, Subcommand};
use plangate_approval::{KeyError, PublicKey};
use plangate_base::ids::{Person, WorkspaceId};

use super::propose::person;
use crate::files::text_file::read_text;
use crate::format::inert;

/// The maximum size of a file with public keys, in bytes.
const KEYS_LIMIT: u64 = 64 * 1024;

/// `approvers`
#[derive(Debug, Subcommand)]
pub(crate) enum ApproversCommand {
    /// Show who can sign now, and check each version of the list. This uses your AWS credentials and not the API
    Show(Show),
    /// Write the next version of a list into its folder
    Change(Change),
    /// Sign the next version of a list, after you have read what it changes
    Sign(Sign),
}

/// `approvers show`
#[derive(Debug, Args)]
pub(crate) struct Show {
    /// Ids or names of workspaces
    #[arg(required = true)]
    pub(crate) workspace: Vec<String>,
    /// Write the versions of the list into this folder, to change them there. Several workspaces get a subfolder each
    #[arg(long, value_name = "FOLDER")]
    pub(crate) save: Option<PathBuf>,
}

/// `approvers change`
#[derive(Debug, Args)]
pub(crate) struct Change {
    /// Folders, each with the versions of a list: `1.json`, `2.json`, ...
    #[arg(required = true)]
    pub(crate) folder: Vec<PathBuf>,
    /// Add keys of a person: a file such as `id_ed25519.pub`, or the text of a key. Can be repeated
    #[arg(long, value_name = "PERSON=KEY")]
    pub(crate) add: Vec<NewKeys>,
    /// Remove a person, or one key by its fingerprint. Can be repeated
    #[arg(long, value_name = "PERSON|SHA256:...")]
    pub(crate) remove: Vec<String>,
    /// How many people must sign an approval. The first version has 1 by default. With 0, the workspace requires no signatures any more
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u8).range(0..=16))]
    pub(crate) require: Option<u8>,
    /// Id of the workspace, for the first version
    #[arg(long = "workspace", value_name = "ID")]
    pub(crate) id: Option<WorkspaceId>,
}

/// `approvers sign`
#[derive(Debug, Args)]
pub(crate) struct Sign {
    /// Folders, each with the versions of a list
    #[arg(required = true)]
    pub(crate) folder: Vec<PathBuf>,
    /// File of your SSH key [env: PLANGATE_SSH_KEY]
    #[arg(long, value_name = "FILE")]
    pub(crate) key: Option<PathBuf>,
    /// Sign without a question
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
            Err(error) => return Err(format!("`{}` is no file, and {error}", inert(key))),
        };
        Ok(Self { person, keys })
    }
}

/// The keys in a file, one on each line.
fn read_keys(path: &Path) -> Result<Vec<PublicKey>, String> {
    let text = read_text(path, KEYS_LIMIT).map_err(|error| error.to_string())?;
    let text = String::from_utf8_lossy(&text);
    if text.contains("PRIVATE KEY-----") {
        return Err("the file has a private key: name the file of its public key, which ends with .pub".to_owned());
    }
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    let keys: Result<Vec<PublicKey>, KeyError> = lines.map(str::parse).collect();
    let keys = keys.map_err(|error| error.to_string())?;
    if keys.is_empty() { Err("the file has no key".to_owned()) } else { Ok(keys) }
}
