//! Reads YAML in a string, such as Helm values or a manifest, into the same values as JSON.

use std::borrow::Cow;
use std::collections::{HashMap, HashSet};

use granit_parser::{Event, Parser, ScalarStyle};

use crate::json::{MAX_DEPTH, key_order};
use crate::value::Value;

/// Anchors and aliases can copy this many times the length of the text, so that time and memory grow no faster than it.
const MAX_COPY_FACTOR: usize = 32;
const MAX_COPIED_BYTES: usize = 16 * 1024 * 1024;
/// What a value counts besides its text.
const NODE_BYTES: usize = 16;
/// Unquoted, these are no strings in YAML 1.1, which Helm and Kubernetes read.
const KEYWORDS: [&str; 11] = ["~", "null", "true", "false", "yes", "no", "on", "off", "y", "n", ".nan"];

/// The content of a text, up to its first syntax error.
pub struct Yaml<'t> {
    /// The documents that are sequences or mappings. An unquoted scalar that is no string, such as `null` or `yes`, is a number with
    /// these characters, except `true` and `false`. An alias beyond the limits is null, and a repeated key keeps all its values.
    pub documents: Vec<Value<'t>>,
    /// Whether they have all of the text except its layout and comments.
    pub is_complete: bool,
}

/// Returns the documents of a text that is entirely YAML, with at least one sequence or mapping.
pub fn parse(text: &str) -> Option<Vec<Value<'_>>> {
    let Yaml { documents, is_complete } = read(text);
    (is_complete && !documents.is_empty()).then_some(documents)
}

/// Reads as much of a text as is YAML.
pub fn read(text: &str) -> Yaml<'_> {
    let mut builder = Builder {
        yaml: Yaml { documents: Vec::new(), is_complete: true },
        open: Vec::new(),
        anchors: HashMap::new(),
        bytes_left: text.len().saturating_mul(MAX_COPY_FACTOR).min(MAX_COPIED_BYTES),
    };

    for event in Parser::new_from_str(text) {
        match event {
            Ok((event, span)) if builder.open.len() < MAX_DEPTH => {
                builder.take(event, span.start.line() < span.end.line())
            }
            _ => {
                builder.yaml.is_complete = false;
                break;
            }
        }
    }
    while !builder.open.is_empty() {
        builder.close();
    }
    builder.yaml
}

#[derive(Clone)]
struct Node<'t> {
    value: Value<'t>,
    bytes: usize,
    depth: usize,
}

/// A sequence or a mapping that has not ended. A mapping's items are its keys and values in turn.
struct Container<'t> {
    is_mapping: bool,
    anchor_id: usize,
    items: Vec<Node<'t>>,
}

struct Builder<'t> {
    yaml: Yaml<'t>,
    open: Vec<Container<'t>>,
    anchors: HashMap<usize, Node<'t>>,
    bytes_left: usize,
}

impl<'t> Builder<'t> {
    fn take(&mut self, event: Event<'t>, spans_lines: bool) {
        self.yaml.is_complete &= event.tag().is_none();
        let is_mapping = matches!(event, Event::MappingStart { .. });
        match event {
            Event::Scalar { value, style, anchor_id, .. } => {
                let is_plain = matches!(style, ScalarStyle::Plain { .. });
                // Most such texts are scripts or prose, whose line breaks matter.
                self.yaml.is_complete &= !(is_plain && spans_lines);
                let bytes = NODE_BYTES + value.len();
                let is_key = self.open.last().is_some_and(|open| open.is_mapping && open.items.len() % 2 == 0);
                let value = match plain_scalar(value.clone()) {
                    plain if is_plain => plain,
                    // Such a key means something else without its quotes.
                    plain if is_key && plain.text().is_none_or(|key| key == "<<") => {
                        Value::String(format!("\"{value}\"").into())
                    }
                    _ => Value::String(value),
                };
                self.add(Node { value, bytes, depth: 0 }, anchor_id);
            }
            Event::SequenceStart { anchor_id, .. } | Event::MappingStart { anchor_id, .. } => {
                self.open.push(Container { is_mapping, anchor_id, items: Vec::new() });
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => self.close(),
            Event::Alias { anchor_id, .. } => self.add_alias(anchor_id),
            Event::UnresolvedAlias { .. } => self.add_alias(0),
            _ => {}
        }
    }

    fn add_alias(&mut self, anchor_id: usize) {
        let fits = |node: &&Node<'_>| node.bytes <= self.bytes_left && node.depth + self.open.len() <= MAX_DEPTH;
        let copy = self.anchors.get(&anchor_id).filter(fits).cloned();
        self.yaml.is_complete &= copy.is_some();

        let copy = copy.unwrap_or(Node { value: Value::Null, bytes: 0, depth: 0 });
        self.bytes_left -= copy.bytes;
        self.add(copy, 0);
    }

    fn add(&mut self, node: Node<'t>, anchor_id: usize) {
        if anchor_id != 0 && node.bytes <= self.bytes_left {
            self.bytes_left -= node.bytes;
            if !node.value.texts().any(may_have_aliases) {
                self.anchors.insert(anchor_id, node.clone());
            }
        }

        match (self.open.last_mut(), node.value) {
            (Some(container), value) => container.items.push(Node { value, ..node }),
            (None, document @ (Value::Array(_) | Value::Object(_))) => self.yaml.documents.push(document),
            (None, scalar) => self.yaml.is_complete &= matches!(scalar, Value::Number("null" | "~")),
        }
    }

    fn close(&mut self) {
        let Some(Container { is_mapping, anchor_id, items }) = self.open.pop() else { return };
        let bytes = NODE_BYTES + items.iter().map(|item| item.bytes).sum::<usize>();
        let depth = 1 + items.iter().map(|item| item.depth).max().unwrap_or_default();

        let items = items.into_iter().map(|item| item.value);
        let value = if is_mapping { self.mapping(items) } else { Value::Array(items.collect()) };
        self.add(Node { value, bytes, depth }, anchor_id);
    }

    fn mapping(&mut self, mut items: impl Iterator<Item = Value<'t>>) -> Value<'t> {
        let (mut fields, mut merged) = (Vec::new(), Vec::new());
        while let Some((key, value)) = items.next().zip(items.next()) {
            let has_mappings = !value.is_empty() && value.as_list().iter().all(|one| !one.fields().is_empty());
            match key {
                Value::String(key) if key == "<<" && has_mappings => {
                    merged.extend(value.as_list().iter().flat_map(Value::fields).cloned());
                }
                Value::String(key) => fields.push((key, value)),
                Value::Number(key) => fields.push((key.into(), value)),
                Value::Bool(key) => fields.push((key.to_string().into(), value)),
                _ => {
                    self.yaml.is_complete = false;
                    fields.push(("".into(), value));
                }
            }
        }

        let mut keys: HashSet<Cow<'t, str>> = fields.iter().map(|(key, _)| key.clone()).collect();
        self.yaml.is_complete &= keys.len() == fields.len();
        fields.extend(merged.into_iter().filter(|(key, _)| keys.insert(key.clone())));
        fields.sort_by(|(one, _), (other, _)| key_order(one, other));
        Value::Object(fields.into())
    }
}

/// Such a string is read as a document again. Copies of it would multiply the limit at each level.
fn may_have_aliases(text: &str) -> bool {
    (text.contains('\n') || text.trim_start().starts_with(['{', '['])) && text.contains(['*', '\\'])
}

fn plain_scalar(text: Cow<'_, str>) -> Value<'_> {
    let is_number = |text: &str| {
        let digits = text.trim_start_matches(['+', '-', '.']);
        let has_base = ["0x", "0o", "0b"].iter().any(|base| digits.starts_with(base));
        let is_time = digits.bytes().all(|byte| byte.is_ascii_digit() || b":-_".contains(&byte));
        has_base || text.parse::<f64>().is_ok() || is_time && digits.starts_with(|first: char| first.is_ascii_digit())
    };

    match text {
        _ if text.is_empty() || text == "~" => Value::Number("null"),
        _ if text == "true" || text == "false" => Value::Bool(text == "true"),
        Cow::Borrowed(word) if is_number(word) || KEYWORDS.iter().any(|one| one.eq_ignore_ascii_case(word)) => {
            Value::Number(word)
        }
        text => Value::String(text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn json(text: &str) -> Option<String> {
        parse(text).map(|documents| Value::Array(documents.into()).to_json())
    }

    #[test]
    fn scalars_keep_the_difference_between_quoted_and_plain() {
        let text = "a: [true, 'true', 1.10, \"1.10\", yes, 'yes', 5Gi, 0x1F, null]\nb:\n";
        assert_eq!(json(text).unwrap(), r#"[{"a":[true,"true",1.10,"1.10",yes,"yes","5Gi",0x1F,null],"b":null}]"#);
    }

    #[test]
    fn keys_keep_that_difference_too() {
        assert_ne!(json("1: a\n"), json("'1': a\n"));
        assert_ne!(json("<<: {a: 1}\n"), json("'<<': {a: 1}\n"));
        assert_eq!(json("a: 1\n"), json("'a': 1\n"));
    }

    #[test]
    fn aliases_merges_and_several_documents_are_read() {
        let text = "\u{feff}base: &b {x: 1, z: 2}\r\nown:\r\n  <<: *b\r\n  x: 3\r\n---\r\n- a\r\n---\r\n";
        assert_eq!(json(text).unwrap(), r#"[{"base":{"x":1,"z":2},"own":{"x":3,"z":2}},["a"]]"#);
    }

    #[test]
    fn a_text_is_refused_if_its_values_would_leave_something_out() {
        let nested = "[".repeat(MAX_DEPTH + 1) + &"]".repeat(MAX_DEPTH + 1);
        let copied_document = "a: &a |\n  b: &b 1\n  c: *b\nd: *a\n";
        for text in [
            "a: 1\na: 2\n",
            "a: !Ref b\n",
            "a: one\n  two\n",
            "? [a]\n: b\n",
            "a: 1\n---\nword\n",
            "a: [\n",
            "a: *b\n",
            "word\n",
            "",
            &nested,
            copied_document,
        ] {
            assert_eq!(json(text), None, "{text}");
        }
    }

    #[test]
    fn aliases_cannot_multiply_a_text() {
        let mut text = "a0: &a0 [x, x, x, x, x, x, x, x, x]\n".to_owned();
        for level in 1..40 {
            text += &format!("a{level}: &a{level} [{}]\n", vec![format!("*a{}", level - 1); 9].join(", "));
        }

        let yaml = read(&text);
        assert!(!yaml.is_complete);
        assert!(yaml.documents[0].leaves().len() < 3 * text.len());
    }
}
