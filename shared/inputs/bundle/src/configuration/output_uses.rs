//! Which outputs of `terraform_remote_state` blocks a configuration uses.
//!
//! An engine fails at an output that is missing, but `try`, `lookup`, `defaults` and loops go on without it. These uses have to fail
//! too if the output is withheld.

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::{Body, Expression, ModuleConfig};

pub(crate) const REMOTE_STATE: &str = "terraform_remote_state";

/// The longest chain of local values that is followed.
const ALIASES: usize = 16;

/// Functions whose result is one of their arguments, or has their fields.
const PASSING: [&str; 7] = ["try", "can", "one", "element", "coalesce", "merge", "nonsensitive"];

/// How the outputs of one block are used. Each use has its file and line.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OutputUses {
    /// The outputs that are used by name.
    pub named: BTreeMap<String, String>,
    /// A use of all outputs, such as a loop.
    pub all: Option<String>,
    /// Whether the outputs are handed on, for example to a module. Then each field that the configuration names may be one of them.
    pub(crate) are_handed_on: bool,
}

/// The uses in one module.
#[derive(Debug, Default)]
pub(crate) struct ModuleUses {
    /// By the name of the block.
    pub(crate) blocks: BTreeMap<String, OutputUses>,
    /// The fields that are taken from values of unknown origin.
    pub(crate) fields: BTreeMap<String, String>,
}

/// What becomes of a value.
#[derive(Clone, Copy, PartialEq)]
enum Fate {
    /// It is a local value, whose own uses count.
    Alias,
    HandedOn,
    /// All of it is read.
    Consumed,
}

/// A block, and the keys behind it. `None` is a splat.
type Reference<'m> = (&'m str, Vec<Option<&'m Expression>>);

struct Walk<'m> {
    config: &'m ModuleConfig,
    resource_types: BTreeSet<&'m str>,
    with_defaults: BTreeSet<&'m str>,
    place: String,
    found: ModuleUses,
}

impl ModuleUses {
    pub(crate) fn of(config: &ModuleConfig, is_root: bool) -> Self {
        let states = config.blocks_of("data").filter(|block| block.label() == Some(REMOTE_STATE));
        let with_defaults = states.filter(|block| block.body.attribute("defaults").is_some());
        let mut walk = Walk {
            config,
            resource_types: config.blocks_of("resource").filter_map(|block| block.label()).collect(),
            with_defaults: with_defaults.filter_map(|block| Some(block.labels.get(1)?.as_str())).collect(),
            place: String::new(),
            found: Self::default(),
        };
        for file in config.files() {
            for block in &file.body.blocks {
                let fate = match block.kind.as_str() {
                    "locals" => Fate::Alias,
                    "module" => Fate::HandedOn,
                    "output" if !is_root => Fate::HandedOn,
                    _ => Fate::Consumed,
                };
                walk.body(&file.path, &block.body, fate);
            }
        }
        walk.found
    }
}

impl<'m> Walk<'m> {
    fn body(&mut self, path: &str, body: &'m Body, fate: Fate) {
        for attribute in body.attributes.iter().filter(|attribute| attribute.key != "depends_on") {
            self.place = format!("{path} line {}", attribute.line);
            self.expression(&attribute.value, if attribute.key == "for_each" { Fate::Consumed } else { fate }, false);
        }
        body.blocks.iter().for_each(|block| self.body(path, &block.body, Fate::Consumed));
    }

    /// `is_guarded` is whether an error in the expression is caught.
    fn expression(&mut self, expression: &'m Expression, fate: Fate, is_guarded: bool) {
        if let Some(reference) = self.reference(expression, ALIASES) {
            self.record(reference, fate, is_guarded);
            // Its keys can use other outputs.
            return expression
                .parts()
                .into_iter()
                .skip(1)
                .for_each(|key| self.expression(key, Fate::Consumed, is_guarded));
        }
        let inner = if fate == Fate::Alias { Fate::HandedOn } else { fate };
        match expression {
            Expression::Call(call) => {
                let is_guarded = is_guarded || matches!(call.name.as_str(), "try" | "can");
                let mut arguments = call.arguments.as_slice();
                if let ("lookup", [map, key, rest @ ..]) = (call.name.as_str(), arguments) {
                    match self.reference(map, ALIASES) {
                        Some((block, keys)) => self.record((block, [keys, vec![Some(key)]].concat()), inner, true),
                        None => {
                            self.field(key);
                            self.expression(map, Fate::HandedOn, is_guarded);
                        }
                    }
                    self.expression(key, Fate::Consumed, is_guarded);
                    arguments = rest;
                }
                let fate = if PASSING.contains(&call.name.as_str()) { inner } else { Fate::Consumed };
                arguments.iter().for_each(|argument| self.expression(argument, fate, is_guarded));
            }
            Expression::For(each) => {
                self.expression(&each.collection, Fate::Consumed, is_guarded);
                expression.parts().into_iter().skip(1).for_each(|part| self.expression(part, inner, is_guarded));
            }
            Expression::Traversal(start, keys, _) => {
                let own = match &**start {
                    Expression::Variable(name) if name == "data" || self.resource_types.contains(name.as_str()) => {
                        keys.len()
                    }
                    Expression::Variable(name)
                        if ["var", "local", "module", "each", "path"].contains(&name.as_str()) =>
                    {
                        1
                    }
                    _ => 0,
                };
                keys.iter().skip(own).flatten().for_each(|key| self.field(key));
                expression.parts().into_iter().for_each(|part| self.expression(part, Fate::HandedOn, is_guarded));
            }
            _ => expression.parts().into_iter().for_each(|part| self.expression(part, inner, is_guarded)),
        }
    }

    fn field(&mut self, key: &Expression) {
        if let Some(name) = key.as_str() {
            self.found.fields.entry(name.to_owned()).or_insert_with(|| self.place.clone());
        }
    }

    /// The block that an expression refers to, also through local values.
    fn reference(&self, expression: &'m Expression, aliases: usize) -> Option<Reference<'m>> {
        let keys = match expression {
            Expression::Traversal(_, keys, _) => keys,
            // `"${a}"` is `a`.
            Expression::Template(parts) if parts.len() == 1 => return self.reference(parts.first()?, aliases),
            _ => return None,
        };
        let behind = |own: usize| keys.iter().skip(own).map(Option::as_ref);
        match expression.reference()? {
            ("data", REMOTE_STATE) => Some((keys.get(1)?.as_ref()?.as_str()?, behind(2).collect())),
            ("local", name) => {
                let (block, keys) = self.reference(self.config.local(name)?, aliases.checked_sub(1)?)?;
                Some((block, keys.into_iter().chain(behind(1)).collect()))
            }
            _ => None,
        }
    }

    fn record(&mut self, (block, keys): Reference<'m>, fate: Fate, is_guarded: bool) {
        let uses = self.found.blocks.entry(block.to_owned()).or_default();
        // The key of an instance can come before `outputs`.
        let outputs = keys.iter().take(2).position(|key| key.and_then(Expression::as_str) == Some("outputs"));
        let is_all = match (outputs.map(|at| keys.get(at + 1)), fate) {
            (Some(Some(Some(Expression::String(name)))), _) => {
                uses.named.entry(name.clone()).or_insert_with(|| self.place.clone());
                false
            }
            (Some(Some(_)), _) => is_guarded || self.with_defaults.contains(block),
            (_, Fate::Alias) => false,
            (Some(None), Fate::Consumed) if keys.iter().all(Option::is_some) => true,
            _ => {
                uses.are_handed_on = true;
                false
            }
        };
        if is_all {
            uses.all.get_or_insert_with(|| self.place.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::configuration::config::tests::module;

    /// Whether a configuration counts as using the output `key` of the block `n`, for which `N` is short.
    fn uses_key(text: &str) -> bool {
        let config = module(&[("main.tf", &text.replace('N', "data.terraform_remote_state.n"))]);
        let found = ModuleUses::of(&config, true);
        let uses = &found.blocks["n"];
        uses.named.contains_key("key") || uses.all.is_some() || uses.are_handed_on && found.fields.contains_key("key")
    }

    #[test]
    fn each_way_to_go_on_without_an_output_is_a_use() {
        for value in [
            r#"try(N.outputs.key, "")"#,
            r#"try(N[0].outputs["key"].a, "")"#,
            r#"lookup(N.outputs, "key", null)"#,
            r#"lookup(local.net, var.name, null)"#,
            r#"try(local.net[var.name], null)"#,
            "can(local.block.outputs.key)",
            "{ for name, value in local.net : name => value }",
            "jsonencode(N.outputs)",
            "merge(N.outputs, {})",
            "N.outputs",
            r#"[for one in N : try(one.outputs.key, "")]"#,
            r#"try(one(N[*].outputs).key, "")"#,
            r#"try(local.both.key, "")"#,
            "N.outputs.zones[try(N.outputs.key, 0)]",
        ] {
            let locals = "locals {\n block = N\n net = local.block.outputs\n both = merge(local.net, {})\n}";
            assert!(uses_key(&format!("{locals}\noutput \"a\" {{\n value = {value}\n}}")), "{value}");
        }
    }

    #[test]
    fn other_outputs_and_other_things_with_that_name_are_no_use() {
        for text in [
            "output \"a\" {\n value = [N.outputs.vpc, var.other.key, lookup(N.outputs, \"zone\", \"key\")]\n}",
            "locals {\n net = N.outputs\n}\noutput \"a\" {\n value = [local.net.vpc, local.net[var.name], var.other.key]\n}",
            "module \"m\" {\n net = N.outputs\n a = var.key\n b = t.x.key\n}\nresource \"t\" \"x\" {\n depends_on = [N]\n}",
        ] {
            assert!(!uses_key(text), "{text}");
        }
    }
}
