//! Drift that stays reads like a planned change, and keeps its reason code.

use super::*;

fn rules(ports: &[u16]) -> Value {
    let rule = |port| json!({ "protocol": "tcp", "from_port": port, "to_port": port, "cidr_blocks": [if port == 3389 { "0.0.0.0/0" } else { "10.0.0.0/8" }] });
    json!({ "id": "sg-1", "ingress": Vec::from_iter(ports.iter().copied().map(rule)) })
}

/// `sides` are the state, what was found, and what the apply makes of it.
fn drifted(address: &str, [former, current, next]: [Value; 3]) -> Value {
    let planned = if current == next { keep(address, next) } else { update(address, current.clone(), next) };
    let mut plan = plan(&[planned]);
    plan["resource_drift"] = json!([update(address, former, current)]);
    plan
}

#[test]
fn only_the_part_of_drift_that_stays_decides_its_severity() {
    let group = |sides: [&[u16]; 3]| drifted("aws_security_group.a", sides.map(rules));
    let backups =
        |days: [u8; 3]| drifted("aws_db_instance.a", days.map(|days| json!({ "backup_retention_period": days })));
    let source = ["10.0.0.0/8", "0.0.0.0/0", "0.0.0.0/0"]
        .map(|cidr| json!({ "ip_protocol": "tcp", "from_port": 22, "to_port": 22, "cidr_ipv4": cidr }));

    let mut wording = String::new();
    for (plan, expected) in [
        (group([&[80], &[80, 3389], &[80, 3389]]), CRITICAL),
        (group([&[80], &[80, 3389], &[80]]), MEDIUM),
        (group([&[80], &[80, 81, 3389], &[80, 3389]]), CRITICAL),
        (group([&[80], &[80, 81, 3389], &[80, 81]]), MEDIUM),
        (group([&[80, 81], &[80], &[80]]), HIGH),
        (drifted("aws_vpc_security_group_ingress_rule.a", source), HIGH),
        (backups([7, 0, 0]), HIGH),
        (backups([7, 0, 7]), MEDIUM),
        (backups([7, 14, 14]), MEDIUM),
    ] {
        let (outcome, findings) = judge_by(&plan, json!({}));
        let found = findings.iter().find(|one| one.reasons.contains(&"drift-present".to_owned())).unwrap();
        assert_eq!(Some(found.severity), expected, "{plan} {outcome:?}");
        wording += &format!("{}\n", found.to_line());
    }
    insta::assert_snapshot!(wording);
}

#[test]
fn forbid_and_approvals_see_only_drift() {
    let plan = drifted("aws_security_group.a", [&[][..], &[3389], &[3389]].map(rules));
    let entries = json!({
        "forbid": [{ "name": "n", "message": "No.", "reasons": ["access-widened"], "grades": ["public"] }],
        "approvals": [{ "grades": ["public"], "people": 2 }],
    });

    let (outcome, findings) = judge_by(&plan, entries);
    assert_eq!(
        (findings[0].severity, findings[0].codes().as_str()),
        (Severity::Critical, "drift-present (policy: deny_drift)")
    );
    assert!(outcome.forbid().is_empty() && outcome.approvals().is_empty());
    assert!(judge_by(&plan, json!({ "deny_drift": false })).0.is_eligible());
}
