//! The folded parts of the comment: the diffs, and the runs with the commands that decide them.

use std::collections::BTreeSet;

use plangate_base::display::{count, inert, inert_line};
use plangate_overview::{DiffSection, Marks, TextStyle};
use plangate_records::run::lifecycle::Status;
use plangate_wire::RunView;

use super::model::{Entry, Section, SectionContent};
use crate::LIMIT;
use crate::markdown::{code, fenced, html_code, length, link, take_fitting};

/// The lines of the summaries of a diff that is too long, from the longest to the shortest.
const OUTLINE_LINES: [usize; 4] = [40, 10, 5, 3];
/// A single diff of at most this many lines is not folded.
const MAX_OPEN_LINES: usize = 30;

/// The diffs that fit.
pub(super) struct Diffs {
    pub(super) text: String,
    /// The positions of the runs of which a part is missing.
    pub(super) incomplete: BTreeSet<usize>,
}

/// Each diff gets the same share of the room, and what the short ones leave goes to the long ones.
pub(super) fn diffs(sections: &[DiffSection], mut room: usize) -> Diffs {
    let style = TextStyle { marks: Marks::Diff, narrow: true, ..TextStyle::default() };
    let mut wholes = Vec::from_iter(sections.iter().enumerate().map(|(index, section)| {
        let text = section.text(&style);
        let is_open = sections.len() == 1 && text.lines().nth(MAX_OPEN_LINES).is_none();
        (index, section, fold(&html_code(&section.title), is_open, &fenced("diff", &text)))
    }));
    wholes.sort_by_key(|(.., whole)| whole.len());

    let mut shown = Vec::new();
    let mut incomplete = BTreeSet::new();
    for (done, (index, section, whole)) in wholes.into_iter().enumerate() {
        let share = room / (sections.len() - done);
        if length(&whole) > share {
            incomplete.extend(&section.runs);
        }
        let mut forms = std::iter::once(whole).chain(OUTLINE_LINES.into_iter().map(|lines| outline(section, lines)));
        if let Some(form) = forms.find(|form| length(form) <= share) {
            room -= length(&form);
            shown.push((index, form));
        }
    }

    shown.sort_unstable();
    let mut text: String = shown.iter().map(|(_, form)| form.as_str()).collect();
    if let missing @ 1.. = sections.len() - shown.len() {
        text += &format!(
            "\nLeft out, because a comment has at most {LIMIT} characters: {}.\n",
            count(missing as u64, "diff")
        );
    }
    Diffs { text, incomplete }
}

fn outline(section: &DiffSection, lines: usize) -> String {
    let outline = fenced("text", &section.overview.outline(lines).join("\n"));
    fold(
        &html_code(&section.title),
        false,
        &format!("**This is a summary, because the change is too long.**\n\n{outline}"),
    )
}

pub(super) fn fold(title: &str, is_open: bool, text: &str) -> String {
    let open = if is_open { " open" } else { "" };
    format!("\n<details{open}><summary>{title}</summary>\n\n{text}\n</details>\n")
}

/// Folds the errors of the pipeline of which the table has only the first line.
pub(super) fn errors(sections: &[Section<'_>], room: usize) -> String {
    let folds = sections.iter().filter_map(|section| match section.content {
        SectionContent::Failed(why) if why.trim().lines().nth(1).is_some() => {
            Some(fold(&html_code(&format!("Error in {}", inert(section.name))), false, &quoted(why)))
        }
        _ => None,
    });
    take_fitting(folds, room).0
}

/// A text of several lines. GitLab executes commands such as `/close` at the beginning of a line, also in some code blocks.
fn quoted(text: &str) -> String {
    let lines = text.trim().lines().map(|line| format!("  {}", inert_line(line)));
    fenced("text", &lines.collect::<Vec<_>>().join("\n"))
}

/// Lists the workspaces. A decision needs the whole change, so only a run that `is_shown` has commands for one.
pub(super) fn runs(entries: &[Entry<'_>], steps: &[String], is_shown: impl Fn(usize) -> bool, room: usize) -> String {
    let line = |(entry, step): (&Entry<'_>, &String)| {
        let Section { name, folder, content, .. } = entry.section;
        let mut line = format!("- {}", code(&inert(name)));
        line.extend((!folder.is_empty()).then(|| format!(" in {}", code(&inert(folder)))));
        let mut below = String::new();
        if let SectionContent::Run { view, change } = content {
            let page = view.page.as_ref().and_then(|page| link("the whole change", page));
            line += &format!(" ({})", Vec::from_iter(page.into_iter().chain([code(view.run.id.as_str())])).join(", "));
            below = match entry.position {
                Some(position) if change.is_some() && is_shown(position) => decisions(entry.section, view),
                Some(_) => {
                    format!("  - The change is too long for a comment. Read it with `plangate show {}`\n", view.run.id)
                }
                None => String::new(),
            };
        }
        line.extend((!step.is_empty()).then(|| format!(". {step}")));
        format!("{line}\n{below}")
    };
    if let (text, 0) = take_fitting(entries.iter().zip(steps).map(line), room) {
        return text;
    }

    let short = entries.iter().map(|Entry { section, .. }| match section.content {
        SectionContent::Run { view, .. } => format!("- {} (`{}`)\n", code(&inert(section.name)), view.run.id),
        _ => format!("- {}\n", code(&inert(section.name))),
    });
    match take_fitting(short, room) {
        (text, 0) => text,
        (text, more) => format!("{text}- and {more} more. `plangate runs` lists their runs.\n"),
    }
}

fn decisions(section: &Section<'_>, view: &RunView) -> String {
    let Some(digest) = view.projection_digest().filter(|_| view.run.status == Status::AwaitingApproval) else {
        return String::new();
    };
    let id = &view.run.id;
    let name = inert(section.name);

    let mut approve = format!("`plangate approve {id} --projection {digest}`");
    let mut reject = format!("`plangate reject {id} --reason TEXT`");
    if section.can_decide {
        reject = code(&format!("/plangate reject {name} REASON"));
        if view.run.approvers().is_none() {
            approve = format!("{} or {approve}", code(&format!("/plangate approve {name} {digest}")));
        }
    }
    format!("  - Approve: {approve}\n  - Reject: {reject}\n")
}
