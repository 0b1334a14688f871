//! The last recorded state of a workspace, and changes to it outside plangate (`R56`).
//!
//! A plan reads the state at some moment between its order and its receipt, so it is compared with what was recorded at its order. If it
//! overlapped an apply, it may have read any version. Then the result is [`StateComparison::Unclear`] and nothing is recorded; the
//! next plan is compared instead. `revision` orders these events, because timestamps of different machines cannot.

mod acceptance;
mod baseline;
mod unsaved;

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_base::untrusted;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use self::acceptance::{PlanReading, StateRefusal, StateVerdict, accept_command, digest_to_accept};
pub use self::baseline::Baseline;
use crate::state::{StateIdentity, StateRelation, UnsavedState};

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
    /// The state is the recorded one, or one that an earlier plan has reported and refused.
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

/// The last recorded state of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "known.v1", title = "The recorded state of a workspace")]
pub struct StateTracker {
    /// Always `plangate.known.v1`.
    pub schema: KnownSchema,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// Increases with every change of the recorded state.
    #[serde(rename = "moves")]
    pub revision: u64,
    /// The revision after the last apply, migration or change of the backend. A plan that was ordered before is not compared.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub compared_from: u64,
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
    /// Whether an administrator has let the workspace start empty, and it has had no state since.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub starts_empty: bool,
    /// The last state before a plan found none. A state that comes back is compared with it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub lost: Option<ObservedState>,
    /// The state that has failed the last plan, and that an administrator can accept.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub refused: Option<ObservedState>,
    /// Whether the backend lacks what an apply could not save, and no administrator has accepted that.
    #[serde(rename = "outdated", skip_serializing_if = "std::ops::Not::not", default)]
    pub is_outdated: bool,
    /// The newest state that an apply could not save, until it is recovered or discarded.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub unsaved: Option<UnsavedState>,
    /// The earlier ones, oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub earlier_unsaved: Vec<UnsavedState>,
    /// The last apply with an unknown result whose copy is no longer looked for.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ended_copy: Option<RunId>,
    /// The state and the commit that an administrator has confirmed before the first apply.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub baseline: Option<Baseline>,
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
const fn is_zero(number: &u64) -> bool {
    *number == 0
}

impl StateTracker {
    /// A tracker without a recorded state.
    pub const fn new(workspace: WorkspaceId) -> Self {
        let schema = KnownSchema::V1;
        Self {
            schema,
            workspace,
            revision: 0,
            compared_from: 0,
            seen: None,
            unsettled: None,
            applied: None,
            external_change: None,
            adopted: None,
            was_beside: false,
            starts_empty: false,
            lost: None,
            refused: None,
            is_outdated: false,
            unsaved: None,
            earlier_unsaved: Vec::new(),
            ended_copy: None,
            baseline: None,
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
        self.lost = None;
        self.is_outdated = false;
        self.restart_comparison();
    }

    /// Records that the workspace uses another state from now on, because its `backend` has changed.
    pub fn forget_state(&mut self) {
        // The workspace still counts as having infrastructure.
        self.was_beside |= self.adopted.take().is_some() || self.seen_digest().is_some();
        if let Some(baseline) = &mut self.baseline {
            baseline.has_ended = true;
        }
        self.seen = None;
        self.external_change = None;
        self.starts_empty = false;
        self.lost = None;
        self.is_outdated = false;
        self.restart_comparison();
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

    /// Records the state that a plan has read. `revision` is that of the plan's order.
    ///
    /// A change outside plangate is reported once, because the new state is then the recorded one.
    fn record_plan(&mut self, observed: ObservedState, revision: u64) -> StateComparison {
        let is_same = self.has_seen(&observed.state);
        // If another plan has recorded a state since the order, only the serial can tell which of the two is newer.
        let is_newer =
            self.expected().is_some_and(|known| known.state.relation_to(&observed.state) == StateRelation::Older);
        if revision != self.revision && !is_same && !is_newer {
            return StateComparison::Unclear;
        }
        if let StateIdentity::Present { digest, .. } = observed.state
            && let Some(adopted) = self.adopted.take()
        {
            return self.record_adopted(&adopted, digest, observed);
        }
        match (&mut self.seen, &self.unsettled) {
            (Some(seen), unsettled) if is_same => {
                let is_of_unknown_apply = unsettled.as_ref() == Some(&seen.run);
                // The later observation narrows down the time of the next change.
                if observed.from > seen.from {
                    *seen = observed;
                }
                if is_of_unknown_apply { StateComparison::Unsettled } else { StateComparison::AsKnown }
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
        self.record(observed);
        self.restart_comparison();
    }

    /// Records that the apply of `run` ended with an unknown result.
    pub fn mark_unknown(&mut self, run: RunId) {
        self.unsettled = Some(run);
        self.restart_comparison();
    }

    /// Records the state that such an apply has reported, so that the one before it is an older state from now on.
    pub fn record_unsettled(&mut self, observed: ObservedState) {
        if self.seen.as_ref().is_some_and(|seen| observed.state.relation_to(&seen.state) == StateRelation::Successor) {
            self.record(observed);
        }
    }

    /// Ends the unknown result of an apply: a person has checked the state `observed`. Later changes are reported again.
    pub fn acknowledge(&mut self, observed: ObservedState) {
        self.end_suspicion();
        if self.unsettled.take().is_some() && !self.has_seen(&observed.state) {
            self.record(observed);
        }
    }

    /// Whether `state` is the last recorded one.
    pub fn has_seen(&self, state: &StateIdentity) -> bool {
        self.seen.as_ref().is_some_and(|seen| state.relation_to(&seen.state) == StateRelation::Same)
    }

    fn record(&mut self, observed: ObservedState) {
        let is_empty = observed.state == StateIdentity::None;
        self.starts_empty &= is_empty;
        let former = self.seen.replace(observed).filter(|former| former.state != StateIdentity::None);
        self.lost = if is_empty { former.or(self.lost.take()) } else { None };
        self.revision += 1;
    }

    /// Nothing that earlier plans have read counts any more.
    fn restart_comparison(&mut self) {
        self.refused = None;
        self.revision += 1;
        self.compared_from = self.revision;
    }
}

#[cfg(test)]
mod tests;
