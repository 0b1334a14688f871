//! The parsed configuration that the taint analysis reads.

use std::collections::BTreeSet;
use std::sync::Arc;

use plangate_hcl::{Attribute, Block, Expression, ModuleConfig};

/// A root module with the modules that it calls. It has no `Debug` output, because a literal can be a secret.
pub struct Configuration {
    pub modules: Vec<ModuleFiles>,
    /// The root variables that workspace secrets set.
    pub secret_variables: Vec<String>,
    pub read_template: Box<TemplateReader>,
}

/// A configuration whose files are all missing.
impl Default for Configuration {
    fn default() -> Self {
        Self { modules: Vec::new(), secret_variables: Vec::new(), read_template: Box::new(|_| None) }
    }
}

impl Configuration {
    /// Whether it has the files of every module that is called.
    pub(crate) fn has_all_modules(&self) -> bool {
        let read = self.modules.iter().filter(|module| !module.config.is_empty());
        let prefixes = BTreeSet::from_iter(read.map(|module| &module.prefix));
        self.modules.iter().all(|module| {
            let mut calls = module.config.blocks_of("module").filter_map(Block::label);
            calls.all(|name| prefixes.contains(&format!("{}module.{name}.", module.prefix)))
        })
    }

    /// Iterates over the top-level blocks of the root module.
    pub fn root_blocks(&self) -> impl Iterator<Item = &Block> {
        self.modules.iter().filter(|module| module.prefix.is_empty()).flat_map(|module| module.config.blocks())
    }

    /// Iterates over the `backend` and `cloud` blocks of the root module.
    pub(crate) fn backends(&self) -> impl Iterator<Item = &Block> {
        let settings =
            self.root_blocks().filter(|block| block.kind == "terraform").flat_map(|block| &block.body.blocks);
        settings.filter(|block| matches!(&*block.kind, "backend" | "cloud"))
    }

    /// Returns the root variables that anything other than a `variable` block refers to.
    pub fn used_variables(&self) -> BTreeSet<&str> {
        let mut names = BTreeSet::new();
        for block in self.root_blocks().filter(|block| block.kind != "variable") {
            block.body.visit(&mut |expression, _| {
                names.extend(expression.reference().and_then(|(kind, name)| (kind == "var").then_some(name)));
            });
        }
        names
    }
}

/// Parses the template at a path that is relative to the root module.
pub type TemplateReader = dyn Fn(&str) -> Option<Expression> + Send + Sync;

/// The root module, or one module call.
pub struct ModuleFiles {
    /// The beginning of its addresses, such as `module.dns.`.
    pub prefix: String,
    /// The value of its `path.module`.
    pub directory: String,
    pub config: Arc<ModuleConfig>,
}

/// A node of the dependency graph.
pub(crate) struct Definition<'a> {
    pub(crate) module: &'a ModuleFiles,
    /// The name within the module, such as `local.name` or `data.aws_ami.web`.
    pub(crate) name: String,
    pub(crate) content: DefinitionContent<'a>,
}

pub(crate) enum DefinitionContent<'a> {
    Local(&'a Attribute),
    /// A block, and those that override it.
    Blocks(Vec<&'a Block>),
}

impl ModuleFiles {
    /// An overridden expression counts too, because the state can still have its value.
    pub(crate) fn definitions(&self) -> Vec<Definition<'_>> {
        let mut found = Vec::new();
        let mut add = |name: &str, content| found.push(Definition { module: self, name: name.to_owned(), content });
        for local in self.config.blocks_of("locals").flat_map(|block| &block.body.attributes) {
            add(&format!("local.{}", local.key), DefinitionContent::Local(local));
        }
        for definition in self.config.definitions().filter(|definition| definition.kind() != "locals") {
            if definition.kind() == "provider" || definition.label().is_empty() {
                // Nothing refers to these, but an error can repeat their settings.
                for block in definition.blocks() {
                    add(definition.kind(), DefinitionContent::Blocks(vec![block]));
                }
            } else {
                add(definition.address(), DefinitionContent::Blocks(definition.blocks().collect()));
            }
        }
        found
    }
}
