//! Gives the files of a ready bundle to the search for values that are computed from secrets.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;

use crate::hcl::parser::parse_template;
use crate::hcl::syntax::Expression;
use crate::secret_flow::{ComputedValues, ModuleFiles};
use crate::verifying::overrides::Module;
use crate::{BundleError, CheckedConfiguration, Dialect, VerifiedBundle};

impl VerifiedBundle {
    /// What the configuration computes from the root variables `secrets`. The bundle is ready.
    ///
    /// # Errors
    /// A file cannot be read.
    pub fn computed_from(
        &self,
        secrets: &[&str],
        configuration: &CheckedConfiguration,
        dialect: Dialect,
    ) -> Result<ComputedValues, BundleError> {
        if secrets.is_empty() {
            return Ok(ComputedValues::default());
        }
        let mut modules = Vec::new();
        for module in Module::all(self, configuration)? {
            let files = module.files(dialect)?.into_iter().map(|file| file.facts.body).collect();
            modules.push(ModuleFiles { prefix: module.prefix, dir: module.dir, files });
        }
        let read = RefCell::new(BTreeMap::new());
        let templates =
            |path: &str| read.borrow_mut().entry(path.to_owned()).or_insert_with(|| self.template(path)).clone();
        Ok(ComputedValues::of(&modules, secrets, &templates))
    }

    /// The template at a path from the planned folder, if the bundle has it.
    fn template(&self, path: &str) -> Option<Expression> {
        let file = fs::canonicalize(self.planned().join(path)).ok()?;
        let is_inside = file.starts_with(fs::canonicalize(self.root()).ok()?);
        let is_small = fs::metadata(&file).ok()?.len() <= self.limits.configuration_file_bytes;
        if !is_inside || !is_small {
            return None;
        }
        parse_template(&fs::read(file).ok()?, 1).ok()
    }
}
