//! What is missing before a pull request can be applied in a workspace, in words with the next step.

use crate::config::pull_requests::{ApplyTime, Requirement};
use crate::pull_request::command::listed;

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

/// What the requirements refer to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Readiness<'a> {
    /// Whether another person than the author has approved the newest commit.
    pub is_approved: bool,
    /// Whether somebody's newest review requests changes.
    pub changes_requested: bool,
    /// Whether the forge's own rules ask for a further review.
    pub review_required: bool,
    /// Whether the target branch has commits that the pull request lacks.
    pub is_behind: bool,
    /// The other checks of the newest commit that are not done yet.
    pub pending_checks: &'a [String],
    /// Those that have failed.
    pub failed_checks: &'a [String],
}

/// Why this is not the time for an apply. `None` if it is.
#[must_use]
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

/// The requirements that are not met, in their fixed order.
#[must_use]
pub fn missing(require: &[Requirement], ready: &Readiness<'_>, target_branch: &str) -> Vec<String> {
    let mut missing = Vec::new();
    if require.contains(&Requirement::ApprovedReview) {
        if ready.changes_requested {
            missing.push("A reviewer has requested changes. Address them, then request another review.".to_owned());
        } else if !ready.is_approved {
            let text = "The latest commit needs a review from someone other than its authors.";
            missing.push(text.to_owned());
        } else if ready.review_required {
            missing.push("The repository's rules require another review, for example from a code owner.".to_owned());
        }
    }
    if require.contains(&Requirement::UpToDate) && ready.is_behind {
        let branch = listed(&[target_branch]);
        missing.push(format!("{branch} has newer commits. Update the pull request, and wait for the new plan."));
    }
    if require.contains(&Requirement::ChecksPassed) {
        let names = |checks: &[String]| listed(&checks.iter().map(String::as_str).collect::<Vec<_>>());
        if !ready.failed_checks.is_empty() {
            missing.push(format!("Checks have failed: {}. Fix or rerun them.", names(ready.failed_checks)));
        }
        if !ready.pending_checks.is_empty() {
            missing.push(format!("Checks are pending: {}. Wait for them to finish.", names(ready.pending_checks)));
        }
    }
    missing
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    const EVERYTHING: [Requirement; 3] =
        [Requirement::ApprovedReview, Requirement::UpToDate, Requirement::ChecksPassed];

    const READY: Readiness<'_> = Readiness {
        is_approved: true,
        changes_requested: false,
        review_required: false,
        is_behind: false,
        pending_checks: &[],
        failed_checks: &[],
    };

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

    #[test]
    fn everything_that_is_missing_is_named_with_the_next_step() {
        assert!(missing(&EVERYTHING, &READY, "main").is_empty());
        let checks = ["build".to_owned(), "a`b".to_owned()];
        let ready = Readiness {
            is_approved: false,
            is_behind: true,
            pending_checks: &checks[..1],
            failed_checks: &checks[1..],
            ..READY
        };
        let found = missing(&EVERYTHING, &ready, "main").join("\n");
        assert_eq!(
            found,
            "The latest commit needs a review from someone other than its authors.\n\
             `main` has newer commits. Update the pull request, and wait for the new plan.\n\
             Checks have failed: `a'b`. Fix or rerun them.\n\
             Checks are pending: `build`. Wait for them to finish."
        );
        let ready = Readiness { changes_requested: true, ..READY };
        assert!(missing(&EVERYTHING, &ready, "main").join("").starts_with("A reviewer has requested changes."));
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 300, rng_seed: RngSeed::Fixed(0x706c_616e), failure_persistence: None, ..ProptestConfig::default()
        })]

        /// Something is missing exactly if a requirement is not met, and a requirement that nobody has set never matters.
        #[test]
        fn only_what_is_required_can_be_missing(
            required in any::<[bool; 3]>(),
            (is_approved, changes_requested, is_behind) in any::<(bool, bool, bool)>(),
            pending_checks in prop::collection::vec("[a-z]{1,5}", 0..3),
            failed_checks in prop::collection::vec("[a-z]{1,5}", 0..3),
        ) {
            let require: Vec<_> = EVERYTHING.into_iter().zip(required).filter(|(_, on)| *on).map(|(one, _)| one).collect();
            let checks_passed = pending_checks.is_empty() && failed_checks.is_empty();
            let met = [is_approved && !changes_requested, !is_behind, checks_passed];
            let (pending_checks, failed_checks) = (pending_checks.as_slice(), failed_checks.as_slice());
            let ready = Readiness { is_approved, changes_requested, review_required: false, is_behind, pending_checks, failed_checks };
            let is_ready = required.iter().zip(met).all(|(required, met)| met || !required);
            prop_assert_eq!(missing(&require, &ready, "main").is_empty(), is_ready);
        }
    }
}
