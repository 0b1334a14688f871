//! A pattern that restricts also matches without instance keys.

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, create, plan, row};

fn review(change: Value, mut policy: Value, arguments: &str) -> crate::project::Printed {
    let project = Project::with_plan(&plan([change]));
    policy["schema"] = "plangate.policy.v1".into();
    project.write("policy.json", policy.to_string());
    project.review(&format!("plan.json --policy policy.json {arguments}"))
}

fn delete(address: &str) -> Value {
    row(address, "delete", &json!({ "input": "a" }), &Value::Null)
}

#[test]
fn a_block_does_not_escape_by_getting_instances() {
    for (pattern, address, is_match) in [
        ("module.db.*", "module.db.terraform_data.store", true),
        ("module.db.*", "module.db[0].terraform_data.store", true),
        ("module.db.*", r#"module.db["a].b"].terraform_data.store"#, true),
        ("terraform_data.store", "terraform_data.store[1]", true),
        (r#"module.env["prod"].module.db.*"#, r#"module.env["prod"].module.db[0].terraform_data.store"#, true),
        (r#"module.env["prod"].module.db.*"#, r#"module.env["test"].module.db[0].terraform_data.store"#, false),
        ("terraform_data.store[0]", "terraform_data.store[1]", false),
        ("module.db.*", "module.dbs[0].terraform_data.store", false),
        ("module.db.*", r#"module.a["module.db.x"].terraform_data.store"#, false),
    ] {
        let forbid = |reasons| json!({ "forbid": [{ "name": "keep", "message": "No.", "reasons": reasons, "addresses": [pattern] }] });
        for policy in [forbid(json!([])), forbid(json!(["protected-resource-deleted"]))] {
            assert_eq!(review(delete(address), policy, "").code, if is_match { 3 } else { 0 }, "{pattern} {address}");
        }

        for (policy, reason) in [
            (json!({ "protect": [{ "addresses": [pattern], "on": ["delete"] }] }), "protected-resource-deleted"),
            (json!({ "gate_resources": [pattern] }), "touches-gate"),
        ] {
            assert_eq!(review(delete(address), policy, "--json").out.contains(reason), is_match, "{reason} {address}");
        }
    }
}

#[test]
fn a_forbidden_module_has_its_resources_inside_any_instance() {
    let policy = json!({ "forbid": [{ "name": "keep", "message": "No.", "addresses": ["module.env.module.db"] }] });
    for (address, code) in
        [("module.env[0].module.db[1].terraform_data.a", 3), ("module.env[0].module.dbs.terraform_data.a", 0)]
    {
        assert_eq!(review(delete(address), policy.clone(), "").code, code, "{address}");
    }
}

#[test]
fn a_withheld_path_can_leave_out_positions() {
    let function = json!({ "environment": [{ "variables": { "OWNER": "lemon-walrus", "STAGE": "shop-blue" } }] });
    let policy =
        json!({ "withhold": [{ "types": ["aws_lambda_function"], "paths": ["environment.variables.OWNER"] }] });
    let shown = FORMATS.map(|format| review(create("aws_lambda_function.a", &function), policy.clone(), format).out);
    assert!(!shown.concat().contains("lemon-walrus") && shown[0].contains("shop-blue"), "{shown:?}");
}
