//! Properties of every plan document, tested with generated documents. The seed is fixed, so every run tests the same
//! cases.

use plangate_base::types::PlanExit;
use plangate_findings::FindingCode;
use plangate_overview::{Overview, TextStyle};
use plangate_plan::document::PlanDocument;
use plangate_policy::{CustomRules, Policy};
use plangate_policy_checks::{GuardContext, PolicyChecks, RuleEngine, RuleResult};
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Map, Value, json};

use crate::oracle::{Change, covers, hidden_strings, parse_path, resolve, scalar_paths};

/// Ordinary and unusual keys. The last one is also a text of [`strings`].
const KEYS: [&str; 8] = ["a", "b", "name", "a.b", "", "ключ", "q\"\n", "token-03-\"é\n<x>"];

/// An engine without denials. It returns no result if its input is invalid or contains a hidden string.
struct RejectsHiddenStrings(Vec<String>);

impl RuleEngine for RejectsHiddenStrings {
    fn evaluate(&self, _rules: &CustomRules, input: &[u8]) -> Option<RuleResult> {
        let input: Value = serde_json::from_slice(input).ok()?;
        input["resource_changes"].as_array()?;
        let shown = input.to_string();
        let quoted = |text: &String| serde_json::to_string(text).unwrap_or_default().trim_matches('"').to_owned();
        let hidden = self.0.iter().filter(|text| text.chars().count() >= 8).all(|text| !shown.contains(&quoted(text)));
        hidden.then(RuleResult::default)
    }
}

fn config() -> ProptestConfig {
    ProptestConfig {
        cases: plangate_test_inputs::search::size(150, 500),
        rng_seed: RngSeed::Fixed(0x706c_616e),
        failure_persistence: None,
        ..ProptestConfig::default()
    }
}

/// Texts that occur several times, so that there are echoes. They are long enough to be found inside other texts.
fn strings() -> impl Strategy<Value = String> {
    (0..12_u8, any::<bool>()).prop_map(|(n, inside)| {
        let text = format!("token-{n:02}-\"é\n<x>");
        if inside { format!("before {text} after") } else { text }
    })
}

fn values() -> impl Strategy<Value = Value> {
    let leaf = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::from),
        (0..1000_i64).prop_map(Value::from),
        strings().prop_map(Value::from),
    ];
    leaf.prop_recursive(4, 24, 4, |inner| {
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..4).prop_map(Value::from),
            prop::collection::btree_map(prop::sample::select(&KEYS[..]), inner, 0..4)
                .prop_map(|fields| fields.into_iter().map(|(key, value)| (key.to_owned(), value)).collect()),
        ]
    })
}

fn objects() -> impl Strategy<Value = Value> {
    prop::collection::btree_map(prop::sample::select(&KEYS[..]), values(), 0..5)
        .prop_map(|fields| fields.into_iter().map(|(key, value)| (key.to_owned(), value)).collect())
}

/// Masks of any shape. They need not fit the value.
fn masks() -> impl Strategy<Value = Value> {
    let leaf = prop_oneof![4 => Just(json!(false)), 2 => Just(json!(true)), 1 => Just(Value::Null)];
    leaf.prop_recursive(4, 16, 4, |inner| {
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..4).prop_map(Value::from),
            prop::collection::btree_map(prop::sample::select(&KEYS[..]), inner, 0..4)
                .prop_map(|fields| fields.into_iter().map(|(key, value)| (key.to_owned(), value)).collect()),
        ]
    })
}

/// Masks that usually have the shape of the value, as engines write them.
fn masks_for(value: &Value) -> BoxedStrategy<Value> {
    let mirrored = match value {
        Value::Array(items) => items.iter().map(masks_for).collect::<Vec<_>>().prop_map(Value::from).boxed(),
        Value::Object(fields) => {
            let (keys, masks): (Vec<_>, Vec<_>) =
                fields.iter().map(|(key, value)| (key.clone(), masks_for(value))).unzip();
            masks.prop_map(move |masks| keys.iter().cloned().zip(masks).collect()).boxed()
        }
        _ => any::<bool>().prop_map(Value::from).boxed(),
    };
    prop_oneof![6 => mirrored, 2 => Just(json!(false)), 1 => Just(json!(true)), 1 => masks()].boxed()
}

fn changes() -> impl Strategy<Value = Value> {
    // The value of a resource is an object, but the reader accepts other values too.
    let side = || prop::option::weighted(0.8, prop_oneof![9 => objects(), 1 => values()]);
    let sides = (side(), side());
    let actions = prop::sample::select(&["update", "create", "delete", "no-op", "dance"][..]);
    (sides, actions).prop_flat_map(|((before, after), actions)| {
        let before = before.unwrap_or(Value::Null);
        let after = after.unwrap_or(Value::Null);
        // An unknown mask often has keys that the value does not have.
        let unknown = prop_oneof![2 => masks_for(&after), 1 => masks()];
        (masks_for(&before), masks_for(&after), unknown).prop_map(move |(bs, as_, unknown)| {
            json!({"actions": [actions], "before": before, "after": after, "before_sensitive": bs, "after_sensitive": as_, "after_unknown": unknown})
        })
    })
}

fn documents() -> impl Strategy<Value = Value> {
    let outputs = prop::collection::vec((values(), masks(), masks()), 0..3);
    (prop::collection::vec(changes(), 0..4), outputs).prop_map(|(changes, outputs)| {
        let rows = changes.into_iter().enumerate().map(|(n, change)| json!({"address": format!("t.n{n}"), "type": "t", "change": change}));
        let outputs: Map<String, Value> = outputs
            .into_iter()
            .enumerate()
            .map(|(n, (after, sensitive, unknown))| {
                (format!("o{n}"), json!({"actions": ["update"], "after": after, "after_sensitive": sensitive, "after_unknown": unknown}))
            })
            .collect();
        json!({"format_version": "1.2", "resource_changes": rows.collect::<Vec<_>>(), "output_changes": outputs})
    })
}

fn project(document: &Value) -> Vec<u8> {
    let bytes = serde_json::to_vec(document).unwrap();
    let document = PlanDocument::parse_untrusted(&bytes).unwrap();
    RedactedPlan::from_plan(&document, &RedactionPolicy::default()).into_bytes()
}

/// The same document with changes in every field that is not on the allow-list.
fn changed_elsewhere(document: &Value, noise: &Value) -> Value {
    let mut document = document.clone();
    for section in ["variables", "planned_values", "prior_state", "configuration", "checks", "timestamp", "unheard_of"]
    {
        document[section] = noise.clone();
    }
    for row in document["resource_changes"].as_array_mut().unwrap() {
        for field in ["provider_name", "index", "unheard_of"] {
            row[field] = noise.clone();
        }
        for field in ["generated_config", "before_identity", "unheard_of"] {
            row["change"][field] = noise.clone();
        }
    }
    for output in document["output_changes"].as_object_mut().unwrap().values_mut() {
        output["unheard_of"] = noise.clone();
    }
    document
}

/// The JSON pointers of all values in a document, including the document itself.
fn pointers(value: &Value, at: &str, found: &mut Vec<String>) {
    found.push(at.to_owned());
    match value {
        Value::Object(fields) => fields.iter().for_each(|(key, field)| pointers(field, &format!("{at}/{key}"), found)),
        Value::Array(items) => {
            items.iter().enumerate().for_each(|(position, item)| pointers(item, &format!("{at}/{position}"), found));
        }
        _ => {}
    }
}

/// The text of the document, with the keys of every object in reverse order.
fn reversed(value: &Value, out: &mut String) {
    match value {
        Value::Object(fields) => {
            let mut keys: Vec<&String> = fields.keys().collect();
            keys.sort_unstable();
            out.push('{');
            for (position, key) in keys.iter().rev().enumerate() {
                out.push_str(if position > 0 { ", " } else { " " });
                out.push_str(&serde_json::to_string(key).unwrap());
                out.push_str(" : ");
                reversed(&fields[*key], out);
            }
            out.push('}');
        }
        Value::Array(items) => {
            out.push('[');
            for (position, item) in items.iter().enumerate() {
                out.push_str(if position > 0 { ",\n" } else { "" });
                reversed(item, out);
            }
            out.push(']');
        }
        scalar => out.push_str(&scalar.to_string()),
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn fields_outside_the_allow_list_change_no_byte(document in documents(), noise in values()) {
        prop_assert_eq!(project(&document), project(&changed_elsewhere(&document, &noise)));
    }

    #[test]
    fn the_order_and_the_spacing_of_the_source_change_no_byte(document in documents()) {
        let mut text = String::new();
        reversed(&document, &mut text);
        let other = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
        prop_assert_eq!(project(&document), RedactedPlan::from_plan(&other, &RedactionPolicy::default()).into_bytes());
    }

    #[test]
    fn a_side_that_repeats_the_other_counts_like_one_that_is_written_anew(mut document in documents(), same_masks: bool) {
        for row in document["resource_changes"].as_array_mut().unwrap() {
            row["change"]["after"] = row["change"]["before"].clone();
            if same_masks {
                row["change"]["after_sensitive"] = row["change"]["before_sensitive"].clone();
            }
        }
        // It shows which strings count as secrets.
        let copies: Vec<_> = (0..12).map(|n| json!({"after": format!("token-{n:02}-\"é\n<x>"), "actions": ["create"]})).collect();
        document["output_changes"] = copies.into_iter().enumerate().map(|(n, copy)| (n.to_string(), copy)).collect();
        let text = document.to_string().replace("\"after\":{", "\"after\":{ ").replace("\"after\":[", "\"after\":[ ");
        let other = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
        prop_assert_eq!(project(&document), RedactedPlan::from_plan(&other, &RedactionPolicy::default()).into_bytes());
    }

    #[test]
    fn a_masked_string_is_never_shown(document in documents()) {
        let shown = String::from_utf8(project(&document)).unwrap();
        for secret in hidden_strings(&document) {
            let quoted = serde_json::to_string(&secret).unwrap();
            prop_assert!(!shown.contains(quoted.trim_matches('"')), "{} is shown in {}", quoted, shown);
        }
    }

    #[test]
    fn every_value_has_one_entry_that_equals_the_document(document in documents()) {
        let projected: Value = serde_json::from_slice(&project(&document)).unwrap();
        let rows = document["resource_changes"].as_array().unwrap();
        for resource in projected["resources"].as_array().unwrap() {
            let row = rows.iter().find(|row| row["address"] == resource["address"]).unwrap();
            let change = Change::of(row);
            for (side, whole) in [("before", change.before), ("after", change.after)] {
                let entries: Vec<_> = resource["attributes"].as_object().unwrap().iter()
                    .filter(|(path, _)| !path.ends_with(" (outline)") && !path.ends_with(" (made from)"))
                    .filter_map(|(path, sides)| Some((parse_path(path), sides.get(side)?)))
                    .collect();
                for (path, shown) in &entries {
                    prop_assert_eq!(shown.as_object().unwrap().len(), 1);
                    if let Some(known) = shown.get("known") {
                        prop_assert_eq!(Some(known), resolve(whole, path));
                    }
                }
                for leaf in scalar_paths(whole) {
                    let count = entries.iter().filter(|(path, _)| covers(path, &leaf)).count();
                    prop_assert_eq!(count, 1, "{:?} {:?}", side, leaf);
                }
            }
        }
    }

    #[test]
    fn addresses_and_findings_contain_no_masked_string(document in documents(), keys in prop::collection::vec(strings(), 4)) {
        let mut document = document;
        for (row, key) in document["resource_changes"].as_array_mut().unwrap().iter_mut().zip(&keys) {
            row["address"] = json!(format!("module.m[{}].t.n[0]", serde_json::to_string(key).unwrap()));
        }
        document["resource_drift"] = document["resource_changes"].clone();
        let bytes = serde_json::to_vec(&document).unwrap();
        let parsed = PlanDocument::parse_untrusted(&bytes).unwrap();
        let projection = RedactedPlan::from_plan(&parsed, &RedactionPolicy::default());
        let outcome = PolicyChecks::evaluate(Ok(&parsed), Some(&projection), &Policy::default(), &GuardContext::default());
        let findings = outcome.findings().iter().map(ToString::to_string).collect::<String>();
        let shown = String::from_utf8(projection.bytes().to_vec()).unwrap();
        for secret in hidden_strings(&document) {
            // The finding contains the address as it is. The projection contains it as a JSON string, so it is escaped
            // twice.
            let quoted = serde_json::to_string(&secret).unwrap();
            let twice = serde_json::to_string(quoted.trim_matches('"')).unwrap();
            prop_assert!(!findings.contains(quoted.trim_matches('"')), "{} in {}", quoted, findings);
            prop_assert!(!shown.contains(twice.trim_matches('"')), "{} in {}", twice, shown);
        }
    }

    #[test]
    fn a_path_hidden_on_one_side_is_hidden_on_both(document in documents()) {
        let projected: Value = serde_json::from_slice(&project(&document)).unwrap();
        for resource in projected["resources"].as_array().unwrap() {
            for (path, sides) in resource["attributes"].as_object().unwrap() {
                let hidden: Vec<bool> = sides.as_object().unwrap().values().map(|side| side.get("sensitive").is_some()).collect();
                prop_assert!(hidden.windows(2).all(|pair| pair[0] == pair[1]), "{}", path);
            }
        }
    }

    #[test]
    fn redactions_hide_values_and_reveal_none(document in documents()) {
        let withheld = plangate_base::types::RedactionRule { types: vec!["t".to_owned()], paths: vec!["name*".to_owned()] };
        let bytes = serde_json::to_vec(&document).unwrap();
        let parsed = PlanDocument::parse_untrusted(&bytes).unwrap();
        let projection = RedactedPlan::from_plan(&parsed, &RedactionPolicy::from_rules(&[withheld]).unwrap());
        let less = RedactedPlanView::parse(projection.bytes()).unwrap();
        let bytes = project(&document);
        let more = RedactedPlanView::parse(&bytes).unwrap();
        let known = |view: &RedactedPlanView<'_>| {
            let attributes = view.resources.iter().flat_map(|resource| &resource.attributes);
            let sides = attributes.flat_map(|attribute| [&attribute.before, &attribute.after]).flatten();
            sides.map(|shown| usize::from(matches!(shown, plangate_redacted_plan::Shown::Known(_)))).sum::<usize>()
        };
        let shown = less.resources.iter().flat_map(|resource| &resource.attributes).filter(|attribute| attribute.path.starts_with("name"));
        for attribute in shown {
            for side in [&attribute.before, &attribute.after].into_iter().flatten() {
                prop_assert_eq!(side, &plangate_redacted_plan::Shown::Sensitive);
            }
        }
        if known(&more) == 0 {
            prop_assert_eq!(known(&less), 0);
        }
    }

    #[test]
    fn no_document_causes_a_panic(document in documents(), noise in values()) {
        let bytes = serde_json::to_vec(&changed_elsewhere(&document, &noise)).unwrap();
        let parsed = PlanDocument::parse_untrusted(&bytes).unwrap();
        let projection = RedactedPlan::from_plan(&parsed, &RedactionPolicy::default());
        let view = RedactedPlanView::parse(projection.bytes()).unwrap();
        let rendered = Overview::of(&view).text(&TextStyle::default());
        prop_assert!(rendered.chars().all(|c| c == '\n' || !c.is_control()));
        let outcome = PolicyChecks::evaluate(Ok(&parsed), Some(&projection), &Policy::default(), &GuardContext::default());
        let findings = outcome.findings().iter().map(ToString::to_string).collect::<String>();
        prop_assert!(!findings.contains("token-"), "a finding carries no value: {}", findings);
        let _ = parsed.outcome(PlanExit::Changes);
    }

    #[test]
    fn arbitrary_json_anywhere_is_rejected_or_projected(document in documents(), noise in values(), place in any::<prop::sample::Index>()) {
        let mut document = document;
        let mut places = Vec::new();
        pointers(&document, "", &mut places);
        let place: &String = place.get(&places);
        *document.pointer_mut(place).unwrap() = noise;
        let bytes = serde_json::to_vec(&document).unwrap();
        match PlanDocument::parse_untrusted(&bytes) {
            Ok(parsed) => {
                let projection = RedactedPlan::from_plan(&parsed, &RedactionPolicy::default());
                let view = RedactedPlanView::parse(projection.bytes()).unwrap();
                prop_assert!(Overview::of(&view).text(&TextStyle::default()).ends_with(".\n"));
                let _ = PolicyChecks::evaluate(Ok(&parsed), Some(&projection), &Policy::default(), &GuardContext::default());
            }
            Err(error) => {
                let outcome = PolicyChecks::evaluate(Err(&error), None, &Policy::default(), &GuardContext::default());
                prop_assert_eq!(outcome.findings().len(), 1);
                prop_assert!(!error.to_string().contains("token-"), "{}", error);
            }
        }
    }

    #[test]
    fn custom_rules_get_a_valid_input_without_masked_strings(document in documents()) {
        let bytes = serde_json::to_vec(&document).unwrap();
        let parsed = PlanDocument::parse_untrusted(&bytes).unwrap();
        let projection = RedactedPlan::from_plan(&parsed, &RedactionPolicy::default());
        let own_rules = Some(CustomRules { modules: [("a.rego".to_owned(), "package main".to_owned())].into() });
        let policy = Policy { own_rules, ..Policy::default() };
        let context = GuardContext::default();
        let outcome = PolicyChecks::evaluate_with(&RejectsHiddenStrings(hidden_strings(&document)), Ok(&parsed), Some(&projection), &policy, &context);
        prop_assert!(!outcome.findings().iter().any(|finding| finding.reason == FindingCode::CustomRuleError));
    }

    #[test]
    fn no_bytes_cause_a_panic(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
        let _ = PlanDocument::parse_untrusted(&bytes);
        let _ = RedactedPlanView::parse(&bytes);
    }

    #[test]
    fn the_reader_agrees_with_serde_json(text in r#"[\[\]{}",:01.eE+\- tu\\n]{0,10}|[0-9.eE+\-]{1,6}|"[a-f\\u0/"]{0,9}""#) {
        let document = format!(r#"{{"format_version":"1.2","resource_changes":[],"skipped":{text}}}"#);
        let theirs = serde_json::from_str::<serde::de::IgnoredAny>(&document).is_ok();
        // Unlike `serde_json`, the reader rejects half a surrogate pair and a duplicate key at the top level.
        let stricter = text.contains("\\u") || text.contains("\":");
        let ours = PlanDocument::parse_untrusted(document.as_bytes()).is_ok();
        prop_assert!(ours == theirs || (stricter && !ours), "{}", document);
    }

    #[test]
    fn a_projected_value_equals_its_source(value in values()) {
        let mut text = String::new();
        reversed(&value, &mut text);
        let document = format!(
            r#"{{"format_version":"1.2","resource_changes":[{{"address":"t.a","type":"t","change":{{"actions":["create"],"after":{{"v":{text}}}}}}}]}}"#
        );
        let parsed = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
        let bytes = RedactedPlan::from_plan(&parsed, &RedactionPolicy::default()).into_bytes();
        let projected: Value = serde_json::from_slice(&bytes).unwrap();
        prop_assert_eq!(&projected["resources"][0]["attributes"]["v"]["after"]["known"], &value);
    }
}
