use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, log_group, open_ssh, plan, row};

fn id(review: &Value, plan: usize, finding: usize) -> String {
    review["plans"][plan]["findings"][finding]["id"].as_str().unwrap().to_owned()
}

fn database(name: &str) -> Value {
    let before = json!({ "identifier": name, "skip_final_snapshot": true, "password": SECRET });
    let mut deletion = row("aws_db_instance.a", "delete", &before, &Value::Null);
    deletion["change"]["before_sensitive"] = json!({ "password": true });
    deletion
}

#[test]
fn an_accepted_finding_is_shown_with_its_reason_and_only_leaves_the_threshold() {
    let project = Project::with_plan(&plan([database("orders"), open_ssh("aws_security_group.a")]));
    let [first, second] = [0, 1].map(|finding| id(&project.json("-"), 0, finding));
    let both = format!("--accept {first}:empty --accept {}", second.to_uppercase());

    assert_eq!(project.review(&format!("- --fail-on high --accept {first}")).code, 3);
    assert_eq!(project.review(&format!("- --fail-on unchecked {both}")).code, 3);
    for format in FORMATS {
        let printed = project.review(&format!("- --fail-on low {both} {format}"));
        assert!(printed.code == 0 && printed.out.contains("empty") && printed.out.contains(&first), "{printed:?}");
    }

    let review = project.json(&format!("- {both}"));
    assert_eq!((&review["verdict"], &review["severities"]["critical"]), (&json!("needs-review"), &json!(2)));
    assert_eq!(review["plans"][0]["findings"][0]["accepted"], json!({ "reason": "empty" }));
    assert_eq!(project.review("- --accept all").code, 2);
}

#[test]
fn an_id_follows_the_name_of_the_plan_and_the_redacted_change_of_its_resource() {
    let id_of = |name: &str, rows: &[Value]| {
        let project = Project::new();
        project.write(name, plan(rows.to_vec()).to_string());
        id(&project.json(name), 0, 0)
    };
    let original = id_of("dev.json", &[database("orders")]);
    let mut rotated = database("orders");
    rotated["change"]["before"]["password"] = "another-password-9".into();

    assert_eq!(id_of("dev.json", &[log_group("a"), database("orders")]), original);
    assert_eq!(id_of("dev.json", &[rotated]), original);
    assert_ne!(id_of("dev.json", &[database("customers")]), original);
    assert_ne!(id_of("prod.json", &[database("orders")]), original);
}

#[test]
fn in_a_repository_an_id_is_the_same_from_every_directory() {
    let project = Project::new();
    for name in ["dev", "prod"] {
        project.write(&format!("envs/{name}/plan.json"), plan([database("orders")]).to_string());
    }
    let id_in = |directory: &str, path: &str| {
        id(&serde_json::from_str(&project.review_in(directory, &format!("--json {path}")).out).unwrap(), 0, 0)
    };
    let ways = [("", "envs/dev/plan.json"), ("envs/dev", "plan.json"), ("envs/prod", "../dev/plan.json"), ("", "envs")];
    let by_typed_path = id_in("envs/dev", "plan.json");
    assert_eq!(by_typed_path, "36404cec039d");

    project.write(".git", "gitdir: elsewhere");
    let present = id_in("", "envs/dev/plan.json");
    for (directory, path) in ways {
        assert_eq!(id_in(directory, path), present, "{directory} {path}");
        let printed = project.review_in(directory, &format!("--json {path} --accept {present}:read"));
        let review: Value = serde_json::from_str(&printed.out).unwrap();
        assert_eq!(review["plans"][0]["findings"][0]["accepted"], json!({ "reason": "read" }), "{printed:?}");
    }
    assert_eq!(project.review_in("envs/dev", &format!("plan.json --fail-on high --accept {by_typed_path}")).code, 3);
    assert_eq!(project.review_in("envs/prod", &format!("plan.json --fail-on high --accept {present}")).code, 3);
}

#[test]
fn a_finding_that_two_plans_share_is_accepted_in_one() {
    let project = Project::new();
    for name in ["dev", "prod"] {
        project.write(&format!("out/{name}.json"), plan([open_ssh("aws_security_group.a")]).to_string());
    }
    let [dev, prod] = [0, 1].map(|plan| id(&project.json("out"), plan, 0));
    assert!(project.review("out --markdown").out.contains(&format!("id {dev} in dev, id {prod} in prod")));

    let printed = project.review(&format!("out --fail-on high --accept {dev}"));
    assert!(printed.code == 3 && printed.err.contains("`prod`"), "{printed:?}");
    assert_eq!(project.json(&format!("out --accept {dev}"))["findings"].as_array().unwrap().len(), 2);
}

#[test]
fn what_is_forbidden_unreviewable_or_incomplete_is_not_accepted() {
    let accepting = |project: &Project, arguments: &str| {
        let arguments = format!("{arguments} --fail-on high --accept {}", id(&project.json(arguments), 0, 0));
        assert_eq!(project.json(&arguments)["plans"][0]["findings"][0]["accepted"], Value::Null, "{arguments}");
        project.review(&arguments).code
    };

    let project = Project::with_plan(&plan([database("orders")]));
    let forbid = json!([{ "name": "keep", "message": "No.", "reasons": ["protected-resource-deleted"] }]);
    project.write("policy", json!({ "schema": "plangate.policy.v1", "forbid": forbid }).to_string());
    assert_eq!(accepting(&project, "- --policy policy"), 3);
    assert_eq!(accepting(&project, "- missing.json"), 1);

    let rule = |port, range| json!({ "from_port": port, "to_port": port, "protocol": "tcp", "cidr_blocks": [range] });
    let mut group =
        create("aws_security_group.a", &json!({ "ingress": [rule(22, json!("0.0.0.0/0")), rule(5432, Value::Null)] }));
    group["change"]["after_unknown"] = json!({ "ingress": [{}, { "cidr_blocks": [true] }] });
    assert_eq!(accepting(&Project::with_plan(&plan([group])), "- --allow-unknown"), 3);
}
