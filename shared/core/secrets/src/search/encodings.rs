//! The encodings in which providers repeat a value.
//!
//! Escapes and line breaks are removed from the searched text, because there are many ways to write them. Base64 and hex
//! of a secret are searched for directly, because they can begin anywhere in an encoded text.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::Range;

use base64::Engine as _;
use base64::alphabet;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};

use crate::search::patterns::PatternList;

/// The length of the shortest Base64 that is decoded, in characters.
pub(crate) const MIN_BASE64_CHARS: usize = 12;
/// A line that ends in this many digits of base64 or hex can be wrapped.
pub(super) const MIN_WRAPPED_CHARS: usize = 16;
/// Escapes can be escaped again, this many times.
const MAX_ESCAPE_DEPTH: usize = 3;

/// Accepts what is left over at the end of a run that was cut.
const LENIENT: GeneralPurposeConfig = GeneralPurposeConfig::new()
    .with_decode_allow_trailing_bits(true)
    .with_decode_padding_mode(DecodePaddingMode::Indifferent);
pub(super) const STANDARD_LENIENT: GeneralPurpose = GeneralPurpose::new(&alphabet::STANDARD, LENIENT);
const URL_SAFE_LENIENT: GeneralPurpose = GeneralPurpose::new(&alphabet::URL_SAFE, LENIENT);

/// Byte classes. A special byte can belong to an escape, a line break or the password of a URL.
pub(crate) const BASE64_DIGIT: u8 = 1;
pub(super) const SPECIAL: u8 = 2;
const OTHER: u8 = 4;

/// The class of each byte, and its value as a digit of either base64 alphabet.
static BYTE_TABLE: [(u8, u8); 256] = {
    let mut table = [(OTHER, 0); 256];
    let mut rest = table.as_mut_slice();
    while let [before @ .., entry] = rest {
        *entry = match before.len() as u8 {
            byte @ b'A'..=b'Z' => (BASE64_DIGIT, byte - b'A'),
            byte @ b'a'..=b'z' => (BASE64_DIGIT, byte - b'a' + 26),
            byte @ b'0'..=b'9' => (BASE64_DIGIT, byte - b'0' + 52),
            b'+' | b'-' => (BASE64_DIGIT, 62),
            b'/' | b'_' => (BASE64_DIGIT, 63),
            b'\\' | b'%' | b'&' | b'\n' | b'\r' | b'@' => (SPECIAL, 0),
            _ => (OTHER, 0),
        };
        rest = before;
    }
    table
};

#[expect(clippy::indexing_slicing, reason = "the table has an entry for every byte")]
#[inline(always)]
fn look_up(byte: u8) -> (u8, u8) {
    BYTE_TABLE[byte as usize]
}

/// Returns the classes of all bytes in `text`. This prefilter spares most texts any decoding.
pub(crate) fn classify(text: &str) -> u8 {
    text.bytes().fold(0, |classes, byte| classes | look_up(byte).0)
}

/// Decodes JSON, HTML and URL escapes. Returns `None` if there are none.
pub(crate) fn unescape(text: &str) -> Option<String> {
    let mut current = unescape_once(text)?;
    for _ in 1..MAX_ESCAPE_DEPTH {
        match unescape_once(&current) {
            Some(next) => current = next,
            None => break,
        }
    }
    Some(current)
}

fn unescape_once(text: &str) -> Option<String> {
    if classify(text) & SPECIAL == 0 {
        return None;
    }

    let mut out = Vec::with_capacity(text.len());
    let mut rest = text.as_bytes();
    let mut changed = false;
    while let Some(at) = memchr::memchr3(b'\\', b'%', b'&', rest) {
        let (plain, marked) = rest.split_at(at);
        out.extend_from_slice(plain);
        let (first, tail) = marked.split_first()?;
        let escape = match first {
            b'\\' => parse_backslash_escape(tail),
            b'%' => parse_hex(tail, 2).map(|code| (code, 2)),
            _ => parse_html_entity(tail),
        };
        match escape {
            Some((code, length)) => {
                changed = true;
                match (first, u8::try_from(code)) {
                    // Each of these escapes encodes one byte, and several bytes can form a character.
                    (b'%', Ok(byte)) => out.push(byte),
                    _ => out.extend(
                        char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER).encode_utf8(&mut [0; 4]).bytes(),
                    ),
                }
                rest = tail.get(length..).unwrap_or_default();
            }
            None => {
                out.push(*first);
                rest = tail;
            }
        }
    }
    out.extend_from_slice(rest);
    changed
        .then(|| String::from_utf8(out).unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned()))
}

/// The character after a backslash, and the length of the escape.
fn parse_backslash_escape(tail: &[u8]) -> Option<(u32, usize)> {
    let code = match tail.first()? {
        b'n' => '\n'.into(),
        b'r' => '\r'.into(),
        b't' => '\t'.into(),
        b'u' => {
            let high = parse_hex(tail.get(1..)?, 4)?;
            // A character outside the first plane has two escapes.
            let low = tail.get(5..)?.strip_prefix(b"\\u").and_then(|low| parse_hex(low, 4));
            return Some(match low {
                Some(low @ 0xdc00..0xe000) if (0xd800..0xdc00).contains(&high) => {
                    (0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00), 11)
                }
                _ => (high, 5),
            });
        }
        b'x' => return parse_hex(tail.get(1..)?, 2).map(|code| (code, 3)),
        byte if byte.is_ascii_punctuation() => u32::from(*byte),
        _ => return None,
    };
    Some((code, 1))
}

/// The character after an ampersand, and the length of the escape.
fn parse_html_entity(tail: &[u8]) -> Option<(u32, usize)> {
    let end = tail.iter().take(8).position(|byte| *byte == b';')?;
    let name = std::str::from_utf8(tail.get(..end)?).ok()?;
    let code = match name {
        "amp" => '&'.into(),
        "lt" => '<'.into(),
        "gt" => '>'.into(),
        "quot" => '"'.into(),
        "apos" => '\''.into(),
        _ => {
            let number = name.strip_prefix('#')?;
            match number.strip_prefix(['x', 'X']) {
                Some(hex) => u32::from_str_radix(hex, 16).ok()?,
                None => number.parse().ok()?,
            }
        }
    };
    Some((code, end + 1))
}

fn parse_hex(text: &[u8], count: usize) -> Option<u32> {
    let digits = text.get(..count)?;
    digits.iter().try_fold(0, |code, byte| Some(code * 16 + char::from(*byte).to_digit(16)?))
}

/// Whether base64 or hex at the end of `line` can continue in `next`.
pub(crate) fn is_wrapped(line: &str, next: &str) -> bool {
    let is_digit = |c: char| c.is_ascii_alphanumeric() || "+/-_".contains(c);
    let line = line.trim_end().trim_end_matches('\\');
    let next = next.trim();
    let behind = next.trim_start_matches(is_digit);
    // The text after the first word distinguishes an encoding from a key, a command or a list element.
    let ends_there =
        !behind.starts_with(':') && !behind.trim_start_matches(['=', ' ', '"', '\'']).starts_with(is_digit);
    line.len() - line.trim_end_matches(is_digit).len() >= MIN_WRAPPED_CHARS
        && behind.len() < next.len()
        && (ends_there || next.len() - behind.len() >= MIN_WRAPPED_CHARS && !behind.starts_with(':'))
}

/// Joins the lines of each wrapped encoding.
pub(crate) fn unwrap_lines(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut last = "";
    for line in text.lines() {
        out.extend([if is_wrapped(last, line) { "" } else { "\n" }, line.trim().trim_end_matches('\\')]);
        last = line;
    }
    out
}

pub(crate) fn strip_whitespace(text: &str) -> String {
    text.split_ascii_whitespace().collect()
}

/// Adds the base64 that a text has if `secret` is in it: for each of the three offsets in a group, and in both alphabets.
pub(crate) fn base64_patterns(secret: &[u8], patterns: &mut PatternList) {
    let padded = [&[0; 2], secret].concat();
    let mut encoded = String::new();

    for offset in 0..3_usize {
        let shifted = padded.get(2 - offset..).unwrap_or_default();
        encoded.clear();
        STANDARD_NO_PAD.encode_string(shifted, &mut encoded);

        // The characters at both ends also depend on the bytes beside the secret.
        let Some(pattern) = encoded.get((offset * 8).div_ceil(6)..shifted.len() * 8 / 6) else { continue };
        patterns.push(pattern);
        if memchr::memchr2(b'+', b'/', pattern.as_bytes()).is_some() {
            patterns.push(&pattern.replace('+', "-").replace('/', "_"));
        }
    }
}

/// Finds the next unbroken sequence of base64 digits that could have [`MIN_BASE64_CHARS`], by probing only every twelfth byte.
pub(crate) fn next_digits(bytes: &[u8], mut from: usize) -> Option<Range<usize>> {
    while !is_base64_digit(*bytes.get(from + MIN_BASE64_CHARS - 1)?) {
        from += MIN_BASE64_CHARS;
    }

    let probe = from + MIN_BASE64_CHARS - 1;
    let before = bytes.get(from..probe)?.iter().rev().take_while(|byte| is_base64_digit(**byte)).count();
    Some(probe - before..skip_while(bytes, probe, is_base64_digit))
}

/// Returns the first position from `start` on whose byte does not fit.
pub(crate) fn skip_while(bytes: &[u8], start: usize, fits: impl Fn(u8) -> bool) -> usize {
    start + bytes.get(start..).unwrap_or_default().iter().take_while(|byte| fits(**byte)).count()
}

pub(crate) fn is_base64_digit(byte: u8) -> bool {
    look_up(byte).0 == BASE64_DIGIT
}

/// Decodes the first [`MIN_BASE64_CHARS`] digits without allocating. They reveal that most runs are words or ids.
pub(crate) fn decode_start(digits: &[u8]) -> Option<[u8; 9]> {
    let bits = digits
        .first_chunk::<MIN_BASE64_CHARS>()?
        .iter()
        .try_fold(0, |bits, byte| is_base64_digit(*byte).then(|| bits << 6 | u128::from(look_up(*byte).1)))?;
    bits.to_be_bytes().last_chunk().copied()
}

/// Whether UTF-8 can begin with these bytes. The last character may be incomplete.
pub(crate) fn is_utf8_prefix(bytes: &[u8]) -> bool {
    std::str::from_utf8(bytes).map_or_else(|error| error.error_len().is_none(), |_| true)
}

/// Decodes each run of base64 in `text` that begins like a text.
pub(crate) fn decode_base64_runs(text: &str) -> impl Iterator<Item = String> {
    let bytes = text.as_bytes();
    std::iter::successors(next_digits(bytes, 0), |run| next_digits(bytes, run.end + 1)).filter_map(|run| {
        // A single digit at the end of a group is no byte.
        let digits = bytes.get(run.start..run.end - usize::from(run.len() % 4 == 1))?;
        decode_start(digits).filter(|start| is_utf8_prefix(start))?;
        let decoded = STANDARD_LENIENT.decode(digits).or_else(|_| URL_SAFE_LENIENT.decode(digits)).ok()?;

        // UTF-16 has a zero beside each ASCII character.
        Some(String::from_utf8_lossy(&decoded).replace('\0', ""))
    })
}

/// Adds `secret` in lowercase and in uppercase hex.
pub(crate) fn hex_patterns(secret: &str, patterns: &mut PatternList) {
    let mut digits = vec![0; secret.len() * 2];
    // The length fits, and the digits are ASCII.
    let _ = hex::encode_to_slice(secret, &mut digits);
    let mut digits = String::from_utf8(digits).unwrap_or_default();

    patterns.push(&digits);
    digits.make_ascii_uppercase();
    patterns.push(&digits);
}

/// Returns the first characters of `text`, up to `max_bytes`.
pub(crate) fn truncate(text: &str, max_bytes: usize) -> &str {
    text.get(..text.floor_char_boundary(max_bytes)).unwrap_or(text)
}

/// Whether a secret has no other [`spellings`] and no parts, as most passwords and tokens.
pub(crate) fn is_simple(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.' | b'+' | b'/'))
}

/// The ways to write a secret that removing escapes from a copy does not undo.
pub(crate) fn spellings(text: &str) -> BTreeSet<String> {
    // In a copy, the last character can form an escape with what follows, and vanish with it.
    let stem = text.trim_end_matches(['\\', '%', '&']);
    // A space in a query, and quotes in YAML, SQL, CSV and shells.
    let replacements = [(' ', "+"), ('\'', "''"), ('"', "\"\""), ('\'', r"'\''")];
    let replaced =
        replacements.into_iter().filter(|(from, _)| stem.contains(*from)).map(|(from, to)| stem.replace(from, to));
    let written = replaced.chain([text.to_owned(), stem.to_owned()]);
    written.flat_map(|form| [unescape(&form), Some(form)]).flatten().collect()
}

/// Extracts the password from the URL `scheme://user:password@host`.
pub(crate) fn url_password(text: &str) -> Option<Cow<'_, str>> {
    let (_, rest) = text.split_once("://")?;
    let authority = rest.split(|c: char| c.is_whitespace() || "/?#\"'".contains(c)).next()?;
    let (user, _) = authority.rsplit_once('@')?;
    let (_, password) = user.split_once(':')?;
    Some(unescape(password).map_or(Cow::Borrowed(password), Cow::Owned))
}

#[cfg(test)]
mod tests {
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;

    use super::*;

    fn in_base64(secret: &str) -> Vec<String> {
        let mut patterns = PatternList::default();
        base64_patterns(secret.as_bytes(), &mut patterns);
        let mut patterns = Vec::from_iter(patterns.iter().map(str::to_owned));
        patterns.dedup();
        patterns
    }

    #[test]
    fn escapes_of_every_kind_are_removed() {
        for text in [
            r#"p@s\"s/\\w0rd"#,
            r"p\u0040s\u0022s\/\\w0rd",
            "p%40s%22s%2Fw%30rd",
            "p%40s%22s%2fw%30rd",
            "p@s&quot;s/w&#48;rd",
            "p@s&#x22;s/w0rd",
            "p%2540s%2522s%252Fw0rd",
        ] {
            assert_eq!(unescape(text).unwrap().replace('\\', ""), "p@s\"s/w0rd", "{text}");
        }
        assert_eq!(unescape(r"\ud83d\ude00 %C3%A9").as_deref(), Some("😀 é"));
        assert_eq!(unescape("100 % & more"), None);
    }

    #[test]
    fn base64_is_found_at_every_position() {
        for secret in ["k7!tue", "hunter2", "p@ss/w0rd+9", "~~~???>>>"] {
            for before in ["", "a", "ab", "abc", "svc:"] {
                for after in ["", "z", "zy", "zyx"] {
                    for engine in [STANDARD_NO_PAD, URL_SAFE_NO_PAD] {
                        let text = engine.encode(format!("{before}{secret}{after}"));
                        assert!(in_base64(secret).iter().any(|form| text.contains(form.as_str())), "{text}");
                    }
                }
            }
        }
    }

    #[test]
    fn encoded_texts_are_decoded() {
        let texts = |text: &str| decode_base64_runs(text).collect::<Vec<_>>();
        assert_eq!(texts("Basic c3ZjOnBAc3MvdzByZCs5"), ["svc:p@ss/w0rd+9"]);
        assert_eq!(texts("a=c3ZjOnBAc3MvdzByZCs5, b=c3ZjOnBAc3MvdzByZA=="), ["svc:p@ss/w0rd+9", "svc:p@ss/w0rd"]);
        assert_eq!(texts("aAB1AG4AdABlAHIAMgA="), ["hunter2"]);
    }

    #[test]
    fn the_password_of_an_address_is_found() {
        assert_eq!(url_password("postgres://svc:a%40b@db/orders").as_deref(), Some("a@b"));
        assert_eq!(url_password("see https://example.com/a@b:c"), None);
    }

    #[test]
    fn the_encoded_forms_are_those_of_the_libraries() {
        let mut rng = fastrand::Rng::with_seed(1);
        for _ in 0..2000 {
            let secret: String = (0..rng.usize(..12)).map(|_| rng.char('\0'..'\u{100}')).collect();
            let mut in_hex = PatternList::default();
            hex_patterns(&secret, &mut in_hex);
            assert_eq!(Vec::from_iter(in_hex.iter()), [hex::encode(&secret), hex::encode_upper(&secret)]);
            let mut expected = Vec::new();
            for (before, first) in [("", 0), ("a", 2), ("ab", 3)] {
                let text = format!("{before}{secret}");
                for engine in [STANDARD_NO_PAD, URL_SAFE_NO_PAD] {
                    expected.extend(engine.encode(&text).get(first..text.len() * 8 / 6).map(str::to_owned));
                }
            }
            expected.dedup();
            assert_eq!(in_base64(&secret), expected, "{secret:?}");
        }
    }
}
