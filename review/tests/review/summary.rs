//! What changes, in the names of the workspace.

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, plan, row};

fn unchanged(address: &str, values: &Value) -> Value {
    row(address, "no-op", values, values)
}

fn update(address: &str, before: &Value, changes: &Value) -> Value {
    let mut after = before.clone();
    after.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    row(address, "update", before, &after)
}

fn with(mut row: Value, field: &str, value: Value) -> Value {
    row["change"][field] = value;
    row
}

fn group(label: &str, name: &str) -> Value {
    unchanged(&format!("aws_security_group.{label}"), &json!({ "id": format!("sg-0{}", label.len()), "name": name }))
}

fn https(group: &str, from: &str) -> Value {
    let [group, from] = [group, from].map(|label| format!("sg-0{}", label.len()));
    let rule = json!({ "security_group_id": group, "referenced_security_group_id": from, "ip_protocol": "tcp", "from_port": 443, "to_port": 443 });
    create("aws_vpc_security_group_ingress_rule.https", &rule)
}

fn allowing(actions: &[&str]) -> String {
    json!({ "Statement": [{ "Effect": "Allow", "Action": actions, "Resource": "*" }] }).to_string()
}

fn task(flag: &str, more: &[&str]) -> String {
    let variables = more.iter().map(|name| json!({ "name": name, "value": "1" }));
    let variables: Vec<Value> = variables.chain([json!({ "name": "ANALYTICS", "value": flag })]).collect();
    json!([{ "name": "app", "image": "shop:1", "environment": variables }]).to_string()
}

fn cases() -> Vec<(&'static str, Vec<Value>)> {
    let role = || unchanged("aws_iam_role.web", &json!({ "id": "web", "name": "web" }));
    let costs = json!({ "arn": "arn:aws:iam::111122223333:policy/costs", "name": "costs", "policy": allowing(&["s3:ListBucket"]) });
    let attachment = |policy: &Value| json!({ "role": "web", "policy_arn": policy });
    let subnet = |number| {
        with(create(&format!("aws_subnet.a[{number}]"), &json!({})), "after_unknown", json!({ "vpc_id": true }))
    };
    let database =
        |name| create(&format!("aws_db_instance.{name}"), &json!({ "engine": "postgres", "identifier": name }));
    let definition = json!({ "family": "admin", "container_definitions": task("true", &[]) });
    let revision = update(
        "aws_ecs_task_definition.admin",
        &definition,
        &json!({ "container_definitions": task("false", &["ACT_AS_USER"]) }),
    );
    let alarm = |name| {
        update(
            &format!("aws_cloudwatch_metric_alarm.{name}"),
            &json!({ "alarm_name": name, "period": 60 }),
            &json!({ "period": 300 }),
        )
    };
    let release = |image| {
        let before = json!({ "function_name": "api", "image_uri": "registry.example/team/api:7" });
        update("aws_lambda_function.api", &before, &json!({ "image_uri": image }))
    };
    let cluster = |name| {
        let network = json!([{ "endpoint_public_access": true, "public_access_cidrs": ["0.0.0.0/0"] }]);
        create(&format!("aws_eks_cluster.{name}"), &json!({ "name": name, "vpc_config": network }))
    };

    vec![
        (
            "a rule between two groups",
            vec![group("jobs", "shop-jobs"), group("endpoints", "shop-endpoints"), https("jobs", "endpoints")],
        ),
        ("two groups with one name", vec![group("jobs", "web"), group("endpoints", "web"), https("jobs", "endpoints")]),
        (
            "importance, not number",
            (0..9)
                .map(subnet)
                .chain([
                    create("aws_vpc.a", &json!({})),
                    create("aws_kms_key.a", &json!({})),
                    database("a"),
                    database("b"),
                ])
                .collect(),
        ),
        ("a variable of a task", vec![with(revision, "actions", json!(["delete", "create"]))]),
        ("a release", vec![release("registry.example/team/api:8")]),
        ("a release from another registry", vec![release("other.example/team/api:8")]),
        (
            "a policy of a role",
            vec![
                role(),
                unchanged("aws_iam_role_policy_attachment.a", &attachment(&costs["arn"])),
                update(
                    "aws_iam_policy.costs",
                    &costs,
                    &json!({ "policy": allowing(&["s3:ListBucket", "s3:PutObject"]) }),
                ),
            ],
        ),
        (
            "a role of another workspace",
            vec![create(
                "aws_iam_role_policy_attachment.a",
                &attachment(&json!("arn:aws:iam::aws:policy/ReadOnlyAccess")),
            )],
        ),
        ("an unknown type", vec![create("aws_ebs_encryption_by_default.a", &json!({ "enabled": true }))]),
        (
            "all three lines",
            ["a", "b", "c", "d"]
                .map(alarm)
                .into_iter()
                .chain([database("new"), row("aws_sqs_queue.old", "delete", &json!({ "name": "old" }), &Value::Null)])
                .collect(),
        ),
        ("equal headlines", vec![cluster("blue"), cluster("green")]),
    ]
}

#[test]
fn a_review_begins_with_what_changes() {
    let texts = cases().into_iter().map(|(name, rows)| {
        let markdown = Project::with_plan(&plan(rows)).review("plan.json --markdown").out;
        let open =
            markdown.lines().skip(1).take_while(|line| !line.starts_with("<details")).filter(|line| !line.is_empty());
        format!("# {name}\n{}\n", open.collect::<Vec<_>>().join("\n"))
    });
    insta::assert_snapshot!(texts.collect::<Vec<_>>().join("\n"));
}

#[test]
fn a_name_changes_no_id_and_no_count() {
    let reviews = [("shop-jobs", "shop-endpoints"), ("a", "b")].map(|(one, other)| {
        Project::with_plan(&plan([group("jobs", one), group("endpoints", other), https("jobs", "endpoints")]))
            .json("plan.json")
    });
    let [first, second] = reviews.each_ref().map(|review| &review["plans"][0]["findings"][0]);
    assert_ne!(first["headline"], second["headline"]);
    assert_eq!((&first["id"], &reviews[0]["severities"]), (&second["id"], &reviews[1]["severities"]));
}

#[test]
fn a_secret_in_the_name_or_the_key_of_an_unchanged_resource_is_in_no_output() {
    let mark = |row, name: &str| {
        with(with(row, "before_sensitive", json!({ name: true })), "after_sensitive", json!({ name: true }))
    };
    let owner = mark(unchanged("aws_db_instance.a", &json!({ "password": SECRET })), "password");
    let keyed = unchanged(&format!("aws_security_group.jobs[\"{SECRET}\"]"), &json!({ "id": "sg-04" }));

    for named in [mark(group("jobs", SECRET), "name"), group("jobs", &format!("jobs-{SECRET}")), keyed] {
        let project = Project::with_plan(&plan([
            owner.clone(),
            named,
            group("endpoints", "shop-endpoints"),
            https("jobs", "endpoints"),
        ]));
        project.write("main.tf", "resource aws_db_instance a {}\nresource aws_security_group jobs {}\nresource aws_security_group endpoints {}\nresource aws_vpc_security_group_ingress_rule https {}");
        // Each review is searched for the secret.
        FORMATS
            .iter()
            .for_each(|format| assert_eq!(project.review(&format!("plan.json --configuration . {format}")).code, 0));
        let review = project.json("plan.json --configuration .")["plans"][0].take();
        assert!(review["summary"].to_string().contains("aws_security_group.jobs"), "{review}");
    }
}

#[test]
fn a_name_that_is_computed_from_a_secret_is_not_shown() {
    let files = "variable token { sensitive = true }\nresource terraform_data a { input = var.token }\n\
        resource aws_security_group jobs { name = upper(terraform_data.a.output) }\nresource aws_vpc_security_group_ingress_rule https {}";
    let owner = unchanged("terraform_data.a", &json!({ "input": SECRET, "output": SECRET }));
    let owner =
        with(with(owner, "before_sensitive", json!({ "input": true })), "after_sensitive", json!({ "input": true }));
    let whole = plan([owner, group("jobs", &SECRET.to_uppercase()), https("jobs", "endpoints")]);
    let project = Project::with_plan(&whole);
    project.write("main.tf", files);

    let printed = project.review("plan.json --configuration . --json");
    assert!(
        printed.out.contains("`aws_security_group.jobs`") && !printed.out.contains(&SECRET.to_uppercase()),
        "{printed:?}"
    );
}

#[test]
fn a_name_stays_text() {
    let name = "x` <script>@all [a](https://example.com)\n/close";
    let project = Project::with_plan(&plan([group("jobs", name), group("endpoints", "b"), https("jobs", "endpoints")]));
    assert!(!project.review("plan.json --html -").out.contains("<script>@all"));

    let markdown = project.review("plan.json --markdown").out;
    let outside_code: String = markdown.split('`').step_by(2).collect();
    assert!(
        markdown.contains("@all") && !outside_code.contains("@all") && !markdown.contains("\n/close"),
        "{markdown}"
    );
}

#[test]
fn an_update_that_follows_a_replacement_is_folded_unless_it_can_be_more() {
    let summary = |attribute: &str, actions: Value| {
        let topic =
            with(row("aws_sns_topic.alarms", "", &json!({ "name": "a" }), &json!({ "name": "b" })), "actions", actions);
        let user = row(
            "aws_sqs_queue.user",
            "update",
            &json!({ "name": "user", attribute: "old" }),
            &json!({ "name": "user" }),
        );
        let mut whole = plan([
            with(topic, "after_unknown", json!({ "arn": true })),
            with(user, "after_unknown", json!({ attribute: true })),
        ]);
        let expressions = json!({ attribute: { "references": ["aws_sns_topic.alarms.arn", "aws_sns_topic.alarms"] } });
        whole["configuration"]["root_module"]["resources"] = json!([
            { "address": "aws_sns_topic.alarms", "mode": "managed", "type": "aws_sns_topic", "name": "alarms" },
            { "address": "aws_sqs_queue.user", "mode": "managed", "type": "aws_sqs_queue", "name": "user", "expressions": expressions },
        ]);
        Project::with_plan(&whole).json("plan.json")["plans"][0]["summary"].to_string()
    };
    let replaced = || json!(["delete", "create"]);
    assert!(!summary("kms_master_key_id", replaced()).contains("kms_master_key_id"));
    assert!(summary("kms_master_key_id", json!(["create"])).contains("kms_master_key_id"));
    assert!(summary("policy", replaced()).contains("`policy`"));
}
