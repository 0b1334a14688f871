//! Prints a change, and the facts of a decision about it. Writes the page for browsers.

use std::path::Path;

use plangate_api::RunView;
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_overview::{Content, Mark, Marks, Overview, Tense, TextStyle};
use plangate_page::Page;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::{RedactedPlanView, plan_json};
use plangate_terminal::sheet::is_narrow;
use plangate_terminal::style::Paint;

use crate::api::Api;
use crate::args::show::ChangeArguments;
use crate::clock;
use crate::error::CliError;
use crate::format::inert;
use crate::output::console::Console;
use crate::runs::projection::VerifiedRedactedPlan;
use crate::runs::{facts, projection, state_lock, who_approves};

/// Prints a change on standard output, after `head`. On a terminal, a long one opens the pager.
pub(crate) fn print(console: &Console, overview: &Overview, how: &ChangeArguments, head: &str) -> Result<(), CliError> {
    let text = format!("{head}{}", text(overview, how, (console.paint, console.width()), console.is_terminal()));
    console.page(&text)
}

/// Prints a change as a plan document of the engines.
///
/// # Errors
/// The projection has no such form, or the output cannot be written.
pub(crate) fn print_plan_json(console: &Console, change: &RedactedPlanView<'_>) -> Result<(), CliError> {
    let document =
        plan_json(change).ok_or_else(|| CliError::Projection("its attribute paths are inconsistent".to_owned()))?;
    console.out_exact(&document)
}

/// Prints the change of a run that was planned, and what a person needs to decide on it.
pub(crate) fn print_planned(
    api: &Api<'_>,
    console: &Console,
    view: &RunView,
    projection: &VerifiedRedactedPlan,
) -> Result<(), CliError> {
    let (run, now) = (&view.run, clock::now()?);
    let change = projection.view()?;
    let summary = view.summary(Some(&change));
    if let Some(overview) = &summary.overview {
        print(console, overview, &ChangeArguments::everything(), "\n")?;
    }
    let question = facts::question(&summary, now, (console.paint, console.width()));
    console.out(&format!(
        "\n{question}\n{}{}",
        next_steps(api, run, projection.digest(), now),
        facts::verdict(&summary)
    ))
}

/// How to decide on a run, and what is in the way of its apply. Empty unless the run waits for approval.
pub(crate) fn next_steps(api: &Api<'_>, run: &Run, projection: Digest, now: Timestamp) -> String {
    if run.status != Status::AwaitingApproval {
        return String::new();
    }
    if run.is_ready_for_merge() {
        return format!("\nTo keep the merge from applying this plan:\n  plangate reject {} --reason TEXT\n", run.id);
    }
    let warning = state_lock::warning(run, now).map_or(String::new(), |warning| format!("\n{warning}"));
    format!("{warning}\n{}", who_approves::how_to_decide(api, &run.id, projection))
}

/// What an apply has done, as its plan lists it: the numbers of resources, and the outputs. `None` if there is no readable
/// projection.
pub(crate) fn applied(api: &Api<'_>, view: &RunView) -> Option<String> {
    let projection = projection::fetch_if_present(api, view).ok()??;
    let overview = Overview::of(&projection.view().ok()?);
    let outputs = overview.outputs.iter().map(|output| {
        let value = match &output.content {
            _ if output.mark == Mark::Remove => "(removed)",
            Content::Value(value) | Content::Change(_, value) if value == plangate_plan::display::UNKNOWN => {
                "(set by this apply)"
            }
            Content::Value(value) | Content::Change(_, value) => value.as_str(),
            Content::Rows(_) => "(several lines)",
        };
        format!("  {} = {value}\n", output.path)
    });
    let outputs: String = outputs.collect();
    let heading = if outputs.is_empty() { "" } else { "outputs:\n" };
    Some(format!("{}\n{heading}{outputs}", overview.tally(Tense::Done)))
}

/// The change as text. Only a terminal gets long values shortened.
pub(crate) fn text(
    overview: &Overview,
    how: &ChangeArguments,
    (paint, width): (Paint, Option<usize>),
    terminal: bool,
) -> String {
    let marks = if paint.0 { Marks::Colour } else { Marks::Plain };
    overview.text(&TextStyle { marks, brief: terminal && !how.full, narrow: is_narrow(width), only: &how.effects() })
}

/// Writes a page to the file that `--html` names; `-` is standard output.
pub(crate) fn write_page(console: &Console, file: &Path, page: &Page<'_>) -> Result<(), CliError> {
    write_html(console, file, &page.html(), &format!("the change: {}", page.overview.summary))
}

/// The same for any page. `content` describes it.
pub(crate) fn write_html(console: &Console, file: &Path, html: &str, content: &str) -> Result<(), CliError> {
    if file == Path::new("-") {
        return console.out(html);
    }
    let name = inert(&file.to_string_lossy());
    std::fs::write(file, html).map_err(|source| CliError::Write { path: name.clone(), source })?;
    console.note(&format!("{name} contains {content}"));
    Ok(())
}
