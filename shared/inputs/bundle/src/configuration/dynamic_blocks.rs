//! The `dynamic` blocks of resources. In a plan document, one with an unknown `for_each` looks like no block at all. The document
//! has no `lifecycle` either.

use plangate_hcl::{Body, Definition, Expression, ModuleConfig};

/// Those of a module, each as `TYPE.NAME.BLOCK`. A name too many only asks a person. What `ignore_changes` names is
/// `TYPE.NAME.lifecycle.ARGUMENT`.
pub(super) fn find(config: &ModuleConfig) -> Vec<String> {
    let mut found = Vec::new();
    for resource in config.definitions_of("resource") {
        // The block `_` has arguments of the resource itself.
        for block in resource.blocks().chain(resource.nested("_")).flat_map(|block| &block.body.blocks) {
            let name = match block.kind.as_str() {
                "dynamic" => block.label(),
                kind if kind != "_" && has_dynamic(&block.body) => Some(kind),
                _ => None,
            };
            found.extend(name.map(|name| format!("{}.{name}", resource.address())));
        }
        found.extend(ignored_arguments(resource).iter().map(|name| format!("{}.lifecycle.{name}", resource.address())));
    }
    found
}

/// Returns the arguments whose changes are ignored as a whole, or `all`.
fn ignored_arguments(resource: &Definition) -> Vec<String> {
    let mut ignored: &[Expression] = &[];
    for list in resource.nested("lifecycle").filter_map(|block| block.body.value("ignore_changes")) {
        // An override replaces a list with one that is not empty, and cannot take back `all`.
        match list.as_array() {
            None => return vec![list.address()],
            Some([]) => {}
            Some(entries) => ignored = entries,
        }
    }
    // A traversal such as `ingress[0]` names only a part.
    let names = ignored.iter().filter(|entry| matches!(entry, Expression::Variable(_) | Expression::String(_)));
    names.map(Expression::address).filter(|name| !name.contains(['.', '['])).collect()
}

fn has_dynamic(body: &Body) -> bool {
    body.blocks.iter().any(|block| block.kind == "dynamic" || has_dynamic(&block.body))
}
