//! Provider packages that the bucket of the workspace keeps from one phase to the next, so that the engine does not download them again.
//!
//! Nobody trusts the bucket: each package is compared with the lock file before the engine can see it. Whatever is missing, damaged or out of
//! reach there is installed as if the bucket kept nothing.
//!
//! A cache for all workspaces would save downloads, but would expose private providers, and let any workspace send data
//! to any other.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::io::Read as _;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::time::Instant;

use plangate_base::digest::Digest;
use plangate_base::types::Phase;
use plangate_bundle::{LockFile, LockedProvider};
use serde_json::{Map, Value, json};

use crate::cloud::{Cloud, LISTED, Listed, Place};
use crate::error::{Result, RunnerError, io};
use crate::folder::Folder;
use crate::phase_context::PhaseContext;
use crate::providers::Package;
use crate::providers::native::is_native;
use crate::providers::package_archive::unpack;
use crate::providers::package_hash::digest_of_h1;
use crate::stop::Stop;

/// The most bytes of a package as it is stored. The provider for AWS has about 150 MB.
pub(crate) const PACKED_BYTES: u64 = 1 << 30;

/// The most bytes that a bucket keeps for one platform.
const BUCKET_BYTES: u64 = 20 << 30;

/// The age at which a plan renews a package. The bucket deletes packages that no plan has used for `ProviderDays`, and an apply finds those of
/// its plan, which is at most a week old.
const RENEWED_AFTER_SECONDS: i64 = 7 * 24 * 3600;

/// The packages that a phase got from the bucket.
#[derive(Debug, Default)]
pub(crate) struct KeptPackages {
    /// A mirror with these packages.
    pub(crate) mirror: PathBuf,
    /// The packages by the addresses of their providers, such as `registry.opentofu.org/hashicorp/aws`.
    pub(crate) providers: BTreeMap<String, Package>,
    /// How many bytes the bucket can take in addition. None if it keeps nothing for this phase.
    pub(crate) room: Option<u64>,
}

impl KeptPackages {
    /// Gets the packages of the lock file that the bucket has, for `platform`, such as `linux_arm64`.
    ///
    /// # Errors
    /// The phase has to end.
    pub(crate) fn fetch(
        context: &mut PhaseContext<'_>,
        lock: &LockFile,
        platform: &str,
        folder: &Folder,
    ) -> Result<Self> {
        let mut kept = Self { mirror: folder.mirror(), ..Self::default() };
        let wanted = lock.providers();
        // What the image has costs no download.
        if wanted.is_empty() || context.config.provider_mirror.is_some() {
            return Ok(kept);
        }
        let bucket = &context.order.sealed.bucket;
        let listed = match context.cloud.list(Place { bucket, key: &folder_key(platform) }) {
            Ok(listed) => listed,
            Err(error) => {
                context.log.text(&format!("plangate: cannot read the provider cache: {error}"));
                return Ok(kept);
            }
        };
        let taken: u64 = listed.iter().map(|object| object.bytes).sum();
        kept.room = Some(if listed.len() < LISTED { BUCKET_BYTES.saturating_sub(taken) } else { 0 });
        for provider in wanted {
            for (digest, object) in candidates(provider, platform, &listed) {
                context.check_stop()?;
                if kept.take(context, provider, platform, &digest, object) {
                    break;
                }
            }
        }
        if !kept.providers.is_empty() {
            folder.lend(&kept.mirror)?;
        }
        Ok(kept)
    }

    /// The variable that makes `init` skip these providers, because it would hash each package twice. It names processes that do not exist, and
    /// `init` calls no provider. Every later command compares the packages with the lock file before it starts one.
    pub(crate) fn skipped_by_init(&self) -> Option<(OsString, OsString)> {
        let nowhere = json!({"Protocol": "grpc", "ProtocolVersion": 5, "Pid": 0, "Test": true, "Addr": {"Network": "unix", "String": "/nowhere"}});
        let all: Map<_, _> = self.providers.keys().map(|provider| (provider.clone(), nowhere.clone())).collect();
        (!all.is_empty()).then(|| ("TF_REATTACH_PROVIDERS".into(), Value::Object(all).to_string().into()))
    }

    /// Installs the packages as `init` would have done, unless it has.
    ///
    /// # Errors
    /// A link cannot be made.
    pub(crate) fn link(&self, lock: &LockFile, platform: &str, folder: &Folder) -> Result<()> {
        let installed = folder.data().join("providers");
        for provider in lock.providers().iter().filter(|provider| self.providers.contains_key(&provider.source)) {
            let version = Path::new(&provider.source).join(&provider.version);
            let link = installed.join(&version).join(platform);
            if !link.exists() {
                fs::create_dir_all(installed.join(&version)).map_err(io("create a directory for a provider"))?;
                symlink(self.mirror.join(&version).join(platform), link).map_err(io("link a provider"))?;
                folder.hand_over(&installed)?;
            }
        }
        Ok(())
    }

    /// Adds the package in `object` to the mirror, and returns whether it is the right one.
    fn take(
        &mut self,
        context: &mut PhaseContext<'_>,
        provider: &LockedProvider,
        platform: &str,
        digest: &Digest,
        object: &Listed,
    ) -> bool {
        let began = Instant::now();
        let label = label(&provider.source, &provider.version);
        let package = self.mirror.join(&provider.source).join(&provider.version).join(platform);
        let place = Place { bucket: &context.order.sealed.bucket, key: &object.key };
        let (source, version) = (provider.source.clone(), provider.version.clone());
        let verified = Package { source, version, path: package.clone(), digest: *digest };
        if context.early.is_some_and(|folder| move_early(&early_package(folder, platform, digest), &package).is_ok()) {
            self.providers.insert(provider.source.clone(), verified);
            context.log.text(&format!("{label}: from the workspace's bucket, unpacked in advance"));
            return true;
        }
        if let Err(error) = get(context.cloud, place, object, digest, &package) {
            let _ = fs::remove_dir_all(&package);
            context.log.text(&format!("{label}: the cached package is not used: {error}"));
            return false;
        }
        self.providers.insert(provider.source.clone(), verified);
        let (bytes, time) = (object.bytes, began.elapsed().as_millis());
        context.log.text(&format!("{label}: from the workspace's bucket, {bytes} bytes in {time} ms"));
        let age = (context.clock)().unix_seconds().saturating_sub(object.written);
        if context.order.phase == Phase::Plan
            && age > RENEWED_AFTER_SECONDS
            && let Err(error) = context.cloud.renew(place)
        {
            context.log.text(&format!("{label}: cannot extend the lifetime of the cached package: {error}"));
        }
        true
    }
}

/// Unpacks the kept packages of `lock` into `folder`, for a task that waits for its order. [`KeptPackages::fetch`] takes them from there.
///
/// # Errors
/// The bucket is out of reach, or a package is damaged.
pub(crate) fn fetch_early(
    cloud: &dyn Cloud,
    bucket: &str,
    lock: &LockFile,
    platform: &str,
    folder: &Folder,
    stop: &Stop,
) -> Result<()> {
    let listed = cloud.list(Place { bucket, key: &folder_key(platform) })?;
    let wanted = lock.providers().iter().flat_map(|provider| candidates(provider, platform, &listed));
    for (digest, object) in wanted {
        if stop.requested() {
            break;
        }
        // Only a package that was verified gets the name of its digest.
        get(cloud, Place { bucket, key: &object.key }, object, &digest, &folder.scratch())?;
        move_early(&folder.scratch(), &early_package(folder, platform, &digest)).map_err(io("move a provider"))?;
    }
    Ok(())
}

fn early_package(folder: &Folder, platform: &str, digest: &Digest) -> PathBuf {
    folder.mirror().join(platform).join(digest.hex())
}

fn move_early(from: &Path, to: &Path) -> std::io::Result<()> {
    fs::create_dir_all(to.parent().unwrap_or(to))?;
    fs::rename(from, to)
}

/// What the keys of the packages for `platform` begin with. The policies of workspaces permit `providers/*`.
fn folder_key(platform: &str) -> String {
    format!("providers/{platform}/")
}

/// The key of the package whose `h1` hash has this digest.
pub(crate) fn package_key(platform: &str, digest: &Digest) -> String {
    format!("{}{}.tar.zst", folder_key(platform), digest.hex())
}

/// What the lines of the log about a provider begin with.
pub(crate) fn label(source: &str, version: &str) -> String {
    format!("plangate: provider {source} {version}")
}

/// The objects that can have the package of `provider`, each with the digest that the package must have. A lock file does not say which of its
/// hashes belongs to which platform.
fn candidates<'l>(provider: &LockedProvider, platform: &str, listed: &'l [Listed]) -> Vec<(Digest, &'l Listed)> {
    if !is_address(&provider.source) || !is_part(&provider.version) {
        return Vec::new();
    }
    let digests = provider.hashes.iter().filter_map(|hash| digest_of_h1(hash));
    let found = digests.filter_map(|digest| {
        let key = package_key(platform, &digest);
        Some((digest, listed.iter().find(|object| object.key == key)?))
    });
    found.collect()
}

/// Whether an address from a lock file can be a path of three folders.
fn is_address(source: &str) -> bool {
    source.split('/').count() == 3 && source.split('/').all(is_part)
}

fn is_part(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_alphanumeric())
        && name.bytes().all(|b| b.is_ascii_alphanumeric() || b".:_+-".contains(&b))
}

/// Unpacks an object into the folder `package`.
fn get(cloud: &dyn Cloud, place: Place<'_>, object: &Listed, digest: &Digest, package: &Path) -> Result<()> {
    if object.bytes > PACKED_BYTES {
        return Err(RunnerError::TooLarge { place: place.to_string(), limit: PACKED_BYTES });
    }
    let content = cloud.open(place)?.ok_or_else(|| RunnerError::gate(format!("`{place}` was deleted")))?;
    fs::create_dir_all(package).map_err(io("create a directory for a provider"))?;
    match unpack(content.take(PACKED_BYTES), package) {
        Ok(found) if found == *digest && is_native(package)? => Ok(()),
        Ok(found) if found == *digest => Err(RunnerError::gate(format!("`{place}` is for another platform"))),
        Ok(_) => Err(RunnerError::gate(format!("the content of `{place}` does not match the lock file"))),
        Err(error) => Err(RunnerError::gate(format!("`{place}` cannot be unpacked: {error}"))),
    }
}
