//! What the model calls by a name is called so in the code and in the state machine.

use std::collections::BTreeSet;
use std::path::Path;

use plangate_model::on_merge::{At, CATCHES};

fn read(path: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    std::fs::read_to_string(root.join(path)).unwrap_or_else(|error| format!("{path}: {error}"))
}

/// The words that a model's file has between `enum NAME {` and its end, one to a line.
fn variants(text: &str, name: &str) -> BTreeSet<String> {
    let begin = text.split(&format!("pub enum {name} {{")).nth(1).unwrap_or_default();
    let body = begin.split("\n}").next().unwrap_or_default();
    let line = |line: &str| line.trim().trim_end_matches(',').split('(').next().unwrap_or_default().to_owned();
    body.lines().filter(|text| !text.trim().starts_with("//")).map(line).filter(|word| !word.is_empty()).collect()
}

#[test]
fn the_execution_is_in_the_states_of_the_state_machine() {
    let machine = read("statemachine/run.asl.json");
    let named = |line: &str| line.strip_prefix("    \"")?.split_once("\": {").map(|(name, _)| name.to_owned());
    let mut states: BTreeSet<String> = machine.lines().filter_map(named).collect();
    // Choices take no time and call nobody: in the model the step before tells where it goes on.
    for choice in ["HasChanges", "IsInShadow", "Route", "Verdict"] {
        assert!(states.remove(choice), "the state machine has no `{choice}` any more");
    }
    // Nobody waits for this review, and it changes no run.
    assert!(states.remove("ReviewInShadow"));
    // Nor for this question, whose answer decides nothing.
    assert!(states.remove("AskForWarning"));
    // These are pauses, and in the model any time can pass between two steps.
    for waiting in ["AskForCapacity", "HasTurn", "WaitForCapacity", "WaitAfterRecall"] {
        assert!(states.remove(waiting));
    }
    // These have a model of their own.
    let ahead = read("tests/model/src/ahead.rs");
    for state in ["StartAhead", "AwaitApply"] {
        assert!(states.remove(state), "the state machine has no `{state}`");
        assert!(ahead.contains(&format!("At::{state} ")), "the model has no `{state}`");
    }
    let mut modelled = variants(&read("tests/model/src/state.rs"), "At");
    assert!(modelled.remove("Absent") && modelled.remove("Ended"), "{modelled:?}");
    assert_eq!(states, modelled);
}

#[test]
fn the_plan_of_a_merge_follows_the_errors_that_the_state_machine_catches() {
    let machine: serde_json::Value = serde_json::from_str(&read("statemachine/run.asl.json")).unwrap();
    let mut caught = BTreeSet::new();
    for at in [At::PreparePlan, At::Guard, At::RequestApproval, At::Authorize, At::Conclude] {
        for catch in machine["States"][format!("{at:?}")]["Catch"].as_array().unwrap() {
            let errors = catch["ErrorEquals"].as_array().unwrap().iter().map(|error| error.as_str().unwrap());
            // A time-out is an early wake-up, and the task that is started ahead has a model of its own.
            let errors = errors.filter(|error| !["States.ALL", "States.Timeout", "TakenAhead"].contains(error));
            let next = catch["Next"].as_str().unwrap();
            let state = &machine["States"][next];
            let after_pause = if state["Type"] == "Wait" { state["Next"].as_str() } else { None };
            caught.extend(errors.map(|error| format!("{at:?} {error} {}", after_pause.unwrap_or(next))));
        }
    }
    assert_eq!(caught, CATCHES.iter().map(|(at, error, next)| format!("{at:?} {error:?} {next:?}")).collect());

    let errors = read("shared/control-plane/control/src/error.rs");
    for error in variants(&read("tests/model/src/on_merge/execution.rs"), "StepError") {
        assert!(errors.contains(&format!("=> \"{error}\",")), "no error has the name `{error}`");
    }
}

#[test]
fn the_model_of_a_merge_has_the_functions_of_the_code() {
    for (model, code, functions) in [
        ("table", "control/src/runs/open", &["open"][..]),
        ("table", "control/src/runs/terminate", &["terminate"]),
        ("table", "control/src/actions/on_merge", &["set_aside"]),
        ("table", "control/src/actions/cancel", &["cancel_if_open"]),
        ("execution", "control/src/steps/guard/merged_plan", &["decide"]),
        ("reconciler", "control/src/actions/on_merge/merge", &["propose_merge"]),
        ("reconciler", "control/src/actions/on_merge/reviews", &["record_reviews"]),
        ("reconciler", "control/src/actions/pull_request_runs", &["end_replaced", "verify"]),
        ("reconciler", "pull-requests/src/executor", &["merged_plan"]),
        ("reconciler", "pull-requests/src/on_merge", &["end_unwanted"]),
        ("reconciler", "pull-requests/src/situation", &["run_for_merge"]),
        ("reconciler", "pull-requests/src/survey/on_merge", &["note_plan_for_merge"]),
        ("reconciler", "pull-requests/src/withdrawal", &["withdraw_merge"]),
    ] {
        for file in [format!("tests/model/src/on_merge/{model}.rs"), format!("shared/control-plane/{code}.rs")] {
            for function in functions {
                assert!(read(&file).contains(&format!("fn {function}(")), "`{file}` has no function `{function}`");
            }
        }
    }
}

#[test]
fn the_steps_are_functions_of_the_code() {
    let steps = [
        ("Admit", "steps/admit.rs", "admit"),
        ("Prepare", "steps/prepare.rs", "prepare"),
        ("Intake", "steps/intake.rs", "intake"),
        ("Project", "steps/project.rs", "project"),
        ("Guard", "steps/guard.rs", "guard"),
        ("Review", "steps/ask_reviewer.rs", "review"),
        ("RequestApproval", "steps/request_approval.rs", "request_approval"),
        ("Authorize", "steps/authorize.rs", "authorize"),
        ("Conclude", "steps/conclude.rs", "conclude"),
        ("Decide", "actions/decide.rs", "decide"),
        ("Cancel", "actions/cancel.rs", "cancel"),
        ("Interrupt", "actions/interrupt.rs", "interrupt"),
        ("CancelWaiting", "actions/cancel.rs", "make_way"),
        ("Renew", "renewals.rs", "renew"),
        ("Acknowledge", "actions/acknowledge.rs", "acknowledge"),
        ("Freeze", "actions/freeze.rs", "freeze"),
        ("Lift", "actions/freeze.rs", "lift"),
        ("Resume", "actions/freeze.rs", "resume"),
    ];
    let modelled = variants(&read("tests/model/src/state.rs"), "Step");
    assert_eq!(modelled, steps.iter().map(|(step, ..)| (*step).to_owned()).collect());
    let parts = [
        ("", "runs/terminate.rs", "terminate"),
        ("", "runs/claims.rs", "hold_back"),
        ("", "runs/claims.rs", "recall"),
        ("", "waiting/queue.rs", "grant_to_next"),
        ("", "waiting/queue.rs", "wake_holder"),
        ("", "waiting/freeze_state.rs", "active_freeze"),
        ("", "waiting/apply_hours.rs", "must_wait"),
        ("", "actions/freeze.rs", "grant_if_free"),
        ("", "actions/freeze.rs", "wake_waiting"),
        ("", "background/sweep.rs", "sweep_run"),
        ("", "actions/pull_request_runs.rs", "verify"),
    ];
    for (_, file, function) in steps.iter().chain(&parts) {
        let text = read(&format!("shared/control-plane/control/src/{file}"));
        assert!(text.contains(&format!("fn {function}(")), "`{file}` has no function `{function}`");
    }
}

/// The files that change the status of a run, each of which a model knows.
const MODELLED: [&str; 21] = [
    "actions/acknowledge.rs",
    "actions/apply_check.rs",
    "actions/cancel.rs",
    "actions/decide.rs",
    "actions/freeze.rs",
    "actions/on_merge.rs",
    "actions/on_merge/merge.rs",
    "actions/unlock.rs",
    "background/sweep.rs",
    "runs/claims.rs",
    "runs/terminate.rs",
    "steps/admit.rs",
    "steps/authorize.rs",
    "steps/conclude.rs",
    "steps/guard.rs",
    "steps/guard/merged_plan.rs",
    "steps/intake.rs",
    "steps/project.rs",
    "steps/request_approval.rs",
    "steps/ask_reviewer.rs",
    "waiting/queue.rs",
];

/// No other function works during the migration, so there is no order of steps to explore.
const MIGRATION: &str = "upgrade/open_runs.rs";

#[test]
fn every_file_that_changes_the_status_of_a_run_is_modelled() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../shared/control-plane/control/src");
    let mut found = BTreeSet::new();
    let mut folders = vec![root.clone()];
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                folders.extend((!path.ends_with("tests")).then_some(path));
                continue;
            }
            let text = std::fs::read_to_string(&path).unwrap();
            let calls = ["run.step(", "terminate(", "_unless_begun(", "grant_to_next(", "approve_automatically("];
            if calls.iter().any(|call| text.contains(call)) {
                found.insert(path.strip_prefix(&root).unwrap().to_string_lossy().into_owned());
            }
        }
    }
    assert_eq!(found, MODELLED.into_iter().chain([MIGRATION]).map(str::to_owned).collect());
}
