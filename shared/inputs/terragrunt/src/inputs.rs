//! Collects the variable values that Terragrunt passes to the engine, and omits any that can be secret. Precedence
//! increases from the environment, through the module's variable files, to the arguments.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;

use plangate_bundle::unit_support::{
    EnvValue, INPUTS_FILE, Piece, UnitNotes, Variable, constants_in_file, file_names, input_value, is_found,
    is_harmless, names_in_file, read_variables, removal_advice, shown,
};
use plangate_bundle::{BundleError, Dialect, Limits};
use plangate_hcl::eval::{AbstractValue, OriginSet, ValueOrigin};
use serde_json::Value as Json;

use crate::evaluation::BoundReference;
use crate::fake_engine::{NULLS_FILE, PlanInvocation};
use crate::mirror::placeholder;
use crate::origin::secret_reason;
use crate::staging::StagingArea;
use crate::unit::TerragruntUnit;

/// A variable's value, as the engine receives it.
enum InputValue {
    /// A value from the environment or from `-var`.
    Text(String),
    /// A value from a variable file.
    Constant(Json),
}

pub(crate) struct UnitInputs<'u> {
    unit: &'u TerragruntUnit,
    variables: BTreeMap<String, Variable>,
    /// The effective value of each variable, unless it comes from an auto-loaded file.
    given: BTreeMap<String, (InputValue, OriginSet)>,
    /// The variable files in the checkout that the arguments name.
    pub(crate) files: BTreeSet<PathBuf>,
}

impl<'u> UnitInputs<'u> {
    pub(crate) fn collect(
        unit: &'u TerragruntUnit,
        call: PlanInvocation,
        staging: &StagingArea<'_>,
        engine: Option<Dialect>,
        limits: &Limits,
    ) -> Result<Self, BundleError> {
        let variables = read_variables(&staging.root, &staging.directory, engine, limits)?;
        let mut inputs = Self { unit, variables, given: BTreeMap::new(), files: BTreeSet::new() };

        let declared = unit.configuration.get("inputs");
        for (name, text) in call.variables {
            let variable = format!("TF_VAR_{name}");
            let mut candidates =
                Vec::from_iter(unit.extra_arguments().map(|block| block.get("env_vars").get(&variable)));
            candidates.push(declared.get(&name));
            // An environment variable overrides the input.
            match unit.source.environment().get(&variable) {
                EnvValue::Unset | EnvValue::Withheld => {}
                EnvValue::Assigned(text) => candidates.push(AbstractValue::from_string(text)),
                EnvValue::Inherited(_) | EnvValue::NotUnicode => {
                    candidates.push(AbstractValue::unknown().with_origins([ValueOrigin::Environment(variable)]))
                }
            }

            let mut origins: OriginSet = candidates.iter().flat_map(AbstractValue::all_origins).collect();
            if !candidates.iter().any(AbstractValue::can_be_present) {
                origins.insert(ValueOrigin::Unclear("something that the unit's files do not show".to_owned()));
            }
            inputs.given.insert(name, (InputValue::Text(text), origins));
        }

        for name in inputs.variables.keys() {
            let variable = format!("TF_VAR_{name}");
            if unit.source.environment().get(&variable) == EnvValue::Withheld {
                inputs
                    .given
                    .insert(name.clone(), (InputValue::Text(String::new()), [ValueOrigin::Withheld(variable)].into()));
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

        inputs.apply_arguments(&call.arguments, staging, limits)?;
        inputs.given.retain(|name, _| inputs.variables.contains_key(name));
        Ok(inputs)
    }

    fn apply_arguments(
        &mut self,
        arguments: &[String],
        staging: &StagingArea<'_>,
        limits: &Limits,
    ) -> Result<(), BundleError> {
        let mut origins = OriginSet::new();
        for block in self.unit.extra_arguments() {
            let declared = block.get("arguments").items().unwrap_or_else(|| vec![block.get("arguments")]);
            origins.extend(
                declared
                    .iter()
                    .filter(|argument| !is_harmless(&argument.to_partial_string().fill_gaps("?")))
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
                    self.given.insert(name.to_owned(), (InputValue::Text(text.to_owned()), origins.clone()));
                }
                "var-file" => self.apply_variable_file(value(), origins.clone(), staging, limits)?,
                "out" | "parallelism" | "lock-timeout" => drop(value()),
                _ if is_harmless(argument) => {}
                name => {
                    let (shown, advice) = (shown(name), removal_advice(name));
                    return Err(BundleError::unit(format!("`extra_arguments` passes {shown} to `plan`, {advice}")));
                }
            }
        }
        Ok(())
    }

    fn apply_variable_file(
        &mut self,
        path: &str,
        mut origins: OriginSet,
        staging: &StagingArea<'_>,
        limits: &Limits,
    ) -> Result<(), BundleError> {
        let (file, original) = staging.find(path);
        let missing = |_| BundleError::unit("a variable file in `extra_arguments` cannot be read: check its path");
        let content = fs::read(&file).map_err(missing)?;

        let mut shown = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if let Some(original) = original {
            shown = self.unit.to_repository_path(&original).unwrap_or_else(|| original.to_string_lossy().into_owned());
            // A hook may have created a file that the checkout does not have.
            if fs::canonicalize(&original).map_or(true, |real| self.unit.source.is_private(&real)) {
                origins.insert(ValueOrigin::File(shown.clone()));
            }
            self.files.insert(original);
        }

        for (name, value) in constants_in_file(&shown, &content, limits)? {
            self.given.insert(name, (InputValue::Constant(value), origins.clone()));
        }
        Ok(())
    }

    /// Whether a value has an unknown origin, and so could come from any file.
    pub(crate) fn has_unclear_value(&self) -> bool {
        self.given.values().flat_map(|(_, origins)| origins).any(|origin| matches!(origin, ValueOrigin::Unclear(_)))
    }

    /// Writes the public values to a variable file, and records secrets and output references in `notes`.
    pub(crate) fn write(self, staging: &mut StagingArea<'_>, notes: &mut UnitNotes) -> Result<(), BundleError> {
        let unit = self.unit;
        let mut values = BTreeMap::new();
        for (name, (given, origins)) in self.given {
            let Some(variable) = self.variables.get(&name) else { continue };
            let pieces =
                if let InputValue::Text(text) = &given { split_at_placeholders(unit, text) } else { Vec::new() };

            // The bundle has only the name of an output.
            let is_output = matches!(pieces.as_slice(), [Piece::Output { .. }]) && variable.ephemeral != Some(true);
            let cause = (variable.is_secret() && !is_output).then(|| "is for a sensitive variable".to_owned());
            if let Some(cause) = cause.or_else(|| secret_reason(&origins, Some(&name), unit.source.settings())) {
                let message =
                    format!("the workspace needs a secret for `{name}` under `secrets`, because the input {cause}");
                notes.secrets.insert(name, message);
                continue;
            }

            let subject = format!("the input `{name}`");
            match given {
                InputValue::Constant(value) => {
                    values.insert(name, value);
                }
                InputValue::Text(text) if pieces.iter().all(|piece| matches!(piece, Piece::Text(_))) => {
                    values
                        .insert(name.clone(), input_value(&name, &staging.relocate_paths(&text, &subject)?, variable)?);
                }
                InputValue::Text(text) => {
                    notes.inputs.insert(name, split_at_placeholders(unit, &staging.relocate_paths(&text, &subject)?));
                }
            }
        }

        write(staging, INPUTS_FILE, &values)?;
        record_dependencies(unit, notes)
    }
}

fn write(staging: &StagingArea<'_>, name: &str, values: &BTreeMap<String, Json>) -> Result<(), BundleError> {
    if values.is_empty() {
        return Ok(());
    }

    let content = serde_json::to_vec(values).map_err(BundleError::damaged)?;
    fs::write(staging.planned().join(name), content).map_err(BundleError::io("write", name))
}

/// Splits the text of an input at the placeholders.
fn split_at_placeholders(unit: &TerragruntUnit, text: &str) -> Vec<Piece> {
    let mut pieces = vec![Piece::Text(text.to_owned())];
    for (index, BoundReference { reference, .. }) in unit.trace.bound_by_runner.iter().enumerate() {
        let is_nested = reference.is_nested;
        let is_in_template = reference.is_in_template;
        let mark =
            if is_nested && !is_in_template { format!("\"{}\"", placeholder(index)) } else { placeholder(index) };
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
fn record_dependencies(unit: &TerragruntUnit, notes: &mut UnitNotes) -> Result<(), BundleError> {
    let mut needed: BTreeMap<&String, BTreeSet<String>> = BTreeMap::new();
    for piece in notes.inputs.values().flatten() {
        if let Piece::Output { dependency, path, .. } = piece {
            needed.entry(dependency).or_default().extend(path.first().cloned());
        }
    }

    for dependency in
        unit.trace.bound_by_runner.iter().filter_map(|bound| unit.trace.dependencies.get(bound.dependency))
    {
        if let Some(names) = needed.remove(&dependency.name) {
            notes.dependencies.insert(dependency.name.clone(), unit.describe_dependency(dependency, Some(&names))?);
        }
    }
    Ok(())
}
