//! `/plangate cancel`, and the merge of a rejected commit. Every step can be repeated, so a crash only has the comment read again.
//!
//! Only the job of the merge can tell which workspaces a change affects. Until then, the pull request's record holds the cancel
//! for all of them.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{PullRequestReport, ReportedResult};
use plangate_base::ids::WorkspaceId;
use plangate_control::access::Caller;
use plangate_control::actions::cancel::{cancel_if_open, may_cancel};
use plangate_control::actions::withdraw::{MergeToWithdraw, Withdrawal, withdraw};
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::table::reports::find_report;
use plangate_control::table::rows::RunRow;
use plangate_control::workspaces::stops::{WithdrawnChange, remember_withdrawn};
use plangate_control::{Error, StepContext};
use plangate_git_hosts::Account;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Actor;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;

use crate::commands::with_names;
use crate::situation::Situation;
use crate::survey::{ReconcileError, Surveyor};

const TOO_MANY: &str = "This pull request has too many canceled commits to remember another one. Close it, or cancel again after the merge.";

/// What the command has done in one workspace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Effect {
    Withdrawn,
    Held,
    NotPermitted,
    ApplyHasBegun,
    AlreadyApplied,
    NothingToApply,
}

impl Effect {
    const fn text(self) -> &'static str {
        match self {
            Self::Withdrawn => {
                "The merge was withdrawn, and will not be applied without manual approval. Merge a revert, or comment `/plangate apply`."
            }
            Self::Held => {
                "Canceled until the next push: neither the commit nor its merge will be applied without manual approval."
            }
            Self::NotPermitted => {
                "Not withdrawn. Only the author, the person who merged, or an approver can cancel here."
            }
            Self::ApplyHasBegun => {
                "Not withdrawn, because the apply has begun. To undo it, merge a revert or roll back."
            }
            Self::AlreadyApplied => {
                "Not withdrawn, because it is already applied. To undo it, merge a revert or roll back."
            }
            Self::NothingToApply => "There is no apply to cancel.",
        }
    }
}

/// Carries out the command.
pub(crate) struct Withdrawer<'a, 'b> {
    pub(crate) context: &'a StepContext<'b>,
    pub(crate) surveyor: &'a mut Surveyor<'b>,
    pub(crate) situation: &'a mut Situation,
    pub(crate) record: &'a mut PullRequestRecord,
}

impl Withdrawer<'_, '_> {
    /// Cancels the change in the `named` workspaces, or in all that it affects. Returns whether that took effect, and the reply.
    pub(crate) async fn cancel(
        &mut self,
        caller: &Caller,
        account: &Account,
        named: &[WorkspaceId],
    ) -> Result<(bool, String), ReconcileError> {
        let is_merged = self.situation.stage() == Stage::Merged;
        let mut meant =
            if named.is_empty() { self.situation.workspaces.keys().cloned().collect() } else { named.to_vec() };
        let permitted = BTreeSet::from_iter(meant.iter().filter(|id| self.may_cancel(caller, account, id)).cloned());
        let is_held = !is_merged || self.situation.report.is_none();
        let has_room =
            !is_held || self.record.cancels.hold(&self.situation.facts.head, caller.actor(), permitted.clone(), None);

        let report = self.report().await?;
        meant.retain(|id| !named.is_empty() || self.is_affected(id, report.as_ref()));
        let mut effects = BTreeMap::<Effect, Vec<String>>::new();
        for workspace in &meant {
            let effect = match permitted.contains(workspace) {
                false => Effect::NotPermitted,
                true if is_merged => Box::pin(self.withdraw_merge(caller.actor(), workspace, report.as_ref())).await?,
                true => Box::pin(self.cancel_unmerged(caller, workspace)).await?,
            };
            effects.entry(effect).or_default().push(self.situation.name(workspace).to_owned());
        }
        self.refresh().await?;
        if !has_room {
            return Ok((false, TOO_MANY.to_owned()));
        }

        let has = |effect| effects.contains_key(&effect);
        let is_done = !has(Effect::NotPermitted) && (has(Effect::Withdrawn) || has(Effect::Held));
        let lines = effects.into_iter().map(|(effect, names)| with_names(&[(effect.text().to_owned(), names)].into()));
        let text = Vec::from_iter(lines).join(" ");
        Ok((is_done, if text.is_empty() { Effect::NothingToApply.text().to_owned() } else { text }))
    }

    /// Withdraws a merge wherever its last commit was rejected or canceled.
    pub(crate) async fn carry_out_held_cancels(&mut self) -> Result<(), ReconcileError> {
        let situation = &*self.situation;
        // An apply that is pending was asked for after the cancel, and needs a person. But where the merge applies its plan, people
        // can still cancel another run of the same commit after that.
        let is_open_to_it = |id: &&WorkspaceId| situation.pending_apply(id).is_none() || situation.applies_on_merge(id);
        let workspaces = situation.workspaces.keys().filter(is_open_to_it);
        let held = Vec::from_iter(workspaces.filter_map(|id| Some((id.clone(), situation.canceled_by(id)?.clone()))));
        if held.is_empty() || situation.stage() != Stage::Merged {
            return Ok(());
        }

        let report = self.report().await?;
        for (workspace, by) in &held {
            if self.is_affected(workspace, report.as_ref()) {
                Box::pin(self.withdraw_merge(by, workspace, report.as_ref())).await?;
            }
        }
        Ok(self.refresh().await?)
    }

    fn may_cancel(&self, caller: &Caller, account: &Account, workspace: &WorkspaceId) -> bool {
        let facts = &self.situation.facts;
        let apply = self.situation.newest_run(workspace).filter(|run| !run.is_preview());
        facts.merged_by.iter().chain([&facts.author]).any(|own| own.id == account.id)
            || apply.is_some_and(|run| may_cancel(caller, run))
            || [Action::Approve, Action::Administer].into_iter().any(|action| caller.may(action, Some(workspace)))
    }

    /// Until the job of the merge reports, that of the pull request tells what it affects.
    async fn report(&self) -> Result<Option<PullRequestReport>, Error> {
        match self.situation.report.clone() {
            None => find_report(self.context.store, &self.record.id, &self.situation.facts.head).await,
            newest => Ok(newest),
        }
    }

    fn is_affected(&self, workspace: &WorkspaceId, report: Option<&PullRequestReport>) -> bool {
        let mut reported = report.iter().flat_map(|report| &report.workspaces);
        let is_unaffected =
            reported.any(|one| one.workspace == *workspace && one.result == ReportedResult::Unaffected {});
        self.situation.pending_apply(workspace).is_some() || self.situation.is_affected(workspace) && !is_unaffected
    }

    async fn refresh(&mut self) -> Result<(), Error> {
        self.situation.survey.cancels.clone_from(&self.record.cancels);
        self.surveyor.read_pauses(self.situation).await
    }

    async fn cancel_unmerged(&mut self, caller: &Caller, workspace: &WorkspaceId) -> Result<Effect, Error> {
        let Self { context, situation, record, .. } = self;
        if situation.is_beside(workspace) {
            return Ok(Effect::NothingToApply);
        }
        let collecting = situation.newest_run(workspace).filter(|run| run.collects_approvals());
        if let Some(id) = situation.pending_apply(workspace).or(collecting).map(|run| run.id.clone()) {
            cancel_if_open(context, caller.actor(), &id, &format!("canceled in the pull request {}", record.id))
                .await?;
            situation.add(RunRow::load(context.store, &id).await?.run);
        }
        // A branch that builds on this one has the change too. A canceled apply records that itself.
        if let Some(plan) =
            situation.newest_run(workspace).filter(|run| run.is_preview() && run.status != Status::NoChanges)
            && situation.rejection(workspace).is_none()
        {
            let change = WithdrawnChange::canceled(record.id.number, &plan.id, caller.person(), context.now);
            remember_withdrawn(context, workspace, &change).await?;
        }
        Ok(obstacle(situation, workspace).filter(|effect| *effect != Effect::NothingToApply).unwrap_or(Effect::Held))
    }

    async fn withdraw_merge(
        &mut self,
        by: &Actor,
        workspace: &WorkspaceId,
        report: Option<&PullRequestReport>,
    ) -> Result<Effect, ReconcileError> {
        let situation = &*self.situation;
        let pending_apply = situation.pending_apply(workspace);
        if pending_apply.is_none() {
            if situation.is_beside(workspace) || !self.surveyor.is_for_branch_of(situation, workspace).await? {
                return Ok(Effect::NothingToApply);
            }
            if let Some(effect) = obstacle(situation, workspace) {
                return Ok(effect);
            }
        }

        let facts = &situation.facts;
        // A cancel adds nothing to a rejection that still holds, unless somebody has proposed the apply after all.
        let rejected = match situation.survey.cancels.rejected_run(&facts.head, workspace) {
            Some(_) => situation.earlier_rejection(workspace),
            None if situation.withdrawal_in_pause(workspace).is_some() => situation.rejection(workspace),
            None => None,
        };
        let merge = MergeToWithdraw {
            id: &self.record.id,
            workspace,
            report,
            pending_apply,
            plan: situation.newest.get(workspace).or(situation.survey.reviewed.get(workspace)),
            rejected,
            people: &self.surveyor.own_people(facts).await?,
        };
        let effect = match withdraw(self.context, by, &merge).await? {
            Withdrawal::Done => Effect::Withdrawn,
            Withdrawal::TooLate => Effect::ApplyHasBegun,
        };
        // The pause has taken over.
        if effect == Effect::Withdrawn {
            self.record.cancels.release(workspace);
        }

        // The merge has had its turn, so it proposes nothing later either.
        if situation.proposes_on_merge(workspace) {
            self.record.proposed.insert(workspace.clone());
        }
        if let Some(id) = pending_apply.map(|run| run.id.clone()) {
            self.situation.add(RunRow::load(self.context.store, &id).await?.run);
        }
        Ok(effect)
    }
}

/// Why a merge without a pending apply cannot be withdrawn from a workspace, if so.
fn obstacle(situation: &Situation, workspace: &WorkspaceId) -> Option<Effect> {
    match situation.outcome(workspace) {
        _ if situation.is_unapplied(workspace) => None,
        Outcome::Unaffected | Outcome::Unassigned | Outcome::Reverted(_) => Some(Effect::NothingToApply),
        Outcome::AppliedWith(_) => Some(Effect::AlreadyApplied),
        Outcome::Run(run) => match run.status {
            Status::Applying => Some(Effect::ApplyHasBegun),
            Status::Applied => Some(Effect::AlreadyApplied),
            Status::NoChanges => Some(Effect::NothingToApply),
            _ => None,
        },
        Outcome::Expected
        | Outcome::NotPlanned(_)
        | Outcome::Deferred(_)
        | Outcome::Undone(_)
        | Outcome::IncludedIn(_) => None,
    }
}
