//! The arguments of a block that its provider keeps secret.

use plangate_hcl::{Block, Body, Expression};

use crate::taint::{Configuration, DefinitionContent, ModuleFiles};

/// The names of nested blocks, then that of an argument, then the keys inside its value.
pub(super) type ArgumentPath<'p> = Vec<&'p str>;

/// Such an argument that a block sets.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SecretArgument {
    /// The address of the block.
    pub(crate) block: String,
    pub(crate) name: String,
    pub(crate) lines: [usize; 2],
    /// The lines at which the blocks around it begin. A provider reports there what it cannot place.
    pub(crate) headers: Vec<usize>,
}

/// The paths that the catalog lists for the type of `block`.
pub(super) fn of_type(block: &Block) -> Vec<ArgumentPath<'static>> {
    let kind = block.label().unwrap_or_default();
    let kind = if block.kind == "resource" { kind.to_owned() } else { format!("{}.{kind}", block.kind) };
    plangate_catalog::secret_arguments(&kind).map(|path| path.split('.').collect()).collect()
}

/// The rests of the `paths` that begin with `name`. An empty path covers all that is below it.
pub(super) fn below<'p>(paths: &[ArgumentPath<'p>], name: &str) -> Vec<ArgumentPath<'p>> {
    // Every provider ends the name of a write-only argument so.
    if name.ends_with("_wo") {
        return vec![Vec::new()];
    }
    let covering = paths.iter().filter(|path| path.first().is_none_or(|first| *first == name));
    covering.map(|path| path.iter().skip(1).copied().collect()).collect()
}

/// The same for the body of a nested block.
pub(super) fn in_block<'p>(paths: &[ArgumentPath<'p>], block: &Block) -> Vec<ArgumentPath<'p>> {
    match (block.kind.as_str(), block.label()) {
        ("dynamic", Some(name)) => {
            let inner = below(paths, name).into_iter();
            inner.map(|path| ["content"].into_iter().chain(path).collect()).collect()
        }
        (name, _) => below(paths, name),
    }
}

impl SecretArgument {
    /// Lists those of all modules.
    pub(crate) fn all(configuration: &Configuration) -> Vec<Self> {
        let mut found = Vec::new();
        for definition in configuration.modules.iter().flat_map(ModuleFiles::definitions) {
            if let DefinitionContent::Blocks(blocks) = &definition.content {
                let address = format!("{}{}", definition.module.prefix, definition.name);
                found.extend(blocks.iter().flat_map(|block| Self::of_block(&address, block)));
            }
        }
        found
    }

    pub(crate) fn of_block(address: &str, block: &Block) -> Vec<Self> {
        let mut found = Vec::new();
        if matches!(block.kind.as_str(), "resource" | "data" | "ephemeral") {
            collect(address, &block.body, &of_type(block), &[block.line], &mut found);
        }
        found
    }

    /// Whether a provider's error with this `text` can be about it. An error in JSON syntax has no `line`.
    pub(crate) fn is_subject(&self, line: Option<usize>, text: &str) -> bool {
        let [first, last] = self.lines;
        match line {
            Some(line) if !self.headers.contains(&line) => (first..=last).contains(&line),
            _ => line == Some(first) || text.contains(&self.name),
        }
    }
}

fn collect(address: &str, body: &Body, paths: &[ArgumentPath<'_>], headers: &[usize], found: &mut Vec<SecretArgument>) {
    for attribute in body.attributes.iter().filter(|attribute| attribute.value != Expression::Null) {
        let rests = below(paths, &attribute.key);
        found.extend(rests.iter().map(|rest| SecretArgument {
            block: address.to_owned(),
            name: rest.last().copied().unwrap_or(&attribute.key).to_owned(),
            lines: [attribute.line, attribute.end_line],
            headers: headers.to_vec(),
        }));
    }
    for block in &body.blocks {
        collect(address, &block.body, &in_block(paths, block), &[headers, &[block.line]].concat(), found);
    }
}
