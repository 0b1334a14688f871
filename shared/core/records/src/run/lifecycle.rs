//! The statuses of a run, and the table of allowed transitions (`R2`).

use plangate_base::types::Kind;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The status of a run. The last seven are final.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "common.v1.status")]
pub enum Status {
    /// The run is recorded. Its workflow has not admitted it yet.
    Proposed,
    /// The run waits for the lock of its workspace.
    Queued,
    /// The engine makes the plan. An applicable run holds the lock from here until it ends, unless it awaits a merge.
    Planning,
    /// The plan exists. It is projected, and the guardrails evaluate it.
    Evaluating,
    /// The run is eligible for automatic approval, and the reviewer examines it.
    Reviewing,
    /// The run waits for a person's decision.
    AwaitingApproval,
    /// The run was approved.
    Approved,
    /// The work order of the apply is written. Until a runner has claimed it, the run can be canceled, or become `approved` again.
    Applying,
    /// The plan changes nothing (`R14`).
    NoChanges,
    /// The end of a plan-only run, or of a pull request's plan that no merge will apply. The projection and the result of
    /// the guardrails exist.
    Planned,
    /// The approved plan was applied.
    Applied,
    /// A person rejected the run.
    Rejected,
    /// The plan expired before a person decided (`R13`).
    Expired,
    /// The run failed. The record contains the reason.
    Failed,
    /// The run was canceled before its apply.
    Canceled,
}

impl Status {
    /// All statuses.
    pub const ALL: &'static [Self] = &[
        Self::Proposed,
        Self::Queued,
        Self::Planning,
        Self::Evaluating,
        Self::Reviewing,
        Self::AwaitingApproval,
        Self::Approved,
        Self::Applying,
        Self::NoChanges,
        Self::Planned,
        Self::Applied,
        Self::Rejected,
        Self::Expired,
        Self::Failed,
        Self::Canceled,
    ];

    /// Whether this status is final.
    pub const fn is_terminal(self) -> bool {
        matches!(
            self,
            Self::NoChanges
                | Self::Planned
                | Self::Applied
                | Self::Rejected
                | Self::Expired
                | Self::Failed
                | Self::Canceled
        )
    }

    /// Whether an applicable run with this status holds the lock of its workspace (`R3`), if it was ever granted that.
    pub const fn holds_lock(self) -> bool {
        matches!(
            self,
            Self::Planning
                | Self::Evaluating
                | Self::Reviewing
                | Self::AwaitingApproval
                | Self::Approved
                | Self::Applying
        )
    }

    /// The stored name.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Proposed => "proposed",
            Self::Queued => "queued",
            Self::Planning => "planning",
            Self::Evaluating => "evaluating",
            Self::Reviewing => "reviewing",
            Self::AwaitingApproval => "awaiting_approval",
            Self::Approved => "approved",
            Self::Applying => "applying",
            Self::NoChanges => "no_changes",
            Self::Planned => "planned",
            Self::Applied => "applied",
            Self::Rejected => "rejected",
            Self::Expired => "expired",
            Self::Failed => "failed",
            Self::Canceled => "canceled",
        }
    }
}

impl std::fmt::Display for Status {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.as_str())
    }
}

/// The allowed transitions: from, to, and whether a plan-only run may take it. Every transition to `failed` is allowed
/// for plan-only runs too, because an edited record can be plan-only in any status and must still be able to fail. If it was edited
/// during the apply, the run ends as `applied`, because that is what happened.
pub const TRANSITIONS: &[(Status, Status, bool)] = {
    use Status as S;
    &[
        (S::Proposed, S::Queued, false),
        (S::Proposed, S::Planning, true),
        (S::Proposed, S::Failed, true),
        (S::Proposed, S::Canceled, true),
        (S::Queued, S::Planning, false),
        (S::Queued, S::Failed, true),
        (S::Queued, S::Canceled, false),
        (S::Planning, S::Evaluating, true),
        (S::Planning, S::Failed, true),
        (S::Planning, S::Canceled, true),
        (S::Evaluating, S::NoChanges, true),
        (S::Evaluating, S::Planned, true),
        (S::Evaluating, S::Reviewing, false),
        (S::Evaluating, S::AwaitingApproval, false),
        (S::Evaluating, S::Failed, true),
        (S::Evaluating, S::Expired, false),
        (S::Evaluating, S::Canceled, true),
        (S::Reviewing, S::AwaitingApproval, false),
        (S::Reviewing, S::Approved, false),
        (S::Reviewing, S::Failed, true),
        (S::Reviewing, S::Expired, false),
        (S::Reviewing, S::Canceled, false),
        (S::AwaitingApproval, S::Approved, false),
        (S::AwaitingApproval, S::Rejected, false),
        (S::AwaitingApproval, S::Expired, false),
        (S::AwaitingApproval, S::Failed, true),
        (S::AwaitingApproval, S::Canceled, false),
        (S::Approved, S::Applying, false),
        (S::Approved, S::Expired, false),
        (S::Approved, S::Failed, true),
        (S::Approved, S::Canceled, false),
        // Only while no runner has the claim: see `recall`.
        (S::Applying, S::Approved, false),
        (S::Applying, S::Applied, true),
        (S::Applying, S::Failed, true),
    ]
};

/// The further transitions of a run that its merge applies: from, to, and whether they come after the merge. Before it, the run
/// otherwise takes only those of a plan-only run.
pub const MERGE_TRANSITIONS: &[(Status, Status, bool)] = {
    use Status as S;
    &[
        (S::Evaluating, S::AwaitingApproval, false),
        (S::AwaitingApproval, S::Planned, false),
        (S::AwaitingApproval, S::Rejected, false),
        (S::AwaitingApproval, S::Canceled, false),
        // The merge proposes it again, so that it waits for the lock as any other run does.
        (S::AwaitingApproval, S::Proposed, false),
        (S::Evaluating, S::Approved, true),
    ]
};

/// A transition that the table does not allow.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a run of kind `{kind}` cannot change from status `{from}` to `{to}`")]
pub struct TransitionError {
    /// The kind of the run.
    pub kind: Kind,
    /// The current status.
    pub from: Status,
    /// The requested status.
    pub to: Status,
}

/// Checks a transition (`R2`, `R6`, `R7`). A run never leaves a final status, and a plan-only run never reaches
/// approval or apply.
///
/// # Errors
/// The transition is not allowed.
pub fn check(kind: Kind, from: Status, to: Status) -> Result<(), TransitionError> {
    let allowed =
        TRANSITIONS.iter().any(|(f, t, plan_only)| *f == from && *t == to && (kind == Kind::Applicable || *plan_only));
    // An applicable run needs a decision, so only a plan-only run ends as `planned`.
    if allowed && !(kind == Kind::Applicable && to == Status::Planned) {
        Ok(())
    } else {
        Err(TransitionError { kind, from, to })
    }
}

/// As [`check`], for a run that its merge applies. Until then it never reaches the queue, a decision or the apply.
///
/// # Errors
/// The transition is not allowed.
pub fn check_on_merge(is_merged: bool, from: Status, to: Status) -> Result<(), TransitionError> {
    let usual = check(if is_merged { Kind::Applicable } else { Kind::PlanOnly }, from, to);
    if usual.is_ok() || MERGE_TRANSITIONS.contains(&(from, to, is_merged)) {
        Ok(())
    } else {
        Err(TransitionError { kind: Kind::Applicable, from, to })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_its_merge_takes_a_run_to_the_queue_a_decision_or_the_apply() {
        for from in Status::ALL {
            for to in [Status::Queued, Status::Reviewing, Status::Approved, Status::Applying] {
                assert!(check_on_merge(false, *from, to).is_err(), "{from} to {to}");
            }
            assert!(check_on_merge(true, *from, Status::Proposed).is_err(), "{from}");
            assert!(check_on_merge(true, *from, Status::Planned).is_err(), "{from}");
        }
        assert!(check_on_merge(false, Status::AwaitingApproval, Status::Proposed).is_ok());
        assert!(check_on_merge(true, Status::Evaluating, Status::Approved).is_ok());
    }

    fn reachable(kind: Kind) -> Vec<Status> {
        let mut seen = vec![Status::Proposed];
        let mut next = 0;
        while next < seen.len() {
            let from = seen[next];
            next += 1;
            for to in Status::ALL {
                if check(kind, from, *to).is_ok() && !seen.contains(to) {
                    seen.push(*to);
                }
            }
        }
        seen
    }

    #[test]
    fn a_terminal_status_is_never_left_and_every_other_can_end() {
        for kind in [Kind::Applicable, Kind::PlanOnly] {
            for from in reachable(kind) {
                let exits = Status::ALL.iter().filter(|to| check(kind, from, **to).is_ok()).count();
                assert_eq!(exits == 0, from.is_terminal(), "{kind} {from}");
                if !from.is_terminal() {
                    assert!(check(kind, from, Status::Failed).is_ok(), "{kind} {from} cannot fail");
                }
            }
        }
    }

    #[test]
    fn a_run_of_any_kind_can_fail_in_every_status() {
        for from in Status::ALL.iter().filter(|status| !status.is_terminal()) {
            for kind in [Kind::Applicable, Kind::PlanOnly] {
                assert!(check(kind, *from, Status::Failed).is_ok(), "{kind} {from}");
            }
        }
    }

    #[test]
    fn a_plan_only_run_cannot_be_approved_or_applied_under_any_input() {
        let reached = reachable(Kind::PlanOnly);
        for never in [
            Status::Queued,
            Status::Reviewing,
            Status::AwaitingApproval,
            Status::Approved,
            Status::Applying,
            Status::Applied,
        ] {
            assert!(!reached.contains(&never), "plan-only reached {never}");
        }
        assert!(!reachable(Kind::Applicable).contains(&Status::Planned));
    }

    #[test]
    fn only_an_approved_run_is_applied() {
        let before: Vec<_> =
            Status::ALL.iter().filter(|s| check(Kind::Applicable, **s, Status::Applying).is_ok()).collect();
        assert_eq!(before, [&Status::Approved]);
        let before: Vec<_> =
            Status::ALL.iter().filter(|s| check(Kind::Applicable, **s, Status::Applied).is_ok()).collect();
        assert_eq!(before, [&Status::Applying]);
        assert!(
            check(Kind::Applicable, Status::Applying, Status::Canceled).is_err(),
            "a cancel recalls the apply first"
        );
    }

    #[test]
    fn a_status_is_displayed_as_it_is_stored() {
        for status in Status::ALL {
            assert_eq!(serde_json::to_string(status).unwrap(), format!("\"{status}\""));
        }
    }
}
