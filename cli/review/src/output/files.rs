//! Writes the other formats beside the printed one. Reading a plan file starts its providers, which costs far more than the review.

use std::path::PathBuf;

use plangate_files::FileError;

pub(crate) const JSON: &str = "review.json";
pub(crate) const SARIF: &str = "review.sarif";
pub(crate) const TEXT: &str = "review.txt";

/// Writes the file `name` if a pipeline asks for all formats.
pub(crate) fn write(name: &str, text: impl FnOnce() -> String) -> Result<(), FileError> {
    let Some(directory) = std::env::var_os("PLANGATE_REVIEW_FILES").filter(|value| !value.is_empty()) else {
        return Ok(());
    };
    let file = PathBuf::from(directory).join(name);
    std::fs::write(&file, text()).map_err(|source| FileError::write(&file, source))
}
