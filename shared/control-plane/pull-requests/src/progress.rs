//! When only runs have moved on, a reconciliation reuses the reviews and the history that the one before it has read.
//!
//! Whatever lets a change through reads them afresh: a command, a proposal, an approval, the check before an apply, and the end of a pause.

use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};

use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::ports::store::Store;
use plangate_control::pull_requests::records::LeasedPullRequest;
use plangate_control::workspaces::pauses::WorkspacePause;
use plangate_git_hosts::PullRequestFacts;
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::inbox::Inbox;
use crate::situation::Situation;
use crate::survey::responses::Responses;

/// How many pull requests a process remembers.
const MAX_PULL_REQUESTS: usize = 16;

/// How long responses are reused, in seconds. The webhook of a change may be lost.
const MAX_AGE_SECONDS: u32 = 15 * 60;

/// Why a pull request is reconciled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Occasion {
    /// Its record asks for it.
    Due,
    /// A webhook, a report, or a run of another pull request.
    Event,
    /// Nothing but its own runs has changed.
    Progress,
}

/// What one reconciliation has learned from the forge.
pub(crate) struct Reading {
    pub(crate) id: PullRequestId,
    pub(crate) lease: u64,
    pub(crate) facts: PullRequestFacts,
    /// When the oldest of the responses was read.
    pub(crate) at: Timestamp,
    pub(crate) responses: Responses,
}

impl Reading {
    /// Whether the reconciliation that has `leased` the record can do with these responses.
    pub(crate) async fn suffices(
        &self,
        store: &dyn Store,
        leased: &LeasedPullRequest,
        inbox: &Inbox,
        situation: &Situation,
    ) -> Result<bool, Error> {
        // After another lease, some process has seen an event that this one has not.
        let is_current = self.lease + 1 == leased.number()
            && self.facts == situation.facts
            && self.at.seconds_until(situation.now) < MAX_AGE_SECONDS;
        let record = &leased.record;
        let has_command = record.accepted.is_some() || inbox.has_news(record);
        let mut counting = situation.runs.values().filter(|run| {
            record.runs.get(&run.workspace).is_none_or(|newest| *newest == run.id || !run.status.is_terminal())
        });
        let decides = situation.stage() == Stage::Open
            && situation.survey.unmerged.values().any(|runs| !runs.is_empty())
            || counting.any(|run| needs_decision(run, situation));
        if !is_current || has_command || decides {
            return Ok(false);
        }
        Ok(WorkspacePause::load_paused(store, &Vec::from_iter(situation.workspaces.keys())).await?.is_empty())
    }
}

fn needs_decision(run: &Run, situation: &Situation) -> bool {
    match run.status {
        Status::NoChanges | Status::Applying | Status::Applied => false,
        // After the merge, a plan leads to the proposal of its apply.
        _ if run.is_preview() => situation.stage() != Stage::Open,
        _ if run.awaits_merge() => true,
        // Its approvals can be reviews.
        Status::AwaitingApproval if run.on_merge.is_some() => true,
        Status::Proposed | Status::Queued | Status::Planning | Status::AwaitingApproval => false,
        Status::Approved => run.awaits_forge(situation.now),
        _ => true,
    }
}

/// The last reading of each pull request that this process has reconciled lately.
#[derive(Default)]
pub struct LastReadings(Mutex<VecDeque<Reading>>);

impl LastReadings {
    /// Creates it without any.
    pub const fn new() -> Self {
        Self(Mutex::new(VecDeque::new()))
    }

    /// Removes the reading, so that none is left if the reconciliation fails.
    pub(crate) fn take(&self, id: &PullRequestId) -> Option<Reading> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let position = all.iter().position(|reading| reading.id.is_same(id))?;
        all.remove(position)
    }

    pub(crate) fn keep(&self, reading: Reading) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.push_front(reading);
        all.truncate(MAX_PULL_REQUESTS);
    }
}
