//! What a runner makes of the bundle of a Terragrunt unit and the outputs in its order.

use plangate_base::digest::Digest;
use plangate_bundle::{BundleError, Dialect, Limits, unpack_verified};
use serde_json::{Value, json};

use super::folder;

/// The value of the input `vpc`, or why the run fails. `notes` are those of the bundle, and `order` has fields of the order.
fn bound(notes: &Value, order: &Value) -> String {
    let mut all = json!({
        "inputs": {"vpc": [{"dependency": "network", "path": ["vpc", "id"], "is_nested": false, "is_in_template": false}]},
        "dependencies": {"network": {"workspace": "network", "mocks": {"vpc": {"id": "mock"}}, "merge": "nothing"}},
        "rendered_with": [], "mocked": [], "secrets": {}, "prevent_destroy": false, "skipped_hooks": [],
    });
    notes.as_object().unwrap().iter().for_each(|(place, value)| *all.pointer_mut(place).unwrap() = value.clone());
    let mut tar = tar::Builder::new(Vec::new());
    for (path, content) in
        [(".terraform/terragrunt.json", all.to_string()), ("main.tf", "variable \"vpc\" {}".to_owned())]
    {
        let mut header = tar::Header::new_gnu();
        header.set_mode(0o644);
        header.set_size(content.len() as u64);
        tar.append_data(&mut header, path, content.as_bytes()).unwrap();
    }
    let archive = zstd::encode_all(tar.into_inner().unwrap().as_slice(), 3).unwrap();
    let (digest, at) = (Digest::of(&archive), folder(&[]));
    let mut whole = json!({
        "schema": "plangate.work-order.v1", "audience": "plangate-runner", "run": "run-00000000000000000000000001",
        "workspace": "ws-0000000000000001", "phase": "plan", "attempt": 1, "fence": 1,
        "issued_at": "2026-11-30T05:00:00Z", "expires_at": "2026-11-30T06:00:00Z", "roles": {"plan": "p", "apply": "a"},
        "bundle": {"bucket": "b", "key": "k", "digest": digest, "bytes": 1}, "engine": {"name": "opentofu", "version": "1.11.5"},
        "state": {"bucket": "b", "key": "k", "region": "eu-central-1"}, "secrets": [], "sealed": {"bucket": "b", "key_arn": "k"},
    });
    whole.as_object_mut().unwrap().extend(order.as_object().unwrap().clone());
    let bundle = unpack_verified(archive.as_slice(), &digest, &at.path().join("source"), &Limits::default()).unwrap();
    let configuration = bundle.make_ready(Dialect::OpenTofu, at.path()).unwrap();
    match bundle.bind_inputs(&configuration, &serde_json::from_value(whole).unwrap()) {
        Ok(inputs) => inputs.values.get("vpc").map_or("replaced", |value| value.as_str().unwrap()).to_owned(),
        Err(BundleError::Outputs { reason, .. }) => reason.code().to_owned(),
        Err(error) => error.reason().to_owned(),
    }
}

fn sources(outputs: &Value) -> Value {
    json!([{"workspace": "ws-0000000000000002", "name": "network", "outputs": outputs}])
}

fn published(name: &str, value: &Value) -> Value {
    json!({"published": {"salt": "", "values": {name: {"value": value, "type": "dynamic"}}, "withheld": {}}})
}

#[test]
fn a_mock_gets_only_into_a_preview_and_never_stands_for_a_withheld_output() {
    let (real, other) = (published("vpc", &json!({"id": "real"})), published("other", &json!(1)));
    let withheld = json!({"published": {"salt": "", "values": {}, "withheld": {"vpc": "sensitive"}}});
    let (usual, merge) = (json!({}), |how| json!({"/dependencies/network/merge": how}));
    let stale = json!([{"workspace": "network", "names": null, "digest": Digest::of(b"")}]);
    let (unavailable, refused, changed) = ("outputs-unavailable", "output-withheld", "outputs-changed");
    for (notes, outputs, expected) in [
        (&usual, &real, ["real", "real"]),
        (&merge("fields"), &real, ["real", "real"]),
        (&usual, &json!("unpublished"), ["mock", unavailable]),
        (&usual, &other, [unavailable, unavailable]),
        (&merge("outputs"), &other, ["mock", unavailable]),
        (&merge("outputs"), &published("vpc", &json!({})), [unavailable, unavailable]),
        (&merge("fields"), &published("vpc", &json!({})), ["mock", unavailable]),
        (&merge("outputs"), &withheld, [refused, refused]),
        (&usual, &json!("not-permitted"), [refused, refused]),
        (&json!({"/dependencies/network/workspace": "unnamed"}), &real, [refused, refused]),
        (&json!({"/dependencies/network/workspace": null}), &real, ["mock", "terragrunt"]),
        (&json!({"/mocked": ["other"]}), &real, ["real", changed]),
        (&json!({"/rendered_with": stale}), &real, [changed, changed]),
    ] {
        let results =
            ["plan-only", "applicable"].map(|kind| bound(notes, &json!({"kind": kind, "sources": sources(outputs)})));
        assert_eq!(results, expected, "{notes} {outputs}");

        // `outputs-changed` gives the merge a fresh run.
        let [preview, ordinary] = expected;
        let on_merge = ["plan", "apply"].map(|phase| {
            bound(notes, &json!({"kind": "applicable", "on_merge": true, "phase": phase, "sources": sources(outputs)}))
        });
        assert_eq!(on_merge, [preview, if preview == "mock" { changed } else { ordinary }], "{notes} {outputs}");
    }
}

#[test]
fn a_secret_of_the_workspace_replaces_an_input_and_no_default_does() {
    let secrets = json!([{"variable": "vpc", "parameter": "/plangate/ws-0000000000000001/vpc"}]);
    let left_out = json!({"/inputs": {}, "/secrets": {"vpc": "it needs a secret"}});
    assert_eq!(bound(&left_out, &json!({"kind": "plan-only"})), "terragrunt");
    for notes in [left_out, json!({})] {
        assert_eq!(bound(&notes, &json!({"kind": "applicable", "secrets": secrets})), "replaced");
    }
}

#[test]
fn a_bundle_whose_hooks_are_skipped_runs_only_side_by_side() {
    let notes = json!({"/skipped_hooks": ["export"]});
    let mut order = json!({"kind": "plan-only", "sources": sources(&published("vpc", &json!({"id": "real"})))});
    assert_eq!(bound(&notes, &order), "terragrunt");

    order["beside"] = json!({"bucket": "old", "key": "k", "region": "eu-central-1"});
    assert_eq!(bound(&notes, &order), "real");
}
