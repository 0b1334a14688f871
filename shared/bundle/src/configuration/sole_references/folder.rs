//! Reads the modules of a working folder, for commands that have a plan and no bundle.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::Limits;
use crate::configuration::config::{Dialect, read_facts};
use crate::configuration::manifest::{CAPTURED_MANIFEST, EngineManifest};
use crate::configuration::sole_references::modules::{Definitions, Modules};

/// The modules of the configuration in `folder`. One that cannot be read is left out. `None` if the folder has no file of a
/// configuration.
pub(super) fn modules_in(folder: &Path, dialect: Dialect) -> Option<Modules> {
    let limits = Limits::default();
    if file_names(folder, dialect)?.is_empty() {
        return None;
    }
    let manifest = read(&folder.join(CAPTURED_MANIFEST), &limits);
    let installed: EngineManifest = manifest.and_then(|bytes| serde_json::from_slice(&bytes).ok()).unwrap_or_default();
    let mut modules = Modules::new();
    let mut cache: BTreeMap<PathBuf, Option<Arc<Definitions>>> = BTreeMap::new();
    let mut open = vec![(String::new(), folder.to_owned())];
    while let Some((key, dir)) = open.pop() {
        let Ok(dir) = dir.canonicalize() else { continue };
        let module = cache.entry(dir.clone()).or_insert_with(|| definitions(&dir, dialect, &limits).map(Arc::new));
        let Some(module) = module else { continue };
        for (name, call) in module.of_kind("module") {
            let child = if key.is_empty() { name.to_owned() } else { format!("{key}.{name}") };
            let source = call.values("source").last().and_then(|source| source.as_str());
            let found = match source {
                Some(source) if source.starts_with("./") || source.starts_with("../") => Some(dir.join(source)),
                _ => installed.modules.iter().find(|one| one.key == child).map(|one| folder.join(&one.dir)),
            };
            open.extend(found.map(|dir| (child, dir)));
        }
        modules.insert(key, Arc::clone(module));
        if modules.len() > limits.module_calls {
            return Some(Modules::new());
        }
    }
    Some(modules)
}

/// The files that the engine reads in a folder, in its order.
fn file_names(dir: &Path, dialect: Dialect) -> Option<Vec<String>> {
    let entries = fs::read_dir(dir).ok()?.collect::<Result<Vec<_>, _>>().ok()?;
    let names: Vec<String> = entries.iter().map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    let selected = dialect.select(&Vec::from_iter(names.iter().map(String::as_str)));
    Some(selected.into_iter().map(|(name, _)| name.to_owned()).collect())
}

/// `None` if any file cannot be read, because it may override the others.
fn definitions(dir: &Path, dialect: Dialect, limits: &Limits) -> Option<Definitions> {
    let mut definitions = Definitions::default();
    for name in file_names(dir, dialect)? {
        let bytes = read(&dir.join(&name), limits)?;
        definitions.add(&name, &read_facts(&name, &bytes, limits).ok()?.body);
    }
    Some(definitions)
}

fn read(file: &Path, limits: &Limits) -> Option<Vec<u8>> {
    let metadata = fs::metadata(file).ok()?;
    if metadata.is_file() && metadata.len() <= limits.configuration_file_bytes { fs::read(file).ok() } else { None }
}
