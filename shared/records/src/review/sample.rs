//! A made-up plan, with which an administrator tests the reviewer of a workspace.

use plangate_guardrails::policy::Policy;
use plangate_guardrails::{Eligible, GuardContext, Guardrails, Outcome};
use plangate_plan::document::PlanDocument;
use plangate_plan::projection::{Projection, Redactions};

/// A change that nobody needs to read: the version in a tag.
const PLAN: &str = r#"{"format_version":"1.2","resource_changes":[{"address":"aws_s3_bucket.example","mode":"managed","type":"aws_s3_bucket","name":"example","provider_name":"registry.opentofu.org/hashicorp/aws","change":{"actions":["update"],"before":{"bucket":"example","tags":{"Version":"1.4.2"}},"after":{"bucket":"example","tags":{"Version":"1.5.0"}},"after_unknown":{},"before_sensitive":{},"after_sensitive":{}}}]}"#;

/// The projection of the made-up plan, with the proof that the guardrails find it eligible.
#[must_use]
pub fn sample() -> Option<(Projection, Eligible)> {
    let document = PlanDocument::parse_untrusted(PLAN.as_bytes()).ok()?;
    let projection = Projection::of(&document, &Redactions::nothing());
    let (policy, context) = (Policy::default(), GuardContext::default());
    match Guardrails::evaluate(Ok(&document), Some(&projection), &policy, &context) {
        Outcome::Eligible(eligible) => Some((projection, eligible)),
        Outcome::Ineligible { .. } => None,
    }
}

#[cfg(test)]
mod tests {
    use plangate_plan::projection::ProjectionView;

    use super::*;

    #[test]
    fn the_made_up_plan_is_eligible_and_changes_one_tag() {
        let (projection, _) = sample().unwrap();
        let view = ProjectionView::parse(projection.bytes()).unwrap();
        let paths: Vec<&str> = view.resources[0].attributes.iter().map(|attribute| attribute.path.as_str()).collect();
        assert_eq!((view.resources.len(), paths), (1, vec!["bucket", "tags"]));
    }
}
