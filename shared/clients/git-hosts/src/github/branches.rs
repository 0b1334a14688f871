//! The commits of a branch, and how they got there: <https://docs.github.com/en/rest/commits/commits>.

use plangate_base::purpose::CommitId;
use serde::Deserialize;

use super::{GitHub, User, account};
use crate::error::CallError;
use crate::facts::Account;
use crate::history::{BranchUpdate, CommitNode, MAX_COMMITS};
use crate::http::{PAGE, Request};

#[derive(Deserialize)]
struct Comparison {
    total_commits: usize,
    commits: Vec<ListedCommit>,
}

#[derive(Deserialize)]
struct ListedCommit {
    sha: CommitId,
    parents: Vec<Parent>,
    /// Null or empty if no account has the author's email address.
    #[serde(default)]
    author: serde_json::Value,
}

#[derive(Deserialize)]
struct Parent {
    sha: CommitId,
}

#[derive(Deserialize)]
struct RelatedPullRequest {
    number: u64,
    merged_at: Option<String>,
}

impl From<ListedCommit> for CommitNode {
    fn from(commit: ListedCommit) -> Self {
        Self { id: commit.sha, parents: commit.parents.into_iter().map(|parent| parent.sha).collect() }
    }
}

impl GitHub {
    pub(super) async fn read_commits_between(
        &self,
        base: &CommitId,
        head: &CommitId,
    ) -> Result<Option<Vec<CommitNode>>, CallError> {
        let mut commits = Vec::new();
        for page in 1..=MAX_COMMITS / PAGE {
            let path = format!("/compare/{}...{}?per_page={PAGE}&page={page}", base.as_str(), head.as_str());
            let response = self.call(Request::get(path)).await?;
            if response.status == 404 {
                return Ok(None);
            }

            let comparison: Comparison = response.json()?;
            if comparison.total_commits > MAX_COMMITS {
                break;
            }
            commits.extend(comparison.commits);
            if commits.len() >= comparison.total_commits {
                return Ok(Some(commits.into_iter().rev().map(CommitNode::from).collect()));
            }
        }
        Err(CallError::never("too_many_entries"))
    }

    pub(super) async fn read_recent_commits(&self, head: &CommitId) -> Result<Vec<CommitNode>, CallError> {
        Ok(self.list_commits(head, PAGE).await?.into_iter().map(CommitNode::from).collect())
    }

    pub(super) async fn read_commit_author(&self, commit: &CommitId) -> Result<Option<Account>, CallError> {
        // The route for a single commit would also send its diff.
        let commit = self.list_commits(commit, 1).await?.pop().ok_or_else(CallError::unreadable)?;
        Ok(User::deserialize(&commit.author).ok().map(Account::from))
    }

    async fn list_commits(&self, head: &CommitId, count: usize) -> Result<Vec<ListedCommit>, CallError> {
        self.call(Request::get(format!("/commits?sha={}&per_page={count}", head.as_str()))).await?.json()
    }

    pub(super) async fn read_branch_updates(&self, branch: &str) -> Result<Vec<BranchUpdate>, CallError> {
        // GitHub writes zeros for the side on which a branch does not exist.
        let exists = |commit: &CommitId| commit.as_str().bytes().any(|digit| digit != b'0');
        let activities = self.activities(branch).await?.into_iter().filter(|activity| exists(&activity.after));
        let updates = activities.map(|activity| BranchUpdate {
            is_push: matches!(activity.activity_type.as_str(), "push" | "force_push"),
            before: activity.before.filter(exists),
            at: activity.timestamp.map(|at| at.timestamp()),
            after: activity.after,
            by: account(activity.actor),
        });
        Ok(updates.collect())
    }

    pub(super) async fn read_merges_with(&self, commit: &CommitId) -> Result<Vec<u64>, CallError> {
        let related =
            self.list(&format!("/commits/{}/pulls", commit.as_str()), |page: Vec<RelatedPullRequest>| page).await?;
        Ok(related.iter().filter(|one| one.merged_at.is_some()).map(|one| one.number).collect())
    }
}
