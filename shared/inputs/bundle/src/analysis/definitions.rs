//! The blocks of the modules on disk, after override files.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::rc::Rc;

use plangate_hcl::{Block, Expression};

use crate::configuration::config::{is_configuration_file, read_file};
use crate::content::tree::Tree;
use crate::{BundleError, Dialect, Limits};

/// One module.
#[derive(Default)]
pub(crate) struct Definition {
    /// Each block with its file, by an address such as `variable.size`. Override files come last.
    pub(crate) blocks: BTreeMap<String, Vec<(String, Block)>>,
    pub(super) locals: BTreeMap<String, Expression>,
}

impl Definition {
    /// The argument of a block.
    pub(crate) fn argument(&self, address: &str, name: &str) -> Option<&Expression> {
        self.blocks.get(address)?.iter().rev().find_map(|(_, block)| block.body.value(name))
    }

    /// The file and line of an expression that fits.
    pub(crate) fn find(&self, fits: impl Fn(&Expression) -> bool) -> Option<(&str, usize)> {
        self.blocks.values().flatten().find_map(|(file, block)| {
            let mut found = None;
            block.body.visit(&mut |expression, line| found = found.or_else(|| fits(expression).then_some(line)));
            Some((file.as_str(), found?))
        })
    }
}

/// Reads each module once, however many folders call it.
#[derive(Default)]
pub(crate) struct Definitions(BTreeMap<Vec<String>, Rc<Definition>>);

/// Shows no content: it may be a secret.
impl std::fmt::Debug for Definitions {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Definitions").field(&self.0.len()).finish()
    }
}

/// Where configuration files come from.
#[derive(Clone, Copy)]
pub(crate) struct Files<'a> {
    pub(crate) tree: &'a Tree,
    pub(crate) dialect: Dialect,
    pub(crate) is_excluded: &'a dyn Fn(&str) -> bool,
    pub(crate) limits: &'a Limits,
}

impl Definitions {
    pub(super) fn read(&mut self, files: Files<'_>, folder: &str) -> Result<Rc<Definition>, BundleError> {
        let path = |name: &str| format!("{folder}/{name}").trim_start_matches('/').to_owned();
        let names = configuration_files(&files.tree.disk(folder));
        let names: Vec<&str> =
            names.iter().map(String::as_str).filter(|name| !(files.is_excluded)(&path(name))).collect();
        let paths: Vec<String> = files.dialect.select(&names).into_iter().map(|(name, _)| path(name)).collect();
        if let Some(known) = self.0.get(&paths) {
            return Ok(Rc::clone(known));
        }
        let mut definition = Definition::default();
        // A link that leads to nothing is reported when the folder is bundled.
        for path in paths.iter().filter(|path| files.tree.disk(path).is_file()) {
            for block in &read_file(path, &files.tree.read_disk(path, files.limits)?, files.limits)?.body.blocks {
                let locals = block.body.attributes.iter().filter(|_| block.kind == "locals");
                definition.locals.extend(locals.map(|local| (local.key.clone(), local.value.clone())));
                let address = block.labels.iter().fold(block.kind.clone(), |all, label| all + "." + label);
                definition.blocks.entry(address).or_default().push((path.clone(), block.clone()));
            }
        }
        Ok(Rc::clone(self.0.entry(paths).or_insert(Rc::new(definition))))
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
