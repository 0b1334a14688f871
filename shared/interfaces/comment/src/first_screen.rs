//! What a reader of a comment sees before any click: the headlines, and what changes. Their details are folded.

use plangate_base::display::count;
use plangate_overview::{Fact, FactKind, VerdictLine, Weight, describe_omitted};

use crate::diffs::{Fold, fold};
use crate::facts::{fitting_rows, headline_row, is_unfolded};
use crate::markdown::{length, sentences, take_fitting};

/// The room for medium and low headlines. If they need more, all of them are folded.
const MAX_MINOR_WORDS: usize = 36;

/// The facts that need attention.
pub(crate) struct FirstScreen {
    pub(crate) rows: String,
    /// The fold with their details, and with those that have no row.
    pub(crate) details: String,
    /// Whether all of that has fitted.
    pub(crate) is_whole: bool,
}

/// Writes the lines that say what changes.
pub(crate) fn summary(facts: &[Fact]) -> String {
    let lines = facts.iter().filter(|fact| fact.kind == FactKind::Summary).map(|fact| sentences(&fact.text));
    // GitLab executes a line that begins with a slash, and a stored line can be anything.
    let lines = lines.filter(|line| line.starts_with(|first: char| first.is_ascii_alphanumeric()));
    match Vec::from_iter(lines).as_slice() {
        [] => String::new(),
        [line] => format!("{line}\n\n"),
        lines => format!("- {}\n\n", lines.join("\n- ")),
    }
}

/// Says how much plangate could judge, unless there are findings and the title of the folded diff says it.
pub(crate) fn coverage(verdict: Option<VerdictLine>, is_diff_open: bool) -> String {
    let Some(verdict) = verdict.filter(|verdict| is_diff_open || verdict.worst().is_none()) else {
        return String::new();
    };
    let text = match (verdict.unchecked(), verdict.judged()) {
        (0, _) if verdict.worst().is_some() => return String::new(),
        (0, _) => verdict.to_string(),
        (1, 0) => "Not checked: plangate cannot judge this change, so read it.".to_owned(),
        (_, 0) => "Not checked: plangate cannot judge these changes, so read them.".to_owned(),
        (unchecked, judged) => {
            format!("Not checked: {unchecked} of {} changes, marked in the diff.", unchecked + judged)
        }
    };
    format!("\n{text}\n")
}

/// The title of the fold with the diff of one plan.
pub(crate) fn plan_title(verdict: Option<VerdictLine>) -> String {
    let counts = verdict.filter(|verdict| verdict.worst().is_some()).map(|verdict| verdict.to_counts());
    counts.map_or_else(|| "Plan".to_owned(), |counts| format!("Plan: {counts}"))
}

/// Writes those of the `facts` that need attention. With a `verdict`, [`coverage`] speaks of what was not checked.
pub(crate) fn alerts<'f>(
    facts: impl IntoIterator<Item = &'f Fact>,
    verdict: Option<VerdictLine>,
    is_diff_open: bool,
    room: usize,
) -> FirstScreen {
    let mut facts: Vec<&Fact> = facts.into_iter().filter(|fact| is_unfolded(fact)).collect();
    facts.retain(|fact| {
        fact.kind != FactKind::Unchecked || verdict.is_none_or(|verdict| verdict.judged() > 0 && !is_diff_open)
    });
    let is_minor = |fact: &Fact| fact.is_finding() && !fact.is_severe();
    let minor_words = facts.iter().filter(|fact| is_minor(fact)).map(|fact| fact.text.split(' ').count() + 3);
    let folds_minor = minor_words.sum::<usize>() > MAX_MINOR_WORDS;

    let (mut open, mut folded) = (Vec::new(), Vec::new());
    for fact in facts.iter().copied() {
        let is_advice = fact.kind == FactKind::Unreviewable && fact.weight == Weight::Plain;
        let is_folded = is_advice || fact.kind == FactKind::Unchecked || (folds_minor && is_minor(fact));
        let brief = (!is_folded).then(|| fact.to_brief());
        match &brief {
            Some(brief) if brief == fact => {}
            Some(_) if fact.kind == FactKind::Cost => {
                folded.push(Fact { text: fact.detail.clone(), detail: String::new(), ..fact.clone() });
            }
            Some(brief) => {
                let detail = fact.detail.strip_prefix(&brief.detail).unwrap_or(&fact.detail).trim_start().to_owned();
                folded.push(Fact { label: "", detail, finding_count: 0, weight: Weight::Plain, ..fact.clone() });
            }
            None => folded.push(fact.clone()),
        }
        open.extend(brief);
    }

    let (mut rows, missing) = take_fitting(open.iter().map(|fact| headline_row(fact) + "\n\n"), room);
    if missing > 0 {
        let omitted = Vec::from_iter(open.iter().skip(open.len() - missing));
        rows += &format!("**Left out to fit a comment:** {}.\n\n", describe_omitted(&omitted));
    }
    if folded.is_empty() {
        return FirstScreen { rows, details: String::new(), is_whole: missing == 0 };
    }

    let (details, has_all_details) =
        fitting_rows(&folded.iter().collect::<Vec<_>>(), room.saturating_sub(length(&rows)));
    let minor: u64 = facts.iter().filter(|fact| folds_minor && is_minor(fact)).map(|fact| fact.finding_count).sum();
    let noun = if open.iter().any(Fact::is_finding) { "more finding" } else { "finding" };
    let title = if minor > 0 { format!("{}, and details", count(minor, noun)) } else { "Details".to_owned() };
    FirstScreen { rows, details: fold(&title, Fold::Closed, &details), is_whole: missing == 0 && has_all_details }
}
