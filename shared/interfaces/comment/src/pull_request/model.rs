//! What the comment on a pull request is made from.

use plangate_api::{ApproversAnswer, ChangeState, Checklist, Procedure, RunView};
use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::CommitId;
use plangate_overview::RunSummary;
use plangate_records::pull_request::CommandAnswer;
use plangate_redacted_plan::RedactedPlanView;

/// The most characters of a text from elsewhere in a summary.
pub(super) const TEXT: usize = 1_000;

/// What the comment shows.
#[derive(Debug)]
pub struct PullRequestComment<'a> {
    /// The commit that the comment is about.
    pub commit: &'a CommitId,
    /// The state of all workspaces together, and what is missing.
    pub checklist: &'a Checklist,
    /// The workspaces that the commit affects, in the order of their names. The comment moves those with findings up.
    pub workspaces: &'a [Section<'a>],
    /// The commands that plangate has read, oldest first. The newest ones are shown.
    pub answers: &'a [CommandAnswer],
    /// Whether the last of them is not folded.
    pub shows_last_answer: bool,
    /// Whether plangate reads commands in this pull request now.
    pub takes_commands: bool,
    /// What holds for the whole pull request, for example that forks are not planned. Names in it stand in backticks.
    pub notice: Option<&'a str>,
    /// Why the plans can differ from what the merge does, in sentences. Names in them stand in backticks.
    pub warnings: &'a [String],
    /// The commands that add or remove root modules.
    pub procedures: &'a [Procedure],
    /// The readers of outputs that were changed, as far as they are not among the workspaces.
    pub other_readers: &'a [OtherReader],
    /// The URL of the pull request in the console.
    pub console: Option<&'a str>,
    /// The URL of "Why is my change waiting?", which everybody can open.
    pub help: Option<&'a str>,
    /// Whether some people can use neither the CLI nor the console, because both need AWS credentials here.
    pub some_lack_credentials: bool,
    /// Whether the cards in Slack have *Review*.
    pub has_review_links: bool,
}

impl PullRequestComment<'_> {
    /// What follows a link to the console or a command of the CLI.
    pub(super) const fn credentials_note(&self) -> &'static str {
        if self.some_lack_credentials { " (needs AWS credentials)" } else { "" }
    }
}

/// A reader in another repository, or in none. The comment shows nothing of its runs.
#[derive(Debug, Clone)]
pub struct OtherReader {
    /// The name of the workspace.
    pub name: String,
    /// Where those who may see its runs find them.
    pub url: Option<String>,
}

/// A workspace in the comment.
#[derive(Debug, Clone)]
pub struct Section<'a> {
    /// The name of the workspace.
    pub name: &'a str,
    /// The folder, relative to the top of the repository.
    pub folder: &'a str,
    /// The result.
    pub content: SectionContent<'a>,
    /// Where its change stands.
    pub state: ChangeState,
    /// What there is to say in place of its run's result, as a clause.
    pub remark: Option<String>,
    /// What people should know, in sentences. Names in them stand in backticks.
    pub notes: &'a [String],
    /// Whether people can approve and reject the run in a comment.
    pub can_decide: bool,
    /// Who can approve the run and where, if that is known.
    pub approvers: Option<&'a ApproversAnswer>,
    /// The URL of its card in Slack.
    pub card: Option<&'a str>,
    /// For example `approved by bob`, if its plan has every approval that it needs for the merge.
    pub approval: Option<&'a str>,
    /// The rejection that holds for its change.
    pub rejection: Option<&'a Rejection>,
}

/// Where people read why a change was rejected. The comment never has the reason, because its readers can be others than the run's.
#[derive(Debug, Clone)]
pub struct Rejection {
    /// The rejected run, which can be older than the one that the comment shows.
    pub run: RunId,
    /// Its URL in a console in which everybody can sign in.
    pub console: Option<String>,
    /// The people who get the reason in a direct message.
    pub informed: Vec<Person>,
}

impl<'a> Section<'a> {
    /// A workspace of which nothing else is known.
    pub const fn new(name: &'a str, content: SectionContent<'a>, state: ChangeState) -> Self {
        Self {
            name,
            folder: "",
            content,
            state,
            remark: None,
            notes: &[],
            can_decide: false,
            approvers: None,
            card: None,
            approval: None,
            rejection: None,
        }
    }

    pub(super) const fn view(&self) -> Option<&'a RunView> {
        if let SectionContent::Run { view, .. } = self.content { Some(view) } else { None }
    }
}

/// The result for a workspace.
#[derive(Debug, Clone, Copy)]
pub enum SectionContent<'a> {
    /// It has no run to show.
    NoRun,
    /// The pipeline could not propose it, for this reason.
    Failed(&'a str),
    /// A run, plan-only or applicable. Its failure names the file, the line and the resource, and nothing of the engine's text (`R54`).
    Run {
        /// The run.
        view: &'a RunView,
        /// Its change, if there is one and it fits into the memory.
        change: Option<&'a RedactedPlanView<'a>>,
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
