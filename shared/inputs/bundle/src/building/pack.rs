//! The proposer's side: a folder becomes an archive whose bytes depend on nothing but its content.

use std::fs;
use std::io::{Read as _, Write};
use std::path::{Path, PathBuf};

use plangate_base::digest::Digest;
use plangate_base::purpose::CommitId;
use tar::{EntryType, Header};

use crate::building::capture::CapturedModules;
use crate::building::dialects::dialects;
use crate::building::obstacles::{Obstacle, obstacles};
use crate::building::repository::{Gathered, TrackedFiles, gather_with};
use crate::building::volatile;
use crate::configuration::lock::{LOCK_FILE_NAME, LockFile};
use crate::content::tree::{Node, Tree};
use crate::{BundleError, CheckedConfiguration, Dialect, Limits, Source};

/// Fixed, since another level gives other bytes.
const LEVEL: i32 = 9;

/// Fixed, and below what the runner's decoder allows (4 MiB).
const WINDOW_LOG: u32 = 22;

/// A folder's configuration as one archive, addressed by its SHA-256 (`R4`): the same folder gives the same bytes
/// whatever the clock, the user, the umask and the order of its files.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bundle {
    bytes: Vec<u8>,
    digest: Digest,
    configuration_digest: Option<Digest>,
    lock_file_digest: Option<Digest>,
    files: usize,
    unpacked_bytes: u64,
    remarks: Vec<String>,
    sources: Vec<PathBuf>,
    paths: Vec<String>,
    depends_on_paths: bool,
    excluded: Option<String>,
    obstacles: Vec<Obstacle>,
    single_platform_provider: Option<String>,
    unpinned_providers: Vec<String>,
    overwritten_archives: Vec<String>,
}

impl Bundle {
    /// Builds the bundle of a folder that needs neither a repository around it nor remote modules.
    ///
    /// # Errors
    ///
    /// What the runner would refuse is refused here first; a remote module is `module-not-captured`.
    pub fn build(dir: &Path, limits: &Limits) -> Result<Self, BundleError> {
        Self::build_with_modules(&Source::alone(dir), &CapturedModules::none(), None, limits)
    }

    /// Builds the bundle of a folder in its repository, with the modules that [`crate::capture_modules`] fetched for it.
    /// `engine` is that of the workspace. If it is unknown, the configuration must be valid for each engine that could be meant.
    ///
    /// # Errors
    ///
    /// What the runner would refuse is refused here first.
    pub fn build_with_modules(
        source: &Source,
        captured: &CapturedModules,
        engine: Option<Dialect>,
        limits: &Limits,
    ) -> Result<Self, BundleError> {
        // The repository's other files never refuse a directory. An error of its own files recurs.
        Self::build_with(TrackedFiles::Include, source, captured, engine, limits)
            .or_else(|_| Self::build_with(TrackedFiles::Omit, source, captured, engine, limits))
    }

    fn build_with(
        tracked: TrackedFiles,
        source: &Source,
        captured: &CapturedModules,
        engine: Option<Dialect>,
        limits: &Limits,
    ) -> Result<Self, BundleError> {
        let Gathered { tree, remarks, depends_on_paths, analyses, excluded } =
            gather_with(tracked, source, captured, engine, limits)?;
        let checked = check(&tree, engine, limits)?;
        let lock = checked.iter().find_map(CheckedConfiguration::lock);
        let bytes = pack(&tree, limits)?;
        let files = tree.layout.iter().filter(|(_, node)| !matches!(node, Node::Folder { .. }));
        let files = Vec::from_iter(files.map(|(path, _)| tree.disk(path)));
        let dialect = engine.or_else(|| dialects(&tree).first().copied()).unwrap_or(Dialect::OpenTofu);
        Ok(Self {
            unpinned_providers: volatile::unpinned_providers(&tree, dialect, limits)?,
            overwritten_archives: volatile::overwritten_archives(source, &files, &analyses),
            digest: Digest::of(&bytes),
            configuration_digest: checked.first().and_then(|one| one.setup().repository_files?.configuration()),
            lock_file_digest: tree.read(&tree.in_planned(LOCK_FILE_NAME), limits)?.map(|lock| Digest::of(&lock)),
            files: tree.layout.len(),
            unpacked_bytes: tree.layout.bytes(),
            bytes,
            depends_on_paths,
            excluded,
            obstacles: obstacles(&analyses),
            paths: tree
                .layout
                .iter()
                .map(|(path, _)| path)
                .filter(|path| tree.layout.has_entry(path))
                .map(str::to_owned)
                .collect(),
            remarks: remarks.into_iter().collect(),
            sources: source.originals(files.into_iter()),
            single_platform_provider: lock.and_then(LockFile::single_platform_provider).map(str::to_owned),
        })
    }

    /// The archive: a zstd-compressed tar.
    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// The archive, given away.
    pub fn into_bytes(self) -> Vec<u8> {
        self.bytes
    }

    /// The digest of the archive, the bundle's address.
    pub const fn digest(&self) -> Digest {
        self.digest
    }

    /// The digest by which configurations are compared. The repository's other files do not count.
    pub fn configuration_digest(&self) -> Digest {
        self.configuration_digest.unwrap_or(self.digest)
    }

    /// The digest of the `.terraform.lock.hcl` in it, `None` without one (`R5`).
    pub const fn lock_file_digest(&self) -> Option<Digest> {
        self.lock_file_digest
    }

    /// How many files, links and folders it holds.
    pub const fn files(&self) -> usize {
        self.files
    }

    /// What the proposer should know: links that are left out, and files that the configuration reads and the bundle lacks.
    pub fn remarks(&self) -> &[String] {
        &self.remarks
    }

    /// The paths of its files and links, sorted.
    pub fn paths(&self) -> &[String] {
        &self.paths
    }

    /// Whether it can differ with [`Source::with_top_folder`].
    pub const fn depends_on_paths(&self) -> bool {
        self.depends_on_paths
    }

    /// Why a workspace refuses it, unless it keeps the paths of 0.2. Such a workspace only gets a remark.
    pub fn refusal_by_new_workspaces(&self) -> Option<BundleError> {
        self.excluded.clone().map(|path| BundleError::ConfigurationExcluded { path })
    }

    /// What can keep it from running as in the checkout.
    pub fn obstacles(&self) -> &[Obstacle] {
        &self.obstacles
    }

    /// The files of this machine that it was built from.
    pub fn sources(&self) -> &[PathBuf] {
        &self.sources
    }

    /// The first provider for which the lock file has the `h1` hash of only one platform. A runner on another one refuses it.
    pub fn single_platform_provider(&self) -> Option<&str> {
        self.single_platform_provider.as_deref()
    }

    /// Whether it has the repository's other files, so that any commit changes its digest.
    pub const fn has_whole_repository(&self) -> bool {
        self.configuration_digest.is_some()
    }

    /// The providers of which a later bundle can lock a newer version.
    pub fn unpinned_providers(&self) -> &[String] {
        &self.unpinned_providers
    }

    /// Its archives that the configuration writes again.
    pub fn overwritten_archives(&self) -> &[String] {
        &self.overwritten_archives
    }

    /// Its archives that the next build gives other bytes, by their paths in the checkout of `source`.
    pub fn rebuilt_archives(&self, source: &Source) -> Vec<String> {
        volatile::rebuilt_archives(source, &self.sources)
    }

    /// Whether one of its files or values has the ID of one of `commits`, whole or as git abbreviates it.
    pub fn names_commit(&self, commits: &[&CommitId]) -> bool {
        volatile::has_number(&self.bytes, &Vec::from_iter(commits.iter().filter_map(|id| id.as_str().get(..7))))
    }

    /// The bytes of its files once unpacked.
    pub const fn unpacked_bytes(&self) -> u64 {
        self.unpacked_bytes
    }
}

/// Checks the configuration as the runner will, for each engine that can be meant.
pub(super) fn check(
    tree: &Tree,
    engine: Option<Dialect>,
    limits: &Limits,
) -> Result<Vec<CheckedConfiguration>, BundleError> {
    match engine {
        Some(dialect) => Ok(vec![CheckedConfiguration::for_engine(tree, dialect, limits)?]),
        None => dialects(tree).into_iter().map(|dialect| CheckedConfiguration::of(tree, dialect, limits)).collect(),
    }
}

pub(super) fn pack(tree: &Tree, limits: &Limits) -> Result<Vec<u8>, BundleError> {
    let fault = || BundleError::io("pack", "the bundle");
    let mut encoder = zstd::Encoder::new(Vec::new(), LEVEL).map_err(fault())?;
    encoder.include_checksum(true).map_err(fault())?;
    encoder.window_log(WINDOW_LOG).map_err(fault())?;
    let mut tar = tar::Builder::new(encoder);
    for (path, node) in tree.layout.iter() {
        append(&mut tar, tree, path, node)?;
    }
    let bytes = tar.into_inner().and_then(zstd::Encoder::finish).map_err(fault())?;
    if bytes.len() as u64 > limits.archive_bytes {
        return Err(BundleError::TooLarge { what: "archive".to_owned(), limit: limits.archive_bytes });
    }
    Ok(bytes)
}

fn append(tar: &mut tar::Builder<impl Write>, tree: &Tree, path: &str, node: &Node) -> Result<(), BundleError> {
    // Nothing of the file's own owner, time or finer permissions goes in.
    let mut header = Header::new_gnu();
    header.set_uid(0);
    header.set_gid(0);
    header.set_mtime(0);
    match node {
        // Folders are made by what is in them.
        Node::Folder { .. } => return Ok(()),
        Node::File { executable, bytes } => {
            let disk = tree.disk(path);
            let mut content = Vec::new();
            let file = fs::File::open(&disk).map_err(BundleError::io("read", &disk))?;
            file.take(bytes.saturating_add(1)).read_to_end(&mut content).map_err(BundleError::io("read", &disk))?;
            if content.len() as u64 != *bytes {
                let changed = std::io::Error::other("the file changed while it was being read; try again");
                return Err(BundleError::io("pack", disk)(changed));
            }
            header.set_entry_type(EntryType::Regular);
            header.set_mode(if *executable { 0o755 } else { 0o644 });
            header.set_size(*bytes);
            tar.append_data(&mut header, path, content.as_slice())
        }
        Node::Link { target } => {
            header.set_entry_type(EntryType::Symlink);
            header.set_mode(0o644);
            header.set_size(0);
            tar.append_link(&mut header, path, target)
        }
    }
    .map_err(BundleError::io("pack", path))
}
