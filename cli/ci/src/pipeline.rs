//! What differs between a job of GitHub Actions and one of GitLab CI.

use std::fs::OpenOptions;
use std::io::Write as _;

use plangate_git_hosts::job::{JobPullRequest, github_identity_token};
use serde_json::Value;

use crate::error::JobError;
use crate::log;
use crate::variables::Variables;

const AUDIENCE: &str = "sts.amazonaws.com";

pub(crate) struct Pipeline<'a> {
    pub(crate) variables: &'a Variables,
    pub(crate) host: Host,
    /// The number of the pull request that the job runs for.
    pub(crate) number: Option<u64>,
}

pub(crate) enum Host {
    /// `event` is what has started the job.
    GitHub {
        repository: String,
        event: Value,
    },
    GitLab {
        api: String,
        project: String,
    },
}

impl<'a> Pipeline<'a> {
    pub(crate) fn detect(variables: &'a Variables) -> Result<Self, JobError> {
        if variables.non_empty("GITLAB_CI").is_some() {
            let api = variables.required("CI_API_V4_URL")?;
            let project = variables.required("CI_PROJECT_ID")?;
            let number = variables.get("CI_MERGE_REQUEST_IID").and_then(|number| number.parse().ok());
            return Ok(Self { variables, host: Host::GitLab { api, project }, number });
        }

        let repository = variables.required("GITHUB_REPOSITORY")?;
        let path = variables.required("GITHUB_EVENT_PATH")?;
        let event = std::fs::read(&path).map_err(|source| JobError::file(&path, source))?;
        let event: Value = serde_json::from_slice(&event)?;
        let number = event.pointer("/pull_request/number").and_then(Value::as_u64);
        Ok(Self { variables, host: Host::GitHub { repository, event }, number })
    }

    pub(crate) fn pull_request(&self) -> Option<JobPullRequest> {
        let number = self.number?;
        let token = self.comment_token().unwrap_or_default();
        Some(match &self.host {
            Host::GitHub { repository, .. } => {
                let api = self.variables.non_empty("GITHUB_API_URL");
                let api = api.as_deref().unwrap_or("https://api.github.com");
                let author = self.variables.non_empty("PLANGATE_COMMENT_AUTHOR");
                let author = author.as_deref().unwrap_or("github-actions[bot]");
                JobPullRequest::on_github(api, &token, repository, number, author)
            }
            Host::GitLab { api, project } => JobPullRequest::on_gitlab(api, &token, project, number),
        })
    }

    /// The pull request, unless comments are turned off.
    pub(crate) fn commented_pull_request(&self) -> Option<JobPullRequest> {
        let is_on = self.variables.get("PLANGATE_COMMENT").is_none_or(|value| value == "true");
        if is_on { self.pull_request() } else { None }
    }

    pub(crate) fn comment_token(&self) -> Option<String> {
        self.variables.non_empty("PLANGATE_COMMENT_TOKEN")
    }

    /// The job's OIDC token for AWS. GitHub issues a new one each time.
    pub(crate) fn identity_token(&self) -> Result<String, JobError> {
        let required = |name, setting: &str| {
            let missing = || JobError::Failed(format!("{name} is not set: give the job `{setting}`"));
            self.variables.non_empty(name).ok_or_else(missing)
        };
        match self.host {
            Host::GitHub { .. } => {
                let url = required("ACTIONS_ID_TOKEN_REQUEST_URL", "permissions: id-token: write")?;
                let token = required("ACTIONS_ID_TOKEN_REQUEST_TOKEN", "permissions: id-token: write")?;
                Ok(github_identity_token(&url, &token, AUDIENCE)?)
            }
            Host::GitLab { .. } => {
                required("PLANGATE_ID_TOKEN", &format!("id_tokens: PLANGATE_ID_TOKEN: aud: {AUDIENCE}"))
            }
        }
    }

    pub(crate) fn warn(&self, text: &str) {
        log::print(&match self.host {
            Host::GitHub { .. } => {
                let text = text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A");
                format!("::warning title=plangate::{text}\n")
            }
            Host::GitLab { .. } => format!("plangate: warning: {text}\n"),
        });
    }

    /// Prints text of a plan. GitHub would execute a line of it that starts with `::`.
    pub(crate) fn print_untrusted(&self, text: &str) -> Result<(), JobError> {
        if let Host::GitLab { .. } = self.host {
            log::print(text);
            return Ok(());
        }

        let mut random = [0; 16];
        getrandom::fill(&mut random).map_err(JobError::failed)?;
        let token = hex::encode(random);
        log::print(&format!("::stop-commands::{token}\n{text}::{token}::\n"));
        Ok(())
    }

    /// Adds to the job's summary, which only GitHub has.
    pub(crate) fn add_summary(&self, markdown: &str) -> Result<(), JobError> {
        self.variables.non_empty("GITHUB_STEP_SUMMARY").map_or(Ok(()), |path| append(&path, markdown))
    }
}

pub(crate) fn append(path: &str, text: &str) -> Result<(), JobError> {
    let file = OpenOptions::new().create(true).append(true).open(path);
    file.and_then(|mut file| file.write_all(text.as_bytes())).map_err(|source| JobError::file(path, source))
}
