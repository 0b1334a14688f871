//! Announcements of runs to other systems, one for each change of a run's status (`R54`). They contain ids, counts,
//! digests and codes, but no addresses, values, texts or names of persons.
//!
//! An announcement is derived from the run's chain of events and the immutable fields of its record. So an event always
//! results in the same announcement with the same id, even if it is sent twice.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::types::{Counts, Kind};
use plangate_findings::PolicyChecksRecord;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::audit::{AuditEvent, ChainHead, EventKind};
use crate::failure::FailureReason;
use crate::run::lifecycle::Status;
use crate::run::{Choice, Origin, Run};

/// The source, for event rules.
pub const SOURCE: &str = "plangate";

schema_tag!(pub AnnouncementSchema = "plangate.run-status.v1");

/// A change of a run's status: the `detail` of an EventBridge event. See docs/guides/events.md.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run-status.v1", title = "A run status event")]
pub struct Announcement {
    /// Always `plangate.run-status.v1`.
    pub schema: AnnouncementSchema,
    /// `RUN:SEQ`. An event that is delivered again has the same id.
    #[schemars(pattern("^run-[0-9a-hjkmnp-tv-z]{26}:[1-9][0-9]*$"))]
    pub id: String,
    /// The run.
    pub run: RunId,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// Whether the run can be applied.
    pub kind: Kind,
    /// What proposed the run.
    pub origin: Origin,
    /// The previous status. A new run has none.
    pub before: Option<Status>,
    /// The new status.
    pub after: Status,
    /// The time of the change.
    pub at: Timestamp,
    /// The digest of the redacted plan, if there is one yet.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub projection: Option<Digest>,
    /// The number of changes in the redacted plan.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub counts: Option<Counts>,
    /// The reason for a failure.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failure: Option<FailureReason>,
    /// The audit event that this event was derived from.
    pub event: ChainHead,
}

impl Announcement {
    /// The detail type, for event rules. Each status has its own.
    pub const fn detail_type(&self) -> &'static str {
        detail_type(self.after)
    }
}

/// The detail type of runs that change to `status`.
pub const fn detail_type(status: Status) -> &'static str {
    match status {
        Status::Proposed => "Run proposed",
        Status::Queued => "Run queued",
        Status::Planning => "Run planning",
        Status::Evaluating => "Run evaluating",
        Status::Reviewing => "Run reviewing",
        Status::AwaitingApproval => "Run awaiting approval",
        Status::Approved => "Run approved",
        Status::Applying => "Run applying",
        Status::NoChanges => "Run without changes",
        Status::Planned => "Run planned",
        Status::Applied => "Run applied",
        Status::Rejected => "Run rejected",
        Status::Expired => "Run expired",
        Status::Failed => "Run failed",
        Status::Canceled => "Run canceled",
    }
}

/// Reads the chain of a run from its first event, and returns an announcement for each change of the status.
#[derive(Debug)]
pub struct Announcer<'a> {
    run: &'a Run,
    kind: Kind,
    origin: Origin,
    awaits_merge: bool,
    status: Option<Status>,
    projection: Option<Digest>,
    counts: Option<Counts>,
}

impl<'a> Announcer<'a> {
    /// Starts at the beginning of the chain of `run`. It uses only immutable fields of the record.
    pub const fn new(run: &'a Run) -> Self {
        Self {
            run,
            kind: run.kind,
            origin: run.origin,
            awaits_merge: false,
            status: None,
            projection: None,
            counts: None,
        }
    }

    fn is_to_be_reviewed(&self, outcome: &PolicyChecksRecord) -> bool {
        !self.awaits_merge && !self.run.has_collected_decision() && self.run.is_to_be_reviewed(self.kind, outcome)
    }

    /// Reads the next event. `digest` is that of its bytes.
    pub fn next(&mut self, event: &AuditEvent, digest: Digest) -> Option<Announcement> {
        let mut failure = None;
        let after = match &event.what {
            EventKind::RunProposed { kind, origin, on_merge, .. } => {
                (self.kind, self.origin, self.awaits_merge) = (*kind, *origin, *on_merge);
                Status::Proposed
            }
            EventKind::MergeProposed { .. } => {
                self.awaits_merge = false;
                Status::Proposed
            }
            EventKind::RunQueued { .. } => Status::Queued,
            EventKind::RunAdmitted { .. } => Status::Planning,
            EventKind::PlanReceived { .. } => Status::Evaluating,
            EventKind::PlanProjected { projection, counts, .. } => {
                (self.projection, self.counts) = (Some(*projection), Some(*counts));
                return None;
            }
            EventKind::GuardrailsEvaluated { outcome, .. } if self.is_to_be_reviewed(outcome) => Status::Reviewing,
            EventKind::ApprovalRequested { .. } => Status::AwaitingApproval,
            EventKind::Decided { decision, .. } if decision.choice == Choice::Approve => Status::Approved,
            EventKind::ApplyOrdered { .. } | EventKind::ApplyResumed { .. } => Status::Applying,
            EventKind::ApplyRecalled { .. } => Status::Approved,
            EventKind::RunEnded { status, failure: why, .. } => {
                failure = why.as_ref().map(|why| why.reason);
                *status
            }
            // A rejection also ends the run, and `RunEnded` announces that.
            EventKind::GuardrailsEvaluated { .. }
            | EventKind::Decided { .. }
            | EventKind::PlanOrdered { .. }
            | EventKind::Reviewed { .. }
            | EventKind::ProvidersRecorded { .. }
            | EventKind::Agreed { .. }
            | EventKind::ReviewsRecorded { .. }
            | EventKind::ApprovalsCounted { .. }
            | EventKind::ApprovalRevoked { .. }
            | EventKind::DecisionWithoutEffect { .. }
            | EventKind::ApplyReceived { .. }
            | EventKind::NotificationFailed { .. }
            | EventKind::CancelRequested { .. }
            | EventKind::RunAnnotated { .. }
            | EventKind::RunDismissed { .. }
            | EventKind::BundlePurged { .. }
            | EventKind::RunOpened { .. }
            | EventKind::RunMerged { .. }
            | EventKind::RunClosed { .. }
            | EventKind::LockQuarantined { .. }
            | EventKind::LockAcknowledged { .. }
            | EventKind::BaselineConfirmed { .. }
            | EventKind::StateAdopted { .. }
            | EventKind::MigrationRecorded { .. }
            | EventKind::StateUnlocked { .. }
            | EventKind::ReservationEnded { .. }
            | EventKind::StopEnded { .. }
            | EventKind::PauseCauseAdded { .. }
            | EventKind::PauseCauseEnded { .. }
            | EventKind::ChangedOutsideGate { .. }
            | EventKind::ResourcesChangedOutside { .. }
            | EventKind::DriftFound { .. }
            | EventKind::DriftGone { .. }
            | EventKind::DriftNotSeen { .. }
            | EventKind::Frozen { .. }
            | EventKind::FreezeLifted { .. }
            | EventKind::DocumentChanged { .. }
            | EventKind::DocumentDeleted { .. }
            | EventKind::DocumentTransferred { .. }
            | EventKind::ChangeHeld { .. }
            | EventKind::ChangeAccepted { .. }
            | EventKind::ChangeDropped { .. }
            | EventKind::AutomaticApprovalSwitchedOn { .. }
            | EventKind::StrangerRefused { .. }
            | EventKind::StrangersLeftOut { .. } => return None,
        };
        let before = self.status.replace(after);
        Some(Announcement {
            schema: AnnouncementSchema::V1,
            id: format!("{}:{}", self.run.id, event.seq),
            run: self.run.id.clone(),
            workspace: self.run.workspace.clone(),
            kind: self.kind,
            origin: self.origin,
            before,
            after,
            at: event.at,
            projection: self.projection,
            counts: self.counts,
            failure,
            event: ChainHead { seq: event.seq, digest },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_status_has_its_own_detail_type() {
        let mut names: Vec<_> = Status::ALL.iter().map(|status| detail_type(*status)).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), Status::ALL.len());
        assert!(names.iter().all(|name| name.starts_with("Run ") && name.len() <= 128));
    }

    #[test]
    fn the_documentation_has_every_detail_type_and_field() {
        let page = include_str!("../../../../../docs/guides/events.md");
        let (_, document) = page.split_once("## What an event contains").unwrap();
        for status in Status::ALL {
            assert!(document.contains(&format!("`{}`", detail_type(*status))), "{status}");
        }
        let example = document.split("```json\n").nth(1).unwrap().split("```").next().unwrap();
        let read: Announcement = plangate_base::untrusted::parse("example", example.as_bytes(), 4096).unwrap();
        let fields = |json: &str| -> Vec<String> {
            let value: serde_json::Value = serde_json::from_str(json).unwrap();
            value.as_object().unwrap().keys().cloned().collect()
        };
        assert_eq!(fields(&serde_json::to_string(&read).unwrap()), fields(example), "no field is left out");
        assert_eq!(read.id, format!("{}:{}", read.run, read.event.seq));
    }
}
