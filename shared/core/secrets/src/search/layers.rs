//! Decodes base64, hex, gzip and MIME parts in a text, including nested ones.

use std::collections::BTreeSet;
use std::io::Read;
use std::ops::Range;

use base64::Engine as _;
use flate2::bufread::{MultiGzDecoder, ZlibDecoder};

use crate::search::encodings::{
    MIN_BASE64_CHARS, MIN_WRAPPED_CHARS, SPECIAL, STANDARD_LENIENT, classify, decode_start, is_base64_digit,
    is_utf8_prefix, next_digits, skip_while, strip_whitespace, unescape,
};

/// Encodings can be inside each other this many times.
const MAX_LAYER_DEPTH: usize = 8;
/// All layers of a text together can be this many times as long as the text. So time grows no faster than the plan.
const MAX_GROWTH_FACTOR: usize = 64;
/// The most bytes that one stream inflates to.
const MAX_INFLATED_BYTES: usize = 32 * 1024 * 1024;
/// Shorter hex is not decoded.
const MIN_HEX_CHARS: usize = 16;
/// The shortest digests have 128 bits: this many characters of base64, and of hex.
pub(crate) const MIN_DIGEST_BASE64_CHARS: usize = 22;
const MIN_DIGEST_HEX_CHARS: usize = 32;
const GZIP_BASE64_PREFIX: &str = "H4sI";

/// A text has more layers, or larger ones, than are read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct BeyondLimits;

/// The result of decoding one encoded run.
#[derive(Clone, Copy)]
pub(crate) enum Layer<'l> {
    /// A decoded text.
    Text(&'l str),
    /// An encoding of something that is no text, such as a digest, a cipher text or an archive.
    Unreadable(&'l str),
}

/// Calls `visit` for everything that is encoded in `text`.
pub(crate) fn decode_all(text: &str, visit: &mut dyn FnMut(Layer<'_>)) -> Result<(), BeyondLimits> {
    if text.len() < MIN_BASE64_CHARS {
        return Ok(());
    }
    LayerReader { bytes_left: text.len().saturating_mul(MAX_GROWTH_FACTOR), visit }.read_text(text, 0)
}

/// The encodings in `text` that cannot be read to their end.
pub(crate) fn find_unreadable(text: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    let read = decode_all(text, &mut |layer| {
        if let Layer::Unreadable(run) = layer {
            found.insert(run.to_owned());
        }
    });
    found.extend(read.is_err().then(|| text.to_owned()));
    found
}

/// Decodes a text that is entirely base64, with or without gzip. Nothing of `encoded` is left out.
pub(crate) fn decode_whole(encoded: &str) -> Option<String> {
    if decode_start(encoded.as_bytes()).is_some_and(|start| !is_gzip(&start) && !is_text_prefix(&start)) {
        return None;
    }

    let digits = strip_whitespace(encoded);
    if digits.len() < MIN_BASE64_CHARS {
        return None;
    }
    let mut bytes = STANDARD_LENIENT.decode(&digits).ok()?;
    if is_gzip(&bytes) {
        let inflated = inflate(&bytes, digits.len().saturating_mul(MAX_GROWTH_FACTOR)).ok()?;
        bytes = inflated.is_complete.then_some(inflated.bytes)?;
    }
    String::from_utf8(bytes).ok().filter(|text| is_text(text.as_bytes()) && !text.contains('\0'))
}

struct LayerReader<'v> {
    bytes_left: usize,
    visit: &'v mut dyn FnMut(Layer<'_>),
}

impl LayerReader<'_> {
    fn read_text(&mut self, text: &str, depth: usize) -> Result<(), BeyondLimits> {
        self.read_encodings(text, depth)?;
        if let Some(plain) = decode_quoted_printable(text) {
            self.charge(plain.len(), depth)?;
            (self.visit)(Layer::Text(&plain));
            self.read_encodings(&plain, depth + 1)?;
        }
        Ok(())
    }

    fn read_encodings(&mut self, text: &str, depth: usize) -> Result<(), BeyondLimits> {
        let plain = unescape(text);
        let text = plain.as_deref().unwrap_or(text);
        for run in find_runs(text).filter_map(|place| text.get(place)) {
            match classify(run) & SPECIAL != 0 {
                true => self.read_run(&strip_whitespace(run), depth)?,
                false => self.read_run(run, depth)?,
            }
        }
        Ok(())
    }

    /// Reads characters of base64. They can also be hex, or have a word before the encoding.
    fn read_run(&mut self, run: &str, depth: usize) -> Result<(), BeyondLimits> {
        let mut is_read = self.read_base64(run, depth)?;
        if memchr::memchr(b'H', run.as_bytes()).is_some() {
            for (at, _) in run.match_indices(GZIP_BASE64_PREFIX).filter(|(at, _)| *at > 0) {
                self.read_base64(run.get(at..).unwrap_or_default(), depth)?;
            }
        }

        let long_enough = if run.len() < MIN_HEX_CHARS { "" } else { run };
        for digits in
            parts(long_enough).map(|part| part.trim_start_matches("0x")).filter(|part| is_hex(part, MIN_HEX_CHARS))
        {
            let even = digits.get(..digits.len() / 2 * 2).unwrap_or_default();
            let mut bytes = vec![0; even.len() / 2];
            let is_text = hex::decode_to_slice(even, &mut bytes).is_ok() && self.read_bytes(&bytes, depth)?;
            is_read |= is_text && digits.len() + "0x".len() >= run.len();
        }

        if !is_read && is_encoding(run) {
            (self.visit)(Layer::Unreadable(run));
        }
        Ok(())
    }

    /// Returns whether all of `run` is the base64 of a text.
    fn read_base64(&mut self, run: &str, depth: usize) -> Result<bool, BeyondLimits> {
        // Most runs are words or ids, and their first bytes tell that.
        if decode_start(run.as_bytes()).is_some_and(|start| !is_compressed(&start) && !is_text_prefix(&start)) {
            return Ok(false);
        }
        self.read_bytes(&decode_base64(run), depth)
    }

    /// Returns whether `bytes` are a text, or can be inflated to one.
    fn read_bytes(&mut self, bytes: &[u8], depth: usize) -> Result<bool, BeyondLimits> {
        if is_compressed(bytes) {
            self.charge(bytes.len(), depth)?;
            let inflated = inflate(bytes, self.bytes_left)?;
            if is_gzip(bytes) || inflated.is_complete {
                // An archive has its files in plain text between binary headers.
                let is_text = match is_compressed(&inflated.bytes) {
                    true => self.read_bytes(&inflated.bytes, depth + 1)?,
                    false => self.read_layer(&inflated.bytes, depth)?,
                };
                return Ok(is_text && inflated.is_complete);
            }
        }
        if is_text_prefix(bytes.get(..8).unwrap_or(bytes)) { self.read_layer(bytes, depth) } else { Ok(false) }
    }

    fn read_layer(&mut self, bytes: &[u8], depth: usize) -> Result<bool, BeyondLimits> {
        self.charge(bytes.len(), depth)?;
        // Text in UTF-16 has a zero beside each ASCII character.
        let text = String::from_utf8_lossy(bytes).replace('\0', "");
        (self.visit)(Layer::Text(&text));
        self.read_text(&text, depth + 1)?;
        Ok(is_text(bytes))
    }

    fn charge(&mut self, bytes: usize, depth: usize) -> Result<(), BeyondLimits> {
        if depth >= MAX_LAYER_DEPTH {
            return Err(BeyondLimits);
        }
        self.bytes_left = self.bytes_left.checked_sub(bytes).ok_or(BeyondLimits)?;
        Ok(())
    }
}

/// Finds the runs of base64 digits in `text`, with their padding. An encoding that is wrapped over lines is one run.
pub(super) fn find_runs(text: &str) -> impl Iterator<Item = Range<usize>> {
    let bytes = text.as_bytes();
    let mut from = 0;
    std::iter::from_fn(move || {
        loop {
            let first = next_digits(bytes, from)?;
            let last = std::iter::successors(Some(first.clone()), |line| next_line(bytes, line)).last()?;
            from = skip_while(bytes, last.end, |byte| byte == b'=').min(last.end + 2);
            if last.end - first.start >= MIN_BASE64_CHARS {
                return Some(first.start..from);
            }

            // After `NAME=`, the next byte is the first digit of the value, and must not be skipped.
            from += usize::from(from == last.end);
        }
    })
}

/// The digits that continue a wrapped encoding behind `line`.
fn next_line(bytes: &[u8], line: &Range<usize>) -> Option<Range<usize>> {
    let is_full = line.len() >= MIN_WRAPPED_CHARS && line.len().is_multiple_of(4);
    if !is_full {
        return None;
    }
    let rest = bytes.get(line.end..)?;
    let behind = rest.strip_prefix(b"\r\n").or(rest.strip_prefix(b"\n"))?;
    let start = skip_while(bytes, bytes.len() - behind.len(), |byte| byte == b' ' || byte == b'\t');
    let end = skip_while(bytes, start, is_base64_digit);
    let following = bytes.get(skip_while(bytes, end, |byte| byte == b'='));
    let stands_alone = following.is_none_or(|byte| b"\r\n\"'".contains(byte));
    let is_boundary = bytes.get(start..)?.starts_with(b"--");
    (end > start && stands_alone && !is_boundary).then_some(start..end)
}

/// Decodes a run in either alphabet.
fn decode_base64(run: &str) -> Vec<u8> {
    let standard = |byte| match byte {
        b'-' => b'+',
        b'_' => b'/',
        other => other,
    };
    let mut digits: Vec<u8> = run.trim_end_matches('=').bytes().map(standard).collect();
    // One character alone at the end of a group is no byte.
    digits.truncate(digits.len() - usize::from(digits.len() % 4 == 1));
    STANDARD_LENIENT.decode(digits).unwrap_or_default()
}

/// The text without the escapes and soft line breaks of MIME, if a header names them.
fn decode_quoted_printable(text: &str) -> Option<String> {
    let has_name_at = |at: usize| {
        let here = text.as_bytes().get(at..).unwrap_or_default();
        [b"quoted-printable", b"Quoted-Printable", b"QUOTED-PRINTABLE"].iter().any(|name| here.starts_with(*name))
    };

    memchr::memchr2_iter(b'q', b'Q', text.as_bytes()).find(|at| has_name_at(*at))?;
    let joined = text.replace("=\r\n", "").replace("=\n", "");
    let mut bytes = Vec::with_capacity(joined.len());
    let mut rest = joined.as_bytes();
    while let Some((first, tail)) = rest.split_first() {
        if *first == b'='
            && let Some((digits, behind)) = tail.split_at_checked(2)
            && let Ok(byte) = hex::decode(digits)
        {
            bytes.extend(byte);
            rest = behind;
        } else {
            bytes.push(*first);
            rest = tail;
        }
    }
    Some(String::from_utf8_lossy(&bytes).into_owned())
}

fn is_gzip(bytes: &[u8]) -> bool {
    bytes.starts_with(&[0x1f, 0x8b, 8])
}

fn is_compressed(bytes: &[u8]) -> bool {
    is_gzip(bytes) || matches!(bytes, [0x78, 0x01 | 0x5e | 0x9c | 0xda, ..])
}

struct Inflated {
    /// The output, up to the first error if the stream is corrupt.
    bytes: Vec<u8>,
    is_complete: bool,
}

fn inflate(compressed: &[u8], max_bytes: usize) -> Result<Inflated, BeyondLimits> {
    let limit = max_bytes.min(MAX_INFLATED_BYTES);
    let decoder: Box<dyn Read> = match is_gzip(compressed) {
        true => Box::new(MultiGzDecoder::new(compressed)),
        false => Box::new(ZlibDecoder::new(compressed)),
    };
    let mut bytes = Vec::new();
    let is_complete = decoder.take(limit as u64 + 1).read_to_end(&mut bytes).is_ok();
    if bytes.len() > limit { Err(BeyondLimits) } else { Ok(Inflated { bytes, is_complete }) }
}

/// Whether a text in UTF-8 or UTF-16 can begin with these bytes. The last character may be incomplete.
fn is_text_prefix(bytes: &[u8]) -> bool {
    let bytes = bytes.strip_prefix(&[0xff, 0xfe]).unwrap_or(bytes);
    is_utf8_prefix(bytes) && !bytes.iter().any(is_binary)
}

fn is_text(bytes: &[u8]) -> bool {
    std::str::from_utf8(bytes).is_ok() && !bytes.iter().any(is_binary)
}

fn is_binary(byte: &u8) -> bool {
    byte.is_ascii_control() && !b"\0\t\n\r\x1b".contains(byte)
}

/// The letters and digits between other characters.
fn parts(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_ascii_alphanumeric())
}

fn is_hex(part: &str, min_chars: usize) -> bool {
    part.len() >= min_chars && part.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Whether a run is base64, base32 or hex of at least a digest, and no name. `cluster-XN6ZTJ4QW5BPLM2KDRC7HVAGEY` is a name.
fn is_encoding(run: &str) -> bool {
    let has_both_cases = |part: &str| {
        part.bytes().any(|byte| byte.is_ascii_uppercase()) && part.bytes().any(|byte| byte.is_ascii_lowercase())
    };

    let is_base64 = |part: &str| has_both_cases(part) && part.len() >= 10 && is_random(part);
    let is_padded = run.ends_with('=') && run.len().is_multiple_of(4) && has_both_cases(run);
    let is_base32 = |part: &str| {
        // The generated parts of AWS's names have these digits too, but at most 26 and no padding.
        let is_long = part.len() >= 32 || (run.ends_with('=') && part.len() >= MIN_BASE64_CHARS);
        is_long
            && !has_both_cases(part)
            && part.bytes().all(|byte| byte.is_ascii_alphabetic() || matches!(byte, b'2'..=b'7'))
    };
    run.len() >= MIN_DIGEST_BASE64_CHARS
        && (is_padded
            || parts(run).any(|part| is_hex(part, MIN_DIGEST_HEX_CHARS) || is_base64(part) || is_base32(part)))
}

/// Whether `text` has base64 or hex of at least the length of a digest. It is much faster than reading the layers.
pub(crate) fn has_encoding(text: &str) -> bool {
    find_runs(text).filter_map(|place| text.get(place)).any(is_encoding)
}

/// Whether a part of `text` with at least eight letters and digits is not made of words.
pub(crate) fn has_random_part(text: &str) -> bool {
    parts(text).any(|part| part.len() >= 8 && is_random(part))
}

/// Words and numbers have more than three characters on average: `Db`, `Password`, `2024`. Those in a random text have two.
fn is_random(part: &str) -> bool {
    let begins_word = |pair: &&[u8]| match pair {
        [last, next] if last.is_ascii_digit() != next.is_ascii_digit() => true,
        [last, next] => last.is_ascii_lowercase() && next.is_ascii_uppercase(),
        _ => false,
    };
    let words = 1 + part.as_bytes().windows(2).filter(begins_word).count();
    words >= 3 && part.len() < words * 4
}

#[cfg(test)]
mod tests;
