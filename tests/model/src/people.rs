//! What people ask for: a decision, a withdrawal, an interruption, an acknowledgement.

use plangate_base::types::Kind;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;

use crate::checker::Class;
use crate::claims::recalling;
use crate::mistake::Mistake;
use crate::state::{Decision, LockState, Pc, Process, RunRow, State, Step, Token};
use crate::steps::ended;
use crate::table::{Outcome, Turn};

impl Turn<'_> {
    pub(crate) fn decide(&mut self, choice: Choice, digest_right: bool, person: u8) {
        match (self.process.pc, self.process.ending) {
            (Pc::Load, _) => {
                let loaded = self.load(false);
                let row = loaded.row;
                let late = loaded.late == Some(true) && !self.made(Mistake::NobodyLooksAtTheClock);
                let wrong = !digest_right && !self.made(Mistake::DecideIgnoresDigest);
                let frozen =
                    choice == Choice::Approve && self.state.frozen() && !self.made(Mistake::DecideIgnoresFreeze);
                if choice == Choice::Reject && matches!(row.status, Status::Approved | Status::Applying) {
                    let cancel = Process::call(Step::Cancel, self.process.run, Token::None);
                    self.goes("decide: the rejection of an approved run cancels it", cancel);
                } else if row.decision.is_some() || row.status != Status::AwaitingApproval || late || wrong || frozen {
                    // Recorded in the run's chain; the run itself is not touched.
                    self.returns("decide: refused", Outcome::Done);
                } else if choice == Choice::Reject {
                    let decision =
                        Some(Decision { choice, digest_right, late: loaded.late == Some(true), automatic: false });
                    let decided = Process { row: RunRow { decision, ..row }, ..loaded };
                    self.finishing("decide reads, to reject", decided, ended(Status::Rejected));
                } else {
                    let checked = self.load_checked(loaded);
                    self.goes("decide reads, to approve", Process { pc: Pc::Commit, ..checked });
                }
            }
            (_, Some(_)) => match self.terminate() {
                Some(state) => self.decided("decide: rejected", state),
                None => self.to("is refused by the table: reads again", Pc::Load),
            },
            (_, None) => {
                let late = self.process.late == Some(true);
                let decision = Some(Decision { choice, digest_right, late, automatic: false });
                let mut state = self.state.clone();
                let row = self.process.row;
                let approvers = row.approvers | 1 << person;
                let given = match (self.model.mistake, row.renews) {
                    (Some(Mistake::DecideCountsApprovals), _) => row.approvers.count_ones() + 1,
                    (Some(Mistake::RenewalKeepsApprovals), Some(expired)) => {
                        (approvers | state.runs[expired as usize].approvers).count_ones()
                    }
                    _ => approvers.count_ones(),
                };
                if given < self.model.bounds.people.into() {
                    state.put_run(self.model, self.process.run, RunRow { approvers, ..row });
                    // Nobody is woken: the run waits for further people.
                    self.ends("decide: recorded, further people are missing", state, Outcome::Done);
                    return;
                }
                let approved = RunRow { status: Status::Approved, approvers, decision, ..row };
                state.put_run(self.model, self.process.run, approved);
                self.decided("decide: approved", state);
            }
        }
    }

    fn decided(&mut self, what: &'static str, mut state: State) {
        state.send_wake(self.process.run, self.process.row.token);
        self.ends(what, state, Outcome::Done);
    }

    /// Also a late rejection, a dismissed review and `/plangate cancel`.
    pub(crate) fn cancel(&mut self) {
        match (self.process.pc, self.process.ending) {
            (Pc::Load, _) => {
                let loaded = self.load(false);
                match loaded.row.status {
                    // Asked again, perhaps because what follows was lost: done again.
                    Status::Canceled => self.goes("cancel: done already", Process { pc: Pc::StopExecution, ..loaded }),
                    Status::Planning if loaded.row.cancel => {
                        self.goes("cancel: marked already", Process { pc: Pc::StopExecution, ..loaded });
                    }
                    Status::Planning if !self.made(Mistake::CancelDoesNotWait) => {
                        self.goes("cancel reads a planning run", Process { pc: Pc::Commit, ..loaded });
                    }
                    Status::Applying if self.made(Mistake::CancelWhileApplying) => {
                        self.finishing("cancel reads an applying run", loaded, ended(Status::Canceled));
                    }
                    Status::Applying => {
                        // `cancel_waiting` has looked at the line, so its transaction depends on that.
                        let read = if self.process.step == Step::CancelWaiting { self.load(true) } else { loaded };
                        let ending = Some(ended(Status::Canceled));
                        self.goes("cancel reads an applying run", Process { ending, ..recalling(read) });
                    }
                    status if status.is_terminal() => self.returns("cancel: ended", Outcome::Done),
                    _ => self.finishing("cancel reads", loaded, ended(Status::Canceled)),
                }
            }
            (Pc::Recall, _) => match self.recall_claim() {
                Some(mut state) if self.made(Mistake::CancelOnlyRecalls) => {
                    state.withdrawn[self.run()] = true;
                    self.ends("cancel recalls the claim, and answers", state, Outcome::Done);
                }
                Some(state) => self.commits_after_recall("cancel recalls the claim", state),
                None if self.process.step == Step::Interrupt => {
                    self.goes("interrupt finds a runner's claim", Process { pc: Pc::TooLate, ..self.process.again() });
                }
                None => self.returns("cancel: a runner has the claim", Outcome::Done),
            },
            (Pc::Commit, Some(_)) => match self.terminate() {
                // It can be answered from here on.
                Some(mut state) => {
                    state.withdrawn[self.run()] = true;
                    self.wrote("cancel: canceled", state, Pc::StopExecution);
                }
                None => self.goes("is refused by the table: reads again", self.process.again()),
            },
            (Pc::Commit, None) => {
                let mut state = self.state.clone();
                state.put_run(self.model, self.process.run, RunRow { cancel: true, ..self.process.row });
                self.wrote("cancel: marked", state, Pc::StopExecution);
            }
            (_, _) => {
                // A run that has ended has passed its lock on.
                let mut stopped = self.state.clone();
                stopped.wake_holder();
                if stopped.executions[self.run()].running() {
                    stopped.die(self.process.run);
                }
                self.ends("cancel stops the execution", stopped, Outcome::Done);
                let mut woken = self.state.clone();
                woken.wake_holder();
                woken.send_wake(self.process.run, self.process.row.token);
                self.ends_as("cancel cannot stop the execution, and wakes it", Class::Fault, woken, Outcome::Done);
            }
        }
    }

    /// Until a runner has the claim, it is the ordinary cancellation.
    pub(crate) fn interrupt(&mut self) {
        let row = self.process.row;
        match self.process.pc {
            Pc::TooLate if self.state.runs[self.run()].status != Status::Applying => {
                self.returns("interrupt: ended", Outcome::Done);
            }
            Pc::TooLate => {
                let loaded = self.load(false);
                if self.made(Mistake::InterruptEndsTheRun) {
                    self.finishing("interrupt reads, to end the run", loaded, ended(Status::Canceled));
                } else if loaded.row.interrupted || self.made(Mistake::InterruptIsNotRecorded) {
                    self.goes("interrupt: recorded already", Process { pc: Pc::PutInterruption, ..loaded });
                } else {
                    self.goes("interrupt reads an applying run", Process { pc: Pc::Commit, ..loaded });
                }
            }
            Pc::Commit if row.status == Status::Applying && self.process.ending.is_none() => {
                let mut state = self.state.clone();
                state.put_run(self.model, self.process.run, RunRow { interrupted: true, ..row });
                self.wrote("interrupt: recorded", state, Pc::PutInterruption);
            }
            Pc::Recall if self.made(Mistake::InterruptSkipsTheClaim) => {
                self.goes("interrupt reads an applying run", Process { pc: Pc::TooLate, ..self.process.again() });
            }
            Pc::PutInterruption => {
                let mut state = self.state.clone();
                state.objects[self.run()].interruption = true;
                self.ends("interrupt writes the request", state, Outcome::Done);
            }
            _ => self.cancel(),
        }
    }

    /// The ordinary cancellation, of a holder that only waits. Each attempt looks at the holder again.
    pub(crate) fn cancel_waiting(&mut self) {
        match self.process.pc {
            Pc::FindHolder => match self.state.lock.lock {
                LockState::Held(holder) => {
                    self.goes("cancel-waiting reads the lock", Process { run: holder, ..self.process.again() });
                }
                _ => self.returns("cancel-waiting: nobody holds the lock", Outcome::Done),
            },
            Pc::Load => {
                let row = self.state.runs[self.run()];
                let waits = matches!(row.status, Status::AwaitingApproval | Status::Approved | Status::Applying)
                    || self.made(Mistake::CancelWaitingIgnoresStatus);
                // Read together with the lock, so the transaction that cancels gives the lock to this very run.
                let next = self.state.head().map(|head| self.state.runs[head as usize]);
                let makes_room = next.is_some_and(|next| next.urgent && !self.state.held_back(&next))
                    || self.made(Mistake::ProposalCancelsAtOnce)
                    || self.made(Mistake::CancelWaitingIgnoresTheLine);
                if waits && makes_room && (!row.urgent || self.made(Mistake::CancelWaitingTakesUrgent)) {
                    self.cancel();
                } else {
                    self.returns("cancel-waiting leaves the holder alone", Outcome::Done);
                }
            }
            Pc::Commit if self.made(Mistake::CancelWaitingIgnoresVersion) => {
                // An update of the status alone, whatever the record is by now.
                self.process.row = self.state.runs[self.run()];
                self.cancel();
            }
            _ => self.cancel(),
        }
    }

    pub(crate) fn acknowledge(&mut self) {
        match self.process.pc {
            Pc::Load => {
                let loaded = self.load_lock(self.process.again());
                let quarantined = matches!(self.state.lock.lock, LockState::Quarantined(_));
                if quarantined && self.model.looked(self.state) {
                    self.goes("acknowledge reads", Process { pc: Pc::Commit, row_fresh: true, ..loaded });
                } else {
                    self.returns("acknowledge: nothing to acknowledge", Outcome::Done);
                }
            }
            _ => {
                let mut state = self.state.clone();
                let mut lock = state.lock;
                self.grant_to_next(&mut state, &mut lock);
                state.put_lock(self.model, lock);
                state.wake_holder();
                self.ends("acknowledge: opened", state, Outcome::Done);
            }
        }
    }
}

impl crate::Protocols {
    /// Whether a plan-only run has looked at the estate since the quarantine. Where the model has no plan-only run, one
    /// outside of it has.
    pub(crate) fn looked(&self, state: &State) -> bool {
        let kinds = self.bounds.kinds;
        if !kinds.contains(&Kind::PlanOnly) {
            return true;
        }
        kinds.iter().zip(&state.runs).any(|(kind, row)| {
            *kind == Kind::PlanOnly && row.since_quarantine && matches!(row.status, Status::Planned | Status::NoChanges)
        })
    }
}
