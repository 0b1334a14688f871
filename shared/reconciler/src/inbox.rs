//! The comments and pressed buttons of a pull request.
//!
//! They are read before everything else, so that no command is judged by facts that are older than it. For example, `/plangate apply`
//! right after a review must find that review. A command that comes later has its own event, and so the next reconciliation.

use plangate_base::time::Timestamp;
use plangate_control::ports::store::Store;
use plangate_control::pull_requests::events::{Press, presses};
use plangate_forge::{Account, CallError, Comment, Forge};
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::accepted::Source;
use plangate_records::pull_request::command::command_line;

use crate::commands::CommandMessage;
use crate::survey::ReconcileError;

/// How far back comments are read, in seconds. Their authors get an answer even after hours without a reconciliation.
const COMMENTS_SECONDS: u32 = 24 * 3600;

/// What people have written and pressed.
pub(crate) struct Inbox {
    /// A refusal waits until the commands are due: the pull request may not exist, and replaced runs are ended without comments.
    pub(crate) comments: Result<Vec<Comment>, CallError>,
    pub(crate) presses: Vec<Press>,
}

impl Inbox {
    pub(crate) async fn read(
        store: &dyn Store,
        forge: &dyn Forge,
        id: &PullRequestId,
        now: Timestamp,
    ) -> Result<Self, ReconcileError> {
        let comments = match forge.comments(id.number, now.minus_seconds(COMMENTS_SECONDS)).await {
            Err(error @ CallError::Later { .. }) => return Err(error.into()),
            comments => comments,
        };
        Ok(Self { comments, presses: presses(store, id).await? })
    }
}

/// The command in a comment, if it has one.
pub(crate) fn from_comment(comment: Comment) -> Option<CommandMessage> {
    let source = Source::Comment { id: comment.id };
    let line = command_line(&comment.text)?;
    let (author, at, is_edited) = (comment.author, comment.at, comment.is_edited);
    Some(CommandMessage { source, author, line, at, is_edited, commit: None })
}

/// The command of a button.
pub(crate) fn from_press(press: Press) -> Option<CommandMessage> {
    // The status for all workspaces has only the name of plangate.
    let workspace = press.status.split_once('/').map_or("", |(_, workspace)| workspace);
    let line = command_line(&format!("/plangate {} {workspace}", press.command))?;
    let source = Source::Button { delivery: press.delivery };
    let author = Account { id: press.user, login: press.login };
    Some(CommandMessage { source, author, line, at: press.at, is_edited: false, commit: Some(press.commit) })
}
