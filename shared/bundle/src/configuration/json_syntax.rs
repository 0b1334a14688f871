//! A file in JSON as the syntax tree that the same file in HCL would have. Blocks of providers become objects, because only their
//! schemas tell the two apart.

use std::collections::{BTreeMap, VecDeque};

use crate::configuration::json::Json;
use crate::hcl::parser::{parse, parse_template};
use crate::hcl::syntax::{Attribute, Block, Body, Expression, Operator};

/// The tree of a configuration file. `bytes` are its text.
pub(crate) fn body(json: &Json, bytes: &[u8]) -> Body {
    Lines::of(bytes).body("", json)
}

/// A value in which strings are no templates, as in a variable file.
pub(crate) fn constant(json: &Json) -> Expression {
    expression(json, &mut |text| Expression::String(text.to_owned()))
}

fn expression(json: &Json, string: &mut dyn FnMut(&str) -> Expression) -> Expression {
    match json {
        Json::Text(text) => string(text),
        Json::List(items) => Expression::Array(items.iter().map(|item| expression(item, string)).collect()),
        // serde_json hands over a long number as an object.
        Json::Object(fields) if !fields.iter().any(|(key, _)| key.starts_with("$serde_json::")) => {
            Expression::Object(fields.iter().map(|(key, field)| (string(key), expression(field, string))).collect())
        }
        Json::Bool(flag) => Expression::Bool(*flag),
        Json::Null => Expression::Null,
        Json::Object(_) | Json::Number(_) => Expression::Operation(Operator::Other, Vec::new()),
    }
}

/// The number of labels, if `kind` is a block inside of `parent`.
fn labels(parent: &str, kind: &str) -> Option<usize> {
    match (parent, kind) {
        ("" | "check", "resource" | "data" | "ephemeral" | "action") => Some(2),
        ("", "module" | "provider" | "variable" | "output" | "check")
        | ("terraform", "backend")
        | ("resource" | "removed", "provisioner") => Some(1),
        ("", _) | ("terraform", "required_providers" | "cloud") => Some(0),
        _ => None,
    }
}

/// The lines in which each string stands. They are taken in the order of the file.
struct Lines(BTreeMap<String, VecDeque<usize>>);

impl Lines {
    fn of(bytes: &[u8]) -> Self {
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

    fn take(&mut self, text: &str) -> usize {
        self.0.get_mut(text).and_then(VecDeque::pop_front).unwrap_or(1)
    }

    fn body(&mut self, parent: &str, json: &Json) -> Body {
        let mut body = Body::default();
        for (key, value) in json.members().into_iter().filter(|(key, _)| *key != "//") {
            let line = self.take(key);
            if let Some(count) = labels(parent, key) {
                let head = Block { kind: key.to_owned(), labels: Vec::new(), body: Body::default(), line, span: 0..0 };
                self.blocks(&head, count, value, &mut body.blocks);
                continue;
            }
            let value = expression(value, &mut |text| {
                let line = self.take(text);
                let parsed = match (parent, key) {
                    ("variable", "default" | "description") => None,
                    ("variable", "type") => {
                        parse(format!("type = ({text})").as_bytes()).ok().and_then(|body| body.value("type").cloned())
                    }
                    _ => parse_template(text.as_bytes(), line).ok(),
                };
                parsed.unwrap_or_else(|| Expression::String(text.to_owned()))
            });
            body.attributes.push(Attribute { key: key.to_owned(), value, line, span: 0..0 });
        }
        body
    }

    fn blocks(&mut self, head: &Block, labels: usize, json: &Json, found: &mut Vec<Block>) {
        if head.labels.len() == labels {
            let bodies = json.objects().into_iter().map(|body| self.body(&head.kind, body));
            found.extend(bodies.map(|body| Block { body, ..head.clone() }));
            return;
        }
        for (label, inner) in json.members() {
            let mut head = Block { line: self.take(label), ..head.clone() };
            head.labels.push(label.to_owned());
            self.blocks(&head, labels, inner, found);
        }
    }
}
