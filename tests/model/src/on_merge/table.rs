//! The transactions that the steps, the reconciler and people share.

use std::ops::{Deref, DerefMut};

use plangate_records::run::lifecycle::Status;

use super::mistake::MergeMistake;
use super::search::{MergeBounds, OnMerge};
use super::state::{At, BOB, By, CAROL, Kind, Lock, MergeState, Plan, Run, RunTruth};

/// A place among the runs, as a state keeps it.
pub(super) fn place(run: usize) -> u8 {
    u8::try_from(run).unwrap_or(u8::MAX)
}

/// The people who are not behind the change.
pub(super) fn second_people(bounds: &MergeBounds, state: &MergeState) -> u8 {
    let people = if bounds.has_third_person { BOB | CAROL } else { BOB };
    if state.forge.is_merged_by_reviewer && !bounds.reviewer_may_merge { people & !BOB } else { people }
}

/// The state after a step, while that changes it.
pub(super) struct Change<'m> {
    pub(super) model: &'m OnMerge,
    pub(super) state: MergeState,
}

impl Deref for Change<'_> {
    type Target = MergeState;

    fn deref(&self) -> &MergeState {
        &self.state
    }
}

impl DerefMut for Change<'_> {
    fn deref_mut(&mut self) -> &mut MergeState {
        &mut self.state
    }
}

impl Change<'_> {
    pub(super) fn made(&self, mistake: MergeMistake) -> bool {
        self.model.mistake == Some(mistake)
    }

    /// Whether the approvals of these people decide a run.
    pub(super) fn are_enough(&self, people: u8) -> bool {
        (people & second_people(&self.model.bounds, self)).count_ones() >= self.model.bounds.approvals
    }

    /// `open`.
    pub(super) fn open(&mut self, run: Run) -> u8 {
        let new = self.run_count;
        self.runs[usize::from(new)] = run;
        self.run_count += 1;
        new
    }

    /// `Run::step`.
    pub(super) fn step(&mut self, run: usize, to: Status) {
        let Run { kind, status, .. } = self.runs[run];
        if kind != Kind::Ordinary {
            self.model.taken.borrow_mut().insert((status, to, kind == Kind::MergedPlan));
        }
        self.runs[run].status = to;
    }

    pub(super) fn grant(&mut self, run: usize) {
        self.workspace.lock = Lock::Run(place(run));
        self.step(run, Status::Planning);
        self.runs[run].truth.findings = self.workspace.findings;
        self.runs[run].truth.settings = self.workspace.settings;
        self.runs[run].truth.follows_rejection = self.truth.is_rejected;
    }

    /// `grant_to_next`.
    pub(super) fn grant_to_next(&mut self) {
        self.workspace.lock = Lock::Free;
        let next = self.runs().iter().position(|run| run.status == Status::Queued);
        if !self.workspace.is_frozen
            && let Some(next) = next
        {
            self.grant(next);
        }
    }

    /// Makes an `applying` run `approved`, with a new claim.
    pub(super) fn recall(&mut self, run: usize) {
        self.step(run, Status::Approved);
        self.runs[run].is_recalled = false;
    }

    /// `terminate`. It forgets what nobody reads of an ended run, which saves states.
    pub(super) fn terminate(&mut self, run: usize, status: Status) {
        if (self.runs[run].status, status) == (Status::Applying, Status::Canceled) {
            self.recall(run);
        }
        self.step(run, status);
        let Run { kind, commit, plan, findings, cancel, is_listed, truth, .. } = self.runs[run];
        let (plan, findings) = if kind == Kind::AwaitsMerge { (plan, findings) } else { (None, None) };
        self.runs[run] = Run {
            status,
            at: At::Ended,
            plan: plan.map(|plan| Plan { cloud: plan.cloud, ..Plan::default() }),
            findings,
            cancel,
            is_listed,
            truth: RunTruth { is_withdrawn: truth.is_withdrawn, ..RunTruth::default() },
            ..Run::new(kind, commit, 0)
        };
        if self.workspace.lock == Lock::Run(place(run)) {
            self.grant_to_next();
        }
    }

    /// `note_outdated`: a run ends, and its fresh run begins in the same transaction.
    pub(super) fn replace_by_fresh_run(&mut self, run: usize, status: Status) {
        let old = self.runs[run];
        self.terminate(run, status);
        if status == Status::Canceled {
            self.runs[run].cancel = Some(By::Gate);
        }
        if self.made(MergeMistake::NoFreshRun) {
            return;
        }

        let mut fresh = Run::new(Kind::Ordinary, old.commit, old.files);
        fresh.truth.follows = Some(place(run));
        if self.made(MergeMistake::FreshRunInheritsApprovals) {
            fresh.approvals.given = old.approvals.given;
        }
        self.runs[run].fresh_run = Some(self.open(fresh));
    }

    /// `set_aside`.
    pub(super) fn set_aside(&mut self, run: usize) {
        if self.runs[run].collects_approvals() {
            self.terminate(run, Status::Planned);
        }
    }

    /// `cancel_if_open`.
    pub(super) fn cancel_if_open(&mut self, run: usize, by: By) {
        let Run { status, cancel, .. } = self.runs[run];
        if status.is_terminal() || cancel.is_some() {
            return;
        }
        self.runs[run].cancel = Some(by);
        if status != Status::Planning {
            self.terminate(run, Status::Canceled);
        }
    }
}
