//! `plangate config`: the configuration of the gate as a folder, and changes that wait for a second person.

mod apply;
mod changes;
mod export;
mod folder_request;
mod plan;
mod report;
mod transfer;

use crate::api::Api;
use crate::args::config::ConfigCommand;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;

/// Runs a command about the configuration.
pub(crate) fn config(api: &Api<'_>, console: &Console, command: ConfigCommand) -> Result<Exit, CliError> {
    match command {
        ConfigCommand::Plan(args) => plan::plan(api, console, &args),
        ConfigCommand::Apply(args) => apply::apply(api, console, &args),
        ConfigCommand::Export(args) => export::export(api, console, &args),
        ConfigCommand::Transfer(args) => transfer::transfer(api, console, &args),
        ConfigCommand::Changes { change } => changes::changes(api, console, change.as_ref()),
        ConfigCommand::Accept(args) => changes::accept(api, console, &args),
        ConfigCommand::Reject(args) => changes::reject(api, console, &args),
    }
}
