//! `audit report` on the folder of an export: the decisions about changes.

use plangate_base::digest::Digest;
use serde_json::{Value, json};

use super::export::{Export, OF_OLDER_RUN, WORKSPACE, person, resource, run_id, with};

/// An export with three runs: approved by a person, rejected, approved automatically.
fn three_decisions() -> Export {
    let mut export = Export::new();
    export.document("workspace", WORKSPACE, json!({"name": "=cmd|' /C calc'!A0"}), json!({}));
    let automatic = json!({"kind": "automatic"});
    for (number, choice, by, surface, at, status) in [
        (0, "approve", person("ben"), "api", "2026-11-29T23:59:59Z", "applied"),
        (1, "reject", person("ben"), "api", "2026-11-30T12:00:00Z", "rejected"),
        (2, "approve", automatic, "automatic", "2026-11-30T23:59:59Z", "applied"),
    ] {
        let decision = json!({"choice": choice, "by": by, "surface": surface, "projection": Digest::of(b"shown"), "at": at,
                "reason": "+1, \"fine\""});
        let proposer = json!({"person": "ana", "arn": "arn:aws:iam::1:user/ana"});
        let mut story = vec![
            (
                person("ana"),
                json!({"type": "run-proposed", "kind": "applicable", "bundle": Digest::of(b"bundle"), "proposer": proposer, "origin": "person"}),
            ),
            (by.clone(), json!({"type": "decided", "decision": decision})),
            (person("ana"), json!({"type": "run-ended", "status": status, "guardrails": "eligible"})),
        ];
        if number == 1 {
            let agreed = json!({"choice": "approve", "by": person("cleo"), "surface": "api", "projection": Digest::of(b"shown"), "at": at});
            story
                .insert(1, (person("cleo"), json!({"type": "agreed", "decision": agreed, "missing": [{"people": 1}]})));
        }
        export.event(&format!("ws/{WORKSPACE}"), person("ana"), json!({"type": "run-opened", "run": run_id(number)}));
        for (actor, what) in story {
            export.event(&format!("run/{}", run_id(number)), actor, what);
        }
    }
    export
}

#[test]
fn decisions_of_a_period_are_a_table_that_a_spreadsheet_can_open() {
    let export = three_decisions();
    let said = export.audit("report", &["--from", "2026-11-30", "--to", "2026-11-30"]);
    assert_eq!(said.code, 0, "{said:?}");
    assert_eq!(said.err, "2 decisions from 2026-11-30 00:00:00 UTC to 2026-11-30 23:59:59 UTC\n");
    let (shown, name) = (Digest::of(b"shown"), "'=cmd|' /C calc'!A0");
    let row = |at: &str, decision: &str, by: &str, number: u8, result: &str, others: &str| {
        format!(
            "\"{at}\",\"{decision}\",\"{by}\",\"{}\",\"{WORKSPACE}\",\"{name}\",\"ana\",\"\",\"{shown}\",\"{result}\",\"\",\"'+1, \"\"fine\"\"\",\"{others}\"{},\"ana\",\"\",\"0\",\"0\"{},\"{}\"\r\n",
            run_id(number),
            ",\"\"".repeat(10),
            ",\"\"".repeat(6),
            if decision == "approved" { "not-recorded" } else { "" }
        )
    };
    let names = "\u{feff}decided_at,decision,decided_by,run,workspace,workspace_name,proposer,on_behalf_of,projection,result,failure,reason,also_approved_by,commit,pull_request,reported_by,purpose,findings,apply_began_at,apply_ended_at,derived_from,urgent,resources,authors,claimed_by,critical,high,severe_findings,judgement,approval_reasons,reviewed_by,self_approved_by,revoked_by,relaxed_controls\r\n";
    let rejected = row("2026-11-30T12:00:00Z", "rejected", "ben", 1, "rejected", "cleo");
    let applied = row("2026-11-30T23:59:59Z", "approved", "automatic", 2, "applied", "");
    assert_eq!(said.out, format!("{names}{rejected}{applied}"));

    assert_eq!(export.audit("report", &["--json"]).json()["decisions"].as_array().unwrap().len(), 3);
    let from = export.audit("report", &["--json", "--from", "2026-11-30T13:00:00+01:00"]).json();
    assert_eq!((from["from"].as_str(), from["decisions"].as_array().unwrap().len()), (Some("2026-11-30T12:00:00Z"), 2));
    for wrong in [["--from", "30.11.2026"].as_slice(), &["--from", "2026-12-01", "--to", "2026-11-30"]] {
        let refused = export.audit("report", wrong);
        assert_eq!((refused.code, refused.out.as_str()), (2, ""), "{refused:?}");
    }
}

#[test]
fn report_names_chains_that_were_changed_or_cut() {
    for change in [
        |text: String| text.replacen("\\\"person\\\":\\\"ben\\\"", "\\\"person\\\":\\\"eve\\\"", 1),
        |text: String| text.lines().take(2).map(|line| format!("{line}\n")).collect(),
    ] {
        let export = three_decisions();
        let file = export.file(&format!("table/run/{}.jsonl", run_id(0)));
        let text = std::fs::read_to_string(&file).unwrap();
        let changed = change(text.clone());
        assert_ne!(changed, text);
        std::fs::write(&file, changed).unwrap();
        let said = export.audit("report", &[]);
        assert_eq!(said.code, 1, "{said:?}");
        assert!(
            said.err.contains(&format!("in 1 chain: run/{}; ", run_id(0))) && said.err.contains("audit verify"),
            "{said:?}"
        );
        assert_eq!(said.out.lines().count(), 4, "the other decisions are there: {said:?}");
    }
}

fn shop() -> Export {
    let mut export = Export::new();
    export.document("workspace", WORKSPACE, json!({"name": "shop"}), json!({}));
    export
}

#[test]
fn a_row_has_the_source_the_findings_and_the_times_of_its_run() {
    let (mut export, claimed, verified) = (shop(), "a".repeat(40), "b".repeat(40));
    let purpose = json!({"message": "=More replicas\n\nbecause", "commit": claimed, "uncommitted": true,
        "pull_request": "https://github.com/acme/infra/pull/7"});
    export.run(0, "applied", &[], json!({"purpose": purpose, "urgent": "the shop is down"}));
    let source = json!({"id": {"repository": "github.com/acme/infra", "number": 8}, "commit": verified, "branch": "main", "merged": true, "includes": []});
    export.run(1, "rejected", &[], json!({"purpose": purpose, "pull_request": source, "derived_from": run_id(0)}));
    let said = export.audit("report", &["--workspace", "Shop"]);
    let ends = [
        format!(
            r#""{claimed}","github.com/acme/infra#7","proposer, with uncommitted changes","'=More replicas","access-widened (2 in all)","2026-11-29T05:00:00Z","2026-11-29T05:01:00Z","","urgent: the shop is down","","ana","""#
        ),
        format!(
            r#""{verified}","github.com/acme/infra#8","forge","'=More replicas","access-widened (2 in all)","","","{}","","","ana","""#,
            run_id(0)
        ),
    ];
    let rows = Vec::from_iter(said.out.lines().skip(1));
    assert!(
        rows.len() == 2 && rows.iter().zip(&ends).all(|(row, end)| row.contains(&format!("{end},\"not recorded\""))),
        "{said:?}"
    );
    export.document("workspace", "ws-0000000000000001", json!({"name": "other"}), json!({}));
    assert_eq!(export.audit("report", &["--workspace", "other"]).out.lines().count(), 1);
}

/// The numbers of the runs that have changed a resource.
fn changed(export: &Export, arguments: &[&str]) -> Vec<u8> {
    let said = export.audit("report", &[&["--json", "--resource"], arguments].concat());
    assert_eq!(said.code, 0, "{said:?}");
    let number = |row: &Value| (0..20).find(|number| row["run"] == run_id(*number).as_str()).unwrap();
    said.json()["decisions"].as_array().unwrap().iter().map(number).collect()
}

#[test]
fn a_resource_is_found_by_its_address_and_by_its_id_from_its_creation_on() {
    let (mut export, web, moved) = (shop(), "aws_instance.web[0]", "module.app.aws_instance.web");
    for (number, (status, change)) in (0..).zip([
        ("applied", resource(web, &["create"], None)),
        ("rejected", resource(web, &["delete", "create"], Some("i-1"))),
        ("applied", resource(web, &["delete", "create"], Some("i-1"))),
        ("applied", with(resource(moved, &["no-op"], Some("i-2")), json!({"previous_address": web}))),
        ("applied", resource("aws_instance.web_2", &["create"], None)),
        ("applied", with(resource("aws_instance.web_2", &["no-op"], Some("i-3")), json!({"import": {"known": "i-3"}}))),
        ("applied", resource("data.aws_instance.web", &["read"], Some("i-1"))),
    ]) {
        export.run(number, status, &[change], json!({}));
    }
    for (wanted, runs) in [
        (web, [0, 1, 2, 3].as_slice()),
        (" aws_instance.web ", &[0, 1, 2, 3]),
        ("module.app", &[3]),
        ("aws_instance.web*", &[0, 1, 2, 3, 4, 5]),
        ("i-1", &[0, 1, 2]),
        ("i-2", &[2, 3]),
        ("i-3", &[5]),
        ("i-", &[]),
    ] {
        assert_eq!(changed(&export, &[wanted]), runs, "{wanted}");
    }
    assert_eq!(changed(&export, &["i-1", "--to", "2026-11-29T05:00:30Z"]), [0], "only a later run has the id");
    let said = export.audit("report", &["--resource", "module.app"]);
    assert!(said.out.ends_with(&format!("\"{moved} (move from {web})\",\"ana\",\"\"{OF_OLDER_RUN}\r\n")), "{said:?}");
}

#[test]
fn a_changed_projection_cannot_hide_a_change() {
    let mut export = shop();
    export.run(0, "applied", &[resource("aws_instance.web", &["delete"], Some("i-1"))], json!({}));
    let file = export.file(&format!("projections/{WORKSPACE}/{}.json", run_id(0)));
    std::fs::write(&file, std::fs::read_to_string(&file).unwrap().replace("i-1", "i-2")).unwrap();
    let said = export.audit("report", &["--resource", "i-1"]);
    assert!(
        said.code == 1 && said.err.contains(&format!("{} was not searched: the redacted plan's digest is", run_id(0))),
        "{said:?}"
    );
}
