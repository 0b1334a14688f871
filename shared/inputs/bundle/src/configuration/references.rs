//! Finds the variables that can reach a provider block, because they are often credentials. It may find too many.

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::{Body, Expression};

/// Stands for the `provider` blocks, and for the `terraform` blocks, which have the keys of the state.
const PROVIDERS: &str = "providers";

/// For each named thing of a module, the names to which it refers. A name has two parts, like `local.token`. An argument of a
/// module call has three.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct References(BTreeMap<String, BTreeSet<String>>);

/// Shows no names: a part of a literal can look like one.
impl std::fmt::Debug for References {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("References").field(&self.0.len()).finish()
    }
}

impl References {
    pub(crate) fn from_body(body: &Body) -> Self {
        let mut found = Self::default();
        for block in &body.blocks {
            let start = || [block.kind.as_str()].into_iter().chain(block.labels.iter().map(String::as_str));
            for attribute in &block.body.attributes {
                let mut names = Vec::new();
                attribute.value.visit(&mut |part| names.extend(name_of(part)));
                found.add(&start().chain([attribute.key.as_str()]).collect::<Vec<_>>(), || names);
            }
            for inner in &block.body.blocks {
                let mut names = Vec::new();
                inner.body.visit(&mut |part, _| names.extend(name_of(part)));
                found.add(&start().collect::<Vec<_>>(), || names);
            }
        }
        found
    }

    /// Adds references. `place` is the type of a block, its labels, and the name of an argument.
    fn add(&mut self, place: &[&str], names: impl FnOnce() -> Vec<String>) {
        let name = match place {
            ["provider" | "terraform", ..] => PROVIDERS.to_owned(),
            ["locals", name, ..] => format!("local.{name}"),
            ["resource", kind, name, ..] | [kind @ ("data" | "ephemeral"), name, ..] => format!("{kind}.{name}"),
            ["module", call, argument] => {
                // Any output of a module may be made of any argument.
                let name = format!("module.{call}.{argument}");
                self.0.entry(format!("module.{call}")).or_default().insert(name.clone());
                name
            }
            _ => return,
        };
        self.0.entry(name).or_default().extend(names());
    }

    /// Adds those of another file of the module.
    pub(crate) fn merge(&mut self, other: Self) {
        for (name, names) in other.0 {
            self.0.entry(name).or_default().extend(names);
        }
    }
}

fn name_of(expression: &Expression) -> Option<String> {
    let (first, second) = expression.reference()?;
    // `resource.a.b` is another way to write `a.b`.
    Some(if first == "resource" {
        names_in(&expression.address()).into_iter().nth(1)?
    } else {
        format!("{first}.{second}")
    })
}

/// Each two words of `source` with a dot or a bracket between them.
fn names_in(source: &str) -> Vec<String> {
    let ends_word = |c: char| !(c.is_alphanumeric() || c == '_' || c == '-');
    let (mut names, mut last, mut is_joined) = (Vec::new(), "", false);
    for piece in source.split_inclusive(ends_word) {
        let word = piece.trim_end_matches(ends_word).trim_start_matches(|c: char| c == '-' || c.is_ascii_digit());
        if !word.is_empty() {
            names.extend(is_joined.then(|| format!("{last}.{word}")));
            (last, is_joined) = (word, false);
        }
        is_joined |= piece.ends_with(['.', '[']);
    }
    names
}

/// The variables of the top module that reach a provider block in any of `modules`, which are named by their keys.
pub(crate) fn variables_of_providers(modules: &BTreeMap<&str, &References>) -> BTreeSet<String> {
    let mut open: Vec<(&str, String)> = modules.keys().map(|key| (*key, PROVIDERS.to_owned())).collect();
    let (mut seen, mut variables) = (BTreeSet::new(), BTreeSet::new());
    while let Some((key, name)) = open.pop() {
        if !seen.insert((key, name.clone())) {
            continue;
        }
        match name.strip_prefix("var.") {
            Some(variable) if key.is_empty() => variables.extend([variable.to_owned()]),
            Some(variable) => {
                let (parent, call) = key.rsplit_once('.').unwrap_or(("", key));
                open.extend([variable, "for_each"].map(|argument| (parent, format!("module.{call}.{argument}"))));
            }
            None => {
                let names = modules.get(key).and_then(|module| module.0.get(&name));
                open.extend(names.into_iter().flatten().map(|name| (key, name.clone())));
            }
        }
    }
    variables
}

#[cfg(test)]
mod tests {
    use super::*;
    use plangate_hcl::parse;

    #[test]
    fn a_variable_reaches_a_provider_by_every_way() {
        let top = r#"
            provider "p" {
              token = "Bearer ${var.direct}"
              key   = [var["indexed"], local.first, data.vault.a.key, module.login.token, thing.a.id]
              dynamic "auth" {
                content { password = var.in-block.field }
              }
            }
            terraform {
              encryption {
                key_provider "pbkdf2" "a" { passphrase = var.passphrase }
              }
            }
            locals {
              first  = local.second
              second = <<-END
                ${trimspace(var.by_local)} ${local.first}
              END
              other  = var.size
            }
            data "vault" "a" { token = var.by_data }
            resource "thing" "a" { input = var.by_resource }
            resource "thing" "b" { input = var.size }
            module "login" { password = var.by_output }
            module "inner" {
              token = var.by_argument
              size  = var.size
            }"#;
        let inner = r#"{"provider": {"p": [{"auth": {"token": "${local.t}"}}]}, "locals": {"t": "${var.token}", "s": "${var.size}"}}"#;
        let top = References::from_body(&parse(top.as_bytes()).unwrap());
        let inner =
            References::from_body(&plangate_hcl::ConfigFile::parse("a.tf.json", inner.as_bytes()).unwrap().body);
        let found = Vec::from_iter(variables_of_providers(&[("", &top), ("inner", &inner)].into())).join(" ");
        assert_eq!(found, "by_argument by_data by_local by_output by_resource direct in-block indexed passphrase");
    }
}
