//! What is needed to write override files: the modules of a ready bundle, their files, and expressions as text.

use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

use plangate_hcl::{JsonNode, escape_char, quote};

use crate::analysis::definitions::file_names;
use crate::configuration::check::join;
use crate::configuration::config::{Facts, read_facts, without_mark};
use crate::configuration::manifest::EngineManifest;
use crate::{BundleError, CheckedConfiguration, Dialect, Limits, VerifiedBundle};

/// A call of a module, or the root. Several can have the same folder.
pub(super) struct Module {
    /// What the addresses in it begin with, such as `module.dns.`.
    pub(super) prefix: String,
    /// Its path from the planned folder.
    pub(super) dir: String,
    pub(super) disk: PathBuf,
}

/// A configuration file.
pub(super) struct SourceFile {
    pub(super) path: String,
    pub(super) facts: Facts,
    /// Its content, if it is in JSON.
    pub(super) json: Option<JsonNode>,
    bytes: Vec<u8>,
}

impl SourceFile {
    /// A part of a file in the native syntax.
    pub(super) fn text(&self, span: &Range<usize>) -> String {
        String::from_utf8_lossy(self.bytes.get(span.clone()).unwrap_or_default()).into_owned()
    }
}

impl Module {
    pub(super) fn all(bundle: &VerifiedBundle, configuration: &CheckedConfiguration) -> Result<Vec<Self>, BundleError> {
        let manifest: EngineManifest =
            serde_json::from_slice(configuration.module_manifest()).map_err(BundleError::damaged)?;
        let mut all = Vec::new();
        for module in manifest.modules {
            let disk =
                fs::canonicalize(bundle.planned().join(&module.dir)).map_err(BundleError::io("find", &module.dir))?;
            let prefix = module.key.split('.').filter(|name| !name.is_empty()).map(|name| format!("module.{name}."));
            all.push(Self { prefix: prefix.collect(), dir: module.dir, disk });
        }
        Ok(all)
    }

    /// The files that the engine reads. Override files come last.
    pub(super) fn files(&self, dialect: Dialect) -> Result<Vec<SourceFile>, BundleError> {
        let (disk, dir): (&Path, _) = (&self.disk, &self.dir);
        let names = file_names(disk);
        let names: Vec<&str> = names.iter().map(String::as_str).filter(|name| disk.join(name).is_file()).collect();
        let mut files = Vec::new();
        for (name, _) in dialect.select(&names) {
            let path = join("", &format!("{dir}/{name}")).unwrap_or_else(|| format!("{dir}/{name}"));
            let bytes = fs::read(disk.join(name)).map_err(BundleError::io("read", &path))?;
            let facts = read_facts(&path, &bytes, &Limits::default())?;
            let json = name.ends_with(".json").then(|| serde_json::from_slice(without_mark(&bytes)));
            files.push(SourceFile { path, facts, json: json.transpose().map_err(BundleError::damaged)?, bytes });
        }
        Ok(files)
    }
}

/// An expression that can be a part of another one, or `null`. The line break ends a heredoc.
pub(super) fn enclosed(expression: Option<&String>) -> String {
    expression.map_or("null".to_owned(), |text| format!("({text}\n)"))
}

/// An expression of a file in JSON, in HCL.
pub(super) fn hcl_of_json(json: &JsonNode) -> String {
    match json {
        JsonNode::String(template) => hcl_of_template(template),
        JsonNode::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(hcl_of_json)).join(", ")),
        JsonNode::Object(fields) => match fields.as_slice() {
            // serde_json hands over a long number as an object.
            [(key, JsonNode::String(digits))] if key.starts_with("$serde_json::") => {
                format!("tonumber({})", quote(digits))
            }
            _ => {
                let fields =
                    fields.iter().map(|(key, field)| format!("({}) = {}", hcl_of_template(key), hcl_of_json(field)));
                format!("{{ {} }}", Vec::from_iter(fields).join(", "))
            }
        },
        JsonNode::Bool(flag) => flag.to_string(),
        JsonNode::Number(number) => number.clone(),
        JsonNode::Null => "null".to_owned(),
    }
}

/// A string of JSON is a template whose literal parts have no escapes.
fn hcl_of_template(template: &str) -> String {
    // What is open: `{` for an expression or an object, and `"` for a string inside of one.
    let (mut text, mut open, mut rest) = (String::from('"'), Vec::new(), template);
    while let Some(first) = rest.chars().next() {
        let begins = |starts: [&str; 2]| starts.iter().any(|start| rest.starts_with(start));
        let mut length = first.len_utf8();
        match (open.last(), first) {
            (Some('{'), '{' | '"') => open.push(first),
            (Some('{'), '}') | (Some('"'), '"') => drop(open.pop()),
            (Some('{'), _) => {}
            _ if begins(["$${", "%%{"]) => length = 3,
            _ if begins(["${", "%{"]) => {
                open.push('{');
                length = 2;
            }
            (Some(_), '\\') => length += rest.chars().nth(1).map_or(0, char::len_utf8),
            (Some(_), _) => {}
            (None, _) => {
                text += &escape_char(first);
                length = 0;
            }
        }
        let (taken, behind) = rest.split_at(length.max(first.len_utf8()));
        text += if length == 0 { "" } else { taken };
        rest = behind;
    }
    text + "\""
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_template_of_json_keeps_its_meaning() {
        for (template, expected) in [
            ("a \"b\" \\ $${c}\n", r#""a \"b\" \\ $${c}\n""#),
            (r#"${f({a = "}\"${x["y"]}"})}""#, r#""${f({a = "}\"${x["y"]}"})}\"""#),
        ] {
            assert_eq!(hcl_of_template(template), expected);
        }
    }
}
