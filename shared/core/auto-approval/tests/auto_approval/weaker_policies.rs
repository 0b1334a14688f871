//! Which changes of a policy need a second person, judged by the real policy checks. The seeds are fixed.

use std::cell::Cell;
use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_findings::RequiredApproval;
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, Outcome, PolicyChecks};
use plangate_records::settings::loosening::weaker_policy_for;
use plangate_redacted_plan::RedactedPlan;
use proptest::prelude::*;
use proptest::test_runner::{RngSeed, TestRunner};
use serde_json::{Value, json};

fn runner(cases: u32) -> TestRunner {
    let rng_seed = RngSeed::Fixed(0x6c6f_6f73);
    TestRunner::new(ProptestConfig { cases, rng_seed, failure_persistence: None, ..ProptestConfig::default() })
}

fn id(number: u8) -> WorkspaceId {
    WorkspaceId::new([number; 10])
}

/// Values of each field of a policy, from the strictest to the loosest as far as they can be compared.
fn policy_fields() -> Vec<(&'static str, Vec<Value>)> {
    vec![
        (
            "protect",
            vec![
                json!([{"types": ["*"], "on": ["any"]}]),
                json!([{"types": ["*"], "on": ["delete", "replace", "forget"]}]),
                json!([{"types": ["aws_*"], "on": ["delete"]}, {"types": ["*"], "on": ["replace"]}]),
                json!([{"types": ["aws_iam_*"], "on": ["any"]}]),
                json!([{"addresses": ["*"], "on": ["delete"]}]),
                json!([{"types": ["aws_*"], "addresses": ["aws_s3*"], "on": ["delete"]}]),
                json!([]),
            ],
        ),
        (
            "max_changes",
            vec![
                json!({"total": 0, "delete": 0}),
                json!({"total": 1}),
                json!({"total": 10, "create": 0}),
                json!({"total": 10}),
                json!({}),
            ],
        ),
        ("projection_budget_bytes", vec![json!(1), json!(400), json!(131_072), json!(196_608)]),
        (
            "allowed_types",
            vec![
                json!([]),
                json!(["aws_iam_role"]),
                json!(["aws_iam_*"]),
                json!(["aws_*", "random_*"]),
                json!(["*"]),
                json!(null),
            ],
        ),
        ("allowed_providers", vec![json!(["registry.opentofu.org/hashicorp/aws"]), json!(["registry.*"]), json!(null)]),
        ("deny_output_changes", vec![json!(true), json!(false)]),
        ("allow_revisions", vec![json!(false), json!(true)]),
        ("allow_release_replacements", vec![json!(false), json!(true)]),
        ("count_tag_updates_once", vec![json!(false), json!(true)]),
        ("deny_harm", vec![json!(true), json!(false)]),
        ("deny_drift", vec![json!(true), json!(false)]),
        ("deny_moves_and_imports", vec![json!(true), json!(false)]),
        ("deny_program_execution", vec![json!(true), json!(false)]),
        ("access_widening", vec![json!("deny"), json!("allow")]),
        ("plan_role_grants", vec![json!([]), json!(["aws_kms_key.a"]), json!(["aws_*"])]),
        ("public_values", vec![json!([]), json!(["acme-corp"])]),
        ("withhold", vec![json!([]), json!([{"types": ["*"], "paths": ["*"]}])]),
        ("gate_resources", vec![json!(["*"]), json!(["*plangate*", "arn:*"]), json!(["arn:aws:iam*"]), json!([])]),
        (
            "own_rules",
            vec![
                json!({"modules": {"a.rego": "package main"}}),
                json!({"modules": {"b.rego": "package main"}}),
                json!(null),
            ],
        ),
        (
            "apply_hours",
            vec![
                json!({"time_zone": "UTC", "windows": [{"days": ["mon"], "from": "09:00", "to": "17:00"}]}),
                json!({"time_zone": "UTC", "windows": [{"days": ["mon"], "from": "09:00", "to": "17:00"}, {"days": ["tue"], "from": "09:00", "to": "17:00"}]}),
                json!(null),
            ],
        ),
        (
            "approvals",
            vec![
                json!([{"people": 3, "group": "security"}]),
                json!([{"people": 3}, {"types": ["aws_*"], "group": "security"}]),
                json!([{"people": 2}]),
                json!([{"types": ["*"], "people": 2}]),
                json!([{"types": ["aws_iam_*"], "people": 2}]),
                json!([{"reasons": ["access-widened", "protected-resource-deleted"], "people": 2}]),
                json!([{"reasons": ["access-widened"], "group": "security"}]),
                json!([{"grades": ["public"], "group": "security"}]),
                json!([]),
            ],
        ),
    ]
}

/// Policies that differ in some fields: the place of each field's value.
fn policies<const N: usize>() -> impl Strategy<Value = [Policy; N]> {
    let sizes: Vec<usize> = policy_fields().iter().map(|(_, values)| values.len()).collect();
    let base: Vec<_> = sizes.iter().map(|size| 0..*size).collect();
    let moves = prop::collection::vec((0..sizes.len(), 0..16_usize), 0..4);
    (base, prop::collection::vec(moves, N)).prop_map(move |(mut places, moves)| {
        let mut made = moves.into_iter().map(|moves| {
            for (field, place) in moves {
                places[field] = place % sizes[field];
            }
            policy(&places)
        });
        std::array::from_fn(|_| made.next().unwrap())
    })
}

fn policy(places: &[usize]) -> Policy {
    let fields = policy_fields();
    let mut spec = json!({"schema": "plangate.policy.v1"});
    for ((field, values), place) in fields.iter().zip(places) {
        spec[field] = values[*place].clone();
    }
    Policy::parse_untrusted(spec.to_string().as_bytes()).unwrap()
}

fn loosens(before: &Policy, after: &Policy) -> bool {
    let users = BTreeMap::from([(id(1), "payments".to_owned())]);
    !weaker_policy_for("default", Some(before), after, &users).is_empty()
}

/// Whether everybody who can give the approvals `after` can give those of `before` with them.
fn keeps_approvals(before: &[RequiredApproval], after: &[RequiredApproval]) -> bool {
    before
        .iter()
        .all(|old| after.iter().any(|new| (old.group.is_none() || new.group == old.group) && new.people >= old.people))
}

/// The guardrails themselves decide here whether a policy is weaker, on every plan document of the vectors.
#[test]
fn a_policy_that_does_not_count_as_weaker_refuses_whatever_the_old_one_refused() {
    let files = plangate_test_inputs::files::cases();
    let documents: Vec<Vec<u8>> =
        files.iter().filter_map(|path| std::fs::read(path.join("document.json")).ok()).collect();
    let documents: Vec<_> = documents
        .iter()
        .filter(|bytes| bytes.len() < 20_000)
        .filter_map(|bytes| PlanDocument::parse_untrusted(bytes).ok())
        .map(|document| (RedactedPlan::from_plan(&document, &Default::default()), document))
        .collect();
    assert!(documents.len() > 100, "{}", documents.len());
    let judge = |policy: &Policy, (projection, document): &(RedactedPlan, PlanDocument<'_>)| {
        PolicyChecks::evaluate(Ok(document), Some(projection), policy, &GuardContext::default())
    };
    let (harmless, next) = (Cell::new(0), Cell::new(0));
    runner(1500)
        .run(&policies::<2>(), |[before, after]| {
            if before == after || loosens(&before, &after) {
                return Ok(());
            }
            harmless.set(harmless.get() + 1);
            // Each policy is tried on some of the documents, and all of them on each document.
            for _ in 0..12 {
                let document = &documents[next.replace(next.get() + 1) % documents.len()];
                let (old, new) = (judge(&before, document), judge(&after, document));
                prop_assert!(old.is_eligible() || !new.is_eligible());
                let approvals = |outcome: &Outcome| outcome.approvals().to_vec();
                prop_assert!(keeps_approvals(&approvals(&old), &approvals(&new)), "{old:?} {new:?}");
            }
            Ok(())
        })
        .unwrap();
    assert!(harmless.get() > 100, "only {harmless:?} changes were harmless");
}

#[test]
fn harmless_changes_of_a_policy_are_harmless_together() {
    let chains = Cell::new(0);
    runner(6000)
        .run(&policies::<3>(), |[first, second, third]| {
            if loosens(&first, &second) || loosens(&second, &third) {
                return Ok(());
            }
            chains.set(chains.get() + usize::from(first != second && second != third));
            prop_assert!(!loosens(&first, &third));
            Ok(())
        })
        .unwrap();
    assert!(chains.get() > 100, "only {chains:?} chains of harmless changes");
}

#[test]
fn each_field_of_a_policy_can_be_weaker() {
    let fields = policy_fields();
    let strict = vec![0; fields.len()];
    let users = BTreeMap::from([(id(1), "payments".to_owned())]);
    for (at, (field, values)) in fields.iter().enumerate() {
        let mut places = strict.clone();
        places[at] = values.len() - 1;
        let effects = weaker_policy_for("default", Some(&policy(&strict)), &policy(&places), &users);
        assert_eq!(
            Vec::from_iter(effects.into_iter().map(|effect| effect.text)),
            [format!("`payments`: the policy `default` is weaker in `{field}`")]
        );
        if *field != "withhold" {
            assert!(!loosens(&policy(&places), &policy(&strict)), "{field}");
        }
    }
}

#[test]
fn removing_or_narrowing_a_forbid_entry_loosens_and_the_reverse_does_not() {
    let with = |mut entry: Value| {
        entry["name"] = json!("a");
        entry["message"] = json!("b");
        Policy { forbid: vec![serde_json::from_value(entry).unwrap()], ..Policy::default() }
    };

    for (wide, narrow) in [
        (json!({"types": ["aws_*"]}), json!({"types": ["aws_iam_*"]})),
        (json!({"types": ["*"]}), json!({"types": ["*"], "mode": "warn"})),
        (json!({"grades": ["public"], "strict": true}), json!({"grades": ["public"]})),
        (json!({"grades": ["public"]}), json!({"grades": ["public"], "addresses": ["module.a.*"]})),
        (json!({"reasons": ["access-widened"]}), json!({"grades": ["public"]})),
        (json!({"reasons": ["own-rule-denied"]}), json!({"reasons": ["own-rule-denied"], "rules": ["a"]})),
        (json!({"rules": ["a", "b"]}), json!({"rules": ["a"]})),
    ] {
        let (wide, narrow) = (with(wide), with(narrow));
        assert!(loosens(&wide, &narrow) && !loosens(&narrow, &wide), "{:?}", wide.forbid);
        assert!(loosens(&wide, &Policy::default()) && !loosens(&Policy::default(), &wide));
    }
}
