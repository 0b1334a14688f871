//! Where a unit keeps its state outside of plangate.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_hcl::{Body, parse};
use serde::Deserialize;
use serde_json::{Value as Json, json};

use super::mirror::{Mirror, Replacements};
use super::program::{self, command};
use super::unit::Unit;
use crate::building::root_module;
use crate::{Backend, BundleError, Limits, RootModule, Value};

/// The beginnings of the settings in `remote_state` with which Terragrunt creates a bucket or a table. An engine refuses them.
const OWN_SETTINGS: [&str; 14] = [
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

/// What a unit adds to the backend of its module.
struct Additions {
    remote_state: Option<Backend>,
    /// The contents of its generated files.
    generated: Vec<String>,
    /// The role that Terragrunt assumes for the engine.
    role: Option<String>,
}

/// The output of `terragrunt render`.
#[derive(Deserialize)]
struct Rendered {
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

impl Unit {
    /// The folders of the units whose outputs it reads, relative to the top.
    #[must_use]
    pub fn sources(&self) -> BTreeSet<String> {
        let read = self.found.dependencies.iter().filter(|dependency| dependency.has_outputs());
        read.filter_map(|dependency| self.in_repository(dependency.folder.as_deref()?)).collect()
    }

    /// Its module as far as it is in the repository, with the unit's backend. Without `terragrunt`, the program, what a command or
    /// AWS would tell is unknown.
    ///
    /// # Errors
    /// A file cannot be read, or Terragrunt fails.
    pub fn root_module(
        &self,
        engine_workspace: &str,
        terragrunt: Option<&Path>,
        limits: &Limits,
    ) -> Result<RootModule, BundleError> {
        let Additions { remote_state, generated, role } =
            terragrunt.map_or_else(|| Ok(self.written()), |program| self.rendered(program))?;
        let mut inputs = self.known_inputs();
        inputs.retain(|name, _| self.doubt_about(name).is_none());
        let module = self.module().unwrap_or_else(|| self.folder().to_owned());
        let source = self.source.clone().with_folder(module).with_values(vec![Value::of_json(&inputs)]);
        let generated: Vec<Body> = generated.iter().filter_map(|text| parse(text.as_bytes()).ok()).collect();
        let mut root = RootModule::with_generated(&source, engine_workspace, &[], &generated, limits)?;
        if let Some(mut backend) = remote_state {
            let is_own = |name: &String| OWN_SETTINGS.iter().any(|start| name.starts_with(start));
            if matches!(backend.kind.as_str(), "s3" | "gcs") {
                backend.config.retain(|name, _| !is_own(name));
            }
            root.backend =
                if root.backend.kind == backend.kind { root.backend.overridden_by(backend) } else { backend };
        }
        if let Some(role) = role.filter(|role| !role.is_empty() && root.backend.kind == "s3") {
            root.backend.config.entry("assume_role".to_owned()).or_insert_with(|| json!({ "role_arn": role }));
        }
        root.engine = root_module::engine(&self.source).or(root.engine);
        root.required_versions.extend(self.configuration.get("terraform_version_constraint").to_exact_string());
        Ok(root)
    }

    /// What its files tell.
    fn written(&self) -> Additions {
        let files = self.generated().into_iter().filter(|(name, ..)| name != "remote_state");
        Additions {
            remote_state: self.remote_state(),
            generated: files.map(|(_, _, contents)| contents.to_partial_string().to_template()).collect(),
            role: None,
        }
    }

    /// What Terragrunt tells. It starts no engine, and reads no dependency.
    fn rendered(&self, terragrunt: &Path) -> Result<Additions, BundleError> {
        let (_scratch, at) = self.scratch()?;
        let mirror = Mirror::make(self, &at, &Replacements::new())?;
        let mut command = command(terragrunt, self, &mirror)?;
        command.args(["render", "--json", "--non-interactive", "--no-color", "--tf-path", "false"]);
        let ended = program::output(&mut command)?;
        let [copy, original] = [mirror.path(&self.root), self.root.clone()].map(|path| path.display().to_string());
        let printed = String::from_utf8_lossy(&ended.stdout).replace(&copy, &original);
        // What `run_cmd` prints comes before.
        let rendered = printed.lines().last().and_then(|line| serde_json::from_str::<Rendered>(line).ok());
        let Some(Rendered { remote_state, generate, iam_role }) = rendered.filter(|_| ended.status.success()) else {
            return Err(program::failure(self, &ended, "render"));
        };
        let backend = |state: RenderedState| {
            let mut backend = Backend::new(&state.backend);
            // Terragrunt prints an empty text for what it cannot evaluate.
            let known = state.config.into_iter().flatten().filter(|(_, value)| value != "");
            known.for_each(|(name, value)| backend.set(&name, Some(value)));
            backend
        };
        let files = generate.into_iter().flat_map(BTreeMap::into_values).filter(|file| file.disable != Some(true));
        Ok(Additions {
            remote_state: remote_state.map(backend),
            generated: files.map(|file| file.contents).collect(),
            role: iam_role
                .filter(|role| !role.is_empty())
                .or_else(|| self.configuration.get("iam_role").to_exact_string()),
        })
    }
}
