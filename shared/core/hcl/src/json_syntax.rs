//! Converts HCL's JSON syntax to the tree of the native syntax, so that no reader of a tree needs to know its syntax.
//!
//! Only a provider's schema tells its nested blocks from objects, so they become arguments. What can be either, and would mean more as a
//! block, becomes both: a reader that looks for uses of a value then finds too many, and one that needs certainty finds a conflict.

use crate::json::{JsonMember, JsonNode, JsonValue};
use crate::parser::{ParseResult, SyntaxError, parse_expression, parse_template};
use crate::syntax::{Attribute, Block, Body, Expression};

/// Stands for the type of a block whose content only a provider defines.
const PROVIDER_DEFINED: &str = "content";
/// Stands for the type of a block that has nothing but arguments.
const PLAIN: &str = "locals";

/// Parses a `.tf.json` file.
pub(crate) fn json_to_body(bytes: &[u8]) -> ParseResult<Body> {
    convert_body(None, &JsonNode::parse(bytes)?)
}

/// Parses a file of arguments whose strings are literals instead of templates, such as a `.tfvars.json` file.
pub fn parse_json_constants(bytes: &[u8]) -> ParseResult<Body> {
    let file = JsonNode::parse(bytes)?;
    let JsonValue::Object(members) = &file.value else {
        return Err(SyntaxError { line: file.line, expected: "a JSON object" });
    };
    let attributes = members.iter().filter(|member| member.key != "//");
    let attributes = attributes.map(|member| convert_attribute(member, Strings::Literal));
    Ok(Body { attributes: attributes.collect::<ParseResult<_>>()?, blocks: Vec::new() })
}

fn takes_dynamic_blocks(parent: &str) -> bool {
    matches!(parent, "resource" | "data" | "ephemeral" | "provider" | "provisioner" | PROVIDER_DEFINED)
}

/// Returns the number of labels, if the language defines the block type `kind` inside `parent`, or at the top of a file.
fn label_count(parent: Option<&str>, kind: &str) -> Option<usize> {
    let Some(parent) = parent else {
        return Some(match kind {
            "resource" | "data" | "ephemeral" | "action" => 2,
            "module" | "provider" | "variable" | "output" | "check" => 1,
            _ => 0,
        });
    };
    match (parent, kind) {
        ("check", "data") | ("encryption", "key_provider" | "method") => Some(2),
        ("terraform", "backend" | "provider_meta" | "state_store") | ("resource" | "removed", "provisioner") => Some(1),
        (_, "dynamic") if takes_dynamic_blocks(parent) => Some(1),
        ("terraform", "required_providers" | "cloud" | "encryption")
        | ("encryption", "plan" | "state")
        | ("backend" | "cloud", "workspaces")
        | ("resource" | "data" | "ephemeral" | "module" | "removed", "lifecycle")
        | ("resource" | "data" | "ephemeral" | "module" | "provider" | "provisioner", "_")
        | ("resource" | "removed" | "provisioner", "connection")
        | ("lifecycle" | "output", "precondition" | "postcondition")
        | ("variable", "validation")
        | ("check", "assert")
        | ("action", "config")
        | ("dynamic", "content")
        | ("provider", "assume_role" | "assume_role_with_web_identity") => Some(0),
        _ => None,
    }
}

/// What the strings in an argument are.
#[derive(Clone, Copy)]
enum Strings {
    Literal,
    Template,
    /// One engine reads a template, and the other a literal.
    TemplateOrLiteral,
    /// A keyword, a type or an address, in the native syntax.
    Expression,
}

fn strings_of(parent: Option<&str>, name: &str) -> Strings {
    match (parent.unwrap_or_default(), name) {
        ("resource" | "data" | "ephemeral" | "action" | "import", "provider")
        | ("resource" | "data" | "ephemeral" | "module" | "output", "depends_on")
        | ("module", "providers")
        | ("lifecycle", "ignore_changes" | "replace_triggered_by")
        | ("moved" | "removed" | "import", "from" | "to")
        | ("provisioner", "when" | "on_failure")
        | ("dynamic", "iterator")
        | ("variable", "type") => Strings::Expression,
        ("variable", _) | ("output", "description" | "deprecated") => Strings::Literal,
        ("backend" | "cloud" | "provider_meta" | "state_store", _) => Strings::TemplateOrLiteral,
        _ => Strings::Template,
    }
}

fn convert_body(parent: Option<&str>, node: &JsonNode) -> ParseResult<Body> {
    let mut body = Body::default();
    for member in node.members().into_iter().filter(|member| member.key != "//") {
        let JsonMember { key, line, node } = member;
        let header = || Block { kind: key.clone(), labels: Vec::new(), body: Body::default(), line: *line, span: 0..0 };

        let mut is_only_blocks = false;
        if let Some(labels) = label_count(parent, key) {
            let kind = match (parent, key.as_str()) {
                (Some("module"), "_") => PLAIN,
                (_, "_" | "config") => PROVIDER_DEFINED,
                (_, kind) => kind,
            };
            is_only_blocks = add_blocks(&header(), kind, labels, node, &mut body.blocks)?;
        } else if parent.is_some_and(takes_dynamic_blocks) && has_dynamic_block(node) {
            add_blocks(&header(), PROVIDER_DEFINED, 0, node, &mut body.blocks)?;
        }

        if !is_only_blocks {
            body.attributes.push(convert_attribute(member, strings_of(parent, key))?);
        }
    }
    Ok(body)
}

/// Adds the blocks in `node`, whose bodies are those of a `kind`. Returns whether they are certain to be blocks.
fn add_blocks(
    header: &Block,
    kind: &str,
    labels: usize,
    node: &JsonNode,
    blocks: &mut Vec<Block>,
) -> ParseResult<bool> {
    let bodies = match &node.value {
        JsonValue::Null => return Ok(true),
        JsonValue::Bool(_) | JsonValue::Number(_) | JsonValue::String(_) => return Ok(false),
        JsonValue::Array(items) => items.as_slice(),
        JsonValue::Object(_) => std::slice::from_ref(node),
    };
    // A template can only be an argument, or a key in one.
    let has_computed_key = node.members().iter().any(|member| member.key.contains("${") || member.key.contains("%{"));
    let mut is_certain = !has_computed_key && !bodies.iter().any(|body| matches!(body.value, JsonValue::String(_)));

    if header.labels.len() < labels {
        for JsonMember { key, line, node } in node.members() {
            let mut header = Block { line: *line, ..header.clone() };
            header.labels.push(key.clone());
            is_certain &= add_blocks(&header, kind, labels, node, blocks)?;
        }
        return Ok(is_certain);
    }

    // The roles of `awscc` are objects.
    let kind = if kind == "provider" && header.label() == Some("awscc") { PROVIDER_DEFINED } else { kind };
    for body in bodies {
        let body = convert_body(Some(kind), body)?;
        // A provider can have an argument with the name `dynamic`.
        is_certain &= kind != "dynamic" || body.value("for_each").is_some();
        blocks.push(Block { body, ..header.clone() });
    }
    Ok(is_certain)
}

fn has_dynamic_block(node: &JsonNode) -> bool {
    let is_dynamic = |member: &JsonMember| member.key == "dynamic" && !member.node.members().is_empty();
    node.members().into_iter().any(|member| is_dynamic(member) || has_dynamic_block(&member.node))
}

fn convert_attribute(JsonMember { key, line, node }: &JsonMember, strings: Strings) -> ParseResult<Attribute> {
    let value = convert_expression(node, strings)?;
    Ok(Attribute { key: key.clone(), value, line: *line, end_line: node.end_line, span: node.span.clone() })
}

fn convert_expression(node: &JsonNode, strings: Strings) -> ParseResult<Expression> {
    Ok(match &node.value {
        JsonValue::Null => Expression::Null,
        JsonValue::Bool(flag) => Expression::Bool(*flag),
        JsonValue::Number(digits) => Expression::Number(digits.clone()),
        JsonValue::String(text) => convert_string(text, node.line, strings)?,
        JsonValue::Array(items) => {
            Expression::Array(items.iter().map(|item| convert_expression(item, strings)).collect::<ParseResult<_>>()?)
        }
        JsonValue::Object(members) => {
            let mut fields = Vec::new();
            for JsonMember { key, line, node } in members {
                // In a provider's block, this is a comment.
                let is_comment = key == "//" && matches!(strings, Strings::Template);
                let value = convert_expression(node, if is_comment { Strings::TemplateOrLiteral } else { strings })?;
                fields.push((convert_string(key, *line, strings)?, value));
            }
            Expression::Object(fields)
        }
    })
}

fn convert_string(text: &str, line: usize, strings: Strings) -> ParseResult<Expression> {
    let literal = || Expression::String(text.to_owned());
    let template = || match parse_template(text.as_bytes(), line)? {
        // `"${a}"` is how this syntax writes `a`.
        Expression::Template(mut parts) if parts.len() == 1 => Ok(parts.remove(0)),
        template => Ok(template),
    };
    match strings {
        Strings::Literal => Ok(literal()),
        Strings::Template => template(),
        Strings::TemplateOrLiteral => Ok(template().unwrap_or_else(|_| literal())),
        Strings::Expression => parse_expression(text, line).or_else(|_| template()),
    }
}

#[cfg(test)]
mod tests;
