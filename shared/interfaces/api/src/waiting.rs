//! What a run can wait for: the run that holds the lock, a quarantine, a freeze, the hours of applies.

use plangate_base::ids::{Person, RunId};
use plangate_base::schema;
use plangate_base::time::Timestamp;
use plangate_policy::apply_hours::{Calendar, HoursStatus};
use plangate_records::run::lifecycle::Status;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The queue of a workspace, as one run sees it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Queue")]
pub struct QueueView {
    /// The position of the run in the queue. The first gets the lock next. Absent if the run is not queued.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<schema::Count>", range(min = 1))]
    pub position: Option<u64>,
    /// The number of queued runs.
    pub length: u64,
    /// The run that holds the lock, if it is another one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub holder: Option<LockHolder>,
    /// The quarantine, if one is blocking the queue.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub quarantine: Option<QuarantineView>,
}

/// A run that holds the lock of its workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.LockHolder")]
pub struct LockHolder {
    /// The run.
    pub run: RunId,
    /// The person or bot that proposed the run.
    pub proposer: Person,
    /// The person on whose behalf the bot proposed the run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub on_behalf_of: Option<Person>,
    /// The status of the run.
    pub status: Status,
    /// The time at which the run entered this status.
    pub since: Timestamp,
}

/// The quarantine of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Quarantine")]
pub struct QuarantineView {
    /// The run whose apply has an unknown result.
    pub run: RunId,
    /// The time at which the apply ended.
    pub since: Timestamp,
    /// The command that shows the evidence and how to lift the quarantine.
    pub command: String,
}

/// The hours in which the policy of a workspace allows applies.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ApplyHours")]
pub struct ApplyHoursView {
    /// Whether an apply can start now.
    pub open: bool,
    /// The time at which `open` changes, if that is within the next months.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub until: Option<Timestamp>,
    /// The time from which runs that can be applied are planned. Absent if they are planned immediately.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub plans_from: Option<Timestamp>,
}

impl ApplyHoursView {
    /// The hours at the time `now`.
    pub fn of(calendar: &Calendar, now: Timestamp) -> Self {
        let (open, until) = match calendar.at(now) {
            HoursStatus::Open { until } => (true, until),
            HoursStatus::Closed { until } => (false, Some(until)),
        };
        Self { open, until, plans_from: calendar.plans_from(now) }
    }

    /// Whether an apply may begin, as the core expresses it.
    pub const fn status(&self) -> HoursStatus {
        match self.until {
            Some(until) if !self.open => HoursStatus::Closed { until },
            until => HoursStatus::Open { until },
        }
    }
}

/// What is frozen: the whole installation (`gate`) or one workspace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum FreezeScope {
    /// The gate as a whole.
    Gate,
    /// One workspace.
    Workspace,
}

/// An active freeze.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Freeze")]
pub struct FreezeView {
    /// What is frozen: the whole installation (`gate`) or one workspace.
    pub scope: FreezeScope,
    /// Who set the freeze.
    pub by: String,
    /// When the freeze was set.
    pub at: Timestamp,
    /// The reason for the freeze.
    pub reason: String,
    /// What has set the freeze.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cause: Option<plangate_records::run::freeze::FreezeCause>,
    /// The command that lifts the freeze.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub lift: Option<String>,
}
