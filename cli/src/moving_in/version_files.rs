//! Reads the engine that a version manager, such as tfenv, tenv, asdf or mise, selects for a directory.

use std::path::Path;

use plangate_records::config::workspace::EngineName;

use crate::files::text_file::read_text;

const MAX_FILE_BYTES: u64 = 64 * 1024;
const TOOL_VERSIONS: &str = ".tool-versions";

/// An engine in a version file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct PinnedEngine {
    pub(super) name: EngineName,
    /// `None` unless it is exact. A file can also say `latest`, or have a pattern.
    pub(super) version: Option<String>,
    /// Relative to the top.
    pub(super) file: String,
}

/// Returns the engines in the nearest directory that pins any, OpenTofu first. `folder` is relative to `top`.
pub(super) fn pinned_engines(top: &Path, folder: &str) -> Vec<PinnedEngine> {
    let mut levels = Path::new(folder).ancestors().map(|level| in_directory(top, level));
    levels.find(|found| !found.is_empty()).unwrap_or_default()
}

fn in_directory(top: &Path, directory: &Path) -> Vec<PinnedEngine> {
    let lines = |name: &str| {
        let text = read_text(&top.join(directory).join(name), MAX_FILE_BYTES).unwrap_or_default();
        let words =
            |line: &str| Vec::from_iter(line.split('#').take(1).flat_map(str::split_whitespace).map(str::to_owned));
        Vec::from_iter(String::from_utf8_lossy(&text).lines().map(words).filter(|words| !words.is_empty()))
    };
    let tools = lines(TOOL_VERSIONS);

    let engines = [(EngineName::Opentofu, ".opentofu-version"), (EngineName::Terraform, ".terraform-version")];
    let found = engines.into_iter().filter_map(|(name, own_file)| {
        let own = lines(own_file).into_iter().flatten().next().map(|version| (version, own_file));
        let listed = tools.iter().find(|words| words.first().is_some_and(|tool| tool == name.as_str()));
        let (version, file) = own.or_else(|| Some((listed?.get(1)?.clone(), TOOL_VERSIONS)))?;
        Some(PinnedEngine { name, version: exact(&version), file: directory.join(file).to_string_lossy().into_owned() })
    });
    found.collect()
}

fn exact(version: &str) -> Option<String> {
    let version = version.strip_prefix('v').unwrap_or(version);
    let numbers = Vec::from_iter(version.split('.').map(str::parse::<u32>));
    (numbers.len() == 3 && numbers.iter().all(Result::is_ok)).then(|| version.to_owned())
}
