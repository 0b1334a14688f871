use std::collections::BTreeMap;
use std::io::{Read, Write};

use super::*;
use crate::cloud::{Fetched, LargeObjects, Listed, LocalFile, LockItem, Protection, Put, Secret, Session};
use crate::stop::Stop;

/// A bucket of objects with versions, and nothing else.
#[derive(Default)]
struct Bucket(BTreeMap<String, (Vec<u8>, Option<String>)>);

impl Bucket {
    fn with(key: &str, bytes: &str, version: Option<&str>) -> Self {
        Self([(key.to_owned(), (bytes.as_bytes().to_vec(), version.map(str::to_owned)))].into())
    }
}

impl LargeObjects for Bucket {
    fn list(&self, _: Place<'_>) -> Result<Vec<Listed>> {
        Err(RunnerError::gate("not here"))
    }

    fn open(&self, _: Place<'_>) -> Result<Option<Box<dyn Read + Send>>> {
        Err(RunnerError::gate("not here"))
    }

    fn replace(&self, _: Place<'_>, _: LocalFile<'_>, _: &Stop) -> Result<()> {
        Err(RunnerError::gate("not here"))
    }

    fn renew(&self, _: Place<'_>) -> Result<()> {
        Err(RunnerError::gate("not here"))
    }
}

impl Cloud for Bucket {
    fn versions_since(&self, _: Place<'_>, _: Option<&str>) -> Result<Option<Vec<crate::cloud::ObjectVersion>>> {
        Err(RunnerError::gate("not here"))
    }

    fn fetch_version(&self, _: Place<'_>, _: &str, _: u64) -> Result<Option<Fetched>> {
        Err(RunnerError::gate("not here"))
    }

    fn function_variables(&self, _: &str, _: Option<&Session>) -> Result<crate::cloud::FunctionVariables> {
        Err(RunnerError::gate("not here"))
    }

    fn caller(&self) -> Result<String> {
        Err(RunnerError::gate("not here"))
    }

    fn look_up(
        &self,
        _: &[&plangate_plan::document::Lookup],
        _: Option<&Session>,
        _: std::time::Duration,
    ) -> Vec<std::result::Result<plangate_plan::document::Answer, String>> {
        Vec::new()
    }

    fn role_policies(
        &self,
        _: &str,
        _: Option<&Session>,
        _: std::time::Duration,
    ) -> Result<plangate_plan::document::RolePolicies> {
        Err(RunnerError::gate("not here"))
    }

    fn assume(&self, _: &str, _: &str, _: &str) -> Result<Session> {
        Err(RunnerError::gate("not here"))
    }

    fn identity_token(&self, _: &str) -> Result<crate::cloud::Token> {
        Err(RunnerError::gate("not here"))
    }

    fn parameters(&self, _: &[String]) -> Result<BTreeMap<String, Secret>> {
        Err(RunnerError::gate("not here"))
    }

    fn fetch_as(&self, _: &Session, place: Place<'_>, limit: u64) -> Result<Option<Fetched>> {
        self.fetch(place, limit)
    }

    fn fetch(&self, place: Place<'_>, limit: u64) -> Result<Option<Fetched>> {
        let Some((bytes, version_id)) = self.0.get(place.key).cloned() else { return Ok(None) };
        if bytes.len() as u64 > limit {
            return Err(RunnerError::gate("too large"));
        }
        Ok(Some(Fetched { bytes, version_id, kms_key: None }))
    }

    fn put_new(&self, _: Place<'_>, _: &[u8], _: Protection<'_>) -> Result<Put> {
        Err(RunnerError::gate("not here"))
    }

    fn sign(&self, _: &str, _: &Digest) -> Result<String> {
        Err(RunnerError::gate("not here"))
    }

    fn delete_same(&self, _: Place<'_>, _: &[u8]) -> Result<bool> {
        Err(RunnerError::gate("not here"))
    }

    fn lock_item(&self, _: LockItem<'_>) -> Result<Option<String>> {
        Err(RunnerError::gate("not here"))
    }

    fn delete_same_lock_item(&self, _: LockItem<'_>, _: &str) -> Result<bool> {
        Err(RunnerError::gate("not here"))
    }

    fn claim(&self, _: Place<'_>, _: &[u8]) -> Result<Put> {
        Err(RunnerError::gate("not here"))
    }
}

fn reference() -> WorkOrder {
    serde_json::from_value(serde_json::json!({
        "schema": "plangate.work-order.v1", "audience": "plangate-runner", "run": "run-00000000000000000000000001",
        "workspace": "ws-0000000000000001", "kind": "applicable", "phase": "plan", "attempt": 1, "fence": 7,
        "issued_at": "2026-11-30T04:59:00Z", "expires_at": "2026-11-30T06:00:00Z", "roles": {"plan": "p", "apply": "a"},
        "bundle": {"bucket": "e", "key": "k", "digest": Digest::of(b""), "bytes": 0},
        "engine": {"name": "terraform", "version": "1.11.4"}, "secrets": [], "sealed": {"bucket": "b", "key_arn": "k"},
        "state": {"bucket": "b", "key": "state/terraform.tfstate", "region": "eu-central-1"},
    }))
    .unwrap()
}

const STATE: &str = r#"{"version":4,"terraform_version":"1.11.4","serial":7,"lineage":"l-1","outputs":{"x":{"value":"serial"}},"resources":[]}"#;

#[test]
fn a_states_identity_is_lineage_serial_version_and_bytes() {
    let at = reference();
    let of = |bucket: &Bucket| identity(bucket, &at, 1000);
    let first = of(&Bucket::with(&at.state.key, STATE, Some("v1"))).unwrap();
    assert_eq!(
        first,
        StateIdentity::Present {
            lineage: "l-1".to_owned(),
            serial: 7,
            version_id: "v1".to_owned(),
            digest: Digest::of(STATE.as_bytes())
        }
    );
    assert_eq!(of(&Bucket::default()).unwrap(), StateIdentity::None);
    // Written again with the same content, or restored and counted up to the same serial: another identity.
    assert_ne!(of(&Bucket::with(&at.state.key, STATE, Some("v2"))).unwrap(), first);
    assert_ne!(of(&Bucket::with(&at.state.key, &STATE.replace("\"x\"", "\"y\""), Some("v1"))).unwrap(), first);
}

#[test]
fn what_cannot_be_identified_is_not_taken_for_no_state() {
    let at = reference();
    for (bytes, version) in [("", Some("v1")), ("{}", Some("v1")), ("{\"serial\":1}", Some("v1")), (STATE, None)] {
        let failure = identity(&Bucket::with(&at.state.key, bytes, version), &at, 1000).unwrap_err().for_receipt();
        assert_eq!(failure.cause, version.map(|_| FailureCause::StateInvalid), "`{bytes}`");
    }
    assert!(identity(&Bucket::with(&at.state.key, STATE, Some("v1")), &at, 10).is_err(), "too large");
}

fn plan_file(tfstate: Option<&str>) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    let options = zip::write::SimpleFileOptions::default();
    zip.start_file("tfplan", options).unwrap();
    zip.write_all(b"protobuf").unwrap();
    if let Some(text) = tfstate {
        zip.start_file("tfstate", options).unwrap();
        zip.write_all(text.as_bytes()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

#[test]
fn a_plan_file_tells_the_state_it_was_made_against() {
    let at = reference();
    let present = identity(&Bucket::with(&at.state.key, STATE, Some("v1")), &at, 1000).unwrap();
    let reason = |file: &[u8], state: &StateIdentity| match check_artifact(file, state, 1000) {
        Ok(()) => None,
        Err(RunnerError::Failed { reason, .. }) => Some(reason),
        Err(other) => panic!("{other}"),
    };
    let first = r#"{"version":4,"serial":0,"lineage":""}"#;
    assert_eq!(reason(&plan_file(Some(STATE)), &present), None);
    assert_eq!(reason(&plan_file(Some(first)), &StateIdentity::None), None);
    for moved in [&STATE.replace(":7", ":8"), &STATE.replace("l-1", "l-2"), first] {
        assert_eq!(reason(&plan_file(Some(moved)), &present), Some(FailureReason::StateMovedDuringPlan));
    }
    assert_eq!(reason(&plan_file(Some(STATE)), &StateIdentity::None), Some(FailureReason::StateMovedDuringPlan));
    assert_eq!(reason(&plan_file(None), &present), Some(FailureReason::PlanErrored));
    assert_eq!(reason(b"{\"meta\":{}}", &present), Some(FailureReason::PlanErrored));
    let bomb = plan_file(Some(&format!("{STATE}{}", " ".repeat(5000))));
    assert_eq!(reason(&bomb, &present), Some(FailureReason::PlanErrored));
}

#[test]
fn a_standing_lock_has_its_id_and_its_owner_if_it_can_be_read() {
    let at = reference();
    let key = at.state.lock_key();
    let standing_lock =
        |bucket: &Bucket, order| locks::held(bucket, order).map(|all| all.first().map(locks::HeldLock::describe));
    assert_eq!(standing_lock(&Bucket::default(), &at).unwrap(), None);
    let info = r#"{"ID":"4f0c","Operation":"OperationTypeApply","Info":"","Who":"a@b","Version":"1.11.4","Created":"2026-11-30T05:00:00Z","Path":"b/k"}"#;
    let lock = standing_lock(&Bucket::with(&key, info, Some("v1")), &at).unwrap().unwrap();
    assert_eq!((lock.id.as_str(), lock.operation.as_str()), ("4f0c", "OperationTypeApply by a@b"));
    let odd = standing_lock(&Bucket::with(&key, "no json", Some("v1")), &at).unwrap().unwrap();
    assert_eq!(odd.id, "");
}
