//! The claims of a run. Whoever creates one first holds it, and only a runner's is the point of no return.

use plangate_records::run::lifecycle::Status;

use crate::mistake::Mistake;
use crate::state::{ClaimHolder, Claims, Pc, Process, RunRow, State};
use crate::table::Turn;

impl Claims {
    pub(crate) fn holder(self, number: u8) -> Option<ClaimHolder> {
        self.0[usize::from(number)]
    }

    /// Creates a claim unless it exists, and returns its holder.
    pub(crate) fn create(&mut self, number: u8, holder: ClaimHolder) -> ClaimHolder {
        *self.0[usize::from(number)].get_or_insert(holder)
    }

    pub(crate) fn held_by_runners(self) -> usize {
        self.0.iter().filter(|claim| **claim == Some(ClaimHolder::Runner)).count()
    }

    pub(crate) fn are_recalled_before(self, number: u8) -> bool {
        (0..number).all(|earlier| self.holder(earlier) == Some(ClaimHolder::Nobody))
    }
}

/// The process that has read an `applying` run, about to recall its claim.
pub(crate) const fn recalling(loaded: Process) -> Process {
    Process { pc: Pc::Recall, number: Some(loaded.row.claim), ..loaded }
}

impl Turn<'_> {
    /// `hold_back`: writes the claim as `nobody`. Returns the state after that, unless a runner has it.
    pub(crate) fn recall_claim(&self) -> Option<State> {
        let mut state = self.state.clone();
        let holder = state.objects[self.run()].claims.create(self.process.number?, ClaimHolder::Nobody);
        (holder != ClaimHolder::Runner || self.made(Mistake::RecallIgnoresTheRunner)).then_some(state)
    }

    /// Goes on to the transaction, which ends the run or else makes it `approved`. The claim is no runner's in `state`.
    pub(crate) fn commits_after_recall(&mut self, what: &'static str, state: State) {
        let needs_lock = self.process.ending.is_some() && self.process.lock.is_none();
        let read = if needs_lock { self.load_lock(self.process) } else { self.process };
        let process = Process { pc: Pc::Commit, ..read };
        self.did(what, state, if self.model.conflicts(&process) { process.again() } else { process });
    }

    /// `recall`: the transaction that makes an `applying` run `approved`. The process can still crash before it answers.
    pub(crate) fn recall(&mut self, what: &'static str) {
        let row = self.process.row;
        let claim = row.claim + u8::from(!self.made(Mistake::RecallKeepsTheNumber));
        let mut state = self.state.clone();
        state.put_run(self.model, self.process.run, RunRow { status: Status::Approved, claim, ..row });
        self.did(what, state, Process { pc: Pc::Answer, ..self.process.again() });
    }
}
