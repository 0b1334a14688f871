//! Reads files that a person names on the command line.

use std::io::Read as _;
use std::path::Path;

use plangate_bundle::encoding::to_utf8;

use crate::error::FileError;

/// The maximum size of a plan document, in bytes.
pub const PLAN_DOCUMENT_LIMIT: u64 = 256 * 1024 * 1024;

/// Reads a file of at most `limit` bytes; `-` is standard input.
///
/// # Errors
/// The file cannot be read or is larger.
pub fn read_file(path: &Path, limit: u64) -> Result<Vec<u8>, FileError> {
    let bytes = read_beginning(path, limit + 1)?;
    if bytes.len() as u64 > limit { Err(too_large(path, limit)) } else { Ok(bytes) }
}

/// Reads a text file as people save it, of at most `limit` bytes in UTF-8; see [`to_utf8`].
///
/// # Errors
/// The file cannot be read or is larger.
pub fn read_text(path: &Path, limit: u64) -> Result<Vec<u8>, FileError> {
    // In UTF-16, each character has at least two bytes.
    let most = limit * 2 + 2;
    let bytes = read_beginning(path, most + 1)?;
    let is_whole = bytes.len() as u64 <= most;
    let text = to_utf8(bytes, limit);
    if is_whole && text.len() as u64 <= limit { Ok(text) } else { Err(too_large(path, limit)) }
}

/// Reads the first `length` bytes of a file; `-` is standard input.
fn read_beginning(path: &Path, length: u64) -> Result<Vec<u8>, FileError> {
    let mut bytes = Vec::new();
    let read = if path == Path::new("-") {
        std::io::stdin().lock().take(length).read_to_end(&mut bytes)
    } else {
        std::fs::File::open(path).and_then(|file| {
            // A buffer that grows would be copied again and again.
            bytes.reserve_exact(usize::try_from(file.metadata()?.len().min(length)).unwrap_or_default());
            file.take(length).read_to_end(&mut bytes)
        })
    };
    read.map_err(|source| FileError::read(path, source))?;
    Ok(bytes)
}

fn too_large(path: &Path, limit: u64) -> FileError {
    FileError::invalid(path, format!("the file has more than {limit} bytes"))
}

#[cfg(test)]
mod tests {
    use plangate_test_inputs::encodings::encodings;

    use super::*;

    #[test]
    fn every_encoding_gives_the_same_text() {
        let text = "{\"name\": \"größer 🚀\"}\r\n";
        for (name, bytes) in encodings(text) {
            assert_eq!(String::from_utf8(to_utf8(bytes, 1000)).unwrap(), text, "{name}");
        }
    }

    #[test]
    fn other_bytes_stay_as_they_are() {
        let long = encodings(&"x".repeat(2000)).swap_remove(5).1;
        for bytes in [b"".as_slice(), b"{", b"PK\x03\x04", b"{\0}", b"\xff\xfe\x00\xd8", b"\x1f\x8b\x08", &long] {
            assert_eq!(to_utf8(bytes.to_vec(), 1000), bytes);
        }
    }

    #[test]
    fn a_limit_is_that_of_the_text_in_utf_8() {
        let file = tempfile::NamedTempFile::new().unwrap();
        for length in [100, 101, 500] {
            for (name, bytes) in encodings(&"x".repeat(length)).into_iter().filter(|(name, _)| !name.contains("gzip")) {
                std::fs::write(file.path(), bytes).unwrap();
                match read_text(file.path(), 100) {
                    Ok(text) => assert_eq!((text.len(), length), (100, 100), "{name}"),
                    Err(error) => {
                        assert!(
                            length > 100 && error.to_string().ends_with(": the file has more than 100 bytes"),
                            "{name}: {error}"
                        )
                    }
                }
            }
        }
    }
}
