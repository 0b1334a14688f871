//! Reads files that a person names on the command line.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read as _};
use std::path::Path;

use flate2::bufread::MultiGzDecoder;
use plangate_bundle::encoding::decoder;

use crate::error::FileError;

/// The maximum size of a plan document, in bytes.
pub const PLAN_DOCUMENT_LIMIT: u64 = 256 * 1024 * 1024;

/// No text begins with this byte.
const FIRST_BYTE_OF_GZIP: u8 = 0x1f;

/// Reads a file of at most `limit` bytes; `-` is standard input.
///
/// # Errors
/// The file cannot be read or is larger.
pub fn read_file(path: &Path, limit: u64) -> Result<Vec<u8>, FileError> {
    Input::open(path)?.read(limit)
}

/// Reads a text file through [`decoder`]. `limit` is for the decoded bytes. Invalid UTF-8 is left to the caller.
///
/// # Errors
/// The file cannot be read, is larger, or has invalid UTF-16.
pub fn read_text(path: &Path, limit: u64) -> Result<Vec<u8>, FileError> {
    Input::open(path)?.decode(limit)
}

/// Like [`read_text`], for content that does not come from the disk. `path` is for errors.
///
/// # Errors
/// The text is larger, or has invalid UTF-16.
pub fn decode_text(path: &Path, content: &[u8], limit: u64) -> Result<Vec<u8>, FileError> {
    Input { path, reader: Box::new(content), size: content.len() as u64 }.decode(limit)
}

/// Like [`read_text`], for a plan or its log, which can also be compressed with gzip.
///
/// # Errors
/// The file cannot be read, is larger, or is damaged.
pub fn read_engine_output(path: &Path, limit: u64) -> Result<Vec<u8>, FileError> {
    let mut input = Input::open(path)?;
    // The content decides, because standard input has no name.
    if input.first_byte()? != Some(FIRST_BYTE_OF_GZIP) {
        return input.decode(limit);
    }

    input.reader = Box::new(BufReader::new(MultiGzDecoder::new(input.reader)));
    input.decode(limit).map_err(|error| match error {
        FileError::Read { source, .. } => {
            FileError::invalid(path, format!("this gzip file is damaged ({source}); create it again"))
        }
        other => other,
    })
}

struct Input<'a> {
    path: &'a Path,
    reader: Box<dyn BufRead + 'a>,
    /// The expected number of bytes, or 0.
    size: u64,
}

impl<'a> Input<'a> {
    fn open(path: &'a Path) -> Result<Self, FileError> {
        if path == Path::new("-") {
            return Ok(Self { path, reader: Box::new(io::stdin().lock()), size: 0 });
        }
        let failed = |source| FileError::read(path, source);
        let file = File::open(path).map_err(failed)?;
        let size = file.metadata().map_err(failed)?.len();
        Ok(Self { path, reader: Box::new(BufReader::new(file)), size })
    }

    fn first_byte(&mut self) -> Result<Option<u8>, FileError> {
        let buffered = self.reader.fill_buf().map_err(|source| FileError::read(self.path, source))?;
        Ok(buffered.first().copied())
    }

    fn decode(mut self, limit: u64) -> Result<Vec<u8>, FileError> {
        let path = self.path;
        let is_utf16 = matches!(self.first_byte()?, Some(0xfe | 0xff));
        self.reader = Box::new(BufReader::new(decoder(self.reader)));
        let text = self.read(limit)?;

        // The decoder replaces what is invalid, but a damaged plan or state must never be repaired.
        if is_utf16 && !str::from_utf8(&text).is_ok_and(|text| !text.contains(char::REPLACEMENT_CHARACTER)) {
            return Err(FileError::invalid(path, "the file contains invalid UTF-16 text; create it again, as UTF-8"));
        }
        Ok(text)
    }

    fn read(self, limit: u64) -> Result<Vec<u8>, FileError> {
        // A buffer that grows would be copied again and again.
        let mut bytes = Vec::with_capacity(usize::try_from(self.size.min(limit)).unwrap_or_default());
        self.reader.take(limit + 1).read_to_end(&mut bytes).map_err(|source| FileError::read(self.path, source))?;
        if bytes.len() as u64 > limit {
            return Err(FileError::invalid(self.path, format!("the file has more than {limit} bytes")));
        }
        Ok(bytes)
    }
}

#[cfg(test)]
mod tests {
    use plangate_test_inputs::encodings::{encodings, gzip};

    use super::*;

    fn read(bytes: &[u8], limit: u64) -> Result<Vec<u8>, FileError> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), bytes).unwrap();
        read_engine_output(file.path(), limit)
    }

    #[test]
    fn every_encoding_gives_the_same_text() {
        for text in ["", "{\"name\": \"größer 🚀\"}\r\n", &"ö🚀".repeat(10_000)] {
            for (name, bytes) in encodings(text) {
                assert_eq!(decode_text(Path::new("a"), &bytes, 100_000).unwrap(), text.as_bytes(), "{name}");
                assert_eq!(read(&gzip(&bytes), 100_000).unwrap(), text.as_bytes(), "gzip of {name}");
            }
        }
    }

    #[test]
    fn other_bytes_stay_as_they_are() {
        for bytes in
            [b"{".as_slice(), b"PK\x03\x04", b"{\0}\0", b"\0GITCRYPT\0", b"gr\xf6\xdfer", "\u{fffd}".as_bytes()]
        {
            assert_eq!(read(bytes, 1000).unwrap(), bytes);
            assert_eq!(read(&[b"\xef\xbb\xbf", bytes].concat(), 1000).unwrap(), bytes);
        }
    }

    #[test]
    fn damage_is_refused_and_not_repaired() {
        let packed = gzip(b"{}");
        let lone_surrogate = b"\xff\xfe\"\0\x00\xd8\"\0";
        for bytes in [
            lone_surrogate.as_slice(),
            &gzip(lone_surrogate),
            b"\xff\xfe\x00\xd8",
            b"\xfe\xff\0{\0}\0",
            b"\x1f\x8b\x08",
            &packed[..packed.len() - 1],
        ] {
            assert_eq!(read(bytes, 1000).unwrap_err().reason(), "file-invalid", "{bytes:?}");
        }
    }

    #[test]
    fn a_limit_is_that_of_the_text_in_utf_8() {
        for length in [100, 101, 500] {
            for (name, bytes) in encodings(&"x".repeat(length)) {
                for result in [read(&bytes, 100), read(&gzip(&bytes), 100)] {
                    match result {
                        Ok(text) => assert_eq!((text.len(), length), (100, 100), "{name}"),
                        Err(error) => assert!(
                            length > 100 && error.to_string().ends_with(": the file has more than 100 bytes"),
                            "{name}: {error}"
                        ),
                    }
                }
            }
        }
    }
}
