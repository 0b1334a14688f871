//! GitHub and GitLab, as far as pull requests are concerned. No other crate contains their types. GitLab's merge requests are called pull
//! requests here, too.

mod checks;
mod error;
mod facts;
mod github;
mod gitlab;
mod history;
mod http;
pub mod job;
mod moment;
mod rate_limits;
mod status;
mod tree;
pub mod webhook;
mod written;

pub use checks::{Check, CheckState, Checks};
pub use error::{CallError, ClientError, is_credential_refused};
pub use facts::{Account, Comment, LastEdit, Pipeline, PullRequestFacts, Readiness, TargetChange, WrittenComment};
pub use github::probe::RepositoryIdentity;
pub use github::{AppSigner, GitHub, GitHubApp};
pub use gitlab::{GitLab, GitLabServer};
pub use history::{BranchUpdate, CommitNode, Contributors, MAX_COMMITS};
pub use plangate_http::Token;
pub use rate_limits::RateLimit;
pub use status::{ShownStatus, State, Status};
pub use tree::{Directory, TreeEntry};

use async_trait::async_trait;
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;

/// One repository on a forge.
#[async_trait]
pub trait GitHost: Send + Sync {
    /// The facts about a pull request. `None` if there is none with this number.
    async fn pull_request(&self, number: u64) -> Result<Option<PullRequestFacts>, CallError>;

    /// The pull requests that were pushed to, commented on, reviewed, edited, merged or closed since a time.
    async fn changed_pull_requests(&self, since: Timestamp) -> Result<Vec<u64>, CallError>;

    /// The seconds until the forge counts requests anew, if those that are left should be kept for approved applies.
    fn reserved_for(&self) -> Option<u32> {
        None
    }

    /// What the requirements of a workspace need. It takes several requests, so it is read only where an apply can follow.
    async fn readiness(&self, pull_request: &PullRequestFacts) -> Result<Readiness, CallError>;

    /// The checks of `commit`, which has brought the pull request to its target branch.
    async fn merge_checks(&self, pull_request: &PullRequestFacts, commit: &CommitId) -> Result<Vec<Check>, CallError>;

    /// The commits that `head` has and `base` lacks, newest first. `None` if one of the two is unknown. More than 2,000 are an error.
    async fn commits_between(&self, base: &CommitId, head: &CommitId) -> Result<Option<Vec<CommitNode>>, CallError>;

    /// The newest hundred commits up to `head`, newest first.
    async fn recent_commits(&self, head: &CommitId) -> Result<Vec<CommitNode>, CallError>;

    /// The newest updates of a branch.
    async fn branch_updates(&self, branch: &str) -> Result<Vec<BranchUpdate>, CallError>;

    /// The numbers of the merged pull requests that are related to a commit.
    async fn merges_with(&self, commit: &CommitId) -> Result<Vec<u64>, CallError>;

    /// The account with the email address of a commit's author, if there is one.
    async fn commit_author(&self, commit: &CommitId) -> Result<Option<Account>, CallError>;

    /// Who has written or pushed commits of the pull request.
    async fn contributors(&self, pull_request: &PullRequestFacts) -> Result<Contributors, CallError>;

    /// Who has pushed the commits of the pull request. GitLab does not tell who did so before it was opened.
    async fn pushers(&self, _pull_request: &PullRequestFacts) -> Result<Vec<Account>, CallError> {
        Ok(vec![Account::unknown()])
    }

    /// Every update of `branch` from `head` back to its creation, newest first. `None` if the forge's record of them has a gap.
    async fn pushes_up_to(&self, branch: &str, head: &CommitId) -> Result<Option<Vec<BranchUpdate>>, CallError> {
        Ok(history::unbroken_chain(self.branch_updates(branch).await?, head))
    }

    /// The account that has created `branch` and made every push to it up to `head`. `None` unless the forge's own record of the
    /// pushes proves that.
    async fn sole_pusher(&self, branch: &str, head: &CommitId) -> Result<Option<Account>, CallError> {
        Ok(self.pushes_up_to(branch, head).await?.as_deref().and_then(history::sole_pusher))
    }

    /// Whether a [`BranchUpdate`] that is no push is known to be the forge's own merge, to which nobody can add content.
    fn tells_merges_from_pushes(&self) -> bool {
        false
    }

    /// Whether `ancestor` is `commit` or in its history. False if the forge does not know one of them.
    async fn contains(&self, commit: &CommitId, ancestor: &CommitId) -> Result<bool, CallError>;

    /// The newest commit of a branch. `None` if there is no such branch.
    async fn branch_head(&self, branch: &str) -> Result<Option<CommitId>, CallError>;

    /// The default branch of the repository.
    async fn default_branch(&self) -> Result<String, CallError>;

    /// The commits that a merge queue has made of the pull request, and on which it waits for statuses.
    async fn queued_as(&self, pull_request: &PullRequestFacts) -> Result<Vec<CommitId>, CallError>;

    /// Whether statuses belong to a pipeline that does not exist yet.
    fn awaits_pipeline(&self, _pull_request: &PullRequestFacts) -> bool {
        false
    }

    /// A file at a branch or a commit. `None` if it does not exist.
    async fn file(&self, path: &str, at: &str) -> Result<Option<Vec<u8>>, CallError>;

    /// The directory `entry`, which a commit has at `path`. The path of the top one is empty. An incomplete list is an error.
    async fn directory(&self, commit: &CommitId, path: &str, entry: &TreeEntry) -> Result<Directory, CallError>;

    /// The comments since a time that may be commands, oldest first. Those of bots are left out.
    async fn comments(&self, number: u64, since: Timestamp) -> Result<Vec<Comment>, CallError>;

    /// Writes a comment, or replaces the one that has the id `existing`. If somebody has deleted the comment, a new one is
    /// written. Without `existing`, a comment of this installation with the same first line is replaced: an attempt that was interrupted may
    /// have written it.
    async fn write_comment(&self, number: u64, existing: Option<u64>, text: &str) -> Result<WrittenComment, CallError>;

    /// The last edit of a comment, or its creation. `None` if it does not exist.
    async fn last_edit(&self, comment: u64) -> Result<Option<LastEdit>, CallError>;

    /// Shows on a comment with a command that it was read: with a thumb up if it was done, and down if it was refused.
    async fn react(&self, number: u64, comment: u64, done: bool) -> Result<(), CallError>;

    /// The statuses that this installation has set for the newest commit of the pull request, by name. Also after the merge, they belong to
    /// that one and not to the commit on the target branch, because the pull request shows them.
    async fn statuses(&self, pull_request: &PullRequestFacts) -> Result<Vec<ShownStatus>, CallError>;

    /// Sets such a status. `shown` is the present one with its name, if there is one.
    async fn set_status(
        &self,
        pull_request: &PullRequestFacts,
        status: &Status,
        shown: Option<&ShownStatus>,
    ) -> Result<(), CallError>;
}
