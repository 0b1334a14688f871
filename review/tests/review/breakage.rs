//! A review says what will break. The tests of shared/overview have each need and constraint.

use serde_json::{Value, json};

use crate::project::{FORMATS, Project, SECRET, create, plan};
use crate::redaction::plan_with;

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

/// Without the files, any value may come from the template with the secret.
#[test]
fn a_value_that_only_a_guess_redacts_keeps_its_severity_and_shows_no_limit() {
    for (memory, code) in [("8000", 3), ("8192", 0)] {
        let mut plan = plan_with(SECRET);
        plan["resource_changes"] = json!([task(memory)]);

        let project = Project::with_plan(&plan);
        assert_eq!(project.review(&format!("{GATE} --allow-unknown")).code, code);
        for format in FORMATS {
            let shown = project.review(&format!("- {format}")).out;
            assert!(!shown.contains("4096") && !shown.contains("4 vCPU"), "{format}: {shown}");
        }
    }
}
