use plangate_base::record_format::RecordFormat;
use plangate_records::automated_review::Cause;
use plangate_records::failure::FailureReason;
use serde_json::json;

use super::*;
use crate::{ErrorCode, RunAnswer};

const RUN: [&str; 3] = ["v1", "runs", "run-1"];

fn file(path: &str) -> Value {
    serde_json::from_slice(&std::fs::read(format!("{}/../../../{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()).unwrap()
}

fn for_first_release(path: &[&str], mut answer: Value) -> Value {
    for shapes in Shapes::back_to(Release::V0_1) {
        shapes.fit_answer("GET", path, &mut answer);
    }
    answer
}

#[test]
fn each_record_format_before_the_newest_has_the_frozen_shapes_of_its_release() {
    let formats = (1..).map(|number| RecordFormat::of_parameter(&format!("{number}")));
    let earlier: Vec<Release> =
        formats.take_while(|format| *format < RecordFormat::NEWEST).map(Release::of_format).collect();
    assert_eq!(earlier, FROZEN.iter().rev().map(Shapes::release).collect::<Vec<_>>());
    assert_eq!(Release::of_format(RecordFormat::NEWEST), Release::CURRENT);
}

#[test]
fn what_a_release_knows_stays_as_it_is() {
    let frozen = FROZEN.iter().map(|shapes| (shapes, format!("releases/{}", shapes.release())));
    for (shapes, folder) in frozen.chain([(&CURRENT, "docs/schemas".to_owned())]) {
        for name in ["run", "audit-event", "workspace", "policy", "grant", "principal", "work-order"] {
            for example in file(&format!("{folder}/examples/{name}.v1.json")).as_array().unwrap() {
                let mut fitted = example.clone();
                assert_eq!(shapes.fit_document(name, &mut fitted), [], "{folder} {name}");
                assert_eq!(&fitted, example);
            }
        }
    }
}

#[test]
fn every_code_reaches_the_first_release_as_one_of_its_own() {
    let common = file("releases/0.1/schemas/common.v1.json");
    let check = |list: &str, code: &str, got: &Value| {
        let known = common["$defs"][list]["enum"].as_array().unwrap();
        assert!(known.contains(got) && (got == code) == known.contains(&code.into()), "{code}: {got}");
    };
    for reason in FailureReason::ALL {
        let answer = for_first_release(&RUN, json!({ "run": { "failure": { "reason": reason, "detail": "why" } } }));
        check("failure_reason", reason.code(), &answer["run"]["failure"]["reason"]);
        assert!(answer.to_string().contains(reason.code()), "{answer}");
    }
    for reason in ErrorCode::ALL {
        let answer = for_first_release(&RUN, json!({ "error": { "reason": reason, "message": "why" } }));
        check("refusal_reason", reason.code(), &answer["error"]["reason"]);
        assert!(answer.to_string().contains(reason.code()), "{answer}");
    }
    for cause in Cause::ALL {
        let answer = for_first_release(&RUN, json!({ "run": { "review": { "cause": cause } } }));
        check("review_cause", cause.code(), &answer["run"]["review"]["cause"]);
    }
}

#[test]
fn the_shapes_of_the_first_release_keep_what_its_clients_ignore() {
    let by = json!({ "kind": "forge", "person": "bob", "host": "github.com", "user": 7 });
    let run = json!({
        "purpose": { "message": "why" }, "later": 1, "proposer": { "person": "bot", "unknown_person": true },
        "decision": { "by": by, "surface": "pull-request" },
        "pinned": { "spec": { "name": "shop", "plan_minutes": 30, "reviewer": { "binding": "rules" } } },
    });
    let expected = json!({
        "purpose": { "message": "why" }, "proposer": { "person": "bot" },
        "decision": { "by": { "kind": "person", "person": "bob", "arn": "forge" }, "surface": "api" },
        "pinned": { "spec": { "name": "shop" } },
    });
    assert_eq!(for_first_release(&RUN, json!({ "run": run }))["run"], expected);
}

#[test]
fn a_spec_that_a_client_may_write_back_is_never_cut() {
    let answer = json!({ "document": { "spec": { "approvals": [{ "count": 2 }], "later": true } } });
    assert_eq!(for_first_release(&["v1", "policies", "default"], answer.clone()), answer);
}

#[test]
fn approvals_that_a_provider_requires_reach_older_clients() {
    let run = |reason| json!({ "run": { "required_approvals": [{ "people": 2, "reasons": [reason] }] } });
    for reason in ["provider-changed", "provider-role-unconfirmed"] {
        assert_eq!(for_first_release(&RUN, run(reason)), run("provider-not-allowed"));
    }
}

#[test]
fn an_unknown_status_is_never_a_success() {
    let status = |run: Value| for_first_release(&RUN, json!({ "run": run }))["run"]["status"].clone();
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
