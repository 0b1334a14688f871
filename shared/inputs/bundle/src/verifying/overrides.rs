//! What is needed to write override files: the modules of a ready bundle, and expressions as text.

use std::fs;
use std::path::{Path, PathBuf};

use plangate_hcl::ModuleConfig;

use crate::analysis::definitions::file_names;
use crate::configuration::check::join;
use crate::configuration::config::read_file;
use crate::configuration::manifest::EngineManifest;
use crate::{BundleError, CheckedConfiguration, Dialect, Limits, VerifiedBundle};

/// A call of a module, or the root. Several can have the same folder.
pub(super) struct Module {
    /// What the addresses in it begin with, such as `module.dns.`.
    pub(super) prefix: String,
    /// Its path from the planned folder.
    pub(super) dir: String,
    pub(super) disk: PathBuf,
}

impl Module {
    pub(super) fn all(bundle: &VerifiedBundle, configuration: &CheckedConfiguration) -> Result<Vec<Self>, BundleError> {
        let manifest: EngineManifest =
            serde_json::from_slice(configuration.module_manifest()).map_err(BundleError::damaged)?;
        let mut all = Vec::new();
        for module in manifest.modules {
            let disk =
                fs::canonicalize(bundle.planned().join(&module.dir)).map_err(BundleError::io("find", &module.dir))?;
            let prefix = module.key.split('.').filter(|name| !name.is_empty()).map(|name| format!("module.{name}."));
            all.push(Self { prefix: prefix.collect(), dir: module.dir, disk });
        }
        Ok(all)
    }

    /// Reads the files that the engine reads.
    pub(super) fn read(&self, dialect: Dialect) -> Result<ModuleConfig, BundleError> {
        let (disk, dir): (&Path, _) = (&self.disk, &self.dir);
        let names = file_names(disk);
        let names: Vec<&str> = names.iter().map(String::as_str).filter(|name| disk.join(name).is_file()).collect();
        let mut files = Vec::new();
        for name in dialect.select(&names) {
            let path = join("", &format!("{dir}/{name}")).unwrap_or_else(|| format!("{dir}/{name}"));
            let bytes = fs::read(disk.join(name)).map_err(BundleError::io("read", &path))?;
            files.push(read_file(&path, &bytes, &Limits::default())?);
        }
        Ok(ModuleConfig::new(files))
    }
}

/// An expression that can be a part of another one, or `null`. The line break ends a heredoc.
pub(super) fn enclosed(expression: Option<&String>) -> String {
    expression.map_or("null".to_owned(), |text| format!("({text}\n)"))
}
