//! `audit access` on the folder of an export: the rights of people at a time.

use serde_json::{Value, json};

use super::export::{Export, WORKSPACE, person};

fn place(export: &mut Export, namespaces: Value) {
    export.document("workspace", WORKSPACE, json!({"name": "shop"}), namespaces);
}

fn grant(export: &mut Export, id: &str, spec: Value) {
    export.document("grant", id, spec, json!({}));
}

fn delete(export: &mut Export, chain: &str, kind: &str, id: &str) {
    let deleted = json!({"type": "document-deleted", "document": kind, "id": id, "before": "e", "spec_before": {}});
    export.event(chain, person("ana"), deleted);
}

/// `ben` approves in the namespace `payments`, and `cleo` in `orders`.
fn teams() -> Export {
    let mut export = Export::new();
    export.at = "2026-11-01T00:00:00Z".into();
    for (name, namespace) in [("ben", "payments"), ("cleo", "orders")] {
        export.principal(name, false);
        grant(&mut export, name, json!({"person": name, "namespaces": [namespace], "actions": ["read", "approve"]}));
    }
    export
}

/// The approvers of the workspace, each with the times of day.
fn approvers(export: &Export, at: &str) -> Vec<String> {
    let said = export.audit("access", &["--json", "--at", at, "--workspace", "shop", "--action", "approve"]);
    assert_eq!(said.code, 0, "{said:?}");
    let rights = said.json()["rights"].as_array().unwrap().clone();
    let row = |right: &Value| {
        let text = |field: &str| right[field].as_str().unwrap().to_owned();
        format!("{} {}-{}", text("person"), &text("from")[11..19], &text("to")[11..19])
    };
    rights.iter().filter(|right| !right["workspace"].is_null()).map(row).collect()
}

#[test]
fn a_move_to_another_namespace_exchanges_the_approvers() {
    let mut export = teams();
    place(&mut export, json!({"namespace_after": "payments"}));
    export.at = "2026-11-10T08:00:00Z".into();
    place(&mut export, json!({"namespace_before": "payments", "namespace_after": "payments"}));
    export.at = "2026-11-10T12:00:00Z".into();
    place(&mut export, json!({"namespace_before": "payments", "namespace_after": "orders"}));
    export.at = "2026-11-20T00:00:00Z".into();
    delete(&mut export, &format!("ws/{WORKSPACE}"), "workspace", WORKSPACE);
    assert_eq!(approvers(&export, "2026-10-31"), [""; 0]);
    assert_eq!(approvers(&export, "2026-11-10"), ["ben 00:00:00-11:59:59", "cleo 12:00:00-23:59:59"]);
    assert_eq!(approvers(&export, "2026-11-10T13:00:00+01:00"), ["cleo 12:00:00-12:00:00"]);
    assert_eq!(approvers(&export, "2026-11-20"), [""; 0]);

    let said = export.audit("access", &["--at", "2026-11-05T00:00:00Z"]);
    let time = "\"2026-11-05T00:00:00Z\"";
    let expected = [
        "\u{feff}person,actions,workspace,workspace_name,namespace,grant,group,from,to,note".to_owned(),
        format!(r#""ben","approve, read","","","payments","ben","",{time},{time},"""#),
        format!(r#""ben","approve, read","{WORKSPACE}","shop","payments","ben","",{time},{time},"""#),
        format!(r#""cleo","approve, read","","","orders","cleo","",{time},{time},"""#),
    ];
    assert_eq!(Vec::from_iter(said.out.lines()), expected);
    assert!(said.err.starts_with("3 permissions at 2026-11-05 00:00:00 UTC; not listed: the role in"), "{said:?}");
    assert!(said.err.contains("`to` does not mean that a permission has ended"), "{said:?}");
}

#[test]
fn a_right_needs_a_principal_and_ends_with_its_grant() {
    let mut export = teams();
    place(&mut export, json!({"namespace_after": "payments"}));
    for (name, bot) in [("dora", false), ("emil", false), ("robot", true)] {
        export.principal(name, bot);
    }
    let approves = |name: &str| json!({"person": name, "workspaces": ["*"], "actions": ["approve"]});
    grant(&mut export, "misspelt", approves("dorra"));
    grant(&mut export, "robot", approves("robot"));
    let until = "2026-11-10T06:00:00Z";
    grant(
        &mut export,
        "dora",
        json!({"person": "dora", "workspaces": [WORKSPACE], "actions": ["approve"], "until": until}),
    );
    export.at = "2026-11-10T09:00:00Z".into();
    delete(&mut export, "gate", "principal", "ben");
    grant(&mut export, "emil", approves("emil"));
    delete(&mut export, "gate", "grant", "emil");
    let expected = ["ben 00:00:00-08:59:59", "dora 00:00:00-05:59:59", "emil 09:00:00-09:00:00"];
    assert_eq!(approvers(&export, "2026-11-10"), expected);
}

#[test]
fn a_grant_for_a_group_follows_its_members() {
    let mut export = teams();
    place(&mut export, json!({"namespace_after": "other"}));
    export.document("group", "leads", json!({"members": ["ben", "stranger"]}), json!({}));
    grant(&mut export, "leads", json!({"group": "leads", "namespaces": ["other"], "actions": ["approve"]}));
    export.at = "2026-11-10T12:00:00Z".into();
    export.document("group", "leads", json!({"members": ["cleo"]}), json!({}));
    assert_eq!(approvers(&export, "2026-11-10"), ["ben 00:00:00-11:59:59", "cleo 12:00:00-23:59:59"]);
    assert_eq!(export.audit("access", &["--json", "--workspace", WORKSPACE]).json()["rights"][0]["group"], "leads");
}

#[test]
fn events_that_cannot_answer_are_named() {
    let mut export = teams();
    place(&mut export, json!({}));
    export.at = "2026-11-10T00:00:00Z".into();
    place(&mut export, json!({}));
    export.at = "2026-11-20T00:00:00Z".into();
    place(&mut export, json!({"namespace_before": "payments", "namespace_after": "orders"}));
    grant(
        &mut export,
        "newer",
        json!({"person": "ben", "workspaces": ["*"], "actions": ["approve"], "only_on": "friday"}),
    );

    assert_eq!(approvers(&export, "2026-11-05"), [""; 0]);
    let said = export.audit("access", &["--at", "2026-11-05", "--workspace", "shop"]);
    let lines = Vec::from_iter(said.out.lines());
    assert!(
        lines[1].starts_with(&format!(r#""(unknown)","","{WORKSPACE}","shop""#))
            && lines[1].contains("does not record this workspace's namespace")
    );
    assert!(
        lines.len() == 4 && lines[2].contains("payments") && lines[3].contains("orders"),
        "the candidates: {said:?}"
    );
    assert!(said.err.contains("incomplete data for 1 version"), "{said:?}");

    let unanswered = |at: &str| export.audit("access", &["--json", "--at", at]).json()["unanswered"].clone();
    assert_eq!(approvers(&export, "2026-11-15"), ["ben 00:00:00-23:59:59"], "the next event has the namespace");
    assert_eq!(unanswered("2026-11-15"), json!([]));
    assert_eq!(unanswered("2026-11-25")[0]["id"], "newer");
}

#[test]
fn a_wrong_question_or_a_lost_chain_is_no_empty_answer() {
    let mut export = teams();
    place(&mut export, json!({"namespace_after": "payments"}));
    for wrong in [["--at", "2026-12-02"], ["--at", "monday"], ["--workspace", "shoop"], ["--action", "aprove"]] {
        let said = export.audit("access", &wrong);
        assert_eq!((said.code, said.out.as_str()), (2, ""), "{said:?}");
    }
    for store in ["table", "archive"] {
        std::fs::remove_file(export.file(&format!("{store}/gate.jsonl"))).unwrap();
    }
    let said = export.audit("access", &[]);
    assert!(said.code == 1 && said.err.contains("in 1 chain: gate;"), "{said:?}");
}
