//! What a forge says about a pull request.

use std::collections::BTreeMap;

use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;

use crate::checks::Check;

/// An account on a forge.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Account {
    /// The number, which never changes.
    pub id: u64,
    /// The login, for people. It identifies nobody.
    pub login: String,
}

impl Account {
    /// Somebody who has deleted their account, or whom the forge does not name. No account has the number 0.
    pub fn unknown() -> Self {
        Self { id: 0, login: "ghost".to_owned() }
    }
}

/// The facts about a pull request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PullRequestFacts {
    /// The number.
    pub number: u64,
    /// The title.
    pub title: String,
    /// Whether it is open.
    pub is_open: bool,
    /// Whether it is marked as a draft.
    pub is_draft: bool,
    /// Its web address.
    pub address: Option<String>,
    /// The commit that the merge has made on the target branch, if it was merged.
    pub merged_as: Option<CommitId>,
    /// Whether the merge has made another commit than `merged_as`, which the forge does not tell.
    pub is_merge_unknown: bool,
    /// The newest commit.
    pub head: CommitId,
    /// The branch of the newest commit.
    pub branch: String,
    /// The branch into which it is merged.
    pub target_branch: String,
    /// The branch of the pull request below it in a stack. Its commits contain that one, and its diff does not.
    pub stacked_on: Option<String>,
    /// Whether it comes from another repository.
    pub is_from_fork: bool,
    /// The author.
    pub author: Account,
    /// Who merged it.
    pub merged_by: Option<Account>,
    /// The pipeline of the newest commit, which contains its statuses on GitLab. GitHub has none.
    pub pipeline: Option<Pipeline>,
}

/// A pipeline of GitLab.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pipeline {
    /// The number.
    pub id: u64,
    /// Its commit: the newest one of the pull request, or GitLab's trial merge of that.
    pub commit: CommitId,
}

impl PullRequestFacts {
    /// The commit whose bundles may be applied: the newest one, or what the merge has made of it.
    pub fn newest_commit(&self) -> &CommitId {
        self.merged_as.as_ref().unwrap_or(&self.head)
    }

    /// The branch with which its jobs compare it.
    pub fn base_branch(&self) -> &str {
        self.stacked_on.as_ref().unwrap_or(&self.target_branch)
    }
}

/// A comment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Comment {
    /// The number. Later comments have greater ones.
    pub id: u64,
    /// The author.
    pub author: Account,
    /// The text.
    pub text: String,
    /// The time.
    pub at: Timestamp,
    /// Whether the text was changed. Other people than the author can do that, so a changed comment is no command.
    pub is_edited: bool,
}

/// Whether two comments have the same first line.
pub(crate) fn has_same_beginning(one: &str, other: &str) -> bool {
    one.lines().next() == other.lines().next()
}

/// What the requirements of a workspace refer to.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Readiness {
    /// The people whose newest review approves the newest commit, and is later than its push. The author is never among them.
    pub approved_by: Vec<Account>,
    /// When they, and those without access, have approved, as far as the forge tells it.
    pub approved_at: BTreeMap<u64, Timestamp>,
    /// Those who would be among them if they could write to the repository.
    pub approved_without_access: Vec<Account>,
    /// The changes of the target branch. They are read only if somebody has approved.
    pub target_changes: Vec<TargetChange>,
    /// Whether the newest review of somebody requests changes.
    pub changes_requested: bool,
    /// Whether the forge's own rules ask for a further review.
    pub review_required: bool,
    /// Whether these rules ask for certain reviewers, and the forge does not tell whether they have approved. It enforces that at the merge.
    pub reviewers_unknown: bool,
    /// Whether the target branch has commits that the pull request lacks.
    pub is_behind: bool,
    /// The other checks of the pull request's own newest commit, also after the merge.
    pub checks: Vec<Check>,
}

/// A pull request has got another target branch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TargetChange {
    /// When.
    pub at: Timestamp,
    /// The target until then.
    pub from: String,
}

/// The response to writing a comment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WrittenComment {
    /// The number.
    pub id: u64,
    /// When the text was written, by the clock that also dates reviews. A later read could still have the time of an older text.
    pub at: Timestamp,
}

/// How a comment came to have its present text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LastEdit {
    /// When the text was written.
    pub at: Timestamp,
    /// Whether the author of the comment wrote it, and nobody has hidden it.
    pub is_by_author: bool,
}

/// What code owners, the branch protection and rulesets say about the reviews.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Decision {
    Satisfied,
    ReviewRequired,
    /// They ask for certain reviewers, and the forge does not tell whether those have approved.
    Unknown,
}
