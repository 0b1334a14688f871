//! The values that the engine gets in variable files: those that the workspace fixes, then its secrets, which win over all.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use plangate_base::types::{PlanVariable, VariableSource};
use plangate_bundle::{CheckedConfiguration, Dialect, VerifiedBundle, typed};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::order::WorkOrder;
use serde::Deserialize;
use serde_json::Value;

use crate::cloud::Secret;
use crate::error::{Result, RunnerError};
use crate::folder::Folder;
use crate::log::Log;
use crate::phases::plan_document;
use crate::phases::secrets::Secrets;

/// Values by the names of their variables. They can be secrets, so they cannot be printed.
#[derive(Clone, Default)]
pub(crate) struct Values(BTreeMap<String, Value>);

impl Values {
    /// The secrets with the types that the configuration asks for: a list or a map if the variable takes one, otherwise a text.
    /// From here on `log` also hides each text in a list or a map.
    pub(crate) fn of_secrets(secrets: &Secrets, configuration: &CheckedConfiguration, log: &mut Log) -> Self {
        let collections: BTreeSet<&str> = configuration.collections().collect();
        let value = |(name, secret): (&String, &Secret)| {
            (name.clone(), typed(secret.expose(), collections.contains(name.as_str())))
        };
        let values = Self(secrets.iter().map(value).collect());
        values.hide_in(log);
        values
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The engine's variable file. In JSON a value is taken as it is; the engine's own syntax would look for templates.
    pub(crate) fn file(&self) -> Vec<u8> {
        serde_json::to_vec(&self.0).unwrap_or_default()
    }

    /// The same as variables of an environment. An engine reads lists and maps there as expressions.
    pub(crate) fn environment(&self) -> impl Iterator<Item = (String, String)> {
        self.0.iter().filter(|(_, value)| !value.is_null()).map(|(name, value)| {
            let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            (format!("TF_VAR_{name}"), text)
        })
    }

    fn hide_in(&self, log: &mut Log) {
        let mut found = Vec::new();
        self.0.values().for_each(|value| texts(value, &mut found));
        log.learn(&found);
    }
}

/// Every text and number in a value.
fn texts(value: &Value, found: &mut Vec<Secret>) {
    match value {
        Value::String(text) => found.push(Secret::new(text.clone())),
        Value::Array(items) => items.iter().for_each(|item| texts(item, found)),
        Value::Object(fields) => fields.values().for_each(|field| texts(field, found)),
        Value::Number(number) => found.push(Secret::new(number.to_string())),
        Value::Null | Value::Bool(_) => {}
    }
}

/// The variable files of a phase, and what is recorded of all variables.
pub(crate) struct Variables {
    /// The files in the order in which the engine reads them; the last value of a variable wins.
    pub(crate) files: Vec<PathBuf>,
    /// Those of the bundle that it finds by their names, and reads before them.
    pub(crate) found_files: Vec<PathBuf>,
    secrets: Values,
    /// The variables with a value, each with the source of the value that wins.
    sources: BTreeMap<String, VariableSource>,
}

impl Variables {
    /// Writes the variable files into `folder`.
    ///
    /// # Errors
    /// `bundle-refused` if a file of the workspace is missing, or if a value that is no secret is given to a variable that is
    /// sensitive or ephemeral.
    pub(crate) fn prepare<'i>(
        folder: &Folder,
        source: &VerifiedBundle,
        configuration: &CheckedConfiguration,
        order: &WorkOrder,
        inputs: impl Iterator<Item = &'i String>,
        secrets: Values,
    ) -> Result<Self> {
        let mut files = Vec::new();
        let mut fixed: BTreeSet<String> = order.variables.keys().cloned().collect();
        for path in &order.var_files {
            let (file, names) = source.variable_file(path)?;
            files.push(file);
            fixed.extend(names);
        }
        if let Some(name) = fixed.iter().find(|name| configuration.is_secret(name)) {
            let detail = format!(
                "the variable `{name}` is sensitive or ephemeral, but the workspace sets it in `variables` or `var_files`, \
                 which are not kept secret: set it in `secrets`"
            );
            return Err(RunnerError::failed(FailureReason::BundleRefused, detail));
        }
        if !order.variables.is_empty() {
            files.push(folder.give("workspace.tfvars.json", &Values(order.variables.clone()).file())?);
        }
        if !secrets.is_empty() {
            files.push(folder.give("secrets.tfvars.json", &secrets.file())?);
        }
        let mut sources = configuration.values().clone();
        sources.extend(inputs.map(|name| (name.clone(), VariableSource::Repository)));
        sources.extend(fixed.into_iter().map(|name| (name, VariableSource::Workspace)));
        sources.extend(secrets.0.keys().map(|name| (name.clone(), VariableSource::Secret)));
        sources.retain(|name, _| configuration.declares(name));
        Ok(Self { files, found_files: source.found_variable_files()?, secrets, sources })
    }

    /// The names of the variables that get a value.
    pub(crate) fn names(&self) -> impl Iterator<Item = &String> {
        self.sources.keys()
    }

    /// Whether a secret of the workspace sets a variable.
    pub(crate) fn is_secret(&self, name: &str) -> bool {
        self.secrets.0.contains_key(name)
    }

    /// What is recorded of the variables of the plan in `document`: no value that may be a secret.
    pub(crate) fn recorded(&self, configuration: &CheckedConfiguration, document: &[u8]) -> Result<Vec<PlanVariable>> {
        if self.sources.is_empty() {
            return Ok(Vec::new());
        }
        let mut planned = planned(document)?;
        let recorded = self.sources.iter().map(|(name, source)| {
            let may_be_secret =
                !source.is_explicit() || configuration.is_secret(name) || configuration.reaches_provider(name);
            let value = if may_be_secret { None } else { planned.remove(name) };
            PlanVariable { name: name.clone(), source: *source, value }
        });
        Ok(recorded.collect())
    }

    /// The values of the plan in `document` that are neither sensitive, ephemeral nor secrets of the workspace.
    pub(crate) fn without_secrets(
        &self,
        checked: &CheckedConfiguration,
        document: &[u8],
    ) -> Result<BTreeMap<String, Value>> {
        let Declared { variables, configuration } = plan_document::read(document)?;
        let has_default =
            |name: &String| configuration.root_module.variables.get(name).is_some_and(|one| !one.default.is_null());
        let values = variables.into_iter().map(|(name, variable)| (name, variable.value));
        let public = values.filter(|(name, _)| !checked.is_secret(name) && !self.secrets.0.contains_key(name));
        // With `nullable = false`, the default takes the place of null.
        Ok(public.filter(|(name, value)| !(value.is_null() && has_default(name))).collect())
    }

    /// The values for the apply of the plan in `document`. A plan does not keep the values of ephemeral variables, so every engine
    /// gets them again. OpenTofu also gets each value that the plan had in a variable file, unchanged: it evaluates `encryption`
    /// blocks before it reads the plan, and compares the values of files that it finds by their names with those in the plan.
    ///
    /// `log` also hides what the plan has under the names of secrets, because a secret may have changed since.
    pub(crate) fn for_apply(
        &self,
        ephemeral: &BTreeSet<String>,
        dialect: Dialect,
        document: &[u8],
        log: &mut Log,
    ) -> Result<Values> {
        let mut planned = planned(document)?;
        let is_given = |name: &String| {
            self.secrets.0.contains_key(name) || self.sources.get(name) == Some(&VariableSource::Workspace)
        };
        planned.retain(|name, _| is_given(name));
        let secrets = planned.iter().filter(|(name, _)| self.secrets.0.contains_key(*name));
        Values(secrets.map(|(name, value)| (name.clone(), value.clone())).collect()).hide_in(log);
        let mut given = match dialect {
            Dialect::OpenTofu => planned,
            Dialect::Terraform => BTreeMap::new(),
        };
        let current = self.secrets.0.iter().filter(|(name, _)| ephemeral.contains(*name));
        given.extend(current.map(|(name, value)| (name.clone(), value.clone())));
        Ok(Values(given))
    }
}

/// The variables of a plan document, with their declarations.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Declared {
    variables: BTreeMap<String, PlannedVariable>,
    configuration: Configuration,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Configuration {
    root_module: Module,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Module {
    variables: BTreeMap<String, Declaration>,
}

#[derive(Deserialize)]
struct Declaration {
    #[serde(default)]
    default: Value,
}

/// A variable in a plan document.
#[derive(Deserialize)]
struct PlannedVariable {
    #[serde(default)]
    value: Value,
}

/// The default of each variable that the configuration in a plan document declares, or null.
pub(crate) fn defaults(document: &[u8]) -> Result<BTreeMap<String, Value>> {
    let Declared { configuration, .. } = plan_document::read(document)?;
    Ok(configuration.root_module.variables.into_iter().map(|(name, declaration)| (name, declaration.default)).collect())
}

/// The values of the variables in a plan document. For an ephemeral variable, the engine writes its default, if there is one.
pub(crate) fn planned(document: &[u8]) -> Result<BTreeMap<String, Value>> {
    #[derive(Deserialize)]
    struct Document {
        #[serde(default)]
        variables: BTreeMap<String, PlannedVariable>,
    }
    let document: Document = plan_document::read(document)?;
    let values = document.variables.into_iter().map(|(name, variable)| (name, variable.value));
    Ok(values.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn variables(secrets: &[(&str, Value)]) -> Variables {
        let secrets = Values(secrets.iter().map(|(name, value)| ((*name).to_owned(), value.clone())).collect());
        let mut sources: BTreeMap<String, VariableSource> =
            secrets.0.keys().map(|name| (name.clone(), VariableSource::Secret)).collect();
        sources.insert("fixed".to_owned(), VariableSource::Workspace);
        sources.insert("found".to_owned(), VariableSource::Repository);
        Variables { files: Vec::new(), found_files: Vec::new(), secrets, sources }
    }

    #[test]
    fn an_apply_gets_ephemeral_variables_again_and_others_as_they_were() {
        let mut log = Log::new(Box::new(std::io::sink()), 1000);
        let document =
            br#"{"variables":{"kept":{"value":["old-value"]},"passing":{"value":"the default"},"fixed":{"value":2},
                            "found":{"value":1},"other":{"value":1}},"resource_changes":[]}"#;
        let ephemeral = ["passing".to_owned(), "no-secret".to_owned()].into();
        let variables = variables(&[("kept", "new-value".into()), ("passing", "ephemeral".into())]);
        let mut given = |dialect| {
            let given = variables.for_apply(&ephemeral, dialect, document, &mut log).unwrap();
            String::from_utf8(given.file()).unwrap()
        };
        assert_eq!(given(Dialect::Terraform), r#"{"passing":"ephemeral"}"#);
        assert_eq!(given(Dialect::OpenTofu), r#"{"fixed":2,"kept":["old-value"],"passing":"ephemeral"}"#);
        log.text("it was old-value");
        assert_eq!(log.all(), "it was (secret)\n");
    }

    #[test]
    fn values_are_given_as_they_are() {
        let values =
            Values([("v".to_owned(), "${a} %{b} \"\n".into()), ("w".to_owned(), serde_json::json!(["a"]))].into());
        assert_eq!(values.file(), br#"{"v":"${a} %{b} \"\n","w":["a"]}"#);
        let environment: Vec<_> = values.environment().collect();
        let expected = [("TF_VAR_v", "${a} %{b} \"\n"), ("TF_VAR_w", r#"["a"]"#)];
        assert_eq!(environment, expected.map(|(name, value)| (name.to_owned(), value.to_owned())));
    }
}
