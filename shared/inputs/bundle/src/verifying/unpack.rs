//! The runner's side: an archive becomes a folder only if its bytes are those of the digest and every entry is fit.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File, OpenOptions, Permissions};
use std::io::{self, Read, Seek as _, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _, PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use plangate_base::digest::{Digest, Hasher};
use plangate_hcl::Expression;
use rustix::fs::OFlags;

use crate::analysis::definitions::{Definitions, Files};
use crate::analysis::listings::Listings;
use crate::analysis::pattern::Pattern;
use crate::analysis::reads::{Access, Analysis};
use crate::configuration::check::join;
use crate::configuration::lock::LOCK_FILE_NAME;
use crate::configuration::manifest::{captured, package};
use crate::configuration::notes::Notes;
use crate::configuration::values::{expressions, found_files, is_found, names_in_file};
use crate::content::archive::read_archive;
use crate::content::tree::{Layout, Node, Tree, is_above};
use crate::{BundleError, CheckedConfiguration, Dialect, Limits, Value};

/// The most disk space for copies of packages.
const COPIED_BYTES: u64 = 2 << 30;

/// An unpacked bundle whose bytes were those of its digest (`R4`). Only [`unpack_verified`] makes one.
#[derive(Debug)]
pub struct VerifiedBundle {
    pub(super) tree: Tree,
    root: PathBuf,
    digest: Digest,
    lock_file_digest: Option<Digest>,
    pub(super) limits: Limits,
}

impl VerifiedBundle {
    /// The folder it was unpacked into.
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// The folder that the engine plans. It may be below the folder that the archive was unpacked into.
    pub fn planned(&self) -> PathBuf {
        self.tree.disk(&self.tree.planned)
    }

    /// The digest of its archive.
    pub const fn digest(&self) -> Digest {
        self.digest
    }

    /// The digest of its `.terraform.lock.hcl`, `None` without one (`R5`, `R11`).
    pub const fn lock_file_digest(&self) -> Option<Digest> {
        self.lock_file_digest
    }

    /// Reads the configuration as the engine will: override files, modules, providers, lock file (`R11`).
    ///
    /// # Errors
    ///
    /// `backend-in-override`, `module-not-captured`, `module-path-escapes`, `lock-file-missing`,
    /// `lock-file-without-h1`, `configuration-unparseable`, `bundle-empty` and their like.
    pub fn check_configuration(&self, dialect: Dialect) -> Result<CheckedConfiguration, BundleError> {
        CheckedConfiguration::for_engine(&self.tree, dialect, &self.limits)
    }
}

impl VerifiedBundle {
    /// Refuses a bundle that was built without the workspace's values, if they lead to files that it lacks and the engine would not
    /// miss. `secrets` are the variables that get a secret.
    ///
    /// # Errors
    ///
    /// `bundle-file-left-out`.
    pub fn check_reads(
        &self,
        dialect: Dialect,
        var_files: &[String],
        fixed: &BTreeMap<String, serde_json::Value>,
        secrets: &[&str],
    ) -> Result<(), BundleError> {
        if var_files.is_empty() && fixed.is_empty() && secrets.is_empty() {
            return Ok(());
        }
        let Self { tree, limits, .. } = self;
        let (captured, mut definitions) = (captured(tree, limits)?, Definitions::default());
        let files = Files { tree, dialect, is_excluded: &|_| false, limits };
        let mut analyse = |values: &[Value], unknown: &[&str]| {
            let mut given = expressions(values, &BTreeMap::new());
            given.extend(unknown.iter().map(|name| ((*name).to_owned(), Expression::Variable(String::new()))));
            Analysis::of(files, &mut definitions, &captured, &given, true)
        };
        // The bundle has all of the planned folder.
        let can_miss = |(pattern, access): &(Pattern, Access)| {
            let base = &pattern.base;
            *access == Access::Optional
                && *base != tree.planned
                && !is_above(&tree.planned, base)
                && package(base).is_none()
        };
        let mut values =
            Vec::from_iter(found_files(tree, limits)?.into_iter().map(|(name, content)| Value::File { name, content }));
        let before = analyse(&values, &[]);
        for name in var_files.iter().filter_map(|path| join(&tree.planned, path)) {
            // `variable_file` explains one that cannot be read.
            values.extend(tree.read(&name, limits).ok().flatten().map(|content| Value::File { name, content }));
        }
        values.push(Value::of_json(fixed));
        let after = analyse(&values, &[]);
        let mut by_secrets = analyse(&values, secrets).paths.into_iter();
        let is_new = |key: &(Pattern, Access)| key.1 == Access::Optional && !after.paths.contains_key(key);
        if let Some((_, (file, line))) = by_secrets.find(|(key, _)| is_new(key) && (key.0.is_guess() || can_miss(key)))
        {
            let what = "files whose path depends on one of the workspace's `secrets`: declare that variable `sensitive`, so that \
                every file that could match is uploaded";
            return Err(BundleError::FileNotBundled { file, line, what: what.to_owned() });
        }
        let searched = Notes::read(tree, limits)?.searched;
        let listings = Listings::default();
        let outside = after.outside.iter().filter(|(key @ (path, access), _)| {
            *access == Access::Optional && path.contains("..") && !before.outside.contains_key(key)
        });
        let missing = after.paths.iter().filter(|(key @ (pattern, _), _)| {
            can_miss(key)
                && !before.paths.contains_key(key)
                && !searched.contains(&pattern.base)
                && pattern.files(tree, &listings).is_empty()
        });
        let Some((file, line)) = outside.map(|(_, place)| place).chain(missing.map(|(_, place)| place)).next().cloned()
        else {
            return Ok(());
        };
        let what = "files whose path depends on a variable that the workspace sets, and those files were not uploaded: \
            propose again with the permission to read the workspace, or list them under `include` in `plangate.yaml`";
        Err(BundleError::FileNotBundled { file, line, what: what.to_owned() })
    }

    /// Copies each package of a remote module to a new folder.
    pub(super) fn copy_packages(&self, copies: &[(String, String)]) -> Result<(), BundleError> {
        let mut left = COPIED_BYTES;
        for (from, to) in copies {
            for (path, node) in self.tree.layout.iter().filter(|(path, _)| package(path) == Some(from)) {
                let (original, copy) = (self.tree.disk(path), path.replacen(from, to, 1));
                let (disk, bytes) =
                    (self.tree.disk(&copy), if let Node::File { bytes, .. } = node { *bytes } else { 0 });
                let too_large = || BundleError::TooLarge {
                    what: "total size of the copies of remote modules".to_owned(),
                    limit: COPIED_BYTES,
                };
                left = left.checked_sub(bytes.max(4096)).ok_or_else(too_large)?;
                make_parents(&self.tree.disk(""), &copy)?;
                match node {
                    Node::Folder { .. } => make_folder(&disk, FOLDER)?,
                    Node::File { executable, .. } => write_file(
                        &disk,
                        *executable,
                        bytes,
                        &mut File::open(&original).map_err(BundleError::io("read", path))?,
                    )?,
                    // A relative link could lead elsewhere from here.
                    Node::Link { .. } => fs::canonicalize(&original)
                        .and_then(|target| symlink(target, &disk))
                        .map_err(BundleError::io("write", &disk))?,
                }
            }
        }
        Ok(())
    }

    /// A variable file that the workspace names relative to the planned folder, with the variables that it sets.
    ///
    /// # Errors
    ///
    /// `variable-file-missing`, or `configuration-unparseable`.
    pub fn variable_file(&self, path: &str) -> Result<(PathBuf, Vec<String>), BundleError> {
        let missing = || BundleError::VariableFileMissing { path: path.to_owned() };
        let found = join(&self.tree.planned, path).and_then(|found| self.tree.layout.resolve(&found));
        let found = found.filter(|found| !self.tree.layout.is_folder(found)).ok_or_else(missing)?;
        let content = self.tree.read(&found, &self.limits)?.ok_or_else(missing)?;
        Ok((self.tree.disk(&found), names_in_file(&found, &content, &self.limits)?))
    }

    /// The variable files that the engine now finds by their names, in its order. The runner may have added one for a unit's inputs.
    ///
    /// # Errors
    ///
    /// The folder cannot be read.
    pub fn found_variable_files(&self) -> Result<Vec<PathBuf>, BundleError> {
        let entries: Result<Vec<_>, _> = fs::read_dir(self.planned()).and_then(Iterator::collect);
        let names =
            entries.map_err(BundleError::damaged)?.into_iter().filter_map(|entry| entry.file_name().into_string().ok());
        let mut names: Vec<String> = names.filter(|name| is_found(name)).collect();
        names.sort_by_key(|name| (name.contains(".auto.tfvars"), name.clone()));
        Ok(names.iter().map(|name| self.planned().join(name)).filter(|path| path.is_file()).collect())
    }
}

/// Unpacks an archive into the folder `into`, which must not exist. The whole archive is hashed first; then every entry is
/// checked; only then is anything written. All files have one fixed time, and the modes do not depend on the umask, so that plan
/// and apply see the same. A refusal leaves no folder. If the bundle names its top, that is the only folder in `into`.
///
/// Only the owner can open `into`. Everything in it has the usual modes, because a package that the plan makes of it keeps
/// them, and AWS Lambda cannot run code that only its owner may read.
///
/// # Errors
///
/// `bundle-digest-mismatch` before anything else is looked at; otherwise the first thing that is not allowed.
pub fn unpack_verified(
    archive: impl Read,
    expected: &Digest,
    into: &Path,
    limits: &Limits,
) -> Result<VerifiedBundle, BundleError> {
    // A private copy without a name: what was hashed is what is unpacked.
    let beside = into.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let mut copy = tempfile::tempfile_in(beside).map_err(BundleError::io("write", beside))?;
    let found = spool(archive, &mut copy, limits)?;
    if found != *expected {
        return Err(BundleError::DigestMismatch { expected: *expected, found });
    }
    rewind(&mut copy)?;
    read_archive(io::BufReader::new(&copy), limits, |_, _, _| Ok(()))?;
    rewind(&mut copy)?;
    make_folder(into, 0o700)?;
    let unpacked = write_all(&copy, into, limits).and_then(|layout| {
        let mut tree = Tree::new(layout, into.to_owned());
        if let Some(name) = Notes::read(&tree, limits)?.top_folder {
            let (aside, top) =
                (tempfile::tempdir_in(beside).map_err(BundleError::io("write", beside))?, into.join(name));
            fs::rename(into, aside.path()).map_err(BundleError::io("move", into))?;
            make_folder(into, 0o700)?;
            fs::rename(aside.path(), &top).map_err(BundleError::io("move", into))?;
            tree.place("", top);
        }
        let lock_file_digest = tree.read(&tree.in_planned(LOCK_FILE_NAME), limits)?.map(|bytes| Digest::of(&bytes));
        Ok(VerifiedBundle { tree, root: into.to_owned(), digest: found, lock_file_digest, limits: limits.clone() })
    });
    unpacked.inspect_err(|_| {
        // The refusal says more than a failure to clean up after it would.
        let _ = fs::remove_dir_all(into);
    })
}

fn rewind(copy: &mut File) -> Result<(), BundleError> {
    copy.rewind().map_err(BundleError::io("read", "the archive"))
}

/// Copies the archive and gives its digest.
fn spool(mut archive: impl Read, copy: &mut File, limits: &Limits) -> Result<Digest, BundleError> {
    let mut hasher = Hasher::new();
    let mut buffer = vec![0; 64 * 1024];
    let mut total: u64 = 0;
    loop {
        let count = match archive.read(&mut buffer) {
            Ok(0) => break,
            Ok(count) => count,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => return Err(BundleError::io("read", "the archive")(error)),
        };
        total = total.saturating_add(count as u64);
        if total > limits.archive_bytes {
            return Err(BundleError::TooLarge { what: "archive".to_owned(), limit: limits.archive_bytes });
        }
        let piece = buffer.get(..count).unwrap_or_default();
        hasher.update(piece);
        copy.write_all(piece).map_err(BundleError::io("write", "the archive"))?;
    }
    Ok(hasher.finish())
}

/// Writes the checked archive into the new folder: files first, links last, so that nothing is written through one.
fn write_all(copy: &File, into: &Path, limits: &Limits) -> Result<Layout, BundleError> {
    let mut links: Vec<(PathBuf, String)> = Vec::new();
    let layout = read_archive(io::BufReader::new(copy), limits, |path, node, content| {
        let disk = into.join(path);
        make_parents(into, path)?;
        match node {
            Node::Folder { .. } if disk.is_dir() => Ok(()),
            Node::Folder { .. } => make_folder(&disk, FOLDER),
            Node::File { executable, bytes } => write_file(&disk, *executable, *bytes, content),
            Node::Link { target } => {
                links.push((disk, target.clone()));
                Ok(())
            }
        }
    })?;
    for (disk, target) in links {
        symlink(target, &disk).map_err(BundleError::io("write", &disk))?;
    }
    Ok(layout)
}

fn make_parents(into: &Path, path: &str) -> Result<(), BundleError> {
    for (at, _) in path.match_indices('/') {
        let parent = into.join(path.get(..at).unwrap_or_default());
        if !parent.is_dir() {
            make_folder(&parent, FOLDER)?;
        }
    }
    Ok(())
}

/// The mode of a folder in the bundle.
pub(crate) const FOLDER: u32 = 0o755;

/// The mode of a file in the bundle, and of one that the plan wrote.
pub(crate) const fn file_mode(executable: bool) -> u32 {
    if executable { 0o755 } else { 0o644 }
}

pub(crate) fn make_folder(disk: &Path, mode: u32) -> Result<(), BundleError> {
    DirBuilder::new().mode(mode).create(disk).map_err(BundleError::io("create", disk))?;
    fs::set_permissions(disk, Permissions::from_mode(mode)).map_err(BundleError::io("create", disk))
}

fn write_file(disk: &Path, executable: bool, bytes: u64, content: &mut dyn Read) -> Result<(), BundleError> {
    let mode = file_mode(executable);
    let nofollow = i32::try_from(OFlags::NOFOLLOW.bits()).unwrap_or_default();
    let mut file = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(mode)
        .custom_flags(nofollow)
        .open(disk)
        .map_err(BundleError::io("create", disk))?;
    let written = io::copy(content, &mut file).map_err(BundleError::io("write", disk))?;
    if written != bytes {
        return Err(BundleError::Damaged { detail: "a file in the archive is truncated".to_owned() });
    }
    file.set_permissions(Permissions::from_mode(mode)).map_err(BundleError::io("write", disk))?;
    file.set_modified(unpacked_time()).map_err(BundleError::io("write", disk))
}

/// 1980-01-01: the time of every unpacked file, the earliest that a zip made from it can hold.
fn unpacked_time() -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_secs(315_532_800)
}
