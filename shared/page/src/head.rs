//! What a person needs for the decision, and how to decide.

use plangate_base::display::inert;
use plangate_base::time::Timestamp;
use plangate_overview::{Fact, FactKind, Finding, RunSummary, Weight};
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::wording::State;

use crate::markup::Html;
use crate::{Page, RunPart};

/// Writes the beginning of the page.
pub(crate) fn write(html: &mut Html, page: &Page<'_>) {
    html.raw("<header>\n<h1>").text(&inert(page.heading)).raw("</h1>\n");
    if let Some(RunPart { summary: RunSummary { run, .. }, .. }) = &page.run {
        html.raw("<p class=").raw(tone(run.status)).raw(">").text(&run.qualified(run.status.in_words())).raw("\n");
    }
    html.raw("<p class=tally>").text(&page.tally()).raw("\n");
    for note in &page.overview.notes {
        html.raw("<p class=notice>").text(note).raw("\n");
    }
    if let Some(part) = &page.run {
        html.raw("<dl>\n");
        write_facts(html, &part.summary.facts);
        write_times(html, part);
        html.raw("</dl>\n");
    }
    html.raw("</header>\n");
}

const fn tone(status: Status) -> &'static str {
    match status.state() {
        State::Waiting => "waits",
        State::Failed => "ended",
        State::Running => "status",
        State::Passed => "passed",
    }
}

pub(crate) fn write_facts(html: &mut Html, facts: &[Fact]) {
    let mut last = "";
    for fact in facts {
        if let FactKind::Finding(severity) = fact.kind {
            html.raw("<dt><span class=\"severity ")
                .raw(severity.code())
                .raw("\">")
                .text(fact.label)
                .raw("</span><dd class=finding>");
        } else {
            if fact.label != last {
                html.raw("<dt>").text(fact.label);
            }
            html.raw(value_tag(fact.weight));
        }
        last = fact.label;

        match fact.text.split_once("://").filter(|_| fact.is_link) {
            Some((_, shown)) => html.raw("<a").attribute("href", &fact.text).raw(">").text(shown).raw("</a>"),
            None if fact.is_prose() => html.prose(&fact.text),
            None => html.text(&fact.text),
        };
        if let Some(at) = fact.at {
            time(html.raw(if fact.text.is_empty() { "" } else { " " }), at);
        }

        let location = fact.location();
        if !location.is_empty() {
            html.raw(" <small>").text(&location).raw("</small>");
        }
        if !fact.detail.is_empty() {
            html.raw("<small>").prose(&fact.detail).raw("</small>");
        }
    }
}

/// The tag that begins the text of a fact.
pub(crate) const fn value_tag(weight: Weight) -> &'static str {
    match weight {
        Weight::Plain => "<dd>",
        Weight::Notice => "<dd class=notice>",
        Weight::Danger => "<dd class=danger>",
    }
}

fn write_times(html: &mut Html, part: &RunPart<'_>) {
    let run = part.summary.run;
    if let Some(decision) = &run.decision {
        let choice = match decision.choice {
            Choice::Approve => "approved by ",
            Choice::Reject => "rejected by ",
        };
        html.raw("<dt>decided<dd>").raw(choice).text(decision.by.name()).raw(", ");
        time(html, decision.at);
    }
    if let Some(ended) = run.ended_at {
        html.raw("<dt>ended<dd>");
        time(html, ended);
    }
}

/// A time in UTC. The script writes it in the reader's time zone.
pub(crate) fn time(html: &mut Html, at: Timestamp) {
    let text = at.to_string();
    html.raw("<time").attribute("datetime", &text).raw(">");
    html.text(&text.replace('T', " ").replace('Z', " UTC")).raw("</time>\n");
}

/// The findings with the settings behind them, for people who work on the policy.
pub(crate) fn write_settings(html: &mut Html, findings: &[Finding]) {
    if findings.is_empty() {
        return;
    }
    html.raw("<details id=settings><summary>Findings and their settings in the policy</summary><ul>");
    for finding in findings {
        html.raw("<li>").text(&finding.with_code());
    }
    html.raw("</ul></details>\n");
}

/// Writes the end of the page: how to decide, and what was shown.
pub(crate) fn write_end(html: &mut Html, page: &Page<'_>) {
    let digest = page.projection.to_string();
    html.raw("<footer>\n");
    if let Some(RunPart { summary: RunSummary { run, findings, .. }, at }) = &page.run {
        write_settings(html, findings);
        let id = run.id.as_str();
        if run.status == Status::AwaitingApproval {
            html.raw("<h2>To decide (usually not the proposer)</h2>\n<pre>plangate approve ")
                .text(id)
                .raw(" --projection ")
                .text(&digest);
            html.raw("\nplangate reject ").text(id).raw(" --reason TEXT</pre>\n");
        }
        html.raw("<p>").text(id).raw(", as of ");
        time(html, *at);
    }
    html.raw("<p>projection ").text(&digest).raw("\n</footer>\n");
}
