//! A backend, and the settings by which it names a state.

use std::collections::{BTreeMap, BTreeSet};

use plangate_records::settings::reads::RemoteState;
use serde_json::Value;

/// The engine workspace that every backend has.
pub const DEFAULT_WORKSPACE: &str = "default";

/// Where a root module keeps its state.
#[derive(Clone, PartialEq, Eq)]
pub struct Backend {
    /// The type, such as `s3`, or `cloud` for such a block.
    pub kind: String,
    /// The known settings. They can be credentials.
    pub config: BTreeMap<String, Value>,
    /// The names of the other settings.
    pub unknown: BTreeSet<String>,
    /// Whether the configuration names it. Otherwise it is the default, or a pipeline adds its block.
    pub has_block: bool,
    /// The names of the settings that `-backend-config` gives.
    pub given: BTreeSet<String>,
    /// Whether the value of a variable decides a setting.
    pub uses_variables: bool,
    /// For a setting, a variable without a value that it needs.
    pub(crate) unset_variables: BTreeMap<String, String>,
}

/// Shows no settings: they may be secrets.
impl std::fmt::Debug for Backend {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Backend").field(&self.kind).finish()
    }
}

/// Why it is not known which state is meant.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unlocated {
    /// A setting has no known value.
    #[error("the backend setting `{0}` is not known")]
    Setting(String),
    /// A setting is computed from a variable that has no value.
    #[error("the backend setting `{setting}` needs the variable `{variable}`, which has no value")]
    Variable {
        /// The setting.
        setting: String,
        /// The variable.
        variable: String,
    },
    /// The address of such a state can contain credentials, or plangate does not know the type.
    #[error("plangate cannot compare states of the backend `{0}`")]
    Kind(String),
}

/// The settings that name a state: those that are needed, and the others. None of them is a credential.
pub(crate) fn naming_settings(kind: &str) -> Option<[&'static [&'static str]; 2]> {
    Some(match kind {
        "s3" => [&["bucket", "key"], &["workspace_key_prefix"]],
        "gcs" => [&["bucket"], &["prefix"]],
        "azurerm" => [&["storage_account_name", "container_name", "key"], &[]],
        "consul" => [&["path"], &[]],
        "remote" | "cloud" => [&["organization", "workspaces"], &["hostname"]],
        "local" => [&[], &["path", "workspace_dir"]],
        _ => return None,
    })
}

impl Backend {
    /// A backend without settings.
    pub fn new(kind: &str) -> Self {
        Self {
            kind: kind.to_owned(),
            config: BTreeMap::new(),
            unknown: BTreeSet::new(),
            has_block: false,
            given: BTreeSet::new(),
            uses_variables: false,
            unset_variables: BTreeMap::new(),
        }
    }

    /// Whether a setting of any backend with this name may be shown and stored.
    pub fn is_public(setting: &str) -> bool {
        let naming = ["s3", "gcs", "azurerm", "consul", "remote"].into_iter().filter_map(naming_settings);
        let others = [
            "region",
            "profile",
            "dynamodb_table",
            "encrypt",
            "kms_key_id",
            "acl",
            "use_lockfile",
            "resource_group_name",
        ];
        others.contains(&setting) || naming.flatten().any(|names| names.contains(&setting))
    }

    /// The value of a setting, if it is a known text that is not empty.
    pub fn text(&self, name: &str) -> Option<&str> {
        self.config.get(name)?.as_str().filter(|text| !text.is_empty())
    }

    /// Whether a setting is known to be true. `-backend-config` passes it as a text.
    pub fn is_on(&self, name: &str) -> bool {
        self.config.get(name).is_some_and(|flag| flag == true || flag == "true" || flag == "1")
    }

    /// Gives a setting another value, or an unknown one.
    pub fn set(&mut self, name: &str, value: Option<Value>) {
        self.config.remove(name);
        self.unknown.remove(name);
        match value {
            Some(Value::Null) => {}
            Some(value) => self.config.extend([(name.to_owned(), value)]),
            None => self.unknown.extend([name.to_owned()]),
        }
    }

    /// Why a setting has no known value.
    pub fn why_unknown(&self, name: &str) -> Unlocated {
        let setting = name.to_owned();
        match self.unset_variables.get(name) {
            Some(variable) => Unlocated::Variable { setting, variable: variable.clone() },
            None => Unlocated::Setting(setting),
        }
    }

    /// Its state for an engine workspace, without credentials.
    ///
    /// # Errors
    /// The settings do not tell.
    pub fn state(&self, workspace: &str) -> Result<RemoteState, Unlocated> {
        let [needed, others] = naming_settings(&self.kind).ok_or_else(|| Unlocated::Kind(self.kind.clone()))?;
        let mut config = BTreeMap::new();
        for name in needed.iter().chain(others) {
            // `bucket = ""` only holds the place for `-backend-config`.
            match self.config.get(*name).filter(|value| *value != "" || !needed.contains(name)) {
                Some(value) => config.extend([((*name).to_owned(), value.clone())]),
                None if needed.contains(name) || self.unknown.contains(*name) => return Err(self.why_unknown(name)),
                None => {}
            }
        }
        let workspace = (workspace != DEFAULT_WORKSPACE).then(|| workspace.to_owned());
        Ok(RemoteState { backend: self.kind.clone(), config, workspace })
    }
}
