//! Turns the paths of the command line into a list of plans.

use std::collections::BTreeSet;
use std::io::Read as _;
use std::path::{Path, PathBuf};

use plangate_files::FileError;
use plangate_files::text_file::{PLAN_DOCUMENT_LIMIT, read_engine_output};
use walkdir::{DirEntry, WalkDir};

use crate::configuration::{TERRAGRUNT_CACHE, unit_of};
use crate::plan_json::{PlanJson, directory_of};
use crate::wrong_input::{HEADER_BYTES, is_plan_file, is_unrelated_json};
use crate::{configuration, engine};

/// A file that should be a plan.
pub(crate) struct PlanInput {
    pub(crate) path: PathBuf,
    /// The directory that `--configuration` or Terragrunt's cache gives it.
    pub(crate) configuration: Option<PathBuf>,
    pub(crate) is_binary: bool,
    /// An encrypted plan is JSON too, and either can have any name.
    starts_like_plan_json: bool,
}

/// Lists the files, and the plans in the directories, each once.
pub(crate) fn collect(paths: &[PathBuf], configuration: Option<&Path>, errors: &mut Vec<FileError>) -> Vec<PlanInput> {
    let mut inputs = Vec::new();
    for path in paths {
        if !path.is_dir() {
            inputs.push(PlanInput::new(path, configuration));
            continue;
        }

        let count = inputs.len() + errors.len();
        let entries = WalkDir::new(path).follow_links(true).sort_by_file_name().into_iter();
        for entry in entries.filter_entry(is_searched) {
            match entry {
                Ok(entry) => inputs.extend(PlanInput::discover(entry.path(), path, configuration)),
                // A copy of a module can have a link that leads nowhere.
                Err(error) if error.io_error().is_none_or(is_missing) && error.path().and_then(unit_of).is_some() => {}
                Err(error) => errors.push(FileError::read(path, error.into())),
            }
        }
        if count == inputs.len() + errors.len() {
            let advice = "run `tofu plan -out tfplan` there, or `terragrunt run --all plan --json-out-dir DIRECTORY`";
            errors.push(FileError::invalid(path, format!("this directory has no plan; {advice}")));
        }
    }

    let mut seen = BTreeSet::new();
    inputs.retain(|input| seen.insert(input.path.canonicalize().unwrap_or_else(|_| input.path.clone())));
    inputs
}

impl PlanInput {
    fn new(path: &Path, configuration: Option<&Path>) -> Self {
        // Reading the header of a pipe would consume it.
        let file = path.is_file().then(|| std::fs::File::open(path).ok()).flatten();
        let mut header = Vec::new();
        let has_header = file.is_some_and(|file| file.take(HEADER_BYTES as u64).read_to_end(&mut header).is_ok());

        Self {
            path: path.to_owned(),
            configuration: configuration::cached_directory(path).or(configuration).map(Path::to_owned),
            is_binary: has_header && is_plan_file(&header),
            starts_like_plan_json: [b"{\"format_version\"".as_slice(), b"{\"meta\""]
                .iter()
                .any(|start| header.starts_with(start)),
        }
    }

    /// Takes a file below `top` unless it is known not to be a plan, so that a damaged plan is an error.
    fn discover(path: &Path, top: &Path, configuration: Option<&Path>) -> Option<Self> {
        if !path.is_file() {
            return None;
        }
        let name = path.file_name()?.to_string_lossy().to_lowercase();
        let name = name.trim_end_matches(".gz");
        let is_named_plan =
            name.trim_end_matches(".json").ends_with("tfplan") || name == "plan.json" || name.ends_with(".plan");

        // Terragrunt repeats the layout of the units below its output directory.
        let unit = path.parent()?.strip_prefix(top).ok()?;
        let unit = configuration.map(|root| root.join(unit)).filter(|directory| directory.is_dir());
        let input = Self::new(path, unit.as_deref().or(configuration));

        let cache_of = unit_of(path);
        let is_json_plan = || {
            (input.starts_like_plan_json || name.ends_with(".json") && cache_of.is_none())
                && !read_engine_output(path, PLAN_DOCUMENT_LIMIT).is_ok_and(|bytes| is_unrelated_json(&bytes))
        };
        let is_plan = input.is_binary || is_named_plan || is_json_plan();
        (is_plan && cache_of.is_none_or(|unit| is_written_in_cache(path, unit, input.is_binary))).then_some(input)
    }

    /// Whether one can be the JSON of the other. Terragrunt writes the JSON of a cached plan file anywhere.
    pub(crate) fn may_be_twin_of(&self, other: &Self) -> bool {
        let is_cached = [self, other].iter().any(|one| one.is_binary && unit_of(&one.path).is_some());
        self.is_binary != other.is_binary && (is_cached || self.path.parent() == other.path.parent())
    }

    /// Reads plan JSON, or has the engine print it.
    pub(crate) fn load(&self) -> Vec<Result<PlanJson, FileError>> {
        if !self.is_binary {
            return PlanJson::read_all(&self.path, self.configuration.as_deref());
        }

        let beside = directory_of(&self.path).filter(|directory| configuration::is_in(directory));
        let directory =
            configuration::working_directory(self.configuration.as_deref().or(beside).unwrap_or(Path::new(".")));
        match engine::show_json(&self.path, &directory) {
            Ok(bytes) => PlanJson::split(&self.path, bytes, Some(&directory)),
            Err(error) => vec![Err(error)],
        }
    }
}

/// Terragrunt writes plan files into its cache. Other hidden directories have only downloads.
fn is_searched(entry: &DirEntry) -> bool {
    let name = entry.file_name();
    name == TERRAGRUNT_CACHE || configuration::is_visible(entry) && name != "node_modules"
}

/// Whether a file in Terragrunt's cache was written there. The cache also has copies of the unit and of its source, with their examples.
fn is_written_in_cache(path: &Path, unit: &Path, is_binary: bool) -> bool {
    let Some(directory) = configuration::cached_directory(path) else { return is_binary };
    let original = unit.join(path.strip_prefix(directory).unwrap_or(path));
    let is_copy = original.is_file() && std::fs::read(original).ok() == std::fs::read(path).ok();
    !is_copy && (is_binary || path.parent() == Some(directory))
}

fn is_missing(error: &std::io::Error) -> bool {
    error.kind() == std::io::ErrorKind::NotFound
}
