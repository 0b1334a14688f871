//! Finds what the files of a configuration treat as secrets, and follows each back to where it comes from.

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::{Attribute, Block, Body, Expression};

use crate::policy::RedactionPolicy;
use crate::set::exceptions::is_exempt;
use crate::sources::credentials::names::{classify, is_telling};
use crate::sources::declared::MANIFEST_FIELDS;
use crate::taint::{Configuration, Definition, DefinitionContent, ModuleFiles, TaintSources, is_credential};

/// In a block that stores a secret, one of these arguments has it.
const CONTENT_ARGUMENTS: [&str; 7] = ["binary_data", "data", "data_json", "data_wo", "plaintext", "value", "value_wo"];

#[derive(Default)]
pub(super) struct DeclaredSecrets {
    pub(super) sources: TaintSources,
    /// The first and last lines of the arguments with a secret, by the addresses of their definitions.
    pub(super) lines: BTreeMap<String, Vec<[usize; 2]>>,
    /// The secrets that are written out.
    pub(super) literals: BTreeSet<String>,
}

/// An expression, with the address prefix of its module.
type Placed<'c> = (&'c str, &'c Expression);

#[derive(Default)]
struct Finder<'c> {
    found: DeclaredSecrets,
    /// What sets each variable, local value and output.
    origins: BTreeMap<String, Vec<Placed<'c>>>,
    /// A switch cannot be a secret, even if it is called `create_password`.
    switches: BTreeSet<String>,
    /// The values that are secrets as a whole, and those that only have one.
    whole: Vec<String>,
    containers: BTreeSet<String>,
    worklist: Vec<Placed<'c>>,
}

impl DeclaredSecrets {
    pub(super) fn new(configuration: &Configuration, policy: &RedactionPolicy) -> Self {
        let mut finder = Finder::default();
        configuration.modules.iter().flat_map(ModuleFiles::definitions).for_each(|one| finder.read(&one, policy));

        let mut seen = finder.switches.clone();
        while !(finder.whole.is_empty() && finder.worklist.is_empty()) {
            if let Some(name) = finder.whole.pop().filter(|name| seen.insert(name.clone())) {
                finder.worklist.extend(finder.origins.get(&name).into_iter().flatten());
            }
            finder.worklist.pop().into_iter().for_each(|secret| finder.follow(secret));
        }

        seen.extend(finder.containers);
        seen.extend(configuration.secret_variables.iter().map(|name| format!("var.{name}")));
        for name in seen.difference(&finder.switches) {
            finder.found.sources.add_value(name.clone());
            finder.found.lines.entry(name.clone()).or_default().push([0, usize::MAX]);
        }
        finder.found
    }
}

impl<'c> Finder<'c> {
    fn read(&mut self, definition: &Definition<'c>, policy: &RedactionPolicy) {
        let prefix = definition.module.prefix.as_str();
        let address = format!("{prefix}{}", definition.name);
        let blocks = match &definition.content {
            DefinitionContent::Local(local) => return self.define(address, &local.key, (prefix, &local.value)),
            DefinitionContent::Blocks(blocks) => blocks,
        };

        for block in blocks {
            let earlier = self.worklist.len();
            match (block.kind.as_str(), block.label().unwrap_or_default()) {
                ("variable", name) => self.read_value(format!("{prefix}var.{name}"), prefix, block),
                ("output", _) => self.read_value(address.clone(), prefix, block),
                ("module", _) => {
                    for input in &block.body.attributes {
                        self.define(format!("{address}.var.{}", input.key), &input.key, (prefix, &input.value));
                    }
                }
                (_, kind) => {
                    let stores_secret = kind == "aws_ssm_parameter" || block.labels.iter().any(|one| is_telling(one));
                    let is_withheld = !policy.paths_for(kind).is_empty();
                    let is_content = |key: &str| is_withheld || stores_secret && CONTENT_ARGUMENTS.contains(&key);
                    self.read_body(&address, prefix, &block.body, &is_content);
                    if is_withheld || stores_secret && kind == "terraform_data" {
                        self.found.sources.add_whole(&address);
                    }
                }
            }
            self.follow_iterator("each", prefix, block, earlier);
        }
    }

    fn read_value(&mut self, address: String, prefix: &'c str, block: &'c Block) {
        let name = block.label().unwrap_or_default();
        let mut flags = ["sensitive", "ephemeral"].into_iter().filter_map(|flag| block.body.value(flag));
        let kind = block.body.value("type");
        if flags.any(|flag| *flag != Expression::Bool(false)) {
            self.whole.push(address.clone());
        } else if kind.is_some_and(|kind| kind.address() == "bool") {
            self.switches.insert(address.clone());
        } else if is_telling(name) || kind.is_some_and(|kind| !secret_parts("", kind).is_empty()) {
            self.whole.push(address.clone());
        }

        if let Some(value) = block.body.value("default").or(block.body.value("value")) {
            self.define(address, name, (prefix, value));
        }
    }

    fn define(&mut self, address: String, name: &str, placed @ (prefix, value): Placed<'c>) {
        self.origins.entry(address.clone()).or_default().push(placed);
        let parts = secret_parts(name, value);
        self.containers.extend((!parts.is_empty()).then_some(address));
        self.worklist.extend(parts.into_iter().map(|part| (prefix, part)));
    }

    fn read_body(&mut self, address: &str, prefix: &'c str, body: &'c Body, is_content: &dyn Fn(&str) -> bool) {
        for Attribute { key, value, line, end_line, .. } in &body.attributes {
            let parts =
                if is_content(key) { vec![value] } else { secret_parts(setting_name(key, body.value("name")), value) };
            if !parts.is_empty() {
                self.found.lines.entry(address.to_owned()).or_default().push([*line, *end_line]);
                self.found.sources.add_whole(address);
            }
            self.worklist.extend(parts.into_iter().map(|part| (prefix, part)));
        }
        for block in &body.blocks {
            let is_content = |key: &str| is_content(key) || block.kind.ends_with("sensitive");
            let earlier = self.worklist.len();
            self.read_body(address, prefix, &block.body, &is_content);
            let iterator = block.body.value("iterator").map_or_else(|| block.labels.concat(), Expression::address);
            self.follow_iterator(&iterator, prefix, block, earlier);
        }
    }

    /// If one of the secrets after the `earlier` ones comes from the iterator, the collection of `block` has secrets.
    fn follow_iterator(&mut self, iterator: &str, prefix: &'c str, block: &'c Block, earlier: usize) {
        let mut is_used = false;
        for (_, secret) in self.worklist.iter().skip(earlier) {
            secret.visit(&mut |part| is_used |= part.reference() == Some((iterator, "value")));
        }
        self.worklist.extend(block.body.value("for_each").filter(|_| is_used).map(|collection| (prefix, collection)));
    }

    /// What a secret is made of is secret too. What only chooses it is not.
    fn follow(&mut self, (prefix, secret): Placed<'c>) {
        let parts = match (secret, secret.reference()) {
            (_, Some((kind @ ("var" | "local"), name))) => return self.whole.push(format!("{prefix}{kind}.{name}")),
            (_, Some(("module", name))) => {
                let outputs = format!("{prefix}module.{name}.output.");
                return self.whole.extend(secret.address().split('.').skip(2).map(|key| format!("{outputs}{key}")));
            }
            (Expression::String(text) | Expression::Number(text), _) => {
                return self.found.literals.extend(Some(text.trim().to_owned()).filter(|text| !is_exempt(text)));
            }
            (Expression::Conditional(parts), _) => parts.iter().skip(1).collect(),
            (Expression::Object(fields), _) => fields.iter().map(|(_, value)| value).collect(),
            (Expression::Traversal(start, ..), _) => vec![&**start],
            _ => secret.parts(),
        };
        self.worklist.extend(parts.into_iter().map(|part| (prefix, part)));
    }
}

/// In a list of settings, `name` names the `value`.
fn setting_name<'e>(key: &'e str, name: Option<&'e Expression>) -> &'e str {
    name.and_then(Expression::as_str).filter(|_| key == "value").unwrap_or(key)
}

/// Returns the parts of the value of `name` that are secrets by their names, their forms, or a call of `sensitive`.
fn secret_parts<'e>(name: &str, value: &'e Expression) -> Vec<&'e Expression> {
    let is_secret = match value {
        Expression::Null | Expression::Bool(_) => false,
        Expression::String(text) | Expression::Number(text) => classify(name, text).is_some() || is_credential(value),
        _ if is_telling(name) => true,
        Expression::Call(call) => call.name == "sensitive",
        _ => is_credential(value),
    };

    match value {
        _ if is_secret => vec![value],
        Expression::Object(fields) => {
            let is_manifest = value.field("kind").and_then(Expression::as_str) == Some("Secret");
            let parts = fields.iter().flat_map(|(key, field)| match key.as_str().unwrap_or_default() {
                key if is_manifest && MANIFEST_FIELDS.contains(&key) => vec![field],
                key => secret_parts(setting_name(key, value.field("name")), field),
            });
            parts.collect()
        }
        // `var.settings.password`
        Expression::Traversal(..)
            if matches!(value.reference(), Some(("var" | "local", _)))
                && value.address().split('.').skip(2).any(is_telling) =>
        {
            vec![value]
        }
        _ => value.parts().into_iter().flat_map(|part| secret_parts("", part)).collect(),
    }
}

/// Whether the `value` that a variable gets from outside the configuration has a part with the name or the form of a credential.
#[must_use]
pub fn has_secret_part(value: &Expression) -> bool {
    !secret_parts("", value).is_empty()
}
