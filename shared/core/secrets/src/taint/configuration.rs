//! The parsed configuration that the taint analysis reads.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use plangate_hcl::{Attribute, Block, Body, Expression};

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
        let read = self.modules.iter().filter(|module| !module.files.is_empty());
        let prefixes = BTreeSet::from_iter(read.map(|module| &module.prefix));
        self.modules.iter().all(|module| {
            let mut calls = module.files.iter().flat_map(|file| file.blocks_of("module")).filter_map(Block::label);
            calls.all(|name| prefixes.contains(&format!("{}module.{name}.", module.prefix)))
        })
    }

    /// Iterates over the `backend` and `cloud` blocks of the root module.
    pub(crate) fn backends(&self) -> impl Iterator<Item = &Block> {
        let files = self.modules.iter().filter(|module| module.prefix.is_empty()).flat_map(|module| &module.files);
        let settings = files.flat_map(|file| file.blocks_of("terraform")).flat_map(|block| &block.body.blocks);
        settings.filter(|block| matches!(&*block.kind, "backend" | "cloud"))
    }

    /// Returns the root variables that anything other than a `variable` block refers to.
    pub fn used_variables(&self) -> BTreeSet<&str> {
        let files = self.modules.iter().filter(|module| module.prefix.is_empty()).flat_map(|module| &module.files);
        let mut names = BTreeSet::new();
        for block in files.flat_map(|file| &file.blocks).filter(|block| block.kind != "variable") {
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
    /// Its files, overrides last.
    pub files: Vec<Arc<Body>>,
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
    pub(crate) fn definitions(&self) -> impl Iterator<Item = Definition<'_>> {
        let blocks = || self.files.iter().flat_map(|file| &file.blocks);
        let in_checks = blocks().filter(|block| block.kind == "check").flat_map(|block| block.body.blocks_of("data"));

        let mut locals = Vec::new();
        let mut named = BTreeMap::<String, Vec<&Block>>::new();
        let mut unnamed = Vec::new();
        for block in blocks().chain(in_checks) {
            let labels = block.labels.join(".");
            match block.kind.as_str() {
                "locals" => locals.extend(&block.body.attributes),
                "resource" => named.entry(labels).or_default().push(block),
                // Nothing refers to these, but an error can repeat their settings.
                kind if kind == "provider" || labels.is_empty() => unnamed.push((kind.to_owned(), vec![block])),
                kind => named.entry(format!("{kind}.{labels}")).or_default().push(block),
            }
        }

        let locals = locals.into_iter().map(|local| (format!("local.{}", local.key), DefinitionContent::Local(local)));
        let blocks = named.into_iter().chain(unnamed).map(|(name, blocks)| (name, DefinitionContent::Blocks(blocks)));
        locals.chain(blocks).map(|(name, content)| Definition { module: self, name, content })
    }
}
