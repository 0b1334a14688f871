//! The comment about one run, which a pipeline writes.

use plangate_base::display::{inert, moment_utc};
use plangate_overview::{Explained, Fact, Marks, Overview, Tense, TextStyle, Waiting, Weight, facts, settings};
use plangate_projection::ProjectionView;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_wire::RunView;

use crate::markdown::{code, fenced, length, link, sentences};
use crate::{LIMIT, findings};

/// The maximum number of lines in the summary of a long change.
const OUTLINE: usize = 40;

/// A longer change is folded, in lines.
const OPEN: usize = 30;

/// The last fact, if the whole change follows.
pub(crate) fn shown_row(overview: &Overview) -> String {
    let shown = overview.shown("below");
    // Only redacted changes are named here, and their addresses must not be read as markup.
    format!("- shown: {}\n", if overview.unreadable.is_empty() { shown } else { code(&shown) })
}

/// The hidden first line. The next comment for the same workspace replaces the comment that begins with it.
fn marker(run: &Run) -> String {
    format!("<!-- plangate {} -->", run.workspace)
}

/// The comment about one run. `change` is the verified projection, if there is one.
#[must_use]
pub fn of_run(view: &RunView, change: Option<&ProjectionView<'_>>) -> String {
    let overview = change.map(|change| Overview::from_run(change, &view.run));
    let findings = findings(view, change);
    let head = head(view, &findings, overview.as_ref());
    let Some(overview) = overview else { return bounded(&head, "") };
    let text = overview.text(&TextStyle { marks: Marks::Diff, narrow: true, ..TextStyle::default() });
    let whole =
        format!("{head}{}\n{}{}{}", shown_row(&overview), folded(&text), settings_line(&findings), commands(view));
    if length(&whole) <= LIMIT {
        return whole;
    }
    summarized(&view.run, &head, &overview)
}

fn head(view: &RunView, findings: &[Explained], overview: Option<&Overview>) -> String {
    let run = &view.run;
    let name = inert(run.workspace_name());
    let mut text =
        format!("{}\n### plangate: {}, {}\n\n", marker(run), code(&name), run.qualified(run.status.in_words()));
    if let Some(overview) = overview {
        let summary = overview.summary.trim_start_matches("Plan: ").trim_end_matches('.');
        let tally = overview.tally(Tense::of(run));
        text += &format!("{}\n\n", if tally.is_empty() { summary } else { &tally });
    }
    for fact in facts_of(view, findings, overview) {
        text += &fact_row(&fact);
    }
    let mut row = |label: &str, value: &str| text += &format!("- {label}: {value}\n");
    if let Some(failure) = &run.failure {
        row("failure", &format!("{} {}", code(failure.reason.code()), code(&inert(&failure.detail))));
    }
    if let Some(next) = &view.next_step {
        row("next", &code(&inert(next)));
    }
    if let Some(page) = view.page.as_ref().and_then(|page| link("the whole change", page)) {
        row("page", &page);
    }
    row("run", &format!("{}, {}, {}", code(run.id.as_str()), code(run.status.as_str()), run.kind));
    if let Some(digest) = view.projection_digest() {
        row("projection", &code(&digest.to_string()));
    }
    text
}

/// The facts of a decision. A run that is queued later does not update the comment, so it never says that none waits.
pub(crate) fn facts_of(view: &RunView, findings: &[Explained], overview: Option<&Overview>) -> Vec<Fact> {
    let waiting = view.waiting();
    let waiting = Waiting { queued: waiting.queued.filter(|count| *count > 0), ..waiting };
    facts(&view.run, overview, findings, waiting)
}

pub(crate) fn fact_row(fact: &Fact) -> String {
    let text = match (fact.label, fact.at) {
        (_, Some(at)) => sentences(&format!("{} {}", fact.text, moment_utc(at))),
        ("lock" | "approval" | "also", _) => sentences(&fact.text),
        _ => code(&fact.text),
    };
    let text = if fact.weight == Weight::Danger { format!("**{text}**") } else { text };
    format!("- {}{}: {text}\n", fact.sign(), fact.label)
}

/// The settings of the policy behind the findings, below the change.
pub(crate) fn settings_line(findings: &[Explained]) -> String {
    settings(findings).map_or(String::new(), |names| format!("\nPolicy settings: {}\n", code(&names)))
}

/// The change in a block, which is folded if it is long.
fn folded(text: &str) -> String {
    let lines = text.lines().count();
    let block = fenced("diff", text);
    if lines <= OPEN {
        return block;
    }
    format!("<details><summary>All changes, {lines} lines</summary>\n\n{block}\n</details>\n")
}

/// The commands that approve or reject the run, if it waits for approval.
pub(crate) fn commands(view: &RunView) -> String {
    let run = &view.run;
    match view.projection_digest() {
        Some(digest) if run.status == Status::AwaitingApproval => format!(
            "\nTo decide after reading all of it (usually not the proposer):\n\n{}",
            fenced(
                "text",
                &format!(
                    "plangate approve {id} --projection {digest}\nplangate reject {id} --reason TEXT",
                    id = run.id
                )
            )
        ),
        _ => String::new(),
    }
}

/// The comment for a change that is too long: what happens to the resources of each type. It has no commands to decide,
/// because a decision needs the whole change.
fn summarized(run: &Run, head: &str, overview: &Overview) -> String {
    let outline = overview.outline(OUTLINE).join("\n");
    let whole = code(&format!("plangate show {}", run.id));
    bounded(
        head,
        &format!(
            "\n**This is a summary, because the change is too long for a comment.** Read the whole change before you decide: {whole}\n\n{}",
            fenced("text", &outline)
        ),
    )
}

/// The head with the rest, or a shortened head if both are too long. Only very long findings make the head that long.
fn bounded(head: &str, rest: &str) -> String {
    let whole = format!("{head}{rest}");
    if length(&whole) <= LIMIT {
        return whole;
    }
    let kept: Vec<&str> = head.lines().take_while(|line| !line.starts_with("```")).collect();
    format!("{}\n\n**The rest is too long for a comment.** Read it with `plangate show`.\n", kept.join("\n"))
}
