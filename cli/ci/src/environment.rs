//! Which of the job's variables a child process gets. The child starts what the pull request has chosen.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::path::Path;

use crate::error::JobError;
use crate::variables::Variables;

/// The whole environment of a child process.
pub(crate) type Environment = BTreeMap<String, OsString>;

const JOB_TOKENS: [&str; 7] = [
    "PLANGATE_COMMENT_TOKEN",
    "PLANGATE_ID_TOKEN",
    "PLANGATE_RELEASE_TOKEN",
    "GITHUB_TOKEN",
    "ACTIONS_ID_TOKEN_REQUEST_TOKEN",
    "ACTIONS_RUNTIME_TOKEN",
    "CI_JOB_TOKEN",
];
/// A shorter value occurs in other variables by chance.
const MIN_TOKEN_BYTES: usize = 8;

const SETTINGS: [&str; 12] = [
    "PATH",
    "HOME",
    "TMPDIR",
    "AWS_REGION",
    "AWS_ENDPOINT_URL",
    "PLANGATE_API",
    "PLANGATE_ENGINE",
    "PLANGATE_TERRAGRUNT",
    "PLANGATE_PROVIDER_MIRROR",
    "SSL_CERT_FILE",
    "SSL_CERT_DIR",
    "AWS_CA_BUNDLE",
];
/// The setup actions put a wrapper on PATH, and the engine itself into this directory.
const WRAPPERS: [&str; 2] = ["TOFU_CLI_PATH", "TERRAFORM_CLI_PATH"];
/// From these, plangate reads why the change is made: the commit, the branch, the author and the pull request.
const CHANGE: [&str; 23] = [
    "GITHUB_ACTIONS",
    "GITHUB_EVENT_PATH",
    "GITHUB_REF",
    "GITHUB_REPOSITORY",
    "GITHUB_SERVER_URL",
    "GITHUB_SHA",
    "GITHUB_WORKSPACE",
    "GITLAB_CI",
    "CI_COMMIT_AUTHOR",
    "CI_COMMIT_BEFORE_SHA",
    "CI_COMMIT_BRANCH",
    "CI_COMMIT_MESSAGE",
    "CI_COMMIT_SHA",
    "CI_PROJECT_DIR",
    "CI_PROJECT_URL",
    "CI_DEFAULT_BRANCH",
    "CI_MERGE_REQUEST_TARGET_BRANCH_NAME",
    "CI_MERGE_REQUEST_IID",
    "CI_MERGE_REQUEST_PROJECT_URL",
    "CI_MERGE_REQUEST_SOURCE_BRANCH_NAME",
    "CI_MERGE_REQUEST_SOURCE_BRANCH_SHA",
    "CI_MERGE_REQUEST_TITLE",
    "CI_MERGE_REQUEST_DRAFT",
];
/// In any case of letters.
const PROXIES: [&str; 4] = ["HTTPS_PROXY", "HTTP_PROXY", "ALL_PROXY", "NO_PROXY"];
/// Private modules are fetched with these, as on any other machine.
const MODULE_PREFIXES: [&str; 4] = ["TF_TOKEN_", "TF_CLI_CONFIG_FILE", "GIT_", "SSH_AUTH_SOCK"];
/// The CLI reads these, and refuses what would change the plan.
const ENGINE_PREFIXES: [&str; 2] = ["TF_CLI_ARGS", "TF_WORKSPACE"];
const TERRAGRUNT_PREFIXES: [&str; 2] = ["TG_", "TERRAGRUNT_"];

/// The longest session name that STS takes.
const MAX_SESSION_CHARS: usize = 64;

/// All but the job's tokens and their copies, such as GitLab's `CI_REPOSITORY_URL`. Reading a plan file can need any other variable.
pub(crate) fn for_review(job: &Variables) -> Environment {
    let mut tokens = job_tokens(job);
    tokens.retain(|token| token.len() >= MIN_TOKEN_BYTES);

    job.iter()
        .filter(|(name, value)| !JOB_TOKENS.contains(name) && !contains_any(value, &tokens))
        .map(|(name, value)| (name.to_owned(), value.to_owned()))
        .collect()
}

/// The environment of a proposal, before the repository has said which variables are public.
pub(crate) struct ProposalEnvironment<'a> {
    job: &'a Variables,
    /// What the CLI needs, and the job's identity.
    pub(crate) needed: Environment,
    /// The names in `module-env`.
    module_names: Vec<String>,
}

impl<'a> ProposalEnvironment<'a> {
    pub(crate) fn new(job: &'a Variables, identity_file: &Path) -> Result<Self, JobError> {
        let mut needed: Environment = job
            .iter()
            .filter(|(name, value)| !value.is_empty() && is_needed(name))
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .collect();

        // Scanners and the search for variants need a plan of each workspace at once. The apply of a later layer has none yet.
        if job.non_empty("PLANGATE_PLAN_JSON").is_none() && !job.searches_variants() {
            needed.insert("PLANGATE_PLAN_ONCE".into(), "true".into());
        }
        needed.insert("NO_COLOR".into(), "1".into());
        needed.insert("AWS_WEB_IDENTITY_TOKEN_FILE".into(), identity_file.into());
        needed.insert("AWS_ROLE_ARN".into(), job.required("PLANGATE_ROLE")?.into());
        needed.insert("AWS_ROLE_SESSION_NAME".into(), session_name(job).into());

        let module_names = module_names(job)?;
        needed.retain(|name, _| !module_names.contains(name));
        Ok(Self { job, needed, module_names })
    }

    /// Adds the variables for modules, the `public` ones, and the names of all that stay out.
    pub(crate) fn complete(self, public: &[String], mut warn: impl FnMut(&str)) -> Environment {
        let Self { job, needed: mut given, module_names } = self;
        let mut tokens = job_tokens(job);

        for name in &module_names {
            let Some(value) = job.non_empty(name) else {
                warn(&format!(
                    "{name} is listed in `module-env`, but is not set, so remote modules are downloaded without it"
                ));
                continue;
            };
            // The CLI removes the prefix for the download, and hides these variables from all else.
            given.insert(format!("PLANGATE_MODULE_ENV_{name}"), value.clone().into());
            if value.len() >= MIN_TOKEN_BYTES {
                tokens.push(value);
            }
        }

        for name in public {
            if name == "AWS_REGION" {
                warn(
                    "AWS_REGION is listed in `public_env`, but in this job it is the region of plangate. To give a \
                     Terragrunt unit another region, set it under `env` in plangate.yaml",
                );
            }
            let value = job.get_os(name);
            if module_names.contains(name) || value.is_some_and(|value| contains_any(value, &tokens)) {
                warn(&format!(
                    "{name} is listed in `public_env`, but is not passed to plangate because it contains one of the job's tokens"
                ));
            } else if let Some(value) = value {
                given.entry(name.clone()).or_insert_with(|| value.to_owned());
            }
        }

        let withheld: Vec<&str> = job
            .iter()
            .filter(|(name, value)| !given.contains_key(*name) && !is_empty_setting(name, value))
            .map(|(name, _)| name)
            .collect();
        given.insert("PLANGATE_WITHHELD_ENV".into(), withheld.join(" ").into());
        given
    }
}

fn job_tokens(job: &Variables) -> Vec<String> {
    JOB_TOKENS.iter().filter_map(|name| job.trimmed(name)).collect()
}

fn contains_any(value: &OsStr, tokens: &[String]) -> bool {
    let value = value.to_string_lossy();
    tokens.iter().any(|token| value.contains(token))
}

fn is_needed(name: &str) -> bool {
    SETTINGS.contains(&name)
        || WRAPPERS.contains(&name)
        || CHANGE.contains(&name)
        || is_proxy(name)
        || has_prefix(name, &MODULE_PREFIXES)
        || has_prefix(name, &ENGINE_PREFIXES)
}

fn is_proxy(name: &str) -> bool {
    PROXIES.iter().any(|proxy| proxy.eq_ignore_ascii_case(name))
}

fn has_prefix(name: &str, prefixes: &[&str]) -> bool {
    prefixes.iter().any(|prefix| name.starts_with(prefix))
}

/// An empty setting of the engine or of Terragrunt is none.
fn is_empty_setting(name: &str, value: &OsStr) -> bool {
    value.is_empty() && (has_prefix(name, &ENGINE_PREFIXES) || has_prefix(name, &TERRAGRUNT_PREFIXES))
}

fn session_name(job: &Variables) -> String {
    let pipeline = job.non_empty("GITHUB_RUN_ID").or_else(|| job.non_empty("CI_PIPELINE_ID"));
    format!("plangate-{}", pipeline.as_deref().unwrap_or("pipeline"))
        .chars()
        .map(|c| if c.is_ascii_alphanumeric() || "_+=,.@-".contains(c) { c } else { '-' })
        .take(MAX_SESSION_CHARS)
        .collect()
}

fn module_names(job: &Variables) -> Result<Vec<String>, JobError> {
    let listed = job.get("PLANGATE_MODULE_ENV").unwrap_or_default().replace(',', " ");
    let names: Vec<String> = listed.split_whitespace().map(str::to_owned).collect();

    // The message does not repeat the entry, which can be `NAME=secret`.
    if !names.iter().all(|name| can_name_credential(name)) {
        return Err(JobError::failed(
            "`module-env` (PLANGATE_MODULE_ENV) must list only names of credential variables, such as `GH_TOKEN`. Set \
             their values under `env`",
        ));
    }
    Ok(names)
}

fn can_name_credential(name: &str) -> bool {
    let is_name =
        name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') && !name.starts_with(|c: char| c.is_ascii_digit());
    is_name && !is_proxy(name) && !["PATH", "HOME"].contains(&name)
}
