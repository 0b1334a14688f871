//! The one way from a directory and its entry in `plangate.yaml` to its backend, for every command.

use std::collections::BTreeSet;
use std::path::Path;

use plangate_bundle::{BackendInputs, BundleError, Limits, RootModule, Source, Value};
use plangate_records::settings::repository::Assignment;
use plangate_terragrunt::TerragruntUnit;

/// A root module with its backend.
pub(crate) struct ResolvedRoot {
    pub(crate) root: RootModule,
    pub(crate) unit: Option<TerragruntUnit>,
    /// Each environment variable whose default in `get_env` locates the state, with the setting that it decides.
    pub(crate) location_defaults: BTreeSet<(String, &'static str)>,
}

/// Resolves the backend of `source`, which has its variable values. Without the `terragrunt` binary, only a unit's files are read.
///
/// # Errors
/// A file is missing or does not parse, or the engines would refuse a value. `Backend::state` tells why a valid backend names
/// no state.
pub(crate) fn resolve(
    source: &Source,
    assignment: &Assignment,
    engine_workspace: &str,
    terragrunt: Option<&Path>,
) -> Result<ResolvedRoot, BundleError> {
    let limits = Limits::default();
    let entries = assignment.backend_config.iter().map(|entry| match entry.split_once('=') {
        Some((name, value)) => Ok(Value::Variable { name: name.to_owned(), value: value.to_owned() }),
        None => source.value_file(entry, &limits),
    });
    let backend_config = entries.collect::<Result<Vec<_>, _>>()?;

    let unit = TerragruntUnit::read(source, &limits)?;
    let root = match &unit {
        Some(unit) => unit.root_module(engine_workspace, &backend_config, terragrunt, &limits)?,
        None => {
            let inputs = BackendInputs { backend_config: &backend_config, ..BackendInputs::default() };
            RootModule::read(source, engine_workspace, inputs, &limits)?
        }
    };

    let defaults = unit.iter().flat_map(TerragruntUnit::location_defaults);
    let location_defaults = defaults.filter(|(_, setting)| !root.backend.given.contains(*setting)).collect();
    Ok(ResolvedRoot { root, unit, location_defaults })
}
