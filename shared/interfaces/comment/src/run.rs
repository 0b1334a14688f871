//! The comment about one run, which a pipeline writes.

use plangate_api::RunView;
use plangate_base::display::{capital, inert};
use plangate_overview::{Fact, FactKind, Marks, Overview, RunSummary, TextStyle};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlanView;

use crate::LIMIT;
use crate::diffs::{Fold, fold};
use crate::facts::{fitting_rows, is_unfolded, settings_line, summarize};
use crate::first_screen::{self, FirstScreen};
use crate::markdown::{code, fenced, length, link};

/// The maximum number of lines in the summary of a long change.
const OUTLINE: usize = 40;

/// A longer change is folded, in lines.
const OPEN: usize = 30;

/// The hidden first line. The next comment for the same workspace replaces the comment that begins with it.
fn marker(run: &Run) -> String {
    format!("<!-- plangate {} -->", run.workspace)
}

/// The comment about one run. `change` is the verified projection, if there is one.
pub fn of_run(view: &RunView, change: Option<&RedactedPlanView<'_>>) -> String {
    let change = change.cloned().map(RedactedPlanView::for_public);
    let summary = summarize(view, change.as_ref(), None);
    let context = summary.facts.iter().filter(|fact| !is_unfolded(fact) && fact.kind != FactKind::Summary);
    let context: Vec<&Fact> = context.collect();
    let FirstScreen { rows, details: folded_facts, is_whole: has_all_facts } =
        first_screen::alerts(&summary.facts, None, false, LIMIT / 2);
    let facts = rows + &first_screen::summary(&summary.facts) + &folded_facts;
    let head = head(view, &summary, &facts) + &details(view, &context);
    let RunSummary { overview: Some(overview), findings, .. } = summary else { return bounded(&head, "") };
    let text = overview.text(&TextStyle { marks: Marks::Diff, narrow: true, ..TextStyle::default() });
    let whole = format!("{head}\n{}{}{}", folded(&text), settings_line(&findings), commands(view));
    if has_all_facts && length(&whole) <= LIMIT {
        return whole;
    }
    summarized(&view.run, &head, &overview)
}

fn head(view: &RunView, summary: &RunSummary<'_>, facts: &str) -> String {
    let run = &view.run;
    let name = inert(run.workspace_name());
    let mut text =
        format!("{}\n### plangate: {}, {}\n\n", marker(run), code(&name), run.qualified(run.status.in_words()));
    if run.projection.is_some() {
        text += &format!("{}\n\n", summary.tally());
    }
    text.extend(summary.verdict().map(|verdict| format!("{verdict}\n\n")));
    text += facts;
    text += if facts.ends_with("</details>\n") { "\n" } else { "" };
    let mut row = |label: &str, value: &str| text += &format!("- {}: {value}\n", capital(label));
    if let Some(failure) = &run.failure {
        row("failure", &format!("{} {}", code(failure.reason.code()), code(&inert(&failure.detail))));
    }
    if let Some(next) = &view.next_step {
        row("next", &code(&inert(next)));
    }
    if let Some(page) = view.page.as_ref().and_then(|page| link("the whole change", page)) {
        row("page", &page);
    }
    if let Some(console) = view.console.as_ref().and_then(|url| link("open the run", url)) {
        row("console", &console);
    }
    text
}

fn details(view: &RunView, context: &[&Fact]) -> String {
    let run = &view.run;
    let mut text = fitting_rows(context, LIMIT / 8).0;
    text += &format!("- Run: {}, {}, {}\n", code(run.id.as_str()), code(run.status.as_str()), run.kind);
    text.extend(view.projection_digest().map(|digest| format!("- Projection: {}\n", code(&digest.to_string()))));
    fold("Context", Fold::Closed, &text)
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
fn commands(view: &RunView) -> String {
    let run = &view.run;
    match view.digest_to_approve() {
        Some(digest) if run.status == Status::AwaitingApproval => format!(
            "\nRead the whole change, then approve or reject it (usually someone other than the proposer does):\n\n{}",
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

/// The head with the rest, unless both are too long.
fn bounded(head: &str, rest: &str) -> String {
    let whole = format!("{head}{rest}");
    if length(&whole) <= LIMIT {
        return whole;
    }
    format!("{head}\n**The rest is too long for a comment.** Read it with `plangate show`.\n")
}
