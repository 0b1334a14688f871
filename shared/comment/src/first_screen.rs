//! What a reader of a comment sees before any click: what changes, and the headlines. Their details are folded.

use plangate_base::display::count;
use plangate_overview::{Fact, FactKind, Weight};

use crate::diffs::fold;
use crate::facts::{fitting_rows, is_unfolded};
use crate::markdown::{length, sentences};

/// The room for medium and low headlines. If they need more, all of them are folded.
const MAX_MINOR_WORDS: usize = 36;

/// Writes the lines that say what changes.
pub(crate) fn summary(facts: &[Fact]) -> String {
    let lines = facts.iter().filter(|fact| fact.kind == FactKind::Summary).map(|fact| sentences(&fact.text));
    // GitLab executes a line that begins with a slash, and a stored line can be anything.
    let lines = lines.filter(|line| line.starts_with(|first: char| first.is_ascii_alphanumeric()));
    lines.map(|line| format!("{line}\n\n")).collect()
}

/// Writes those of the `facts` that need attention. Also returns whether all of them fit into `room`.
pub(crate) fn alerts<'f>(facts: impl IntoIterator<Item = &'f Fact>, room: usize) -> (String, bool) {
    let facts: Vec<&Fact> = facts.into_iter().filter(|fact| is_unfolded(fact)).collect();
    let is_minor = |fact: &Fact| fact.is_finding() && !fact.is_severe();
    let minor_words = facts.iter().filter(|fact| is_minor(fact)).map(|fact| fact.text.split(' ').count() + 3);
    let folds_minor = minor_words.sum::<usize>() > MAX_MINOR_WORDS;

    let (mut open, mut folded) = (Vec::new(), Vec::new());
    for fact in facts.iter().copied() {
        let is_advice = fact.kind == FactKind::Unreviewable && fact.weight == Weight::Plain;
        let is_folded = is_advice || (folds_minor && is_minor(fact));
        let brief = (!is_folded).then(|| fact.to_brief());
        match &brief {
            Some(brief) if brief == fact => {}
            Some(brief) => {
                let detail = fact.detail.strip_prefix(&brief.detail).unwrap_or(&fact.detail).trim_start().to_owned();
                folded.push(Fact { label: "", detail, finding_count: 0, weight: Weight::Plain, ..fact.clone() });
            }
            None => folded.push(fact.clone()),
        }
        open.extend(brief);
    }

    let (rows, has_all_rows) = fitting_rows(&open.iter().collect::<Vec<_>>(), room);
    if folded.is_empty() {
        return (rows, has_all_rows);
    }
    let (details, has_all_details) =
        fitting_rows(&folded.iter().collect::<Vec<_>>(), room.saturating_sub(length(&rows)));
    let minor: u64 = facts.iter().filter(|fact| folds_minor && is_minor(fact)).map(|fact| fact.finding_count).sum();
    let title = if minor > 0 { format!("{}, and details", count(minor, "more finding")) } else { "Details".to_owned() };
    (rows + &fold(&title, false, &details), has_all_rows && has_all_details)
}
