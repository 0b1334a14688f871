//! The line of each workspace: its state, the number of changes, its gravest finding, and what to do next.

use std::collections::BTreeSet;

use plangate_base::display::{inert, moment_utc};
use plangate_base::types::{Counts, Kind};
use plangate_overview::{Effect, Explained, Tense, UnreviewableWarning, gravest_first, is_revision};
use plangate_projection::ProjectionView;
use plangate_records::advice::NextStep;
use plangate_records::run::Run;
use plangate_records::run::engine_log::failed_phase;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::wording::State;
use plangate_wire::RunView;
use relative_path::RelativePath;

use super::{Section, SectionContent, TEXT, shortened};
use crate::findings;
use crate::markdown::{code, length, link, sentences};
use crate::run::fact_row;

/// What the last line needs, if workspaces are left out.
const LAST_LINE: usize = 200;

const fn sign(state: State) -> &'static str {
    match state {
        State::Failed => "❌",
        State::Waiting => "🟡",
        State::Running => "⏳",
        State::Passed => "✅",
    }
}

/// The lines of all workspaces. Without enough room for the next steps they have only the states, and then only the most urgent
/// workspaces have a line.
pub(super) fn of_all(sections: &[Section<'_>], room: usize) -> String {
    let states: Vec<(State, String)> = sections.iter().map(state).collect();
    let lines = sections.iter().zip(&states);
    let whole: String = lines.clone().map(|(section, state)| whole_line(section, state, sections.len() == 1)).collect();
    // The details need room, too.
    if length(&whole) <= room / 2 {
        return whole;
    }
    let short: Vec<String> = lines.map(|(section, state)| short_line(section, state)).collect();
    let mut by_urgency: Vec<usize> = (0..sections.len()).collect();
    by_urgency.sort_by_key(|index| states.get(*index).map(|(urgency, _)| *urgency));
    let mut left = room.saturating_sub(LAST_LINE);
    let mut shown = BTreeSet::new();
    for index in by_urgency {
        let Some(rest) = short.get(index).and_then(|line| left.checked_sub(length(line))) else { break };
        left = rest;
        shown.insert(index);
    }
    let mut text: String = shown.iter().filter_map(|index| short.get(*index)).map(String::as_str).collect();
    if shown.len() < short.len() {
        let missing = short.len() - shown.len();
        text += &format!(
            "- … and {missing} more workspaces, none of them more urgent. `plangate runs` lists their runs.\n"
        );
    }
    text
}

fn whole_line(section: &Section<'_>, (urgency, state): &(State, String), is_alone: bool) -> String {
    let folder =
        if section.folder.is_empty() { String::new() } else { format!(" in {}", code(&inert(section.folder))) };
    let next: String = next(section).iter().map(|sentence| format!(" {sentence}")).collect();
    let finding = match (section.content, gravest(section)) {
        // The details of a single workspace are unfolded, and begin with its findings.
        (SectionContent::Run { change: Some(_), .. }, _) if is_alone => String::new(),
        (_, finding) => {
            let warning = unreviewable(section).into_iter().flat_map(|warning| warning.to_facts());
            warning.chain(finding.map(|finding| finding.fact())).map(|fact| format!("  {}", fact_row(&fact))).collect()
        }
    };
    format!(
        "- {} **{}**{folder}: {state}.{next}{}\n{finding}",
        sign(*urgency),
        code(&inert(section.name)),
        source(section, true)
    )
}

fn short_line(section: &Section<'_>, (urgency, state): &(State, String)) -> String {
    let fact = gravest(section).map(|finding| finding.fact());
    let gravity = fact.map_or(String::new(), |fact| format!(", {}{}", fact.sign(), fact.label));
    let warning = if unreviewable(section).is_some() { ", a part cannot be reviewed" } else { "" };
    format!(
        "- {} {}: {state}{gravity}{warning}{}\n",
        sign(*urgency),
        code(&inert(section.name)),
        source(section, false)
    )
}

fn unreviewable(section: &Section<'_>) -> Option<UnreviewableWarning> {
    let SectionContent::Run { view, change } = section.content else { return None };
    let is_undecided = matches!(view.run.status, Status::Planned | Status::AwaitingApproval);
    UnreviewableWarning::from_plan(change.filter(|_| is_undecided)?)
}

fn gravest(section: &Section<'_>) -> Option<Explained> {
    let SectionContent::Run { view, change } = section.content else { return None };
    findings(view, change).into_iter().next()
}

/// The key that sorts the changes which are still to be decided before all others, the gravest first.
pub(super) fn place(section: &Section<'_>) -> u8 {
    match section.content {
        SectionContent::Run { view, .. } if matches!(view.run.status, Status::Planned | Status::AwaitingApproval) => {
            gravest_first(gravest(section).as_ref())
        }
        _ => gravest_first(None),
    }
}

/// Where to read more.
fn source(section: &Section<'_>, with_page: bool) -> String {
    let SectionContent::Run { view, .. } = section.content else { return String::new() };
    let page = view.page.as_ref().filter(|_| with_page).and_then(|page| link("the whole change", page));
    let parts: Vec<String> = page.into_iter().chain([code(view.run.id.as_str())]).collect();
    format!(" ({})", parts.join(", "))
}

pub(super) fn urgency(section: &Section<'_>) -> State {
    state(section).0
}

/// The state in a few words.
fn state(section: &Section<'_>) -> (State, String) {
    match &section.content {
        SectionContent::Waiting => (State::Running, "waits for the pipeline".to_owned()),
        SectionContent::Failed(why) => {
            let first = why.lines().find(|line| !line.trim().is_empty()).unwrap_or("the pipeline gave no reason");
            (State::Failed, format!("not planned: {}", sentences(&shortened(first, 200))))
        }
        SectionContent::Deferred(sources) => {
            let urgency = if section.next.is_some() { State::Waiting } else { State::Passed };
            (urgency, format!("planned after the apply of {}, for its outputs", sentences(&shortened(sources, 200))))
        }
        SectionContent::AppliedWith(run) => (State::Passed, format!("applied with {}", run.short_name())),
        SectionContent::Reverted(by) => (State::Passed, format!("reverted by {}, and not applied", inert(by))),
        SectionContent::Undone(run) => {
            (State::Waiting, format!("replaced by {}, which lacks this commit", run.short_name()))
        }
        SectionContent::Run { view, change } => {
            let run = &view.run;
            let (state, text) = state_of_run(run, *change, section.folder, section.next.is_some());
            let has_more_to_do = state == State::Passed && run.options.is_partial();
            (if has_more_to_do { State::Waiting } else { state }, run.qualified(&text))
        }
    }
}

fn state_of_run(run: &Run, change: Option<&ProjectionView<'_>>, folder: &str, can_apply: bool) -> (State, String) {
    let words = run.status.in_words();
    let text = match run.status {
        Status::Planned if can_apply => return (State::Waiting, format!("{}, not applied yet", changes(run, change))),
        Status::Planned => changes(run, change),
        Status::Applied => format!("{words}: {}", changes(run, change)),
        Status::AwaitingApproval => format!("{}, {words}{}", changes(run, change), deadline(run)),
        Status::Approved | Status::Applying => format!("{}, {}", changes(run, change), run.status_in_words()),
        Status::Rejected => match &run.decision {
            Some(decision) => format!("{words} by {}", code(&inert(decision.by.name()))),
            None => words.to_owned(),
        },
        Status::Failed => match &run.failure {
            Some(failure) => {
                let detail = from_top(&failure.detail, folder).unwrap_or_else(|| failure.detail.clone());
                format!("{words}: {}", sentences(&detail))
            }
            None => words.to_owned(),
        },
        _ => sentences(&run.status_in_words()),
    };
    (run.status.state(), text)
}

/// A failure with the path of its file in the repository. The engine begins at the planned folder.
fn from_top(detail: &str, folder: &str) -> Option<String> {
    let (before, place) = detail.split_once(": error in ")?;
    let (file, after) = place.split_once(" line ").filter(|(file, _)| !file.starts_with('/'))?;
    let path = RelativePath::new(folder).join_normalized(file);
    if path.starts_with("..") {
        return None;
    }
    Some(format!("{before}: error in {path} line {after}"))
}

/// The number of changes in words: `3 to add, **1 to destroy**`.
fn changes(run: &Run, change: Option<&ProjectionView<'_>>) -> String {
    let Some(projection) = &run.projection else { return "changes".to_owned() };
    let Counts { create, update, delete, replace } = projection.counts;
    let revisions = change.map_or(0, |change| change.resources.iter().filter(|one| is_revision(one)).count());
    let counts = [
        (create, "to add", ""),
        (update, "to change", ""),
        (replace.saturating_sub(revisions as u64), "to replace", "**"),
        (delete, "to destroy", "**"),
    ];
    let words = counts.iter().filter(|(count, ..)| *count > 0);
    let mut words: Vec<String> = words.map(|(count, what, mark)| format!("{mark}{count} {what}{mark}")).collect();
    if revisions > 0 {
        words.insert(0, Effect::Revise.counted(revisions, Tense::Planned));
    }
    // Outputs, moves and imports are no changes of resources.
    if words.is_empty() { "no resource to change".to_owned() } else { words.join(", ") }
}

fn deadline(run: &Run) -> String {
    run.plan.as_ref().map(|plan| format!(" until {}", moment_utc(plan.expires_at))).unwrap_or_default()
}

/// What to do next, in sentences.
fn next(section: &Section<'_>) -> Vec<String> {
    let mut next = Vec::new();
    if let SectionContent::Run { view, .. } = section.content {
        next.extend(next_of_run(view));
    }
    next.extend(section.missing.iter().map(|text| sentences(&shortened(text, TEXT))));
    if let Some(NextStep { command: Some(command), by, .. }) = section.next {
        let by = by.as_ref().map(|by| format!(" It has to come from {}.", sentences(by))).unwrap_or_default();
        let command = code(&inert(command));
        // A failure has its own next step, which comes first.
        let has_failed = |run: &Run| run.kind == Kind::Applicable && run.failure.is_some();
        next.push(match section.content {
            SectionContent::Run { view, .. } if view.run.options.is_partial() => {
                format!("For the whole change: {command}.{by}")
            }
            SectionContent::Run { view, .. } if has_failed(&view.run) => format!("{command} repeats it.{by}"),
            _ => format!("Next: {command}.{by}"),
        });
    }
    next
}

fn next_of_run(view: &RunView) -> Vec<String> {
    let run = &view.run;
    match run.status {
        Status::AwaitingApproval => vec!["Next: read the whole change, and decide.".to_owned()],
        Status::Applied => {
            let people = run.decision.iter().map(|decision| decision.by.name()).chain(run.agreed());
            let people: Vec<String> = people.map(|name| code(&inert(name))).collect();
            Vec::from_iter((!people.is_empty()).then(|| format!("Approved by {}.", people.join(", "))))
        }
        Status::Rejected => vec![format!("{} has the reason.", code(&format!("plangate show {}", run.id)))],
        Status::Failed => {
            let apply = run.apply.as_ref();
            let is_unchanged =
                apply.is_some_and(|apply| apply.state_before.is_some() && apply.state_before == apply.state_after);
            let next = match &view.next_step {
                _ if is_unchanged => Some("Nothing was changed.".to_owned()),
                step => step.as_ref().map(|step| format!("Next: {}.", sentences(step))),
            };
            // The log is for people who may read logs.
            let log = failed_phase(run).map(|phase| code(&format!("plangate log {} {phase}", run.id)));
            next.into_iter().chain(log.map(|command| format!("The log: {command}."))).collect()
        }
        _ => Vec::new(),
    }
}

/// Whether `/plangate cancel` has an effect.
pub(super) fn can_cancel(section: &Section<'_>) -> bool {
    let SectionContent::Run { view, .. } = section.content else { return false };
    let is_late = matches!(view.run.status, Status::Approved | Status::Applying);
    view.run.kind == Kind::Applicable && !view.run.status.is_terminal() && !is_late
}
