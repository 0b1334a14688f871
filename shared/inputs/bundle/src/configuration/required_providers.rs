//! The providers that a module needs.

use std::collections::BTreeMap;

use plangate_hcl::{Block, Definition, Expression, ModuleConfig};

use crate::Dialect;

/// The provider that is a part of the engine.
pub(crate) const BUILT_IN: &str = "terraform.io/builtin/terraform";

/// A provider, as one module needs it.
#[derive(Debug)]
pub(crate) struct RequiredProvider {
    /// Its full address.
    pub(crate) address: String,
    /// Its version constraints.
    pub(crate) versions: Vec<String>,
}

/// Returns the providers by their local names, without the one that is built in.
pub(crate) fn find(config: &ModuleConfig, dialect: Dialect) -> BTreeMap<String, RequiredProvider> {
    let mut entries: BTreeMap<String, Option<&Expression>> = BTreeMap::new();
    for definition in config.definitions() {
        match definition.kind() {
            "provider" => entries.extend([(first_name(definition.label(), '.'), None)]),
            "resource" | "data" | "ephemeral" | "action" => entries.extend([(local_name(definition), None)]),
            "import" => entries.extend(definition.blocks().filter_map(imported_provider).map(|name| (name, None))),
            _ => {}
        }
    }
    // An override file replaces a whole entry.
    let lists = config.blocks_of("terraform").flat_map(|block| block.body.blocks_of("required_providers"));
    entries.extend(lists.flat_map(|list| &list.body.attributes).map(|entry| (entry.key.clone(), Some(&entry.value))));

    let configured = config.blocks_of("provider").filter_map(|one| Some((one.label()?, one.body.value("version")?)));
    let configured: BTreeMap<_, _> = configured.collect();
    let mut providers = BTreeMap::new();
    for (name, entry) in entries {
        let source = entry.and_then(|entry| entry.field("source")?.as_str());
        let Some(address) = provider_address(&name, source, dialect) else { continue };
        let required = entry.map(|entry| entry.field("version").unwrap_or(entry));
        let versions = required.into_iter().chain(configured.get(name.as_str()).copied());
        let versions = versions.filter_map(Expression::as_str).map(str::to_owned).collect();
        providers.insert(name, RequiredProvider { address, versions });
    }
    providers
}

/// The provider of a resource: the one it names, else the one its type implies.
pub(crate) fn local_name(resource: &Definition) -> String {
    match resource.argument("provider").map(Expression::address) {
        Some(named) if !named.is_empty() => first_name(named.trim(), '.'),
        _ => first_name(&first_name(resource.label(), '.'), '_'),
    }
}

/// The provider that an `import` block needs even if its resource is missing: `random` for `to = random_id.a`. For a resource in a
/// module, the module names it.
fn imported_provider(import: &Block) -> Option<String> {
    let kind = first_name(&import.body.value("to")?.address(), '.');
    if kind.is_empty() || kind == "module" {
        return None;
    }
    let named = import.body.value("provider");
    Some(named.map_or_else(|| first_name(&kind, '_'), |provider| first_name(&provider.address(), '.')))
}

fn first_name(text: &str, end: char) -> String {
    text.split(end).next().unwrap_or(text).to_owned()
}

/// The full address of a provider, `None` if it is built into the engine.
fn provider_address(local: &str, source: Option<&str>, dialect: Dialect) -> Option<String> {
    let registry = dialect.default_registry();
    let address = match source {
        None if local == "terraform" => return None,
        None => format!("{registry}/hashicorp/{local}"),
        Some(source) => match source.split('/').count() {
            1 => format!("{registry}/hashicorp/{source}"),
            2 => format!("{registry}/{source}"),
            _ => source.to_owned(),
        },
    };
    let address = address.to_ascii_lowercase();
    (address != BUILT_IN).then_some(address)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn providers_are_named_in_full_unless_built_in() {
        let address = |local, source| provider_address(local, source, Dialect::Terraform);
        assert_eq!(address("terraform", None), None);
        assert_eq!(address("tf", Some("terraform.io/builtin/terraform")), None);
        assert_eq!(address("aws", None).as_deref(), Some("registry.terraform.io/hashicorp/aws"));
        assert_eq!(address("s", Some("plangate/sample")).as_deref(), Some("registry.terraform.io/plangate/sample"));
        let tofu = provider_address("aws", None, Dialect::OpenTofu);
        assert_eq!(tofu.as_deref(), Some("registry.opentofu.org/hashicorp/aws"));
    }
}
