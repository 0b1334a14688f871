//! Directories: <https://docs.github.com/en/rest/git/trees>.

use plangate_http::address::encoded;
use serde::Deserialize;

use super::GitHub;
use crate::error::CallError;
use crate::http::Request;
use crate::tree::{Directory, TreeEntry, collect_directory};

#[derive(Deserialize)]
struct Tree {
    tree: Vec<ListedEntry>,
    truncated: bool,
}

#[derive(Deserialize)]
struct ListedEntry {
    path: String,
    mode: String,
    sha: String,
}

impl GitHub {
    pub(super) async fn read_directory(&self, entry: &TreeEntry) -> Result<Directory, CallError> {
        let Tree { tree, truncated } =
            self.call(Request::get(format!("/git/trees/{}", encoded(&entry.id)))).await?.json()?;
        if truncated {
            return Err(CallError::never("too_many_entries"));
        }
        collect_directory(tree.into_iter().map(|one| (one.path, TreeEntry { mode: one.mode, id: one.sha })).collect())
    }
}
