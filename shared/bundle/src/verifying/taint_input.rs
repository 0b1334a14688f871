//! Reads the configuration of a ready bundle for the taint analysis.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use plangate_secrets::{Configuration, ModuleFiles};

use crate::configuration::working_directory::template_reader;
use crate::verifying::overrides::Module;
use crate::{BundleError, CheckedConfiguration, Dialect, VerifiedBundle};

impl VerifiedBundle {
    /// Parses all modules, before any of their code runs. Workspace secrets set the root variables `secret_variables`.
    ///
    /// # Errors
    /// A file cannot be read.
    pub fn read_modules(
        &self,
        secret_variables: &[&str],
        configuration: &CheckedConfiguration,
        dialect: Dialect,
    ) -> Result<Configuration, BundleError> {
        let mut modules = Vec::new();
        let mut by_directory = BTreeMap::new();
        for module in Module::all(self, configuration)? {
            let files: &Vec<_> = match by_directory.entry(module.disk.clone()) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(entry) => {
                    entry.insert(module.files(dialect)?.into_iter().map(|file| file.facts.body).collect())
                }
            };
            modules.push(ModuleFiles { prefix: module.prefix, directory: module.dir, files: files.clone() });
        }

        Ok(Configuration {
            modules,
            secret_variables: secret_variables.iter().map(|name| (*name).to_owned()).collect(),
            read_template: template_reader(self.planned(), Some(self.root().to_owned())),
        })
    }
}
