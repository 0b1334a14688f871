use serde_json::json;

use super::*;
use crate::RunAnswer;

const RUN: [&str; 3] = ["v1", "runs", "run-1"];

fn file(path: &str) -> Value {
    serde_json::from_slice(&std::fs::read(format!("{}/../../../{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()).unwrap()
}

fn fitted(path: &[&str], mut answer: Value) -> Value {
    CURRENT.fit_answer("GET", path, &mut answer);
    answer
}

#[test]
fn what_this_release_knows_stays_as_it_is() {
    for name in ["run", "audit-event", "workspace", "policy", "grant", "principal", "work-order"] {
        for example in file(&format!("docs/schemas/examples/{name}.v1.json")).as_array().unwrap() {
            let mut fitted = example.clone();
            assert_eq!(CURRENT.fit_document(name, &mut fitted), [], "{name}");
            assert_eq!(&fitted, example);
        }
    }
}

#[test]
fn an_unknown_code_becomes_a_general_one_and_is_named_beside_it() {
    let answer = fitted(&RUN, json!({ "run": { "failure": { "reason": "later", "detail": "why" } } }));
    assert_eq!(answer["run"]["failure"], json!({ "reason": "gate-error", "detail": "later: why" }));

    let answer = fitted(&RUN, json!({ "error": { "reason": "later", "message": "why" } }));
    assert_eq!(answer["error"], json!({ "reason": "invalid-request", "message": "later: why" }));
    let answer = fitted(&RUN, json!({ "run": { "review": { "cause": "later" } } }));
    assert_eq!(answer["run"]["review"]["cause"], "escalated");
}

#[test]
fn a_spec_that_a_client_may_write_back_is_never_cut() {
    let answer = json!({ "document": { "spec": { "approvals": [{ "count": 2 }], "later": true } } });
    assert_eq!(fitted(&["v1", "policies", "default"], answer.clone()), answer);
}

#[test]
fn an_unknown_status_is_never_a_success() {
    let status = |run: Value| fitted(&RUN, json!({ "run": run }))["run"]["status"].clone();
    assert_eq!(status(json!({ "status": "paused" })), "evaluating");
    assert_eq!(status(json!({ "status": "superseded", "ended_at": "2026-11-30T05:00:00Z" })), "failed");
}

#[test]
fn a_run_is_read_with_a_new_field_in_each_of_its_objects() {
    fn extend(value: &mut Value) {
        value.as_array_mut().into_iter().flatten().for_each(extend);
        if let Some(fields) = value.as_object_mut() {
            fields.values_mut().for_each(extend);
            fields.insert("later".to_owned(), json!({ "deep": [1] }));
        }
    }
    for run in file("docs/schemas/examples/run.v1.json").as_array().unwrap() {
        let mut answer = json!({ "run": run });
        extend(&mut answer);
        CURRENT.fit_answer("GET", &RUN, &mut answer);
        assert_eq!(&answer["run"], run);
        serde_json::from_value::<RunAnswer>(answer).unwrap();
    }
}
