//! GitLab, with an access token. Its merge requests are called pull requests here, and its notes comments.

mod branches;
mod history;
mod merge_requests;
mod notes;
mod reviews;
mod statuses;
mod trees;

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use http::Uri;
use plangate_base::purpose::{CommitId, RepositoryName};
use plangate_base::time::Timestamp;
use plangate_http::Token;
use plangate_http::address::encoded;
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::GitHost;
use crate::checks::Check;
use crate::error::{CallError, ClientError};
use crate::facts::{Account, Comment, LastEdit, PullRequestFacts, Readiness, WrittenComment};
use crate::history::{BranchUpdate, CommitNode, Contributors, unbroken_chain};
use crate::http::{Answer, Api, Request, all_pages};
use crate::rate_limits::RateLimits;
use crate::status::{ShownStatus, Status};
use crate::tree::{Directory, TreeEntry};

/// GitLab at its address. The clients of all projects share its connections.
#[derive(Debug, Clone)]
pub struct GitLabServer {
    api: Api,
    graphql: Api,
    limits: Arc<RateLimits>,
    host: String,
    /// What the names of its projects begin with, such as `gitlab.com/`.
    root: String,
}

/// A project on GitLab.
#[derive(Debug, Clone)]
pub struct GitLab {
    api: Api,
    graphql: Api,
    limits: Arc<RateLimits>,
    token: Token,
    /// The groups and the project.
    name: String,
    /// `/projects/PATH`, with the path of the groups and the project as one part.
    path: String,
}

#[derive(Debug, Deserialize)]
struct User {
    id: u64,
    username: String,
}

impl User {
    fn is_bot(&self) -> bool {
        is_bot(&self.username)
    }
}

/// Whether an account belongs to an access token of a project or group. Only its name tells that:
/// <https://docs.gitlab.com/user/project/settings/project_access_tokens>.
pub(crate) fn is_bot(username: &str) -> bool {
    let rest = username.strip_prefix("project_").or_else(|| username.strip_prefix("group_"));
    let number = rest.and_then(|rest| rest.split_once("_bot")).map(|(number, _)| number);
    number.is_some_and(|number| !number.is_empty() && number.bytes().all(|b| b.is_ascii_digit()))
}

impl From<User> for Account {
    fn from(user: User) -> Self {
        Self { id: user.id, login: user.username }
    }
}

#[derive(Deserialize)]
struct Project {
    id: u64,
}

#[derive(Deserialize)]
struct Settings {
    default_branch: String,
}

impl GitLabServer {
    /// GitLab at `url`, such as `https://gitlab.com` or `https://example.com/gitlab`. Each call takes at most `within`.
    ///
    /// # Errors
    /// The address is invalid or not protected.
    pub fn new(url: &str, within: Duration) -> Result<Self, ClientError> {
        let invalid = || ClientError::Address(url.to_owned());
        let address: Uri = url.trim().parse().map_err(|_| invalid())?;
        let host = address.host().ok_or_else(invalid)?.to_owned();
        let root = format!("{host}{}/", address.path().trim_end_matches('/'));
        let at =
            |path| Api::new(&format!("{}{path}", url.trim().trim_end_matches('/')), "application/json", None, within);
        Ok(Self { api: at("/api/v4")?, graphql: at("/api")?, limits: Arc::default(), host, root })
    }

    /// The name of its host.
    pub fn host(&self) -> &str {
        &self.host
    }
}

impl GitLab {
    /// The project with this name, such as `gitlab.com/acme/platform/infrastructure`.
    ///
    /// # Errors
    /// The project is not below the address of the server.
    pub fn new(server: &GitLabServer, token: &Token, repository: &RepositoryName) -> Result<Self, ClientError> {
        // The table has the names of repositories in small letters.
        let below = repository.as_str().split_at_checked(server.root.len());
        let project = below.filter(|(root, path)| root.eq_ignore_ascii_case(&server.root) && path.contains('/'));
        let (_, project) = project.ok_or_else(|| ClientError::Repository(repository.to_string()))?;
        Ok(Self {
            api: server.api.clone(),
            graphql: server.graphql.clone(),
            limits: server.limits.clone(),
            name: project.to_owned(),
            token: token.clone(),
            path: format!("/projects/{}", encoded(project)),
        })
    }

    /// Calls the API. The path follows that of the project.
    async fn call(&self, request: Request) -> Result<Answer, CallError> {
        let mut answer = self.limits.send(&self.api, &self.token, request.clone().below(&self.path)).await?;
        if answer.status == 405 {
            // After a project was moved, GitLab redirects only what reads. The rest needs the project's number:
            // https://docs.gitlab.com/api/rest
            let project = self.api.send(&self.token, Request::get(self.path.as_str())).await?;
            let Project { id } = project.json()?;
            answer = self.limits.send(&self.api, &self.token, request.below(&format!("/projects/{id}"))).await?;
        }
        // GitLab answers the same if the token may not read the project.
        if answer.status == 404 && answer.message().contains("Project Not Found") {
            return Err(CallError::never("no_such_project_or_no_permission"));
        }
        Ok(answer)
    }

    async fn list<T: DeserializeOwned>(&self, path: &str) -> Result<Vec<T>, CallError> {
        all_pages(path, |request| self.call(request), |entries: Vec<T>| entries, |_| false).await
    }
}

#[async_trait]
impl GitHost for GitLab {
    async fn pull_request(&self, number: u64) -> Result<Option<PullRequestFacts>, CallError> {
        self.read_merge_request(number).await
    }

    async fn changed_pull_requests(&self, since: Timestamp) -> Result<Vec<u64>, CallError> {
        self.read_changed(since).await
    }

    fn reserved_for(&self) -> Option<u32> {
        self.limits.reserved_for()
    }

    async fn readiness(&self, pull_request: &PullRequestFacts) -> Result<Readiness, CallError> {
        let approvals = self.approvals(pull_request).await?;
        Ok(Readiness {
            changes_requested: self.changes_requested(pull_request).await?,
            is_behind: self.is_behind(pull_request).await?,
            checks: self.other_checks(pull_request).await?,
            ..approvals
        })
    }

    async fn last_edit(&self, comment: u64) -> Result<Option<LastEdit>, CallError> {
        self.read_last_edit(comment).await
    }

    async fn merge_checks(&self, pull_request: &PullRequestFacts, commit: &CommitId) -> Result<Vec<Check>, CallError> {
        self.read_merge_checks(pull_request, commit).await
    }

    async fn commits_between(&self, base: &CommitId, head: &CommitId) -> Result<Option<Vec<CommitNode>>, CallError> {
        self.read_commits_between(base, head).await
    }

    async fn recent_commits(&self, head: &CommitId) -> Result<Vec<CommitNode>, CallError> {
        self.read_recent_commits(head).await
    }

    async fn branch_updates(&self, branch: &str) -> Result<Vec<BranchUpdate>, CallError> {
        self.read_branch_updates(branch).await
    }

    async fn pushes_up_to(&self, branch: &str, head: &CommitId) -> Result<Option<Vec<BranchUpdate>>, CallError> {
        Ok(unbroken_chain(self.updates_since_creation(branch).await?, head))
    }

    async fn merges_with(&self, commit: &CommitId) -> Result<Vec<u64>, CallError> {
        self.read_merges_with(commit).await
    }

    async fn commit_author(&self, commit: &CommitId) -> Result<Option<Account>, CallError> {
        self.read_commit_author(commit).await
    }

    async fn contributors(&self, pull_request: &PullRequestFacts) -> Result<Contributors, CallError> {
        self.read_contributors(pull_request).await
    }

    async fn contains(&self, commit: &CommitId, ancestor: &CommitId) -> Result<bool, CallError> {
        self.has_ancestor(commit, ancestor).await
    }

    async fn branch_head(&self, branch: &str) -> Result<Option<CommitId>, CallError> {
        self.read_branch_head(branch).await
    }

    async fn default_branch(&self) -> Result<String, CallError> {
        self.call(Request::get("")).await?.json().map(|Settings { default_branch }| default_branch)
    }

    /// A merge train has a pipeline of the merge request, which gets the statuses anyway.
    async fn queued_as(&self, _pull_request: &PullRequestFacts) -> Result<Vec<CommitId>, CallError> {
        Ok(Vec::new())
    }

    /// For a status without one, GitLab makes a second pipeline, which never ends.
    fn awaits_pipeline(&self, pull_request: &PullRequestFacts) -> bool {
        pull_request.pipeline.is_none()
    }

    async fn file(&self, path: &str, at: &str) -> Result<Option<Vec<u8>>, CallError> {
        let path = format!("/repository/files/{}/raw?ref={}", encoded(path), encoded(at));
        let answer = self.call(Request::get(path)).await?;
        if answer.status == 404 {
            return Ok(None);
        }
        answer.success()?;
        Ok(Some(answer.body))
    }

    async fn directory(&self, commit: &CommitId, path: &str, _entry: &TreeEntry) -> Result<Directory, CallError> {
        self.read_directory(commit, path).await
    }

    async fn comments(&self, number: u64, since: Timestamp) -> Result<Vec<Comment>, CallError> {
        self.read_notes(number, since).await
    }

    async fn write_comment(&self, number: u64, existing: Option<u64>, text: &str) -> Result<WrittenComment, CallError> {
        self.put_note(number, existing, text).await
    }

    async fn react(&self, number: u64, comment: u64, done: bool) -> Result<(), CallError> {
        self.put_emoji(number, comment, done).await
    }

    async fn statuses(&self, pull_request: &PullRequestFacts) -> Result<Vec<ShownStatus>, CallError> {
        self.own_statuses(pull_request).await
    }

    async fn set_status(
        &self,
        pull_request: &PullRequestFacts,
        status: &Status,
        shown: Option<&ShownStatus>,
    ) -> Result<(), CallError> {
        self.put_status(pull_request, status, shown).await
    }
}
