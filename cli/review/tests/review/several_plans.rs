use serde_json::{Value, json};

use crate::project::{Project, log_group, open_ssh, plan, row};

fn function(action: &str, account: Option<&str>, region: &str) -> String {
    let values = json!({ "function_name": "mail", "region": region });
    let side = |absent: &[&str]| if absent.contains(&action) { &Value::Null } else { &values };
    let role = json!({ "arn": account.map(|id| format!("arn:aws:iam::{id}:role/a")) });
    let function = row("aws_lambda_function.mail", action, side(&["create"]), side(&["delete", "forget"]));
    plan([function, row("aws_iam_role.a", "no-op", &role, &role)]).to_string()
}

#[test]
fn plans_conflict_only_about_one_object_in_a_known_account_and_region() {
    const OWN: Option<&str> = Some("111122223333");
    for (action, other_action, accounts, region, conflicts) in [
        ("create", "no-op", [OWN, OWN], "eu-west-1", true),
        ("create", "create", [OWN, OWN], "eu-west-1", true),
        ("delete", "no-op", [OWN, OWN], "eu-west-1", true),
        ("forget", "no-op", [OWN, OWN], "eu-west-1", false),
        ("create", "no-op", [OWN, OWN], "us-east-1", false),
        ("create", "no-op", [OWN, Some("444455556666")], "eu-west-1", false),
        ("create", "create", [None, None], "eu-west-1", false),
    ] {
        let project = Project::new();
        project.write("orders.json", function(action, accounts[0], "eu-west-1"));
        project.write("shop.json", function(other_action, accounts[1], region));

        let text = project.review(".").out;
        assert_eq!(
            text.contains("`shop: aws_lambda_function.mail`"),
            conflicts,
            "{action} {accounts:?} {region}: {text}"
        );
    }
}

#[test]
fn a_destroyed_object_names_its_user_in_another_plan() {
    let project = Project::new();
    let database = json!({ "vpc_security_group_ids": ["sg-4717b0a6"] });
    project.write("app.json", plan([row("aws_db_instance.db", "no-op", &database, &database)]).to_string());
    project.write(
        "network.json",
        plan([row("aws_security_group.web", "delete", &json!({ "id": "sg-4717b0a6" }), &Value::Null)]).to_string(),
    );

    let names_user = |arguments| project.review(arguments).out.contains("`aws_db_instance.db` in plan `app`");
    assert!(names_user(".") && names_user(". --json") && !names_user("network.json"));
}

#[test]
fn equal_changes_are_shown_once_and_the_odd_plan_is_named() {
    let project = Project::new();
    for number in 0..10 {
        let odd = (number == 7).then(|| open_ssh("aws_security_group.debug"));
        project.write(&format!("shop{number}/plan.json"), plan([log_group("a")].into_iter().chain(odd)).to_string());
    }

    for format in ["", "--markdown", "--html -"] {
        let text = project.review(&format!(". {format}")).out;
        for part in ["1 critical", " 10 plans", "Same change in 10", "Only in shop7"] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }
}
