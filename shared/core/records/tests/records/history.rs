//! Settings that earlier releases have recorded stay readable, and mean what they meant.

use plangate_policy::Policy;
use plangate_records::run::Run;
use plangate_records::settings::history::RecordedSpec;
use plangate_records::settings::loosening::{Controls, relaxed_controls};
use plangate_records::settings::workspace::WorkspaceSpec;
use serde_json::{Value, json};

fn examples(release: u8, name: &str) -> Vec<Value> {
    let root = env!("CARGO_MANIFEST_DIR");
    let path = format!("{root}/../../../tests/upgrade/fixtures/0.{release}/examples/{name}.v1.json");
    serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap()
}

fn fields(changes: &Value) -> Value {
    let mut spec = examples(1, "workspace").swap_remove(1);
    spec.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    spec
}

fn reviewed_plans(is_automatic: bool) -> Value {
    json!({ "automatic_approval": is_automatic, "reviewer": { "binding": "rules", "reviewed_plans": true } })
}

fn relaxed(before: Option<&Value>, after: &Value) -> Vec<String> {
    let read = |changes| serde_json::from_value::<RecordedSpec>(fields(changes)).unwrap();
    let (before, after, policy) = (before.map(read), read(after), Policy::default());
    let controls = |spec| Controls { spec, policy: &policy };
    relaxed_controls(before.as_ref().map(controls), controls(&after)).into_keys().collect()
}

#[test]
fn an_omitted_field_has_the_default_of_its_time() {
    for spec in (1..=8).flat_map(|release| examples(release, "workspace")) {
        let read: RecordedSpec = serde_json::from_value(spec.clone()).unwrap();
        let needs_reason = read.pull_requests.as_ref().is_some_and(|rules| rules.critical_needs_reason);
        assert_eq!(needs_reason, spec["pull_requests"]["critical_needs_reason"] == true);
        assert_eq!(json!(read.apply_minutes), spec["apply_minutes"]);
        assert_eq!(json!(read.default_region), spec["default_region"]);
    }
}

#[test]
fn a_run_keeps_a_retired_setting_when_it_is_written_again() {
    let mut stored = examples(8, "run").into_iter().find(|run| run.get("pinned").is_some()).unwrap();
    stored["pinned"]["spec"] = fields(&reviewed_plans(true));

    let run: Run = serde_json::from_value(stored.clone()).unwrap();
    assert_eq!(json!(run)["pinned"]["spec"]["reviewer"], stored["pinned"]["spec"]["reviewer"]);
    assert!(serde_json::from_value::<WorkspaceSpec>(stored["pinned"]["spec"].take()).is_err());
}

#[test]
fn a_setting_that_never_existed_is_still_an_error() {
    for changes in [json!({ "reviewed_plans": true }), json!({ "reviewer": { "binding": "rules", "other": true } })] {
        assert!(serde_json::from_value::<RecordedSpec>(fields(&changes)).is_err(), "{changes}");
    }
}

#[test]
fn a_retired_setting_is_a_relaxed_control_for_as_long_as_it_was_in_effect() {
    let rules = json!({ "automatic_approval": true, "reviewer": { "binding": "rules" } });
    assert_eq!(relaxed(Some(&rules), &reviewed_plans(true)), ["reviewed-plans"]);
    assert!(relaxed(None, &reviewed_plans(true)).contains(&"reviewed-plans".to_owned()));
    assert!(relaxed(None, &reviewed_plans(false)).is_empty());
    assert!(relaxed(Some(&reviewed_plans(true)), &reviewed_plans(true)).is_empty());
    assert!(relaxed(Some(&reviewed_plans(true)), &rules).is_empty());
}

#[test]
fn a_default_that_depended_on_the_age_of_the_workspace_counts_against_a_change() {
    let with = |mut rules: Value| {
        rules["repository"] = "github.com/acme/shop".into();
        json!({ "pull_requests": rules })
    };
    let cases: [(Value, Value, &[&str]); 5] = [
        (json!({}), json!({ "merge_checks": [] }), &["pull_requests.merge_checks"]),
        (json!({ "reserve": true }), json!({}), &["pull_requests.reserve"]),
        (json!({ "merge_checks": ["scan"] }), json!({}), &["pull_requests.merge_checks"]),
        (json!({}), json!({}), &[]),
        // What the upgrade stores.
        (json!({}), json!({ "merge_checks": ["*"], "always_status": true, "critical_needs_reason": true }), &[]),
    ];
    for (before, after, expected) in cases {
        assert_eq!(relaxed(Some(&with(before.clone())), &with(after.clone())), expected, "{before} {after}");
    }
}
