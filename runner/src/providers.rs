//! Whether each installed provider is the one that the dependency lock names (`R11`). The engine checks too; it lets
//! an entry pass whose hashes are for other platforms, so the package at hand is hashed once more here.

pub(crate) mod kept_packages;
pub(crate) mod native;
pub(crate) mod new_packages;
pub(crate) mod package_archive;
pub(crate) mod package_hash;

use std::fs;
use std::path::{Path, PathBuf};

use plangate_base::digest::Digest;
use plangate_bundle::{Dialect, LockFile};
use plangate_records::failure::FailureReason;

use crate::error::{Result, RunnerError};
use crate::providers::package_hash::{h1, hash_package};

/// An unpacked package whose hash the lock file has.
#[derive(Debug, Clone)]
pub(crate) struct Package {
    /// The address of its provider.
    pub(crate) source: String,
    /// The version of its provider.
    pub(crate) version: String,
    /// The folder of its files.
    pub(crate) path: PathBuf,
    /// The digest in its `h1` hash.
    pub(crate) digest: Digest,
}

/// A package that the engine has installed.
#[derive(Debug)]
pub(crate) struct Installed {
    pub(crate) package: Package,
    /// The bytes of its files.
    pub(crate) bytes: u64,
}

/// Checks the packages in `data`, the engine's data folder, for `platform` (such as `linux_amd64`). Gives those that do not come from
/// `checked`, a mirror whose packages have been compared with the lock file.
///
/// # Errors
/// `lock-file-invalid`, naming the first provider that is not installed or whose `h1` hash the lock does not have.
pub(crate) fn check(
    lock: &LockFile,
    data: &Path,
    platform: &str,
    engine: Dialect,
    checked: &Path,
) -> Result<Vec<Installed>> {
    let checked = fs::canonicalize(checked).ok();
    let mut installed = Vec::new();
    for provider in lock.providers() {
        let invalid = |what: &str| {
            let detail = format!(
                "provider `{}` {}: {what} for {platform}; run `{} providers lock -platform={platform}` and commit the file",
                provider.source,
                provider.version,
                engine.program()
            );
            Err(RunnerError::failed(FailureReason::LockFileInvalid, detail))
        };
        let package = data.join("providers").join(&provider.source).join(&provider.version).join(platform);
        // The engine links the package of a mirror.
        let Ok(path) = fs::canonicalize(&package) else { return invalid("no package is installed") };
        if checked.as_ref().is_some_and(|checked| path.starts_with(checked)) {
            continue;
        }
        let found = hash_package(&path)?;
        if !provider.hashes.contains(&h1(&found.digest)) {
            return invalid("the lock file has no `h1` hash of the package");
        }
        let (source, version) = (provider.source.clone(), provider.version.clone());
        installed
            .push(Installed { package: Package { source, version, path, digest: found.digest }, bytes: found.bytes });
    }
    Ok(installed)
}
