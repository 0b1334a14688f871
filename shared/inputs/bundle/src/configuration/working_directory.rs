//! Reads the modules of a working directory, for commands that have a plan and no bundle.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use plangate_hcl::{Body, ModuleConfig, parse_template};
use plangate_plan::document::{PlanDocument, Program, Proofs};
use plangate_predictions::{Modules, prove};
use plangate_secrets::{Configuration, ModuleFiles, TemplateReader};

use crate::Limits;
use crate::configuration::config::{self, Dialect};
use crate::configuration::manifest::EngineManifest;
use crate::configuration::{dynamic_blocks, programs};

/// The parsed configuration in a directory. Modules and files that cannot be read are left out.
pub struct WorkingDirectory {
    root: PathBuf,
    /// By the names of the calls that lead to each module, joined by dots.
    modules: BTreeMap<String, ParsedModule>,
    is_complete: bool,
}

#[derive(Clone)]
struct ParsedModule {
    directory: PathBuf,
    config: Arc<ModuleConfig>,
    /// The name of the first file that is not in `config`.
    unparsed: Option<String>,
    /// Whether all files were read. A missing one may override the others.
    is_complete: bool,
}

impl WorkingDirectory {
    /// Reads the configuration of `plan`. `data_directory` is the engine's `TF_DATA_DIR`. Returns `None` if `root` has no
    /// configuration.
    pub fn read(root: &Path, data_directory: Option<&Path>, plan: &PlanDocument<'_>) -> Option<Self> {
        let dialect = if plan.is_of_terraform() { Dialect::Terraform } else { Dialect::OpenTofu };
        Self::read_as(dialect, root, data_directory)
    }

    /// Like [`Self::read`], without a plan.
    pub fn read_as(dialect: Dialect, root: &Path, data_directory: Option<&Path>) -> Option<Self> {
        file_names(root, dialect).filter(|names| !names.is_empty())?;
        let manifest =
            read_file(&root.join(data_directory.unwrap_or(Path::new(".terraform"))).join("modules/modules.json"));
        let installed: EngineManifest =
            manifest.and_then(|bytes| serde_json::from_slice(&bytes).ok()).unwrap_or_default();

        let mut modules = BTreeMap::new();
        let mut cache = BTreeMap::new();
        let mut worklist = vec![(String::new(), root.to_owned())];
        while let Some((key, directory)) = worklist.pop()
            && modules.len() <= Limits::default().module_calls
        {
            let Ok(directory) = directory.canonicalize() else { continue };
            let module = cache.entry(directory).or_insert_with_key(|directory| ParsedModule::read(directory, dialect));

            for call in module.config.definitions_of("module") {
                let (name, Some(source)) = (call.label(), call.argument("source")) else { continue };
                let child = if key.is_empty() { name.to_owned() } else { format!("{key}.{name}") };
                let directory = match source.as_str() {
                    Some(path) if path.starts_with("./") || path.starts_with("../") => {
                        Some(module.directory.join(path))
                    }
                    _ => installed.modules.iter().find(|entry| entry.key == child).map(|entry| root.join(&entry.dir)),
                };
                worklist.extend(directory.map(|directory| (child, directory)));
            }
            modules.insert(key, module.clone());
        }

        let is_complete =
            modules.len() <= Limits::default().module_calls && modules.values().all(|module| module.is_complete);
        Some(Self { root: root.to_owned(), modules, is_complete })
    }

    /// Whether no file was left out. A module that is not installed has no files.
    pub const fn is_complete(&self) -> bool {
        self.is_complete
    }

    /// Returns the first file that could not be read or parsed, with the address prefix of its module.
    pub fn unparsed_file(&self) -> Option<(String, &str)> {
        self.modules.iter().find_map(|(key, module)| Some((address_prefix(key), module.unparsed.as_deref()?)))
    }

    /// Keeps the modules that were read completely and that `matches` accepts, given their address prefix and their files. Returns
    /// `None` if the root module is not among them.
    pub fn retain_modules(mut self, matches: impl Fn(&str, &ModuleConfig) -> bool) -> Option<Self> {
        let count = self.modules.len();
        self.modules.retain(|key, module| module.is_complete && matches(&address_prefix(key), &module.config));
        self.is_complete &= self.modules.len() == count;
        self.modules.contains_key("").then_some(self)
    }

    /// Iterates over the files, each with the address prefix of its module and its canonical directory in its path.
    pub fn files(&self) -> impl Iterator<Item = (String, PathBuf, &Arc<Body>)> {
        self.modules.iter().flat_map(|(key, module)| {
            module.config.files().map(|file| (address_prefix(key), module.directory.join(&file.path), &file.body))
        })
    }

    /// Iterates over the programs that plan JSON does not mention.
    pub fn programs(&self) -> impl Iterator<Item = Program> {
        self.files().flat_map(|(prefix, _, body)| {
            programs::find(body)
                .into_iter()
                .map(move |one| Program { address: format!("{prefix}{}", one.address), ..one })
        })
    }

    /// Returns the `dynamic` blocks as `TYPE.NAME.BLOCK`.
    pub fn dynamic_blocks(&self) -> BTreeSet<String> {
        self.modules.values().flat_map(|module| dynamic_blocks::find(&module.config)).collect()
    }

    /// Proves which unknown values of `plan` are a single reference, or unset.
    pub fn proofs(&self, plan: &PlanDocument<'_>, secret_variables: &[String]) -> Proofs {
        prove(&self.definitions(), plan, secret_variables)
    }

    /// Returns its modules, for predictions.
    pub fn definitions(&self) -> Modules {
        if self.modules.len() > Limits::default().module_calls {
            return Modules::new();
        }
        let complete = self.modules.iter().filter(|(_, module)| module.is_complete);
        complete.map(|(key, module)| (key.clone(), Arc::clone(&module.config))).collect()
    }

    /// Returns the input of the taint analysis. Workspace secrets set the root variables `secret_variables`.
    pub fn to_configuration(&self, secret_variables: Vec<String>) -> Configuration {
        let modules = self.modules.iter().map(|(key, module)| ModuleFiles {
            prefix: address_prefix(key),
            directory: module.directory.to_string_lossy().into_owned(),
            config: Arc::clone(&module.config),
        });
        Configuration {
            modules: modules.collect(),
            secret_variables,
            read_template: template_reader(self.root.clone(), None),
        }
    }
}

impl ParsedModule {
    fn read(directory: &Path, dialect: Dialect) -> Self {
        let names = file_names(directory, dialect);
        let mut files = Vec::new();
        let mut unparsed = None;
        for name in names.iter().flatten() {
            let bytes = read_file(&directory.join(name));
            match bytes.and_then(|bytes| config::read_file(name, &bytes, &Limits::default()).ok()) {
                Some(file) => files.push(file),
                None => unparsed = unparsed.or_else(|| Some(name.clone())),
            }
        }

        let is_complete = names.is_some() && unparsed.is_none();
        Self { directory: directory.to_owned(), config: Arc::new(ModuleConfig::new(files)), unparsed, is_complete }
    }
}

fn address_prefix(key: &str) -> String {
    key.split_terminator('.').flat_map(|name| ["module.", name, "."]).collect()
}

/// Returns a function that parses templates by their paths from `root`, but none outside `boundary`.
pub(crate) fn template_reader(root: PathBuf, boundary: Option<PathBuf>) -> Box<TemplateReader> {
    Box::new(move |path| {
        let file = root.join(path).canonicalize().ok()?;
        if let Some(boundary) = &boundary
            && !file.starts_with(boundary.canonicalize().ok()?)
        {
            return None;
        }
        parse_template(&read_file(&file)?, 1).ok()
    })
}

/// Lists the files that the engine reads in a directory, in its order.
fn file_names(dir: &Path, dialect: Dialect) -> Option<Vec<String>> {
    let entries = fs::read_dir(dir).ok()?.collect::<Result<Vec<_>, _>>().ok()?;
    let names: Vec<String> = entries.iter().map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    let selected = dialect.select(&Vec::from_iter(names.iter().map(String::as_str)));
    Some(selected.into_iter().map(str::to_owned).collect())
}

fn read_file(file: &Path) -> Option<Vec<u8>> {
    fs::metadata(file)
        .ok()
        .filter(|found| found.is_file() && found.len() <= Limits::default().configuration_file_bytes)?;
    fs::read(file).ok()
}
