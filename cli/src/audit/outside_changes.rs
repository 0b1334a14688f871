//! Changes that no run has made. They have no decision, so a list of decisions has to point to them.

use std::collections::BTreeMap;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::run::lifecycle::Status;
use serde::Serialize;

use crate::format::moment_utc;

/// A change from outside. Only the times between which it happened are known.
#[derive(Debug, Clone, Serialize)]
pub(super) struct OutsideChange {
    /// The type of its event: `changed-outside-gate` or `drift-found`.
    #[serde(rename = "type")]
    kind: &'static str,
    pub(super) workspace: WorkspaceId,
    pub(super) workspace_name: Option<String>,
    found_by: RunId,
    /// `None` if the infrastructure was never known to match.
    after: Option<Timestamp>,
    pub(super) before: Timestamp,
}

const STATE: &str = "changed-outside-gate";
const DRIFT: &str = "drift-found";

impl OutsideChange {
    /// Those in the events of a ledger, oldest first.
    pub(super) fn all_in(ledger: &[AuditEvent]) -> Vec<Self> {
        let (mut opened, mut matched, mut found) = (BTreeMap::new(), None, Vec::new());
        for event in ledger {
            let Chain::Workspace(workspace) = &event.chain else { continue };
            let mut add = |kind, run: &RunId, after, before| {
                let (workspace, found_by) = (workspace.clone(), run.clone());
                found.push(Self { kind, workspace, workspace_name: None, found_by, after, before });
            };
            match &event.what {
                EventKind::RunOpened { run, partial: false } => drop(opened.insert(run, event.at)),
                EventKind::StateUnlocked { run, .. } => drop(opened.remove(run)),
                // The plan of such a run has read the infrastructure at some time after its proposal.
                EventKind::RunClosed { run, status: Status::Applied | Status::NoChanges, .. } => {
                    matched = matched.max(opened.get(run).copied());
                }
                EventKind::ChangedOutsideGate { run, before, after } => add(STATE, run, Some(before.from), after.to),
                EventKind::DriftFound { run, .. } => add(DRIFT, run, matched, event.at),
                _ => {}
            }
        }
        found
    }

    /// Whether it can have happened in the period, even if it was found later.
    pub(super) fn may_be_in(&self, from: Option<Timestamp>, to: Option<Timestamp>) -> bool {
        from.is_none_or(|from| from <= self.before) && to.zip(self.after).is_none_or(|(to, after)| after <= to)
    }

    /// One sentence, which is not yet inert.
    pub(super) fn in_words(&self) -> String {
        let what = if self.kind == STATE { "the state was changed outside plangate" } else { "drift arose" };
        let when = match self.after {
            Some(after) => format!("between {} and {}", moment_utc(after), moment_utc(self.before)),
            None => format!("before {}", moment_utc(self.before)),
        };
        let name = self.workspace_name.as_deref().unwrap_or(self.workspace.as_str());
        format!("{name}: {what} {when}, found by {}", self.found_by)
    }
}
