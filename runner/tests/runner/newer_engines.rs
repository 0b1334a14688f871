//! What only newer engines can do. With an older one, each test checks that the same configuration without that feature still runs.

use plangate_base::types::PlanExit;
use serde_json::{Value, json};

use crate::program::{Program, engine};
use crate::stage::{SEALED, STATE_KEY};

/// Whether the engine of the tests is this one, in version 1.`minor` or a later one.
fn is_at_least(name: &str, minor: u32) -> bool {
    let (_, entry) = engine();
    let found: u32 = entry["version"].as_str().unwrap().split('.').nth(1).unwrap().parse().unwrap();
    entry["name"] == name && found >= minor
}

fn program(files: &[(&str, &str)]) -> Program {
    let mut program = Program::without_state();
    program.stage.bundle(files);
    program
}

#[test]
fn a_constant_variable_has_the_value_of_the_workspace() {
    let constant = if is_at_least("terraform", 15) { "const = true" } else { "" };
    let main = format!(
        "variable \"stage\" {{\n  type = string\n  {constant}\n}}\noutput \"stage\" {{ value = var.stage }}\n\
         variable \"password\" {{\n  type = string\n  ephemeral = true\n}}\n"
    );
    let mut program = program(&[("main.tf", &main)]);
    program.stage.order["variables"] = json!({"stage": "live", "undeclared": 1});
    let planned = program.plan_run(1);
    assert_eq!(program.document(&planned)["output_changes"]["stage"]["after"], "live");
    program.apply_well(&planned);
}

#[test]
fn an_object_that_must_not_be_destroyed_is_forgotten_by_a_replacement_and_by_a_destroy() {
    let can_forget = is_at_least("opentofu", 12) || is_at_least("terraform", 16);
    let (lifecycle, end) = if can_forget { ("lifecycle { destroy = false }", "forget") } else { ("", "delete") };
    let main = format!("resource \"terraform_data\" \"a\" {{\n  {lifecycle}\n}}\n");
    let mut program = program(&[("main.tf", &main)]);
    for (number, options, mut expected) in [
        (1, json!({}), vec!["create"]),
        (2, json!({"replace": ["terraform_data.a"]}), vec!["create", end]),
        (3, json!({"destroy": true}), vec![end]),
    ] {
        program.stage.order["options"] = options;
        let planned = program.plan_run(number);
        assert_eq!(planned.exit_code, PlanExit::Changes);
        let actions = program.document(&planned)["resource_changes"][0]["change"]["actions"].clone();
        let mut actions: Vec<String> = serde_json::from_value(actions).unwrap();
        actions.sort();
        expected.sort_unstable();
        assert_eq!(actions, expected);
        program.apply_well(&planned);
    }
    let state: Value = serde_json::from_slice(&program.memory().get(SEALED, STATE_KEY).unwrap().bytes).unwrap();
    assert_eq!(state["resources"], json!([]));
}
