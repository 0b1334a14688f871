//! The headline about too many changes names the limit that the check has found exceeded.

use plangate_findings::FindingCode;
use plangate_overview::{Finding, Judged, explain};
use plangate_policy::{MaxChanges, Policy};
use plangate_policy_checks::Assessment;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use crate::planned_run::{PlannedRun, resource, update};

/// `counts` are those of tag updates, other updates, creations, and replacements that keep the old object.
fn finding(counts: [usize; 4], max_changes: MaxChanges, count_tag_updates_once: bool) -> Option<Finding> {
    let change = |kind: usize, number: usize| {
        let address = format!("a.x{kind}[{number}]");
        let values = |tag, size| json!({"tags": {"Team": tag}, "size": size, "pin": "Vq7Zk2Lw9Xp4"});
        let mut change = match kind {
            0 => update(&address, values("a", 1), values("b", 1)),
            1 => update(&address, values("a", 1), values("b", 2)),
            2 => resource(&address, &["create"], Value::Null, values("a", 1)),
            _ => resource(&address, &["forget", "create"], values("a", 1), values("a", 2)),
        };
        change["change"]["before_sensitive"] = json!({"pin": true});
        change["change"]["after_sensitive"] = json!({"pin": true});
        change
    };
    let changes = Vec::from_iter((0..4).flat_map(|kind| (0..counts[kind]).map(move |number| change(kind, number))));
    let policy = Policy { max_changes, count_tag_updates_once, ..Policy::default() };
    let planned =
        PlannedRun::new("w", &json!({"format_version": "1.2", "resource_changes": changes}).to_string(), &policy);

    let view = planned.projection.view().unwrap();
    let assessment = Assessment { limits: Some(policy.limits()), ..Assessment::default() };
    let judged = Judged { change: Some(view), assessment: &assessment };
    explain(planned.run.findings(), &judged)
        .into_iter()
        .find(|one| one.reasons == [FindingCode::ChangeCountExceeded.code()])
}

#[test]
fn tag_updates_that_count_once_are_not_blamed() {
    let limits = MaxChanges { total: Some(10), create: Some(1), ..MaxChanges::default() };
    assert_eq!(finding([20, 0, 1, 0], limits, true), None);

    let cases = [([20, 0, 2, 0], true), ([20, 10, 0, 0], true), ([20, 0, 2, 0], false)];
    let lines = cases.map(|(counts, once)| finding(counts, limits, once).unwrap().with_code());
    insta::assert_snapshot!(lines.join("\n"));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 60, rng_seed: RngSeed::Fixed(104), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn the_named_limit_is_exceeded_by_itself(
        counts in prop::array::uniform4(0..4_usize),
        [total, create, update, replace] in prop::array::uniform4(prop::option::of(0..6_u64)),
        once: bool,
    ) {
        let none = MaxChanges::default();
        let Some(found) = finding(counts, MaxChanges { total, create, update, replace, ..none }, once) else { return Ok(()) };
        let named = match Vec::from_iter(found.settings.iter().map(String::as_str))[..] {
            ["max_changes.total"] => MaxChanges { total, ..none },
            ["max_changes.create"] => MaxChanges { create, ..none },
            ["max_changes.update"] => MaxChanges { update, ..none },
            ["max_changes.replace"] => MaxChanges { replace, ..none },
            _ => panic!("{found:?}"),
        };
        prop_assert_eq!(finding(counts, named, once), Some(found));
    }
}
