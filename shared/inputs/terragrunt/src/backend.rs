//! Finds the backend in which a unit keeps its state before it is migrated to plangate.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_bundle::unit_support::{EnvValue, detect_engine};
use plangate_bundle::{Backend, BackendInputs, BundleError, Limits, RootModule, Value};
use plangate_hcl::eval::{AbstractValue, ValueOrigin};
use plangate_hcl::{Body, parse};
use serde::Deserialize;
use serde_json::{Value as Json, json};

use crate::binary::{self, build_command};
use crate::mirror::{CheckoutMirror, DependencyStubs};
use crate::unit::TerragruntUnit;

/// Prefixes of the `remote_state` settings that Terragrunt uses to create a bucket or table. The engines reject them.
const BOOTSTRAP_SETTING_PREFIXES: [&str; 14] = [
    "accesslogging_",
    "bucket_sse_",
    "disable_aws_client_checksums",
    "disable_bucket_update",
    "dynamodb_table_tags",
    "enable_bucket_policy_only",
    "enable_lock_table_ssencryption",
    "gcs_bucket_labels",
    "location",
    "lock_table",
    "project",
    "s3_bucket_tags",
    "skip_accesslogging_",
    "skip_bucket_",
];

/// The unit's settings that affect its module's backend.
struct BackendSettings {
    remote_state: Option<Backend>,
    /// The contents of the generated files.
    generated: Vec<String>,
    /// The role that Terragrunt assumes for the engine.
    role: Option<String>,
}

/// The output of `terragrunt render`.
#[derive(Deserialize)]
struct RenderedConfig {
    remote_state: Option<RenderedState>,
    generate: Option<BTreeMap<String, RenderedFile>>,
    iam_role: Option<String>,
}

#[derive(Deserialize)]
struct RenderedState {
    backend: String,
    config: Option<BTreeMap<String, Json>>,
}

#[derive(Deserialize)]
struct RenderedFile {
    contents: String,
    disable: Option<bool>,
}

impl TerragruntUnit {
    /// Returns the directories of the units whose outputs this unit reads, relative to the repository root.
    pub fn output_sources(&self) -> BTreeSet<String> {
        let read = self.trace.dependencies.iter().filter(|dependency| dependency.has_outputs());
        read.filter_map(|dependency| self.to_repository_path(dependency.directory.as_deref()?)).collect()
    }

    /// Returns the outputs that the unit uses by name, each with the directory of its dependency.
    pub fn used_outputs(&self) -> BTreeSet<(String, String)> {
        let dependencies = &self.trace.dependencies;
        let computed =
            dependencies.iter().flat_map(|dependency| dependency.computed.iter().map(move |name| (dependency, name)));
        let passed = self.trace.bound_by_runner.iter();
        let passed = passed.filter_map(|bound| dependencies.get(bound.dependency).zip(bound.reference.path.first()));

        let used = computed.chain(passed);
        used.filter_map(|(dependency, name)| {
            Some((self.to_repository_path(dependency.directory.as_deref()?)?, name.clone()))
        })
        .collect()
    }

    /// Returns each environment variable whose default in `get_env` decides a setting that locates the state, with that setting.
    pub fn location_defaults(&self) -> BTreeSet<(String, &'static str)> {
        let has_backend = |contents: &AbstractValue| contents.to_partial_string().to_template().contains("backend \"");
        let files = self.generated_files().into_iter().filter(|file| file.name != "remote_state");
        let generated = Vec::from_iter(files.map(|file| file.contents).filter(has_backend));
        let config = self.configuration.get("remote_state").get("config");

        let mut found = BTreeSet::new();
        for setting in ["bucket", "key", "region", "workspace_key_prefix", "prefix", "path"] {
            for origin in generated.iter().chain([&config.get(setting)]).flat_map(AbstractValue::all_origins) {
                if let ValueOrigin::Environment(name) = origin
                    && self.source.environment().get(&name) == EnvValue::Unset
                    && !self.trace.unset.contains(&name)
                {
                    found.insert((name, setting));
                }
            }
        }
        found
    }

    /// Whether the unit can have a backend that its files do not show.
    #[must_use]
    pub fn may_hide_backend(&self) -> bool {
        self.configuration.get("remote_state").can_be_present()
            || self.module_directory().is_none()
            || self.generated_files().iter().any(|file| file.contents.to_exact_string().is_none())
    }

    /// Reads the unit's module, if it is in the repository, with the unit's backend. Without the `terragrunt` binary,
    /// values that come from a command or from AWS are unknown. `backend_config` overrides the unit's settings.
    pub fn root_module(
        &self,
        engine_workspace: &str,
        backend_config: &[Value],
        terragrunt: Option<&Path>,
        limits: &Limits,
    ) -> Result<RootModule, BundleError> {
        let BackendSettings { remote_state, generated, role } = terragrunt
            .map_or_else(|| Ok(self.static_backend_settings()), |binary| self.render_backend_settings(binary))?;

        let mut inputs = self.known_inputs();
        inputs.retain(|name, _| self.input_secret_reason(name).is_none());
        let module = self.module_directory().unwrap_or_else(|| self.directory().to_owned());
        let source = self.source.clone().with_folder(module).with_values(vec![Value::of_json(&inputs)]);
        let generated: Vec<Body> = generated.iter().filter_map(|text| parse(text.as_bytes()).ok()).collect();
        let remote_state = remote_state.map(as_passed_to_the_engine);
        let inputs = BackendInputs { generated: &generated, remote_state, backend_config };
        let mut root = RootModule::read(&source, engine_workspace, inputs, limits)?;

        if let Some(role) = role.filter(|role| !role.is_empty() && root.backend.kind == "s3") {
            root.backend.config.entry("assume_role".to_owned()).or_insert_with(|| json!({ "role_arn": role }));
        }

        root.engine = detect_engine(&self.source).or(root.engine);
        root.required_versions.extend(self.configuration.get("terraform_version_constraint").to_exact_string());
        Ok(root)
    }

    /// Derives the backend settings from the unit's files alone.
    fn static_backend_settings(&self) -> BackendSettings {
        let files = self.generated_files().into_iter().filter(|file| file.name != "remote_state");
        BackendSettings {
            remote_state: self.remote_state(),
            generated: files.map(|file| file.contents.to_partial_string().to_template()).collect(),
            role: None,
        }
    }

    /// Gets the backend settings from `terragrunt render`, which starts no engine and reads no dependency.
    fn render_backend_settings(&self, terragrunt: &Path) -> Result<BackendSettings, BundleError> {
        let (_scratch, scratch_path) = self.create_scratch()?;
        let mirror = CheckoutMirror::create(self, &scratch_path, &DependencyStubs::new())?;
        let mut command = build_command(terragrunt, self, &mirror)?;
        command.args(["render", "--json", "--non-interactive", "--no-color", "--tf-path", "false"]);
        let output = binary::run(&mut command)?;
        if !output.status.success() {
            return Err(binary::render_error(self, &output, "render"));
        }

        let copy = mirror.to_mirror_path(&self.root).display().to_string();
        let original = self.root.display().to_string();
        let printed = String::from_utf8_lossy(&output.stdout).replace(&copy, &original);
        // The output of `run_cmd` precedes the JSON line.
        let rendered = printed.lines().last().and_then(|line| serde_json::from_str::<RenderedConfig>(line).ok());
        let Some(RenderedConfig { remote_state, generate, iam_role }) = rendered else {
            return Err(binary::render_error(self, &output, "render"));
        };

        let backend = |state: RenderedState| {
            let mut backend = Backend::new(&state.backend);
            // Terragrunt prints an empty text for what it cannot evaluate.
            let known = state.config.into_iter().flatten().filter(|(_, value)| value != "");
            known.for_each(|(name, value)| backend.set(&name, Some(value)));
            backend
        };
        let files = generate.into_iter().flat_map(BTreeMap::into_values).filter(|file| file.disable != Some(true));
        Ok(BackendSettings {
            remote_state: remote_state.map(backend),
            generated: files.map(|file| file.contents).collect(),
            role: iam_role
                .filter(|role| !role.is_empty())
                .or_else(|| self.configuration.get("iam_role").to_exact_string()),
        })
    }
}

/// Leaves out the settings of a `remote_state` that only Terragrunt reads.
fn as_passed_to_the_engine(mut backend: Backend) -> Backend {
    let is_own = |name: &String| BOOTSTRAP_SETTING_PREFIXES.iter().any(|start| name.starts_with(start));
    // Terragrunt passes this old name on as `dynamodb_table`.
    if backend.unknown.contains("lock_table") || backend.text("lock_table").is_some() {
        backend.set("dynamodb_table", backend.config.get("lock_table").cloned());
    }
    if matches!(backend.kind.as_str(), "s3" | "gcs") {
        backend.config.retain(|name, _| !is_own(name));
        backend.unknown.retain(|name| !is_own(name));
    }
    backend
}
