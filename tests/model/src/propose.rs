//! Storing a proposal, and renewing an expired run. As `actions/propose.rs` and `renewals.rs` in the code.

use plangate_base::types::Kind;
use plangate_records::run::lifecycle::Status;

use crate::mistake::Mistake;
use crate::protocols::Protocols;
use crate::state::{LockState, Pc, Process, RunRow, State, Way};
use crate::table::{Outcome, Turn};

impl Turn<'_> {
    /// The process is one of the expired run. The renewal is the next run that the bounds keep for one.
    pub(crate) fn renew(&mut self) {
        let run = self.process.run;
        if self.process.pc == Pc::Load {
            let loaded = self.load(false);
            let expired = loaded.row.status == Status::Expired || self.made(Mistake::RenewIgnoresStatus);
            let newest = self.state.newest == Some(run) || self.made(Mistake::RenewIgnoresNewer);
            if expired && newest {
                self.goes("renew reads", Process { pc: Pc::Commit, ledger_fresh: true, ..loaded });
            } else {
                self.returns("renew: refused", Outcome::Done);
            }
            return;
        }
        let Some(renewal) = self.model.next_renewal(self.state) else {
            return self.returns("renew: the bounds have no further run", Outcome::Done);
        };
        let urgent = self.process.row.urgent && self.made(Mistake::RenewalStaysUrgent);
        let mut state = self.state.clone();
        state.record(self.model, renewal, RunRow { urgent, renews: Some(run), ..RunRow::ABSENT });
        self.ends("renew: recorded, StartExecution sent", state, Outcome::Done);
    }
}

impl Protocols {
    /// The run that the next renewal becomes, if one is left.
    pub(crate) fn next_renewal(&self, state: &State) -> Option<u8> {
        let is_left = |run: &u8| self.bounds.ways[*run as usize] == Way::Renewal && !state.runs[*run as usize].there;
        (0u8..).take(self.bounds.kinds.len()).find(is_left)
    }
}

impl State {
    /// `record`: stores a new run together with the ledger's next head, and starts its execution.
    pub(crate) fn record(&mut self, model: &Protocols, run: u8, row: RunRow) {
        let r = run as usize;
        // Where nobody renews, the order of proposals would only multiply the states.
        if model.bounds.kinds[r] == Kind::Applicable && model.bounds.ways.contains(&Way::Renewal) {
            self.newest = Some(run);
        }
        let since_quarantine = matches!(self.lock.lock, LockState::Quarantined(_));
        self.runs[r] = RunRow { there: true, since_quarantine, ..row };
        self.start[r] = true;
        for process in self.processes() {
            process.ledger_fresh = false;
        }
        self.settle(model);
    }
}
