//! A record that cannot keep all findings keeps the most severe ones, and every reason.

use plangate_findings::{Detail, Finding, FindingCode, PolicyChecksRecord};
use plangate_policy_checks::forbid::recorded_matches;

use super::*;

fn named(mut row: Value, name: &str) -> Value {
    row["address"] = format!("{}.{name}", row["type"].as_str().unwrap()).into();
    row
}

/// Records `count` medium findings and four critical ones. By reason and address, those would come last.
fn record(count: usize, name_bytes: usize, value_bytes: usize) -> PolicyChecksRecord {
    let name = |number| format!("n{number}[\"{}\"]", "é".repeat(name_bytes / 2));
    let dashboard = row("cloudwatch_dashboard", json!({ "dashboard_body": "a ".repeat(value_bytes / 2) }), Value::Null);
    let table = row("dynamodb_table", json!({ "point_in_time_recovery": [{ "enabled": false }] }), Value::Null);
    let rows = std::iter::repeat_n(dashboard, count).chain([table.clone(), table, opens_ssh(), opens_ssh()]);
    let rows = rows.enumerate().map(|(number, row)| named(row, &name(number)));
    judge(&plan(rows)).outcome.record(Policy::default().digest(), None)
}

fn assert_cut_keeps_critical(record: &PolicyChecksRecord) {
    let count = |reason: FindingCode, kind: &str| {
        let own = record.findings.iter().filter(|one| one.reason == reason.code());
        own.filter(|one| one.address.as_deref().unwrap_or_default().starts_with(kind)).count()
    };
    assert!(record.findings.len() <= 100 && record.findings_total > record.findings.len() as u64);
    assert_eq!(count(FindingCode::AccessWidened, "aws_security_group"), 2);
    assert_eq!(count(FindingCode::ProtectedDeleted, "aws_dynamodb_table"), 2);
    assert_eq!(count(FindingCode::ChangeCountExceeded, ""), 1);
}

fn late(reason: FindingCode, number: usize) -> Finding {
    Finding::plan(reason).with(Detail::Cause(format!("#{number}")))
}

#[test]
fn critical_findings_survive_many_findings_long_addresses_and_a_large_plan() {
    for (count, name_bytes, value_bytes) in [(150, 2, 2), (80, 1200, 2), (110, 2, 40_000)] {
        assert_cut_keeps_critical(&record(count, name_bytes, value_bytes));
    }
}

#[test]
fn late_findings_come_first_and_displace_the_least_severe_ones() {
    let mut record = record(85, 2, 2);
    assert!(record.is_complete());
    let added = Vec::from_iter((0..30).map(|number| late(FindingCode::CommitUnreviewed, number)));
    added.iter().for_each(|finding| record.add_finding(finding));

    assert_cut_keeps_critical(&record);
    assert!(record.findings.iter().zip(added.iter().rev()).all(|(stored, finding)| *stored == finding.into()));
}

#[test]
fn no_number_of_late_findings_displaces_a_forbidden_one() {
    let entry = json!({ "name": "current", "message": "Merge again.", "reasons": ["merge-outdated"] });
    let policy = json!({ "schema": "plangate.policy.v1", "forbid": [entry] });
    let policy = Policy::parse_untrusted(policy.to_string().as_bytes()).unwrap();
    let mut record = record(0, 2, 2);
    assert_eq!(recorded_matches(&policy, &record.findings), []);

    record.add_finding(&late(FindingCode::MergeOutdated, 0));
    (0..150).for_each(|number| record.add_finding(&late(FindingCode::CommitUnreviewed, number)));
    assert!(recorded_matches(&policy, &record.findings)[0].is_blocking());
}

#[test]
fn a_long_address_lifts_no_forbid_entry() {
    let plan = plan([named(opens_ssh(), &"a".repeat(600))]);
    assert!(judge_by(&plan, forbids_public(), GuardContext::default()).outcome.forbid()[0].is_blocking());
}
