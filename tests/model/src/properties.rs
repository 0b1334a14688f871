//! The model as a whole, and what must hold of it.

use plangate_base::types::Kind;
use plangate_records::failure::FailureReason;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;

use crate::checker::{Action, Class, Model, Possibility};
use crate::protocols::Protocols;
use crate::state::{
    Admits, ApplyTask, At, ClaimHolder, Decision, Execution, Left, LockState, Pc, Process, RUNS, RunRow, Slot, State,
    Step, Way,
};
use crate::table::Turn;
use crate::world::World;

const ONE_AT_A_TIME: &str = "at most one applicable run of a workspace is between admission and end";
const HOLDS_THE_LOCK: &str = "an applicable run holds the lock from its admission to its end";
const ONCE: &str = "an engine applies at most once per run";
const ONLY_AS_APPROVED: &str = "an engine applies only after an approval of its digest, in time";
const NOT_WHILE_APPLYING: &str = "no lock is freed while an engine may apply";
const NOT_WHILE_PLANNING: &str = "no lock is freed while a plan's task may run";
const LINE_LOSES_NOBODY: &str = "the line loses nobody";
const FIRST_IN_FIRST_OUT: &str = "the line is first-in first-out";
const URGENT_FIRST: &str = "no routine run gets the lock while an urgent one is queued";
const ONLY_URGENT_AT_NIGHT: &str = "outside of the hours, only an urgent run gets the lock";
const URGENT_BY_PEOPLE: &str = "an urgent run is never approved automatically";
const CANCELS_ONLY_WAITING: &str = "an urgent run cancels only a holder that waits and is not urgent";
const MAKES_ROOM: &str = "a holder that is canceled for an urgent run passes its lock to an urgent run";
const RENEWED_IF_EXPIRED: &str = "only an expired run is renewed";
const RENEWED_IF_NEWEST: &str = "only the newest applicable proposal is renewed";
const RENEWED_ONCE: &str = "a run is renewed at most once";
const RENEWAL_BY_PEOPLE: &str = "a renewal is never approved automatically";
const APPLIED_IS_APPLIED: &str = "a run is applied if and only if its engine applied";
const NOTHING_IS_NOTHING: &str = "a run that says that nothing was applied has applied nothing";
const TERMINAL_STAYS: &str = "a terminal status is never left, and its record stays";
const DECIDED_ONCE: &str = "a run is decided once";
const BY_ENOUGH: &str = "a run is approved by as many different people as its policy asks for";
const WITHDRAWN_STAYS: &str = "a run that was withdrawn is never applied";
const SIGNALED_ONCE: &str = "an engine gets at most one signal";
const INTERRUPTED_ON_RECORD: &str = "the runner is asked to interrupt only after the request is recorded";
const INTERRUPTED_IF_CLAIMED: &str = "an interruption is recorded only if a runner has the claim";
const UNKNOWN_CLOSES: &str = "an unknown outcome closes the lock";
const AUTOMATIC_IF_ELIGIBLE: &str = "a run is approved without a person only where the guardrails found it eligible";
const OPENED_BY_A_PERSON: &str = "a quarantined lock is opened by a person alone";
const FROZEN_STAYS: &str = "once a freeze was answered, nothing is admitted, approved or ordered until it is lifted";
const FORGE_AGREES: &str =
    "the apply of a pull request is ordered only if its forge has confirmed it after the approval";
const NO_CLAIM_AFTER_CANCEL: &str = "no runner gets a claim after a cancel was answered";
const NO_CLAIM_UNDER_FREEZE: &str = "once a freeze was answered, no runner gets a claim until it is lifted";
const ONE_CLAIM: &str = "at most one claim of a run is a runner's, and the run is applying until it has a result";
const KEEPS_APPROVAL: &str = "a freeze, a colleague's lock or a wait for a task costs no approval";
const ASKED_AGAIN: &str = "an order is repeated only if the run need not wait, or a runner has the claim";
const EXPIRY_ENDS_WAITS: &str = "the expiry ends every wait";
const CAN_BE_APPLIED: &str = "a recalled run can still be applied";
const CAN_END: &str = "every open run can end, or waits for a person who is told";
const NOT_SLEPT_THROUGH: &str = "an approval whose execution waits for it is never slept through";

/// Every property that is checked, by its name.
pub const PROPERTIES: &[&str] = &[
    ONE_AT_A_TIME,
    HOLDS_THE_LOCK,
    ONCE,
    ONLY_AS_APPROVED,
    NOT_WHILE_APPLYING,
    NOT_WHILE_PLANNING,
    LINE_LOSES_NOBODY,
    FIRST_IN_FIRST_OUT,
    URGENT_FIRST,
    ONLY_URGENT_AT_NIGHT,
    URGENT_BY_PEOPLE,
    CANCELS_ONLY_WAITING,
    MAKES_ROOM,
    RENEWED_IF_EXPIRED,
    RENEWED_IF_NEWEST,
    RENEWED_ONCE,
    RENEWAL_BY_PEOPLE,
    APPLIED_IS_APPLIED,
    NOTHING_IS_NOTHING,
    TERMINAL_STAYS,
    DECIDED_ONCE,
    BY_ENOUGH,
    AUTOMATIC_IF_ELIGIBLE,
    WITHDRAWN_STAYS,
    SIGNALED_ONCE,
    INTERRUPTED_ON_RECORD,
    INTERRUPTED_IF_CLAIMED,
    UNKNOWN_CLOSES,
    OPENED_BY_A_PERSON,
    FROZEN_STAYS,
    FORGE_AGREES,
    NO_CLAIM_AFTER_CANCEL,
    NO_CLAIM_UNDER_FREEZE,
    ONE_CLAIM,
    KEEPS_APPROVAL,
    ASKED_AGAIN,
    EXPIRY_ENDS_WAITS,
    CAN_BE_APPLIED,
    CAN_END,
    NOT_SLEPT_THROUGH,
];

impl Protocols {
    fn applicable(&self, run: usize) -> bool {
        self.bounds.kinds[run] == Kind::Applicable
    }

    /// By its proposal and not by its record, which a mistake may have written.
    fn urgent(&self, run: usize) -> bool {
        matches!(self.bounds.ways[run], Way::Urgent | Way::Canceling)
    }

    /// What must hold in each state.
    fn broken_in(&self, state: &State) -> Option<&'static str> {
        let inside = |run: usize| self.applicable(run) && state.runs[run].status.holds_lock();
        if (0..self.bounds.kinds.len()).filter(|run| inside(*run)).count() > 1 {
            return Some(ONE_AT_A_TIME);
        }
        for (run, row) in (0u8..).zip(&state.runs).take(self.bounds.kinds.len()) {
            let r = run as usize;
            let tasks = &state.tasks[r];
            let queued = row.status == Status::Queued;
            let holds = state.lock.held_by(run, row.fence);
            if inside(r) && !holds {
                return Some(HOLDS_THE_LOCK);
            }
            if tasks.engines > 1 {
                return Some(ONCE);
            }
            if tasks.signals > 1 {
                return Some(SIGNALED_ONCE);
            }
            if state.objects[r].interruption && !row.interrupted {
                return Some(INTERRUPTED_ON_RECORD);
            }
            if tasks.apply.iter().any(|task| task.may_apply()) && !holds {
                return Some(NOT_WHILE_APPLYING);
            }
            // Under a freeze or outside of the hours, and until the line goes on after that, nobody holds the lock that they wait for.
            let Left { freezes, hours, .. } = self.bounds.left;
            let always_open =
                (state.left.freezes, state.left.hours) == (freezes, hours) && (!self.bounds.night || self.urgent(r));
            let forgotten = queued && state.lock.lock == LockState::Free && always_open;
            if queued != state.line.contains(&Some(run)) || forgotten {
                return Some(LINE_LOSES_NOBODY);
            }
            if row.status == Status::Applied && tasks.engines != 1 {
                return Some(APPLIED_IS_APPLIED);
            }
            let nothing_done = row.status.is_terminal()
                && row.status != Status::Applied
                && !matches!(row.failure, Some(FailureReason::ApplyErrored | FailureReason::ApplyOutcomeUnknown));
            if nothing_done && tasks.engines > 0 {
                return Some(NOTHING_IS_NOTHING);
            }
            let runners = state.objects[r].claims.held_by_runners();
            if runners > 1 || (runners == 1 && matches!(row.status, Status::Approved | Status::Canceled)) {
                return Some(ONE_CLAIM);
            }
            if row.interrupted && runners == 0 {
                return Some(INTERRUPTED_IF_CLAIMED);
            }
        }
        None
    }

    /// What must hold over each step of a run.
    fn broken_by_run(&self, run: usize, from: &State, to: &State) -> Option<&'static str> {
        let (before, after) = (&from.runs[run], &to.runs[run]);
        if before.there && before.status.is_terminal() && before != after {
            return Some(TERMINAL_STAYS);
        }
        if before.decision.is_some() && before.decision != after.decision {
            return Some(DECIDED_ONCE);
        }
        let automatic = after.decision.is_some_and(|decision| decision.automatic) && before.decision.is_none();
        if automatic && !(before.eligible && before.status == Status::Reviewing && self.applicable(run)) {
            return Some(AUTOMATIC_IF_ELIGIBLE);
        }
        if automatic && self.urgent(run) {
            return Some(URGENT_BY_PEOPLE);
        }
        if automatic && self.bounds.ways[run] == Way::Renewal {
            return Some(RENEWAL_BY_PEOPLE);
        }
        if let (false, Some(renewed)) = (before.there, after.renews) {
            return broken_by_renewal(renewed, from);
        }
        let by_people = after.decision.is_some_and(|one| one.choice == Choice::Approve && !one.automatic);
        if by_people && before.decision.is_none() && after.approvers.count_ones() < self.bounds.people.into() {
            return Some(BY_ENOUGH);
        }
        if self.bounds.team && (before.status, after.status) == (Status::Approved, Status::Applying) && !before.verified
        {
            return Some(FORGE_AGREES);
        }
        if let Some(property) = self.broken_by_claim(run, from, to) {
            return Some(property);
        }
        let is_closed = from.objects[run].claims.holder(before.claim).is_some_and(|by| by != ClaimHolder::Runner);
        let only_waits = matches!(before.status, Status::AwaitingApproval | Status::Approved) || is_closed;
        if canceled_for_urgent(run, from, to) && (!only_waits || self.urgent(run)) {
            return Some(CANCELS_ONLY_WAITING);
        }
        let to_urgent = matches!(to.lock.lock, LockState::Held(next) if self.urgent(next.into()));
        if canceled_for_urgent(run, from, to) && !to_urgent {
            return Some(MAKES_ROOM);
        }
        if before.cancel && after.status == Status::Applying {
            return Some(WITHDRAWN_STAYS);
        }
        if to.tasks[run].engines > from.tasks[run].engines {
            let in_time = from.tasks[run].apply.contains(&ApplyTask::Claimed { late: false });
            let approved = matches!(
                after.decision,
                Some(Decision { choice: Choice::Approve, digest_right: true, late: false, .. })
            );
            if !approved || !in_time || !self.applicable(run) {
                return Some(ONLY_AS_APPROVED);
            }
        }
        let goes_on = matches!(after.status, Status::Planning | Status::Approved | Status::Applying)
            && before.status != Status::Applying;
        if stays_frozen(from, to) && (before.status != after.status && goes_on || before.plan_order != after.plan_order)
        {
            return Some(FROZEN_STAYS);
        }
        if before.there && before.status != after.status {
            // A cancel takes two transitions in one transaction, and the first is the recall.
            let is_recalled = (before.status, after.status) == (Status::Applying, Status::Canceled);
            let status = if is_recalled { Status::Approved } else { before.status };
            self.taken.borrow_mut().insert((status, after.status, !self.applicable(run)));
            if self.applicable(run) && after.status == Status::Planning {
                return self.broken_by_grant(run, from);
            }
        }
        None
    }

    /// What must hold between the first work order and a runner's claim.
    fn broken_by_claim(&self, run: usize, from: &State, to: &State) -> Option<&'static str> {
        let (before, after) = (&from.runs[run], &to.runs[run]);
        if !from.objects[run].order && before.status != Status::Applying {
            return None;
        }

        let runners = from.objects[run].claims.held_by_runners();
        let is_claimed = to.objects[run].claims.held_by_runners() > runners;
        if is_claimed && from.withdrawn[run] {
            return Some(NO_CLAIM_AFTER_CANCEL);
        }
        if is_claimed && stays_frozen(from, to) {
            return Some(NO_CLAIM_UNDER_FREEZE);
        }

        let has_cause = |reason| matches!(reason, FailureReason::PlanExpired | FailureReason::ApprovalsLapsed);
        if self.bounds.calm && after.failure.is_some_and(|reason| !has_cause(reason)) {
            return Some(KEEPS_APPROVAL);
        }

        let pc = |state: &State| state.executions[run].step.map(|process| process.pc);
        let repeats = before.status == Status::Applying && pc(from) != pc(to) && pc(to) == Some(Pc::PutOrder);
        let must_wait = from.held_back(before) || (self.bounds.team && !before.verified);
        (repeats && must_wait && runners == 0).then_some(ASKED_AGAIN)
    }

    /// What must hold when a run gets the lock.
    fn broken_by_grant(&self, run: usize, from: &State) -> Option<&'static str> {
        let queued = || from.line.iter().flatten().map(|other| *other as usize);
        if queued().take_while(|other| *other != run).any(|earlier| self.urgent(earlier) == self.urgent(run)) {
            return Some(FIRST_IN_FIRST_OUT);
        }
        if !self.urgent(run) && queued().any(|other| self.urgent(other)) {
            return Some(URGENT_FIRST);
        }
        // Only in the first night: the hours are in no condition, so a step that has read before their end may still commit.
        let first_night = self.bounds.night && from.left.hours == self.bounds.left.hours;
        (first_night && !self.urgent(run)).then_some(ONLY_URGENT_AT_NIGHT)
    }

    /// What must hold over each step of the lock.
    fn broken_by_lock(&self, from: &State, to: &State) -> Option<&'static str> {
        let unknown = Some(FailureReason::ApplyOutcomeUnknown);
        let ended = |run: &usize| from.runs[*run].failure != unknown && to.runs[*run].failure == unknown;
        if (0..RUNS).any(|run| ended(&run)) && !matches!(to.lock.lock, LockState::Quarantined(_)) {
            return Some(UNKNOWN_CLOSES);
        }
        if to.lock.lock == from.lock.lock {
            return None;
        }
        match from.lock.lock {
            // A plan only reads, as plan-only runs do beside any holder: one that a redrive starts after its run's tasks were
            // found stopped may run on beside the next, and nobody takes it in.
            LockState::Held(run) if !from.stopped(run, false) && from.left.redrives == self.bounds.left.redrives => {
                Some(NOT_WHILE_PLANNING)
            }
            LockState::Quarantined(_) => {
                let by_person = from.asked.iter().flatten().any(|process| process.step == Step::Acknowledge);
                (!by_person).then_some(OPENED_BY_A_PERSON)
            }
            _ => None,
        }
    }
}

impl Model for Protocols {
    type State = State;

    fn start(&self) -> State {
        State {
            runs: [RunRow::ABSENT; RUNS],
            lock: crate::Lock::FRESH,
            gate_frozen: false,
            closed: self.bounds.night,
            answered: [false; 2],
            withdrawn: [false; RUNS],
            no_room: false,
            line: [None; RUNS],
            newest: None,
            objects: Default::default(),
            tasks: Default::default(),
            executions: [Execution::ABSENT; RUNS],
            variables: Default::default(),
            start: [false; RUNS],
            expired: [false; RUNS],
            zombie: None,
            sweeper: None,
            asked: [None; 2],
            left: self.bounds.left,
        }
    }

    fn steps(&self, state: &State, out: &mut Vec<(Action, State)>) {
        let called = (0u8..).take(RUNS).map(Slot::Execution);
        for slot in called.chain([Slot::Zombie, Slot::Sweeper, Slot::Asked(0), Slot::Asked(1)]) {
            if let Some(process) = slot.of(state) {
                let mut turn = Turn { model: self, state, slot, process, out };
                match process.step {
                    Step::Admit => turn.admit(),
                    Step::Prepare => turn.prepare(),
                    Step::Intake => turn.intake(),
                    Step::Project => turn.project(),
                    Step::Guard => turn.guard(),
                    Step::Review => turn.review(),
                    Step::RequestApproval => turn.request_approval(),
                    Step::Authorize => turn.authorize(),
                    Step::Conclude => turn.conclude(),
                    Step::Decide(choice, digest_right, person) => turn.decide(choice, digest_right, person),
                    Step::Cancel => turn.cancel(),
                    Step::Interrupt => turn.interrupt(),
                    Step::CancelWaiting => turn.cancel_waiting(),
                    Step::Renew => turn.renew(),
                    Step::Acknowledge => turn.acknowledge(),
                    Step::Freeze(scope) => turn.freeze(scope),
                    Step::Lift(scope) => turn.lift(scope),
                    Step::Resume => turn.resume(),
                }
            }
        }
        World { model: self, state, out }.steps();
    }

    fn broken_by(&self, from: &State, to: &State) -> Option<&'static str> {
        (0..RUNS)
            .find_map(|run| self.broken_by_run(run, from, to))
            .or_else(|| self.broken_by_lock(from, to))
            .or_else(|| self.broken_in(to))
    }

    fn possibilities(&self) -> Vec<Possibility<State>> {
        let mut possibilities = vec![
            Possibility {
                name: EXPIRY_ENDS_WAITS,
                asked: |state| has_expired_run(state) && (state.no_room || state.admits() != Admits::All),
                reached: |state| !has_expired_run(state),
                // Neither ends a freeze or a shortage.
                by: &[Class::Plain, Class::Time],
            },
            Possibility {
                name: CAN_END,
                asked: |_| true,
                reached: |state| {
                    let closed = matches!(state.lock.lock, LockState::Quarantined(_));
                    let parked =
                        |row: &RunRow| row.status == Status::Planning && !row.plan_order && state.held_back(row);
                    let waits = |row: &RunRow| match row.status {
                        Status::Proposed => state.frozen(),
                        // A parked holder has no plan that could expire, so even an urgent run waits with it for the hours.
                        Status::Queued => closed || state.held_back(row) || state.runs.iter().any(parked),
                        Status::Approved => state.held_back(row),
                        _ => parked(row),
                    };
                    state.runs.iter().all(|row| !row.open() || waits(row))
                },
                // Nothing is broken for good, and nobody has to do anything.
                by: &[Class::Plain, Class::Time],
            },
            Possibility {
                name: NOT_SLEPT_THROUGH,
                asked: |state| (0..RUNS).any(|run| approved_and_waited_for(state, run)),
                reached: |state| {
                    // Whichever run it was: it is on its way.
                    (0..RUNS).all(|run| !approved_and_waited_for(state, run))
                },
                by: &[Class::Plain],
            },
        ];
        if self.bounds.calm {
            possibilities.push(Possibility {
                name: CAN_BE_APPLIED,
                asked: |state| {
                    let (row, claims) = (&state.runs[0], state.objects[0].claims);
                    let is_wanted = state.asked.iter().flatten().all(|process| process.step != Step::Cancel);
                    let is_recalled = claims.holder(0) == Some(ClaimHolder::Nobody) && row.claim <= 1;
                    is_recalled && row.status == Status::Approved && is_wanted && !state.expired[0]
                },
                reached: |state| state.runs[0].status == Status::Applied,
                by: &[Class::Plain, Class::Time, Class::Fault, Class::Person],
            });
        }
        possibilities
    }

    fn show(&self, state: &State) -> String {
        let runs = self.bounds.kinds.iter().zip(&state.runs).zip(&state.executions).filter(|((_, row), _)| row.there);
        let runs: Vec<String> = runs
            .map(|((_, row), execution)| {
                let cancel = if row.cancel { " withdrawn" } else { "" };
                let wake = if execution.wake { ", woken" } else { "" };
                let urgent = if row.urgent { "urgent, " } else { "" };
                let RunRow { status, claim, token, .. } = row;
                format!("{urgent}{status}{cancel} claim {claim} token {token:?} in {:?}{wake}", execution.at)
            })
            .collect();
        let frozen = if state.admits() != Admits::All { ", frozen or outside of the hours" } else { "" };
        format!("{} | lock {:?}{frozen}", runs.join("; "), state.lock.lock)
    }
}

/// Whether a freeze is answered both before and after a step.
fn stays_frozen(from: &State, to: &State) -> bool {
    (0..2).any(|scope| from.answered[scope] && to.answered[scope])
}

fn has_expired_run(state: &State) -> bool {
    state.runs.iter().zip(state.expired).any(|(row, expired)| row.open() && expired)
}

/// What must hold when the renewal of a run is stored.
fn broken_by_renewal(renewed: u8, from: &State) -> Option<&'static str> {
    if from.runs[renewed as usize].status != Status::Expired {
        return Some(RENEWED_IF_EXPIRED);
    }
    if from.runs.iter().any(|row| row.renews == Some(renewed)) {
        return Some(RENEWED_ONCE);
    }
    (from.newest != Some(renewed)).then_some(RENEWED_IF_NEWEST)
}

/// Whether the step is the transaction in which `cancel_waiting` cancels the run, or marks it.
fn canceled_for_urgent(run: usize, from: &State, to: &State) -> bool {
    let at = |process: &Option<Process>, pc| {
        process.is_some_and(|one| one.step == Step::CancelWaiting && one.run as usize == run && one.pc == pc)
    };
    from.asked.iter().zip(&to.asked).any(|(before, after)| at(before, Pc::Commit) && at(after, Pc::StopExecution))
}

/// Whether a run is approved and not held back, its plan lives, and its execution waits to hear of it.
fn approved_and_waited_for(state: &State, run: usize) -> bool {
    let Execution { at, .. } = state.executions[run];
    let row = &state.runs[run];
    row.status == Status::Approved && !state.expired[run] && at == At::RequestApproval && !state.held_back(row)
}

impl Slot {
    /// A process of this slot, for whoever looks at a state.
    pub const fn of(self, state: &State) -> Option<Process> {
        match self {
            Self::Execution(run) => state.executions[run as usize].step,
            Self::Zombie => state.zombie,
            Self::Sweeper => state.sweeper,
            Self::Asked(place) => state.asked[place as usize],
        }
    }
}
