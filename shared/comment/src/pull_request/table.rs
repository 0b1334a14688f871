//! The table of workspaces. Those with the same change and status share a row.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use plangate_base::display::{and_more, capital, count, inert, truncate};
use plangate_overview::{RunSummary, SeverityCounts};
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::wording::State;
use relative_path::RelativePath;

use super::model::{Entry, Section, SectionContent, TEXT};
use crate::facts::findings_cell;
use crate::markdown::{cell, code, sentences, take_fitting};

const HEADER: &str = "| Workspace | Changes | Findings | Status |\n|---|---|---|---|\n";
/// Fewer equal workspaces keep their own rows.
const MIN_SHARED_ROW: usize = 3;

/// A row without its workspace. Failures sort first, then the most severe findings.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Row {
    is_healthy: bool,
    severities: Reverse<SeverityCounts>,
    state: State,
    is_usual: bool,
    cells: [String; 3],
}

pub(super) fn write(entries: &[Entry<'_>], room: usize) -> String {
    let mut rows = BTreeMap::<Row, Vec<&str>>::new();
    for Entry { section, summary, is_outlier, .. } in entries {
        let (state, status) = status(section);
        let severities = summary.and_then(RunSummary::verdict).unwrap_or_default().rank();
        let cells = [summary.map(changes).unwrap_or_default(), summary.map(findings).unwrap_or_default(), status];
        let row = Row { is_healthy: state != State::Failed, severities, state, is_usual: !is_outlier, cells };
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
        (text, _) if text.is_empty() => text,
        (text, 0) => format!("{HEADER}{text}\n"),
        (text, more) => format!("{HEADER}{text}| {}, none more urgent | | | |\n\n", count(more as u64, "more row")),
    }
}

fn changes(summary: &RunSummary<'_>) -> String {
    let counts = summary.overview.as_ref().map(|overview| overview.counts).or(summary.run.change_counts());
    // GitLab reads `~1` as a label.
    match counts.unwrap_or_default().to_symbols().as_str() {
        "" => capital(&summary.tally()),
        symbols => code(symbols),
    }
}

fn findings(summary: &RunSummary<'_>) -> String {
    summary.verdict().map(findings_cell).unwrap_or_default()
}

/// Returns the status in a few words. Only a change that is applied gets a check mark: a plan has not passed anything.
pub(super) fn status(section: &Section<'_>) -> (State, String) {
    let (state, text) = match section.content {
        SectionContent::Waiting => (State::Running, "waiting for the pipeline".to_owned()),
        SectionContent::Failed(why) => {
            let first = why.lines().find(|line| !line.trim().is_empty()).unwrap_or("the pipeline gave no reason");
            (State::Failed, format!("not planned: {}", sentences(&truncate(first, 200))))
        }
        SectionContent::Deferred(sources) => (
            State::Passed,
            format!("will be planned once the outputs of {} are applied", sentences(&truncate(sources, 200))),
        ),
        SectionContent::AppliedWith(run) => {
            (State::Passed, format!("superseded by {}, which is applied", run.short_name()))
        }
        SectionContent::Reverted(by) => (State::Passed, format!("not applied: reverted by {}", inert(by))),
        SectionContent::Undone(run) => {
            (State::Waiting, format!("replaced by {}, which does not include this commit", run.short_name()))
        }
        SectionContent::Run { view, .. } => match view.run.forbidden_by() {
            Some(entry) => (State::Failed, format!("forbidden by policy rule {}", code(&inert(&entry.name)))),
            None => (view.run.state(), view.run.qualified(&run_status(&view.run, section))),
        },
    };

    let sign = match (state, section.content) {
        (State::Failed, _) => "❌ ",
        (State::Running, _) => "⏳ ",
        (_, SectionContent::Run { view, .. })
            if view.run.status == Status::Applied && !view.run.options.is_partial() =>
        {
            "✅ "
        }
        _ => "",
    };
    let state = if section.next.is_some() { state.min(State::Waiting) } else { state };
    (state, format!("{sign}{}", capital(&text)))
}

fn run_status(run: &Run, section: &Section<'_>) -> String {
    let words = run.status.in_words();
    match (run.status, &run.decision, &run.failure) {
        (Status::Planned, ..) if section.next.is_some() => "planned, not applied yet".to_owned(),
        (Status::Planned, ..) => "planned".to_owned(),
        // Both stay true between the merge and the upload of the branch's job.
        _ if run.is_ready_for_merge() => "approved, not applied yet".to_owned(),
        _ if run.collects_approvals() => "planned, not approved yet".to_owned(),
        _ if run.fresh_run().is_some() => "outdated, planning again".to_owned(),
        (Status::Rejected, Some(decision), _) => format!("{words} by {}", code(&inert(decision.by.name()))),
        (Status::Applied, Some(decision), _) if decision.by.person().is_none() => format!("{words}, auto-approved"),
        (Status::Applied, Some(decision), _) => {
            let people = std::iter::once(decision.by.name()).chain(run.agreed()).map(|name| code(&inert(name)));
            format!("{words}, approved by {}", Vec::from_iter(people).join(", "))
        }
        (Status::Failed, _, Some(failure)) => {
            let detail = from_top(failure, section.folder).unwrap_or_else(|| failure.detail.clone());
            format!("{words}: {}", sentences(&truncate(&detail, TEXT)))
        }
        _ => sentences(&run.status_in_words()),
    }
}

/// A failure with the path of its file in the repository. The engine begins at the planned folder.
fn from_top(failure: &PhaseFailure, folder: &str) -> Option<String> {
    let file = failure.error_file().filter(|file| !file.starts_with('/'))?;
    let path = RelativePath::new(folder).join_normalized(file);
    (!path.starts_with("..")).then(|| failure.detail.replacen(file, path.as_str(), 1))
}
