//! Each published version of the rules must give the same digests as its release, because old runners compute them again.

use std::fs;

use plangate_base::types::RedactionRule;
use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::{RedactionPolicy, RedactionVersion};

#[test]
fn rules_1_give_the_bytes_of_release_0_1() {
    compare(RedactionVersion::V1, 1, include_str!("rules_1.txt"));
}

#[test]
fn rules_2_give_the_bytes_of_release_0_2() {
    compare(RedactionVersion::V2, 2, include_str!("rules_2.txt"));
}

#[test]
fn rules_3_give_the_bytes_of_release_0_3() {
    compare(RedactionVersion::V3, 2, include_str!("rules_3.txt"));
}

#[test]
fn rules_4_give_the_bytes_of_release_0_4() {
    compare(RedactionVersion::V4, 2, include_str!("rules_4.txt"));
}

#[test]
fn rules_5_give_the_bytes_of_release_0_5() {
    compare(RedactionVersion::V5, 2, include_str!("rules_5.txt"));
}

#[test]
fn rules_6_give_the_bytes_of_release_0_6() {
    compare(RedactionVersion::V6, 2, include_str!("rules_6.txt"));
}

#[test]
fn rules_7_give_the_bytes_of_release_0_7() {
    compare(RedactionVersion::V7, 2, include_str!("rules_7.txt"));
}

/// Each line of `digests` has the name of a case of `vectors/`, and the digest that the release computed.
fn compare(rules: RedactionVersion, format: u32, digests: &str) {
    let cases = plangate_test_inputs::files::cases();
    for line in digests.lines() {
        let (name, digest) = line.split_once(' ').unwrap();
        let folder = cases.iter().find(|path| path.ends_with(name)).unwrap();
        let read = |file: &str| fs::read(folder.join(file)).unwrap();
        let case: serde_json::Value = serde_json::from_slice(&read("case.json")).unwrap();
        let withheld: Vec<RedactionRule> =
            case.get("withhold").map_or_else(Vec::new, |rules| serde_json::from_value(rules.clone()).unwrap());
        let bytes = read("document.json");
        let document = PlanDocument::parse_untrusted(&bytes).unwrap();
        let projection =
            RedactedPlan::with_rules(rules, format, &document, &RedactionPolicy::from_rules(&withheld).unwrap());
        assert_eq!(projection.digest().to_string(), digest, "{name}");
    }
}
