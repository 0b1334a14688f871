//! GitHub, as a GitHub App.

mod app;
mod branches;
mod buttons;
mod check_runs;
mod comments;
mod history;
mod known_answers;
pub(crate) mod probe;
mod pull_requests;
mod reviews;
mod trees;

use std::sync::{Arc, Mutex, PoisonError};

use async_trait::async_trait;
use plangate_base::purpose::{CommitId, RepositoryName};
use plangate_base::time::Timestamp;
use plangate_http::Token;
use plangate_http::address::encoded;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::json;

use app::RepositoryToken;
pub use app::{AppSigner, GitHubApp};
pub(crate) use buttons::is_button;

use crate::GitHost;
use crate::checks::Check;
use crate::error::{CallError, ClientError};
use crate::facts::{Account, Comment, Decision, LastEdit, PullRequestFacts, Readiness, WrittenComment};
use crate::history::{BranchUpdate, CommitNode, Contributors};
use crate::http::{Answer, Request, all_pages, now};
use crate::rate_limits::RateLimits;
use crate::status::{ShownStatus, Status};
use crate::tree::{Directory, TreeEntry};

/// How long before its end a token is renewed, in seconds.
const RENEWED_BEFORE: u64 = 300;

/// A repository on GitHub. It keeps its token, so that a process should keep the client.
#[derive(Debug)]
pub struct GitHub {
    app: GitHubApp,
    /// `/repos/OWNER/NAME`.
    path: String,
    owner: String,
    name: String,
    token: Mutex<Option<RepositoryToken>>,
    limits: Arc<RateLimits>,
}

#[derive(Deserialize)]
struct Settings {
    default_branch: String,
}

/// An account. GitHub has none for people who have deleted theirs.
#[derive(Debug, Clone, Deserialize)]
struct User {
    id: u64,
    login: String,
    #[serde(default)]
    r#type: String,
}

impl User {
    fn is_bot(&self) -> bool {
        self.r#type == "Bot"
    }
}

impl From<User> for Account {
    fn from(user: User) -> Self {
        Self { id: user.id, login: user.login }
    }
}

/// The account of somebody who has deleted theirs.
fn account(user: Option<User>) -> Account {
    user.map_or_else(Account::unknown, Account::from)
}

impl GitHub {
    /// The repository with this name, such as `github.com/acme/infrastructure`.
    ///
    /// # Errors
    /// The name has no owner, or a part too many.
    pub fn new(app: &GitHubApp, repository: &RepositoryName) -> Result<Self, ClientError> {
        let parts: Vec<&str> = repository.as_str().split('/').collect();
        let [_, owner, name] = parts.as_slice() else {
            return Err(ClientError::Repository(repository.to_string()));
        };
        Ok(Self {
            app: app.clone(),
            path: format!("/repos/{}/{}", encoded(owner), encoded(name)),
            owner: (*owner).to_owned(),
            name: (*name).to_owned(),
            token: Mutex::default(),
            limits: app.limits_of(owner),
        })
    }

    /// Calls the API. The path follows that of the repository.
    async fn call(&self, request: Request) -> Result<Answer, CallError> {
        let request = request.below(&self.path);
        let known = self.app.known.find(&request);
        let sent = request.clone().unless(known.as_ref());
        let answer = match self.limits.send(&self.app.api, &self.token().await?, sent.clone()).await {
            // Somebody has revoked the token, or has changed the permissions of the App.
            Err(error) if error.code() == "http_401" => {
                *self.token.lock().unwrap_or_else(PoisonError::into_inner) = None;
                self.limits.send(&self.app.api, &self.token().await?, sent).await?
            }
            answer => answer?,
        };
        match known {
            Some(known) if answer.status == 304 => Ok(known),
            _ => {
                self.app.known.keep(&request, &answer);
                Ok(answer)
            }
        }
    }

    async fn token(&self) -> Result<Token, CallError> {
        let known = self.token.lock().unwrap_or_else(PoisonError::into_inner).clone();
        if let Some(known) = known.filter(|known| known.ends > now() + RENEWED_BEFORE) {
            return Ok(known.token);
        }
        let permissions =
            json!({ "checks": "write", "contents": "read", "pull_requests": "write", "statuses": "read" });
        let renewed = self.app.repository_token(&self.path, &self.name, permissions).await?;
        let token = renewed.token.clone();
        *self.token.lock().unwrap_or_else(PoisonError::into_inner) = Some(renewed);
        Ok(token)
    }

    /// The entries of all pages of a list. `entries` takes them out of the answer `A`.
    async fn list<A: DeserializeOwned, T>(&self, path: &str, entries: fn(A) -> Vec<T>) -> Result<Vec<T>, CallError> {
        all_pages(path, |request| self.call(request), entries, |_| false).await
    }
}

#[async_trait]
impl GitHost for GitHub {
    async fn pull_request(&self, number: u64) -> Result<Option<PullRequestFacts>, CallError> {
        self.read_pull_request(number).await
    }

    async fn changed_pull_requests(&self, since: Timestamp) -> Result<Vec<u64>, CallError> {
        self.read_changed(since).await
    }

    fn reserved_for(&self) -> Option<u32> {
        self.limits.reserved_for()
    }

    async fn readiness(&self, pull_request: &PullRequestFacts) -> Result<Readiness, CallError> {
        let mut reviews = self.reviews(pull_request).await?;
        let mut context = reviews::ReviewContext::default();
        // After the merge, the review of somebody who has left can still count.
        let may_count_leaver = pull_request.merged_as.is_some() && !reviews.approved_without_access.is_empty();
        if !reviews.approved_by.is_empty() || may_count_leaver {
            context = self.review_context(pull_request.number).await?;
            self.drop_moved_approvals(pull_request, &context, &mut reviews).await?;
        }

        let is_approved = !reviews.approved_by.is_empty();
        let decision =
            if is_approved { Some(self.decision(pull_request, &context, reviews.approvals).await?) } else { None };
        Ok(Readiness {
            review_required: decision == Some(Decision::ReviewRequired),
            reviewers_unknown: decision == Some(Decision::Unknown),
            target_changes: context.target_changes,
            approved_by: reviews.approved_by,
            approved_at: reviews.approved_at,
            approved_without_access: reviews.approved_without_access,
            changes_requested: reviews.changes_requested,
            is_behind: self.is_behind(pull_request).await?,
            checks: self.other_checks(&pull_request.head).await?,
        })
    }

    async fn pushers(&self, pull_request: &PullRequestFacts) -> Result<Vec<Account>, CallError> {
        self.read_pushers(pull_request).await
    }

    fn tells_merges_from_pushes(&self) -> bool {
        true
    }

    async fn last_edit(&self, comment: u64) -> Result<Option<LastEdit>, CallError> {
        self.read_last_edit(comment).await
    }

    async fn merge_checks(&self, _pull_request: &PullRequestFacts, commit: &CommitId) -> Result<Vec<Check>, CallError> {
        self.other_checks(commit).await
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

    async fn queued_as(&self, pull_request: &PullRequestFacts) -> Result<Vec<CommitId>, CallError> {
        self.merge_groups(pull_request).await
    }

    async fn file(&self, path: &str, at: &str) -> Result<Option<Vec<u8>>, CallError> {
        self.read_file(path, at).await
    }

    async fn directory(&self, _commit: &CommitId, _path: &str, entry: &TreeEntry) -> Result<Directory, CallError> {
        self.read_directory(entry).await
    }

    async fn comments(&self, number: u64, since: Timestamp) -> Result<Vec<Comment>, CallError> {
        self.read_comments(number, since).await
    }

    async fn write_comment(&self, number: u64, existing: Option<u64>, text: &str) -> Result<WrittenComment, CallError> {
        self.put_comment(number, existing, text).await
    }

    async fn react(&self, _number: u64, comment: u64, done: bool) -> Result<(), CallError> {
        self.put_reaction(comment, done).await
    }

    async fn statuses(&self, pull_request: &PullRequestFacts) -> Result<Vec<ShownStatus>, CallError> {
        self.own_check_runs(&pull_request.head).await
    }

    async fn set_status(
        &self,
        pull_request: &PullRequestFacts,
        status: &Status,
        shown: Option<&ShownStatus>,
    ) -> Result<(), CallError> {
        self.put_check_run(pull_request, status, shown).await
    }
}
