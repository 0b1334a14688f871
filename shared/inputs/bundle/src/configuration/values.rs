//! Values for variables. Those of a proposal become variable files of the bundle, which the engine reads last, so that its digest
//! covers them.

use std::collections::BTreeMap;
use std::path::Path;

use plangate_base::suggestion::nearest;
use plangate_base::types::VariableSource;
use plangate_hcl::{Body, Expression, parse, parse_json_constants};
use serde_json::Value as Json;

use crate::configuration::config::{Variable, parse_hcl, unparseable};
use crate::configuration::literals::Literals;
use crate::content::placeholder::require_content;
use crate::content::tree::Tree;
use crate::{BundleError, Limits};

/// The beginning of the names of a proposal's variable files. Engines read these files in the order of their names, and `~` is
/// behind every letter.
const PROPOSED: &str = "~plangate_";

/// In the name of such a file, if `public_env` has given its values.
const PUBLIC: &str = ".public";

/// Where a variable file of a bundle comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FileOrigin {
    /// It is among the uploaded files.
    Repository,
    /// An option of the proposal.
    Proposal,
    /// An environment variable that `plangate.yaml` sets, or lists under `public_env`.
    PublicEnvironment,
}

impl FileOrigin {
    pub(crate) fn of(path: &str) -> Self {
        match path.rsplit('/').next().and_then(|name| name.strip_prefix(PROPOSED)) {
            None => Self::Repository,
            Some(rest) if rest.contains(PUBLIC) => Self::PublicEnvironment,
            Some(_) => Self::Proposal,
        }
    }
}

/// What a proposal gives, in the order in which it is given. A later value wins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Value {
    /// The content of a variable file, with its name.
    File {
        /// The name, whose ending says whether it is JSON.
        name: String,
        /// The content.
        content: Vec<u8>,
    },
    /// The value of one variable.
    Variable {
        /// The variable.
        name: String,
        /// The value: plain text, or an expression if the variable is not a text, a number or a boolean.
        value: String,
    },
}

impl Value {
    /// Values as the file that has them.
    pub fn of_json(values: &BTreeMap<String, Json>) -> Self {
        Self::File { name: "values.json".to_owned(), content: serde_json::to_vec(values).unwrap_or_default() }
    }
}

/// The value that wins for each variable. A file that does not parse gives none, and is refused where it is used.
pub(crate) fn expressions(values: &[Value], variables: &BTreeMap<String, Variable>) -> BTreeMap<String, Expression> {
    let limits = Limits::default();
    let assignments = |name: &str, content: &[u8]| {
        let file = parse_variable_file(name, content, &limits);
        file.unwrap_or_default().attributes.into_iter().map(|given| (given.key, given.value))
    };
    let mut all = BTreeMap::new();
    for value in values {
        match value {
            Value::File { name, content } => all.extend(assignments(name, content)),
            Value::Variable { name, value }
                if variables.get(name).is_some_and(|variable| variable.is_text == Some(false)) =>
            {
                all.extend(assignments("", format!("{name} = {value}\n").as_bytes()));
            }
            Value::Variable { name, value } => all.extend([(name.clone(), Expression::String(value.clone()))]),
        }
    }
    all
}

/// A variable file of the bundle.
pub(crate) struct ValueFile {
    pub(crate) name: String,
    pub(crate) content: Vec<u8>,
}

/// Makes the variable files for `values`. `variables` are those that the configuration declares.
///
/// # Errors
///
/// `value-is-secret` for a variable that is sensitive or ephemeral, and `configuration-unparseable` for a file that is not one.
pub(crate) fn files(
    values: &[Value],
    variables: &BTreeMap<String, Variable>,
    is_public: impl Fn(&Value) -> bool,
    limits: &Limits,
) -> Result<Vec<ValueFile>, BundleError> {
    let mut files = Vec::new();
    for (number, value) in values.iter().enumerate() {
        let public = if is_public(value) { PUBLIC } else { "" };
        let file = |ending: &str| format!("{PROPOSED}{number:04}{public}.auto.tfvars{ending}");
        let (names, file) = match value {
            Value::File { name, content } => {
                let names = names_in_file(name, content, limits)?;
                (names, ValueFile { name: file(if is_json(name) { ".json" } else { "" }), content: content.clone() })
            }
            Value::Variable { name, value } => {
                let Some(variable) = variables.get(name) else {
                    let similar = nearest(name, variables.keys().map(String::as_str)).map(str::to_owned);
                    return Err(BundleError::VariableUndeclared { variable: name.escape_debug().to_string(), similar });
                };
                let is_text = variable.is_text != Some(false);
                let file = if is_text {
                    let content = serde_json::json!({ name: value }).to_string().into_bytes();
                    ValueFile { name: file(".json"), content }
                } else {
                    let content = format!("{name} = {value}\n").into_bytes();
                    parse_hcl(&format!("value of `{name}`"), &content, limits)?;
                    ValueFile { name: file(""), content }
                };
                (vec![name.clone()], file)
            }
        };
        if let Some(variable) = names.into_iter().find(|name| variables.get(name).is_some_and(Variable::is_secret)) {
            return Err(BundleError::ValueIsSecret { variable });
        }
        files.push(file);
    }
    Ok(files)
}

/// The declared variables that get a value from a file which the engine finds by its name, each with the source of the value.
///
/// # Errors
///
/// `value-is-secret` if a proposal gives the value of a variable that is sensitive or ephemeral, and `configuration-unparseable`.
pub(crate) fn found(
    tree: &Tree,
    variables: &BTreeMap<String, Variable>,
    limits: &Limits,
) -> Result<BTreeMap<String, VariableSource>, BundleError> {
    let mut found = BTreeMap::new();
    for (path, content) in found_files(tree, limits)? {
        let is_proposed = FileOrigin::of(&path) != FileOrigin::Repository;
        for variable in names_in_file(&path, &content, limits)? {
            let Some(declared) = variables.get(&variable) else { continue };
            if is_proposed && declared.is_secret() {
                return Err(BundleError::ValueIsSecret { variable });
            }
            // An engine reads `terraform.tfvars` first, and the files of a proposal last.
            let source = found.entry(variable).or_insert(VariableSource::Repository);
            *source = if is_proposed { VariableSource::Proposal } else { *source };
        }
    }
    Ok(found)
}

/// The texts that those files give to variables that are secrets.
///
/// # Errors
///
/// `configuration-unparseable`.
pub(crate) fn secrets_found(
    tree: &Tree,
    variables: &BTreeMap<String, Variable>,
    limits: &Limits,
) -> Result<Vec<(String, Literals)>, BundleError> {
    if !variables.values().any(Variable::is_secret) {
        return Ok(Vec::new());
    }
    let mut secrets = Vec::new();
    for (path, content) in found_files(tree, limits)? {
        let is_secret = |name: &str| variables.get(name).is_some_and(Variable::is_secret);
        let body = parse_variable_file(&path, &content, limits)?;
        let given = body.attributes.iter().filter(|given| is_secret(&given.key));
        secrets.extend(given.map(|given| (given.key.clone(), Literals::from_value(&given.value))));
    }
    Ok(secrets)
}

/// Whether the engine finds a variable file with this name by itself.
pub fn is_found(name: &str) -> bool {
    let stem = name.strip_suffix(".json").unwrap_or(name);
    stem == "terraform.tfvars" || stem.ends_with(".auto.tfvars")
}

/// The variable files that the engine finds by their names, with their paths, in its order.
pub(crate) fn found_files(tree: &Tree, limits: &Limits) -> Result<Vec<(String, Vec<u8>)>, BundleError> {
    let folder = tree.layout.resolve(&tree.planned).unwrap_or_default();
    let mut files = Vec::new();
    for name in tree.layout.files_in(&folder) {
        if !is_found(name) {
            continue;
        }
        let path = if folder.is_empty() { name.to_owned() } else { format!("{folder}/{name}") };
        if let Some(content) = tree.read(&path, limits)? {
            files.push((path, content));
        }
    }
    files.sort_by_key(|(path, _)| path.contains(".auto.tfvars"));
    Ok(files)
}

/// The variables that a variable file sets.
pub fn names_in_file(path: &str, content: &[u8], limits: &Limits) -> Result<Vec<String>, BundleError> {
    Ok(parse_variable_file(path, content, limits)?.attributes.into_iter().map(|given| given.key).collect())
}

/// Parses a variable file or a backend file, in the syntax that the ending of `path` names.
pub(crate) fn parse_variable_file(path: &str, content: &[u8], limits: &Limits) -> Result<Body, BundleError> {
    if !is_json(path) {
        return parse_hcl(path, content, limits);
    }
    require_content(path, content)?;
    parse_json_constants(content).map_err(|error| unparseable(path, &error))
}

pub fn is_json(path: &str) -> bool {
    Path::new(path).extension().is_some_and(|ending| ending.eq_ignore_ascii_case("json"))
}

/// The value of a variable that is given as `text`: a list or a map if the variable takes a collection and the text is one,
/// otherwise the text itself.
pub fn typed(text: &str, takes_collection: bool) -> Json {
    takes_collection.then(|| collection(text)).flatten().unwrap_or_else(|| Json::from(text))
}

/// Reads a list or a map, as JSON or as the engines write it. `None` for any other text, and for one with expressions.
fn collection(text: &str) -> Option<Json> {
    let read = serde_json::from_str(text).ok().or_else(|| constant_in(text));
    read.filter(|value: &Json| value.is_array() || value.is_object())
}

/// The value of a text in the engines' syntax, if it has no variables and functions.
pub(crate) fn constant_in(text: &str) -> Option<Json> {
    let body = parse(format!("value = {}\n", text.trim()).as_bytes()).ok()?;
    if body.attributes.len() + body.blocks.len() != 1 {
        return None;
    }
    constant(&body.attribute("value")?.value)
}

/// The values in a variable file.
pub fn constants_in_file(path: &str, content: &[u8], limits: &Limits) -> Result<BTreeMap<String, Json>, BundleError> {
    let mut values = BTreeMap::new();
    for given in parse_variable_file(path, content, limits)?.attributes {
        let Some(value) = constant(&given.value) else {
            let detail = format!("line {}: expected a constant", given.line);
            return Err(BundleError::ConfigurationUnparseable { path: path.to_owned(), detail });
        };
        values.insert(given.key, value);
    }
    Ok(values)
}

/// The value of an expression without variables and functions.
fn constant(expression: &Expression) -> Option<Json> {
    Some(match expression {
        Expression::Null => Json::Null,
        Expression::Bool(value) => Json::Bool(*value),
        Expression::Number(number) => serde_json::from_str(number).ok()?,
        Expression::String(text) => Json::String(text.clone()),
        Expression::Array(items) => Json::Array(items.iter().map(constant).collect::<Option<_>>()?),
        Expression::Object(fields) => {
            let fields = fields.iter().map(|(key, value)| Some((key.as_str()?.to_owned(), constant(value)?)));
            Json::Object(fields.collect::<Option<_>>()?)
        }
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_lists_and_maps_are_read_as_such() {
        for (text, expected) in [
            (r#"["a", 1, null]"#, Some(r#"["a",1,null]"#)),
            ("{\n  a = \"x\"\n  \"b\" = [true]\n}\n", Some(r#"{"a":"x","b":[true]}"#)),
            (r#"{"template": "${not_one}"}"#, Some(r#"{"template":"${not_one}"}"#)),
            ("42", None),
            ("\"text\"", None),
            ("hunter2", None),
            ("[upper(\"a\")]", None),
            ("[\"a\"]\nother = 1", None),
            ("[", None),
        ] {
            assert_eq!(collection(text).map(|value| value.to_string()).as_deref(), expected, "{text}");
        }
    }
}
