//! The last recorded state of a workspace, and changes to it outside plangate (`R56`).
//!
//! A plan reads the state at some moment between its order and its receipt. If the recorded state changed meanwhile, or if
//! an apply was running when the receipt was accepted, the plan may have read either version. Then the result is
//! [`StateComparison::Unclear`] and nothing is recorded; the next plan is compared instead. `revision` orders these events,
//! because timestamps of different machines cannot.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_base::untrusted;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::state::StateIdentity;

schema_tag!(pub KnownSchema = "plangate.known.v1");

/// A state that a run has read or written.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.sighting")]
pub struct ObservedState {
    /// The identity of the state.
    pub state: StateIdentity,
    /// The run.
    pub run: RunId,
    /// The phase of the run: a plan has read the state, or an apply has written it.
    pub phase: Phase,
    /// The earliest possible time of the observation.
    pub from: Timestamp,
    /// The latest possible time of the observation.
    pub to: Timestamp,
}

/// A change of the state outside plangate. It happened between the two observations.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "known.v1.outside")]
pub struct ExternalChange {
    /// The last recorded state.
    pub before: ObservedState,
    /// The new state, and the run that read it.
    pub after: ObservedState,
}

/// The result of comparing the state that a plan has read with the last recorded state.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "word", rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "run.v1.compared")]
pub enum StateComparison {
    /// No state was recorded before.
    #[serde(deserialize_with = "untrusted::no_fields")]
    First,
    /// The state is the recorded one.
    #[serde(deserialize_with = "untrusted::no_fields")]
    AsKnown,
    /// The state has changed, and plangate did not write it.
    ChangedOutside {
        /// The change.
        change: Box<ExternalChange>,
    },
    /// The state has changed, but an apply with an unknown result may have written it.
    #[serde(deserialize_with = "untrusted::no_fields")]
    Unsettled,
    /// The recorded state changed while the plan was made, so the plan is not compared.
    #[serde(deserialize_with = "untrusted::no_fields")]
    Unclear,
}

/// A state that is being migrated into a workspace. No plan has read it yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "known.v1.adopted")]
pub struct AdoptedState {
    /// The digest of the state file.
    pub digest: Digest,
    /// The time at which the migration started.
    pub at: Timestamp,
}

/// A state that an apply may have failed to save in a team's own backend. Only the workspace's sealed bucket has it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "known.v1.unsaved")]
pub struct UnsavedState {
    /// The run of that apply.
    pub run: RunId,
    /// The outdated state that the backend had afterwards. Absent if the apply has not reported a state to recover.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub outdated: Option<StateIdentity>,
}

/// The last recorded state of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "known.v1", title = "The recorded state of a workspace")]
pub struct StateTracker {
    /// Always `plangate.known.v1`.
    pub schema: KnownSchema,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// Increases with every change of the recorded state. A plan that was ordered at another revision is not compared.
    #[serde(rename = "moves")]
    pub revision: u64,
    /// The last recorded state, if there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub seen: Option<ObservedState>,
    /// The run whose apply has an unknown result, until a person acknowledges it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub unsettled: Option<RunId>,
    /// The last run that was applied.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub applied: Option<RunId>,
    /// The last change outside plangate.
    #[serde(rename = "outside", skip_serializing_if = "Option::is_none", default)]
    pub external_change: Option<ExternalChange>,
    /// The state that the next plan should find after a state migration.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub adopted: Option<AdoptedState>,
    /// Whether a plan has read another tool's state in side-by-side mode. The workspace is then treated as having
    /// infrastructure.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub was_beside: bool,
    /// Whether a workspace with its own `backend` was started empty, and has had no state since.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub starts_empty: bool,
    /// The state that an apply could not save in the workspace's `backend`, until it is recovered.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub unsaved: Option<UnsavedState>,
}

impl StateTracker {
    /// A tracker without a recorded state.
    pub const fn new(workspace: WorkspaceId) -> Self {
        let schema = KnownSchema::V1;
        Self {
            schema,
            workspace,
            revision: 0,
            seen: None,
            unsettled: None,
            applied: None,
            external_change: None,
            adopted: None,
            was_beside: false,
            starts_empty: false,
            unsaved: None,
        }
    }

    /// The digest of the last recorded state, unless the workspace had none.
    pub fn seen_digest(&self) -> Option<Digest> {
        self.seen.as_ref()?.state.digest()
    }

    /// Records that a person brings a state into the workspace, which has none. The next plan that finds a state compares it with
    /// this one.
    pub fn adopt(&mut self, adopted: AdoptedState) {
        self.adopted = Some(adopted);
        // What a plan has seen of a replaced copy says nothing about the new one.
        self.seen.take_if(|seen| seen.state != StateIdentity::None);
        self.revision += 1;
    }

    /// Records that the workspace uses another state from now on, because its `backend` has changed.
    pub fn forget_state(&mut self) {
        // The workspace still counts as having infrastructure.
        self.was_beside |= self.adopted.take().is_some() || self.seen_digest().is_some();
        self.seen = None;
        self.external_change = None;
        self.starts_empty = false;
        self.revision += 1;
    }

    /// The first plan after an adoption has found a state. It is the adopted one, or another was written outside plangate.
    fn record_adopted(&mut self, adopted: &AdoptedState, digest: Digest, observed: ObservedState) -> StateComparison {
        // The workspace had no state when the adoption began. No run has to have read that, so the run that found the change does.
        let before = self.seen.clone().unwrap_or_else(|| ObservedState {
            state: StateIdentity::None,
            from: adopted.at,
            to: adopted.at,
            ..observed.clone()
        });
        self.record(observed.clone());
        if digest == adopted.digest {
            return StateComparison::First;
        }
        let change = ExternalChange { before, after: observed };
        self.external_change = Some(change.clone());
        StateComparison::ChangedOutside { change: Box::new(change) }
    }

    /// Compares the state that a plan has read, and records it. `revision` is that of the plan's order. `applying` is
    /// whether an apply of plangate is running; the caller must check this after it has read the receipt.
    ///
    /// A change outside plangate is reported once, because the new state is then the recorded one.
    pub fn record_plan(&mut self, observed: ObservedState, revision: u64, applying: bool) -> StateComparison {
        if applying || revision != self.revision {
            return StateComparison::Unclear;
        }
        if self.unsettled.is_none() {
            self.note_recovery(&observed.state);
        }
        if let StateIdentity::Present { digest, .. } = observed.state
            && let Some(adopted) = self.adopted.take()
        {
            return self.record_adopted(&adopted, digest, observed);
        }
        match (&mut self.seen, &self.unsettled) {
            (Some(seen), _) if seen.state == observed.state => {
                // The later observation narrows down the time of the next change.
                if observed.from > seen.from {
                    *seen = observed;
                }
                StateComparison::AsKnown
            }
            (_, Some(_)) => {
                self.record(observed);
                StateComparison::Unsettled
            }
            (None, None) => {
                self.record(observed);
                StateComparison::First
            }
            (Some(seen), None) => {
                let change = ExternalChange { before: seen.clone(), after: observed.clone() };
                self.record(observed);
                self.external_change = Some(change.clone());
                StateComparison::ChangedOutside { change: Box::new(change) }
            }
        }
    }

    /// Records the state that an apply of plangate has written.
    pub fn record_apply(&mut self, observed: ObservedState) {
        self.unsettled = None;
        self.adopted = None;
        self.note_recovery(&observed.state);
        self.record(observed);
    }

    /// Records that the apply of `run` ended with an unknown result.
    pub fn mark_unknown(&mut self, run: RunId) {
        self.unsettled = Some(run);
        self.revision += 1;
    }

    /// Ends the unknown result of an apply: a person has checked the state `observed`. Later changes are reported again.
    pub fn acknowledge(&mut self, observed: ObservedState) {
        self.note_recovery(&observed.state);
        if self.unsettled.take().is_some() && self.seen.as_ref().is_none_or(|seen| seen.state != observed.state) {
            self.record(observed);
        }
    }

    /// An unsaved state counts as recovered once a person has checked the apply, and the backend has a newer state.
    fn note_recovery(&mut self, present: &StateIdentity) {
        let is_newer = |outdated: &StateIdentity| present.digest().is_some() && present.digest() != outdated.digest();
        self.unsaved.take_if(|unsaved| unsaved.outdated.as_ref().is_none_or(is_newer));
    }

    fn record(&mut self, observed: ObservedState) {
        self.starts_empty &= observed.state == StateIdentity::None;
        self.seen = Some(observed);
        self.revision += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn state(serial: u64) -> StateIdentity {
        let digest = Digest::of(&serial.to_be_bytes());
        StateIdentity::Present { lineage: "l".into(), serial, version_id: serial.to_string(), digest }
    }

    /// The state with this serial, as a run has read it `second` seconds after the start.
    fn observed(run: u8, serial: u64, second: u32) -> ObservedState {
        let at = "2026-11-30T05:00:00Z".parse::<Timestamp>().unwrap().plus_seconds(second);
        ObservedState {
            state: state(serial),
            run: RunId::new(at, [run; 10]),
            phase: Phase::Plan,
            from: at,
            to: at.plus_seconds(9),
        }
    }

    fn new() -> StateTracker {
        StateTracker::new(WorkspaceId::new([5; 10]))
    }

    #[test]
    fn an_external_change_is_reported_once_with_both_states() {
        let mut tracker = new();
        assert_eq!(tracker.record_plan(observed(1, 1, 0), 0, false), StateComparison::First);
        assert_eq!(tracker.record_plan(observed(2, 1, 20), 1, false), StateComparison::AsKnown);
        let StateComparison::ChangedOutside { change } = tracker.record_plan(observed(3, 7, 40), 1, false) else {
            panic!("{tracker:?}")
        };
        // `before` is the last observation of the old state, because the change happened after it.
        assert_eq!((change.before.clone(), change.after.clone()), (observed(2, 1, 20), observed(3, 7, 40)));
        assert_eq!(tracker.external_change.as_ref(), Some(&*change));
        assert_eq!(tracker.record_plan(observed(4, 7, 60), 2, false), StateComparison::AsKnown);
        assert_eq!(tracker.external_change.as_ref(), Some(&*change), "the record keeps it");
    }

    #[test]
    fn an_adopted_state_is_no_external_change_and_another_in_its_place_is_one() {
        let adopted =
            |serial: u64| AdoptedState { digest: Digest::of(&serial.to_be_bytes()), at: observed(1, 1, 5).from };
        for seen in [false, true] {
            let mut tracker = new();
            if seen {
                tracker.record_plan(ObservedState { state: StateIdentity::None, ..observed(1, 0, 0) }, 0, false);
            }
            let revision = tracker.revision;
            tracker.adopt(adopted(7));
            assert_eq!(
                tracker.record_plan(observed(2, 7, 10), revision, false),
                StateComparison::Unclear,
                "ordered before"
            );
            let early = ObservedState { state: StateIdentity::None, ..observed(3, 0, 20) };
            tracker.record_plan(early, tracker.revision, false);
            assert!(tracker.adopted.is_some(), "the state is not there yet");
            let mut other = tracker.clone();
            assert_eq!(tracker.record_plan(observed(4, 7, 30), tracker.revision, false), StateComparison::First);
            assert_eq!((tracker.adopted, tracker.external_change), (None, None));
            let StateComparison::ChangedOutside { change } =
                other.record_plan(observed(4, 8, 30), other.revision, false)
            else {
                panic!("{other:?}")
            };
            assert_eq!((change.before.state, change.after), (StateIdentity::None, observed(4, 8, 30)));
        }
    }

    #[test]
    fn an_older_observation_does_not_replace_a_newer_one() {
        let mut tracker = new();
        tracker.record_plan(observed(1, 1, 50), 0, false);
        assert_eq!(tracker.record_plan(observed(2, 1, 40), 1, false), StateComparison::AsKnown);
        assert_eq!(tracker.seen, Some(observed(1, 1, 50)));
        tracker.record_plan(observed(3, 2, 60), 1, false);
        // This plan was ordered at revision 1 and read the state before it changed.
        let before = tracker.clone();
        assert_eq!(tracker.record_plan(observed(4, 1, 55), 1, false), StateComparison::Unclear);
        assert_eq!(tracker, before);
    }

    #[test]
    fn an_apply_of_plangate_is_no_external_change() {
        let mut tracker = new();
        tracker.record_plan(observed(1, 1, 0), 0, false);
        let before = tracker.clone();
        let during = tracker.record_plan(observed(2, 2, 10), 1, true);
        assert_eq!(during, StateComparison::Unclear, "the engine saves the state while it applies");
        assert_eq!(tracker, before);
        tracker.record_apply(observed(1, 3, 20));
        for serial in [1, 2, 3] {
            let ordered_before = tracker.record_plan(observed(3, serial, 15), 1, false);
            assert_eq!(ordered_before, StateComparison::Unclear, "ordered before the apply ended");
        }
        assert_eq!(tracker.record_plan(observed(4, 3, 30), 2, false), StateComparison::AsKnown);
        assert!(tracker.external_change.is_none());
    }

    #[test]
    fn after_an_unknown_result_no_change_is_reported_until_a_person_acknowledges_it() {
        let mut tracker = new();
        tracker.record_plan(observed(1, 1, 0), 0, false);
        tracker.mark_unknown(observed(1, 1, 0).run);
        let ordered_before = tracker.record_plan(observed(2, 1, 5), 1, false);
        assert_eq!(ordered_before, StateComparison::Unclear, "ordered before the apply ended");
        assert_eq!(tracker.record_plan(observed(3, 4, 10), 2, false), StateComparison::Unsettled);
        assert_eq!(tracker.record_plan(observed(4, 5, 20), 3, false), StateComparison::Unsettled);
        // The person has checked the first of the two states. So the second is a change since then.
        tracker.acknowledge(observed(3, 4, 10));
        assert_eq!((tracker.unsettled.clone(), tracker.revision), (None, 5));
        assert!(matches!(tracker.record_plan(observed(5, 5, 30), 5, false), StateComparison::ChangedOutside { .. }));
        let acknowledged = tracker.clone();
        tracker.acknowledge(observed(3, 4, 10));
        assert_eq!(tracker, acknowledged, "there is nothing to acknowledge");
    }
}
