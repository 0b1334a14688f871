//! The kinds of blocks in one folder, which show whether it is a root module.

use plangate_hcl::Body;

use crate::analysis::definitions::configuration_files;
use crate::configuration::config::read_file;
use crate::{BundleError, Limits, Source};

/// What a folder has itself, without its modules.
#[derive(Debug, Clone, Default)]
pub struct Outline {
    /// Its configuration files, relative to the top.
    pub files: Vec<String>,
    /// Whether it has a `backend` or `cloud` block.
    pub has_backend: bool,
    /// Whether it has a `provider` block or reads a remote state, as reusable modules rarely do.
    pub has_providers: bool,
    /// Whether it has a resource or calls a module.
    pub has_resources: bool,
}

impl Outline {
    /// Reads the folder of `source`.
    ///
    /// # Errors
    /// A file cannot be read or parsed.
    pub fn read(source: &Source, limits: &Limits) -> Result<Self, BundleError> {
        let mut outline = Self::default();
        for (path, body) in bodies(source, limits)? {
            outline.files.push(path);
            for block in &body.blocks {
                match (block.kind.as_str(), block.label()) {
                    ("terraform", _) => {
                        let mut kinds = block.body.blocks.iter().map(|inner| inner.kind.as_str());
                        outline.has_backend |= kinds.any(|kind| matches!(kind, "backend" | "cloud"));
                    }
                    ("provider", _) | ("data", Some("terraform_remote_state")) => outline.has_providers = true,
                    ("resource" | "module", _) => outline.has_resources = true,
                    _ => {}
                }
            }
        }
        Ok(outline)
    }
}

/// The configuration files in the folder of `source`, each with its path.
pub fn bodies(source: &Source, limits: &Limits) -> Result<Vec<(String, Body)>, BundleError> {
    let tree = source.tree();
    let mut found = Vec::new();
    for name in configuration_files(&source.planned()) {
        let path = tree.in_planned(&name);
        let file = read_file(&path, &tree.read_disk(&path, limits)?, limits)?;
        found.push((path, Body::clone(&file.body)));
    }
    Ok(found)
}
