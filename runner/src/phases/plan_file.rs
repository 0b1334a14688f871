//! The data that the plan phase passes to the apply: further members of the plan file, which engines ignore.

use std::io::{Cursor, Read as _, Write as _};

use zip::result::{ZipError, ZipResult};
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

/// The first `limit` bytes of a member, if the plan file has it.
pub(super) fn member(plan: &[u8], name: &str, limit: u64) -> ZipResult<Option<Vec<u8>>> {
    let mut archive = ZipArchive::new(Cursor::new(plan))?;
    let mut bytes = Vec::new();
    match archive.by_name(name) {
        Err(ZipError::FileNotFound) => return Ok(None),
        member => member?.take(limit).read_to_end(&mut bytes)?,
    };
    Ok(Some(bytes))
}

/// The plan file with one more member.
pub(super) fn with_member(plan: Vec<u8>, name: &str, bytes: &[u8]) -> ZipResult<Vec<u8>> {
    let mut archive = ZipWriter::new_append(Cursor::new(plan))?;
    archive.start_file(name, SimpleFileOptions::default())?;
    archive.write_all(bytes)?;
    Ok(archive.finish()?.into_inner())
}
