//! The `dynamic` blocks of resources. In a plan document, one with an unknown `for_each` looks like no block at all. The document
//! has no `lifecycle` either.

use plangate_hcl::{Body, Expression};

/// Those of a file, each as `TYPE.NAME.BLOCK`. A name too many only asks a person. What `ignore_changes` names is
/// `TYPE.NAME.lifecycle.ARGUMENT`.
pub(super) fn of(file: &Body) -> Vec<String> {
    let mut found = Vec::new();
    for resource in file.blocks.iter().filter(|block| block.kind == "resource") {
        // The block `_` has arguments of the resource itself.
        let escaped =
            resource.body.blocks.iter().filter(|block| block.kind == "_").flat_map(|block| &block.body.blocks);
        let dynamic = resource.body.blocks.iter().chain(escaped.clone()).filter(|block| block.kind == "dynamic");
        let mut names: Vec<&str> = dynamic.filter_map(|block| block.label()).collect();
        // A block with a dynamic one inside counts too.
        let outer = resource
            .body
            .blocks
            .iter()
            .chain(escaped)
            .filter(|block| !["_", "dynamic"].contains(&block.kind.as_str()) && has_dynamic(&block.body));
        names.extend(outer.map(|block| block.kind.as_str()));
        found.extend(names.iter().map(|name| format!("{}.{name}", resource.labels.join("."))));

        let lists = resource.body.blocks_of("lifecycle").filter_map(|block| block.body.value("ignore_changes"));
        let ignored = lists.flat_map(|list| list.as_array().unwrap_or(std::slice::from_ref(list)));
        // A traversal such as `ingress[0]` names only a part.
        let names = ignored.filter(|entry| matches!(entry, Expression::Variable(_) | Expression::String(_)));
        let whole = names.map(Expression::address).filter(|name| !name.contains(['.', '[']));
        found.extend(whole.map(|name| format!("{}.lifecycle.{name}", resource.labels.join("."))));
    }
    found
}

fn has_dynamic(body: &Body) -> bool {
    body.blocks.iter().any(|block| block.kind == "dynamic" || has_dynamic(&block.body))
}
