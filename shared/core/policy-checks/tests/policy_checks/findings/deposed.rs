//! A deposed object is a subject of its own, and takes nothing from the findings about the object in use.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::process::Command;

use plangate_findings::{FindingCode, FindingRecord, Grade, Severity};
use plangate_policy_checks::consequences::consequences;
use plangate_policy_checks::describe;
use plangate_policy_checks::index::WorkspaceIndex;

use super::*;

const KEY: &str = "5e1f00d2";

/// A leftover at the address of `row`, with the same values.
fn deposed(row: &Value, action: &str) -> Value {
    let change = &row["change"];
    let side = if change["before"].is_null() { "after" } else { "before" };
    let mask = change.get(format!("{side}_sensitive")).unwrap_or(&Value::Bool(false));
    // An engine plans no action if the object is gone already.
    let before = if action == "no-op" { &Value::Null } else { &change[side] };
    let change = json!({ "actions": [action], "before": before, "after": null, "before_sensitive": mask });
    json!({ "address": row["address"], "type": row["type"], "deposed": KEY, "change": change })
}

/// The records and consequences that have this deposed `key`, each with its severity and grades.
fn effects(judged: &Judgement, key: Option<&str>) -> HashSet<(String, Severity, BTreeSet<Grade>)> {
    let bytes = judged.projection.to_string();
    let view = RedactedPlanView::parse(bytes.as_bytes()).unwrap();
    let records = Vec::from_iter(judged.outcome.findings().iter().map(FindingRecord::from));

    let described = describe(&records, Some(&WorkspaceIndex::new(&view)), Some(ACCOUNT)).into_iter();
    let described = described.filter(|one| one.finding.deposed().as_deref() == key).map(|one| {
        let name = one.finding.to_finding().unwrap().to_string();
        (name, one.severity(), one.description.map(|description| description.grades).unwrap_or_default())
    });
    let consequences =
        consequences(&WorkspaceIndex::new(&view), Some(ACCOUNT)).found.into_iter().filter(|one| one.deposed == key);
    let consequences = consequences
        .map(|one| (format!("{:?} {}", one.kind, one.address), one.description.severity().unwrap(), BTreeSet::new()));
    described.chain(consequences).collect()
}

#[test]
fn an_open_port_stays_critical_and_forbidden() {
    let judge = |rows: Vec<Value>| judge_by(&plan(rows), forbids_public(), GuardContext::default());
    let at_address = |judged: &Judgement| -> HashSet<_> {
        effects(judged, None).into_iter().filter(|one| one.0.contains("aws_")).collect()
    };
    let alone = judge(vec![opens_ssh()]);
    assert!(alone.outcome.forbid()[0].is_blocking());
    assert!(effects(&alone, None).iter().any(|one| one.1 == Severity::Critical));

    let leftovers = ["delete", "forget", "no-op"].map(|action| deposed(&opens_ssh(), action));
    let plans = leftovers.iter().flat_map(|old| [vec![old.clone(), opens_ssh()], vec![opens_ssh(), old.clone()]]);
    let judged = Vec::from_iter(plans.map(judge));
    for both in &judged {
        assert_eq!(at_address(both), at_address(&alone));
        assert_eq!(both.outcome.forbid(), alone.outcome.forbid());
    }
}

#[test]
fn a_deposed_object_is_judged_by_its_own_values() {
    let table = |name, is_protected| json!({ "name": name, "deletion_protection_enabled": is_protected });
    let in_use = row("dynamodb_table", Value::Null, table("new", false));
    let old = deposed(&row("dynamodb_table", table("old", true), Value::Null), "delete");

    let own = effects(&judge(&plan([old.clone()])), Some(KEY));
    assert!(own.iter().any(|one| one.0.starts_with(FindingCode::ApplyMayFail.code())), "{own:?}");
    assert!(own.iter().any(|one| one.1 == Severity::Critical), "{own:?}");
    for rows in [[old.clone(), in_use.clone()], [in_use, old]] {
        let both = judge(&plan(rows));
        assert_eq!(effects(&both, Some(KEY)), own);
        assert!(both.outcome.findings().iter().all(|one| one.address_in_use().is_none()), "{:?}", both.findings);
    }
}

#[test]
fn a_deposed_object_with_the_name_of_its_successor_has_the_conflict() {
    let new = row("cloudwatch_dashboard", Value::Null, json!({ "dashboard_name": "main" }));
    let outcome = judge(&plan([deposed(&new, "delete"), new])).outcome;
    let conflicts = outcome.findings().iter().filter(|one| one.reason == FindingCode::SameObject);
    assert_eq!(Vec::from_iter(conflicts.map(|one| one.deposed.as_deref())), [Some(KEY)]);
}

/// The recorded plans with their names. Python has compressed them, and spares the tests a crate for that.
fn corpus_plans() -> impl Iterator<Item = (String, Value)> {
    const UNPACK: &str = "import lzma, sys; sys.stdout.buffer.write(lzma.open(sys.argv[1]).read())";
    let files = ["plans", "everyday/aws", "everyday/idioms", "everyday/others", "outages/held_out", "outages/tuning"];
    let cases = files.into_iter().flat_map(|file| {
        let path = format!("{}/../../../tests/corpus/{file}.json.xz", env!("CARGO_MANIFEST_DIR"));
        let unpacked = Command::new("python3").args(["-c", UNPACK, &path]).output().unwrap();
        serde_json::from_slice::<BTreeMap<String, Value>>(&unpacked.stdout).unwrap()
    });
    cases.map(|(name, case)| (name, case.get("plan").unwrap_or(&case).clone()))
}

#[test]
fn deposed_objects_lower_no_severity_and_lift_no_forbid_entry_in_the_corpus() {
    let grades = Grade::ALL.iter().map(|grade| ("grades", grade.code()));
    let reasons =
        FindingCode::ALL.iter().filter(|reason| reason.is_described()).map(|reason| ("reasons", reason.code()));
    let entries = grades.chain(reasons).map(|(field, code)| json!({ "name": code, "message": "No.", field: [code] }));
    let policy = json!({ "forbid": Vec::from_iter(entries) });
    let judge = |plan: &Value| judge_by(plan, policy.clone(), GuardContext::default());
    let mut forbidden = 0;

    for (name, mut plan) in corpus_plans() {
        let alone = judge(&plan);
        let expected = effects(&alone, None);
        if expected.is_empty() {
            continue;
        }
        forbidden += usize::from(alone.outcome.forbid().iter().any(|entry| entry.is_blocking()));
        let rows = plan["resource_changes"].as_array().unwrap().clone();

        for (action, position) in [("delete", 0), ("delete", rows.len()), ("no-op", rows.len())] {
            let leftovers = rows.iter().filter(|row| row["mode"] == "managed").map(|row| deposed(row, action));
            plan["resource_changes"] =
                [&rows[..position], &Vec::from_iter(leftovers), &rows[position..]].concat().into();
            let both = judge(&plan);

            let found = effects(&both, None);
            for (what, severity, grades) in &expected {
                let stays = found.iter().any(|one| one.0 == *what && one.1.is_at_least(*severity) && one.2 == *grades);
                assert!(stays, "{name}, {action} at {position}: {what} was {severity}");
            }
            for old in alone.outcome.forbid() {
                let stays = both.outcome.forbid().iter().any(|new| new.name == old.name && new.effect <= old.effect);
                assert!(stays, "{name}, {action} at {position}: {old}");
            }
        }
    }
    assert!(forbidden > 100, "{forbidden}");
}
