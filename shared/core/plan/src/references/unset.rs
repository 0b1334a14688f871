//! Proves that the configuration has no expression for an unknown value, so that the provider computes it.

use std::collections::BTreeSet;

use crate::path::{self, OwnedPathStep};
use crate::value::Value;

/// What the configuration shows of one resource block.
pub struct Block<'m, 'd> {
    /// Its `expressions` in the plan document.
    pub(super) expressions: Value<'d>,
    /// `TYPE.NAME.`, as the names of `dynamic` blocks begin.
    pub(super) prefix: String,
    /// The document leaves these blocks out.
    pub(super) dynamic_blocks: &'m BTreeSet<String>,
}

impl Block<'_, '_> {
    /// Whether the block has the argument, or a `dynamic` block of that name. An expression can still be null.
    pub fn has_argument(&self, name: &str) -> bool {
        let is_written = |expression: &Value<'_>| expression.field("constant_value") != Some(&Value::Null);
        self.dynamic_blocks.contains(&format!("{}{name}", self.prefix))
            || self.expressions.field(name).is_some_and(is_written)
    }

    /// Whether `ignore_changes` names the argument, here or in a block with this name in another module.
    pub fn ignores(&self, name: &str) -> bool {
        [name, "all"].iter().any(|name| self.dynamic_blocks.contains(&format!("{}lifecycle.{name}", self.prefix)))
    }

    /// Whether the argument is a constant other than null.
    pub fn has_constant(&self, name: &str) -> bool {
        *self.expressions.get(name).get("constant_value") != Value::Null
    }

    /// Whether nothing but a constant is written at `path`. `uuid()` has no references, and is no constant.
    pub fn leaves_unset(&self, path: &str) -> bool {
        let steps = path::parse(path).unwrap_or_default();
        // The order of blocks in the configuration is not that of their values, so all of them count.
        let keys = steps.iter().filter_map(|step| match step {
            OwnedPathStep::Key(key) => Some(key.as_str()),
            OwnedPathStep::Position(_) => None,
        });
        let keys: Vec<&str> = keys.collect();
        let Some(argument) = keys.first() else { return false };
        !self.dynamic_blocks.contains(&format!("{}{argument}", self.prefix)) && is_unset(&self.expressions, &keys)
    }
}

fn is_unset(block: &Value<'_>, keys: &[&str]) -> bool {
    let Some((key, rest)) = keys.split_first() else { return false };
    match block.field(key) {
        None => true,
        Some(Value::Array(blocks)) => blocks.iter().all(|block| is_unset(block, rest)),
        Some(expression) => expression.field("constant_value").is_some(),
    }
}
