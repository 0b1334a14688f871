//! The execution of a run, and the sweeper. Every wake-up call is lost, so an execution that waits depends on the sweeper.

use plangate_records::run::lifecycle::Status;

use super::mistake::MergeMistake;
use super::search::Event;
use super::state::{Age, Approvals, At, BOB, Kind, Lock, Plan, Run, Staging, Workspace};
use super::steps::Steps;
use super::table::{Change, place, second_people};
use crate::checker::Class;

/// The errors of the steps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StepError {
    NotAdmitted,
    Frozen,
    AlreadyPlanned,
    NotApproved,
    NoApprover,
    NotReady,
    Recalled,
}

/// Where the state machine goes after an error. Any other one leads to `Conclude`.
pub const CATCHES: &[(At, StepError, At)] = &[
    (At::PreparePlan, StepError::NotAdmitted, At::Admit),
    (At::PreparePlan, StepError::Frozen, At::Admit),
    (At::PreparePlan, StepError::AlreadyPlanned, At::Guard),
    (At::Guard, StepError::NotAdmitted, At::Admit),
    (At::Guard, StepError::Frozen, At::Admit),
    (At::Authorize, StepError::NotApproved, At::RequestApproval),
    (At::Authorize, StepError::Frozen, At::RequestApproval),
    (At::Authorize, StepError::NotAdmitted, At::Admit),
    (At::Conclude, StepError::Recalled, At::Authorize),
];

type Next = Result<At, StepError>;

impl Steps<'_> {
    pub(super) fn execution(&mut self, run: usize) {
        let Run { at, status, .. } = self.state.runs[run];
        let (who, call): (_, fn(&mut Change<'_>, usize) -> Next) = match at {
            At::Admit => ("admit", |next, run| Ok(next.admit(run))),
            At::PreparePlan => ("prepare and the plan", |next, run| next.prepare(run)),
            At::Guard => ("guard", |next, run| next.guard(run)),
            At::Review => ("review", |next, run| Ok(next.review(run))),
            At::RequestApproval => ("request-approval", |next, run| next.request_approval(run)),
            At::Authorize => ("authorize", |next, run| next.authorize(run)),
            At::Apply => ("the runner", |next, run| Ok(next.apply(run))),
            At::Conclude => ("conclude", |next, run| next.conclude(run)),
            At::AdmitWaits => ("sweep", |next, run| Ok(next.wake_if_due(run, At::PreparePlan))),
            At::RequestApprovalWaits => ("sweep", |next, run| Ok(next.wake_if_due(run, At::Authorize))),
            At::Ended => return,
        };
        self.add((who, run), "runs", Class::Plain, |next| {
            let result = call(next, run);
            next.go(run, at, result);
        });
        match at {
            At::AdmitWaits | At::RequestApprovalWaits => {
                let woken = if at == At::AdmitWaits { At::PreparePlan } else { At::Authorize };
                self.event(Event::EarlyWakeUp, ("execution", run), "is woken", |next| next.runs[run].at = woken);
            }
            At::Admit | At::Guard | At::RequestApproval | At::Authorize => {
                self.event(Event::StepCrash, (who, run), "crashes after its transaction", |next| _ = call(next, run));
            }
            At::Review => {
                self.add((who, run), "asks a person", Class::Plain, |next| next.runs[run].at = At::RequestApproval)
            }
            At::Apply => {
                self.event(Event::NoRoom, ("ECS", run), "refuses the task", |next| next.runs[run].at = At::Authorize);
                self.event(Event::ColleaguesLock, (who, run), "finds a colleague's lock", |next| {
                    (next.runs[run].is_recalled, next.runs[run].at) = (true, At::Conclude);
                });
            }
            _ => {}
        }
        if status != Status::Applying {
            self.event(Event::Abort, ("execution", run), "is stopped", |next| {
                next.runs[run].at = At::Conclude;
                next.truth.is_given_up = true;
            });
        }
    }
}

impl Change<'_> {
    fn go(&mut self, run: usize, from: At, result: Next) {
        let is_known =
            |error| error != StepError::AlreadyPlanned || !self.made(MergeMistake::AlreadyPlannedIsNotCaught);
        let to = result.unwrap_or_else(|error| {
            let catch = CATCHES.iter().find(|(at, caught, _)| (*at, *caught) == (from, error) && is_known(error));
            catch.map_or(At::Conclude, |(.., to)| *to)
        });
        if !self.runs[run].status.is_terminal() {
            self.runs[run].at = to;
        }
    }

    /// `earlier_runs::follow`: whether staging has succeeded, unless it is open.
    fn staging_result(&self) -> Option<bool> {
        match self.workspace.staging {
            Staging::Outdated | Staging::FreshRunSucceeded if self.made(MergeMistake::FreshRunIsNotAwaited) => {
                Some(false)
            }
            Staging::Open if self.made(MergeMistake::StagingIsNotAwaited) => Some(true),
            Staging::Open | Staging::Outdated => None,
            Staging::Succeeded | Staging::FreshRunSucceeded => Some(true),
            Staging::Failed => Some(false),
        }
    }

    /// `sweep_run`.
    fn wake_if_due(&self, run: usize, woken: At) -> At {
        let one = &self.runs[run];
        let is_due = match one.status {
            _ if one.cancel.is_some() => true,
            Status::AwaitingApproval | Status::Approved if one.has_age(Age::Expired) => true,
            Status::Proposed if one.kind == Kind::MergedPlan && self.made(MergeMistake::OnlyTheMergeWakes) => false,
            Status::Proposed if !one.awaits_merge() && self.model.bounds.after_staging => {
                self.staging_result().is_some()
            }
            Status::Proposed | Status::Planning => !self.workspace.is_frozen,
            // Before that, it only comes back here, as after an early wake-up.
            Status::Approved => !self.must_wait(run),
            _ => false,
        };
        if is_due { woken } else { one.at }
    }

    /// Whether an approved run waits for the reconciler, a check or the end of a freeze.
    fn must_wait(&self, run: usize) -> bool {
        let is_repeated = self.runs[run].status == Status::Applying;
        let is_overlooked = self.made(MergeMistake::AuthorizeOverlooksTheAge)
            || (is_repeated && self.made(MergeMistake::RepeatedOrderIsNotChecked));
        let awaits_check = self.needs_check(run) && !is_overlooked;
        !self.runs[run].is_verified || awaits_check || self.workspace.is_frozen
    }

    fn admit(&mut self, run: usize) -> At {
        let is_preview = self.runs[run].awaits_merge() && !self.made(MergeMistake::PreviewTakesTheLock);
        let is_frozen = self.workspace.is_frozen;
        match self.runs[run].status {
            Status::Proposed if is_preview && is_frozen => return At::AdmitWaits,
            Status::Proposed if is_preview => self.step(run, Status::Planning),
            Status::Proposed => {
                let is_free = self.workspace.lock == Lock::Free || self.made(MergeMistake::LockIsNotAwaited);
                match self.staging_result() {
                    None => return At::AdmitWaits,
                    Some(false) => self.terminate(run, Status::Failed),
                    Some(true) if is_free && !is_frozen => self.grant(run),
                    Some(true) => {
                        self.step(run, Status::Queued);
                        return At::AdmitWaits;
                    }
                }
            }
            Status::Queued => return At::AdmitWaits,
            Status::Planning if is_frozen => return At::AdmitWaits,
            _ => {}
        }
        At::PreparePlan
    }

    fn prepare(&mut self, run: usize) -> Next {
        let Run { kind, status, cancel, .. } = self.runs[run];
        match status {
            Status::Planning if cancel.is_some() => Err(StepError::NotReady),
            Status::Planning if kind == Kind::MergedPlan => Err(StepError::AlreadyPlanned),
            Status::Planning if self.workspace.is_frozen => Err(StepError::Frozen),
            Status::Planning => {
                let Workspace { state, settings, cloud, has_drift, .. } = self.workspace;
                let plan = Plan { state, settings, cloud, has_drift, ..Plan::default() };
                self.runs[run].plan = Some(plan);
                self.runs[run].truth.settings = settings;
                self.step(run, Status::Evaluating);
                Ok(At::Guard)
            }
            Status::Proposed | Status::Queued => Err(StepError::NotAdmitted),
            _ => Err(StepError::NotReady),
        }
    }

    fn guard(&mut self, run: usize) -> Next {
        let Run { kind, status, cancel, findings, .. } = self.runs[run];
        match status {
            Status::Reviewing => Ok(At::Review),
            Status::Approved if kind == Kind::MergedPlan => Ok(At::Authorize),
            Status::Evaluating if findings.is_some() => Ok(At::RequestApproval),
            Status::Evaluating => {
                if let Some(first) = self.run_with_same_changes(run) {
                    self.terminate(run, Status::Planned);
                    (self.runs[run].kept_run, self.runs[run].is_listed) = (Some(place(first)), false);
                    return Ok(At::Ended);
                }

                self.runs[run].findings = Some(self.workspace.findings);
                self.runs[run].approvals.has_review_gap =
                    self.workspace.findings > 0 && !self.made(MergeMistake::ReviewCoversEveryFinding);
                Ok(self.route(run))
            }
            Status::Proposed | Status::Queued => Err(StepError::NotAdmitted),
            Status::Planning if cancel.is_none() || self.made(MergeMistake::GuardOverlooksTheCancel) => {
                self.decide(run)
            }
            _ => Err(StepError::NotReady),
        }
    }

    /// An earlier run of the same commit that the merge could still apply, and to which `run` adds no change and no finding.
    fn run_with_same_changes(&self, run: usize) -> Option<usize> {
        if !self.runs[run].awaits_merge() || self.made(MergeMistake::SamePlanReplacesTheRun) {
            return None;
        }

        let basis = |one: &Run| (one.commit, one.files, one.plan.map(|plan| (plan.state, plan.settings, plan.cloud)));
        self.runs[..run].iter().position(|first| {
            let is_usable = first.collects_approvals() && !first.has_age(Age::Expired);
            is_usable && basis(first) == basis(&self.runs[run]) && first.findings >= Some(self.workspace.findings)
        })
    }

    fn route(&mut self, run: usize) -> At {
        let one = &self.runs[run];
        if self.model.bounds.automatic && one.findings == Some(0) && !one.awaits_merge() {
            self.step(run, Status::Reviewing);
            return At::Review;
        }
        At::RequestApproval
    }

    /// `merged_plan::decide`.
    fn decide(&mut self, run: usize) -> Next {
        let now = self.workspace;
        if now.is_frozen && !self.made(MergeMistake::GuardOverlooksTheFreeze) {
            return Err(StepError::Frozen);
        }
        let has_settings =
            |plan: Plan| plan.settings == now.settings || self.made(MergeMistake::SettingsAreNotCompared);
        let fits = |plan: Plan| plan.age != Age::Expired && has_settings(plan) && plan.state == now.recorded_state;
        if !self.runs[run].plan.is_some_and(fits) {
            self.replace_by_fresh_run(run, Status::Canceled);
            return Err(StepError::NotReady);
        }
        self.runs[run].truth.settings = now.settings;

        if self.runs[run].findings < Some(now.findings) && !self.made(MergeMistake::FindingsAreNotComputedAgain) {
            self.runs[run].findings = Some(now.findings);
            self.runs[run].approvals.has_review_gap = true;
            if !self.made(MergeMistake::ApprovalsOutliveAFinding) {
                self.runs[run].approvals.given = 0;
            }
        }

        let is_unchecked = self.made(MergeMistake::ProposersAreNotExcluded);
        let allowed = if is_unchecked { u8::MAX } else { second_people(&self.model.bounds, self) };
        let counted = self.runs[run].approvers() & allowed;
        let approvals = &mut self.runs[run].approvals;
        approvals.given &= allowed;
        approvals.uses_review = counted & !approvals.given & BOB != 0;
        self.step(run, Status::Evaluating);
        if counted.count_ones() < self.model.bounds.approvals {
            return Ok(self.route(run));
        }
        self.step(run, Status::Approved);
        Ok(At::Authorize)
    }

    fn review(&mut self, run: usize) -> At {
        if self.workspace.is_frozen || self.workspace.findings > 0 || self.runs[run].has_age(Age::Expired) {
            return At::RequestApproval;
        }
        let approvals = &mut self.runs[run].approvals;
        *approvals = Approvals { given: 0, uses_review: false, is_automatic: true, ..*approvals };
        self.step(run, Status::Approved);
        At::Authorize
    }

    fn request_approval(&mut self, run: usize) -> Next {
        let one = self.runs[run];
        match one.status {
            Status::Evaluating | Status::Reviewing if !one.awaits_merge() && !self.are_enough(u8::MAX) => {
                if self.made(MergeMistake::RunWaitsForNobody) {
                    self.step(run, Status::AwaitingApproval);
                    return Ok(At::RequestApprovalWaits);
                }
                self.truth.is_given_up = true;
                return Err(StepError::NoApprover);
            }
            Status::Evaluating | Status::Reviewing => self.step(run, Status::AwaitingApproval),
            Status::AwaitingApproval => {}
            Status::Approved if !one.has_age(Age::Expired) && self.must_wait(run) => {}
            Status::Approved => return Ok(At::Authorize),
            Status::Proposed | Status::Queued | Status::Planning if !self.made(MergeMistake::MergeSurprisesTheStep) => {
                return Ok(At::Authorize);
            }
            _ => return Err(StepError::NotReady),
        }
        Ok(At::RequestApprovalWaits)
    }

    fn authorize(&mut self, run: usize) -> Next {
        let one = self.runs[run];
        match one.status {
            Status::AwaitingApproval | Status::Approved | Status::Applying if one.has_age(Age::Expired) => {
                self.expire(run);
                Err(StepError::NotReady)
            }
            Status::AwaitingApproval => Err(StepError::NotApproved),
            Status::Approved if self.must_wait(run) => Err(StepError::Frozen),
            Status::Applying if self.must_wait(run) => {
                self.recall(run);
                Err(StepError::Frozen)
            }
            Status::Approved | Status::Applying if one.approvals.is_automatic && self.workspace.findings > 0 => {
                self.truth.is_given_up = true;
                self.terminate(run, Status::Failed);
                Err(StepError::NotReady)
            }
            Status::Approved | Status::Applying => {
                let merged_cloud = if one.kind == Kind::MergedPlan { self.truth.merged_cloud } else { 0 };
                let must_have = self.truth.old_cloud.max(merged_cloud);
                self.runs[run].truth.misses_old_change = one.plan.is_some_and(|plan| plan.cloud < must_have);
                if one.status == Status::Approved {
                    self.step(run, Status::Applying);
                }
                Ok(At::Apply)
            }
            Status::Proposed | Status::Queued | Status::Planning => Err(StepError::NotAdmitted),
            _ => Err(StepError::NotReady),
        }
    }

    /// `Termination::expired`.
    fn expire(&mut self, run: usize) {
        let status = match self.runs[run].status {
            _ if self.runs[run].awaits_merge() => Status::Planned,
            Status::Approved | Status::Applying => Status::Failed,
            _ => Status::Expired,
        };
        self.truth.is_given_up |= status != Status::Planned;
        self.terminate(run, status);
    }

    fn apply(&mut self, run: usize) -> At {
        if self.runs[run].is_recalled {
            return At::Conclude;
        }
        if self.runs[run].has_age(Age::Expired) {
            self.expire(run);
            return At::Ended;
        }

        let has_state =
            |plan: Plan| plan.state == self.workspace.state || self.made(MergeMistake::RunnerTrustsTheState);
        let is_genuine = |plan: Plan| !plan.is_forged || self.made(MergeMistake::RunnerTrustsThePlanFile);
        if self.runs[run].plan.is_some_and(|plan| has_state(plan) && is_genuine(plan)) {
            self.workspace.state += 1;
            self.workspace.recorded_state = self.workspace.state;
            self.terminate(run, Status::Applied);
        } else if self.runs[run].kind == Kind::MergedPlan {
            self.replace_by_fresh_run(run, Status::Failed);
        } else {
            self.truth.is_given_up = true;
            self.terminate(run, Status::Failed);
        }
        At::Ended
    }

    fn conclude(&mut self, run: usize) -> Next {
        let one = self.runs[run];
        match one.status {
            Status::AwaitingApproval | Status::Approved if one.has_age(Age::Expired) => self.expire(run),
            Status::Applying if self.made(MergeMistake::RecallCostsTheApproval) => {
                self.replace_by_fresh_run(run, Status::Canceled);
            }
            Status::Applying if one.is_recalled => {
                self.recall(run);
                return Err(StepError::Recalled);
            }
            _ if one.cancel.is_some() => self.terminate(run, Status::Canceled),
            _ => self.terminate(run, Status::Failed),
        }
        Ok(At::Ended)
    }
}
