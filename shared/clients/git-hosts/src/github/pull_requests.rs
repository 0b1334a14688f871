//! Pull requests, their distance to the target branch, and files.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_http::address::encoded;
use serde::Deserialize;

use super::{GitHub, User, account};
use crate::error::CallError;
use crate::facts::{Account, PullRequestFacts};
use crate::http::{Request, all_pages};
use crate::moment::Moment;

#[derive(Deserialize)]
struct PullRequest {
    number: u64,
    title: String,
    state: String,
    merged: bool,
    #[serde(default)]
    draft: bool,
    html_url: Option<String>,
    merge_commit_sha: Option<CommitId>,
    user: Option<User>,
    merged_by: Option<User>,
    head: Side,
    base: Side,
    stack: Option<Stack>,
}

/// Pull requests that build on each other. All of them are merged into the base of the stack.
#[derive(Deserialize)]
struct Stack {
    base: StackBase,
}

#[derive(Deserialize)]
struct StackBase {
    r#ref: String,
}

#[derive(Deserialize)]
struct Side {
    sha: CommitId,
    r#ref: String,
    /// None if the repository was deleted.
    repo: Option<Repository>,
}

#[derive(Deserialize)]
struct Repository {
    id: u64,
}

#[derive(Deserialize)]
struct Comparison {
    behind_by: u64,
}

#[derive(Deserialize)]
struct File {
    r#type: String,
    #[serde(default)]
    encoding: String,
    #[serde(default)]
    content: String,
}

#[derive(Deserialize)]
struct Listed {
    number: u64,
    updated_at: Moment,
}

impl GitHub {
    pub(super) async fn read_changed(&self, since: Timestamp) -> Result<Vec<u64>, CallError> {
        let (path, is_old) =
            ("/pulls?state=all&sort=updated&direction=desc", |one: &Listed| one.updated_at.timestamp() < since);
        let listed = all_pages(path, |request| self.call(request), |page: Vec<Listed>| page, is_old).await?;
        Ok(listed.iter().filter(|one| !is_old(one)).map(|one| one.number).collect())
    }

    pub(super) async fn read_pull_request(&self, number: u64) -> Result<Option<PullRequestFacts>, CallError> {
        let answer = self.call(Request::get(format!("/pulls/{number}"))).await?;
        if answer.status == 404 {
            // GitHub answers the same if the App may no longer read the repository.
            let repository = self.call(Request::get("")).await?;
            return if repository.status == 404 { Err(CallError::never("app_not_installed")) } else { Ok(None) };
        }
        let pull_request: PullRequest = answer.json()?;
        let repository = |side: &Side| side.repo.as_ref().map(|repository| repository.id);
        let base = &pull_request.base.r#ref;
        let target_branch = pull_request.stack.map_or_else(|| base.clone(), |stack| stack.base.r#ref);
        Ok(Some(PullRequestFacts {
            number: pull_request.number,
            title: pull_request.title,
            is_open: pull_request.state == "open",
            is_draft: pull_request.draft,
            address: pull_request.html_url,
            // Before a merge, this is a commit that GitHub has made to try it.
            merged_as: if pull_request.merged { pull_request.merge_commit_sha } else { None },
            is_merge_unknown: false,
            is_from_fork: repository(&pull_request.head).is_none_or(|id| Some(id) != repository(&pull_request.base)),
            head: pull_request.head.sha,
            branch: pull_request.head.r#ref,
            stacked_on: (*base != target_branch).then(|| base.clone()),
            target_branch,
            author: account(pull_request.user),
            merged_by: pull_request.merged_by.map(Account::from),
            pipeline: None,
        }))
    }

    /// Whether the target branch has commits that the pull request lacks. That is of no interest after the merge.
    pub(super) async fn is_behind(&self, pull_request: &PullRequestFacts) -> Result<bool, CallError> {
        if pull_request.merged_as.is_some() {
            return Ok(false);
        }
        let (target, head) = (encoded(&pull_request.target_branch), pull_request.head.as_str());
        // Only the first page has the changed files.
        let comparison = self.call(Request::get(format!("/compare/{target}...{head}?per_page=1&page=2"))).await?;
        let Comparison { behind_by } = comparison.json()?;
        Ok(behind_by > 0)
    }

    pub(super) async fn has_ancestor(&self, commit: &CommitId, ancestor: &CommitId) -> Result<bool, CallError> {
        let path = format!("/compare/{}...{}?per_page=1&page=2", ancestor.as_str(), commit.as_str());
        let answer = self.call(Request::get(path)).await?;
        Ok(answer.status != 404 && answer.json::<Comparison>()?.behind_by == 0)
    }

    pub(super) async fn read_file(&self, path: &str, at: &str) -> Result<Option<Vec<u8>>, CallError> {
        let path: Vec<String> = path.split('/').map(encoded).collect();
        let answer = self.call(Request::get(format!("/contents/{}?ref={}", path.join("/"), encoded(at)))).await?;
        // A folder is a list.
        if answer.status == 404 || answer.body.starts_with(b"[") {
            return Ok(None);
        }
        let file: File = answer.json()?;
        if file.r#type != "file" {
            return Ok(None);
        }
        if file.encoding != "base64" {
            // GitHub leaves out the content of files with more than a megabyte.
            return Err(CallError::never("file_too_long"));
        }
        let content: String = file.content.split_ascii_whitespace().collect();
        STANDARD.decode(content).map(Some).map_err(|_| CallError::unreadable())
    }
}
