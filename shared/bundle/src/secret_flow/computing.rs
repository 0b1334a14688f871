//! The blocks in which the engine computes from an unmarked secret, so that what it says about them can repeat such a value.

use std::collections::BTreeSet;

use plangate_plan::projection::block_of_address;

/// These blocks, by their addresses without instance keys.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ComputingBlocks {
    /// Those with such a value in any expression, also in a condition.
    pub(super) all: BTreeSet<String>,
    /// Those that give one to a provisioner.
    pub(super) scripts: BTreeSet<String>,
    /// The blocks and module calls whose instance keys are computed.
    pub(super) keyed: BTreeSet<String>,
}

impl ComputingBlocks {
    /// Whether there is none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.all.is_empty() && self.scripts.is_empty()
    }

    /// Adds the `others`.
    pub fn extend(&mut self, others: &Self) {
        self.all.extend(others.all.iter().cloned());
        self.keyed.extend(others.keyed.iter().cloned());
        self.extend_scripts(others);
    }

    /// Adds only their provisioners.
    pub fn extend_scripts(&mut self, others: &Self) {
        self.scripts.extend(others.scripts.iter().cloned());
    }

    /// Whether the object at `address` is of such a block, or has a computed key.
    #[must_use]
    pub fn include(&self, address: &str) -> bool {
        // An `import` block has no name, so it can be about any object.
        self.all.contains(&block_of_address(address)) || self.all.contains("import") || self.make_key_in(address)
    }

    /// Whether a provisioner of the object at `address` gets such a value.
    #[must_use]
    pub fn include_script_of(&self, address: &str) -> bool {
        // A `removed` block has no name, so its provisioner can belong to any object.
        let is_in_removed = self.scripts.iter().any(|block| block == "removed" || block.ends_with(".removed"));
        is_in_removed || self.scripts.contains(&block_of_address(address)) || self.make_key_in(address)
    }

    /// Whether an instance key in `address` is computed.
    #[must_use]
    pub fn make_key_in(&self, address: &str) -> bool {
        let block = block_of_address(address);
        let mut callers = block.match_indices('.').filter_map(|(end, _)| block.get(..end));
        self.keyed.contains(&block) || callers.any(|call| self.keyed.contains(call))
    }

    /// Whether one of them begins with `header` in any module, such as `output "size"`. A module call includes its blocks.
    #[must_use]
    pub fn include_header(&self, header: &str) -> bool {
        let name = match Vec::from_iter(header.split_whitespace().map(|word| word.trim_matches('"'))).as_slice() {
            ["locals"] => "local".to_owned(),
            ["provider", ..] => "provider".to_owned(),
            ["resource", labels @ ..] => labels.join("."),
            words => words.join("."),
        };
        self.all.iter().any(|block| format!(".{block}.").contains(&format!(".{name}.")))
    }

    /// Whether `text` has the type and name of one of them.
    #[must_use]
    pub fn are_named_in(&self, text: &str) -> bool {
        self.all.iter().any(|block| {
            let start = block.rmatch_indices('.').nth(1).map_or(0, |(dot, _)| dot + 1);
            block.get(start..).is_some_and(|name| name.contains('.') && text.contains(name))
        })
    }
}
