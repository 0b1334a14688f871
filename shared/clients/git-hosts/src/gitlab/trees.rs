//! Directories: <https://docs.gitlab.com/api/repositories>.

use plangate_base::purpose::CommitId;
use plangate_http::address::encoded;
use serde::Deserialize;

use super::GitLab;
use crate::error::CallError;
use crate::tree::{Directory, TreeEntry, collect_directory};

#[derive(Deserialize)]
struct ListedEntry {
    name: String,
    mode: String,
    id: String,
}

impl GitLab {
    pub(super) async fn read_directory(&self, commit: &CommitId, path: &str) -> Result<Directory, CallError> {
        let below = if path.is_empty() { String::new() } else { format!("&path={}", encoded(path)) };
        let listed: Vec<ListedEntry> = self.list(&format!("/repository/tree?ref={}{below}", commit.as_str())).await?;
        collect_directory(listed.into_iter().map(|one| (one.name, TreeEntry { mode: one.mode, id: one.id })).collect())
    }
}
