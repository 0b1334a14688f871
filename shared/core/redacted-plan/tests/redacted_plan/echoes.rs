//! Measures the rule for copies of masked strings in both directions: how many planted secrets are readable, and how many
//! attributes are hidden although no mask covers them.
//!
//! The secrets and words are drawn from a fixed seed. `PLANGATE_DEEP` draws more documents.

use std::fs;

use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;
use plangate_test_inputs::files::real_plans;
use serde_json::{Value, json};

use crate::planted::{Dice, copies, ordinary_row, secret, secret_row};

/// What the projections of some documents show and hide.
#[derive(Default)]
struct Rates {
    /// The planted copies of secrets, and the readable ones among them.
    secrets: (usize, usize),
    /// The attributes without a mask, and the hidden ones among them.
    attributes: (usize, usize),
    /// What went wrong, for the message.
    examples: Vec<String>,
}

impl Rates {
    /// Projects a document. The names of its planted resources begin with `secret`.
    fn add(&mut self, document: &Value) {
        let bytes = serde_json::to_vec(document).unwrap();
        let Ok(parsed) = PlanDocument::parse_untrusted(&bytes) else { return };
        let projection: Value =
            serde_json::from_slice(RedactedPlan::from_plan(&parsed, &RedactionPolicy::default()).bytes()).unwrap();
        let rows = document["resource_changes"].as_array().unwrap();
        for resource in projection["resources"].as_array().unwrap() {
            let change = &rows.iter().find(|row| row["address"] == resource["address"]).unwrap()["change"];
            let is_planted = resource["address"].as_str().unwrap().starts_with("planted.secret");
            for (path, sides) in resource["attributes"].as_object().unwrap() {
                let name = plangate_plan::path::top(path);
                let is_masked = ["before_sensitive", "after_sensitive"].iter().any(|mask| match &change[mask] {
                    Value::Object(masks) => masks.get(name).is_some_and(marks),
                    mask => marks(mask),
                });
                // The test of pieces checks outlines.
                if is_masked || path.ends_with(" (outline)") {
                    continue;
                }
                let is_hidden = sides.as_object().unwrap().values().any(|side| side.get("sensitive").is_some());
                let (counts, is_wrong) = match is_planted {
                    true => (&mut self.secrets, !is_hidden),
                    false => (&mut self.attributes, is_hidden),
                };
                counts.0 += 1;
                counts.1 += usize::from(is_wrong);
                if is_wrong {
                    let value = [&change["after"][name], &change["before"][name]].map(ToString::to_string).join(" ");
                    self.examples.push(format!("{} {path}: {value:.200}", resource["address"]));
                }
            }
        }
    }

    fn print(&self, documents: &str) {
        let (secrets, readable) = self.secrets;
        let (attributes, hidden) = self.attributes;
        println!(
            "{documents}: {readable} of {secrets} planted secrets readable, {hidden} of {attributes} other attributes hidden"
        );
    }
}

fn marks(mask: &Value) -> bool {
    match mask {
        Value::Bool(mark) => *mark,
        Value::Array(items) => items.iter().any(marks),
        Value::Object(fields) => fields.values().any(marks),
        _ => false,
    }
}

#[test]
fn no_planted_secret_is_readable_and_no_exception_hides_an_attribute() {
    let count = plangate_test_inputs::search::size(200, 5_000);
    let mut rates = Rates::default();
    let mut dice = Dice::with_seed(0x0065_6368_6f65_7321);
    for _ in 0..count {
        let rows =
            [secret_row(&mut dice, 0), secret_row(&mut dice, 1), ordinary_row(&mut dice), ordinary_row(&mut dice)];
        rates.add(&json!({"format_version": "1.2", "resource_changes": rows}));
    }
    rates.print("generated documents");
    rates.examples.truncate(20);
    assert_eq!((rates.secrets.1, rates.attributes.1), (0, 0), "{:#?}", rates.examples);
}

#[test]
fn no_piece_of_a_planted_copy_is_left_in_the_readable_rest_of_a_text() {
    // The lines of the copies that have nothing of the secret.
    let around = [
        "replicas: 3",
        "size: 4",
        "(sensitive value)",
        "",
        "files:",
        "- path: /etc/key",
        "content: |",
        "next: 1",
        "--verbose",
        "</b>",
    ];
    let mut dice = Dice::with_seed(3);
    for _ in 0..200 {
        let secret = secret(&mut dice);
        for (encoding, copy) in copies(&secret) {
            let after = json!({"marked": secret, "yaml": format!("replicas: 3\n{copy}\nsize: 4\n"), "json": json!([3, copy]).to_string()});
            let document =
                json!({"format_version": "1.2", "resource_changes": [{"address": "a.b", "type": "a", "change": {
                "actions": ["create"], "after": after, "after_sensitive": {"marked": true}}}]})
                .to_string();
            let projection = RedactedPlan::from_plan(
                &PlanDocument::parse_untrusted(document.as_bytes()).unwrap(),
                &RedactionPolicy::default(),
            );
            let projection: Value = serde_json::from_slice(projection.bytes()).unwrap();
            let outline = |key: &str| {
                projection["resources"][0]["attributes"][key]["after"]["known"].as_str().unwrap_or_default()
            };
            assert_eq!(outline("json (outline)"), r#"[3,"(sensitive value)"]"#, "{encoding} of {secret}");
            let yaml = outline("yaml (outline)");
            assert!(
                yaml.starts_with("replicas: 3") && yaml.ends_with("size: 4\n"),
                "{encoding} of {secret}: {projection}"
            );
            assert!(yaml.lines().all(|line| around.contains(&line.trim())), "{encoding} of {secret}: {yaml}");
        }
    }
}

#[test]
fn no_secret_that_is_planted_into_a_real_plan_is_readable() {
    let paths = real_plans();
    let mut rates = Rates::default();
    let mut dice = Dice::with_seed(1);
    for path in paths {
        let Ok(mut document) = serde_json::from_slice::<Value>(&fs::read(path).unwrap()) else { continue };
        if let Some(rows) = document["resource_changes"].as_array_mut() {
            rows.push(secret_row(&mut dice, 0));
            rates.add(&document);
        }
    }
    rates.print("real documents");
    rates.examples.iter().for_each(|example| println!("  {example}"));
    assert!(rates.secrets.0 > 0 && rates.attributes.0 > 500, "the plans were not read");
    assert_eq!(rates.secrets.1, 0);
}

#[test]
fn what_a_provider_computes_beside_a_secret_is_hidden_in_any_alphabet() {
    for result in [
        "BQ\\!nATA`C;e9TX1+>@Q<",
        "Xmw+4WGyNFZ)0U+Eh#w=\"x",
        "nb2w45dfoizc2u3fmnzgk5bnhe4xq3dm",
        "k3j9x0w8q1z7m2v5b8n4c6l0p9r1t3y7u5e",
    ] {
        let change = json!({
            "actions": ["create"], "before": null, "after_sensitive": { "input": true },
            "after": { "input": "hunter2-Secret-99", "result": result, "name": "a-long-readable-name" },
        });
        let row = json!({ "address": "a_b.c", "mode": "managed", "type": "a_b", "change": change });
        let bytes = serde_json::to_vec(&json!({ "format_version": "1.2", "resource_changes": [row] })).unwrap();
        let projection =
            RedactedPlan::from_plan(&PlanDocument::parse_untrusted(&bytes).unwrap(), &RedactionPolicy::default());
        let shown = String::from_utf8_lossy(projection.bytes()).into_owned();
        assert!(shown.contains("a-long-readable-name") && !shown.contains(&result[4..12]), "{shown}");
    }
}
