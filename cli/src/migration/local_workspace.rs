//! A workspace of the repository, with the state that its folder has outside of plangate.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use plangate_bundle::{DEFAULT_WORKSPACE, Limits, RootModule, Source, Unlocated};
use plangate_plan::provider_target::is_region;
use plangate_records::migration::UNKNOWN_LOCATION;
use plangate_records::settings::backend::KeptBackend;
use plangate_records::settings::repository::Assignment;
use plangate_records::settings::workspace::{StateLocation, WorkspaceSpec};
use plangate_terragrunt::TerragruntUnit;

use super::backend_keys::BackendKeys;
use super::location::location;
use crate::error::CliError;
use crate::repository::assigned_values;
use crate::repository::backend::{ResolvedRoot, resolve};

/// The advice for units that Terragrunt has given the same state.
pub(super) const ONCE_PER_ACCOUNT: &str = "Terragrunt computes that location, probably from your AWS account: run the command once for \
    each account's directory, with the credentials of that account";

/// The fields of a workspace that decide what its configuration evaluates to.
#[derive(Debug, Clone, Default)]
pub(super) struct Setup {
    engine_workspace: Option<String>,
    var_files: Vec<String>,
    variables: BTreeMap<String, serde_json::Value>,
    /// The program that tells the backend of a unit. Without it, only the unit's files are read.
    terragrunt: Option<PathBuf>,
}

impl Setup {
    pub(super) fn of(spec: &WorkspaceSpec, terragrunt: Option<PathBuf>) -> Self {
        let WorkspaceSpec { engine_workspace, var_files, variables, .. } = spec.clone();
        Self { engine_workspace, var_files, variables, terragrunt }
    }

    /// That of a new workspace.
    pub(super) fn of_engine_workspace(name: &str) -> Self {
        let engine_workspace = if name == DEFAULT_WORKSPACE { None } else { Some(name.to_owned()) };
        Self { engine_workspace, ..Self::default() }
    }

    pub(super) fn with_terragrunt(self, program: PathBuf) -> Self {
        Self { terragrunt: Some(program), ..self }
    }
}

/// A folder with one of its workspaces.
#[derive(Debug, Clone)]
pub(super) struct LocalWorkspace {
    /// Relative to the top.
    pub(super) folder: String,
    pub(super) assignment: Assignment,
    pub(super) engine_workspace: Option<String>,
    pub(super) root: RootModule,
    /// If it is a Terragrunt unit, the folders whose outputs it reads.
    pub(super) unit_sources: Option<BTreeSet<String>>,
    /// The outputs that a unit uses by name, each with the folder that has it.
    pub(super) unit_outputs: BTreeSet<(String, String)>,
    /// The AWS account of a unit's `iam_role`.
    pub(super) role_account: Option<String>,
    /// Whether only Terragrunt could tell where its state is.
    pub(super) has_computed_location: bool,
    /// The environment variables whose defaults decide where a unit's state is.
    pub(super) location_defaults: BTreeSet<String>,
    /// The environment variables that a unit needs, and that are not set.
    pub(super) unset_env: BTreeSet<String>,
    /// The setting `backend` that `repo init` gives it.
    pub(super) kept: Option<KeptBackend>,
    /// The keys of `kept`.
    pub(super) keys: BackendKeys,
    /// Whether the old tool can have a backend that the files do not show.
    may_hide_backend: bool,
}

impl LocalWorkspace {
    /// Evaluates the folder for a workspace.
    pub(super) fn read(top: &Path, folder: &str, assignment: Assignment, setup: Setup) -> Result<Self, CliError> {
        let limits = Limits::default();
        let Setup { engine_workspace, var_files, variables, terragrunt } = setup;
        let source = Source::of_repository(top, folder, &limits)?;
        let values = assigned_values(&source, &assignment)?;
        let source = source.with_values(values).with_variable_files(var_files).with_workspace_values(variables);
        let source = source.with_env(assignment.env.clone());
        let workspace = engine_workspace.as_deref().unwrap_or(DEFAULT_WORKSPACE);
        let read = |terragrunt: Option<&Path>| resolve(&source, &assignment, workspace, terragrunt);
        let ResolvedRoot { root, unit, location_defaults } = read(terragrunt.as_deref())?;
        let has_computed_location =
            unit.is_some() && terragrunt.is_some() && read(None)?.root.backend.state(workspace).is_err();
        let has = |path: &str| top.join(folder).join(path).exists();
        let may_hide_backend = unit.as_ref().is_some_and(|unit| unit.may_hide_backend() || has(".terragrunt-cache"))
            || !assignment.backend_config.is_empty()
            || has(".terraform/terraform.tfstate");
        let location_defaults = location_defaults.into_iter().map(|(name, _)| name).collect();
        Ok(Self {
            kept: None,
            keys: BackendKeys::default(),
            location_defaults,
            may_hide_backend,
            folder: folder.to_owned(),
            assignment,
            engine_workspace,
            root,
            has_computed_location,
            unit_outputs: unit.as_ref().map(TerragruntUnit::used_outputs).unwrap_or_default(),
            unset_env: unit.iter().flat_map(TerragruntUnit::unset_env).cloned().collect(),
            role_account: unit.as_ref().and_then(TerragruntUnit::role_account),
            unit_sources: unit.as_ref().map(TerragruntUnit::output_sources),
        })
    }

    /// The workspace, as `plangate.yaml` names it.
    pub(super) fn name(&self) -> &str {
        &self.assignment.workspace
    }

    /// The name of its engine workspace, also of the default one.
    pub(super) fn engine_workspace(&self) -> &str {
        self.engine_workspace.as_deref().unwrap_or(DEFAULT_WORKSPACE)
    }

    pub(super) fn has_s3_backend(&self) -> bool {
        self.root.backend.kind == "s3"
    }

    /// Whether its backend names neither a lock table nor a lock file.
    pub(super) fn lacks_lock(&self) -> bool {
        self.root.backend.text("dynamodb_table").is_none() && !self.root.backend.is_on("use_lockfile")
    }

    /// Returns the bucket and the key of its state, if that is in S3.
    pub(super) fn s3_object(&self) -> Option<(String, String)> {
        if !self.has_s3_backend() {
            return None;
        }
        let location = self.location().ok()?;
        let (bucket, key) = location.strip_prefix("s3://")?.split_once('/')?;
        Some((bucket.to_owned(), key.to_owned()))
    }

    /// Returns its state, as a workspace reads it side by side or in place.
    pub(super) fn beside(&self) -> Result<StateLocation, String> {
        if let (Err(cause), "s3") = (self.location(), self.root.backend.kind.as_str()) {
            return Err(format!("cannot locate the state, because {}", with_remedy(&cause)));
        }
        let (bucket, key) = self
            .s3_object()
            .ok_or("`--beside` needs a state in S3. To try plangate with another backend, use `plangate review`, which reviews a plan that you made locally")?;
        let region = self.root.backend.config.get("region").and_then(serde_json::Value::as_str);
        let region = region.ok_or("the backend does not specify a region: add `--backend-config region=REGION`")?;
        if !is_region(region) {
            return Err(format!(
                "the backend's `region` is `{region}`, which is no AWS region: correct it, or add `--backend-config region=REGION`"
            ));
        }
        Ok(StateLocation { bucket, key, region: region.to_owned() })
    }

    /// Returns the workspace's setting `old_state`. Only a root module with neither a backend nor a state has none.
    pub(super) fn old_state(&self, top: &Path) -> Option<String> {
        let backend = &self.root.backend;
        let Ok(location) = self.location() else { return Some(UNKNOWN_LOCATION.to_owned()) };
        if backend.kind != "local" {
            return Some(location);
        }

        // A file that the configuration names can be on another machine.
        let is_named = ["path", "workspace_dir"].iter().any(|name| backend.config.contains_key(*name));
        if is_named || ["", ".backup"].iter().any(|end| top.join(format!("{location}{end}")).exists()) {
            return Some(format!("local:{location}"));
        }
        self.may_hide_backend.then(|| UNKNOWN_LOCATION.to_owned())
    }

    /// Where its state is.
    pub(super) fn location(&self) -> Result<String, Unlocated> {
        let state = self.root.backend.state(self.engine_workspace())?;
        Ok(location(&state, &self.folder))
    }
}

/// The workspaces by the locations of their states. Several at one location would manage the same resources.
pub(super) fn by_location<'m>(
    workspaces: impl IntoIterator<Item = &'m LocalWorkspace>,
) -> BTreeMap<String, Vec<&'m LocalWorkspace>> {
    let mut found: BTreeMap<String, Vec<&LocalWorkspace>> = BTreeMap::new();
    for workspace in workspaces {
        if let Ok(location) = workspace.location() {
            found.entry(location).or_default().push(workspace);
        }
    }
    found
}

/// The cause with the option of `repo init` that ends it.
pub(super) fn with_remedy(cause: &Unlocated) -> String {
    match cause {
        Unlocated::Setting(name) => format!("{cause}: pass `--backend-config FILE` or `--backend-config {name}=VALUE`"),
        Unlocated::Variable { .. } => format!("{cause}: pass its file with `--var-file FILE`"),
        Unlocated::Kind(_) => cause.to_string(),
    }
}

/// Names in a message.
pub(super) fn listed<'n>(names: impl IntoIterator<Item = &'n str>) -> String {
    format!("`{}`", Vec::from_iter(BTreeSet::from_iter(names)).join("`, `"))
}
