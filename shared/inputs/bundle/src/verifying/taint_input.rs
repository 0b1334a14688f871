//! Reads the configuration of a ready bundle for the taint analysis, and for the lines of findings.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use plangate_plan::source_lines::{SourceLine, SourceLines};
use plangate_secrets::{Configuration, ModuleFiles};

use crate::configuration::unit::UnitNotes;
use crate::configuration::working_directory::template_reader;
use crate::verifying::overrides::Module;
use crate::{BundleError, CheckedConfiguration, Dialect, VerifiedBundle};

impl VerifiedBundle {
    /// Returns the planned directory in the repository, unless the bundle has only that directory.
    pub fn planned_directory(&self) -> Option<String> {
        Some(self.tree.planned.clone()).filter(|directory| !directory.is_empty())
    }

    /// Finds where the resources, their arguments and the calls of modules are written, without those inside of downloaded modules.
    pub fn source_lines(
        &self,
        configuration: &CheckedConfiguration,
        dialect: Dialect,
    ) -> Result<SourceLines, BundleError> {
        let is_downloaded =
            |module: &Module| module.dir.split('/').any(|name| name.starts_with('.') && !matches!(name, "." | ".."));
        // Terragrunt has copied these files into the unit, so the repository does not have them there.
        let is_unit = UnitNotes::read(&self.tree, &self.limits)?.is_some();
        let mut lines = SourceLines::default();
        let mut by_directory = BTreeMap::new();
        for module in Module::all(self, configuration)?.into_iter().filter(|module| !is_downloaded(module)) {
            let files: &Vec<_> = match by_directory.entry(module.disk.clone()) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(entry) => entry.insert(module.files(dialect)?),
            };
            for (file, block) in files.iter().flat_map(|file| file.body.blocks.iter().map(move |block| (file, block))) {
                let kind = match block.kind.as_str() {
                    "resource" => "",
                    "module" => "module.",
                    _ => continue,
                };
                let address = format!("{}{kind}{}", module.prefix, block.labels.join("."));
                let arguments = block.body.argument_lines().filter(|_| kind.is_empty() && !is_unit);
                let arguments = Vec::from_iter(arguments.map(|(name, line)| (format!("{address}.{name}"), line)));
                for (name, line) in arguments.into_iter().chain([(address, block.line.max(1))]) {
                    let (file, line) = if is_unit { ("terragrunt.hcl", 1) } else { (file.path.as_str(), line) };
                    lines.0.entry(name).or_insert_with(|| SourceLine { file: file.to_owned(), line });
                }
            }
        }
        Ok(lines)
    }

    /// Parses all modules, before any of their code runs. Workspace secrets set the root variables `secret_variables`.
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
                    entry.insert(module.files(dialect)?.into_iter().map(|file| file.body).collect())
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
