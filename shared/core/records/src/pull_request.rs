//! Pull requests. GitLab's merge requests count as pull requests, too.

pub mod accepted;
pub mod command;
pub mod requirements;
pub mod status;

use serde::{Deserialize, Serialize};

use plangate_base::purpose::CommitId;
pub use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;

/// The newest commit of a pull request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SeenCommit {
    /// The commit.
    pub commit: CommitId,
    /// When plangate first saw it.
    pub since: Timestamp,
    /// The targets that the pull request had with this commit.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub targets: Option<SeenTargets>,
}

/// The target branches of a pull request, as plangate saw them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SeenTargets {
    /// The first one. A stored report without a target arrived before any was seen, and counts for this one.
    pub first: String,
    /// The newest one.
    pub last: String,
}

/// What became of a command in a comment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CommandAnswer {
    /// The login of the author, for people.
    pub by: String,
    /// The command as it was written.
    pub command: String,
    /// The time of the comment.
    pub at: Timestamp,
    /// Whether it was done.
    pub done: bool,
    /// The result in words, with the next step if it was refused.
    pub text: String,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pull_request_is_known_by_its_web_address() {
        let id = |text: &str| PullRequestId::of(&text.parse().unwrap()).map(|id| id.to_string());
        assert_eq!(id("https://github.com/acme/shop/pull/42").as_deref(), Some("github.com/acme/shop#42"));
        let merge_request = "https://gitlab.example.com/acme/platform/shop/-/merge_requests/7";
        assert_eq!(id(merge_request).as_deref(), Some("gitlab.example.com/acme/platform/shop#7"));
        assert_eq!(id("https://github.com/acme/shop/issues/42"), None);
    }
}

/// Why a pull request is not applied in a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(tag = "state", rename_all = "kebab-case", deny_unknown_fields)]
pub enum Unapplied {
    /// The pull request's run has not finished.
    InProgress {},
    /// The pull request can be applied with `/plangate apply`.
    Ready {
        /// Whether another workspace has to apply the pull request first.
        is_later: bool,
        /// The only person who could approve the run, if there is just one.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        last_approver: Option<plangate_base::ids::Person>,
    },
    /// An earlier merge has to be applied first, because its authors are the only approvers of this one. Only release 0.4 records it.
    Behind {
        /// The number of that pull request.
        number: u64,
    },
    /// A required review or check is missing. The apply of a later merge includes the pull request.
    MissesRequirement {},
    /// Something else blocks the apply, such as a reservation. plangate's pull request comment gives the reason.
    HeldBack {},
}
