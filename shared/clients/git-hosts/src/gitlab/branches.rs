//! The commits of a branch, and how they got there: <https://docs.gitlab.com/api/commits>, <https://docs.gitlab.com/api/events>.

use plangate_base::purpose::CommitId;
use serde::Deserialize;
use serde_json::{Value, json};

use super::history::author;
use super::{GitLab, User};
use crate::error::CallError;
use crate::facts::Account;
use crate::history::{BranchUpdate, CommitNode, MAX_COMMITS};
use crate::http::{PAGE, Request};
use crate::moment::Moment;

const COMMIT_AUTHOR: &str = "query($project: ID!, $ref: String!) { project(fullPath: $project) { repository { tree(ref: $ref) \
                             { lastCommit { author { id username } } } } } }";

/// How many pages of a project's pushes are searched for the creation of a branch.
const MAX_EVENT_PAGES: usize = 10;

#[derive(Deserialize)]
struct ListedCommit {
    id: CommitId,
    parent_ids: Vec<CommitId>,
}

#[derive(Deserialize)]
struct PushEvent {
    author: Option<User>,
    push_data: Option<PushData>,
    created_at: Option<Moment>,
}

impl PushEvent {
    fn into_update(self, branch: &str) -> Option<BranchUpdate> {
        let push = self.push_data.filter(|push| push.ref_type == "branch" && push.r#ref.as_deref() == Some(branch))?;
        let by = self.author.map_or_else(Account::unknown, Account::from);
        let at = self.created_at.map(Moment::timestamp);
        Some(BranchUpdate { before: push.commit_from, after: push.commit_to?, by, is_push: false, at })
    }
}

/// A push of many refs at once names none of them.
#[derive(Deserialize)]
struct PushData {
    ref_type: String,
    r#ref: Option<String>,
    commit_from: Option<CommitId>,
    commit_to: Option<CommitId>,
}

#[derive(Deserialize)]
struct RelatedMergeRequest {
    iid: u64,
    state: String,
}

impl GitLab {
    pub(super) async fn read_commits_between(
        &self,
        base: &CommitId,
        head: &CommitId,
    ) -> Result<Option<Vec<CommitNode>>, CallError> {
        let range = format!("{}..{}", base.as_str(), head.as_str());
        let mut commits = Vec::new();
        for page in 1..=MAX_COMMITS / PAGE + 1 {
            let listed = self.list_commits(&range, page).await?;
            let is_last = listed.len() < PAGE;
            commits.extend(listed);
            if is_last {
                // The list is also empty if GitLab does not know one of the commits.
                let is_known = !commits.is_empty() || self.has_ancestor(base, head).await?;
                return Ok(is_known.then_some(commits));
            }
        }
        Err(CallError::never("too_many_entries"))
    }

    pub(super) async fn read_recent_commits(&self, head: &CommitId) -> Result<Vec<CommitNode>, CallError> {
        self.list_commits(head.as_str(), 1).await
    }

    async fn list_commits(&self, revisions: &str, page: usize) -> Result<Vec<CommitNode>, CallError> {
        let path = format!("/repository/commits?ref_name={revisions}&per_page={PAGE}&page={page}");
        let listed: Vec<ListedCommit> = self.call(Request::get(path)).await?.json()?;
        Ok(listed.into_iter().map(|commit| CommitNode { id: commit.id, parents: commit.parent_ids }).collect())
    }

    pub(super) async fn read_commit_author(&self, commit: &CommitId) -> Result<Option<Account>, CallError> {
        let variables = json!({ "project": self.name, "ref": commit.as_str() });
        let request = Request::post("/graphql", json!({ "query": COMMIT_AUTHOR, "variables": variables }));
        let response: Value = self.graphql.send(&self.token, request).await?.json()?;
        response.pointer("/data/project/repository/tree/lastCommit").map(author).ok_or_else(CallError::unreadable)
    }

    /// GitLab cannot filter by branch, so these are among the newest hundred pushes to the project.
    pub(super) async fn read_branch_updates(&self, branch: &str) -> Result<Vec<BranchUpdate>, CallError> {
        let events: Vec<PushEvent> =
            self.call(Request::get(format!("/events?action=pushed&per_page={PAGE}"))).await?.json()?;
        Ok(events.into_iter().filter_map(|event| event.into_update(branch)).collect())
    }

    /// A bot that keeps many branches up to date soon fills the first page.
    pub(super) async fn updates_since_creation(&self, branch: &str) -> Result<Vec<BranchUpdate>, CallError> {
        let mut updates: Vec<BranchUpdate> = Vec::new();
        for page in 1..=MAX_EVENT_PAGES {
            let path = format!("/events?action=pushed&per_page={PAGE}&page={page}");
            let events: Vec<PushEvent> = self.call(Request::get(path)).await?.json()?;
            let is_last = events.len() < PAGE;
            updates.extend(events.into_iter().filter_map(|event| event.into_update(branch)));
            if is_last || updates.iter().any(|update| update.before.is_none()) {
                break;
            }
        }
        // A push in between moves the last event of a page to the next one.
        updates.dedup();
        Ok(updates)
    }

    pub(super) async fn read_merges_with(&self, commit: &CommitId) -> Result<Vec<u64>, CallError> {
        let related: Vec<RelatedMergeRequest> =
            self.list(&format!("/repository/commits/{}/merge_requests", commit.as_str())).await?;
        Ok(related.iter().filter(|one| one.state == "merged").map(|one| one.iid).collect())
    }
}
