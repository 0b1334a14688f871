//! What surrounds the code: the state machine, its tasks, messages, the clock, and whatever breaks.

use plangate_records::failure::FailureReason;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;

use crate::checker::{Action, Class};
use crate::mistake::Mistake;
use crate::protocols::Protocols;
use crate::state::{
    ApplyReceipt, ApplyTask, At, ClaimHolder, Execution, LockState, Pc, PlanReceipt, PlanTask, Process, RunRow, Scope,
    Slot, State, Step, Token, Way,
};
use crate::table::Outcome;

impl State {
    /// The execution enters a state, and calls its function.
    pub(crate) fn enter(&mut self, run: u8, at: At) {
        self.outlive_token(run);
        self.variables[run as usize].can_continue &= at == At::Conclude;
        let variables = self.variables[run as usize];
        let step = match at {
            At::Admit => Step::Admit,
            At::PreparePlan => Step::Prepare,
            At::Intake => Step::Intake,
            At::Project => Step::Project,
            At::Guard => Step::Guard,
            At::Review => Step::Review,
            At::RequestApproval => Step::RequestApproval,
            At::Authorize => Step::Authorize,
            At::Conclude => Step::Conclude,
            At::Absent | At::Plan | At::Apply | At::Ended => {
                self.executions[run as usize] = Execution { at, ..Execution::ABSENT };
                return;
            }
        };
        let token = if matches!(at, At::Admit | At::RequestApproval) { Token::Current } else { Token::None };
        let number = variables.can_continue.then_some(variables.number);
        let step = Some(Process { number, ..Process::call(step, run, token) });
        self.executions[run as usize] = Execution { at, step, ..Execution::ABSENT };
    }

    /// The execution ends from outside, wherever it is. Its tasks may go on.
    pub(crate) fn die(&mut self, run: u8) {
        self.outlive_token(run);
        let failed_at = Some(self.executions[run as usize].at);
        self.executions[run as usize] = Execution { at: At::Ended, failed_at, ..Execution::ABSENT };
    }

    fn entered(&self, run: u8, at: At) -> Self {
        let mut state = self.clone();
        state.enter(run, at);
        state
    }

    /// What the execution does with what its function told: `run.asl.json`.
    pub(crate) fn returned(self, run: u8, outcome: Outcome, calm: bool) -> Vec<Self> {
        let at = self.executions[run as usize].at;
        match (at, outcome) {
            (_, Outcome::Next(At::Ended)) => vec![self.entered(run, At::Ended)],
            (_, Outcome::Next(next)) => vec![self.entered(run, next)],
            (_, Outcome::Done) => {
                let mut waits = self;
                waits.executions[run as usize].waiting = true;
                vec![waits]
            }
            (At::PreparePlan, Outcome::NotAdmitted | Outcome::Frozen) => vec![self.entered(run, At::Admit)],
            (At::Authorize, Outcome::NotApproved | Outcome::Frozen) => vec![self.entered(run, At::RequestApproval)],
            (At::Conclude, Outcome::Recalled) => {
                // The places of its stopped tasks serve the next claim.
                let mut state = self.entered(run, At::Authorize);
                let tasks = state.tasks[run as usize].apply.iter_mut();
                tasks.filter(|task| **task == ApplyTask::Stopped).for_each(|task| *task = ApplyTask::None);
                vec![state]
            }
            (At::Conclude, Outcome::StillRunning) if calm => vec![self.entered(run, At::Conclude)],
            (At::Conclude, Outcome::StillRunning) => vec![self.entered(run, At::Conclude), self.given_up(run)],
            _ => vec![self.given_up(run)],
        }
    }

    /// The function's error is caught by what catches all.
    fn given_up(&self, run: u8) -> Self {
        match self.executions[run as usize].at {
            At::Review => self.entered(run, At::RequestApproval),
            At::Conclude => {
                let mut state = self.clone();
                state.die(run);
                state
            }
            _ => self.entered(run, At::Conclude),
        }
    }
}

/// Collects the steps of everything that is no process.
pub(crate) struct World<'w> {
    pub(crate) model: &'w Protocols,
    pub(crate) state: &'w State,
    pub(crate) out: &'w mut Vec<(Action, State)>,
}

impl World<'_> {
    fn push(&mut self, who: &'static str, run: u8, what: &'static str, class: Class, state: State) {
        self.out.push((Action { who, run, what, class }, state));
    }

    pub(crate) fn with(
        &mut self,
        who: &'static str,
        run: u8,
        what: &'static str,
        class: Class,
        change: impl FnOnce(&mut State),
    ) {
        let mut state = self.state.clone();
        change(&mut state);
        self.push(who, run, what, class, state);
    }

    pub(crate) fn steps(&mut self) {
        for run in (0u8..).take(self.model.bounds.kinds.len()) {
            self.proposals(run);
            self.execution(run);
            self.breaks(run);
            for which in 0..2 {
                self.plan_task(run, which);
                self.apply_task(run, which);
            }
            self.clock(run);
            self.people(run);
            self.forge(run);
        }
        if self.state.left.hours > 0 {
            let what = if self.state.closed { "the hours of applies begin" } else { "the hours of applies end" };
            self.with("clock", 0, what, Class::Time, |state| {
                state.left.hours -= 1;
                state.closed = !state.closed;
            });
        }
        self.processes_begin_and_die();
    }

    /// `verify`, and the time after which its answer is too old.
    fn forge(&mut self, run: u8) {
        let (model, row) = (self.model, self.state.runs[run as usize]);
        // Only after a wait for a task does anybody look at the answer again.
        let waits = row.status == Status::Applying && self.state.no_room;
        if !model.bounds.team || !(row.status == Status::Approved || waits) {
            return;
        }
        let changed = RunRow { verified: !row.verified, ..row };
        if row.verified {
            self.with("clock", run, "the forge's answer is old", Class::Time, |state| {
                state.put_run(model, run, changed)
            });
        } else if !self.state.held_back(&row) {
            self.with("pull-requests", run, "the forge allows the apply", Class::Plain, |state| {
                state.put_run(model, run, changed);
                state.send_wake(run, row.token);
            });
        }
    }

    fn proposals(&mut self, run: u8) {
        let r = run as usize;
        let row = self.state.runs[r];
        let model = self.model;
        let bounds = &model.bounds;
        // Of runs that are alike, it makes no difference which is first.
        let sort = |r: usize| (bounds.kinds[r], bounds.ways[r], r < bounds.with_tasks);
        let turn = r == 0 || sort(r - 1) != sort(r) || self.state.runs[r - 1].there;
        let urgent = matches!(bounds.ways[r], Way::Urgent | Way::Canceling);
        if !row.there && turn && bounds.ways[r] != Way::Renewal {
            self.with("api", run, "propose: recorded, StartExecution sent", Class::Person, |state| {
                state.record(model, run, RunRow { urgent, ..RunRow::ABSENT });
                if bounds.ways[r] == Way::Canceling && model.mistake == Some(Mistake::ProposalCancelsAtOnce) {
                    state.begin_cancel_waiting(run, bounds.surfaces);
                }
            });
        }
        if self.state.start[r] {
            self.with("message", run, "StartExecution arrives", Class::Plain, |state| {
                state.start[r] = false;
                if state.executions[r].at == At::Absent {
                    state.enter(run, At::Admit);
                }
            });
            self.with("message", run, "StartExecution is lost", Class::Fault, |state| state.start[r] = false);
        }
    }

    fn execution(&mut self, run: u8) {
        let r = run as usize;
        let execution = self.state.executions[r];
        let woken = |at| if at == At::Admit { At::PreparePlan } else { At::Authorize };
        let wait = matches!(execution.at, At::Admit | At::RequestApproval);
        if execution.wake {
            let to = woken(execution.at);
            self.with("message", run, "SendTaskSuccess arrives", Class::Plain, |state| state.enter(run, to));
            self.with("message", run, "SendTaskSuccess is lost", Class::Fault, |state| {
                state.executions[r].wake = false;
            });
        }
        if wait && execution.waiting {
            match execution.at {
                At::Admit => self.with("execution", run, "an hour is over", Class::Time, |s| s.enter(run, At::Admit)),
                _ if self.state.expired[r] => {
                    self.with("execution", run, "the plan's life is over", Class::Time, |s| {
                        s.enter(run, At::Authorize)
                    });
                }
                _ => {}
            }
            if self.state.left.stolen > 0 {
                self.with("stranger", run, "completes the token", Class::Fault, |state| {
                    state.left.stolen -= 1;
                    state.enter(run, woken(execution.at));
                });
            }
        }
        if matches!(execution.at, At::Plan | At::Apply) {
            self.task_state(run, execution);
        }
    }

    fn task_state(&mut self, run: u8, execution: Execution) {
        let r = run as usize;
        let plan = execution.at == At::Plan;
        let tasks = self.state.tasks[r];
        if !execution.waiting {
            let place = if r >= self.model.bounds.with_tasks {
                None
            } else if plan {
                tasks.plan.iter().position(|task| *task == PlanTask::None)
            } else {
                tasks.apply.iter().position(|task| *task == ApplyTask::None)
            };
            let is_refused = !plan && self.state.no_room;
            if let Some(place) = place {
                // No run may depend on the end of a shortage.
                let class = if is_refused { Class::Fault } else { Class::Plain };
                self.with("execution", run, "RunTask", class, |state| {
                    state.executions[r].waiting = true;
                    if plan {
                        state.tasks[r].plan[place] = PlanTask::Running;
                    } else {
                        state.no_room = false;
                        state.tasks[r].apply[place] = ApplyTask::Started;
                        state.tasks[r].numbers[place] = state.variables[r].number;
                    }
                });
            }
            if is_refused || (!plan && self.state.left.shortages > 0) {
                let class = if is_refused { Class::Time } else { Class::Fault };
                self.with("execution", run, "ECS refuses the task: pauses", class, |state| {
                    state.left.shortages -= u8::from(!is_refused);
                    state.no_room = true;
                    state.enter(run, At::Authorize);
                });
            }
            // Only here does a run need that limit: once a stray task has the claim, the expiry no longer counts.
            if is_refused && self.state.objects[r].claims.held_by_runners() > 0 {
                self.with("execution", run, "has waited too long", Class::Time, |state| state.enter(run, At::Conclude));
            }
            if place.is_none() || !self.model.bounds.calm {
                let class = if place.is_some() { Class::Fault } else { Class::Plain };
                self.with("execution", run, "RunTask fails", class, |state| state.enter(run, At::Conclude));
            }
            return;
        }
        let ended =
            if plan { tasks.plan.contains(&PlanTask::Stopped) } else { tasks.apply.contains(&ApplyTask::Stopped) };
        if ended {
            if plan {
                self.with("execution", run, "its task has ended", Class::Plain, |state| state.enter(run, At::Intake));
            }
            self.with("execution", run, "its task has ended or failed", Class::Plain, |state| {
                // A recall after this moment has the same effect as one just before it, so it would only multiply the states.
                let holder = state.objects[r].claims.holder(state.variables[r].number);
                state.variables[r].can_continue = !plan && holder == Some(ClaimHolder::Nobody);
                state.enter(run, At::Conclude);
            });
        }
        if !self.model.bounds.calm {
            self.with("execution", run, "its task takes too long", Class::Time, |state| state.enter(run, At::Conclude));
        }
    }

    fn breaks(&mut self, run: u8) {
        let r = run as usize;
        let execution = self.state.executions[r];
        let left = self.state.left;
        if let Some(step) = execution.step {
            if left.crashes > 0 {
                let mut died = self.state.clone();
                died.left.crashes -= 1;
                died.executions[r].step = None;
                self.push(
                    "execution",
                    run,
                    "its function dies: tried again",
                    Class::Fault,
                    died.entered(run, execution.at),
                );
                if !self.model.bounds.calm {
                    self.push("execution", run, "its function dies for good", Class::Fault, died.given_up(run));
                }
            }
            if left.zombies > 0 && self.state.zombie.is_none() {
                self.with("execution", run, "gives its function up, and calls it again", Class::Fault, |state| {
                    state.left.zombies -= 1;
                    state.zombie = Some(step);
                    state.enter(run, execution.at);
                });
            }
        }
        if execution.running() && left.aborts > 0 {
            self.with("execution", run, "dies", Class::Fault, |state| {
                state.left.aborts -= 1;
                state.die(run);
            });
        }
        if let (At::Ended, Some(at), 1..) = (execution.at, execution.failed_at, left.redrives) {
            self.with("operator", run, "redrives the execution", Class::Fault, |state| {
                state.left.redrives -= 1;
                state.enter(run, at);
            });
        }
        if left.strays > 0 && self.state.objects[r].order && self.state.tasks[r].apply[1] == ApplyTask::None {
            for number in 0..=self.state.runs[r].claim + 1 {
                self.with("stranger", run, "starts an apply task with any number", Class::Fault, |state| {
                    state.left.strays -= 1;
                    state.tasks[r].apply[1] = ApplyTask::Started;
                    state.tasks[r].numbers[1] = number;
                });
            }
        }
    }

    fn plan_task(&mut self, run: u8, which: usize) {
        let r = run as usize;
        if self.state.tasks[r].plan[which] != PlanTask::Running {
            return;
        }
        let stop = |state: &mut State| state.tasks[r].plan[which] = PlanTask::Stopped;
        if self.state.objects[r].plan_receipt.is_some() {
            return self.with("plan task", run, "stops", Class::Plain, stop);
        }
        let receipts = [
            (PlanReceipt::Changes, "leaves its receipt"),
            (PlanReceipt::NoChanges, "leaves its receipt: no changes"),
            (PlanReceipt::Failed, "leaves the receipt of a failure"),
        ];
        for (receipt, what) in receipts {
            // The receipt is the last thing that the runner does, and its execution continues there.
            self.with("plan task", run, what, Class::Plain, |state| {
                state.objects[r].plan_receipt = Some(receipt);
                stop(state);
            });
        }
        self.with("plan task", run, "dies", Class::Fault, stop);
    }

    fn apply_task(&mut self, run: u8, which: usize) {
        let r = run as usize;
        let task = self.state.tasks[r].apply[which];
        if !task.alive() {
            return;
        }
        let objects = self.state.objects[r];
        let expired = self.state.expired[r];
        let mistake = self.model.mistake;
        let is_signaled = self.state.tasks[r].signals > 0 && mistake != Some(Mistake::RunnerSignalsAgain);
        let may_be_stopped = self.model.bounds.left.interrupts > 0;
        let has_colleague = self.state.left.colleagues > 0;
        let calm = self.model.bounds.calm;
        let number = self.state.tasks[r].numbers[which];
        let holder = objects.claims.holder(number);
        // The claim can be recalled between this look and the receipt.
        let is_silent = holder == Some(ClaimHolder::Nobody) && mistake != Some(Mistake::RecalledTaskReports);
        let refuse = |reason| if is_silent { ApplyTask::Stopped } else { ApplyTask::Refusing(reason) };
        let mut on = |what: &'static str, class, next: ApplyTask, change: &dyn Fn(&mut State)| {
            if class == Class::Fault && calm {
                return;
            }
            self.with("apply task", run, what, class, |state| {
                state.tasks[r].apply[which] = next;
                // Nobody reads the number any more, so it would only multiply the states.
                if !matches!(next, ApplyTask::Checked { .. }) {
                    state.tasks[r].numbers[which] = 0;
                }
                change(state);
            });
        };
        let nothing = |_: &mut State| {};
        let blind = mistake == Some(Mistake::NobodyLooksAtTheClock);
        match task {
            ApplyTask::None | ApplyTask::Stopped => {}
            ApplyTask::Started => {
                let has_ticket = objects.tickets & 1 << number != 0 || mistake == Some(Mistake::NoTicket);
                let is_released = (has_ticket && objects.claims.are_recalled_before(number))
                    || mistake == Some(Mistake::NumberIsTrusted);
                if !objects.order {
                    on("finds no order", Class::Plain, ApplyTask::Stopped, &nothing);
                } else if !objects.signature {
                    on("finds no signature", Class::Plain, refuse(FailureReason::OrderInvalid), &nothing);
                } else if !is_released {
                    on("finds its number not released", Class::Plain, refuse(FailureReason::OrderInvalid), &nothing);
                } else if expired && !blind {
                    on("is too late", Class::Plain, refuse(FailureReason::PlanExpired), &nothing);
                } else {
                    on("has checked all", Class::Plain, ApplyTask::Checked { late: expired }, &nothing);
                    let refused = refuse(FailureReason::StateIdentityMismatch);
                    on("finds something else changed", Class::Fault, refused, &nothing);
                }
            }
            ApplyTask::Checked { late } => {
                let claims = |state: &mut State| state.objects[r].claims.0[number as usize] = Some(ClaimHolder::Runner);
                let own = mistake == Some(Mistake::ClaimOfTheSameRun) && holder == Some(ClaimHolder::Runner);
                let free = holder.is_none() || own || mistake == Some(Mistake::ClaimIsOverwritten);
                if free && has_colleague {
                    on(
                        "finds a colleague's lock, and recalls its claim",
                        Class::Person,
                        ApplyTask::Stopped,
                        &|state| {
                            state.left.colleagues -= 1;
                            if mistake != Some(Mistake::LockedTaskOnlyEnds) {
                                state.objects[r].claims.create(number, ClaimHolder::Nobody);
                            }
                        },
                    );
                }
                if mistake == Some(Mistake::NoClaim) {
                    on("applies without a claim", Class::Plain, ApplyTask::Claimed { late }, &nothing);
                } else if free {
                    on("takes the claim", Class::Plain, ApplyTask::Claimed { late }, &claims);
                    let unsure = ApplyTask::Refusing(FailureReason::ApplyNotStarted);
                    on("takes the claim, and gets no answer", Class::Fault, unsure, &claims);
                } else {
                    on("finds the claim taken", Class::Plain, refuse(FailureReason::ClaimTaken), &nothing);
                }
            }
            ApplyTask::Claimed { .. } => {
                on("starts the engine", Class::Plain, ApplyTask::Engine, &|state| state.tasks[r].engines += 1);
            }
            ApplyTask::Engine => {
                let signal = |state: &mut State| state.tasks[r].signals += 1;
                if objects.interruption && !is_signaled {
                    on("finds the request, and signals its engine", Class::Plain, task, &signal);
                }
                if may_be_stopped && !is_signaled {
                    on("is stopped or too slow, and signals its engine", Class::Fault, task, &signal);
                }
                if is_signaled {
                    on("has applied a part", Class::Plain, ApplyTask::Ended(false), &nothing);
                }
                on("has applied", Class::Plain, ApplyTask::Ended(true), &nothing);
                on("has failed to apply", Class::Fault, ApplyTask::Ended(false), &nothing);
                let unknown = ApplyTask::Refusing(FailureReason::ApplyOutcomeUnknown);
                on("cannot read the state any more", Class::Fault, unknown, &nothing);
            }
            ApplyTask::Ended(well) => {
                on("writes the result", Class::Plain, ApplyTask::Told(well), &|state| {
                    state.objects[r].result.get_or_insert(well);
                });
                on("cannot write the result", Class::Fault, ApplyTask::Told(well), &nothing);
            }
            ApplyTask::Told(well) => on("writes the receipt", Class::Plain, ApplyTask::Stopped, &|state| {
                state.objects[r].apply_receipt.get_or_insert(ApplyReceipt::Applied(well));
            }),
            ApplyTask::Refusing(reason) => on("says why it did not", Class::Plain, ApplyTask::Stopped, &|state| {
                state.objects[r].apply_receipt.get_or_insert(ApplyReceipt::Refused(reason));
            }),
        }
        on("dies", Class::Fault, ApplyTask::Stopped, &nothing);
    }

    fn clock(&mut self, run: u8) {
        let r = run as usize;
        let row = self.state.runs[r];
        // Before that nobody looks.
        let asked = matches!(row.status, Status::AwaitingApproval | Status::Approved | Status::Applying);
        let matters = asked || self.state.tasks[r].apply.iter().any(|task| task.alive());
        if matters && !self.state.expired[r] {
            self.with("clock", run, "the plan expires", Class::Time, |state| state.expired[r] = true);
        }
    }

    /// Where one more request can be served.
    fn free_place(&self) -> Option<usize> {
        self.state.asked.iter().take(self.model.bounds.surfaces.into()).position(Option::is_none)
    }

    fn people(&mut self, run: u8) {
        let row = self.state.runs[run as usize];
        let Some(place) = self.free_place() else { return };
        let ask = |state: &mut State, step| state.asked[place] = Some(Process::call(step, run, Token::None));
        if row.status == Status::AwaitingApproval && self.state.left.decisions > 0 {
            let mut choices = vec![(Choice::Approve, true, "approves")];
            if self.model.bounds.any_decision {
                choices.push((Choice::Reject, true, "rejects"));
                choices.push((Choice::Approve, false, "approves something else"));
            }
            for person in 0..self.model.bounds.people {
                for (choice, digest_right, what) in &choices {
                    let who = if person == 0 { "person" } else { "another person" };
                    self.with(who, run, what, Class::Person, |state| {
                        state.left.decisions -= 1;
                        ask(state, Step::Decide(*choice, *digest_right, person));
                    });
                }
            }
        }
        if row.open() && self.state.left.cancels > 0 {
            self.with("person", run, "withdraws", Class::Person, |state| {
                state.left.cancels -= 1;
                ask(state, Step::Cancel);
            });
        }
        if row.open() && self.state.left.interrupts > 0 {
            self.with("person", run, "interrupts", Class::Person, |state| {
                state.left.interrupts -= 1;
                ask(state, Step::Interrupt);
            });
        }
        if row.status.is_terminal() && self.model.next_renewal(self.state).is_some() {
            self.with("person", run, "renews", Class::Person, |state| ask(state, Step::Renew));
        }
        if run == 0 {
            self.freezes(place);
        }
        if self.state.lock.lock == LockState::Quarantined(run) {
            self.with("person", run, "acknowledges", Class::Person, |state| ask(state, Step::Acknowledge));
        }
    }

    /// Somebody freezes, or lifts what is frozen. One at a time: who comes second is refused.
    fn freezes(&mut self, place: usize) {
        let by = |process: &Process| matches!(process.step, Step::Freeze(_) | Step::Lift(_) | Step::Resume);
        if self.state.asked.iter().flatten().any(by) {
            return;
        }
        let scopes = [(Scope::Workspace, self.state.lock.frozen), (Scope::Gate, self.state.gate_frozen)];
        for (scope, frozen) in scopes {
            let (what, step) = match (frozen, scope) {
                (false, Scope::Workspace) => ("freezes the workspace", Step::Freeze(scope)),
                (false, Scope::Gate) => ("freezes the gate", Step::Freeze(scope)),
                (true, Scope::Workspace) => ("lifts the workspace's freeze", Step::Lift(scope)),
                (true, Scope::Gate) => ("lifts the gate's freeze", Step::Lift(scope)),
            };
            if frozen && !self.state.answered[scope as usize] {
                self.with("person", 0, "got no answer, and freezes again", Class::Person, |state| {
                    state.asked[place] = Some(Process::call(Step::Freeze(scope), 0, Token::None));
                });
            }
            if frozen || self.state.left.freezes > 0 {
                self.with("person", 0, what, Class::Person, |state| {
                    state.left.freezes -= u8::from(!frozen);
                    state.asked[place] = Some(Process::call(step, 0, Token::None));
                });
            }
        }
    }

    fn processes_begin_and_die(&mut self) {
        if self.state.sweeper.is_none() {
            for run in (0u8..).take(self.model.bounds.kinds.len()) {
                if self.state.runs[run as usize].open() {
                    self.see_to(run);
                }
            }
        }
        // One that has done nothing yet and dies is one that was never there; one that is never heard of again is dead.
        for slot in [Slot::Sweeper, Slot::Asked(0), Slot::Asked(1)] {
            let mut state = self.state.clone();
            match state.process(slot).take() {
                Some(process) if process.pc != Pc::Load => {
                    self.push(slot.name(), process.run, "dies", Class::Fault, state);
                }
                _ => {}
            }
        }
    }
}
