//! Why a file cannot be used.

use std::io;
use std::path::Path;

use plangate_base::display::inert;

/// An error about one file. Its path is safe to print.
#[derive(Debug, thiserror::Error)]
pub enum FileError {
    #[error("`{path}`: {detail}")]
    Invalid { path: String, detail: String },
    #[error("cannot read `{path}`: {source}")]
    Read { path: String, source: io::Error },
    #[error("cannot write `{path}`: {source}")]
    Write { path: String, source: io::Error },
}

impl FileError {
    /// The content is not what the command needs.
    pub fn invalid(path: &Path, detail: impl ToString) -> Self {
        Self::Invalid { path: inert(&path.to_string_lossy()), detail: detail.to_string() }
    }

    pub fn read(path: &Path, source: io::Error) -> Self {
        Self::Read { path: inert(&path.to_string_lossy()), source }
    }

    pub fn write(path: &Path, source: io::Error) -> Self {
        Self::Write { path: inert(&path.to_string_lossy()), source }
    }

    /// Returns the stable code for JSON output.
    pub const fn reason(&self) -> &'static str {
        match self {
            Self::Invalid { .. } => "file-invalid",
            Self::Read { .. } | Self::Write { .. } => "input-output",
        }
    }
}
