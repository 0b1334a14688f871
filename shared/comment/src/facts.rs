//! The summary of a run as a pull request may see it, and its rows in Markdown.

use plangate_base::display::{capital, moment_utc, truncate};
use plangate_findings::ChangeVerdicts;
use plangate_overview::{
    Fact, FactKind, Finding, RunContext, RunSummary, SeverityCounts, Weight, brief_verdicts, describe_omitted,
    settings, severity_sign,
};
use plangate_projection::ProjectionView;
use plangate_wire::RunView;

use crate::markdown::{code, sentences, take_fitting};

/// One finding with many sentences must not displace the others.
const MAX_DETAIL_CHARS: usize = 3_000;

/// Leaves out what the readers of a repository are not known to be allowed to see.
pub(crate) fn summarize<'a>(view: &'a RunView, plan: Option<&'a ProjectionView<'a>>) -> RunSummary<'a> {
    let upstream = Vec::from_iter(view.upstream.iter().filter(|comparison| comparison.from_same_repository).cloned());
    RunSummary::new(&view.run, plan, RunContext { upstream: &upstream, ..view.context() })
}

/// Writes as many of the first `facts` as fit into `room`, and then what is missing. Also returns whether nothing is.
pub(crate) fn fitting_rows(facts: &[&Fact], room: usize) -> (String, bool) {
    let (rows, missing) = take_fitting(facts.iter().copied().map(fact_row), room);
    match facts.split_at(facts.len() - missing) {
        (_, []) => (rows, true),
        (_, omitted) => (format!("{rows}- **Left out to fit a comment:** {}.\n", describe_omitted(omitted)), false),
    }
}

/// Writes one item of a list.
pub(crate) fn fact_row(fact: &Fact) -> String {
    let text = match fact.at {
        Some(at) => sentences(&format!("{} {}", fact.text, moment_utc(at))),
        None if fact.is_prose() || matches!(fact.kind, FactKind::Lock | FactKind::Approval) => sentences(&fact.text),
        None => code(&fact.text),
    };
    let text = if fact.weight == Weight::Danger { format!("**{text}**") } else { text };
    let mut workspaces = (!fact.workspaces.is_empty()).then(|| sentences(&format!("in {}", fact.workspaces)));
    // After "here, and there", the name would seem to say where "there" is.
    let place = workspaces
        .take_if(|_| fact.kind == FactKind::Comparison)
        .map(|place| format!(" ({place})"))
        .unwrap_or_default();
    let mut row = format!("- {}{}{place}: {text}", fact.sign(), capital(&fact.label.to_lowercase()));

    let location =
        Vec::from_iter(workspaces.into_iter().chain((!fact.resources.is_empty()).then(|| code(&fact.resources))));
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
pub(crate) fn findings_cell(severities: SeverityCounts, verdicts: &ChangeVerdicts) -> String {
    let findings = severities.highest().map(|(highest, _)| format!("{}{severities}", severity_sign(highest)));
    let others = brief_verdicts(verdicts, findings.is_some());
    match Vec::from_iter(findings.into_iter().chain(others)).join(", ") {
        text if text.is_empty() => "None".to_owned(),
        text => capital(&text),
    }
}
