//! What makes the bundles of two jobs differ, although the directory has not changed. A merge applies the plan of its pull request only
//! if both have the same digest.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{BufReader, Read, Seek as _};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use flate2::read::GzDecoder;
use plangate_base::time::Timestamp;
use zip::ZipArchive;

use crate::analysis::reads::{Access, Analysis};
use crate::configuration::check::walk_captured;
use crate::configuration::notes::Notes;
use crate::content::archive::read_archive;
use crate::content::tree::Tree;
use crate::{BundleError, Dialect, Limits, Source};

/// The first bytes of a zip file.
const ZIP: &[u8] = b"PK\x03\x04";
/// The first bytes of a gzip file.
const GZIP: &[u8] = &[0x1f, 0x8b];

/// How far a time in an archive can be from the archive's own to count as that of its build. Zip files have no time zone.
const MAX_BUILD_SECONDS: u64 = 3 * 24 * 3600;

/// The providers of which the next job can choose a newer version.
pub(super) fn unpinned_providers(tree: &Tree, dialect: Dialect, limits: &Limits) -> Result<Vec<String>, BundleError> {
    let unlocked = Notes::read(tree, limits)?.unlocked;
    if unlocked.is_empty() {
        return Ok(Vec::new());
    }
    let is_exact = |part: &str| part.trim_start_matches([' ', '=']).starts_with(|first: char| first.is_ascii_digit());
    let mut required = walk_captured(tree, dialect, limits)?.providers;
    required
        .retain(|address, all| unlocked.contains(address) && !all.iter().flat_map(|one| one.split(',')).any(is_exact));
    Ok(required.into_keys().collect())
}

/// The archives among `files` that the configuration writes. An apply refuses a plan file that replaces a file of its bundle.
pub(super) fn overwritten_archives(source: &Source, files: &[PathBuf], analyses: &[Analysis]) -> Vec<String> {
    let paths = analyses.iter().flat_map(|analysis| analysis.paths.keys());
    let written = paths.filter(|(pattern, access)| *access == Access::Written && pattern.is_exact());
    let mut written = BTreeSet::from_iter(written.map(|(pattern, _)| pattern.base.clone()));
    written.retain(|path| {
        let file = source.top().join(path);
        files.contains(&file) && open(&file).is_some_and(|(_, start)| start == ZIP || start.starts_with(GZIP))
    });
    Vec::from_iter(written)
}

/// The archives among `files` that git does not track, and that contain the time of their build.
pub(super) fn rebuilt_archives(source: &Source, files: &[PathBuf]) -> Vec<String> {
    let paths = files.iter().filter_map(|file| file.strip_prefix(source.top()).ok()?.to_str());
    let untracked = paths.filter(|path| !source.checkout().tracked.contains(*path));
    untracked.filter(|path| has_build_time(&source.top().join(path)).unwrap_or(false)).map(str::to_owned).collect()
}

/// A file with its first four bytes.
fn open(path: &Path) -> Option<(File, [u8; 4])> {
    let (mut file, mut start) = (File::open(path).ok()?, [0; 4]);
    file.read_exact(&mut start).and_then(|()| file.rewind()).ok()?;
    Some((file, start))
}

fn has_build_time(path: &Path) -> Option<bool> {
    let (file, start) = open(path)?;
    let built = file.metadata().ok()?.modified().ok()?.duration_since(UNIX_EPOCH).ok()?.as_secs();
    let is_of_build = |seconds: u64| seconds.abs_diff(built) <= MAX_BUILD_SECONDS;
    let in_tar = |content: &mut dyn Read| {
        let mut archive = tar::Archive::new(content);
        let mut entries = archive.entries().into_iter().flatten().map_while(Result::ok);
        entries.any(|entry| entry.header().mtime().is_ok_and(is_of_build))
    };

    if start == ZIP {
        let mut archive = ZipArchive::new(BufReader::new(file)).ok()?;
        let mut times = (0..archive.len()).filter_map(|index| {
            let at = archive.by_index_raw(index).ok()?.last_modified()?;
            let day: Timestamp = format!("{}-{:02}-{:02}T00:00:00Z", at.year(), at.month(), at.day()).parse().ok()?;
            u64::try_from(day.unix_seconds()).ok()
        });
        Some(times.any(is_of_build))
    } else if start.starts_with(GZIP) {
        let mut content = GzDecoder::new(file);
        Some(is_of_build(content.header()?.mtime().into()) || in_tar(&mut content))
    } else {
        Some(in_tar(&mut BufReader::new(file)))
    }
}

/// Whether a file of the bundle `archive` has a hexadecimal number that begins with one of `prefixes`.
pub(super) fn has_number(archive: &[u8], prefixes: &[&str]) -> bool {
    let mut is_found = false;
    let read = read_archive(archive, &Limits::default(), |path, _, content| {
        let mut bytes = Vec::new();
        content.read_to_end(&mut bytes).map_err(BundleError::io("read", path))?;
        let mut numbers = bytes.split(|byte| !byte.is_ascii_hexdigit());
        is_found |= numbers.any(|number| prefixes.iter().any(|prefix| number.starts_with(prefix.as_bytes())));
        Ok(())
    });
    read.is_ok() && is_found
}
