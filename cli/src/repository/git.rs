//! What git knows about the files of a proposal.
//! If git does not answer in time, the proposal has no commit.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};

use plangate_base::purpose::{CommitId, Label, Purpose};
use plangate_bundle::Git;

use crate::repository::commit_message::CommitMessage;

/// A checkout of a repository, with what a run records of it.
#[derive(Debug)]
pub(crate) struct Checkout {
    top: PathBuf,
    /// It has a commit.
    purpose: Purpose,
    /// The changes that are not committed, as `git status` lists them.
    status: Vec<u8>,
    /// What the commit has changed in its first parent, as paths that end with NUL.
    committed: Vec<u8>,
}

impl Checkout {
    /// Reads the checkout that `folder` belongs to. `None` if there is none or git does not answer.
    pub(crate) fn of(folder: &Path) -> Option<Self> {
        let git = Git::new(folder);
        let top = std::fs::canonicalize(path(&git.line(&["rev-parse", "--show-toplevel"])?)).ok()?;
        let commit =
            git.ask(&["log", "-1", "--no-patch", "--no-color", "--encoding=UTF-8", "--format=%H%x00%an%x00%B"])?;
        let commit = String::from_utf8_lossy(&commit).into_owned();
        let mut parts = commit.splitn(3, '\0');
        let (hash, author, message) = (parts.next()?, parts.next()?, parts.next()?);
        let repository = git.text(&["ls-remote", "--get-url"]).and_then(|address| address.parse().ok());
        let message = CommitMessage::read(message, repository.as_ref());
        // Submodules count: their files can be modules of the configuration.
        let options = ["--untracked-files=normal", "--ignored", "--ignore-submodules=none"];
        let status = git.ask(&[&["status", "--porcelain", "-z", "--no-renames"][..], &options].concat())?;
        let options =
            ["-r", "-z", "--root", "--name-only", "--no-commit-id", "--diff-merges=first-parent", "HEAD", "--"];
        let committed = git.ask(&[&["diff-tree"][..], &options].concat()).unwrap_or_default();
        let purpose = Purpose {
            message: message.title,
            commit: Some(hash.parse().ok()?),
            uncommitted: false,
            // Without a branch, a commit or a tag is checked out.
            branch: git.text(&["symbolic-ref", "--quiet", "--short", "HEAD"]).and_then(|name| Label::shortened(&name)),
            author: Label::shortened(author),
            pull_request: message.pull_request,
            repository,
        };
        Some(Self { top, purpose, status, committed })
    }

    /// Whether the commit of the checkout is an ancestor of `other`. False if git does not have that one.
    pub(crate) fn precedes(&self, other: &CommitId) -> bool {
        let base = Git::new(&self.top).text(&["merge-base", "HEAD", other.as_str()]);
        self.purpose.commit.as_ref().is_some_and(|own| own != other && base.as_deref() == Some(own.as_str()))
    }

    /// Whether the commit has changed one of `files`, a submodule with one, or has deleted a file beside one.
    pub(crate) fn has_committed(&self, files: &[PathBuf]) -> bool {
        let files: BTreeSet<&Path> = files.iter().map(PathBuf::as_path).collect();
        let folders: BTreeSet<&Path> = files.iter().filter_map(|file| file.parent()).collect();
        self.committed.split(|byte| *byte == 0).filter(|name| !name.is_empty()).any(|name| {
            let changed = self.top.join(path(name));
            is_among(&changed, &files) || (is_beside(&changed, &folders) && !changed.exists())
        })
    }

    /// The purpose of a run that plans `files`.
    pub(crate) fn purpose(&self, files: &[PathBuf]) -> Purpose {
        Purpose { uncommitted: differ(&self.top, &self.status, files), ..self.purpose.clone() }
    }
}

/// Whether one of `files` is in the list of changes that `git status` prints for the repository at `top`.
fn differ(top: &Path, status: &[u8], files: &[PathBuf]) -> bool {
    let files: BTreeSet<&Path> = files.iter().map(PathBuf::as_path).collect();
    let folders: BTreeSet<&Path> = files.iter().filter_map(|file| file.parent()).collect();
    status.split(|byte| *byte == 0).any(|entry| {
        // Two letters, a space and a path, which can be a folder.
        let Some((letters, name)) = entry.split_at_checked(3) else { return false };
        let changed = top.join(path(name));
        // A deleted file is missing in the bundle too.
        is_among(&changed, &files) || (letters.contains(&b'D') && is_beside(&changed, &folders))
    })
}

/// Whether `path` is one of `files`, or a directory with one.
fn is_among(path: &Path, files: &BTreeSet<&Path>) -> bool {
    files.range(path..).next().is_some_and(|file| file.starts_with(path))
}

fn is_beside(path: &Path, folders: &BTreeSet<&Path>) -> bool {
    path.parent().is_some_and(|parent| folders.contains(parent))
}

fn path(bytes: &[u8]) -> &Path {
    Path::new(OsStr::from_bytes(bytes))
}
