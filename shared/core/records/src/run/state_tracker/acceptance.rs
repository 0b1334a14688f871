//! Whether a plan may start from the state that it has read. A refused state is never recorded, so every plan fails until the right
//! state is back, or an administrator accepts this one.

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;

use super::{ExternalChange, ObservedState, StateComparison, StateTracker};
use crate::protocol::receipt::{Recovery, UnsavedStateCheck};
use crate::state::{StateIdentity, StateRelation};

/// What a plan has read, and what was recorded when it was ordered.
#[derive(Debug, Clone)]
pub struct PlanReading {
    /// The state.
    pub observed: ObservedState,
    /// The tracker's revision at the time of the order.
    pub revision: u64,
    /// The [expected state](StateTracker::expected) at that time.
    pub recorded: Option<StateIdentity>,
    /// Whether an apply of plangate is running. The caller must check this after it has read the receipt.
    pub is_applying: bool,
    /// What the runner has found out about an unsaved state.
    pub unsaved: Option<UnsavedStateCheck>,
}

/// Why no plan may start from a state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StateRefusal {
    /// It has a lower serial than the recorded state.
    Older,
    /// It has another lineage.
    OtherLineage,
    /// It is gone.
    Missing,
    /// It lacks what an apply could not save.
    Outdated,
}

/// The result of [`StateTracker::check_plan`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StateVerdict {
    /// What the run records.
    pub comparison: StateComparison,
    /// Why the plan fails, if it does.
    pub refusal: Option<StateRefusal>,
}

/// The digest by which an administrator accepts `state`. A missing state has that of zero bytes.
pub fn digest_to_accept(state: &StateIdentity) -> Digest {
    state.digest().unwrap_or_else(|| Digest::of(b""))
}

/// The command that accepts `state`.
pub fn accept_command(workspace: &WorkspaceId, state: &StateIdentity) -> String {
    format!("plangate workspace acknowledge {workspace} --accept-state {} --note TEXT", digest_to_accept(state))
}

fn refusal_against(state: &StateIdentity, recorded: Option<&StateIdentity>) -> Option<StateRefusal> {
    match state.relation_to(recorded?) {
        StateRelation::Same | StateRelation::Successor => None,
        StateRelation::Older => Some(StateRefusal::Older),
        StateRelation::OtherLineage => Some(StateRefusal::OtherLineage),
        StateRelation::Missing => Some(StateRefusal::Missing),
    }
}

impl StateTracker {
    /// The state that the next plan has to find, or a successor of it. `None` if any state will do.
    pub fn expected(&self) -> Option<&ObservedState> {
        // The migration compares an adopted state with its digest.
        if self.adopted.is_some() {
            return None;
        }
        if self.starts_empty { self.seen.as_ref() } else { self.lost.as_ref().or(self.seen.as_ref()) }
    }

    /// Whether a plan that was made from `state` is still a plan of the recorded state.
    pub fn is_current(&self, state: &StateIdentity) -> bool {
        !self.is_outdated && self.has_seen(state)
    }

    /// Compares the state that a plan has read, and records it unless it is refused.
    pub fn check_plan(&mut self, plan: PlanReading) -> StateVerdict {
        if self.has_overlapped(&plan) {
            return StateVerdict { comparison: StateComparison::Unclear, refusal: None };
        }

        let mut refusal = self.replacement(&plan);
        if let Some(check) = &plan.unsaved {
            self.note_copy(&check.run, None, check.digest);
            // The unsaved content is the newest that plangate knows, whatever serial it came back with.
            let is_newest = check.recovery == Recovery::Exact && self.is_outdated;
            let is_back = check.recovery != Recovery::Incomplete && (refusal.is_none() || is_newest);
            if is_back && plan.revision == self.revision && self.recover(check.digest) {
                refusal = None;
            }
        }
        let refusal = refusal.or(self.is_outdated.then_some(StateRefusal::Outdated));

        let comparison = match refusal {
            None => {
                self.refused.take_if(|refused| refused.from <= plan.observed.from);
                self.record_plan(plan.observed, plan.revision)
            }
            // The loss is recorded, so that the workspace can start empty, or adopt a state.
            Some(StateRefusal::Missing) => {
                self.note_refused(&plan);
                self.record_plan(plan.observed, plan.revision)
            }
            Some(refusal) => self.refuse(plan, refusal),
        };
        StateVerdict { comparison, refusal }
    }

    /// The same for a plan whose `init` has failed. `None` unless the state was replaced by another one.
    pub fn check_failed_plan(&mut self, plan: PlanReading) -> Option<StateVerdict> {
        if self.has_overlapped(&plan) {
            return None;
        }
        let refusal = self.replacement(&plan).filter(|refusal| *refusal != StateRefusal::Missing)?;
        Some(StateVerdict { comparison: self.refuse(plan, refusal), refusal: Some(refusal) })
    }

    /// Makes the refused state the recorded one, and returns it. `None` if no state with this digest is refused now.
    pub fn accept(&mut self, digest: Digest) -> Option<ObservedState> {
        let accepted = self.refused.take_if(|refused| digest_to_accept(&refused.state) == digest)?;
        self.is_outdated = false;
        self.starts_empty |= accepted.state == StateIdentity::None;
        self.record(accepted.clone());
        Some(accepted)
    }

    const fn has_overlapped(&self, plan: &PlanReading) -> bool {
        plan.is_applying || plan.revision < self.compared_from
    }

    /// A state that was right at the order can be older than what a faster plan has recorded since, and one that was wrong can have been
    /// accepted since. So it has to be wrong at both times.
    fn replacement(&self, plan: &PlanReading) -> Option<StateRefusal> {
        refusal_against(&plan.observed.state, plan.recorded.as_ref())?;
        refusal_against(&plan.observed.state, self.expected().map(|expected| &expected.state))
    }

    /// Remembers the state for its acceptance, and reports it once if somebody else has written it.
    fn refuse(&mut self, plan: PlanReading, refusal: StateRefusal) -> StateComparison {
        let is_new = self.note_refused(&plan);
        if refusal == StateRefusal::Outdated && self.unsettled.is_some() {
            return StateComparison::Unsettled;
        }
        let Some(before) = self.expected().cloned() else { return StateComparison::First };
        if !is_new || self.has_seen(&plan.observed.state) {
            return StateComparison::AsKnown;
        }

        let change = ExternalChange { before, after: plan.observed };
        self.external_change = Some(change.clone());
        StateComparison::ChangedOutside { change: Box::new(change) }
    }

    /// Returns whether another state is refused than before. A slow plan does not overrule one that was ordered after it.
    fn note_refused(&mut self, plan: &PlanReading) -> bool {
        let observed = &plan.observed;
        let is_later = |other: &ObservedState| other.from > observed.from;
        let is_recorded_since = plan.revision != self.revision && self.seen.as_ref().is_some_and(is_later);
        if is_recorded_since || self.refused.as_ref().is_some_and(is_later) {
            return false;
        }
        let former = self.refused.replace(observed.clone());
        former.is_none_or(|former| observed.state.relation_to(&former.state) != StateRelation::Same)
    }
}
