//! The workspaces in `deploy.json`, the settings from which `plangate-install` creates them. Values that are there stay, except a
//! location that is corrected.

use std::collections::BTreeMap;
use std::path::Path;

use plangate_base::arn;
use plangate_base::purpose::RepositoryName;
use plangate_plan::provider_target::partition_of;
use plangate_records::migration::UNKNOWN_LOCATION;
use plangate_records::settings::backend::KeptBackend;
use plangate_records::settings::reads::RemoteState;
use plangate_records::settings::workspace::{Engine, EngineName, NO_REGION, StateLocation};
use serde::Deserialize;
use serde_json::json;

use super::backend_keys::{BackendKey, BackendKeys};
use super::json_file::JsonFile;
use super::local_workspace::LocalWorkspace;
use super::readers::Readers;
use super::selection::Selection;
use crate::args::repo::RepoInit;
use crate::error::CliError;
use crate::files::text_file::{invalid, read_text};

/// The maximum size of the settings, in bytes.
const LIMIT: u64 = 4 * 1024 * 1024;

const DEFAULTS: &str = "workspace_defaults";

/// The settings of a deployment.
#[derive(Debug)]
pub(super) struct Deployment<'p> {
    path: &'p Path,
    text: String,
    known: Known,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Known {
    region: Option<String>,
    image: Image,
    workspace_defaults: KnownWorkspace,
    workspaces: BTreeMap<String, KnownWorkspace>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Image {
    engines: Vec<ImageEngine>,
    tools: Option<bool>,
    base: Option<serde_json::Value>,
}

#[derive(Debug, Deserialize)]
struct ImageEngine {
    name: EngineName,
    version: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct KnownWorkspace {
    engine: Option<Engine>,
    engine_workspace: Option<String>,
    beside: Option<serde_json::Value>,
    backend: Option<KeptBackend>,
    backend_keys: BackendKeys,
    old_state: Option<String>,
    estate: Option<serde_json::Value>,
    var_files: Option<Vec<String>>,
    pull_requests: Option<serde_json::Value>,
    parameters: BTreeMap<String, serde_json::Value>,
    reads: Option<Vec<KnownRead>>,
    plan_reads: Option<Vec<String>>,
}

#[derive(Debug, Deserialize)]
struct KnownRead {
    remote_state: Option<RemoteState>,
}

/// Where the settings have the old state of a workspace.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum RecordedLocation {
    Beside(StateLocation),
    Kept(StateLocation),
    OldState(String),
}

impl RecordedLocation {
    pub(super) fn url(&self) -> String {
        match self {
            Self::Beside(state) | Self::Kept(state) => state.url(),
            Self::OldState(location) => location.clone(),
        }
    }
}

/// What all workspaces of a repository get.
#[derive(Debug)]
pub(super) struct Common<'a> {
    pub(super) top: &'a Path,
    /// What a person has said about the root modules that have neither a backend nor a state.
    pub(super) are_new: Option<bool>,
    /// The corrected locations, by the names of their workspaces.
    pub(super) corrections: &'a BTreeMap<String, RecordedLocation>,
    pub(super) repository: Option<&'a RepositoryName>,
    /// Parameters for the stacks of those in `selection`.
    pub(super) parameters: Vec<(&'static str, String)>,
    pub(super) selection: &'a Selection,
    /// The engines of the workspaces that the settings lack, by their names.
    pub(super) engines: &'a BTreeMap<String, Engine>,
    /// The settings `plan_reads` that change, by the names of their workspaces.
    pub(super) plan_reads: &'a BTreeMap<String, Vec<String>>,
    pub(super) args: &'a RepoInit,
}

impl<'p> Deployment<'p> {
    /// Reads the settings. A file that does not exist has none.
    pub(super) fn read(path: &'p Path) -> Result<Self, CliError> {
        let text = if path.exists() { read_text(path, LIMIT)? } else { b"{}\n".to_vec() };
        let text = String::from_utf8(text).map_err(|_| invalid(path, "the file is not valid UTF-8 text"))?;
        let known = serde_json::from_str(&text)
            .map_err(|error| invalid(path, format!("{error}; see docs/operate/settings.md#settings")))?;
        Ok(Self { path, text, known })
    }

    /// The engine workspace of a workspace. `None` if the settings do not have the workspace.
    pub(super) fn engine_workspace(&self, name: &str) -> Option<&str> {
        let known = self.known.workspaces.get(name)?;
        Some(known.engine_workspace.as_deref().unwrap_or(plangate_bundle::DEFAULT_WORKSPACE))
    }

    /// The engine of a workspace. `None` if the settings do not have the workspace.
    pub(super) fn engine(&self, name: &str) -> Option<&Engine> {
        self.known.workspaces.get(name)?.engine.as_ref().or(self.known.workspace_defaults.engine.as_ref())
    }

    pub(super) fn has_workspaces(&self) -> bool {
        !self.known.workspaces.is_empty()
    }

    /// Whether the settings have the workspace, without `beside`.
    pub(super) fn can_apply(&self, name: &str) -> bool {
        self.known.workspaces.get(name).is_some_and(|workspace| workspace.beside.is_none())
    }

    /// The backend in which a workspace keeps its state.
    pub(super) fn backend(&self, name: &str) -> Option<&KeptBackend> {
        self.known.workspaces.get(name)?.backend.as_ref()
    }

    /// The key of the lock table of a workspace's backend.
    pub(super) fn table_key(&self, name: &str) -> Option<&BackendKey> {
        self.known.workspaces.get(name)?.backend_keys.table.as_ref()
    }

    /// The account of a workspace's `estate`.
    pub(super) fn target_account(&self, name: &str) -> Option<&str> {
        let own = self.known.workspaces.get(name).and_then(|workspace| workspace.estate.as_ref());
        let role = own.or(self.known.workspace_defaults.estate.as_ref())?.get("apply_role")?.as_str()?;
        arn::account(role)
    }

    /// The locations of the old states, by the names of their workspaces.
    pub(super) fn locations(&self) -> BTreeMap<String, RecordedLocation> {
        let recorded = |workspace: &KnownWorkspace| match (&workspace.beside, &workspace.backend) {
            (Some(beside), _) => StateLocation::deserialize(beside).ok().map(RecordedLocation::Beside),
            (None, Some(backend)) => Some(RecordedLocation::Kept(backend.location())),
            (None, None) => workspace.old_state.clone().map(RecordedLocation::OldState),
        };
        self.known.workspaces.iter().filter_map(|(name, known)| Some((name.clone(), recorded(known)?))).collect()
    }

    /// The variable files that the settings give to a workspace.
    pub(super) fn var_files(&self, name: &str) -> &[String] {
        let own = self.known.workspaces.get(name).and_then(|workspace| workspace.var_files.as_deref());
        own.or(self.known.workspace_defaults.var_files.as_deref()).unwrap_or_default()
    }

    /// The setting `plan_reads` of a workspace.
    pub(super) fn plan_reads(&self, name: &str) -> &[String] {
        let own = self.known.workspaces.get(name).and_then(|workspace| workspace.plan_reads.as_deref());
        own.or(self.known.workspace_defaults.plan_reads.as_deref()).unwrap_or_default()
    }

    /// The locations that the `reads` of a workspace map.
    pub(super) fn mapped_states(&self, name: &str) -> Vec<&RemoteState> {
        let reads = self.known.workspaces.get(name).and_then(|workspace| workspace.reads.as_deref());
        reads.unwrap_or_default().iter().filter_map(|read| read.remote_state.as_ref()).collect()
    }

    /// The setting `pull_requests.branch` of a workspace.
    pub(super) fn branch(&self, name: &str) -> Option<&str> {
        self.known.workspaces.get(name)?.pull_requests.as_ref()?.get("branch")?.as_str()
    }

    /// The region of the installation.
    pub(super) fn region(&self) -> Option<&str> {
        self.known.region.as_deref()
    }

    /// Whether a workspace has another value for a parameter, which it keeps.
    pub(super) fn has_other_value(&self, name: &str, parameter: &str, value: &str) -> bool {
        let own = self.known.workspaces.get(name).and_then(|workspace| workspace.parameters.get(parameter));
        own.is_some_and(|own| own != value)
    }

    /// Whether the settings list the engines of the image, and not this one.
    pub(super) fn image_lacks(&self, engine: &Engine) -> bool {
        let listed = &self.known.image.engines;
        !listed.is_empty() && listed.iter().all(|one| one.name != engine.name || one.version != engine.version)
    }

    /// Whether the image has a shell and other programs.
    pub(super) fn image_has_programs(&self) -> bool {
        self.known.image.tools == Some(true) || self.known.image.base.is_some()
    }

    /// Whether `plangate-install` has asked its questions.
    pub(super) const fn is_complete(&self) -> bool {
        self.known.region.is_some()
    }

    /// The text with the settings of `workspaces`. `None` if nothing is missing.
    pub(super) fn with(
        &self,
        workspaces: &[&LocalWorkspace],
        readers: &Readers,
        common: &Common<'_>,
    ) -> Result<Option<String>, CliError> {
        let file = JsonFile::parse(&self.text).map_err(|detail| invalid(self.path, detail))?;
        for workspace in workspaces {
            let name = workspace.name();
            let refused = |detail| invalid(self.path, format!("workspace `{name}`: {detail}"));
            if let Some(engine) = common.engines.get(name) {
                self.add_new(&file, workspace, engine, common).map_err(refused)?;
            }
            add_missing(&file, workspace, readers, common).map_err(refused)?;
        }
        let text = file.text();
        Ok(if text == self.text { None } else { Some(text) })
    }

    /// Writes the first settings of a workspace.
    fn add_new(
        &self,
        file: &JsonFile,
        workspace: &LocalWorkspace,
        engine: &Engine,
        common: &Common<'_>,
    ) -> Result<(), String> {
        let settings = ["workspaces", workspace.name()];
        let defaults = &self.known.workspace_defaults;
        if defaults.engine.as_ref() != Some(engine) {
            file.add(&settings, "engine", json!(engine))?;
        }
        if file.field(&[DEFAULTS], "policy").is_none() {
            file.add(&settings, "policy", json!("default"))?;
        }
        if common.args.beside {
            file.add(&settings, "beside", json!(workspace.beside()?))?;
        } else if let Some(backend) = &workspace.kept {
            file.add(&settings, "backend", json!(backend))?;
        } else if let Some(location) = workspace.old_state(common.top) {
            file.add(&settings, "old_state", json!(location))?;
        } else if common.are_new == Some(true) {
            file.add(&settings, "starts_empty", json!(true))?;
        } else if common.are_new == Some(false) {
            file.add(&settings, "old_state", json!(UNKNOWN_LOCATION))?;
        }
        if let Some(engine_workspace) = &workspace.engine_workspace {
            file.add(&settings, "engine_workspace", json!(engine_workspace))?;
        }
        if let Some(repository) = common.repository {
            file.add(&settings, "pull_requests", json!({ "repository": repository }))?;
            if self.all_decide_in(repository) {
                file.add(&["workspaces", workspace.name(), "pull_requests"], "decide", json!(true))?;
            }
        }
        if let Some(policy) = self.plan_policy()
            && !defaults.parameters.contains_key("PlanPolicyArns")
        {
            file.add(&["workspaces", workspace.name(), "parameters"], "PlanPolicyArns", json!(policy))?;
        }
        Ok(())
    }

    /// Whether the repository has workspaces, and each has `pull_requests.decide`. That is the answer to the installer's question,
    /// which is not asked again for a further directory.
    fn all_decide_in(&self, repository: &RepositoryName) -> bool {
        let is_own = |rules: &&serde_json::Value| {
            let named = rules.get("repository").and_then(|name| RepositoryName::deserialize(name).ok());
            named.is_some_and(|named| named.is_same(repository))
        };
        let all = self.known.workspaces.values().filter_map(|workspace| workspace.pull_requests.as_ref());
        let mut own = all.filter(is_own).peekable();
        own.peek().is_some() && own.all(|rules| rules.get("decide") == Some(&json!(true)))
    }

    /// The policy that `plangate-install` gives to the plans of its first workspace. Without a region, it adds this itself.
    fn plan_policy(&self) -> Option<String> {
        let partition = partition_of(self.region()?);
        Some(format!("arn:{partition}:iam::aws:policy/ReadOnlyAccess"))
    }

    /// The default engine, those of the image, then those of the workspaces.
    pub(super) fn engines(&self) -> Vec<Engine> {
        let image = self.known.image.engines.iter().map(|one| Engine { name: one.name, version: one.version.clone() });
        let own = self.known.workspaces.values().filter_map(|workspace| workspace.engine.clone());
        self.known.workspace_defaults.engine.clone().into_iter().chain(image).chain(own).collect()
    }
}

/// Corrects the location of the state, or changes how the workspace uses it. The installer leaves a field alone that the settings
/// omit, so a field that ends becomes `null`.
fn set_state(file: &JsonFile, workspace: &LocalWorkspace, common: &Common<'_>) -> Result<(), String> {
    let settings = ["workspaces", workspace.name()];
    if let Some(backend) = &workspace.kept {
        // Setting the same value again would lose its layout.
        if file.field(&settings, "backend") != Some(json!(backend)) {
            file.set(&settings, "backend", json!(backend))?;
        }
        if file.field(&settings, "backend_keys").unwrap_or_else(|| json!({})) != json!(workspace.keys) {
            file.set(&settings, "backend_keys", json!(workspace.keys))?;
        }
        file.replace(&settings, "beside", json!(null))?;
        return file.replace(&settings, "old_state", json!(null));
    }

    match common.corrections.get(workspace.name()) {
        Some(RecordedLocation::Beside(state)) => file.set(&settings, "beside", json!(state))?,
        Some(RecordedLocation::OldState(location)) => file.set(&settings, "old_state", json!(location))?,
        Some(RecordedLocation::Kept(_)) | None => {}
    }
    if common.args.end_beside {
        if let Some(beside) = file.field(&settings, "beside").and_then(|state| StateLocation::deserialize(state).ok()) {
            file.set(&settings, "old_state", json!(beside.url()))?;
        }
        file.replace(&settings, "beside", json!(null))?;
    }
    let kept = file.field(&settings, "backend").and_then(|backend| KeptBackend::deserialize(backend).ok());
    if common.args.seal_state
        && let Some(backend) = kept
    {
        file.set(&settings, "old_state", json!(backend.location().url()))?;
        file.replace(&settings, "backend", json!(null))?;
    }
    Ok(())
}

/// Adds the parameters of the command line, and the fields `plan_reads`, `reads` and `output_readers`.
fn add_missing(
    file: &JsonFile,
    workspace: &LocalWorkspace,
    readers: &Readers,
    common: &Common<'_>,
) -> Result<(), String> {
    let name = workspace.name();
    if common.selection.covers(&workspace.folder) {
        let settings = ["workspaces", name];
        set_state(file, workspace, common)?;
        if let Some(region) = &common.args.default_region {
            if file.field(&settings, "default_region").is_some_and(|present| present == NO_REGION) {
                file.replace(&settings, "default_region", json!(region))?;
            }
            file.add(&settings, "default_region", json!(region))?;
        }
        for (parameter, value) in &common.parameters {
            file.add(&["workspaces", name, "parameters"], parameter, json!(value))?;
        }
    }
    match common.plan_reads.get(name) {
        Some(entries) if entries.is_empty() && file.field(&[DEFAULTS], "plan_reads").is_none() => {
            file.remove(&["workspaces", name], "plan_reads")?;
        }
        Some(entries) => file.set(&["workspaces", name], "plan_reads", json!(entries))?,
        None => {}
    }
    let reads = readers.reads.get(name).into_iter().flatten().map(|read| json!(read)).collect();
    // A person can have led a block to another workspace.
    file.extend(&["workspaces", name], "reads", reads, |read| read.get("remote_state").unwrap_or(read))?;
    let own_readers = readers.reads.iter().filter(|(_, reads)| reads.iter().any(|read| read.workspace == name));
    let own_readers = own_readers.map(|(reader, _)| json!(reader)).collect();
    file.extend(&["workspaces", name], "output_readers", own_readers, |reader| reader)
}
