//! A review says what will break. The tests of shared/interfaces/overview have each need and constraint.

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, plan, row};
use crate::redaction::plan_of;

const GATE: &str = "- --fail-on high";

fn task(memory: &str) -> Value {
    let values = json!({ "family": "web", "requires_compatibilities": ["FARGATE"], "network_mode": "awsvpc", "cpu": "4096", "memory": memory });
    create("aws_ecs_task_definition.web", &values)
}

#[test]
fn a_setting_that_cannot_work_stops_the_gate_until_it_is_accepted() {
    assert_eq!(Project::with_plan(&plan([task("8192")])).review(GATE).code, 0);

    let project = Project::with_plan(&plan([task("8000")]));
    assert_eq!(project.review(GATE).code, 3);
    let finding = project.json("-")["plans"][0]["findings"][0].take();
    assert_eq!(finding["reasons"], json!(["setting-invalid"]));
    assert_eq!(project.review(&format!("{GATE} --accept {}", finding["id"].as_str().unwrap())).code, 0);
}

/// Without the files, a value with four characters of the secret may come from its template.
#[test]
fn a_value_that_only_a_guess_redacts_keeps_its_severity_and_shows_no_limit() {
    for (memory, code) in [("8000", 3), ("8192", 0)] {
        let secret = format!("{SECRET}x4096x{memory}x");
        let mut plan = plan_of(&secret, &secret);
        plan["resource_changes"] = json!([task(memory)]);

        let project = Project::with_plan(&plan);
        assert_eq!(project.review(&format!("{GATE} --allow-unknown")).code, code);
        for format in FORMATS {
            let shown = project.review(&format!("- {format}")).out;
            assert!(!shown.contains("4096") && !shown.contains("4 vCPU"), "{format}: {shown}");
        }
    }
}

#[test]
fn a_text_that_reads_like_a_reference_names_no_resource() {
    let rule = json!({ "from_port": 443, "to_port": 443, "protocol": "tcp", "cidr_blocks": ["10.0.0.0/16"] });
    let group = json!({ "id": "sg-1", "ingress": [rule] });
    for (id, expected) in [("sg-1", true), ("⟨aws_security_group.a⟩", false)] {
        let separate = json!({ "security_group_id": id, "ip_protocol": "-1", "cidr_ipv4": "10.1.0.0/16" });
        let mut plan = plan([
            row("aws_security_group.a", "no-op", &group, &group),
            create("aws_vpc_security_group_ingress_rule.a", &separate),
        ]);
        let block = json!({ "address": "aws_security_group.a", "mode": "managed", "type": "aws_security_group", "name": "a",
            "expressions": { "ingress": { "constant_value": [rule] } } });
        plan["configuration"] = json!({ "root_module": { "resources": [block] } });
        assert_eq!(Project::with_plan(&plan).review("- --json").out.contains("rules-conflict"), expected, "{id}");
    }
}

#[test]
fn inline_rules_conflict_with_a_separate_one_unless_their_changes_are_ignored() {
    let rule = json!({ "from_port": 443, "to_port": 443, "protocol": "tcp", "cidr_blocks": ["10.0.0.0/16"] });
    let group = json!({ "id": "sg-1", "ingress": [rule] });
    let separate = json!({ "security_group_id": "sg-1", "ip_protocol": "-1", "cidr_ipv4": "10.1.0.0/16" });
    let mut plan = plan([
        row("aws_security_group.a", "no-op", &group, &group),
        create("aws_vpc_security_group_ingress_rule.a", &separate),
    ]);
    let block = json!({ "address": "aws_security_group.a", "mode": "managed", "type": "aws_security_group", "name": "a",
        "expressions": { "ingress": { "constant_value": [rule] } } });
    plan["configuration"] = json!({ "root_module": { "resources": [block] } });

    let conflicts = |files: &[(&str, String)]| {
        let project = Project::with_plan(&plan);
        for (name, content) in files {
            project.write(name, content);
        }
        project.review("- --configuration . --json").out.contains("rules-conflict")
    };
    let native = |ignored: &Value| {
        let ignored = ignored.to_string().replace('"', "");
        format!("resource aws_security_group a {{\n ingress {{}}\n lifecycle {{\n ignore_changes = {ignored}\n}}\n}}\n")
    };
    let in_json = |ignored: &Value| {
        let group = json!({ "ingress": [{}], "lifecycle": { "ignore_changes": ignored } });
        json!({ "resource": { "aws_security_group": { "a": group } } }).to_string()
    };

    for (ignored, expected) in [
        (json!(["egress"]), true),
        (json!(["ingress[0]"]), true),
        (json!(["tags", "ingress"]), false),
        (json!("all"), false),
    ] {
        assert_eq!(conflicts(&[("main.tf", native(&ignored))]), expected, "{ignored}");
        assert_eq!(conflicts(&[("main.tf.json", in_json(&ignored))]), expected, "{ignored} in JSON");
    }
    for (own, later, expected) in [
        (json!(["ingress"]), json!(["egress"]), true),
        (json!(["ingress"]), json!([]), false),
        (json!(["egress"]), json!(["ingress"]), false),
        (json!("all"), json!(["egress"]), false),
    ] {
        let files = [("main.tf", native(&own)), ("override.tf.json", in_json(&later))];
        assert_eq!(conflicts(&files), expected, "{own}, then {later}");
    }
}

fn review_of_deletion(address: &str, before: &Value) -> String {
    Project::with_plan(&plan([row(address, "delete", before, &Value::Null)])).json("-").to_string()
}

#[test]
fn one_protected_replica_is_enough_to_fail_a_deletion() {
    for (flags, fails) in [(&[false, true][..], true), (&[true, true], true), (&[false, false], false), (&[], false)] {
        let replicas: Vec<_> = flags.iter().map(|flag| json!({ "deletion_protection_enabled": flag })).collect();
        let review = review_of_deletion("aws_dynamodb_table.ledger", &json!({ "name": "ledger", "replica": replicas }));
        assert_eq!(review.contains("apply-may-fail"), fails, "{flags:?}");
    }
}

#[test]
fn an_instance_loses_all_data_only_if_every_volume_goes_with_it() {
    for (flags, is_all) in [(&[true, true][..], true), (&[true, false], false), (&[false], false)] {
        let volumes: Vec<_> = flags.iter().map(|flag| json!({ "delete_on_termination": flag })).collect();
        let instance = json!({ "root_block_device": [{ "delete_on_termination": true }], "ebs_block_device": volumes });
        assert_eq!(review_of_deletion("aws_instance.web", &instance).contains("All data"), is_all, "{flags:?}");
    }
}
