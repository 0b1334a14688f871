//! A request to interrupt the apply, with an engine that is a script.

use std::path::PathBuf;

use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::receipt::Receipt;
use serde_json::json;

use crate::stage::{EXCHANGE, RUN, SEALED, Stage, WS};
use crate::unlock::LOCK_KEY;

/// The line with which an engine begins a resource.
const BEGIN: &str = r#"echo '{"@message":"a.b: Creating...","hook":{},"type":"apply_start"}'"#;
/// Notes each signal in the file `signals`.
const COUNT: &str = "trap 'echo signal >> $F/signals' TERM INT";
/// Lasts for many looks of the runner, so that it would repeat a signal meanwhile.
const WORK: &str = "for step in 1 2 3 4 5 6 7 8; do sleep 0.05; done";

fn key() -> String {
    format!("orders/{WS}/{RUN}/apply.interrupt.json")
}

fn request(stage: &Stage) {
    stage.memory.put(EXCHANGE, &key(), b"{}", None);
}

fn file(stage: &Stage, name: &str) -> PathBuf {
    stage.folder.path().join("engine").join(name)
}

/// The shell's words that wait for a file.
fn wait_for(name: &str) -> String {
    format!("while [ ! -e $F/{name} ]; do sleep 0.02; done")
}

fn signals(stage: &Stage) -> usize {
    std::fs::read_to_string(file(stage, "signals")).unwrap_or_default().lines().count()
}

/// Waits until the engine has made a file.
fn reach(stage: &Stage, name: &str) {
    while !file(stage, name).exists() {
        std::thread::sleep(std::time::Duration::from_millis(2));
    }
}

/// Applies with this script. `meanwhile` is called once it has made the file `ready`.
fn apply(stage: &Stage, script: &str, meanwhile: impl FnOnce() + Send) -> Receipt {
    stage.engine("apply", script);
    std::thread::scope(|scope| {
        scope.spawn(|| {
            reach(stage, "ready");
            meanwhile();
        });
        stage.run()
    })
}

#[test]
fn the_engine_gets_one_signal_and_more_than_the_grace_period_for_its_calls() {
    let mut stage = Stage::applying();
    stage.settings["limits"]["grace_seconds"] = json!(1);
    stage.memory.recover_after("fetch", &key(), 5);
    let script = format!("{COUNT}; {BEGIN}; touch $F/ready; {}; {WORK}; sleep 1; exit 1", wait_for("signals"));
    let receipt = apply(&stage, &script, || request(&stage));
    assert_eq!(signals(&stage), 1);
    assert_eq!(receipt.applied.unwrap().exit_code, 1);
    let failure = receipt.failure.unwrap();
    assert_eq!(failure.reason, FailureReason::ApplyErrored);
    assert_eq!(failure.detail, "the apply was interrupted on request; exit code 1");
}

#[test]
fn a_task_that_is_stopped_before_or_after_the_request_sends_no_second_signal() {
    for stops_first in [true, false] {
        let stage = Stage::applying();
        let script = format!("{COUNT}; {BEGIN}; touch $F/ready; {}; {WORK}; exit 1", wait_for("both"));
        let receipt = apply(&stage, &script, || {
            if stops_first {
                stage.stop.request()
            } else {
                request(&stage)
            }
            reach(&stage, "signals");
            stage.stop.request();
            request(&stage);
            stage.engine("both", "");
        });
        assert_eq!(signals(&stage), 1);
        assert_eq!(receipt.failure.unwrap().reason, FailureReason::ApplyErrored);
    }
}

#[test]
fn an_interrupted_engine_is_still_killed_when_its_task_has_to_end() {
    let mut stage = Stage::applying();
    stage.settings["limits"]["grace_seconds"] = json!(1);
    let script = format!("{COUNT}; {BEGIN}; touch $F/ready; {}", wait_for("never"));
    let receipt = apply(&stage, &script, || {
        request(&stage);
        reach(&stage, "signals");
        stage.stop.request();
    });
    assert_eq!(receipt.failure.unwrap().reason, FailureReason::ApplyOutcomeUnknown);
}

#[test]
fn an_engine_that_has_begun_no_resource_is_killed_and_only_its_own_lock_is_released() {
    let here = format!("engine@{}", rustix::system::uname().nodename().to_string_lossy());
    let (earlier, later) = ("2001-01-01T00:00:00.5Z", "2101-01-01T00:00:00.5Z");
    for (who, created, is_released) in
        [(here.as_str(), later, true), (&here, earlier, false), ("ana@laptop", later, false)]
    {
        let stage = Stage::applying();
        let lock = json!({"ID": "4f0c", "Operation": "OperationTypeApply", "Who": who, "Created": created}).to_string();
        // Like Terraform, it would go on after a signal.
        let script = format!(r#"{COUNT}; echo '{{"type":"version"}}'; touch $F/ready; sleep 30; {BEGIN}"#);
        let receipt = apply(&stage, &script, || {
            stage.memory.put(SEALED, LOCK_KEY, lock.as_bytes(), None);
            request(&stage);
        });
        let failure = receipt.failure.unwrap();
        assert_eq!(failure.reason, FailureReason::ApplyErrored);
        assert_eq!(failure.detail, "the apply was interrupted on request before its first resource");
        assert!(receipt.applied.unwrap().outcome_is_known());
        assert_eq!(stage.memory.get(SEALED, LOCK_KEY).is_none(), is_released, "{who} {created}");
    }
}

#[test]
fn an_engine_that_finishes_everything_after_the_signal_has_succeeded() {
    let stage = Stage::applying();
    let script = format!("{COUNT}; {BEGIN}; touch $F/ready; {}; exit 0", wait_for("signals"));
    assert_eq!(apply(&stage, &script, || request(&stage)).failure, None);
}

#[test]
fn a_failure_that_is_not_in_the_configuration_has_its_cause() {
    let error = |text: &str| {
        let line = json!({ "@level": "error", "@message": "Error", "type": "diagnostic", "diagnostic": { "severity": "error", "summary": text } });
        format!("echo '{line}'; exit 1")
    };
    let stops = format!("trap 'exit 1' TERM; {BEGIN}; {}", wait_for("never"));
    let hangs = format!("trap '' TERM; {BEGIN}; {}", wait_for("never"));
    for (script, seconds, reason, cause) in [
        (stops, 4, FailureReason::ApplyErrored, Some(FailureCause::TimeLimit)),
        (hangs, 4, FailureReason::ApplyOutcomeUnknown, Some(FailureCause::TimeLimit)),
        (error("Plugin did not respond"), 60, FailureReason::ApplyErrored, Some(FailureCause::OutOfMemory)),
        (error("api error ExpiredToken: old"), 60, FailureReason::ApplyErrored, Some(FailureCause::CredentialsExpired)),
        (error("the name is taken"), 60, FailureReason::ApplyErrored, None),
    ] {
        let mut stage = Stage::applying();
        stage.settings["limits"]["grace_seconds"] = json!(1);
        stage.order["phase_seconds"] = json!(seconds);
        stage.engine("apply", &script);

        let failure = stage.run().failure.unwrap();
        assert_eq!((failure.reason, failure.cause), (reason, cause), "{script}");
        assert_eq!(failure.detail.contains("apply_minutes"), cause == Some(FailureCause::TimeLimit));
    }
}
