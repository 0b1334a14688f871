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

const AWS: &str = "provider \"aws\" { region = \"eu-central-1\" }\n";

#[test]
fn a_note_about_a_key_names_it() {
    let function =
        "resource \"aws_lambda_function\" \"a\" { kms_key_arn = var.key }\nvariable \"key\" { default = null }\n";
    let call = |arguments: &str| {
        format!("{AWS}locals {{ key = \"alias/team\" }}\nmodule \"f\" {{\n  source = \"./f\"\n{arguments}}}\n")
    };
    let encryption =
        "terraform {\n  encryption {\n    key_provider \"aws_kms\" \"a\" { kms_key_id = \"alias/team\" }\n  }\n}\n";
    for (root, actions) in [
        (call("  key = local.key\n"), &["kms:Decrypt"][..]),
        (call("") + encryption, &["kms:Decrypt", "kms:GenerateDataKey", "ApplyPolicyArns"]),
    ] {
        let repository = repository(&[("app/main.tf", &root), ("app/f/main.tf", function)]);
        let said = repo(None, &repository, repository.folder.path(), &["check", "--output", "json"], &[]);
        let report: Value = serde_json::from_str(&said.out).unwrap();
        let notes = report["roots"][0]["obstacles"].as_array().unwrap().iter();
        let notes = Vec::from_iter(notes.filter(|one| one["setting"] == "PlanPolicyArns"));
        assert_eq!(notes.len(), 1, "{report}");
        let message = notes[0]["message"].as_str().unwrap();
        assert!(actions.iter().chain(&["alias/team"]).all(|word| message.contains(word)), "{message}");
    }
}

#[test]
fn what_read_only_access_lacks_needs_a_policy() {
    for kind in ["aws_glue_connection", "aws_mwaa_environment", "aws_codeconnections_connection"] {
        let found = needs(&[("app/main.tf", &format!("{AWS}resource \"{kind}\" \"a\" {{}}"))]);
        assert_eq!(found, json!([false, { "plan-permissions": "PlanPolicyArns" }]), "{kind}");
    }
}

#[test]
fn a_grant_to_the_callers_arn_needs_an_edit() {
    let sources = "data \"aws_caller_identity\" \"me\" {}\n\
        data \"aws_iam_session_context\" \"me\" { arn = data.aws_caller_identity.me.arn }\nlocals { me = data.aws_caller_identity.me }\n";
    let key = "variable \"admin\" {}\nvariable \"by\" {}\n\
        data \"aws_iam_policy_document\" \"a\" {\n  statement {\n    principals { identifiers = [var.admin] }\n  }\n}\n\
        resource \"aws_kms_key\" \"a\" {\n  policy = data.aws_iam_policy_document.a.json\n  tags = { By = var.by }\n}\n";
    for (admin, is_grant) in [
        ("data.aws_caller_identity.me.arn", true),
        ("data.aws_iam_session_context.me.issuer_arn", true),
        ("local.me.arn", true),
        ("data.aws_caller_identity.me.account_id", false),
        ("local.me.account_id", false),
    ] {
        let root = format!(
            "{AWS}{sources}module \"key\" {{\n  source = \"./key\"\n  admin = {admin}\n  by = local.me.arn\n}}\n"
        );
        let expected = if is_grant { json!([true, { "caller-grant": null }]) } else { json!([false, {}]) };
        assert_eq!(needs(&[("app/main.tf", &root), ("app/key/main.tf", key)]), expected, "{admin}");
    }

    let admins = "kms_key_administrators = []\n";
    for (arguments, is_grant) in
        [("", true), (&format!("{admins}enable_cluster_creator_admin_permissions = true\n"), true), (admins, false)]
    {
        let root = format!(
            "{AWS}module \"eks\" {{\nsource = \"terraform-aws-modules/eks/aws\"\nversion = \"21.0.0\"\n{arguments}}}\n"
        );
        assert_eq!(needs(&[("app/main.tf", &root)])[1].get("caller-grant").is_some(), is_grant, "{arguments}");
    }
}
