//! What a folder uses from its repository, as paths: to find the folders that a change touches, without building their bundles.
//!
//! The paths are those that the configuration names, whether something is there or not, so that a deleted file counts too. Where the
//! bundle depends on the engine, both engines count.

mod remote_modules;
mod untracked;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::analysis::definitions::{Definitions, Files, configuration_files};
use crate::analysis::pattern::Pattern;
use crate::analysis::reads::{Access, Analysis};
use crate::building::checkout::declared_submodules;
use crate::building::ignore::{IGNORE_FILE_NAME, IgnoreFile};
use crate::configuration::check::join;
use crate::configuration::config::is_tofu_file;
use crate::configuration::manifest::package;
use crate::configuration::values::{expressions, is_found};
use crate::content::names::{Disposition, MODULES, TERRAGRUNT_FILES, check_path, fate, is_tool_data, is_value_file};
use crate::content::tree::is_above;
use crate::{BundleError, CapturedModules, Dialect, Limits, Source, Value};

pub use remote_modules::RemoteCaller;

/// What a folder uses. All paths are relative to the top of the repository.
#[derive(Debug, Clone, Default)]
pub struct Usage {
    /// The folders of local modules, without the folder itself.
    pub modules: BTreeSet<String>,
    /// Other files and folders, each with all below it.
    pub files: BTreeSet<String>,
    /// The folders of the Terragrunt units that it depends on.
    pub dependencies: BTreeSet<String>,
    /// The folders whose `terragrunt.hcl` it includes.
    pub included_units: BTreeSet<String>,
    /// The folders of which a stack generates it.
    pub stack_sources: BTreeSet<String>,
    /// Its root modules whose remote modules can read further files.
    pub remote_callers: Vec<RemoteCaller>,
    /// Whether a stack generates the folder from files in git.
    is_generated: bool,
    /// Whether it runs a program, or can read any file for another reason.
    has_unpredictable_reads: bool,
    /// The files without which the plan fails.
    required: BTreeSet<String>,
    /// The files that the run itself writes.
    written: BTreeSet<String>,
    /// The files and folders that Terragrunt reads. They count even if no bundle has them.
    of_unit: BTreeSet<String>,
    folder: String,
    /// Files that no bundle of the folder contains.
    ignore: Vec<IgnoreFile>,
    /// The files that expressions can read.
    patterns: BTreeSet<Pattern>,
}

impl Usage {
    /// The files and folders that Terragrunt reads for the folder.
    pub const fn read_by_terragrunt(&self) -> &BTreeSet<String> {
        &self.of_unit
    }

    /// Whether the folder uses the file at `path`. A file can also be a link or a submodule above a used path.
    pub fn includes(&self, path: &str) -> bool {
        // This file decides what every bundle contains.
        if path == IGNORE_FILE_NAME {
            return true;
        }
        let is_used = |used: &str| path == used || is_above(used, path) || is_above(path, used);
        if self.of_unit.iter().any(|used| used.is_empty() || is_used(used)) {
            return true;
        }
        let is_left_out = || match fate(path) {
            Disposition::Keep => self.ignore.iter().any(|file| file.ignores(path)),
            Disposition::LeaveOut(_) | Disposition::Needless => true,
            // The bundle is refused, and the proposer has to see why.
            Disposition::Refuse(_) => false,
        };
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        // Any other value file belongs to another environment.
        let counts = !is_value_file(name) || folder == self.folder && is_found(name);
        let is_in_module = counts && self.modules.iter().chain([&self.folder]).any(|used| is_used(used));
        let is_read = |pattern: &Pattern| pattern.has(path) || path == pattern.base || is_above(path, &pattern.base);
        (is_in_module || self.files.iter().any(|used| is_used(used)) || self.patterns.iter().any(is_read))
            && !is_left_out()
    }
}

/// The paths that a Terragrunt unit's own files use, relative to the repository root.
pub struct UnitUsage {
    /// The module's directory, if it is in the repository.
    pub module: Option<String>,
    /// The inputs whose values are known. They can decide which files the module reads.
    pub known_inputs: Value,
    /// Whether a known stack block generates the unit from files in git.
    pub is_generated: bool,
    /// The directories from which a stack generates the unit.
    pub stack_sources: BTreeSet<String>,
    /// The directories whose `terragrunt.hcl` the unit includes.
    pub included_units: BTreeSet<String>,
    /// The directories of the units that it depends on.
    pub dependencies: BTreeSet<String>,
    /// The files and directories that Terragrunt reads.
    pub used_paths: BTreeSet<String>,
}

/// Reads what folders of one repository use. It reads each module once, however many folders call it.
#[derive(Debug)]
pub struct UsageReader<'l> {
    top: PathBuf,
    /// What git tells is the same for all folders.
    repository: Source,
    limits: &'l Limits,
    definitions: Definitions,
    links: BTreeMap<String, Rc<BTreeSet<String>>>,
}

impl<'l> UsageReader<'l> {
    /// A reader for the repository whose top is `top`.
    ///
    /// # Errors
    ///
    /// The folder does not exist.
    pub fn new(top: &Path, limits: &'l Limits) -> Result<Self, BundleError> {
        let top = fs::canonicalize(top).map_err(BundleError::io("read", top))?;
        Ok(Self {
            repository: Source::alone(&top),
            top,
            limits,
            definitions: Definitions::default(),
            links: BTreeMap::new(),
        })
    }

    /// What the folder of `source` uses: local modules, files that expressions name, included files and variable files.
    /// `read_unit` adds the usage of a Terragrunt unit; `plangate_terragrunt::read_usage` supplies it.
    ///
    /// # Errors
    ///
    /// A folder or an ignore file cannot be read. A module with a syntax error counts as empty: its change touches the folder, whose
    /// bundle then names the error.
    pub fn read_with(
        &mut self,
        source: &Source,
        read_unit: impl FnOnce(&Source, &Limits) -> Result<Option<UnitUsage>, BundleError>,
    ) -> Result<Usage, BundleError> {
        let source = source.clone().beside(&self.repository);
        let mut usage = self.read_folder(&source, &CapturedModules::none())?;
        let Some(unit) = read_unit(&source, self.limits)? else { return Ok(usage) };
        if let Some(folder) = unit.module {
            let inputs = vec![unit.known_inputs];
            let module = self.read_folder(
                &source.clone().with_folder(folder.clone()).with_values(inputs),
                &CapturedModules::none(),
            )?;
            usage.modules.extend(module.modules.into_iter().chain((folder != usage.folder).then(|| folder.clone())));
            usage.files.extend(module.files.into_iter().chain([folder]));
            usage.patterns.extend(module.patterns);
            usage.written.extend(module.written);
            usage.remote_callers.extend(module.remote_callers);
        }
        usage.is_generated = unit.is_generated;
        usage.stack_sources.extend(unit.stack_sources);
        usage.included_units.extend(unit.included_units);
        (usage.dependencies, usage.of_unit) = (unit.dependencies, unit.used_paths);
        for path in usage.of_unit.clone().iter().filter(|path| !path.is_empty()) {
            usage.of_unit.extend(self.links_in(path)?.iter().cloned());
        }
        Ok(usage)
    }

    /// What the engine uses in a folder.
    fn read_folder(&mut self, source: &Source, remote: &CapturedModules) -> Result<Usage, BundleError> {
        let (mut tree, limits) = (source.tree(), self.limits);
        if let Some(folder) = remote.folder() {
            tree.place(MODULES, folder);
        }
        let captured = remote.calls.iter().map(|call| (call.key.clone(), call.clone())).collect();
        let ignore = IgnoreFile::all(&self.top, &tree.planned, limits)?;
        let is_excluded = |path: &str| package(path).is_none() && ignore.iter().any(|file| file.ignores(path));
        let mut usage = Usage { folder: tree.planned.clone(), ..Usage::default() };
        usage.files.extend(source.included().map(str::to_owned));
        let assigned = source
            .values
            .iter()
            .filter_map(|value| if let Value::File { name, .. } = value { Some(name.as_str()) } else { None });
        usage.files.extend(source.named_variable_files().chain(assigned).filter_map(|path| join(&tree.planned, path)));
        let given = expressions(&source.all_values(&is_excluded, limits), &BTreeMap::new());
        for dialect in [Dialect::OpenTofu, Dialect::Terraform] {
            let files = Files { tree: &tree, dialect, is_excluded: &is_excluded, limits };
            let analysis = Analysis::of(files, &mut self.definitions, &captured, &given, true);
            usage.modules.extend(analysis.local.into_keys().filter(|folder| *folder != tree.planned));
            usage.has_unpredictable_reads |= analysis.has_unpredictable_reads;
            if analysis.has_absent_module && usage.remote_callers.is_empty() {
                usage.remote_callers.push(RemoteCaller(source.clone()));
            }
            for (pattern, access) in analysis.paths.into_keys() {
                let exact = pattern.is_exact().then(|| pattern.base.clone());
                if access == Access::Required {
                    usage.required.extend(exact.clone());
                }
                match access {
                    Access::Written => usage.written.extend(exact),
                    Access::Mentioned if pattern.base == tree.planned || is_above(&pattern.base, &tree.planned) => {}
                    // Modules that pack code read what their own program has written. That path can be any.
                    Access::Computed if !remote.calls.is_empty() && pattern.base.is_empty() => {}
                    Access::Mentioned | Access::Passed => usage.patterns.extend([pattern.below(), pattern]),
                    Access::Optional | Access::Required | Access::Computed => usage.patterns.extend([pattern]),
                }
            }
            if !analysis
                .modules
                .iter()
                .flat_map(|module| configuration_files(&tree.disk(&module.folder)))
                .any(|name| is_tofu_file(&name))
            {
                break;
            }
        }
        let bases = usage.patterns.iter().map(|pattern| &pattern.base);
        let used: BTreeSet<String> =
            bases.chain([&tree.planned]).chain(&usage.modules).chain(&usage.files).cloned().collect();
        for path in used {
            usage.files.extend(self.links_in(&path)?.iter().cloned());
        }
        // A new commit of a submodule changes only its own path.
        let modules = fs::read_to_string(self.top.join(".gitmodules")).unwrap_or_default();
        let entered =
            declared_submodules(&modules).filter(|path| usage.patterns.iter().any(|pattern| pattern.enters(path)));
        usage.files.extend(entered.map(str::to_owned));
        Ok(Usage { ignore, ..usage })
    }

    /// What the links in and below `path` lead to, and where `path` really is if it is behind a link.
    fn links_in(&mut self, path: &str) -> Result<Rc<BTreeSet<String>>, BundleError> {
        if let Some(known) = self.links.get(path) {
            return Ok(Rc::clone(known));
        }
        let mut found = BTreeSet::new();
        let mut open = vec![self.top.join(path)];
        let mut visited = BTreeSet::new();
        while let Some(disk) = open.pop() {
            // Links can lead in a circle.
            let Ok(real) = fs::canonicalize(&disk) else {
                found.extend(self.missing_target(&disk));
                continue;
            };
            // A bundle leaves out a link to a folder around it.
            let is_endless = disk
                .parent()
                .and_then(|parent| fs::canonicalize(parent).ok())
                .is_some_and(|parent| parent.starts_with(&real));
            if is_endless || !visited.insert(real.clone()) {
                continue;
            }
            if self.relative(&disk) != self.relative(&real) {
                found.extend(self.relative(&real));
            }
            // What leads out of the repository is refused when the folder is bundled.
            if !real.starts_with(&self.top) || !real.is_dir() {
                continue;
            }
            for entry in fs::read_dir(&real).map_err(BundleError::io("read", &real))? {
                let entry = entry.map_err(BundleError::io("read", &real))?;
                let kind = entry.file_type().map_err(BundleError::io("read", entry.path()))?;
                if kind.is_symlink() || kind.is_dir() && !is_tool_data(&entry.file_name().to_string_lossy()) {
                    open.push(entry.path());
                }
            }
        }
        let found = Rc::new(found);
        self.links.insert(path.to_owned(), Rc::clone(&found));
        Ok(found)
    }

    /// Where a link leads that leads to nothing.
    fn missing_target(&self, link: &Path) -> Option<String> {
        let target = fs::read_link(link).ok()?;
        join(&self.relative(link.parent()?)?, target.to_str().filter(|target| !target.starts_with('/'))?)
    }

    fn relative(&self, disk: &Path) -> Option<String> {
        Some(disk.strip_prefix(&self.top).ok()?.to_str()?.to_owned())
    }
}

/// The folders below `top` that have configuration files, relative to it. Links are not followed.
///
/// # Errors
///
/// A folder cannot be read.
pub fn configuration_folders(top: &Path, limits: &Limits) -> Result<Vec<String>, BundleError> {
    let mut found = Vec::new();
    let mut open = vec![String::new()];
    while let Some(folder) = open.pop() {
        let disk = top.join(&folder);
        let Ok(entries) = fs::read_dir(&disk) else {
            // It may have a configuration, and its bundle names the cause.
            found.push(folder);
            continue;
        };
        for entry in entries {
            let entry = entry.map_err(BundleError::io("read", &disk))?;
            let name = entry.file_name();
            let is_folder = entry.file_type().is_ok_and(|kind| kind.is_dir());
            let path = Path::new(&folder).join(&name);
            // A bundle refuses other names, so no configuration is in such a folder.
            let Ok(path) = check_path(path.as_os_str().as_encoded_bytes(), limits) else { continue };
            if is_folder && name != "node_modules" && !is_tool_data(&name.to_string_lossy()) {
                open.push(path);
            }
        }
        if !configuration_files(&disk).is_empty() || TERRAGRUNT_FILES.iter().any(|name| disk.join(name).is_file()) {
            found.push(folder);
        }
    }
    found.sort();
    Ok(found)
}
