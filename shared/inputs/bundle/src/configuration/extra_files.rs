//! The list of files that a bundle has only because a program or provider may read them.

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_plan::setup::RepositoryFiles;
use serde::{Deserialize, Serialize};

use crate::content::names::MODULES;
use crate::content::tree::{Node, Tree, is_above};
use crate::{BundleError, Limits};

/// Older runners accept any file in this directory.
const PATH: &str = ".terraform/modules/~plangate-files.json";

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum ExtraFiles {
    Included(BTreeSet<String>),
    Omitted,
}

impl ExtraFiles {
    pub(crate) fn write(&self, tree: &mut Tree, limits: &Limits) -> Result<(), BundleError> {
        tree.add(PATH, &serde_json::to_vec(self).map_err(BundleError::damaged)?, limits)
    }

    /// Reads the list of a bundle, and hashes all other files.
    pub(crate) fn describe(tree: &Tree, limits: &Limits) -> Result<Option<RepositoryFiles>, BundleError> {
        let Some(list) = tree.read(PATH, limits)? else { return Ok(None) };
        let list = serde_json::from_slice(&list).map_err(|_| BundleError::damaged(format!("`{PATH}` is invalid")))?;
        let Self::Included(extra) = list else { return Ok(Some(RepositoryFiles::Omitted)) };

        // The proposer has written the list, so it cannot exempt the root module or a remote one.
        let counts = |path: &str| !extra.contains(path) || is_above(&tree.planned, path) || path.starts_with(MODULES);
        let mut entries = String::new();
        for (path, node) in tree.layout.iter().filter(|(path, _)| *path != PATH && counts(path)) {
            match node {
                Node::Folder { .. } => {}
                Node::Link { target } => entries += &format!("{path}\0link {target}\n"),
                Node::File { executable, .. } => {
                    let content = std::fs::read(tree.disk(path)).map_err(BundleError::io("read", path))?;
                    entries += &format!("{path}\0{executable} {}\n", Digest::of(&content));
                }
            }
        }
        Ok(Some(RepositoryFiles::Included { configuration: Digest::of(entries.as_bytes()) }))
    }
}
