//! A large plan has the findings of a small one, or its review is incomplete.

use serde_json::{Value, json};

use crate::project::{Project, create, plan, row};

const READ_QUEUE: [&str; 3] = ["sqs:ReceiveMessage", "sqs:DeleteMessage", "sqs:GetQueueAttributes"];
const SHARED: &str = "arn:aws:iam::111122223333:policy/shared";

fn arn(service: &str, name: &str) -> String {
    format!("arn:aws:{service}:eu-west-1:111122223333:{name}")
}

fn policy(actions: &[&str], resources: &[String]) -> String {
    json!({ "Version": "2012-10-17", "Statement": [{ "Effect": "Allow", "Action": actions, "Resource": resources }] })
        .to_string()
}

fn same(address: &str, values: &Value) -> Value {
    row(address, "no-op", values, values)
}

/// Each function reads its queue by an inline policy, and has the `shared` resources too. The last one loses an action.
fn functions(count: usize, shared: &[String]) -> Value {
    let text = policy(&READ_QUEUE, shared);
    let mut rows = vec![same("aws_iam_policy.shared", &json!({ "arn": SHARED, "name": "shared", "policy": text }))];
    for number in 1..=count {
        let name = format!("f{number}");
        let role = format!("arn:aws:iam::111122223333:role/{name}");
        let (queue, function) = (arn("sqs", &name), arn("lambda", &format!("function:{name}")));
        let own = |actions: &[&str]| json!({ "name": "own", "role": name, "policy": policy(actions, std::slice::from_ref(&queue)) });
        let address = format!("aws_iam_role_policy.{name}");
        rows.push(if number == count {
            row(&address, "update", &own(&READ_QUEUE), &own(&READ_QUEUE[1..]))
        } else {
            same(&address, &own(&READ_QUEUE))
        });
        let others = [
            ("aws_iam_role", json!({ "name": name, "arn": role })),
            ("aws_iam_role_policy_attachment", json!({ "role": name, "policy_arn": SHARED })),
            ("aws_sqs_queue", json!({ "name": name, "arn": queue })),
            ("aws_lambda_function", json!({ "function_name": name, "arn": function, "role": role })),
            (
                "aws_lambda_event_source_mapping",
                json!({ "id": name, "function_name": function, "event_source_arn": queue, "enabled": true }),
            ),
        ];
        rows.extend(others.map(|(kind, values)| same(&format!("{kind}.{name}"), &values)));
    }
    plan(rows)
}

fn findings(project: &Project) -> Vec<Value> {
    project.json("plan.json")["plans"][0]["findings"].as_array().unwrap().clone()
}

#[test]
fn unchanged_holders_use_up_no_steps() {
    // Only a search of every pair of positions tells that these do not match.
    let shared = Vec::from_iter((0..120).map(|team| format!("arn:aws:sqs:*:*:shared-queues-of-team-{team}-*")));
    for count in [150, 200, 2000] {
        let project = Project::with_plan(&functions(count, &shared));
        let found = findings(&project);
        let graded = Vec::from_iter(found.iter().map(|one| json!([one["severity"], one["reasons"]])));
        assert_eq!(graded, [json!(["high", ["access-missing"]]), json!(["medium", ["access-reduced"]])], "{count}");
        assert!(found[1]["headline"].as_str().unwrap().contains(&format!("`f{count}`")), "{}", found[1]);
        assert_eq!(project.review("plan.json --fail-on high").code, 3);
    }
}

#[test]
fn a_change_of_a_policy_that_many_roles_share_has_the_findings_of_a_small_plan() {
    let (plain, open) = ("arn:aws:sqs:eu-west-1:111122223333:team-#", "arn:aws:sqs:*:*:*-team#-*");
    for (pattern, lost_actions, lost_resources) in [(plain, 0, 1), (open, 0, 1), (plain, 1, 0)] {
        let shared: Vec<_> = (0..120).map(|team| pattern.replace('#', &team.to_string())).collect();
        let [few, many] = [3, 150].map(|count| {
            let mut plan = functions(count, &shared);
            let change = &mut plan["resource_changes"][0]["change"];
            change["actions"] = json!(["update"]);
            change["after"]["policy"] = policy(&READ_QUEUE[lost_actions..], &shared[lost_resources..]).into();
            let found = findings(&Project::with_plan(&plan));
            found.iter().map(|one| json!([one["severity"], one["reasons"]])).collect::<Vec<_>>()
        });
        assert!(few.contains(&json!(["high", ["access-missing"]])), "{few:?}");
        assert_eq!(few, many, "{pattern} {lost_actions}");
    }
}

/// Plans that each exhaust another limit.
fn too_large() -> [Value; 4] {
    let slow = |length| Vec::from_iter((0..2).map(|end| arn("sqs", &format!("*{}{end}*", "?".repeat(length)))));
    let mut every_role = functions(300, &slow(8000));
    let changes = every_role["resource_changes"].as_array_mut().unwrap();
    for function in changes.iter_mut().filter(|one| one["type"] == "aws_lambda_function") {
        function["change"]["actions"] = json!(["update"]);
        function["change"]["after"]["timeout"] = 20.into();
    }
    let long_pattern = functions(1, &[format!("*{}*", "?".repeat(30_000))]);

    let rule = |port| json!({ "security_group_id": "sg-1", "ip_protocol": "tcp", "from_port": port, "to_port": port, "cidr_ipv4": "10.0.0.0/8" });
    let delete =
        |port| row(&format!("aws_vpc_security_group_ingress_rule.r{port}"), "delete", &rule(port), &Value::Null);

    let ports = Vec::from_iter((0..1001).map(|port| port.to_string()));
    let firewall = json!({ "allow": [{ "protocol": "tcp", "ports": ports }], "source_ranges": ["0.0.0.0/0"] });
    [every_role, long_pattern, plan((0..1700).map(delete)), plan([create("google_compute_firewall.a", &firewall)])]
}

#[test]
fn a_spent_budget_makes_the_review_incomplete() {
    for (position, plan) in too_large().iter().enumerate() {
        let printed = Project::with_plan(plan).review("plan.json --fail-on critical --json");
        let review: Value = serde_json::from_str(&printed.out).unwrap();
        let found = review["plans"][0]["findings"].as_array().unwrap();
        let incomplete = found.iter().filter(|one| one["reasons"] == json!(["guardrail-error"]));
        assert_eq!((printed.code, incomplete.count()), (1, 1), "{position}: {}", printed.err);
    }
}

#[test]
fn a_spent_budget_fails_only_the_forbid_entries_that_depend_on_it() {
    let [_, plan, ..] = too_large();
    let project = Project::with_plan(&plan);
    for (field, value, code) in [
        ("reasons", "access-missing", 3),
        ("reasons", "protected-resource-deleted", 1),
        ("types", "aws_db_instance", 1),
    ] {
        let entry = json!({ "name": "never", "message": "No.", field: [value] });
        project.write("policy.json", json!({ "schema": "plangate.policy.v1", "forbid": [entry] }).to_string());
        assert_eq!(project.review("plan.json --policy policy.json").code, code, "{value}");
    }
}

#[test]
fn a_long_name_is_found_whole() {
    let name = arn("sqs", &"q".repeat(1 << 20));
    for (used, is_user) in [(name.clone(), true), (format!("{}x", &name[..name.len() - 1]), false)] {
        let queue = row("aws_sqs_queue.a", "delete", &json!({ "arn": name }), &Value::Null);
        let project = Project::with_plan(&plan([queue, same("aws_sns_topic.b", &json!({ "target": used }))]));
        assert_eq!(json!(findings(&project)).to_string().contains("aws_sns_topic.b"), is_user);
    }
}

#[test]
fn only_a_name_over_the_limit_is_refused() {
    for (attribute, length, code) in
        [("name", 2 << 20, 0), ("name", (2 << 20) + 1, 1), ("id", 8 << 20, 1), ("policy", 3 << 20, 0)]
    {
        let queue = same("aws_sqs_queue.a", &json!({ attribute: "q".repeat(length) }));
        let printed = Project::with_plan(&plan([queue])).review("plan.json");
        assert_eq!((printed.code, printed.err.contains("plan-unparseable")), (code, code == 1), "{attribute} {length}");
    }
}
