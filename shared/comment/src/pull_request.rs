//! The one comment of plangate on a pull request: a summary for each workspace, with folded details.

mod details;
mod summary;

use plangate_base::display::{inert, moment_utc};
use plangate_base::purpose::CommitId;
use plangate_projection::ProjectionView;
use plangate_records::advice::NextStep;
use plangate_records::pull_request::CommandAnswer;
use plangate_records::run::Run;
use plangate_wire::RunView;

use crate::LIMIT;
use crate::markdown::{code, length, sentences};

/// The hidden beginning. `ci/propose.py` replaces the comment that begins with its first line. This is also the case for a comment about
/// one run, which an earlier release has written.
const MARKER: &str = "<!-- plangate\npull request -->\n";

/// The most answers to commands, and the most characters of all of them.
const ANSWERS: (usize, usize) = (10, 8_000);

/// The most characters of a text from elsewhere in a summary.
const TEXT: usize = 1_000;

/// What the comment shows.
#[derive(Debug)]
pub struct PullRequestComment<'a> {
    /// The commit that the comment is about.
    pub commit: &'a CommitId,
    /// The workspaces that the commit affects, in the order of their names. The comment moves those with findings up.
    pub workspaces: &'a [Section<'a>],
    /// The number of workspaces that it does not affect.
    pub unaffected: usize,
    /// The commands that plangate has read, oldest first. The newest ones are shown.
    pub answers: &'a [CommandAnswer],
    /// Whether plangate reads commands in this pull request now.
    pub takes_commands: bool,
    /// What holds for the whole pull request, for example that forks are not planned. Names in it stand in backticks.
    pub notice: Option<&'a str>,
}

/// A workspace in the comment.
#[derive(Debug, Clone, Copy)]
pub struct Section<'a> {
    /// The name of the workspace.
    pub name: &'a str,
    /// The folder, relative to the top of the repository.
    pub folder: &'a str,
    /// The result.
    pub content: SectionContent<'a>,
    /// The command that proposes the change, if that is possible now.
    pub next: Option<&'a NextStep>,
    /// Whether people can approve and reject the run in a comment.
    pub can_decide: bool,
    /// What has to happen before the change can be applied, in sentences. Names in them stand in backticks.
    pub missing: &'a [String],
}

/// The result for a workspace.
#[derive(Debug, Clone, Copy)]
pub enum SectionContent<'a> {
    /// The pipeline has not proposed it yet.
    Waiting,
    /// The pipeline could not propose it, for this reason.
    Failed(&'a str),
    /// It can be planned only when these workspaces are applied. Their names are in backticks.
    Deferred(&'a str),
    /// The workspace runs a later commit: that of this run.
    AppliedWith(&'a Run),
    /// It was applied, and this run has applied a configuration without it since.
    Undone(&'a Run),
    /// This later merge or commit has taken the change back before it was applied.
    Reverted(&'a str),
    /// A run, plan-only or applicable. Its failure names the file, the line and the resource, and nothing of the engine's text (`R54`).
    Run {
        /// The run.
        view: &'a RunView,
        /// Its change, if there is one and it fits into the memory.
        change: Option<&'a ProjectionView<'a>>,
    },
}

/// The comment in Markdown. It is never longer than [`crate::LIMIT`].
#[must_use]
pub fn of_pull_request(comment: &PullRequestComment<'_>) -> String {
    let (head, answers, commands) = (head(comment), answers(comment.answers), commands(comment));
    let room = LIMIT.saturating_sub(length(&head) + length(&answers) + length(&commands));
    let mut sections = comment.workspaces.to_vec();
    sections.sort_by_cached_key(summary::place);
    let summary = summary::of_all(&sections, room);
    let details = details::of_all(&sections, room.saturating_sub(length(&summary)));
    format!("{head}{summary}{answers}{details}{commands}")
}

fn head(comment: &PullRequestComment<'_>) -> String {
    let mut text = format!("{MARKER}### plangate\n\n");
    let affected = comment.workspaces.len();
    let all = affected + comment.unaffected;
    if all > 0 {
        let count = if affected == 0 { "none".to_owned() } else { affected.to_string() };
        let plural = if all == 1 { "" } else { "s" };
        text += &format!("Commit {} affects {count} of {all} workspace{plural}.", code(comment.commit.short()));
    }
    if let Some(notice) = comment.notice {
        // A sentence must not begin a line.
        let start = if all > 0 { " " } else { "**Note:** " };
        text += &format!("{start}{}", sentences(&shortened(notice, TEXT)));
    }
    text + "\n\n"
}

/// What became of the newest commands, the newest first.
fn answers(answers: &[CommandAnswer]) -> String {
    let mut text = String::new();
    for answer in answers.iter().rev().take(ANSWERS.0) {
        let row = format!(
            "- {} {} by {}, {}: {}\n",
            if answer.done { "✅" } else { "❌" },
            code(&inert(&shortened(&answer.command, 200))),
            code(&inert(&shortened(&answer.by, 100))),
            moment_utc(answer.at),
            sentences(&shortened(&answer.text, TEXT)),
        );
        if length(&text) + length(&row) > ANSWERS.1 {
            break;
        }
        text += &row;
    }
    if text.is_empty() { text } else { format!("\n**Newest commands**\n\n{text}") }
}

/// The commands that are possible now.
fn commands(comment: &PullRequestComment<'_>) -> String {
    if !comment.takes_commands || comment.workspaces.is_empty() {
        return String::new();
    }
    let any = |is_possible: fn(&Section<'_>) -> bool| comment.workspaces.iter().any(is_possible);
    let commands = [
        (true, "`/plangate plan` makes new plans"),
        (any(|section| section.next.is_some()), "`/plangate apply` applies the changes"),
        (any(summary::can_cancel), "`/plangate cancel` ends runs that are not being applied yet"),
        (true, "`/plangate help` explains the commands"),
    ];
    let possible = commands.iter().filter(|(is_possible, _)| *is_possible).map(|(_, text)| *text);
    let possible = possible.collect::<Vec<_>>().join(", ");
    format!(
        "\n**Commands** for a new comment: {possible}. With names behind it, a command is for these workspaces only.\n"
    )
}

/// The beginning of a text that is too long.
fn shortened(text: &str, most: usize) -> String {
    match text.char_indices().nth(most) {
        Some((end, _)) => format!("{}…", text.get(..end).unwrap_or_default()),
        None => text.to_owned(),
    }
}

#[cfg(test)]
mod tests;
