//! The directories of a commit, as git stores them.

use std::collections::BTreeMap;

use plangate_base::purpose::CommitId;

use crate::error::CallError;

const DIRECTORY_MODE: &str = "040000";

/// A file, a directory, a symbolic link or a submodule. Equal entries have equal content.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TreeEntry {
    /// Git's mode, such as `100644`.
    pub mode: String,
    /// Git's object id.
    pub id: String,
}

/// All entries of a directory, by name.
pub type Directory = BTreeMap<String, TreeEntry>;

impl TreeEntry {
    /// The top directory of a commit.
    pub fn root(commit: &CommitId) -> Self {
        Self { mode: DIRECTORY_MODE.to_owned(), id: commit.as_str().to_owned() }
    }

    /// Whether it is a directory.
    pub fn is_directory(&self) -> bool {
        self.mode == DIRECTORY_MODE
    }

    /// Whether it is a regular file.
    pub fn is_file(&self) -> bool {
        matches!(self.mode.as_str(), "100644" | "100755")
    }
}

/// Refuses a list that may hide an entry: names that are not UTF-8 can look alike, and GitLab lists nothing for an unknown path.
pub(crate) fn collect_directory(entries: Vec<(String, TreeEntry)>) -> Result<Directory, CallError> {
    let count = entries.len();
    let directory = Directory::from_iter(entries);
    if count > 0 && directory.len() == count { Ok(directory) } else { Err(CallError::unreadable()) }
}
