//! Selects and parses the files that an engine reads, and reads the variables that they declare.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use plangate_base::digest::Digest;
use plangate_hcl::{Body, ConfigFile, Definition, Expression, ModuleConfig, SyntaxError, parse};
use plangate_records::settings::workspace::EngineName;

use crate::configuration::literals::Literals;
use crate::content::placeholder::require_content;
use crate::{BundleError, Limits};

/// Whose rules select the configuration files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dialect {
    /// `.tf` and `.tf.json`.
    Terraform,
    /// These and `.tofu`, `.tofu.json`; a `.tofu` file takes the place of the `.tf` file of the same name.
    OpenTofu,
}

impl From<EngineName> for Dialect {
    fn from(engine: EngineName) -> Self {
        match engine {
            EngineName::Terraform => Self::Terraform,
            EngineName::Opentofu => Self::OpenTofu,
        }
    }
}

impl Dialect {
    /// The registry of providers named without a host.
    pub(crate) const fn default_registry(self) -> &'static str {
        match self {
            Self::Terraform => "registry.terraform.io",
            Self::OpenTofu => "registry.opentofu.org",
        }
    }

    /// The registry that the other engine uses for them.
    pub(crate) const fn other_registry(self) -> &'static str {
        match self {
            Self::Terraform => Self::OpenTofu.default_registry(),
            Self::OpenTofu => Self::Terraform.default_registry(),
        }
    }

    /// The address of a module that was `written` without a registry and `installed` by either engine, as this engine writes
    /// it in its manifest.
    pub(crate) fn registry_source(self, written: &str, installed: &str) -> String {
        let other = self.other_registry();
        match installed.strip_prefix(other) {
            Some(rest) if !written.starts_with(other) => format!("{}{rest}", self.default_registry()),
            _ => installed.to_owned(),
        }
    }

    /// The name of its program.
    pub const fn program(self) -> &'static str {
        match self {
            Self::Terraform => "terraform",
            Self::OpenTofu => "tofu",
        }
    }

    /// The command that adds the hashes of both platforms on which a runner can work to the lock file.
    pub fn lock_command(self) -> String {
        format!("{} providers lock -platform=linux_amd64 -platform=linux_arm64", self.program())
    }

    /// The endings of its files, for people.
    pub(crate) const fn endings(self) -> &'static str {
        match self {
            Self::Terraform => "`*.tf` or `*.tf.json`",
            Self::OpenTofu => "`*.tofu`, `*.tofu.json`, `*.tf` or `*.tf.json`",
        }
    }

    /// Of the file names of one folder those that the engine reads, in its order: override files last.
    pub(crate) fn select<'a>(self, names: &[&'a str]) -> Vec<&'a str> {
        let is_read = |name: &&str| {
            let Some((stem, is_tofu)) = split_name(name) else { return false };
            let json = if name.ends_with(".json") { ".json" } else { "" };
            match self {
                Self::Terraform => !is_tofu,
                Self::OpenTofu => is_tofu || !names.contains(&format!("{stem}.tofu{json}").as_str()),
            }
        };
        let mut selected: Vec<&str> = names.iter().copied().filter(is_read).collect();
        selected.sort_by_key(|name| (is_override_file(name), *name));
        selected
    }
}

pub(crate) fn is_override_file(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    split_name(name).is_some_and(|(stem, _)| stem == "override" || stem.ends_with("_override"))
}

/// The stem of a configuration file's name, and whether it is OpenTofu's own kind. `None` for what engines pass over:
/// other endings, and the temporary files of editors.
fn split_name(name: &str) -> Option<(&str, bool)> {
    if name.starts_with('.') || name.starts_with('#') && name.ends_with('#') {
        return None;
    }
    [(".tf", false), (".tf.json", false), (".tofu", true), (".tofu.json", true)]
        .iter()
        .find_map(|(ending, tofu)| Some((name.strip_suffix(ending)?, *tofu)))
}

/// Whether one of the engines reads a file with this name as configuration.
pub fn is_configuration_file(name: &str) -> bool {
    split_name(name).is_some()
}

/// Whether a folder with this file has configuration of OpenTofu's own kind.
pub(crate) fn is_tofu_file(name: &str) -> bool {
    split_name(name).is_some_and(|(_, tofu)| tofu)
}

/// The settings of a `variable` block, after override files.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Variable {
    pub ephemeral: Option<bool>,
    pub(crate) sensitive: Option<bool>,
    /// Whether its values are texts, numbers or booleans.
    pub(crate) is_text: Option<bool>,
    pub(crate) default: Option<Literals>,
}

impl Variable {
    /// Whether its value must not be shown.
    pub fn is_secret(&self) -> bool {
        self.ephemeral == Some(true) || self.sensitive == Some(true)
    }

    fn from_definition(definition: &Definition) -> Self {
        // Engines also accept the text "false". Any other expression is a constant that only they evaluate.
        let flag = |name: &str| {
            let value = definition.argument(name)?;
            Some(!(*value == Expression::Bool(false) || value.as_str() == Some("false")))
        };
        let kind = definition.argument("type").map(|kind| is_text(&kind.address()));
        let default = definition.argument("default").map(Literals::from_value);
        Self { ephemeral: flag("ephemeral"), sensitive: flag("sensitive"), is_text: kind, default }
    }
}

/// The variables that a module declares.
pub(crate) fn variables(config: &ModuleConfig) -> BTreeMap<String, Variable> {
    config.definitions_of("variable").map(|one| (one.label().to_owned(), Variable::from_definition(one))).collect()
}

/// Whether a type constraint is that of a text, a number or a boolean.
fn is_text(constraint: &str) -> bool {
    matches!(constraint, "string" | "number" | "bool")
}

/// Parses one configuration file and gives nothing but the verdict. Any bytes may be given: this is the entry point
/// for fuzzing.
///
/// # Errors
///
/// `configuration-unparseable` or `bundle-too-large`.
pub fn check_configuration_file(name: &str, bytes: &[u8], limits: &Limits) -> Result<(), BundleError> {
    parse_file(name, bytes, limits).map(|file| drop(ModuleConfig::new([file])))
}

/// Reads one file. A process parses each content once, because many folders of a repository can use the same module.
pub(crate) fn read_file(path: &str, bytes: &[u8], limits: &Limits) -> Result<ConfigFile, BundleError> {
    type Key = (bool, u64, Digest);
    static READ: Mutex<BTreeMap<Key, ConfigFile>> = Mutex::new(BTreeMap::new());
    let read = || READ.lock().unwrap_or_else(PoisonError::into_inner);
    let key = (path.ends_with(".json"), limits.configuration_file_bytes, Digest::of(bytes));
    if let Some(mut file) = read().get(&key).cloned() {
        path.clone_into(&mut file.path);
        return Ok(file);
    }
    let file = parse_file(path, bytes, limits)?;
    read().insert(key, file.clone());
    Ok(file)
}

fn parse_file(path: &str, bytes: &[u8], limits: &Limits) -> Result<ConfigFile, BundleError> {
    // Generators write JSON files of any size.
    if !path.ends_with(".json") {
        require_size(path, bytes, limits)?;
    }
    require_content(path, bytes)?;
    ConfigFile::parse(path, bytes).map_err(|error| unparseable(path, &error))
}

/// Whether an expression gives the absolute path of a folder.
pub(crate) fn reads_own_path(expression: &Expression) -> bool {
    expression.reference() == Some(("path", "cwd"))
        || matches!(expression, Expression::Call(call) if call.name == "abspath")
}

/// Parses HCL; the parser itself bounds nesting.
pub fn parse_hcl(path: &str, bytes: &[u8], limits: &Limits) -> Result<Body, BundleError> {
    require_size(path, bytes, limits)?;
    require_content(path, bytes)?;
    parse(bytes).map_err(|error| unparseable(path, &error))
}

fn require_size(path: &str, bytes: &[u8], limits: &Limits) -> Result<(), BundleError> {
    if bytes.len() as u64 > limits.configuration_file_bytes {
        return Err(BundleError::TooLarge { what: format!("file `{path}`"), limit: limits.configuration_file_bytes });
    }
    Ok(())
}

pub(crate) fn unparseable(path: &str, error: &SyntaxError) -> BundleError {
    BundleError::ConfigurationUnparseable { path: path.to_owned(), detail: error.to_string() }
}

#[cfg(test)]
pub(crate) mod tests {
    use std::sync::Arc;

    use super::*;

    /// A module with these files, each as its name and its text.
    pub(crate) fn module(files: &[(&str, &str)]) -> Arc<ModuleConfig> {
        Arc::new(ModuleConfig::new(files.iter().map(|(name, text)| ConfigFile::parse(name, text.as_bytes()).unwrap())))
    }

    #[test]
    fn a_module_of_a_registry_has_the_address_of_the_workspaces_engine() {
        let installed = "registry.terraform.io/a/b/c";
        assert_eq!(Dialect::OpenTofu.registry_source("a/b/c", installed), "registry.opentofu.org/a/b/c");
        assert_eq!(Dialect::Terraform.registry_source("a/b/c", installed), installed);
        assert_eq!(Dialect::OpenTofu.registry_source(installed, installed), installed, "the registry is written out");
    }
}
