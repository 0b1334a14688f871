//! What keeps a unit from running in plangate as it runs with Terragrunt.

use std::collections::BTreeMap;
use std::path::{Component, Path};

use plangate_hcl::eval::{AbstractValue, ValueOrigin, ValueShape};
use plangate_hcl::{Body, parse};

use super::evaluation::Dependency;
use super::origin::doubt;
use super::unit::{Code, Unit};
use crate::Obstacle;
use crate::building::obstacles::Remedy;
use crate::building::plan_options::is_harmless;
use crate::configuration::config::is_configuration_file;
use crate::content::names::UNIT_FILE;

/// The code of all obstacles that only units have.
const CODE: &str = "terragrunt";

/// The steps that Terragrunt takes on the proposer's machine before it would plan. Rendering runs their hooks.
const RENDERING: [&str; 4] = ["terragrunt-read-config", "init-from-module", "init", "plan"];

/// Whether a generated file only says where the state is, which the workspace decides.
pub(super) fn is_backend(name: &str, content: &[u8]) -> bool {
    fn has_only(body: &Body, kind: &str) -> bool {
        body.attributes.is_empty() && !body.blocks.is_empty() && body.blocks.iter().all(|block| block.kind == kind)
    }
    let is_it =
        |body: Body| has_only(&body, "terraform") && body.blocks.iter().all(|one| has_only(&one.body, "backend"));
    is_configuration_file(name) && parse(content).is_ok_and(is_it)
}

/// Whether a block can be meant for this command.
pub(super) fn is_for(block: &AbstractValue, command: &str) -> bool {
    block.get("commands").to_exact_strings().is_none_or(|commands| commands.iter().any(|one| one == command))
}

impl Unit {
    /// What keeps it from running, and what works otherwise than with Terragrunt. Inputs are judged with the module's variables.
    pub(crate) fn obstacles(&self) -> Vec<Obstacle> {
        let file = self.source.tree().in_planned(UNIT_FILE);
        let mut all = Vec::new();
        // With the variable unknown, the other obstacles could be wrong.
        if let Some(message) = self.refused_job() {
            return vec![Obstacle::refusal(CODE, Remedy::Setting, &file, message)];
        }
        for (place, message) in &self.found.refusals {
            all.push(Obstacle::refusal(CODE, Remedy::Edit, place, message));
        }
        let mut refusals = [self.refused_hooks(), self.refused_files()].concat();
        refusals.extend(self.refused_arguments().into_iter().map(|message| (Remedy::Edit, message)));
        refusals
            .extend(self.found.dependencies.iter().enumerate().filter_map(|(number, one)| self.refused(number, one)));
        refusals.extend(self.refused_settings().into_iter().map(|message| (Remedy::Edit, message)));
        refusals.extend(self.refused_source().map(|message| (Remedy::Edit, message)));
        all.extend(refusals.into_iter().map(|(remedy, message)| Obstacle::refusal(CODE, remedy, &file, message)));
        all.extend(self.notes().into_iter().map(|message| Obstacle::note(CODE, &file, message)));
        all
    }

    fn notes(&self) -> Vec<String> {
        let mut notes = Vec::from_iter(self.unset_variables());
        notes.extend(self.account_note());
        if self.configuration.get("iam_role").can_be_present() {
            notes.push(
                "the providers get the role of the workspace, not `iam_role` (docs/operate/accounts.md)".to_owned(),
            );
        }
        let names = self.environment().into_keys().filter(|name| !name.starts_with("TF_VAR_"));
        notes.extend(names.map(|name| format!("the runner does not get `{name}` of `env_vars`")));
        notes.extend(self.found.dependencies.iter().filter(|one| one.is_computed() && one.has_outputs()).map(|one| {
            format!(
                "the unit computes with outputs of `{}`, so it can only be proposed once they exist, and again when they change. \
                 To avoid that, pass them to inputs as they are",
                one.name
            )
        }));
        notes
    }

    /// Names the environment variables that the unit needs and does not get.
    pub(super) fn unset_variables(&self) -> Option<String> {
        let names = Vec::from_iter(self.found.unset.iter().map(String::as_str)).join("`, `");
        (!names.is_empty()).then(|| format!("the unit reads `{names}` from the environment, where that is not set"))
    }

    fn refused_settings(&self) -> Vec<String> {
        let mut refusals = Vec::new();
        let unclear =
            |what: &str| format!("plangate cannot tell {what}: make it of texts, local values, files and `get_env`");
        match self.code() {
            Code::Unknown => refusals.push(unclear("the `source`")),
            Code::Local(copied, _) if self.in_repository(&copied).is_none() => {
                refusals.push("`source` leads out of the repository, from where nothing gets into a bundle".to_owned());
            }
            Code::Local(..) | Code::Remote => {}
        }
        refusals.extend(self.listed().is_none().then(|| unclear("the `paths` of `dependencies`")));
        refusals.extend(self.prevents_destroy().is_none().then(|| unclear("`prevent_destroy`")));
        let exclude = self.configuration.get("exclude");
        let can_be = |name| exclude.get(name).can_be_present() && exclude.get(name).to_bool() != Some(false);
        let is_meant = |action: &String| ["plan", "apply", "all", "all_except_output"].contains(&action.as_str());
        if can_be("if")
            && can_be("no_run")
            && exclude.get("actions").to_exact_strings().is_none_or(|all| all.iter().any(is_meant))
        {
            refusals
                .push("`exclude` with `no_run` keeps the unit from running: give its folder no workspace".to_owned());
        }
        refusals
    }

    pub(super) fn prevents_destroy(&self) -> Option<bool> {
        let setting = self.configuration.get("prevent_destroy");
        if setting.can_be_present() { setting.to_bool() } else { Some(false) }
    }

    /// The hooks that are not switched off, each with its kind and name.
    fn hooks(&self) -> impl Iterator<Item = (&'static str, String, AbstractValue)> {
        let of_kind = |kind| {
            let hooks = self.configuration.get("terraform").get(kind).fields();
            hooks.into_iter().map(move |(name, hook)| (kind, name, hook))
        };
        let hooks = ["before_hook", "after_hook", "error_hook"].into_iter().flat_map(of_kind);
        hooks.filter(|(.., hook)| hook.get("if").to_bool() != Some(false))
    }

    /// Whether rendering runs a hook.
    pub(super) fn runs_hooks(&self) -> bool {
        self.hooks().any(|(.., hook)| RENDERING.iter().any(|command| is_for(&hook, command)))
    }

    fn refused_hooks(&self) -> Vec<(Remedy, String)> {
        let public = &self.source.settings().terragrunt.public_hooks;
        let refused = |(kind, name, hook): (&str, String, AbstractValue)| {
            let missed =
                ["apply", "destroy", "plan"].into_iter().filter(|command| (kind, *command) != ("before_hook", "plan"));
            if let Some(command) = { missed }.find(|command| is_for(&hook, command)) {
                let message = format!(
                    "the hook `{name}` would not run for `{command}`, because the runner does not start Terragrunt: take `{command}` \
                     out of its `commands`, and do its work in the pipeline"
                );
                return Some((Remedy::Edit, message));
            }
            let runs = kind != "error_hook" && RENDERING.iter().any(|command| is_for(&hook, command));
            if !runs || public.iter().any(|public| public.trim() == name) {
                return None;
            }
            let message = format!(
                "the hook `{name}` runs where the unit is proposed, and what it writes gets into the bundle. If that is no secret, \
                 add `{name}` to `terragrunt.public_hooks` in `plangate.yaml`"
            );
            Some((Remedy::Setting, message))
        };
        self.hooks().filter_map(refused).collect()
    }

    /// The files that Terragrunt generates, by the names of their blocks: each with its path, if that is known, and its content.
    pub(super) fn generated(&self) -> Vec<(String, Option<String>, AbstractValue)> {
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
            (name, block.get("path").to_exact_string().filter(is_inside), block.get("contents").with_origins(origins))
        };
        blocks.into_iter().map(file).collect()
    }

    /// Why a generated file that has more than a backend must not be bundled.
    pub(super) fn refused_file(&self, name: &str, contents: &AbstractValue) -> Option<String> {
        let doubt = doubt(&contents.all_origins(), None, self.source.settings())?;
        Some(format!(
            "the file that `{name}` generates {doubt}. A secret needs a variable, and `secrets` of the workspace"
        ))
    }

    fn refused_files(&self) -> Vec<(Remedy, String)> {
        let refused = |(name, path, contents): (String, Option<String>, AbstractValue)| match path {
            None => Some((
                Remedy::Edit,
                format!("the file that `{name}` generates needs a known `path` below the module's folder"),
            )),
            // Staging leaves it out, or refuses it.
            Some(path)
                if is_backend(
                    path.trim_start_matches("./"),
                    contents.to_partial_string().fill_gaps("gap").as_bytes(),
                ) =>
            {
                None
            }
            Some(_) => {
                let can_be_declared = contents.all_origins().iter().all(has_name);
                let remedy = if can_be_declared { Remedy::Setting } else { Remedy::Edit };
                Some((remedy, self.refused_file(&name, &contents)?))
            }
        };
        let mut refusals = Vec::from_iter(self.generated().into_iter().filter_map(refused));
        if self.configuration.get("generate").has_unknown_fields() {
            refusals.push((
                Remedy::Edit,
                "plangate cannot tell which files `generate` names: write it as blocks".to_owned(),
            ));
        }
        refusals
    }

    /// The `extra_arguments` that can be meant for `plan`.
    pub(super) fn extra_arguments(&self) -> impl Iterator<Item = AbstractValue> {
        let blocks = self.configuration.get("terraform").get("extra_arguments").fields();
        blocks.into_values().filter(|block| is_for(block, "plan"))
    }

    /// Their known `env_vars`.
    pub(super) fn environment(&self) -> BTreeMap<String, AbstractValue> {
        self.extra_arguments().flat_map(|block| block.get("env_vars").fields()).collect()
    }

    fn refused_arguments(&self) -> Vec<String> {
        let steers =
            |name: &String| name.starts_with("AWS_") || name.starts_with("TF_CLI_ARGS") || name == "TF_WORKSPACE";
        let steering = self.environment().into_keys().filter(steers);
        let mut refusals = Vec::from_iter(steering.map(|name| {
            format!("the plan would lack `{name}` of `env_vars`: set this in the provider's block or in the workspace")
        }));
        for (name, block) in self.configuration.get("terraform").get("extra_arguments").fields() {
            let arguments = block.get("arguments");
            let lists = arguments.shapes().iter().filter(|shape| matches!(shape, ValueShape::Tuple(_)));
            let has_effect = lists
                .flat_map(ValueShape::entries)
                .map(|(_, argument)| argument.to_partial_string().fill_gaps("?"))
                .any(|one| !is_harmless(&one) && one != "-auto-approve")
                || ["required_var_files", "optional_var_files", "env_vars"]
                    .iter()
                    .any(|name| block.get(name).can_be_present());
            if has_effect && is_for(&block, "apply") && !is_for(&block, "plan") {
                refusals.push(format!("`extra_arguments` `{name}` is only for `apply`, which gets a saved plan: add `plan` to its `commands`"));
            }
        }
        refusals
    }

    /// The workspace of a dependency, as `plangate.yaml` names it.
    pub(super) fn workspace_of(&self, dependency: &Dependency) -> Option<String> {
        let folder = self.in_repository(dependency.folder.as_ref()?)?;
        match self.source.settings().rule(&folder).ok()??.assignments.as_slice() {
            [only] => Some(only.workspace.clone()),
            _ => None,
        }
    }

    fn refused(&self, number: usize, dependency: &Dependency) -> Option<(Remedy, String)> {
        let (name, is_bound) = (&dependency.name, self.found.bound_by_runner.iter().any(|(.., of)| *of == number));
        let is_unclear = |name: &&str| {
            dependency.arguments.get(name).can_be_present() && dependency.arguments.get(name).to_bool().is_none()
        };
        let unclear = ["enabled", "skip_outputs"].into_iter().find(is_unclear);
        if let Some(argument) =
            unclear.or((dependency.is_enabled() && dependency.folder.is_none()).then_some("config_path"))
        {
            let message = format!(
                "plangate cannot tell `{argument}` of the dependency `{name}`: make it of texts, local values, files and `get_env`"
            );
            return Some((Remedy::Edit, message));
        }
        let is_read = dependency.has_outputs() && (is_bound || dependency.is_computed());
        // Before there is a `plangate.yaml`, no folder has a workspace.
        let is_assigned = self.source.settings().folders.is_empty() || self.workspace_of(dependency).is_some();
        if is_read && !is_assigned { Some((Remedy::Setting, unassigned(name))) } else { None }
    }
}

/// Whether `plangate.yaml` can declare an origin public.
fn has_name(origin: &ValueOrigin) -> bool {
    match origin {
        ValueOrigin::Unclear(_) | ValueOrigin::Identity(_) => false,
        ValueOrigin::Command(words) => !words.is_empty(),
        _ => true,
    }
}

/// The refusal of a dependency without a workspace.
pub(super) fn unassigned(name: &str) -> String {
    format!(
        "the dependency `{name}` needs exactly one workspace: name it for its folder under `folders` in `plangate.yaml`"
    )
}
