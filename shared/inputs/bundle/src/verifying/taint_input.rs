//! Reads the configuration of a ready bundle for the taint analysis, and for the lines of findings.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use plangate_hcl::ModuleConfig;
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
            let config = read_once(&mut by_directory, &module, dialect)?;
            for (file, block) in config.located_blocks() {
                let kind = match block.kind.as_str() {
                    "resource" => "",
                    "module" => "module.",
                    _ => continue,
                };
                let address = format!("{}{kind}{}", module.prefix, block.labels.join("."));
                let arguments = if kind.is_empty() && !is_unit {
                    block.body.argument_lines().map(|(name, line)| (format!("{address}.{name}"), line)).collect()
                } else {
                    Vec::new()
                };
                for (name, line) in arguments.into_iter().chain([(address, block.line.max(1))]) {
                    let (file, line) = if is_unit { ("terragrunt.hcl", 1) } else { (file, line) };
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
            let config = read_once(&mut by_directory, &module, dialect)?;
            modules.push(ModuleFiles { prefix: module.prefix, directory: module.dir, config });
        }

        Ok(Configuration {
            modules,
            secret_variables: secret_variables.iter().map(|name| (*name).to_owned()).collect(),
            read_template: template_reader(self.planned(), Some(self.root().to_owned())),
        })
    }
}

/// Many calls can have the same directory.
fn read_once(
    known: &mut BTreeMap<PathBuf, Arc<ModuleConfig>>,
    module: &Module,
    dialect: Dialect,
) -> Result<Arc<ModuleConfig>, BundleError> {
    if let Some(config) = known.get(&module.disk) {
        return Ok(Arc::clone(config));
    }
    let config = Arc::new(module.read(dialect)?);
    known.insert(module.disk.clone(), Arc::clone(&config));
    Ok(config)
}
