//! `repo check` names the setting or the edit that a plan will need.

use serde_json::{Value, json};

use crate::migration::repository;
use crate::repositories::repo;

/// Whether the root needs an edit, and the code and the setting of each note.
fn needs(files: &[(&str, &str)]) -> Value {
    let repository = repository(files);
    let said = repo(None, &repository, repository.folder.path(), &["check", "--output", "json"], &[]);
    assert_eq!(said.code, 0, "{said:?}");

    let root = &serde_json::from_str::<Value>(&said.out).unwrap()["roots"][0];
    let notes = root["obstacles"].as_array().unwrap().iter().filter(|one| one["code"] != "no-lock-file");
    let notes = notes.map(|one| (one["code"].as_str().unwrap().to_owned(), one["setting"].clone()));
    json!([root["needs_edit"], Value::Object(notes.collect())])
}

fn required(name: &str, source: &str) -> String {
    format!("terraform {{\n  required_providers {{\n    {name} = {{ source = \"{source}\" }}\n  }}\n}}\n")
}

#[test]
fn each_need_has_its_own_setting_or_edit() {
    let aws = "provider \"aws\" { region = \"eu-central-1\" }\n";
    let token = |kind: &str| {
        format!(
            "{aws}{kind} \"aws_eks_cluster_auth\" \"main\" {{ name = \"main\" }}\nlocals {{ token = {kind}.aws_eks_cluster_auth.main.token }}\n\
             provider \"kubernetes\" {{ token = local.token }}\n"
        )
    };
    for (text, expected) in [
        (format!("{aws}resource \"aws_s3_bucket\" \"a\" {{}}"), json!([false, {}])),
        (
            format!("{aws}resource \"aws_secretsmanager_secret_version\" \"a\" {{}}"),
            json!([false, { "plan-secrets": "PlanSecretArns" }]),
        ),
        (
            required("sops", "carlpett/sops") + "provider \"sops\" {}\ndata \"sops_file\" \"a\" {}",
            json!([false, { "plan-permissions": "PlanPolicyArns" }]),
        ),
        (
            "provider \"kubernetes\" { config_path = \"~/.kube/config\" }".to_owned(),
            json!([true, { "kubeconfig": null, "provider-credentials": null }]),
        ),
        (
            required("postgresql", "cyrilgdn/postgresql") + "provider \"postgresql\" { port = 5432 }",
            json!([false, { "network": "SecurityGroups", "provider-credentials": null }]),
        ),
        (
            required("billing", "registry.acme.example/platform/billing") + "provider \"billing\" {}",
            json!([false, { "private-registry": "providers.credentials", "provider-credentials": null }]),
        ),
        (token("data"), json!([true, { "eks-token": null, "provider-credentials": null }])),
        (token("ephemeral"), json!([false, { "provider-credentials": null }])),
        (
            "data \"external\" \"tunnel\" { program = [\"./open\"] }\n\
             provider \"postgresql\" { port = data.external.tunnel.result.port }"
                .to_owned(),
            json!("tunnel"),
        ),
    ] {
        let found = needs(&[("app/main.tf", &text)]);
        match expected.as_str() {
            Some(code) => assert!(found[1].get(code).is_some(), "{found}"),
            None => assert_eq!(found, expected, "{text}"),
        }
    }
}

#[test]
fn a_downloaded_module_is_read_too() {
    let modules = json!({ "Modules": [
        { "Key": "", "Source": "", "Dir": "." },
        { "Key": "db", "Source": "registry.opentofu.org/acme/db/aws", "Version": "1.0.0", "Dir": ".terraform/modules/db" },
    ] });
    let root = "provider \"aws\" { region = \"eu-central-1\" }\nmodule \"db\" {\n  source = \"acme/db/aws\"\n  version = \"1.0.0\"\n}\n";
    let found = needs(&[
        ("app/main.tf", root),
        (".gitignore", ".terraform\n"),
        ("app/.terraform/modules/modules.json", &modules.to_string()),
        ("app/.terraform/modules/db/main.tf", "data \"aws_secretsmanager_secret_version\" \"a\" {}\n"),
    ]);
    assert_eq!(found[1]["plan-secrets"], "PlanSecretArns", "{found}");
}
