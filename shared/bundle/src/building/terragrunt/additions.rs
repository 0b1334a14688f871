//! What a unit adds to its module, as far as its files show without rendering: configuration files and values.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use plangate_hcl::{Body, parse};

use super::evaluation::clean;
use super::unit::Unit;
use crate::analysis::definitions::file_names;
use crate::building::outline::bodies;
use crate::configuration::config::is_configuration_file;
use crate::configuration::values::{is_found, names_in_file};
use crate::content::placeholder::require_content_of;
use crate::{BundleError, Limits};

impl Unit {
    /// The configuration files that Terragrunt generates, and those that it copies from the unit's folder into the module. Each has its
    /// name for people.
    pub(crate) fn further_files(&self, limits: &Limits) -> Result<Vec<(String, Body)>, BundleError> {
        let is_own_module = self.module().as_deref() == Some(self.folder());
        let mut found = if is_own_module { Vec::new() } else { bodies(&self.source, limits)? };
        for (_, path, contents) in self.generated() {
            let Some(path) = path else { continue };
            let name = path.trim_start_matches("./");
            // An expression that nothing defines is unknown.
            let text = contents.to_partial_string().fill_gaps("${unknown}");
            if let (true, Ok(body)) = (is_configuration_file(name), parse(text.as_bytes())) {
                found.push((format!("{} (generated)", self.source.tree().in_planned(name)), body));
            }
        }
        Ok(found)
    }

    /// The variables that it gives a value. `None` if that can be any of them.
    pub(crate) fn given_variables(&self, limits: &Limits) -> Option<BTreeSet<String>> {
        let inputs = self.configuration.get("inputs");
        if inputs.can_be_present() && inputs.has_unknown_fields() {
            return None;
        }
        let mut names: BTreeSet<String> = inputs.fields().into_keys().collect();
        names.extend(self.environment().keys().filter_map(|name| name.strip_prefix("TF_VAR_")).map(str::to_owned));
        for assignment in self.option_values("var")? {
            names.extend(assignment.split('=').next().map(str::to_owned));
        }
        for file in self.variable_files()? {
            let Ok(content) = fs::read(&file) else { continue };
            names.extend(names_in_file(&file.to_string_lossy(), &content, limits).ok()?);
        }
        for (_, path, contents) in self.generated() {
            let path = path?;
            if is_found(path.trim_start_matches("./")) {
                names.extend(names_in_file(&path, contents.to_exact_string()?.as_bytes(), limits).ok()?);
            }
        }
        Some(names)
    }

    /// Whether an input is exactly one output of a dependency. Then a bundle has only the name of that output.
    pub(crate) fn passes_output_to(&self, input: &str) -> bool {
        let mut references = self.found.bound_by_runner.iter().map(|(_, reference, _)| reference);
        references.any(|reference| reference.input == input && !reference.is_nested && !reference.is_in_template)
    }

    /// Refuses a pointer of Git LFS or a file locked by git-crypt among the files that it reads or passes on.
    pub(crate) fn require_checked_out(&self) -> Result<(), BundleError> {
        let mut paths = self.used_paths();
        paths.extend(self.variable_files().unwrap_or_default().iter().filter_map(|file| self.in_repository(file)));
        paths.iter().try_for_each(|path| require_content_of(path, &self.source.top().join(path)))
    }

    /// The variable files in its folder that the engine loads, and those of `extra_arguments`. `None` if a path is unknown.
    fn variable_files(&self) -> Option<Vec<PathBuf>> {
        let mut paths = file_names(&self.disk());
        paths.retain(|name| is_found(name));
        paths.extend(self.option_values("var-file")?);
        for block in self.extra_arguments() {
            for list in [block.get("required_var_files"), block.get("optional_var_files")] {
                if list.can_be_present() {
                    paths.extend(list.to_exact_strings()?);
                }
            }
        }
        Some(paths.iter().map(|path| clean(&self.disk().join(path))).collect())
    }

    /// The values of an option in `extra_arguments`: `a` for `-NAME=a` and for `-NAME a`. `None` if an argument is unknown.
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
