//! Decodes text files as people save them: in UTF-16, with a byte order mark, or compressed.

use std::io::Read as _;

use flate2::read::MultiGzDecoder;

use crate::content::placeholder::GIT_CRYPT;

/// The first bytes of a gzip file.
pub const GZIP: &[u8] = &[0x1f, 0x8b];

/// Converts a text to UTF-8 without a byte order mark, and decompresses gzip of at most `limit` bytes. Other bytes stay as
/// they are, so the reader of the text reports them.
pub fn to_utf8(mut bytes: Vec<u8>, limit: u64) -> Vec<u8> {
    if bytes.starts_with(GZIP) {
        let mut text = Vec::new();
        let read = MultiGzDecoder::new(bytes.as_slice()).take(limit + 1).read_to_end(&mut text);
        if read.is_err() || text.len() as u64 > limit {
            return bytes;
        }
        bytes = text;
    }
    // A text of JSON, YAML or Rego has no null character, and starts with one below 128.
    let decoded = match bytes.as_slice() {
        // It begins like UTF-16, and has to stay recognizable.
        locked if locked.starts_with(GIT_CRYPT) => None,
        [1..=0x7f, 0, ..] => Some(utf16(&bytes, u16::from_le_bytes)),
        [0, 1..=0x7f, ..] => Some(utf16(&bytes, u16::from_be_bytes)),
        other => marked(other),
    };
    decoded.and_then(Decoded::intact).unwrap_or(bytes)
}

/// Converts a text with a byte order mark to UTF-8 without one. `None` if it has no mark, or is damaged.
pub fn without_mark(bytes: &[u8]) -> Option<Vec<u8>> {
    marked(bytes)?.intact()
}

/// A text in UTF-8, with U+FFFD for the units that could not be decoded.
pub(crate) struct Decoded {
    pub(crate) text: Vec<u8>,
    is_intact: bool,
}

impl Decoded {
    fn intact(self) -> Option<Vec<u8>> {
        self.is_intact.then_some(self.text)
    }
}

/// `None` without a byte order mark.
pub(crate) fn marked(bytes: &[u8]) -> Option<Decoded> {
    match bytes {
        [0xef, 0xbb, 0xbf, text @ ..] => Some(Decoded { text: text.to_vec(), is_intact: true }),
        [0xff, 0xfe, units @ ..] => Some(utf16(units, u16::from_le_bytes)),
        [0xfe, 0xff, units @ ..] => Some(utf16(units, u16::from_be_bytes)),
        _ => None,
    }
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Decoded {
    let (units, rest) = bytes.as_chunks::<2>();
    let mut is_intact = rest.is_empty();
    let decoded = char::decode_utf16(units.iter().copied().map(unit)).inspect(|c| is_intact &= c.is_ok());
    let text: String = decoded.map(|c| c.unwrap_or(char::REPLACEMENT_CHARACTER)).collect();
    Decoded { text: text.into_bytes(), is_intact }
}
