//! Changes a value in a variable file. Everything else in the file stays as it is, comments and line ends too.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::ops::Range;

use plangate_hcl::{ModuleConfig, quote};
use serde_json::Value as Json;
use serde_json::value::RawValue;

use crate::analysis::definitions::configuration_files;
use crate::configuration::check::join;
use crate::configuration::config::{parse_hcl, read_file, variables};
use crate::configuration::values::{is_found, is_json, names_in_file};
use crate::{BundleError, Limits, Source, Value};

/// A variable file of a repository.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VariableFile {
    /// The path. Its ending tells whether it is JSON.
    pub path: String,
    pub content: Vec<u8>,
}

impl VariableFile {
    /// Whether the file has a value for the variable.
    ///
    /// # Errors
    /// `configuration-unparseable` if it is no variable file.
    pub fn has(&self, variable: &str, limits: &Limits) -> Result<bool, BundleError> {
        Ok(names_in_file(&self.path, &self.content, limits)?.iter().any(|name| name == variable))
    }

    /// Gives the variable another value, or adds it at the end.
    ///
    /// # Errors
    /// `configuration-unparseable` if it is no variable file.
    pub fn set(&mut self, variable: &str, value: &Json, limits: &Limits) -> Result<(), BundleError> {
        let (place, text) = if is_json(&self.path) {
            self.place_in_json(variable, value)?
        } else {
            self.place_in_hcl(variable, value, limits)?
        };
        self.content.splice(place, text.into_bytes());
        Ok(())
    }

    /// The bytes to replace, and the text for them.
    fn place_in_hcl(
        &self,
        variable: &str,
        value: &Json,
        limits: &Limits,
    ) -> Result<(Range<usize>, String), BundleError> {
        let body = parse_hcl(&self.path, &self.content, limits)?;
        if let Some(found) = body.attribute(variable) {
            return Ok((found.span.clone(), expression(value)));
        }
        let line_end = if self.content.windows(2).any(|two| two == b"\r\n") { "\r\n" } else { "\n" };
        let is_open = !matches!(self.content.last(), None | Some(b'\n'));
        let before = if is_open { line_end } else { "" };
        let end = self.content.len();
        Ok((end..end, format!("{before}{variable} = {}{line_end}", expression(value))))
    }

    fn place_in_json(&self, variable: &str, value: &Json) -> Result<(Range<usize>, String), BundleError> {
        let unparseable = |detail: String| BundleError::ConfigurationUnparseable { path: self.path.clone(), detail };
        let text = std::str::from_utf8(&self.content).map_err(|error| unparseable(error.to_string()))?;
        let members: BTreeMap<String, &RawValue> =
            serde_json::from_str(text).map_err(|error| unparseable(format!("line {}", error.line())))?;
        // The values are parts of the text.
        let place = |raw: &RawValue| {
            let start = raw.get().as_ptr().addr() - text.as_ptr().addr();
            start..start + raw.get().len()
        };
        if let Some(found) = members.get(variable).map(|raw| place(raw)) {
            return Ok((found, value.to_string()));
        }
        let member = format!("{}: {value}", Json::from(variable));
        let begin = text.find('{').map_or(0, |at| at + 1);
        let last = members.values().map(|raw| place(raw).end).max();
        let (at, text) = match last {
            // The new member stands like the first one.
            Some(last) => {
                let after = text.get(begin..).unwrap_or_default();
                let space = after.split('"').next().unwrap_or_default();
                (last, format!(",{space}{member}"))
            }
            None => (begin, member),
        };
        Ok((at..at, text))
    }
}

impl Source {
    /// The variables that the folder declares, without secrets.
    ///
    /// # Errors
    /// `configuration-unparseable`.
    pub fn variables(&self, limits: &Limits) -> Result<BTreeSet<String>, BundleError> {
        let mut found = BTreeMap::new();
        for name in configuration_files(&self.planned()) {
            let disk = self.planned().join(&name);
            let bytes = fs::read(&disk).map_err(BundleError::io("read", &disk))?;
            for (variable, declared) in variables(&ModuleConfig::new([read_file(&name, &bytes, limits)?])) {
                let is_secret = found.entry(variable).or_insert(false);
                *is_secret |= declared.is_secret();
            }
        }
        Ok(found.into_iter().filter(|(_, is_secret)| !is_secret).map(|(name, _)| name).collect())
    }

    /// The variable files that the engine finds by their names, in the order in which it reads them. A later value wins.
    pub fn found_variable_files(&self, limits: &Limits) -> Result<Vec<VariableFile>, BundleError> {
        let folder = self.planned();
        let names = fs::read_dir(&folder).map_err(BundleError::io("read", &folder))?.flatten();
        let names = names.filter_map(|entry| entry.file_name().into_string().ok());
        let mut names: Vec<String> = names.filter(|name| is_found(name)).collect();
        names.sort_by_key(|name| (name.contains(".auto."), name.clone()));
        names.iter().map(|name| self.variable_file(name, limits)).collect()
    }

    /// A variable file by its path relative to the folder. One that does not exist is empty.
    ///
    /// # Errors
    /// The file cannot be read, or it is outside of the repository.
    pub fn variable_file(&self, name: &str, limits: &Limits) -> Result<VariableFile, BundleError> {
        let path =
            join(self.folder(), name).ok_or_else(|| BundleError::VariableFileMissing { path: name.to_owned() })?;
        match self.value_file(name, limits) {
            Ok(Value::File { content, .. }) => Ok(VariableFile { path, content }),
            Ok(Value::Variable { .. }) | Err(BundleError::AssignedFileMissing { .. }) => {
                Ok(VariableFile { path, content: Vec::new() })
            }
            Err(error) => Err(error),
        }
    }
}

/// A value as the engines write it in variable files.
fn expression(value: &Json) -> String {
    match value {
        Json::String(text) => quote(text),
        Json::Array(items) => format!("[{}]", items.iter().map(expression).collect::<Vec<_>>().join(", ")),
        Json::Object(fields) if fields.is_empty() => "{}".to_owned(),
        Json::Object(fields) => {
            let fields = fields.iter().map(|(name, value)| format!("{} = {}", quote(name), expression(value)));
            format!("{{ {} }}", fields.collect::<Vec<_>>().join(", "))
        }
        Json::Null | Json::Bool(_) | Json::Number(_) => value.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::typed;

    fn changed(path: &str, content: &str, variable: &str, value: &Json) -> String {
        let mut file = VariableFile { path: path.to_owned(), content: content.as_bytes().to_vec() };
        file.set(variable, value, &Limits::default()).unwrap();
        assert!(file.has(variable, &Limits::default()).unwrap());
        String::from_utf8(file.content).unwrap()
    }

    #[test]
    fn only_the_value_changes() {
        let hcl = "# the shop\r\npublic   = true # for tests\r\nzones = [\r\n  \"a\",\r\n]\r\n";
        assert_eq!(changed("a.tfvars", hcl, "public", &json!(false)), hcl.replace("true", "false"));
        let zones = "# the shop\r\npublic   = true # for tests\r\nzones = [\"b\", 2]\r\n";
        assert_eq!(changed("a.tfvars", hcl, "zones", &json!(["b", 2])), zones);
        let marked = format!("\u{feff}{hcl}");
        assert_eq!(changed("a.tfvars", &marked, "public", &json!(false)), marked.replace("true", "false"));
        let json = "{\n    \"public\": true,\n    \"tags\": { \"public\": 1 }\n}\n";
        assert_eq!(changed("a.tfvars.json", json, "public", &json!(false)), json.replace("true", "false"));
    }

    #[test]
    fn a_variable_without_a_value_is_added_at_the_end() {
        assert_eq!(changed("a.tfvars", "", "size", &json!(3)), "size = 3\n");
        assert_eq!(changed("a.tfvars", "a = 1", "size", &json!(3)), "a = 1\nsize = 3\n");
        assert_eq!(changed("a.tfvars", "a = 1\r\n", "size", &json!(3)), "a = 1\r\nsize = 3\r\n");
        assert_eq!(changed("a.tfvars.json", "{}", "size", &json!(3)), "{\"size\": 3}");
        let two = changed("a.tfvars.json", "{\n  \"a\": [1]\n}\n", "size", &json!(3));
        assert_eq!(two, "{\n  \"a\": [1],\n  \"size\": 3\n}\n");
    }

    #[test]
    fn an_engine_reads_the_value_that_was_written() {
        let text = "a \"quoted\" ${name} %{if} $${x} \\ \u{7}\u{8}\u{c}\n\t é 🎉";
        let value = json!([{ "a b": text, text: [null, 1.5, true] }, {}, []]);
        let written = changed("a.tfvars", "", "value", &value);
        let expression = written.strip_prefix("value = ").unwrap();
        assert_eq!(typed(expression, true), value, "{written}");
    }
}
