//! When a pull request can be applied in a workspace.

use crate::settings::pull_requests::ApplyTime;

/// How far a pull request is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// It is open.
    Open,
    /// It was merged.
    Merged,
    /// It was closed without a merge.
    Closed,
}

/// Why this is not the time for an apply. `None` if it is.
pub const fn wrong_time(apply: ApplyTime, stage: Stage) -> Option<&'static str> {
    match (apply, stage) {
        (_, Stage::Merged) | (ApplyTime::BeforeMerge, Stage::Open) => None,
        (ApplyTime::AfterMerge, Stage::Open) => {
            Some("This workspace can only be applied after the merge. Merge the pull request, then repeat the command.")
        }
        (ApplyTime::OnMerge, Stage::Open) => Some("Only the merge applies this plan. Merge the pull request."),
        (_, Stage::Closed) => Some("The pull request was closed without merging. Reopen it, or open a new one."),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_workspace_has_its_time() {
        assert_eq!(wrong_time(ApplyTime::AfterMerge, Stage::Merged), None);
        assert_eq!(wrong_time(ApplyTime::BeforeMerge, Stage::Open), None);
        for (apply, stage, next) in [
            (ApplyTime::AfterMerge, Stage::Open, "Merge the pull request"),
            (ApplyTime::AfterMerge, Stage::Closed, "Reopen it"),
            (ApplyTime::BeforeMerge, Stage::Closed, "Reopen it"),
        ] {
            assert!(wrong_time(apply, stage).unwrap().contains(next), "{apply:?} {stage:?}");
        }
    }
}
