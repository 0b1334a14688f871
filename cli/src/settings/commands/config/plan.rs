//! `plangate config plan`

use crate::api::Api;
use crate::args::config::FolderArguments;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::settings::commands::config::folder_request::FolderRequest;
use crate::settings::commands::config::report::{Report, Stage};
use crate::settings::config_folder::ConfigFolder;

/// Shows what a folder would change.
pub(super) fn plan(api: &Api<'_>, console: &Console, args: &FolderArguments) -> Result<Exit, CliError> {
    let folder = ConfigFolder::read(&args.folder)?;
    if !folder.problems.is_empty() {
        return print(console, &folder, &Report::of_files(folder.problems.clone()));
    }
    let request = FolderRequest::new(api, console, folder, args)?;
    print(console, &request.folder, &request.plan(api)?)
}

/// Prints a plan, or the problems of a folder that cannot be applied.
pub(super) fn print(console: &Console, folder: &ConfigFolder, report: &Report) -> Result<Exit, CliError> {
    if console.json {
        console.out_json(report)?;
    } else {
        console.out(&format!("{}\n{}", report.details(folder, console.paint), report.summary(Stage::Planned)))?;
    }
    Ok(report.exit())
}
