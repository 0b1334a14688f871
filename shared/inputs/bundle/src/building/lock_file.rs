//! Completes the lock file for a bundle, in a folder of its own (`R11`).

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use serde_json::json;

use crate::building::dialects::dialects;
use crate::building::engine::{engine_command, run};
use crate::building::repository::gather;
use crate::configuration::check::walk_captured;
use crate::configuration::lock::{LOCK_FILE_NAME, LockFile, LockedProvider};
use crate::{BundleError, CapturedModules, Dialect, Limits, Source};

/// Where hashes come from.
#[derive(Debug, Clone, Copy)]
pub struct Locker<'a> {
    /// The engine's program.
    pub program: &'a Path,
    /// The platform of the runner, if it is known.
    pub platform: Option<&'a str>,
    /// The folder or the address of a mirror that takes the place of the registries.
    pub mirror: Option<&'a str>,
    /// Whether a file with the hashes of one platform is a reason to ask the registries.
    pub adds_platforms: bool,
}

/// The platform of this machine, as engines write it.
pub fn this_platform() -> String {
    let system = if std::env::consts::OS == "macos" { "darwin" } else { std::env::consts::OS };
    let processor = match std::env::consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    };
    format!("{system}_{processor}")
}

impl Locker<'_> {
    /// A lock file with all providers and their hashes for the runner, or `None` if the folder has one. It keeps the versions and
    /// hashes that the folder has. `starts` is called before the engine downloads anything.
    ///
    /// # Errors
    /// The folder cannot be bundled, or `lock-file-missing` with the engine's reason.
    pub fn complete(
        &self,
        source: &Source,
        captured: &CapturedModules,
        engine: Option<Dialect>,
        limits: &Limits,
        starts: &dyn Fn(),
    ) -> Result<Option<Vec<u8>>, BundleError> {
        let tree = gather(source, captured, engine, limits)?.tree;
        let present = tree.read(&tree.in_planned(LOCK_FILE_NAME), limits)?.unwrap_or_default();
        let locked = LockFile::entries(&present, limits)?;
        let is_tofu = match locked.as_slice() {
            [] => self.program.file_name().is_some_and(|name| name.to_string_lossy().contains("tofu")),
            entries => entries.iter().any(|entry| entry.source.starts_with(Dialect::OpenTofu.default_registry())),
        };
        let is_tofu = is_tofu || !dialects(&tree).contains(&Dialect::Terraform);
        let dialect = engine.unwrap_or(if is_tofu { Dialect::OpenTofu } else { Dialect::Terraform });
        let required = walk_captured(&tree, dialect, limits)?.providers;
        let entry = |address: &str| locked.iter().find(|entry| entry.source == address);
        let other = |address: &String| address.replacen(dialect.default_registry(), dialect.other_registry(), 1);
        // The refusal of the other engine's file explains how to keep its versions.
        let is_foreign = required.keys().any(|address| entry(address).is_none() && entry(&other(address)).is_some());
        if is_foreign || required.keys().all(|address| entry(address).is_some_and(|entry| self.suffices(entry))) {
            return Ok(None);
        }
        let mut all = required.clone();
        for entry in &locked {
            all.entry(entry.source.clone()).or_default().insert(entry.version.clone());
        }
        let mut used = all.clone();
        used.retain(|address, _| required.contains_key(address));
        starts();
        // The state may need an entry that the configuration does not. If its package is gone, that entry is no reason to fail.
        let completed = match self.lock(&all, &present) {
            Err(_) if used != all => self.lock(&used, &present)?,
            completed => completed?,
        };
        let entries = LockFile::entries(&completed, limits)?;
        for new in &entries {
            // `providers lock` trusts what it downloads, also where the file names other archives.
            let is_other = |old: &LockedProvider| {
                old.hashes_of("zh:").next().is_some() && new.hashes_of("zh:").any(|hash| !old.hashes.contains(hash))
            };
            if entry(&new.source).is_some_and(is_other) {
                return Err(BundleError::LockFailed {
                    detail: format!(
                        "a package of the provider `{}` does not match the hashes in the lock file",
                        new.source
                    ),
                });
            }
        }
        // A file that was complete keeps its bytes, and the bundle its digest.
        Ok((entries != locked).then_some(completed))
    }

    /// A hash does not tell its platform. `init` writes one `h1` hash, and without `zh` hashes it had a mirror.
    fn suffices(&self, entry: &LockedProvider) -> bool {
        let has_source = self.adds_platforms && entry.hashes_of("zh:").next().is_some() || self.mirror.is_some();
        entry.hashes_of("h1:").count() > usize::from(has_source)
    }

    /// The engine sees only the requirements, so it needs no backend, no secret and no particular version.
    fn lock(&self, required: &BTreeMap<String, BTreeSet<String>>, present: &[u8]) -> Result<Vec<u8>, BundleError> {
        let scratch = tempfile::tempdir().map_err(BundleError::io("create", std::env::temp_dir()))?;
        let providers = required.iter().enumerate().map(|(number, (source, versions))| {
            let version = Vec::from_iter(versions.iter().map(String::as_str)).join(", ");
            let entry = if version.is_empty() {
                json!({ "source": source })
            } else {
                json!({ "source": source, "version": version })
            };
            (format!("p{number}"), entry)
        });
        let main = json!({ "terraform": { "required_providers": providers.collect::<BTreeMap<_, _>>() } }).to_string();
        for (name, content) in [("main.tf.json", main.as_bytes()), (LOCK_FILE_NAME, present)] {
            fs::write(scratch.path().join(name), content).map_err(BundleError::io("write", name))?;
        }
        let mut detail = String::new();
        for arguments in self.commands() {
            match run(engine_command(self.program).args(arguments).arg("-no-color").current_dir(scratch.path())) {
                Ok(()) => {
                    return fs::read(scratch.path().join(LOCK_FILE_NAME))
                        .map_err(BundleError::io("read", LOCK_FILE_NAME));
                }
                Err(error) => detail = error,
            }
        }
        Err(BundleError::LockFailed { detail })
    }

    /// The commands to try. Only `init` uses the mirrors in the proposer's own settings, and only for this platform.
    fn commands(&self) -> Vec<Vec<String>> {
        let lock = |platforms: &[&str]| -> Vec<String> {
            let mirror =
                self.mirror.map(|at| format!("-{}-mirror={at}", if at.starts_with("https://") { "net" } else { "fs" }));
            let platforms = platforms.iter().map(|platform| format!("-platform={platform}"));
            ["providers", "lock"].map(str::to_owned).into_iter().chain(mirror).chain(platforms).collect()
        };
        let here = this_platform();
        let own = if self.mirror.is_some() { lock(&[&here]) } else { vec!["init".to_owned()] };
        match self.platform {
            Some(runner) if runner == here => vec![own],
            Some(runner) => vec![lock(&[runner])],
            None => vec![lock(&["linux_amd64", "linux_arm64"]), own],
        }
    }
}
