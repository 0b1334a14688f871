//! Finds the nested blocks of a resource in its values. Without the provider's schema, each object in a list counts as one.

use std::collections::BTreeSet;

use plangate_plan::path::{self, OwnedPathStep};
use plangate_plan::value::Value;

use crate::changes::{ResourceChange, Shown};

/// The paths of blocks, such as `rule[0]` and `rule[0].filter[1]`.
pub(super) type NestedBlocks = BTreeSet<Vec<OwnedPathStep>>;

/// Finds the blocks that a resource has after the change. Returns `None` if a path is invalid.
pub(super) fn nested_blocks(resource: &ResourceChange<'_, Value<'_>>) -> Option<NestedBlocks> {
    let mut blocks = NestedBlocks::new();
    for attribute in &resource.attributes {
        let Some(after) = &attribute.after else { continue };
        let mut steps = path::parse(&attribute.path)?;
        let argument = argument_path(&steps);
        if let Some((_, around @ [_, ..])) = argument.split_last() {
            blocks.insert(around.to_vec());
        }
        let is_in_map = steps.len() > argument.len() + 1;
        match after {
            Shown::Known(value) if !is_in_map => add_blocks(value, &mut steps, &mut blocks),
            _ => {}
        }
    }
    Some(blocks)
}

fn add_blocks(value: &Value<'_>, steps: &mut Vec<OwnedPathStep>, blocks: &mut NestedBlocks) {
    match (steps.last(), value) {
        (Some(OwnedPathStep::Key(_)), Value::Array(items)) if steps.len() % 2 == 1 => {
            for (position, item) in items.iter().enumerate() {
                steps.push(OwnedPathStep::Position(position));
                add_blocks(item, steps, blocks);
                steps.pop();
            }
        }
        (Some(OwnedPathStep::Position(_)), Value::Object(fields)) => {
            blocks.insert(steps.clone());
            for (key, field) in fields {
                steps.push(OwnedPathStep::Key(key.to_string()));
                add_blocks(field, steps, blocks);
                steps.pop();
            }
        }
        _ => {}
    }
}

/// The part of a path that is one expression: `rule[0].ports` of `rule[0].ports[2]`, and `tags` of `tags.team`.
pub(super) fn argument_path(steps: &[OwnedPathStep]) -> &[OwnedPathStep] {
    let mut length = 1;
    while let Some([OwnedPathStep::Position(_), OwnedPathStep::Key(_)]) = steps.get(length..length + 2) {
        length += 2;
    }
    steps.get(..length).unwrap_or_default()
}
