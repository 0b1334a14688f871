//! The folders that a command is limited to.

use std::path::{Path, PathBuf};

use crate::error::CliError;
use crate::files::text_file::invalid;

/// Folders, relative to the top of the repository. Without any, it is the whole repository.
#[derive(Debug)]
pub(super) struct Selection(Vec<PathBuf>);

impl Selection {
    /// Reads folders as they are given on the command line.
    pub(super) fn new(top: &Path, folders: &[PathBuf]) -> Result<Self, CliError> {
        folders.iter().map(|folder| in_repository(top, folder)).collect::<Result<_, _>>().map(Self)
    }

    /// Whether the command line has any.
    pub(super) const fn is_limited(&self) -> bool {
        !self.0.is_empty()
    }

    /// Whether `folder` is one of them, or below one.
    pub(super) fn covers(&self, folder: &str) -> bool {
        self.0.is_empty() || self.0.iter().any(|named| Path::new(folder).starts_with(named))
    }

    /// Those that have none of `folders` in or below them.
    pub(super) fn without_any<'s>(&'s self, folders: &'s [String]) -> impl Iterator<Item = &'s PathBuf> {
        self.0.iter().filter(|named| folders.iter().all(|folder| !Path::new(folder).starts_with(named)))
    }

    /// Whether `folder` itself is one of them.
    pub(super) fn names(&self, folder: &str) -> bool {
        self.0.iter().any(|named| named == Path::new(folder))
    }
}

/// A path of the command line, relative to the top.
pub(super) fn in_repository(top: &Path, path: &Path) -> Result<PathBuf, CliError> {
    let real = std::fs::canonicalize(path).map_err(|error| CliError::read(path.to_string_lossy(), error))?;
    real.strip_prefix(top).map(Path::to_owned).map_err(|_| invalid(path, "this path is outside of the repository"))
}
