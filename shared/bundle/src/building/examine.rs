//! Finds what keeps a folder from running, without an engine or a network.

use std::collections::BTreeMap;

use crate::analysis::reads::Analysis;
use crate::building::dialects::dialects;
use crate::building::obstacles::{Obstacle, obstacles};
use crate::building::repository::{Gathered, gather};
use crate::configuration::check::walk;
use crate::configuration::values;
use crate::{BundleError, CapturedModules, LOCK_FILE_NAME, Limits, Source};

/// The obstacles of a folder and its local modules, those that block first.
#[must_use]
pub fn examine(source: &Source, limits: &Limits) -> Vec<Obstacle> {
    let place = if source.folder().is_empty() { "." } else { source.folder() };
    let obstacle =
        |code, blocks, message: &str| Obstacle { code, blocks, place: place.to_owned(), message: message.to_owned() };
    let mut found = Vec::new();
    let examined = gather(source, &CapturedModules::none(), None, limits).and_then(|Gathered { tree, remarks, analyses, excluded, .. }| {
        found = obstacles(&analyses);
        found.extend(remarks.iter().map(|remark| obstacle("files", false, remark)));
        let mut has_providers = false;
        for dialect in dialects(&tree) {
            let walked = walk(&tree, dialect, limits, &mut |_, _, _| Ok(None))?;
            values::found(&tree, &walked.variables, limits)?;
            has_providers |= !walked.providers.is_empty();
        }
        if has_providers && !tree.layout.has_entry(&tree.in_planned(LOCK_FILE_NAME)) {
            let message = "there is no lock file: `propose` makes one, and a person decides on each new provider version. Commit one to avoid that";
            found.push(obstacle("no-lock-file", false, message));
        }
        let unset = unset_variables(source, &analyses, limits).join("`, `");
        if !unset.is_empty() {
            let message = format!("no file gives a value to `{unset}`: use `var_files` or `secrets` (docs/guides/repositories.md#variables-and-secrets)");
            found.push(obstacle("values", false, &message));
        }
        excluded.map_or(Ok(()), |path| Err(BundleError::ConfigurationExcluded { path }))
    });
    if let Err(error) = examined {
        let code = if matches!(error, BundleError::TerragruntUnit { .. }) { "terragrunt" } else { error.reason() };
        found.insert(0, obstacle(code, true, &error.to_string()));
    }
    found
}

/// The variables of the folder that have neither a default nor a value.
fn unset_variables<'a>(source: &Source, analyses: &'a [Analysis], limits: &Limits) -> Vec<&'a str> {
    let Some(root) = analyses.first().and_then(|analysis| analysis.modules.first()) else { return Vec::new() };
    let given = values::expressions(&source.all_values(&|_| false, limits), &BTreeMap::new());
    let required =
        root.definition.blocks.keys().filter(|address| root.definition.argument(address, "default").is_none());
    required.filter_map(|address| address.strip_prefix("variable.")).filter(|name| !given.contains_key(*name)).collect()
}
