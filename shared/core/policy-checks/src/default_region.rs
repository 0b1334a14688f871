//! Finds creations that the default region would place away from a provider's other resources.
//!
//! AWS provider 6 keeps the region of each existing resource, so a wrong default shows in no plan until something is created.

use std::collections::BTreeSet;

use plangate_base::arn;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::address::{block_of_address, is_managed};
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::drift;
use plangate_plan::provider_target::{Setting, is_region};
use plangate_plan::value::Value;

/// Their resources are in the same place whatever the provider's region, unless they have a `region` attribute.
const GLOBAL_SERVICES: [&str; 4] = ["aws_iam_", "aws_cloudfront_", "aws_organizations_", "aws_route53_"];

pub(crate) fn check(document: &PlanDocument<'_>, findings: &mut Vec<Finding>) {
    let aws = &document.facts().aws;
    let Some(Setting::Known(default)) = &aws.default_region else { return };
    let rows = &document.planned().rows;
    let provider_of = |row: &Row<'_>| aws.of_blocks.get(&block_of_address(&row.address));
    let sets_no_region =
        |provider: &&String| aws.configured.get(*provider).is_none_or(|(_, region)| *region == Setting::Workspace);

    let created = rows.iter().filter(|row| row.actions.creates());
    let providers = created
        .filter_map(|row| provider_of(row).filter(|provider| sets_no_region(provider) && is_created_in(row, default)));

    for provider in BTreeSet::from_iter(providers) {
        // Provider 5 does not find its resources in the wrong region, and reports them as deleted.
        let drifted = drift::of(document);
        let existing = rows.iter().chain(drifted.iter().map(|one| one.row));
        let own = existing.filter(|row| row.kind.starts_with("aws_") && is_managed(&row.address));
        let own = own.filter(|row| provider_of(row).is_none_or(|key| key == provider));
        let regions = BTreeSet::from_iter(own.filter_map(|row| {
            // A deposed object does not show that the default region is still meant.
            region_of(&row.excerpt(has_region).before?).filter(|region| !row.is_deposed() || region != default)
        }));

        if !regions.is_empty() && !regions.contains(default) {
            let finding = Finding::at(FindingCode::ProviderChanged, format!("provider.{provider}"));
            findings.push(finding.with(Detail::DefaultRegion(default.clone())));
        }
    }
}

fn is_created_in(row: &Row<'_>, default: &str) -> bool {
    match row.excerpt(has_region).after.as_ref().and_then(region_of) {
        Some(region) => region == default,
        None => row.kind.contains("_resolver_") || !GLOBAL_SERVICES.iter().any(|prefix| row.kind.starts_with(prefix)),
    }
}

fn has_region(attribute: &str) -> bool {
    matches!(attribute, "region" | "arn")
}

fn region_of(attributes: &Value<'_>) -> Option<String> {
    let of_arn = attributes.get("arn").text().and_then(arn::region);
    attributes.get("region").text().into_iter().chain(of_arn).find(|text| is_region(text)).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// Whether creating a `kind` with `new` attributes is a finding, if the state has a queue with `old` ones.
    fn is_finding(provider: Value, old: (&str, Value), kind: &str, new: Value) -> bool {
        let block = |kind: &str, name: &str, provider: &str| json!({"address": format!("{kind}.{name}"), "mode": "managed", "type": kind, "name": name, "provider_config_key": provider});
        let aws = "registry.opentofu.org/hashicorp/aws";
        let plan = json!({
            "plangate_providers": {"region": "eu-central-1", "blocks": {}},
            "format_version": "1.2",
            "resource_changes": [
                {"address": "aws_sqs_queue.old", "type": "aws_sqs_queue", "change": {"actions": ["no-op"], "before": old.1, "after": old.1}},
                {"address": format!("{kind}.new"), "type": kind, "change": {"actions": ["create"], "before": null, "after": new}},
            ],
            "configuration": {
                "provider_config": {
                    "aws": {"name": "aws", "full_name": aws, "expressions": provider},
                    "aws.west": {"name": "aws", "full_name": aws, "expressions": {"region": {"constant_value": "us-west-2"}}},
                },
                "root_module": {"resources": [block("aws_sqs_queue", "old", old.0), block(kind, "new", "aws")]},
            },
        })
        .to_string();
        let mut findings = Vec::new();
        check(&PlanDocument::parse_untrusted(plan.as_bytes()).unwrap(), &mut findings);
        !findings.is_empty()
    }

    #[test]
    fn only_a_creation_that_the_default_places_elsewhere_is_a_finding() {
        let west = || json!({"region": "us-west-2"});
        let home = || json!({"region": "eu-central-1"});
        let arn = json!({"arn": "arn:aws:sqs:us-west-2:111122223333:old"});
        assert!(is_finding(json!({}), ("aws", west()), "aws_sns_topic", home()));
        assert!(is_finding(json!({}), ("aws", arn), "aws_sns_topic", json!({})));

        let explicit = json!({"region": {"constant_value": "eu-central-1"}});
        assert!(!is_finding(explicit, ("aws", west()), "aws_sns_topic", home()));
        assert!(!is_finding(json!({}), ("aws", home()), "aws_sns_topic", home()));
        assert!(!is_finding(json!({}), ("aws", west()), "aws_sns_topic", west()));
        assert!(!is_finding(json!({}), ("aws.west", west()), "aws_sns_topic", home()));
        assert!(!is_finding(json!({}), ("aws", west()), "aws_iam_role", json!({})));
    }
}
