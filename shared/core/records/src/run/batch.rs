//! The runs behind one button in Slack. A button's value is too short for them, so it has the digest of this list.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use serde::{Deserialize, Serialize};

use crate::run::Run;

/// The most runs that one action decides.
pub const MAX_BATCH_RUNS: usize = 100;

/// Exactly what a message has shown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RunBatch {
    /// The channel of the message.
    pub channel: String,
    /// At most [`MAX_BATCH_RUNS`].
    pub runs: Vec<BatchedRun>,
}

/// A run as it was shown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BatchedRun {
    /// The run.
    pub id: RunId,
    /// The name of its workspace.
    pub workspace: String,
    /// The digest of its redacted plan.
    pub projection: Digest,
    /// The number of its findings, which can grow while it waits.
    pub findings: u64,
}

impl RunBatch {
    /// Takes the first [`MAX_BATCH_RUNS`] runs that have a plan.
    pub fn new<'r>(channel: &str, runs: impl IntoIterator<Item = &'r Run>) -> Self {
        let runs = runs.into_iter().filter_map(|run| {
            Some(BatchedRun {
                id: run.id.clone(),
                workspace: run.workspace_name().to_owned(),
                projection: run.projection.as_ref()?.object.digest,
                findings: run.findings_total(),
            })
        });
        Self { channel: channel.to_owned(), runs: runs.take(MAX_BATCH_RUNS).collect() }
    }

    /// Takes the first [`MAX_BATCH_RUNS`] of runs that have ended, with or without a plan. No decision can use such a batch.
    pub fn of_ended<'r>(channel: &str, runs: impl IntoIterator<Item = &'r Run>) -> Self {
        let runs = runs.into_iter().map(|run| BatchedRun {
            id: run.id.clone(),
            workspace: run.workspace_name().to_owned(),
            projection: run.bundle.digest,
            findings: 0,
        });
        Self { channel: channel.to_owned(), runs: runs.take(MAX_BATCH_RUNS).collect() }
    }

    /// Identifies the batch by its content.
    pub fn digest(&self) -> Digest {
        Digest::of(&serde_json::to_vec(self).unwrap_or_default())
    }
}
