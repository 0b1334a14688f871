//! The values that Terragrunt gives to the engine, in the engine's order: the environment, the module's own variable files, then
//! the arguments. What can be a secret is left out.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;

use plangate_hcl::eval::{AbstractValue, OriginSet, ValueOrigin};
use serde_json::Value as Json;

use super::mirror::placeholder;
use super::origin::doubt;
use super::staging::Staging;
use super::stand_in::{Call, NULLS_FILE};
use super::unit::Unit;
use crate::analysis::definitions::file_names;
use crate::building::environment::EnvValue;
use crate::building::environment_values::declared_variables;
use crate::building::plan_options::{is_harmless, shown};
use crate::configuration::config::Variable;
use crate::configuration::unit::{INPUTS_FILE, Piece, UnitNotes, input_value};
use crate::configuration::values::{constants_in_file, is_found, names_in_file};
use crate::content::tree::{Layout, Tree};
use crate::{BundleError, Dialect, Limits};

/// A value, as the engine gets it.
enum Given {
    Text(String),
    /// Of a variable file.
    Constant(Json),
}

pub(super) struct Inputs<'u> {
    unit: &'u Unit,
    variables: BTreeMap<String, Variable>,
    /// The value that wins for each variable, unless that is in a file which the engine finds by itself.
    given: BTreeMap<String, (Given, OriginSet)>,
    /// The variable files in the checkout that the arguments name.
    pub(super) files: BTreeSet<PathBuf>,
}

impl<'u> Inputs<'u> {
    pub(super) fn of(
        unit: &'u Unit,
        call: Call,
        staging: &Staging<'_>,
        engine: Option<Dialect>,
        limits: &Limits,
    ) -> Result<Self, BundleError> {
        let mut tree = Tree::new(Layout::default(), staging.top.clone());
        tree.planned.clone_from(&staging.folder);
        let variables = declared_variables(tree, engine, limits)?;
        let mut inputs = Self { unit, variables, given: BTreeMap::new(), files: BTreeSet::new() };
        let written = unit.configuration.get("inputs");
        for (name, text) in call.variables {
            let variable = format!("TF_VAR_{name}");
            let mut all = Vec::from_iter(unit.extra_arguments().map(|block| block.get("env_vars").get(&variable)));
            all.push(written.get(&name));
            // It wins over the input.
            match unit.source.environment().get(&variable) {
                EnvValue::Unset | EnvValue::Withheld => {}
                EnvValue::Assigned(text) => all.push(AbstractValue::from_string(text)),
                EnvValue::Inherited(_) | EnvValue::NotUnicode => {
                    all.push(AbstractValue::unknown().with_origins([ValueOrigin::Environment(variable)]))
                }
            }
            let mut origins: OriginSet = all.iter().flat_map(AbstractValue::all_origins).collect();
            if !all.iter().any(AbstractValue::can_be_present) {
                origins.insert(ValueOrigin::Unclear("something that the unit's files do not show".to_owned()));
            }
            inputs.given.insert(name, (Given::Text(text), origins));
        }
        for name in inputs.variables.keys() {
            let variable = format!("TF_VAR_{name}");
            if unit.source.environment().get(&variable) == EnvValue::Withheld {
                inputs
                    .given
                    .insert(name.clone(), (Given::Text(String::new()), [ValueOrigin::Withheld(variable)].into()));
            }
        }
        let mut nulls: BTreeMap<String, Json> =
            serde_json::from_str(&call.nulls.unwrap_or_default()).unwrap_or_default();
        nulls.retain(|name, value| value.is_null() && inputs.variables.contains_key(name));
        write(staging, NULLS_FILE, &nulls)?;
        for name in file_names(&staging.planned()).into_iter().filter(|name| is_found(name)) {
            let content = fs::read(staging.planned().join(&name)).map_err(BundleError::io("read", &name))?;
            let set = names_in_file(&name, &content, limits)?;
            inputs.given.retain(|name, _| !set.contains(name));
        }
        inputs.take_arguments(&call.arguments, staging, limits)?;
        inputs.given.retain(|name, _| inputs.variables.contains_key(name));
        Ok(inputs)
    }

    fn take_arguments(
        &mut self,
        arguments: &[String],
        staging: &Staging<'_>,
        limits: &Limits,
    ) -> Result<(), BundleError> {
        let mut origins = OriginSet::new();
        for block in self.unit.extra_arguments() {
            let written = block.get("arguments").items().unwrap_or_else(|| vec![block.get("arguments")]);
            origins.extend(
                written
                    .iter()
                    .filter(|one| !is_harmless(&one.to_partial_string().fill_gaps("?")))
                    .flat_map(AbstractValue::all_origins),
            );
            origins.extend(
                ["required_var_files", "optional_var_files"].iter().flat_map(|name| block.get(name).all_origins()),
            );
        }
        let mut arguments = arguments.iter();
        while let Some(argument) = arguments.next() {
            let (option, value) =
                argument.split_once('=').map_or((argument.as_str(), None), |(option, value)| (option, Some(value)));
            let mut value = || value.or_else(|| arguments.next().map(String::as_str)).unwrap_or_default();
            match option.trim_start_matches('-') {
                "var" => {
                    let (name, text) = value().split_once('=').unwrap_or_default();
                    self.given.insert(name.to_owned(), (Given::Text(text.to_owned()), origins.clone()));
                }
                "var-file" => self.take_file(value(), origins.clone(), staging, limits)?,
                "out" | "parallelism" | "lock-timeout" => drop(value()),
                _ if is_harmless(argument) => {}
                name => {
                    let shown = shown(name);
                    return Err(BundleError::unit(format!(
                        "`extra_arguments` gives {shown} to `plan`, which the runner would not: remove it (docs/guides/repositories.md#plan-options)"
                    )));
                }
            }
        }
        Ok(())
    }

    fn take_file(
        &mut self,
        path: &str,
        mut origins: OriginSet,
        staging: &Staging<'_>,
        limits: &Limits,
    ) -> Result<(), BundleError> {
        let (file, original) = staging.find(path);
        let missing = |_| BundleError::unit("a variable file of `extra_arguments` cannot be read: check its path");
        let content = fs::read(&file).map_err(missing)?;
        let mut shown = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if let Some(original) = original {
            shown = self.unit.in_repository(&original).unwrap_or_else(|| original.to_string_lossy().into_owned());
            // A hook can have written it where the checkout has none.
            if fs::canonicalize(&original).map_or(true, |real| self.unit.source.is_private(&real)) {
                origins.insert(ValueOrigin::File(shown.clone()));
            }
            self.files.insert(original);
        }
        for (name, value) in constants_in_file(&shown, &content, limits)? {
            self.given.insert(name, (Given::Constant(value), origins.clone()));
        }
        Ok(())
    }

    /// Whether a value can be that of any file.
    pub(super) fn has_unclear_value(&self) -> bool {
        self.given.values().flat_map(|(_, origins)| origins).any(|origin| matches!(origin, ValueOrigin::Unclear(_)))
    }

    /// Writes the values into a variable file, and tells the runner of the others.
    pub(super) fn write(self, staging: &mut Staging<'_>, notes: &mut UnitNotes) -> Result<(), BundleError> {
        let (unit, mut values) = (self.unit, BTreeMap::new());
        for (name, (given, origins)) in self.given {
            let Some(variable) = self.variables.get(&name) else { continue };
            let pieces = if let Given::Text(text) = &given { pieces(unit, text) } else { Vec::new() };
            // The bundle has only the name of an output.
            let is_output = matches!(pieces.as_slice(), [Piece::Output { .. }]) && variable.ephemeral != Some(true);
            let cause = (variable.is_secret() && !is_output).then(|| "is for a sensitive variable".to_owned());
            if let Some(cause) = cause.or_else(|| doubt(&origins, Some(&name), unit.source.settings())) {
                let next =
                    format!("the workspace needs a secret for `{name}` under `secrets`, because the input {cause}");
                notes.secrets.insert(name, next);
                continue;
            }
            let what = format!("the input `{name}`");
            match given {
                Given::Constant(value) => drop(values.insert(name, value)),
                Given::Text(text) if pieces.iter().all(|piece| matches!(piece, Piece::Text(_))) => {
                    values.insert(name.clone(), input_value(&name, &staging.relocated(&text, &what)?, variable)?);
                }
                Given::Text(text) => {
                    drop(notes.inputs.insert(name, self::pieces(unit, &staging.relocated(&text, &what)?)))
                }
            }
        }
        write(staging, INPUTS_FILE, &values)?;
        note_dependencies(unit, notes)
    }
}

fn write(staging: &Staging<'_>, name: &str, values: &BTreeMap<String, Json>) -> Result<(), BundleError> {
    if values.is_empty() {
        return Ok(());
    }
    let content = serde_json::to_vec(values).map_err(BundleError::damaged)?;
    fs::write(staging.planned().join(name), content).map_err(BundleError::io("write", name))
}

/// Splits the text of an input at the placeholders.
fn pieces(unit: &Unit, text: &str) -> Vec<Piece> {
    let mut pieces = vec![Piece::Text(text.to_owned())];
    for (number, (_, reference, _)) in unit.found.bound_by_runner.iter().enumerate() {
        let (is_nested, is_in_template) = (reference.is_nested, reference.is_in_template);
        let mark =
            if is_nested && !is_in_template { format!("\"{}\"", placeholder(number)) } else { placeholder(number) };
        let output = Piece::Output {
            dependency: reference.dependency.clone(),
            path: reference.path.clone(),
            is_nested,
            is_in_template,
        };
        let split = |piece| match &piece {
            Piece::Text(text) => {
                text.split(&mark).flat_map(|part| [output.clone(), Piece::Text(part.to_owned())]).skip(1).collect()
            }
            Piece::Output { .. } => vec![piece],
        };
        pieces = pieces.into_iter().flat_map(split).collect();
    }
    pieces.retain(|piece| *piece != Piece::Text(String::new()));
    pieces
}

/// Adds the dependencies whose outputs the runner binds.
fn note_dependencies(unit: &Unit, notes: &mut UnitNotes) -> Result<(), BundleError> {
    let mut needed: BTreeMap<&String, BTreeSet<String>> = BTreeMap::new();
    for piece in notes.inputs.values().flatten() {
        if let Piece::Output { dependency, path, .. } = piece {
            needed.entry(dependency).or_default().extend(path.first().cloned());
        }
    }
    for dependency in unit.found.bound_by_runner.iter().filter_map(|(.., number)| unit.found.dependencies.get(*number))
    {
        if let Some(names) = needed.remove(&dependency.name) {
            notes.dependencies.insert(dependency.name.clone(), unit.noted(dependency, Some(&names))?);
        }
    }
    Ok(())
}
