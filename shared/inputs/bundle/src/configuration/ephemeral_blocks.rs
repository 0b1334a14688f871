//! The `ephemeral` blocks of a configuration. Terraform's plan document does not mention them.

use std::collections::BTreeMap;

use plangate_hcl::ModuleConfig;

use crate::configuration::required_providers::{BUILT_IN, RequiredProvider, local_name};

/// An `ephemeral` block.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct EphemeralBlock {
    /// Its address, without keys of instances: `module.db.ephemeral.random_password.admin`.
    pub address: String,
    /// Its type.
    pub kind: String,
    /// The full address of its provider.
    pub provider: String,
}

/// Those of a module that has these `providers`.
pub(super) fn find(config: &ModuleConfig, providers: &BTreeMap<String, RequiredProvider>) -> Vec<EphemeralBlock> {
    let mut found = Vec::new();
    for definition in config.definitions_of("ephemeral") {
        let Some((kind, _)) = definition.label().split_once('.') else { continue };
        let provider = providers.get(&local_name(definition)).map_or(BUILT_IN, |provider| &provider.address);
        found.push(EphemeralBlock {
            address: definition.name().to_owned(),
            kind: kind.to_owned(),
            provider: provider.to_owned(),
        });
    }
    found
}
