//! What messages are about, and why they are refused.

use plangate_base::purpose::CommitId;
use plangate_records::pull_request::PullRequestId;

use crate::facts::Account;

/// The most bytes of a message. A function of AWS Lambda gets no more than 6 MB.
pub const BODY_LIMIT: usize = 5 * 1024 * 1024;

/// What a message is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Event {
    /// Something about these pull requests may have changed. Without any, the message is of no interest.
    Changed(Vec<PullRequestId>),
    /// A check of this commit has ended. After a merge, the message names no pull request.
    CheckEnded(CommitId),
    /// A person has pressed a button.
    Pressed {
        /// The pull request.
        pull_request: PullRequestId,
        /// The button.
        press: Press,
    },
}

impl Event {
    /// A message of no interest.
    pub(super) const fn nothing() -> Self {
        Self::Changed(Vec::new())
    }
}

/// A pressed button of a status.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Press {
    /// The id of the message. A repeated delivery has the same one.
    pub delivery: String,
    /// Who has pressed it.
    pub sender: Account,
    /// The status with the button, such as `plangate/production`.
    pub status: String,
    /// The command: `plan`, `apply` or `cancel`.
    pub command: String,
    /// The commit with the status.
    pub commit: CommitId,
}

/// Why a message is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum WebhookError {
    /// It is longer than any message of interest.
    #[error("the webhook payload has more than {BODY_LIMIT} bytes")]
    TooLarge,
    /// The forge did not send it, or the webhook has another secret.
    #[error("the signature or token of the request does not match the webhook secret")]
    NotVerified,
    /// The webhook is set up to send forms.
    #[error("the payload is form-encoded: the webhook must have the content type `application/json`")]
    Form,
    /// It is not what the forge documents.
    #[error("the webhook payload does not have the documented format")]
    Invalid,
}
