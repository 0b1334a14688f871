use std::cell::Cell;

use plangate_base::digest::Digest;
use plangate_findings::RuleSetRecord;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::json;

use super::*;

fn finding(reason: &str, address: &str) -> FindingRecord {
    FindingRecord { reason: reason.to_owned(), address: Some(address.to_owned()), path: None }
}

fn judged(findings: Vec<FindingRecord>) -> PolicyChecksRecord {
    let digest = Digest::of(b"rules");
    let rule_set = RuleSetRecord { id: "builtin".to_owned(), version: "1".to_owned(), digest };
    let record = json!({
        "rule_set": rule_set, "policy": digest, "eligible": findings.is_empty(), "findings_total": findings.len(), "findings": findings,
    });
    serde_json::from_value(record).unwrap()
}

fn rules(value: Value) -> ReassemblyRules {
    serde_json::from_value(value).unwrap()
}

fn names<const N: usize>(names: [&str; N]) -> BTreeSet<String> {
    names.into_iter().map(str::to_owned).collect()
}

/// A database is kept private by one variable, and its password out of the plan by another.
fn database() -> ReassemblyRules {
    rules(json!({ "max_variables": 2, "toggles": [
        { "reasons": ["access-widened"], "types": ["aws_db_instance"], "set": { "public": false }, "automatic": true },
        { "addresses": ["module.db.*"], "set": { "managed_password": true } },
    ] }))
}

#[test]
fn a_toggle_for_each_finding_leads_to_another_plan() {
    let (rules, declared) = (database(), names(["public", "managed_password", "other"]));
    let first = judged(vec![finding("access-widened", "aws_db_instance.main")]);
    let own = Pass { new: &[], judged: &first };
    let chosen = vec![Chosen { toggle: 0, findings: first.findings.clone() }];
    assert_eq!(next(&rules, &[own], &declared, false), Next::Plan(chosen));
    let passing = judged(Vec::new());
    assert_eq!(next(&rules, &[own, Pass { new: &[0], judged: &passing }], &declared, false), Next::Passed);
    assert_eq!(
        next(&rules, &[own, Pass { new: &[0], judged: &first }], &declared, false),
        Next::Stop(Stop::WithoutEffect(0))
    );
}

#[test]
fn nothing_is_changed_if_a_finding_has_no_toggle() {
    let rules = database();
    let other = finding("type-not-allowed", "aws_instance.web");
    let plan = judged(vec![finding("access-widened", "aws_db_instance.main"), other.clone()]);
    let own = [Pass { new: &[], judged: &plan }];
    let all = names(["public", "managed_password"]);
    assert_eq!(next(&rules, &own, &all, true), Next::Stop(Stop::NoToggle(vec![other])));
    // The configuration does not have the variable.
    let plan = judged(vec![finding("access-widened", "aws_db_instance.main")]);
    let own = [Pass { new: &[], judged: &plan }];
    assert!(matches!(next(&rules, &own, &names(["managed_password"]), true), Next::Stop(Stop::NoToggle(_))));
}

#[test]
fn a_toggle_that_is_not_automatic_needs_the_proposer() {
    let (rules, declared) = (database(), names(["public", "managed_password"]));
    let plan = judged(vec![finding("type-not-allowed", "module.db.aws_db_instance.main")]);
    let own = [Pass { new: &[], judged: &plan }];
    let chosen = vec![Chosen { toggle: 1, findings: plan.findings.clone() }];
    assert_eq!(next(&rules, &own, &declared, false), Next::Stop(Stop::Asks(chosen.clone())));
    assert_eq!(next(&rules, &own, &declared, true), Next::Plan(chosen));
}

#[test]
fn a_toggle_can_be_about_one_custom_rule() {
    let toggle =
        &rules(json!({ "toggles": [{ "reasons": ["own-rule-denied:owner"], "set": { "owner": "a" } }] })).toggles[0];
    let denied = |rule: &str| FindingRecord { path: Some(rule.to_owned()), ..finding("own-rule-denied", "x.a") };
    assert!(toggle.avoids(&denied("owner")));
    assert!(!toggle.avoids(&denied("size")) && !toggle.avoids(&finding("own-rule-denied", "x.a")));
}

#[test]
fn limits_and_contradictions_end_it() {
    let declared = names(["a", "b"]);
    let plan = judged(vec![finding("access-widened", "x.a"), finding("access-widened", "x.b")]);
    let own = [Pass { new: &[], judged: &plan }];
    let two = |a: Value, b: Value, limit: u8| {
        let toggles = json!([{ "addresses": ["x.a"], "set": a }, { "addresses": ["x.b"], "set": b }]);
        next(&rules(json!({ "max_variables": limit, "toggles": toggles })), &own, &declared, true)
    };
    assert_eq!(two(json!({ "a": 1 }), json!({ "a": 2 }), 5), Next::Stop(Stop::Contradiction("a".to_owned())));
    let too_many = Stop::TooManyVariables { needed: 2, allowed: 1 };
    assert_eq!(two(json!({ "a": 1 }), json!({ "b": 2 }), 1), Next::Stop(too_many));
    let more = judged(vec![finding("access-widened", "x.a"); 3]);
    let passes = [own[0], Pass { new: &[0], judged: &more }];
    let rules = rules(json!({ "toggles": [{ "addresses": ["x.a"], "set": { "a": 1 } }] }));
    assert_eq!(next(&rules, &passes, &declared, true), Next::Stop(Stop::MoreFindings { before: 2, now: 3 }));
    let mut cut = plan.clone();
    cut.findings_total = 101;
    assert_eq!(next(&rules, &[Pass { new: &[], judged: &cut }], &declared, true), Next::Stop(Stop::TooManyFindings));
}

const VARIABLES: [&str; 4] = ["a", "b", "c", "d"];

/// Toggles that each set some variables, and are about some of six places.
fn any_rules() -> impl Strategy<Value = ReassemblyRules> {
    let set = prop::collection::btree_map(prop::sample::select(&VARIABLES[..]), 0..2_u8, 1..3);
    let toggle =
        (prop::collection::btree_set(0..6_u8, 1..4), set, any::<bool>()).prop_map(|(places, set, automatic)| {
            let addresses: Vec<String> = places.iter().map(|place| format!("x.p{place}")).collect();
            json!({ "addresses": addresses, "set": set, "automatic": automatic })
        });
    (prop::collection::vec(toggle, 1..6), 1..5_u8)
        .prop_map(|(toggles, limit)| rules(json!({ "toggles": toggles, "max_variables": limit })))
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 1000, rng_seed: RngSeed::Fixed(0x706c_616e), failure_persistence: None, ..ProptestConfig::default()
    })]

    /// `world` has the findings of each combination of values, however it may look.
    #[test]
    fn every_reassembly_ends_and_passes_only_if_its_last_plan_does(
        rules in any_rules(),
        declared in prop::collection::btree_set(prop::sample::select(&VARIABLES[..]), 0..5),
        world in prop::collection::vec(prop::collection::btree_set(0..6_u8, 0..4), 81),
        agreed in any::<bool>(),
    ) {
        let declared: BTreeSet<String> = declared.into_iter().map(str::to_owned).collect();
        let plans = Cell::new(0);
        let plan = |set: &BTreeSet<usize>| {
            plans.set(plans.get() + 1);
            let values = variables(&rules, set.iter().copied()).unwrap();
            let digit = |name: &&str| values.get(*name).map_or(0, |value| 1 + value.as_u64().unwrap() as usize);
            let state = VARIABLES.iter().map(digit).fold(0, |sum, digit| sum * 3 + digit);
            judged(world[state].iter().map(|place| finding("access-widened", &format!("x.p{place}"))).collect())
        };
        let mut set = BTreeSet::new();
        let mut history = vec![(Vec::new(), plan(&set))];
        let end = loop {
            let passes: Vec<Pass<'_>> = history.iter().map(|(new, judged)| Pass { new, judged }).collect();
            match next(&rules, &passes, &declared, agreed) {
                Next::Plan(chosen) => {
                    let findings = &history.last().unwrap().1.findings;
                    prop_assert_eq!(chosen.iter().map(|one| one.findings.len()).sum::<usize>(), findings.len());
                    let new: Vec<usize> = chosen.iter().map(|one| one.toggle).collect();
                    prop_assert!(new.iter().all(|toggle| set.insert(*toggle)), "a toggle is set twice");
                    prop_assert!(agreed || new.iter().all(|toggle| rules.toggles[*toggle].automatic));
                    let plan = plan(&set);
                    history.push((new, plan));
                }
                end => break end,
            }
        };
        prop_assert!(plans.get() <= 1 + MOST_PLANS);
        prop_assert_eq!(end == Next::Passed, history.last().unwrap().1.eligible);
        let values = variables(&rules, set.iter().copied()).unwrap();
        prop_assert!(values.len() <= usize::from(rules.max_variables));
        prop_assert!(values.keys().all(|name| declared.contains(*name)));
        let totals: Vec<u64> = history.iter().map(|(_, judged)| judged.findings_total).collect();
        prop_assert!(end != Next::Passed || totals.windows(2).all(|pair| pair[0] >= pair[1]));
    }
}
