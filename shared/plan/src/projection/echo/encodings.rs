//! The encodings in which providers repeat a value.
//!
//! Escapes and line breaks are removed from the searched text, because there are many ways to write them. Base64 and hex
//! of a secret are searched for directly, because they can begin anywhere in an encoded text.

use std::borrow::Cow;

use base64::Engine as _;
use base64::alphabet;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};

/// The length of the shortest Base64 that is decoded, in characters.
const MIN_ENCODED: usize = 12;
/// A line that ends in this many digits of base64 or hex can be wrapped.
const MIN_WRAPPED: usize = 16;
/// Escapes can be escaped again, this many times.
const MAX_ESCAPED: usize = 3;

/// Accepts what is left over at the end of a run that was cut.
const LENIENT: GeneralPurposeConfig = GeneralPurposeConfig::new()
    .with_decode_allow_trailing_bits(true)
    .with_decode_padding_mode(DecodePaddingMode::Indifferent);
pub(super) const STANDARD_LENIENT: GeneralPurpose = GeneralPurpose::new(&alphabet::STANDARD, LENIENT);
const URL_SAFE_LENIENT: GeneralPurpose = GeneralPurpose::new(&alphabet::URL_SAFE, LENIENT);

/// Whether `text` may have an escape, a line break or a password in an address. Most texts have none, so one look at them
/// is enough.
pub(super) fn is_marked(text: &str) -> bool {
    // Without an early end, this compares many bytes at once.
    text.bytes().fold(false, |found, byte| found | matches!(byte, b'\\' | b'%' | b'&' | b'\n' | b'\r' | b'@'))
}

/// The text without the escapes of JSON, HTML and URLs. `None` if there are none.
pub(crate) fn unescaped(text: &str) -> Option<String> {
    let mut current = unescaped_once(text)?;
    for _ in 1..MAX_ESCAPED {
        match unescaped_once(&current) {
            Some(next) => current = next,
            None => break,
        }
    }
    Some(current)
}

fn unescaped_once(text: &str) -> Option<String> {
    // Without an early end, this compares many bytes at once.
    if !text.bytes().fold(false, |found, byte| found | (byte == b'\\') | (byte == b'%') | (byte == b'&')) {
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
            b'\\' => backslash(tail),
            b'%' => hex_digits(tail, 2).map(|code| (code, 2)),
            _ => entity(tail),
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
fn backslash(tail: &[u8]) -> Option<(u32, usize)> {
    let code = match tail.first()? {
        b'n' => '\n'.into(),
        b'r' => '\r'.into(),
        b't' => '\t'.into(),
        b'u' => {
            let high = hex_digits(tail.get(1..)?, 4)?;
            // A character outside the first plane has two escapes.
            let low = tail.get(5..)?.strip_prefix(b"\\u").and_then(|low| hex_digits(low, 4));
            return Some(match low {
                Some(low @ 0xdc00..0xe000) if (0xd800..0xdc00).contains(&high) => {
                    (0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00), 11)
                }
                _ => (high, 5),
            });
        }
        b'x' => return hex_digits(tail.get(1..)?, 2).map(|code| (code, 3)),
        byte if byte.is_ascii_punctuation() => u32::from(*byte),
        _ => return None,
    };
    Some((code, 1))
}

/// The character after an ampersand, and the length of the escape.
fn entity(tail: &[u8]) -> Option<(u32, usize)> {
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

fn hex_digits(text: &[u8], count: usize) -> Option<u32> {
    let digits = text.get(..count)?;
    digits.iter().try_fold(0, |code, byte| Some(code * 16 + char::from(*byte).to_digit(16)?))
}

/// The text without white space, as it is if lines were wrapped or indented. `None` if there is only one line.
pub(super) fn joined(text: &str) -> Option<String> {
    let is_wrapped = text.bytes().fold(false, |found, byte| found | (byte == b'\n') | (byte == b'\r'));
    is_wrapped.then(|| without_white_space(text))
}

/// Whether base64 or hex at the end of `line` can continue in `next`.
pub(super) fn is_wrapped(line: &str, next: &str) -> bool {
    let is_digit = |c: char| c.is_ascii_alphanumeric() || "+/-_".contains(c);
    let (line, next) = (line.trim_end().trim_end_matches('\\'), next.trim());
    let behind = next.trim_start_matches(is_digit);
    // What follows the first word tells an encoding from a key, a command or an element of a list.
    let ends_there =
        !behind.starts_with(':') && !behind.trim_start_matches(['=', ' ', '"', '\'']).starts_with(is_digit);
    line.len() - line.trim_end_matches(is_digit).len() >= MIN_WRAPPED
        && behind.len() < next.len()
        && (ends_there || next.len() - behind.len() >= MIN_WRAPPED && !behind.starts_with(':'))
}

/// The text with each wrapped encoding on one line.
pub(super) fn unwrapped(text: &str) -> String {
    let (mut out, mut last) = (String::with_capacity(text.len()), "");
    for line in text.lines() {
        out.extend([if is_wrapped(last, line) { "" } else { "\n" }, line.trim().trim_end_matches('\\')]);
        last = line;
    }
    out
}

/// The text without white space.
pub(super) fn without_white_space(text: &str) -> String {
    text.split_ascii_whitespace().collect()
}

/// What base64 of a text contains if `secret` is in that text, for each of the three positions that it can have in a group
/// of three bytes, and in both alphabets.
pub(crate) fn in_base64(secret: impl AsRef<[u8]>) -> Vec<String> {
    let (mut forms, padded) = (Vec::with_capacity(6), [&[0; 2], secret.as_ref()].concat());
    for before in 0..3_usize {
        let shifted = padded.get(2 - before..).unwrap_or_default();
        // Characters at both ends also depend on the bytes beside the secret.
        let first = (before * 8).div_ceil(6);
        let end = shifted.len() * 8 / 6;
        let mut standard = STANDARD_NO_PAD.encode(shifted);
        standard.truncate(end);
        if first > end {
            continue;
        }
        standard.drain(..first);
        let url_safe = standard
            .bytes()
            .any(|byte| byte == b'+' || byte == b'/')
            .then(|| standard.replace('+', "-").replace('/', "_"));
        forms.push(standard);
        forms.extend(url_safe);
    }
    forms.dedup();
    forms
}

/// The texts that parts of `text` are the base64 of.
pub(super) fn from_base64(text: &str) -> impl Iterator<Item = String> {
    let bytes = text.as_bytes();
    let is_encoded = |byte: &u8| matches!(byte, b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'+' | b'/' | b'-' | b'_');
    let mut from = 0;
    std::iter::from_fn(move || {
        // A run of the least length covers one of these positions.
        while let Some(byte) = bytes.get(from + MIN_ENCODED - 1) {
            if !is_encoded(byte) {
                from += MIN_ENCODED;
                continue;
            }
            let before = bytes.get(from..from + MIN_ENCODED - 1).unwrap_or_default();
            let start = from + before.iter().rposition(|byte| !is_encoded(byte)).map_or(0, |last| last + 1);
            let run = bytes.get(start..).unwrap_or_default();
            let length = run.iter().position(|byte| !is_encoded(byte)).unwrap_or(run.len());
            from = start + length + 1;
            if length >= MIN_ENCODED
                && let Some(decoded) = run.get(..length).and_then(decoded)
            {
                return Some(decoded);
            }
        }
        None
    })
}

/// The text that `run` is the base64 of.
fn decoded(run: &[u8]) -> Option<String> {
    // Most runs are words or ids. Their first bytes are no text.
    if !begins_text(&first_bytes(run.first_chunk()?)) || !begins_text(&bytes_of(run.get(..MIN_ENCODED)?)?) {
        return None;
    }
    // One character alone at the end of a group is no byte.
    let run = if run.len() % 4 == 1 { run.get(..run.len() - 1)? } else { run };
    let bytes = bytes_of(run)?;
    // Text in UTF-16 has a zero after each ASCII character.
    let text = String::from_utf8_lossy(&bytes);
    Some(text.replace('\0', ""))
}

/// Whether a text can begin with these bytes. The last character may be incomplete.
fn begins_text(bytes: &[u8]) -> bool {
    std::str::from_utf8(bytes).map_or_else(|error| error.error_len().is_none(), |_| true)
}

/// The bytes of a group of base64, in either alphabet.
fn first_bytes(group: &[u8; 4]) -> [u8; 3] {
    let bits = group.iter().fold(0, |bits, byte| {
        let value = match byte {
            b'A'..=b'Z' => byte - b'A',
            b'a'..=b'z' => byte - b'a' + 26,
            b'0'..=b'9' => byte - b'0' + 52,
            b'+' | b'-' => 62,
            _ => 63,
        };
        bits << 6 | u32::from(value)
    });
    let [_, first, second, third] = bits.to_be_bytes();
    [first, second, third]
}

fn bytes_of(run: &[u8]) -> Option<Vec<u8>> {
    STANDARD_LENIENT.decode(run).or_else(|_| URL_SAFE_LENIENT.decode(run)).ok()
}

/// The hexadecimal forms of a secret.
pub(super) fn in_hex(secret: &str) -> [String; 2] {
    let mut digits = vec![0; secret.len() * 2];
    // The length fits, and the digits are ASCII.
    let _ = hex::encode_to_slice(secret, &mut digits);
    let lower = String::from_utf8(digits).unwrap_or_default();
    let upper = lower.to_ascii_uppercase();
    [lower, upper]
}

/// The password in the address `scheme://user:password@host`.
pub(super) fn password_of_address(text: &str) -> Option<Cow<'_, str>> {
    let (_, rest) = text.split_once("://")?;
    let authority = rest.split(|c: char| c.is_whitespace() || "/?#\"'".contains(c)).next()?;
    let (user, _) = authority.rsplit_once('@')?;
    let (_, password) = user.split_once(':')?;
    Some(unescaped(password).map_or(Cow::Borrowed(password), Cow::Owned))
}

#[cfg(test)]
mod tests {
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;

    use super::*;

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
            assert_eq!(unescaped(text).unwrap().replace('\\', ""), "p@s\"s/w0rd", "{text}");
        }
        assert_eq!(unescaped(r"\ud83d\ude00 %C3%A9").as_deref(), Some("😀 é"));
        assert_eq!(unescaped("100 % & more"), None);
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
        let texts = |text: &str| from_base64(text).collect::<Vec<_>>();
        assert_eq!(texts("Basic c3ZjOnBAc3MvdzByZCs5"), ["svc:p@ss/w0rd+9"]);
        assert_eq!(texts("a=c3ZjOnBAc3MvdzByZCs5, b=c3ZjOnBAc3MvdzByZA=="), ["svc:p@ss/w0rd+9", "svc:p@ss/w0rd"]);
        assert_eq!(texts("aAB1AG4AdABlAHIAMgA="), ["hunter2"]);
    }

    #[test]
    fn the_password_of_an_address_is_found() {
        assert_eq!(password_of_address("postgres://svc:a%40b@db/orders").as_deref(), Some("a@b"));
        assert_eq!(password_of_address("see https://example.com/a@b:c"), None);
    }

    #[test]
    fn the_encoded_forms_are_those_of_the_libraries() {
        let mut rng = fastrand::Rng::with_seed(1);
        for _ in 0..2000 {
            let secret: String = (0..rng.usize(..12)).map(|_| rng.char('\0'..'\u{100}')).collect();
            assert_eq!(in_hex(&secret), [hex::encode(&secret), hex::encode_upper(&secret)]);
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
