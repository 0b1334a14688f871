//! The readers of `plangate_files`, with the errors of this binary.

use std::path::Path;

pub(crate) use plangate_files::text_file::PLAN_DOCUMENT_LIMIT;
use plangate_files::{FileError, text_file};

use crate::error::CliError;

pub(crate) fn read_file(path: &Path, limit: u64) -> Result<Vec<u8>, CliError> {
    Ok(text_file::read_file(path, limit)?)
}

pub(crate) fn read_text(path: &Path, limit: u64) -> Result<Vec<u8>, CliError> {
    Ok(text_file::read_text(path, limit)?)
}

pub(crate) fn invalid(path: &Path, detail: impl ToString) -> CliError {
    FileError::invalid(path, detail).into()
}
