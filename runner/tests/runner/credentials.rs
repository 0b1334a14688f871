//! What the providers of each phase get: sessions, environment variables and identity tokens.

use std::process::Command;
use std::time::Duration;

use plangate_base::digest::Digest;
use plangate_plan::document::PlanDocument;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::COPIES_KEY;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;
use serde_json::{Value, json};

use crate::stage::{DOCUMENT, EXCHANGE, RUN, SEALED, STATE_KEY, Stage, WS, projection};

/// Each phase with its name, and the exit code of its engine.
fn phases() -> [(Stage, &'static str, u8); 2] {
    [(Stage::planning(), "plan", 2), (Stage::applying(), "apply", 0)]
}

/// A plan shows the roles and the environment of its order, so an apply needs the approval of one with the same.
fn approve_settings(stage: &mut Stage) {
    if stage.order["phase"] != "apply" {
        return;
    }
    let mut planning = Stage::planning();
    for field in ["aws_roles", "environment"].into_iter().filter(|field| stage.order.get(field).is_some()) {
        planning.order[field] = stage.order[field].clone();
    }
    planning.memory.parameters.lock().unwrap().extend(stage.memory.parameters.lock().unwrap().clone());
    stage.order["approved"]["projection"] = json!(projection(&planning.planned_document()));
}

fn role(name: &str) -> String {
    format!("arn:aws:iam::444455556666:role/{name}")
}

/// A line of a script that the log gets.
fn print(text: &str) -> String {
    format!("echo \"{{\\\"@message\\\":\\\"it is {text}\\\",\\\"type\\\":\\\"provision_progress\\\"}}\"")
}

fn seen(stage: &Stage) -> String {
    std::fs::read_to_string(stage.folder.path().join("engine/seen")).unwrap()
}

/// Moves the infrastructure to another account.
fn elsewhere(stage: &mut Stage) {
    let role = |phase: &str| role(&format!("plangate/estate/{phase}/{WS}-{phase}"));
    stage.order["estate"] = json!({"plan_role": role("plan"), "apply_role": role("apply")});
    let path = stage.folder.path().join("engine/backend.json");
    let mut backend: Value = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
    backend["backend"]["config"]["profile"] = json!("plangate-gate");
    std::fs::write(path, backend.to_string()).unwrap();
}

/// Prints the environment, and each profile with the session that it leads to.
const PROFILES: &str = r#"(env; cat $AWS_SHARED_CREDENTIALS_FILE; while read -r a b c number; do
    case $a in \[*) name=$a ;; credential_process) echo "$name $(grep -o 'token-[^"]*' ${AWS_CONFIG_FILE%/*}/aws-session-$number)" ;; esac
    done < $AWS_SHARED_CREDENTIALS_FILE) > $F/seen"#;

#[test]
fn in_an_estate_elsewhere_the_engine_is_its_role_and_the_backend_the_workspaces() {
    for (mut stage, phase, exit) in phases() {
        elsewhere(&mut stage);
        let token = format!("token-1-of-{WS}-{phase}");
        stage.engine(phase, format!("{PROFILES}\n{}; exit {exit}", print(&token)));
        let receipt = stage.run();
        assert_eq!(receipt.failure, None);
        assert_eq!(receipt.estate_caller, Some(format!("arn:aws:sts::444455556666:assumed-role/{WS}-{phase}/{RUN}")));
        let asked = [role(&format!("plangate/estate/{phase}/{WS}-{phase}")), WS.to_owned(), RUN.to_owned()];
        assert_eq!(*stage.memory.assumed.lock().unwrap(), [asked]);
        let seen = seen(&stage);
        assert!(seen.contains(&format!("[default] {token}\n")), "{seen}");
        assert!(seen.contains("[plangate-gate]\naws_access_key_id = ASIAEXAMPLE\n"), "{seen}");
        assert!(!seen.contains("AWS_ACCESS_KEY_ID=") && !seen.contains("AWS_SESSION_TOKEN="), "{seen}");
        assert!(stage.calls().contains("-backend-config=profile=plangate-gate"), "{}", stage.calls());
        assert!(stage.printed().contains("it is (secret)") && !stage.printed().contains(&token));
    }
    let stage = Stage::planning();
    stage.engine("plan", "env > $F/seen; exit 2");
    assert_eq!((stage.run().estate_caller, stage.memory.assumed.lock().unwrap().len()), (None, 0));
    let seen = seen(&stage);
    assert!(
        seen.contains("AWS_ACCESS_KEY_ID=") && seen.contains("no-aws-config") && !stage.calls().contains("profile")
    );
}

#[test]
fn each_profile_gets_the_role_of_the_phase() {
    for ((mut stage, phase, exit), expected) in phases().into_iter().zip(["reader", "deploy"]) {
        stage.order["aws_roles"] = json!([
            {"profile": "prod", "plan_role": role("reader"), "apply_role": role("deploy")},
            {"role": role("admin"), "plan_role": role("reader"), "apply_role": role("deploy")},
            {"profile": "lookup", "plan_role": role("viewer")},
            {"profile": "own"},
        ]);
        approve_settings(&mut stage);
        stage.engine(phase, format!("{PROFILES}; exit {exit}"));
        let receipt = stage.run();
        assert_eq!((receipt.failure, receipt.estate_caller), (None, None));
        let assumed = Vec::from_iter(stage.memory.assumed.lock().unwrap().iter().map(|[role, ..]| role.clone()));
        assert_eq!(assumed, [role(expected), role("viewer")]);
        let seen = seen(&stage);
        for line in [
            format!("[prod] token-1-of-{expected}\n"),
            format!("[plangate-role-1] token-1-of-{expected}\n"),
            "[lookup] token-2-of-viewer\n".to_owned(),
            "[own]\naws_access_key_id = ASIAEXAMPLE\n".to_owned(),
            "[default]\naws_access_key_id = ASIAEXAMPLE\n".to_owned(),
        ] {
            assert!(seen.contains(&line), "{line} in {seen}");
        }
    }
}

#[test]
fn what_cannot_be_obtained_ends_the_phase_before_the_engine_plans_or_applies() {
    use FailureReason::{EstateUnavailable, SecretUnavailable};
    for (field, entry, call, expected) in [
        ("aws_roles", json!({"profile": "a", "plan_role": role("a")}), "assume", EstateUnavailable),
        ("environment", json!({"name": "A", "identity_token": "arn:"}), "identity_token", SecretUnavailable),
        ("environment", json!({"name": "A", "parameter": format!("/plangate/{WS}/absent")}), "none", SecretUnavailable),
    ] {
        for (mut stage, ..) in phases() {
            stage.order[field] = json!([entry]);
            stage.memory.break_after(call, "arn:", 0);
            assert_eq!(stage.fails().0, expected, "{entry}");
            assert_eq!(stage.calls(), "");
            assert!(stage.memory.get(EXCHANGE, &format!("claims/{WS}/{RUN}")).is_none(), "nothing was claimed");
        }
    }
}

#[test]
fn the_runner_refuses_a_name_that_steers_the_engine_whatever_the_control_plane_has_accepted() {
    let mut stage = Stage::applying();
    stage.order["environment"] = json!([{"name": "LD_PRELOAD", "value": "./a.so"}]);
    stage.send_order();
    assert!(stage.run_as(stage.phase()).unwrap_err().to_string().contains("controls how programs"));
    assert_eq!(stage.calls(), "");
}

fn with_environment(stage: &mut Stage) {
    let (reading, writing) = (format!("/plangate/{WS}/github"), format!("/plangate/{WS}-apply/github"));
    stage.order["environment"] = json!([
        {"name": "GITHUB_TOKEN", "phase": "plan", "parameter": reading},
        {"name": "GITHUB_TOKEN", "phase": "apply", "parameter": writing},
        {"name": "VAULT_JWT", "identity_token": "vault"},
        {"name": "OIDC_FILE", "identity_token_file": "cloud"},
        {"name": "CONFIG", "value": "file=${OIDC_FILE}"},
    ]);
    let values = [(reading, "token-of-plan\n".to_owned()), (writing, "token-of-apply".to_owned())];
    stage.memory.parameters.lock().unwrap().extend(values);
    approve_settings(stage);
}

#[test]
fn each_phase_gets_its_own_environment_and_the_log_hides_it() {
    for (mut stage, phase, exit) in phases() {
        with_environment(&mut stage);
        let values = "$GITHUB_TOKEN, $VAULT_JWT, $(cat ${CONFIG#file=})";
        stage.engine(phase, format!("echo \"{values}\" > $F/seen; {}; exit {exit}", print(values)));
        assert_eq!(stage.run().failure, None);
        assert_eq!(seen(&stage), format!("token-of-{phase}, jwt-1-for-vault, jwt-2-for-cloud\n"));
        assert!(stage.printed().contains("it is (secret), (secret), (secret)"), "{}", stage.printed());
    }
}

/// A plan document in which a resource changes from one text to another.
fn changing(before: &str, after: &str) -> String {
    let mut document: Value = serde_json::from_str(DOCUMENT).unwrap();
    let change = json!({"actions": ["update"], "before": {"input": before}, "after": {"input": after}});
    document["resource_changes"] = json!([{"address": "terraform_data.a", "type": "terraform_data", "change": change}]);
    document.to_string()
}

/// Plans, and gives the projection of what was stored.
fn shown(stage: &Stage) -> RedactedPlan {
    assert_eq!(stage.run().failure, None);
    let document = stage.memory.get(EXCHANGE, &format!("documents/{WS}/{RUN}.json")).unwrap();
    RedactedPlan::from_plan(&PlanDocument::parse_untrusted(&document.bytes).unwrap(), &RedactionPolicy::default())
}

#[test]
fn a_copy_of_a_plans_secret_is_hidden_and_its_apply_confirms_that_projection() {
    let document = changing("a plain text", "Bearer token-of-plan and jwt-2-for-cloud");
    let (mut planning, mut applying) = (Stage::planning(), Stage::applying());
    for stage in [&mut planning, &mut applying] {
        with_environment(stage);
        stage.engine("document.json", &document);
    }
    let projection = shown(&planning);
    let text = String::from_utf8_lossy(projection.bytes());
    assert!(
        !text.contains("token-of-plan") && !text.contains("jwt-2") && text.contains("environment.GITHUB_TOKEN.apply"),
        "{text}"
    );
    let key = format!("artifacts/{RUN}/plan.tfplan");
    let plan = planning.memory.get(SEALED, &key).unwrap().bytes;
    let version = applying.memory.put(SEALED, &key, &plan, None);
    applying.order["approved"]["projection"] = json!(projection.digest());
    applying.order["approved"]["artifact"] =
        json!({"bucket": SEALED, "key": key, "version_id": version, "digest": Digest::of(&plan), "bytes": plan.len()});
    assert_eq!(applying.run().failure, None);
}

#[test]
fn a_secret_that_an_apply_copies_into_the_state_is_hidden_in_later_plans() {
    let mut applying = Stage::applying();
    with_environment(&mut applying);
    let state = json!({"version": 4, "serial": 4, "lineage": "l-1", "resources": [], "outputs": {"a": {"value": "token-of-apply"}}});
    applying.engine("apply", "touch $F/applied; until [ -e $F/written ]; do sleep 0.02; done");
    std::thread::scope(|scope| {
        let (memory, folder) = (&applying.memory, applying.folder.path().join("engine"));
        scope.spawn(move || {
            while !folder.join("applied").exists()
                && memory.get(EXCHANGE, &format!("receipts/{WS}/{RUN}/apply.json")).is_none()
            {
                std::thread::sleep(Duration::from_millis(10));
            }
            memory.put(SEALED, STATE_KEY, state.to_string().as_bytes(), None);
            std::fs::write(folder.join("written"), "").unwrap();
        });
        assert_eq!(applying.run().failure, None);
    });
    assert!(
        applying.printed().contains("the state contains a secret from the workspace's `environment`"),
        "{}",
        applying.printed()
    );
    let kept = applying.memory.get(SEALED, COPIES_KEY).unwrap().bytes;
    assert_eq!(kept, br#"["token-of-apply"]"#, "plans get no secret that the state lacks");

    // Also when the workspace no longer has the variable.
    let planning = Stage::planning();
    planning.memory.put(SEALED, COPIES_KEY, &kept, None);
    planning.engine("document.json", changing("token-of-apply", "a plain text"));
    assert!(!String::from_utf8_lossy(shown(&planning).bytes()).contains("token-of-apply"));
}

#[test]
fn sessions_and_token_files_are_renewed_while_the_engine_runs_also_after_a_failure() {
    let mut stage = Stage::applying();
    elsewhere(&mut stage);
    stage.order["environment"] = json!([{"name": "OIDC_FILE", "identity_token_file": "cloud"}]);
    approve_settings(&mut stage);
    *stage.memory.lifetime.lock().unwrap() = Some(Duration::from_millis(200));
    let session = "$(grep -o 'token-[^\"]*' ${AWS_CONFIG_FILE%/*}/aws-session-0)";
    let wait = |value: &str| format!("first={value}; while [ \"{value}\" = \"$first\" ]; do sleep 0.02; done");
    let token = "$(cat $OIDC_FILE)";
    stage
        .engine("apply", format!("{}; {}; a={session}; {}", wait(session), wait(token), print(&format!("$a {token}"))));
    *stage.memory.failing_assume.lock().unwrap() = 2;
    assert_eq!(stage.run().failure, None);
    let printed = stage.printed();
    assert!(
        printed.contains("credentials were not renewed, trying again") && printed.contains("it is (secret) (secret)"),
        "{printed}"
    );
}

#[test]
fn under_the_name_of_a_shell_the_runner_prints_a_session_and_nothing_else() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("aws-session-3"), "the session").unwrap();
    for (name, arguments, expected) in [
        ("plangate-session", &["3"][..], "the session"),
        ("sh", &["-c", "plangate-session 3"], "the session"),
        ("sh", &["-c", "plangate-session 4"], ""),
        ("sh", &["-c", "plangate-session 3; id"], ""),
        ("sh", &["3"], ""),
    ] {
        let mut command = Command::new(env!("CARGO_BIN_EXE_plangate-runner"));
        std::os::unix::process::CommandExt::arg0(&mut command, name);
        let done = command.args(arguments).env("AWS_CONFIG_FILE", folder.path().join("aws-config")).output().unwrap();
        assert_eq!(
            (String::from_utf8(done.stdout).unwrap().as_str(), done.status.success()),
            (expected, !expected.is_empty())
        );
    }
}
