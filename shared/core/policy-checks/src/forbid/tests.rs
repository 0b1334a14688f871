use plangate_plan::document::PlanDocument;
use plangate_policy::{CustomRules, Policy, never_applies};
use plangate_redacted_plan::RedactedPlan;
use serde_json::{Value, json};

use super::Certainty::{Definite, Open, RuleFailed};
use super::ForbidEffect::{Forbidden, ManualApproval, Warning};
use super::{Certainty, ForbidEffect};
use crate::{Denial, GuardContext, Outcome, PolicyChecks, RuleEngine, RuleResult};

struct Engine(Option<RuleResult>);

impl RuleEngine for Engine {
    fn evaluate(&self, _: &CustomRules, _: &[u8]) -> Option<RuleResult> {
        self.0.clone()
    }
}

fn parse(mut entry: Value) -> Result<Policy, String> {
    entry["name"] = json!("no");
    entry["message"] = json!("Ask the\nplatform team.\n");
    let rules = json!({ "modules": { "a.rego": r#"deny contains {"id": "owner"}"# } });
    let spec = json!({ "schema": "plangate.policy.v1", "forbid": [entry], "own_rules": rules });
    let policy = Policy::parse_untrusted(spec.to_string().as_bytes()).map_err(|error| error.to_string())?;
    never_applies(&policy).map_or(Ok(policy), Err)
}

fn row(address: &str, change: &Value) -> Value {
    json!({ "address": address, "type": address.split('.').next(), "change": change })
}

fn deletion(address: &str) -> Value {
    row(address, &json!({ "actions": ["delete"], "before": {} }))
}

fn evaluate_with(engine: &Engine, policy: &Policy, rows: &[Value]) -> Outcome {
    let text = json!({ "format_version": "1.2", "resource_changes": rows }).to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &policy.withhold().unwrap());
    PolicyChecks::evaluate_with(engine, Ok(&document), Some(&projection), policy, &GuardContext::default())
}

fn evaluate(entry: Value, rows: &[Value]) -> Outcome {
    evaluate_with(&Engine(Some(RuleResult::default())), &parse(entry).unwrap(), rows)
}

fn result(outcome: &Outcome) -> Option<(ForbidEffect, Certainty)> {
    outcome.forbid().first().map(|one| (one.effect, one.certainty))
}

#[test]
fn only_the_selected_finding_is_forbidden_even_if_the_record_leaves_it_out() {
    let entry = || json!({ "reasons": ["protected-resource-deleted"], "addresses": ["*.keep"] });
    let mut rows = Vec::from_iter((0..150).map(|n| deletion(&format!("random_pet.a{n}"))));
    assert_eq!(result(&evaluate(entry(), &rows)), None);

    rows.push(deletion("random_pet.keep"));
    let record = evaluate(entry(), &rows).record(Policy::default().digest(), None);
    assert!(record.findings.iter().all(|finding| finding.address.as_deref() != Some("random_pet.keep")));
    assert_eq!(
        record.forbidden_by().unwrap().to_string(),
        "Policy rule `no` forbids this change: Ask the platform team. (`random_pet.keep`)"
    );

    let mut moved = deletion("random_pet.other");
    moved["previous_address"] = json!("random_pet.keep");
    assert_eq!(result(&evaluate(entry(), &[moved])), Some((Forbidden, Definite)));
}

#[test]
fn an_unknown_or_redacted_value_leaves_a_grade_open_unless_the_entry_is_strict() {
    let ssh = |range: Value, mask: &str| {
        let after = json!({ "cidr_ipv4": range, "from_port": 22, "to_port": 22, "ip_protocol": "tcp", "security_group_id": "sg-1" });
        let mut change = json!({ "actions": ["create"], "after": after });
        change[mask] = json!({ "cidr_ipv4": true });
        change.as_object_mut().unwrap().remove("");
        [row("aws_vpc_security_group_ingress_rule.ssh", &change)]
    };

    for (rows, lenient, strict) in [
        (ssh(json!("0.0.0.0/0"), ""), Some((Forbidden, Definite)), Some((Forbidden, Definite))),
        (ssh(json!("10.0.0.0/24"), ""), None, None),
        (ssh(Value::Null, "after_unknown"), Some((ManualApproval, Open)), Some((Forbidden, Open))),
        // The result must not tell what a secret is.
        (ssh(json!("0.0.0.0/0"), "after_sensitive"), Some((ManualApproval, Open)), Some((Forbidden, Open))),
        (ssh(json!("10.0.0.0/24"), "after_sensitive"), Some((ManualApproval, Open)), Some((Forbidden, Open))),
    ] {
        assert_eq!(result(&evaluate(json!({ "grades": ["public"] }), &rows)), lenient, "{rows:?}");
        assert_eq!(result(&evaluate(json!({ "grades": ["public"], "strict": true }), &rows)), strict, "{rows:?}");
    }
}

#[test]
fn a_custom_rule_forbids_by_its_id_and_also_if_it_fails_or_does_not_run() {
    let denies = |rule: &str| {
        let denials = vec![Denial { rule: rule.to_owned(), address: None }];
        Engine(Some(RuleResult { denials, ..RuleResult::default() }))
    };
    let policy = parse(json!({ "rules": ["owner"] })).unwrap();
    let of = |engine: Engine, policy: &Policy| result(&evaluate_with(&engine, policy, &[deletion("random_pet.a")]));

    assert_eq!(of(denies("owner"), &policy), Some((Forbidden, Definite)));
    assert_eq!(of(denies("other"), &policy), None);
    assert_eq!(of(Engine(None), &policy), Some((Forbidden, RuleFailed)));
    assert_eq!(of(Engine(None), &parse(json!({ "grades": ["public"] })).unwrap()), None);
    assert_eq!(
        of(denies("other"), &Policy { projection_budget_bytes: 1, ..policy.clone() }),
        Some((Forbidden, RuleFailed))
    );
    assert_eq!(
        of(denies("owner"), &parse(json!({ "rules": ["owner"], "types": ["aws_*"] })).unwrap()),
        Some((ManualApproval, Open))
    );
    assert_eq!(result(&Outcome::not_judged(Some(&policy))), Some((Forbidden, RuleFailed)));
}

#[test]
fn an_entry_with_only_types_forbids_every_change_and_in_warn_mode_changes_nothing() {
    let with = |action: &str| [row("random_pet.a", &json!({ "actions": [action], "after": {} }))];
    let enforced = evaluate(json!({ "types": ["random_*"] }), &with("create"));
    let tried = evaluate(json!({ "types": ["random_*"], "mode": "warn" }), &with("create"));

    assert_eq!((result(&enforced), enforced.is_eligible()), (Some((Forbidden, Definite)), false));
    assert_eq!((result(&tried), tried.is_eligible()), (Some((Warning, Definite)), true));
    assert_eq!(result(&evaluate(json!({ "types": ["random_*"] }), &with("no-op"))), None);
    assert!(evaluate(json!({ "types": ["aws_*"] }), &with("create")).is_eligible());
}

#[test]
fn an_entry_that_cannot_match_is_refused() {
    for (entry, cause) in [
        (json!({}), "needs `reasons`"),
        (json!({ "rules": ["ownr"] }), "custom rule `ownr`"),
        (json!({ "reasons": ["deleted"] }), "lists `deleted`"),
        (json!({ "reasons": ["output-changed"] }), "`deny_output_changes`"),
    ] {
        let error = parse(entry).unwrap_err();
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn a_plain_address_includes_its_instances_and_its_module_s_resources() {
    for (pattern, address, matches) in [
        ("random_pet.a", "random_pet.a[0]", true),
        ("module.db", r#"module.db["eu"].random_pet.a"#, true),
        ("module.db", "module.db2.random_pet.a", false),
    ] {
        let mut row = deletion(address);
        row["type"] = json!("random_pet");
        assert_eq!(result(&evaluate(json!({ "addresses": [pattern] }), &[row])).is_some(), matches, "{address}");
    }
}

#[test]
fn an_unknown_range_does_not_hide_the_known_one_beside_it() {
    for (known, expected) in [("0.0.0.0/0", (Forbidden, Definite)), ("10.0.0.0/24", (ManualApproval, Open))] {
        let rule = json!({ "cidr_blocks": [known, null], "from_port": 22, "to_port": 22, "protocol": "tcp" });
        let unknown = json!({ "cidr_blocks": [false, true] });
        let inline =
            json!({ "actions": ["create"], "after": { "ingress": [rule] }, "after_unknown": { "ingress": [unknown] } });
        let mut separate = json!({ "actions": ["create"], "after": rule, "after_unknown": unknown });
        separate["after"]["type"] = json!("ingress");

        for row in [row("aws_security_group.a", &inline), row("aws_security_group_rule.a", &separate)] {
            assert_eq!(result(&evaluate(json!({ "grades": ["public"] }), &[row])), Some(expected), "{known}");
        }
    }
}
