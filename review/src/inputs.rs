//! Turns the paths of the command line into a list of plans.

use std::collections::BTreeSet;
use std::io::Read as _;
use std::path::{Component, Path, PathBuf};

use plangate_files::FileError;
use walkdir::WalkDir;

use crate::plan_json::{PlanJson, directory_of};
use crate::wrong_input::{HEADER_BYTES, is_plan_file, is_unrelated_json};
use crate::{configuration, engine};

/// File names that say nothing about their plan.
const GENERIC_STEMS: [&str; 3] = ["plan", "tfplan", "default"];

/// A file that should be a plan.
pub(crate) struct PlanInput {
    pub(crate) path: PathBuf,
    /// The directory that `--configuration` gives it.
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
        for entry in
            entries.filter_entry(|entry| configuration::is_visible(entry) && entry.file_name() != "node_modules")
        {
            match entry {
                Ok(entry) => inputs.extend(PlanInput::discover(entry.path(), path, configuration)),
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
            configuration: configuration.map(Path::to_owned),
            is_binary: has_header && is_plan_file(&header),
            starts_like_plan_json: [b"{\"format_version\"".as_slice(), b"{\"meta\""]
                .iter()
                .any(|start| header.starts_with(start)),
        }
    }

    /// Takes a file below `top` unless it is known not to be a plan, so that a damaged plan is an error.
    fn discover(path: &Path, top: &Path, configuration: Option<&Path>) -> Option<Self> {
        let name = path.file_name().filter(|_| path.is_file())?.to_string_lossy().to_lowercase();
        let name = name.trim_end_matches(".gz");
        let is_named_plan =
            name.trim_end_matches(".json").ends_with("tfplan") || name == "plan.json" || name.ends_with(".plan");

        // Terragrunt repeats the layout of the units below its output directory.
        let unit = path.parent()?.strip_prefix(top).ok()?;
        let unit = configuration.map(|root| root.join(unit)).filter(|directory| directory.is_dir());
        let input = Self::new(path, unit.as_deref().or(configuration));

        let is_json_plan = || {
            (input.starts_like_plan_json || name.ends_with(".json"))
                && !PlanJson::read(path, None).is_ok_and(|json| is_unrelated_json(&json.bytes))
        };
        (input.is_binary || is_named_plan || is_json_plan()).then_some(input)
    }

    /// Reads plan JSON, or has the engine print it.
    pub(crate) fn load(&self) -> Result<PlanJson, FileError> {
        if !self.is_binary {
            return PlanJson::read(&self.path, self.configuration.as_deref());
        }

        let beside = directory_of(&self.path).filter(|directory| configuration::is_in(directory));
        let directory =
            configuration::working_directory(self.configuration.as_deref().or(beside).unwrap_or(Path::new(".")));
        Ok(PlanJson::new(&self.path, engine::show_json(&self.path, &directory)?, Some(&directory)))
    }
}

/// Names several plans by what differs in their paths: `out/prod/tfplan.json` is `prod`.
pub(crate) fn short_names(paths: &[&Path]) -> Vec<String> {
    let whole = |path: &&Path| {
        if *path == Path::new("-") { "standard input".to_owned() } else { path.to_string_lossy().into_owned() }
    };
    let steps = |path: &&Path| {
        let components = path.components().filter(|component| *component != Component::CurDir);
        let mut steps =
            Vec::from_iter(components.map(|component| component.as_os_str().to_string_lossy().replace('/', "")));
        let file = steps.pop().unwrap_or_default();
        let stem = file.trim_end_matches(".json").trim_end_matches(".tfplan");
        steps.extend((!GENERIC_STEMS.contains(&stem)).then(|| stem.to_owned()));
        steps
    };

    let all = Vec::from_iter(paths.iter().map(steps));
    let first = all.first().into_iter().flatten().enumerate();
    let common = first.take_while(|(index, step)| all.iter().all(|other| other.get(*index) == Some(step))).count();
    let names = Vec::from_iter(all.iter().map(|steps| steps.get(common..).unwrap_or_default().join("/")));

    let distinct = BTreeSet::from_iter(names.iter().filter(|name| !name.is_empty()));
    if distinct.len() == paths.len() { names } else { paths.iter().map(whole).collect() }
}
