//! Differences between the state and a new reading.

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
