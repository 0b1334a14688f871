//! Folded diffs that fit the room that a comment has left.

use std::collections::BTreeSet;

use plangate_base::display::count;
use plangate_overview::{DiffSection, Marks, TextStyle};

use crate::LIMIT;
use crate::markdown::{fenced, html_code, length};

/// The lines of the summaries of a diff that is too long, from the longest to the shortest.
const OUTLINE_LINES: [usize; 4] = [40, 10, 5, 3];
/// A single diff of at most this many lines is not folded.
const MAX_OPEN_LINES: usize = 30;

/// The diffs that fit.
pub(crate) struct Diffs {
    pub(crate) text: String,
    /// The positions of the runs of which a part is missing.
    pub(crate) incomplete: BTreeSet<usize>,
}

/// How diffs are folded.
#[derive(Clone, Copy, Default)]
pub(crate) struct DiffLayout<'a> {
    /// Whether the only diff stands outside of a fold.
    pub(crate) is_open: bool,
    /// The title of the only fold, in plain words.
    pub(crate) title: Option<&'a str>,
}

fn diff_text(section: &DiffSection) -> String {
    let style = TextStyle { marks: Marks::Diff, narrow: true, ..TextStyle::default() };
    section.text_with(&style, |table| table.has_new_values)
}

/// Whether there is one diff, which says what changes as briefly as a summary.
pub(crate) fn is_short(sections: &[DiffSection]) -> bool {
    // Each resource has a line, and a large diff is not worth writing twice.
    matches!(sections, [only] if only.overview.groups.len() <= MAX_OPEN_LINES && diff_text(only).lines().nth(MAX_OPEN_LINES).is_none())
}

/// Each diff gets the same share of the room, and what the short ones leave goes to the long ones.
pub(crate) fn diffs(sections: &[DiffSection], layout: DiffLayout<'_>, mut room: usize) -> Diffs {
    let title = |section: &DiffSection| match layout.title {
        Some(title) if sections.len() == 1 => title.to_owned(),
        _ => html_code(&section.title),
    };
    let mut wholes = Vec::from_iter(sections.iter().enumerate().map(|(index, section)| {
        let text = fenced("diff", &diff_text(section)) + &old_values(section);
        // Among several workspaces, only the title says which have this diff.
        let is_bare = layout.is_open && layout.title.is_some();
        let initially = if layout.is_open { Fold::Open } else { Fold::Closed };
        (index, section, if is_bare { text } else { fold(&title(section), initially, &text) })
    }));
    wholes.sort_by_key(|(.., whole)| whole.len());

    let mut shown = Vec::new();
    let mut incomplete = BTreeSet::new();
    for (done, (index, section, whole)) in wholes.into_iter().enumerate() {
        let share = room / (sections.len() - done);
        if length(&whole) > share {
            incomplete.extend(&section.runs);
        }
        let mut forms = std::iter::once(whole)
            .chain(OUTLINE_LINES.into_iter().map(|lines| outline(section, &title(section), lines)));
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

fn old_values(section: &DiffSection) -> String {
    let tables = Vec::from_iter(section.tables.iter().filter(|table| !table.has_new_values).map(ToString::to_string));
    if tables.is_empty() {
        String::new()
    } else {
        fold("Old values by workspace", Fold::Closed, &fenced("text", &tables.join("\n\n")))
    }
}

fn outline(section: &DiffSection, title: &str, lines: usize) -> String {
    let outline = fenced("text", &section.overview.outline(lines).join("\n"));
    fold(title, Fold::Closed, &format!("**This is a summary, because the change is too long.**\n\n{outline}"))
}

#[derive(Clone, Copy)]
pub(crate) enum Fold {
    Open,
    Closed,
}

pub(crate) fn fold(title: &str, initially: Fold, text: &str) -> String {
    let open = match initially {
        Fold::Open => " open",
        Fold::Closed => "",
    };
    format!("\n<details{open}><summary>{title}</summary>\n\n{text}\n</details>\n")
}
