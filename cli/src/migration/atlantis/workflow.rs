//! Takes the variable files and the backend of a project from its workflow: <https://www.runatlantis.io/docs/custom-workflows>.

use std::collections::BTreeMap;
use std::path::Path;

use plangate_bundle::{Backend, DEFAULT_WORKSPACE};
use relative_path::RelativePath;
use serde_json::{Value, json};

use super::{Project, items, keys, text_of, texts_of};
use crate::repository::scripts::{commands, engine_calls, option_name};

/// Options that can take the next argument as their value.
const WITH_VALUE: [&str; 3] = ["-backend-config", "-var", "-var-file"];

/// Completes `project` by the workflow with this name. Without one, it has the default workflow.
pub(super) fn apply(top: &Path, project: &mut Project, name: Option<&str>, workflows: &Value) {
    let workflow = name.and_then(|name| workflows.get(name)).unwrap_or(&Value::Null);
    if let Some(name) = name.filter(|name| *name != "default" && workflows.get(name).is_none()) {
        project.unused.insert(format!(
            "the workflow `{name}` with its files and options, because it is defined only on the Atlantis server"
        ));
    }
    let variables = BTreeMap::from([
        ("DIR".to_owned(), ".".to_owned()),
        ("PROJECT_NAME".to_owned(), project.name.clone().unwrap_or_default()),
        ("REPO_REL_DIR".to_owned(), if project.folder.is_empty() { ".".to_owned() } else { project.folder.clone() }),
        ("WORKSPACE".to_owned(), project.engine_workspace.clone()),
    ]);
    let is_unit = top.join(&project.folder).join("terragrunt.hcl").is_file();
    let mut reader = Reader { top, project, variables, is_unit, selects_workspace: false };
    let default_steps = json!(["init", "plan"]);
    for step in items(workflow.pointer("/plan/steps").unwrap_or(&default_steps)) {
        reader.plan_step(step);
    }
    if !reader.selects_workspace && project.engine_workspace != DEFAULT_WORKSPACE {
        project.unused.insert("`workspace`, because no workflow step selects that Terraform workspace".to_owned());
        DEFAULT_WORKSPACE.clone_into(&mut project.engine_workspace);
    }
    for stage in keys(workflow).filter(|stage| *stage != "plan") {
        let steps = workflow.get(stage).and_then(|stage| stage.get("steps"));
        if stage != "apply" || steps.is_some_and(|steps| *steps != json!(["apply"])) {
            project.unused.insert(format!("`{stage}` of the workflow"));
        }
    }
}

struct Reader<'a> {
    top: &'a Path,
    project: &'a mut Project,
    /// The environment variables with known values.
    variables: BTreeMap<String, String>,
    is_unit: bool,
    /// Whether the engine gets the project's workspace. For `run`, it is only the name of a clone and of a lock.
    selects_workspace: bool,
}

impl Reader<'_> {
    /// Reads a step such as `init`, `{plan: {extra_args: [...]}}` or `{run: "..."}`.
    fn plan_step(&mut self, step: &Value) {
        let kind = step.as_str().or_else(|| keys(step).next()).unwrap_or_default();
        let settings = step.get(kind).unwrap_or(&Value::Null);
        match kind {
            "init" | "plan" => {
                // Atlantis gives them to a shell.
                self.arguments(commands(&texts_of(settings, "extra_args").join(" ")).concat());
                if kind == "plan" && !self.is_unit {
                    self.selects_workspace = true;
                    self.automatic_var_file();
                }
            }
            "run" => {
                let script = settings.as_str().or_else(|| text_of(settings, "command")).unwrap_or_default();
                self.selects_workspace |= script.contains("TF_WORKSPACE");
                for call in engine_calls(script) {
                    match call.command.as_str() {
                        "init" | "plan" => self.arguments(call.arguments),
                        "workspace" => self.selects_workspace = true,
                        _ => {}
                    }
                }
                self.unused("the commands of `run` steps, apart from variable files and backends".to_owned());
            }
            "env" => self.variable(settings),
            _ => self.unused(format!("the step `{kind}`")),
        }
    }

    fn variable(&mut self, settings: &Value) {
        let name = text_of(settings, "name").unwrap_or_default();
        let value = text_of(settings, "value");
        match value {
            Some(value) => self.variables.insert(name.to_owned(), value.to_owned()),
            None => self.variables.remove(name),
        };
        if name == "TF_WORKSPACE" {
            self.selects_workspace = true;
            if let Some(value) = value.and_then(|value| self.expanded(value)) {
                self.project.engine_workspace = value;
            }
        } else if let ("TF_CLI_ARGS_init" | "TF_CLI_ARGS_plan", Some(value)) = (name, value) {
            self.arguments(commands(value).concat());
        } else {
            self.project.has_unknown_backend |= name == "TF_CLI_ARGS_init";
            self.unused(format!("the environment variable `{name}`"));
        }
    }

    /// Atlantis adds `env/WORKSPACE.tfvars` after all other arguments.
    fn automatic_var_file(&mut self) {
        let file = format!("env/{}.tfvars", self.project.engine_workspace);
        if let Some(file) = self.existing_file(&file) {
            self.add_var_file(file);
        }
    }

    fn add_var_file(&mut self, file: String) {
        self.project.var_files.retain(|known| *known != file);
        self.project.var_files.push(file);
    }

    fn arguments(&mut self, arguments: Vec<String>) {
        let mut arguments = arguments.into_iter();
        while let Some(argument) = arguments.next() {
            let option = option_name(&argument);
            let value = match argument.split_once('=') {
                Some((_, value)) => value.to_owned(),
                None if WITH_VALUE.contains(&option) => arguments.next().unwrap_or_default(),
                None => String::new(),
            };
            match option {
                "-var-file" => match self.existing_file(&value) {
                    Some(file) => self.add_var_file(file),
                    None => self.unused(format!("`-var-file` `{value}`, which is not a file in the repository")),
                },
                "-backend-config" => self.backend_entry(&value),
                "-var" => self.unused(format!("`-var` for `{}`", value.split('=').next().unwrap_or_default())),
                _ if option.starts_with('-') => self.unused(format!("the option `{option}`")),
                _ if option.starts_with('$') && option != "$PLANFILE" => {
                    self.unused(format!("the arguments in `{option}`"))
                }
                // The value of another option.
                _ => {}
            }
        }
    }

    fn backend_entry(&mut self, written: &str) {
        let entry = match written.split_once('=') {
            Some((name, _)) if !Backend::is_public(name) => {
                return self.unused(format!("`-backend-config` for `{name}`, because the value could be a credential"));
            }
            Some(_) => self.expanded(written),
            None => self.existing_file(written),
        };
        match entry {
            Some(entry) => self.project.backend_config.push(entry),
            None => self.project.has_unknown_backend = true,
        }
    }

    /// The path of a file of the repository, relative to the project's folder.
    fn existing_file(&self, written: &str) -> Option<String> {
        let written = self.expanded(written)?;
        let folder = RelativePath::new(&self.project.folder);
        let path = folder.join_normalized(&written);
        let is_inside = !written.starts_with('/') && !path.starts_with("..");
        if is_inside && path.to_path(self.top).is_file() { Some(folder.relative(path).into_string()) } else { None }
    }

    /// A text with the values of `$NAME` and `${NAME}`. `None` if one is unknown, or if it has other syntax of a shell.
    fn expanded(&self, text: &str) -> Option<String> {
        if text.contains('`') {
            return None;
        }
        let mut parts = text.split('$');
        let mut expanded = parts.next()?.to_owned();
        for part in parts {
            let (name, rest) = match part.strip_prefix('{') {
                Some(braced) => braced.split_once('}')?,
                None => part.split_at(
                    part.find(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_').unwrap_or(part.len()),
                ),
            };
            expanded += self.variables.get(name)?;
            expanded += rest;
        }
        Some(expanded)
    }

    fn unused(&mut self, what: String) {
        self.project.unused.insert(what);
    }
}
