//! Finds what keeps a folder from running, without an engine or a network.

use std::collections::BTreeMap;

use crate::analysis::definitions::{Definitions, Files};
use crate::analysis::reads::Analysis;
use crate::building::dialects::dialects;
use crate::building::obstacles::{Obstacle, obstacles};
use crate::building::repository::{Gathered, gather};
use crate::building::terragrunt::unit::Unit;
use crate::configuration::check::walk;
use crate::configuration::values;
use crate::hcl::syntax::Expression;
use crate::{BundleError, CapturedModules, Dialect, LOCK_FILE_NAME, Limits, Source, Value};

/// The obstacles of a folder and its local modules, those that block first.
#[must_use]
pub fn examine(source: &Source, limits: &Limits) -> Vec<Obstacle> {
    match Unit::read(source, limits) {
        Ok(None) => examine_folder(source, limits),
        Ok(Some(unit)) => examine_unit(&unit, source, limits),
        Err(error) => vec![obstacle_of(source, error.reason(), true, &error.to_string())],
    }
}

fn obstacle_of(source: &Source, code: &'static str, blocks: bool, message: &str) -> Obstacle {
    let place = if source.folder().is_empty() { "." } else { source.folder() };
    Obstacle { code, blocks, place: place.to_owned(), message: message.to_owned() }
}

/// What the files of a unit and of its local module show. Generated files are only known after rendering.
fn examine_unit(unit: &Unit, source: &Source, limits: &Limits) -> Vec<Obstacle> {
    let mut found = unit.obstacles();
    if let Some(folder) = unit.module() {
        let tree = source.clone().with_folder(folder.clone()).tree();
        let files = Files { tree: &tree, dialect: Dialect::OpenTofu, is_excluded: &|_| false, limits };
        let given = values::expressions(&[Value::of_json(&unit.known_inputs())], &BTreeMap::new());
        let analysis = Analysis::of(files, &mut Definitions::default(), &BTreeMap::new(), &given, true);
        found.extend(analysis.error.iter().map(|error| obstacle_of(source, error.reason(), true, &error.to_string())));
        if !tree.disk(&folder).is_dir() {
            found.push(obstacle_of(source, "terragrunt", true, "the folder of `source` does not exist"));
        }
        let mut by_cause: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        if let Some(definition) = analysis.modules.first().map(|root| &root.definition) {
            for address in definition.blocks.keys() {
                let Some(name) = address.strip_prefix("variable.").filter(|name| unit.can_give(name)) else { continue };
                let is_sensitive = definition.argument(address, "sensitive") == Some(&Expression::Bool(true));
                let cause =
                    is_sensitive.then(|| "is for a sensitive variable".to_owned()).or_else(|| unit.doubt_about(name));
                cause.into_iter().for_each(|cause| by_cause.entry(cause).or_default().push(name));
            }
        }
        found.extend(by_cause.iter().map(|(cause, names)| {
            let message =
                format!("the workspace needs `secrets` for `{}`, because the input {cause}", names.join("`, `"));
            obstacle_of(source, "values", false, &message)
        }));
        found.extend(obstacles(std::slice::from_ref(&analysis)));
    }
    found.sort_by_key(|obstacle| !obstacle.blocks);
    found
}

fn examine_folder(source: &Source, limits: &Limits) -> Vec<Obstacle> {
    let obstacle = |code, blocks, message: &str| obstacle_of(source, code, blocks, message);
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
        found.insert(0, obstacle(error.reason(), true, &error.to_string()));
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
