//! Hiding a value does not decide its grade.

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, plan, row};

const GATE: &str = "- --fail-on high";

fn marked(mut change: Value, attribute: &str) -> Project {
    for side in ["before_sensitive", "after_sensitive"] {
        change["change"][side] = json!({ attribute: true });
    }
    Project::with_plan(&plan([change]))
}

fn updated(address: &str, attribute: &str, before: &Value, after: &Value) -> Project {
    marked(row(address, "update", &json!({ attribute: before }), &json!({ attribute: after })), attribute)
}

/// The severity and the reasons of the first finding, and the exit code.
fn result(project: &Project) -> (Value, Value, i32) {
    let mut review = project.json(GATE)["plans"][0].take();
    assert_eq!((&review["verdict"], &review["unreviewable"]), (&json!("needs-review"), &json!(false)));
    let finding = review["findings"].get_mut(0).map_or(Value::Null, Value::take);
    (finding["severity"].clone(), finding["reasons"].clone(), project.review(GATE).code)
}

#[test]
fn a_hidden_rule_has_the_severity_of_a_visible_one() {
    let rule = |port: u16, range: &str| json!({ "from_port": port, "to_port": port, "protocol": "tcp", "cidr_blocks": [range], "description": SECRET });
    let [office, other] = [rule(443, "10.71.0.0/16"), rule(8443, "10.72.0.0/16")];
    for (after, expected) in [
        (json!([office, other, rule(5432, "0.0.0.0/0")]), (json!("critical"), json!(["access-widened"]), 3)),
        (json!([office, other, rule(5432, "10.73.0.0/16")]), (json!("medium"), json!(["access-widened"]), 0)),
        (json!([office]), (json!("high"), json!(["access-lost"]), 3)),
        (json!([other, office]), (Value::Null, Value::Null, 0)),
    ] {
        let project = updated("aws_security_group.db", "ingress", &json!([office, other]), &after);
        assert_eq!(result(&project), expected);
        for format in FORMATS {
            let shown = project.review(&format!("{GATE} {format}")).out;
            assert!(
                ["10.7", "0.0.0.0", "5432 ", "internet"].iter().all(|part| !shown.contains(part)),
                "{format}: {shown}"
            );
        }
    }
}

#[test]
fn an_ordinary_edit_beside_a_secret_is_not_checked_and_never_routine() {
    let conditions =
        |paths: Value| json!([{ "http_header": [{ "values": [SECRET] }] }, { "path_pattern": [{ "values": paths }] }]);
    let rule =
        updated("aws_lb_listener_rule.api", "condition", &conditions(json!(["/a"])), &conditions(json!(["/a", "/b"])));
    let cache = marked(create("aws_elasticache_replication_group.a", &json!({ "auth_token": SECRET })), "auth_token");
    for project in [rule, cache] {
        assert_eq!(result(&project), (Value::Null, Value::Null, 0));
        assert_eq!(project.review("- --fail-on unchecked").code, 3);
    }
}

#[test]
fn a_secret_external_id_hides_no_new_account() {
    let trust = |accounts: Value| {
        let condition = json!({ "StringEquals": { "sts:ExternalId": SECRET } });
        json!(json!({ "Statement": [{ "Effect": "Allow", "Action": "sts:AssumeRole", "Principal": { "AWS": accounts }, "Condition": condition }] }).to_string())
    };
    let [one, two] = [trust(json!(["444455556666"])), trust(json!(["444455556666", "777788889999"]))];
    assert_eq!(result(&updated("aws_iam_role.a", "assume_role_policy", &one, &two)).0, "high");
}

#[test]
fn a_redacted_change_without_a_grade_is_high_and_fails_every_level() {
    let rule =
        json!({ "from_port": 22, "to_port": 22, "protocol": "tcp", "cidr_blocks": [null], "description": SECRET });
    let mut change = row("aws_security_group.a", "update", &json!({ "ingress": [] }), &json!({ "ingress": [rule] }));
    change["change"]["after_unknown"] = json!({ "ingress": [{ "cidr_blocks": [true] }] });
    let project = marked(change, "ingress");

    let review = project.json(GATE)["plans"][0].take();
    assert_eq!((&review["findings"][0]["severity"], &review["unreviewable"]), (&json!("high"), &json!(true)));
    for flags in ["--fail-on critical", "--fail-on high --allow-unknown"] {
        assert_eq!(project.review(&format!("- {flags}")).code, 3, "{flags}");
    }
}

#[test]
fn a_finding_about_a_hidden_value_cannot_be_accepted() {
    let open = json!([{ "from_port": 22, "to_port": 22, "protocol": "tcp", "cidr_blocks": ["0.0.0.0/0"] }]);
    let project = updated("aws_security_group.a", "ingress", &json!([]), &open);
    let id = project.json(GATE)["plans"][0]["findings"][0]["id"].take();
    assert_eq!(project.review(&format!("{GATE} --accept {}", id.as_str().unwrap())).code, 3);
}
