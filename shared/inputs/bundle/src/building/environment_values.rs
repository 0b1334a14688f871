//! What an engine takes from `TF_VAR_NAME` and `TF_CLI_ARGS`. The runner has neither, so each value that would change the plan is
//! either declared public and becomes a value of the proposal, or is refused by name.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use plangate_secrets::find_credentials;

use crate::analysis::definitions::file_names;
use crate::building::environment::EnvValue;
use crate::building::ignore::IgnoreFile;
use crate::building::plan_options::{is_harmless, removal_advice, shown};
use crate::configuration::check::Module;
use crate::configuration::config::{Variable, is_configuration_file};
use crate::configuration::values::{constant_in, expressions, names_in_file};
use crate::content::tree::{Node, Tree};
use crate::{BundleError, Dialect, Limits, Source, Value};

const VARIABLE: &str = "TF_VAR_";
const ARGUMENTS: &str = "TF_CLI_ARGS";
/// The arguments that `plan` gets, the weakest first.
const PLAN_ARGUMENTS: [&str; 2] = ["TF_CLI_ARGS_plan", ARGUMENTS];

/// What the environment means for the plan of a folder. No text here has a value of the environment.
#[derive(Debug, Default)]
pub struct EnvironmentValues {
    /// The public values, the weakest first. All other values of a proposal win over them.
    pub values: Vec<Value>,
    /// What the plan would lack, each with what to do.
    pub refusals: Vec<String>,
    /// The names in `public_env` that the folder could use, and that are not set.
    pub unset: Vec<String>,
    /// Whether the arguments have `-parallelism`, which only a workspace or a unit can give to the runner.
    pub has_parallelism: bool,
}

impl EnvironmentValues {
    /// Reads the environment for the folder of `source`. `secrets` are the variables that the workspace sets as such.
    pub fn of(
        source: &Source,
        secrets: &[String],
        engine: Option<Dialect>,
        limits: &Limits,
    ) -> Result<Self, BundleError> {
        let mut names = source.environment().names();
        names.extend(source.settings().public_env().map(str::to_owned));
        names.retain(|name| name.starts_with(VARIABLE) || name.starts_with(ARGUMENTS));
        if names.is_empty() {
            return Ok(Self::default());
        }
        let declared = declared_variables(source.tree(), engine, limits)?;
        let given = [source.values.clone(), source.workspace_values(limits)].concat();
        let mut reader = Reader {
            source,
            limits,
            declared,
            set: names_of(&given),
            found: Self::default(),
            of_arguments: Vec::new(),
        };
        reader.set.extend(secrets.iter().cloned());

        // Arguments win over the folder's own variable files, and those win over `TF_VAR_NAME`.
        for name in PLAN_ARGUMENTS {
            reader.read_arguments(name);
        }
        reader.set.extend(names_of(&reader.of_arguments));
        for name in names.iter().filter(|name| name.starts_with(ARGUMENTS) && !PLAN_ARGUMENTS.contains(&name.as_str()))
        {
            reader.read_arguments(name);
        }
        let ignore = IgnoreFile::all(source.top(), source.folder(), limits)?;
        let given = source.all_values(&|path| ignore.iter().any(|file| file.ignores(path)), limits);
        reader.set.extend(names_of(&given));
        for name in names.iter().filter_map(|name| name.strip_prefix(VARIABLE)) {
            reader.read_variable(name);
        }
        reader.found.values.append(&mut reader.of_arguments);
        Ok(reader.found)
    }
}

struct Reader<'a> {
    source: &'a Source,
    limits: &'a Limits,
    declared: BTreeMap<String, Variable>,
    /// The variables that a source of higher precedence has set.
    set: BTreeSet<String>,
    found: EnvironmentValues,
    /// The public values of arguments.
    of_arguments: Vec<Value>,
}

impl Reader<'_> {
    fn read_variable(&mut self, variable: &str) {
        let Some(declaration) = self.declared.get(variable) else { return };
        let name = format!("{VARIABLE}{variable}");
        let value = self.source.environment().get(&name);
        // Terragrunt has passed on what it has seen, and the inputs of the unit account for that.
        if self.source.rendered().is_some() {
            if value == EnvValue::Unset && !self.set.contains(variable) {
                self.found.unset.push(name);
            }
            return;
        }
        if self.set.contains(variable) {
            return;
        }
        let text = match value {
            EnvValue::Unset => return self.found.unset.push(name),
            EnvValue::Assigned(text) | EnvValue::Inherited(text) => Some(text),
            EnvValue::Withheld | EnvValue::NotUnicode => None,
        };
        let is_secret = declaration.is_secret() || text.as_deref().is_some_and(has_credential);
        match text {
            Some(text) if self.source.is_public_env(&name) && !is_secret => {
                if declaration.is_text == Some(false) && constant_in(&text).is_none() {
                    self.found.refusals.push(format!("the environment variable `{name}` is not a valid constant for the type of the variable `{variable}`"));
                } else {
                    self.found.values.push(Value::Variable { name: variable.to_owned(), value: text });
                }
            }
            _ => self.refuse(&name, variable, is_secret),
        }
    }

    fn read_arguments(&mut self, name: &str) {
        let is_for_plan = PLAN_ARGUMENTS.contains(&name);
        let words = match self.source.environment().get(name) {
            EnvValue::Unset => {
                if self.source.is_public_env(name) {
                    self.found.unset.push(name.to_owned());
                }
                return;
            }
            EnvValue::Assigned(text) | EnvValue::Inherited(text) => shlex::split(&text),
            EnvValue::Withheld => {
                return self
                    .found
                    .refusals
                    .push(format!("the CI job does not pass on the environment variable `{name}`: unset it"));
            }
            EnvValue::NotUnicode => None,
        };
        let Some(words) = words else {
            return self.found.refusals.push(format!(
                "the environment variable `{name}` cannot be split into arguments: correct its quotes, or unset it"
            ));
        };
        // The arguments of a unit's `extra_arguments` would win, which values of a proposal cannot express.
        let is_taken = is_for_plan && self.source.is_public_env(name) && self.source.rendered().is_none();
        let mut words = words.into_iter();
        while let Some(word) = words.next() {
            let (option, attached) = word.split_once('=').map_or((word.as_str(), None), |(a, b)| (a, Some(b)));
            let mut operand = || attached.map(str::to_owned).or_else(|| words.next()).unwrap_or_default();
            match option.trim_start_matches('-') {
                "var" => self.read_assignment(name, &operand(), is_taken),
                "var-file" => self.read_file(name, &operand(), is_taken),
                "parallelism" => {
                    drop(operand());
                    self.found.has_parallelism = true;
                }
                "out" | "lock-timeout" => drop(operand()),
                "auto-approve" | "json" | "show-sensitive" | "consolidate-warnings" | "consolidate-errors" => {}
                _ if is_harmless(&word) => {}
                // The other commands make no plan.
                _ if !is_for_plan && name != "TF_CLI_ARGS_apply" => {}
                // The file of a saved plan.
                _ if !is_for_plan && !word.starts_with('-') => {}
                option => {
                    let (shown, advice) = (shown(option), removal_advice(option));
                    return self
                        .found
                        .refusals
                        .push(format!("`{name}` passes {shown} to OpenTofu/Terraform, {advice}"));
                }
            }
        }
    }

    /// `-var NAME=VALUE`
    fn read_assignment(&mut self, name: &str, assignment: &str, is_taken: bool) {
        let (variable, text) = assignment.split_once('=').unwrap_or((assignment, ""));
        let Some(declaration) = self.declared.get(variable) else { return };
        if self.set.contains(variable) {
            return;
        }
        let is_secret = declaration.is_secret() || has_credential(text);
        if is_taken && !is_secret {
            self.of_arguments.push(Value::Variable { name: variable.to_owned(), value: text.to_owned() });
        } else {
            self.refuse(name, variable, is_secret);
        }
    }

    /// `-var-file PATH`. The path is a value of the environment too, so no message has it.
    fn read_file(&mut self, name: &str, path: &str, is_taken: bool) {
        let file = fs::canonicalize(self.source.planned().join(path)).ok().filter(|file| {
            fs::metadata(file).is_ok_and(|found| found.is_file() && found.len() <= self.limits.configuration_file_bytes)
        });
        let content = file.as_ref().and_then(|file| fs::read(file).ok());
        let variables = content.as_ref().and_then(|content| names_in_file(path, content, self.limits).ok());
        let (Some(file), Some(content), Some(mut variables)) = (file, content, variables) else {
            return self.found.refusals.push(format!(
                "`{name}` specifies a variable file that cannot be read from the proposed directory: use `--var-file`, or unset `{name}`"
            ));
        };
        variables.retain(|variable| self.declared.contains_key(variable) && !self.set.contains(variable));
        if variables.is_empty() {
            return;
        }
        let secret = variables.iter().find(|variable| self.declared.get(*variable).is_some_and(Variable::is_secret));
        if let Some(variable) = secret {
            return self.refuse(name, variable, true);
        }
        // A public name declares the path public, and not the content of a file that the repository lacks.
        let is_private = self.source.clone().with_real_top().map_or(true, |source| source.is_private(&file));
        if is_taken && !is_private {
            return self.of_arguments.push(Value::File { name: path.to_owned(), content });
        }
        self.found.refusals.push(format!(
            "`{name}` specifies a variable file that sets `{}`, but the runner would not get that file: use \
             `--var-file`, or `var_files` in `plangate.yaml`",
            variables.join("`, `")
        ));
    }

    fn refuse(&mut self, name: &str, variable: &str, is_secret: bool) {
        let next = if is_secret || is_credential_name(variable) {
            format!("list `{variable}` under the workspace's `secrets`")
        } else if name.starts_with(VARIABLE) {
            format!(
                "use `--var {variable}=...`, or add `{name}` to `public_env` in `plangate.yaml`. A secret belongs under \
                 the workspace's `secrets`"
            )
        } else {
            format!("use `--var {variable}=...`. A secret belongs under the workspace's `secrets`")
        };
        self.found
            .refusals
            .push(format!("`{name}` sets the variable `{variable}`, but the runner would not get that value: {next}"));
    }
}

/// Whether a word of the name of a variable is usual for a credential, as in `db_password` or `api_key`.
fn is_credential_name(name: &str) -> bool {
    const ENDINGS: [&str; 9] =
        ["token", "secret", "password", "passwd", "passphrase", "key", "jwt", "credential", "credentials"];
    let name = name.to_ascii_lowercase();
    name.split(['_', '-']).any(|word| word == "pat" || ENDINGS.iter().any(|ending| word.ends_with(ending)))
}

fn has_credential(text: &str) -> bool {
    !find_credentials(text).is_empty()
}

fn names_of(values: &[Value]) -> BTreeSet<String> {
    expressions(values, &BTreeMap::new()).into_keys().collect()
}

/// The variables of the planned folder of an empty `tree`. If the engine is unknown, what one of them keeps secret is secret.
pub(crate) fn declared_variables(
    mut tree: Tree,
    engine: Option<Dialect>,
    limits: &Limits,
) -> Result<BTreeMap<String, Variable>, BundleError> {
    let folder = tree.planned.clone();
    let disk = tree.disk(&folder);
    for name in file_names(&disk).into_iter().filter(|name| is_configuration_file(name) && disk.join(name).is_file()) {
        tree.layout.insert(&tree.in_planned(&name), Node::File { executable: false, bytes: 0 }, limits)?;
    }
    let mut all: BTreeMap<String, Variable> = BTreeMap::new();
    for dialect in engine.map_or(vec![Dialect::Terraform, Dialect::OpenTofu], |engine| vec![engine]) {
        let mut declared = Module::read(&tree, &folder, dialect, limits)?.variables;
        declared.retain(|name, _| !all.get(name).is_some_and(Variable::is_secret));
        all.append(&mut declared);
    }
    Ok(all)
}
