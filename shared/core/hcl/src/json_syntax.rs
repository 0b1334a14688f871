//! Converts HCL's JSON syntax to the tree of the native syntax. Provider-defined blocks become objects, because only
//! the provider's schema distinguishes the two.

use std::collections::{BTreeMap, VecDeque};

use crate::json::JsonNode;
use crate::parser::{parse, parse_template};
use crate::syntax::{Attribute, Block, Body, Expression, Operator};

/// Converts a `.tf.json` file. `bytes` is the source of `json`, and supplies the line numbers.
pub fn json_to_body(json: &JsonNode, bytes: &[u8]) -> Body {
    LineIndex::new(bytes).convert_body("", json)
}

/// Converts a value whose strings are literals instead of templates, as in a `.tfvars.json` file.
pub fn json_to_constant(json: &JsonNode) -> Expression {
    convert_expression(json, &mut |text| Expression::String(text.to_owned()))
}

fn convert_expression(json: &JsonNode, string: &mut dyn FnMut(&str) -> Expression) -> Expression {
    match json {
        JsonNode::String(text) => string(text),
        JsonNode::Array(items) => {
            Expression::Array(items.iter().map(|item| convert_expression(item, string)).collect())
        }
        // serde_json hands over a long number as an object.
        JsonNode::Object(fields) if !fields.iter().any(|(key, _)| key.starts_with("$serde_json::")) => {
            Expression::Object(
                fields.iter().map(|(key, field)| (string(key), convert_expression(field, string))).collect(),
            )
        }
        JsonNode::Bool(flag) => Expression::Bool(*flag),
        JsonNode::Null => Expression::Null,
        JsonNode::Object(_) | JsonNode::Number(_) => Expression::Operation(Operator::Other, Vec::new()),
    }
}

/// Returns the number of labels, if `kind` is a block type inside `parent`.
fn label_count(parent: &str, kind: &str) -> Option<usize> {
    match (parent, kind) {
        ("" | "check", "resource" | "data" | "ephemeral" | "action") => Some(2),
        ("", "module" | "provider" | "variable" | "output" | "check")
        | ("terraform", "backend")
        | ("resource" | "removed", "provisioner") => Some(1),
        ("", _) | ("terraform", "required_providers" | "cloud") => Some(0),
        _ => None,
    }
}

/// The line numbers of each string's occurrences, consumed in source order.
struct LineIndex(BTreeMap<String, VecDeque<usize>>);

impl LineIndex {
    fn new(bytes: &[u8]) -> Self {
        let mut lines: BTreeMap<String, VecDeque<usize>> = BTreeMap::new();
        for (number, mut rest) in (1..).zip(bytes.split(|byte| *byte == b'\n')) {
            while let Some(start) = rest.iter().position(|byte| *byte == b'"').and_then(|at| rest.get(at..)) {
                let mut strings = serde_json::Deserializer::from_slice(start).into_iter();
                let Some(Ok(text)) = strings.next() else { break };
                lines.entry(text).or_default().push_back(number);
                rest = start.get(strings.byte_offset()..).unwrap_or_default();
            }
        }
        Self(lines)
    }

    fn take_line(&mut self, text: &str) -> usize {
        self.0.get_mut(text).and_then(VecDeque::pop_front).unwrap_or(1)
    }

    fn convert_body(&mut self, parent: &str, json: &JsonNode) -> Body {
        let mut body = Body::default();
        for (key, value) in json.members().into_iter().filter(|(key, _)| *key != "//") {
            let line = self.take_line(key);
            if let Some(count) = label_count(parent, key) {
                let header =
                    Block { kind: key.to_owned(), labels: Vec::new(), body: Body::default(), line, span: 0..0 };
                self.convert_blocks(&header, count, value, &mut body.blocks);
                continue;
            }

            let value = convert_expression(value, &mut |text| {
                let line = self.take_line(text);
                let parsed = match (parent, key) {
                    ("variable", "default" | "description") => None,
                    ("variable", "type") => {
                        parse(format!("type = ({text})").as_bytes()).ok().and_then(|body| body.value("type").cloned())
                    }
                    _ => parse_template(text.as_bytes(), line).ok(),
                };
                parsed.unwrap_or_else(|| Expression::String(text.to_owned()))
            });
            body.attributes.push(Attribute { key: key.to_owned(), value, line, end_line: line, span: 0..0 });
        }

        body
    }

    fn convert_blocks(&mut self, header: &Block, labels: usize, json: &JsonNode, blocks: &mut Vec<Block>) {
        if header.labels.len() == labels {
            let bodies = json.objects().into_iter().map(|body| self.convert_body(&header.kind, body));
            blocks.extend(bodies.map(|body| Block { body, ..header.clone() }));
            return;
        }

        for (label, inner) in json.members() {
            let mut header = Block { line: self.take_line(label), ..header.clone() };
            header.labels.push(label.to_owned());
            self.convert_blocks(&header, labels, inner, blocks);
        }
    }
}
