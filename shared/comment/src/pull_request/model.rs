//! What the comment on a pull request is made from.

use plangate_base::purpose::CommitId;
use plangate_overview::RunSummary;
use plangate_projection::ProjectionView;
use plangate_records::advice::NextStep;
use plangate_records::pull_request::CommandAnswer;
use plangate_records::run::Run;
use plangate_wire::{ApproversAnswer, RunView};

/// The most characters of a text from elsewhere in a summary.
pub(super) const TEXT: usize = 1_000;

/// What the comment shows.
#[derive(Debug)]
pub struct PullRequestComment<'a> {
    /// The commit that the comment is about.
    pub commit: &'a CommitId,
    /// Whether it is on the target branch already.
    pub is_merged: bool,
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
    /// Why the plans can differ from what the merge does, in sentences. Names in them stand in backticks.
    pub warnings: &'a [String],
    /// The URL of the pull request in the console.
    pub console: Option<&'a str>,
    /// Whether some people can use neither the CLI nor the console, because both need AWS credentials here.
    pub some_lack_credentials: bool,
}

impl PullRequestComment<'_> {
    /// What follows a link to the console or a command of the CLI.
    pub(super) const fn credentials_note(&self) -> &'static str {
        if self.some_lack_credentials { " (needs AWS credentials)" } else { "" }
    }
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
    /// Who can approve the run and where, if that is known.
    pub approvers: Option<&'a ApproversAnswer>,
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

/// A workspace with its part of the summary.
pub(super) struct Entry<'a> {
    pub(super) section: &'a Section<'a>,
    /// Only a run with changes has one.
    pub(super) summary: Option<&'a RunSummary<'a>>,
    /// Its position among the summaries.
    pub(super) position: Option<usize>,
    pub(super) is_outlier: bool,
}
