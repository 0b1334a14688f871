//! One configuration in the native syntax, in JSON, and with an override file gives each reader the same answers.

use std::collections::BTreeMap;

use plangate_bundle::{
    Bundle, CapturedModules, Dialect, FlowGraph, LOCK_FILE_NAME, Limits, Source, WorkingDirectory, examine_plain,
};
use serde_json::json;

use super::{folder, unpack};

const NATIVE: &str = r#"
    terraform {
      required_providers { aws = { version = "1.0.0" } }
    }
    variable "role" { type = string }
    variable "unused" { type = list(string) }
    variable "token" {
      sensitive = true
      default   = "hunter2"
    }
    locals { region = "eu-west-1" }
    data "aws_eks_cluster_auth" "a" { count = 1 }
    ephemeral "other_key" "a" { provider = aws }
    provider "aws" {
      region = local.region
      dynamic "assume_role" {
        for_each = [var.role]
        content { role_arn = assume_role.value }
      }
    }
    provider "helm" {
      kubernetes {
        token = data.aws_eks_cluster_auth.a[0].token
        exec { command = "aws" }
      }
    }
    resource "aws_thing" "a" {
      name = timestamp()
      size = 2
      outer {
        dynamic "inner" {
          for_each = []
          content {}
        }
      }
      lifecycle { ignore_changes = [name, tags["a"]] }
      provisioner "local-exec" {
        when    = destroy
        command = "true"
      }
    }
    module "m" { source = "./m" }
"#;

const JSON: &str = r#"{
    "terraform": {"required_providers": {"aws": {"version": "1.0.0"}}},
    "variable": {
        "role": {"type": "string"}, "unused": {"type": "list(string)"}, "token": {"sensitive": true, "default": "hunter2"}
    },
    "locals": {"region": "eu-west-1"},
    "data": {"aws_eks_cluster_auth": {"a": {"count": 1}}},
    "ephemeral": {"other_key": {"a": {"provider": "aws"}}},
    "provider": {
        "aws": [{"region": "${local.region}", "dynamic": {"assume_role": {
            "for_each": ["${var.role}"], "content": {"role_arn": "${assume_role.value}"}}}}],
        "helm": {"kubernetes": {"token": "${data.aws_eks_cluster_auth.a[0].token}", "exec": [{"command": "aws"}]}}
    },
    "resource": {"aws_thing": {"a": {
        "name": "${timestamp()}", "size": 2,
        "outer": {"dynamic": {"inner": {"for_each": [], "content": {}}}},
        "lifecycle": {"ignore_changes": ["name", "tags[\"a\"]"]},
        "provisioner": [{"local-exec": {"when": "destroy", "command": "true"}}]
    }}},
    "module": {"m": {"source": "./m"}}
}"#;

/// What the file before [`OVERRIDE`] has in place of parts of [`NATIVE`].
const OVERRIDDEN: [(&str, &str); 8] = [
    ("size = 2", "size = uuid()"),
    (r#"{ version = "1.0.0" }"#, r#"{ source = "acme/aws" }"#),
    ("sensitive = true", ""),
    ("eu-west-1", "us-east-1"),
    ("{ provider = aws }", "{}"),
    ("[var.role]", "[]"),
    (r#"[name, tags["a"]]"#, "[size]"),
    ("./m", "./missing"),
];

const OVERRIDE: &str = r#"{
    "terraform": {"required_providers": {"aws": {"version": "1.0.0"}}},
    "variable": {"token": {"sensitive": true}},
    "locals": {"region": "eu-west-1"},
    "data": {"aws_eks_cluster_auth": {"a": {}}},
    "ephemeral": {"other_key": {"a": {"provider": "aws"}}},
    "provider": {"aws": {"assume_role": {"role_arn": "${var.role}"}}},
    "resource": {"aws_thing": {"a": {"size": 2, "lifecycle": {"ignore_changes": ["name"]}}}},
    "module": {"m": {"source": "./m"}}
}"#;

fn answers(files: &[(&str, &str)]) -> BTreeMap<&'static str, String> {
    let entry = |name| {
        format!(
            "provider \"registry.opentofu.org/hashicorp/{name}\" {{\nversion = \"1.0.0\"\nhashes = [\"h1:a=\"]\n}}\n"
        )
    };
    let lock = entry("aws") + &entry("helm");
    let files = folder(&[files, &[("m/main.tf", ""), (LOCK_FILE_NAME, &lock)]].concat());
    let (source, dialect) = (Source::alone(files.path()), Dialect::OpenTofu);
    let bundle = Bundle::build_with_modules(&source, &CapturedModules::none(), Some(dialect), &Limits::default());
    let checked = unpack(&bundle.unwrap(), &folder(&[])).check_configuration(dialect).unwrap();
    let directory = WorkingDirectory::read_as(dialect, files.path(), None).unwrap();
    let modules = directory.to_configuration(Vec::new()).modules;
    let flows = FlowGraph::from_files(&modules).to_flows(&|_| false);

    let variables = [("role".to_owned(), json!("deploy"))].into();
    BTreeMap::from([
        ("providers", format!("{:?}", checked.providers())),
        ("modules", format!("{:?}", directory.definitions().keys())),
        ("roles", json!(checked.aws_blocks(&variables, "default", &[])).to_string()),
        ("programs", format!("{:?} {:?}", checked.programs(), checked.provider_commands())),
        ("provisioners", format!("{:?}", checked.local_execs())),
        ("ephemeral", format!("{:?}", checked.ephemeral_blocks())),
        ("dynamic", format!("{:?} {:?}", checked.setup().dynamic_blocks, directory.dynamic_blocks())),
        ("secrets", format!("{:?}", checked.secret_texts().collect::<Vec<_>>())),
        ("collections", checked.collections().collect()),
        ("credentials", format!("{:?}", ["role", "unused"].map(|name| checked.reaches_provider(name)))),
        ("flows", json!([flows.provider_inputs, flows.volatile_arguments]).to_string()),
    ])
}

#[test]
fn each_reader_gives_the_same_answers() {
    let expected = answers(&[("main.tf", NATIVE)]);
    for (reader, part) in [
        ("providers", "hashicorp/helm"),
        ("roles", "deploy"),
        ("programs", r#"program: "aws""#),
        ("provisioners", "on_destroy: true"),
        ("ephemeral", "hashicorp/aws"),
        ("dynamic", r#"{"aws_thing.a.lifecycle.name", "aws_thing.a.outer"}"#),
        ("secrets", "hunter2"),
        ("credentials", "[true, false]"),
        ("flows", "aws_eks_cluster_auth"),
        ("flows", "timestamp"),
    ] {
        assert!(expected[reader].contains(part), "{reader}: {}", expected[reader]);
    }

    let overridden = OVERRIDDEN.iter().fold(NATIVE.to_owned(), |text, (own, other)| text.replace(own, other));
    assert_eq!(answers(&[("main.tf.json", JSON)]), expected);
    assert_eq!(answers(&[("main.tf", &overridden), ("a_override.tf.json", OVERRIDE)]), expected);
    assert_eq!(answers(&[("main.tf", &overridden), ("main.tofu", NATIVE)]), expected);
}

#[test]
fn a_program_in_the_data_source_of_a_check_is_found() {
    for (name, text) in [
        ("main.tf", "check \"a\" {\n data \"external\" \"b\" { program = [\"ruby\"] }\n}"),
        ("main.tf.json", r#"{"check": {"a": {"data": {"external": {"b": {"program": ["ruby"]}}}}}}"#),
    ] {
        let files = folder(&[(name, text)]);
        let found = examine_plain(&Source::alone(files.path()), &Limits::default());
        assert!(found.iter().any(|obstacle| obstacle.code == "program"), "{name}");
    }
}
