//! The output of `plangate review --html`.

use askama::Template;
use plangate_base::display::capital;
use plangate_overview::{PlanSummary, ReviewSummary};

use crate::diff::{Diff, GroupedDiff};
use crate::facts::{ContextFacts, Findings};
use crate::resource_links::ResourceLinks;

#[derive(Template)]
#[template(path = "review.html")]
struct ReviewPage<'a> {
    review: &'a ReviewSummary<'a>,
    /// The plan, if there is just one.
    only: Option<&'a PlanSummary<'a>>,
    links: ResourceLinks,
}

/// Writes the review as one HTML file.
pub fn review_page(review: &ReviewSummary<'_>) -> String {
    let only = if review.plans.len() == 1 { review.plans.first() } else { None };
    let links = only
        .map(|plan| ResourceLinks::new(&review.group.facts, &plan.overview).with_verdicts([&plan.judgement]))
        .unwrap_or_default();
    ReviewPage { review, only, links }.to_string()
}
