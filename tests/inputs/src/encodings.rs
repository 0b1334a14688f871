//! The encodings that people save text files in.

use std::io::Write as _;

/// The text in each encoding that people save it in, with a name.
pub fn encodings(text: &str) -> Vec<(&'static str, Vec<u8>)> {
    let units = |mark: bool| [0xfeff].into_iter().take(usize::from(mark)).chain(text.encode_utf16());
    let gzip = |text: &[u8]| {
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        encoder.write_all(text).unwrap();
        encoder.finish().unwrap()
    };
    let utf16: Vec<u8> = units(true).flat_map(u16::to_le_bytes).collect();
    vec![
        ("UTF-8", text.as_bytes().to_vec()),
        ("UTF-8 with a mark", format!("\u{feff}{text}").into_bytes()),
        ("UTF-16 LE without a mark", units(false).flat_map(u16::to_le_bytes).collect()),
        ("UTF-16 BE without a mark", units(false).flat_map(u16::to_be_bytes).collect()),
        ("UTF-16 BE", units(true).flat_map(u16::to_be_bytes).collect()),
        ("gzip", gzip(text.as_bytes())),
        ("gzip of UTF-16", gzip(&utf16)),
        ("UTF-16 LE", utf16),
    ]
}
