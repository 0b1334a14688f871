//! Programs that a configuration makes the engine start during an apply and that the engine's plan document does not mention.

use std::collections::BTreeSet;

use plangate_hcl::{Body, Expression};
use plangate_plan::address::block_of_address;
use plangate_plan::document::Program;

/// Arguments of providers that name a program, or a file that can name one. `exec` is an argument of kubernetes
/// and helm. The other arguments belong to aws.
const ARGUMENTS: [&str; 5] =
    ["exec", "credential_process", "shared_config_files", "shared_credentials_file", "shared_credentials_files"];

/// Blocks of OpenTofu's `encryption` that can have the type `external`, with the argument that names the program.
const ENCRYPTION: [(&str, &str); 2] = [("key_provider", "command"), ("method", "encrypt_command")];

/// A `local-exec` provisioner.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct LocalExec {
    /// The address of the resource, without keys of instances.
    pub address: String,
    /// Whether it runs before the resource is destroyed, and not after it is created.
    pub on_destroy: bool,
    /// The program that it starts: its interpreter, or a shell. `None` if that is not a plain text.
    pub program: Option<String>,
}

/// The `command` in a provider's `exec`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProviderCommand {
    /// The provider's local name.
    pub provider: String,
    /// The program.
    pub program: String,
}

/// Returns the literal commands in a file.
pub(crate) fn provider_commands(body: &Body) -> impl Iterator<Item = ProviderCommand> {
    body.blocks_of("provider").filter_map(|block| {
        let program = exec_command(&block.body)?.as_str()?.to_owned();
        Some(ProviderCommand { provider: block.label()?.to_owned(), program })
    })
}

/// Finds `exec.command` in a provider's blocks or objects, unless a condition decides on it.
pub(crate) fn exec_command(body: &Body) -> Option<&Expression> {
    let in_object = body.attributes.iter().find_map(|attribute| {
        let value = only_item(&attribute.value);
        let exec = if attribute.key == "exec" { value } else { only_item(value.field("exec")?) };
        exec.field("command")
    });
    let mut blocks = body.blocks.iter().filter(|block| block.kind != "dynamic");
    in_object.or_else(|| {
        blocks.find_map(
            |block| if block.kind == "exec" { block.body.value("command") } else { exec_command(&block.body) },
        )
    })
}

/// A provider's block can be written as a list of one object.
fn only_item(value: &Expression) -> &Expression {
    if let Some([item]) = value.as_array() { item } else { value }
}

/// The interpreter of engines on Linux and macOS.
const SHELL: &str = "/bin/sh";

/// The `local-exec` provisioners in a file.
pub(crate) fn local_execs(body: &Body) -> Vec<LocalExec> {
    let mut found = Vec::new();
    for block in &body.blocks {
        let labels: Vec<&str> = block.labels.iter().map(String::as_str).collect();
        let address = match (block.kind.as_str(), labels.as_slice()) {
            ("resource", [kind, name]) => format!("{kind}.{name}"),
            ("removed", _) => {
                let from = block.body.value("from").map(Expression::address);
                block_of_address(from.as_deref().unwrap_or_default().trim())
            }
            _ => continue,
        };
        for provisioner in block.body.blocks_of("provisioner") {
            if provisioner.labels.first().is_some_and(|label| label.as_str() == "local-exec") {
                let when = provisioner.body.value("when").map(Expression::address);
                let program = match provisioner.body.attribute("interpreter") {
                    None => Some(SHELL.to_owned()),
                    Some(attribute) => {
                        let list = attribute.value.as_array();
                        list.and_then(|list| list.first()).and_then(|first| first.as_str()).map(str::to_owned)
                    }
                };
                found.push(LocalExec {
                    address: address.clone(),
                    on_destroy: when.as_deref() == Some("destroy"),
                    program,
                });
            }
        }
    }
    found
}

/// The programs in a file.
pub(crate) fn find(body: &Body) -> Vec<Program> {
    let mut programs = Vec::new();
    for block in &body.blocks {
        let labels: Vec<&str> = block.labels.iter().map(String::as_str).collect();
        match (block.kind.as_str(), labels.as_slice()) {
            ("removed", _) => {
                let from = block.body.value("from").map(Expression::address);
                let provisioners = block.body.blocks_of("provisioner");
                programs.extend(provisioners.map(|provisioner| {
                    let kind = provisioner.labels.first().map_or("provisioner", |label| label.as_str());
                    program(from.as_deref().unwrap_or_default().trim(), kind)
                }));
            }
            ("provider", [name, ..]) => {
                let alias = block.body.attribute("alias").and_then(|alias| alias.value.as_str());
                programs.extend(arguments(&block.body).into_iter().map(|found| provider(name, alias, found)));
            }
            ("terraform", _) => {
                for inner in block.body.blocks_of("encryption").flat_map(|encryption| encryption.body.blocks.iter()) {
                    let labels: Vec<&str> = inner.labels.iter().map(String::as_str).collect();
                    if let ["external", name, ..] = labels.as_slice() {
                        programs.extend(encryption(inner.kind.as_str(), name));
                    }
                }
            }
            _ => {}
        }
    }
    programs
}

fn program(address: &str, path: &str) -> Program {
    Program { address: address.to_owned(), path: path.to_owned() }
}

fn provider(name: &str, alias: Option<&str>, argument: &str) -> Program {
    let alias = alias.map(|alias| format!(".{alias}")).unwrap_or_default();
    program(&format!("provider.{name}{alias}"), argument)
}

/// Whether the program is one of OpenTofu's `encryption`, which every command of the engine starts.
pub(crate) fn is_of_encryption(program: &Program) -> bool {
    ENCRYPTION.iter().any(|(_, argument)| program.path == *argument)
}

fn encryption(kind: &str, name: &str) -> Option<Program> {
    let (_, argument) = ENCRYPTION.iter().find(|(block, _)| *block == kind)?;
    Some(program(&format!("{kind}.external.{name}"), argument))
}

/// Finds [`ARGUMENTS`] at any depth, as blocks, as `dynamic` blocks, as attributes and as keys of objects.
fn arguments(body: &Body) -> BTreeSet<&'static str> {
    let mut names = BTreeSet::new();
    body.visit(&mut |expression, _| {
        if let Expression::Object(fields) = expression {
            names.extend(fields.iter().filter_map(|(key, _)| key.as_str()));
        }
    });
    let mut open = vec![body];
    while let Some(body) = open.pop() {
        names.extend(body.attributes.iter().map(|attribute| attribute.key.as_str()));
        for block in &body.blocks {
            names.insert(match block.label() {
                Some(label) if block.kind == "dynamic" => label,
                _ => &block.kind,
            });
            open.push(&block.body);
        }
    }
    ARGUMENTS.into_iter().filter(|argument| names.contains(argument)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use plangate_hcl::{ConfigFile, parse};

    fn parse_json(text: &str) -> std::sync::Arc<Body> {
        ConfigFile::parse("a.tf.json", text.as_bytes()).unwrap().body
    }

    #[test]
    fn local_exec_provisioners_are_found_with_their_programs() {
        let hcl = r#"
            resource "null_resource" "a" {
              provisioner "local-exec" {
                command = "x"
              }
              provisioner "local-exec" {
                when        = destroy
                interpreter = ["python3", "-c"]
                command     = "x"
              }
              provisioner "remote-exec" {}
            }
            removed {
              from = module.m.null_resource.b
              provisioner "local-exec" {
                when        = destroy
                interpreter = var.shell
                command     = "x"
              }
            }
        "#;
        let json = r#"{
            "resource": {"null_resource": {"a": {"provisioner": [
                {"local-exec": {"command": "x"}},
                {"local-exec": {"when": "destroy", "interpreter": ["python3", "-c"], "command": "x"}},
                {"remote-exec": {}}]}}},
            "removed": {"from": "module.m.null_resource.b", "provisioner": {"local-exec": [
                {"when": "destroy", "interpreter": "${var.shell}", "command": "x"}]}}
        }"#;
        let expected = [
            ("null_resource.a", false, Some("/bin/sh")),
            ("null_resource.a", true, Some("python3")),
            ("module.m.null_resource.b", true, None),
        ]
        .map(|(address, on_destroy, program)| LocalExec {
            address: address.to_owned(),
            on_destroy,
            program: program.map(str::to_owned),
        });
        assert_eq!(local_execs(&parse(hcl.as_bytes()).unwrap()), expected);
        assert_eq!(local_execs(&parse_json(json)), expected);
    }

    #[test]
    fn keys_of_instances_are_left_out_of_an_address() {
        for (address, expected) in [
            ("a.b", "a.b"),
            ("module.m[0].a.b[1]", "module.m.a.b"),
            (r#"module.m["x].\"]"].a.b["c.d"]"#, "module.m.a.b"),
        ] {
            assert_eq!(block_of_address(address), expected, "{address}");
        }
    }

    fn found(programs: Vec<Program>) -> Vec<String> {
        programs.into_iter().map(|program| format!("{} {}", program.address, program.path)).collect()
    }

    const EXPECTED: [&str; 8] = [
        "aws_instance.web local-exec",
        "module.a.aws_instance.db remote-exec",
        "provider.kubernetes exec",
        "provider.helm.east exec",
        "provider.aws shared_config_files",
        "provider.google exec",
        "key_provider.external.vault command",
        "method.external.own encrypt_command",
    ];

    #[test]
    fn programs_in_hcl_are_found() {
        let text = r#"
            removed {
              from = aws_instance.web
              provisioner "local-exec" {
                when    = destroy
                command = "x"
              }
            }
            removed {
              from = module.a.aws_instance.db
              provisioner "remote-exec" {}
            }
            provider "kubernetes" {
              exec {
                command = "aws"
              }
            }
            provider "helm" {
              alias = "east"
              kubernetes = merge(local.cluster, { "exec" = { command = "aws" } })
            }
            provider "aws" {
              shared_config_files = ["./config"]
            }
            provider "google" {
              dynamic "exec" {
                for_each = [1]
                content {}
              }
            }
            provider "random" {}
            terraform {
              encryption {
                key_provider "external" "vault" {
                  command = ["./key"]
                }
                key_provider "pbkdf2" "plain" {}
                method "external" "own" {}
              }
            }
        "#;
        assert_eq!(found(find(&parse(text.as_bytes()).unwrap())), EXPECTED);
    }

    #[test]
    fn programs_in_json_are_found() {
        let text = r#"{
            "removed": [
                {"from": "aws_instance.web", "provisioner": {"local-exec": {"when": "destroy", "command": "x"}}},
                {"from": "module.a.aws_instance.db", "provisioner": [{"remote-exec": {}}]}
            ],
            "provider": {
                "kubernetes": {"exec": {"command": "aws"}},
                "helm": [{"alias": "east", "kubernetes": {"exec": {"command": "aws"}}}],
                "aws": {"shared_config_files": ["./config"]},
                "google": {"dynamic": {"exec": {"for_each": [1], "content": {}}}},
                "random": {}
            },
            "terraform": {"encryption": {
                "key_provider": {"external": {"vault": {"command": ["./key"]}}, "pbkdf2": {"plain": {}}},
                "method": [{"external": {"own": {}}}]
            }}
        }"#;
        assert_eq!(found(find(&parse_json(text))), EXPECTED);
    }
}
