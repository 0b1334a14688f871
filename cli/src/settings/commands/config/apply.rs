//! `plangate config apply`

use plangate_api::ErrorCode;

use crate::api::Api;
use crate::args::config::ConfigApply;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::output::interrupt::Interruptible;
use crate::settings::commands::config::folder_request::FolderRequest;
use crate::settings::commands::config::plan;
use crate::settings::commands::config::report::{Report, Stage};
use crate::settings::config_folder::ConfigFolder;

/// Makes the documents of a source those of a folder, after a person has seen and confirmed the changes. Interrupted, the same command continues.
pub(super) fn apply(api: &Api<'_>, console: &Console, args: &ConfigApply) -> Result<Exit, CliError> {
    if !args.yes && !console.can_ask() {
        return Err(CliError::Usage("cannot ask for confirmation without a terminal: add --yes".to_owned()));
    }
    let folder = ConfigFolder::read(&args.folder.folder)?;
    if !folder.problems.is_empty() {
        return plan::print(console, &folder, &Report::of_files(folder.problems.clone()));
    }
    let request = FolderRequest::new(api, console, folder, &args.folder)?;
    let mut report = Report::default();
    if !args.yes {
        report = request.plan(api)?;
        if !report.has_changes() || report.has_problems() {
            return plan::print(console, &request.folder, &report);
        }
        if !is_confirmed(console, &request, &report)? {
            return canceled(console, &report);
        }
    }
    match write(api, console, &request, !args.yes, &mut report) {
        Ok(true) => {}
        Ok(false) => return canceled(console, &report),
        Err(error) => {
            if report.done() > 0 {
                console.note(&report.next_step());
            }
            return Err(error);
        }
    }
    if console.json {
        console.out_json(&report)?;
    } else {
        let paint = console.paint;
        let new = if args.yes { report.details(&request.folder, paint) } else { report.problems(paint) };
        console.out(&format!("{new}\n{}", report.summary(Stage::Applied)))?;
    }
    Ok(report.exit())
}

/// Writes the documents, and adds what became of them to the report. If a person `confirms` the changes, the control plane writes only those.
/// Returns whether the person has confirmed all.
fn write(
    api: &Api<'_>,
    console: &Console,
    request: &FolderRequest,
    confirms: bool,
    report: &mut Report,
) -> Result<bool, CliError> {
    let interruptible = Interruptible::new();
    let mut done = None;
    while !report.is_over() {
        interruptible.update(report.next_step());
        let seen = if confirms { report.digest() } else { None };
        match request.apply(api, console, seen) {
            Err(error) if confirms && error.is(ErrorCode::ChangeMoved) => {
                let planned = request.plan(api)?;
                if planned.digest() == seen {
                    return Err(error);
                }
                // After a lost answer, only what remains is planned.
                let goes_on = planned.has_problems() || report.has_all_of(&planned) || {
                    console.note("plangate's configuration changed after you confirmed; review the updated changes");
                    is_confirmed(console, request, &planned)?
                };
                report.add(planned);
                if !goes_on {
                    return Ok(false);
                }
            }
            answer => {
                report.add(answer?);
                let before = done.replace(report.done());
                if !report.is_over() && before.is_some_and(|before| report.done() <= before) {
                    return Err(CliError::Machine("`plangate config apply` stopped making progress: the last request saved none of the remaining configuration documents. Documents that were saved earlier stay saved. See what remains with `plangate config plan`, then run the command again".to_owned()));
                }
                console.status(&report.progress());
            }
        }
    }
    Ok(true)
}

fn is_confirmed(console: &Console, request: &FolderRequest, planned: &Report) -> Result<bool, CliError> {
    // On standard error, because standard output is for the result.
    console.note(&format!(
        "{}\n{}",
        planned.details(&request.folder, console.err_paint),
        planned.summary(Stage::Planned)
    ));
    console.ask("Apply these configuration changes?")
}

/// Ends the command after a no.
fn canceled(console: &Console, report: &Report) -> Result<Exit, CliError> {
    if console.json {
        console.out_json(report)?;
    }
    console.note(&if report.done() == 0 { "not applied".to_owned() } else { report.next_step() });
    Ok(Exit::Canceled)
}
