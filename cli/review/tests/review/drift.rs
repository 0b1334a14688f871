//! Drift has paths and severities, and only the texts that the engine prints.

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, plan, row};

const FUNCTION: &str = "aws_lambda_function.api";

/// The sides are the state, what was found, and what the apply makes of it.
fn drifted(address: &str, [former, current, next]: &[Value; 3]) -> Value {
    let mut plan = plan([row(address, if current == next { "no-op" } else { "update" }, current, next)]);
    plan["resource_drift"] = json!([row(address, "update", former, current)]);
    plan
}

fn staying(address: &str, former: Value, current: Value) -> Project {
    Project::with_plan(&drifted(address, &[former, current.clone(), current]))
}

fn function(variables: Value) -> Value {
    json!({ "id": "api", "environment": [{ "variables": variables }] })
}

#[test]
fn drift_that_stays_has_paths_and_public_forms_and_no_free_text() {
    let queue = "arn:aws:sqs:eu-west-1:111122223333:jobs";
    let former = [json!({ "id": "api", "environment": [] }), function(json!({ "MODEL": format!("old-{SECRET}") }))];
    for former in former {
        let mut current = function(json!({ "MODEL": SECRET, "QUEUE": queue, "OFFICE": "192.0.2.0/24" }));
        current["timeout"] = json!(417);
        let project = staying(FUNCTION, former, current);

        for format in FORMATS {
            let printed = project.review(&format!("- --fail-on high {format}"));
            let has_all = ["MODEL", queue, "192.0.2.0/24", "417"].iter().all(|text| printed.out.contains(text));
            assert!(printed.code == 0 && (has_all || format == "--sarif"), "{printed:?}");
        }
        let attributes = &project.json("-")["plans"][0]["projection"]["drift"][0]["attributes"];
        assert_eq!(attributes["environment[0].variables.MODEL"]["after"], json!({ "sensitive": true }));
    }
}

#[test]
fn only_the_reverted_part_of_drift_has_its_text() {
    let sides = [("quiet", "none"), ("chatty", SECRET), ("quiet", SECRET)];
    let sides = sides.map(|(level, key)| function(json!({ "LEVEL": level, "MODEL": key })));
    let project = Project::with_plan(&drifted(FUNCTION, &sides));
    for format in ["", "--markdown", "--html -"] {
        assert!(project.review(&format!("- {format}")).out.matches("chatty").count() >= 2, "{format}");
    }
}

#[test]
fn an_object_that_was_deleted_by_hand_keeps_its_ignored_texts_to_itself() {
    let mut plan = plan([create(FUNCTION, &json!({ "function_name": "api" }))]);
    plan["resource_drift"] = json!([row(FUNCTION, "delete", &function(json!({ "MODEL": SECRET })), &Value::Null)]);
    assert!(Project::with_plan(&plan).json("-").to_string().contains("MODEL"));
}

#[test]
fn harmful_drift_keeps_its_severity() {
    let rule = |port, range| json!({ "protocol": "tcp", "from_port": port, "to_port": port, "cidr_blocks": [range], "description": SECRET });
    let (web, ssh) = (rule(443, "10.0.0.0/8"), rule(22, "0.0.0.0/0"));
    let policy = |principal: &str| {
        let statement = json!({ "Sid": SECRET, "Effect": "Allow", "Principal": { "AWS": principal }, "Action": "s3:GetObject", "Resource": "arn:aws:s3:::a/*" });
        json!({ "policy": json!({ "Version": "2012-10-17", "Statement": [statement] }).to_string() })
    };
    let versioning = |status| json!({ "versioning_configuration": [{ "status": status }] });

    for (address, former, current) in [
        ("aws_security_group.a", json!({ "ingress": [web] }), json!({ "ingress": [ssh, web] })),
        ("aws_s3_bucket_policy.a", policy("arn:aws:iam::111122223333:root"), policy("*")),
        ("aws_s3_bucket_versioning.a", versioning("Enabled"), versioning("Suspended")),
        // Only the omitted text tells.
        ("google_storage_bucket_iam_binding.a", json!({ "members": [] }), json!({ "members": ["allUsers"] })),
    ] {
        let as_planned = plan([row(address, "update", &former, &current)]).to_string().replace(SECRET, "Note");
        let expected = Project::with_plan(&as_planned.parse().unwrap()).json("-")["findings"][0].take();
        let found = staying(address, former, current).json("-")["findings"][0].take();

        assert_ne!(expected["severity"], "medium", "{address}");
        assert_eq!(found["severity"], expected["severity"], "{address}");
        assert_eq!(found["headline"] == expected["headline"], address.starts_with("aws_"), "{found} {expected}");
    }
}

#[test]
fn a_minor_upgrade_by_aws_is_not_taken_for_a_major_one() {
    for (former, current, severity) in [
        ("15.4", "15.5", "medium"),
        ("15.4", "16.1", "high"),
        ("8.0.mysql_aurora.3.04.0", "8.0.mysql_aurora.3.05.2", "medium"),
    ] {
        let project =
            staying("aws_db_instance.a", json!({ "engine_version": former }), json!({ "engine_version": current }));
        assert_eq!(project.json("-")["findings"][0]["severity"], severity, "{current}");
    }
}

#[test]
fn a_port_that_stays_open_is_critical_beside_a_planned_rule() {
    let rule = |port| json!({ "protocol": "tcp", "from_port": port, "to_port": port, "cidr_blocks": ["0.0.0.0/0"], "description": "for the vendor" });
    let sides = [vec![], vec![rule(22)], vec![rule(22), rule(443)]].map(|rules| json!({ "ingress": rules }));
    let found = &Project::with_plan(&drifted("aws_security_group.a", &sides)).json("-")["plans"][0]["findings"][0];
    assert_eq!((&found["severity"], &found["reasons"]), (&json!("critical"), &json!(["drift-present"])));
}

#[test]
fn a_redacted_attribute_is_drift_only_if_it_has_changed() {
    for (found, has_drifted) in [("first note", false), ("by hand", true)] {
        let sides = [("unset-yet", "first note"), (SECRET, found), (SECRET, "second note")];
        let mut plan =
            drifted("aws_ssm_parameter.a", &sides.map(|(value, note)| json!({ "value": value, "description": note })));
        for list in ["resource_changes", "resource_drift"] {
            for mask in ["before_sensitive", "after_sensitive"] {
                plan[list][0]["change"][mask] = json!({ "value": true, "description": true });
            }
        }

        let review = &Project::with_plan(&plan).json("-")["plans"][0];
        assert_eq!(review["projection"]["drift"][0]["attributes"].get("description").is_some(), has_drifted);
        assert_eq!(review["findings"].to_string().contains("description"), has_drifted);
    }
}
