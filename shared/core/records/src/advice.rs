//! The next steps that plangate offers. Statuses, refusals, comments and messages in Slack all take them from [`Adviser`], which knows
//! the settings of the workspace and the rights of the reader, and leaves out the commands that they refuse.

use std::fmt;

use plangate_base::display::{inert, shell_word};
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_base::types::Kind;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::failure::{FailureCause, FailureReason};
use crate::protocol::receipt::PhaseFailure;
use crate::pull_request::command::{Verb, listed};
use crate::run::Run;
use crate::run::lifecycle::Status;
use crate::settings::grant::Action;
use crate::settings::pull_requests::PullRequestRules;
use crate::settings::workspace::WorkspaceSpec;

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
    /// The pull request on which to comment, or whose cancellation to dismiss.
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
    /// What the comment in `command` does. The API does not return this.
    #[serde(skip)]
    pub comment: Option<CommentCommand>,
}

/// A command that a next step advises for a pull request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CommentCommand {
    pub verb: Verb,
    /// Whether it is for the step's workspace alone.
    pub is_alone: bool,
}

impl NextStep {
    /// A command for a shell.
    pub fn shell(action: StepKind, workspace: &WorkspaceId, command: String) -> Self {
        let (workspace, command) = (workspace.clone(), Some(command));
        Self { action, workspace, run: None, pull_request: None, command, by: None, follows: false, comment: None }
    }

    /// The step as a line of a list. A command for a shell has no quotes, so the line can be pasted.
    pub fn line(&self) -> String {
        match (&self.command, self.commented(), &self.by) {
            (Some(command), None, None) => command.clone(),
            _ => self.to_string(),
        }
    }

    /// The pull request on which the command is a comment.
    pub fn commented(&self) -> Option<&PullRequestId> {
        self.pull_request.as_ref().filter(|_| self.action == StepKind::Comment)
    }

    fn by(self, who: impl Into<String>) -> Self {
        Self { by: Some(who.into()), ..self }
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
        if let Some(id) = self.commented() {
            write!(f, " in #{}", id.number)?;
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

/// What matters after the end of a run, as far as its record does not show it.
#[derive(Debug, Clone, Copy, Default)]
pub struct Circumstances<'a> {
    /// Whether the run can be renewed.
    pub can_renew: bool,
    /// Whether `plangate rollback` finds a configuration to go back to.
    pub can_roll_back: bool,
    /// The last applicable run of the workspace, if it is a newer one.
    pub successor: Option<&'a RunId>,
    /// Whether the workspace is quarantined now.
    pub is_quarantined: bool,
    /// Whether the pull request of the run cannot be applied now. Its comment has the reason.
    pub is_held_back: bool,
    /// Whether the upstream workspaces have applied that pull request, so that it can be applied here alone.
    pub is_upstream_done: bool,
    /// The pull request for which the workspace is reserved now.
    pub reserved_for: Option<&'a PullRequestId>,
}

/// The actions that steps need.
const NEEDED: [Action; 3] = [Action::Propose, Action::Approve, Action::Administer];

/// Chooses the next steps in one workspace.
#[derive(Debug, Clone)]
pub struct Adviser<'a> {
    workspace: &'a WorkspaceId,
    name: &'a str,
    rules: Option<&'a PullRequestRules>,
    reader: Option<&'a Person>,
    rights: Vec<Action>,
}

impl<'a> Adviser<'a> {
    /// An adviser for a channel or a pull request, where people with all rights can be among the readers.
    pub fn new(workspace: &'a WorkspaceId, name: &'a str, rules: Option<&'a PullRequestRules>) -> Self {
        Self { workspace, name, rules, reader: None, rights: NEEDED.to_vec() }
    }

    /// The same from the document of the workspace.
    pub fn of(workspace: &'a WorkspaceId, spec: &'a WorkspaceSpec) -> Self {
        Self::new(workspace, &spec.name, spec.pull_requests.as_ref())
    }

    /// An adviser for one person. It leaves out what that person may not do, unless another person has to do it.
    pub fn for_reader(self, reader: Option<&'a Person>, may: impl Fn(Action) -> bool) -> Self {
        Self { reader, rights: NEEDED.into_iter().filter(|action| may(*action)).collect(), ..self }
    }

    /// Reads a run.
    pub fn show(&self, run: &RunId) -> NextStep {
        self.on_run(StepKind::Show, "show", run)
    }

    /// Follows a run.
    pub fn watch(&self, run: &RunId) -> NextStep {
        self.on_run(StepKind::Watch, "watch", run)
    }

    /// Decides on a run. The caller has asked [`ApprovalRights`](crate::run::approval_rights::ApprovalRights).
    pub fn approve(&self, run: &RunId) -> NextStep {
        self.on_run(StepKind::Approve, "approve", run)
    }

    /// Ends a stop. The caller knows that the reader may.
    pub fn dismiss(&self, run: &RunId) -> NextStep {
        self.step(StepKind::Dismiss, Some(run), format!("plangate dismiss {run} --reason TEXT"))
    }

    /// Ends a cause of the pause. Its run can belong to an upstream workspace. The caller knows that the reader may.
    pub fn dismiss_cause(&self, run: Option<&RunId>, merge: Option<&PullRequestId>) -> Option<NextStep> {
        let name = run.map(ToString::to_string).or(merge.map(|id| format!("--pull-request {}", id.number)))?;
        let command = format!("plangate dismiss {name} --workspace {} --reason TEXT", self.workspace_argument());
        let pull_request = merge.filter(|_| run.is_none()).cloned();
        Some(NextStep { pull_request, ..self.step(StepKind::Dismiss, run, command) })
    }

    /// Reads the lock and the state.
    pub fn inspect(&self) -> NextStep {
        self.on_workspace(StepKind::Inspect, "workspace get", "")
    }

    /// After a freeze of the workspace.
    pub fn frozen(&self) -> Vec<NextStep> {
        let lift = self.on_workspace(StepKind::Unfreeze, "unfreeze", " --reason TEXT");
        [self.inspect()].into_iter().chain(self.may(Action::Administer).then_some(lift)).collect()
    }

    /// For a run that can be renewed.
    pub fn renewable(&self, run: &RunId) -> Vec<NextStep> {
        let may = self.may(Action::Propose) || self.may(Action::Approve);
        Vec::from_iter(may.then(|| self.on_run(StepKind::Renew, "renew", run)))
    }

    /// For an urgent run behind the holder of the lock. An apply in progress cannot be canceled.
    pub fn urgent_behind(&self, holder: &RunId, status: Status, proposer: &Person) -> Vec<NextStep> {
        if status == Status::Applying {
            return Vec::new();
        }
        let cancel = self.on_run(StepKind::Cancel, "cancel", holder);
        let is_own = self.reader == Some(proposer) && self.may(Action::Propose);
        let may = is_own || self.reader.is_some() && (self.may(Action::Approve) || self.may(Action::Administer));
        vec![if may { cancel } else { cancel.by(format!("an approver or `{proposer}`")) }]
    }

    /// After an apply that has failed: the way back.
    pub fn failed_apply(&self, can_roll_back: bool) -> Vec<NextStep> {
        if self.takes_only_pull_requests() {
            return vec![self.open_pull_request()];
        }
        self.proposing(can_roll_back.then(|| self.on_workspace(StepKind::RollBack, "rollback", "")))
    }

    /// To undo drift. `current` is the pull request that has applied the current configuration.
    pub fn undo_drift(&self, current: Option<&PullRequestId>) -> Vec<NextStep> {
        match current {
            _ if !self.takes_only_pull_requests() => {
                self.proposing([self.on_workspace(StepKind::UndoDrift, "drift undo", "")])
            }
            Some(id) => {
                let apply = NextStep { follows: true, ..self.comment(id, Verb::Apply, true) };
                self.proposing([self.comment(id, Verb::Plan, true), apply])
            }
            None => vec![self.open_pull_request()],
        }
    }

    /// To keep drift, after a change of the configuration.
    pub fn accept_drift(&self) -> Vec<NextStep> {
        if self.takes_only_pull_requests() {
            return vec![self.open_pull_request()];
        }
        self.proposing([self.on_workspace(StepKind::AcceptDrift, "drift accept", " FOLDER")])
    }

    /// After a drift check that has found differences from the apply of `current`. They can come from new outputs of other workspaces.
    pub fn drift_found(&self, check: &Run, current: &Run) -> Vec<NextStep> {
        let undo = self.undo_drift(current.pull_request().map(|source| &source.id));
        let has_new_outputs = check.reads().iter().any(|read| read.changed);
        let mut steps = match has_new_outputs {
            true if self.takes_only_pull_requests() => undo,
            true => self.proposing([self.repeat(&current.id)]),
            false => [undo, self.accept_drift()].concat(),
        };
        steps.dedup();
        steps
    }

    /// To free a workspace that is reserved for a pull request, without its merge.
    pub fn reserved(&self, holder: &PullRequestId) -> Vec<NextStep> {
        self.proposing([self.comment(holder, Verb::Unlock, true)])
    }

    /// To apply a pull request in this workspace alone, or in all that it affects.
    pub fn unapplied(&self, id: &PullRequestId, is_alone: bool) -> Vec<NextStep> {
        self.proposing([self.comment(id, Verb::Apply, is_alone)])
    }

    /// Leaves the steps that repeat a proposal to others, if they would make a proposer of its `last_approver`.
    pub fn spare(&self, last_approver: Option<&Person>, steps: Vec<NextStep>) -> Vec<NextStep> {
        let Some(person) = last_approver.filter(|person| self.reader.is_none_or(|reader| reader == *person)) else {
            return steps;
        };
        let leave = |step: NextStep| match step.action {
            StepKind::Repeat | StepKind::UndoDrift | StepKind::Comment => {
                step.by(format!("somebody other than `{person}`"))
            }
            _ => step,
        };
        steps.into_iter().map(leave).collect()
    }

    /// Whether the adviser is for one person.
    pub const fn has_reader(&self) -> bool {
        self.reader.is_some()
    }

    /// To renew the expired runs of a pull request, from its comment.
    pub fn renewable_in(&self, id: &PullRequestId) -> NextStep {
        self.comment(id, Verb::Renew, false)
    }

    /// To make a full plan of a pull request, from its comment.
    pub fn plan_in(&self, id: &PullRequestId) -> NextStep {
        self.comment(id, Verb::Plan, true)
    }

    /// A new pull request, whose apply brings all that the target branch has.
    pub fn open_pull_request(&self) -> NextStep {
        NextStep { command: None, ..self.step(StepKind::OpenPullRequest, None, String::new()) }
    }

    /// After an [unwanted end](Run::has_ended_unwanted) of a run. The reader chooses one step.
    pub fn after(&self, run: &Run, now: Circumstances<'_>) -> Vec<NextStep> {
        use FailureReason as Reason;
        if now.is_quarantined && run.failure.as_ref().is_some_and(|one| one.reason == Reason::ApplyOutcomeUnknown) {
            return vec![self.inspect()];
        }
        if run.unlocks() {
            return Vec::new();
        }
        if now.can_renew {
            return self.renewable(&run.id);
        }
        // The steps for an older run could undo what has happened since.
        if let Some(later) = run.renewed_as.as_ref().or(now.successor) {
            return vec![self.show(later)];
        }
        let cause = run.failure.as_ref().and_then(PhaseFailure::known_cause);
        let again = || match !now.is_held_back && cause.is_none_or(FailureCause::allows_repeating) {
            true => self.again(run, run.after.is_empty() || now.is_upstream_done),
            false => Vec::new(),
        };
        match run.failure.as_ref().map(|failure| failure.reason) {
            // The same bundle or the same proposer would fail again.
            Some(
                Reason::BundleInvalid
                | Reason::BundleRefused
                | Reason::LockFileInvalid
                | Reason::ModuleNotCaptured
                | Reason::BackendMismatch
                | Reason::BackendChanged
                | Reason::PolicyForbidden
                | Reason::StateNotAdopted
                | Reason::StateMissing
                | Reason::DestroyNotPermitted,
            ) => Vec::new(),
            Some(Reason::StateNotAccepted) => {
                let then = again().into_iter().map(|step| NextStep { follows: true, ..step });
                [self.inspect()].into_iter().chain(then).collect()
            }
            Some(Reason::WorkspaceReserved) => now.reserved_for.map_or_else(again, |id| self.reserved(id)),
            Some(Reason::NoApprover) => Vec::from_iter(self.rollback_by_first_proposer(run)),
            Some(Reason::EarlierRunFailed) if run.pull_request().is_none() => {
                run.after.iter().map(|earlier| self.show(&earlier.run)).collect()
            }
            Some(Reason::ApplyErrored | Reason::ApplyOutcomeUnknown) => {
                // A rollback would destroy or change what AWS is still working on.
                let can_roll_back = now.can_roll_back && cause != Some(FailureCause::TimeLimit);
                let mut steps = [again(), self.failed_apply(can_roll_back)].concat();
                steps.dedup();
                steps
            }
            _ => again(),
        }
    }

    /// Proposes the bundle of a run again, on the way that it came.
    fn again(&self, run: &Run, is_alone: bool) -> Vec<NextStep> {
        match (run.pull_request_id().filter(|_| self.rules.is_some()), run.kind_to_repeat()) {
            // The command would lack the options, and bring the whole change.
            (Some(_), _) if run.is_from_forge() && !run.options.is_default() => Vec::new(),
            (Some(id), Kind::Applicable) if run.is_from_forge() => self.unapplied(&id, is_alone),
            (Some(id), Kind::PlanOnly) => self.proposing([self.comment(&id, Verb::Plan, true)]),
            (_, Kind::Applicable) if self.takes_only_pull_requests() => vec![self.open_pull_request()],
            _ => self.proposing([self.repeat(&run.id)]),
        }
    }

    /// If the people behind the former configuration propose the rollback themselves, its present proposer can approve it.
    fn rollback_by_first_proposer(&self, run: &Run) -> Option<NextStep> {
        let has_matched = |status| matches!(status, Status::Applied | Status::NoChanges);
        let first = run.repeats().filter(|first| run.is_proposed_as_rollback() && has_matched(first.status))?;
        let names: Vec<&str> = run.proposer.changed_by.iter().map(Person::as_str).collect();
        let step = self.on_workspace(StepKind::RollBack, "rollback", &format!(" --to {}", first.run));
        (!names.is_empty()).then(|| NextStep { run: Some(first.run.clone()), ..step }.by(listed(&names)))
    }

    fn takes_only_pull_requests(&self) -> bool {
        self.rules.is_some_and(|rules| rules.only)
    }

    fn may(&self, action: Action) -> bool {
        self.rights.contains(&action)
    }

    /// These steps, if the reader may propose.
    fn proposing(&self, steps: impl IntoIterator<Item = NextStep>) -> Vec<NextStep> {
        steps.into_iter().filter(|_| self.may(Action::Propose)).collect()
    }

    fn repeat(&self, run: &RunId) -> NextStep {
        self.on_run(StepKind::Repeat, "propose --again", run)
    }

    fn comment(&self, id: &PullRequestId, verb: Verb, is_alone: bool) -> NextStep {
        let name = if is_alone { format!(" {}", self.name) } else { String::new() };
        let step = self.step(StepKind::Comment, None, format!("/plangate {}{name}", verb.code()));
        NextStep { pull_request: Some(id.clone()), comment: Some(CommentCommand { verb, is_alone }), ..step }
    }

    fn on_run(&self, action: StepKind, command: &str, run: &RunId) -> NextStep {
        self.step(action, Some(run), format!("plangate {command} {run}"))
    }

    fn on_workspace(&self, action: StepKind, command: &str, rest: &str) -> NextStep {
        self.step(action, None, format!("plangate {command} {}{rest}", self.workspace_argument()))
    }

    fn workspace_argument(&self) -> String {
        // A command would take a name that begins with a hyphen for an option.
        shell_word(if self.name.starts_with('-') { self.workspace.as_str() } else { self.name })
    }

    fn step(&self, action: StepKind, run: Option<&RunId>, command: String) -> NextStep {
        let (workspace, run) = (self.workspace.clone(), run.cloned());
        NextStep {
            action,
            workspace,
            run,
            pull_request: None,
            command: Some(command),
            by: None,
            follows: false,
            comment: None,
        }
    }
}
