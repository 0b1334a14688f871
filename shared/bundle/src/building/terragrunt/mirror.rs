//! A view of the checkout in which Terragrunt runs. It has its own folders where Terragrunt copies or reads a configuration, and all
//! else is a link. So the checkout gets no new file, and Terragrunt reads neither the files nor the states of other units.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::ops::Range;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use serde_json::json;

use super::evaluation::File;
use super::references::DEPENDENCY;
use super::unit::{Code, Unit};
use crate::analysis::definitions::file_names;
use crate::building::source::Account;
use crate::content::names::is_tool_data;
use crate::{BundleError, LOCK_FILE_NAME};

/// What stands for the late reference with this number in Terragrunt's result.
pub(super) fn placeholder(number: usize) -> String {
    format!("@@plangate-output-{number}@@")
}

/// The folder that takes the place of each `dependency` block, by its file and its first byte.
pub(super) type Replacements = BTreeMap<(PathBuf, usize), PathBuf>;

pub(super) struct Mirror<'u> {
    unit: &'u Unit,
    /// What stands for the top of the checkout.
    root: PathBuf,
    /// The folders of the checkout that are no links here.
    folders: BTreeSet<PathBuf>,
}

impl<'u> Mirror<'u> {
    /// Makes the view below the folder `into`. Dependencies without a replacement are left out.
    pub(super) fn make(unit: &'u Unit, into: &Path, replacements: &Replacements) -> Result<Self, BundleError> {
        let root = into.join(unit.root.file_name().unwrap_or("root".as_ref()));
        let (mirror, files) = (Self { unit, root, folders: own_folders(unit) }, &unit.found.files);
        for folder in &mirror.folders {
            fs::create_dir_all(mirror.path(folder)).map_err(BundleError::io("create", mirror.path(folder)))?;
            for entry in fs::read_dir(folder).map_err(BundleError::io("read", folder))? {
                let path = entry.map_err(BundleError::io("read", folder))?.path();
                let made = match files.get(&path) {
                    Some(file) => fs::write(mirror.path(&path), mirror.rewritten(file, replacements)),
                    None if mirror.folders.contains(&path) || path.ends_with(".terragrunt-cache") => Ok(()),
                    // Terragrunt writes the lock file there.
                    None if *folder == unit.disk() && path.is_file() => fs::copy(&path, mirror.path(&path)).map(drop),
                    None => symlink(&path, mirror.path(&path)),
                };
                made.map_err(BundleError::io("copy", &path))?;
            }
        }
        Ok(mirror)
    }

    /// A file that something has written into the view, by its path in the checkout.
    pub(super) fn written(&self) -> Option<PathBuf> {
        let names =
            |folder: &PathBuf| Vec::from_iter(file_names(&self.path(folder)).into_iter().map(|name| folder.join(name)));
        self.folders.iter().flat_map(names).find(|file| {
            let is_ours =
                self.folders.contains(file) || self.unit.found.files.contains_key(file) || self.path(file).is_symlink();
            let is_same =
                || fs::read(file).is_ok_and(|original| fs::read(self.path(file)).is_ok_and(|copy| copy == original));
            !is_ours && !file.ends_with(LOCK_FILE_NAME) && !is_same()
        })
    }

    /// Where a path of the checkout is in the view.
    pub(super) fn path(&self, original: &Path) -> PathBuf {
        let inside = original.strip_prefix(&self.unit.root).ok();
        inside.map_or(original.to_owned(), |inside| self.root.iter().chain(inside).collect())
    }

    /// The reverse.
    pub(super) fn original(&self, path: &Path) -> Option<PathBuf> {
        Some(self.unit.root.join(path.strip_prefix(&self.root).ok()?))
    }

    /// A file for rendering. Its lines keep their numbers.
    fn rewritten(&self, file: &File, replacements: &Replacements) -> Vec<u8> {
        let mut edits: Vec<(Range<usize>, String)> = Vec::new();
        for block in file.body.blocks_of(DEPENDENCY) {
            let folder = replacements.get(&(file.path.clone(), block.span.start));
            let text = folder.map(|folder| {
                format!("{DEPENDENCY} {} {{ config_path = {} }}", json!(block.label()), json!(folder.to_string_lossy()))
            });
            edits.push((block.span.clone(), text.unwrap_or_default()));
        }
        let late = self.unit.found.bound_by_runner.iter().enumerate().filter(|(_, (path, ..))| *path == file.path);
        for (number, (_, reference, _)) in late {
            let keys =
                [reference.dependency.as_str(), "outputs"].into_iter().chain(reference.path.iter().map(String::as_str));
            let object = keys.rev().fold(json!(placeholder(number)), |inner, key| json!({ key: inner }));
            edits.push((reference.offset..reference.offset + DEPENDENCY.len(), format!("({object})")));
        }
        // The workspace pins the engine. Terragrunt would assume the role even if nothing here used it.
        let needs_role = self.unit.found.needs_credentials || self.unit.runs_hooks();
        for argument in &file.body.attributes {
            match argument.key.as_str() {
                "terraform_version_constraint" => edits.push((argument.span.clone(), "\">= 0\"".to_owned())),
                "iam_role" if !needs_role => edits.push((argument.span.clone(), "\"\"".to_owned())),
                _ => {}
            }
        }
        // The account of the workspace, where Terragrunt would ask for that of the proposer.
        if let Account::Known(account) = &self.unit.source.account {
            for (span_start, span_end) in self.unit.found.account_calls.get(&file.path).into_iter().flatten() {
                let is_replaced = edits.iter().any(|(edited, _)| edited.contains(span_start));
                if !is_replaced {
                    edits.push((*span_start..*span_end, json!(account).to_string()));
                }
            }
        }
        edits.sort_by_key(|(span, _)| span.start);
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

/// Those on the way to the unit's files, and all that Terragrunt copies, because `include_in_copy` and `exclude_from_copy` follow no link.
fn own_folders(unit: &Unit) -> BTreeSet<PathBuf> {
    let mut open = vec![unit.disk()];
    if let Code::Local(copied, _) = unit.code() {
        open.extend(copied.is_dir().then_some(copied));
    }
    let starts = open.iter().map(PathBuf::as_path).chain(unit.found.files.keys().filter_map(|file| file.parent()));
    let above = starts.flat_map(Path::ancestors).filter(|folder| folder.starts_with(&unit.root));
    let mut folders: BTreeSet<PathBuf> = above.map(Path::to_owned).collect();
    while let Some(folder) = open.pop() {
        let entries = fs::read_dir(&folder).into_iter().flatten().flatten();
        let inner = entries.filter(|entry| {
            entry.file_type().is_ok_and(|kind| kind.is_dir()) && !is_tool_data(&entry.file_name().to_string_lossy())
        });
        open.extend(inner.map(|entry| entry.path()).filter(|inner| inner.read_dir().is_ok()));
        folders.insert(folder);
    }
    folders
}
