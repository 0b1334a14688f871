//! YAML as people write it: a text with the lines of its values, and values as a text.
//!
//! The writer is not that of `serde-saphyr`, which leaves bidirectional overrides and invisible characters unescaped, so
//! that a diff could look other than it is. It also writes the exact numbers of `serde_json` as objects.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use plangate_base::display::{inert, is_escaped};
use plangate_records::settings::published_schema::field_pointer;
use serde::de::{Deserialize, DeserializeOwned, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Number, Value};
pub use serde_saphyr::Spanned;
use serde_saphyr::budget::BudgetBreach;
use serde_saphyr::granit_parser::{Event, Parser, ScalarStyle};
use serde_saphyr::{MessageFormatter as _, UserMessageFormatter};

/// More than a control plane can have, of all kinds together.
const MOST_DOCUMENTS: usize = 100_000;

/// A value as it is written in a text.
#[derive(Debug, Clone, Default)]
pub struct Written {
    /// The value.
    pub value: Value,
    /// The line of each value or of its name, by its JSON pointer.
    pub lines: BTreeMap<String, u64>,
    /// The exact text of each number and truth value, by its JSON pointer. It is empty for a key without a value.
    pub texts: BTreeMap<String, String>,
}

/// An error with its line, if that is known.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct YamlError {
    /// The line.
    pub line: Option<u64>,
    /// What is wrong.
    pub problem: String,
}

impl YamlError {
    /// An error in this line.
    pub fn new(line: Option<u64>, problem: impl Into<String>) -> Self {
        Self { line, problem: problem.into() }
    }
}

impl fmt::Display for YamlError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "line {line}: {}", self.problem),
            None => f.write_str(&self.problem),
        }
    }
}

/// The text of a file.
///
/// # Errors
/// It is not in UTF-8.
pub fn utf8(bytes: Vec<u8>) -> Result<String, YamlError> {
    // UTF-16 without a byte order mark can be valid UTF-8, with a zero beside each letter.
    if bytes.contains(&0) {
        return Err(YamlError::new(None, "the file is not UTF-8 text: save it as UTF-8"));
    }
    String::from_utf8(bytes).map_err(|error| {
        let valid = error.as_bytes().iter().take(error.utf8_error().valid_up_to());
        let line = 1 + valid.filter(|byte| **byte == b'\n').count() as u64;
        YamlError::new(Some(line), "the file is not valid UTF-8: save it as UTF-8")
    })
}

/// Reads the documents of a text in YAML or JSON. Empty documents are left out.
///
/// # Errors
/// The text is not valid.
pub fn read(text: &str) -> Result<Vec<Written>, YamlError> {
    let nodes: Vec<Option<Spanned<Node>>> =
        serde_saphyr::from_multiple_with_options(text, options(text)).map_err(|error| explained(text, &error))?;
    nodes.into_iter().flatten().map(|node| written(text, node)).collect()
}

/// Reads the only document of a text into a type. An empty text gives the default.
pub fn read_as<T: DeserializeOwned + Default>(text: &str) -> Result<T, YamlError> {
    check_spaces(text)?;
    let value = serde_saphyr::from_str_with_options(text, options(text));
    value.map(Option::unwrap_or_default).map_err(|error| explained(text, &error))
}

/// A country `no` and an account that begins with 0 are texts.
fn options(text: &str) -> serde_saphyr::Options {
    // The limits for nodes and bytes stop aliases that multiply. A large file can have as many values as people write into one.
    let nodes = (text.len() / 6).max(250_000);
    let budget = serde_saphyr::budget! {
        enforce_alias_anchor_ratio: false, max_documents: MOST_DOCUMENTS, max_nodes: nodes, max_events: 4 * nodes
    };
    serde_saphyr::options! { budget: budget, strict_booleans: true, leading_zero_numbers_as_strings: true }
}

/// Refuses a no-break space where YAML needs a space: before the line, or behind the colon of its key. Inside of texts, the character is
/// allowed.
pub fn check_spaces(text: &str) -> Result<(), YamlError> {
    let is_misplaced = |line: &str| {
        let content = line.trim_start_matches([' ', '-']);
        let value = content.split_once(':').map_or("", |(_, value)| value);
        !content.starts_with('#') && (content.starts_with('\u{a0}') || value.starts_with('\u{a0}'))
    };
    if !text.lines().any(is_misplaced) {
        return Ok(());
    }

    let mut block_lines = BTreeSet::new();
    for (event, span) in Parser::new_from_str(text).map_while(Result::ok) {
        if let Event::Scalar { style: ScalarStyle::Literal { .. } | ScalarStyle::Folded { .. }, .. } = event {
            let ends_with_file = span.end.byte_offset() == Some(text.len());
            block_lines.extend(span.start.line()..span.end.line() + usize::from(ends_with_file));
        }
    }
    match (1..).zip(text.lines()).find(|(number, line)| is_misplaced(line) && !block_lines.contains(number)) {
        Some((number, _)) => {
            let problem = "this line has a no-break space, probably from copied text; YAML does not read it as a space, so \
                 replace it with one";
            Err(YamlError::new(Some(number as u64), problem))
        }
        None => Ok(()),
    }
}

/// The error in plain words, without the text around it, which the message has again.
fn explained(text: &str, error: &serde_saphyr::Error) -> YamlError {
    let line = error.location().map(|location| location.line());
    let problem = match error.original_error() {
        serde_saphyr::Error::DuplicateMappingKey { key: Some(key), .. } => {
            let written = line.and_then(|line| text.lines().nth(line.saturating_sub(1) as usize)).unwrap_or_default();
            let begins_document = ["kind", "id"].contains(&key.as_str()) && written.starts_with(key);
            let next = if begins_document { "; separate documents with `---`" } else { "" };
            format!("the key `{}` appears twice{next}", inert(key))
        }
        serde_saphyr::Error::MultipleDocuments { .. } => {
            "a second YAML document starts here, but only one is allowed; remove the `---`".to_owned()
        }
        serde_saphyr::Error::UnknownAnchor { .. } => {
            "YAML reads a leading `*` as an alias; put the pattern in quotes".to_owned()
        }
        // Such as the digest `4512e789`.
        serde_saphyr::Error::NonFiniteFloat { value, .. } => {
            format!("YAML reads this value as an invalid number; write `{}` in quotes", inert(value))
        }
        serde_saphyr::Error::Budget { breach: BudgetBreach::Documents { .. }, .. } => {
            format!("more than {MOST_DOCUMENTS} documents: split the file")
        }
        serde_saphyr::Error::Budget { breach: BudgetBreach::Depth { .. }, .. } => {
            "the values are nested too deeply".to_owned()
        }
        serde_saphyr::Error::Budget { .. } => "too many values: split the file".to_owned(),
        // The default messages have advice for programmers.
        error => inert(UserMessageFormatter.format_message(error).trim()),
    };
    YamlError::new(line, problem)
}

/// A value with the places of all values in it.
#[derive(Debug)]
enum Node {
    Scalar(Value),
    List(Vec<Spanned<Node>>),
    Fields(Vec<(Spanned<String>, Spanned<Node>)>),
}

impl<'de> Deserialize<'de> for Node {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl<'de> Visitor<'de> for Reader {
            type Value = Node;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a value")
            }

            fn visit_unit<E>(self) -> Result<Node, E> {
                Ok(Node::Scalar(Value::Null))
            }

            fn visit_bool<E>(self, value: bool) -> Result<Node, E> {
                Ok(Node::Scalar(value.into()))
            }

            fn visit_i64<E>(self, value: i64) -> Result<Node, E> {
                Ok(Node::Scalar(value.into()))
            }

            fn visit_u64<E>(self, value: u64) -> Result<Node, E> {
                Ok(Node::Scalar(value.into()))
            }

            fn visit_i128<E: serde::de::Error>(self, value: i128) -> Result<Node, E> {
                number(&value.to_string())
            }

            fn visit_u128<E: serde::de::Error>(self, value: u128) -> Result<Node, E> {
                number(&value.to_string())
            }

            fn visit_f64<E: serde::de::Error>(self, value: f64) -> Result<Node, E> {
                number(&value.to_string())
            }

            fn visit_str<E>(self, value: &str) -> Result<Node, E> {
                Ok(Node::Scalar(value.into()))
            }

            fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Node, A::Error> {
                let mut found = Vec::new();
                while let Some(item) = items.next_element()? {
                    found.push(item);
                }
                Ok(Node::List(found))
            }

            fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Node, A::Error> {
                let mut found = Vec::new();
                while let Some(field) = fields.next_entry()? {
                    found.push(field);
                }
                Ok(Node::Fields(found))
            }
        }

        deserializer.deserialize_any(Reader)
    }
}

fn number<E: serde::de::Error>(text: &str) -> Result<Node, E> {
    let number: Number = text.parse().map_err(|_| E::custom("this number cannot be represented in JSON"))?;
    Ok(Node::Scalar(Value::Number(number)))
}

/// The text of a single value, as it is written.
fn exact<'t>(text: &'t str, node: &Spanned<Node>) -> Option<&'t str> {
    let span = node.defined.span();
    let (from, bytes) = (span.byte_offset()? as usize, span.byte_len()? as usize);
    text.get(from..from + bytes).map(str::trim)
}

fn written(text: &str, node: Spanned<Node>) -> Result<Written, YamlError> {
    let mut written = Written::default();
    written.value = written.take(text, node, "")?;
    Ok(written)
}

impl Written {
    /// Refuses a number that is not written as it was read, such as `1.10`, `+49` or `0x1F`. `value_at` gives the value at a JSON pointer,
    /// if its form matters.
    ///
    /// # Errors
    /// The number, with the advice to quote it.
    pub fn require_exact_numbers<'v>(&self, value_at: impl Fn(&str) -> Option<&'v Value>) -> Result<(), YamlError> {
        for (pointer, text) in &self.texts {
            if value_at(pointer).and_then(Value::as_number).is_some_and(|number| number.as_str() != text) {
                let problem = format!(
                    "write `{}` in quotes, because YAML would read it as a number and change its form",
                    inert(text)
                );
                return Err(YamlError::new(self.lines.get(pointer).copied(), problem));
            }
        }
        Ok(())
    }

    /// The value of a node. Notes its line and its exact text.
    fn take(&mut self, text: &str, node: Spanned<Node>, pointer: &str) -> Result<Value, YamlError> {
        let (line, written) = (node.referenced.line(), exact(text, &node));
        self.lines.insert(pointer.to_owned(), line);
        Ok(match node.value {
            Node::Scalar(value) => {
                if let (Value::Number(_) | Value::Bool(_), Some(exact)) = (&value, written) {
                    self.texts.insert(pointer.to_owned(), exact.to_owned());
                }
                value
            }
            Node::List(items) => {
                let items = (0..).zip(items).map(|(index, item)| self.take(text, item, &format!("{pointer}/{index}")));
                Value::Array(items.collect::<Result<_, _>>()?)
            }
            Node::Fields(fields) => {
                let mut found = Map::new();
                for (name, value) in fields {
                    let place = field_pointer(pointer, &name.value);
                    let is_null = ["null", "Null", "NULL", "~"].contains(&exact(text, &value).unwrap_or_default());
                    let value = self.take(text, value, &place)?;
                    if value.is_null() && !is_null {
                        self.texts.insert(place.clone(), String::new());
                    }
                    found.insert(name.value, value);
                    // A list or an object begins below its name.
                    self.lines.insert(place, name.referenced.line());
                }
                Value::Object(found)
            }
        })
    }
}

/// A value as YAML, which [`read`] reads as the same value. Long texts keep their lines.
pub fn to_text(value: &Value) -> String {
    let mut text = String::new();
    write(&mut text, value, 0);
    text
}

/// Writes a value. Lists and objects that are not empty begin on a line of their own.
fn write(out: &mut String, value: &Value, depth: usize) {
    let indent = "  ".repeat(depth);
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            for (name, value) in fields {
                *out += &format!("{indent}{}:", scalar(name));
                write_after(out, value, depth);
            }
        }
        Value::Array(items) if !items.is_empty() => {
            for item in items {
                *out += &format!("{indent}-");
                match item {
                    // The first field of an object is on the line of the hyphen.
                    Value::Object(fields) if !fields.is_empty() => {
                        let mut inner = String::new();
                        write(&mut inner, item, depth + 1);
                        *out += &format!(" {}", inner.trim_start_matches(' '));
                    }
                    item => write_after(out, item, depth),
                }
            }
        }
        Value::String(text) => *out += &format!("{indent}{}\n", scalar(text)),
        value => *out += &format!("{indent}{value}\n"),
    }
}

/// Writes a value after a colon or a hyphen.
fn write_after(out: &mut String, value: &Value, depth: usize) {
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            out.push('\n');
            write(out, value, depth + 1);
        }
        Value::Array(items) if !items.is_empty() => {
            out.push('\n');
            write(out, value, depth + 1);
        }
        Value::String(text) if is_block(text) => {
            let chomping = if text.ends_with('\n') { "" } else { "-" };
            *out += &format!(" |{chomping}\n");
            for line in text.lines() {
                let indent = if line.is_empty() { String::new() } else { "  ".repeat(depth + 1) };
                *out += &format!("{indent}{line}\n");
            }
        }
        value => {
            out.push(' ');
            write(out, value, 0);
        }
    }
}

/// Whether a text can be written line by line and stays the same.
fn is_block(text: &str) -> bool {
    let has_lines = text.trim_end_matches('\n').contains('\n') && !text.ends_with("\n\n");
    let is_plain = |line: &str| line.trim_end() == line && line.chars().all(|c| c == '\t' || !is_escaped(c));
    has_lines && !text.starts_with([' ', '\t', '\n']) && !text.contains('\r') && text.split('\n').all(is_plain)
}

/// A text on one line, in quotes if it could be read as something else.
fn scalar(text: &str) -> String {
    let is_word = text.starts_with(|first: char| first.is_ascii_alphabetic() || first == '/')
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "_-./:@+ ".contains(c))
        && !text.contains(": ")
        && !text.ends_with([':', ' ']);
    // Words that YAML 1.1 or 1.2 reads as something else than a text.
    let is_special = ["true", "false", "null", "yes", "no", "on", "off", "y", "n"]
        .iter()
        .any(|word| text.eq_ignore_ascii_case(word));
    // With two dots, a version such as 1.11.6 is no number.
    let is_version = text.split('.').count() > 2
        && text.split('.').all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit()));
    if is_word && !is_special || is_version { text.to_owned() } else { quoted(text) }
}

/// A text in double quotes, with the escapes of JSON, which YAML has too.
fn quoted(text: &str) -> String {
    let mut quoted = String::from("\"");
    for c in text.chars() {
        match c {
            '"' => quoted += "\\\"",
            '\\' => quoted += "\\\\",
            '\n' => quoted += "\\n",
            '\t' => quoted += "\\t",
            c if !is_escaped(c) => quoted.push(c),
            c if u32::from(c) > 0xffff => quoted += &format!("\\U{:08x}", u32::from(c)),
            c => quoted += &format!("\\u{:04x}", u32::from(c)),
        }
    }
    quoted.push('"');
    quoted
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn one(text: &str) -> Written {
        let mut documents = read(text).unwrap_or_else(|error| panic!("{error}: {text}"));
        assert_eq!(documents.len(), 1, "{text}");
        documents.remove(0)
    }

    #[test]
    fn values_have_their_lines_and_numbers_their_exact_texts() {
        let written = one("a: 1\nb:\n  - c: 1.10\n    d/e: no\n  - 0x10\nlong: 123456789012345678901234567890\n");
        assert_eq!(written.value["b"], json!([{ "c": 1.1, "d/e": "no" }, 16]));
        assert_eq!(written.lines["/b/0/d~1e"], 4);
        assert_eq!(written.texts["/b/0/c"], "1.10");
        assert_eq!(written.value["long"].to_string(), "123456789012345678901234567890");
    }

    #[test]
    fn documents_are_separated_and_empty_ones_are_left_out() {
        let found = read("# first\n---\na: 1\n---\n---\nb: 2\n...\n").unwrap();
        assert_eq!(
            found.iter().map(|written| written.value.clone()).collect::<Vec<_>>(),
            [json!({ "a": 1 }), json!({ "b": 2 })]
        );
        assert_eq!(found[1].lines["/b"], 6);
    }

    #[test]
    fn errors_have_a_line() {
        for (text, line, part) in [
            ("a: 1\nb: 2\na: 3\n", 3, "the key `a` appears twice"),
            ("id: a\nspec:\n  id: b\n  id: c\n", 4, "the key `id` appears twice"),
            ("kind: a\nid: b\nkind: a\nid: c\n", 3, "the key `kind` appears twice; separate documents with `---`"),
            ("a: 1\nb: 4512e789\n", 2, "write `4512e789` in quotes"),
            (&"1\n---\n".repeat(100_001), 200_000, "more than 100000 documents: split the file"),
            ("a: 1\nb: [2\n", 2, "unclosed bracket '['"),
            ("a:\n- *_bucket\n", 2, "put the pattern in quotes"),
            ("a: &x [*x]\n", 1, ""),
        ] {
            let error = read(text).unwrap_err();
            assert!(error.problem.to_lowercase().ends_with(part), "{text}: {error}");
            assert_eq!(error.line, Some(line), "{text}: {error}");
        }
    }

    #[test]
    fn only_spaces_between_words_of_yaml_have_to_be_spaces() {
        for (text, line) in [
            ("a:~1\n", Some(1)),
            ("a:\n~~b: 1\n", Some(2)),
            ("a:\n  -~b\n", Some(2)),
            ("a: |\n  ~b:~c\n\n  d:~e\nf:~g\n", Some(5)),
            ("- a: >- # why\n    b:~c\n  d:~e\n", Some(3)),
            ("- |\n b:~c\n- d:~e\n", Some(3)),
            ("a: |\n  b:~c", None),
            ("a: |\nb:~c", Some(2)),
            ("a: |\n  b\n~~c: 1\n", Some(3)),
            ("a: \"Achtung:~nur nachts\"\nb: c:~d\n# e:~f\n", None),
        ] {
            assert_eq!(check_spaces(&text.replace('~', "\u{a0}")).err().and_then(|error| error.line), line, "{text}");
        }
    }

    #[test]
    fn every_value_survives_writing_and_reading() {
        let texts = [
            "",
            "a",
            "a b",
            "no",
            "NULL",
            "~",
            "1",
            "1.10",
            "1.11.6",
            "1..2",
            "0x1",
            "-",
            "- a",
            "a: b",
            "a:",
            "a #b",
            "#a",
            "*",
            "&a",
            "!a",
            "|",
            "> a",
            "'a'",
            "\"a\"",
            "\\",
            " a",
            "a ",
            "a\nb",
            "a\nb\n",
            "a\n\nb",
            "a\n",
            "\na\nb",
            "a\n\n",
            "  a\nb",
            "a\n  b\n",
            "a \nb",
            "a\r\nb",
            "a\tb\nc",
            "ä\n🚀",
            "\u{202e}a\nb",
            "\u{7}",
            "\u{e0001}",
            "\u{85}",
            "\u{2028}",
            "{}",
            "[a]",
            "a, b",
            "?",
            "%a",
            "@a",
            "`a",
            "2026-11-30",
            "2026-11-30T05:00:00Z",
            "---",
            "...",
            "---\na",
            "<<",
            "=",
            "package main\n\ndeny contains \"a\" if {\n\ttrue\n}\n",
        ];
        let mut values: Vec<Value> = texts.iter().map(|text| json!(text)).collect();
        values.extend([json!(null), json!(true), json!(0), json!(-7), json!(1.5), json!({}), json!([])]);
        let all = Value::Array(values.clone());
        let mut fields = Map::new();
        for (text, value) in texts.iter().zip(values.iter().cycle()) {
            fields.insert((*text).to_owned(), value.clone());
        }
        let fields = Value::Object(fields);
        let nested =
            json!({ "a": [all, fields], "b": [[[1], []], { "c": { "d": [{ "e": "x\ny" }] } }], "f": { "g": {} } });
        for value in values.into_iter().chain([all.clone(), fields.clone(), nested]) {
            let text = to_text(&value);
            if !value.is_null() {
                assert_eq!(one(&text).value, value, "{text}");
            }
            assert!(!text.contains('\u{202e}'));
        }
    }

    #[test]
    fn written_documents_are_easy_to_read() {
        let value = json!({ "name": "payments", "rules": "package main\n\ndeny contains 1\n", "secrets": [{ "variable": "p", "parameter": "/plangate/p" }], "version": "1.11" });
        let text = "name: payments\nrules: |\n  package main\n\n  deny contains 1\nsecrets:\n  - parameter: /plangate/p\n    variable: p\nversion: \"1.11\"\n";
        assert_eq!(to_text(&value), text);
    }
}
