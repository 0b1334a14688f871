//! Finds the variables that can reach a provider block, because they are often credentials. It may find too many.

use std::collections::BTreeSet;

use plangate_hcl::{Block, Definition, Expression};
use plangate_predictions::Modules;

use crate::configuration::flows::values_of;

/// The variables of the top module that reach a `provider` block in any of `modules`, or a `terraform` block, which has the keys of the
/// state.
pub(crate) fn variables_of_providers(modules: &Modules) -> BTreeSet<String> {
    let mut worklist: Vec<(&str, &Expression)> = Vec::new();
    for (key, config) in modules {
        let blocks = config.blocks_of("provider").chain(config.blocks_of("terraform"));
        worklist.extend(all_values(blocks).map(|value| (key.as_str(), value)));
    }

    let mut seen = BTreeSet::new();
    let mut variables = BTreeSet::new();
    while let Some((key, expression)) = worklist.pop() {
        worklist.extend(expression.parts().into_iter().map(|part| (key, part)));
        let Some((root, name)) = expression.reference() else { continue };
        if root != "var" {
            // Any result of a resource or a module may be made of any argument.
            if let Some(definition) = modules.get(key).and_then(|config| config.resolve(&expression.address()))
                && seen.insert((key, definition.name().to_owned()))
            {
                worklist.extend(all_values(definition.blocks()).map(|value| (key, value)));
            }
        } else if key.is_empty() {
            variables.insert(name.to_owned());
        } else if seen.insert((key, format!("var.{name}"))) {
            let (caller, call) = key.rsplit_once('.').unwrap_or(("", key));
            let call = modules.get(caller).and_then(|config| config.get(&format!("module.{call}")));
            worklist.extend(call.into_iter().flat_map(|call| given_values(call, name)).map(|value| (caller, value)));
        }
    }
    variables
}

fn all_values<'c>(blocks: impl Iterator<Item = &'c Block>) -> impl Iterator<Item = &'c Expression> {
    blocks.flat_map(|block| values_of(&block.body))
}

/// What a module call can give to one variable. The block `_` has the arguments whose names are reserved.
fn given_values<'c>(call: &'c Definition, variable: &'c str) -> impl Iterator<Item = &'c Expression> {
    call.values(variable).chain(call.values("for_each")).chain(all_values(call.nested("_")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::configuration::config::tests::module;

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
        let modules = [("", module(&[("main.tf", top)])), ("inner", module(&[("main.tf.json", inner)]))];
        let modules = modules.map(|(key, config)| (key.to_owned(), config));
        let found = Vec::from_iter(variables_of_providers(&modules.into())).join(" ");
        assert_eq!(found, "by_argument by_data by_local by_output by_resource direct in-block indexed passphrase");
    }
}
