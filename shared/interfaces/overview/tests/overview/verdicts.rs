//! Each change has exactly one verdict.

use std::collections::BTreeMap;

use plangate_auto_approval::rules::{self, Acceptance};
use plangate_overview::{FactKind, Judged, PlanVerdicts, RunContext, RunSummary, Verdict};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use crate::planned_run::{PlannedRun, resource, update};

/// Attributes that have no record, one without a sentence, and a finding, if they go from `false` to `true`.
const ATTRIBUTES: [(&str, Option<Verdict>); 3] =
    [("fast", None), ("auth_cache", Some(Verdict::NotChecked)), ("public_access", Some(Verdict::Finding))];

fn verdicts(planned: &PlannedRun, accepted: &[Acceptance]) -> PlanVerdicts {
    let view = planned.projection.view().unwrap();
    PlanVerdicts::new(planned.run.findings(), &Judged { change: Some(view), ..Judged::default() }, || accepted.to_vec())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, rng_seed: RngSeed::Fixed(105), failure_persistence: None, ..ProptestConfig::default() })]

    /// Each resource has an action, the attributes that change, and those that the rules accept.
    #[test]
    fn each_change_has_exactly_one_verdict(resources in prop::collection::vec((0..4_u8, 1..8_u8, 0..8_u8), 0..4)) {
        let (mut rows, mut accepted, mut expected) = (Vec::new(), Vec::new(), BTreeMap::new());
        for (number, (action, changed, accepts)) in resources.into_iter().enumerate() {
            let address = format!("acme_thing.r{number}");
            let chosen = |bits: u8| ATTRIBUTES.into_iter().enumerate().filter(move |(bit, _)| bits >> bit & 1 == 1).map(|(_, one)| one);
            let side = |value: bool| Value::from_iter(chosen(changed).map(|(name, _)| (name, value)));
            let by_rules = |is_accepted| if is_accepted { Verdict::Routine } else { Verdict::NotChecked };
            let accept = |path: Option<&str>| Acceptance { address: Some(address.clone()), path: path.map(Into::into), ..Acceptance::default() };

            if action < 2 {
                rows.push(update(&address, side(false), side(true)));
                accepted.extend(chosen(accepts).map(|(name, _)| accept(Some(name))));
                for (name, verdict) in chosen(changed) {
                    let verdict = verdict.unwrap_or(by_rules(chosen(accepts).any(|(other, _)| other == name)));
                    expected.insert((address.clone(), Some(name.to_owned())), verdict);
                }
            } else {
                rows.push(if action == 2 { resource(&address, &["create"], Value::Null, side(true)) } else { resource(&address, &["delete"], side(true), Value::Null) });
                accepted.extend((accepts > 3).then(|| accept(None)));
                let own = chosen(changed).filter_map(|(_, verdict)| verdict).next_back();
                expected.insert((address.clone(), None), if action == 3 { Verdict::Finding } else { own.unwrap_or(by_rules(accepts > 3)) });
            }
        }

        let planned = PlannedRun::from_resources("w", &rows);
        let found = verdicts(&planned, &accepted);
        prop_assert_eq!(found.changes.len(), expected.len());
        prop_assert_eq!(&BTreeMap::from_iter(found.changes.into_iter().map(|(place, verdict)| ((place.address, place.path), verdict))), &expected);

        let reviewed: Value = serde_json::from_str(&rules::verdict(planned.projection.view().unwrap(), &accepted)).unwrap();
        prop_assert_eq!(found.is_routine, rows.is_empty() || planned.run.findings().is_empty() && reviewed["decision"] == "approve");
        prop_assert_eq!(found.is_routine, expected.values().all(|verdict| *verdict == Verdict::Routine));
    }
}

#[test]
fn the_rules_are_skipped_if_every_change_has_a_record() {
    let planned = PlannedRun::from_resources("w", &[resource("a.b", &["delete"], json!({}), Value::Null)]);
    let view = planned.projection.view().unwrap();
    let found =
        PlanVerdicts::new(planned.run.findings(), &Judged { change: Some(view), ..Judged::default() }, || panic!());
    assert_eq!(found.changes[0].1, Verdict::Finding);
}

#[test]
fn one_line_counts_what_was_not_checked_and_names_the_updates() {
    let created = (0..3)
        .map(|number| resource(&format!("acme_app.a{number}"), &["create"], Value::Null, json!({ "size": number })));
    let updated =
        (0..6).map(|number| update(&format!("acme_disk.d{number}"), json!({ "size": 1 }), json!({ "size": 2 })));
    let all = Vec::from_iter(created.chain(updated));

    let shown = [&all[2..4], &all].map(|rows| {
        let planned = PlannedRun::from_resources("w", rows);
        let view = planned.projection.view().unwrap();
        let RunSummary { facts, judgement, .. } = RunSummary::new(&planned.run, Some(view), RunContext::default());
        let facts = facts.iter().filter(|fact| fact.kind == FactKind::Unchecked);
        String::from_iter(facts.map(|fact| format!("{}: {}\n", fact.label, fact.text)))
            + &format!("{}\n", judgement.verdict)
    });
    insta::assert_snapshot!(shown.join("\n"));
}
