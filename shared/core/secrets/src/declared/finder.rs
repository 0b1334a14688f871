//! Reads which values of a configuration are secrets in the first place.

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::{Attribute, Block, Body, Expression};
use plangate_plan::address::block_of_address;
use plangate_plan::document::PlanDocument;
use plangate_plan::mask::Mask;
use plangate_plan::path;

use super::arguments::{self, ArgumentPath};
use super::named_parts::{secret_parts, setting_name};
use super::origins::{Origins, Part, Scope};
use crate::policy::RedactionPolicy;
use crate::sources::credentials::names::is_telling;
use crate::taint::{Configuration, Definition, DefinitionContent, ModuleFiles, TaintSources};

/// In a block that stores a secret, one of these arguments has it.
const CONTENT_ARGUMENTS: [&str; 7] = ["binary_data", "data", "data_json", "data_wo", "plaintext", "value", "value_wo"];
const MODULE_ARGUMENTS: [&str; 6] = ["count", "depends_on", "for_each", "providers", "source", "version"];

#[derive(Default)]
pub(super) struct Finder<'c> {
    pub(super) origins: Origins<'c>,
    /// The variables and outputs that are declared sensitive or ephemeral.
    pub(super) sensitive: BTreeSet<String>,
    /// The values that have a secret somewhere.
    pub(super) containers: BTreeSet<String>,
    pub(super) sources: TaintSources,
    pub(super) lines: BTreeMap<String, Vec<[usize; 2]>>,
    /// The paths that a plan marks, by the addresses of their blocks. `None` without a plan.
    marked: Option<BTreeMap<String, BTreeSet<ArgumentPath<'c>>>>,
}

impl<'c> Finder<'c> {
    pub(super) fn read(
        configuration: &'c Configuration,
        policy: &'c RedactionPolicy,
        plan: Option<&'c PlanDocument<'_>>,
    ) -> Self {
        let mut finder = Self { marked: plan.map(marked_paths), ..Self::default() };
        for definition in configuration.modules.iter().flat_map(ModuleFiles::definitions) {
            finder.read_definition(&definition, configuration, policy);
        }
        finder
    }

    fn read_definition(&mut self, definition: &Definition<'c>, all: &Configuration, policy: &'c RedactionPolicy) {
        let module = Scope::new(&definition.module.prefix);
        let address = format!("{}{}", module.prefix, definition.name);
        let blocks = match &definition.content {
            DefinitionContent::Local(local) => return self.define(address, &local.key, &module, &local.value),
            DefinitionContent::Blocks(blocks) => blocks,
        };

        for block in blocks {
            let scope = module.with_iterator("each".to_owned(), block);
            match (block.kind.as_str(), block.label().unwrap_or_default()) {
                ("variable", name) => self.read_value(format!("{}var.{name}", module.prefix), &module, block),
                ("output", _) => self.read_value(address.clone(), &module, block),
                ("module", _) => self.read_call(&address, &scope, block, all),
                _ => self.read_block(&address, &scope, block, policy),
            }
        }
    }

    fn read_value(&mut self, address: String, scope: &Scope<'c>, block: &'c Block) {
        let name = block.label().unwrap_or_default();
        let mut flags = ["sensitive", "ephemeral"].into_iter().filter_map(|flag| block.body.value(flag));
        let kind = block.body.value("type");
        if flags.any(|flag| *flag != Expression::Bool(false)) {
            self.sensitive.insert(address.clone());
            self.origins.add_value(address.clone(), Part::Whole);
        } else if kind.is_some_and(|kind| kind.address() == "bool") {
            // A switch cannot be a secret, even if it is called `create_password`.
            return self.origins.add_switch(address);
        } else if is_telling(name) {
            self.origins.add_value(address.clone(), Part::Whole);
        } else {
            for (field, _) in kind.into_iter().flat_map(|kind| secret_parts("", kind)) {
                let part = field.map_or(Part::Whole, |name| Part::Field { name, is_nested: true });
                self.origins.add_value(address.clone(), part);
            }
        }

        if let Some(value) = block.body.value("default").or(block.body.value("value")) {
            self.define(address, name, scope, value);
        }
    }

    fn read_call(&mut self, address: &str, scope: &Scope<'c>, block: &'c Block, all: &Configuration) {
        // Without the files of a module, any input can be what the plan marks in it.
        let prefix = format!("{address}.");
        let first_marked = self.marked.iter().flat_map(|marked| marked.range(prefix.clone()..)).next();
        let has_unknown_secret = first_marked.is_some_and(|(block, _)| block.starts_with(&prefix))
            && !all.modules.iter().any(|module| module.prefix == prefix && !module.config.is_empty());

        for input in &block.body.attributes {
            self.define(format!("{prefix}var.{}", input.key), &input.key, scope, &input.value);
            if has_unknown_secret && !MODULE_ARGUMENTS.contains(&input.key.as_str()) {
                self.origins.add_expression(scope, &input.value, &input.value, Part::Label);
            }
        }
    }

    fn define(&mut self, address: String, name: &str, scope: &Scope<'c>, value: &'c Expression) {
        for (field, part) in secret_parts(name, value) {
            self.containers.insert(address.clone());
            self.origins.add_expression(scope, value, part, Part::Whole);

            // Any other part is found where it is written, or marks itself.
            let is_computed = match part {
                Expression::String(_) | Expression::Number(_) | Expression::Traversal(..) => false,
                Expression::Call(call) => call.name != "sensitive",
                _ => true,
            };
            if is_computed {
                self.origins.mark(address.clone(), field);
            }
        }
        self.origins.define(address, scope, value);
    }

    fn read_block(&mut self, address: &str, scope: &Scope<'c>, block: &'c Block, policy: &'c RedactionPolicy) {
        let kind = block.label().unwrap_or_default();
        let mut paths = arguments::of_type(block);
        paths.extend(self.marked.iter().filter_map(|marked| marked.get(address)).flatten().cloned());

        let stores_secret = kind == "aws_ssm_parameter" || block.labels.iter().any(|one| is_telling(one));
        let withheld = policy.paths_for(kind);
        if self.marked.is_none() && !withheld.is_empty() {
            paths.push(Vec::new());
        }
        // With a plan, the search finds what a pattern withholds at any depth.
        let attributes = block.body.attributes.iter().map(|attribute| attribute.key.as_str());
        let names = attributes.chain(block.body.blocks.iter().map(|inner| inner.label().unwrap_or(&inner.kind)));
        let is_withheld =
            |name: &&str| withheld.iter().any(|path| path.matches(name) || path::top(path.as_str()) == *name);
        paths.extend(names.filter(is_withheld).map(|name| vec![name]));

        self.read_body(address, scope, &block.body, &paths, stores_secret);
        if !withheld.is_empty() || (stores_secret && kind == "terraform_data") {
            self.sources.add_whole(address);
        }
    }

    fn read_body(
        &mut self,
        address: &str,
        scope: &Scope<'c>,
        body: &'c Body,
        paths: &[ArgumentPath<'c>],
        stores_secret: bool,
    ) {
        for Attribute { key, value, line, end_line, .. } in &body.attributes {
            let named = secret_parts(setting_name(key, body.value("name")), value);
            let mut secrets = Vec::from_iter(named.into_iter().map(|(_, part)| (part, Part::Whole)));
            if stores_secret && CONTENT_ARGUMENTS.contains(&key.as_str()) {
                secrets.push((value, Part::Whole));
            }
            if *value != Expression::Null {
                for rest in &arguments::below(paths, key) {
                    let part = rest.last().map_or(Part::Whole, |name| Part::Field { name, is_nested: rest.len() > 1 });
                    secrets.push((value, part));
                }
            }

            if !secrets.is_empty() {
                self.lines.entry(address.to_owned()).or_default().push([*line, *end_line]);
                self.sources.add_whole(address);
            }
            for (secret, part) in secrets {
                self.origins.add_expression(scope, value, secret, part);
            }
        }

        for block in &body.blocks {
            let iterator = block.body.value("iterator").map_or_else(|| block.labels.concat(), Expression::address);
            let is_secret = block.kind.ends_with("sensitive");
            let paths = if is_secret { vec![Vec::new()] } else { arguments::in_block(paths, block) };
            self.read_body(address, &scope.with_iterator(iterator, block), &block.body, &paths, stores_secret);
        }
    }
}

fn marked_paths<'p>(plan: &'p PlanDocument<'_>) -> BTreeMap<String, BTreeSet<ArgumentPath<'p>>> {
    fn collect<'p>(mask: &'p Mask<'_>, path: &mut ArgumentPath<'p>, found: &mut BTreeSet<ArgumentPath<'p>>) {
        match mask {
            Mask::Clear => {}
            Mask::Whole => drop(found.insert(path.clone())),
            Mask::Items(items) => items.iter().for_each(|item| collect(item, path, found)),
            Mask::Keys(fields) => {
                for (key, field) in fields.iter() {
                    path.push(key);
                    collect(field, path, found);
                    path.pop();
                }
            }
        }
    }

    let rows = plan.planned().rows.iter().filter(|row| row.is_masked());
    let planned = rows.map(|row| (&row.address, row.excerpt(|_| false).after_sensitive));
    let read = plan.sources().masked_objects().map(|object| (&object.address, &object.sensitive));

    let mut found = BTreeMap::new();
    for (address, mask) in planned.chain(read).filter(|(_, mask)| !mask.is_clear()) {
        collect(mask, &mut Vec::new(), found.entry(block_of_address(address)).or_default());
    }
    found
}
