//! The engine's own configuration file: the sources of providers, and the credentials for private registries and mirrors.

use std::collections::BTreeMap;
use std::path::Path;

use plangate_records::failure::FailureReason;
use plangate_records::settings::providers::ProviderSources;

use crate::cloud::{Cloud, Secret};
use crate::error::{Result, RunnerError};
use crate::log::Log;
use crate::phases::secrets;
use crate::providers::kept_packages::KeptPackages;

/// Reads the tokens for the hosts in `sources`; from here on `log` hides them.
///
/// # Errors
/// `secret-unavailable`, naming the parameter.
pub(crate) fn tokens(
    cloud: &dyn Cloud,
    sources: Option<&ProviderSources>,
    log: &mut Log,
) -> Result<BTreeMap<String, Secret>> {
    let credentials = sources.map(|sources| sources.credentials.as_slice()).unwrap_or_default();
    let values = secrets::read(cloud, credentials.iter().map(|each| &each.parameter), log)?;
    let token = |host: &str, parameter: &str| {
        let unusable = |problem: &str| {
            let detail = format!("the Parameter Store parameter `{parameter}` with the token for `{host}` {problem}");
            RunnerError::failed(FailureReason::SecretUnavailable, detail)
        };
        let value = values
            .get(parameter)
            .ok_or_else(|| unusable("does not exist, or the workspace's role is not allowed to read it"))?;
        // People store tokens with the line feed at the end of a file.
        let token = value.expose().trim();
        let is_token = !token.is_empty() && token.bytes().all(|b| b.is_ascii_graphic() && !b"\"\\$".contains(&b));
        if is_token { Ok(Secret::new(token.to_owned())) } else { Err(unusable("does not contain a token")) }
    };
    credentials.iter().map(|each| Ok((each.host.clone(), token(&each.host, &each.parameter)?))).collect()
}

/// The content of the file. The sources of providers are always named, so that the engine searches no other folder for them.
/// `folder` is the mirror in the runner's image. No registry or mirror is asked for a provider whose package is `kept`.
pub(crate) fn content(
    folder: Option<&Path>,
    sources: Option<&ProviderSources>,
    tokens: &BTreeMap<String, Secret>,
    kept: &KeptPackages,
) -> String {
    let quoted = |text: &str| serde_json::Value::from(text).to_string();
    let in_folder =
        |path: &Path| format!("  filesystem_mirror {{\n    path = {}\n  }}\n", quoted(&path.to_string_lossy()));
    let providers: Vec<String> = kept.providers.keys().map(|provider| quoted(provider)).collect();
    let others = match providers.as_slice() {
        [] => String::new(),
        kept => format!("    exclude = [{}]\n", kept.join(", ")),
    };
    let mut installation: String = folder.map(in_folder).unwrap_or_default();
    if let Some(url) = sources.and_then(|sources| sources.network_mirror.as_deref()) {
        installation += &format!("  network_mirror {{\n    url = {}\n{others}  }}\n", quoted(url));
    }
    if installation.is_empty() {
        installation = format!("  direct {{\n{others}  }}\n");
    }
    if !others.is_empty() {
        installation += &in_folder(&kept.mirror);
    }
    let credentials: String = tokens
        .iter()
        .map(|(host, token)| format!("credentials {} {{\n  token = {}\n}}\n", quoted(host), quoted(token.expose())))
        .collect();
    format!("disable_checkpoint = true\n{credentials}provider_installation {{\n{installation}}}\n")
}

/// Where the engine installs providers from that are not kept, for people. The parameters are those of [`content`].
pub(crate) fn origin(folder: Option<&Path>, sources: Option<&ProviderSources>) -> &'static str {
    match (folder, sources.and_then(|sources| sources.network_mirror.as_ref())) {
        (None, None) => "its registry",
        (None, Some(_)) => "the mirror",
        (Some(_), None) => "the image",
        (Some(_), Some(_)) => "the image or the mirror",
    }
}

#[cfg(test)]
mod tests {
    use plangate_base::digest::Digest;

    use super::*;
    use crate::providers::Package;

    #[test]
    fn the_file_always_names_the_sources_of_providers() {
        let (none, nothing) = (BTreeMap::new(), KeptPackages::default());
        assert!(content(None, None, &none, &nothing).contains("direct {\n  }"));
        let folder = content(Some(Path::new("/opt/mirror \"1\"")), None, &none, &nothing);
        assert!(folder.contains(r#"path = "/opt/mirror \"1\"""#) && !folder.contains("direct"));
        let network_mirror = Some("https://mirror.example.com/p/".to_owned());
        let sources = ProviderSources { credentials: Vec::new(), network_mirror };
        let tokens = [("mirror.example.com".to_owned(), Secret::new("t0ken".to_owned()))].into();
        let text = content(None, Some(&sources), &tokens, &nothing);
        assert!(text.contains("credentials \"mirror.example.com\" {\n  token = \"t0ken\"\n}\n"), "{text}");
        assert!(
            text.contains("network_mirror {\n    url = \"https://mirror.example.com/p/\"\n  }")
                && !text.contains("direct")
        );
    }

    #[test]
    fn neither_a_registry_nor_a_mirror_is_asked_for_a_kept_package() {
        let package = Package {
            source: String::new(),
            version: String::new(),
            path: "/work/kept".into(),
            digest: Digest::of(b""),
        };
        let sources = ["registry.terraform.io/hashicorp/aws", "a.example:8443/b/c"];
        let providers = sources.map(|source| (source.to_owned(), package.clone())).into();
        let kept = KeptPackages { mirror: "/work/kept".into(), providers, ..KeptPackages::default() };
        let network_mirror = Some("https://mirror.example.com/p/".to_owned());
        let sources = ProviderSources { credentials: Vec::new(), network_mirror };
        for (sources, method) in [(None, "direct"), (Some(&sources), "network_mirror")] {
            let text = content(None, sources, &BTreeMap::new(), &kept);
            let exclude = r#"    exclude = ["a.example:8443/b/c", "registry.terraform.io/hashicorp/aws"]"#;
            let (_, rest) = text.split_once(&format!("  {method} {{\n")).unwrap();
            assert!(rest.split_once('}').unwrap().0.contains(exclude), "{text}");
            assert!(text.contains("  filesystem_mirror {\n    path = \"/work/kept\"\n  }"), "{text}");
        }
    }
}
