//! Merge requests, and their pipeline.

use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_http::address::encoded;
use serde::Deserialize;

use super::{GitLab, User};
use crate::error::CallError;
use crate::facts::{Account, Pipeline, PullRequestFacts};
use crate::http::Request;
use crate::moment::Moment;

/// How many commits of the target branch are searched for a merge, back from its time.
const SEARCHED_COMMITS: usize = 10;

/// By how many seconds the clocks of GitLab's servers may differ.
const CLOCK_SECONDS: u32 = 60;

#[derive(Deserialize)]
struct MergeRequest {
    iid: u64,
    title: String,
    state: String,
    #[serde(default)]
    draft: bool,
    web_url: Option<String>,
    /// None if the branch has no commit yet.
    sha: Option<CommitId>,
    merge_commit_sha: Option<CommitId>,
    squash_commit_sha: Option<CommitId>,
    source_branch: String,
    target_branch: String,
    /// None if the project was deleted.
    source_project_id: Option<u64>,
    target_project_id: u64,
    author: User,
    merge_user: Option<User>,
    merged_at: Option<Moment>,
    head_pipeline: Option<HeadPipeline>,
}

#[derive(Deserialize)]
struct HeadPipeline {
    id: u64,
    sha: CommitId,
    #[serde(default)]
    r#ref: String,
}

#[derive(Deserialize)]
struct Commit {
    parent_ids: Vec<CommitId>,
}

#[derive(Deserialize)]
struct ListedCommit {
    id: CommitId,
}

/// A merge request that has to do with a commit.
#[derive(Deserialize)]
struct Related {
    iid: u64,
}

#[derive(Deserialize)]
struct Distance {
    diverged_commits_count: u64,
}

#[derive(Deserialize)]
struct Listed {
    iid: u64,
}

impl GitLab {
    pub(super) async fn read_changed(&self, since: Timestamp) -> Result<Vec<u64>, CallError> {
        let listed: Vec<Listed> = self.list(&format!("/merge_requests?view=simple&updated_after={since}")).await?;
        Ok(listed.iter().map(|one| one.iid).collect())
    }

    pub(super) async fn read_merge_request(&self, number: u64) -> Result<Option<PullRequestFacts>, CallError> {
        let answer = self.call(Request::get(format!("/merge_requests/{number}"))).await?;
        if answer.status == 404 {
            return Ok(None);
        }
        let found: MergeRequest = answer.json()?;
        // Without a commit, there is nothing to plan.
        let Some(head) = found.sha.clone() else { return Ok(None) };
        let is_merged = found.state == "merged";
        let merged_as = if is_merged { self.merged_as(&found, &head).await? } else { None };
        Ok(Some(PullRequestFacts {
            number: found.iid,
            title: found.title,
            is_draft: found.draft,
            address: found.web_url,
            // It is `locked` while GitLab merges it.
            is_open: matches!(found.state.as_str(), "opened" | "locked"),
            is_merge_unknown: is_merged && merged_as.is_none(),
            merged_as: is_merged.then(|| merged_as.unwrap_or_else(|| head.clone())),
            branch: found.source_branch,
            target_branch: found.target_branch,
            stacked_on: None,
            is_from_fork: found.source_project_id != Some(found.target_project_id),
            author: found.author.into(),
            merged_by: if is_merged { found.merge_user.map(Account::from) } else { None },
            pipeline: self.pipeline_of(&head, found.head_pipeline).await?,
            head,
        }))
    }

    /// The commit that a merge has brought to the target branch, if GitLab tells it.
    async fn merged_as(&self, merged: &MergeRequest, head: &CommitId) -> Result<Option<CommitId>, CallError> {
        if merged.merge_commit_sha.is_some() {
            return Ok(merged.merge_commit_sha.clone());
        }
        // A fast-forward merge makes no commit. But GitLab can rebase a copy first, and then still names the original.
        let named = merged.squash_commit_sha.as_ref().unwrap_or(head);
        let Some(tip) = self.read_branch_head(&merged.target_branch).await? else { return Ok(None) };
        if tip == *named || self.has_ancestor(&tip, named).await? {
            return Ok(Some(named.clone()));
        }
        self.rebased_as(merged).await
    }

    /// The newest commit of the target branch that GitLab relates to the merge request. Its API has no way from the request to that commit.
    async fn rebased_as(&self, merged: &MergeRequest) -> Result<Option<CommitId>, CallError> {
        let Some(at) = merged.merged_at else { return Ok(None) };
        let until = encoded(&at.timestamp().plus_seconds(CLOCK_SECONDS).to_string());
        let branch = encoded(&merged.target_branch);
        let path = format!(
            "/repository/commits?ref_name={branch}&first_parent=true&until={until}&per_page={SEARCHED_COMMITS}"
        );
        for ListedCommit { id } in self.call(Request::get(path)).await?.json::<Vec<_>>()? {
            let related: Vec<Related> =
                self.list(&format!("/repository/commits/{}/merge_requests", id.as_str())).await?;
            if related.iter().any(|one| one.iid == merged.iid) {
                return Ok(Some(id));
            }
        }
        Ok(None)
    }

    /// The pipeline, if it belongs to the newest commit. After a push, GitLab still names the one before for a while.
    async fn pipeline_of(&self, head: &CommitId, found: Option<HeadPipeline>) -> Result<Option<Pipeline>, CallError> {
        let Some(HeadPipeline { id, sha, r#ref }) = found else { return Ok(None) };
        // Such a pipeline runs on a trial merge, whose second parent is the newest commit:
        // https://docs.gitlab.com/ci/pipelines/merged_results_pipelines
        let is_trial = r#ref.ends_with("/merge") || r#ref.ends_with("/train");
        let is_current = sha == *head
            || is_trial && {
                let commit = self.call(Request::get(format!("/repository/commits/{}", sha.as_str()))).await?;
                commit.status != 404 && commit.json::<Commit>()?.parent_ids.contains(head)
            };
        Ok(is_current.then_some(Pipeline { id, commit: sha }))
    }

    /// Whether the target branch has commits that the merge request lacks. That is of no interest after the merge.
    pub(super) async fn is_behind(&self, pull_request: &PullRequestFacts) -> Result<bool, CallError> {
        if pull_request.merged_as.is_some() {
            return Ok(false);
        }
        let path = format!("/merge_requests/{}?include_diverged_commits_count=true", pull_request.number);
        let Distance { diverged_commits_count } = self.call(Request::get(path)).await?.json()?;
        Ok(diverged_commits_count > 0)
    }
}
