//! Finds the output references that are passed unchanged to inputs. The runner binds their values later.

use plangate_hcl::{Body, Expression};

/// A plain `dependency.NAME.outputs.a.b[0]`.
#[derive(Debug, Clone)]
pub(crate) struct OutputReference {
    /// The byte offset of the reference in its file.
    pub(crate) offset: usize,
    pub(crate) input: String,
    pub(crate) dependency: String,
    /// The name of the output, and the keys after it.
    pub(crate) path: Vec<String>,
    /// Whether the reference is inside a list or an object.
    pub(crate) is_nested: bool,
    pub(crate) is_in_template: bool,
}

pub(crate) const DEPENDENCY: &str = "dependency";

/// Collects the pass-through references in a file's `inputs`. `content` is the source of `body`.
pub(crate) fn find_output_references(body: &Body, content: &[u8]) -> Vec<OutputReference> {
    let mut references = Vec::new();
    if let Some(inputs) = body.value("inputs") {
        visit_inputs(inputs, &mut references);
    }

    // A reference that starts with a parenthesis cannot be rewritten.
    references.retain(|reference| {
        content.get(reference.offset..).is_some_and(|rest| rest.starts_with(DEPENDENCY.as_bytes()))
    });
    references
}

fn visit_inputs(inputs: &Expression, references: &mut Vec<OutputReference>) {
    match inputs {
        Expression::Object(fields) => {
            let named = fields.iter().filter_map(|(key, value)| Some((key.as_str()?, value)));
            named.for_each(|(input, value)| visit_value(value, input, (false, false), references));
        }
        Expression::Call(call) if call.name == "merge" && !call.expands => {
            call.arguments.iter().for_each(|argument| visit_inputs(argument, references));
        }
        _ => {}
    }
}

fn visit_value(
    value: &Expression,
    input: &str,
    (is_nested, is_in_template): (bool, bool),
    references: &mut Vec<OutputReference>,
) {
    let mut visit_all =
        |parts: Vec<&Expression>, place| parts.iter().for_each(|part| visit_value(part, input, place, references));
    match value {
        Expression::Object(fields) => visit_all(fields.iter().map(|(_, field)| field).collect(), (true, false)),
        Expression::Array(_) => visit_all(value.parts(), (true, false)),
        // `"${a}"` is `a`, whatever its type is.
        Expression::Template(parts) => visit_all(value.parts(), (is_nested, is_in_template || parts.len() > 1)),
        Expression::Traversal(start, keys, offset) if **start == Expression::Variable(DEPENDENCY.to_owned()) => {
            let key = |key: &Option<Expression>| match key.as_ref()? {
                Expression::String(name) => Some(name.clone()),
                Expression::Number(digits) => digits.parse::<u32>().ok().map(|index| index.to_string()),
                _ => None,
            };
            let keys: Vec<String> = keys.iter().map(key).collect::<Option<_>>().unwrap_or_default();

            if let [dependency, outputs, path @ ..] = keys.as_slice()
                && outputs == "outputs"
                && !path.is_empty()
            {
                let input = input.to_owned();
                let dependency = dependency.clone();
                let path = path.to_vec();
                references.push(OutputReference {
                    offset: *offset,
                    input,
                    dependency,
                    path,
                    is_nested,
                    is_in_template,
                });
            }
        }
        _ => {}
    }
}
