//! Finds the modules and files that a unit uses from its repository.

use std::collections::{BTreeMap, BTreeSet};

use plangate_bundle::unit_support::UnitUsage;
use plangate_bundle::{BundleError, Source, Usage, UsageReader, Value};
use plangate_hcl::eval::{AbstractValue, normalize_nfc};
use serde_json::Value as Json;

use crate::evaluation::normalize_path;
use crate::origin::secret_reason;
use crate::unit::{ModuleSource, TerragruntUnit};

/// Finds the modules and files that a directory uses, whether it is a unit or a plain root module.
///
/// # Errors
/// A directory, an ignore file or the unit cannot be read.
pub fn read_usage(reader: &mut UsageReader<'_>, source: &Source) -> Result<Usage, BundleError> {
    reader.read_with(source, |source, limits| Ok(TerragruntUnit::read(source, limits)?.map(|unit| unit.to_usage())))
}

impl TerragruntUnit {
    fn to_usage(&self) -> UnitUsage {
        UnitUsage {
            module: self.module_directory(),
            known_inputs: Value::of_json(&self.known_inputs()),
            is_generated: self.is_generated(),
            stack_sources: self.stack_sources().collect(),
            included_units: self.included_directories().collect(),
            dependencies: self.dependencies(),
            used_paths: self.used_paths(),
        }
    }

    /// Returns the directory of the unit's module, if that is in the repository.
    pub(crate) fn module_directory(&self) -> Option<String> {
        let ModuleSource::Local(_, module) = self.module_source() else { return None };
        self.to_repository_path(&module)
    }

    /// Returns the directory that Terragrunt copies with a local module, unless that is the unit's own.
    pub(crate) fn copied_directory(&self) -> Option<String> {
        let ModuleSource::Local(copied, _) = self.module_source() else { return None };
        if self.is_own_module() { None } else { self.to_repository_path(&copied) }
    }

    /// Whether the unit's directory is its module, as it is without `terraform.source`.
    pub(crate) fn is_own_module(&self) -> bool {
        let own = self.absolute_path();
        matches!(self.module_source(), ModuleSource::Local(copied, module) if copied == own && module == own)
    }

    /// Returns the inputs whose values are fully known.
    pub(crate) fn known_inputs(&self) -> BTreeMap<String, Json> {
        let inputs = self.configuration.get("inputs").fields();
        inputs.into_iter().filter_map(|(name, input)| Some((name, input.to_json()?))).collect()
    }

    /// Explains why an input can be a secret, and how to declare it public.
    pub(crate) fn input_secret_reason(&self, input: &str) -> Option<String> {
        secret_reason(&self.configuration.get("inputs").get(input).all_origins(), Some(input), self.source.settings())
    }

    /// Whether the unit can set this input.
    pub(crate) fn can_set_input(&self, input: &str) -> bool {
        self.configuration.get("inputs").get(input).can_be_present()
    }

    /// Returns the repository's directories from which stacks generate the unit.
    fn stack_sources(&self) -> impl Iterator<Item = String> {
        self.trace.stack_sources.iter().filter_map(|directory| self.to_repository_path(directory))
    }

    /// Whether a known stack block generates the unit from files in git.
    fn is_generated(&self) -> bool {
        self.trace.generated.contains(&self.absolute_path())
    }

    /// Returns the paths that can affect the unit, besides its own directory and its module. The empty path means the
    /// whole repository.
    pub(crate) fn used_paths(&self) -> BTreeSet<String> {
        let mut paths = &self.trace.read | &self.trace.stack_sources;
        if matches!(self.module_source(), ModuleSource::Unknown)
            || !self.trace.errors.is_empty()
            || self.withheld_env_error().is_some()
        {
            paths.insert(self.source.top().to_owned());
        }

        let root = normalize_nfc(self.source.top().to_string_lossy().into_owned());
        let mut texts = Vec::new();
        for name in ["inputs", "generate", "terraform"] {
            let mut fields = self.configuration.get(name).fields();
            fields.retain(|field, _| (name, field.as_str()) != ("terraform", "source"));
            texts.extend(fields.values().flat_map(AbstractValue::nested_strings));
        }

        for rest in texts.iter().flat_map(|text| text.split(&root).into_iter().skip(1)) {
            let path = leading_path(rest.known_prefix());
            let is_cut = rest.as_exact().is_none() && path == rest.known_prefix();
            let path = if is_cut { path.rsplit_once('/').map_or("", |(directory, _)| directory) } else { path };
            paths.insert(normalize_path(&self.source.top().join(path.trim_start_matches('/'))));
        }

        paths.iter().filter_map(|path| self.to_repository_path(path)).collect()
    }
}

/// Returns the longest prefix of `text` that looks like a path.
pub(crate) fn leading_path(text: &str) -> &str {
    text.split(|character: char| {
        character.is_whitespace() || character.is_control() || "\"'\\,;:*?$".contains(character)
    })
    .next()
    .unwrap_or(text)
}
