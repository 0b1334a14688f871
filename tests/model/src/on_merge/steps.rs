//! How the parts of the model add their steps.

use super::search::{Event, OnMerge};
use super::state::MergeState;
use super::table::{Change, place};
use crate::checker::{Action, Class};

/// Collects the steps from one state.
pub(super) struct Steps<'s> {
    pub(super) model: &'s OnMerge,
    pub(super) state: &'s MergeState,
    pub(super) out: &'s mut Vec<(Action, MergeState)>,
}

impl Steps<'_> {
    pub(super) fn add(
        &mut self,
        (who, run): (&'static str, usize),
        what: &'static str,
        class: Class,
        change: impl FnOnce(&mut Change<'_>),
    ) {
        let mut next = Change { model: self.model, state: *self.state };
        change(&mut next);
        if next.forge.facts() != self.state.forge.facts() {
            next.earlier_facts = Some(self.state.forge.facts());
        }
        if !self.model.bounds.events[next.events.into()..].iter().any(|allowed| allowed.contains(&Event::LateRead)) {
            next.earlier_facts = None;
        }
        self.out.push((Action { who, run: place(run), what, class }, next.state));
    }

    /// Events count as faults, because no run may depend on one to finish.
    pub(super) fn event(
        &mut self,
        event: Event,
        who: (&'static str, usize),
        what: &'static str,
        change: impl FnOnce(&mut Change<'_>),
    ) {
        let bounds = &self.model.bounds;
        if bounds.events.get(usize::from(self.state.events)).is_some_and(|allowed| allowed.contains(&event)) {
            let is_harmless = event.is_harmless(bounds);
            self.add(who, what, Class::Fault, |next| {
                next.events += 1;
                next.truth.is_disturbed |= !is_harmless;
                change(next);
            });
        }
    }
}
