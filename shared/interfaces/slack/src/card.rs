//! What the cards of one run and of several have in common: their first line, their notification, and how much they show.

use plangate_base::display::{capital, inert, truncate};
use plangate_base::purpose::PullRequestId;
use plangate_overview::{Fact, FactKind, GroupSummary, Severity, VerdictLine, Weight, describe_omitted, severity_sign};
use plangate_records::run::Run;
use serde_json::Value;

use crate::facts::{self, bold, link, text};
use crate::message::ApprovalRoute;
use crate::text::escaped;

/// What a phone shows of findings and diff, beside a card's heading and buttons.
const MAX_PHONE_LINES: usize = 30;
const PHONE_COLUMNS: usize = 50;

const MAX_TITLE_CHARS: usize = 150;
/// For each part of a row of a summary.
const MAX_SUMMARY_CHARS: usize = 300;
/// About as many as Slack takes. Only the first have their place.
const MAX_SEVERE_ROWS: usize = 30;
const MAX_DETAILED_ROWS: usize = 4;
const MAX_WARNING_ROWS: usize = 6;

/// Returns the parts of the first line: the title, which is `fallback` for a run without one, and the pull request.
pub(crate) fn heading(run: &Run, fallback: &str) -> Vec<Value> {
    let title = title(run).unwrap_or_else(|| truncate(&inert(fallback), MAX_TITLE_CHARS));
    let source = pull_request(run).into_iter().flat_map(|source| [text(" · "), source]);
    std::iter::once(bold(&run.qualified(&title))).chain(source).collect()
}

/// Returns the end of the first line of a card that waits.
pub(crate) fn proposer(run: &Run) -> Value {
    text(&format!(" · {}", run.listed_author()))
}

fn title(run: &Run) -> Option<String> {
    Some(truncate(&inert(run.title()?), MAX_TITLE_CHARS)).filter(|title| !title.trim().is_empty())
}

fn pull_request(run: &Run) -> Option<Value> {
    let url = run.purpose.as_ref().and_then(|purpose| purpose.pull_request.as_ref());
    // The job names this URL, and the card of a pull request must not lead anywhere else.
    let planned_for = match &run.on_merge {
        Some(on_merge) if run.awaits_merge() => Some(&on_merge.pull_request),
        _ => None,
    };
    let url = url.filter(|url| planned_for.is_none_or(|id| PullRequestId::of(url).is_some_and(|of| of.is_same(id))));
    let name = |id: &PullRequestId| format!("{}#{}", inert(id.repository.as_str()), id.number);
    let label = match run.pull_request().map(|source| &source.id).or(planned_for) {
        Some(id) => name(id).split_once('/')?.1.to_owned(),
        // Its commit only happens to be that of a merge.
        None if run.makes_current() => return None,
        None if run.restores_earlier_files() => return None,
        // The proposer names this URL, so the text shows where it leads.
        None => match run.pull_request_id().or_else(|| PullRequestId::of(url?)) {
            Some(id) => name(&id),
            None => inert(url?.as_str().split_once("://")?.1),
        },
    };

    let label = truncate(&label, MAX_SUMMARY_CHARS);
    Some(url.map_or_else(|| text(&label), |url| link(url.as_str(), &label)))
}

/// Returns the text of a notification. Slack reads markup in it, so its control characters are written out.
pub(crate) fn notification(worst: Option<Severity>, run: Option<&Run>, status: &str) -> String {
    let severity = worst.map(|worst| format!("{}{}: ", severity_sign(worst), capital(worst.code())));
    let title = run.and_then(title).map(|title| format!("{title} · "));
    escaped(&format!("{}{}{}", severity.unwrap_or_default(), title.unwrap_or_default(), inert(status)))
}

/// The line that counts findings, and what was not checked.
pub(crate) fn counts(verdict: VerdictLine) -> Option<Value> {
    let counts = if verdict.resources.is_some() { verdict.to_counts() } else { verdict.to_string() };
    (!counts.is_empty()).then(|| text(&format!(" · {counts}")))
}

/// Removes the rows that only repeat the heading.
pub(crate) fn drop_repeated(facts: &mut Vec<Fact>, run: &Run) {
    facts.retain(|fact| match fact.kind {
        FactKind::Purpose => Some(&fact.text) != title(run).as_ref(),
        FactKind::Proposer => fact.text != run.proposer.listed(),
        FactKind::Approval => !run.awaits_merge(),
        _ => !fact.is_link || !fact.workspaces.is_empty(),
    });
}

/// Returns the blocks with every row that an approval has to follow, and then `change`. `None` if a card has no room for them.
///
/// Without review links a card is all that some approvers get. It then has the whole context too, and can be as long as Slack allows.
pub(crate) fn whole(facts: &[Fact], change: Vec<Value>, route: ApprovalRoute) -> Option<Vec<Value>> {
    // The diff says what changes.
    let facts = &Vec::from_iter(facts.iter().filter(|fact| fact.kind != FactKind::Summary).cloned());
    if route != ApprovalRoute::ReviewLink {
        return Some([facts::complete_blocks(facts)?, change].concat());
    }

    let is_needed = |fact: &&Fact| fact.needs_attention() || fact.weight != Weight::Plain || is_always_shown(fact);
    let blocks = [facts::complete_blocks(&Vec::from_iter(facts.iter().filter(is_needed).cloned()))?, change].concat();
    (blocks.iter().map(lines_on_phone).sum::<usize>() <= MAX_PHONE_LINES).then_some(blocks)
}

const fn is_always_shown(fact: &Fact) -> bool {
    matches!(fact.kind, FactKind::Agreed | FactKind::Expiry)
}

fn lines_on_phone(block: &Value) -> usize {
    fn words(value: &Value) -> String {
        match value.get("text").or_else(|| value.get("elements")).unwrap_or(value) {
            Value::String(words) => words.clone(),
            Value::Array(parts) => parts.iter().map(words).collect(),
            inner if inner != value => words(inner),
            _ => String::new(),
        }
    }
    words(block).lines().map(|line| line.chars().count().div_ceil(PHONE_COLUMNS).max(1)).sum()
}

/// The kinds of rows in a summary. Each has its own room, so that many rows of one kind do not hide another.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RowKind {
    Summary,
    Warning,
    Severe,
    Finding,
    Unchecked,
    Notice,
    Context,
}

impl RowKind {
    fn of(fact: &Fact) -> Option<Self> {
        match fact.kind {
            FactKind::Summary => Some(Self::Summary),
            _ if fact.is_severe() => Some(Self::Severe),
            FactKind::Finding(_) => Some(Self::Finding),
            FactKind::Unreviewable if fact.weight == Weight::Plain => None,
            FactKind::Unchecked => Some(Self::Unchecked),
            FactKind::Forbidden | FactKind::Unreviewable => Some(Self::Warning),
            _ if fact.weight == Weight::Danger => Some(Self::Warning),
            _ if is_always_shown(fact) => Some(Self::Context),
            _ => fact.needs_attention().then_some(Self::Notice),
        }
    }

    /// Whether such a row gives way before any severe headline or warning does.
    const fn is_minor(self) -> bool {
        matches!(self, Self::Finding | Self::Unchecked | Self::Notice)
    }

    /// `severe` is the number of critical and high headlines that are shown.
    const fn max_rows(self, severe: usize) -> usize {
        match self {
            Self::Severe => severe,
            Self::Warning => MAX_WARNING_ROWS,
            Self::Summary => GroupSummary::MAX_SUMMARY_ROWS,
            Self::Finding => 3_usize.saturating_sub(severe),
            Self::Unchecked | Self::Notice | Self::Context => 2,
        }
    }
}

/// Returns the blocks with the first rows of each kind, for a card that does not have the whole change. The others are counted.
pub(crate) fn summary(facts: &[Fact], route: ApprovalRoute) -> Vec<Value> {
    // Review leads to all details, so such a card has only headlines, and counts what was not checked.
    let is_kept = |fact: &&Fact| !matches!(fact.kind, FactKind::Unchecked | FactKind::Expiry);
    let headline = |fact: &Fact| {
        if !fact.is_finding() {
            return fact.clone();
        }
        // Only their workspaces tell equal headlines apart.
        let is_repeated = fact.is_severe() && facts.iter().filter(|other| other.text == fact.text).nth(1).is_some();
        let workspaces = if is_repeated { fact.workspaces.clone() } else { String::new() };
        Fact { place: String::new(), open_detail: String::new(), workspaces, ..fact.clone() }
    };
    let headlines =
        (route == ApprovalRoute::ReviewLink).then(|| Vec::from_iter(facts.iter().filter(is_kept).map(headline)));
    let facts = headlines.as_deref().unwrap_or(facts);

    let severe = facts.iter().filter(|fact| fact.is_severe()).count();
    let mut attempts = (1..=severe.min(MAX_SEVERE_ROWS)).rev().map(|shown| summary_with(facts, shown, shown < severe));
    attempts.find(|blocks| facts::fit(blocks)).unwrap_or_else(|| summary_with(facts, severe.min(1), severe > 1))
}

fn summary_with(facts: &[Fact], severe: usize, is_cut: bool) -> Vec<Value> {
    let cuts_warnings =
        facts.iter().filter(|fact| RowKind::of(fact) == Some(RowKind::Warning)).count() > MAX_WARNING_ROWS;
    let mut shown = Vec::new();
    let mut omitted = Vec::new();
    for (fact, kind) in facts.iter().filter_map(|fact| Some((fact, RowKind::of(fact)?))) {
        let position = shown.iter().filter(|earlier| RowKind::of(earlier) == Some(kind)).count();
        if position >= kind.max_rows(severe) || ((is_cut || cuts_warnings) && kind.is_minor()) {
            omitted.push(fact);
            continue;
        }
        let mut row = Fact { links: Vec::new(), ..fact.to_brief() };
        if position >= MAX_DETAILED_ROWS {
            row.resources.clear();
        }
        if !fact.is_finding() || (is_cut && position >= MAX_DETAILED_ROWS) {
            row.detail.clear();
        }
        shown.push(row);
    }

    shown.extend((!omitted.is_empty()).then(|| Fact::new("not shown", describe_omitted(&omitted), Weight::Notice)));
    facts::blocks(&shown, MAX_SUMMARY_CHARS)
}

#[cfg(test)]
#[path = "card_tests.rs"]
mod tests;
