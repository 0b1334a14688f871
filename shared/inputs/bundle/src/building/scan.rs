//! Reading a folder on the proposer's machine.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fs::{self, Metadata};
use std::io::Read as _;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::{FileTypeExt as _, PermissionsExt as _};
use std::path::Path;

use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::building::ignore::{IGNORE_FILE_NAME, IgnoreFile};
use crate::configuration::values::is_found;
use crate::content::archive::check_target;
use crate::content::names::{Disposition, MODULES, check_path, fate, is_value_file, printable};
use crate::content::tree::{Layout, Node};
use crate::encoding::decoder;
use crate::{BundleError, Limits, Source};

/// What a scan has to observe.
pub(crate) struct Rules<'a> {
    pub(crate) limits: &'a Limits,
    /// The ignore files of the repository's top and of the planned folder.
    ignore: &'a [IgnoreFile],
    source: Option<&'a Source>,
    /// The files that were passed over as credentials.
    pub(crate) withheld: RefCell<BTreeSet<String>>,
}

impl<'a> Rules<'a> {
    pub(crate) fn new(limits: &'a Limits, ignore: &'a [IgnoreFile], source: Option<&'a Source>) -> Self {
        Self { limits, ignore, source, withheld: RefCell::default() }
    }

    /// Whether `.terraformignore` names a file.
    pub(crate) fn excludes(&self, path: &str) -> bool {
        self.ignore.iter().any(|file| file.ignores(path))
    }

    /// Whether a file stays out unless something names it.
    pub(crate) fn withholds(&self, path: &str) -> bool {
        if path.starts_with(MODULES) {
            return false;
        }
        let Some(source) = self.source else { return false };
        let (checkout, name) = (source.checkout(), path.rsplit('/').next().unwrap_or(path));
        let is_ignored = checkout.ignored(path).is_some();
        let withholds = is_ignored && is_value_file(name) && !is_found(name)
            || (is_ignored || checkout.is_silent) && source.has_credentials(path);
        self.withheld.borrow_mut().extend(withholds.then(|| path.to_owned()));
        withholds
    }

    /// Whether a path is left out of the bundle.
    ///
    /// # Errors
    ///
    /// `bundle-forbidden-file` if the path must not be in the folder.
    pub(crate) fn leaves_out(&self, path: &str) -> Result<bool, BundleError> {
        match fate(path) {
            Disposition::Keep if path.starts_with(MODULES) => Ok(false),
            Disposition::Keep => Ok(self.excludes(path)),
            Disposition::LeaveOut(_) | Disposition::Needless => Ok(true),
            Disposition::Refuse(why) => Err(BundleError::ForbiddenFile { path: path.to_owned(), why }),
        }
    }
}

/// Adds everything below the folder `dir` to `layout` under `prefix` (empty, or ending in `/`), unless it is there already.
pub(crate) fn scan(dir: &Path, prefix: &str, layout: &mut Layout, rules: &Rules<'_>) -> Result<(), BundleError> {
    // Behind a link, the rules for the real path hold too.
    let top = match rules.source {
        Some(source) if !prefix.starts_with(MODULES) => fs::canonicalize(source.top()).ok(),
        _ => None,
    };
    let real = top.and_then(|top| Some(fs::canonicalize(dir).ok()?.strip_prefix(top).ok()?.to_owned()));
    for entry in fs::read_dir(dir).map_err(BundleError::io("read", dir))? {
        let entry = entry.map_err(BundleError::io("read", dir))?;
        let raw = [prefix.as_bytes(), entry.file_name().as_bytes()].concat();
        let path = check_path(&raw, rules.limits)?;
        // The engine's own folder in the proposer's is not captured: what is in it depends on what was run there.
        if path == ".terraform"
            || path.ends_with(IGNORE_FILE_NAME) && !path.starts_with(MODULES)
            || layout.has_entry(&path)
            || rules.leaves_out(&path)?
        {
            continue;
        }
        let real = real
            .as_ref()
            .map_or_else(|| path.clone(), |real| real.join(entry.file_name()).to_string_lossy().into_owned());
        if real != path && rules.leaves_out(&real)? {
            continue;
        }
        let disk = entry.path();
        let metadata = fs::symlink_metadata(&disk).map_err(BundleError::io("read", &disk))?;
        if metadata.is_dir() || layout.is_folder(&path) {
            if !path.starts_with(MODULES) && rules.ignore.iter().any(|file| file.ignores_all_below(&path)) {
                continue;
            }
            scan(&disk, &format!("{path}/"), layout, rules)?;
        } else if !rules.withholds(&real) {
            add(&disk, &metadata, &path, layout, rules.limits)?;
        }
    }
    Ok(())
}

/// Adds the file or link `disk` to `layout` under `path`. A saved plan or state is left out.
pub(crate) fn add(
    disk: &Path,
    metadata: &Metadata,
    path: &str,
    layout: &mut Layout,
    limits: &Limits,
) -> Result<(), BundleError> {
    let kind = metadata.file_type();
    if kind.is_symlink() {
        let target = fs::read_link(disk).map_err(BundleError::io("read", disk))?;
        let target = check_target(path.as_bytes(), target.as_os_str().as_bytes(), limits)?;
        return layout.insert(path, Node::Link { target }, limits);
    }
    if kind.is_file() {
        if metadata.len() <= limits.unpacked_bytes && is_plan_or_state(disk)? {
            return Ok(());
        }
        let executable = metadata.permissions().mode() & 0o100 != 0;
        return layout.insert(path, Node::File { executable, bytes: metadata.len() }, limits);
    }
    let kind = if kind.is_fifo() {
        "named pipe"
    } else if kind.is_socket() {
        "socket"
    } else {
        "device"
    };
    Err(BundleError::SpecialFile { path: printable(path.as_bytes()), kind })
}

/// The top-level fields by which the JSON of a plan or a state is recognized.
#[derive(Deserialize)]
struct Outline {
    format_version: Option<IgnoredAny>,
    planned_values: Option<IgnoredAny>,
    values: Option<IgnoredAny>,
    serial: Option<IgnoredAny>,
    lineage: Option<IgnoredAny>,
}

/// Whether a file has a plan or a state, whatever its name: a zip with a member `tfplan`, or what `show -json` and `state pull` print. Both
/// have secrets in plain text.
fn is_plan_or_state(disk: &Path) -> Result<bool, BundleError> {
    let mut file = fs::File::open(disk).map_err(BundleError::io("read", disk))?;
    let mut magic = Vec::new();
    file.by_ref().take(4).read_to_end(&mut magic).map_err(BundleError::io("read", disk))?;
    if magic == b"PK\x03\x04" {
        // Something else that begins like a zip is no plan.
        return Ok(zip::ZipArchive::new(file).is_ok_and(|archive| archive.index_for_name("tfplan").is_some()));
    }

    // PowerShell saves UTF-16. A text with damaged characters counts too, because it still has its secrets.
    let mut text = decoder(magic.as_slice().chain(file));
    let mut json = Vec::new();
    text.by_ref().take(1).read_to_end(&mut json).map_err(BundleError::io("read", disk))?;
    if json != b"{" {
        return Ok(false);
    }
    text.read_to_end(&mut json).map_err(BundleError::io("read", disk))?;
    let outline = Outline::deserialize(&mut serde_json::Deserializer::from_slice(&json));
    Ok(outline.is_ok_and(|outline| {
        outline.format_version.is_some() && (outline.planned_values.is_some() || outline.values.is_some())
            || outline.serial.is_some() && outline.lineage.is_some()
    }))
}
