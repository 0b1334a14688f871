//! A model of the apply's task that is started ahead of the approval: one run, from `StartAhead` to its end.
//!
//! The handover is an object that can only be created. It decides whether a waiting task applies, or a task that `Apply` starts.

use crate::checker::{Action, Class, Model, Possibility};

/// Providers would run under the apply role without an approval.
pub const ORDER_FIRST: &str = "no program starts before a signed order, or from other files than the order names";
/// The handover does not replace the claim.
pub const APPLIES_ONCE: &str = "at most one engine applies, and none after the run has ended";
/// The receipt of the task that loses the claim would make `conclude` stop the other one.
pub const ONE_TASK: &str = "only one task goes on with the order";
/// A stopped engine quarantines the workspace.
pub const NOT_STOPPED: &str = "the gate stops no task that has the order, unless the execution has failed";
/// Without a waiting task that takes the order, the run goes as if there were none.
pub const HARMLESS: &str = "a waiting task that has not taken the order writes no receipt and fails no run";
/// `R7`.
pub const ONLY_APPLICABLE: &str = "a plan-only run starts no task ahead";
/// The time limit of the apply does not count.
pub const RUN_ENDS: &str = "the run can end";
/// The schedule is only for what was lost.
pub const ENDS_AT_ONCE: &str = "an ordered apply ends without the schedule, unless an event is lost";
/// Also if no heartbeat reaches the sweeper.
pub const TASKS_END: &str = "each waiting task can end";

/// A mistake.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum AheadMistake {
    /// `StartAhead` does not look at the kind of the run.
    KindIsIgnored,
    /// The task takes an order that has no signature yet.
    SignatureIsNotAwaited,
    /// The task does not compare what it has unpacked with the order.
    UnpackedIsBelieved,
    /// The task goes on without writing `taken`.
    TakenIsNotWritten,
    /// The task takes the `taken` of another task for its own.
    AnyTakenCounts,
    /// The task that has written `taken` applies without a claim.
    HandoverIsTheClaim,
    /// A task that finds the handover writes a receipt.
    LoserWritesReceipt,
    /// A task that finds the handover exits with 0, for which there is no event.
    LoserExitsQuietly,
    /// The task has no time limit: it waits until the handover exists.
    NoTimeLimit,
    /// `authorize` lets `Apply` start a task without closing the handover.
    AuthorizeDoesNotClose,
    /// `authorize` takes each handover that exists for `taken`.
    ClosedCountsAsTaken,
    /// A repeated `authorize` ends the run for lapsed approvals without writing the claim.
    LapseLeavesTheClaim,
    /// The handover of a recalled claim also counts for the next one.
    HandoverOutlivesTheRecall,
    /// `AwaitApply` stores its token without looking for the receipt and at the tasks.
    TokenIsOnlyStored,
    /// Only events wake `AwaitApply`.
    NoSchedule,
    /// The sweeper stops a waiting task instead of closing the handover.
    SweeperStopsTheTask,
    /// The end of any task wakes `AwaitApply`.
    AnyEndWakes,
    /// The sweeper lists the tasks before it reads the token.
    TasksAreListedFirst,
    /// `conclude` does not count a task that was started ahead.
    ConcludeOverlooksTheTask,
}

/// Where the execution is, and the next step of its function.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
enum At {
    #[default]
    StartAhead,
    RequestApproval,
    Authorize,
    AuthorizeSigns,
    AuthorizeCloses,
    Apply,
    ApplyWaits,
    AwaitApply,
    AwaitApplyLooks,
    AwaitApplyWaits,
    Conclude,
    ConcludeStops,
    Ended,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
enum Task {
    #[default]
    None,
    /// ECS does not list it yet, and perhaps never will.
    Requested,
    /// `forged`: it has unpacked other files than the order names.
    Waiting {
        forged: bool,
    },
    Checking {
        forged: bool,
    },
    /// It runs the programs before the claim, such as `init`.
    Preparing {
        forged: bool,
    },
    Applying,
    Stopped,
}

impl Task {
    const fn has_order(self) -> bool {
        matches!(self, Self::Checking { .. } | Self::Preparing { .. } | Self::Applying)
    }

    const fn is_running(self) -> bool {
        self.has_order() || matches!(self, Self::Waiting { .. })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Handover {
    Taken,
    Closed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Claim {
    Runner,
    Gate,
    Nobody,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Receipt {
    /// The only one that resumes a run.
    Applied,
    Refused,
}

/// The second half of a sweep.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Sweep {
    Wakes,
    Stops,
}

/// The place of the task that `Apply` starts. Those before it are started ahead.
const ORDINARY: usize = 2;

/// One run.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
pub struct AheadState {
    at: At,
    plan_only: bool,
    /// The run's status is `applying`, or was.
    ordered: bool,
    signed: bool,
    /// A call of `authorize` that was given up can still sign.
    signs_late: bool,
    lapsed: bool,
    /// The execution was stopped, timed out or gave a function up.
    failed: bool,
    tasks: [Task; 3],
    /// `StopTask` was called.
    stopping: bool,
    handover: Option<Handover>,
    /// The present one.
    claim: Option<Claim>,
    /// The first claim was recalled. A task that was started ahead has only that number.
    is_resumed: bool,
    receipt: Option<Receipt>,
    /// The run's row has the token of `AwaitApply`.
    token: bool,
    /// The event of a receipt or of a task's end is on its way.
    event: bool,
    event_lost: bool,
    sweep: Option<Sweep>,
    /// How many tasks have gone on with the order for the present claim.
    takers: u8,
    engines: u8,
}

impl AheadState {
    fn has_no_running_task(&self) -> bool {
        !self.tasks.iter().any(|task| task.is_running())
    }

    fn apply_is_over(&self) -> bool {
        self.receipt == Some(Receipt::Applied) || self.has_no_running_task()
    }

    /// Creates `closed`, and returns the content of the handover.
    fn close(&mut self) -> Handover {
        *self.handover.get_or_insert(Handover::Closed)
    }

    /// Writes the claim as `nobody`, and returns whether no runner has it.
    fn hold_back(&mut self) -> bool {
        *self.claim.get_or_insert(Claim::Nobody) != Claim::Runner
    }

    /// The run is approved again, and comes to `authorize` with the next number.
    fn resume(&mut self) {
        (self.is_resumed, self.claim, self.takers) = (true, None, 0);
        (self.token, self.stopping, self.tasks[ORDINARY]) = (false, false, Task::None);
        self.at = At::Authorize;
    }

    fn end_task(&mut self, which: usize, receipt: Option<Receipt>) {
        self.tasks[which] = Task::Stopped;
        if self.claim != Some(Claim::Nobody) {
            self.receipt = self.receipt.or(receipt);
        }
        self.event |= which != ORDINARY;
    }
}

/// The protocol, with a mistake or none.
#[derive(Debug)]
pub struct Ahead(pub Option<AheadMistake>);

/// Collects the steps from one state.
struct Steps<'s> {
    mistake: Option<AheadMistake>,
    state: &'s AheadState,
    out: &'s mut Vec<(Action, AheadState)>,
}

impl Steps<'_> {
    fn made(&self, mistake: AheadMistake) -> bool {
        self.mistake == Some(mistake)
    }

    fn add(&mut self, who: &'static str, what: &'static str, class: Class, change: impl FnOnce(&mut AheadState)) {
        let mut state = self.state.clone();
        change(&mut state);
        self.out.push((Action { who, run: 0, what, class }, state));
    }

    fn go(&mut self, who: &'static str, what: &'static str, class: Class, at: At) {
        self.add(who, what, class, |state| state.at = at);
    }

    fn execution(&mut self) {
        let state = self.state;
        match state.at {
            At::StartAhead => {
                self.add("proposer", "wants only a plan", Class::Person, |state| state.plan_only = true);
                if state.plan_only && !self.made(AheadMistake::KindIsIgnored) {
                    return self.go("execution", "ends with the plan", Class::Plain, At::Ended);
                }
                self.add("StartAhead", "RunTask, perhaps twice", Class::Plain, |state| {
                    state.tasks = [Task::Requested, Task::Requested, Task::None];
                    state.at = At::RequestApproval;
                });
            }
            At::RequestApproval => {
                self.go("person", "approves", Class::Person, At::Authorize);
                self.go("clock", "the plan expires, or is rejected before", Class::Time, At::Ended);
            }
            At::Authorize | At::AuthorizeSigns | At::AuthorizeCloses => self.authorize(),
            At::Apply => {
                self.go("Apply", "waits for capacity", Class::Fault, At::Authorize);
                self.add("Apply", "RunTask", Class::Plain, |state| {
                    state.tasks[ORDINARY] = Task::Checking { forged: false };
                    state.takers += 1;
                    state.at = At::ApplyWaits;
                });
            }
            At::ApplyWaits if state.tasks[ORDINARY] == Task::Stopped => {
                self.go("Apply", "its task has ended", Class::Plain, At::Conclude);
            }
            At::AwaitApply => self.add("AwaitApply", "stores its token", Class::Plain, |state| {
                state.token = true;
                state.at = At::AwaitApplyLooks;
            }),
            At::AwaitApplyLooks if state.apply_is_over() && !self.made(AheadMistake::TokenIsOnlyStored) => {
                self.go("AwaitApply", "wakes itself", Class::Plain, At::Conclude);
            }
            At::AwaitApplyLooks => self.go("AwaitApply", "waits", Class::Plain, At::AwaitApplyWaits),
            At::Conclude | At::ConcludeStops => return self.conclude(),
            At::ApplyWaits | At::AwaitApplyWaits => {}
            At::Ended => return,
        }
        self.add("execution", "fails, is stopped or times out", Class::Fault, |state| {
            state.failed = true;
            state.signs_late |= state.at == At::AuthorizeSigns;
            state.at = At::Conclude;
        });
    }

    fn authorize(&mut self) {
        let (state, mistake) = (self.state, self.mistake);
        match state.at {
            At::Authorize if state.lapsed => self.add("authorize", "finds lapsed approvals", Class::Plain, |state| {
                let ends = mistake == Some(AheadMistake::LapseLeavesTheClaim) || state.hold_back();
                state.at = if ends { At::Ended } else { At::AuthorizeSigns };
            }),
            At::Authorize => self.add("authorize", "orders the apply", Class::Plain, |state| {
                state.ordered = true;
                state.at = At::AuthorizeSigns;
            }),
            At::AuthorizeSigns => self.add("authorize", "signs", Class::Plain, |state| {
                state.signed = true;
                state.signs_late = false;
                state.at = At::AuthorizeCloses;
            }),
            _ => self.add("authorize", "tries to close the handover", Class::Plain, |state| {
                let is_taken = match mistake {
                    _ if state.is_resumed && mistake != Some(AheadMistake::HandoverOutlivesTheRecall) => false,
                    Some(AheadMistake::AuthorizeDoesNotClose) => state.handover == Some(Handover::Taken),
                    Some(AheadMistake::ClosedCountsAsTaken) if state.handover.is_some() => true,
                    _ => state.close() == Handover::Taken,
                };
                state.at = if is_taken { At::AwaitApply } else { At::Apply };
            }),
        }
        if state.at == At::Authorize && state.ordered && !state.is_resumed {
            self.add("authorize", "finds that the run must wait", Class::Fault, |state| {
                // A task that has taken the order has to end first.
                if state.hold_back() && state.close() == Handover::Closed {
                    state.resume();
                } else {
                    state.at = At::AuthorizeSigns;
                }
            });
        }
        self.add("authorize", "is given up, and called again", Class::Fault, |state| {
            state.signs_late |= state.at == At::AuthorizeSigns;
            state.at = At::Authorize;
        });
        if state.ordered {
            self.add("person", "loses the right to approve", Class::Person, |state| state.lapsed = true);
        }
    }

    fn conclude(&mut self) {
        let state = self.state;
        if state.at == At::Conclude {
            if !state.ordered || state.receipt == Some(Receipt::Applied) {
                return self.go("conclude", "ends the run", Class::Plain, At::Ended);
            }
            return self.add("conclude", "tries to take the claim", Class::Plain, |state| {
                state.close();
                state.claim.get_or_insert(Claim::Gate);
                state.at = At::ConcludeStops;
            });
        }
        let overlooks = self.made(AheadMistake::ConcludeOverlooksTheTask);
        let stopped = if overlooks { !state.tasks[ORDINARY].is_running() } else { state.has_no_running_task() };
        self.add("conclude", "stops the tasks", Class::Plain, |state| {
            state.stopping |= !stopped;
            let is_recalled = state.claim == Some(Claim::Nobody) && !state.failed;
            if is_recalled && stopped && state.receipt.is_none() {
                state.resume();
            } else if stopped || (state.claim != Some(Claim::Runner) && !is_recalled) {
                state.at = At::Ended;
            }
        });
    }

    fn task(&mut self, which: usize) {
        let state = self.state;
        let who = ["waiting task", "its twin", "task of Apply"][which];
        match state.tasks[which] {
            Task::None | Task::Stopped => return,
            Task::Requested => {
                // Faults, because nothing may depend on them.
                for (forged, what) in [(false, "comes up and unpacks"), (true, "comes up and unpacks forged files")] {
                    self.add(who, what, Class::Fault, |state| state.tasks[which] = Task::Waiting { forged });
                }
                return;
            }
            Task::Waiting { forged } => self.waiting_task(who, which, forged),
            Task::Checking { forged } if !forged || self.made(AheadMistake::UnpackedIsBelieved) => {
                self.add(who, "starts programs", Class::Plain, |state| state.tasks[which] = Task::Preparing { forged });
            }
            Task::Preparing { .. } if state.claim.is_none() || self.made(AheadMistake::HandoverIsTheClaim) => {
                let claim = (!self.made(AheadMistake::HandoverIsTheClaim)).then_some(Claim::Runner);
                self.add(who, "takes the claim and applies", Class::Plain, |state| {
                    state.claim = state.claim.or(claim);
                    state.tasks[which] = Task::Applying;
                    state.engines += 1;
                });
            }
            Task::Checking { .. } | Task::Preparing { .. } => {
                self.add(who, "refuses", Class::Plain, |state| state.end_task(which, Some(Receipt::Refused)));
            }
            Task::Applying => {
                self.add(who, "has applied", Class::Plain, |state| state.end_task(which, Some(Receipt::Applied)));
            }
        }
        let class = if state.stopping { Class::Time } else { Class::Fault };
        self.add(who, "dies", class, |state| state.end_task(which, None));
    }

    fn waiting_task(&mut self, who: &'static str, which: usize, forged: bool) {
        let (state, mistake) = (self.state, self.mistake);
        let has_order = state.signed || state.ordered && self.made(AheadMistake::SignatureIsNotAwaited);
        let is_free = state.handover.is_none()
            || state.handover == Some(Handover::Taken) && self.made(AheadMistake::AnyTakenCounts);
        if has_order && is_free {
            self.add(who, "takes the order", Class::Plain, |state| {
                if mistake != Some(AheadMistake::TakenIsNotWritten) {
                    state.handover = Some(Handover::Taken);
                }
                state.tasks[which] = Task::Checking { forged };
                state.takers += 1;
            });
        } else if state.handover.is_some() {
            self.add(who, "finds the handover, and exits", Class::Plain, |state| match mistake {
                Some(AheadMistake::LoserWritesReceipt) => state.end_task(which, Some(Receipt::Refused)),
                Some(AheadMistake::LoserExitsQuietly) => state.tasks[which] = Task::Stopped,
                _ => state.end_task(which, None),
            });
        }
        if !self.made(AheadMistake::NoTimeLimit) {
            self.add(who, "has waited long enough", Class::Time, |state| {
                state.close();
                state.end_task(which, None);
            });
        }
        // For any reason at any time. A fault, because each heartbeat may be lost.
        if !self.made(AheadMistake::SweeperStopsTheTask) {
            self.add("sweep", "closes the handover", Class::Fault, |state| _ = state.close());
        } else if state.handover.is_none() && state.sweep.is_none() {
            self.add("sweep", "finds a needless task", Class::Fault, |state| state.sweep = Some(Sweep::Stops));
        }
    }

    fn sweep(&mut self) {
        let state = self.state;
        // What it reads first, and what second.
        let (first, second) = match self.mistake {
            Some(AheadMistake::TasksAreListedFirst) => (state.apply_is_over(), state.token),
            Some(AheadMistake::AnyEndWakes) => (state.token, true),
            _ => (state.token, state.apply_is_over()),
        };
        match state.sweep {
            None => {
                if state.event {
                    self.add("sweep", "gets an event, and reads", Class::Plain, |state| {
                        state.event = false;
                        state.sweep = first.then_some(Sweep::Wakes);
                    });
                }
                if first && !self.made(AheadMistake::NoSchedule) {
                    self.add("sweep", "reads on its schedule", Class::Time, |state| state.sweep = Some(Sweep::Wakes));
                }
            }
            Some(Sweep::Wakes) => self.add("sweep", "reads on, and may wake", Class::Plain, |state| {
                state.sweep = None;
                if second && matches!(state.at, At::AwaitApplyLooks | At::AwaitApplyWaits) {
                    state.at = At::Conclude;
                }
            }),
            Some(Sweep::Stops) => self.add("sweep", "StopTask", Class::Plain, |state| {
                state.sweep = None;
                state.stopping = true;
            }),
        }
        if state.token && (state.event || state.sweep.is_some()) {
            self.add("sweep", "dies, or its event is lost", Class::Fault, |state| {
                (state.event, state.sweep, state.event_lost) = (false, None, true);
            });
        }
    }
}

impl Model for Ahead {
    type State = AheadState;

    fn start(&self) -> AheadState {
        AheadState::default()
    }

    fn steps(&self, state: &AheadState, out: &mut Vec<(Action, AheadState)>) {
        let mut steps = Steps { mistake: self.0, state, out };
        steps.execution();
        (0..state.tasks.len()).for_each(|which| steps.task(which));
        steps.sweep();
        if state.ordered && !state.is_resumed && state.at != At::Ended {
            steps.add("freeze", "recalls the claim", Class::Person, |state| _ = state.hold_back());
        }
        if state.signs_late {
            steps.add("authorize", "signs, although it was given up", Class::Fault, |state| {
                (state.signed, state.signs_late) = (true, false);
            });
        }
    }

    fn broken_by(&self, from: &AheadState, to: &AheadState) -> Option<&'static str> {
        let unordered = |task: &Task| matches!(task, Task::Preparing { forged } if *forged || !to.signed);
        let has_ended = to.at == At::Ended;
        let fails_unstarted = has_ended && to.ordered && !to.failed && !to.lapsed;
        [
            (ONLY_APPLICABLE, to.plan_only && to.tasks != [Task::None; 3]),
            (ORDER_FIRST, to.tasks.iter().any(unordered)),
            (APPLIES_ONCE, to.engines > 1 || has_ended && to.tasks.contains(&Task::Applying)),
            (ONE_TASK, to.takers > 1),
            (NOT_STOPPED, to.stopping && !to.failed && from.tasks.iter().any(|task| task.has_order())),
            (HARMLESS, to.takers == 0 && (to.receipt.is_some() || fails_unstarted)),
        ]
        .into_iter()
        .find_map(|(property, is_broken)| is_broken.then_some(property))
    }

    fn possibilities(&self) -> Vec<Possibility<AheadState>> {
        let has_ended = |state: &AheadState| state.at == At::Ended;
        let in_time = &[Class::Plain, Class::Time];
        vec![
            Possibility { name: RUN_ENDS, asked: |_| true, reached: has_ended, by: in_time },
            Possibility { name: TASKS_END, asked: |_| true, reached: AheadState::has_no_running_task, by: in_time },
            Possibility {
                name: ENDS_AT_ONCE,
                asked: |state| state.ordered && !state.event_lost,
                reached: has_ended,
                by: &[Class::Plain],
            },
        ]
    }

    fn show(&self, state: &AheadState) -> String {
        format!("{state:?}")
    }
}
