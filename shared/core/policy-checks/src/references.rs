//! What a change relies on outside its workspace, and what the account has said about that.
//!
//! ```text
//! redacted plan ── named ── Survey ──┬── lookups ── the plan phase asks ── answers, in the plan JSON
//!                    owners ──┘      └── check ◄──────────────────────────────┘ ── findings, and a list
//! ```
//!
//! Names come from the redacted plan alone, so neither a call nor a finding can have a redacted one. Judging needs no network (`R30`).
//! An answer can only add a finding, and only a definite one does.

mod earlier;
mod judging;
mod named;
mod owners;
mod sentences;
mod survey;

use plangate_base::hashing::HashSet;
use plangate_plan::document::{Answer, Lookup, LookupQuestion, PlanDocument};
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;

use crate::workspace::Workspace;
use survey::Survey;

pub use earlier::EarlierChanges;
pub use judging::OutsideObject;
pub(crate) use judging::check;
pub(crate) use sentences::describe;

/// Lists what to ask the account about a plan, the most telling first. `account` is that of the workspace's own roles.
pub fn lookups(
    document: &PlanDocument<'_>,
    redacted: &RedactedPlan,
    redactions: &RedactionPolicy,
    account: Option<&str>,
) -> Vec<Lookup> {
    let workspace = Workspace::new(document, redacted, redactions);
    let survey = Survey::new(&workspace, account);

    let mut all = Vec::new();
    for change in survey.changes() {
        for one in survey.outside_uses(change) {
            all.extend(survey.lookup_of_use(change, &one));
            all.extend(survey.lookup_of_partner(change, &one));
        }
        all.extend(survey.deleted(change).map(|(_, lookup)| lookup));
    }
    // A first plan has hundreds of new names, which must not use up the limit.
    all.extend(survey.changes().flat_map(|change| survey.new_names(change)).map(|(_, lookup)| lookup));
    all.sort_by_key(|lookup| lookup.question == LookupQuestion::Remarks);

    let mut seen = HashSet::default();
    all.retain(|lookup| seen.insert(lookup.key.clone()));
    all
}

/// Counts the lookups of a plan that have no answer. That is no finding.
pub fn unanswered(document: &PlanDocument<'_>) -> u64 {
    document.facts().answers.values().filter(|answer| **answer == Answer::NotChecked).count() as u64
}
