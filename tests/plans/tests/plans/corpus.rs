//! Runs the core on real plan documents.

use std::fs;

use plangate_base::types::PlanExit;
use plangate_overview::{Overview, TextStyle};
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, PolicyChecks};
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;
use plangate_test_inputs::files::real_plans;

/// Collects every string that a mask hides. This reader shares no code with the tested one.
fn masked(value: &serde_json::Value, mask: &serde_json::Value, found: &mut Vec<String>) {
    use serde_json::Value::{Array, Bool, Object, String};
    match (value, mask) {
        (String(text), Bool(true)) => found.push(text.clone()),
        (Array(items), Bool(true)) => items.iter().for_each(|item| masked(item, mask, found)),
        (Object(fields), Bool(true)) => fields.values().for_each(|field| masked(field, mask, found)),
        (Array(items), Array(masks)) => items.iter().zip(masks).for_each(|(item, mask)| masked(item, mask, found)),
        (Object(fields), Object(masks)) => masks.iter().for_each(|(key, mask)| {
            if let Some(field) = fields.get(key) {
                masked(field, mask, found);
            }
        }),
        _ => {}
    }
}

fn secrets(bytes: &[u8]) -> Vec<String> {
    let document: serde_json::Value = serde_json::from_slice(bytes).unwrap();
    let mut found = Vec::new();
    let rows = document["resource_changes"].as_array().into_iter().flatten().map(|row| &row["change"]);
    let outputs = document["output_changes"].as_object().into_iter().flat_map(serde_json::Map::values);
    for change in rows.chain(outputs) {
        masked(&change["before"], &change["before_sensitive"], &mut found);
        masked(&change["after"], &change["after_sensitive"], &mut found);
    }
    // ARNs stay readable in other attributes: docs/reference/redaction.md.
    found.retain(|text| text.chars().count() >= 8 && !text.starts_with("arn:aws:"));
    found
}

#[test]
fn real_plans_are_projected_without_masked_strings() {
    let paths = real_plans();
    let (mut projected, mut searched) = (0, 0);
    for path in &paths {
        let name = path.display();
        let bytes = fs::read(path).unwrap();
        let document = match PlanDocument::parse_untrusted(&bytes) {
            Ok(document) => document,
            Err(error) => {
                println!("{name}: {error}");
                assert!(matches!(error.reason(), "plan-unparseable" | "plan-format-unsupported"));
                continue;
            }
        };
        let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
        let shown = String::from_utf8(projection.bytes().to_vec()).unwrap();
        for secret in secrets(&bytes) {
            searched += 1;
            let quoted = serde_json::to_string(&secret).unwrap();
            assert!(!shown.contains(quoted.trim_matches('"')), "{name}: something masked is shown");
        }
        let view = RedactedPlanView::parse(projection.bytes()).unwrap();
        assert!(Overview::of(&view).text(&TextStyle::default()).ends_with(".\n"), "{name}");
        let agreeing = [PlanExit::NoChanges, PlanExit::Changes].map(|exit| document.outcome(exit).is_ok());
        assert_eq!(agreeing.contains(&true), !document.errored(), "{name}: exactly one exit code agrees");
        let context = GuardContext::default();
        let outcome = PolicyChecks::evaluate(Ok(&document), Some(&projection), &Policy::default(), &context);
        println!("{name}: {} bytes, {} findings", projection.bytes().len(), outcome.findings().len());
        projected += 1;
    }
    println!("{projected} of {} documents projected", paths.len());
    assert!(projected >= 3 && searched > 0);
}
