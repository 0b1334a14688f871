//! Maps the addresses of a plan to the lines that a pull request can annotate.

use std::path::{Path, PathBuf};

use plangate_base::hashing::HashMap;
use plangate_bundle::WorkingDirectory;
use plangate_overview::SourceLine;
use plangate_plan::address::block_of_address;
use plangate_plan::path;

use crate::configuration::{TERRAGRUNT_FILE, data_directory, unit_of};

/// The blocks of a configuration by their addresses, without those of downloaded modules. It keeps no values.
#[derive(Default)]
pub(crate) struct SourceMap {
    blocks: HashMap<String, BlockLines>,
    /// The file that stands for everything in Terragrunt's cache.
    unit: Option<SourceLine>,
    /// The start of the root module: its `main.tf`, or else its first file.
    pub(crate) root: Option<SourceLine>,
}

struct BlockLines {
    start: SourceLine,
    arguments: Vec<(String, usize)>,
}

impl SourceMap {
    pub(crate) fn new(directory: &WorkingDirectory) -> Self {
        let top = repository_root();
        let root =
            directory.files().next().and_then(|(_, file, _)| Some(file.parent()?.to_owned())).unwrap_or_default();
        let downloads = root.join(data_directory()).canonicalize().ok();
        let unit = unit_of(&root);

        let (mut blocks, mut root_file) = (HashMap::default(), None);
        for (prefix, mut file, body) in directory.files() {
            if let Some(unit) = unit {
                // The cache has copies of the unit's own files.
                file = unit.join(file.strip_prefix(&root).unwrap_or(Path::new("")));
            }
            if !file.is_file() || downloads.as_ref().is_some_and(|downloads| file.starts_with(downloads)) {
                continue;
            }

            let is_main = prefix.is_empty() && (root_file.is_none() || file.ends_with("main.tf"));
            let file = relative_path(&file, &top);
            root_file = is_main.then(|| file.clone()).or(root_file);
            for block in &body.blocks {
                let name = match block.body.value("from") {
                    Some(from) if block.kind == "removed" => from.address(),
                    _ if block.kind == "resource" => block.labels.join("."),
                    _ => format!("{}.{}", block.kind, block.labels.join(".")),
                };
                let start = SourceLine { file: file.clone(), line: block.line.max(1) };
                let lines = BlockLines {
                    start,
                    arguments: block.body.argument_lines().map(|(name, line)| (name.to_owned(), line)).collect(),
                };
                blocks.entry(format!("{prefix}{name}")).or_insert(lines);
            }
        }

        let unit = unit.map(|unit| SourceLine { file: relative_path(&unit.join(TERRAGRUNT_FILE), &top), line: 1 });
        let root = unit.clone().or(root_file.map(|file| SourceLine { file, line: 1 }));
        Self { blocks, unit, root }
    }

    /// Returns the line of the argument, or else of its block, or else of the nearest module call.
    pub(crate) fn locate(&self, address: &str, path: Option<&str>) -> Option<SourceLine> {
        if self.blocks.is_empty() {
            return self.unit.clone();
        }
        let address = block_of_address(address);
        let Some(block) = self.blocks.get(&address).or_else(|| self.blocks.get(&format!("output.{address}"))) else {
            let mut calls = address.rmatch_indices('.').filter_map(|(end, _)| self.blocks.get(address.get(..end)?));
            return calls.next().map(|call| &call.start).or(self.unit.as_ref()).cloned();
        };

        let name = path.map(path::top);
        let only = block.arguments.iter().find(|(key, _)| Some(key.as_str()) == name);
        Some(SourceLine { line: only.map_or(block.start.line, |(_, line)| *line), ..block.start.clone() })
    }
}

/// Returns the URL of the commit that a job of GitHub Actions or GitLab has checked out.
pub(crate) fn files_url() -> Option<String> {
    let variable = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
    let (checkout, url) = match variable("CI_PROJECT_URL") {
        Some(project) => (variable("CI_PROJECT_DIR")?, format!("{project}/-/blob/{}", variable("CI_COMMIT_SHA")?)),
        None => {
            let [server, name, commit] = ["GITHUB_SERVER_URL", "GITHUB_REPOSITORY", "GITHUB_SHA"].map(variable);
            (variable("GITHUB_WORKSPACE")?, format!("{}/{}/blob/{}", server?, name?, commit?))
        }
    };
    (url.starts_with("https://") && Path::new(&checkout).canonicalize().ok()? == repository_root()).then_some(url)
}

/// Returns the top of the git repository, or else the current directory.
pub(crate) fn repository_root() -> PathBuf {
    let current = std::env::current_dir().unwrap_or_default();
    current.ancestors().find(|directory| directory.join(".git").exists()).unwrap_or(&current).to_owned()
}

/// A file outside `top` keeps its absolute path.
pub(crate) fn relative_path(file: &Path, top: &Path) -> String {
    let file = file.canonicalize().unwrap_or_else(|_| file.to_owned());
    file.strip_prefix(top).unwrap_or(&file).to_string_lossy().into_owned()
}
