//! The environment variables of a proposal: those of the process, and above them those that `plangate.yaml` gives to the workspace.

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::sync::LazyLock;

use crate::building::module_env;

/// The names of the CI job's variables that it has not passed to this process. The job separates them by spaces.
static WITHHELD: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    env::var("PLANGATE_WITHHELD_ENV").unwrap_or_default().split_whitespace().map(str::to_owned).collect()
});

/// It cannot be printed, because it may be a secret.
#[derive(Clone, PartialEq, Eq)]
pub enum EnvValue {
    Unset,
    /// From `env` in `plangate.yaml`, and so a part of the repository.
    Assigned(String),
    /// From the process.
    Inherited(String),
    /// The CI job has it, and has not passed it on.
    Withheld,
    NotUnicode,
}

#[derive(Debug, Clone, Default)]
pub struct Environment {
    pub assigned: BTreeMap<String, String>,
}

impl Environment {
    pub fn get(&self, name: &str) -> EnvValue {
        if let Some(value) = self.assigned.get(name) {
            return EnvValue::Assigned(value.clone());
        }
        match env::var_os(name) {
            Some(_) if name.starts_with(module_env::PREFIX) => EnvValue::Withheld,
            Some(value) => value.into_string().map_or(EnvValue::NotUnicode, EnvValue::Inherited),
            None if WITHHELD.contains(name) => EnvValue::Withheld,
            None => EnvValue::Unset,
        }
    }

    /// The withheld variables that a shell script reads as `$NAME` or `${NAME`, without those that a shell sets itself.
    pub fn withheld_in(&self, script: &str) -> Vec<String> {
        let mut names = BTreeSet::new();
        for rest in script.split('$').skip(1) {
            let rest = rest.strip_prefix('{').unwrap_or(rest);
            names.extend(rest.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_').next());
        }
        names.retain(|name| !["_", "OLDPWD", "PWD", "SHLVL"].contains(name) && self.get(name) == EnvValue::Withheld);
        names.into_iter().map(str::to_owned).collect()
    }

    /// The names of all variables that are not unset.
    pub fn names(&self) -> BTreeSet<String> {
        let inherited = env::vars_os().filter_map(|(name, _)| name.into_string().ok());
        inherited.chain(WITHHELD.iter().cloned()).chain(self.assigned.keys().cloned()).collect()
    }
}
