//! Statistics of the open runs at a sweep: how many there are, how long the queues are, and how long a lock has been held.

use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::audit::measure::{Measurement, Metric};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

/// The open runs that a sweep has read, each as it was before the sweep changed it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct OpenRunStats {
    open: u32,
    queues: BTreeMap<WorkspaceId, u32>,
    longest_held: u32,
    overdue: u32,
}

/// When a run that holds its lock should have its next status, if a task or a plan limits that.
fn due(run: &Run) -> Option<Timestamp> {
    let ordered = |at: Timestamp, phase| Some(at.plus_seconds(run.pinned.as_ref()?.spec.task_seconds(phase)));
    match run.status {
        Status::Applying => ordered(run.apply.as_ref()?.ordered_at, Phase::Apply),
        Status::Planning if run.has_merged_plan() => None,
        Status::Planning => ordered(run.plan_ordered_at?, Phase::Plan),
        _ => run.plan.as_ref().map(|plan| plan.expires_at),
    }
}

impl OpenRunStats {
    /// Adds an open run.
    pub(crate) fn add(&mut self, run: &Run, now: Timestamp) {
        self.open += 1;
        if run.status == Status::Queued {
            *self.queues.entry(run.workspace.clone()).or_default() += 1;
        }
        if run.holds_lock() {
            let since = run.on_merge.as_ref().map_or(run.plan_ordered_at, |on_merge| on_merge.evaluated_at);
            let since = since.unwrap_or(run.updated_at);
            self.longest_held = self.longest_held.max(since.seconds_until(now));
            self.overdue = self.overdue.max(due(run).map_or(0, |due| due.seconds_until(now)));
        }
    }

    /// The measurements. Zeros are emitted too: their absence shows that no sweep ran.
    pub(crate) fn measurements(&self) -> [Measurement; 6] {
        [
            (Metric::Sweeps, 1),
            (Metric::RunsOpen, self.open),
            (Metric::RunsInLine, self.queues.values().sum()),
            (Metric::LongestLine, self.queues.values().copied().max().unwrap_or_default()),
            (Metric::LockHeldLongest, self.longest_held),
            (Metric::LockOverdue, self.overdue),
        ]
        .map(|(metric, value)| Measurement::of(metric, f64::from(value)))
    }
}
