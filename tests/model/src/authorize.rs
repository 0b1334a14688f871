//! `authorize`: one list of conditions, for an approved run and for one whose task has not started.

use plangate_records::failure::FailureReason;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;

use crate::claims::recalling;
use crate::mistake::Mistake;
use crate::state::{At, Decision, Ending, Pc, Process, RunRow, Slot, State, Token};
use crate::steps::{ended, failed};
use crate::table::{Outcome, Turn};

impl Turn<'_> {
    pub(crate) fn authorize(&mut self) {
        let row = self.process.row;
        match (self.process.pc, self.process.ending) {
            (Pc::Load, _) => self.authorize_reads(),
            (Pc::Recall, _) => match self.recall_claim() {
                Some(state) => self.commits_after_recall("authorize recalls the claim", state),
                None => self.orders("authorize finds a runner's claim", self.state.clone(), row.claim),
            },
            (Pc::Commit, Some(_)) => self.finishes("authorize ends the run", Pc::Load),
            (Pc::Commit, None) if row.status == Status::Applying => self.recall("authorize: approved again"),
            (Pc::Answer, _) => self.returns("authorize: the run waits", Outcome::Frozen),
            (Pc::Commit, None) => {
                let mut state = self.state.clone();
                let applying = RunRow { status: Status::Applying, token: Token::None, ..row };
                state.put_run(self.model, self.process.run, applying);
                self.orders("authorize: applying", state, row.claim);
            }
            (Pc::PutOrder, _) => {
                let mut state = self.state.clone();
                state.objects[self.run()].order = true;
                let process = Process { pc: Pc::Sign, ..self.process };
                self.did("authorize writes the order", state, process);
            }
            _ => {
                let number = self.process.number.unwrap_or_default();
                let mut state = self.state.clone();
                state.objects[self.run()].signature = true;
                state.objects[self.run()].tickets |= 1 << number;
                if self.slot != Slot::Zombie {
                    state.variables[self.run()].number = number;
                }
                self.ends("authorize writes the signature and the ticket", state, Outcome::Next(At::Apply));
            }
        }
    }

    fn authorize_reads(&mut self) {
        let loaded = self.load(false);
        let late = loaded.late == Some(true) && !self.made(Mistake::NobodyLooksAtTheClock);
        match loaded.row.status {
            Status::AwaitingApproval if late => {
                self.finishing("authorize reads, too late", loaded, ended(Status::Expired));
            }
            Status::AwaitingApproval if self.made(Mistake::TokenIsAuthority) => {
                self.commits("authorize was woken, and asks no more", loaded);
            }
            Status::AwaitingApproval => self.returns("authorize: not approved", Outcome::NotApproved),
            Status::Approved | Status::Applying => self.check_conditions(loaded, late),
            _ => self.returns("authorize: ended", Outcome::Failed),
        }
    }

    /// `conditions::check`.
    fn check_conditions(&mut self, loaded: Process, late: bool) {
        let is_repeated = loaded.row.status == Status::Applying;
        if late && !(is_repeated && self.made(Mistake::OnlyTheRunnerSeesTheExpiry)) {
            return self.ends_the_run("authorize reads, too late", loaded, failed(FailureReason::PlanExpired));
        }
        if !self.state.lock.held_by(self.process.run, loaded.row.fence) {
            return self.ends_the_run("authorize: lock lost", loaded, failed(FailureReason::LockLost));
        }
        let trusts = self.made(Mistake::DecideIgnoresDigest) || self.made(Mistake::TokenIsAuthority);
        if !trusts && !decided_on(&loaded.row) {
            return self.returns("authorize: the record is not what it must be", Outcome::Failed);
        }

        let waits = self.must_wait() || self.awaits_forge();
        if waits && !is_repeated {
            return self.returns("authorize: frozen", Outcome::Frozen);
        }
        if waits && !self.made(Mistake::RepeatedOrderAsksLess) {
            return self.goes("authorize reads an applying run that must wait", recalling(loaded));
        }

        if loaded.row.claim == self.model.bounds.claims {
            if self.state.expired[self.run()] {
                self.goes("authorize is called again", Process { late: None, ..self.process });
            }
            return;
        }
        if self.model.bounds.team {
            self.ends_the_run("authorize: an approver has left", loaded, failed(FailureReason::ApprovalsLapsed));
        }
        if is_repeated {
            self.orders("authorize finds the run applying", self.state.clone(), loaded.row.claim);
        } else if self.made(Mistake::AuthorizeIgnoresLockVersion) {
            self.commits("authorize reads", loaded);
        } else {
            self.commits("authorize reads", self.load_checked(loaded));
        }
    }

    fn ends_the_run(&mut self, what: &'static str, loaded: Process, ending: Ending) {
        if loaded.row.status == Status::Applying && !self.made(Mistake::AuthorizeEndsWithoutTheClaim) {
            self.goes(what, Process { ending: Some(ending), ..recalling(loaded) });
        } else {
            self.finishing(what, loaded, ending);
        }
    }

    /// Goes on to write the work order for a claim.
    fn orders(&mut self, what: &'static str, state: State, number: u8) {
        self.did(what, state, Process { pc: Pc::PutOrder, number: Some(number), ..self.process.again() });
    }
}

/// Whether a run's decision is an approval of its projection.
fn decided_on(row: &RunRow) -> bool {
    matches!(row.decision, Some(Decision { choice: Choice::Approve, digest_right: true, .. }))
}
