//! Drift: outside changes that an apply of the configuration would undo (`R55`). With any other changes, a workspace is only behind.
//!
//! A finding is identified by the digest of its redacted plan, so an unchanged finding is reported once.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::types::{Counts, RedactedPlanRecord};
use plangate_base::untrusted;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::failure::FailureReason;

schema_tag!(pub DriftSchema = "plangate.drift.v1");

/// Resources that the refresh of a plan has found changed or deleted outside plangate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.outside_edits")]
pub struct OutsideEdits {
    /// The first ten addresses with a change that no earlier plan has found. Ignored attributes and unclear changes do not count.
    pub resources: Vec<String>,
    /// The number of such resources.
    pub total: u64,
    /// Whether the plan undoes an outside change, new or not.
    pub undone: bool,
    /// Whether the run is a drift check of other files than the applied ones, so that not all of its changes undo drift.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub other_files: bool,
}

/// The outside change behind drift.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "common.v1.drift_cause")]
pub enum DriftCause {
    /// The refresh found a resource changed or deleted.
    Refresh,
    /// Somebody else has written the state since the last apply.
    StateWrite,
}

/// Changes that the drift check found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "drift.v1.finding")]
pub struct Finding {
    /// The digest of the check's redacted plan, which identifies the drift.
    pub projection: Digest,
    /// The number of changes.
    pub counts: Counts,
    /// The first drift check that found the changes. Its plan shows them.
    pub run: RunId,
    /// The time at which the changes were first found.
    pub since: Timestamp,
}

/// The result of a drift run, compared with the previous one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "word", rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "run.v1.drift")]
pub enum DriftStatus {
    /// No drift, as before.
    #[serde(deserialize_with = "untrusted::no_fields")]
    Nothing,
    /// New drift, or different drift from before.
    Found {
        /// The digest that identified the previous drift.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        previous: Option<Digest>,
    },
    /// The same drift as before. It was reported already.
    Standing {
        /// The first run that found it.
        first: RunId,
    },
    /// The drift is gone.
    Gone {
        /// The digest that identified the previous drift.
        previous: Digest,
    },
    /// No drift, but the plan has changes: the workspace is behind its files or their inputs.
    Behind {
        /// The first run that had the same changes, unless they are new.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        first: Option<RunId>,
        /// The digest that identified the previous drift, which is gone.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        previous: Option<Digest>,
    },
    /// The check failed. This is the first failure, or the reason is new.
    #[serde(deserialize_with = "untrusted::no_fields")]
    Failing,
    /// The check failed again for the same reason. That was reported already.
    StillFailing {
        /// The first run that failed.
        first: RunId,
    },
    /// No result: the state changed during the check, or another run was applied after this one was proposed.
    #[serde(deserialize_with = "untrusted::no_fields")]
    Unclear,
}

impl DriftStatus {
    /// Whether people are notified.
    pub const fn is_news(&self) -> bool {
        matches!(self, Self::Found { .. } | Self::Gone { .. } | Self::Behind { first: None, .. } | Self::Failing)
    }
}

/// A failure of the drift check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Failing {
    /// The reason.
    pub reason: FailureReason,
    /// The first run that failed for this reason.
    pub run: RunId,
    /// The time.
    pub since: Timestamp,
}

/// The drift of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "drift.v1", title = "The drift of a workspace")]
pub struct Drift {
    /// Always `plangate.drift.v1`.
    pub schema: DriftSchema,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The time of the last successful check.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub looked_at: Option<Timestamp>,
    /// The current drift, if there is any.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub finding: Option<Finding>,
    /// The changes of the last check, if they are no drift.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub behind: Option<Finding>,
    /// The failure, if the latest checks failed. Drift that an earlier check found is kept.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failing: Option<Failing>,
}

impl Drift {
    /// Records that `run` failed for `reason`. Returns the new record, and what has changed.
    pub fn after_failure(
        before: Option<&Self>,
        workspace: &WorkspaceId,
        run: &RunId,
        reason: FailureReason,
        now: Timestamp,
    ) -> (Self, DriftStatus) {
        let failing = before.and_then(|drift| drift.failing.as_ref()).filter(|failing| failing.reason == reason);
        let (failing, word) = match failing {
            Some(old) => (old.clone(), DriftStatus::StillFailing { first: old.run.clone() }),
            None => (Failing { reason, run: run.clone(), since: now }, DriftStatus::Failing),
        };
        let (looked_at, finding) = before.map_or((None, None), |drift| (drift.looked_at, drift.finding.clone()));
        let behind = before.and_then(|drift| drift.behind.clone());
        let (schema, workspace) = (DriftSchema::V1, workspace.clone());
        (Self { schema, workspace, looked_at, finding, behind, failing: Some(failing) }, word)
    }

    /// Records the result of `run`: the projection of the changes that it found, or `None` without drift. Returns the
    /// new record, and what has changed.
    pub fn after(
        before: Option<&Self>,
        workspace: &WorkspaceId,
        run: &RunId,
        found: Option<&RedactedPlanRecord>,
        now: Timestamp,
    ) -> (Self, DriftStatus) {
        let standing = before.and_then(|drift| drift.finding.as_ref());
        let (finding, word) = match (found, standing) {
            (None, None) => (None, DriftStatus::Nothing),
            (None, Some(old)) => (None, DriftStatus::Gone { previous: old.projection }),
            (Some(new), Some(old)) if new.object.digest == old.projection => {
                (Some(old.clone()), DriftStatus::Standing { first: old.run.clone() })
            }
            (Some(new), old) => {
                let finding =
                    Finding { projection: new.object.digest, counts: new.counts, run: run.clone(), since: now };
                (Some(finding), DriftStatus::Found { previous: old.map(|old| old.projection) })
            }
        };
        let (schema, workspace) = (DriftSchema::V1, workspace.clone());
        (Self { schema, workspace, looked_at: Some(now), finding, behind: None, failing: None }, word)
    }

    /// Records that the plan of `run` has `changes` that are no drift. Returns the new record, and what has changed.
    pub fn after_behind(
        before: Option<&Self>,
        workspace: &WorkspaceId,
        run: &RunId,
        changes: &RedactedPlanRecord,
        now: Timestamp,
    ) -> (Self, DriftStatus) {
        let projection = changes.object.digest;
        let same = before.and_then(|drift| drift.behind.clone()).filter(|old| old.projection == projection);
        let first = same.as_ref().map(|old| old.run.clone());
        let previous = before.and_then(|drift| Some(drift.finding.as_ref()?.projection));
        let behind =
            same.unwrap_or_else(|| Finding { projection, counts: changes.counts, run: run.clone(), since: now });
        let (record, _) = Self::after(before, workspace, run, None, now);
        (Self { behind: Some(behind), ..record }, DriftStatus::Behind { first, previous })
    }
}

/// The last drift check of a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "drift.v1.look")]
pub struct LastLook {
    /// The run.
    pub run: RunId,
    /// The time of its proposal.
    pub at: Timestamp,
}

/// The minimum time between two checks if the first one had no result, in seconds.
const SOON: u32 = 900;

impl LastLook {
    /// The time of the next check: `hours` later if this one had a result (`said`), and 15 minutes later if it had
    /// none.
    pub fn next(&self, hours: u16, said: bool) -> Timestamp {
        self.at.plus_seconds(if said { u32::from(hours) * 3600 } else { SOON })
    }
}

#[cfg(test)]
mod tests {
    use plangate_base::types::StoredObject;

    use super::*;

    fn projection(bytes: &[u8]) -> RedactedPlanRecord {
        let object = StoredObject {
            bucket: "exchange".into(),
            key: "projection".into(),
            version_id: None,
            digest: Digest::of(bytes),
            bytes: bytes.len() as u64,
        };
        RedactedPlanRecord {
            object,
            counts: Counts { update: 1, ..Counts::default() },
            format: Some(2),
            format_1: None,
        }
    }

    #[test]
    fn a_finding_is_reported_once_until_it_changes() {
        let now: Timestamp = "2026-11-30T05:00:00Z".parse().unwrap();
        let workspace = WorkspaceId::new([5; 10]);
        let (one, other) = (projection(b"one"), projection(b"other"));
        let mut standing = None;
        let mut look = |number: u8, found: Option<&RedactedPlanRecord>| {
            let run = RunId::new(now, [number; 10]);
            let (after, word) =
                Drift::after(standing.as_ref(), &workspace, &run, found, now.plus_seconds(number.into()));
            standing = Some(after.clone());
            (after, word)
        };
        assert_eq!(look(1, None).1, DriftStatus::Nothing);
        let (found, word) = look(2, Some(&one));
        assert_eq!(word, DriftStatus::Found { previous: None });
        let first = found.finding.clone().unwrap();
        for number in 3..6 {
            let (after, word) = look(number, Some(&one));
            assert_eq!(
                (after.finding.as_ref(), after.looked_at),
                (Some(&first), Some(now.plus_seconds(number.into())))
            );
            assert_eq!(word, DriftStatus::Standing { first: first.run.clone() });
            assert!(!word.is_news());
        }
        let (changed, word) = look(6, Some(&other));
        assert_eq!(word, DriftStatus::Found { previous: Some(first.projection) });
        assert_eq!(changed.finding.unwrap().projection, other.object.digest);
        assert_eq!(look(7, None).1, DriftStatus::Gone { previous: other.object.digest });
        assert_eq!(look(8, None).1, DriftStatus::Nothing);
    }

    #[test]
    fn a_failure_is_reported_once_for_each_reason_and_keeps_the_finding() {
        let now: Timestamp = "2026-11-30T05:00:00Z".parse().unwrap();
        let workspace = WorkspaceId::new([5; 10]);
        let run = |number: u8| RunId::new(now, [number; 10]);
        let one = projection(b"one");
        let (found, _) = Drift::after(None, &workspace, &run(1), Some(&one), now);
        let fails = |before: &Drift, number: u8, reason| {
            Drift::after_failure(Some(before), &workspace, &run(number), reason, now.plus_seconds(number.into()))
        };
        let (first, word) = fails(&found, 2, FailureReason::PlanErrored);
        assert_eq!((word, &first.finding, first.looked_at), (DriftStatus::Failing, &found.finding, found.looked_at));
        let (again, word) = fails(&first, 3, FailureReason::PlanErrored);
        assert_eq!((word, &again), (DriftStatus::StillFailing { first: run(2) }, &first));
        let (other, word) = fails(&again, 4, FailureReason::InitFailed);
        assert_eq!(word, DriftStatus::Failing);
        let (seen, word) = Drift::after(Some(&other), &workspace, &run(5), Some(&one), now);
        assert_eq!((word, seen.failing), (DriftStatus::Standing { first: run(1) }, None));
    }
}
