//! The definitions in the files of one module, each with the blocks that override it.
//!
//! [`Definition::argument`] is what the engine uses. A reader that must not miss a secret or a program reads all of
//! [`Definition::blocks`], because only a provider's schema tells what some overrides replace.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::config_file::ConfigFile;
use crate::syntax::{Attribute, Block, Body, Expression};

/// The configuration in one directory.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ModuleConfig {
    files: Vec<Arc<ConfigFile>>,
    definitions: BTreeMap<String, Definition>,
    /// Each entry of a `locals` block, as a block with the argument `value`.
    locals: BTreeMap<String, Definition>,
}

/// The blocks with one name, overrides last.
#[derive(Clone, PartialEq, Eq)]
pub struct Definition {
    name: String,
    parts: Vec<(Arc<ConfigFile>, Part)>,
}

#[derive(Clone, PartialEq, Eq)]
enum Part {
    /// The position of a block in its file.
    TopLevel(usize),
    Nested(Box<Block>),
}

/// Omits the content, which may contain secrets.
impl std::fmt::Debug for Definition {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Definition").field(&self.name).finish()
    }
}

impl ModuleConfig {
    /// `files` are those that the engine reads, in its order: override files come last.
    pub fn new(files: impl IntoIterator<Item = ConfigFile>) -> Self {
        let mut config = Self::default();
        for file in files.into_iter().map(Arc::new) {
            let define = |all: &mut BTreeMap<String, Definition>, name: String, part: Part| {
                let definition = all.entry(name.clone()).or_insert(Definition { name, parts: Vec::new() });
                definition.parts.push((Arc::clone(&file), part));
            };
            for (position, block) in file.body.blocks.iter().enumerate() {
                define(&mut config.definitions, name_of(block), Part::TopLevel(position));
                if block.kind == "check" {
                    for data in block.body.blocks_of("data") {
                        define(&mut config.definitions, name_of(data), Part::Nested(Box::new(data.clone())));
                    }
                } else if block.kind == "locals" {
                    for local in block.body.attributes.iter().map(local_to_block) {
                        define(&mut config.locals, name_of(&local), Part::Nested(Box::new(local)));
                    }
                }
            }
            config.files.push(file);
        }
        config
    }

    pub fn files(&self) -> impl Iterator<Item = &ConfigFile> {
        self.files.iter().map(|file| &**file)
    }

    pub fn is_empty(&self) -> bool {
        self.files.is_empty()
    }

    /// Whether an argument in it can be a nested block of a provider, as in the JSON syntax.
    pub fn has_ambiguous_blocks(&self) -> bool {
        self.files().any(ConfigFile::is_json)
    }

    /// Iterates over the top-level blocks, in the order of the files.
    pub fn blocks(&self) -> impl Iterator<Item = &Block> {
        self.files().flat_map(|file| &file.body.blocks)
    }

    pub fn blocks_of<'m>(&'m self, kind: &'m str) -> impl Iterator<Item = &'m Block> {
        self.blocks().filter(move |block| block.kind == kind)
    }

    /// Iterates over the definitions by their names. The local values are the one definition `locals`.
    pub fn definitions(&self) -> impl Iterator<Item = &Definition> {
        self.definitions.values()
    }

    /// Iterates over the definitions of a block type that has labels.
    pub fn definitions_of<'m>(&'m self, kind: &'m str) -> impl Iterator<Item = &'m Definition> {
        let from_first = self.definitions.range(format!("{kind}.")..).map(|(_, definition)| definition);
        from_first.take_while(move |definition| definition.kind() == kind)
    }

    /// Iterates over the blocks of all definitions, each with the path of its file.
    pub fn located_blocks(&self) -> impl Iterator<Item = (&str, &Block)> {
        self.definitions().flat_map(Definition::parts).map(|(file, block)| (file.path.as_str(), block))
    }

    /// Returns the definition with this [`Definition::name`].
    pub fn get(&self, name: &str) -> Option<&Definition> {
        self.definitions.get(name).or_else(|| self.locals.get(name))
    }

    /// Returns the definition that a reference or an address without instance keys begins with, such as `var.size` or
    /// `aws_vpc.main.id`.
    pub fn resolve(&self, reference: &str) -> Option<&Definition> {
        let mut names = reference.split('.');
        let name = match (names.next()?, names.next()?) {
            ("var", name) => format!("variable.{name}"),
            (kind @ ("local" | "module" | "output"), name) => format!("{kind}.{name}"),
            (mode @ ("action" | "data" | "ephemeral" | "resource"), kind) => format!("{mode}.{kind}.{}", names.next()?),
            (kind, name) => format!("resource.{kind}.{name}"),
        };
        self.get(&name)
    }

    /// Returns [`Definition::argument`] of the definition with this name.
    pub fn argument(&self, definition: &str, name: &str) -> Option<&Expression> {
        self.get(definition)?.argument(name)
    }

    pub fn local(&self, name: &str) -> Option<&Expression> {
        self.argument(&format!("local.{name}"), "value")
    }

    /// Visits each expression in its files.
    pub fn visit<'m>(&'m self, visit: &mut dyn FnMut(&'m Expression)) {
        for file in self.files() {
            file.body.visit(&mut |expression, _| visit(expression));
        }
    }

    pub fn has_expression(&self, matches: impl Fn(&Expression) -> bool) -> bool {
        let mut is_found = false;
        self.visit(&mut |expression| is_found = is_found || matches(expression));
        is_found
    }
}

impl Definition {
    /// Its type and its labels, joined by dots: `resource.aws_vpc.main`, `variable.size`, `terraform`. A provider's has its alias.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The type of its blocks.
    pub fn kind(&self) -> &str {
        self.name.split_once('.').map_or(&self.name, |(kind, _)| kind)
    }

    /// Its name without the type of its blocks.
    pub fn label(&self) -> &str {
        self.name.split_once('.').map_or("", |(_, label)| label)
    }

    /// Its name as an address has it, which is without `resource.`.
    pub fn address(&self) -> &str {
        self.name.strip_prefix("resource.").unwrap_or(&self.name)
    }

    /// Iterates over its blocks, each with its file.
    pub fn parts(&self) -> impl DoubleEndedIterator<Item = (&ConfigFile, &Block)> {
        self.parts.iter().filter_map(|(file, part)| match part {
            Part::TopLevel(position) => Some((&**file, file.body.blocks.get(*position)?)),
            Part::Nested(block) => Some((&**file, &**block)),
        })
    }

    pub fn blocks(&self) -> impl DoubleEndedIterator<Item = &Block> {
        self.parts().map(|(_, block)| block)
    }

    /// Returns the value of an argument after all overrides.
    pub fn argument(&self, name: &str) -> Option<&Expression> {
        self.blocks().rev().find_map(|block| block.body.value(name))
    }

    /// Iterates over every value that is written for an argument, also the overridden ones.
    pub fn values<'d>(&'d self, name: &'d str) -> impl Iterator<Item = &'d Expression> {
        let attributes = self.blocks().flat_map(|block| &block.body.attributes);
        attributes.filter(move |attribute| attribute.key == name).map(|attribute| &attribute.value)
    }

    /// Iterates over the nested blocks of a type, also the overridden ones.
    pub fn nested<'d>(&'d self, kind: &'d str) -> impl Iterator<Item = &'d Block> {
        self.blocks().flat_map(move |block| block.body.blocks_of(kind))
    }

    /// Whether its instances have keys.
    pub fn is_repeated(&self) -> bool {
        self.argument("count").is_some() || self.argument("for_each").is_some()
    }

    /// Whether it is written inside another block, as a data source in a `check` is.
    pub fn is_nested(&self) -> bool {
        matches!(self.parts.first(), Some((_, Part::Nested(_))))
    }
}

fn name_of(block: &Block) -> String {
    let mut names = vec![block.kind.as_str()];
    names.extend(block.labels.iter().map(String::as_str));
    if block.kind == "provider" {
        names.extend(block.body.value("alias").map(|alias| alias.as_str().unwrap_or("?")));
    }
    names.join(".")
}

fn local_to_block(local: &Attribute) -> Block {
    let body = Body { attributes: vec![Attribute { key: "value".to_owned(), ..local.clone() }], blocks: Vec::new() };
    Block { kind: "local".to_owned(), labels: vec![local.key.clone()], body, line: local.line, span: 0..0 }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn config() -> ModuleConfig {
        let main = r#"
            resource "local" "a" { count = 1 }
            locals { a = "first" }
            variable "a" { default = "first" }
            provider "p" { region = "own" }
            provider "p" { alias = "b" }
            check "c" {
              data "d" "a" {}
            }"#;
        let later = r#"{"locals": {"a": "second"}, "variable": {"a": {"type": "string"}},
            "provider": {"p": {"alias": "b", "region": "other"}}}"#;
        let files = [("main.tf", main), ("override.tf.json", later)];
        ModuleConfig::new(files.map(|(name, text)| ConfigFile::parse(name, text.as_bytes()).unwrap()))
    }

    #[test]
    fn an_override_replaces_single_arguments_of_its_own_block() {
        let config = config();
        let text = |definition, name| config.argument(definition, name).and_then(Expression::as_str);
        assert_eq!(text("local.a", "value"), Some("second"));
        assert_eq!(text("variable.a", "default"), Some("first"));
        assert_eq!([text("provider.p", "region"), text("provider.p.b", "region")], [Some("own"), Some("other")]);
        assert_eq!(config.resolve("local.a").unwrap().values("value").count(), 2);
    }

    #[test]
    fn a_reference_leads_to_its_definition() {
        let config = config();
        for (reference, name) in [
            ("var.a.field", Some("variable.a")),
            ("local.a", Some("local.a")),
            ("resource.local.a.id", Some("resource.local.a")),
            ("data.d.a.id", Some("data.d.a")),
            ("data.d", None),
            ("provider.p", None),
        ] {
            assert_eq!(config.resolve(reference).map(Definition::name), name, "{reference}");
        }
        assert_eq!(config.definitions_of("provider").map(Definition::label).collect::<Vec<_>>(), ["p", "p.b"]);
    }
}
