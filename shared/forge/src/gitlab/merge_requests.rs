//! Merge requests, and their pipeline.

use plangate_base::purpose::CommitId;
use serde::Deserialize;

use super::{GitLab, User};
use crate::error::CallError;
use crate::facts::{Account, Pipeline, PullRequestFacts};
use crate::http::Request;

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
struct Distance {
    diverged_commits_count: u64,
}

impl GitLab {
    pub(super) async fn read_merge_request(&self, number: u64) -> Result<Option<PullRequestFacts>, CallError> {
        let answer = self.call(Request::get(format!("/merge_requests/{number}"))).await?;
        if answer.status == 404 {
            return Ok(None);
        }
        let found: MergeRequest = answer.json()?;
        // Without a commit, there is nothing to plan.
        let Some(head) = found.sha else { return Ok(None) };
        let is_merged = found.state == "merged";
        // A fast-forward merge makes no commit.
        let merged_as = found.merge_commit_sha.or(found.squash_commit_sha).unwrap_or_else(|| head.clone());
        Ok(Some(PullRequestFacts {
            number: found.iid,
            title: found.title,
            is_draft: found.draft,
            address: found.web_url,
            // It is `locked` while GitLab merges it.
            is_open: matches!(found.state.as_str(), "opened" | "locked"),
            merged_as: is_merged.then_some(merged_as),
            branch: found.source_branch,
            target_branch: found.target_branch,
            is_from_fork: found.source_project_id != Some(found.target_project_id),
            author: found.author.into(),
            merged_by: found.merge_user.filter(|_| is_merged).map(Account::from),
            pipeline: self.pipeline_of(&head, found.head_pipeline).await?,
            head,
        }))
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
