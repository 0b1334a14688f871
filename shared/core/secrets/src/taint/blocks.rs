//! The blocks that compute from a secret, so that the engine's messages about them can repeat a value that no search finds.

use std::collections::BTreeSet;

use plangate_plan::address::block_of_address;

/// The way in which an argument works on a secret.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Exposure {
    /// It decodes JSON. Only a syntax error can quote a part of the secret.
    Decodes,
    Computes,
}

/// The addresses of these blocks, without instance keys.
#[derive(Default, PartialEq, Eq)]
pub(crate) struct ComputingBlocks {
    /// The blocks with a computed value in any expression, even in a condition.
    pub(crate) all: BTreeSet<String>,
    /// The blocks that pass one to a provisioner.
    pub(crate) scripts: BTreeSet<String>,
    /// The blocks and module calls whose instance keys are computed.
    pub(crate) keyed: BTreeSet<String>,
    /// The arguments that work on a secret, by their blocks and their first and last lines.
    pub(crate) lines: BTreeSet<(String, [usize; 2], Exposure)>,
}

impl ComputingBlocks {
    pub(crate) fn extend(&mut self, other: Self) {
        self.all.extend(other.all);
        self.scripts.extend(other.scripts);
        self.keyed.extend(other.keyed);
        self.lines.extend(other.lines);
    }

    /// Whether the object at `address` belongs to such a block, or has a computed key.
    pub(crate) fn has_object(&self, address: &str) -> bool {
        // An `import` block has no name, so it can be about any object.
        self.all.contains(&block_of_address(address)) || self.all.contains("import") || self.has_key_in(address)
    }

    /// Whether a provisioner of the object at `address` gets a computed value.
    pub(crate) fn has_script(&self, address: &str) -> bool {
        // A `removed` block has no name either.
        let is_in_removed = self.scripts.iter().any(|block| block == "removed" || block.ends_with(".removed"));
        is_in_removed || self.scripts.contains(&block_of_address(address)) || self.has_key_in(address)
    }

    /// Whether an instance key in `address` is computed.
    pub(crate) fn has_key_in(&self, address: &str) -> bool {
        let block = block_of_address(address);
        let mut callers = block.match_indices('.').filter_map(|(end, _)| block.get(..end));
        self.keyed.contains(&block) || callers.any(|call| self.keyed.contains(call))
    }

    /// Whether one of the blocks begins with `header`, such as `output "size"`.
    pub(crate) fn has_header(&self, header: &str) -> bool {
        self.all.iter().any(|block| matches_header(block, header))
    }

    /// Returns the exposure of the argument at `line` of a block with this `header`. A diagnostic does not name its module.
    pub(crate) fn exposure_at(&self, header: &str, line: usize) -> Option<Exposure> {
        let arguments = self.lines.iter().filter(|(_, [first, last], _)| (*first..=*last).contains(&line));
        arguments.filter(|(block, ..)| matches_header(block, header)).map(|(.., exposure)| *exposure).max()
    }

    /// Whether `text` has the type and name of one of the blocks.
    pub(crate) fn is_named_in(&self, text: &str) -> bool {
        self.all.iter().any(|block| {
            let start = block.rmatch_indices('.').nth(1).map_or(0, |(dot, _)| dot + 1);
            block.get(start..).is_some_and(|name| name.contains('.') && text.contains(name))
        })
    }
}

/// The header of a module call also matches the blocks in that module.
pub(crate) fn matches_header(block: &str, header: &str) -> bool {
    let name = match Vec::from_iter(header.split_whitespace().map(|word| word.trim_matches('"'))).as_slice() {
        ["locals"] => "local".to_owned(),
        ["provider", ..] => "provider".to_owned(),
        ["resource", labels @ ..] => labels.join("."),
        words => words.join("."),
    };
    format!(".{block}.").contains(&format!(".{name}."))
}
