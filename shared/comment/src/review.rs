//! The output of `plangate review --markdown`.

use std::cmp::Reverse;

use plangate_base::display::{capital, count};
use plangate_overview::{PlanSummary, ReviewSummary};

use crate::diffs::{diffs, fold};
use crate::facts::{findings_cell, fitting_rows, fold_comparisons};
use crate::markdown::{cell, code, length, take_fitting};
use crate::{LIMIT, first_screen};

/// Room for the lines that say what is left out, and for a marker or a heading that a pipeline adds.
const MARGIN: usize = 1_000;
/// Findings come first, and leave the diffs at least this much.
const MIN_DIFF_LENGTH: usize = LIMIT / 16;
/// A longer table is folded, so that the findings stay on the first screen.
const MAX_OPEN_ROWS: usize = 5;

/// Writes the review in Markdown. It is never longer than [`LIMIT`].
#[must_use]
pub fn of_review(review: &ReviewSummary<'_>) -> String {
    let mut text = format!("### plangate review: {}\n\n", review.verdict());
    text += &(first_screen::summary(&review.group.facts) + &table(&review.plans));

    let (comparisons, context) = fold_comparisons(&review.group.facts, LIMIT / 16);
    let context =
        if context.is_empty() { String::new() } else { fold("Context", false, &fitting_rows(&context, LIMIT / 16).0) };
    let room = LIMIT.saturating_sub(MARGIN + MIN_DIFF_LENGTH + length(&text) + length(&comparisons) + length(&context));
    let (facts, has_all_facts) = first_screen::alerts(&review.group.facts, room);
    text += &(facts + &comparisons);

    let diffs = diffs(&review.sections(), LIMIT.saturating_sub(MARGIN + length(&text) + length(&context)));
    text += &(diffs.text + &context);
    if !has_all_facts || !diffs.incomplete.is_empty() {
        let part = if diffs.incomplete.is_empty() { "Some findings are" } else { "Parts of the diff are" };
        text += &format!("\n**{part} left out to fit a comment.** The text and `--html` outputs have no such limit.\n");
    }
    text + &format!("\n_{}_\n", ReviewSummary::NOTICE)
}

fn table(plans: &[PlanSummary<'_>]) -> String {
    if let [only] = plans {
        return format!("{}: {}\n\n", code(&only.name), only.tally());
    }
    let mut sorted = Vec::from_iter(plans.iter().map(|plan| (plan.severities(), plan)));
    sorted.sort_by_key(|(severities, plan)| Reverse((*severities, plan.verdicts.unchecked_total)));

    let rows = sorted.iter().map(|(_, plan)| {
        format!(
            "| {} | {} | {} |\n",
            cell(&code(&plan.name)),
            capital(&plan.tally()),
            findings_cell(plan.judgement.verdict)
        )
    });
    let (mut rows, missing) = take_fitting(rows, LIMIT / 8);
    if missing > 0 {
        rows += &format!("| {}, none more severe | | |\n", count(missing as u64, "more plan"));
    }

    let table = format!("| Plan | Changes | Findings |\n|---|---|---|\n{rows}\n");
    match plans.len() {
        0 => String::new(),
        1..=MAX_OPEN_ROWS => table,
        many => fold(&format!("{many} plans"), false, &table) + "\n",
    }
}
