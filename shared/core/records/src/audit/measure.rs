//! Metrics: their names, units and dimensions, and the measurements that follow from an event.
//!
//! Each combination of dimensions is a metric that costs money. So a metric has the dimension of the control plane and
//! at most one more, with few values. Runs and workspaces are properties for searches, never dimensions.

mod events;
mod words;

use std::borrow::Cow;

use plangate_base::ids::{RunId, WorkspaceId};
use serde::{Deserialize, Serialize};

use crate::run::lifecycle::Status;
use crate::run::{Choice, Run};

pub use events::measured;
pub use words::{Class, Doubt, Outcome, Phase};

/// The namespace of the metrics of all control planes in an account.
pub const NAMESPACE: &str = "plangate";
/// The dimension that every metric has: the name of the control plane.
pub const GATE: &str = "Gate";

macro_rules! metrics {
    ($($(#[doc = $doc:literal])+ $name:ident = $text:literal, $unit:ident, $by:expr, $total:literal;)*) => {
        /// The metrics. Their names are stable, because alarms and dashboards outside plangate may use them.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum Metric {
            $($(#[doc = $doc])+ #[serde(rename = $text)] $name,)*
        }

        impl Metric {
            /// All metrics.
            pub const ALL: &'static [Self] = &[$(Self::$name,)*];

            /// The name.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$name => $text,)* }
            }

            /// The unit.
            pub const fn unit(self) -> Unit {
                match self { $(Self::$name => Unit::$unit,)* }
            }

            /// The second dimension, if there is one.
            pub const fn by(self) -> Option<By> {
                match self { $(Self::$name => $by,)* }
            }

            /// Whether the metric also exists without the second dimension.
            pub const fn total(self) -> bool {
                match self { $(Self::$name => $total,)* }
            }

            /// The meaning, in words for people.
            pub const fn meaning(self) -> &'static str {
                match self { $(Self::$name => concat!($($doc),+),)* }
            }
        }
    };
}

metrics! {
    /// Runs that were proposed.
    RunsProposed = "RunsProposed", Count, None, true;
    /// Runs that finished, each counted once. A merged plan that was outdated and planned again counts as `canceled`, and not
    /// in `RunsFailed`, unless its failure reason is `plan-file-mismatch`.
    RunsEnded = "RunsEnded", Count, Some(By::Status), true;
    /// Runs that failed. The metric's log line has the failure reason in `code`.
    RunsFailed = "RunsFailed", Count, Some(By::Class), false;
    /// Runs that the sweeper, a scheduled cleanup function, had to finish.
    RunsReaped = "RunsReaped", Count, None, true;
    /// The time from a run's proposal until the run finished. The time that a pull request was open is not included.
    TimeOfRun = "TimeOfRun", Seconds, Some(By::Status), false;
    /// The time that a run spent in a phase.
    TimeInPhase = "TimeInPhase", Seconds, Some(By::Phase), false;
    /// The time that a run waited in its workspace's queue (`line`), or for approval or rejection (`decision`).
    TimeWaiting = "TimeWaiting", Seconds, Some(By::Wait), false;
    /// Runs whose plan went through the policy checks. `eligible` means that the plan had no findings.
    GuardrailOutcomes = "GuardrailOutcomes", Count, Some(By::Eligibility), false;
    /// Reviews by the automated reviewer. If the run requires manual approval, the metric's log line has the cause in
    /// `code`.
    Reviews = "Reviews", Count, Some(By::Outcome), false;
    /// Approvals and rejections that decided a run, including auto-approvals.
    Decisions = "Decisions", Count, Some(By::Choice), false;
    /// API requests that returned an error. See docs/reference/reasons.md#api-errors.
    Refusals = "Refusals", Count, Some(By::Reason), true;
    /// Requests to the Slack, GitHub and GitLab endpoints that plangate refused.
    CallbacksRefused = "CallbacksRefused", Count, Some(By::Doubt), true;
    /// Messages that Slack, GitHub or GitLab did not accept.
    NotificationsFailed = "NotificationsFailed", Count, None, true;
    /// Times that a rate limit of GitHub or GitLab delayed a pull request.
    RateLimited = "RateLimited", Count, None, true;
    /// Workspaces that were quarantined, because the result of an apply is unknown.
    LocksClosed = "LocksClosed", Count, None, true;
    /// Applies after which the state was still locked.
    StatesLeftLocked = "StatesLeftLocked", Count, None, true;
    /// Lambda invocations that told the run's workflow to wait and retry (`Frozen`, `StillRunning`). These are not
    /// failures.
    StepsPutOff = "StepsPutOff", Count, Some(By::Function), false;
    /// Lambda invocations that returned an error. Crashes are not included; Lambda's own metrics count them.
    FunctionFailures = "FunctionFailures", Count, Some(By::Function), false;
    /// Completed passes of the sweeper, the scheduled function that cleans up stuck runs.
    Sweeps = "Sweeps", Count, None, true;
    /// Runs that the sweeper, a scheduled cleanup function, could not process.
    RunsNotSeenTo = "RunsNotSeenTo", Count, None, true;
    /// Runs that the sweeper could not process because a DynamoDB item is corrupt.
    ItemsUnreadable = "ItemsUnreadable", Count, None, true;
    /// Runs that have not finished, including those that wait for the merge of their pull request.
    RunsOpen = "RunsOpen", Count, None, true;
    /// Runs that are waiting in a workspace's queue.
    RunsInLine = "RunsInLine", Count, None, true;
    /// The number of runs in the longest workspace queue.
    LongestLine = "LongestLine", Count, None, true;
    /// How long the oldest workspace lock has been held.
    LockHeldLongest = "LockHeldLongest", Seconds, None, true;
    /// The longest time by which a run that holds a workspace lock has exceeded its time limit.
    LockOverdue = "LockOverdue", Seconds, None, true;
    /// Configuration changes that are waiting for a second administrator, counted every 15 minutes.
    ChangesWaiting = "ChangesWaiting", Count, None, true;
    /// The age of audit events when they reach the S3 archive.
    ArchiveLag = "ArchiveLag", Seconds, None, true;
    /// Audit events that the DynamoDB stream did not deliver to the archive.
    AuditGaps = "AuditGaps", Count, None, true;
    /// Audit events that were changed, replaced or removed.
    AuditTampering = "AuditTampering", Count, None, true;
}

/// A unit, with the name that CloudWatch uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Unit {
    /// A number of things.
    Count,
    /// A duration.
    Seconds,
}

/// The second dimension of a metric.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum By {
    /// The final status of a run.
    Status,
    /// The class of a failure.
    Class,
    /// A phase of a run.
    Phase,
    /// The reason for which a run waited.
    Wait,
    /// The result of the policy checks.
    Eligibility,
    /// The result of a review.
    Outcome,
    /// The decision.
    Choice,
    /// The stable code of a refusal.
    Reason,
    /// The reason for which a request to the Slack endpoint was refused.
    Doubt,
    /// A function.
    Function,
}

impl By {
    /// The name of the dimension.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Status => "Status",
            Self::Class => "Class",
            Self::Phase => "Phase",
            Self::Wait => "For",
            Self::Eligibility | Self::Outcome => "Outcome",
            Self::Choice => "Choice",
            Self::Reason | Self::Doubt => "Reason",
            Self::Function => "Function",
        }
    }

    /// The values of the dimension. `None` if another crate defines them.
    pub fn values(self) -> Option<Vec<&'static str>> {
        Some(match self {
            Self::Status => Status::ALL.iter().filter(|s| s.is_terminal()).map(|s| s.as_str()).collect(),
            Self::Class => Class::ALL.iter().map(|class| class.code()).collect(),
            Self::Phase => Phase::ALL.iter().map(|phase| phase.code()).collect(),
            Self::Wait => vec![LINE, DECISION],
            Self::Eligibility => vec![ELIGIBLE, INELIGIBLE],
            Self::Outcome => Outcome::ALL.iter().map(|outcome| outcome.code()).collect(),
            Self::Choice => vec![choice(Choice::Approve), choice(Choice::Reject)],
            Self::Doubt => Doubt::ALL.iter().map(|doubt| doubt.code()).collect(),
            Self::Reason | Self::Function => return None,
        })
    }
}

const LINE: &str = "line";
const DECISION: &str = "decision";
const ELIGIBLE: &str = "eligible";
const INELIGIBLE: &str = "ineligible";

const fn choice(choice: Choice) -> &'static str {
    match choice {
        Choice::Approve => "approve",
        Choice::Reject => "reject",
    }
}

/// A measurement. It contains ids and stable codes, never a value of the managed infrastructure.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Measurement {
    /// The metric.
    pub metric: Metric,
    /// The value, in the unit of the metric.
    pub value: f64,
    /// The value of the dimension that [`Metric::by`] names.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub by: Option<Cow<'static, str>>,
    /// The run, if the measurement is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The workspace, if the measurement is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub workspace: Option<WorkspaceId>,
    /// The stable code behind the measurement, if it is more precise than the dimension.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub code: Option<Cow<'static, str>>,
}

impl Measurement {
    /// A measurement without a second dimension.
    pub const fn of(metric: Metric, value: f64) -> Self {
        Self { metric, value, by: None, run: None, workspace: None, code: None }
    }

    /// A measurement with a value of the second dimension.
    pub const fn by(metric: Metric, value: f64, by: &'static str) -> Self {
        Self { metric, value, by: Some(Cow::Borrowed(by)), run: None, workspace: None, code: None }
    }

    /// A refused request.
    pub const fn refusal(reason: &'static str) -> Self {
        Self::by(Metric::Refusals, 1.0, reason)
    }

    /// A refused request to the Slack endpoint.
    pub const fn doubt(doubt: Doubt) -> Self {
        Self::by(Metric::CallbacksRefused, 1.0, doubt.code())
    }

    /// A function call that ended with the error `error`. If `is_expected_wait` is set, the workflow waits and retries,
    /// so it is no failure.
    pub fn of_call(function: String, error: &'static str, is_expected_wait: bool) -> Self {
        let metric = if is_expected_wait { Metric::StepsPutOff } else { Metric::FunctionFailures };
        let (by, code) = (Some(Cow::Owned(function)), Some(Cow::Borrowed(error)));
        Self { metric, value: 1.0, by, run: None, workspace: None, code }
    }

    fn about(mut self, run: &Run) -> Self {
        self.run = Some(run.id.clone());
        self.workspace = Some(run.workspace.clone());
        self
    }

    fn with_code(mut self, code: &'static str) -> Self {
        self.code = Some(Cow::Borrowed(code));
        self
    }
}

#[cfg(test)]
mod tests;
