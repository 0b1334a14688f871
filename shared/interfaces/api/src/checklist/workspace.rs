//! The steps for what can be wrong in a workspace.
//!
//! A workspace with pull requests follows a branch. Its steps are merges and comments, because these use the branch's newest files and
//! need no AWS credentials. Commands that repeat an earlier run are only for the other workspaces.

use plangate_base::display::shell_word;
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_records::pull_request::command::{PREFIX, Verb};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde_json::Value;

use super::codes::{Role, StepCode};
use super::commands::{NextStep, StepKind};
use super::list::Checklist;
use super::step::Step;
use crate::{AheadCause, BehindCause, Document, ProblemKind, Standing};

/// What steps need of the document of a workspace. A client can read this much also from a newer release.
#[derive(Debug, Clone)]
pub struct AdvisedWorkspace {
    pub(super) id: WorkspaceId,
    name: String,
    follows_branch: bool,
    has_auto_approval: bool,
}

impl AdvisedWorkspace {
    /// From its settings.
    pub fn new(id: &WorkspaceId, spec: &WorkspaceSpec) -> Self {
        Self {
            id: id.clone(),
            name: spec.name.clone(),
            follows_branch: spec.pull_requests.is_some(),
            has_auto_approval: spec.automatic_approval,
        }
    }

    /// `None` if the document is none of a workspace.
    pub fn of(document: &Document) -> Option<Self> {
        Some(Self {
            id: document.id.parse().ok()?,
            name: document.name().to_owned(),
            follows_branch: document.spec.get("pull_requests").is_some_and(Value::is_object),
            has_auto_approval: document.spec.get("automatic_approval").is_some_and(|value| value == true),
        })
    }

    /// Whether it has pull requests.
    pub const fn follows_branch(&self) -> bool {
        self.follows_branch
    }

    /// Whether a problem of this kind holds anything back. A stopped change only prevents auto-approval.
    pub(crate) fn is_held_back_by(&self, kind: ProblemKind) -> bool {
        kind != ProblemKind::Stop || self.has_auto_approval
    }

    /// For a quarantine.
    pub fn lift_quarantine(&self) -> Step {
        let action = format!("ask an administrator to lift the quarantine, beginning with {}.", self.inspect());
        Step::new(StepCode::LiftQuarantine, action).with_commands([self.inspect()])
    }

    /// For a lock whose holder has ended.
    pub(crate) fn release_lock(&self) -> Step {
        Step::new(StepCode::LiftQuarantine, "ask an administrator to release the lock.").with_commands([self.inspect()])
    }

    /// For a freeze of the workspace.
    pub(crate) fn lift_freeze(&self) -> Step {
        Step::lift_freeze()
            .with_commands([self.inspect(), self.shell(StepKind::Unfreeze, "unfreeze", " --reason TEXT")])
    }

    /// For a workspace that is reserved for the pull request `holder`.
    pub fn end_reservation(&self, holder: &PullRequestId) -> Step {
        Step::merge_holder(holder).with_commands([self.comment(Some(holder), Verb::Unlock)])
    }

    /// After an apply with `--target` or `--exclude`.
    pub(crate) fn apply_whole(&self) -> Step {
        if !self.follows_branch {
            return Step::new(StepCode::Apply, "propose the whole configuration.");
        }
        Self::apply_with("the rest", self.comment(None, Verb::Apply))
    }

    /// For a plan that has expired, and can be renewed.
    pub(crate) fn renew(&self, run: &RunId) -> Step {
        let place = if self.follows_branch { " in Slack" } else { "" };
        Step::new(StepCode::Apply, format!("renew it{place}.")).with_commands([self.on_run(StepKind::Renew, run)])
    }

    /// For something that the run `later` has taken over.
    pub(crate) fn continue_with(&self, later: &RunId) -> Step {
        let step = Step::new(StepCode::Wait, format!("continue with the later run {later}."));
        step.with_commands([self.on_run(StepKind::Show, later)])
    }

    /// For drift. `merge` is a merged pull request, if one is known. The `last_approver` must not propose, or nobody could approve.
    pub fn resolve_drift(&self, merge: Option<&PullRequestId>, last_approver: Option<&Person>) -> Step {
        if !self.follows_branch {
            let undo = self.shell(StepKind::UndoDrift, "drift undo", "").not_by(last_approver);
            let accept = self.shell(StepKind::AcceptDrift, "drift accept", " FOLDER");
            let step = Step::new(StepCode::MergeOrRevert, "undo the drift, or accept it.");
            return step
                .with_detail(format!("Use {undo}, or {accept}."))
                .with_commands([undo, accept])
                .excluding(last_approver);
        }
        let undo = self.comment(merge, Verb::Apply).not_by(last_approver);
        let step = Step::new(StepCode::MergeOrRevert, format!("merge the change to keep it, or undo it with {undo}."));
        step.with_commands([NextStep::open_pull_request(&self.id), undo]).excluding(last_approver)
    }

    /// For changes that are no drift: the inputs of the apply `current` are different now.
    pub fn apply_changes(&self, current: &Run) -> Step {
        let command = if self.follows_branch {
            self.comment(current.local_pull_request(), Verb::Apply)
        } else {
            self.on_run(StepKind::Repeat, &current.id)
        };
        Self::apply_with("the changes", command)
    }

    /// The step back to the branch, while no run is on its way. `None` if the workspace is up to date.
    pub fn follow_branch(&self, standing: &Standing) -> Option<Step> {
        Some(match standing {
            Standing::UpToDate => return None,
            Standing::Behind { cause: BehindCause::FailedApply, run: Some(run), .. } => {
                self.fix_failed_apply_first(run)
            }
            Standing::Behind { cause: BehindCause::ChangedOutputs, pull_request, .. } => {
                Self::apply_with("the new outputs", self.comment(pull_request.as_ref(), Verb::Apply))
            }
            // Only its checklist knows whether the merge waits, or was withdrawn.
            Standing::Behind { pull_request: Some(id), .. } => {
                Step::new(StepCode::SeeComment, format!("see plangate's comment in #{}.", id.number))
            }
            Standing::Behind { cause: BehindCause::MissingFiles, .. } => {
                Step::new(StepCode::RunJob, "wait for that job, or run it again if it has failed.")
            }
            Standing::Behind { .. } => Self::apply_with("the newest files", self.comment(None, Verb::Apply)),
            Standing::Ahead { cause: AheadCause::Rollback, .. } => self.correct(),
            Standing::Ahead { cause: AheadCause::Unmerged, pull_request: Some(id), .. } => {
                let undo = self.comment(None, Verb::Apply);
                let action = format!("merge #{}, or undo it with {undo}.", id.number);
                Step::new(StepCode::MergeOrRevert, action).with_commands([undo])
            }
            Standing::Ahead { .. } => self.resolve_drift(None, None),
        })
    }

    /// For something on the branch that a person has refused.
    pub(crate) fn correct(&self) -> Step {
        Step::correct(true).with_commands([NextStep::open_pull_request(&self.id)])
    }

    fn apply_with(what: &str, command: NextStep) -> Step {
        Step::new(StepCode::Apply, format!("apply {what} with {command}.")).with_commands([command])
    }

    /// For differences that are found after the apply `failed`. The last successful apply has older files, and would undo its work.
    pub fn fix_failed_apply_first(&self, failed: &RunId) -> Step {
        let step = Step::new(StepCode::FixApply, "fix or retry the failed apply first.");
        step.with_commands([self.on_run(StepKind::Show, failed)])
    }

    /// For an urgent run behind the `holder` of the lock. `None` if that is applying, and cannot be canceled.
    pub fn make_way(&self, holder: &Run) -> Option<Step> {
        if holder.status == Status::Applying {
            return None;
        }
        let proposer = &holder.proposer.person;
        let by = Some(format!("an approver or `{proposer}`"));
        let cancel = NextStep { by, ..self.on_run(StepKind::Cancel, &holder.id) };
        let way = match holder.local_pull_request() {
            Some(id) => self.comment(Some(id), Verb::Cancel).to_string(),
            None if self.follows_branch => "its Reject button in Slack".to_owned(),
            None => cancel.to_string(),
        };
        let step = Step::new(StepCode::Wait, format!("wait for the run that holds the lock, or end it with {way}."));
        Some(Step { role: Role::Approver, people: vec![proposer.clone()], ..step.with_commands([cancel]) })
    }

    /// For a cause of the pause, whose run can belong to an upstream workspace.
    pub(crate) fn resume(&self, run: Option<&RunId>, merge: Option<&PullRequestId>, can_dismiss: bool) -> Step {
        let step = Step::new(StepCode::Correct, "to resume, approve a full run of the newest commit, or revert.");
        if !can_dismiss {
            return step;
        }
        let name = run.map(ToString::to_string).or(merge.map(|id| format!("--pull-request {}", id.number)));
        let Some(name) = name else { return step };

        let command = format!("plangate dismiss {name} --workspace {} --reason TEXT", self.argument());
        let pull_request = if run.is_none() { merge.cloned() } else { None };
        let dismiss = NextStep::shell(StepKind::Dismiss, &self.id, command);
        step.with_commands([NextStep { run: run.cloned(), pull_request, ..dismiss }])
    }

    /// For a stopped change.
    pub(crate) fn end_stop(&self, run: &RunId, can_dismiss: bool) -> Step {
        let step = Step::new(StepCode::Correct, "approve such a run only if the change is wanted again.");
        step.with_commands(can_dismiss.then(|| self.on_run(StepKind::Dismiss, run)))
    }

    /// The open steps of a pull request, with the commands by which they are taken from elsewhere.
    pub(crate) fn in_pull_request(
        &self,
        checklist: &Checklist,
        id: &PullRequestId,
        is_merged: bool,
        renewable: Option<&RunId>,
    ) -> Vec<Step> {
        use StepCode::{Correct, FixApply, FixChecks, FixPlan, ImportOrRename, MergeOrRevert, RemoveForbidden, Review};
        let locate = |step: &Step| {
            let comment = step.comment.clone().map(|text| NextStep::comment(&self.id, Some(id), text));
            let comment = comment.map(|comment| comment.not_by(step.excluded.first()));
            let merge = is_merged.then(|| NextStep::open_pull_request(&self.id));
            let commands = match step.code {
                // Applying what a person has withdrawn is possible, but is never the advice.
                Correct | MergeOrRevert => [merge, comment],
                FixApply | FixPlan | FixChecks | ImportOrRename | RemoveForbidden | Review => [comment, merge],
                _ => [comment, None],
            };
            step.clone().with_commands(commands.into_iter().flatten())
        };
        let mut steps: Vec<Step> = checklist.open().map(locate).collect();
        // The buttons in Slack and the console come from this command.
        if let (Some(first), Some(run)) = (steps.first_mut(), renewable) {
            first.commands.push(self.on_run(StepKind::Renew, run));
        }
        steps
    }

    /// The command that shows the lock and the state.
    pub(crate) fn inspect(&self) -> NextStep {
        self.shell(StepKind::Inspect, "workspace get", "")
    }

    pub(crate) fn on_run(&self, action: StepKind, run: &RunId) -> NextStep {
        NextStep::on_run(action, &self.id, run)
    }

    /// A comment for this workspace alone. Without an `id`, any merged pull request takes it.
    pub(super) fn comment(&self, id: Option<&PullRequestId>, verb: Verb) -> NextStep {
        NextStep::comment(&self.id, id, format!("{PREFIX} {} {}", verb.code(), self.name))
    }

    pub(super) fn shell(&self, action: StepKind, command: &str, rest: &str) -> NextStep {
        NextStep::shell(action, &self.id, format!("plangate {command} {}{rest}", self.argument()))
    }

    fn argument(&self) -> String {
        // A command would take a name that begins with a hyphen for an option.
        shell_word(if self.name.starts_with('-') { self.id.as_str() } else { &self.name })
    }
}

impl Step {
    /// The run that has taken over, if the step is to continue with it.
    pub fn later_run(&self) -> Option<&RunId> {
        let show = self.commands.iter().find(|command| command.action == StepKind::Show)?;
        if self.code == StepCode::Wait { show.run.as_ref() } else { None }
    }

    /// For a freeze of a workspace, or of all.
    pub fn lift_freeze() -> Self {
        Self::new(StepCode::LiftFreeze, "ask an administrator to lift the freeze.")
    }

    /// For a workspace that is ahead, while a run of its newest files would be refused.
    pub fn merge_to_keep(workspace: &WorkspaceId, applied: Option<&PullRequestId>) -> Self {
        let what = applied.map_or("the change".to_owned(), |id| format!("#{}", id.number));
        Self::new(StepCode::MergeOrRevert, format!("merge {what} to keep it."))
            .with_commands(applied.is_none().then(|| NextStep::open_pull_request(workspace)))
    }

    /// For a workspace that is reserved for another pull request.
    pub fn merge_holder(holder: &PullRequestId) -> Self {
        Self::new(StepCode::MergeOther, format!("merge #{}, or comment `/plangate unlock` there.", holder.number))
    }
}
