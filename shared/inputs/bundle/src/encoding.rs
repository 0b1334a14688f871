//! Decodes text files as people save them. Not for a file that an engine reads: that goes to its parser unchanged.

use std::io::Read;

use encoding_rs_io::DecodeReaderBytesBuilder;

/// Removes a byte order mark, and converts UTF-16 that has one to UTF-8. Invalid UTF-16 becomes U+FFFD. All other bytes
/// pass unchanged, even invalid UTF-8.
pub fn decoder(source: impl Read) -> impl Read {
    DecodeReaderBytesBuilder::new().strip_bom(true).utf8_passthru(true).build(source)
}
