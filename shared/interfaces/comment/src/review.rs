//! The output of `plangate review --markdown`.

use std::cmp::Reverse;

use plangate_base::display::{capital, count};
use plangate_overview::{PlanSummary, ReviewSummary};

use crate::LIMIT;
use crate::diffs::{DiffLayout, Fold, diffs, fold, is_short};
use crate::facts::{findings_cell, fitting_rows, fold_comparisons};
use crate::first_screen::{self, FirstScreen};
use crate::markdown::{cell, code, length, take_fitting};

/// Room for the lines that say what is left out, and for a marker or a heading that a pipeline adds.
const MARGIN: usize = 1_000;
/// Findings come first, and leave the diffs at least this much.
const MIN_DIFF_LENGTH: usize = LIMIT / 16;
/// A longer table is folded, so that the findings stay on the first screen.
const MAX_OPEN_ROWS: usize = 5;

/// Writes the review in Markdown. It is never longer than [`LIMIT`].
pub fn of_review(review: &ReviewSummary<'_>) -> String {
    let sections = review.sections();
    let is_open = is_short(&sections);
    let verdict = (!review.plans.is_empty()).then_some(review.group.verdict);
    let summary = if is_open { String::new() } else { first_screen::summary(&review.group.facts) };
    let mut text = heading(review) + &table(&review.plans);

    let (comparisons, context) = fold_comparisons(&review.group.facts, LIMIT / 16);
    let context = if context.is_empty() {
        String::new()
    } else {
        fold("Context", Fold::Closed, &fitting_rows(&context, LIMIT / 16).0)
    };
    let fixed: usize = [&text, &summary, &comparisons, &context].into_iter().map(|part| length(part)).sum();
    let room = LIMIT.saturating_sub(MARGIN + MIN_DIFF_LENGTH + fixed);
    let FirstScreen { rows, details, is_whole: has_all_facts } =
        first_screen::alerts(&review.group.facts, verdict, is_open, room);
    text += &(rows + &summary + &comparisons);
    let around = first_screen::coverage(verdict, is_open) + &details;

    let title = (review.plans.len() == 1).then(|| first_screen::plan_title(verdict));
    let room = LIMIT.saturating_sub(MARGIN + length(&text) + length(&around) + length(&context));
    let diffs = diffs(&sections, DiffLayout { is_open, title: title.as_deref() }, room);
    let parts = if is_open { [diffs.text, around, context] } else { [around, diffs.text, context] };
    text += &parts.concat();
    if !has_all_facts || !diffs.incomplete.is_empty() {
        let part = if diffs.incomplete.is_empty() { "Some findings are" } else { "Parts of the diff are" };
        text += &format!("\n**{part} left out to fit a comment.** The text and `--html` outputs have no such limit.\n");
    }
    text + &format!("\n_{}_\n", ReviewSummary::NOTICE)
}

/// Offline nothing waits for anybody, so the findings take the place of the state.
fn heading(review: &ReviewSummary<'_>) -> String {
    let verdict = review.group.verdict;
    let findings = match (verdict.worst(), verdict.unchecked()) {
        (Some(_), _) => verdict.severities_in_words(),
        (None, 0) if verdict.judged() == 0 => "no changes".to_owned(),
        (None, 0) => "routine".to_owned(),
        (None, _) => "not checked".to_owned(),
    };
    let errors = (!review.errors.is_empty())
        .then(|| format!("incomplete, with {}; ", count(review.errors.len() as u64, "error")));
    let subject = match review.plans.as_slice() {
        [] => return format!("### plangate review: {}\n\n", review.verdict()),
        [only] => format!("{}: {}", code(&only.name), only.tally()),
        plans => format!("{} plans", plans.len()),
    };
    format!("### plangate review: {}{findings} · {subject}\n\n", errors.unwrap_or_default())
}

fn table(plans: &[PlanSummary<'_>]) -> String {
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
        0 | 1 => String::new(),
        2..=MAX_OPEN_ROWS => table,
        many => fold(&format!("{many} plans"), Fold::Closed, &table) + "\n",
    }
}
