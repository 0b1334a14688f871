//! A unit, as known from its files alone.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use plangate_bundle::unit_support::{TERRAGRUNT_FILES, UNIT_FILE};
use plangate_bundle::{Backend, BundleError, Limits, Source};
use plangate_hcl::eval::AbstractValue;

use crate::evaluation::{DependencyBlock, EvalTrace, evaluate, normalize_path, resolve_unit_directory};

/// The backend settings that locate a state. They are not secret.
const LOCATION_SETTINGS: [&str; 6] = ["bucket", "key", "region", "workspace_key_prefix", "prefix", "path"];

/// A statically evaluated Terragrunt unit. Reading it does not run Terragrunt.
pub struct TerragruntUnit {
    pub(crate) source: Source,
    /// The root of the git checkout. The repository root, which has `plangate.yaml`, can be a subdirectory.
    pub(crate) root: PathBuf,
    /// The unit's arguments and blocks, merged with its includes.
    pub(crate) configuration: AbstractValue,
    pub(crate) trace: EvalTrace,
    pub(crate) is_side_by_side: bool,
}

/// Omits the content, which may contain secrets.
impl std::fmt::Debug for TerragruntUnit {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Unit").field(&self.directory()).finish()
    }
}

/// The location that a unit's `terraform.source` names.
pub(crate) enum ModuleSource {
    /// A local directory that Terragrunt copies, and the module's directory inside it.
    Local(PathBuf, PathBuf),
    Remote,
    Unknown,
}

impl TerragruntUnit {
    /// Reads the directory of `source`. Returns `None` if it is not a unit.
    ///
    /// # Errors
    /// The unit or a file that it includes cannot be read.
    pub fn read(source: &Source, limits: &Limits) -> Result<Option<Self>, BundleError> {
        let Some(name) = TERRAGRUNT_FILES.iter().find(|name| source.planned().join(name).is_file()) else {
            return Ok(None);
        };
        if *name != UNIT_FILE {
            let next = if name.ends_with(".json") {
                "plangate does not read Terragrunt units in JSON: write the unit as `terragrunt.hcl`"
            } else {
                "a Terragrunt stack cannot be proposed as a whole: propose each of its units, as `.terragrunt-stack/PATH` in this directory"
            };
            return Err(BundleError::unit(format!("`{}`: {next}", source.in_folder(name))));
        }

        let source = source.clone().with_real_top()?;
        let root = source.top().ancestors().find(|directory| directory.join(".git").exists());
        let root = root.unwrap_or(source.top()).to_owned();

        let (configuration, trace) = evaluate(&source, &root, limits)?;
        Ok(Some(Self { source, root, configuration, trace, is_side_by_side: false }))
    }

    /// The same unit for a workspace in side-by-side mode. Terragrunt still applies it, so it keeps the hooks that plangate cannot run.
    #[must_use]
    pub fn side_by_side(self, is_side_by_side: bool) -> Self {
        Self { is_side_by_side, ..self }
    }

    /// Returns the AWS account of the unit's `iam_role`, if its files show it.
    pub fn role_account(&self) -> Option<String> {
        let role = self.configuration.get("iam_role").to_partial_string();
        let (beginning, _) = role.known_prefix().trim().split_once(":role/")?;
        let (_, account) = beginning.rsplit_once(':')?;
        (account.len() == 12 && account.bytes().all(|byte| byte.is_ascii_digit())).then(|| account.to_owned())
    }

    /// Returns the unit's directory, relative to the repository root.
    pub fn directory(&self) -> &str {
        self.source.folder()
    }

    /// Returns the directories that the `dependency` and `dependencies` blocks name, relative to the repository root.
    pub fn dependencies(&self) -> BTreeSet<String> {
        let named = self
            .trace
            .dependencies
            .iter()
            .filter(|dependency| dependency.is_enabled())
            .filter_map(|dependency| dependency.directory.clone());
        let listed = self
            .dependency_paths()
            .unwrap_or_default()
            .into_iter()
            .map(|path| resolve_unit_directory(&self.absolute_path(), &path));
        named.chain(listed).filter_map(|directory| self.to_repository_path(&directory)).collect()
    }

    /// Returns the unit's `remote_state`. A setting that comes from the environment can be a secret, so it is unknown
    /// unless it locates the state.
    pub fn remote_state(&self) -> Option<Backend> {
        let block = self.configuration.get("remote_state");
        let mut state = Backend::new(&block.get("backend").to_exact_string()?);

        let config = block.get("config");
        for (name, value) in config.fields() {
            if let Some(json) = value.to_json()
                && (value.all_origins().is_empty() || LOCATION_SETTINGS.contains(&name.as_str()))
            {
                state.config.insert(name, json);
            } else {
                state.unknown.insert(name);
            }
        }

        if config.has_unknown_fields() {
            state.unknown.extend(
                LOCATION_SETTINGS.into_iter().filter(|name| !state.config.contains_key(*name)).map(str::to_owned),
            );
        }
        Some(state)
    }

    /// Returns the paths in the `dependencies` block, if they are known.
    pub(crate) fn dependency_paths(&self) -> Option<Vec<String>> {
        let paths = self.configuration.get("dependencies").get("paths");
        if paths.can_be_present() { paths.to_exact_strings() } else { Some(Vec::new()) }
    }

    /// Returns the absolute path of the unit's directory.
    pub(crate) fn absolute_path(&self) -> PathBuf {
        normalize_path(&self.source.planned())
    }

    /// Makes an absolute path relative to the repository root. Returns `None` for a path outside it.
    pub(crate) fn to_repository_path(&self, path: &Path) -> Option<String> {
        Some(path.strip_prefix(self.source.top()).ok()?.to_str()?.to_owned())
    }

    /// Returns the directories whose `terragrunt.hcl` the unit includes.
    pub(crate) fn included_directories(&self) -> impl Iterator<Item = String> {
        let files = self.trace.included.iter().filter(|file| file.ends_with(UNIT_FILE));
        files.filter_map(|file| self.to_repository_path(file.parent()?))
    }

    pub(crate) fn module_source(&self) -> ModuleSource {
        let source = self.configuration.get("terraform").get("source");
        let text = if source.can_be_present() { source.to_partial_string() } else { ".".into() };
        let start = text.known_prefix();
        let is_path =
            start.starts_with(['.', '/']) || start.starts_with("file:") || self.absolute_path().join(start).exists();
        if !is_path {
            return ModuleSource::Remote;
        }

        let path = match start.split_once('?') {
            Some((before_query, _)) => before_query,
            None if text.as_exact().is_some() => start,
            None => return ModuleSource::Unknown,
        };
        let path = path.trim_start_matches("file::").trim_start_matches("file://");

        let (copied, module) = path.split_once("//").unwrap_or((path, ""));
        let copied = normalize_path(&self.absolute_path().join(copied));
        ModuleSource::Local(copied.clone(), normalize_path(&copied.join(module.trim_start_matches('/'))))
    }
}

impl DependencyBlock {
    pub(crate) fn is_enabled(&self) -> bool {
        self.arguments.get("enabled").to_bool() != Some(false)
    }

    /// Whether Terragrunt reads the dependency's outputs, instead of using only mocks.
    pub(crate) fn has_outputs(&self) -> bool {
        self.is_enabled() && self.arguments.get("skip_outputs").to_bool() != Some(true)
    }

    /// Whether rendering needs the dependency's outputs.
    pub(crate) fn is_computed(&self) -> bool {
        self.computes_all || !self.computed.is_empty()
    }
}
