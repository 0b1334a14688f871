//! One stop: what was stopped, how, and by whom.

use std::collections::BTreeSet;
use std::fmt;

use plangate_api::{ErrorCode, StopKind, StopOrigin};
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::{CommitId, PullRequestId};
use plangate_base::time::Timestamp;
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};
use plangate_records::settings::grant::Action;
use serde::{Deserialize, Serialize};

use crate::access::{Caller, not_permitted};
use crate::error::Refusal;
use crate::workspaces::plan_comparison::{StoppedSide, is_full};

/// How a change was stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
    /// A person has rejected its run.
    Rejected,
    /// A person has canceled its run.
    Canceled,
    /// Its apply was interrupted, or its task or its execution was stopped.
    Interrupted,
    /// Its run came after one that has not succeeded.
    EarlierRunFailed,
    /// It was applied, and rolled back.
    RolledBack,
    /// An urgent run has replaced it.
    UrgentFix,
    /// It is merged, and misses a requirement.
    MergeMissesRequirement,
    /// It is merged, and has not succeeded in a workspace that comes before.
    MergeFailedEarlier,
}

impl Cause {
    /// Whether a person has refused the change before its apply.
    pub(super) const fn is_withdrawal(self) -> bool {
        matches!(self, Self::Rejected | Self::Canceled)
    }

    /// The stop that the end of an applicable run makes, if any. `by` has ended it.
    pub(super) fn of(run: &Run, by: &Actor) -> Option<Self> {
        let has_changed_something = run.applied_state().is_some();
        match (run.status, run.failure.as_ref().map(|failure| failure.reason)) {
            _ if run.rejected_by().is_some() => Some(Self::Rejected),
            // plangate itself cancels the runs that a push has replaced.
            (Status::Canceled, _) => by.person().map(|_| Self::Canceled),
            (_, Some(FailureReason::EarlierRunFailed)) => Some(Self::EarlierRunFailed),
            (
                _,
                Some(
                    FailureReason::ApplyOutcomeUnknown
                    | FailureReason::ExecutionAborted
                    | FailureReason::ApprovalRevoked,
                ),
            ) => Some(Self::Interrupted),
            (Status::Failed, _) if run.interruption().is_some() => Some(Self::Interrupted),
            _ if run.failure.as_ref().is_some_and(|one| one.cause == Some(FailureCause::TaskStopped)) => {
                Some(Self::Interrupted)
            }
            _ if has_changed_something && rolls_back(run) => Some(Self::RolledBack),
            _ if has_changed_something && run.fixes_urgently().is_some() => Some(Self::UrgentFix),
            _ => None,
        }
    }
}

/// A merge that is held back before anybody has proposed its apply.
#[derive(Debug, Clone)]
pub struct StoppedMerge {
    /// Its plan in the workspace.
    pub plan: RunId,
    /// The people behind it. `None` has no principal.
    pub people: BTreeSet<Option<Person>>,
    /// The upstream workspaces that lack it, if that is the cause.
    pub gaps: Vec<UpstreamGap>,
    /// The direct push that they lack, if the merge only brings that along.
    pub push: Option<CommitId>,
}

/// An upstream workspace that lacks a change.
#[derive(Debug, Clone)]
pub struct UpstreamGap {
    /// The name of the workspace.
    pub name: String,
    /// The newest run of the change there, if it has one.
    pub run: Option<RunId>,
    /// Whether it was applied there, and then rolled back.
    pub was_rolled_back: bool,
}

impl fmt::Display for UpstreamGap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "`{}`{}", self.name, if self.was_rolled_back { ", where it was rolled back" } else { "" })
    }
}

/// The most bytes of addresses that a stop stores. All stops of a workspace share one item.
const MAX_ADDRESS_BYTES: usize = 8 * 1024;
/// The most upstream runs that a stop stores.
const MAX_UPSTREAM_RUNS: usize = 100;

pub(super) fn can_be_stored(addresses: &BTreeSet<String>) -> bool {
    serde_json::to_vec(addresses).is_ok_and(|bytes| bytes.len() <= MAX_ADDRESS_BYTES)
}

/// Something that people have stopped.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stop {
    /// The run that names the stop, and whose plan has the resources that it concerns.
    pub run: RunId,
    /// The pull request that has proposed the stopped change.
    pub pull_request: Option<PullRequestId>,
    pub(super) cause: Cause,
    pub(super) at: Timestamp,
    /// What a team calls the stopped change: `#42`, or `a change by ana`.
    change: String,
    /// The person who has stopped it, or the workspaces in which it has not succeeded.
    pub(super) by: String,
    /// Who cannot dismiss the stop. `None` is somebody without a principal, who could be anybody.
    pub(crate) proposers: BTreeSet<Option<Person>>,
    /// Whether it also stands for older stops, so that it concerns every resource.
    pub(super) has_older: bool,
    /// The addresses that it still concerns, after people have approved changes of the others.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub(super) remaining: Option<BTreeSet<String>>,
    /// The upstream runs whose change has to be applied for the stop of a merge to end.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub(super) upstream: Vec<RunId>,
}

impl Stop {
    /// The stop of a run that has ended. `undone` is what the workspace ran before a rollback.
    pub(super) fn of_run(run: &Run, cause: Cause, by: &Actor, undone: Option<&Run>, now: Timestamp) -> Self {
        let stopped = undone.unwrap_or(run);
        let by = match cause {
            Cause::EarlierRunFailed => run.earlier_names(),
            Cause::RolledBack | Cause::UrgentFix => run.proposer.listed(),
            _ => by.name().to_owned(),
        };
        Self {
            run: run.id.clone(),
            pull_request: stopped.local_pull_request().cloned(),
            cause,
            at: now,
            change: change_name(stopped),
            by,
            proposers: people_behind(run).chain(people_behind(stopped)).collect(),
            has_older: false,
            remaining: None,
            upstream: Vec::new(),
        }
    }

    pub(super) fn of_merge(id: &PullRequestId, cause: Cause, merge: &StoppedMerge, now: Timestamp) -> Self {
        let upstream: Option<Vec<RunId>> = merge.gaps.iter().map(|gap| gap.run.clone()).collect();
        Self {
            run: merge.plan.clone(),
            pull_request: Some(id.clone()),
            cause,
            at: now,
            change: merge
                .push
                .as_ref()
                .map_or_else(|| format!("#{}", id.number), |push| format!("commit {}", push.short())),
            by: merge.gaps.first().map(ToString::to_string).unwrap_or_default(),
            proposers: merge.people.clone(),
            has_older: false,
            remaining: None,
            upstream: upstream.filter(|runs| runs.len() <= MAX_UPSTREAM_RUNS).unwrap_or_default(),
        }
    }

    /// What the API says about its cause. The stop of a run leaves the upstream runs to that run's record.
    pub(crate) fn origin(&self) -> StopOrigin {
        let kind = match self.cause {
            Cause::Rejected => StopKind::Rejected,
            Cause::Canceled => StopKind::Canceled,
            Cause::RolledBack => StopKind::RolledBack,
            Cause::MergeMissesRequirement => StopKind::MissedRequirement,
            Cause::EarlierRunFailed | Cause::MergeFailedEarlier => StopKind::Upstream,
            Cause::Interrupted | Cause::UrgentFix => StopKind::Other,
        };
        let rejected_by = (kind == StopKind::Rejected).then(|| self.by.clone());
        StopOrigin { kind, rejected_by, upstream: self.upstream.clone(), has_older: self.has_older }
    }

    /// What tells the stop of a merge from others. Its plan does not, because it can be repeated.
    pub(super) fn merge(&self) -> Option<(PullRequestId, Cause)> {
        let is_merge = matches!(self.cause, Cause::MergeMissesRequirement | Cause::MergeFailedEarlier);
        if is_merge { self.pull_request.clone().map(|id| (id, self.cause)) } else { None }
    }

    /// Whether `run` renews the stopped run in its order, so that the earlier workspace has succeeded when it is planned.
    pub(super) fn is_renewed_by(&self, run: &Run) -> bool {
        self.cause == Cause::EarlierRunFailed
            && !self.has_older
            && run.renewal().is_some_and(|renewal| renewal.of == self.run)
    }

    /// Which values in the plan of its run are the stopped ones.
    pub(super) const fn side(&self) -> StoppedSide {
        if matches!(self.cause, Cause::RolledBack | Cause::UrgentFix) {
            StoppedSide::Before
        } else {
            StoppedSide::After
        }
    }

    pub(super) fn absorb(&mut self, older: Self) {
        self.proposers.extend(older.proposers);
        self.remaining =
            self.remaining.take().zip(older.remaining).map(|(own, older)| &own | &older).filter(can_be_stored);
        self.has_older = true;
    }

    /// Whether people have approved a correction. What is left of such a stop needs no attention, unless a run touches it.
    pub const fn is_corrected(&self) -> bool {
        self.remaining.is_some()
    }

    /// Whether a person has canceled the pull request with this number.
    pub(crate) fn cancels(&self, number: u64) -> bool {
        self.cause == Cause::Canceled && self.pull_request.as_ref().is_some_and(|id| id.number == number)
    }

    /// Whether `plan` is a full one that was made after the stop. Before a rollback, the branch agreed with the workspace.
    pub fn can_end_by(&self, plan: &Run) -> bool {
        let has_ended = matches!(plan.status, Status::Planned | Status::NoChanges);
        has_ended && is_full(plan) && plan.proposed_at > self.at
    }
}

/// Requires that `caller` is an approver who is not among the `proposers` of a stopped change.
pub(crate) fn permit_dismissal(
    proposers: &BTreeSet<Option<Person>>,
    caller: &Caller,
    workspace: &WorkspaceId,
) -> Result<(), Refusal> {
    permit_approver(caller, workspace)?;
    let who = if proposers.contains(&Some(caller.person().clone())) {
        format!("`{}`", caller.person())
    } else if proposers.contains(&None) {
        "someone without a principal".to_owned()
    } else {
        return Ok(());
    };
    let message = format!(
        "{who} is a proposer or author of the stopped change, or of the run that undid it, so you cannot dismiss it; \
         a stopped change is also cleared when a run that shows it is approved manually"
    );
    Err(Refusal::new(ErrorCode::DistinctApproverRequired, message))
}

/// Requires that `caller` is a person who may approve in a workspace.
pub(crate) fn permit_approver(caller: &Caller, workspace: &WorkspaceId) -> Result<(), Refusal> {
    let may = !caller.is_bot() && caller.may(Action::Approve, Some(workspace));
    if may { Ok(()) } else { Err(not_permitted()) }
}

/// For example `#42, which ben rejected (2026-12-01, run-01…)`.
impl fmt::Display for Stop {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { change, by, run, .. } = self;
        match self.cause {
            Cause::Rejected => write!(f, "{change}, which {by} rejected"),
            Cause::Canceled => write!(f, "{change}, which {by} canceled"),
            Cause::Interrupted => write!(f, "{change}, which was interrupted"),
            Cause::EarlierRunFailed | Cause::MergeFailedEarlier => write!(f, "{change}, which did not succeed in {by}"),
            Cause::RolledBack => write!(f, "{change}, which {by} rolled back"),
            Cause::UrgentFix => write!(f, "what an urgent fix by {by} replaced"),
            Cause::MergeMissesRequirement => write!(f, "{change}, which was merged without a required review or check"),
        }?;
        write!(f, " ({}, {run})", self.at.day())?;
        if self.has_older { f.write_str(", and older stops") } else { Ok(()) }
    }
}

/// Two kinds of runs can be marked as rollbacks and stop nothing: one that undoes drift with the bundle of a rollback, and one that
/// brings back what was rolled back.
pub(crate) fn rolls_back(run: &Run) -> bool {
    if run.undoes_drift() {
        return false;
    }
    let overrules = run.findings().iter().any(|one| one.reason == plangate_findings::FindingCode::StoppedChange.code());
    run.is_proposed_as_rollback() || run.is_rollback() && !overrules
}

/// What a team calls the change of a run: `#42`, or `a change by ana`.
pub(crate) fn change_name(run: &Run) -> String {
    let planned_for = run.on_merge.as_ref().map(|on_merge| &on_merge.pull_request);
    match run.pull_request().map(|source| &source.id).or(planned_for) {
        Some(id) => format!("#{}", id.number),
        None => format!("a change by {}", run.listed_author()),
    }
}

pub(crate) fn people_behind(run: &Run) -> impl Iterator<Item = Option<Person>> {
    run.proposer.people().cloned().map(Some).chain(run.proposer.unknown_person.then_some(None))
}
