//! Selects the plans of a review by its log, and reads what they have to know of each other.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use plangate_files::FileError;
use plangate_secrets::RedactionPolicy;

use crate::arguments::ReviewArguments;
use crate::configuration;
use crate::diagnostics::{self, Diagnostic};
use crate::engine_log::EngineLog;
use crate::inputs::{self, PlanInput};
use crate::plan_json::{PlanJson, directory_of};
use crate::planned_files::FileRules;
use crate::shared_outputs::SharedOutputs;
use crate::units::{Units, unit_of_input};

/// A file with plans.
pub(crate) struct LoadedInput {
    pub(crate) input: PlanInput,
    /// `None` if they are cheap to read again, so that many plans need little more memory than the largest.
    documents: Option<Vec<PlanJson>>,
}

impl LoadedInput {
    pub(crate) fn visit(&self, mut visit: impl FnMut(Result<&PlanJson, FileError>)) {
        let Some(documents) = &self.documents else {
            return self.input.load().into_iter().for_each(|document| match document {
                Ok(json) => visit(Ok(&json)),
                Err(error) => visit(Err(error)),
            });
        };
        documents.iter().map(Ok).for_each(visit);
    }
}

#[derive(Default)]
pub(crate) struct Batch {
    pub(crate) inputs: Vec<LoadedInput>,
    pub(crate) has_several_plans: bool,
    pub(crate) outputs: SharedOutputs,
    pub(crate) diagnostics: Vec<Diagnostic>,
    pub(crate) failed_units: Vec<String>,
    pub(crate) errors: Vec<FileError>,
}

impl Batch {
    pub(crate) fn read(arguments: &ReviewArguments, policy: &RedactionPolicy) -> Result<Self, FileError> {
        let log = arguments.log.as_deref().map(EngineLog::read).transpose()?;
        let paths = if arguments.plans.is_empty() { &vec![PathBuf::from("-")] } else { &arguments.plans };
        let mut batch = Self::default();
        let mut inputs = inputs::collect(paths, arguments.configuration.as_deref(), &mut batch.errors);
        let Some(log) = log else {
            batch.load(inputs, None, policy);
            return Ok(batch);
        };

        // An error of Terragrunt or of `init` is in no log, and only the pipeline knows of it.
        let outcome = std::env::var("PLANGATE_PLAN_OUTCOME").unwrap_or_default();
        let has_failed = log.has_errors() || !matches!(outcome.trim(), "" | "success");
        let mut units =
            log.start.and_then(|start| Units::find(start, paths.iter().chain(&arguments.configuration), &inputs));
        let mut roots = root_modules(arguments, &inputs, &log.path);
        inputs.retain(|input| match &mut units {
            Some(units) if unit_of_input(input).is_some() => units.is_new(input),
            // The file is then incomplete, or left from an earlier run.
            _ => !has_failed,
        });
        batch.load(inputs, units.as_mut(), policy);

        let failed = units.as_ref().map(|units| units.failed(has_failed)).unwrap_or_default();
        if has_failed && failed.is_empty() {
            batch.inputs.clear();
            batch.errors =
                Vec::from_iter((!log.has_errors()).then(|| FileError::invalid(&log.path, "planning failed")));
        } else if let Some(units) = &units {
            roots = units.roots();
        }

        let has_configuration_flag = arguments.configuration.is_some();
        let rules = FileRules { policy, has_configuration_flag, has_sensitive_outputs: batch.outputs.len() > 0 };
        batch.diagnostics = diagnostics::redact(&log, &roots, &rules);
        batch.failed_units = failed.iter().map(|(unit, _)| unit.clone()).collect();
        let unnamed = failed.into_iter().filter(|(unit, _)| !batch.diagnostics.iter().any(|one| one.is_in(unit)));
        let errors =
            diagnostics::to_errors(&log.path, &batch.diagnostics).into_iter().chain(unnamed.map(|(_, error)| error));
        batch.errors.splice(0..0, errors);
        Ok(batch)
    }

    fn load(&mut self, inputs: Vec<PlanInput>, mut units: Option<&mut Units>, policy: &RedactionPolicy) {
        let has_several_files = inputs.len() > 1;
        for input in inputs {
            let loaded = input.load();
            let count = loaded.len();
            self.has_several_plans |= has_several_files || count > 1;
            let mut documents =
                Vec::from_iter(loaded.into_iter().filter_map(|one| one.map_err(|error| self.errors.push(error)).ok()));

            // Before failed units are left out, because their states have secrets too.
            if self.has_several_plans {
                for json in &documents {
                    self.outputs.learn(json, policy);
                }
            }
            if let Some(units) = &mut units
                && unit_of_input(&input).is_some()
            {
                documents.retain(|json| units.is_planned(&input, json));
            }
            let is_read_again =
                has_several_files && !input.is_binary && input.path.is_file() && documents.len() == count;
            self.inputs.push(LoadedInput { documents: (!is_read_again).then_some(documents), input });
        }

        // A unit can compute an output from that of a later one.
        let mut known = 0;
        while known < self.outputs.len() {
            known = self.outputs.len();
            for input in &self.inputs {
                input.visit(|document| document.into_iter().for_each(|json| self.outputs.learn(json, policy)));
            }
        }
    }
}

/// Lists the directories in which the engine may have written the `log`.
fn root_modules(arguments: &ReviewArguments, inputs: &[PlanInput], log: &Path) -> Vec<(PathBuf, bool)> {
    let beside_plans = inputs.iter().filter_map(|input| input.configuration.as_deref().or(directory_of(&input.path)));
    let named = arguments.plans.iter().chain(&arguments.configuration).map(PathBuf::as_path);
    let mut roots = BTreeSet::from_iter(beside_plans.chain(named).filter(|directory| configuration::is_in(directory)));
    if roots.is_empty() {
        roots.extend(directory_of(log).into_iter().chain([Path::new(".")]));
    }
    roots.into_iter().map(|root| (root.to_owned(), true)).collect()
}
