//! What changes, in the names of the workspace.

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, open_ssh, plan, row};

const FUNCTION: &str = "arn:aws:lambda:eu-west-1:111122223333:function:f";

pub(crate) fn unchanged(address: &str, values: &Value) -> Value {
    row(address, "no-op", values, values)
}

pub(crate) fn update(address: &str, before: &Value, changes: &Value) -> Value {
    let mut after = before.clone();
    after.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    row(address, "update", before, &after)
}

pub(crate) fn with(mut row: Value, field: &str, value: Value) -> Value {
    row["change"][field] = value;
    row
}

pub(crate) fn group(label: &str, name: &str) -> Value {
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

pub(crate) fn task(flag: &str, more: &[&str]) -> String {
    let variables = more.iter().map(|name| json!({ "name": name, "value": "1" }));
    let variables: Vec<Value> = variables.chain([json!({ "name": "ANALYTICS", "value": flag })]).collect();
    json!([{ "name": "app", "image": "shop:1", "environment": variables }]).to_string()
}

/// The rule for port 443 gets the next index, and `port`.
fn shifted_rules(port: u16) -> Vec<Value> {
    let rule = |port| json!({ "security_group_id": "sg-03", "cidr_ipv4": "10.0.0.0/8", "ip_protocol": "tcp", "from_port": port, "to_port": port });
    let address = |index| format!("aws_vpc_security_group_ingress_rule.all[{index}]");
    vec![group("web", "web"), update(&address(0), &rule(443), &rule(6379)), create(&address(1), &rule(port))]
}

fn attached((number, policy): (usize, &str)) -> Value {
    let values = json!({ "role": format!("team-{number}"), "policy_arn": format!("arn:aws:iam::aws:policy/{policy}") });
    create(&format!("aws_iam_role_policy_attachment.all[{number}]"), &values)
}

fn renamed_queue(name: &str) -> Value {
    let row =
        update(&format!("aws_sqs_queue.{name}"), &json!({ "name": name }), &json!({ "name": format!("shop-{name}") }));
    with(with(row, "actions", json!(["delete", "create"])), "replace_paths", json!([["name"]]))
}

fn filled_in(essential: bool, protocol: &str) -> Value {
    let old = json!([{ "name": "app", "image": "shop:1", "essential": essential, "portMappings": [{ "containerPort": 80, "protocol": protocol }] }]);
    let new = json!([{ "name": "app", "image": "shop:2", "portMappings": [{ "containerPort": 80 }] }]);
    let before = json!({ "family": "web", "container_definitions": old.to_string() });
    let row = update("aws_ecs_task_definition.web", &before, &json!({ "container_definitions": new.to_string() }));
    with(row, "actions", json!(["delete", "create"]))
}

fn destroyed(address: &str) -> Value {
    row(address, "delete", &json!({ "id": format!("rtb-0{}", address.len()) }), &Value::Null)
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
    let ingress = |first, last| json!({ "name": "web", "ingress": [{ "protocol": "tcp", "from_port": first, "to_port": last, "cidr_blocks": ["10.0.0.0/8"] }] });
    let trust = |key: &str, values: &[&str]| {
        let issuer = json!({ "Federated": "arn:aws:iam::111122223333:oidc-provider/issuer.example" });
        let statement = json!({ "Effect": "Allow", "Principal": issuer, "Action": "sts:AssumeRoleWithWebIdentity", "Condition": { "StringLike": { key: values } } });
        json!({ "name": "ci-20270103174328527900000001", "name_prefix": "ci-", "assume_role_policy": json!({ "Statement": [statement] }).to_string() })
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
        ("defaults that ECS has filled in", vec![filled_in(true, "tcp")]),
        ("other values than those defaults", vec![filled_in(false, "udp")]),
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
        ("a narrower range of ports", vec![update("aws_security_group.web", &ingress(80, 82), &ingress(80, 81))]),
        ("a wider range of ports", vec![update("aws_security_group.web", &ingress(81, 81), &ingress(80, 83))]),
        (
            "the tag of a part",
            vec![update(
                "aws_route_table.a",
                &json!({ "vpc_id": "vpc-1", "tags": { "Tier": "a" } }),
                &json!({ "tags": { "Tier": "b" } }),
            )],
        ),
        ("a new parameter", vec![create("aws_ssm_parameter.a", &json!({ "name": "/a", "overwrite": false }))]),
        (
            "a parameter that overwrites",
            vec![create("aws_ssm_parameter.a", &json!({ "name": "/a", "overwrite": true }))],
        ),
        (
            "a further OIDC subject",
            vec![update(
                "aws_iam_role.ci",
                &trust("issuer.example:sub", &["repo:acme/a:*"]),
                &trust("issuer.example:sub", &["repo:acme/a:*", "repo:acme/b:main"]),
            )],
        ),
        (
            "a further external id",
            vec![update(
                "aws_iam_role.ci",
                &trust("sts:ExternalId", &["first-word"]),
                &trust("sts:ExternalId", &["first-word", "second-word"]),
            )],
        ),
        ("equal headlines", vec![cluster("blue"), cluster("green")]),
        ("a rule at the start of a list", shifted_rules(443)),
        ("a shifted rule that also changes", shifted_rules(444)),
        (
            "one dangerous policy among many",
            ["A", "B", "C", "AdministratorAccess"].into_iter().enumerate().map(attached).collect(),
        ),
        ("two renamed queues", ["jobs", "dead"].map(renamed_queue).into()),
        ("route tables of two types", ["aws_default_route_table.a", "aws_route_table.b"].map(destroyed).into()),
    ]
}

/// The summary of each plan, and the headlines of its comment. The comment has the summary only where it folds the diff.
pub(crate) fn first_screens(cases: Vec<(&str, Vec<Value>)>) -> String {
    let texts = cases.into_iter().map(|(name, rows)| {
        let project = Project::with_plan(&plan(rows));
        let (review, markdown) = (project.json("plan.json"), project.review("plan.json --markdown").out);
        let summary = review["plans"][0]["summary"].as_array().unwrap().iter().map(|line| line.as_str().unwrap());
        let headlines = markdown.lines().skip(1).take_while(|line| !line.starts_with(['<', '`']));
        let lines = summary.chain(headlines.filter(|line| line.starts_with(|first: char| !first.is_ascii())));
        format!("# {name}\n{}\n", Vec::from_iter(lines).join("\n"))
    });
    texts.collect::<Vec<_>>().join("\n")
}

#[test]
fn a_review_begins_with_what_changes() {
    insta::assert_snapshot!(first_screens(cases()));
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

#[test]
fn a_new_group_of_another_module_has_its_own_name() {
    let group = |name: &str| {
        let new = create(&format!("module.{name}.aws_security_group.this"), &json!({ "name": name }));
        with(new, "after_unknown", json!({ "id": true }))
    };
    let rule = create(
        "module.db.aws_vpc_security_group_ingress_rule.this[0]",
        &json!({ "ip_protocol": "tcp", "from_port": 5432, "to_port": 5432 }),
    );
    let rule = with(rule, "after_unknown", json!({ "security_group_id": true, "referenced_security_group_id": true }));
    let project = Project::with_plan(&plan([group("app"), group("db"), rule]));
    project.write("main.tf", "module app {\n source = \"./group\"\n peers = []\n}\nmodule db {\n source = \"./group\"\n peers = [module.app.id]\n}");

    let own = r#"join("", [aws_security_group.this.id])"#;
    for (owner, peer, names) in [(own, "var.peers[0]", ["db", "app"]), ("var.peers[0]", own, ["app", "db"])] {
        let rule =
            format!("count = length(var.peers)\n security_group_id = {owner}\n referenced_security_group_id = {peer}");
        let blocks = format!(
            "resource aws_security_group this {{}}\nresource aws_vpc_security_group_ingress_rule this {{\n{rule}\n}}"
        );
        project.write("group/main.tf", format!("variable peers {{}}\noutput id {{ value = {own} }}\n{blocks}"));

        let review = project.json("plan.json --configuration .");
        let headline = review["findings"][0]["headline"].as_str().unwrap_or_default();
        assert_eq!(headline.split('`').skip(1).step_by(2).collect::<Vec<_>>(), names, "{review}");
    }
}

#[test]
fn a_provisioner_that_the_policy_allows_may_still_change_what_exists() {
    let summary = |provisioners: Value| {
        let mut whole = plan([create("terraform_data.a", &json!({}))]);
        whole["configuration"]["root_module"]["resources"] = json!([{ "address": "terraform_data.a", "mode": "managed", "type": "terraform_data", "name": "a", "provisioners": provisioners }]);
        let project = Project::with_plan(&whole);
        project.write("policy.json", r#"{"schema": "plangate.policy.v1", "deny_program_execution": false}"#);
        let review = project.json("plan.json --policy policy.json");
        assert_eq!(review["findings"], json!([]), "{review}");
        review["plans"][0]["summary"][0].as_str().unwrap().to_owned()
    };
    let (plain, provisioned) = (summary(json!([])), summary(json!([{ "type": "local-exec" }])));
    assert!(plain.starts_with(&provisioned) && plain != provisioned);
}

#[test]
fn the_region_is_that_of_the_resources_and_not_of_an_unused_alias() {
    let queue = json!({ "arn": "arn:aws:sqs:eu-west-2:111122223333:a", "region": "eu-west-2", "delay_seconds": 0 });
    let mut whole = plan([update("aws_sqs_queue.a", &queue, &json!({ "delay_seconds": 1 }))]);
    let provider = |region| json!({ "name": "aws", "full_name": "registry.opentofu.org/hashicorp/aws", "expressions": { "region": region } });
    whole["configuration"] = json!({
        "provider_config": { "aws": provider(json!({ "references": ["var.region"] })), "aws.east": provider(json!({ "constant_value": "us-east-1" })) },
        "root_module": { "resources": [{ "address": "aws_sqs_queue.a", "mode": "managed", "type": "aws_sqs_queue", "provider_config_key": "aws" }] },
    });
    let text = Project::with_plan(&whole).review("plan.json").out;
    assert!(text.contains(" eu-west-2\n") && !text.contains("us-east-1"), "{text}");
}

#[test]
fn equal_updates_have_the_verdicts_that_each_has_alone() {
    let retention = |(number, days): (usize, u32)| {
        let before = json!({ "id": number.to_string(), "name": number.to_string(), "retention_in_days": 30 });
        update(&format!("aws_cloudwatch_log_group.a[{number}]"), &before, &json!({ "retention_in_days": days }))
    };
    let unchecked = |rows: &[Value]| {
        Project::with_plan(&plan(rows.to_vec())).json("plan.json")["plans"][0]["unchecked"].as_array().unwrap().clone()
    };

    let mut rows: Vec<Value> = [90, 3653, 90, 3653, 90].into_iter().enumerate().map(retention).collect();
    rows[4]["change"]["after"]["name"] = json!("renamed");
    let alone: Vec<Value> = rows.chunks(1).flat_map(unchecked).collect();
    assert_eq!(alone.len(), 3);
    assert_eq!(unchecked(&rows), alone);
}

#[test]
fn why_a_review_fails_comes_after_its_findings() {
    let text = Project::with_plan(&plan([open_ssh("aws_security_group.a")])).review("plan.json --fail-on high").out;
    assert!(text.find("CRITICAL").unwrap() < text.find("FAILED").unwrap(), "{text}");
}

#[test]
fn a_function_is_no_user_of_its_event_target() {
    let project = Project::with_plan(&plan([
        unchanged("aws_lambda_function.f", &json!({ "arn": FUNCTION, "function_name": "f" })),
        row("aws_cloudwatch_event_target.t", "delete", &json!({ "arn": FUNCTION, "rule": "nightly" }), &Value::Null),
    ]));
    insta::assert_snapshot!(project.review("plan.json").out);
}
