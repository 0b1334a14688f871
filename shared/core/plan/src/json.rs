//! A strict JSON reader for untrusted, large documents.
//!
//! `serde_json` does not fit, because a plan document needs five things at once:
//! - Numbers keep the digits of the source. `serde_json` represents such a number by an object with a magic key, and a
//!   document could contain that key.
//! - A duplicate key is an error.
//! - A section is skipped at any depth, without recursion and without holding it in memory.
//! - Strings are borrowed, not copied.
//! - An error contains the position and no part of the text, because the text may be a secret.

use std::borrow::Cow;
use std::cmp::Ordering;

use serde::Deserialize;

/// The deepest nesting of a value that is read. Skipped values have no limit.
pub const MAX_DEPTH: usize = 128;
/// The most keys of an object that are compared one by one, which for so few is faster than sorting or bisecting.
pub(crate) const FEW_KEYS: usize = 24;

/// What is wrong with a text, and where. It contains no part of the text, because the text may be a secret.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReadError {
    /// Byte offset from the start of the text.
    pub offset: usize,
    /// What is wrong there.
    pub problem: &'static str,
    /// The path to the error, made of keys that the format defines and of positions. Empty at the top level.
    pub path: String,
}

impl ReadError {
    #[cold]
    #[inline(never)]
    fn new(offset: usize, problem: &'static str) -> Box<Self> {
        Box::new(Self { offset, problem, path: String::new() })
    }

    /// Adds the field `name` to the front of the path.
    pub fn within(mut self: Box<Self>, name: &str) -> Box<Self> {
        let separator = if self.path.is_empty() || self.path.starts_with('[') { "" } else { "." };
        self.path = format!("{name}{separator}{}", self.path);
        self
    }

    /// Adds the element at `position` to the front of the path.
    pub fn at_position(self: Box<Self>, position: usize) -> Box<Self> {
        self.within(&format!("[{position}]"))
    }
}

/// The result of one read operation. The error is boxed, so that most results fit into registers.
pub type ReadResult<T> = Result<T, Box<ReadError>>;

/// The order of keys, by their bytes. Most differ in the first one, which saves a call of `memcmp`.
#[inline]
pub fn key_order(one: &str, other: &str) -> Ordering {
    one.as_bytes().first().cmp(&other.as_bytes().first()).then_with(|| one.cmp(other))
}

/// Whether two keys are equal. It may change the order.
fn has_duplicate(keys: &mut [Cow<'_, str>]) -> bool {
    if keys.is_sorted_by(|one, next| key_order(one, next).is_lt()) {
        return false;
    }
    if keys.len() <= FEW_KEYS {
        return keys.iter().enumerate().any(|(at, key)| keys.iter().take(at).any(|earlier| earlier == key));
    }
    // The stable sort is faster here: it merges runs that are sorted already.
    keys.sort_by(|one, other| key_order(one, other));
    !keys.is_sorted_by(|one, next| one != next)
}

/// The number of bytes before the first quote, backslash or control character, which a JSON string cannot contain unescaped.
#[inline(always)]
pub fn plain_length(text: &[u8]) -> usize {
    const ONES: u64 = u64::MAX / 0xff;
    let mut rest = text;
    // Test eight bytes at a time: a byte sets its high bit in `found` if it is a backslash, a quote or below 0x20. With one
    // bit flipped, a quote becomes 0x20, so one comparison finds the last two. Only the lowest of these bits is exact.
    while let Some((eight, after)) = rest.split_first_chunk::<8>() {
        let word = u64::from_le_bytes(*eight);
        let slash = word ^ (ONES * u64::from(b'\\'));
        let low = word ^ (ONES * 0x02);
        let found = (slash.wrapping_sub(ONES) & !slash) | (low.wrapping_sub(ONES * 0x21) & !low);
        let found = found & (ONES * 0x80);
        if found != 0 {
            return text.len() - rest.len() + (found.trailing_zeros() / 8) as usize;
        }
        rest = after;
    }
    let special = rest.iter().position(|byte| *byte < 0x20 || *byte == b'"' || *byte == b'\\');
    text.len() - rest.len() + special.unwrap_or(rest.len())
}

/// Reads one JSON text from left to right. Its small steps are inlined, so that the position stays in a register.
pub struct Reader<'a> {
    text: &'a str,
    at: usize,
    /// The keys of all objects that are open, those of the innermost object last. They find duplicate keys.
    keys: Vec<Cow<'a, str>>,
    /// Whether the text was read before, so that no object in it has a duplicate key.
    is_checked: bool,
}

/// The kind of a JSON value, which its first byte determines.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum JsonKind {
    Null,
    Bool,
    Number,
    String,
    Array,
    Object,
}

impl<'a> Reader<'a> {
    /// A reader at the start of `bytes`, which must be UTF-8 without a byte order mark.
    pub fn new(bytes: &'a [u8]) -> ReadResult<Self> {
        match simdutf8::compat::from_utf8(bytes) {
            Ok(text) if text.starts_with('\u{feff}') => Err(ReadError::new(0, "a byte order mark")),
            Ok(text) => Ok(Self::of(text)),
            Err(error) => Err(ReadError::new(error.valid_up_to(), "not UTF-8")),
        }
    }

    /// A reader at the start of `text`.
    pub const fn of(text: &'a str) -> Self {
        Self { text, at: 0, keys: Vec::new(), is_checked: false }
    }

    /// A reader at the start of a value that another reader accepted.
    pub const fn of_checked(text: &'a str) -> Self {
        Self { text, at: 0, keys: Vec::new(), is_checked: true }
    }

    /// The source text that `read` consumes, without the white space before it.
    pub fn source_of(&mut self, read: impl FnOnce(&mut Self) -> ReadResult<()>) -> ReadResult<&'a str> {
        self.with_source(read).map(|((), source)| source)
    }

    /// Returns the result of `read` together with the source text that it consumes.
    pub fn with_source<T>(&mut self, read: impl FnOnce(&mut Self) -> ReadResult<T>) -> ReadResult<(T, &'a str)> {
        self.skip_whitespace();
        let from = self.at;
        Ok((read(self)?, self.slice(from, self.at)?))
    }

    /// Skips a value, and lets `read` look at it on the way. An error of `read` only ends the looking, and a duplicate key is none.
    pub fn skip_with(&mut self, read: impl FnOnce(&mut Self) -> ReadResult<()>) -> ReadResult<()> {
        let mut ahead = Self { at: self.at, ..Self::of_checked(self.text) };
        read(&mut ahead).map(|()| self.at = ahead.at).or_else(|_| self.skip())
    }

    /// Skips the next value if its text is `known`, which is that of a value that was read before. Only containers count, because
    /// a number can go on.
    pub fn skip_repeated(&mut self, known: &str) -> bool {
        let is_repeated = matches!(self.peek_token(), Some(b'{' | b'['))
            && !known.is_empty()
            && self.rest().starts_with(known.as_bytes());
        if is_repeated {
            self.at += known.len();
        }
        is_repeated
    }

    /// Reads a value of a type with a fixed shape. `problem` is the error for any other value.
    pub fn typed<T: Deserialize<'a>>(&mut self, problem: &'static str) -> ReadResult<T> {
        let text = self.source_of(Self::skip)?;
        serde_json::from_str(text).map_err(|_| self.error(problem))
    }

    /// The byte offset of the current position.
    pub const fn offset(&self) -> usize {
        self.at
    }

    /// An error at the current position.
    #[inline(always)]
    pub fn error(&self, problem: &'static str) -> Box<ReadError> {
        ReadError::new(self.at, problem)
    }

    /// Checks that only white space is left.
    pub fn end(&mut self) -> ReadResult<()> {
        self.skip_whitespace();
        if self.at == self.text.len() { Ok(()) } else { Err(self.error("unexpected text after the JSON value")) }
    }

    #[inline(always)]
    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    #[inline(always)]
    fn rest(&self) -> &'a [u8] {
        self.text.as_bytes().get(self.at..).unwrap_or_default()
    }

    #[inline(always)]
    fn slice(&self, from: usize, to: usize) -> ReadResult<&'a str> {
        self.text.get(from..to).ok_or_else(|| ReadError::new(from, "an invalid character"))
    }

    #[inline(always)]
    fn skip_whitespace(&mut self) {
        self.peek_token();
    }

    /// Skips white space and returns the byte after it.
    #[inline(always)]
    fn peek_token(&mut self) -> Option<u8> {
        loop {
            match self.peek() {
                Some(byte) if byte > b' ' => return Some(byte),
                Some(b' ' | b'\n' | b'\r' | b'\t') => self.at += 1,
                other => return other,
            }
        }
    }

    #[inline(always)]
    fn eat(&mut self, byte: u8) -> bool {
        let found = self.peek() == Some(byte);
        if found {
            self.at += 1;
        }
        found
    }

    /// The kind of the next value. White space before it is skipped.
    #[inline(always)]
    pub fn kind(&mut self) -> ReadResult<JsonKind> {
        match self.peek_token() {
            Some(b'n') => Ok(JsonKind::Null),
            Some(b't' | b'f') => Ok(JsonKind::Bool),
            Some(b'-' | b'0'..=b'9') => Ok(JsonKind::Number),
            Some(b'"') => Ok(JsonKind::String),
            Some(b'[') => Ok(JsonKind::Array),
            Some(b'{') => Ok(JsonKind::Object),
            Some(_) => Err(self.error("not a JSON value")),
            None => Err(self.error("unexpected end of input")),
        }
    }

    #[inline(always)]
    fn literal(&mut self, literal: &str) -> ReadResult<()> {
        if self.rest().starts_with(literal.as_bytes()) {
            self.at += literal.len();
            Ok(())
        } else {
            Err(self.error("not a JSON value"))
        }
    }

    /// Reads `null`.
    #[inline(always)]
    pub fn null(&mut self) -> ReadResult<()> {
        self.skip_whitespace();
        self.literal("null")
    }

    /// Reads `true` or `false`.
    #[inline(always)]
    pub fn bool(&mut self) -> ReadResult<bool> {
        self.skip_whitespace();
        match self.peek() {
            Some(b't') => self.literal("true").map(|()| true),
            Some(b'f') => self.literal("false").map(|()| false),
            _ => Err(self.error("not true or false")),
        }
    }

    /// Reads a number and returns its digits as they are in the source.
    #[inline(always)]
    pub fn number(&mut self) -> ReadResult<&'a str> {
        self.skip_whitespace();
        let from = self.at;
        self.eat(b'-');
        if !self.eat(b'0') {
            self.digits()?;
        }
        if self.eat(b'.') {
            self.digits()?;
        }
        if self.eat(b'e') || self.eat(b'E') {
            let _signed = self.eat(b'+') || self.eat(b'-');
            self.digits()?;
        }
        self.slice(from, self.at)
    }

    #[inline(always)]
    fn digits(&mut self) -> ReadResult<()> {
        let from = self.at;
        while let Some(b'0'..=b'9') = self.peek() {
            self.at += 1;
        }
        if self.at > from { Ok(()) } else { Err(self.error("a digit is missing")) }
    }

    /// Moves to the next quote, backslash or control character of a string and returns it.
    #[inline(always)]
    fn next_special(&mut self) -> Option<u8> {
        self.at += plain_length(self.rest());
        self.peek()
    }

    #[cold]
    fn error_in_string(&self) -> Box<ReadError> {
        self.error(if self.peek().is_some() { "a control character in a string" } else { "an unterminated string" })
    }

    /// Reads a string. A string without escapes is borrowed.
    #[inline(always)]
    pub fn string(&mut self) -> ReadResult<Cow<'a, str>> {
        if self.peek_token() != Some(b'"') {
            return Err(self.error("not a string"));
        }
        self.at += 1;
        let from = self.at;
        if self.next_special() == Some(b'"') {
            let text = self.slice(from, self.at)?;
            self.at += 1;
            return Ok(Cow::Borrowed(text));
        }
        self.string_with_escapes(from).map(Cow::Owned)
    }

    /// Reads the rest of a string that began at `from`. The current position is that of the first special byte.
    #[inline(never)]
    fn string_with_escapes(&mut self, mut from: usize) -> ReadResult<String> {
        let mut unescaped = String::with_capacity(Self::end_of_string(self.text, self.at)? - from);
        loop {
            let special = self.next_special();
            unescaped.push_str(self.slice(from, self.at)?);
            match special {
                Some(b'"') => {
                    self.at += 1;
                    return Ok(unescaped);
                }
                Some(b'\\') => {
                    self.at += 1;
                    unescaped.push(self.escape()?);
                    from = self.at;
                }
                _ => return Err(self.error_in_string()),
            }
        }
    }

    #[inline(always)]
    fn escape(&mut self) -> ReadResult<char> {
        let byte = self.peek().ok_or_else(|| self.error("an unterminated string"))?;
        let plain = match byte {
            b'"' | b'\\' | b'/' => char::from(byte),
            b'b' => '\u{8}',
            b'f' => '\u{c}',
            b'n' => '\n',
            b'r' => '\r',
            b't' => '\t',
            b'u' => {
                self.at += 1;
                return self.unicode();
            }
            _ => return Err(self.error("an unknown escape sequence")),
        };
        self.at += 1;
        Ok(plain)
    }

    fn unicode(&mut self) -> ReadResult<char> {
        let start = self.at;
        let lone = || ReadError::new(start, "half of a surrogate pair");
        let high = self.hex4()?;
        if !(0xd800..0xe000).contains(&high) {
            return char::from_u32(high).ok_or_else(lone);
        }
        if high >= 0xdc00 || !(self.eat(b'\\') && self.eat(b'u')) {
            return Err(lone());
        }
        let low = self.hex4()?;
        if !(0xdc00..0xe000).contains(&low) {
            return Err(lone());
        }
        char::from_u32(0x1_0000 + ((high - 0xd800) << 10) + (low - 0xdc00)).ok_or_else(lone)
    }

    fn hex4(&mut self) -> ReadResult<u32> {
        let digits = self.rest().first_chunk::<4>().ok_or_else(|| self.error("an unterminated string"))?;
        let mut code = 0;
        for digit in digits {
            let value = char::from(*digit).to_digit(16).ok_or_else(|| self.error("an unknown escape sequence"))?;
            code = code * 16 + value;
        }
        self.at += 4;
        Ok(code)
    }

    #[inline(always)]
    fn skip_string(&mut self) -> ReadResult<()> {
        self.at += 1;
        if self.next_special() == Some(b'"') {
            self.at += 1;
            return Ok(());
        }
        Self::end_of_string(self.text, self.at).map(|end| self.at = end)
    }

    /// The position behind the string that goes on at `at`.
    #[inline(never)]
    fn end_of_string(text: &'a str, at: usize) -> ReadResult<usize> {
        let mut reader = Self { at, ..Self::of(text) };
        loop {
            match reader.next_special() {
                Some(b'"') => return Ok(reader.at + 1),
                Some(b'\\') => {
                    reader.at += 1;
                    reader.escape()?;
                }
                _ => return Err(reader.error_in_string()),
            }
        }
    }

    /// Skips a scalar of the given kind.
    #[inline(always)]
    pub fn skip_scalar(&mut self, kind: JsonKind) -> ReadResult<()> {
        match kind {
            JsonKind::String => self.skip_string(),
            JsonKind::Number => self.number().map(drop),
            JsonKind::Bool => self.bool().map(drop),
            _ => self.null(),
        }
    }

    /// Skips one value of any depth. It must be valid JSON, and nothing of it is kept.
    pub fn skip(&mut self) -> ReadResult<()> {
        // The containers around the current position, a bit each behind a leading 1: set for an object, the innermost last.
        // Full words go to `outer`, so that usual values need no allocation.
        let (mut open, mut outer) = (1_u64, Vec::new());
        let enter = |open: u64, outer: &mut Vec<u64>, is_object: bool| {
            let inner = if open >> 63 == 1 {
                outer.push(open);
                1
            } else {
                open
            };
            inner << 1 | u64::from(is_object)
        };
        loop {
            match self.peek_token() {
                Some(b'"') => self.skip_string()?,
                Some(b'[') => {
                    self.at += 1;
                    if self.peek_token() != Some(b']') {
                        open = enter(open, &mut outer, false);
                        continue;
                    }
                    self.at += 1;
                }
                Some(b'{') => {
                    self.at += 1;
                    if self.peek_token() != Some(b'}') {
                        open = enter(open, &mut outer, true);
                        self.skip_key()?;
                        continue;
                    }
                    self.at += 1;
                }
                _ => {
                    let scalar = self.kind()?;
                    self.skip_scalar(scalar)?;
                }
            }
            loop {
                let next = self.peek_token();
                if open == 1 {
                    let Some(full) = outer.pop() else { return Ok(()) };
                    open = full;
                }
                let is_object = open & 1 == 1;
                match next {
                    Some(b',') => {
                        self.at += 1;
                        if is_object {
                            self.skip_key()?;
                        }
                        break;
                    }
                    Some(b'}') if is_object => self.at += 1,
                    Some(b']') if !is_object => self.at += 1,
                    _ => return Err(self.error("a comma or a closing bracket is missing")),
                }
                open >>= 1;
            }
        }
    }

    #[inline(always)]
    fn skip_key(&mut self) -> ReadResult<()> {
        if self.peek_token() != Some(b'"') {
            return Err(self.error("a key is missing"));
        }
        self.skip_string()?;
        self.colon()
    }

    #[inline(always)]
    fn colon(&mut self) -> ReadResult<()> {
        if self.peek_token() != Some(b':') {
            return Err(self.error("a colon is missing"));
        }
        self.at += 1;
        Ok(())
    }

    /// Reads an object. `read_field` is called with each key and must read or skip the value. A duplicate key is an
    /// error, even if the value is skipped.
    pub fn object<F>(&mut self, mut read_field: F) -> ReadResult<()>
    where
        F: FnMut(&mut Self, Cow<'a, str>) -> ReadResult<()>,
    {
        self.skip_whitespace();
        let start = self.at;
        if !self.eat(b'{') {
            return Err(self.error("not an object"));
        }
        let first = self.keys.len();
        self.skip_whitespace();
        if !self.eat(b'}') {
            loop {
                if self.peek_token() != Some(b'"') {
                    return Err(self.error("a key is missing"));
                }
                let key = self.string()?;
                self.colon()?;
                if !self.is_checked {
                    self.keys.push(key.clone());
                }
                read_field(self, key)?;
                match self.peek_token() {
                    Some(b',') => self.at += 1,
                    Some(b'}') => {
                        self.at += 1;
                        break;
                    }
                    _ => return Err(self.error("a comma or a closing bracket is missing")),
                }
            }
        }
        if self.keys.len() == first {
            return Ok(());
        }
        let is_twice = has_duplicate(self.keys.get_mut(first..).unwrap_or_default());
        self.keys.truncate(first);
        if is_twice { Err(ReadError::new(start, "a duplicate key in an object")) } else { Ok(()) }
    }

    /// Reads a list. `read_element` is called with each position and must read or skip the element.
    pub fn array<F>(&mut self, mut read_element: F) -> ReadResult<()>
    where
        F: FnMut(&mut Self, usize) -> ReadResult<()>,
    {
        self.skip_whitespace();
        if !self.eat(b'[') {
            return Err(self.error("not a list"));
        }
        self.skip_whitespace();
        if self.eat(b']') {
            return Ok(());
        }
        for position in 0.. {
            read_element(self, position).map_err(|error| error.at_position(position))?;
            self.skip_whitespace();
            if self.eat(b']') {
                break;
            }
            if !self.eat(b',') {
                return Err(self.error("a comma or a closing bracket is missing"));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
