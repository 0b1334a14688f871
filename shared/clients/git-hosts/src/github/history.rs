//! The people behind the commits of a pull request, and its commits in a merge queue.

use plangate_base::purpose::CommitId;
use plangate_http::address::encoded;
use serde::Deserialize;

use super::{GitHub, User, account};
use crate::error::CallError;
use crate::facts::{Account, PullRequestFacts};
use crate::history::Contributors;
use crate::http::{PAGE, Request};
use crate::moment::Moment;

/// GitHub lists no more commits of a pull request.
const MOST_COMMITS: usize = 250;

#[derive(Deserialize)]
struct Commit {
    sha: CommitId,
    /// Null or empty if no account has the author's address.
    #[serde(default)]
    author: serde_json::Value,
}

/// A change of a branch: <https://docs.github.com/en/rest/repos/repos#list-repository-activities>.
#[derive(Deserialize)]
pub(super) struct Activity {
    pub(super) before: Option<CommitId>,
    pub(super) after: CommitId,
    pub(super) activity_type: String,
    pub(super) actor: Option<User>,
    pub(super) timestamp: Option<Moment>,
}

#[derive(Deserialize)]
struct Reference {
    object: Commit,
}

impl GitHub {
    /// Everybody can write any author into a commit, so those who pushed count too.
    pub(super) async fn read_contributors(&self, pull_request: &PullRequestFacts) -> Result<Contributors, CallError> {
        let commits = self.commits(pull_request).await?;
        let authors =
            commits.iter().filter_map(|one| Some((one.sha.clone(), User::deserialize(&one.author).ok()?.into())));
        let mut pushers = Vec::from_iter((commits.len() >= MOST_COMMITS).then(Account::unknown));
        if !pull_request.is_from_fork {
            pushers.extend(self.pushers_of(pull_request, &commits).await?);
        }
        Ok(Contributors { authors: authors.collect(), pushers })
    }

    pub(super) async fn read_pushers(&self, pull_request: &PullRequestFacts) -> Result<Vec<Account>, CallError> {
        let commits = self.commits(pull_request).await?;
        if pull_request.is_from_fork || commits.len() >= MOST_COMMITS {
            return Ok(vec![Account::unknown()]);
        }
        self.pushers_of(pull_request, &commits).await
    }

    async fn commits(&self, pull_request: &PullRequestFacts) -> Result<Vec<Commit>, CallError> {
        self.list(&format!("/pulls/{}/commits", pull_request.number), |page: Vec<Commit>| page).await
    }

    async fn pushers_of(&self, pull_request: &PullRequestFacts, commits: &[Commit]) -> Result<Vec<Account>, CallError> {
        let mut people = Vec::new();
        let activities = self.activities(&pull_request.branch).await?;
        let is_cut = activities.len() >= PAGE;
        // The list begins with the newest. A branch can serve other pull requests before and after this one.
        let newest = activities.iter().position(|one| one.after == pull_request.head);
        people.extend(newest.is_none().then(Account::unknown));
        let mut was_rewritten = false;
        for Activity { after, activity_type, actor, .. } in activities.into_iter().skip(newest.unwrap_or(0)) {
            if !was_rewritten && after != pull_request.head && commits.iter().all(|commit| commit.sha != after) {
                return Ok(people);
            }
            people.push(account(actor));
            was_rewritten |= activity_type == "force_push";
            if activity_type == "branch_creation" {
                return Ok(people);
            }
        }
        people.extend(is_cut.then(Account::unknown));
        Ok(people)
    }

    /// The newest changes of a branch, newest first.
    pub(super) async fn activities(&self, branch: &str) -> Result<Vec<Activity>, CallError> {
        let name = encoded(&format!("refs/heads/{branch}"));
        self.call(Request::get(format!("/activity?ref={name}&direction=desc&per_page={PAGE}"))).await?.json()
    }

    pub(super) async fn read_branch_head(&self, branch: &str) -> Result<Option<CommitId>, CallError> {
        let name: Vec<String> = branch.split('/').map(encoded).collect();
        let answer = self.call(Request::get(format!("/git/ref/heads/{}", name.join("/")))).await?;
        if answer.status == 404 {
            return Ok(None);
        }
        Ok(Some(answer.json::<Reference>()?.object.sha))
    }

    pub(super) async fn merge_groups(&self, pull_request: &PullRequestFacts) -> Result<Vec<CommitId>, CallError> {
        let target: Vec<String> = pull_request.target_branch.split('/').map(encoded).collect();
        let path =
            format!("/git/matching-refs/heads/gh-readonly-queue/{}/pr-{}-", target.join("/"), pull_request.number);
        let references: Vec<Reference> = self.call(Request::get(path)).await?.json()?;
        Ok(references.into_iter().map(|reference| reference.object.sha).collect())
    }
}
