//! The folded details of each workspace. They share the room that the summary leaves.

use std::cmp::Reverse;

use plangate_base::display::{inert, inert_line};
use plangate_overview::{FactKind, Marks, Overview, TextStyle};
use plangate_projection::ProjectionView;
use plangate_records::run::lifecycle::Status;
use plangate_wire::RunView;

use super::summary::urgency;
use super::{Section, SectionContent};
use crate::markdown::{code, fenced, html_code, length};
use crate::run::{commands, fact_row, facts_of, settings_line, shown_row};
use crate::{LIMIT, findings};

/// The lines of the summaries of a change that is too long, from the longest to the shortest.
const OUTLINES: [usize; 5] = [40, 20, 10, 5, 3];

/// What the last line needs, if details are left out.
const LAST_LINE: usize = 300;

/// The facts that the pull request or the line of the workspace shows.
const SHOWN: [FactKind; 2] = [FactKind::Source, FactKind::Expiry];

/// The details of all workspaces. Each gets the same share of the room. What is left of it is for the long ones, the most urgent last, because
/// the share only grows.
pub(super) fn of_all(sections: &[Section<'_>], room: usize) -> String {
    let is_open = sections.len() == 1;
    let folded = |section: &Section<'_>| -> Vec<String> {
        forms(section).iter().map(|form| fold(section.name, is_open, form)).collect()
    };
    let mut folds: Vec<_> = sections.iter().map(folded).enumerate().filter(|(_, forms)| !forms.is_empty()).collect();
    let count = folds.len();
    let (mut room, mut shown) = (room.saturating_sub(LAST_LINE), Vec::new());
    let equal_share = room / count.max(1);
    folds.sort_by_cached_key(|(index, forms)| {
        let is_long = forms.first().is_some_and(|form| length(form) > equal_share);
        (is_long, Reverse(sections.get(*index).map(urgency)))
    });
    for (done, (index, forms)) in folds.into_iter().enumerate() {
        let share = room / (count - done);
        if let Some(form) = forms.into_iter().find(|form| length(form) <= share) {
            room -= length(&form);
            shown.push((index, form));
        }
    }
    let left_out = count - shown.len();
    shown.sort_unstable();
    let mut text: String = shown.into_iter().map(|(_, form)| form).collect();
    if left_out > 0 {
        text += &format!(
            "\nThe details of {left_out} workspaces are left out, because a comment has at most {LIMIT} characters. To read them, \
             call `plangate show` with the id behind the workspace.\n"
        );
    }
    text
}

fn fold(name: &str, is_open: bool, text: &str) -> String {
    let open = if is_open { " open" } else { "" };
    format!("\n<details{open}><summary>{}</summary>\n\n{text}\n</details>\n", html_code(&inert(name)))
}

/// The details at several lengths, the longest first. Empty if the summary has everything.
fn forms(section: &Section<'_>) -> Vec<String> {
    match section.content {
        SectionContent::Failed(why) if why.trim().lines().count() > 1 => vec![quoted(why)],
        SectionContent::Run { view, .. } if view.run.status == Status::NoChanges || view.run.projection.is_none() => {
            Vec::new()
        }
        SectionContent::Run { view, change: Some(change) } => of_change(section, view, change),
        SectionContent::Run { view, change: None } => {
            let show = code(&format!("plangate show {}", view.run.id));
            vec![format!("**The change is too long for a comment.** Read it before you decide: {show}\n")]
        }
        _ => Vec::new(),
    }
}

/// A text of several lines. GitLab executes commands such as `/close` at the beginning of a line, also in some code blocks.
fn quoted(text: &str) -> String {
    let lines = text.trim().lines().map(|line| format!("  {}", inert_line(line)));
    fenced("text", &lines.collect::<Vec<_>>().join("\n"))
}

fn of_change(section: &Section<'_>, view: &RunView, change: &ProjectionView<'_>) -> Vec<String> {
    let overview = Overview::from_run(change, &view.run);
    let findings = findings(view, Some(change));
    let facts = facts_of(view, &findings, Some(&overview));
    let facts: String = facts.iter().filter(|fact| !SHOWN.contains(&fact.kind)).map(fact_row).collect();
    let whole = overview.text(&TextStyle { marks: Marks::Diff, narrow: true, ..TextStyle::default() });
    let mut forms = Vec::new();
    if length(&whole) <= LIMIT {
        let below = settings_line(&findings) + &decisions(section, view);
        forms.push(format!("{facts}{}\n{}{below}", shown_row(&overview), fenced("diff", &whole)));
    }
    // A decision needs the whole change, so a summary has no commands for it.
    let show = code(&format!("plangate show {}", view.run.id));
    let summary = |lines| {
        let outline = fenced("text", &overview.outline(lines).join("\n"));
        format!(
            "**This is a summary, because the change is too long.** Read the whole change before you decide: {show}\n\n{outline}"
        )
    };
    forms.extend(OUTLINES.map(|lines| format!("{facts}\n{}", summary(lines))));
    forms.extend(OUTLINES.last().map(|lines| summary(*lines)));
    forms
}

/// The commands that approve or reject the run, if it waits for approval.
fn decisions(section: &Section<'_>, view: &RunView) -> String {
    let mut text = commands(view);
    if let Some(digest) = view.projection_digest().filter(|_| section.can_decide && !text.is_empty()) {
        let name = inert(section.name);
        let reject = code(&format!("/plangate reject {name} REASON"));
        text += &match view.run.approvers() {
            None => {
                let approve = code(&format!("/plangate approve {name} {digest}"));
                format!("\nOr in a comment: {approve} or {reject}\n")
            }
            Some(_) => format!("\nYou can reject it in a comment, too: {reject}\n"),
        };
    }
    text
}
