//! Compares network rules as sets of traffic, and says what a change opens or closes.

mod closings;
mod coverage;
mod openings;
mod rules;

pub(super) use closings::{RuleList, in_words, list_name};
pub(super) use coverage::Coverage;
pub(super) use openings::{is_web_port, openings};

use plangate_plan::network::Rule;

use crate::access::step_budget::StepBudget;

/// Whether `after` allows any traffic that `before` does not. The result is true if the budget is spent.
pub(super) fn allows_more(before: &[Rule], after: &[Rule], budget: &StepBudget) -> bool {
    if before.iter().chain(after).any(|rule| !rule.allows) {
        return rules::allows_more_in_order(before, after, budget);
    }
    let allowed = Coverage::of(before);
    !after.iter().all(|rule| allowed.covers(rule, budget))
}
