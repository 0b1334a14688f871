//! The settings of a repository, `plangate.yaml`: the workspaces of its folders, and the files that every bundle contains.

use std::collections::BTreeMap;
use std::fmt;

use plangate_base::schema_type;
use schemars::{JsonSchema, json_schema};
use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{Error, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

/// `plangate.yaml` (or `plangate.yml`) in the root of a repository maps its directories to workspaces. Paths are
/// relative to the repository root unless a field says otherwise.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "repository.v1", title = "Settings of a repository", extend("type" = ["object", "null"]))]
pub struct RepositorySettings {
    /// Extra files and directories to upload with every configuration in this repository. Local modules, and files that
    /// the configuration refers to, are uploaded without being listed.
    #[serde(default, deserialize_with = "or_empty")]
    #[schemars(with = "Option<Vec<String>>")]
    pub include: Vec<String>,
    /// Maps each directory to its workspace, or to a list of workspaces. In a directory key, `*` matches all or part of
    /// one path segment, and the matched text replaces `*` in `workspace`, `var_files`, `after` and `backend_config`.
    /// An exact key takes precedence over patterns, and otherwise the pattern with the fewest `*` does.
    #[serde(default, deserialize_with = "or_empty")]
    #[schemars(with = "Option<BTreeMap<String, Workspaces>>")]
    pub folders: BTreeMap<String, Workspaces>,
    /// The names of environment variables that are not secret, and that the CI job passes on. `TF_VAR_NAME` and
    /// `TF_CLI_ARGS_plan` supply variable values to the run, and a Terragrunt unit can read any listed variable with
    /// `get_env`. The job's own tokens cannot be listed.
    #[serde(default, deserialize_with = "public_env", skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "Option<Vec<String>>")]
    pub public_env: Vec<String>,
    /// Declares which values of Terragrunt units are not secret, and so can be uploaded. By default, every value from
    /// outside the repository is treated as a secret.
    #[serde(default, deserialize_with = "or_empty", skip_serializing_if = "TerragruntSettings::is_empty")]
    #[schemars(with = "Option<TerragruntSettings>")]
    pub terragrunt: TerragruntSettings,
}

/// Terragrunt marks nothing as sensitive, so every value from outside the repository is treated as a secret, except
/// those listed here.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "repository.v1.terragrunt")]
pub struct TerragruntSettings {
    /// Environment variables that are not secret. Equivalent to the top-level `public_env`.
    #[serde(default, deserialize_with = "public_env")]
    #[schemars(with = "Option<Vec<String>>")]
    pub public_env: Vec<String>,
    /// The `run_cmd` commands whose output is not secret, each given by its first words. Write an absolute path inside
    /// the repository relative to the repository root.
    #[serde(default, deserialize_with = "or_empty")]
    #[schemars(with = "Option<Vec<String>>")]
    pub public_commands: Vec<String>,
    /// Files whose content is not secret, although sops decrypts them, Git ignores them, or they are outside the
    /// repository. A directory covers all files in it.
    #[serde(default, deserialize_with = "or_empty")]
    #[schemars(with = "Option<Vec<String>>")]
    pub public_files: Vec<String>,
    /// The names of Terragrunt hooks that run before the plan and write no secrets.
    #[serde(default, deserialize_with = "or_empty")]
    #[schemars(with = "Option<Vec<String>>")]
    pub public_hooks: Vec<String>,
    /// The names of Terragrunt inputs that are not secret, wherever their values come from. An input for a sensitive
    /// variable is never uploaded.
    #[serde(default, deserialize_with = "or_empty")]
    #[schemars(with = "Option<Vec<String>>")]
    pub public_inputs: Vec<String>,
}

impl TerragruntSettings {
    fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// Reads a list whose entries people have removed or commented out. YAML reads that as null.
fn or_empty<'de, D: Deserializer<'de>, T: Default + Deserialize<'de>>(deserializer: D) -> Result<T, D::Error> {
    Ok(Option::deserialize(deserializer)?.unwrap_or_default())
}

/// Reads the names of public environment variables.
fn public_env<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    let names: Vec<String> = or_empty(deserializer)?;
    let names: Vec<String> = names.iter().map(|name| name.trim().to_owned()).collect();
    for name in &names {
        check_public(name).map_err(D::Error::custom)?;
    }
    Ok(names)
}

/// Reads the environment variables of a workspace.
fn env<'de, D: Deserializer<'de>>(deserializer: D) -> Result<BTreeMap<String, String>, D::Error> {
    let mut texts = BTreeMap::new();
    for (name, value) in or_empty::<D, BTreeMap<String, Value>>(deserializer)? {
        if name.is_empty() || name.contains(['=', '\0']) {
            return Err(D::Error::custom(
                "a key of `env` is not a valid environment variable name: write `NAME: VALUE`",
            ));
        }
        check_public(&name).map_err(D::Error::custom)?;
        match value {
            Value::String(text) if !text.contains('\0') => texts.insert(name, text),
            _ => {
                return Err(D::Error::custom(format!("`{name}` in `env` must be a string: write its value in quotes")));
            }
        };
    }
    Ok(texts)
}

fn check_public(name: &str) -> Result<(), String> {
    if is_credential_of_job(name) {
        return Err(format!(
            "`{name}` is a credential of the CI job, which can never be public: remove it from the list"
        ));
    }
    Ok(())
}

/// Whether CI systems, AWS, the engines or plangate keep a credential in this environment variable.
fn is_credential_of_job(name: &str) -> bool {
    const ALL: [&str; 4] = ["ACTIONS_", "AWS_CONTAINER_", "TF_TOKEN_", "CI_REPOSITORY_URL"];
    const SOME: [&str; 9] = ["AWS_", "CI_", "GH_", "GITHUB_", "GITLAB_", "INPUT_", "PLANGATE_", "RUNNER_", "TFE_"];
    const ENDINGS: [&str; 7] = ["TOKEN", "SECRET", "PASSWORD", "JWT", "_PAT", "ACCESS_KEY", "PRIVATE_KEY"];
    let name = name.to_ascii_uppercase();
    // `AWS_ACCESS_KEY_ID` is one, and `AWS_KMS_KEY_ID` is none.
    let stem = ["_ID", "_FILE", "_V1", "_V2"].iter().find_map(|suffix| name.strip_suffix(suffix)).unwrap_or(&name);
    ALL.iter().any(|start| name.starts_with(start))
        || SOME.iter().any(|start| name.starts_with(start)) && ENDINGS.iter().any(|ending| stem.ends_with(ending))
}

/// The workspaces of a directory: one id or name, or one or more workspaces with their variable values.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(untagged)]
pub enum Workspaces {
    /// One workspace, by id or name.
    Name(String),
    /// One workspace with values.
    One(Assignment),
    /// Several workspaces that share the configuration. An empty list excludes the directory from planning, even if a
    /// pattern matches it.
    Several(Vec<Assignment>),
}

/// A workspace that a directory is planned in, and the variable values for its runs.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "repository.v1.assignment")]
pub struct Assignment {
    /// The id or name of the workspace in which the directory is planned.
    #[serde(deserialize_with = "workspace")]
    pub workspace: String,
    /// Variable files (`-var-file`) for this workspace, relative to the directory.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub var_files: Vec<String>,
    /// Input variable values for this workspace. They override `var_files`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(with = "BTreeMap<String, VariableValue>")]
    pub variables: BTreeMap<String, Value>,
    /// Environment variables for this workspace only. They must not be secret. They work like the variables in
    /// `public_env`, and override them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty", deserialize_with = "env")]
    #[schemars(with = "Option<BTreeMap<String, String>>")]
    pub env: BTreeMap<String, String>,
    /// The ids or names of workspaces that are applied before this workspace when one change affects both. See
    /// docs/guides/order.md.
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "one_or_several")]
    #[schemars(with = "Option<Names>")]
    pub after: Vec<String>,
    /// The `-backend-config` arguments that locate the existing state outside plangate: files relative to the
    /// directory, or `NAME=VALUE`. They also stand for a `backend` block that your pipeline adds.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub backend_config: Vec<String>,
}

// With serde's own code for untagged enums, an error would name neither the field nor its line.
impl<'de> Deserialize<'de> for Workspaces {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Read;
        impl<'de> Visitor<'de> for Read {
            type Value = Workspaces;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("the name or the id of a workspace, a workspace with values, or a list of them")
            }

            fn visit_str<E: Error>(self, name: &str) -> Result<Workspaces, E> {
                Ok(Workspaces::Name(name.to_owned()))
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Workspaces, A::Error> {
                Assignment::deserialize(MapAccessDeserializer::new(map)).map(Workspaces::One)
            }

            fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Workspaces, A::Error> {
                Vec::deserialize(SeqAccessDeserializer::new(list)).map(Workspaces::Several)
            }
        }
        deserializer.deserialize_any(Read)
    }
}

/// Reads the name of a workspace, which people can forget behind the colon.
fn workspace<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    Option::deserialize(deserializer)?
        .ok_or_else(|| D::Error::custom("`workspace` needs the name or the id of a workspace"))
}

/// One name, or a list of them.
#[derive(Deserialize, JsonSchema)]
#[serde(untagged, expecting = "`after` needs the name or the id of a workspace, or a list of them")]
enum Names {
    One(String),
    Several(Vec<String>),
}

fn one_or_several<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    Ok(match Option::deserialize(deserializer)? {
        None => Vec::new(),
        Some(Names::One(name)) => vec![name],
        Some(Names::Several(names)) => names,
    })
}

/// What the settings say about a folder.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rule<'s> {
    /// The folder or pattern, as it is written in the settings.
    pub pattern: &'s str,
    /// The workspaces of the folder.
    pub assignments: Vec<Assignment>,
}

/// Why a folder has no clear workspace.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FolderError {
    /// Two patterns fit equally well.
    #[error("the directory `{folder}` matches both `{first}` and `{second}`: add an entry for that exact directory")]
    Ambiguous {
        /// The folder.
        folder: String,
        /// A pattern.
        first: String,
        /// Another pattern.
        second: String,
    },
}

impl RepositorySettings {
    /// The environment variables that are no secrets.
    pub fn public_env(&self) -> impl Iterator<Item = &str> {
        self.public_env.iter().chain(&self.terragrunt.public_env).map(String::as_str)
    }

    /// The rule for a folder, which is relative to the top. A folder that is named itself wins over patterns, and of these the one with
    /// the fewest `*`.
    ///
    /// # Errors
    /// Two patterns fit equally well.
    pub fn rule(&self, folder: &str) -> Result<Option<Rule<'_>>, FolderError> {
        let mut found: Vec<(Vec<&str>, &str, &Workspaces)> = Vec::new();
        for (pattern, workspaces) in &self.folders {
            found.extend(captures(plain(pattern), folder).map(|captured| (captured, pattern.as_str(), workspaces)));
        }
        found.sort_by_key(|(captured, ..)| captured.len());
        if let [(one, first, _), (other, second, _), ..] = found.as_slice()
            && one.len() == other.len()
        {
            let (first, second) = ((*first).to_owned(), (*second).to_owned());
            return Err(FolderError::Ambiguous { folder: folder.to_owned(), first, second });
        }
        let Some((captured, pattern, workspaces)) = found.into_iter().next() else { return Ok(None) };
        let assignments = match workspaces {
            Workspaces::Name(name) => vec![Assignment { workspace: name.clone(), ..Assignment::default() }],
            Workspaces::One(assignment) => vec![assignment.clone()],
            Workspaces::Several(assignments) => assignments.clone(),
        };
        let filled = |assignment: Assignment| Assignment {
            workspace: fill(&assignment.workspace, &captured),
            var_files: assignment.var_files.iter().map(|file| fill(file, &captured)).collect(),
            variables: assignment.variables,
            env: assignment.env,
            backend_config: assignment.backend_config.iter().map(|entry| fill(entry, &captured)).collect(),
            after: assignment.after.iter().map(|name| fill(name, &captured)).collect(),
        };
        Ok(Some(Rule { pattern, assignments: assignments.into_iter().map(filled).collect() }))
    }
}

/// A path as people write it, without `./`, `/` at its ends and spaces around it. The top is the empty path.
pub fn plain(path: &str) -> &str {
    let path = path.trim();
    let path = path.strip_prefix("./").unwrap_or(path).trim_matches('/');
    if path == "." { "" } else { path }
}

/// Whether a folder fits a pattern of `folders`.
pub fn fits(pattern: &str, folder: &str) -> bool {
    captures(pattern, folder).is_some()
}

/// The texts that the `*` of a pattern stand for, if the folder fits it. Each name in a path can have one.
fn captures<'a>(pattern: &str, folder: &'a str) -> Option<Vec<&'a str>> {
    let (names, parts) = (folder.split('/'), pattern.split('/'));
    if names.clone().count() != parts.clone().count() {
        return None;
    }
    let mut captured = Vec::new();
    for (name, part) in names.zip(parts) {
        match part.split_once('*') {
            None if name == part => {}
            None => return None,
            Some((before, after)) => {
                let middle = name.strip_prefix(before)?.strip_suffix(after)?;
                if middle.is_empty() {
                    return None;
                }
                captured.push(middle);
            }
        }
    }
    Some(captured)
}

/// A text in which each `*` is replaced by the next captured text.
fn fill(text: &str, captured: &[&str]) -> String {
    let mut captured = captured.iter();
    let mut parts = text.split('*');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + captured.next().unwrap_or(&"*") + part)
}

schema_type!(struct VariableValue = "repository.v1.value", |generator| json_schema!({
    "description": "A variable value. In YAML, put quotes around a number that would lose its form, such as `1.10`.",
    "type": ["string", "number", "boolean", "null", "array", "object"],
    "items": generator.subschema_for::<Self>(),
    "additionalProperties": generator.subschema_for::<Self>(),
}));

#[cfg(test)]
mod tests {
    use super::*;

    fn settings(folders: &Value) -> RepositorySettings {
        serde_json::from_value(serde_json::json!({ "folders": folders })).unwrap()
    }

    fn names(settings: &RepositorySettings, folder: &str) -> Vec<String> {
        let rule = settings.rule(folder).unwrap();
        rule.into_iter().flat_map(|rule| rule.assignments).map(|assignment| assignment.workspace).collect()
    }

    #[test]
    fn a_pattern_names_the_workspaces_of_many_folders() {
        let settings = settings(&serde_json::json!({
            "environments/*": "shop-*",
            "environments/production/": "production",
            "environments/sandbox": [],
            "teams/*/network-*": {"workspace": "*-*", "var_files": ["../../values/*.tfvars"], "variables": {"origin": "*"}},
            ".": [{"workspace": "all-test", "var_files": ["test.tfvars"]}, {"workspace": "all-live"}],
        }));
        assert_eq!(names(&settings, "environments/test"), ["shop-test"]);
        assert_eq!(names(&settings, "environments/production"), ["production"]);
        assert_eq!(names(&settings, ""), ["all-test", "all-live"]);
        for other in ["environments", "environments/sandbox", "environments/test/modules", "teams/payments/network-"] {
            assert!(names(&settings, other).is_empty(), "{other}");
        }
        let rule = settings.rule("teams/payments/network-eu").unwrap().unwrap();
        assert_eq!(rule.pattern, "teams/*/network-*");
        assert_eq!(rule.assignments[0].workspace, "payments-eu");
        assert_eq!(rule.assignments[0].var_files, ["../../values/payments.tfvars"]);
        assert_eq!(rule.assignments[0].variables["origin"], "*", "a value is the user's own text");
    }

    #[test]
    fn two_patterns_that_fit_equally_well_are_an_error() {
        let settings = settings(&serde_json::json!({ "a/*": "x-*", "*/b": "y-*" }));
        let error = settings.rule("a/b").unwrap_err().to_string();
        assert_eq!(error, "the directory `a/b` matches both `*/b` and `a/*`: add an entry for that exact directory");
        assert_eq!(names(&settings, "a/c"), ["x-c"]);
    }

    #[test]
    fn paths_are_read_as_people_write_them() {
        for path in ["environments/test", "./environments/test/", "/environments/test", " environments/test "] {
            assert_eq!(plain(path), "environments/test", "{path:?}");
        }
        for top in [".", "./", "/", ""] {
            assert_eq!(plain(top), "", "{top:?}");
        }
    }

    #[test]
    fn the_credentials_of_a_job_cannot_be_declared_public() {
        let read =
            |settings: Value| serde_json::from_value::<RepositorySettings>(settings).map_err(|error| error.to_string());
        for name in
            "GITHUB_TOKEN gh_token ACTIONS_ID_TOKEN_REQUEST_URL ACTIONS_RUNTIME_TOKEN CI_JOB_TOKEN CI_JOB_JWT_V2 \
                     CI_REGISTRY_PASSWORD CI_REPOSITORY_URL PLANGATE_COMMENT_TOKEN PLANGATE_ID_TOKEN AWS_ACCESS_KEY_ID \
                     AWS_SESSION_TOKEN AWS_WEB_IDENTITY_TOKEN_FILE TF_TOKEN_example_com"
                .split(' ')
        {
            for settings in [
                serde_json::json!({"public_env": [name]}),
                serde_json::json!({"terragrunt": {"public_env": [format!(" {name} ")]}}),
                serde_json::json!({"folders": {"a": {"workspace": "a", "env": {name: "x"}}}}),
            ] {
                assert!(read(settings).unwrap_err().contains("is a credential of the CI job"), "{name}");
            }
        }
        let listed = ["STAGE", "GITHUB_SHA", "CI_COMMIT_TAG", "AWS_KMS_KEY_ID", "CI_CACHE_KEY", "TF_VAR_kms_key"];
        let settings = read(serde_json::json!({"public_env": listed[..2], "terragrunt": {"public_env": listed[2..]}}));
        assert_eq!(Vec::from_iter(settings.unwrap().public_env()), listed);
        for (env, cause) in
            [(serde_json::json!({"A=b": ""}), "NAME: VALUE"), (serde_json::json!({"A": 10}), "in quotes")]
        {
            let error = read(serde_json::json!({"folders": {"a": {"workspace": "a", "env": env}}})).unwrap_err();
            assert!(error.contains(cause), "{error}");
        }
    }

    #[test]
    fn errors_name_the_field() {
        let error = |folders: Value| {
            let settings = serde_json::json!({ "folders": folders });
            serde_json::from_value::<RepositorySettings>(settings).unwrap_err().to_string()
        };
        let unknown = error(serde_json::json!({"a": [{"workspace": "x", "var_file": "a.tfvars"}]}));
        assert!(unknown.contains("unknown field `var_file`, expected one of"), "{unknown}");
        assert!(error(serde_json::json!({"a": 7})).contains("the name or the id of a workspace"));
    }
}
