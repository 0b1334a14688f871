//! The people behind the commits of a merge request, and the order of commits.

use plangate_base::purpose::CommitId;
use plangate_http::address::encoded;
use serde::Deserialize;
use serde_json::{Value, json};

use super::GitLab;
use crate::error::CallError;
use crate::facts::{Account, PullRequestFacts};
use crate::history::Contributors;
use crate::http::Request;

/// The REST API has only the addresses of authors, and not their accounts.
const AUTHORS: &str = "query($project: ID!, $iid: String!) { project(fullPath: $project) { mergeRequest(iid: $iid) \
                       { commits(first: 100) { pageInfo { hasNextPage } nodes { sha author { id username } } } } } }";

#[derive(Deserialize)]
struct Commit {
    id: CommitId,
}

#[derive(Deserialize)]
struct Branch {
    commit: Commit,
}

impl GitLab {
    pub(super) async fn read_branch_head(&self, branch: &str) -> Result<Option<CommitId>, CallError> {
        let answer = self.call(Request::get(format!("/repository/branches/{}", encoded(branch)))).await?;
        if answer.status == 404 {
            return Ok(None);
        }
        Ok(Some(answer.json::<Branch>()?.commit.id))
    }

    pub(super) async fn read_contributors(&self, pull_request: &PullRequestFacts) -> Result<Contributors, CallError> {
        let variables = json!({ "project": self.name, "iid": pull_request.number.to_string() });
        let request = Request::post("/graphql", json!({ "query": AUTHORS, "variables": variables }));
        let answer: Value = self.graphql.send(&self.token, request).await?.json()?;
        let commits = answer.pointer("/data/project/mergeRequest/commits").ok_or_else(CallError::unreadable)?;
        let nodes = commits.get("nodes").and_then(Value::as_array).ok_or_else(CallError::unreadable)?;
        let mut authors = Vec::new();
        for node in nodes {
            let Some(author) = author(node) else { continue };
            let commit = node.get("sha").and_then(|sha| CommitId::deserialize(sha).ok());
            authors.push((commit.ok_or_else(CallError::unreadable)?, author));
        }

        let is_cut = commits.pointer("/pageInfo/hasNextPage") != Some(&Value::Bool(false));
        let mut pushers = Vec::from_iter(is_cut.then(Account::unknown));
        pushers
            .extend(self.noted(pull_request.number, is_push).await?.into_iter().map(|(user, _)| Account::from(user)));
        Ok(Contributors { authors, pushers })
    }

    pub(super) async fn has_ancestor(&self, commit: &CommitId, ancestor: &CommitId) -> Result<bool, CallError> {
        let path = format!("/repository/merge_base?refs%5B%5D={}&refs%5B%5D={}", ancestor.as_str(), commit.as_str());
        let answer = self.call(Request::get(path)).await?;
        Ok(!matches!(answer.status, 400 | 404) && answer.json::<Commit>()?.id == *ancestor)
    }
}

/// The id is like `gid://gitlab/User/7`.
pub(super) fn author(commit: &Value) -> Option<Account> {
    let id = commit.pointer("/author/id")?.as_str()?.rsplit('/').next()?.parse().ok()?;
    Some(Account { id, login: commit.pointer("/author/username")?.as_str()?.to_owned() })
}

/// `added 2 commits`
fn is_push(note: &str) -> bool {
    note.starts_with("added ") && matches!(note.split_whitespace().nth(2), Some("commit" | "commits"))
}
