//! The engines that the version files of a repository ask for. Those files can be outside of the bundle, so the proposer notes them.

use plangate_plan::setup::RequestedEngine;
use plangate_records::settings::workspace::Engine;

use crate::content::tree::Tree;
use crate::{BundleError, Limits};

/// Every runner accepts any file in this folder, and no module can have this name.
const FILE: &str = ".terraform/modules/~engines.json";

pub(crate) fn write(tree: &mut Tree, requested: &[RequestedEngine], limits: &Limits) -> Result<(), BundleError> {
    if requested.is_empty() {
        return Ok(());
    }
    tree.add(FILE, &serde_json::to_vec(requested).map_err(BundleError::damaged)?, limits)
}

/// The note is only shown, so one that cannot be read is none.
pub(crate) fn read(tree: &Tree, limits: &Limits) -> Vec<RequestedEngine> {
    let bytes = tree.read(FILE, limits).ok().flatten().unwrap_or_default();
    let requested: Vec<RequestedEngine> = serde_json::from_slice(&bytes).unwrap_or_default();
    requested.into_iter().filter(RequestedEngine::is_valid).collect()
}

/// The request for the product of `engine`, or else the first one, unless `engine` meets it.
pub(crate) fn unmet(requested: Vec<RequestedEngine>, engine: &Engine) -> Option<RequestedEngine> {
    let is_same_product = |request: &RequestedEngine| request.name == engine.name.as_str();
    let request = requested.into_iter().min_by_key(|request| !is_same_product(request))?;
    (!request.is_met_by(engine.name.as_str(), &engine.version)).then_some(request)
}

#[cfg(test)]
mod tests {
    use plangate_records::settings::workspace::EngineName;

    use super::*;

    #[test]
    fn a_request_is_met_by_its_product_with_its_version_or_series() {
        let engine = Engine { name: EngineName::Opentofu, version: "1.11.5".to_owned() };
        for (requests, expected) in [
            ("", None),
            ("opentofu:1.11.5", None),
            ("opentofu:1.11", None),
            ("terraform:1.5.7 opentofu:1.11.5", None),
            ("opentofu:1.1", Some("1.1")),
            ("terraform:1.5.7 opentofu:1.12.1", Some("1.12.1")),
            ("terraform:1.11.5", Some("1.11.5")),
        ] {
            let requested = requests.split_whitespace().filter_map(|one| one.split_once(':'));
            let requested = requested.map(|(name, version)| RequestedEngine {
                name: name.into(),
                version: version.into(),
                file: String::new(),
            });
            assert_eq!(unmet(requested.collect(), &engine).map(|one| one.version).as_deref(), expected, "{requests}");
        }
    }
}
