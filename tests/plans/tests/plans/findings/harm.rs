//! Safeguards, services and monitoring.

use super::*;

fn harms(row: Value, mut policy: Value) -> Vec<String> {
    (policy["protect"], policy["access_widening"]) = (json!([]), json!("allow"));
    let Judgement { outcome, texts, .. } = judge_by(&plan([row]), policy, GuardContext::default());
    // An outage can be one in both directions, and outages.rs has its tests.
    if outcome.findings().iter().all(|finding| finding.reason.is_outage()) {
        return Vec::new();
    }
    texts.iter().map(|text| text.split(", in ").next().unwrap().to_owned()).collect()
}

#[test]
fn harm_is_named_unless_it_is_reversed_or_allowed() {
    let mut wrong = Vec::new();
    for line @ [kind, before, after, text] in table(include_str!("harm.txt")) {
        let change = row(kind, parsed(before), parsed(after));
        let found = harms(change.clone(), json!({})).concat();
        wrong.extend((found != text.trim_matches('-')).then(|| format!("{text}\n{found}")));
        assert_eq!(harms(change, json!({ "deny_harm": false })).concat(), "", "{line:?}");
        assert_eq!(harms(row(kind, parsed(after), parsed(before)), json!({})).concat(), "", "reversed {line:?}");
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn a_hidden_value_does_not_tell_its_direction() {
    let unseen = "An unknown or redacted value may remove a safeguard";
    for (days, expected) in [(7, unseen), (21, unseen), (14, "")] {
        let side = |days, size| json!({ "backup_retention_period": days, "allocated_storage": size });
        let mut change = row("db_instance", side(14, 1), side(days, 2));
        let withheld = harms(change.clone(), json!({ "withhold": [{ "types": ["*"], "paths": ["backup*"] }] }));
        for mask in ["before_sensitive", "after_sensitive"] {
            change["change"][mask] = json!({ "backup_retention_period": true });
        }
        for texts in [withheld, harms(change, json!({}))] {
            assert_eq!(texts.concat(), expected);
        }
    }
}
