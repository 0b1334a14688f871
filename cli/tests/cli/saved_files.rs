//! Plan documents, policies and rules as people save them, and other files by mistake.

use std::path::Path;

use crate::gate::{Said, folder, run};

const PLAN: &str = r#"{"format_version":"1.2","resource_changes":[{"address":"aws_ebs_volume.data","mode":"managed","type":"aws_ebs_volume","name":"data","provider_name":"registry.terraform.io/hashicorp/aws","change":{"actions":["create"],"before":null,"after":{"size":500},"after_unknown":{"id":true},"before_sensitive":false,"after_sensitive":false}}]}"#;

pub(crate) fn utf16(text: &str, mark: bool) -> Vec<u8> {
    [0xfeff].into_iter().take(usize::from(mark)).chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect()
}

fn said(folder: &Path, arguments: &[&str]) -> Said {
    let words: Vec<String> = arguments
        .iter()
        .map(
            |word| if word.contains('.') { folder.join(word).to_str().unwrap().to_owned() } else { (*word).to_owned() },
        )
        .collect();
    run(None, &words.iter().map(String::as_str).collect::<Vec<_>>(), &[])
}

#[test]
fn a_plan_in_any_encoding_has_the_projection_of_the_clean_file() {
    let top = folder();
    let save = |name: &str, bytes: &[u8]| std::fs::write(top.path().join(name), bytes).unwrap();
    save("plain.json", PLAN.as_bytes());
    let expected = said(top.path(), &["project", "plain.json"]);
    assert_eq!(expected.code, 0, "{expected:?}");
    for (name, bytes) in [
        ("marked.json", format!("\u{feff}{PLAN}").into_bytes()),
        ("utf16.json", utf16(&PLAN.replace(',', ",\r\n"), true)),
    ] {
        save(name, &bytes);
        let found = said(top.path(), &["project", name]);
        assert_eq!((found.code, &found.out, &found.err), (0, &expected.out, &expected.err), "{name}");
    }
    save("bare-utf16.json", &utf16(PLAN, false));
    let found = said(top.path(), &["project", "bare-utf16.json"]);
    assert!(found.code == 1 && found.err.contains("byte order mark"), "{found:?}");
    let warned = format!("Warning: \u{1b}[31mno configuration file\n{PLAN}\n");
    save("warned.json", warned.as_bytes());
    let found = said(top.path(), &["project", "warned.json"]);
    assert_eq!((found.code, &found.out), (0, &expected.out));
    let note = "note: skipped text around the plan JSON\n";
    assert_eq!(found.err, format!("{note}{}", expected.err));
    save("wrapped.json", format!("[command]/bin/terraform show -json\n{PLAN}\n::debug::0\n").as_bytes());
    let found = said(top.path(), &["project", "wrapped.json"]);
    assert_eq!((found.code, &found.out), (0, &expected.out));
    assert!(found.err.contains("`terraform_wrapper: false`"), "{found:?}");
}

#[test]
fn a_policy_in_any_encoding_is_the_same_policy() {
    let top = folder();
    let save = |name: &str, bytes: &[u8]| std::fs::write(top.path().join(name), bytes).unwrap();
    save("plan.json", PLAN.as_bytes());
    let policy = r#"{"schema":"plangate.policy.v1","max_changes":{"create":0}}"#;
    save("plain.json", policy.as_bytes());
    save("marked.json", format!("\u{feff}{policy}").as_bytes());
    save("utf16.json", &utf16(policy, true));
    let expected = said(top.path(), &["guard", "plan.json", "--policy", "plain.json"]);
    assert_eq!(
        (expected.code, expected.out.as_str()),
        (
            3,
            "Requires manual approval: 1 finding\n  LOW       The number of new resources (1) is over the policy's threshold of 0\n            change-count-exceeded (policy: max_changes.create)\n"
        )
    );
    for name in ["marked.json", "utf16.json"] {
        let found = said(top.path(), &["guard", "plan.json", "--policy", name]);
        assert_eq!((found.code, &found.out, &found.err), (3, &expected.out, &expected.err), "{name}");
    }
}

#[test]
fn project_and_guard_explain_a_file_that_is_no_plan_document() {
    let top = folder();
    std::fs::write(top.path().join("policy.json"), r#"{"schema":"plangate.policy.v1"}"#).unwrap();
    for (name, text, part) in [
        ("plan.tfplan", "PK\x03\x04\x14\0\x08\0tfplan", "this is a binary plan file"),
        ("empty.json", "", "the file is empty"),
        ("log.json", "{\"@level\":\"info\"}\n{\"@level\":\"info\"}\n", "this is the event stream of `plan -json`"),
        ("old.json", r#"{"format_version":"0.2","resource_changes":[]}"#, "Terraform before 1.1"),
        ("edited.json", r#"{"resource_changes":[]}"#, "no `format_version`"),
    ] {
        std::fs::write(top.path().join(name), text).unwrap();
        let project = said(top.path(), &["project", name]);
        assert!(project.code == 1 && project.err.contains(part), "{project:?}");
        let guard = said(top.path(), &["guard", name, "--policy", "policy.json"]);
        assert!(
            guard.code == 3 && guard.out.starts_with("Requires manual approval: ") && guard.out.contains("  plan-"),
            "{guard:?}"
        );
        assert!(guard.err.starts_with(&project.err), "{guard:?} {project:?}");
    }
}

/// Evaluates a file with rules alone on [`PLAN`]: the findings and the messages.
fn judged(rules: &str) -> (String, String) {
    let top = folder();
    std::fs::write(top.path().join("plan.json"), PLAN).unwrap();
    std::fs::write(top.path().join("size.rego"), rules).unwrap();
    let said = said(top.path(), &["guard", "plan.json", "--policy", "size.rego"]);
    assert_eq!(said.code == 0, said.out == "Can be auto-approved: no findings\n", "{said:?}");
    (said.out, said.err)
}

#[test]
fn a_rule_uses_the_fields_of_public_rules_and_a_missing_field_is_a_finding() {
    let size = |condition: &str| {
        judged(&format!(
            "package main\ndeny contains {{\"id\": \"size\", \"address\": r.address}} if {{\n  some r in input.resource_changes\n  {condition}\n  r.change.after.size > 100\n}}\n"
        ))
    };
    for condition in ["r.mode == \"managed\"", "r.name == \"data\"", "endswith(r.provider_name, \"/aws\")"] {
        assert_eq!(
            size(condition).0,
            "Requires manual approval: 1 finding\n  MEDIUM    Custom rule `size` requires manual approval\n            aws_ebs_volume.data\n            own-rule-denied (policy: own_rules)\n",
            "{condition}"
        );
    }
    let (findings, messages) = size("r.values.size > 100");
    assert!(
        findings.starts_with("Requires manual approval: ")
            && findings.contains(" own-rule-error ")
            && findings.contains(" values\n"),
        "{findings}"
    );
    assert!(
        messages.contains("size.rego:4: the rule input has no field `values` here; available: `action_reason`, "),
        "{messages}"
    );
}

#[test]
fn each_mistake_in_a_rule_is_explained_with_its_file_and_line() {
    for (rules, message) in [
        ("package main\ndeny[msg] {\n  msg := \"a\"\n}\n", "size.rego:2: `if` keyword is required before rule body"),
        ("package storage\ndeny contains 1\n", "size.rego:1: the rules of `package storage` are not evaluated"),
        ("package main\ndenied contains 1\n", "size.rego:2: `denied` is not evaluated"),
        ("package main\ndeny contains 1 if {\n  1 >\n}\n", "size.rego:4: "),
        (
            "package main\ndeny contains 1 if {\n  startwith(\"a\", \"b\")\n}\n",
            "size.rego:3: the function `startwith` is not available",
        ),
    ] {
        let (findings, messages) = judged(rules);
        assert!(
            findings.starts_with("Requires manual approval: ") && findings.contains(" own-rule-error "),
            "{rules}: {findings}"
        );
        assert!(messages.starts_with(message), "{rules}: {messages}");
    }
    let (findings, messages) = judged("package main\ndeny contains \"ask the storage team\"\n");
    assert!(findings.contains("Custom rule `deny` requires manual approval"), "{findings}");
    assert!(
        messages.starts_with("text of `deny`: ask the storage team\nfindings do not include `deny` message strings; "),
        "{messages}"
    );
}
