//! `plangate show`

use std::path::Path;

use plangate_api::{AnnotationView, RedactedPlanAnswer, RunView};
use plangate_overview::RunSummary;
use plangate_page::{Page, RunPart};
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlanView;
use plangate_terminal::style::Tone;
use serde::Serialize;

use crate::api::Api;
use crate::args::show::{ChangeArguments, Show};
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};
use crate::runs::projection::VerifiedRedactedPlan;
use crate::runs::stored_secrets;
use crate::runs::{change, engine_error, facts, projection, run_events, run_view, state_lock};

/// The output of `show --json`.
#[derive(Serialize)]
struct ShowOutput {
    run: RunView,
    projection: Option<RedactedPlanAnswer>,
    /// The same as `projection`, unless an old release has stored the plan in format 1 alone.
    #[serde(skip_serializing_if = "Option::is_none")]
    whole_projection: Option<RedactedPlanAnswer>,
    annotations: Vec<AnnotationView>,
}

/// Shows the record, the annotations and the projection of a run.
///
/// # Errors
/// The API refuses, or the projection has another digest than expected.
pub(crate) fn show(api: &Api<'_>, console: &Console, args: &Show) -> Result<Exit, CliError> {
    let run = api.run(&find(api, console, args.run.as_ref(), Candidates::Newest)?)?;
    if run.run.guardrails.as_ref().is_some_and(stored_secrets::is_affected) {
        console.note(&format!("warning: this run was {}", stored_secrets::WARNING));
    }
    if let Some(file) = &args.change.html {
        write_page(api, console, &run, file)?;
        return Ok(Exit::Success);
    }
    if args.plan_json {
        print_plan_json(api, console, &run)?;
        return Ok(Exit::Success);
    }
    let projection = if args.no_projection { None } else { projection::fetch_if_present(api, &run)? };
    let change = projection.as_ref().map(VerifiedRedactedPlan::view).transpose()?;
    if args.markdown && !console.json {
        console.out(&plangate_comment::of_run(&run, change.as_ref()))?;
        return Ok(Exit::Success);
    }
    // The record of an ended run never changes, so annotations are audit events.
    let annotations = match run_events::annotations(api, &run.run) {
        Ok(annotations) => annotations,
        Err(error) => {
            // The record is useful without them, but annotations from an invalid chain are not shown.
            let warning = console.err_paint.tone(Tone::Bad, "annotations are not shown:");
            console.note(&format!("{warning} {error}"));
            Vec::new()
        }
    };
    if console.json {
        let whole = match &projection {
            Some(projection) if run.whole_projection.is_some() => Some(projection.to_answer()?),
            _ => None,
        };
        let projection = projection.as_ref().map(VerifiedRedactedPlan::to_answer).transpose()?;
        console.out_json(&ShowOutput { run, projection, whole_projection: whole, annotations })?;
        return Ok(Exit::Success);
    }
    let now = clock::now()?;
    let summary = run.summary(change.as_ref());
    let mut head = if args.record {
        run_view::record(&run, now, console.paint)
    } else {
        run_view::summary(&run, &summary, now, (console.paint, console.width()))
    };
    let waits = run.run.status == Status::AwaitingApproval;
    head += &state_lock::found(&run.run, now);
    if !annotations.is_empty() {
        head += &format!("\n{}", run_view::annotations(&annotations, console.paint));
    }
    if let Some(error) = engine_error::of(api, &run) {
        head += &format!("\n{error}");
    }
    let (Some(projection), Some(overview)) = (&projection, &summary.overview) else {
        head.extend((!args.record).then(|| facts::verdict(&summary)));
        console.out(&head)?;
        return Ok(Exit::Success);
    };
    let heading = console.paint.tone(Tone::Strong, "Changes");
    // The command that approves follows only the whole change.
    let how = ChangeArguments { full: args.change.full || waits, ..args.change.clone() };
    change::print(console, overview, &how, &format!("{head}\n{heading}\n"))?;
    if how.only.is_empty() {
        console.out(&change::next_steps(api, &run.run, projection.digest(), now))?;
    } else if waits {
        console.out("\nThis is only a part of the change. Read it without --only before you decide.\n")?;
    }
    console.out(&facts::verdict(&summary))?;
    Ok(Exit::Success)
}

/// Prints the plan of a run for scanners. A run without changes has no projection, and gets a plan without resources.
fn print_plan_json(api: &Api<'_>, console: &Console, view: &RunView) -> Result<(), CliError> {
    let run = &view.run;
    if run.projection.is_none() && run.status == Status::NoChanges {
        return change::print_plan_json(console, &RedactedPlanView::without_changes(run.options.clone()));
    }
    if run.projection.is_none() && run.status.is_terminal() {
        return Err(CliError::Usage(format!("{} has ended as `{}`, without a plan", run.id, run.status)));
    }
    change::print_plan_json(console, &projection::fetch(api, view)?.view()?)
}

/// Writes the page of a run, which needs a change.
fn write_page(api: &Api<'_>, console: &Console, run: &RunView, file: &Path) -> Result<(), CliError> {
    let projection = projection::fetch(api, run)?;
    let change = projection.view()?;
    let summary = &RunSummary::new(&run.run, Some(&change), run.context());
    let Some(overview) = &summary.overview else { return Ok(()) };
    let part = RunPart { summary, console: run.console.as_deref(), at: clock::now()? };
    let heading = run.run.workspace_name();
    change::write_page(console, file, &Page { heading, run: Some(part), overview, projection: projection.digest() })
}
