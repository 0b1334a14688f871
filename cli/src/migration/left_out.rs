//! Why `repo init` leaves a directory out, and the command that takes it in.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use relative_path::RelativePath;

use crate::args::repo::RepoInit;
use crate::format::shell_word;
use crate::repository::shown;

/// A directory that gets no workspace yet.
#[derive(Debug)]
pub(super) struct LeftOut {
    pub(super) cause: String,
    /// One for each run of `repo init` that it needs. Empty if only a person knows the missing values.
    pub(super) retries: Vec<Retry>,
}

impl From<String> for LeftOut {
    fn from(cause: String) -> Self {
        Self { cause, retries: Vec::new() }
    }
}

/// The further options of one run. A person has to confirm them, so the first run does not assume them.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Retry {
    /// Relative to the top.
    pub(super) backend_file: Option<PathBuf>,
    pub(super) var_file: Option<PathBuf>,
    pub(super) engine_workspaces: Vec<String>,
    /// Whether the backend has no lock.
    pub(super) no_lock: bool,
}

/// One command for a shell that takes in all directories of `retries`. Those that need the same options share a run.
pub(super) fn command(top: &Path, retries: &BTreeMap<String, Vec<Retry>>, args: &RepoInit) -> Option<String> {
    let mut runs = BTreeMap::<Retry, (Vec<&str>, bool)>::new();
    for (folder, retry) in retries.iter().flat_map(|(folder, all)| all.iter().map(move |retry| (folder, retry))) {
        let (folders, no_lock) = runs.entry(Retry { no_lock: false, ..retry.clone() }).or_default();
        folders.push(folder);
        *no_lock |= retry.no_lock;
    }
    // A directory's options also reach those below it, unless these have their workspaces already.
    let mut runs: Vec<_> = runs.into_iter().collect();
    runs.sort_by_key(|(_, (folders, _))| Reverse(folders.iter().map(|one| Path::new(one).iter().count()).min()));

    let current = std::env::current_dir().and_then(std::fs::canonicalize).unwrap_or_default();
    let current = current.strip_prefix(top).unwrap_or(Path::new("")).to_string_lossy().into_owned();
    let word = |path: &Path| {
        let path = RelativePath::new(&current).relative(path.to_string_lossy().as_ref()).into_string();
        // Quotes do not keep a name from being read as an option.
        shell_word(&if path.starts_with('-') { format!("./{path}") } else { shown(&path).to_owned() })
    };

    let lines = runs.iter().map(|(retry, (folders, no_lock))| {
        let mut words = vec!["plangate repo init".to_owned()];
        words.extend(folders.iter().map(|folder| word(Path::new(folder))));
        words.extend(repeated_options(args));
        words.extend(retry.backend_file.iter().map(|file| format!("--backend-config {}", word(file))));
        words.extend(retry.var_file.iter().map(|file| format!("--var-file {}", word(file))));
        words.extend(retry.engine_workspaces.iter().map(|name| format!("--engine-workspace {}", shell_word(name))));
        if args.no_lock || *no_lock {
            words.push("--no-lock".to_owned());
        }
        words.join(" ")
    });
    let lines: Vec<String> = lines.collect();
    (!lines.is_empty()).then(|| lines.join(";\n"))
}

/// The options of this run that the next one needs too.
fn repeated_options(args: &RepoInit) -> Vec<String> {
    let flags = [(args.keep_state, "--keep-state"), (args.beside, "--beside")];
    let mut options: Vec<String> = flags.iter().filter(|(is_on, _)| *is_on).map(|(_, one)| (*one).to_owned()).collect();
    let mut repeat = |option: &str, value: &str| options.push(format!("{option} {}", shell_word(value)));

    if args.settings != Path::new("deploy.json") {
        repeat("--settings", &args.settings.to_string_lossy());
    }
    args.default_region.iter().for_each(|region| repeat("--default-region", region));
    args.adopter.iter().for_each(|arn| repeat("--adopter", arn));
    args.apply_policy.iter().for_each(|arn| repeat("--apply-policy", arn));
    args.backend_config.iter().for_each(|entry| repeat("--backend-config", entry));
    args.var_file.iter().for_each(|file| repeat("--var-file", &file.to_string_lossy()));
    args.engine_workspace.iter().for_each(|name| repeat("--engine-workspace", name));
    options
}
