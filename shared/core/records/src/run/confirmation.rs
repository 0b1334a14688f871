//! The confirmation of an apply: after it, a plan-only run of the same configuration finds no changes. This run has the plan role, because
//! the role that applied a change must not confirm it.

use plangate_base::ids::RunId;
use plangate_base::types::PlanOptions;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::failure::FailureReason;
use crate::run::Run;
use crate::run::lifecycle::Status;
use crate::run::state_tracker::StateComparison;

/// The plan-only runs that confirm an apply.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.confirmation")]
pub struct Confirmation {
    /// The runs in the order in which they were proposed. Each one replaces the previous run, which failed.
    pub runs: Vec<RunId>,
}

/// What the check of an apply says.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ConfirmationResult {
    /// It has not ended.
    Pending,
    /// There are no changes.
    Confirmed,
    /// The same configuration would still change something.
    Changes,
    /// Nothing, because the state or the values of the workspace have changed since the apply, or another apply was running.
    Unclear,
    /// Nothing, because the check failed or was canceled.
    Failed,
}

impl ConfirmationResult {
    /// What `check` says about the apply of `applied`.
    pub fn of(applied: &Run, check: &Run) -> Self {
        let reason = check.failure.as_ref().map(|failure| failure.reason);
        match check.status {
            status if !status.is_terminal() => Self::Pending,
            Status::NoChanges | Status::Planned if !follows(applied, check) => Self::Unclear,
            Status::Planned if !has_same_values(applied, check) => Self::Unclear,
            Status::NoChanges => Self::Confirmed,
            Status::Planned => Self::Changes,
            _ if reason == Some(FailureReason::StateMovedDuringPlan) => Self::Unclear,
            _ => Self::Failed,
        }
    }
}

/// Whether `check` has planned from the state that the apply has left, while no other apply was running.
fn follows(applied: &Run, check: &Run) -> bool {
    let left = applied.apply.as_ref().and_then(|apply| apply.state_after.as_ref());
    let read = check.plan.as_ref().map(|plan| &plan.state);
    left.is_some() && left == read && !matches!(check.compared, None | Some(StateComparison::Unclear))
}

/// Whether both plans had the same engine, and the same values from the workspace's document. People can change it between the two.
fn has_same_values(applied: &Run, check: &Run) -> bool {
    let (Some(before), Some(after)) = (&applied.pinned, &check.pinned) else { return false };
    let (before, after) = (&before.spec, &after.spec);
    before.engine == after.engine
        && before.variables == after.variables
        && before.var_files == after.var_files
        && before.secrets == after.secrets
}

impl Run {
    /// Whether a plan-only run has to check the apply of this run: the workspace asked for it when the run was planned, approvals are signed
    /// there, or the plan was partial.
    pub fn needs_confirmation(&self) -> bool {
        if self.unlocks() {
            return false;
        }
        let is_asked_for = self.pinned.as_ref().is_some_and(|pinned| pinned.spec.confirm_applies);
        is_asked_for || self.approvers().is_some() || self.options.is_partial()
    }

    /// The options of the plan that checks the apply of this run. It is a full one, and a replacement would be planned again each time.
    pub fn options_of_check(&self) -> PlanOptions {
        PlanOptions { destroy: self.options.destroy, refresh_only: self.options.refresh_only, ..PlanOptions::default() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::failure;
    use crate::state::StateIdentity;

    /// An applied run, and a check that has planned from the state that it has left.
    fn runs() -> (Run, Run) {
        let examples = include_str!("../../../../../docs/schemas/examples/run.v1.json");
        let runs: Vec<Run> = serde_json::from_str(examples).unwrap();
        let applied = runs.into_iter().find(|run| run.status == Status::Applied && run.plan.is_some()).unwrap();
        let mut check = Run { status: Status::NoChanges, apply: None, ..applied.clone() };
        check.compared = Some(StateComparison::AsKnown);
        check.plan.as_mut().unwrap().state = applied.apply.as_ref().unwrap().state_after.clone().unwrap();
        (applied, check)
    }

    #[test]
    fn a_check_counts_only_if_it_has_planned_from_what_the_apply_has_left() {
        let (applied, check) = runs();
        let of = |change: fn(&mut Run)| {
            let mut check = check.clone();
            change(&mut check);
            ConfirmationResult::of(&applied, &check)
        };
        assert_eq!(of(|_| {}), ConfirmationResult::Confirmed);
        assert_eq!(of(|check| check.status = Status::Planned), ConfirmationResult::Changes);
        assert_eq!(of(|check| check.status = Status::Planning), ConfirmationResult::Pending);
        assert_eq!(of(|check| check.status = Status::Canceled), ConfirmationResult::Failed);
        for status in [Status::NoChanges, Status::Planned] {
            let (mut another_state, mut during_an_apply) = (check.clone(), check.clone());
            another_state.plan.as_mut().unwrap().state = StateIdentity::None;
            during_an_apply.compared = Some(StateComparison::Unclear);
            for mut check in [another_state, during_an_apply] {
                check.status = status;
                assert_eq!(ConfirmationResult::of(&applied, &check), ConfirmationResult::Unclear);
            }
        }
        let with_other_values = |status| {
            let mut check = Run { status, ..check.clone() };
            check.pinned.as_mut().unwrap().spec.variables.insert("size".to_owned(), 3.into());
            ConfirmationResult::of(&applied, &check)
        };
        assert_eq!(with_other_values(Status::Planned), ConfirmationResult::Unclear);
        assert_eq!(with_other_values(Status::NoChanges), ConfirmationResult::Confirmed);
        for (reason, result) in [
            (FailureReason::StateMovedDuringPlan, ConfirmationResult::Unclear),
            (FailureReason::PlanTaskFailed, ConfirmationResult::Failed),
        ] {
            let check = Run { status: Status::Failed, failure: Some(failure(reason, "")), ..check.clone() };
            assert_eq!(ConfirmationResult::of(&applied, &check), result);
        }
    }
}
