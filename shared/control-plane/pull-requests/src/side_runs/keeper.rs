//! Ends the side runs that are outdated, lets the approved ones go on, and says which readers get one now.

use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::RepositoryName;
use plangate_control::access::{Caller, identify_forge};
use plangate_control::actions::cancel::{cancel_if_open, may_cancel};
use plangate_control::actions::pull_request_runs::{end_replaced, verify};
use plangate_control::actions::replace::replace_unapproved;
use plangate_control::conditions::show_late_findings;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, StepContext};
use plangate_git_hosts::Account;
use plangate_records::pull_request::CommandAnswer;
use plangate_records::pull_request::accepted::{AcceptedCommand, Action, Source};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action as Permission;

use super::branch::SideBranch;
use crate::commands::with_names;
use crate::git_hosts::GitHosts;
use crate::repository_workspaces::RepositoryWorkspaces;
use crate::side::Side;
use crate::situation::{Situation, is_open, is_open_apply};
use crate::state_locks::read_removals;
use crate::survey::{ReconcileError, Surveyor};
use crate::unread_withdrawals::UnreadWithdrawals;

/// Each proposal costs requests to the git host. Further readers get theirs in the next reconciliation.
const MAX_PROPOSALS: usize = 20;

const OUTPUTS_CHANGED: &str = "outputs that the workspace reads have changed again";

const NOBODY_PROPOSES: &str = "Neither the author nor the person who merged has the `propose` permission there.";

/// Looks after the side runs of a pull request.
pub(crate) struct SideKeeper<'a, 'b> {
    pub(crate) forges: &'b dyn GitHosts,
    pub(crate) workspaces: &'b RepositoryWorkspaces,
    pub(crate) context: &'a StepContext<'b>,
    pub(crate) situation: &'a mut Situation,
    pub(crate) record: &'a mut PullRequestRecord,
}

/// The result of `/plangate cancel` for side applies.
pub(crate) struct SideCancellation {
    /// Those that had an open side apply.
    pub(crate) workspaces: Vec<WorkspaceId>,
    /// Whether it has taken effect in each.
    pub(crate) is_done: bool,
    pub(crate) answer: String,
}

impl SideKeeper<'_, '_> {
    /// Reads how the workspaces stand, and ends the runs that must not be applied any more.
    pub(crate) async fn update(&mut self, surveyor: &Surveyor<'_>) -> Result<(), Error> {
        Box::pin(self.survey()).await?;
        for (workspace, side) in self.situation.survey.sides.clone() {
            if let Some(run) = self.situation.side_run(&workspace).filter(|run| is_open(run)).cloned() {
                Box::pin(self.end_if_outdated(&side, &run)).await?;
            }
            Box::pin(self.take_over(&workspace, &side)).await?;

            let is_waiting = |run: &&Run| matches!(run.status, Status::Queued | Status::Approved);
            if let Some(run) = self.situation.side_run(&workspace).filter(is_waiting).map(|run| run.id.clone()) {
                surveyor.read_lock(self.situation, &workspace, &run).await?;
            }
        }
        if !self.situation.survey.sides.is_empty() {
            read_removals(self.context.store, self.situation).await?;
            Box::pin(surveyor.read_undoing(self.situation)).await?;
        }
        Ok(())
    }

    async fn end_if_outdated(&mut self, side: &Side, run: &Run) -> Result<(), Error> {
        let situation = &*self.situation;
        let newer_files = side
            .files
            .as_ref()
            .filter(|files| Some(&files.commit) != run.commit() && files.bundle() != Some(run.bundle.digest));
        // Its plan could not be applied, and the people behind the new outputs could approve it.
        let has_old_outputs =
            side.has_newer_outputs() || side.unread.last().is_some_and(|apply| apply.ended_at > Some(run.proposed_at));

        if situation.stage() == Stage::Closed {
            end_replaced(self.context, &run.id, "the pull request was closed").await?;
        } else if situation.report.is_some() && situation.side(&run.workspace).is_none() {
            end_replaced(self.context, &run.id, "the pull request now changes this workspace itself").await?;
        } else if run.is_preview() {
            return Ok(());
        } else if has_old_outputs {
            end_replaced(self.context, &run.id, OUTPUTS_CHANGED).await?;
        } else if side.files.is_none() {
            end_replaced(self.context, &run.id, "the workspace has left the branch of these files").await?;
        } else if let Some(files) = newer_files {
            replace_unapproved(self.context, &run.id, &files.name()).await?;
        } else {
            return Ok(());
        }
        self.situation.refresh(RunRow::load(self.context.store, &run.id).await?.run);
        Ok(())
    }

    /// Ends the side run that an earlier pull request has for outputs which this one has changed again.
    async fn take_over(&mut self, workspace: &WorkspaceId, side: &Side) -> Result<(), Error> {
        let (Some(other), Some(newest)) = (&side.other_apply, side.unread.last()) else { return Ok(()) };
        let is_older = Some(other.proposed_at) < newest.ended_at;
        if !side.entry.is_behind || side.successor.is_some() || !other.is_side_run() || !is_older {
            return Ok(());
        }
        end_replaced(self.context, &other.id, OUTPUTS_CHANGED).await?;
        self.survey_named(std::slice::from_ref(workspace)).await
    }

    /// Keeps the findings about the branch current, and lets approved runs go on. Returns whether one of them was put off.
    /// With `only_approved`, nothing has happened on the git host.
    pub(crate) async fn follow_up(&mut self, only_approved: bool) -> Result<bool, ReconcileError> {
        let now = self.context.now;
        let mut branches = BTreeMap::<(RepositoryName, String), Vec<Run>>::new();
        for (workspace, side) in &self.situation.survey.sides {
            let run = self.situation.side_run(workspace).filter(|run| is_open_apply(run));
            let run =
                run.filter(|run| run.awaits_forge(now) || (!only_approved && run.status == Status::AwaitingApproval));
            if let (Some(run), Some(files)) = (run, &side.files) {
                branches.entry((files.repository.clone(), files.branch.clone())).or_default().push(run.clone());
            }
        }

        let mut is_put_off = false;
        for ((repository, branch), runs) in branches {
            let checked = Box::pin(self.check_branch(&repository, &branch, &runs)).await;
            is_put_off |= self.unless_foreign_failure(&repository, checked)?.unwrap_or(true);
        }
        Ok(is_put_off)
    }

    async fn check_branch(
        &mut self,
        repository: &RepositoryName,
        name: &str,
        runs: &[Run],
    ) -> Result<bool, ReconcileError> {
        let Some(commit) = runs.first().and_then(Run::commit) else { return Ok(false) };
        let context = self.context;
        let branch = SideBranch::load(self.forges, self.workspaces, context, repository, name, commit).await?;
        let (mut surveyor, mut withdrawals) = (branch.surveyor(context), UnreadWithdrawals::default());

        let mut is_put_off = false;
        for run in runs {
            let Some(commit) = run.commit() else { continue };
            let mut view = surveyor.at_commit(&branch.situation, &run.workspace, commit).await?;
            view.newest.insert(run.workspace.clone(), run.id.clone());
            view.refresh(run.clone());
            let facts = Box::pin(surveyor.record_branch_facts(&view, &run.workspace)).await?;
            if let Some(run) = show_late_findings(context, run, "pull-requests").await? {
                self.situation.refresh(run);
            }
            if !run.awaits_forge(context.now) {
                continue;
            }

            if let Some(change) = facts.awaited(run, context.now) {
                self.situation.survey.awaited.insert(run.workspace.clone(), change.clone());
                is_put_off = true;
            } else if withdrawals.hold(context, branch.forge.as_ref(), &branch.id, run).await? {
                is_put_off = true;
            } else {
                verify(context, &run.id, true).await?;
            }
        }
        Ok(is_put_off)
    }

    /// The git host of a reader in another repository must not hold up this pull request.
    pub(super) fn unless_foreign_failure<T>(
        &self,
        repository: &RepositoryName,
        result: Result<T, ReconcileError>,
    ) -> Result<Option<T>, ReconcileError> {
        match result {
            Err(ReconcileError::Forge(error)) if !repository.is_same(&self.record.id.repository) => {
                tracing::warn!(%repository, code = error.code(), "the branch of a reader cannot be read");
                Ok(None)
            }
            result => result.map(Some),
        }
    }

    /// The commands that propose the runs of readers, and whether further readers are due.
    pub(crate) async fn due_commands(&mut self) -> Result<(Vec<AcceptedCommand>, bool), Error> {
        let situation = &*self.situation;
        let due = situation.survey.sides.iter().filter(|(id, _)| situation.is_side_due(id, &self.record.id));
        let due = Vec::from_iter(due.map(|(id, side)| (id.clone(), side.clone())));

        let mut commands = Vec::new();
        for (workspace, side) in due.iter().take(MAX_PROPOSALS) {
            let (Some(files), Some(newest)) = (side.bundle(), side.unread.last()) else { continue };
            let Some(Account { id: user, login: by }) = self.proposer(workspace, side).await? else {
                self.refuse(workspace, NOBODY_PROPOSES);
                continue;
            };
            commands.push(AcceptedCommand {
                source: Source::Outputs { apply: newest.id.clone(), replaced: side.entry.run.clone() },
                user,
                by,
                command: side.apply_command.clone(),
                at: self.context.now,
                actions: BTreeMap::from([(workspace.clone(), Action::ApplySide { files })]),
                refused: BTreeMap::new(),
            });
        }
        self.save();
        Ok((commands, due.len() > MAX_PROPOSALS))
    }

    /// Whose `propose` permission the run of a reader uses. The author comes first, because a proposer cannot approve.
    async fn proposer(&self, workspace: &WorkspaceId, side: &Side) -> Result<Option<Account>, Error> {
        let facts = &self.situation.facts;
        let may_propose = |caller: &Caller| !caller.is_bot() && caller.may(Permission::Propose, Some(workspace));
        let author = self.identify(&facts.author).await?;
        if author.as_ref().is_some_and(may_propose) {
            return Ok(Some(facts.author.clone()));
        }

        let Some(merger) = &facts.merged_by else { return Ok(None) };
        if !self.identify(merger).await?.as_ref().is_some_and(may_propose) {
            return Ok(None);
        }
        // A bot that has proposed its merge with the merger's permission does so here too.
        let has_proposed =
            |bot: Caller| bot.is_bot() && side.unread.iter().any(|run| run.proposer.person == *bot.person());
        Ok(Some(if author.is_some_and(has_proposed) { &facts.author } else { merger }.clone()))
    }

    async fn identify(&self, account: &Account) -> Result<Option<Caller>, Error> {
        match identify_forge(self.context.store, self.record.id.repository.host(), account.id, self.context.now).await {
            Err(Error::Refused(_)) => Ok(None),
            caller => caller.map(Some),
        }
    }

    /// Records what a command has done in the `tried` workspaces. A reader keeps the reason why plangate could not propose its run.
    pub(crate) fn note_result(&mut self, command: &AcceptedCommand, tried: &[WorkspaceId], answer: &CommandAnswer) {
        if matches!(command.source, Source::Outputs { .. }) && !answer.done {
            for workspace in tried {
                self.refuse(workspace, &answer.text);
            }
        }
        self.save();
    }

    fn refuse(&mut self, workspace: &WorkspaceId, why: &str) {
        if let Some(Side { entry, unread, .. }) = self.situation.survey.sides.get_mut(workspace) {
            entry.outputs_of = unread.last().map(|newest| newest.id.clone());
            entry.refusal = Some(why.to_owned());
        }
    }

    /// `/plangate cancel` for the open side applies in the `named` workspaces, or in all.
    pub(crate) async fn cancel(&mut self, caller: &Caller, named: &[WorkspaceId]) -> Result<SideCancellation, Error> {
        let situation = &*self.situation;
        let meant = situation.workspaces.keys().filter(|id| named.is_empty() || named.contains(id));
        let runs =
            Vec::from_iter(meant.filter_map(|id| situation.side_run(id)).filter(|run| is_open_apply(run)).cloned());

        let (mut texts, mut is_done) = (BTreeMap::<String, Vec<String>>::new(), true);
        for run in &runs {
            let is_permitted = may_cancel(caller, run);
            if is_permitted {
                let why = format!("canceled in the pull request {}", self.record.id);
                cancel_if_open(self.context, caller.actor(), &run.id, &why).await?;
            }
            let run = RunRow::load(self.context.store, &run.id).await?.run;
            let text = match (is_permitted, is_open(&run)) {
                (_, false) => "The apply was canceled.",
                (true, true) => "Not canceled, because the apply has begun.",
                (false, true) => "Not canceled. Only its proposer or an approver can cancel this run.",
            };
            is_done &= !is_open(&run);
            texts.entry(text.to_owned()).or_default().push(self.situation.name(&run.workspace).to_owned());
            self.situation.refresh(run);
        }
        let workspaces = runs.into_iter().map(|run| run.workspace).collect();
        Ok(SideCancellation { workspaces, is_done, answer: with_names(&texts) })
    }

    /// Copies the entries that were read to the record.
    pub(super) fn save(&mut self) {
        for (workspace, Side { entry, .. }) in &self.situation.survey.sides {
            if entry.run.is_some() || entry.is_reader || entry.is_behind {
                self.record.side_runs.insert(workspace.clone(), entry.clone());
            } else {
                self.record.side_runs.remove(workspace);
            }
        }
    }
}
