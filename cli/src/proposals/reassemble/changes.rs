//! Sets the variables of toggles where the repository sets them.

use std::collections::BTreeMap;

use plangate_bundle::{Limits, Source, Value, VariableFile};
use plangate_policy::Toggle;
use plangate_records::settings::repository::Assignment;
use similar::TextDiff;

use crate::api::settings::ProposedWorkspace;
use crate::error::CliError;
use crate::format::inert;
use crate::repository::assigned_values;

/// The file for variables without a value.
const DEFAULT: &str = "terraform.tfvars";

/// A folder with changed variable files.
pub(super) struct ChangedFolder<'a> {
    source: &'a Source,
    assignment: Option<&'a Assignment>,
    workspace: &'a ProposedWorkspace,
    /// The values of the arguments.
    given: Vec<Value>,
    /// The changed files, by their paths in the repository.
    files: BTreeMap<String, Vec<u8>>,
    limits: Limits,
}

impl<'a> ChangedFolder<'a> {
    pub(super) fn new(
        source: &'a Source,
        assignment: Option<&'a Assignment>,
        workspace: &'a ProposedWorkspace,
        given: Vec<Value>,
    ) -> Self {
        Self { source, assignment, workspace, given, files: BTreeMap::new(), limits: Limits::default() }
    }

    /// The folder as it is now.
    pub(super) fn source(&self) -> Source {
        self.source.clone().with_changed_files(self.files.clone())
    }

    /// The same with its values, as it is proposed.
    pub(super) fn proposed(&self) -> Result<Source, CliError> {
        let source = self.source();
        let assigned = self.assignment.map(|assignment| assigned_values(&source, assignment)).transpose()?;
        let values = assigned.into_iter().flatten().chain(self.given.clone()).collect();
        let env = self.assignment.map(|assignment| assignment.env.clone()).unwrap_or_default();
        Ok(source.with_values(values).with_env(env))
    }

    /// Sets the variables of a toggle, and returns the changes as a diff.
    ///
    /// # Errors
    /// A variable is not set in a file, or a file is invalid.
    pub(super) fn apply(&mut self, toggle: &Toggle) -> Result<String, CliError> {
        let before = self.files.clone();
        for (name, value) in &toggle.set {
            let mut file = self.file_of(name)?;
            file.set(name, value, &self.limits)?;
            self.files.insert(file.path, file.content);
        }
        let mut diff = String::new();
        for (path, after) in &self.files {
            let old = before.get(path).cloned().map_or_else(|| self.on_disk(path), Ok)?;
            if old != *after {
                let from = if old.is_empty() { "/dev/null".to_owned() } else { format!("a/{path}") };
                let (old, new) = (String::from_utf8_lossy(&old), String::from_utf8_lossy(after));
                let changes = TextDiff::from_lines(old.as_ref(), new.as_ref());
                diff += &changes.unified_diff().context_radius(2).header(&from, &format!("b/{path}")).to_string();
            }
        }
        Ok(diff)
    }

    /// Writes the changed files.
    pub(super) fn write(&self) -> Result<(), CliError> {
        for (path, content) in &self.files {
            let file = self.source.top().join(path);
            std::fs::write(&file, content).map_err(|source| CliError::Write { path: inert(path), source })?;
        }
        Ok(())
    }

    fn on_disk(&self, path: &str) -> Result<Vec<u8>, CliError> {
        match std::fs::read(self.source.top().join(path)) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(Vec::new()),
            read => read.map_err(|source| CliError::read(inert(path), source)),
        }
    }

    /// The file with the value that the engine uses. A later one wins.
    fn file_of(&self, variable: &str) -> Result<VariableFile, CliError> {
        let elsewhere = |place: &str| {
            Err(CliError::Usage(format!(
                "the variable `{}` is set {place}, but `reassemble` can change only values in the repository's variable files",
                inert(variable)
            )))
        };
        let (source, limits) = (self.source(), &self.limits);
        let has = |files: Vec<VariableFile>| -> Result<Option<VariableFile>, CliError> {
            for file in files.into_iter().rev() {
                if file.has(variable, limits)? {
                    return Ok(Some(file));
                }
            }
            Ok(None)
        };
        let named = |names: &[String]| -> Result<Vec<VariableFile>, CliError> {
            names.iter().map(|name| Ok(source.variable_file(name, limits)?)).collect()
        };
        if self.workspace.variables.contains_key(variable) {
            return elsewhere("by the workspace");
        }
        if let Some(file) = has(named(&self.workspace.var_files)?)? {
            return Ok(file);
        }
        for value in &self.given {
            let is_given = match value {
                Value::Variable { name, .. } => name == variable,
                Value::File { name, content } => {
                    VariableFile { path: name.clone(), content: content.clone() }.has(variable, limits)?
                }
            };
            if is_given {
                return elsewhere("by an argument");
            }
        }
        let assigned = match self.assignment {
            Some(assignment) if assignment.variables.contains_key(variable) => return elsewhere("in `plangate.yaml`"),
            Some(assignment) => named(&assignment.var_files)?,
            None => Vec::new(),
        };
        let new = assigned.last().cloned();
        let files = [source.found_variable_files(limits)?, assigned].concat();
        match has(files)?.or(new) {
            Some(file) => Ok(file),
            None => Ok(source.variable_file(DEFAULT, limits)?),
        }
    }
}
