//! Files with a policy, in YAML or JSON, and files with Rego rules.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use plangate_policy::{CUSTOM_RULES_LIMIT, CustomRules, Policy, useless_address, useless_patterns};
use plangate_records::settings::DocumentKind;

use crate::document_file::{DocumentFile, FILE_LIMIT};
use crate::error::FileError;
use crate::text_file::read_text;
use crate::yaml::{YamlError, utf8};

/// A policy in a file.
pub struct PolicyFile {
    /// The id, if the file has the whole document.
    pub id: Option<String>,
    pub policy: Policy,
}

impl PolicyFile {
    /// Reads a policy: its own text, the document that `policy put` takes, or a file with custom rules alone.
    ///
    /// # Errors
    /// The file cannot be read or is not a policy.
    pub fn read(path: &Path) -> Result<Self, FileError> {
        let bytes = read_text(path, FILE_LIMIT)?;
        if path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("rego")) {
            return Ok(Self { id: None, policy: rules_alone(path, bytes)? });
        }
        utf8(bytes).and_then(|text| Self::parse(&text)).map_err(|error| FileError::invalid(path, error))
    }

    fn parse(text: &str) -> Result<Self, YamlError> {
        let file = DocumentFile::parse_spec(text, DocumentKind::Policy)?;
        let with_line = |message: String| {
            let (problem, line) = file.line_in(&message);
            YamlError::new(line, problem)
        };
        let policy =
            Policy::parse_untrusted(file.spec.to_string().as_bytes()).map_err(|error| with_line(error.to_string()))?;
        if let Some(pattern) = useless_patterns(&policy).first() {
            return Err(with_line(pattern.to_string()));
        }
        if let Some(problem) = useless_address(&policy) {
            return Err(with_line(problem));
        }
        Ok(Self { id: Some(file.id).filter(|id| !id.is_empty()), policy })
    }
}

/// Reads a policy from a file, as [`PolicyFile::read`].
///
/// # Errors
/// The file cannot be read or is not a policy.
pub fn read_policy(path: &Path) -> Result<Policy, FileError> {
    PolicyFile::read(path).map(|file| file.policy)
}

/// The default policy with the rules of one file.
fn rules_alone(path: &Path, bytes: Vec<u8>) -> Result<Policy, FileError> {
    let modules = [module(path, bytes)?].into();
    let policy = Policy { own_rules: Some(CustomRules { modules }), ..Policy::default() };
    policy.validate().map_err(|error| FileError::invalid(path, error))?;
    Ok(policy)
}

/// Reads files with Rego rules.
///
/// # Errors
/// A file cannot be read, or they are too large.
pub fn read_rules(paths: &[PathBuf]) -> Result<CustomRules, FileError> {
    let mut modules = BTreeMap::new();
    for path in paths {
        let (name, text) = module(path, read_text(path, CUSTOM_RULES_LIMIT as u64 * 2)?)?;
        if modules.insert(name, text).is_some() {
            return Err(FileError::invalid(path, "another Rego file has the same name; rename one of them"));
        }
    }
    let rules = CustomRules { modules };
    let policy = Policy { own_rules: Some(rules.clone()), ..Policy::default() };
    let last = paths.last().map_or(Path::new("rules"), PathBuf::as_path);
    policy.validate().map_err(|error| FileError::invalid(last, error))?;
    Ok(rules)
}

/// The name and the text of a Rego module.
fn module(path: &Path, bytes: Vec<u8>) -> Result<(String, String), FileError> {
    let text = utf8(bytes).map_err(|error| FileError::invalid(path, error))?;
    let name = path.file_stem().unwrap_or_default().to_string_lossy();
    // The name only appears in messages, and a policy restricts its letters.
    let name: String =
        name.chars().map(|c| if c.is_ascii_alphanumeric() || "._-".contains(c) { c } else { '_' }).collect();
    Ok((format!("{name}.rego"), text))
}
