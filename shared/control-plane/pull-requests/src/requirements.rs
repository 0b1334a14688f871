//! Whether the reviews and checks of a pull request meet what a workspace requires. It only computes.

use std::collections::BTreeSet;

use plangate_api::{Step, StepCode};
use plangate_base::display::inert;
use plangate_base::purpose::CommitId;
use plangate_git_hosts::{CallError, Check, CheckState, Checks};
use plangate_records::pull_request::command::listed;
use plangate_records::settings::pull_requests::{ALL_CHECKS, ApplyTime, PullRequestRules, Requirement};

/// The reviews and checks of a pull request.
#[derive(Debug, Clone)]
pub(crate) struct ReviewState {
    pub(crate) readiness: plangate_git_hosts::Readiness,
    /// The checks of the merged commit. `None` before the merge, and if no workspace counts them.
    pub(crate) merge_checks: Option<Vec<Check>>,
    /// The commits whose checks these are.
    pub(crate) commits: BTreeSet<CommitId>,
}

/// Whether the reviews meet the requirement `approved-review`.
pub(crate) fn is_approved(readiness: &plangate_git_hosts::Readiness) -> bool {
    !readiness.approved_by.is_empty() && !readiness.changes_requested && !readiness.review_required
}

/// What a workspace requires of one pull request.
#[derive(Debug, Default)]
pub(crate) struct Requirements<'a> {
    pub(crate) require: Vec<Requirement>,
    pub(crate) target_branch: &'a str,
    /// The checks of the pull request that count, unless all do.
    pub(crate) counted_checks: Option<Vec<&'a str>>,
    pub(crate) named_checks: Vec<&'a str>,
    /// Whether every check of the merged commit counts.
    pub(crate) counts_all_checks: bool,
    /// Whether a named check that does not exist is still to come. An older merge can predate the check.
    pub(crate) awaits_absent_checks: bool,
}

/// The requirements that are not met.
#[derive(Debug, Default)]
pub(crate) struct UnmetRequirements {
    /// Somebody has to act on these.
    pub(crate) missed: Vec<Step>,
    /// These are checks that have not ended.
    pub(crate) running: Vec<Step>,
}

impl<'a> Requirements<'a> {
    pub(crate) fn new(rules: &'a PullRequestRules, target_branch: &'a str) -> Self {
        // The merge itself brings the commits of the target branch.
        let is_moot = |one: &Requirement| rules.apply != ApplyTime::BeforeMerge && *one == Requirement::UpToDate;
        let merge_checks = || rules.merge_checks.iter().flatten().map(|name| name.as_str());
        Self {
            require: rules.require.iter().copied().filter(|one| !is_moot(one)).collect(),
            target_branch,
            counted_checks: rules.checks.as_ref().map(|names| names.iter().map(|name| name.as_str()).collect()),
            named_checks: merge_checks().filter(|name| *name != ALL_CHECKS).collect(),
            counts_all_checks: merge_checks().any(|name| name == ALL_CHECKS),
            awaits_absent_checks: true,
        }
    }

    /// Drops all requirements but one.
    pub(crate) fn only(mut self, kept: Requirement) -> Self {
        self.require.retain(|one| *one == kept);
        self
    }

    pub(crate) fn without(mut self, dropped: Requirement) -> Self {
        self.require.retain(|one| *one != dropped);
        self
    }

    pub(crate) fn counts_merge_checks(&self) -> bool {
        self.require.contains(&Requirement::ChecksPassed) && (self.counts_all_checks || !self.named_checks.is_empty())
    }

    pub(crate) fn unmet(&self, state: Option<&Result<ReviewState, CallError>>) -> UnmetRequirements {
        let unreadable = |code: &str| {
            let why = format!("plangate cannot read the reviews and checks (`{}`).", inert(code));
            let step = Step::new(StepCode::Configure, "ask an administrator to investigate.").with_detail(why);
            UnmetRequirements { missed: vec![step], running: Vec::new() }
        };
        let ReviewState { readiness, merge_checks, .. } = match state {
            _ if self.require.is_empty() => return UnmetRequirements::default(),
            Some(Ok(state)) => state,
            Some(Err(error)) => return unreadable(error.code()),
            None => return unreadable("not_read"),
        };

        let mut unmet = UnmetRequirements::default();
        if self.require.contains(&Requirement::ApprovedReview) {
            unmet.missed.extend(missing_review(readiness));
        }
        if self.require.contains(&Requirement::UpToDate) && readiness.is_behind {
            let why = format!("{} has newer commits.", listed(&[self.target_branch]));
            unmet.missed.push(Step::new(StepCode::UpdateBranch, "update the branch.").with_detail(why));
        }
        if self.require.contains(&Requirement::ChecksPassed) {
            let names = |checks: &[String]| listed(&Vec::from_iter(checks.iter().map(String::as_str)));
            match self.own_checks(&readiness.checks) {
                Checks::Failed(failed) => unmet.missed.push(fix_checks(&names(&failed))),
                Checks::Pending(pending) => unmet.running.push(wait_for_checks(&names(&pending))),
                Checks::Passed => {}
            }
        }

        if let Some(checks) = merge_checks.as_ref()
            && self.counts_merge_checks()
        {
            unmet.missed.extend(self.describe(checks, CheckState::Failed, fix_checks));
            unmet.running.extend(self.describe(checks, CheckState::Pending, wait_for_checks));
        }
        unmet
    }

    /// Sums up those checks of the pull request itself that count.
    fn own_checks(&self, present: &[Check]) -> Checks {
        let is_absent = |name: &&&str| self.awaits_absent_checks && present.iter().all(|check| check.name != **name);
        let absent = self.counted_checks.iter().flatten().filter(is_absent);
        let absent = absent.map(|name| Check { name: (*name).to_owned(), state: CheckState::Pending });
        Checks::sum_up(&Vec::from_iter(present.iter().cloned().chain(absent)), self.counted_checks.as_deref())
    }

    /// Names the checks of the merged commit that count and have `state`.
    fn describe(&self, checks: &[Check], state: CheckState, step: fn(&str) -> Step) -> Option<Step> {
        let counts = |check: &&Check| {
            self.counts_all_checks && !check.is_planning_job() || self.named_checks.contains(&check.name.as_str())
        };
        let mut names: BTreeSet<&str> = checks
            .iter()
            .filter(counts)
            .filter(|check| check.state == state)
            .map(|check| check.name.as_str())
            .collect();
        if state == CheckState::Pending && self.awaits_absent_checks {
            names.extend(self.named_checks.iter().filter(|name| checks.iter().all(|check| check.name != **name)));
        }

        let why = match self.counts_all_checks {
            true => "All checks on the merged commit must pass, because `pull_requests.merge_checks` has `*`.",
            false => "`pull_requests.merge_checks` requires them on the merged commit.",
        };
        (!names.is_empty()).then(|| step(&listed(&Vec::from_iter(names))).with_detail(why))
    }
}

/// The review that the requirement `approved-review` asks for, while there is none.
pub(crate) fn plain_review() -> Step {
    Step::new(StepCode::Review, "someone who is not an author reviews the latest commit.")
}

fn missing_review(readiness: &plangate_git_hosts::Readiness) -> Option<Step> {
    if readiness.changes_requested {
        let step = Step::new(StepCode::Correct, "correct the change, and ask for another review.");
        return Some(step.with_detail("A reviewer has requested changes."));
    }
    if readiness.approved_by.is_empty() {
        return Some(plain_review());
    }
    let another = Step::new(StepCode::Review, "ask for another review, for example from a code owner.");
    readiness.review_required.then(|| another.with_detail("The repository's rules require one."))
}

fn fix_checks(names: &str) -> Step {
    Step::new(StepCode::FixChecks, format!("fix or rerun the failed checks: {names}."))
}

fn wait_for_checks(names: &str) -> Step {
    Step::new(StepCode::Wait, format!("wait for the pending checks: {names}."))
}
