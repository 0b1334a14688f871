//! The summary of a run as a pull request may see it, and its rows in Markdown.

use plangate_api::RunView;
use plangate_base::display::{capital, moment_utc, truncate};
use plangate_overview::{
    Fact, FactKind, Finding, RunContext, RunSummary, VerdictLine, Weight, describe_omitted, settings, severity_sign,
};
use plangate_redacted_plan::RedactedPlanView;

use crate::diffs::{Fold, fold};
use crate::markdown::{code, html_code, link, sentences, take_fitting};

/// One finding with many sentences must not displace the others.
const MAX_DETAIL_CHARS: usize = 3_000;
const MAX_TITLE_CHARS: usize = 200;

/// Leaves out what the readers of a repository are not known to be allowed to see.
pub(crate) fn summarize<'a>(
    view: &'a RunView,
    plan: Option<&'a RedactedPlanView<'a>>,
    directory: Option<&str>,
) -> RunSummary<'a> {
    let upstream = Vec::from_iter(view.upstream.iter().filter(|comparison| comparison.from_same_repository).cloned());
    let mut summary = RunSummary::new(&view.run, plan, RunContext { upstream: &upstream, directory, ..view.context() });
    // A plan lists them whether or not they have changed, and the diff has their effect.
    if let Some(overview) = &mut summary.overview {
        overview.variables.clear();
    }
    summary
}

/// Writes as many of the first `facts` as fit into `room`, and then what is missing. Also returns whether nothing is.
pub(crate) fn fitting_rows(facts: &[&Fact], room: usize) -> (String, bool) {
    let (rows, missing) = take_fitting(facts.iter().copied().map(fact_row), room);
    match facts.split_at(facts.len() - missing) {
        (_, []) => (rows, true),
        (_, omitted) => (format!("{rows}- **Left out to fit a comment:** {}.\n", describe_omitted(omitted)), false),
    }
}

fn fact_text(fact: &Fact) -> String {
    let text = match fact.at {
        Some(at) => sentences(&format!("{} {}", fact.text, moment_utc(at))),
        // People's own words and URLs are shown exactly.
        None if fact.kind == FactKind::Purpose || fact.is_link => code(&fact.text),
        None => sentences(&fact.text),
    };
    if fact.weight == Weight::Danger && !text.is_empty() { format!("**{text}**") } else { text }
}

/// Writes a fact of the first screen: `🔴 **Port 22 opens to the internet** · main.tf:21`.
pub(crate) fn headline_row(fact: &Fact) -> String {
    let is_named_by_sign = match fact.kind {
        FactKind::Finding(_) => fact.is_named_by_sign(),
        kind => kind == FactKind::Unreviewable && fact.weight == Weight::Notice,
    };
    let label = if is_named_by_sign { String::new() } else { format!("{}: ", capital(&fact.label.to_lowercase())) };
    let mut row = format!("{}{label}{}", fact.sign(), fact_text(fact));
    if !fact.workspaces.is_empty() {
        // After "here, and there", the name would seem to say where "there" is.
        let separator = if fact.kind == FactKind::Comparison { " · " } else { " " };
        row += &format!("{separator}{}", sentences(&format!("in {}", fact.workspaces)));
    }
    row.extend((!fact.resources.is_empty()).then(|| format!(" · {}", resources(fact))));

    match sentences(&truncate(&fact.detail, MAX_DETAIL_CHARS)) {
        detail if detail.is_empty() => row,
        // GitLab executes a line that begins with a slash.
        detail if detail.starts_with(|first: char| first.is_ascii_alphabetic()) => format!("{row}  \n{detail}"),
        detail => format!("{row}. {detail}"),
    }
}

/// Writes one item of a list. One without a label has the details of an earlier one.
pub(crate) fn fact_row(fact: &Fact) -> String {
    let text = fact_text(fact);
    let mut workspaces = (!fact.workspaces.is_empty()).then(|| sentences(&format!("in {}", fact.workspaces)));
    // After "here, and there", the name would seem to say where "there" is.
    let place = if fact.kind == FactKind::Comparison
        && let Some(place) = workspaces.take()
    {
        format!(" ({place})")
    } else {
        String::new()
    };
    let mut row = match fact.label {
        "" => format!("- **{text}**"),
        label => format!("- {}{}{place}: {text}", fact.sign(), capital(&label.to_lowercase())),
    };

    let location = Vec::from_iter(workspaces.into_iter().chain((!fact.resources.is_empty()).then(|| resources(fact))));
    if !location.is_empty() {
        row += &format!(" ({})", location.join(": "));
    }
    if !fact.detail.is_empty() {
        row += &format!(". {}", sentences(&truncate(&fact.detail, MAX_DETAIL_CHARS)));
    }
    row + "\n"
}

/// Names the policy settings behind the findings.
pub(crate) fn settings_line(findings: &[Finding]) -> String {
    settings(findings).map_or(String::new(), |names| format!("\nPolicy settings: {}\n", code(&names)))
}

/// Writes a table's cell: `🟠 1 high, 2 not checked`.
pub(crate) fn findings_cell(verdict: VerdictLine) -> String {
    match verdict.to_brief() {
        text if text.is_empty() => "None".to_owned(),
        text => format!("{}{}", verdict.worst().map_or("", severity_sign), capital(&text)),
    }
}

/// Whether a fact has a row of its own in the summary.
pub(crate) fn is_unfolded(fact: &Fact) -> bool {
    fact.needs_attention() && (fact.kind != FactKind::Comparison || fact.weight == Weight::Danger)
}

/// Folds the comparisons of workspaces below their result and the rarest difference. Also returns the other folded facts.
pub(crate) fn fold_comparisons<'f>(facts: impl IntoIterator<Item = &'f Fact>, room: usize) -> (String, Vec<&'f Fact>) {
    let folded = facts.into_iter().filter(|fact| !is_unfolded(fact) && fact.kind != FactKind::Summary);
    let (comparisons, others): (Vec<_>, _) = folded.partition(|fact| fact.kind == FactKind::Comparison);
    let Some((first, rest)) = comparisons.split_first() else { return (String::new(), others) };

    let named = [first].into_iter().chain(rest.iter().find(|fact| fact.needs_attention()));
    let title = Vec::from_iter(named.map(|fact| fact.text.replace('`', ""))).join(". ");
    (fold(&html_code(&truncate(&title, MAX_TITLE_CHARS)), Fold::Closed, &fitting_rows(&comparisons, room).0), others)
}

/// Writes the resources, with their files as links.
fn resources(fact: &Fact) -> String {
    let pieces =
        fact.with_links(&fact.resources).into_iter().map(|(text, url)| match (text.strip_suffix(" at "), url) {
            (_, Some(url)) => link(&code(text), url).unwrap_or_else(|| code(text)),
            (Some(addresses), None) => format!("{} at ", code(addresses)),
            (None, None) if text.starts_with([',', ' ']) => sentences(text),
            (None, None) => code(text),
        });
    pieces.collect()
}
