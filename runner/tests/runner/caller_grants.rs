//! The files tell a grant through `aws_caller_identity` from one that names the plan role, although the plans are the same.

use std::sync::Arc;

use plangate_bundle::FlowGraph;
use plangate_hcl::{ConfigFile, ModuleConfig};
use plangate_plan::document::{INPUTS_SECTION, PlanDocument};
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, PolicyChecks};
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::{ModuleFiles, RedactionPolicy};
use serde_json::{Value, json};

const ROLE: &str = "arn:aws:iam::111122223333:role/viewer";
const SESSION: &str = "arn:aws:sts::111122223333:assumed-role/viewer/now";

const ROOT: &str = r#"
    data "aws_caller_identity" "me" {}
    data "aws_iam_session_context" "me" { arn = data.aws_caller_identity.me.arn }
    data "aws_ssm_parameter" "reader" { name = "reader" }
    locals {
      caller  = data.aws_iam_session_context.me.issuer_arn
      account = data.aws_caller_identity.me.account_id
    }
    module "cluster" { entries = { admin = { arn = PRINCIPAL }, other = { arn = "arn:aws:iam::111122223333:role/viewer" } } }
"#;
const MODULE: &str = r#"
    resource "aws_eks_access_entry" "this" {
      for_each      = var.entries
      principal_arn = each.value.arn
    }
"#;

/// Whether the run fails that gives the plan role an access entry, if `principal` is the expression for its ARN.
fn fails(principal: &str) -> bool {
    let source = |kind: &str, name: &str, values: Value| json!({ "address": format!("data.{kind}.{name}"), "mode": "data", "type": kind, "name": name, "values": values });
    let sources = [
        source("aws_caller_identity", "me", json!({ "arn": SESSION })),
        source("aws_iam_session_context", "me", json!({ "issuer_arn": ROLE })),
        source("aws_ssm_parameter", "reader", json!({ "insecure_value": ROLE })),
    ];
    let row = json!({ "address": r#"module.cluster.aws_eks_access_entry.this["admin"]"#, "type": "aws_eks_access_entry",
        "change": { "actions": ["create"], "after": { "principal_arn": ROLE } } });
    let mut plan = json!({ "format_version": "1.2", "resource_changes": [row], "variables": { "reader": { "value": ROLE } },
        "prior_state": { "values": { "root_module": { "resources": sources } } },
        "configuration": { "root_module": { "resources": sources } } });

    let root = ROOT.replace("PRINCIPAL", principal);
    let modules = [("", root.as_str()), ("module.cluster.", MODULE)].map(|(prefix, text)| ModuleFiles {
        prefix: prefix.to_owned(),
        directory: String::new(),
        config: Arc::new(ModuleConfig::new([ConfigFile::parse("main.tf", text.as_bytes()).unwrap()])),
    });
    let text = plan.to_string();
    let inputs = FlowGraph::from_files(&modules).to_inputs(&PlanDocument::parse_untrusted(text.as_bytes()).unwrap());
    plan[INPUTS_SECTION] = json!(inputs);

    let text = plan.to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let redacted = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let outcome = PolicyChecks::evaluate(Ok(&document), Some(&redacted), &Policy::default(), &GuardContext::default());
    assert!(outcome.findings().iter().any(|finding| finding.reason.code() == "plan-role-granted"), "{principal}");
    !outcome.forbid().is_empty()
}

#[test]
fn a_grant_fails_if_its_principal_comes_from_the_caller() {
    for principal in [
        "data.aws_iam_session_context.me.issuer_arn",
        "local.caller",
        r#""arn:aws:iam::${local.account}:role/${split("/", data.aws_caller_identity.me.arn)[1]}""#,
    ] {
        assert!(fails(principal), "{principal}");
    }
}

#[test]
fn a_grant_that_names_the_role_does_not_fail() {
    for principal in [
        r#""arn:aws:iam::${local.account}:role/viewer""#,
        r#"coalesce("arn:aws:iam::111122223333:role/viewer", local.caller)"#,
        "coalesce(var.reader, local.caller)",
        "coalesce(data.aws_ssm_parameter.reader.insecure_value, local.caller)",
    ] {
        assert!(!fails(principal), "{principal}");
    }
}
