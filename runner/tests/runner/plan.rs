//! The plan phase, with an engine that is a script.

use plangate_base::digest::Digest;
use plangate_base::types::{LockFile, PlanExit};
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, PolicyChecks};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::Isolation;
use plangate_records::state::StateIdentity;
use plangate_redacted_plan::RedactedPlan;
use plangate_runner::error::RunnerError;
use plangate_secrets::RedactionPolicy;
use serde_json::json;

use crate::stage::{DOCUMENT, DOCUMENT_KEY, EXCHANGE, RUN, SEALED, SEALED_KEY, STATE, STATE_KEY, Stage, WS, plan_file};

#[test]
fn a_plan_leaves_artifact_document_log_and_a_receipt_that_names_them() {
    let stage = Stage::planning();
    stage.engine("plan", r#"echo '{"@message":"token hunter2-\"secret\" seen","type":"provision_progress"}'; exit 2"#);
    let order = stage.send_order();
    let receipt = stage.run();
    let planned = receipt.planned.unwrap();
    assert_eq!(receipt.failure, None);
    assert_eq!(receipt.order, Digest::of(&order));
    assert_eq!((receipt.fence, receipt.isolation), (7, Isolation::SameUser));
    assert!(!receipt.state_lock.locking && receipt.state_lock.orphan.is_none());
    assert_eq!(planned.exit_code, PlanExit::Changes);
    assert_eq!(planned.plan_format, "1.2");
    assert_eq!(planned.lock_file, LockFile::None);
    let state = stage.memory.get(SEALED, STATE_KEY).unwrap();
    assert_eq!(
        planned.state,
        StateIdentity::Present {
            lineage: "l-1".to_owned(),
            serial: 3,
            version_id: state.id,
            digest: Digest::of(STATE.as_bytes())
        }
    );

    let artifact = stage.memory.get(SEALED, &format!("artifacts/{RUN}/plan.tfplan")).unwrap();
    assert_eq!((artifact.bytes, artifact.key_arn.as_deref()), (plan_file(STATE), Some(SEALED_KEY)));
    assert_eq!(planned.artifact.version_id, Some(artifact.id));
    let document = stage.memory.get(EXCHANGE, &format!("documents/{WS}/{RUN}.json")).unwrap();
    let shown = String::from_utf8(document.bytes).unwrap();
    assert!(shown.starts_with(r#"{"plangate_plan":{"#) && shown.ends_with(&DOCUMENT[1..]), "{shown}");
    assert_eq!(document.key_arn.as_deref(), Some(DOCUMENT_KEY));
    let log = stage.memory.get(EXCHANGE, &format!("logs/{WS}/{RUN}/plan.log")).unwrap();
    assert_eq!(receipt.log.unwrap().digest, Digest::of(&log.bytes));
    let log = String::from_utf8(log.bytes).unwrap();
    assert!(log.contains("token (secret) seen\n"), "{log}");
    assert!(!stage.printed().contains("hunter2"));
    // Not in an argument either: the engine gets secrets in a file.
    assert!(!stage.calls().contains("hunter2") && stage.calls().contains("-var-file="), "{}", stage.calls());
}

#[test]
fn an_engine_that_sees_no_change_says_so_with_its_exit_code() {
    let stage = Stage::planning();
    stage.engine("plan", "exit 0");
    assert_eq!(stage.run().planned.unwrap().exit_code, PlanExit::NoChanges);
}

#[test]
fn without_a_state_the_plan_is_made_against_none() {
    let stage = Stage::planning();
    stage.memory.delete(SEALED, STATE_KEY);
    stage.engine("plan.zip", plan_file(r#"{"version":4,"serial":0,"lineage":""}"#));
    assert_eq!(stage.run().planned.unwrap().state, StateIdentity::None);
}

/// A change to a stage on which everything is in order.
type Change = fn(&mut Stage);

#[test]
fn each_thing_that_is_not_in_order_gets_its_reason_and_leaves_no_plan() {
    use FailureReason as R;
    let cases: Vec<(&str, R, Change)> = vec![
        ("the order is for another run", R::OrderInvalid, |s| s.order["run"] = json!("run-00000000000000000000000002")),
        ("the order is for another workspace", R::OrderInvalid, |s| {
            s.order["workspace"] = json!("ws-0000000000000002");
        }),
        ("the order has expired", R::OrderInvalid, |s| s.now = "2026-11-30T06:00:00Z"),
        ("the order is older than an hour", R::OrderInvalid, |s| {
            s.order["issued_at"] = json!("2026-11-30T03:59:59Z");
        }),
        ("the order is of the future", R::OrderInvalid, |s| s.order["issued_at"] = json!("2026-11-30T05:05:01Z")),
        ("the order's bundle is elsewhere", R::OrderInvalid, |s| s.order["bundle"]["bucket"] = json!("other")),
        ("the task runs under another role", R::IdentityMismatch, |s| {
            *s.memory.caller.lock().unwrap() = "arn:aws:sts::123456789012:assumed-role/operator/me".to_owned();
        }),
        ("the task runs under the apply role", R::IdentityMismatch, |s| {
            *s.memory.caller.lock().unwrap() = format!("arn:aws:sts::123456789012:assumed-role/{WS}-apply/x");
        }),
        ("the task and its order have the role of another workspace", R::IdentityMismatch, |s| {
            let other = "ws-0000000000000002-plan";
            *s.memory.caller.lock().unwrap() = format!("arn:aws:sts::123456789012:assumed-role/{other}/x");
            s.order["roles"]["plan"] = json!(format!("arn:aws:iam::123456789012:role/plangate/plan/{other}"));
        }),
        ("the task and its order have the apply role", R::IdentityMismatch, |s| {
            *s.memory.caller.lock().unwrap() = format!("arn:aws:sts::123456789012:assumed-role/{WS}-apply/x");
            s.order["roles"]["plan"] = s.order["roles"]["apply"].clone();
        }),
        ("there is no bundle", R::BundleInvalid, |s| s.order["bundle"]["key"] = json!("bundles/none")),
        ("the bundle was replaced", R::BundleInvalid, |s| {
            let key = s.order["bundle"]["key"].as_str().unwrap().to_owned();
            s.memory.put(EXCHANGE, &key, b"other", None);
        }),
        ("the engine is not carried", R::EngineVersionMismatch, |s| s.order["engine"]["version"] = json!("9.9.8")),
        ("the engine's binary is another", R::EngineVersionMismatch, |s| {
            s.settings["engines"][0]["sha256"] = json!("0".repeat(64));
        }),
        ("the engine says another version", R::EngineVersionMismatch, |s| {
            s.engine("version.json", r#"{"terraform_version":"9.9.8","platform":"linux_amd64"}"#);
        }),
        ("a secret is not there", R::SecretUnavailable, |s| s.memory.parameters.lock().unwrap().clear()),
        ("an override file brings its own backend", R::BundleRefused, |s| {
            s.engine("init", "exit 0");
            s.bundle(&[("main.tf", ""), ("~z_override.tf", "locals {}\n")]);
        }),
        ("init fails", R::InitFailed, |s| s.engine("init", "echo broken >&2; exit 1")),
        ("init finds fault with the lock file", R::LockFileInvalid, |s| {
            s.engine(
                "init",
                r#"echo '{"@level":"error","@message":"Error: Inconsistent dependency lock file"}'; exit 1"#,
            );
        }),
        ("the backend is another", R::BackendMismatch, |s| {
            s.engine("backend.json", r#"{"backend":{"type":"s3","config":{"bucket":"elsewhere"}}}"#);
        }),
        ("the engine cannot plan", R::PlanErrored, |s| s.engine("plan", "exit 1")),
        ("the engine exits oddly", R::PlanErrored, |s| s.engine("plan", "exit 3")),
        ("the engine is killed", R::PlanErrored, |s| s.engine("plan", "kill -9 $$")),
        ("the plan takes too long", R::PlanTimedOut, |s| {
            s.settings["limits"]["plan_seconds"] = json!(1);
            s.engine("plan", "trap 'exit 1' TERM; while :; do sleep 0.05; done");
        }),
        ("the plan takes longer than its workspace allows", R::PlanTimedOut, |s| {
            s.order["phase_seconds"] = json!(1);
            s.engine("plan", "trap 'exit 1' TERM; while :; do sleep 0.05; done");
        }),
        ("the plan file is no plan file", R::PlanErrored, |s| s.engine("plan.zip", "no zip")),
        ("the plan file is a link", R::PlanErrored, |s| {
            s.engine("plan", "for a; do case $a in -out=*) ln -sf /etc/hostname ${a#-out=} ;; esac; done; exit 2");
        }),
        ("the plan file is too large", R::PlanErrored, |s| s.settings["limits"]["artifact_bytes"] = json!(10)),
        ("the engine planned against another state", R::StateMovedDuringPlan, |s| {
            s.engine("plan.zip", plan_file(&STATE.replace(":3", ":4")));
        }),
        ("the state was written while the plan was made", R::StateMovedDuringPlan, |s| {
            s.memory.move_after_first_read(STATE_KEY, STATE.as_bytes());
        }),
        ("the state is no state", R::GateError, |s| drop(s.memory.put(SEALED, STATE_KEY, b"{}", None))),
        ("the plan cannot be shown", R::PlanErrored, |s| s.engine("show", "exit 1")),
        ("the document is too large", R::PlanErrored, |s| {
            s.settings["limits"]["document_bytes"] = json!(STATE.len());
        }),
        ("the document is no document", R::PlanUnparseable, |s| s.engine("document.json", "Plan: 1 to add")),
        ("an artifact stands there already", R::GateError, |s| {
            s.memory.put(SEALED, &format!("artifacts/{RUN}/plan.tfplan"), b"other", None);
        }),
        ("the artifact cannot be stored", R::GateError, |s| s.memory.break_after("put", "artifacts/", 0)),
    ];
    for (story, reason, change) in cases {
        let mut stage = Stage::planning();
        change(&mut stage);
        stage.send_order();
        let place = stage.run_as(plangate_base::types::Phase::Plan);
        let receipt = place.unwrap_or_else(|error| panic!("{story}: {error}"));
        let failure = receipt.failure.unwrap_or_else(|| panic!("{story}: it did not fail"));
        assert_eq!(failure.reason, reason, "{story}: {}", failure.detail);
        assert!(receipt.planned.is_none(), "{story}");
        assert!(stage.memory.get(EXCHANGE, &format!("documents/{WS}/{RUN}.json")).is_none(), "{story}");
        assert!(!stage.run_folder().exists(), "{story}: the run's folder was left behind");
        let told = format!("{}{}", failure.detail, stage.printed());
        assert!(!told.contains("hunter2"), "{story}: a secret was told");
        assert!(stage.memory.get(EXCHANGE, &format!("logs/{WS}/{RUN}/plan.log")).is_some(), "{story}: no log");
    }
}

#[test]
fn a_good_plan_is_one_whatever_answers_are_lost() {
    // The role of a plan reads its own artifact, log and receipt, and no document.
    let stage = Stage::planning();
    for prefix in ["artifacts/", "documents/", "logs/", "receipts/"] {
        stage.memory.lose_answers(prefix);
    }
    stage.memory.break_after("fetch", "documents/", 0);
    let receipt = stage.run();
    assert_eq!(receipt.failure, None);
    let planned = receipt.planned.unwrap();
    let artifact = stage.memory.get(SEALED, &format!("artifacts/{RUN}/plan.tfplan")).unwrap();
    assert_eq!((planned.artifact.version_id, planned.document.version_id), (Some(artifact.id), None));
    let document = stage.memory.get(EXCHANGE, &format!("documents/{WS}/{RUN}.json")).unwrap();
    assert_eq!(planned.document.digest, Digest::of(&document.bytes));
    assert!(receipt.log.is_some());
}

#[test]
fn without_an_order_there_is_no_receipt() {
    let stage = Stage::planning();
    let phase = stage.phase();
    assert!(matches!(stage.run_as(phase), Err(RunnerError::Unusable { .. })));
    stage.memory.put(EXCHANGE, &format!("orders/{WS}/{RUN}/plan.json"), b"no JSON", None);
    assert!(matches!(stage.run_as(phase), Err(RunnerError::Unusable { .. })));
    assert!(stage.memory.keys().iter().all(|(_, key)| !key.starts_with("receipts/")));
}

#[test]
fn a_second_task_of_a_run_changes_nothing_of_the_first() {
    let stage = Stage::planning();
    stage.run();
    let first = stage.memory.get(EXCHANGE, &format!("receipts/{WS}/{RUN}/plan.json")).unwrap();
    stage.engine("plan", "exit 0");
    assert!(matches!(stage.run_as(stage.phase()), Err(RunnerError::Unusable { .. })));
    assert_eq!(stage.memory.get(EXCHANGE, &format!("receipts/{WS}/{RUN}/plan.json")).unwrap().id, first.id);
}

#[test]
fn a_task_that_is_told_to_stop_says_so_in_its_receipt() {
    let stage = Stage::planning();
    let folder = stage.folder.path().join("engine");
    stage.engine("plan", "trap 'exit 1' TERM; touch $F/ready; while :; do sleep 0.05; done");
    let stop = stage.stop.clone();
    let waiter = std::thread::spawn(move || {
        while !folder.join("ready").exists() {
            std::thread::yield_now();
        }
        stop.request();
    });
    let (reason, detail) = stage.fails();
    waiter.join().unwrap();
    assert_eq!((reason, detail.as_str()), (FailureReason::PlanErrored, "the task was stopped"));
}

#[test]
fn credentials_for_registries_reach_the_engine_and_no_log() {
    let mut stage = Stage::planning();
    let parameter = format!("/plangate/{WS}/registry");
    stage.memory.parameters.lock().unwrap().insert(parameter.clone(), "t0ken-of-the-registry\n".to_owned());
    stage.order["providers"] = json!({
        "credentials": [{"host": "registry.example.com", "parameter": parameter}],
        "network_mirror": "https://mirror.example.com/providers/"
    });
    stage.engine("init", "cp $TF_CLI_CONFIG_FILE $F/seen; cat $TF_CLI_CONFIG_FILE >&2");
    assert_eq!(stage.run().failure, None);
    let seen = std::fs::read_to_string(stage.folder.path().join("engine/seen")).unwrap();
    assert!(seen.contains("credentials \"registry.example.com\" {\n  token = \"t0ken-of-the-registry\"\n}"), "{seen}");
    assert!(seen.contains("url = \"https://mirror.example.com/providers/\""), "{seen}");
    assert!(stage.printed().contains("token = \"(secret)\"") && !stage.printed().contains("t0ken"));

    let mut stage = Stage::planning();
    stage.memory.parameters.lock().unwrap().insert(parameter.clone(), "two words".to_owned());
    stage.order["providers"] = json!({"credentials": [{"host": "registry.example.com", "parameter": parameter}]});
    let (reason, detail) = stage.fails();
    assert_eq!(reason, FailureReason::SecretUnavailable);
    assert!(detail.contains(&parameter) && !detail.contains("two words"), "{detail}");
}

#[test]
fn a_standing_lock_is_reported_and_left_alone() {
    let stage = Stage::planning();
    let key = format!("{STATE_KEY}.tflock");
    stage.memory.put(
        SEALED,
        &key,
        br#"{"ID":"4f0c","Operation":"OperationTypeApply","Who":"ana@laptop","Created":"then"}"#,
        None,
    );
    let receipt = stage.run();
    let lock = receipt.state_lock.orphan.unwrap();
    assert_eq!((lock.id.as_str(), lock.owner()), ("4f0c", Some("ana@laptop")));
    assert!(receipt.failure.is_none());
    assert!(stage.memory.get(SEALED, &key).is_some());
    assert!(stage.printed().contains(&format!("plangate state unlock {WS} 4f0c")), "the way to release it is told");
}

/// The section about the plan in its document.
fn origin(stage: &Stage) -> serde_json::Value {
    let document = stage.memory.get(EXCHANGE, &format!("documents/{WS}/{RUN}.json")).unwrap();
    serde_json::from_slice::<serde_json::Value>(&document.bytes).unwrap()["plangate_plan"].take()
}

#[test]
fn options_reach_the_engine_and_the_document() {
    for (options, arguments) in [
        (json!({"destroy": true}), "-destroy "),
        (json!({"refresh_only": true}), "-refresh-only "),
        (json!({"replace": ["terraform_data.a"]}), "-replace=terraform_data.a "),
        (json!({"target": ["terraform_data.a", "module.b"]}), "-target=terraform_data.a -target=module.b "),
        (json!({"exclude": ["terraform_data.a[0]"]}), "-exclude=terraform_data.a[0] "),
    ] {
        let mut stage = Stage::planning();
        stage.order["options"] = options.clone();
        assert_eq!(stage.run().failure, None);
        let calls = stage.calls();
        let plan = calls.lines().find(|call| call.starts_with("plan ")).unwrap();
        assert!(plan.contains(&format!("-detailed-exitcode {arguments}")), "{plan}");
        assert_eq!(origin(&stage)["options"], options);
    }
    let stage = Stage::planning();
    stage.run();
    assert_eq!(origin(&stage).get("options"), None);
}

#[test]
fn a_replacement_that_engines_would_ignore_is_an_error() {
    let mut stage = Stage::planning();
    stage.order["options"] = json!({"replace": ["terraform_data.a", "terraform_data.b"]});
    let (reason, detail) = stage.fails();
    assert_eq!(reason, FailureReason::PlanErrored);
    assert!(detail.contains("does not replace `terraform_data.b`: no resource has this address"), "{detail}");
}

#[test]
fn a_secret_variable_gets_its_value_from_nothing_but_the_secrets() {
    let variable = "variable \"key\" {\n  sensitive = true\n}\n";
    let refused = |files: &[(&str, &str)], change: fn(&mut Stage)| {
        let mut stage = Stage::planning();
        stage.bundle(&[&[("main.tf", variable)], files].concat());
        change(&mut stage);
        let (reason, detail) = stage.fails();
        assert_eq!(reason, FailureReason::BundleRefused, "{detail}");
        assert!(!stage.calls().contains("plan"), "{}", stage.calls());
        detail
    };
    let detail = refused(&[], |stage| stage.order["variables"] = json!({"key": "x"}));
    assert!(
        detail.contains("the variable `key` is sensitive or ephemeral") && detail.contains("set it in `secrets`"),
        "{detail}"
    );
    refused(&[("a.tfvars", "key = 1\n")], |stage| stage.order["var_files"] = json!(["./a.tfvars"]));
    for path in ["../a.tfvars", "b.tfvars", "folder"] {
        let mut stage = Stage::planning();
        stage.bundle(&[("main.tf", variable), ("folder/x", "")]);
        stage.order["var_files"] = json!([path]);
        let (_, detail) = stage.fails();
        assert!(
            detail.contains(&format!("reads variables from `{path}`, which is not in the uploaded configuration")),
            "{detail}"
        );
    }
}

#[test]
fn the_value_of_a_variable_that_reaches_a_provider_is_not_recorded() {
    for (argument, recorded) in [("token", json!(null)), ("size", json!("an-older-secret"))] {
        let mut stage = Stage::planning();
        let top = format!(
            "variable \"password\" {{}}\nmodule \"m\" {{\n  source = \"./m\"\n  {argument} = var.password\n}}\n"
        );
        stage.bundle(&[("main.tf", &top), ("m/main.tf", "provider \"terraform\" {\n  token = var.token\n}\n")]);
        stage.order["variables"] = json!({"password": "an-older-secret"});
        stage.order["secrets"] = json!([]);
        assert_eq!(stage.run().failure, None);
        let variable = &origin(&stage)["variables"][0];
        assert_eq!((&variable["source"], &variable["value"]), (&json!("workspace"), &recorded));
    }
}

/// A state with one sensitive value, from the same place as [`STATE`].
fn state_with(value: &str) -> String {
    let resource = json!({"mode": "managed", "type": "db_user", "name": "a", "instances": [{
        "attributes": {"password": value}, "sensitive_attributes": [[{"type": "get_attr", "value": "password"}]]}]});
    STATE.replace("[]", &format!("[{resource}]"))
}

#[test]
fn an_error_repeats_no_value_that_is_marked_as_sensitive() {
    let mut stage = Stage::planning();
    stage.bundle(&[("main.tf", "variable \"key\" {\n  sensitive = true\n  default   = \"d3fault-value\"\n}\n")]);
    stage.memory.put(SEALED, STATE_KEY, state_with("pr1or-value").as_bytes(), None);
    // The state in the plan file has what data sources have read.
    stage.engine("plan.zip", plan_file(&state_with("r3ad-value")));
    stage.engine(
        "plan",
        r#"echo '{"@message":"first pr1or-value, d3fault-value","type":"x"}'
           echo '{"@level":"error","@message":"Error: Bad","diagnostic":{"severity":"error","summary":"Bad r3ad-value","detail":"pr1or-value d3fault-value"}}'
           exit 1"#,
    );
    assert_eq!(stage.fails().0, FailureReason::PlanErrored);
    let log = stage.memory.get(EXCHANGE, &format!("logs/{WS}/{RUN}/plan.log")).unwrap();
    for shown in [stage.printed(), String::from_utf8(log.bytes).unwrap()] {
        assert!(shown.contains("first (secret), (secret)\n"), "{shown}");
        assert!(shown.contains("Error: Bad (secret)\n  (secret) (secret)\n"), "{shown}");
        assert!(!shown.contains("-value"), "{shown}");
    }
}

#[test]
fn the_values_of_an_encrypted_state_are_hidden_too() {
    let stage = Stage::planning();
    let encrypted = STATE.replace("\"resources\":[]", "\"encrypted_data\":\"x\",\"encryption_version\":\"v0\"");
    stage.memory.put(SEALED, STATE_KEY, encrypted.as_bytes(), None);
    stage.engine("state", format!("cat <<'END'\n{}\nEND\n", state_with("pr1or-value")));
    stage.engine("plan", "echo '{\"@message\":\"it was pr1or-value\",\"type\":\"x\"}'; exit 2");
    assert_eq!(stage.run().failure, None);
    assert!(stage.printed().contains("it was (secret)\n"), "{}", stage.printed());
}

#[test]
fn a_long_log_is_stored_in_parts_that_name_the_next_one() {
    let part = |stage: &Stage, number: usize| {
        let folder = if number == 1 { String::new() } else { format!("part-{number}/") };
        let found = stage.memory.get(EXCHANGE, &format!("logs/{WS}/{RUN}/{folder}plan.log"));
        found.map(|found| String::from_utf8(found.bytes).unwrap())
    };
    let chatty = || {
        let mut stage = Stage::planning();
        stage.settings["limits"]["log_bytes"] = json!(2000);
        stage.engine("plan", "for n in $(seq 300); do echo \"{\\\"@message\\\":\\\"line $n.\\\"}\"; done; exit 2");
        stage
    };
    let stage = chatty();
    let first = stage.run().log.unwrap();
    assert_eq!(first.digest, Digest::of(part(&stage, 1).unwrap().as_bytes()));
    let (mut all, mut number) = (String::new(), 1);
    while let Some(text) = part(&stage, number) {
        assert!(text.len() <= 2000);
        number += 1;
        match part(&stage, number) {
            Some(next) => {
                let last = format!("(the log continues in part {number}, {})\n", Digest::of(next.as_bytes()));
                all.push_str(text.strip_suffix(&last).unwrap());
            }
            None => all.push_str(&text),
        }
    }
    assert!(number > 2);
    assert_eq!(all, stage.printed(), "nothing is lost");

    let stage = chatty();
    stage.memory.break_after("put", &format!("logs/{WS}/{RUN}/part-2/"), 0);
    assert!(stage.run().log.is_some(), "the first part is stored without the others");
    let first = part(&stage, 1).unwrap();
    assert!(first.contains("(the log is truncated here: ") && !first.contains("continues"), "{first}");
}

#[test]
fn ephemeral_blocks_of_terraform_are_in_the_plan_document_as_with_opentofu() {
    let mut stage = Stage::planning();
    let required = r#"{"required_providers": {"own": {"source": "terraform.io/builtin/terraform"}}}"#;
    let in_json = format!(
        r#"{{"terraform": {required}, "ephemeral": {{"local_command": {{"b": {{"provider": "own.east"}}}}}}}}"#
    );
    let main = "module \"m\" {\n  source = \"./m\"\n}\nephemeral \"terraform_thing\" \"a\" {}\n";
    stage.bundle(&[("main.tf", main), ("m/main.tf.json", &in_json)]);
    let planned = stage.run().planned.unwrap();
    let bytes = stage.memory.get(EXCHANGE, &planned.document.key).unwrap().bytes;
    let document = PlanDocument::parse_untrusted(&bytes).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    assert!(
        String::from_utf8_lossy(projection.bytes())
            .contains(r#"{"actions":["open"],"address":"ephemeral.terraform_thing.a""#)
    );
    let outcome =
        PolicyChecks::evaluate(Ok(&document), Some(&projection), &Policy::default(), &GuardContext::default());
    let findings = Vec::from_iter(outcome.findings().iter().map(ToString::to_string));
    assert_eq!(findings, ["program-execution module.m.ephemeral.local_command.b"]);
}

#[test]
fn a_log_hides_a_credential_that_no_plan_and_no_state_has() {
    let stage = Stage::planning();
    stage.engine("plan", r#"echo '{"@message":"cloning https://app:green-door@example.com/a"}'; exit 2"#);
    assert_eq!(stage.run().failure, None);
    assert!(stage.printed().contains("plan ended") && !stage.printed().contains("green-door"), "{}", stage.printed());
}
