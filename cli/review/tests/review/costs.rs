//! `--prices` and the policy's `max_monthly_increase`, with made-up prices.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::project::{Project, create, plan, row};

fn prices(downloaded_at: &str) -> Value {
    let mut usual = json!({
        "ec2/small": "0.1", "ec2/large": "1", "ebs/gp2": "0.1", "ebs/gp3": "0.2", "ebs-iops/gp3": "0.01", "eks": "0.2",
        "rds/createdbinstance:0002/single-az/small": "0.2", "rds/createdbinstance:0002/multi-az/small": "0.4",
        "rds-storage/gp2-storage": "0.2", "rds-storage/multi-az-gp2-storage": "0.4", "elasticache/redis/small": "0.1",
        "fargate-cpu": "0.04", "fargate-memory": "0.01", "nat-gateway": "0.05", "load-balancer-application": "0.02", "secret": "0.4",
        "dynamodb-read": "0.001", "dynamodb-write": "0.001",
    });
    for (price, keys) in [
        ("0.01", "public-ipv4"),
        (
            "0.1",
            "ec2-host/small load-balancer-network load-balancer-classic vpc-endpoint transit-gateway-vpn transit-gateway-vpc \
            network-firewall resolver-interface rds/createdbinstance:0016/single-az/small rds-serverless docdb/small opensearch/small \
            redshift/small msk/small msk-storage mq/single-az/small kinesis-shard alarm",
        ),
        ("0.2", "mq/multi-az/small"),
        ("0.3", "alarm-high-resolution"),
        ("1", "ec2-host/large rds/createdbinstance:0016/single-az/large docdb/large hosted-zone waf-rule kms-key"),
        ("50", "private-ca-short-lived"),
        ("400", "private-ca"),
    ] {
        keys.split(' ').for_each(|key| usual[key] = price.into());
    }
    let regions = json!({ "eu-west-1": usual, "us-west-2": { "ec2/small": "0.2", "ebs/gp2": "0.2" } });
    json!({ "schema": "plangate.prices.v1", "downloaded_at": downloaded_at, "regions": regions })
}

/// The provider is in eu-west-1, and the configuration sets each unknown attribute.
fn project(rows: impl IntoIterator<Item = Value>) -> Project {
    let mut plan = plan(rows);
    let resource = |row: &Value| {
        let unknown = row["change"]["after_unknown"].as_object().into_iter().flatten();
        let expressions: Value = unknown.map(|(name, _)| (name.clone(), json!({ "references": ["var.a"] }))).collect();
        json!({ "address": row["address"], "mode": "managed", "type": row["type"], "provider_config_key": "aws", "expressions": expressions })
    };
    let resources: Value = plan["resource_changes"].as_array().unwrap().iter().map(resource).collect();
    let provider = json!({ "name": "aws", "expressions": { "region": { "constant_value": "eu-west-1" } } });
    plan["configuration"] =
        json!({ "provider_config": { "aws": provider }, "root_module": { "resources": resources } });

    let project = Project::with_plan(&plan);
    project.write("prices.json", prices("9000-01-01T00:00:00Z").to_string());
    project
}

/// `"?"` is unknown, and `"!"` is sensitive.
fn change(address: &str, before: &Value, after: &Value) -> Value {
    let action = match (before, after) {
        (Value::Null, _) => "create",
        (_, Value::Null) => "delete",
        _ => "update",
    };
    let mut row = row(address, action, before, after);
    for (name, value) in after.as_object().into_iter().flatten() {
        if value == "?" {
            row["change"]["after"].as_object_mut().unwrap().remove(name);
            row["change"]["after_unknown"][name] = true.into();
        } else if value == "!" {
            row["change"]["after"][name] = "large".into();
            row["change"]["after_sensitive"][name] = true.into();
        }
    }
    row
}

fn template(instance_type: &str) -> Value {
    json!({ "name": "web", "instance_type": instance_type, "block_device_mappings": [{ "ebs": [{ "volume_size": 50 }] }] })
}

fn unchanged(address: &str, values: &Value) -> Value {
    row(address, "no-op", values, values)
}

fn instance(name: &str, instance_type: &str) -> Value {
    change(&format!("aws_instance.{name}"), &Value::Null, &json!({ "instance_type": instance_type }))
}

fn cost(project: &Project) -> Value {
    project.json("--prices prices.json -")["plans"][0]["cost"].take()
}

fn cost_line(project: &Project, plans: &str) -> Option<String> {
    let comment = project.review(&format!("--markdown --prices prices.json {plans}")).out;
    comment.lines().find(|line| line.starts_with("Cost")).map(str::to_owned)
}

fn cluster(minimum: u8) -> Value {
    json!({ "id": "orders", "cluster_identifier": "orders", "serverlessv2_scaling_configuration": [{ "min_capacity": minimum }] })
}

/// Each case has its line, the type, both sides, and the expected result.
fn cases(table: &str) -> impl Iterator<Item = (usize, &str, [Value; 2], &str)> {
    table.lines().zip(1..).filter(|(line, _)| line.contains('|') && !line.starts_with('#')).map(|(line, number)| {
        let [kind, before, after, expected] = line.split('|').map(str::trim).collect::<Vec<_>>().try_into().unwrap();
        (number, kind, [before, after].map(|side| serde_json::from_str(side).unwrap()), expected)
    })
}

fn cost_in_words(kind: &str, before: &Value, after: &Value) -> String {
    let definition = json!({ "id": "api", "family": "api", "cpu": "1 vCPU", "memory": "2048" });
    let cost = cost(&project([
        unchanged("aws_launch_template.web", &template("large")),
        unchanged("aws_ecs_task_definition.api", &definition),
        unchanged("aws_rds_cluster.orders", &cluster(8)),
        change(&format!("{kind}.a"), before, after),
    ]));

    let mut found = Vec::from_iter(cost["monthly_usd"].as_f64().map(|usd| usd.to_string()));
    found.extend((cost["not_priced"] != 0).then(|| "not priced".to_owned()));
    found.extend((cost["depends_on_use"] != 0).then(|| "by use".to_owned()));
    found.join(" ")
}

#[test]
fn each_case_has_its_cost() {
    let wrong = cases(include_str!("costs.txt")).filter_map(|(number, kind, [before, after], expected)| {
        let found = cost_in_words(kind, &before, &after);
        (found != expected)
            .then(|| format!("cli/review/tests/review/costs.txt:{number}: `{found}`, and not `{expected}`"))
    });
    let wrong: Vec<_> = wrong.collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn each_price_rule_saves_on_the_way_down_what_it_adds_on_the_way_up() {
    let mut untested: BTreeSet<_> =
        plangate_catalog::costs().priced.keys().filter(|kind| !kind.contains(' ')).cloned().collect();
    let mut wrong = Vec::new();
    for (number, kind, [smaller, larger], more) in cases(include_str!("resizes.txt")) {
        untested.remove(kind);
        let less = if more == "not priced" { more.to_owned() } else { format!("-{more}") };
        let found = [cost_in_words(kind, &smaller, &larger), cost_in_words(kind, &larger, &smaller)];
        if found.each_ref().map(|one| one.trim_end_matches(" by use")) != [more, &less] {
            wrong.push(format!("cli/review/tests/review/resizes.txt:{number}: {found:?}, and not `{more}`"));
        }
    }
    assert!(wrong.is_empty() && untested.is_empty(), "\n{}\nwithout a line: {untested:?}", wrong.join("\n"));
}

#[test]
fn each_serverless_instance_pays_the_minimum_of_its_cluster() {
    let values = json!({ "instance_class": "db.serverless", "cluster_identifier": "orders" });
    let [a, b] = ["a", "b"].map(|name| unchanged(&format!("aws_rds_cluster_instance.{name}"), &values));
    let cost = cost(&project([a, b, change("aws_rds_cluster.orders", &cluster(2), &cluster(7))]));
    assert_eq!((cost["monthly_usd"].as_f64(), &cost["not_priced"]), (Some(730.0), &json!(0)));
}

#[test]
fn no_saving_is_shown_beside_what_may_cost_more() {
    let deleted = |address| change(address, &json!({}), &Value::Null);
    for (other, usd) in [
        (create("aws_memorydb_cluster.a", &json!({})), None),
        (create("aws_lambda_function.a", &json!({})), None),
        (create("aws_iam_role.a", &json!({})), Some(-146.0)),
        (deleted("aws_memorydb_cluster.a"), Some(-146.0)),
    ] {
        assert_eq!(
            cost(&project([deleted("aws_eks_cluster.a"), other.clone()]))["monthly_usd"].as_f64(),
            usd,
            "{other}"
        );

        let apart = project([deleted("aws_eks_cluster.a")]);
        apart.write("other.json", plan([other]).to_string());
        assert_eq!(cost_line(&apart, "plan.json other.json").unwrap().contains("-146 USD"), usd.is_some());
    }
}

#[test]
fn a_launch_template_changes_the_cost_of_an_unchanged_group() {
    let group = unchanged(
        "aws_autoscaling_group.web",
        &json!({ "desired_capacity": 2, "launch_template": [{ "name": "web" }] }),
    );
    let cost = cost(&project([group, change("aws_launch_template.web", &template("small"), &template("large"))]));
    assert_eq!(
        (&cost["items"][0]["address"], cost["monthly_usd"].as_f64()),
        (&json!("aws_autoscaling_group.web"), Some(1314.0))
    );
}

#[test]
fn a_replacement_costs_only_if_it_keeps_the_old_object_and_forgetting_saves_nothing() {
    for (actions, usd) in
        [(json!(["delete", "create"]), None), (json!(["forget", "create"]), Some(36.5)), (json!(["forget"]), None)]
    {
        let after = if actions == json!(["forget"]) { Value::Null } else { json!({}) };
        let mut gateway = row("aws_nat_gateway.a", "", &json!({}), &after);
        gateway["change"]["actions"] = actions;
        assert_eq!(cost(&project([gateway]))["monthly_usd"].as_f64(), usd);
    }
}

#[test]
fn people_see_one_line_and_only_if_it_matters() {
    let bucket = create("aws_s3_bucket.a", &json!({}));
    let cluster = create("aws_eks_cluster.a", &json!({}));
    let mixed = project([instance("a", "large"), instance("b", "?"), bucket.clone(), cluster]);
    insta::assert_snapshot!(mixed.review("--markdown --prices prices.json -").out);

    assert_eq!(cost_line(&project([bucket, create("acme_server.a", &json!({}))]), "-"), None);
    assert_eq!(mixed.json("-")["plans"][0].get("cost"), None);
    assert!(!mixed.review("-").out.contains("USD"));
}

#[test]
fn several_plans_have_one_sum_and_old_prices_are_named() {
    let project = project([create("aws_secretsmanager_secret.a", &json!({}))]);
    project.write("other.json", plan([create("aws_nat_gateway.a", &json!({ "region": "eu-west-1" }))]).to_string());
    project.write("prices.json", prices("2020-02-03T00:00:00Z").to_string());
    insta::assert_snapshot!(cost_line(&project, "plan.json other.json").unwrap());
}

#[test]
fn the_limit_is_a_finding_wherever_the_increase_can_be_beyond_it() {
    let deleted = |address| change(address, &json!({}), &Value::Null);
    let costs = |rows: Vec<Value>, arguments: &str| {
        let project = project(rows);
        project.write("policy.yaml", "schema: plangate.policy.v1\nmax_monthly_increase: 100\nprotect: []");
        let review = project.json(&format!("--policy policy.yaml {arguments} -"));
        let reasons =
            review["plans"][0]["records"].as_array().unwrap().iter().map(|one| one["reason"].as_str().unwrap());
        reasons.filter(|reason| reason.starts_with("cost-")).collect::<Vec<_>>().join(" ")
    };
    for (rows, expected) in [
        (vec![instance("a", "small"), create("aws_s3_bucket.a", &json!({})), create("aws_iam_role.a", &json!({}))], ""),
        (vec![instance("a", "small"), instance("b", "small")], "cost-exceeded"),
        (vec![instance("a", "small"), instance("b", "small"), deleted("aws_eks_cluster.a")], ""),
        (vec![instance("a", "?")], "cost-unknown"),
        (vec![instance("a", "!")], "cost-unknown"),
        (vec![create("acme_server.a", &json!({}))], "cost-unknown"),
        (vec![deleted("aws_fms_policy.a")], ""),
    ] {
        assert_eq!(costs(rows.clone(), "--prices prices.json"), expected, "{rows:?}");
        assert_eq!(costs(rows, ""), "cost-unknown");
    }
}

#[test]
fn without_the_setting_cost_decides_nothing_and_with_it_forbid_works() {
    let project = project([instance("a", "large")]);
    assert_eq!(project.json("--prices prices.json -")["findings"], project.json("-")["findings"]);

    let forbid = "forbid: [{name: budget, message: Ask finance., reasons: [cost-exceeded]}]";
    for (limit, verdict) in [(730, "forbidden"), (731, "needs-review")] {
        project.write("policy.yaml", format!("schema: plangate.policy.v1\nmax_monthly_increase: {limit}\n{forbid}"));
        assert_eq!(project.json("--policy policy.yaml --prices prices.json -")["verdict"], verdict);
    }
}

#[test]
fn a_file_that_has_no_prices_is_an_error() {
    let project = project([instance("a", "large")]);
    for text in ["{}".to_owned(), prices("2020-02-03T00:00:00Z").to_string().replace("\"0.1\"", "\"-0.1\"")] {
        project.write("prices.json", text);
        assert_eq!(project.json("--prices prices.json -")["error"]["reason"], "file-invalid");
    }
}

#[test]
fn an_entry_for_the_limit_may_match_what_is_not_priced() {
    let project = project([instance("a", "?")]);
    for (strict, verdict) in [(false, "needs-review"), (true, "forbidden")] {
        let entry =
            json!({ "name": "budget", "message": "Ask finance.", "reasons": ["cost-exceeded"], "strict": strict });
        let policy = json!({ "schema": "plangate.policy.v1", "max_monthly_increase": 100, "forbid": [entry] });
        project.write("policy.json", policy.to_string());
        let review = project.json("--policy policy.json --prices prices.json -");
        assert_eq!((&review["verdict"], &review["plans"][0]["forbid"][0]["name"]), (&json!(verdict), &json!("budget")));
    }
}

#[test]
fn a_smaller_launch_template_saves_nothing_until_a_group_changes_its_version() {
    let group = |version| json!({ "min_size": 1, "launch_template": [{ "name": "web", "version": version }] });
    for (version, usd) in [("1", None), ("2", Some(-657.0))] {
        let group = change("aws_autoscaling_group.web", &group("1"), &group(version));
        let smaller = change("aws_launch_template.web", &template("large"), &template("small"));
        assert_eq!(cost(&project([group, smaller]))["monthly_usd"].as_f64(), usd);
    }
}

#[test]
fn a_new_image_and_a_tag_beside_a_secret_size_are_no_resize() {
    let definition = |image| json!({ "id": "api", "cpu": "256", "memory": "512", "container_definitions": image });
    let service = |definition| json!({ "launch_type": "FARGATE", "desired_count": 2, "task_definition": definition });
    let server = |tag| json!({ "instance_type": "large", "tags": { "team": tag } });
    let mut tagged = change("aws_instance.a", &server("a"), &server("b"));
    for side in ["before_sensitive", "after_sensitive"] {
        tagged["change"][side] = json!({ "instance_type": true });
    }

    let cost = cost(&project([
        change("aws_ecs_task_definition.api", &definition("[1]"), &definition("[2]")),
        change("aws_ecs_service.api", &service("api:7"), &service("?")),
        tagged,
    ]));
    assert_eq!(cost["items"], json!([]));
}

#[test]
fn a_new_group_follows_the_latest_version_of_a_new_template() {
    let mut group =
        create("aws_autoscaling_group.web", &json!({ "region": "eu-west-1", "min_size": 1, "launch_template": [{}] }));
    group["change"]["after_unknown"] = json!({ "launch_template": [{ "id": true, "name": true, "version": true }] });
    let mut template = create("aws_launch_template.web", &template("small"));
    template["change"]["after_unknown"] = json!({ "id": true, "latest_version": true });
    let mut plan = plan([group, template]);
    let reference =
        |name| json!({ "references": [format!("aws_launch_template.web.{name}"), "aws_launch_template.web"] });
    let expressions = json!({ "launch_template": [{ "id": reference("id"), "version": reference("latest_version") }] });
    let resource = json!({ "address": "aws_autoscaling_group.web", "mode": "managed", "type": "aws_autoscaling_group", "expressions": expressions });
    plan["configuration"] = json!({ "root_module": { "resources": [resource] } });

    let project = project([]);
    project.write("plan.json", plan.to_string());
    assert_eq!(cost(&project)["monthly_usd"].as_f64(), Some(78.0));
}
