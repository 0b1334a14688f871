//! The references to outputs that Terragrunt only passes on to inputs. The runner can put in their values later.

use plangate_hcl::{Body, Expression};

/// A plain `dependency.NAME.outputs.a.b[0]`.
#[derive(Debug, Clone)]
pub(super) struct Reference {
    /// The byte of its file at which it begins.
    pub(super) offset: usize,
    pub(super) input: String,
    pub(super) dependency: String,
    /// The name of the output, and the keys behind it.
    pub(super) path: Vec<String>,
    /// Whether it is in a list or an object.
    pub(super) is_nested: bool,
    pub(super) is_in_template: bool,
}

pub(super) const DEPENDENCY: &str = "dependency";

/// Those of a file with this content.
pub(super) fn references(body: &Body, content: &[u8]) -> Vec<Reference> {
    let mut found = Vec::new();
    body.value("inputs").into_iter().for_each(|inputs| in_inputs(inputs, &mut found));
    // Others begin with a parenthesis.
    found.retain(|one| content.get(one.offset..).is_some_and(|rest| rest.starts_with(DEPENDENCY.as_bytes())));
    found
}

fn in_inputs(inputs: &Expression, found: &mut Vec<Reference>) {
    match inputs {
        Expression::Object(fields) => {
            let named = fields.iter().filter_map(|(key, value)| Some((key.as_str()?, value)));
            named.for_each(|(input, value)| in_value(value, input, (false, false), found));
        }
        Expression::Call(call) if call.name == "merge" && !call.expands => {
            call.arguments.iter().for_each(|argument| in_inputs(argument, found));
        }
        _ => {}
    }
}

fn in_value(value: &Expression, input: &str, (is_nested, is_in_template): (bool, bool), found: &mut Vec<Reference>) {
    let mut each = |parts: Vec<&Expression>, place| parts.iter().for_each(|part| in_value(part, input, place, found));
    match value {
        Expression::Object(fields) => each(fields.iter().map(|(_, field)| field).collect(), (true, false)),
        Expression::Array(_) => each(value.parts(), (true, false)),
        // `"${a}"` is `a`, whatever its type is.
        Expression::Template(parts) => each(value.parts(), (is_nested, is_in_template || parts.len() > 1)),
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
                let (input, dependency, path) = (input.to_owned(), dependency.clone(), path.to_vec());
                found.push(Reference { offset: *offset, input, dependency, path, is_nested, is_in_template });
            }
        }
        _ => {}
    }
}
