//! The sources of a workspace's providers that need settings: registries with a login, and a network mirror.

use plangate_base::ids::WorkspaceId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::settings::{SpecError, plain, require};

/// The credentials for a host. The runner reads the token from an SSM parameter, with the role of the workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.host_credentials")]
pub struct HostCredentials {
    /// The host of the provider registry or mirror, such as `registry.example.com`.
    #[schemars(length(max = 253))]
    #[schemars(pattern(
        r"^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*(:[1-9][0-9]{0,4})?$"
    ))]
    pub host: String,
    /// The SSM parameter that holds the token for this host, under `/plangate/WORKSPACE_ID/`.
    #[schemars(length(max = 512), pattern(schema::expand("^/plangate/<workspace>/<text>$")))]
    pub parameter: String,
}

/// The settings for private providers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.provider_sources")]
pub struct ProviderSources {
    /// The tokens for private provider registries and mirrors, one per host.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 16))]
    pub credentials: Vec<HostCredentials>,
    /// The URL of a network mirror from which OpenTofu or Terraform installs all providers. If omitted, providers come
    /// from their registries.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 512), pattern("^https://[a-z0-9.:-]+/([A-Za-z0-9/._~%-]*/)?$"))]
    pub network_mirror: Option<String>,
}

/// Whether `text` is a host name, possibly with a port.
fn is_host(text: &str) -> bool {
    let (name, port) = text.split_once(':').unwrap_or((text, "443"));
    let label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-')
            && !label.starts_with('-')
            && !label.ends_with('-')
    };
    text.len() <= 253 && name.split('.').all(label) && port.parse::<u16>().is_ok_and(|port| port > 0)
}

/// Whether `text` is an address that the engines accept for a mirror.
fn is_mirror(text: &str) -> bool {
    let Some((host, path)) = text.strip_prefix("https://").and_then(|rest| rest.split_once('/')) else { return false };
    let safe = |b: u8| b.is_ascii_alphanumeric() || b"/-._~%".contains(&b);
    text.len() <= 512 && is_host(host) && path.bytes().all(safe) && text.ends_with('/')
}

impl ProviderSources {
    /// Checks the settings of workspace `id`.
    pub(crate) fn validate(&self, id: &WorkspaceId) -> Result<(), SpecError> {
        require("providers.credentials", self.credentials.len() <= 16, "must have at most 16 entries")?;
        let mut seen = std::collections::BTreeSet::new();
        for HostCredentials { host, parameter } in &self.credentials {
            let expected = "must be a host such as `registry.example.com`, in lower case and without `https://`";
            require("providers.credentials.host", is_host(host), expected)?;
            require("providers.credentials.host", seen.insert(host), "must be different in each entry")?;
            let prefix = format!("/plangate/{id}/");
            let inside = parameter.starts_with(&prefix) && plain(parameter, 512);
            require("providers.credentials.parameter", inside, format!("must start with `{prefix}`"))?;
        }
        let mirror = self.network_mirror.as_deref().is_none_or(is_mirror);
        require(
            "providers.network_mirror",
            mirror,
            "must be a URL such as `https://mirror.example.com/providers/`, with `https` and a final `/`",
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_and_mirrors_are_checked_and_parameters_belong_to_the_workspace() {
        let id = WorkspaceId::new([3; 10]);
        let own = format!("/plangate/{id}/registry");
        let checked = |host: &str, parameter: &str, mirror: &str| {
            let credentials = vec![HostCredentials { host: host.to_owned(), parameter: parameter.to_owned() }];
            let sources = ProviderSources { credentials, network_mirror: Some(mirror.to_owned()) };
            sources.validate(&id).map_err(|error| error.field)
        };
        let mirror = "https://mirror.example.com:8443/providers/";
        assert_eq!(checked("registry.example.com", &own, mirror), Ok(()));
        assert_eq!(checked("registry.example.com:8443", &own, mirror), Ok(()));
        for host in ["", "https://registry.example.com", "Registry.example.com", "a b", "a\" {}", "a:0", "a..b", "-a.b"]
        {
            assert_eq!(checked(host, &own, mirror), Err("providers.credentials.host"), "`{host}`");
        }
        assert_eq!(checked("a.example", "/other", mirror), Err("providers.credentials.parameter"));
        for mirror in [
            "http://a.example/",
            "https://a.example",
            "https://a.example/x",
            "https://u:p@a.example/",
            "https://a.example/${x}/",
        ] {
            assert_eq!(checked("a.example", &own, mirror), Err("providers.network_mirror"), "`{mirror}`");
        }
        let credentials = vec![HostCredentials { host: "a.example".to_owned(), parameter: own }; 2];
        let twice = ProviderSources { credentials, network_mirror: None };
        assert_eq!(twice.validate(&id).unwrap_err().field, "providers.credentials.host");
    }
}
