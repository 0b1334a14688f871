//! A symlink farm of the checkout, in which Terragrunt runs. Only the directories that Terragrunt copies or reads
//! configuration from are real. The checkout therefore gets no new files, and Terragrunt reads neither the files nor
//! the states of other units.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::ops::Range;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use plangate_bundle::unit_support::{Account, file_names, is_tool_data};
use plangate_bundle::{BundleError, LOCK_FILE_NAME};
use serde_json::json;

use crate::evaluation::ConfigFile;
use crate::hooks::LATE_HOOKS;
use crate::references::DEPENDENCY;
use crate::unit::{ModuleSource, TerragruntUnit};

/// Returns the placeholder that stands for a late-bound output reference in Terragrunt's result.
pub(crate) fn placeholder(index: usize) -> String {
    format!("@@plangate-output-{index}@@")
}

/// The stub directory for each `dependency` block, keyed by the block's file and byte offset.
pub(crate) type DependencyStubs = BTreeMap<(PathBuf, usize), PathBuf>;

pub(crate) struct CheckoutMirror<'u> {
    unit: &'u TerragruntUnit,
    /// The mirror's counterpart of the checkout root.
    root: PathBuf,
    /// The checkout's directories that are real directories in the mirror.
    directories: BTreeSet<PathBuf>,
}

impl<'u> CheckoutMirror<'u> {
    /// Creates the mirror under `into`. Dependencies without a stub are removed.
    pub(crate) fn create(unit: &'u TerragruntUnit, into: &Path, stubs: &DependencyStubs) -> Result<Self, BundleError> {
        let root = into.join(unit.root.file_name().unwrap_or("root".as_ref()));
        let mirror = Self { unit, root, directories: real_directories(unit) };
        let files = &unit.trace.files;

        for directory in &mirror.directories {
            fs::create_dir_all(mirror.to_mirror_path(directory))
                .map_err(BundleError::io("create", mirror.to_mirror_path(directory)))?;
            for entry in fs::read_dir(directory).map_err(BundleError::io("read", directory))? {
                let path = entry.map_err(BundleError::io("read", directory))?.path();
                let result = match files.get(&path) {
                    Some(file) => fs::write(mirror.to_mirror_path(&path), mirror.rewrite(file, stubs)),
                    None if mirror.directories.contains(&path) || path.ends_with(".terragrunt-cache") => Ok(()),
                    // Terragrunt writes the lock file there.
                    None if *directory == unit.absolute_path() && path.is_file() => {
                        fs::copy(&path, mirror.to_mirror_path(&path)).map(drop)
                    }
                    None => symlink(&path, mirror.to_mirror_path(&path)),
                };
                result.map_err(BundleError::io("copy", &path))?;
            }
        }

        Ok(mirror)
    }

    /// Finds a file that a command created or changed in the mirror, and returns its path in the checkout.
    pub(crate) fn find_written_file(&self) -> Option<PathBuf> {
        let names = |directory: &PathBuf| {
            Vec::from_iter(file_names(&self.to_mirror_path(directory)).into_iter().map(|name| directory.join(name)))
        };
        self.directories.iter().flat_map(names).find(|file| {
            let is_ours = self.directories.contains(file)
                || self.unit.trace.files.contains_key(file)
                || self.to_mirror_path(file).is_symlink();
            let is_same = || {
                fs::read(file)
                    .is_ok_and(|original| fs::read(self.to_mirror_path(file)).is_ok_and(|copy| copy == original))
            };
            !is_ours && !file.ends_with(LOCK_FILE_NAME) && !is_same()
        })
    }

    /// Maps a path in the checkout to the mirror.
    pub(crate) fn to_mirror_path(&self, original: &Path) -> PathBuf {
        let inside = original.strip_prefix(&self.unit.root).ok();
        inside.map_or(original.to_owned(), |inside| self.root.iter().chain(inside).collect())
    }

    /// Maps a path in the mirror to the checkout.
    pub(crate) fn to_checkout_path(&self, path: &Path) -> Option<PathBuf> {
        Some(self.unit.root.join(path.strip_prefix(&self.root).ok()?))
    }

    /// Rewrites a configuration file for rendering, and preserves its line numbers.
    fn rewrite(&self, file: &ConfigFile, stubs: &DependencyStubs) -> Vec<u8> {
        let mut edits: Vec<(Range<usize>, String)> = Vec::new();
        for block in file.body.blocks_of(DEPENDENCY) {
            let directory = stubs.get(&(file.path.clone(), block.span.start));
            let text = directory.map(|directory| {
                format!(
                    "{DEPENDENCY} {} {{ config_path = {} }}",
                    json!(block.label()),
                    json!(directory.to_string_lossy())
                )
            });
            edits.push((block.span.clone(), text.unwrap_or_default()));
        }

        let late = self.unit.trace.bound_by_runner.iter().enumerate().filter(|(_, bound)| bound.file == file.path);
        for (index, bound) in late {
            let reference = &bound.reference;
            let keys =
                [reference.dependency.as_str(), "outputs"].into_iter().chain(reference.path.iter().map(String::as_str));
            let object = keys.rev().fold(json!(placeholder(index)), |inner, key| json!({ key: inner }));
            edits.push((reference.offset..reference.offset + DEPENDENCY.len(), format!("({object})")));
        }

        // The workspace pins the engine. Terragrunt would assume the role even if nothing here used it.
        let needs_role = self.unit.trace.needs_credentials || self.unit.runs_hooks();
        for argument in &file.body.attributes {
            match argument.key.as_str() {
                "terraform_version_constraint" => edits.push((argument.span.clone(), "\">= 0\"".to_owned())),
                "iam_role" if !needs_role => edits.push((argument.span.clone(), "\"\"".to_owned())),
                _ => {}
            }
        }

        // The fake engine makes no plan, so what follows a plan must not run.
        let late_hooks = file.body.blocks_of("terraform").flat_map(|block| &block.body.blocks);
        let late_hooks =
            late_hooks.filter(|hook| self.unit.is_side_by_side && LATE_HOOKS.contains(&hook.kind.as_str()));
        for commands in late_hooks.flat_map(|hook| &hook.body.attributes).filter(|argument| argument.key == "commands")
        {
            let Range { start, end } = commands.span;
            edits.push((start..start, "[for command in (".to_owned()));
            edits.push((end..end, ") : command if command != \"plan\"]".to_owned()));
        }

        // Substitute the workspace's account, because Terragrunt would look up the proposer's.
        if let Account::Known(account) = self.unit.source.account() {
            for (span_start, span_end) in self.unit.trace.account_calls.get(&file.path).into_iter().flatten() {
                let is_replaced = edits.iter().any(|(edited, _)| edited.contains(span_start));
                if !is_replaced {
                    edits.push((*span_start..*span_end, json!(account).to_string()));
                }
            }
        }

        edits.sort_by_key(|(span, _)| (span.start, span.end));
        let mut content = file.content.clone();
        for (span, text) in edits.into_iter().rev() {
            let line_ends = Vec::from_iter(
                file.content.get(span.clone()).into_iter().flatten().copied().filter(|byte| *byte == b'\n'),
            );
            content.splice(span, text.into_bytes().into_iter().chain(line_ends));
        }
        content
    }
}

/// Lists the directories that must not be symlinks: the ancestors of the unit's files, and everything that Terragrunt
/// copies, because `include_in_copy` and `exclude_from_copy` do not follow symlinks.
fn real_directories(unit: &TerragruntUnit) -> BTreeSet<PathBuf> {
    let mut worklist = vec![unit.absolute_path()];
    if let ModuleSource::Local(copied, _) = unit.module_source() {
        worklist.extend(copied.is_dir().then_some(copied));
    }

    let starts = worklist.iter().map(PathBuf::as_path).chain(unit.trace.files.keys().filter_map(|file| file.parent()));
    let above = starts.flat_map(Path::ancestors).filter(|directory| directory.starts_with(&unit.root));
    let mut directories: BTreeSet<PathBuf> = above.map(Path::to_owned).collect();

    while let Some(directory) = worklist.pop() {
        let entries = fs::read_dir(&directory).into_iter().flatten().flatten();
        let inner = entries.filter(|entry| {
            entry.file_type().is_ok_and(|kind| kind.is_dir()) && !is_tool_data(&entry.file_name().to_string_lossy())
        });
        worklist.extend(inner.map(|entry| entry.path()).filter(|inner| inner.read_dir().is_ok()));
        directories.insert(directory);
    }

    directories
}
