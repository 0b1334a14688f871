//! `/plangate cancel` on a merged pull request. Every step can be repeated, so a crash only has the comment read again.

use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_control::StepContext;
use plangate_control::access::Caller;
use plangate_control::actions::withdraw::{MergeToWithdraw, Withdrawal, withdraw};
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::table::reports::find_report;
use plangate_control::table::rows::RunRow;
use plangate_forge::Account;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::lifecycle::Status;
use plangate_wire::{PullRequestReport, ReportedResult};

use crate::commands::with_names;
use crate::situation::Situation;
use crate::survey::{ReconcileError, Surveyor};

/// What the command has done in one workspace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Effect {
    Withdrawn,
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
    /// Withdraws the merge from the `named` workspaces, or from all that it affects. Returns whether that is done, and the reply.
    pub(crate) async fn withdraw(
        &mut self,
        caller: &Caller,
        account: &Account,
        named: &[WorkspaceId],
    ) -> Result<(bool, String), ReconcileError> {
        // Until the job of the merge reports, that of the pull request tells what it affects.
        let report = match self.situation.report.clone() {
            None => find_report(self.context.store, &self.record.id, &self.situation.facts.head).await?,
            of_merge => of_merge,
        };
        let is_unaffected = |id: &WorkspaceId| {
            let mut reported = report.iter().flat_map(|report| &report.workspaces);
            reported.any(|one| one.workspace == *id && one.result == ReportedResult::Unaffected {})
        };
        let affected =
            self.situation.workspaces.keys().filter(|id| self.situation.is_affected(id) && !is_unaffected(id));
        let meant = if named.is_empty() { affected.cloned().collect() } else { named.to_vec() };

        let mut effects = BTreeMap::<Effect, Vec<String>>::new();
        for workspace in &meant {
            let effect = Box::pin(self.in_workspace(caller, account, workspace, report.as_ref())).await?;
            effects.entry(effect).or_default().push(self.situation.name(workspace).to_owned());
        }
        self.surveyor.read_pauses(self.situation).await?;

        let has = |effect| effects.contains_key(&effect);
        let is_too_late = has(Effect::ApplyHasBegun) || has(Effect::AlreadyApplied);
        let is_done = !has(Effect::NotPermitted) && (has(Effect::Withdrawn) || !is_too_late);
        let lines = effects.into_iter().map(|(effect, names)| with_names(&[(effect.text().to_owned(), names)].into()));
        let text = Vec::from_iter(lines).join(" ");
        Ok((is_done, if text.is_empty() { Effect::NothingToApply.text().to_owned() } else { text }))
    }

    async fn in_workspace(
        &mut self,
        caller: &Caller,
        account: &Account,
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
        let merge = MergeToWithdraw {
            id: &self.record.id,
            workspace,
            report,
            pending_apply,
            plan: situation.newest.get(workspace).or(situation.survey.reviewed.get(workspace)),
            people: &self.surveyor.own_people(facts).await?,
            is_callers_own: facts.merged_by.iter().chain([&facts.author]).any(|own| own.id == account.id),
        };
        let effect = match withdraw(self.context, caller, &merge).await? {
            Withdrawal::Done => Effect::Withdrawn,
            Withdrawal::TooLate => Effect::ApplyHasBegun,
            Withdrawal::NotPermitted => return Ok(Effect::NotPermitted),
        };

        // The merge has had its turn, so it proposes nothing later either.
        if situation.rules(workspace).is_some_and(|rules| rules.propose_on_merge) {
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
        Outcome::Expected | Outcome::NotPlanned(_) | Outcome::Deferred(_) | Outcome::Undone(_) => None,
    }
}
