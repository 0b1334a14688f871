//! The report and the evidence of a plan that was approved before its merge.

use plangate_base::digest::Digest;
use serde_json::{Value, json};

use super::export::{Export, WORKSPACE, person, run_id};

fn approval(name: &str, surface: &str) -> Value {
    json!({ "choice": "approve", "by": person(name), "surface": surface, "projection": Digest::of(b"shown"), "at": "2026-11-29T05:00:00Z" })
}

/// `mia` approves, and then merges. `ben`, `cleo` and `dan` review, and the review of `dan` is dismissed.
fn merged(decision: &Value) -> Export {
    let [ben, cleo, dan] = ["ben", "cleo", "dan"].map(|name| approval(name, "pull-request"));
    let proposer = json!({ "person": "mia", "arn": "7@github.com", "changed_by": ["ana"] });
    let id = json!({ "repository": "github.com/acme/shop", "number": 42 });
    let source = json!({ "id": id, "commit": "b".repeat(40), "branch": "main", "merged": true, "includes": [] });
    let story = [
        json!({
            "type": "run-proposed", "kind": "applicable", "bundle": Digest::of(b"bundle"), "origin": "ci", "on_merge": true,
            "proposer": { "person": "ci", "arn": "arn:aws:iam::1:user/ci" }, "purpose": { "commit": "a".repeat(40) },
        }),
        json!({ "type": "agreed", "decision": approval("mia", "api"), "missing": [] }),
        json!({ "type": "reviews-recorded", "reviews": [ben, cleo, dan] }),
        json!({ "type": "reviews-recorded", "reviews": [ben, cleo] }),
        json!({ "type": "merge-proposed", "proposer": proposer, "pull_request": source, "uploaded_by": "branch-ci" }),
        json!({ "type": "approvals-counted", "approvals": [ben, cleo] }),
        json!({ "type": "decided", "decision": decision }),
    ];

    let (mut export, run, ledger) = (Export::new(), run_id(1), format!("ws/{WORKSPACE}"));
    let guard = json!({ "kind": "gate", "function": "guard" });
    export.document("workspace", WORKSPACE, json!({ "name": "shop" }), json!({}));
    export.event(&ledger, person("ci"), json!({ "type": "run-opened", "run": run }));
    export.event(&ledger, person("mia"), json!({ "type": "run-merged", "run": run }));
    for what in story {
        export.event(&format!("run/{run}"), guard.clone(), what);
    }
    export
}

#[test]
fn a_row_has_the_people_of_the_merge_and_only_the_approvals_that_counted() {
    let row = merged(&approval("cleo", "pull-request")).audit("report", &["--json"]).json()["decisions"][0].take();
    let fields = ["proposer", "authors", "decided_by", "also_approved_by", "commit", "reported_by"];
    let expected =
        [json!("mia"), json!(["ana", "mia"]), json!("cleo"), json!(["ben"]), json!("b".repeat(40)), json!("forge")];
    assert_eq!(fields.map(|field| row[field].clone()), expected);
    assert_eq!((&row["reviewed_by"], &row["self_approved_by"]), (&json!(["ben", "cleo"]), &json!([])));

    let mut automatic = approval("cleo", "automatic");
    automatic["by"] = json!({ "kind": "automatic" });
    let row = merged(&automatic).audit("report", &["--json"]).json()["decisions"][0].take();
    assert_eq!((&row["decided_by"], &row["also_approved_by"]), (&json!("automatic"), &json!([])));
    assert_eq!(row["reviewed_by"], json!([]));
}

#[test]
fn the_evidence_names_them_and_verifies() {
    let export = merged(&approval("cleo", "pull-request"));
    let said = export.audit("evidence", &[run_id(1).as_str()]);
    assert_eq!(said.code, 0, "{said:?}");

    let page = std::fs::read_to_string(export.file(&format!("runs/{}.html", run_id(1)))).unwrap();
    let identities = ["ben", "cleo", "dan", "mia"].map(|name| page.matches(&format!("user/{name})")).count());
    assert!(identities == [1, 1, 0, 0] && page.contains("7@github.com"), "{page}");
}
