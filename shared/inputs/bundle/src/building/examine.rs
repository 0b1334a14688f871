//! Finds what keeps a folder from running, without an engine or a network.

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::{Block, Body, Expression};

use crate::analysis::definitions::{Definitions, Files};
use crate::analysis::listings::Listings;
use crate::analysis::reads::{Access, Analysis};
use crate::building::dialects::dialects;
use crate::building::ignore::IgnoreFile;
use crate::building::obstacles::{Obstacle, Remedy, obstacles, provider_of, with_downloaded, with_further_files};
use crate::building::pack;
use crate::building::placeholders::require_read_files;
use crate::building::repository::{Gathered, gather, gather_module, missing_module};
use crate::building::scan::{Rules, scan};
use crate::configuration::check::{join, walk};
use crate::configuration::manifest::{CAPTURED_MANIFEST, Captured, EngineManifest, Installed, package};
use crate::configuration::values;
use crate::content::tree::{Layout, Tree, is_above};
use crate::{BundleError, CapturedModules, Dialect, LOCK_FILE_NAME, Limits, Source, Value};

const NO_LOCK_FILE: &str = "there is no lock file: `plangate propose` generates one, and each new provider version then requires \
    manual approval. To avoid that, commit `.terraform.lock.hcl`";

/// The results of evaluating a Terragrunt unit that are needed to examine its module.
pub struct UnitSummary<'a> {
    /// The obstacles in the unit's own files.
    pub obstacles: Vec<Obstacle>,
    /// The configuration files that the unit adds to its module, each with its display name.
    pub added_files: Vec<(String, Body)>,
    /// The module's directory, if it is in the repository.
    pub module: Option<String>,
    /// The directory that Terragrunt copies with the module. `None` if the module keeps its place in the repository.
    pub copied: Option<String>,
    /// The inputs whose values are known.
    pub known_inputs: Value,
    /// The variables that the unit sets, if they are known.
    pub assigned_variables: Option<BTreeSet<String>>,
    /// Explains why the input for a variable, given by its name and block, must stay out of the bundle.
    pub secret_reason: &'a dyn Fn(&str, &Block) -> Option<String>,
}

/// The obstacles of a folder, its local modules and those that the engine has downloaded there, those that block first. For a folder that can be a Terragrunt
/// unit, call `plangate_terragrunt::examine`.
pub fn examine_plain(source: &Source, limits: &Limits) -> Vec<Obstacle> {
    let mut found = examine_folder(source, limits);
    let downloaded = downloaded_modules(source);
    if !downloaded.is_empty() {
        found = with_downloaded(found, &analyse_with(&downloaded, source, &given_values(source, limits), limits));
    }
    found.sort_by_key(|obstacle| !obstacle.blocks);
    found
}

/// Converts an error to an obstacle that blocks the folder of `source`.
pub fn to_obstacle(source: &Source, error: &BundleError) -> Obstacle {
    Obstacle::of_error(place(source), error)
}

fn place(source: &Source) -> &str {
    if source.folder().is_empty() { "." } else { source.folder() }
}

fn examine_folder(source: &Source, limits: &Limits) -> Vec<Obstacle> {
    let gathered = match gather(source, &CapturedModules::none(), None, limits) {
        Ok(gathered) => gathered,
        Err(error) => {
            // The refusal must not hide what comes after it.
            let analysis = analyse(source, &given_values(source, limits), limits);
            let mut found = vec![to_obstacle(source, &error)];
            found.extend(obstacles(&[analysis]));
            return found;
        }
    };
    let mut found = obstacles(&gathered.analyses);
    found.extend(gathered.remarks.iter().map(|remark| Obstacle::note("files", place(source), remark)));
    match notes_of_bundle(source, &gathered, limits) {
        Ok(notes) => found.extend(notes),
        Err(error) => found.insert(0, to_obstacle(source, &error)),
    }
    if let Some(path) = gathered.excluded {
        found.insert(0, to_obstacle(source, &BundleError::ConfigurationExcluded { path }));
    }
    found
}

/// Refuses what the bundler would, except for what it downloads first. Returns whether the configuration needs providers.
fn check_offline(tree: &Tree, limits: &Limits) -> Result<bool, BundleError> {
    let mut has_providers = false;
    for dialect in dialects(tree) {
        let walked = walk(tree, dialect, limits, &mut |_, _, _| Ok(None))?;
        values::found(tree, &walked.variables, limits)?;
        has_providers |= !walked.providers.is_empty();
    }
    match pack::check(tree, None, limits) {
        // The walk has found all local modules. A proposal fetches the others, and completes the lock file.
        Ok(_)
        | Err(
            BundleError::ModuleNotCaptured { .. }
            | BundleError::LockFileMissing { .. }
            | BundleError::LockFileWithoutH1 { .. },
        ) => {}
        Err(error) => return Err(error),
    }
    // Packing takes time, and only makes files smaller.
    if tree.layout.bytes() > limits.archive_bytes {
        pack::pack(tree, limits)?;
    }
    Ok(has_providers)
}

fn notes_of_bundle(source: &Source, gathered: &Gathered, limits: &Limits) -> Result<Vec<Obstacle>, BundleError> {
    let tree = &gathered.tree;
    let has_providers = check_offline(tree, limits)?;
    let mut notes = Vec::new();
    if has_providers && !tree.layout.has_entry(&tree.in_planned(LOCK_FILE_NAME)) {
        notes.push(Obstacle::note("no-lock-file", place(source), NO_LOCK_FILE));
    }
    if let Some(analysis) = gathered.analyses.first() {
        let given = given_values(source, limits).into_keys().collect();
        notes.extend(unset_variables(source, &root_blocks(analysis, &[]), &given));
    }
    Ok(notes)
}

/// Returns the obstacles of a unit, followed by those of its local module.
pub fn examine_unit(unit: UnitSummary<'_>, source: &Source, limits: &Limits) -> Vec<Obstacle> {
    let mut found = unit.obstacles;
    let further = unit.added_files;
    let has_lock_file = |folder: &Source| folder.planned().join(LOCK_FILE_NAME).is_file();
    let Some(folder) = unit.module else {
        found.extend(with_further_files(&[], &further));
        if !has_lock_file(source) {
            found.push(Obstacle::note("no-lock-file", place(source), NO_LOCK_FILE));
        }
        return found;
    };
    let module = source.clone().with_folder(folder);
    if !module.planned().is_dir() {
        found.push(Obstacle::refusal(
            "terragrunt",
            Remedy::Edit,
            place(source),
            "the directory that the Terragrunt unit's `source` points to does not exist",
        ));
    }
    let inputs = values::expressions(&[unit.known_inputs], &BTreeMap::new());
    let mut analysis = analyse(&module, &inputs, limits);
    let checked = match analysis.error.take() {
        Some(error) => Err(error),
        None => require_files_of_unit(source, &module, &analysis, &inputs, limits)
            .and_then(|()| require_copied(&module, &analysis, unit.copied.as_deref()))
            .and_then(|()| check_module_of_unit(&module, limits)),
    };
    if found.iter().all(|obstacle| obstacle.code != "bundle-not-checked-out") {
        found.extend(checked.err().map(|error| to_obstacle(source, &error)));
    }
    let blocks = root_blocks(&analysis, &further);
    found.extend(secret_inputs(unit.secret_reason, source, &blocks));
    found.extend(with_further_files(std::slice::from_ref(&analysis), &further));
    let in_modules = analysis.modules.iter().flat_map(|module| module.config.located_blocks());
    let mut providers = in_modules.map(|(_, block)| block).chain(blocks.iter().copied()).filter_map(provider_of);
    if providers.any(|name| name != "terraform") && !has_lock_file(source) && !has_lock_file(&module) {
        found.push(Obstacle::note("no-lock-file", place(source), NO_LOCK_FILE));
    }
    if let Some(mut given) = unit.assigned_variables {
        given.extend(given_values(&module, limits).into_keys());
        found.extend(unset_variables(source, &blocks, &given));
    }
    found
}

/// Refuses a missing local module, and a placeholder that the module reads, as the bundle of the rendered unit would.
fn require_files_of_unit(
    unit: &Source,
    module: &Source,
    analysis: &Analysis,
    inputs: &BTreeMap<String, Expression>,
    limits: &Limits,
) -> Result<(), BundleError> {
    let tree = module.tree();
    if let Some((folder, (key, caller))) = analysis.local.iter().find(|(folder, _)| !tree.disk(folder).exists()) {
        return Err(missing_module(module, folder, key, caller));
    }
    let ignore = IgnoreFile::all(unit.top(), unit.folder(), limits)?;
    let rules = Rules::new(limits, &ignore, Some(unit));
    let mut layout = Layout::default();
    for folder in analysis.modules.iter().map(|module| module.folder.as_str()).chain([unit.folder()]) {
        let prefix = if folder.is_empty() { String::new() } else { format!("{folder}/") };
        // Terragrunt copies only a part of these files, so what a bundle could not have is no refusal yet.
        scan(&tree.disk(folder), &prefix, &mut layout, &rules).ok();
    }
    let mut files: BTreeSet<String> = layout.iter().map(|(path, _)| path.to_owned()).collect();
    let listings = Listings::default();
    for (pattern, access) in analysis.paths.keys() {
        if *access != Access::Written && !pattern.is_guess() {
            files.extend(pattern.files(&tree, &listings));
        }
    }
    require_read_files(files.iter().map(String::as_str), &tree, std::slice::from_ref(analysis), inputs)
}

/// Refuses a module or a required file that lies outside of the directory that Terragrunt copies.
fn require_copied(module: &Source, analysis: &Analysis, copied: Option<&str>) -> Result<(), BundleError> {
    let Some(copied) = copied else { return Ok(()) };
    let required = analysis.paths.keys().filter(|(pattern, access)| *access == Access::Required && pattern.is_exact());
    let mut paths = analysis.local.keys().chain(required.map(|(pattern, _)| &pattern.base));
    let Some(path) = paths.find(|path| *path != copied && !is_above(copied, path)) else { return Ok(()) };
    Err(BundleError::unit(format!(
        "the unit's module needs `{path}`, but Terragrunt copies only `{copied}`: write `terraform {{ source = \
         \"${{get_repo_root()}}//{}\" }}`, or put the `//` behind another directory that has both",
        module.folder()
    )))
}

/// Checks the module of a unit with the bundler's code. Terragrunt adds and omits files, so only what these cannot change counts.
fn check_module_of_unit(module: &Source, limits: &Limits) -> Result<(), BundleError> {
    match gather_module(module, None, limits).and_then(|gathered| check_offline(&gathered.tree, limits)) {
        Err(
            error @ (BundleError::BackendInOverride { .. }
            | BundleError::ConfigurationUnparseable { .. }
            | BundleError::ModulePathEscapes { .. }
            | BundleError::TooManyModules { .. }
            | BundleError::ValueIsSecret { .. }),
        ) => Err(error),
        _ => Ok(()),
    }
}

/// Returns the local modules and the files outside of its own directory that the configuration in `source` names.
pub fn paths_outside(source: &Source, limits: &Limits) -> BTreeSet<String> {
    let analysis = analyse(source, &given_values(source, limits), limits);
    let (tree, listings, folder) = (source.tree(), Listings::default(), source.folder());

    let mut paths: BTreeSet<String> = analysis.local.keys().cloned().collect();
    for (pattern, access) in analysis.paths.keys().filter(|(pattern, _)| !pattern.is_guess()) {
        match access {
            Access::Written => {}
            Access::Mentioned if pattern.base == folder || is_above(&pattern.base, folder) => {}
            Access::Mentioned | Access::Passed => {
                paths.extend([&pattern.below(), pattern].iter().flat_map(|one| one.files(&tree, &listings)));
            }
            Access::Optional | Access::Required | Access::Computed => paths.extend(pattern.files(&tree, &listings)),
        }
    }
    paths.retain(|path| path != folder && !is_above(folder, path));
    paths
}

/// Names the inputs that no bundle may have, by their causes.
fn secret_inputs(
    secret_reason: &dyn Fn(&str, &Block) -> Option<String>,
    source: &Source,
    blocks: &[&Block],
) -> Vec<Obstacle> {
    let mut by_cause: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    for (name, block) in variables(blocks) {
        if let Some(cause) = secret_reason(name, block) {
            by_cause.entry(cause).or_default().insert(name);
        }
    }
    let note = |(cause, names): (String, BTreeSet<&str>)| {
        let variables = Vec::from_iter(names);
        let names = variables.join("`, `");
        let message = format!("the workspace must set `{names}` under `secrets`, because the Terragrunt input {cause}");
        Obstacle::unset_variables(place(source), &variables, message)
    };
    by_cause.into_iter().map(note).collect()
}

/// Names the variables that have neither a default nor a value.
fn unset_variables(source: &Source, blocks: &[&Block], given: &BTreeSet<String>) -> Option<Obstacle> {
    let mut unset: BTreeSet<&str> = variables(blocks).map(|(name, _)| name).collect();
    for (name, block) in variables(blocks) {
        let is_public = source.is_public_env(&format!("TF_VAR_{name}"));
        if given.contains(name) || is_public || block.body.value("default").is_some() {
            unset.remove(name);
        }
    }
    if unset.is_empty() {
        return None;
    }
    let unset = Vec::from_iter(unset);
    let names = unset.join("`, `");
    let message = format!(
        "no variable file sets `{names}`: use the workspace's `var_files` or `secrets` \
         (docs/guides/variables.md)"
    );
    Some(Obstacle::unset_variables(place(source), &unset, message))
}

fn variables<'b>(blocks: &[&'b Block]) -> impl Iterator<Item = (&'b str, &'b Block)> {
    let declarations = blocks.iter().copied().filter(|block| block.kind == "variable");
    declarations.filter_map(|block| Some((block.label()?, block)))
}

/// The blocks of the root module and of the files that Terragrunt adds to it.
fn root_blocks<'b>(analysis: &'b Analysis, further: &'b [(String, Body)]) -> Vec<&'b Block> {
    let own = analysis.modules.iter().take(1).flat_map(|root| root.config.located_blocks());
    own.map(|(_, block)| block).chain(further.iter().flat_map(|(_, body)| &body.blocks)).collect()
}

fn given_values(source: &Source, limits: &Limits) -> BTreeMap<String, Expression> {
    values::expressions(&source.all_values(&|_| false, limits), &BTreeMap::new())
}

fn analyse(source: &Source, given: &BTreeMap<String, Expression>, limits: &Limits) -> Analysis {
    analyse_with(&BTreeMap::new(), source, given, limits)
}

fn analyse_with(
    remote: &BTreeMap<String, Captured>,
    source: &Source,
    given: &BTreeMap<String, Expression>,
    limits: &Limits,
) -> Analysis {
    let tree = source.tree();
    let files = Files { tree: &tree, dialect: Dialect::OpenTofu, is_excluded: &|_| false, limits };
    Analysis::of(files, &mut Definitions::default(), remote, given, true)
}

/// The remote modules that `init` or `get` has left in the folder, by their keys.
fn downloaded_modules(source: &Source) -> BTreeMap<String, Captured> {
    let manifest = std::fs::read(source.planned().join(CAPTURED_MANIFEST)).unwrap_or_default();
    let installed = serde_json::from_slice::<EngineManifest>(&manifest).unwrap_or_default().modules;
    let remote = installed.into_iter().filter(|module| package(&module.dir).is_some());
    let remote = remote.filter_map(|Installed { key, source: written, version, dir }| {
        let dir = join(source.folder(), &dir)?;
        let source = written.clone();
        Some((key.clone(), Captured { key, source, version, dir, written, written_version: None, own_copy: false }))
    });
    remote.collect()
}
