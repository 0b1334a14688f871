//! The files of a repository that belong to the bundle of one of its folders: the folder itself, the local modules that it
//! reaches, the files that these name, and what links lead to.

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::Expression;
use plangate_plan::setup::RepositoryFiles;

use crate::analysis::definitions::{Definitions, Files, configuration_files, file_names};
use crate::analysis::listings::Listings;
use crate::analysis::reads::{Access, Analysis};
use crate::building::collector::Collector;
use crate::building::dialects::dialects;
use crate::building::git::Git;
use crate::building::ignore::IgnoreFile;
use crate::building::obstacles::PROGRAM_FILES;
use crate::building::scan::Rules;
use crate::building::stored_paths::had_its_path;
use crate::building::{packages, placeholders, read_files, tracked_files};
use crate::configuration::check::{Module, join};
use crate::configuration::config::{is_configuration_file, reads_own_path};
use crate::configuration::extra_files::ExtraFiles;
use crate::configuration::lock::{LOCK_FILE_NAME, LockFile};
use crate::configuration::manifest::{CAPTURED_MANIFEST, Captured, CapturedManifest, package};
use crate::configuration::notes::{NOTES, Notes};
use crate::configuration::unit::ROLE_ACCOUNT_FILE;
use crate::configuration::{backend_locks, engine_request, values};
use crate::content::names::{MODULES, PLANNED, TERRAGRUNT_FILES, UNIT_NOTES, check_path};
use crate::content::placeholder::require_content_of;
use crate::content::tree::{Node, Tree, is_above};
use crate::{BundleError, CapturedModules, Dialect, Limits, Source};

/// A tree with remarks for the proposer.
pub(crate) struct Gathered {
    pub(crate) tree: Tree,
    pub(crate) remarks: BTreeSet<String>,
    /// Whether the plan can depend on where the folder is.
    pub(crate) depends_on_paths: bool,
    /// One for each engine that can be meant.
    pub(crate) analyses: Vec<Analysis>,
    /// A tracked file that the engine loads in the checkout, and that `.terraformignore` excludes.
    pub(crate) excluded: Option<String>,
}

/// Whether a configuration with unpredictable reads gets the repository's tracked files.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TrackedFiles {
    /// The caller only examines the configuration.
    Irrelevant,
    Include,
    /// They have not fitted.
    Omit,
}

/// Gathers the files that the configuration names. `engine` is that of the workspace, if it is known.
pub(crate) fn gather(
    source: &Source,
    modules: &CapturedModules,
    engine: Option<Dialect>,
    limits: &Limits,
) -> Result<Gathered, BundleError> {
    gather_with(TrackedFiles::Irrelevant, source, modules, engine, limits)
}

/// The same without remote modules, also for the module of a Terragrunt unit that is not rendered.
pub(crate) fn gather_module(
    source: &Source,
    engine: Option<Dialect>,
    limits: &Limits,
) -> Result<Gathered, BundleError> {
    collect(TrackedFiles::Irrelevant, source, &CapturedModules::none(), engine, true, limits)
}

/// Gathers the files of a bundle.
pub(crate) fn gather_with(
    tracked: TrackedFiles,
    source: &Source,
    modules: &CapturedModules,
    engine: Option<Dialect>,
    limits: &Limits,
) -> Result<Gathered, BundleError> {
    if let Some(name) = TERRAGRUNT_FILES.iter().find(|name| source.planned().join(name).is_file()) {
        let path = source.tree().in_planned(name);
        return Err(BundleError::unit(format!(
            "`{path}` makes the directory a Terragrunt unit, which this command does not render: use `plangate propose`"
        )));
    }
    // Runners before 0.3 cannot copy packages, so with their paths this is the last resort.
    let runner_copies = source.top_folder.is_some();
    match collect(tracked, source, modules, engine, runner_copies, limits) {
        Err(BundleError::TooManyFiles { .. } | BundleError::FilesTooLarge { .. })
            if !runner_copies && !modules.calls.is_empty() =>
        {
            collect(tracked, source, modules, engine, true, limits)
        }
        gathered => gathered,
    }
}

fn collect(
    tracked: TrackedFiles,
    source: &Source,
    modules: &CapturedModules,
    engine: Option<Dialect>,
    runner_copies: bool,
    limits: &Limits,
) -> Result<Gathered, BundleError> {
    let ignore = IgnoreFile::all(source.top(), source.folder(), limits)?;
    let is_excluded = |path: &str| package(path).is_none() && ignore.iter().any(|file| file.ignores(path));
    let rules = Rules::new(limits, &ignore, Some(source));
    let mut collector =
        Collector { source, rules, tree: source.tree(), included: BTreeSet::new(), remarks: BTreeSet::new() };
    let mut on_disk = source.tree();
    if let Some(folder) = modules.folder() {
        collector.tree.place(MODULES, folder.clone());
        on_disk.place(MODULES, folder);
    }
    include_settings(&mut collector)?;
    let dialects = engine.map_or_else(|| dialects(&collector.tree), |engine| vec![engine]);
    let mut variables = BTreeMap::new();
    for dialect in &dialects {
        let module = Module::read(&collector.tree, source.folder(), *dialect, limits)?;
        module.require_files(&collector.tree, *dialect)?;
        variables.extend(module.variables);
    }
    let proposed = values::files(&source.values, &variables, |value| source.is_from_public_env(value), limits)?;
    let mut given = values::expressions(&source.all_values(&is_excluded, limits), &variables);
    for name in source.rendered().into_iter().flat_map(|rendered| rendered.notes.inputs.keys()) {
        // Only the runner knows its value.
        given.insert(name.clone(), Expression::Variable(String::new()));
    }
    let mut definitions = Definitions::default();
    let mut analyse = |calls: &[Captured]| -> Vec<Analysis> {
        let calls = calls.iter().map(|call| (call.key.clone(), call.clone())).collect();
        let files =
            dialects.iter().map(|&dialect| Files { tree: &on_disk, dialect, is_excluded: &is_excluded, limits });
        files.map(|files| Analysis::of(files, &mut definitions, &calls, &given, source.top_folder.is_some())).collect()
    };
    let mut calls: Vec<Captured> =
        modules.calls.iter().map(|call| packages::shared(call, &modules.originals)).collect();
    let mut analyses = analyse(&calls);
    let placed: BTreeSet<String> = analyses.iter().flat_map(packages::using_their_folders).collect();
    for (call, installed) in calls.iter_mut().zip(&modules.calls) {
        if package(&call.dir).is_some_and(|package| placed.contains(package)) {
            *call = if runner_copies { Captured { own_copy: true, ..call.clone() } } else { installed.clone() };
        }
    }
    if !runner_copies && !placed.is_empty() {
        analyses = analyse(&calls);
    }
    let mut notes = Notes::default();
    let listings = Listings::default();
    for analysis in &mut analyses {
        analysis.error.take().map_or(Ok(()), Err)?;
        include_modules(&mut collector, analysis)?;
        read_files::include(&mut collector, &listings, analysis)?;
        read_files::include_computed(&mut collector, &listings, analysis, tracked == TrackedFiles::Omit);
        let optional = analysis.paths.keys().filter(|(pattern, access)| {
            *access == Access::Optional && pattern.base != source.folder() && !is_above(source.folder(), &pattern.base)
        });
        notes.searched.extend(
            optional
                .filter(|(pattern, _)| pattern.files(&on_disk, &listings).is_empty())
                .map(|(pattern, _)| pattern.base.clone()),
        );
        notes.calls.append(&mut analysis.calls);
    }
    collector.change_files()?;
    require_named_files(source, &collector.tree)?;
    let files = collector.tree.layout.iter().map(|(path, _)| path);
    placeholders::require_read_files(files, &collector.tree, &analyses, &given)?;
    name_ignored_files(&mut collector);
    let excluded = name_excluded_files(&mut collector, &analyses);
    let Collector { mut tree, mut remarks, .. } = collector;
    if let Some(rendered) = source.rendered() {
        tree.add(UNIT_NOTES, &serde_json::to_vec(&rendered.notes).map_err(BundleError::damaged)?, limits)?;
        if let Some(account) = &rendered.role_account {
            tree.add(ROLE_ACCOUNT_FILE, account.as_bytes(), limits)?;
        }
        remarks.extend(rendered.remarks.iter().cloned());
    }
    for file in proposed {
        tree.add(&tree.in_planned(&file.name), &file.content, limits)?;
    }
    if !calls.is_empty() {
        tree.add(
            CAPTURED_MANIFEST,
            &serde_json::to_vec(&CapturedManifest { modules: calls }).map_err(BundleError::damaged)?,
            limits,
        )?;
    }
    let reads_path = analyses
        .iter()
        .flat_map(|analysis| &analysis.modules)
        .any(|module| module.config.has_expression(reads_own_path));
    let keeps_path = reads_path
        || notes.calls.values().any(|call| call.folder.is_some())
        || analyses.iter().any(|analysis| analysis.leaves_folder);
    notes.top_folder = if reads_path { source.top_folder.clone() } else { None };
    notes.unlocked = unlocked(source, &tree, limits)?;
    if notes != Notes::default() {
        tree.add(NOTES, &serde_json::to_vec(&notes).map_err(BundleError::damaged)?, limits)?;
    }
    engine_request::write(&mut tree, &source.requested_engines, limits)?;
    backend_locks::write(&mut tree, source.backend_locks.as_ref(), limits)?;
    let is_bound = source.top_folder.is_none() && (reads_path || !placed.is_empty());
    let has_path = if is_bound { had_its_path(source, &analyses) } else { keeps_path };

    if analyses.iter().any(|analysis| !analysis.programs.is_empty()) && tracked != TrackedFiles::Irrelevant {
        remarks.insert(PROGRAM_FILES.to_owned());
    }
    let needs_repository = tracked != TrackedFiles::Irrelevant
        && !source.folder().is_empty()
        && analyses.iter().any(|analysis| analysis.has_unpredictable_reads);
    if needs_repository {
        // Further files would move a directory whose workspace keeps the paths of 0.2.
        let would_move = is_bound && !has_path && has_only_planned(&tree);
        if tracked == TrackedFiles::Omit || would_move {
            remarks.remove(PROGRAM_FILES);
            remarks.insert(RepositoryFiles::OMITTED.to_owned());
            ExtraFiles::Omitted.write(&mut tree, limits)?;
        } else {
            let added = tracked_files::add_to(&mut tree, source, limits)?;
            if !added.is_empty() {
                ExtraFiles::Included(added).write(&mut tree, limits)?;
            }
        }
    }
    let tree = arranged(tree, has_path, limits)?;
    if is_bound && reads_path && !has_path && !tree.planned.is_empty() {
        return Err(BundleError::PathWouldChange);
    }
    Ok(Gathered { tree, remarks, depends_on_paths: keeps_path || !placed.is_empty(), analyses, excluded })
}

/// Makes the planned folder the top if nothing can tell the difference, because every runner can plan such a bundle.
fn arranged(mut tree: Tree, keeps_path: bool, limits: &Limits) -> Result<Tree, BundleError> {
    let folder = tree.planned.clone();
    if folder.is_empty() || !keeps_path && has_only_planned(&tree) {
        tree = tree.with_planned_as_top();
    } else {
        tree.layout.insert(PLANNED, Node::Link { target: format!("../{folder}") }, limits)?;
    }
    tree.layout.check_links()?;
    Ok(tree)
}

/// Whether the tree has nothing of the repository outside of the planned folder.
fn has_only_planned(tree: &Tree) -> bool {
    let folder = &tree.planned;
    tree.layout.iter().all(|(path, _)| {
        path == folder
            || is_above(path, folder)
            || is_above(folder, path)
            || path == ".terraform"
            || path == UNIT_NOTES
            || path.starts_with(MODULES)
    })
}

/// Adds the folder, and what the repository's settings and the workspace name.
fn include_settings(collector: &mut Collector<'_>) -> Result<(), BundleError> {
    let source = collector.source;
    source.planned().read_dir().map_err(BundleError::io("read", source.planned()))?;
    if configuration_files(&source.planned()).is_empty() {
        collector.require_checked_out(source.folder())?;
        return Err(BundleError::Empty { expected: Dialect::OpenTofu.endings() });
    }
    collector.include(source.folder())?;
    for path in source.included() {
        let path = check_path(path.as_bytes(), collector.rules.limits)?;
        collector.require_checked_out(&path)?;
        if !collector.include(&path)? {
            return Err(BundleError::IncludeMissing { path });
        }
    }
    for path in source.named_variable_files() {
        match join(source.folder(), path) {
            Some(found) if collector.include(&found)? && !collector.tree.layout.is_folder(&found) => {}
            _ => return Err(BundleError::VariableFileMissing { path: path.to_owned() }),
        }
    }
    Ok(())
}

fn include_modules(collector: &mut Collector<'_>, analysis: &Analysis) -> Result<(), BundleError> {
    for (folder, (key, caller)) in &analysis.local {
        let disk = collector.tree.disk(folder);
        if configuration_files(&disk).is_empty() {
            collector.require_checked_out(folder)?;
        }
        if !disk.exists() {
            return Err(missing_module(collector.source, folder, key, caller));
        }
    }
    analysis.modules.iter().try_for_each(|module| collector.include(&module.folder).map(drop))
}

/// The refusal of the call `key` in the folder `caller`, if its source `folder` does not exist.
pub(super) fn missing_module(source: &Source, folder: &str, key: &str, caller: &str) -> BundleError {
    // git does not know that a missing path is a folder, which rules like `vendor/` need.
    let file = format!("{folder}/main.tf");
    if package(folder).is_none() && Git::new(source.top()).ask(&["check-ignore", "--", &file]).is_some() {
        return BundleError::ModuleNotFetched { module: key.to_owned(), folder: folder.to_owned() };
    }
    let path = if caller.is_empty() { "." } else { caller };
    let why = format!("the directory `{folder}` does not exist");
    BundleError::ModuleNotCaptured { module: key.to_owned(), path: path.to_owned(), why }
}

/// Refuses a placeholder among the files that `include` and the workspace name.
fn require_named_files(source: &Source, tree: &Tree) -> Result<(), BundleError> {
    let mut named: Vec<String> = source.included().map(str::to_owned).collect();
    named.extend(source.named_variable_files().filter_map(|path| join(source.folder(), path)));
    for (path, _) in tree.layout.iter() {
        if named.iter().any(|named| named == path || is_above(named, path)) {
            require_content_of(path, &tree.disk(path))?;
        }
    }
    Ok(())
}

fn name_ignored_files(collector: &mut Collector<'_>) {
    let (layout, checkout, withheld) =
        (&collector.tree.layout, collector.source.checkout(), collector.rules.withheld.take());
    let paths = layout.iter().map(|(path, _)| path).filter(|path| *path != ".terraform" && !path.starts_with(MODULES));
    let (ignored, others): (Vec<&str>, Vec<&str>) = paths.partition(|path| checkout.ignored(path).is_some());
    let ignored: BTreeSet<&str> = ignored.into_iter().filter_map(|path| checkout.ignored(path)).collect();
    let untracked = others.into_iter().filter(|path| layout.has_entry(path) && !checkout.tracked.contains(*path));
    let untracked = untracked.filter(|path| collector.source.has_credentials(path)).collect();
    let withheld = withheld.iter().map(String::as_str).filter(|path| !layout.has_entry(path)).collect();
    for (paths, what) in [
        (
            ignored,
            "the uploaded configuration includes files that git ignores (to leave them out, list them in `.terraformignore`)",
        ),
        (
            withheld,
            "git-ignored files that look like credentials are not uploaded (to upload them, list them under `include` in `plangate.yaml`)",
        ),
        (
            untracked,
            "the uploaded configuration includes untracked files that look like credentials (to leave them out, list them in `.gitignore`)",
        ),
    ] {
        collector
            .remarks
            .extend((!paths.is_empty()).then(|| format!("{what}: `{}`", Vec::from_iter(paths).join("`, `"))));
    }
}

/// Names the files that the engine loads in the checkout and `.terraformignore` excludes. Returns one that git tracks.
fn name_excluded_files(collector: &mut Collector<'_>, analyses: &[Analysis]) -> Option<String> {
    let source = collector.source;
    let modules = analyses.iter().flat_map(|analysis| &analysis.modules).map(|module| module.folder.as_str());
    let mut tracked = None;
    for folder in BTreeSet::from_iter(modules.filter(|folder| package(folder).is_none())) {
        let loaded = file_names(&source.top().join(folder))
            .into_iter()
            .filter(|name| is_configuration_file(name) || folder == source.folder() && values::is_found(name));
        for path in loaded.filter_map(|name| join(folder, &name)).filter(|path| collector.rules.excludes(path)) {
            collector
                .remarks
                .insert(format!("the plan is made without `{path}`, because `.terraformignore` excludes it"));
            tracked = tracked.or(source.checkout().tracked.get(&path));
        }
    }
    tracked.cloned()
}

/// The providers whose versions no committed lock file chose.
fn unlocked(source: &Source, tree: &Tree, limits: &Limits) -> Result<BTreeSet<String>, BundleError> {
    let Some(bundled) = tree.read(&tree.in_planned(LOCK_FILE_NAME), limits)? else { return Ok(BTreeSet::new()) };
    let committed =
        source.committed_lock_file().and_then(|bytes| LockFile::entries(&bytes, limits).ok()).unwrap_or_default();
    let mut entries = LockFile::entries(&bundled, limits)?;
    entries.retain(|entry| {
        !committed.iter().any(|chosen| chosen.source == entry.source && chosen.version == entry.version)
    });
    Ok(entries.into_iter().map(|entry| entry.source).collect())
}
