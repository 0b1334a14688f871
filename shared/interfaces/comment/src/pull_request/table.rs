//! The table of several workspaces. Three columns fit a phone, and workspaces with the same cells share a row.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use plangate_api::ChangeState;
use plangate_base::display::{and_more, capital, count, inert};
use plangate_overview::{RunSummary, SeverityCounts};

use super::model::Entry;
use crate::facts::findings_cell;
use crate::markdown::{cell, code, take_fitting};

const HEADER: &str = "| Workspace | Changes | Findings |\n|---|---|---|\n";
/// Fewer equal workspaces keep their own rows.
const MIN_SHARED_ROW: usize = 3;

/// A row without its workspace. Failures sort first, then the most severe findings.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Row {
    is_healthy: bool,
    severities: Reverse<SeverityCounts>,
    state: ChangeState,
    is_usual: bool,
    cells: [String; 2],
}

/// `overall` is the state in the heading, which no row repeats.
pub(super) fn write(entries: &[Entry<'_>], overall: ChangeState, room: usize) -> String {
    if entries.len() < 2 {
        return String::new();
    }
    let is_uniform = entries.iter().all(|entry| entry.section.state == overall);
    let mut rows = BTreeMap::<Row, Vec<&str>>::new();
    for Entry { section, summary, is_outlier, .. } in entries {
        let state = section.state;
        let severities = summary.and_then(RunSummary::verdict).unwrap_or_default().rank();
        let words = (!is_uniform || summary.is_none()).then(|| format!("{}{}", sign(state), state.in_words()));
        let approved = (!is_uniform && section.approval.is_some()).then(|| "Approved".to_owned());
        let changes = Vec::from_iter(summary.map(changes).into_iter().chain(approved).chain(words)).join(" · ");
        let findings = summary.and_then(RunSummary::verdict).map(findings_cell).unwrap_or_default();
        let row = Row {
            is_healthy: !state.is_failure(),
            severities,
            state,
            is_usual: !is_outlier,
            cells: [changes, findings],
        };
        rows.entry(row).or_default().push(section.name);
    }

    let lines = rows.iter().flat_map(|(row, names)| {
        let is_shared = names.len() >= MIN_SHARED_ROW + usize::from(!row.is_usual);
        let more = if is_shared { names.len() - 1 } else { 0 };
        let cells = row.cells.each_ref().map(|text| cell(text)).join(" | ");
        let shown = names.iter().take(if is_shared { 1 } else { names.len() });
        shown.map(move |name| format!("| {} | {cells} |\n", and_more(&cell(&code(&inert(name))), more)))
    });

    match take_fitting(lines, room) {
        (text, 0) => format!("{HEADER}{text}\n"),
        (text, more) => format!("{HEADER}{text}| {}, none more urgent | | |\n\n", count(more as u64, "more row")),
    }
}

fn changes(summary: &RunSummary<'_>) -> String {
    if let Some(progress) = summary.run.failure.as_ref().and_then(|failure| failure.progress) {
        return progress.to_string();
    }
    let counts = summary.overview.as_ref().map(|overview| overview.counts).or(summary.run.change_counts());
    // GitLab reads `~1` as a label.
    summary.run.qualified(&match counts.unwrap_or_default().to_symbols().as_str() {
        "" => capital(&summary.tally()),
        symbols => code(symbols),
    })
}

/// Only a change that is applied gets a check mark: a plan has not passed anything.
pub(super) const fn sign(state: ChangeState) -> &'static str {
    match state {
        _ if state.is_failure() => "❌ ",
        ChangeState::Applied => "✅ ",
        ChangeState::Planning | ChangeState::Applying | ChangeState::Waiting => "⏳ ",
        _ => "",
    }
}
