//! Runs in a table that fits into the reader's terminal.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::RunView;
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_terminal::sheet::wrapped;
use plangate_terminal::style::{Paint, Tone};

use crate::format::{age, inert, short_moment, table};
use crate::runs::confirmation;
use crate::runs::gravest::{self, GravestFindings};
use crate::runs::run_list::workspace_name;

const HEADINGS: [&str; 7] = ["RUN", "STATUS", "WORKSPACE", "CHANGE", "AGE", "BY", "DECIDED"];
/// The columns with names. They become narrower if the table is too wide.
const NAMES: [usize; 3] = [2, 5, 6];
/// The minimum width of a column with names.
const NARROW: usize = 7;
/// The minimum length of a shortened id: the time of the proposal, and two random characters.
const SHORT_ID: usize = 12;

/// How a table of runs is drawn.
#[derive(Debug)]
pub(crate) struct RunTable<'a> {
    /// The names of workspaces by their ids, if records do not have them.
    pub(crate) names: &'a BTreeMap<String, String>,
    /// The gravest finding of each run.
    pub(crate) findings: &'a GravestFindings,
    /// The current time.
    pub(crate) now: Timestamp,
    /// The columns of a line. Without a limit, ids and names are complete.
    pub(crate) width: Option<usize>,
    /// The colours.
    pub(crate) paint: Paint,
}

impl RunTable<'_> {
    /// The headings and one line for each run. Its gravest finding is the last column, or on a terminal indented below it.
    pub(crate) fn text(&self, runs: &[RunView]) -> String {
        let mut rows: Vec<Vec<String>> = runs.iter().map(|view| self.cells(view)).collect();
        let mut headings = HEADINGS.to_vec();
        if runs.iter().all(|view| view.run.decision.is_none() && view.run.agreed().next().is_none()) {
            headings.pop();
            for row in &mut rows {
                row.pop();
            }
        }
        if let Some(width) = self.width {
            fit(&headings, &mut rows, width);
        } else if runs.iter().any(|view| self.findings.get(view).is_some()) {
            headings.push("FINDING");
            for (row, view) in rows.iter_mut().zip(runs) {
                row.push(self.findings.get(view).map_or("-".to_owned(), |finding| gravest::line(finding, self.paint)));
            }
        }
        let painted = |row: usize, column: usize, cell: &str| match runs.get(row) {
            Some(view) if column == 1 => {
                let tone = confirmation::in_list(view).map_or(Tone::of(view.run.status), |(tone, _)| tone);
                self.paint.tone(tone, cell)
            }
            _ => cell.to_owned(),
        };
        let text = table(&headings, &rows, painted, |name| self.paint.tone(Tone::Dim, name));
        match self.width {
            Some(width) => self.with_findings_below(&text, runs, width),
            None => text,
        }
    }

    fn with_findings_below(&self, table: &str, runs: &[RunView], width: usize) -> String {
        let mut lines = table.lines();
        let mut text = format!("{}\n", lines.next().unwrap_or_default());
        for (line, view) in lines.zip(runs) {
            text += &format!("{line}\n");
            let Some(finding) = self.findings.get(view) else { continue };
            for part in wrapped(&gravest::line(finding, self.paint), width.saturating_sub(2)) {
                text += &format!("  {part}\n");
            }
        }
        text
    }

    /// The status, with the time until which a queued run waits for the hours of applies, or whether an apply was confirmed.
    fn status(&self, view: &RunView) -> String {
        let status = view.run.status;
        let hours = if status == Status::Queued { view.apply_hours.as_ref() } else { None };
        let words = match (hours.and_then(|hours| hours.plans_from), confirmation::in_list(view)) {
            (Some(from), _) => format!("{status} until {}", short_moment(from, self.now)),
            (None, Some((_, result))) => format!("{status}, {result}"),
            _ if view.run.is_ready_for_merge() => view.state_in_words(),
            _ if view.run.collects_approvals() => format!("{status}, unmerged"),
            _ if view.run.outdated().is_some() => format!("{status}, outdated"),
            (None, None) => status.to_string(),
        };
        view.run.qualified(&words)
    }

    fn cells(&self, view: &RunView) -> Vec<String> {
        let run = &view.run;
        vec![
            run.id.to_string(),
            self.status(view),
            workspace_name(run, self.names),
            size(run),
            age(run.proposed_at.seconds_until(self.now)),
            run.listed_author(),
            decided(run),
        ]
    }
}

/// The name in the decision. While approvals are missing, the earlier approvers and `…`.
fn decided(run: &Run) -> String {
    match &run.decision {
        Some(decision) => inert(decision.by.name()),
        None if run.agreed().next().is_none() => "-".to_owned(),
        None => {
            let more = (!run.is_ready_for_merge()).then(|| "…".to_owned());
            Vec::from_iter(run.agreed().map(inert).chain(more)).join(", ")
        }
    }
}

/// The number of resources that a run changes: `+2 ~1 -1`. A replacement counts as created and destroyed, as in the
/// summary of the engine.
pub(crate) fn size(run: &Run) -> String {
    let Some(counts) = run.change_counts() else {
        return if run.status == Status::NoChanges { "none" } else { "-" }.to_owned();
    };
    let shown = counts.to_symbols();
    match (shown.is_empty(), run.status) {
        (false, _) => shown,
        (true, Status::NoChanges) => "none".to_owned(),
        // Moves, imports or outputs.
        (true, _) => "other".to_owned(),
    }
}

/// Shortens ids, then names, until the table fits.
fn fit(headings: &[&str], rows: &mut [Vec<String>], width: usize) {
    let excess = |rows: &[Vec<String>]| {
        let widths = (0..headings.len()).map(|column| column_width(headings, rows, column));
        (widths.sum::<usize>() + 2 * (headings.len() - 1)).saturating_sub(width)
    };
    if excess(rows) > 0 {
        shorten_ids(rows);
    }
    while excess(rows) > 0 {
        let widths = NAMES.iter().filter(|column| **column < headings.len());
        let widest = widths.map(|column| (column_width(headings, rows, *column), *column)).max();
        let Some((widest, column)) = widest.filter(|(widest, _)| *widest > NARROW) else { return };
        for cell in rows.iter_mut().filter_map(|row| row.get_mut(column)) {
            *cell = without_middle(cell, widest - 1);
        }
        if column_width(headings, rows, column) == widest {
            // The heading is the widest cell.
            return;
        }
    }
}

fn column_width(headings: &[&str], rows: &[Vec<String>], column: usize) -> usize {
    let cells = rows.iter().filter_map(|row| row.get(column)).map(|cell| cell.chars().count());
    cells.chain(headings.get(column).map(|heading| heading.len())).max().unwrap_or(0)
}

/// Replaces ids by beginnings of the same length that differ from each other.
fn shorten_ids(rows: &mut [Vec<String>]) {
    let ids: BTreeSet<String> =
        rows.iter().filter_map(|row| row.first()).map(|id| id.trim_start_matches("run-").to_owned()).collect();
    let beginnings = |length: usize| ids.iter().filter_map(|id| id.get(..length)).collect::<BTreeSet<_>>().len();
    let longest = ids.iter().map(String::len).max().unwrap_or(0);
    let length = (SHORT_ID..longest).find(|length| beginnings(*length) == ids.len()).unwrap_or(longest);
    for id in rows.iter_mut().filter_map(|row| row.first_mut()) {
        *id = id.trim_start_matches("run-").chars().take(length).collect();
    }
}

/// The text with at most `length` characters. Its beginning and its end stay, because names often differ only at the end.
fn without_middle(text: &str, length: usize) -> String {
    let count = text.chars().count();
    if count <= length {
        return text.to_owned();
    }
    let end = length.saturating_sub(1) / 2;
    let beginning = length.saturating_sub(1) - end;
    let kept = |from: usize, until: usize| text.chars().skip(from).take(until - from).collect::<String>();
    format!("{}…{}", kept(0, beginning), kept(count - end, count))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rows(names: &[&str]) -> Vec<Vec<String>> {
        let row = |(number, name): (usize, &&str)| {
            let id = format!("run-01maba7k3q{number}x9z2w4c6d8f0g1h");
            [id.as_str(), "awaiting_approval", name, "+299 ~10 -1", "58 min", "alice", "bartholomew"]
                .map(str::to_owned)
                .to_vec()
        };
        names.iter().enumerate().map(row).collect()
    }

    #[test]
    fn a_table_fits_into_80_columns_and_names_stay_different() {
        let mut rows = rows(&["payments-of-the-shop-production", "payments-of-the-shop-staging"]);
        fit(&HEADINGS, &mut rows, 80);
        let text = table(&HEADINGS, &rows, |_, _, cell| cell.to_owned(), str::to_owned);
        assert!(text.lines().all(|line| line.chars().count() <= 80), "{text}");
        assert_ne!(rows[0][2], rows[1][2]);
        assert_eq!(rows[0][0], "01maba7k3q0x");
    }

    #[test]
    fn a_wide_terminal_gets_whole_ids_and_names() {
        let mut fitted = rows(&["payments"]);
        fit(&HEADINGS, &mut fitted, 200);
        assert_eq!(fitted, rows(&["payments"]));
    }

    #[test]
    fn shortened_ids_are_as_long_as_they_must_be() {
        let ids = ["run-01maba7k3q5x9z2w4c6d8f0g1h", "run-01maba7k3q5x9z3w4c6d8f0g1h"];
        let mut rows: Vec<Vec<String>> = ids.iter().map(|id| vec![(*id).to_owned()]).collect();
        shorten_ids(&mut rows);
        assert_eq!(rows, [["01maba7k3q5x9z2"], ["01maba7k3q5x9z3"]]);
    }

    #[test]
    fn names_lose_their_middle() {
        assert_eq!(without_middle("payments-production", 11), "payme…ction");
        assert_eq!(without_middle("shop", 4), "shop");
    }
}
