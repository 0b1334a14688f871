//! The commands that take a step, as the API lists them in `next_steps`. Nothing here chooses a step.

use std::fmt;

use plangate_base::display::inert;
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_records::pull_request::command::{Command, Verb};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What a next step does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum StepKind {
    /// Read the run.
    Show,
    /// Follow the run.
    Watch,
    /// Decide on the run.
    Approve,
    /// Renew the run.
    Renew,
    /// Propose the configuration of the run again.
    Repeat,
    /// Cancel the run.
    Cancel,
    /// Dismiss the stopped change or the cause of a pause that the run or the pull request names.
    Dismiss,
    /// Go back to the configuration of the run, or without one to that before the last apply.
    RollBack,
    /// Propose the current configuration again.
    UndoDrift,
    /// Make a folder that matches the infrastructure the current configuration.
    AcceptDrift,
    /// Read the lock and the state of the workspace.
    Inspect,
    /// Lift the freeze of the workspace.
    Unfreeze,
    /// Remove the lock that remained on the state.
    Unlock,
    /// Write the command as a comment in the pull request.
    Comment,
    /// Open and merge a new pull request.
    OpenPullRequest,
}

/// Something that a person can do next.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.NextStep")]
pub struct NextStep {
    /// The kind of step.
    pub action: StepKind,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The run, if the step is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The pull request on which to comment, or whose cancellation to dismiss. A comment without one works in any merged pull request.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pull_request: Option<PullRequestId>,
    /// The shell command or pull request comment. `TEXT` and `FOLDER` are placeholders to fill in.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub command: Option<String>,
    /// Who has to take the step, if the caller might not be allowed to.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub by: Option<String>,
    /// Whether this step follows the previous step. If `false`, it is an alternative to the previous step.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub follows: bool,
}

impl NextStep {
    /// A command for a shell.
    pub fn shell(action: StepKind, workspace: &WorkspaceId, command: String) -> Self {
        Self { action, command: Some(command), ..Self::open_pull_request(workspace) }
    }

    /// The shell command that does `action` with a run. Any action that takes no run shows it.
    pub fn on_run(action: StepKind, workspace: &WorkspaceId, run: &RunId) -> Self {
        let command = match action {
            StepKind::Watch => format!("plangate watch {run}"),
            StepKind::Approve => format!("plangate approve {run}"),
            StepKind::Renew => format!("plangate renew {run}"),
            StepKind::Repeat => format!("plangate propose --again {run}"),
            StepKind::Cancel => format!("plangate cancel {run}"),
            StepKind::Dismiss => format!("plangate dismiss {run} --reason TEXT"),
            _ => format!("plangate show {run}"),
        };
        Self { run: Some(run.clone()), ..Self::shell(action, workspace, command) }
    }

    /// A new pull request, whose apply brings all that the target branch has.
    pub fn open_pull_request(workspace: &WorkspaceId) -> Self {
        Self {
            action: StepKind::OpenPullRequest,
            workspace: workspace.clone(),
            run: None,
            pull_request: None,
            command: None,
            by: None,
            follows: false,
        }
    }

    pub(super) fn comment(workspace: &WorkspaceId, id: Option<&PullRequestId>, text: String) -> Self {
        Self { pull_request: id.cloned(), ..Self::shell(StepKind::Comment, workspace, text) }
    }

    /// Leaves the command to others, because it would make a proposer of the `last_approver`.
    pub(super) fn not_by(self, last_approver: Option<&Person>) -> Self {
        match last_approver {
            Some(person) if self.command.is_some() => {
                Self { by: Some(format!("somebody other than `{person}`")), ..self }
            }
            _ => self,
        }
    }

    /// The step as a line of a list. A command for a shell has no quotes, so the line can be pasted.
    pub fn line(&self) -> String {
        match &self.command {
            Some(command) if self.action != StepKind::Comment && self.by.is_none() => command.clone(),
            _ => self.to_string(),
        }
    }

    /// What the comment does, if the command is one.
    pub fn verb(&self) -> Option<Verb> {
        if self.action != StepKind::Comment {
            return None;
        }
        let comment = self.command.as_ref()?;
        Some(Command::parse(comment).ok()?.verb)
    }
}

/// For example "`/plangate apply` in #42, by somebody other than `ben`".
impl fmt::Display for NextStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.follows {
            f.write_str("then ")?;
        }
        match &self.command {
            Some(command) => write!(f, "`{}`", inert(command))?,
            None => f.write_str("merge a new pull request")?,
        }
        match (self.action, &self.pull_request) {
            (StepKind::Comment, Some(id)) => write!(f, " in #{}", id.number)?,
            (StepKind::Comment, None) => f.write_str(" in a merged pull request")?,
            _ => {}
        }
        self.by.as_ref().map_or(Ok(()), |by| write!(f, ", by {}", inert(by)))
    }
}

/// Steps of which a person chooses one, as a part of a sentence. `None` if there are none.
pub fn either(steps: &[NextStep]) -> Option<String> {
    let (first, others) = steps.split_first()?;
    let others = others.iter().map(|step| if step.follows { format!(", {step}") } else { format!(", or {step}") });
    Some([first.to_string()].into_iter().chain(others).collect())
}
