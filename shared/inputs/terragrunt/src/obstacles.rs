//! Diagnostics for units that would not run in plangate as they do with Terragrunt.

use std::collections::BTreeMap;
use std::path::{Component, Path};

use plangate_bundle::Obstacle;
use plangate_bundle::unit_support::{Remedy, UNIT_FILE, is_configuration_file, is_harmless};
use plangate_hcl::eval::{AbstractValue, ValueOrigin, ValueShape};
use plangate_hcl::{Body, parse};

use crate::evaluation::DependencyBlock;
use crate::hooks::applies_to;
use crate::origin::secret_reason;
use crate::unit::{ModuleSource, TerragruntUnit};

/// The diagnostic code of all Terragrunt-specific obstacles.
const DIAGNOSTIC_CODE: &str = "terragrunt";

/// A file that Terragrunt generates.
pub(crate) struct GeneratedFile {
    /// The name of its block.
    pub(crate) name: String,
    /// `None` if it is unknown, or outside the module's directory.
    pub(crate) path: Option<String>,
    pub(crate) contents: AbstractValue,
}

/// Whether a generated file only configures the backend, which the workspace overrides.
pub(crate) fn is_backend(name: &str, content: &[u8]) -> bool {
    fn has_only(body: &Body, kind: &str) -> bool {
        body.attributes.is_empty() && !body.blocks.is_empty() && body.blocks.iter().all(|block| block.kind == kind)
    }

    let has_only_backend =
        |body: Body| has_only(&body, "terraform") && body.blocks.iter().all(|block| has_only(&block.body, "backend"));
    is_configuration_file(name) && parse(content).is_ok_and(has_only_backend)
}

impl TerragruntUnit {
    /// Returns the unit's errors, and notes on differences from Terragrunt. Inputs are checked separately, against the
    /// module's variables.
    pub(crate) fn obstacles(&self) -> Vec<Obstacle> {
        let file = self.source.in_folder(UNIT_FILE);
        let mut all = Vec::new();
        // With the variable unknown, the other obstacles could be wrong.
        if let Some(message) = self.withheld_env_error() {
            return vec![Obstacle::refusal(DIAGNOSTIC_CODE, Remedy::Setting, &file, message)];
        }

        for (location, message) in &self.trace.errors {
            all.push(Obstacle::refusal(DIAGNOSTIC_CODE, Remedy::Edit, location, message));
        }

        let mut errors = [self.hook_errors(), self.generate_errors()].concat();
        errors.extend(self.argument_errors().into_iter().map(|message| (Remedy::Edit, message)));
        errors.extend(
            self.trace
                .dependencies
                .iter()
                .enumerate()
                .filter_map(|(index, dependency)| self.dependency_error(index, dependency)),
        );
        errors.extend(self.setting_errors().into_iter().map(|message| (Remedy::Edit, message)));
        errors.extend(self.source_error().map(|message| (Remedy::Edit, message)));

        all.extend(
            errors.into_iter().map(|(remedy, message)| Obstacle::refusal(DIAGNOSTIC_CODE, remedy, &file, message)),
        );
        all.extend(self.notes().into_iter().map(|message| Obstacle::note(DIAGNOSTIC_CODE, &file, message)));
        all
    }

    fn notes(&self) -> Vec<String> {
        let mut notes = Vec::from_iter(self.unset_env_note());
        notes.extend(self.account_note());
        notes.extend(self.skipped_hook_notes());
        if self.configuration.get("iam_role").can_be_present() {
            notes.push(
                "the providers use the workspace's role, not Terragrunt's `iam_role` (docs/operate/accounts.md)"
                    .to_owned(),
            );
        }

        let names = self.extra_env_vars().into_keys().filter(|name| !name.starts_with("TF_VAR_"));
        notes.extend(names.map(|name| format!("the runner does not get `{name}` from Terragrunt's `env_vars`")));
        notes.extend(self.trace.dependencies.iter().filter(|dependency| dependency.is_computed() && dependency.has_outputs()).map(|dependency| {
            format!(
                "the Terragrunt unit uses outputs of `{}` in an expression, so it can only be proposed once they exist, \
                 and must be proposed again when they change. To avoid that, pass the outputs unchanged to inputs",
                dependency.name
            )
        }));

        notes
    }

    /// Describes the environment variables that the unit requires and that are not set.
    pub(crate) fn unset_env_note(&self) -> Option<String> {
        let names = Vec::from_iter(self.trace.unset.iter().map(String::as_str)).join("`, `");
        (!names.is_empty())
            .then(|| format!("the Terragrunt unit reads the environment variable `{names}`, which is not set"))
    }

    fn setting_errors(&self) -> Vec<String> {
        let mut errors = Vec::new();
        let unknown_error = |subject: &str| {
            format!(
                "plangate cannot determine {subject} of the Terragrunt unit: build the value only from string literals, \
                 locals, files and `get_env`"
            )
        };
        match self.module_source() {
            ModuleSource::Unknown => errors.push(unknown_error("the `source`")),
            ModuleSource::Local(copied, _) if self.to_repository_path(&copied).is_none() => {
                errors.push("the Terragrunt unit's `source` points outside the repository, and files outside the repository are not uploaded: move the module into the repository, or use a remote source".to_owned());
            }
            ModuleSource::Local(..) | ModuleSource::Remote => {}
        }

        errors.extend(self.dependency_paths().is_none().then(|| unknown_error("the `paths` of `dependencies`")));
        errors.extend(self.prevents_destroy().is_none().then(|| unknown_error("`prevent_destroy`")));

        let exclude = self.configuration.get("exclude");
        let can_be = |name| exclude.get(name).can_be_present() && exclude.get(name).to_bool() != Some(false);
        let is_meant = |action: &String| ["plan", "apply", "all", "all_except_output"].contains(&action.as_str());
        if can_be("if")
            && can_be("no_run")
            && exclude.get("actions").to_exact_strings().is_none_or(|all| all.iter().any(is_meant))
        {
            errors.push("`exclude` with `no_run` keeps the Terragrunt unit from running: do not assign a workspace to its directory".to_owned());
        }

        errors
    }

    pub(crate) fn prevents_destroy(&self) -> Option<bool> {
        let setting = self.configuration.get("prevent_destroy");
        if setting.can_be_present() { setting.to_bool() } else { Some(false) }
    }

    pub(crate) fn generated_files(&self) -> Vec<GeneratedFile> {
        let mut blocks = self.configuration.get("generate").fields();
        blocks.retain(|_, block| block.get("disable").to_bool() != Some(true));

        let state = self.configuration.get("remote_state");
        if state.get("generate").can_be_present() {
            let text =
                if state.get("encryption").can_be_present() { "" } else { "terraform {\n  backend \"any\" {}\n}\n" };
            let contents = AbstractValue::from_string(text).with_origins(state.all_origins());
            let fields = [("path", state.get("generate").get("path")), ("contents", contents)];
            blocks.insert(
                "remote_state".to_owned(),
                AbstractValue::object(fields.map(|(name, field)| (name.to_owned(), field))),
            );
        }

        let is_inside = |path: &String| {
            Path::new(path).components().all(|part| matches!(part, Component::Normal(_) | Component::CurDir))
        };
        let file = |(name, block): (String, AbstractValue)| {
            let origins = ["path", "comment_prefix"].into_iter().flat_map(|name| block.get(name).all_origins());
            let path = block.get("path").to_exact_string().filter(is_inside);
            GeneratedFile { name, path, contents: block.get("contents").with_origins(origins) }
        };
        blocks.into_iter().map(file).collect()
    }

    /// Explains why a generated file, other than a backend, must not be bundled.
    pub(crate) fn generated_file_error(&self, name: &str, contents: &AbstractValue) -> Option<String> {
        let reason = secret_reason(&contents.all_origins(), None, self.source.settings())?;
        Some(format!(
            "the file that `{name}` generates {reason}. To pass a secret, declare a variable and set it under the workspace's `secrets`"
        ))
    }

    fn generate_errors(&self) -> Vec<(Remedy, String)> {
        let check = |GeneratedFile { name, path, contents }| match path {
            None => Some((
                Remedy::Edit,
                format!(
                    "the `generate` block `{name}` needs a `path` that plangate can determine and that is inside the module's directory"
                ),
            )),
            // Staging leaves it out, or rejects it.
            Some(path)
                if is_backend(
                    path.trim_start_matches("./"),
                    contents.to_partial_string().fill_gaps("gap").as_bytes(),
                ) =>
            {
                None
            }
            Some(_) => {
                let can_be_declared = contents.all_origins().iter().all(can_be_declared_public);
                let remedy = if can_be_declared { Remedy::Setting } else { Remedy::Edit };
                Some((remedy, self.generated_file_error(&name, &contents)?))
            }
        };

        let mut errors = Vec::from_iter(self.generated_files().into_iter().filter_map(check));
        if self.configuration.get("generate").has_unknown_fields() {
            errors.push((
                Remedy::Edit,
                "plangate cannot determine which files Terragrunt's `generate` attribute writes: write it as `generate` blocks".to_owned(),
            ));
        }
        errors
    }

    /// Returns the `extra_arguments` blocks that can apply to `plan`.
    pub(crate) fn extra_arguments(&self) -> impl Iterator<Item = AbstractValue> {
        let blocks = self.configuration.get("terraform").get("extra_arguments").fields();
        blocks.into_values().filter(|block| applies_to(block, "plan"))
    }

    /// Returns the known `env_vars` of the `extra_arguments` for `plan`.
    pub(crate) fn extra_env_vars(&self) -> BTreeMap<String, AbstractValue> {
        self.extra_arguments().flat_map(|block| block.get("env_vars").fields()).collect()
    }

    fn argument_errors(&self) -> Vec<String> {
        let affects_engine =
            |name: &String| name.starts_with("AWS_") || name.starts_with("TF_CLI_ARGS") || name == "TF_WORKSPACE";
        let steering = self.extra_env_vars().into_keys().filter(affects_engine);
        let mut errors = Vec::from_iter(steering.map(|name| {
            format!("the runner does not get `{name}` from Terragrunt's `env_vars`, so the plan would differ: configure this \
                in the provider block or in the workspace")
        }));

        for (name, block) in self.configuration.get("terraform").get("extra_arguments").fields() {
            let arguments = block.get("arguments");
            let lists = arguments.shapes().iter().filter(|shape| matches!(shape, ValueShape::Tuple(_)));
            let mut options =
                lists.flat_map(ValueShape::entries).map(|(_, argument)| argument.to_partial_string().fill_gaps("?"));
            let has_effect = options.any(|option| !is_harmless(&option) && option != "-auto-approve")
                || ["required_var_files", "optional_var_files", "env_vars"]
                    .iter()
                    .any(|name| block.get(name).can_be_present());
            if has_effect && applies_to(&block, "apply") && !applies_to(&block, "plan") {
                errors.push(format!("the `extra_arguments` block `{name}` is only for `apply`, but the runner applies a saved plan: add `plan` \
                    to the block's `commands`"));
            }
        }

        errors
    }

    /// Returns the workspace that `plangate.yaml` assigns to a dependency.
    pub(crate) fn find_workspace(&self, dependency: &DependencyBlock) -> Option<String> {
        let directory = self.to_repository_path(dependency.directory.as_ref()?)?;
        match self.source.settings().rule(&directory).ok()??.assignments.as_slice() {
            [only] => Some(only.workspace.clone()),
            _ => None,
        }
    }

    fn dependency_error(&self, index: usize, dependency: &DependencyBlock) -> Option<(Remedy, String)> {
        let name = &dependency.name;
        let is_bound = self.trace.bound_by_runner.iter().any(|bound| bound.dependency == index);
        let is_unclear = |name: &&str| {
            dependency.arguments.get(name).can_be_present() && dependency.arguments.get(name).to_bool().is_none()
        };
        let unclear = ["enabled", "skip_outputs"].into_iter().find(is_unclear);
        if let Some(argument) =
            unclear.or((dependency.is_enabled() && dependency.directory.is_none()).then_some("config_path"))
        {
            let message = format!(
                "plangate cannot determine `{argument}` of the dependency `{name}`: build the value only from string \
                 literals, locals, files and `get_env`"
            );
            return Some((Remedy::Edit, message));
        }

        let is_read = dependency.has_outputs() && (is_bound || dependency.is_computed());
        // Before there is a `plangate.yaml`, no directory has a workspace.
        let is_assigned = self.source.settings().folders.is_empty() || self.find_workspace(dependency).is_some();
        if is_read && !is_assigned { Some((Remedy::Setting, missing_workspace_message(name))) } else { None }
    }
}

/// Whether `plangate.yaml` can declare an origin public.
fn can_be_declared_public(origin: &ValueOrigin) -> bool {
    match origin {
        ValueOrigin::Unclear(_) | ValueOrigin::Identity(_) => false,
        ValueOrigin::Command(words) => !words.is_empty(),
        _ => true,
    }
}

/// Returns the error message for a dependency without a workspace.
pub(crate) fn missing_workspace_message(name: &str) -> String {
    format!(
        "the Terragrunt dependency `{name}` must map to exactly one workspace: specify the workspace for its \
         directory under `folders` in `plangate.yaml`"
    )
}
