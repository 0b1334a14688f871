//! The lock that an interrupted apply has left on the state, in the commands of a recovery.

use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::gate::{Gate, ok};
use crate::runs::{projection, run, run_id, workspace_id};

/// A gate with a plan-only run that has found a lock.
fn locked(status: Status, compared: &str) -> Gate {
    let examples: Vec<Run> = serde_json::from_str(include_str!("../../../docs/schemas/examples/run.v1.json")).unwrap();
    let mut record: Value = json!(Run { pinned: examples.into_iter().find_map(|run| run.pinned), ..run(status) });
    record["kind"] = "plan-only".into();
    record["compared"] = json!({ "word": compared });
    record["plan"]["state_lock"]["orphan"] =
        json!({ "id": "4f0c", "operation": "OperationTypeApply by root@task", "created": "2026-11-30T04:00:00Z" });
    Gate::answering(move |request, _| {
        if request.target.ends_with("/projection") { ok(&projection()) } else { ok(&json!({ "run": record })) }
    })
}

#[test]
fn a_plan_only_run_shows_the_lock_and_its_removal_unless_an_apply_was_running() {
    for status in [Status::NoChanges, Status::Planned] {
        for command in ["watch", "show"] {
            let said = locked(status, "unsettled").run(&[command, run_id().as_str()]);
            assert!(
                said.out.contains("root@task")
                    && said.out.contains(&format!("plangate state unlock {} 4f0c", workspace_id())),
                "{said:?}"
            );
            let said = locked(status, "unclear").run(&[command, run_id().as_str()]);
            assert!(said.code == 0 && !said.out.contains("state unlock"), "{said:?}");
        }
    }
}

#[test]
fn acknowledge_prints_what_is_left_to_do() {
    let steps = json!([{ "what": "remove the lock of \u{1b}[2J", "command": "aws s3api delete-object" }]);
    let gate = Gate::answering(move |_, _| ok(&json!({ "state": "free", "fence": 1, "waiting": 0, "steps": steps })));
    let (workspace, run) = (workspace_id(), run_id());
    let said = gate.run(&["workspace", "acknowledge", workspace.as_str(), "--run", run.as_str(), "--note", "looked"]);
    assert!(said.err.ends_with("next: remove the lock of \\u{1b}[2J:\n  aws s3api delete-object\n"), "{said:?}");
}
