//! The members of a plan file. The plan phase passes data to the apply in further ones, which engines ignore.

use std::borrow::Cow;
use std::io::{Cursor, Read as _, Write as _};

use zip::result::{ZipError, ZipResult};
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

/// The first `limit` bytes of a member, if the plan file has it.
pub(crate) fn member(plan: &[u8], name: &str, limit: u64) -> ZipResult<Option<Vec<u8>>> {
    let mut archive = ZipArchive::new(Cursor::new(plan))?;
    let mut bytes = Vec::new();
    match archive.by_name(name) {
        Err(ZipError::FileNotFound) => return Ok(None),
        member => member?.take(limit).read_to_end(&mut bytes)?,
    };
    Ok(Some(bytes))
}

/// The plan file with one more member.
pub(crate) fn with_member(plan: Vec<u8>, name: &str, bytes: &[u8]) -> ZipResult<Vec<u8>> {
    let mut archive = ZipWriter::new_append(Cursor::new(plan))?;
    archive.start_file(name, SimpleFileOptions::default())?;
    archive.write_all(bytes)?;
    Ok(archive.finish()?.into_inner())
}

/// The plan file without the schemas that OpenTofu stores there since 1.13. Its `show` would trust them, and the code of a plan can
/// write them.
pub(crate) fn without_schemas(plan: &[u8]) -> ZipResult<Cow<'_, [u8]>> {
    // The engine cleans names first, so it also finds `tfconfig/../tfschemas`.
    let has_schemas =
        |name: &str| name.contains("tfschemas") && (!name.starts_with("tfconfig/") || name.contains(".."));
    let mut archive = ZipArchive::new(Cursor::new(plan))?;
    let mut others = Vec::new();
    for index in 0..archive.len() {
        if !has_schemas(&String::from_utf8_lossy(archive.by_index_raw(index)?.name_raw())) {
            others.push(index);
        }
    }
    if others.len() == archive.len() {
        return Ok(Cow::Borrowed(plan));
    }
    let mut packed = ZipWriter::new(Cursor::new(Vec::new()));
    for index in others {
        packed.raw_copy_file(archive.by_index_raw(index)?)?;
    }
    Ok(Cow::Owned(packed.finish()?.into_inner()))
}

/// The first `limit` bytes of each member that the engine has written: the plan, the states and the configuration.
pub(crate) fn of_engine(plan: &[u8], limit: u64) -> ZipResult<impl Iterator<Item = Vec<u8>>> {
    let mut archive = ZipArchive::new(Cursor::new(plan))?;
    Ok((0..archive.len()).filter_map(move |index| {
        let member = archive.by_index(index).ok().filter(|member| member.name_raw().starts_with(b"tf"))?;
        let mut bytes = Vec::new();
        member.take(limit).read_to_end(&mut bytes).ok()?;
        Some(bytes)
    }))
}
