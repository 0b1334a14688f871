//! `plangate log`

use std::time::Duration;

use plangate_api::{ErrorCode, LogAnswer};
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;

use crate::api::Api;
use crate::args::runs::{Log, PhaseName};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert_line;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};

/// After this many empty pages the log counts as read to its end. CloudWatch Logs can return an empty page before a
/// full one.
const EMPTY_PAGES: u32 = 5;

/// Prints the log of a phase; with `--follow` until the phase has ended.
pub(crate) fn log(api: &Api<'_>, console: &Console, args: &Log) -> Result<Exit, CliError> {
    let run = find(api, console, args.run.as_ref(), Candidates::Newest)?;
    let phase = match args.phase {
        Some(phase) => phase,
        None => last_phase(api, &run)?,
    };
    let path = ["v1", "runs", run.as_str(), "log", phase.as_str()];
    let mut cursor: Option<String> = None;
    let mut empty = 0;
    let mut is_empty = true;
    loop {
        let query: Vec<(&str, &str)> = cursor.iter().map(|cursor| ("cursor", cursor.as_str())).collect();
        let page: LogAnswer = match api.get(&path, &query) {
            Ok(page) => page,
            Err(error) if args.follow && error.is(ErrorCode::NotThereYet) => {
                wait(console, args, &run, "there is no log yet");
                continue;
            }
            Err(error) => return Err(error),
        };
        is_empty &= page.lines.is_empty();
        if console.json {
            // One line of JSON for each page.
            console.out_json(&page)?;
        } else {
            let text: String = page.lines.iter().map(|line| inert_line(line) + "\n").collect();
            if !text.is_empty() {
                console.out(&text)?;
            }
        }
        let moved = page.cursor != cursor;
        empty = if page.lines.is_empty() { empty + 1 } else { 0 };
        let at_end = page.cursor.is_none() || !moved || empty >= EMPTY_PAGES;
        if page.cursor.is_none() || (at_end && (page.complete || !args.follow)) {
            break;
        }
        if page.lines.is_empty() && args.follow && !page.complete {
            wait(console, args, &run, "the phase is still running");
        }
        cursor = page.cursor;
    }
    if is_empty {
        console.note(&why_empty(api, &run, phase));
    }
    Ok(Exit::Success)
}

/// The last phase that has begun.
fn last_phase(api: &Api<'_>, run: &RunId) -> Result<PhaseName, CliError> {
    let has_apply = api.run(run)?.run.apply.is_some();
    Ok(if has_apply { PhaseName::Apply } else { PhaseName::Plan })
}

/// Why a phase has no log. The caller may be allowed to read logs but not the record of the run.
fn why_empty(api: &Api<'_>, run: &RunId, phase: PhaseName) -> String {
    let Ok(view) = api.run(run) else { return "the log is empty".to_owned() };
    let status = view.run.status;
    match phase {
        PhaseName::Apply if view.run.apply.is_none() && status.is_terminal() => {
            format!("nothing was applied: the run has ended as `{status}`")
        }
        PhaseName::Apply if view.run.apply.is_none() => format!("nothing is applied yet: the run is `{status}`"),
        PhaseName::Plan if matches!(status, Status::Proposed | Status::Queued) => {
            format!("there is no plan yet: the run is `{status}`")
        }
        PhaseName::Plan if view.run.plan.is_none() && status.is_terminal() => {
            format!("there is no plan log: the run has ended as `{status}`")
        }
        _ => "the log is empty".to_owned(),
    }
}

fn wait(console: &Console, args: &Log, run: &RunId, why: &str) {
    console.status(&format!("{run} · {why}"));
    std::thread::sleep(Duration::from_secs_f64(args.interval));
}
