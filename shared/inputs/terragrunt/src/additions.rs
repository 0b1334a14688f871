//! The configuration files and variable values that a unit adds to its module, found without rendering.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::sync::Arc;

use plangate_bundle::unit_support::{
    bodies, file_names, is_configuration_file, is_found, names_in_file, require_content_of,
};
use plangate_bundle::{BundleError, Limits};
use plangate_hcl::{Body, ConfigFile};

use crate::evaluation::normalize_path;
use crate::obstacles::GeneratedFile;
use crate::unit::TerragruntUnit;

impl TerragruntUnit {
    /// Parses the configuration files that Terragrunt generates, or copies from the unit's directory into the module.
    /// Each comes with its display name.
    pub(crate) fn added_files(&self, limits: &Limits) -> Result<Vec<(String, Body)>, BundleError> {
        let is_own_module = self.module_directory().as_deref() == Some(self.directory());
        let mut files = if is_own_module { Vec::new() } else { bodies(&self.source, limits)? };

        for GeneratedFile { path, contents, .. } in self.generated_files() {
            let Some(path) = path else { continue };
            let name = path.trim_start_matches("./");
            // A gap becomes a reference to an undefined variable, and so stays unknown.
            let text = contents.to_partial_string().fill_gaps("${unknown}");
            if is_configuration_file(name)
                && let Ok(file) = ConfigFile::parse(name, text.as_bytes())
            {
                files.push((format!("{} (generated)", self.source.in_folder(name)), Arc::unwrap_or_clone(file.body)));
            }
        }

        Ok(files)
    }

    /// Returns the names of the variables that the unit sets, or `None` if it can set any variable.
    pub(crate) fn assigned_variables(&self, limits: &Limits) -> Option<BTreeSet<String>> {
        let inputs = self.configuration.get("inputs");
        if inputs.can_be_present() && inputs.has_unknown_fields() {
            return None;
        }

        let mut names: BTreeSet<String> = inputs.fields().into_keys().collect();
        names.extend(self.extra_env_vars().keys().filter_map(|name| name.strip_prefix("TF_VAR_")).map(str::to_owned));
        for assignment in self.option_values("var")? {
            names.extend(assignment.split('=').next().map(str::to_owned));
        }

        for file in self.variable_files()? {
            let Ok(content) = fs::read(&file) else { continue };
            names.extend(names_in_file(&file.to_string_lossy(), &content, limits).ok()?);
        }

        for GeneratedFile { path, contents, .. } in self.generated_files() {
            let path = path?;
            if is_found(path.trim_start_matches("./")) {
                names.extend(names_in_file(&path, contents.to_exact_string()?.as_bytes(), limits).ok()?);
            }
        }

        Some(names)
    }

    /// Whether an input is exactly one output of a dependency. Then a bundle has only the name of that output.
    pub(crate) fn passes_output_to(&self, input: &str) -> bool {
        let mut references = self.trace.bound_by_runner.iter().map(|bound| &bound.reference);
        references.any(|reference| reference.input == input && !reference.is_nested && !reference.is_in_template)
    }

    /// Fails if a file that the unit reads or passes on is a Git LFS pointer, or is locked by git-crypt.
    pub(crate) fn require_checked_out(&self) -> Result<(), BundleError> {
        let mut paths = self.used_paths();
        paths.extend(self.variable_files().unwrap_or_default().iter().filter_map(|file| self.to_repository_path(file)));
        paths.iter().try_for_each(|path| require_content_of(path, &self.source.top().join(path)))
    }

    /// Lists the unit's auto-loaded variable files, and the ones in `extra_arguments`. Returns `None` if a path is
    /// unknown.
    fn variable_files(&self) -> Option<Vec<PathBuf>> {
        let mut paths = file_names(&self.absolute_path());
        paths.retain(|name| is_found(name));
        paths.extend(self.option_values("var-file")?);

        for block in self.extra_arguments() {
            for list in [block.get("required_var_files"), block.get("optional_var_files")] {
                if list.can_be_present() {
                    paths.extend(list.to_exact_strings()?);
                }
            }
        }

        Some(paths.iter().map(|path| normalize_path(&self.absolute_path().join(path))).collect())
    }

    /// Collects the values of `-NAME=value` and `-NAME value` in `extra_arguments`. Returns `None` if an argument is
    /// unknown.
    fn option_values(&self, name: &str) -> Option<Vec<String>> {
        let mut values = Vec::new();
        for block in self.extra_arguments().filter(|block| block.get("arguments").can_be_present()) {
            let mut arguments = block.get("arguments").to_exact_strings()?.into_iter();
            while let Some(argument) = arguments.next() {
                match argument.trim_start_matches('-').strip_prefix(name) {
                    Some("") => values.extend(arguments.next()),
                    Some(rest) => values.extend(rest.strip_prefix('=').map(str::to_owned)),
                    None => {}
                }
            }
        }
        Some(values)
    }
}
