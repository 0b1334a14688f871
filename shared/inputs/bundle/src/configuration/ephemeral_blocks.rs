//! The `ephemeral` blocks of a configuration. Terraform's plan document does not mention them.

use plangate_hcl::{Body, Expression};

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

/// Those of a file, with the local names of their providers.
pub(super) fn of(file: &Body) -> Vec<EphemeralBlock> {
    let mut found = Vec::new();
    for block in file.blocks_of("ephemeral") {
        let [kind, name] = block.labels.as_slice() else { continue };
        let chosen = block.body.value("provider").map(Expression::address);
        let local = chosen.as_deref().map_or(kind.split('_').next(), |chosen| chosen.split('.').next());
        let provider = local.unwrap_or_default().trim().to_owned();
        found.push(EphemeralBlock { address: format!("ephemeral.{kind}.{name}"), kind: kind.clone(), provider });
    }
    found
}
