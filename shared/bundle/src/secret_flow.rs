//! Follows secrets that no engine marks through a configuration, to find what it computes from them.
//!
//! A search finds a copy of a secret, such as `"Bearer ${var.token}"`. No search finds `upper(var.token)`, so its place has to be marked.
//! Each operation that is not known to copy counts as computing. Too many places may be found, and never too few.

mod computing;
mod copies;
mod expressions;
mod flow;
mod functions;
#[cfg(test)]
mod tests;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::{Block, Body, Expression};
use plangate_plan::projection::block_of_address;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::secret_flow::expressions::{Names, Scope};
use crate::secret_flow::flow::{Flow, Kind, Step};

pub use computing::ComputingBlocks;
pub use copies::UnmarkedCopies;
pub(crate) use expressions::{ModuleFiles, Templates};

/// Where a configuration has values that it computes from unmarked secrets. It contains no value.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ComputedValues {
    /// By the address of a block, without instance keys.
    blocks: BTreeMap<String, Flow>,
    #[serde(skip)]
    computing: ComputingBlocks,
}

impl ComputedValues {
    /// Follows the root variables `secrets`, and the `copies`.
    pub(crate) fn of(
        modules: &[ModuleFiles],
        secrets: &[String],
        copies: &UnmarkedCopies,
        templates: &Templates<'_>,
    ) -> Self {
        let definitions: Vec<Definition<'_>> = modules.iter().flat_map(Definition::all).collect();
        let mut flows: BTreeMap<String, Flow> =
            secrets.iter().map(|name| (format!("var.{name}"), Flow::whole(Kind::Copy))).collect();
        let mut readers: BTreeMap<String, BTreeSet<usize>> = BTreeMap::new();
        let mut found = Self::default();
        // A definition is looked at again whenever something that it reads has got more of a secret.
        // Those that the secret reaches first go first, so that each passes on its final result.
        let mut open: BTreeSet<(usize, usize)> = (0..definitions.len()).map(|number| (0, number)).collect();
        let mut turns: BTreeMap<usize, usize> = BTreeMap::new();
        while let Some((_, number)) = open.pop_first() {
            let Some(definition) = definitions.get(number) else { break };
            let names = Names {
                module: definition.module,
                flows: &flows,
                templates,
                read: RefCell::default(),
                computes: Cell::new(false),
            };
            let results = definition.results(&names, copies, &mut found);
            for name in names.read.take() {
                readers.entry(name).or_default().insert(number);
            }
            for (name, flow) in results.into_iter().filter(|(_, flow)| !flow.is_empty()) {
                let known = flows.entry(name.clone()).or_default();
                let more = known.clone().or(flow);
                if more != *known {
                    *known = more;
                    for reader in readers.get(&name).into_iter().flatten() {
                        let next = turns.len() + 1;
                        open.insert((*turns.entry(*reader).or_insert(next), *reader));
                    }
                }
            }
        }
        found
    }

    /// Whether no block has such a value.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.blocks.is_empty()
    }

    /// Whether the block of the object at `address` has such a value.
    #[must_use]
    pub fn reach(&self, address: &str) -> bool {
        self.blocks.contains_key(&block_of_address(address))
    }

    /// The blocks that compute them.
    #[must_use]
    pub const fn computing(&self) -> &ComputingBlocks {
        &self.computing
    }

    /// The values in the blocks of the objects at `addresses`.
    #[must_use]
    pub fn at(&self, addresses: &[String]) -> Self {
        let blocks = addresses.iter().filter_map(|address| self.blocks.get_key_value(&block_of_address(address)));
        Self { blocks: blocks.map(|(block, flow)| (block.clone(), flow.clone())).collect(), ..Self::default() }
    }

    /// Whether the instance keys of a block or a module call are computed.
    #[must_use]
    pub fn has_computed_keys(&self, block: &str) -> bool {
        self.computing.keyed.contains(block)
    }

    /// The computed parts of `value`, in the form of the engines' `after_sensitive`. `value` has the arguments of the block of the
    /// object at `address`, such as `{"value": 1}` for `output.size`.
    #[must_use]
    pub fn mask(&self, address: &str, value: &Value) -> Option<Value> {
        self.blocks.get(&block_of_address(address))?.mask(value)
    }
}

/// A local value, or a block together with those that override it.
struct Definition<'a> {
    module: &'a ModuleFiles,
    /// As references write it, such as `local.name` or `data.aws_ami.web`.
    name: String,
    content: Content<'a>,
}

enum Content<'a> {
    Local(&'a Expression),
    Blocks(Vec<&'a Block>),
}

impl<'a> Definition<'a> {
    fn all(module: &'a ModuleFiles) -> Vec<Self> {
        let top = || module.files.iter().flat_map(|file| &file.blocks);
        let locals = top().filter(|block| block.kind == "locals").flat_map(|block| &block.body.attributes);
        let locals = locals.map(|local| (format!("local.{}", local.key), Content::Local(&local.value)));
        let in_checks = top().filter(|block| block.kind == "check").flat_map(|block| block.body.blocks_of("data"));
        let (mut named, mut unnamed) = (BTreeMap::<String, Vec<&Block>>::new(), Vec::new());
        for block in top().chain(in_checks) {
            let labels = block.labels.join(".");
            match block.kind.as_str() {
                "locals" | "terraform" => {}
                // Nothing refers to a provider, but an error can repeat its settings.
                "provider" => unnamed.push((block.kind.clone(), Content::Blocks(vec![block]))),
                "resource" => named.entry(labels).or_default().push(block),
                kind if labels.is_empty() => unnamed.push((kind.to_owned(), Content::Blocks(vec![block]))),
                kind => named.entry(format!("{kind}.{labels}")).or_default().push(block),
            }
        }
        let named = named.into_iter().map(|(name, blocks)| (name, Content::Blocks(blocks)));
        locals.chain(named).chain(unnamed).map(|(name, content)| Self { module, name, content }).collect()
    }

    /// What it gives to the names that others read. Its own computed values go into `found`.
    fn results(&self, names: &Names<'_>, copies: &UnmarkedCopies, found: &mut ComputedValues) -> Vec<(String, Flow)> {
        let prefix = &self.module.prefix;
        let address = format!("{prefix}{}", self.name);
        let (own, results) = match &self.content {
            Content::Local(value) => {
                let flow = Scope::of(names).flow(value);
                (flow.clone(), vec![(address.clone(), flow)])
            }
            Content::Blocks(blocks) => self.results_of_blocks(blocks, names, copies, found),
        };
        if names.computes.get() {
            found.computing.all.insert(address.clone());
        }
        if own.field("provisioner").kind() == Some(Kind::Computed) {
            found.computing.scripts.insert(address.clone());
        }
        if own.kind() == Some(Kind::Computed) {
            let known = found.blocks.remove(&address).unwrap_or_default();
            found.blocks.insert(address, known.or(own));
        }
        results
    }

    /// The arguments of one instance, and the results.
    fn results_of_blocks(
        &self,
        blocks: &[&Block],
        names: &Names<'_>,
        copies: &UnmarkedCopies,
        found: &mut ComputedValues,
    ) -> (Flow, Vec<(String, Flow)>) {
        let prefix = &self.module.prefix;
        let address = format!("{prefix}{}", self.name);
        let argument = |name: &str| blocks.iter().rev().find_map(|block| block.body.value(name));
        let collection = argument("for_each").map(|collection| Scope::of(names).flow(collection));
        let keys = collection.as_ref().map(Flow::keys).unwrap_or_default();
        if keys.kind() == Some(Kind::Computed) {
            found.computing.keyed.insert(address.clone());
        }
        let instances = |one: Flow| match (&collection, argument("count")) {
            (Some(_), _) => one.below(Step::AnyKey).or(keys.clone().below(Step::Keys)),
            (None, Some(_)) => one.below(Step::Element),
            (None, None) => one,
        };
        let each = collection.as_ref().map(Flow::iterator).unwrap_or_default();
        let instance = format!("{} instance", self.name);
        // The object of a `removed` block has no arguments any more, so each attribute can be a secret.
        let object = if self.name == "removed" { Flow::whole(Kind::Copy) } else { names.flow(&instance) };
        let scope = Scope::of(names).with("each", each).with("self", object);
        let mut own = copies.added_to(&address, blocks.iter().map(|block| scope.arguments(&block.body)).collect());
        if self.name.starts_with("terraform_data.") {
            own = own.field("input").below(Step::Key("output".to_owned())).or(own);
        }
        let results = match self.name.split_once('.') {
            Some(("output", name)) => {
                vec![(format!("{prefix}outputs"), own.field("value").below(Step::Key(name.to_owned())))]
            }
            Some(("variable", name)) if argument("type").is_some_and(is_set) => {
                vec![(format!("{prefix}var.{name}"), names.flow(&format!("var.{name}")).into_set())]
            }
            Some(("module", _)) => {
                let arguments = blocks.iter().flat_map(|block| arguments_of(&block.body));
                let inputs = arguments.map(|(name, value)| (format!("{address}.var.{name}"), scope.flow(value)));
                let outputs = names.flow(&format!("{}.outputs", self.name));
                inputs.chain([(address.clone(), instances(outputs))]).collect()
            }
            _ => vec![(format!("{prefix}{instance}"), own.clone()), (address.clone(), instances(own.clone()))],
        };
        (own, results)
    }
}

/// The arguments of a module call. The block `_` has those whose names are reserved.
fn arguments_of(call: &Body) -> impl Iterator<Item = (&str, &Expression)> {
    let escaped = call.blocks_of("_").flat_map(|block| &block.body.attributes);
    call.attributes.iter().chain(escaped).map(|argument| (argument.key.as_str(), &argument.value))
}

fn is_set(kind: &Expression) -> bool {
    matches!(kind, Expression::Call(call) if call.name == "set")
}
