//! The comments and pressed buttons of a pull request.
//!
//! They are read before everything else, so that no command is judged by facts that are older than it. For example, `/plangate apply`
//! right after a review must find that review. A command that comes later has its own event, and so the next reconciliation.

use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::access::{Caller, identify_forge};
use plangate_control::ports::store::Store;
use plangate_control::pull_requests::events::{Press, presses};
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::pull_requests::retries::{self, RetryRequest};
use plangate_control::written_text::redact_credentials;
use plangate_git_hosts::{Account, CallError, Comment, GitHost};
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::accepted::Source;
use plangate_records::pull_request::command::{Verb, command_line};
use plangate_records::settings::workspace::LONGEST_PLAN_EXPIRY;

use crate::commands::CommandMessage;
use crate::situation::Situation;
use crate::survey::ReconcileError;

/// How far back comments are read at least, in seconds. Their authors get an answer even after hours without a reconciliation.
const COMMENTS_SECONDS: u32 = 24 * 3600;

/// What people have written and pressed.
pub(crate) struct Inbox {
    /// A refusal waits until the commands are due: the pull request may not exist, and replaced runs are ended without comments.
    pub(crate) comments: Result<Vec<Comment>, CallError>,
    pub(crate) presses: Vec<Press>,
    pub(crate) retries: Vec<RetryRequest>,
}

impl Inbox {
    pub(crate) async fn read(
        store: &dyn Store,
        forge: &dyn GitHost,
        record: &PullRequestRecord,
        has_console: bool,
        now: Timestamp,
    ) -> Result<Self, ReconcileError> {
        // A cancellation counts for as long as its run can wait.
        let (id, usual) = (&record.id, now.minus_seconds(COMMENTS_SECONDS));
        let oldest = record.shown_runs().filter_map(|(_, run)| run.proposed_at()).fold(usual, Timestamp::min);
        let comments = match forge.comments(id.number, oldest.max(now.minus_seconds(LONGEST_PLAN_EXPIRY))).await {
            Err(error @ CallError::Later { .. }) => return Err(error.into()),
            comments => comments,
        };
        let retries = if has_console { retries::list(store, id).await? } else { Vec::new() };
        Ok(Self { comments, retries, presses: presses(store, id).await? })
    }

    /// Whether it may have a command that nobody has answered.
    pub(crate) fn has_news(&self, record: &PullRequestRecord) -> bool {
        let is_new = |comment: &Comment| comment.id > record.seen_comment && command_line(&comment.text).is_some();
        let mut pressed =
            self.presses.iter().map(|press| &press.delivery).chain(self.retries.iter().map(|retry| &retry.id));
        self.comments.iter().flatten().any(is_new) || pressed.any(|id| !record.seen_presses.contains(id))
    }
}

/// The command in a comment, if it has one.
pub(crate) fn from_comment(comment: Comment) -> Option<CommandMessage> {
    let source = Source::Comment { id: comment.id };
    let line = redact_credentials(&command_line(&comment.text)?);
    let (author, at, is_edited) = (comment.author, comment.at, comment.is_edited);
    Some(CommandMessage { source, author, line, at, is_edited, commit: None })
}

/// The command of a button.
pub(crate) fn from_press(press: Press) -> Option<CommandMessage> {
    // The roles that write presses must not be able to approve with one.
    if !matches!(press.command.as_str(), "plan" | "apply" | "cancel") {
        return None;
    }
    // The status for all workspaces has only the name of plangate.
    let workspace = press.status.split_once('/').map_or("", |(_, workspace)| workspace);
    let line = command_line(&format!("/plangate {} {workspace}", press.command))?;
    let source = Source::Button { delivery: press.delivery };
    let author = Account { id: press.user, login: press.login };
    Some(CommandMessage { source, author, line, at: press.at, is_edited: false, commit: Some(press.commit) })
}

/// The command that repeats the run of a retry. `None` if another run has replaced that one.
pub(crate) fn from_retry(request: RetryRequest, situation: &Situation) -> Option<CommandMessage> {
    let run = situation.runs.get(&request.run)?;
    situation.shown_run(&run.workspace).filter(|shown| shown.id == run.id)?;
    let verb = if run.is_preview() { Verb::Plan } else { Verb::Apply };
    let names_commit = situation.facts.merged_as.is_none() && situation.is_affected(&run.workspace);
    Some(CommandMessage {
        source: Source::Console { request: request.id },
        author: Account { id: 0, login: request.session.person.to_string() },
        line: command_line(&format!("/plangate {} {}", verb.code(), situation.name(&run.workspace)))?,
        at: request.at,
        is_edited: false,
        commit: if names_commit { run.commit().cloned() } else { None },
    })
}

/// Identifies the author of a command: the person in the console, or else the owner of the account `user`.
pub(crate) async fn identify_author(
    store: &dyn Store,
    id: &PullRequestId,
    source: &Source,
    user: u64,
    now: Timestamp,
) -> Result<Caller, Error> {
    match source {
        Source::Console { request } => retries::identify(store, id, request, now).await,
        _ => identify_forge(store, id.repository.host(), user, now).await,
    }
}
