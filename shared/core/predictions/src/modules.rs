//! What is certain about the definitions in each module.

use std::collections::BTreeMap;
use std::sync::Arc;

use plangate_hcl::{Body, Definition, Expression, ModuleConfig};
use plangate_plan::address::steps_of_address;
use plangate_plan::path;

/// The modules by their keys: the names of the calls that lead to them, joined by points.
pub type Modules = BTreeMap<String, Arc<ModuleConfig>>;

/// The calls that lead to a module instance, each with its instance key as an address has it, or an empty text.
pub(crate) type Calls = Vec<(String, String)>;

/// The only block that sets the argument `name` or has blocks of this type. What an override changes has no proof.
pub(crate) fn body_with<'d>(definition: &'d Definition, name: &str) -> Option<&'d Body> {
    let mut found = Vec::new();
    for body in definition.blocks().map(|block| &block.body) {
        let mut blocks = body.blocks.iter();
        if blocks.any(|block| block.kind == name || (block.kind == "dynamic" && block.label() == Some(name))) {
            found.push(body);
        }
        found.extend(body.attributes.iter().filter(|attribute| attribute.key == name).map(|_| body));
    }
    match found.as_slice() {
        [only] if !is_opaque(definition) => Some(only),
        _ => None,
    }
}

/// The block `_` has further arguments.
fn is_opaque(definition: &Definition) -> bool {
    definition.nested("_").next().is_some()
}

/// Returns the argument `name`, or `Some(None)` if no block sets it. `None` means that this is not certain.
pub(crate) fn sole_argument<'d>(definition: &'d Definition, name: &'d str) -> Option<Option<&'d Expression>> {
    let mut values = definition.values(name);
    let first = values.next();
    (!is_opaque(definition) && values.next().is_none()).then_some(first)
}

/// Whether a variable or an output may be sensitive or ephemeral.
pub(crate) fn is_secret(definition: &Definition) -> bool {
    definition.values("sensitive").chain(definition.values("ephemeral")).any(|flag| *flag != Expression::Bool(false))
}

/// Whether a module call may have no instance. OpenTofu has `enabled` in `lifecycle`.
pub(crate) fn is_optional(call: &Definition) -> bool {
    call.is_repeated() || call.nested("lifecycle").next().is_some()
}

/// Whether `ignore_changes` of a resource may cover the argument `name`.
pub(crate) fn may_ignore_changes(resource: &Definition, name: &str) -> bool {
    let mut lists = resource.nested("lifecycle").filter_map(|block| block.body.value("ignore_changes"));
    let may_cover = |entry: &Expression| {
        let address = entry.address();
        ["", "*", name].contains(&path::top(&address).trim())
    };
    lists.any(|list| list.as_array().is_none_or(|entries| entries.iter().any(may_cover)))
}

/// Splits the address of an instance into its module instance, the name of its block, and its key.
pub(crate) fn split_address(address: &str) -> Option<(Calls, String, &str)> {
    let steps = steps_of_address(address);
    let mut rest = steps.as_slice();
    let mut calls = Vec::new();
    while let [("module", ""), (call, key), after @ ..] = rest {
        calls.push(((*call).to_owned(), (*key).to_owned()));
        rest = after;
    }
    Some((calls, Vec::from_iter(rest.iter().map(|(name, _)| *name)).join("."), rest.last()?.1))
}

/// The names and literal keys with which a reference begins: `a`, `b` and `0` of `a.b[0][var.c]`.
pub(crate) fn names_of(expression: &Expression) -> Option<Vec<&str>> {
    let (root, keys) = match expression {
        Expression::Variable(root) => (root, &[][..]),
        Expression::Traversal(start, keys, _) => match &**start {
            Expression::Variable(root) => (root, keys.as_slice()),
            _ => return None,
        },
        _ => return None,
    };
    let literals = keys.iter().map_while(|key| match key {
        Some(Expression::String(text) | Expression::Number(text)) => Some(text.as_str()),
        _ => None,
    });
    Some([root.as_str()].into_iter().chain(literals).collect())
}
