//! Parses JSON as the engines do: it keeps repeated keys, the digits of numbers, and the place of each value.

use std::ops::Range;

use serde::de::IgnoredAny;
use serde_json::Value;

use crate::parser::{MAX_NESTING_LEVELS, ParseResult, SyntaxError, refuse_utf16};
use crate::quoting::escape_char;

pub(crate) struct JsonNode {
    pub(crate) value: JsonValue,
    pub(crate) line: usize,
    pub(crate) end_line: usize,
    pub(crate) span: Range<usize>,
}

pub(crate) enum JsonValue {
    Null,
    Bool(bool),
    Number(String),
    String(String),
    Array(Vec<JsonNode>),
    Object(Vec<JsonMember>),
}

pub(crate) struct JsonMember {
    pub(crate) key: String,
    pub(crate) line: usize,
    pub(crate) node: JsonNode,
}

impl JsonNode {
    pub(crate) fn parse(bytes: &[u8]) -> ParseResult<Self> {
        refuse_utf16(bytes)?;
        let mut parser = JsonParser { bytes, offset: 0, line: 1 };
        // The engines accept the mark only in the native syntax.
        if bytes.starts_with("\u{feff}".as_bytes()) {
            return parser.fail("UTF-8 without a byte order mark (BOM)");
        }

        let node = parser.parse_node(0)?;
        if parser.peek().is_none() { Ok(node) } else { parser.fail("the end of the file") }
    }

    /// Returns the members of an object, or of all objects in an array. The engines treat both forms alike.
    pub(crate) fn members(&self) -> Vec<&JsonMember> {
        match &self.value {
            JsonValue::Object(members) => members.iter().collect(),
            JsonValue::Array(items) => items.iter().flat_map(Self::members).collect(),
            _ => Vec::new(),
        }
    }

    /// Writes the expression in the native syntax.
    pub(crate) fn to_native_text(&self) -> String {
        match &self.value {
            JsonValue::Null => "null".to_owned(),
            JsonValue::Bool(flag) => flag.to_string(),
            JsonValue::Number(digits) => digits.clone(),
            JsonValue::String(template) => quote_template(template),
            JsonValue::Array(items) => {
                let items: Vec<_> = items.iter().map(Self::to_native_text).collect();
                format!("[{}]", items.join(", "))
            }
            JsonValue::Object(members) => {
                let field =
                    |one: &JsonMember| format!("({}) = {}", quote_template(&one.key), one.node.to_native_text());
                let fields: Vec<_> = members.iter().map(field).collect();
                format!("{{ {} }}", fields.join(", "))
            }
        }
    }
}

struct JsonParser<'a> {
    bytes: &'a [u8],
    offset: usize,
    line: usize,
}

impl JsonParser<'_> {
    const fn fail<T>(&self, expected: &'static str) -> ParseResult<T> {
        Err(SyntaxError { line: self.line, expected })
    }

    /// Skips whitespace, and returns the next byte.
    fn peek(&mut self) -> Option<u8> {
        loop {
            match *self.bytes.get(self.offset)? {
                b'\n' => self.line += 1,
                b' ' | b'\t' | b'\r' => {}
                byte => return Some(byte),
            }
            self.offset += 1;
        }
    }

    fn eat(&mut self, byte: u8) -> bool {
        let is_next = self.peek() == Some(byte);
        self.offset += usize::from(is_next);
        is_next
    }

    fn parse_node(&mut self, depth: usize) -> ParseResult<JsonNode> {
        if depth >= MAX_NESTING_LEVELS {
            return self.fail("at most 128 levels of nesting");
        }

        self.peek();
        let (start, line) = (self.offset, self.line);
        let value = if self.eat(b'[') {
            JsonValue::Array(self.parse_list(b']', |parser| parser.parse_node(depth + 1))?)
        } else if self.eat(b'{') {
            JsonValue::Object(self.parse_list(b'}', |parser| parser.parse_member(depth + 1))?)
        } else {
            self.parse_scalar()?
        };
        Ok(JsonNode { value, line, end_line: self.line, span: start..self.offset })
    }

    fn parse_list<T>(&mut self, end: u8, parse_item: impl Fn(&mut Self) -> ParseResult<T>) -> ParseResult<Vec<T>> {
        let mut items = Vec::new();
        while !self.eat(end) {
            if !items.is_empty() && !self.eat(b',') {
                return self.fail("`,` or a closing bracket");
            }
            items.push(parse_item(self)?);
        }
        Ok(items)
    }

    fn parse_member(&mut self, depth: usize) -> ParseResult<JsonMember> {
        let JsonNode { value: JsonValue::String(key), line, .. } = self.parse_node(depth)? else {
            return self.fail("a key in double quotes");
        };
        if !self.eat(b':') {
            return self.fail("`:`");
        }
        Ok(JsonMember { key, line, node: self.parse_node(depth)? })
    }

    fn parse_scalar(&mut self) -> ParseResult<JsonValue> {
        let rest = self.bytes.get(self.offset..).unwrap_or_default();
        let mut tokens = serde_json::Deserializer::from_slice(rest).into_iter();
        let Some(Ok(IgnoredAny)) = tokens.next() else { return self.fail("a JSON value") };
        let token = rest.get(..tokens.byte_offset()).unwrap_or_default();

        let value = match serde_json::from_str(&replace_invalid_bytes(token)) {
            Ok(Value::Null) => JsonValue::Null,
            Ok(Value::Bool(flag)) => JsonValue::Bool(flag),
            Ok(Value::Number(number)) => JsonValue::Number(number.to_string()),
            Ok(Value::String(text)) => JsonValue::String(text),
            _ => return self.fail("a JSON value"),
        };
        self.offset += token.len();
        Ok(value)
    }
}

/// In a JSON string, the engines read each byte of invalid UTF-8 as U+FFFD. `from_utf8_lossy` would merge some.
fn replace_invalid_bytes(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        text += chunk.valid();
        text.extend(chunk.invalid().iter().map(|_| char::REPLACEMENT_CHARACTER));
    }
    text
}

/// A string of JSON is a template whose literal parts have no escapes.
fn quote_template(template: &str) -> String {
    // What is open: `{` for an expression or an object, and `"` for a string inside of one.
    let (mut text, mut open, mut rest) = (String::from('"'), Vec::new(), template);
    while let Some(first) = rest.chars().next() {
        let begins = |starts: [&str; 2]| starts.iter().any(|start| rest.starts_with(start));
        let mut length = first.len_utf8();
        match (open.last(), first) {
            (Some('{'), '{' | '"') => open.push(first),
            (Some('{'), '}') | (Some('"'), '"') => drop(open.pop()),
            (Some('{'), _) => {}
            _ if begins(["$${", "%%{"]) => length = 3,
            _ if begins(["${", "%{"]) => {
                open.push('{');
                length = 2;
            }
            (Some(_), '\\') => length += rest.chars().nth(1).map_or(0, char::len_utf8),
            (Some(_), _) => {}
            (None, _) => {
                text += &escape_char(first);
                length = 0;
            }
        }
        let (taken, behind) = rest.split_at(length.max(first.len_utf8()));
        text += if length == 0 { "" } else { taken };
        rest = behind;
    }
    text + "\""
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_invalid_byte_of_a_string_is_replaced() {
        let node = JsonNode::parse(b"\"x\xe2\x82y\xf6\"").unwrap();
        assert!(matches!(node.value, JsonValue::String(text) if text == "x\u{fffd}\u{fffd}y\u{fffd}"));
    }

    #[test]
    fn a_template_of_json_keeps_its_meaning() {
        for (template, expected) in [
            ("a \"b\" \\ $${c}\n", r#""a \"b\" \\ $${c}\n""#),
            (r#"${f({a = "}\"${x["y"]}"})}""#, r#""${f({a = "}\"${x["y"]}"})}\"""#),
        ] {
            assert_eq!(quote_template(template), expected);
        }
    }
}
