//! Differences between the state and a new reading.

use plangate_plan::drift::StoredAttributes;
use plangate_plan::state::State;

use super::*;

#[test]
fn only_what_nothing_explains_is_drift_and_it_is_shown() {
    for line @ [kind, state, explained, by_hand, sibling_kind, values] in table(include_str!("drift.txt")) {
        let is_drift = |id: &str, reading, sibling: &Value| {
            let [mut before, mut after] = [parsed(state), parsed(reading)];
            (before["id"], after["id"], after["noise"]) = (id.into(), id.into(), json!([]));
            let mut plan = plan([sibling.clone()]);
            plan["resource_drift"] = json!([row(kind, before, after)]);
            let judged = judge(&plan);
            let is_finding = judged.findings.contains(&format!("drift-present aws_{kind}.x"));
            let shown = judged.projection["drift"][0]["attributes"].as_object();
            assert_eq!(
                shown.map(|all| !all.is_empty() && !all.contains_key("noise")),
                is_finding.then_some(true),
                "{line:?}"
            );
            is_finding
        };
        let mut sibling = row(sibling_kind, parsed(values), parsed(values));
        assert!(!is_drift("p", explained, &sibling) && is_drift("p", by_hand, &sibling), "{line:?}");
        if sibling_kind != "-" {
            assert!(is_drift("another", explained, &sibling), "{line:?}");
            assert!(
                is_drift("p", explained, &row(sibling_kind, Value::Null, parsed(values))),
                "only planned: {line:?}"
            );
            sibling["change"]["importing"] = json!({ "id": "1" });
            assert!(is_drift("p", explained, &sibling), "imported: {line:?}");
        }
    }
}

/// Whether a log group is drift whose values `upgraded` are read as `reading`, and planned as `planned`. A run has the `stored` values.
fn is_drift_after_upgrade(stored: Option<&Value>, upgraded: &Value, reading: &Value, planned: &Value) -> bool {
    let kind = "cloudwatch_log_group";
    let mut plan = plan([row(kind, reading.clone(), planned.clone())]);
    plan["resource_drift"] = json!([row(kind, upgraded.clone(), reading.clone())]);
    let block =
        json!({ "address": "aws_cloudwatch_log_group.x", "mode": "managed", "type": "aws_cloudwatch_log_group" });
    plan["configuration"] = json!({ "root_module": { "resources": [block] } });
    if let Some(stored) = stored {
        let resource =
            json!({ "mode": "managed", "type": "aws_cloudwatch_log_group", "instances": [{ "attributes": stored }] });
        let stored =
            StoredAttributes::from_state(&State::parse(json!({ "resources": [resource] }).to_string().as_bytes()));
        let text = plan.to_string();
        plan["plangate_new_attributes"] =
            json!(stored.new_in(&PlanDocument::parse_untrusted(text.as_bytes()).unwrap()));
        plan["plangate_setup"] = json!({});
    }
    let judged = judge(&plan);
    let is_finding = judged.findings.contains(&"drift-present aws_cloudwatch_log_group.x".to_owned());
    assert_eq!(judged.projection.get("drift").is_some(), is_finding);
    is_finding
}

#[test]
fn an_attribute_that_the_stored_state_lacks_is_no_drift() {
    let stored = json!({ "days": 7, "key": null, "tags": {}, "rule": [{ "mode": "a" }] });
    let upgraded =
        json!({ "days": 7, "key": null, "tags": {}, "rule": [{ "mode": "a", "kinds": null }], "scope": null });
    let reading =
        json!({ "days": 7, "key": null, "tags": {}, "rule": [{ "mode": "a", "kinds": ["b"] }], "scope": "global" });
    assert!(!is_drift_after_upgrade(Some(&stored), &upgraded, &reading, &reading));
    assert!(is_drift_after_upgrade(Some(&upgraded), &upgraded, &reading, &reading), "the provider had them");
    let by_hand = [
        ("days", json!(1)),
        ("key", json!("other")),
        ("tags", json!({ "a": "b" })),
        ("rule", json!([{ "mode": "b", "kinds": ["b"] }])),
        ("rule", json!([{ "mode": "a" }, { "kinds": ["b"] }])),
    ];
    for (name, value) in by_hand {
        let mut reading = reading.clone();
        reading[name] = value;
        assert!(is_drift_after_upgrade(Some(&stored), &upgraded, &reading, &reading), "{reading}");
    }
}

#[test]
fn in_a_bare_plan_only_a_default_that_the_plan_keeps_is_taken_for_a_new_attribute() {
    let with = |value: Value| json!({ "name": "a", "setting": value });
    for value in [json!(false), json!("global")] {
        assert!(!is_drift_after_upgrade(None, &with(Value::Null), &with(value.clone()), &with(value.clone())));
        assert!(is_drift_after_upgrade(None, &with(Value::Null), &with(value.clone()), &with(Value::Null)), "undone");
        assert!(is_drift_after_upgrade(None, &with(json!("local")), &with(value.clone()), &with(value)), "changed");
    }
    for value in [json!(true), json!(30), json!("arn:aws:kms:::key/a")] {
        assert!(is_drift_after_upgrade(None, &with(Value::Null), &with(value.clone()), &with(value)));
    }
}
