//! What keeps a job from its end.

use std::io;
use std::path::{Path, PathBuf};

use plangate_git_hosts::job::JobCallError;

#[derive(Debug, thiserror::Error)]
pub(crate) enum JobError {
    /// The message says what to do.
    #[error("{0}")]
    Failed(String),
    #[error("{}: {source}", path.display())]
    File { path: PathBuf, source: io::Error },
    #[error(transparent)]
    Call(#[from] JobCallError),
    #[error("a response had an unexpected format. Run the job again, and report a bug if this recurs")]
    UnexpectedFormat,
}

impl JobError {
    pub(crate) fn failed(message: impl ToString) -> Self {
        Self::Failed(message.to_string())
    }

    pub(crate) fn file(path: impl AsRef<Path>, source: io::Error) -> Self {
        Self::File { path: path.as_ref().to_owned(), source }
    }
}

/// The parser's own message can quote a value.
impl From<serde_json::Error> for JobError {
    fn from(_: serde_json::Error) -> Self {
        Self::UnexpectedFormat
    }
}
