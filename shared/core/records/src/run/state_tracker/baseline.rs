//! The state and the commit with which a workspace has moved in. They stand in for the first apply, and for nothing else.

use plangate_base::ids::RunId;
use plangate_base::purpose::CommitId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::StateTracker;
use crate::state::StateIdentity;

/// A plan without changes that an administrator has confirmed before the workspace's first apply.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "known.v1.baseline")]
pub struct Baseline {
    /// The plan-only run.
    pub run: RunId,
    /// The commit that it has planned.
    pub commit: CommitId,
    /// The state that it has read.
    pub state: StateIdentity,
    /// Whether the workspace has got another state since. It then has no baseline, and gets no second one.
    #[serde(rename = "ended", skip_serializing_if = "std::ops::Not::not", default)]
    pub has_ended: bool,
}

impl StateTracker {
    /// Records the baseline. It covers the writes that have led to its state, so they no longer count as changes from outside.
    pub fn confirm(&mut self, baseline: Baseline) {
        self.baseline = Some(baseline);
        self.external_change = None;
    }

    /// The baseline, if the workspace's state is still where it was confirmed.
    pub fn valid_baseline(&self) -> Option<&Baseline> {
        self.baseline.as_ref().filter(|baseline| !baseline.has_ended)
    }

    /// The confirmed state, as long as plangate knows of no later write.
    pub fn unchanged_baseline(&self) -> Option<&StateIdentity> {
        let is_untouched = self.applied.is_none() && self.unsettled.is_none() && self.external_change.is_none();
        self.valid_baseline().map(|baseline| &baseline.state).filter(|state| is_untouched && self.is_current(state))
    }
}
