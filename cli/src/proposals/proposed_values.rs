//! The values that a proposal gives to the variables of a folder: those of `plangate.yaml`, then those of the arguments.

use std::io;
use std::path::Path;

use plangate_base::ids::WorkspaceId;
use plangate_bundle::{Source, Value};
use plangate_records::settings::repository::Assignment;

use crate::api::Api;
use crate::api::settings;
use crate::args::values::{ValueArgument, ValueArguments};
use crate::error::CliError;
use crate::format::inert;
use crate::repository::assigned_values;

/// The values for a folder with this assignment.
pub(crate) fn proposed_values(
    source: &Source,
    assignment: Option<&Assignment>,
    arguments: &ValueArguments,
) -> Result<Vec<Value>, CliError> {
    let mut values = assignment.map_or(Ok(Vec::new()), |assignment| assigned_values(source, assignment))?;
    values.extend(read_values(&source.planned(), arguments)?);
    Ok(values)
}

/// The assignment of the folder to the workspace `id`, which the proposer has `named`.
pub(crate) fn assignment<'a>(
    api: &Api<'_>,
    assignments: &'a [Assignment],
    named: &str,
    id: &WorkspaceId,
) -> Result<Option<&'a Assignment>, CliError> {
    let has_values = |assignment: &&Assignment| {
        !assignment.var_files.is_empty() || !assignment.variables.is_empty() || !assignment.env.is_empty()
    };
    if let Some(found) = assignments.iter().find(|assignment| assignment.workspace == named) {
        return Ok(Some(found));
    }
    // One of the two can be the name, and the other one the id.
    for assignment in assignments.iter().filter(has_values) {
        if settings::workspace_id(api, &assignment.workspace)? == *id {
            return Ok(Some(assignment));
        }
    }
    Ok(None)
}

/// Reads the values that a proposal of `folder` gives to variables.
fn read_values(folder: &Path, values: &ValueArguments) -> Result<Vec<Value>, CliError> {
    let read = |value: &ValueArgument| match value {
        ValueArgument::File(path) => {
            let name = path.to_string_lossy().into_owned();
            let content =
                std::fs::read(path).map_err(|source| CliError::read(inert(&name), explained(source, folder, path)))?;
            Ok(Value::File { name, content })
        }
        ValueArgument::Variable(text) => match text.split_once('=') {
            Some((name, value)) if !name.trim().is_empty() => {
                Ok(Value::Variable { name: name.trim().to_owned(), value: value.to_owned() })
            }
            _ => Err(CliError::Usage(format!("`--var {}` has no value: write `--var NAME=VALUE`", inert(text)))),
        },
    };
    values.0.iter().map(read).collect()
}

/// The error for a variable file, with the right path if it was written relative to the proposed folder, as after `-chdir`.
fn explained(error: io::Error, folder: &Path, path: &Path) -> io::Error {
    let meant = folder.join(path);
    if error.kind() != io::ErrorKind::NotFound || !meant.is_file() {
        return error;
    }
    let current = std::env::current_dir().unwrap_or_default();
    let meant = meant.strip_prefix(current).unwrap_or(&meant).to_string_lossy().into_owned();
    let reason = format!("the path is relative to the current directory; did you mean `{}`?", inert(&meant));
    io::Error::new(io::ErrorKind::NotFound, reason)
}
