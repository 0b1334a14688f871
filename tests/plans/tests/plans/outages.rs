//! Outages. Each stands beside a twin that has no such finding, or a lesser one. tests/corpus/outages has plans of real providers.

mod access;
mod breakage;
mod drift;
mod network;
mod references;
mod settings;
mod users;

use plangate_findings::Severity;
use plangate_overview::{Finding, Judged, explain};
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, Outcome, PolicyChecks};
use plangate_redacted_plan::RedactedPlan;
use serde_json::{Value, json};

use crate::planned_run::{resource, update};

const CRITICAL: Option<Severity> = Some(Severity::Critical);
const HIGH: Option<Severity> = Some(Severity::High);
const MEDIUM: Option<Severity> = Some(Severity::Medium);

fn create(address: &str, after: Value) -> Value {
    resource(address, &["create"], Value::Null, after)
}

fn delete(address: &str, before: Value) -> Value {
    resource(address, &["delete"], before, Value::Null)
}

fn keep(address: &str, values: Value) -> Value {
    resource(address, &["no-op"], values.clone(), values)
}

/// An update of `changed` among the attributes `base`.
fn edit(address: &str, base: &Value, changed: &Value) -> Value {
    let mut after = base.clone();
    after.as_object_mut().unwrap().extend(changed.as_object().unwrap().clone());
    update(address, base.clone(), after)
}

fn plan(rows: &[Value]) -> Value {
    json!({ "format_version": "1.2", "resource_changes": rows })
}

fn policy(mut fields: Value) -> Policy {
    fields["schema"] = "plangate.policy.v1".into();
    Policy::parse_untrusted(fields.to_string().as_bytes()).unwrap()
}

fn judge_by(plan: &Value, fields: Value) -> (Outcome, Vec<Finding>) {
    let (policy, text) = (policy(fields), plan.to_string());
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &policy.withhold().unwrap());
    let outcome = PolicyChecks::evaluate(Ok(&document), Some(&projection), &policy, &GuardContext::default());

    let view = projection.view().unwrap();
    let findings =
        explain(&outcome.record(policy.digest(), None).findings, &Judged { change: Some(view), ..Judged::default() });
    (outcome, findings)
}

/// Checks the gravest finding of each plan that has one of `reasons`, and returns the wording. If that is not high, the plan must pass a
/// gate on high, unless the name of its case begins with `!`.
fn check(reasons: &[&str], cases: Vec<(&str, Vec<Value>, Option<Severity>)>) -> String {
    let (mut wording, mut wrong) = (String::new(), Vec::new());
    for (name, rows, expected) in cases {
        let (_, findings) = judge_by(&plan(&rows), json!({}));
        let found = findings.iter().find(|one| one.reasons.iter().any(|reason| reasons.contains(&reason.as_str())));
        let passes = findings.iter().all(|one| one.severity.is_below(Severity::High));
        if found.map(|one| one.severity) != expected
            || expected.is_none_or(|one| one.is_below(Severity::High)) && !passes && !name.starts_with('!')
        {
            wrong.push(format!(
                "{name}: {:?}",
                Vec::from_iter(findings.iter().map(|one| (one.severity, one.with_code())))
            ));
        }
        wording.extend(found.map(|one| format!("{name}: {}\n", one.to_line())));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    wording
}

#[test]
fn an_outage_needs_a_person_and_matches_no_entry_for_an_older_code() {
    let moved = plan(&[edit("aws_route53_record.a", &json!({ "records": ["a"] }), &json!({ "records": ["b"] }))]);
    let forbid = |reasons: &[&str]| json!({ "forbid": [{ "name": "n", "message": "No.", "reasons": reasons }] });

    let (outcome, findings) = judge_by(&moved, forbid(&["service-stopped"]));
    assert!(outcome.findings()[0].reason.is_outage());
    assert!(outcome.forbid().is_empty());
    assert_eq!((findings[0].severity, findings[0].is_vague), (Severity::High, false));
    assert!(judge_by(&moved, forbid(&["service-disrupted"])).0.forbid()[0].is_blocking());
    assert!(judge_by(&moved, json!({ "deny_harm": false })).0.is_eligible());
}

#[test]
fn a_redacted_value_is_in_no_sentence() {
    let mut moved =
        edit("aws_route53_record.a", &json!({ "records": ["walnut7-kettle"] }), &json!({ "records": ["b.example"] }));
    moved["change"]["before_sensitive"] = json!({ "records": [true] });
    let statement = |role: &str| json!({ "Statement": [{ "Effect": "Allow", "Action": "kms:Decrypt", "Principal": { "AWS": format!("arn:aws:iam::111122223333:role/{role}") } }] });
    let key = edit(
        "aws_kms_key.a",
        &json!({ "policy": statement("walnut7-kettle").to_string() }),
        &json!({ "policy": statement("b").to_string() }),
    );

    let (outcome, findings) = judge_by(&plan(&[moved, key]), json!({}));
    assert!(outcome.findings().len() >= 2);
    assert!(!format!("{outcome:?}{findings:?}").contains("walnut"));
}

#[test]
fn the_deletion_of_a_deposed_object_is_a_further_finding() {
    let group =
        |range| json!({ "ingress": [{ "protocol": "tcp", "from_port": 22, "to_port": 22, "cidr_blocks": [range] }] });
    let in_use = create("aws_security_group.jump", group("0.0.0.0/0"));
    let mut old = delete("aws_security_group.jump", group("172.16.0.0/12"));
    old["deposed"] = "5e1f00d2".into();
    let about = |rows: &[Value], key: Option<&str>| {
        let findings = judge_by(&plan(rows), json!({})).1.into_iter();
        let own = findings.filter(|one| one.subjects.iter().any(|subject| subject.deposed.as_deref() == key));
        Vec::from_iter(own.map(|one| (one.severity, one.reasons)))
    };

    for rows in [[old.clone(), in_use.clone()], [in_use, old]] {
        assert_eq!(about(&rows, None), [(Severity::Critical, vec!["access-widened".to_owned()])]);
        assert_eq!(about(&rows, Some("5e1f00d2")), [(Severity::High, vec!["protected-resource-deleted".to_owned()])]);
    }
}
