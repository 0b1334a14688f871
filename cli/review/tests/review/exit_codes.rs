use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, log_group, open_ssh, plan, row};

fn codes(plan: &Value, flags: &str) -> [i32; 5] {
    let project = Project::with_plan(plan);
    let levels = ["", "--fail-on CRITICAL", "--fail-on high", "--fail-on medium", "--fail-on low"];
    levels.map(|level| project.review(&format!("plan.json {level} {flags}")).code)
}

#[test]
fn only_a_finding_at_or_above_the_level_fails() {
    let deletion = row("terraform_data.old", "delete", &json!({ "id": "a" }), &Value::Null);

    assert_eq!(codes(&plan([log_group("a")]), ""), [0; 5]);
    assert_eq!(codes(&plan([deletion]), ""), [0, 0, 0, 3, 3]);
    for format in FORMATS {
        assert_eq!(codes(&plan([open_ssh("aws_security_group.a")]), format), [0, 3, 3, 3, 3], "{format}");
    }
}

#[test]
fn neither_many_findings_nor_a_long_address_hides_a_critical_one() {
    let deletions = (0..150).map(|n| row(&format!("terraform_data.a{n}"), "delete", &json!({}), &Value::Null));
    let project =
        Project::with_plan(&plan(deletions.chain([open_ssh(&format!("aws_security_group.{}", "z".repeat(600)))])));

    assert_eq!(project.review("plan.json --fail-on critical").code, 3);
    assert_eq!(project.json("plan.json")["plans"][0]["records"].as_array().unwrap().len(), 151);
}

#[test]
fn access_that_cannot_be_reviewed_fails_every_level_unless_it_is_allowed() {
    for (address, after, mask, attribute, at_high) in [
        ("aws_iam_policy.a", json!({}), "after_unknown", "policy", 0),
        ("aws_iam_role_policy_attachment.a", json!({ "role": "a" }), "after_unknown", "policy_arn", 0),
        ("aws_iam_policy.a", json!({ "policy": SECRET }), "after_sensitive", "policy", 3),
    ] {
        let mut change = create(address, &after);
        change["change"][mask] = json!({ attribute: true });
        let plan = plan([change]);

        assert_eq!(codes(&plan, ""), [0, 3, 3, 3, 3], "{address} {mask}");
        assert_eq!(codes(&plan, "--allow-unknown"), [0, 0, at_high, 3, 3], "{address} {mask}");
    }
}

#[test]
fn an_errored_plan_or_an_unknown_action_never_passes() {
    let mut errored = plan([log_group("a")]);
    errored["errored"] = true.into();

    for plan in [errored, plan([row("terraform_data.a", "teleport", &json!({}), &json!({}))])] {
        FORMATS.iter().for_each(|format| assert_eq!(codes(&plan, format), [1; 5], "{format}"));
    }
}

#[test]
fn a_policy_adds_its_rules_and_its_budget() {
    let project = Project::with_plan(&plan([log_group("a")]));
    project.write("small.yaml", "schema: plangate.policy.v1\nprojection_budget_bytes: 10\n");
    project.write("deny.rego", "package main\ndeny contains {\"id\": \"never\"} if regex.match(`\\w`, \"a\")\n");
    project.write("broken.rego", "package main\ndeny contains");

    let denied = project.review("plan.json --policy deny.rego --fail-on medium");
    assert!(denied.code == 3 && denied.out.contains("Custom rule `never`"), "{denied:?}");
    for (policy, error) in
        [("small.yaml", "projection-over-budget"), ("broken.rego", "own-rule-error"), ("none", "cannot read")]
    {
        let printed = project.review(&format!("plan.json --policy {policy}"));
        assert!(printed.code == 1 && printed.err.contains(error), "{printed:?}");
    }
}

#[test]
fn findings_about_an_installation_or_auto_approval_are_left_out() {
    let mut plan = plan((0..20).map(|n| log_group(&format!("a{n}"))));
    plan["configuration"] = json!({
        "provider_config": { "aws": { "name": "aws", "expressions": { "profile": { "constant_value": "dev" } } } },
        "root_module": { "resources": [{ "address": "data.terraform_remote_state.a", "mode": "data", "type": "terraform_remote_state" }] },
    });

    assert_eq!(codes(&plan, ""), [0; 5]);
}

#[test]
fn two_formats_are_a_usage_error() {
    for flags in ["--json --sarif", "--markdown --html -"] {
        assert_eq!(Project::new().review(flags).code, 2, "{flags}");
    }
}

#[test]
fn a_forbidden_change_fails_without_a_level_unless_the_entry_only_warns() {
    for (mode, code) in [("enforce", 3), ("warn", 0)] {
        let project = Project::with_plan(&plan([open_ssh("aws_security_group.a")]));
        let entry = json!({ "name": "private", "message": "Use the VPN.", "grades": ["public"], "mode": mode });
        project.write("policy.json", json!({ "schema": "plangate.policy.v1", "forbid": [entry] }).to_string());

        for format in FORMATS {
            let output = project.review(&format!("plan.json --policy policy.json {format}"));
            assert_eq!(output.code, code, "{format}");
            assert!(output.out.contains("VPN"), "{format}");
        }
    }
}
