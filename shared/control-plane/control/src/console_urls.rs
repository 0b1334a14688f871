//! The permanent URLs of the console. Messages and comments keep them, so their form never changes.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;

use crate::slack_links::LinkKind;

const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'/');

/// Builds the URLs of one console.
#[derive(Debug, Clone, Copy)]
pub struct ConsoleUrls<'a>(&'a str);

impl<'a> ConsoleUrls<'a> {
    /// For the console's own links.
    pub const RELATIVE: Self = Self("");

    /// Returns `None` for the empty `origin` of an installation without a console.
    pub fn new(origin: &'a str) -> Option<Self> {
        (!origin.is_empty()).then_some(Self(origin))
    }

    pub fn run(self, id: &RunId) -> String {
        format!("{}/runs/{id}", self.0)
    }

    /// Unlike the others, this URL soon stops working. `secret` is that of a [review link](crate::slack_links).
    pub fn link(self, kind: LinkKind, secret: &str) -> String {
        let path = if kind == LinkKind::Review { "review" } else { "failure" };
        format!("{}/{path}?link={secret}", self.0)
    }

    /// "Why is my change waiting?", which needs no sign-in.
    pub fn help(self) -> String {
        format!("{}/waiting", self.0)
    }

    /// Has the id, because a name can change.
    pub fn workspace(self, id: &WorkspaceId) -> String {
        format!("{}/workspaces/{id}", self.0)
    }

    pub fn pull_request(self, id: &PullRequestId) -> String {
        let repository = id.repository.as_str().to_ascii_lowercase();
        format!(
            "{}/pull-request?repository={}&number={}",
            self.0,
            utf8_percent_encode(&repository, RESERVED),
            id.number
        )
    }
}
