//! Plans and applies in a team's own backend.

use plangate_base::digest::Digest;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::{Claim, ClaimHolder, OutsideWrite};
use plangate_records::state::StateIdentity;
use serde_json::{Value, json};

use crate::stage::{EXCHANGE, RUN, SEALED, STATE, Stage, WS, projection};

const BUCKET: &str = "acme-states";
const KEY: &str = "shop.tfstate";
const TABLE: &str = "arn:aws:dynamodb:eu-central-1:123456789012:table/locks";
const KMS_KEY: &str = "arn:aws:kms:eu-central-1:123456789012:key/of-the-team";
const LOCK: &str = r#"{"ID":"4f0c","Operation":"OperationTypeApply","Who":"ana@laptop","Created":"then"}"#;
const LOCK_FILE: (&str, &str) = (BUCKET, "shop.tfstate.tflock");
const LOCK_ITEM: (&str, &str) = (TABLE, "acme-states/shop.tfstate");

/// A backend with both locks and a key.
fn planning() -> Stage {
    let mut stage = Stage::planning();
    stage.memory.put(BUCKET, KEY, STATE.as_bytes(), Some(KMS_KEY));
    stage.order["state"] = json!({ "bucket": BUCKET, "key": KEY, "region": "eu-central-1" });
    stage.order["backend"] = json!({
        "bucket": BUCKET, "key": KEY, "region": "eu-central-1", "encrypt": true, "kms_key_id": KMS_KEY, "use_lockfile": true,
        "dynamodb_table": TABLE,
    });
    records_backend(&stage);
    stage
}

/// Lets the script engine record the backend of the order, as `init` does.
fn records_backend(stage: &Stage) {
    stage.engine(
        "backend.json",
        json!({ "version": 3, "backend": { "type": "s3", "config": stage.order["backend"] } }).to_string(),
    );
}

fn approved(mut stage: Stage) -> Stage {
    let receipt = stage.run();
    assert_eq!(receipt.failure, None);
    let planned = receipt.planned.unwrap();
    let document = stage.memory.get(EXCHANGE, &planned.document.key).unwrap();
    *stage.memory.caller.lock().unwrap() =
        format!("arn:aws:sts::123456789012:assumed-role/{WS}-apply/0123456789abcdef");
    stage.order["phase"] = json!("apply");
    stage.order["approved"] = json!({
        "artifact": planned.artifact, "projection": projection(&document.bytes), "withhold": [], "lock_file": "none",
        "state": planned.state, "live_outputs": planned.live_outputs,
    });
    stage
}

/// Runs an apply that must end before its claim.
fn refusal(stage: &Stage) -> FailureReason {
    let (reason, _) = stage.fails();
    assert!(!stage.calls().contains("apply ") && stage.memory.get(EXCHANGE, &format!("claims/{WS}/{RUN}")).is_none());
    reason
}

#[test]
fn the_engine_gets_the_teams_settings_and_the_plan_file_stays_sealed() {
    let stage = approved(planning());
    assert_eq!(stage.order["approved"]["artifact"]["bucket"], SEALED);
    assert_eq!(stage.run().failure, None);

    let calls = stage.calls();
    for setting in [format!("bucket={BUCKET}"), format!("kms_key_id={KMS_KEY}"), format!("dynamodb_table={TABLE}")] {
        assert_eq!(calls.matches(&format!("-backend-config={setting}")).count(), 2, "{calls}");
    }
    let head = stage.memory.get(EXCHANGE, &format!("outputs/{WS}/head.json")).unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&head.bytes).unwrap()["state"], json!(Digest::of(STATE.as_bytes())));
    assert_eq!(stage.memory.keys().iter().filter(|(bucket, _)| bucket == BUCKET).count(), 1);
}

#[test]
fn an_apply_does_not_begin_under_either_lock_of_the_team() {
    for (place, key) in [LOCK_FILE, LOCK_ITEM] {
        let stage = approved(planning());
        stage.memory.put(place, key, LOCK.as_bytes(), None);
        stage.is_recalled();
        assert!(stage.memory.get(place, key).is_some());

        let claim = stage.memory.get(EXCHANGE, &format!("claims/{WS}/{RUN}")).unwrap();
        let claim = Claim::parse_untrusted(&claim.bytes).unwrap();
        assert_eq!((claim.holder, claim.state_lock.unwrap().owner()), (ClaimHolder::Nobody, Some("ana@laptop")));
    }
}

#[test]
fn a_state_with_another_key_is_neither_planned_nor_applied() {
    for other in [None, Some("arn:aws:kms:eu-central-1:123456789012:key/another")] {
        let stage = planning();
        stage.memory.put(BUCKET, KEY, STATE.as_bytes(), other);
        assert!(stage.run().planned.is_none());

        let mut stage = approved(planning());
        stage.order["approved"]["state"]["version_id"] = json!(stage.memory.put(BUCKET, KEY, STATE.as_bytes(), other));
        assert_eq!(refusal(&stage), FailureReason::ApplyNotStarted);
    }
}

#[test]
fn an_unreadable_state_fails_the_plan() {
    let stage = planning();
    stage.memory.break_after("fetch", KEY, 0);
    assert_eq!(stage.fails().0, FailureReason::InitFailed);

    let stage = planning();
    stage.memory.put(BUCKET, KEY, b"", Some(KMS_KEY));
    assert_eq!(stage.fails().0, FailureReason::InitFailed);
}

#[test]
fn a_plan_fails_with_the_denial_of_either_lock_and_does_not_wait_for_its_holder() {
    for (place, key) in [LOCK_FILE, LOCK_ITEM] {
        let stage = planning();
        stage.memory.break_after("fetch", key, 0);
        let failure = stage.run().failure.unwrap();
        let denied = Vec::from_iter(failure.denied.iter().filter_map(|denial| denial.resource.as_deref()));
        assert_eq!((failure.reason, denied), (FailureReason::InitFailed, vec![key]));

        let stage = planning();
        stage.memory.put(place, key, LOCK.as_bytes(), None);
        assert_eq!(stage.run().failure, None);
    }
}

#[test]
fn a_write_from_outside_fails_the_waiting_plan() {
    let stage = approved(planning());
    stage.memory.put(BUCKET, KEY, STATE.replace('3', "4").as_bytes(), Some(KMS_KEY));
    assert_eq!(refusal(&stage), FailureReason::StateIdentityMismatch);
}

#[test]
fn an_approval_covers_the_backend() {
    let mut stage = approved(planning());
    stage.order["backend"].as_object_mut().unwrap().remove("dynamodb_table");
    records_backend(&stage);
    assert_eq!(refusal(&stage), FailureReason::ProjectionMismatch);

    let mut other = planning();
    other.order["backend"].as_object_mut().unwrap().remove("dynamodb_table");
    records_backend(&other);
    assert_ne!(approved(other).order["approved"]["projection"], stage.order["approved"]["projection"]);
}

#[test]
fn a_state_that_the_team_writes_after_the_last_check_is_not_recorded_as_this_applys() {
    for (summary, reason) in [
        ("Error acquiring the state lock", FailureReason::ApplyNotStarted),
        ("Saved plan is stale", FailureReason::StateIdentityMismatch),
    ] {
        let stage = approved(planning());
        let error = json!({ "@level": "error", "@message": format!("Error: {summary}"), "type": "diagnostic",
            "diagnostic": { "severity": "error", "summary": summary, "detail": "" } });
        stage.engine("apply", format!("echo '{error}'; exit 1"));

        let receipt = stage.run();
        let applied = receipt.applied.unwrap();
        assert_eq!(receipt.failure.unwrap().reason, reason);
        assert!(applied.outcome_is_known() && applied.state_after == applied.state_before);
        assert!(stage.memory.get(EXCHANGE, &format!("outputs/{WS}/head.json")).is_none());
    }
}

#[test]
fn unlocking_removes_the_locks_with_that_id() {
    for other in [LOCK.to_owned(), LOCK.replace("4f0c", "77aa")] {
        let mut stage = planning();
        stage.memory.put(LOCK_ITEM.0, LOCK_ITEM.1, LOCK.as_bytes(), None);
        stage.memory.put(LOCK_FILE.0, LOCK_FILE.1, other.as_bytes(), None);
        stage.order["options"] = json!({ "unlock": "4f0c" });

        let stage = approved(stage);
        assert_eq!(stage.run().failure, None);
        let left = [LOCK_ITEM, LOCK_FILE].map(|(place, key)| stage.memory.get(place, key).is_some());
        assert_eq!(left, [false, other != LOCK]);
    }
}

#[test]
fn an_engine_without_lock_files_gets_no_sealed_state() {
    let mut stage = Stage::planning();
    stage.order["engine"]["version"] = json!("1.9.8");
    let (_, detail) = stage.fails();
    assert!(detail.contains("1.10") && stage.calls().is_empty(), "{detail}");
}

#[test]
fn a_missing_state_is_named_where_the_engine_would_only_miss_its_checksum() {
    let stage = planning();
    stage.memory.delete(BUCKET, KEY);
    stage.memory.put(TABLE, &format!("{}-md5", LOCK_ITEM.1), b"", None);
    assert_eq!((stage.fails().0, stage.calls()), (FailureReason::StateMissing, String::new()));
}

/// A successor of [`STATE`] with one resource.
fn state_with(serial: u64, name: &str) -> String {
    let resource =
        json!({ "mode": "managed", "type": "terraform_data", "name": name, "instances": [{ "attributes": {} }] });
    json!({ "version": 4, "serial": serial, "lineage": "l-1", "resources": [resource] }).to_string()
}

/// Applies while these versions are written. The plan creates `a`.
fn outside_write(stage: &Stage, versions: &[(u64, &str)]) -> Option<OutsideWrite> {
    let versions: Vec<String> = versions.iter().map(|(serial, name)| state_with(*serial, name)).collect();
    stage.memory.put_after_claim(BUCKET, KEY, &versions);
    let receipt = stage.run();
    assert_eq!(receipt.failure, None);
    receipt.applied.unwrap().outside_write
}

#[test]
fn a_version_that_the_engine_did_not_write_is_reported() {
    for (versions, expected) in [
        (&[(4, "a"), (5, "a")][..], None),
        (&[(4, "a"), (4, "a")], None),
        (&[(4, "hotfix"), (4, "a")], Some(4)),
        (&[(4, "a"), (4, "hotfix"), (5, "a")], Some(4)),
        (&[(4, "a"), (5, "hotfix")], Some(5)),
    ] {
        let found = outside_write(&approved(planning()), versions).map(|found| match found {
            OutsideWrite::Found { version } => version.digest().unwrap(),
            other => panic!("{other:?}"),
        });
        assert_eq!(found, expected.map(|serial| Digest::of(state_with(serial, "hotfix").as_bytes())), "{versions:?}");
    }

    let stage = approved(planning());
    stage.memory.break_after("fetch_version", KEY, 0);
    assert_eq!(outside_write(&stage, &[(4, "hotfix"), (4, "a")]), Some(OutsideWrite::Unidentified {}));
}

#[test]
fn a_deletion_during_the_apply_is_reported() {
    let stage = approved(planning());
    stage.memory.put_after_claim(BUCKET, KEY, &[String::new(), state_with(4, "a")]);
    let found = stage.run().applied.unwrap().outside_write;
    assert_eq!(found, Some(OutsideWrite::Found { version: StateIdentity::None }));
}

#[test]
fn only_the_first_apply_says_that_the_listing_is_denied() {
    let (first, second) = (approved(planning()), approved(planning()));
    for stage in [&first, &second] {
        stage.memory.break_after("versions", KEY, 0);
    }
    assert_eq!(outside_write(&first, &[(4, "a")]), Some(OutsideWrite::Unchecked {}));

    for (bucket, key) in first.memory.keys().iter().filter(|(_, key)| key.starts_with("sealed/")) {
        second.memory.put(bucket, key, b"", None);
    }
    assert_eq!(outside_write(&second, &[(4, "a")]), None);
}

#[test]
fn a_state_without_versions_is_copied_or_not_applied() {
    let copy = format!("sealed/{RUN}/before.tfstate");
    let unversioned = || {
        let stage = planning();
        stage.memory.put_unversioned(BUCKET, KEY, STATE.as_bytes(), Some(KMS_KEY));
        approved(stage)
    };

    for (stage, expected) in [(unversioned(), Some(STATE.as_bytes().to_vec())), (approved(planning()), None)] {
        assert_eq!(stage.run().failure, None);
        assert_eq!(stage.memory.get(SEALED, &copy).map(|version| version.bytes), expected);
    }

    let stage = unversioned();
    stage.memory.break_after("put", &copy, 0);
    assert_eq!(refusal(&stage), FailureReason::ApplyNotStarted);
}
