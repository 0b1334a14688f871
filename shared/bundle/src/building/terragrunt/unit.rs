//! A unit, as far as its files tell.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use plangate_hcl::eval::AbstractValue;

use super::evaluation::{Dependency, Trace, clean, evaluate, unit_folder};
use crate::content::names::{TERRAGRUNT_FILES, UNIT_FILE};
use crate::{Backend, BundleError, Limits, Source};

/// The settings of backends that say where a state is, and that are no secrets.
const LOCATION: [&str; 6] = ["bucket", "key", "region", "workspace_key_prefix", "prefix", "path"];

/// A Terragrunt unit. Reading it starts no program.
pub struct Unit {
    pub(super) source: Source,
    /// The top of the checkout. The top of the repository can be below it.
    pub(super) root: PathBuf,
    /// Its arguments and blocks, after the merge of its includes.
    pub(super) configuration: AbstractValue,
    pub(super) found: Trace,
}

/// Shows no content: it may be a secret.
impl std::fmt::Debug for Unit {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Unit").field(&self.folder()).finish()
    }
}

/// Where the configuration for the engine comes from.
pub(super) enum Code {
    /// A folder of this machine that Terragrunt copies, and the module in it.
    Local(PathBuf, PathBuf),
    Remote,
    Unknown,
}

impl Unit {
    /// Reads the folder of `source`. `None` if it is no unit.
    ///
    /// # Errors
    /// The unit or a file that it includes cannot be read.
    pub fn read(source: &Source, limits: &Limits) -> Result<Option<Self>, BundleError> {
        let Some(name) = TERRAGRUNT_FILES.iter().find(|name| source.planned().join(name).is_file()) else {
            return Ok(None);
        };
        if *name != UNIT_FILE {
            let next = if name.ends_with(".json") {
                "plangate reads no unit in JSON: write it as `terragrunt.hcl`"
            } else {
                "a stack is no unit: propose each of its units, as `.terragrunt-stack/PATH` in this folder"
            };
            return Err(BundleError::unit(format!("`{}`: {next}", source.tree().in_planned(name))));
        }
        let source = source.clone().with_real_top()?;
        let root = source.top().ancestors().find(|folder| folder.join(".git").exists());
        let root = root.unwrap_or(source.top()).to_owned();
        let (configuration, found) = evaluate(&source, &root, limits)?;
        Ok(Some(Self { source, root, configuration, found }))
    }

    /// Its folder, relative to the top of the repository.
    #[must_use]
    pub fn folder(&self) -> &str {
        self.source.folder()
    }

    /// The folders of the units that its `dependency` and `dependencies` blocks name, relative to the top.
    #[must_use]
    pub fn dependencies(&self) -> BTreeSet<String> {
        let named = self.found.dependencies.iter().filter(|one| one.is_enabled()).filter_map(|one| one.folder.clone());
        let listed = self.listed().unwrap_or_default().into_iter().map(|path| unit_folder(&self.disk(), &path));
        named.chain(listed).filter_map(|folder| self.in_repository(&folder)).collect()
    }

    /// Its `remote_state`. Of the settings that come from the environment, only the location is known, because others can be secrets.
    #[must_use]
    pub fn remote_state(&self) -> Option<Backend> {
        let block = self.configuration.get("remote_state");
        let mut state = Backend::new(&block.get("backend").to_exact_string()?);
        let config = block.get("config");
        for (name, value) in config.fields() {
            match value.to_json().filter(|_| value.all_origins().is_empty() || LOCATION.contains(&name.as_str())) {
                Some(value) => drop(state.config.insert(name, value)),
                None => drop(state.unknown.insert(name)),
            }
        }
        if config.has_unknown_fields() {
            state
                .unknown
                .extend(LOCATION.into_iter().filter(|name| !state.config.contains_key(*name)).map(str::to_owned));
        }
        Some(state)
    }

    /// The paths of its `dependencies` block, if they are known.
    pub(super) fn listed(&self) -> Option<Vec<String>> {
        let paths = self.configuration.get("dependencies").get("paths");
        if paths.can_be_present() { paths.to_exact_strings() } else { Some(Vec::new()) }
    }

    /// Where it is on this machine.
    pub(super) fn disk(&self) -> PathBuf {
        clean(&self.source.planned())
    }

    /// A path of this machine, relative to the top.
    pub(super) fn in_repository(&self, path: &Path) -> Option<String> {
        Some(path.strip_prefix(self.source.top()).ok()?.to_str()?.to_owned())
    }

    /// The folders whose `terragrunt.hcl` it includes.
    pub(crate) fn included_folders(&self) -> impl Iterator<Item = String> {
        let files = self.found.included.iter().filter(|file| file.ends_with(UNIT_FILE));
        files.filter_map(|file| self.in_repository(file.parent()?))
    }

    pub(super) fn code(&self) -> Code {
        let source = self.configuration.get("terraform").get("source");
        let text = if source.can_be_present() { source.to_partial_string() } else { ".".into() };
        let start = text.known_prefix();
        let is_path = start.starts_with(['.', '/']) || start.starts_with("file:") || self.disk().join(start).exists();
        if !is_path {
            return Code::Remote;
        }
        let path = match start.split_once('?') {
            Some((before_query, _)) => before_query,
            None if text.as_exact().is_some() => start,
            None => return Code::Unknown,
        };
        let path = path.trim_start_matches("file::").trim_start_matches("file://");
        let (copied, module) = path.split_once("//").unwrap_or((path, ""));
        let copied = clean(&self.disk().join(copied));
        Code::Local(copied.clone(), clean(&copied.join(module.trim_start_matches('/'))))
    }
}

impl Dependency {
    pub(super) fn is_enabled(&self) -> bool {
        self.arguments.get("enabled").to_bool() != Some(false)
    }

    /// Whether Terragrunt reads its outputs. Otherwise it has only mocks.
    pub(super) fn has_outputs(&self) -> bool {
        self.is_enabled() && self.arguments.get("skip_outputs").to_bool() != Some(true)
    }

    /// Whether rendering needs its outputs.
    pub(super) fn is_computed(&self) -> bool {
        self.computes_all || !self.computed.is_empty()
    }
}
