//! Reads the modules on disk.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::rc::Rc;

use plangate_hcl::ModuleConfig;

use crate::configuration::config::{is_configuration_file, read_file};
use crate::content::tree::Tree;
use crate::{BundleError, Dialect, Limits};

/// Reads each module once, however many folders call it.
#[derive(Debug, Default)]
pub(crate) struct Definitions(BTreeMap<Vec<String>, Rc<ModuleConfig>>);

/// Where configuration files come from.
#[derive(Clone, Copy)]
pub(crate) struct Files<'a> {
    pub(crate) tree: &'a Tree,
    pub(crate) dialect: Dialect,
    pub(crate) is_excluded: &'a dyn Fn(&str) -> bool,
    pub(crate) limits: &'a Limits,
}

impl Definitions {
    pub(super) fn read(&mut self, files: Files<'_>, folder: &str) -> Result<Rc<ModuleConfig>, BundleError> {
        let path = |name: &str| format!("{folder}/{name}").trim_start_matches('/').to_owned();
        let names = configuration_files(&files.tree.disk(folder));
        let names: Vec<&str> =
            names.iter().map(String::as_str).filter(|name| !(files.is_excluded)(&path(name))).collect();
        let paths: Vec<String> = files.dialect.select(&names).into_iter().map(path).collect();
        if let Some(known) = self.0.get(&paths) {
            return Ok(Rc::clone(known));
        }
        let mut parsed = Vec::new();
        // A link that leads to nothing is reported when the folder is bundled.
        for path in paths.iter().filter(|path| files.tree.disk(path).is_file()) {
            parsed.push(read_file(path, &files.tree.read_disk(path, files.limits)?, files.limits)?);
        }
        Ok(Rc::clone(self.0.entry(paths).or_insert(Rc::new(ModuleConfig::new(parsed)))))
    }
}

/// The names of the configuration files in a folder, sorted. None if it does not exist.
pub(crate) fn configuration_files(folder: &Path) -> Vec<String> {
    file_names(folder).into_iter().filter(|name| is_configuration_file(name)).collect()
}

/// The same for all that is in it.
pub fn file_names(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut names: Vec<String> = entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
    names.sort();
    names
}
