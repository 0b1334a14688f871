//! The outside changes that the audit log of a workspace records: what a refresh found, and writes to the state that plangate did not make.

use std::collections::BTreeMap;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use serde::Serialize;

use crate::audit::{AuditEvent, Chain, EventKind};
use crate::run::lifecycle::Status;

/// What has changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub enum OutsideKind {
    /// The state.
    #[serde(rename = "changed-outside-gate")]
    State,
    /// The infrastructure.
    #[serde(rename = "drift-found")]
    Resources,
}

/// A change from outside. Only the times between which it happened are known.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct OutsideChange {
    /// What has changed.
    #[serde(rename = "type")]
    pub kind: OutsideKind,
    /// Whether the event tells that it was an outside change.
    pub certain: bool,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The run that found it.
    pub found_by: RunId,
    /// The first addresses, if the event has any.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub resources: Vec<String>,
    /// `None` if the infrastructure was never known to match.
    pub after: Option<Timestamp>,
    /// When it was found.
    pub before: Timestamp,
}

impl OutsideChange {
    /// Those in the events of a workspace, oldest first.
    pub fn all_in(ledger: &[AuditEvent]) -> Vec<Self> {
        let (mut opened, mut matched, mut found) = (BTreeMap::new(), None, Vec::new());
        for event in ledger {
            let Chain::Workspace(workspace) = &event.chain else { continue };
            let drift = |run: &RunId, after, certain| Self {
                kind: OutsideKind::Resources,
                certain,
                workspace: workspace.clone(),
                found_by: run.clone(),
                resources: Vec::new(),
                after,
                before: event.at,
            };
            match &event.what {
                EventKind::RunOpened { run, partial: false } => drop(opened.insert(run, event.at)),
                EventKind::StateUnlocked { run, .. } => drop(opened.remove(run)),
                // The plan of such a run has read the infrastructure at some time after its proposal.
                EventKind::RunClosed { run, status: Status::Applied | Status::NoChanges, .. } => {
                    matched = matched.max(opened.get(run).copied());
                }
                EventKind::ChangedOutsideGate { run, before, after } => {
                    found.push(Self {
                        kind: OutsideKind::State,
                        before: after.to,
                        ..drift(run, Some(before.from), true)
                    });
                }
                EventKind::ResourcesChangedOutside { run, resources, unclear, .. } => {
                    found.push(Self { resources: resources.clone(), ..drift(run, matched, !unclear) });
                }
                // Any plan with changes had this event before 0.9. With a cause, one of the events above has the change.
                EventKind::DriftFound { run, cause: None, .. } => found.push(drift(run, matched, false)),
                _ => {}
            }
        }
        found
    }

    /// Whether it can have happened in the period, even if it was found later.
    pub fn may_be_in(&self, from: Option<Timestamp>, to: Option<Timestamp>) -> bool {
        from.is_none_or(|from| from <= self.before) && to.zip(self.after).is_none_or(|(to, after)| after <= to)
    }
}
