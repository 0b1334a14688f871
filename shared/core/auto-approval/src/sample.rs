//! Made-up plans, with which an administrator tests the reviewer of a workspace.

use plangate_plan::document::PlanDocument;
use plangate_policy::{DEFAULT_BUDGET, MaxChanges, Policy};
use plangate_policy_checks::{Eligible, GuardContext, Outcome, PolicyChecks};
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;

/// A change that needs no reader: the version in a tag.
const CHANGE: &str = r#"{"address":"aws_s3_bucket.example","mode":"managed","type":"aws_s3_bucket","name":"example","provider_name":"registry.opentofu.org/hashicorp/aws","change":{"actions":["update"],"before":{"bucket":"example","tags":{"Version":"1.4.2"}},"after":{"bucket":"example","tags":{"Version":"1.5.0"}},"after_unknown":{},"before_sensitive":{},"after_sensitive":{}}}"#;
/// What one such change adds to a projection, rounded up.
const BYTES_OF_A_CHANGE: u64 = 265;

/// The projection of the made-up plan, with the proof that the guardrails find it eligible.
#[must_use]
pub fn sample() -> Option<(RedactedPlan, Eligible)> {
    of_changes(CHANGE)
}

/// The same change of so many buckets that the projection almost fills the default budget of a policy.
#[must_use]
pub fn largest_sample() -> Option<(RedactedPlan, Eligible)> {
    let numbers = 0..DEFAULT_BUDGET / BYTES_OF_A_CHANGE;
    let changes: Vec<String> =
        numbers.map(|number| CHANGE.replace("example", &format!("example-{number:03}"))).collect();
    of_changes(&changes.join(","))
}

fn of_changes(changes: &str) -> Option<(RedactedPlan, Eligible)> {
    let plan = format!(r#"{{"format_version":"1.2","resource_changes":[{changes}]}}"#);
    let document = PlanDocument::parse_untrusted(plan.as_bytes()).ok()?;
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let policy = Policy { max_changes: MaxChanges::default(), ..Policy::default() };
    match PolicyChecks::evaluate(Ok(&document), Some(&projection), &policy, &GuardContext::default()) {
        Outcome::Eligible(eligible) => Some((projection, eligible)),
        Outcome::Ineligible { .. } => None,
    }
}

#[cfg(test)]
mod tests {
    use plangate_redacted_plan::RedactedPlanView;

    use super::*;

    #[test]
    fn the_made_up_plan_is_eligible_and_changes_one_tag() {
        let (projection, _) = sample().unwrap();
        let view = RedactedPlanView::parse(projection.bytes()).unwrap();
        let paths: Vec<&str> = view.resources[0].attributes.iter().map(|attribute| attribute.path.as_str()).collect();
        assert_eq!((view.resources.len(), paths), (1, vec!["bucket", "tags"]));
    }

    #[test]
    fn the_largest_made_up_plan_almost_fills_the_default_budget() {
        let bytes = largest_sample().unwrap().0.bytes().len() as u64;
        assert!((DEFAULT_BUDGET * 95 / 100..=DEFAULT_BUDGET).contains(&bytes), "{bytes}");
    }
}
