//! What a list of decisions would miss: the other authors of a run, and changes that no run has made.

use plangate_base::digest::Digest;
use serde_json::{Value, json};

use super::export::{Export, OF_OLDER_RUN, WORKSPACE, resource, run_id};

fn found(export: &mut Export, workspace: &str, at: &str, what: Value) {
    export.at = at.to_owned();
    export.event(&format!("ws/{workspace}"), json!({"kind": "gate", "function": "intake"}), what);
}

fn drift() -> Value {
    json!({"type": "resources-changed-outside", "run": run_id(9), "resources": ["aws_sqs_queue.jobs"], "total": 1})
}

/// The result of a drift check, as releases before 0.9 have recorded it.
fn former_drift() -> Value {
    let counts = json!({"create": 0, "update": 1, "delete": 0, "replace": 0});
    json!({"type": "drift-found", "run": run_id(9), "projection": Digest::of(b"drift"), "counts": counts})
}

/// An apply on the 10th, a change of the state between the 12th and the 14th, and drift on the 20th.
fn shop(proposer: Value) -> Export {
    let mut export = Export::new();
    export.at = "2026-11-10T05:00:00Z".into();
    export.document("workspace", WORKSPACE, json!({"name": "shop"}), json!({}));
    export.run(0, "applied", &[resource("aws_instance.web", &["create"], None)], json!({"proposer": proposer}));
    let seen = |at: &str| json!({"state": {"state": "none"}, "run": run_id(8), "phase": "plan", "from": at, "to": at});
    let (before, after) = ("2026-11-12T05:00:00Z", "2026-11-14T05:00:00Z");
    let change =
        json!({"type": "changed-outside-gate", "run": run_id(8), "before": seen(before), "after": seen(after)});
    found(&mut export, WORKSPACE, after, change);
    found(&mut export, WORKSPACE, "2026-11-20T05:00:00Z", drift());
    export
}

fn team() -> Value {
    json!({"person": "ana", "arn": "1@github.com", "changed_by": ["ana", "cem"]})
}

#[test]
fn a_row_has_all_authors_and_who_only_claimed_one() {
    for (proposer, cell, authors) in [
        (team(), "ana, cem", json!(["ana", "cem"])),
        (json!({"person": "ci", "arn": "arn", "on_behalf_of": "ana"}), "ana, ci", json!(["ana", "ci"])),
        (
            json!({"person": "ana", "arn": "arn", "unknown_person": true}),
            "ana, (somebody without a principal)",
            json!(["ana"]),
        ),
    ] {
        let claimed_by = proposer.get("on_behalf_of").map_or("", |_| "ci");
        let export = shop(proposer);
        let said = export.audit("report", &[]);
        assert!(said.out.ends_with(&format!(",\"{cell}\",\"{claimed_by}\"{OF_OLDER_RUN}\r\n")), "{said:?}");
        let row = &export.audit("report", &["--json"]).json()["decisions"][0];
        assert_eq!((&row["authors"], &row["has_unknown_author"]), (&authors, &json!(cell.contains('('))));
    }
}

#[test]
fn a_partial_run_and_the_removal_of_a_lock_do_not_narrow_the_time_in_which_drift_arose() {
    let (run, at) = (run_id(7), "2026-11-22T05:00:00Z");
    let opened = json!({"type": "run-opened", "run": run});
    for (events, after) in [
        (vec![opened.clone()], at),
        (vec![opened, json!({"type": "state-unlocked", "run": run, "lock": "4f0c"})], "2026-11-10T05:00:00Z"),
        (vec![json!({"type": "run-opened", "run": run, "partial": true})], "2026-11-10T05:00:00Z"),
    ] {
        let mut export = shop(team());
        for event in events {
            found(&mut export, WORKSPACE, at, event);
        }
        let chain = json!({"seq": 1, "digest": Digest::of(b"end")});
        found(
            &mut export,
            WORKSPACE,
            at,
            json!({"type": "run-closed", "run": run, "status": "applied", "chain": chain}),
        );
        found(&mut export, WORKSPACE, "2026-11-25T05:00:00Z", drift());
        let report = export.audit("report", &["--json"]).json();
        assert_eq!(report["outside_changes"][2]["after"], after, "{report}");
    }
}

#[test]
fn a_change_from_outside_is_noted_in_each_period_in_which_it_can_have_happened() {
    let mut export = shop(team());
    export.document("workspace", "ws-0000000000000001", json!({"name": "other"}), json!({}));
    for (arguments, expected) in [
        (["--to", "2026-11-09"], [].as_slice()),
        (["--to", "2026-11-11"], &["drift-found"]),
        (["--to", "2026-11-13"], &["changed-outside-gate", "drift-found"]),
        (["--from", "2026-11-15"], &["drift-found"]),
        (["--from", "2026-11-21"], &[]),
        (["--workspace", "other"], &[]),
    ] {
        let report = export.audit("report", &[&["--json"], arguments.as_slice()].concat()).json();
        let types = Vec::from_iter(report["outside_changes"].as_array().unwrap().iter().map(|one| &one["type"]));
        assert_eq!(json!(types), json!(expected), "{arguments:?}");
    }
    let said = export.audit("report", &["--resource", "aws_instance.web"]);
    let notes = format!(
        "1 decision
these changes were made outside plangate, so they have no row in the report and could affect any resource in their workspace:
  shop: the state was changed outside plangate between 2026-11-12 05:00:00 UTC and 2026-11-14 05:00:00 UTC, found by {}
  shop: aws_sqs_queue.jobs changed outside plangate between 2026-11-10 05:00:00 UTC and 2026-11-20 05:00:00 UTC, found by {}
",
        run_id(8),
        run_id(9)
    );
    assert_eq!((said.code, said.out.lines().count(), said.err), (0, 2, notes));
}

#[test]
fn an_event_that_cannot_tell_is_listed_apart_and_a_check_repeats_nothing() {
    let mut export = shop(team());
    let (mut unclear, mut explained) = (drift(), former_drift());
    unclear["unclear"] = true.into();
    explained["cause"] = "refresh".into();
    for event in [former_drift(), unclear, explained] {
        found(&mut export, WORKSPACE, "2026-11-25T05:00:00Z", event);
    }

    let report = export.audit("report", &["--json"]).json();
    let certain = Vec::from_iter(report["outside_changes"].as_array().unwrap().iter().map(|one| &one["certain"]));
    assert_eq!(json!(certain), json!([true, true, false, false]));
    let exceptions = report["exceptions"].as_array().unwrap().iter().filter(|one| one["kind"] == "outside-change");
    assert_eq!(Vec::from_iter(exceptions.map(|one| &one["certain"])), certain);

    let said = export.audit("report", &[]);
    let (known, unknown) =
        said.err.split_once("the audit log cannot tell whether these are outside changes:\n").unwrap();
    assert_eq!((known.matches("  shop: ").count(), unknown.lines().count()), (2, 2), "{said:?}");

    assert_eq!(export.audit("evidence", &[run_id(0).as_str()]).code, 0);
    let index = std::fs::read_to_string(export.file("index.html")).unwrap();
    assert_eq!(index.matches("perhaps changed from outside").count(), 2);
}

#[test]
fn other_workspaces_do_not_displace_the_notes_about_the_rows() {
    let mut export = shop(team());
    (0..30).for_each(|_| found(&mut export, "ws-0000000000000001", "2026-11-01T05:00:00Z", drift()));
    let said = export.audit("report", &[]);
    assert!(
        said.err.contains("shop: aws_sqs_queue.jobs")
            && said.err.ends_with("12 more changes are not shown. Use --json to list all.\n"),
        "{said:?}"
    );
}

#[test]
fn the_index_of_the_evidence_has_both() {
    for selection in [[run_id(0).as_str()].as_slice(), &["--sample", "1", "--seed", "s", "--to", "2026-11-13"]] {
        let export = shop(team());
        let said = export.audit("evidence", selection);
        assert_eq!(said.code, 0, "{said:?}");
        let index = std::fs::read_to_string(export.file("index.html")).unwrap();
        for part in ["ana, cem", "shop: the state was changed outside plangate", "shop: aws_sqs_queue.jobs changed"] {
            assert!(index.contains(part), "{part}");
        }
    }
}
