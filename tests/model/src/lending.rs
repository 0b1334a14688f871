//! A model of `borrow_lock`: a run that waits for a state lock lends the workspace's lock to the run that removes it.
//!
//! The holder's claim is an object and not a part of the transaction, so the loan takes three steps.

use crate::checker::{Action, Class, Model, Possibility};

/// The removal would take the state lock from a running engine.
pub const ONE_ENGINE: &str = "no two runs of a workspace are applied at once";
/// The loan keeps nobody waiting for ever.
pub const RUNS_END: &str = "each run can end";

/// A mistake.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum LendingMistake {
    /// The lock is lent without `hold_back`.
    ClaimStaysOpen,
    /// The transaction does not require that the holder's record is unchanged.
    HolderIsNotChecked,
    /// `must_wait` lets the lender go on.
    LenderDoesNotWait,
    /// `terminate` gives a lent lock to the next run in the queue.
    EndIgnoresTheLoan,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
enum Holder {
    #[default]
    Approved,
    /// Its claim is open.
    Ordered,
    /// Its claim is closed, and its record does not say so yet.
    Recalled,
    Applying,
    Ended,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
enum Waiter {
    #[default]
    Queued,
    Admitted,
    Applying,
    Ended,
}

/// One attempt of `borrow_lock`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Attempt {
    has_held_back: bool,
    /// Whether the holder's record has changed since it was read.
    is_stale: bool,
}

/// The holder, the removal, and a run behind both.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
pub struct LendingState {
    holder: Holder,
    removal: Waiter,
    next: Waiter,
    is_lent: bool,
    attempt: Option<Attempt>,
}

impl LendingState {
    fn write_holder(&mut self, holder: Holder) {
        self.holder = holder;
        self.attempt = self.attempt.map(|attempt| Attempt { is_stale: true, ..attempt });
    }

    fn grant_to_next(&mut self) {
        if self.removal == Waiter::Queued {
            self.removal = Waiter::Admitted;
        } else if self.next == Waiter::Queued {
            self.next = Waiter::Admitted;
        }
    }
}

/// The protocol, perhaps with a mistake.
#[derive(Debug)]
pub struct Lending(pub Option<LendingMistake>);

impl Model for Lending {
    type State = LendingState;

    fn start(&self) -> LendingState {
        LendingState::default()
    }

    fn steps(&self, state: &LendingState, out: &mut Vec<(Action, LendingState)>) {
        let makes = |mistake| self.0 == Some(mistake);
        let mut add = |is_possible: bool, (run, who, what), change: &dyn Fn(&mut LendingState)| {
            if is_possible {
                let mut after = state.clone();
                change(&mut after);
                out.push((Action { who, run, what, class: Class::Plain }, after));
            }
        };
        let LendingState { holder, removal, next, is_lent, attempt } = *state;

        let may_go_on = !is_lent || makes(LendingMistake::LenderDoesNotWait);
        add(holder == Holder::Approved && may_go_on, (0, "authorize", "orders"), &|s| s.write_holder(Holder::Ordered));
        add(holder == Holder::Ordered, (0, "runner", "claims"), &|s| s.holder = Holder::Applying);
        add(holder == Holder::Ordered, (0, "runner", "finds the state locked"), &|s| s.holder = Holder::Recalled);
        add(holder == Holder::Recalled, (0, "conclude", "recalls"), &|s| s.write_holder(Holder::Approved));
        add(holder != Holder::Ended, (0, "terminate", "ends the holder"), &|s| {
            s.write_holder(Holder::Ended);
            if !is_lent || makes(LendingMistake::EndIgnoresTheLoan) {
                s.grant_to_next();
            }
            s.is_lent = false;
        });

        let may_borrow = removal == Waiter::Queued && holder != Holder::Ended;
        add(may_borrow, (1, "borrow_lock", "reads"), &|s| {
            s.attempt = Some(Attempt { has_held_back: makes(LendingMistake::ClaimStaysOpen), is_stale: false });
        });
        if let Some(Attempt { has_held_back, is_stale }) = attempt {
            // A stale attempt closes the claim of an earlier order.
            add(
                !has_held_back && (is_stale || holder != Holder::Applying),
                (1, "hold_back", "closes the claim"),
                &|s| {
                    if holder == Holder::Ordered && !is_stale {
                        s.holder = Holder::Recalled;
                    }
                    s.attempt = Some(Attempt { has_held_back: true, is_stale });
                },
            );
            let is_unchanged = !is_stale || makes(LendingMistake::HolderIsNotChecked);
            add(may_borrow && has_held_back && is_unchanged, (1, "borrow_lock", "commits"), &|s| {
                (s.removal, s.is_lent, s.attempt) = (Waiter::Admitted, true, None);
            });
        }

        add(removal == Waiter::Admitted, (1, "runner", "removes the state lock"), &|s| s.removal = Waiter::Applying);
        add(matches!(removal, Waiter::Admitted | Waiter::Applying), (1, "terminate", "ends the removal"), &|s| {
            (s.removal, s.is_lent) = (Waiter::Ended, false);
            if !is_lent {
                s.grant_to_next();
            }
        });
        add(next == Waiter::Admitted, (2, "runner", "applies"), &|s| s.next = Waiter::Applying);
        add(next == Waiter::Applying, (2, "terminate", "ends the next run"), &|s| s.next = Waiter::Ended);
    }

    fn broken_by(&self, _: &LendingState, to: &LendingState) -> Option<&'static str> {
        let engines = [to.holder == Holder::Applying, to.removal == Waiter::Applying, to.next == Waiter::Applying];
        (engines.into_iter().filter(|applies| *applies).count() > 1).then_some(ONE_ENGINE)
    }

    fn possibilities(&self) -> Vec<Possibility<LendingState>> {
        let have_ended = |s: &LendingState| s.holder == Holder::Ended && [s.removal, s.next] == [Waiter::Ended; 2];
        vec![Possibility { name: RUNS_END, asked: |_| true, reached: have_ended, by: &[Class::Plain] }]
    }

    fn show(&self, state: &LendingState) -> String {
        format!("{state:?}")
    }
}
