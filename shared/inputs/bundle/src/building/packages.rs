//! Remote packages with the same content are in a bundle once.

use std::collections::BTreeMap;
use std::fs;

use plangate_base::digest::{Digest, Hasher};

use crate::BundleError;
use crate::analysis::reads::Analysis;
use crate::configuration::manifest::{Captured, package};
use crate::content::tree::{Node, Tree};

/// For each package of a tree, the first one with the same content.
pub(crate) fn originals(tree: &Tree) -> Result<BTreeMap<String, String>, BundleError> {
    let mut contents: BTreeMap<&str, Hasher> = BTreeMap::new();
    for (path, node) in tree.layout.iter() {
        let Some(package) = package(path) else { continue };
        let hasher = contents.entry(package).or_default();
        hasher.update(format!("{:?} {node:?}", path.strip_prefix(package)).as_bytes());
        if matches!(node, Node::File { .. }) {
            hasher.update(&fs::read(tree.disk(path)).map_err(BundleError::io("read", path))?);
        }
    }
    let mut first: BTreeMap<Digest, &str> = BTreeMap::new();
    let originals = contents
        .into_iter()
        .map(|(package, content)| (package.to_owned(), (*first.entry(content.finish()).or_insert(package)).to_owned()));
    Ok(originals.collect())
}

/// The packages that use `path.module`. Their calls cannot share a folder: they may write into it, or show it in the plan.
pub(crate) fn using_their_folders(analysis: &Analysis) -> impl Iterator<Item = String> {
    let modules = analysis.modules.iter().filter_map(|module| Some((package(&module.folder)?, &module.config)));
    let using =
        modules.filter(|(_, module)| module.has_expression(|part| part.reference() == Some(("path", "module"))));
    using.map(|(package, _)| package.to_owned())
}

/// The call with the original of its package.
pub(crate) fn shared(module: &Captured, originals: &BTreeMap<String, String>) -> Captured {
    let pair = package(&module.dir).and_then(|own| originals.get_key_value(own));
    Captured {
        dir: pair.map_or_else(|| module.dir.clone(), |(own, original)| module.dir.replacen(own, original, 1)),
        ..module.clone()
    }
}
