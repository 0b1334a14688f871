//! Side runs: runs that a pull request shows although they have none of its files. They are for the readers of outputs that it has
//! changed, and for workspaces that a command names, and always have the newest files of the workspace's own branch.
//!
//! They stay out of [`Situation::newest`], from which everything else concludes what the pull request changes. This file only computes.

mod branch;
mod keeper;
mod proposal;
mod survey;

use plangate_api::{AdvisedWorkspace, BehindCause, Standing, Step, StepCode};
use plangate_base::ids::WorkspaceId;
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::accepted::Action;
use plangate_records::pull_request::command::{Command, Verb, listed};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;

pub(crate) use self::keeper::SideKeeper;
pub(crate) use self::proposal::SideProposal;
use crate::commands::{ALREADY_PROPOSED, PLAN_HAS_OPTIONS, STILL_PLANNING};
use crate::side::Side;
use crate::situation::{Situation, is_open, is_open_apply, is_planning};

impl Situation {
    /// The workspace, if the pull request has nothing of its own to show or to do there.
    pub(crate) fn side(&self, workspace: &WorkspaceId) -> Option<&Side> {
        let side = self.survey.sides.get(workspace)?;
        // Outputs can change after the merge's own apply. Before the merge, the branch's files would undo that apply.
        let follows_own_apply = self.stage() == Stage::Merged && side.entry.is_reader && self.is_settled(workspace);
        (!self.workspaces.contains_key(workspace) || !self.is_affected(workspace) || follows_own_apply).then_some(side)
    }

    /// The same, if the comment has a row for it. What happens in another repository is not for the readers of this one.
    pub(crate) fn shown_side(&self, workspace: &WorkspaceId) -> Option<&Side> {
        let side = self.side(workspace)?;
        if !self.workspaces.contains_key(workspace) {
            return None;
        }
        (side.entry.run.is_some() || (side.entry.is_reader && side.takes_side_applies())).then_some(side)
    }

    /// The readers that the comment only names: those of other repositories, and those that no pull request applies.
    pub(crate) fn other_readers(&self) -> impl Iterator<Item = (&WorkspaceId, &Side)> {
        let has_row = |id| self.workspaces.contains_key(id) && (self.is_affected(id) || self.shown_side(id).is_some());
        self.survey.sides.iter().filter(move |(id, side)| side.entry.is_reader && !has_row(*id))
    }

    pub(crate) fn side_run(&self, workspace: &WorkspaceId) -> Option<&Run> {
        self.runs.get(self.survey.sides.get(workspace)?.entry.run.as_ref()?)
    }

    /// The same, unless it has ended and says nothing about the outputs that the workspace lacks now.
    pub(crate) fn current_side_run(&self, workspace: &WorkspaceId) -> Option<&Run> {
        let (side, run) = self.survey.sides.get(workspace).zip(self.side_run(workspace))?;
        let is_outdated = side.has_newer_outputs() || side.entry.refusal.is_some() || run.was_replaced();
        (!side.entry.is_behind || run.is_preview() || is_open(run) || !is_outdated).then_some(run)
    }

    /// What the row of a workspace shows, if that is not the pull request's own change.
    pub(crate) fn side_outcome(&self, workspace: &WorkspaceId) -> Option<Outcome<'_>> {
        self.shown_side(workspace)?;
        Some(self.current_side_run(workspace).map_or(Outcome::Expected, Outcome::Run))
    }

    /// The run in the row of a workspace, which is what a command about it means.
    pub(crate) fn shown_run(&self, workspace: &WorkspaceId) -> Option<&Run> {
        if self.shown_side(workspace).is_some() { self.current_side_run(workspace) } else { self.newest_run(workspace) }
    }

    /// Makes a new run the side run of its workspace.
    pub(crate) fn add_side_run(&mut self, run: Run) {
        if let Some(Side { entry, unread, .. }) = self.survey.sides.get_mut(&run.workspace) {
            (entry.run, entry.is_running) = (Some(run.id.clone()), !run.status.is_terminal());
            if !run.is_preview() {
                (entry.outputs_of, entry.refusal) = (unread.last().map(|newest| newest.id.clone()), None);
            }
        }
        self.refresh(run);
    }

    /// What `plan`, `apply` or `renew` does in such a workspace, or why it does nothing.
    pub(crate) fn side_action(
        &self,
        workspace: &WorkspaceId,
        side: &Side,
        command: &Command,
    ) -> Result<Action, String> {
        let run = self.side_run(workspace);
        if self.stage() == Stage::Closed {
            return Err("This pull request is closed. Post the command in an open or a merged one.".to_owned());
        }
        if command.verb == Verb::Accept {
            return Err("This pull request does not change this workspace, so there is nothing to accept.".to_owned());
        }
        if run.is_some_and(is_open_apply) {
            return Err(ALREADY_PROPOSED.to_owned());
        }
        if run.is_some_and(is_planning) {
            return Err(STILL_PLANNING.to_owned());
        }
        let files = side.bundle().ok_or_else(|| Step::to_refusal(&[side.missing_files()]))?;
        if command.verb == Verb::Plan {
            return Ok(Action::PlanSide { files });
        }

        if command.options.is_default() && run.is_some_and(|run| run.is_preview() && !run.options.is_default()) {
            return Err(PLAN_HAS_OPTIONS.to_owned());
        }
        let is_ordinary = command.options.is_default() && command.urgency.is_none();
        let has_same_files = |other: &&Run| other.bundle.digest == files.bundle && other.options.is_default();
        if is_ordinary && let Some(other) = side.other_apply.as_ref().filter(has_same_files) {
            return Err(format!("An apply of the newest files is already proposed: {}.", other.id));
        }
        match self.reservation(workspace) {
            Some(step) => Err(Step::to_refusal(&[step])),
            None => Ok(Action::ApplySide { files }),
        }
    }

    /// Whether its apply could undo something, or a person has stopped it. A command for all workspaces does not mean such a one.
    pub(crate) fn needs_own_command(&self, workspace: &WorkspaceId, side: &Side) -> bool {
        let is_stopped = |run: &Run| {
            run.rejected_by().is_some() || run.cancel.as_ref().is_some_and(|cancel| cancel.by.person().is_some())
        };
        side.standing.as_ref().is_some_and(Standing::is_ahead)
            || self.current_side_run(workspace).is_some_and(is_stopped)
    }

    /// Why a reader that is behind gets no run by itself, with the step that ends that.
    pub(crate) fn side_hold(&self, workspace: &WorkspaceId, side: &Side, own: &PullRequestId) -> Option<Step> {
        let name_of = |id: &PullRequestId| match id.repository.is_same(&own.repository) {
            true => format!("#{}", id.number),
            false => "a pull request of another repository".to_owned(),
        };
        let wait = |what: String| Some(Step::new(StepCode::Wait, format!("wait for {what}.")));
        if let Some(later) = &side.successor {
            return wait(format!("{}, which has changed outputs again and has this run", name_of(later)));
        }
        if let Some(other) = &side.other_apply {
            let name = other.pull_request().map_or_else(|| other.id.to_string(), |source| name_of(&source.id));
            return wait(format!("the apply of {name} in this workspace"));
        }
        if let Some(step) = self.reservation(workspace) {
            return Some(step);
        }

        let needs_person = match &side.standing {
            Some(standing @ Standing::Ahead { .. }) => {
                let step = AdvisedWorkspace::new(workspace, &side.spec).follow_branch(standing);
                return step.map(|step| step.with_detail(format!("It is {standing}.")));
            }
            _ if side.bundle().is_none() => return Some(side.missing_files()),
            Some(Standing::Behind { cause: BehindCause::ChangedOutputs, .. } | Standing::UpToDate) => None,
            Some(Standing::Behind { cause: BehindCause::FailedApply, .. }) if side.has_failed_side_run => None,
            Some(Standing::Behind { cause: BehindCause::FailedApply, pull_request: Some(merge), .. }) => {
                let step =
                    Step::new(StepCode::MergeOther, format!("fix or retry the failed apply of {}.", name_of(merge)));
                return Some(step.with_detail("That also brings the new outputs."));
            }
            Some(Standing::Behind { pull_request: Some(merge), .. }) => {
                return wait(format!("{}, whose apply also brings the new outputs", name_of(merge)));
            }
            // A push leads to no apply by itself, and this pull request must not change that.
            Some(standing @ Standing::Behind { .. }) => Some(format!("It is also {standing}.")),
            None => Some("plangate cannot tell whether it runs the files of its branch.".to_owned()),
        };
        if !side.awaited.is_empty() {
            return wait(listed(&Vec::from_iter(side.awaited.values().map(String::as_str))));
        }
        needs_person.map(|why| side.apply_step().with_detail(why))
    }

    /// Whether plangate proposes the apply of a reader now. It does so once for the same outputs, unless newer files replace that run.
    fn is_side_due(&self, workspace: &WorkspaceId, own: &PullRequestId) -> bool {
        let Some(side) = self.side(workspace).filter(|side| side.entry.is_behind) else { return false };
        let run = self.side_run(workspace);
        self.stage() != Stage::Closed
            && !run.is_some_and(is_open_apply)
            && (side.has_newer_outputs() || (run.is_some_and(Run::was_replaced) && side.entry.refusal.is_none()))
            && self.side_hold(workspace, side, own).is_none()
    }
}
