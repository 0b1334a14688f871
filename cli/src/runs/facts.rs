//! Lays out the rows of a summary in a terminal.

use plangate_base::time::Timestamp;
use plangate_overview::{Fact, RunSummary};
use plangate_terminal::sheet::Sheet;
use plangate_terminal::style::Paint;

use crate::format::{distance, moment};

/// The width of the labels.
pub(crate) const LABELS: usize = 14;

/// The summary of a run, for the end of its diff.
pub(crate) fn question(summary: &RunSummary<'_>, now: Timestamp, screen: (Paint, Option<usize>)) -> String {
    before_prompt(&format!("{}: {}", summary.workspace, summary.tally()), &summary.facts, now, screen)
}

/// The verdict as the last paragraph, if the run has one.
pub(crate) fn verdict(summary: &RunSummary<'_>) -> String {
    summary.verdict().map(|verdict| format!("\n{verdict}\n")).unwrap_or_default()
}

/// Lays out facts with the findings last, next to the prompt.
pub(crate) fn before_prompt(
    heading: &str,
    facts: &[Fact],
    now: Timestamp,
    (paint, width): (Paint, Option<usize>),
) -> String {
    let (alerts, context): (Vec<_>, Vec<_>) = facts.iter().cloned().partition(Fact::needs_attention);
    let mut top = Sheet::new(paint, LABELS).within(width);
    top.heading(heading);
    add_facts(&mut top, &context, now);

    let mut bottom = Sheet::new(paint, LABELS).within(width);
    add_facts(&mut bottom, &alerts, now);
    format!("{}\n{}", top.into_text(), bottom.into_text()).trim_end().to_owned()
}

/// A time, and how far away it is.
pub(crate) fn time(at: Timestamp, now: Timestamp) -> String {
    format!("{}, {}", distance(at, now), moment(at))
}

/// Adds facts to a sheet.
pub(crate) fn add_facts(sheet: &mut Sheet, facts: &[Fact], now: Timestamp) {
    let mut last = "";
    for fact in facts {
        let text = match fact.at {
            Some(at) if fact.text.is_empty() => time(at, now),
            Some(at) => format!("{} {}", fact.text, moment(at)),
            None => fact.text.clone(),
        };
        sheet.add_fact(&Fact {
            label: if fact.label == last && !fact.is_finding() { "" } else { fact.label },
            text,
            ..fact.clone()
        });
        last = fact.label;
    }
}
