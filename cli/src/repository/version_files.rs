//! Reads the engine that a version manager, such as tfenv, tenv, asdf or mise, selects for a directory.

mod mise;

use std::ops::RangeInclusive;
use std::path::Path;

use plangate_base::version;
use plangate_plan::setup::RequestedEngine;
use plangate_records::settings::workspace::EngineName;

use crate::files::text_file::read_text;

const MAX_FILE_BYTES: u64 = 64 * 1024;
const TOOL_VERSIONS: &str = ".tool-versions";

/// An engine in a version file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PinnedEngine {
    pub(crate) name: EngineName,
    /// `None` unless it is exact. A file can also say `latest`, or have a pattern.
    pub(crate) version: Option<String>,
    /// The beginning of the version, such as `1.12`, if the file has only that.
    pub(crate) series: Option<String>,
    /// Relative to the top.
    pub(crate) file: String,
}

/// Returns the engines in the nearest directory that pins any, OpenTofu first. `folder` is relative to `top`.
pub(crate) fn pinned_engines(top: &Path, folder: &str) -> Vec<PinnedEngine> {
    let mut levels = Path::new(folder).ancestors().map(|level| in_directory(top, level));
    levels.find(|found| !found.is_empty()).unwrap_or_default()
}

/// Those of them with a version or a series, for the bundle.
pub(crate) fn requested_engines(top: &Path, folder: &str) -> Vec<RequestedEngine> {
    let to_request = |PinnedEngine { name, version, series, file }| {
        Some(RequestedEngine { name: name.as_str().to_owned(), version: version.or(series)?, file })
    };
    pinned_engines(top, folder).into_iter().filter_map(to_request).collect()
}

fn in_directory(top: &Path, directory: &Path) -> Vec<PinnedEngine> {
    let read = |name: &str| {
        let text = read_text(&top.join(directory).join(name), MAX_FILE_BYTES).unwrap_or_default();
        // Version managers accept a comment in any encoding.
        String::from_utf8_lossy(&text).into_owned()
    };
    let lines = |name: &str| {
        let words =
            |line: &str| Vec::from_iter(line.split('#').take(1).flat_map(str::split_whitespace).map(str::to_owned));
        Vec::from_iter(read(name).lines().map(words).filter(|words| !words.is_empty()))
    };
    let tools = lines(TOOL_VERSIONS);
    let mise_files = mise::configuration_files(&top.join(directory));

    let of_mise = |name: EngineName| {
        let (request, file) = mise_files.iter().find_map(|file| Some((mise::version(&read(file), name)?, file)))?;
        let lock_file = mise::lock_file(file);
        let allows =
            |locked: &String| request == "latest" || series(&request).is_some_and(|series| is_in(locked, &series));
        Some(
            mise::version(&read(&lock_file), name)
                .filter(allows)
                .map_or((request, file.clone()), |locked| (locked, lock_file)),
        )
    };

    let engines = [(EngineName::Opentofu, ".opentofu-version"), (EngineName::Terraform, ".terraform-version")];
    let found = engines.into_iter().filter_map(|(name, own_file)| {
        let own = lines(own_file).into_iter().flatten().next().map(|version| (version, own_file.to_owned()));
        let listed = tools.iter().find(|words| words.first().is_some_and(|tool| tool == name.as_str()));
        let of_asdf = || Some((listed?.get(1)?.clone(), TOOL_VERSIONS.to_owned()));

        let (version, file) = own.or_else(|| of_mise(name)).or_else(of_asdf)?;
        let file = directory.join(file).to_string_lossy().into_owned();
        Some(PinnedEngine { name, version: with_numbers(&version, 3..=3), series: series(&version), file })
    });
    found.collect()
}

/// Whether `version` begins with the numbers of `series`.
pub(crate) fn is_in(version: &str, series: &str) -> bool {
    version.strip_prefix(series).is_some_and(|rest| rest.starts_with('.'))
}

fn series(request: &str) -> Option<String> {
    with_numbers(request, 1..=2)
}

/// The version in `request`, if it consists of so many numbers.
fn with_numbers(request: &str, count: RangeInclusive<usize>) -> Option<String> {
    let version = request.trim().trim_start_matches("prefix:").trim_start_matches("latest:").trim_start_matches('v');
    let numbers = version::numbers::<u32>(version)?;
    count.contains(&numbers.len()).then(|| version.to_owned())
}
