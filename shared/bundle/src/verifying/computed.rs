//! Gives the files of a ready bundle to the search for values that are computed from secrets.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fs;
use std::path::PathBuf;

use plangate_hcl::{Expression, parse_template};

use crate::secret_flow::{ComputedValues, ModuleFiles, UnmarkedCopies};
use crate::verifying::overrides::Module;
use crate::{BundleError, CheckedConfiguration, Dialect, VerifiedBundle};

/// Follows secrets through a configuration, as it was before any of its code ran.
pub struct SecretFlow {
    modules: Vec<ModuleFiles>,
    /// The root variables that have a secret and no mark.
    variables: Vec<String>,
    root: PathBuf,
    planned: PathBuf,
    template_bytes: u64,
}

/// Shows no expressions: a literal can be a secret.
impl std::fmt::Debug for SecretFlow {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SecretFlow").field("variables", &self.variables).finish_non_exhaustive()
    }
}

impl VerifiedBundle {
    /// Reads the configuration of the ready bundle. The workspace sets the root variables `secrets`.
    ///
    /// # Errors
    /// A file cannot be read.
    pub fn secret_flow(
        &self,
        secrets: &[&str],
        configuration: &CheckedConfiguration,
        dialect: Dialect,
    ) -> Result<SecretFlow, BundleError> {
        let (mut modules, mut by_folder) = (Vec::new(), BTreeMap::new());
        for module in Module::all(self, configuration)? {
            let files: &Vec<_> = match by_folder.entry(module.disk.clone()) {
                Entry::Occupied(read) => read.into_mut(),
                Entry::Vacant(new) => {
                    new.insert(module.files(dialect)?.into_iter().map(|file| file.facts.body).collect())
                }
            };
            modules.push(ModuleFiles { prefix: module.prefix, dir: module.dir, files: files.clone() });
        }
        let unmarked = secrets.iter().filter(|name| configuration.declares(name) && !configuration.is_secret(name));
        Ok(SecretFlow {
            modules,
            variables: unmarked.map(|name| (*name).to_owned()).collect(),
            root: self.root().to_owned(),
            planned: self.planned(),
            template_bytes: self.limits.configuration_file_bytes,
        })
    }
}

impl SecretFlow {
    /// What the configuration computes from the unmarked variables, and from the `copies`.
    #[must_use]
    pub fn computed(&self, copies: &UnmarkedCopies) -> ComputedValues {
        if self.variables.is_empty() && copies.is_empty() {
            return ComputedValues::default();
        }
        let read = RefCell::new(BTreeMap::new());
        let templates =
            |path: &str| read.borrow_mut().entry(path.to_owned()).or_insert_with(|| self.template(path)).clone();
        ComputedValues::of(&self.modules, &self.variables, copies, &templates)
    }

    /// The template at a path from the planned folder, if the bundle has it.
    fn template(&self, path: &str) -> Option<Expression> {
        let file = fs::canonicalize(self.planned.join(path)).ok()?;
        let is_inside = file.starts_with(fs::canonicalize(&self.root).ok()?);
        let is_small_file =
            fs::metadata(&file).is_ok_and(|found| found.is_file() && found.len() <= self.template_bytes);
        if !is_inside || !is_small_file {
            return None;
        }
        parse_template(&fs::read(file).ok()?, 1).ok()
    }
}
