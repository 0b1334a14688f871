//! Whether the reviews and checks of a pull request meet what a workspace requires. It only computes.

use std::collections::BTreeSet;

use plangate_base::display::inert;
use plangate_base::purpose::CommitId;
use plangate_forge::{CallError, Check, CheckState, Checks};
use plangate_records::config::pull_requests::{ApplyTime, PullRequestRules, Requirement};
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::{Readiness, missing};

/// The reviews and checks of a pull request.
#[derive(Debug, Clone)]
pub(crate) struct ReviewState {
    pub(crate) readiness: plangate_forge::Readiness,
    /// The checks of the merged commit. `None` before the merge, and if no workspace counts them.
    pub(crate) merge_checks: Option<Vec<Check>>,
    /// The commits whose checks these are.
    pub(crate) commits: BTreeSet<CommitId>,
}

/// Whether the reviews meet the requirement `approved-review`.
pub(crate) fn is_approved(readiness: &plangate_forge::Readiness) -> bool {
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
    /// Whether every check of the merged commit counts, as before release 0.5.
    pub(crate) counts_all_checks: bool,
    /// Whether a named check that does not exist is still to come. An older merge can predate the check.
    pub(crate) awaits_absent_checks: bool,
}

/// The requirements that are not met, as messages.
#[derive(Debug, Default)]
pub(crate) struct UnmetRequirements {
    /// Somebody has to act on these.
    pub(crate) missed: Vec<String>,
    /// These are checks that have not ended.
    pub(crate) running: Vec<String>,
}

impl<'a> Requirements<'a> {
    pub(crate) fn new(rules: &'a PullRequestRules, target_branch: &'a str, counts_all_checks: bool) -> Self {
        // The merge itself brings the commits of the target branch.
        let is_moot = |one: &Requirement| rules.apply != ApplyTime::BeforeMerge && *one == Requirement::UpToDate;
        Self {
            require: rules.require.iter().copied().filter(|one| !is_moot(one)).collect(),
            target_branch,
            counted_checks: rules.checks.as_ref().map(|names| names.iter().map(|name| name.as_str()).collect()),
            named_checks: rules.merge_checks.iter().flatten().map(|name| name.as_str()).collect(),
            counts_all_checks,
            awaits_absent_checks: true,
        }
    }

    /// Drops all requirements but one.
    pub(crate) fn only(mut self, kept: Requirement) -> Self {
        self.require.retain(|one| *one == kept);
        self
    }

    pub(crate) fn counts_merge_checks(&self) -> bool {
        self.require.contains(&Requirement::ChecksPassed) && (self.counts_all_checks || !self.named_checks.is_empty())
    }

    pub(crate) fn unmet(&self, state: Option<&Result<ReviewState, CallError>>) -> UnmetRequirements {
        let unreadable = |code: &str| {
            let text = format!(
                "plangate cannot read the reviews and checks (`{}`). Ask an administrator to investigate.",
                inert(code)
            );
            UnmetRequirements { missed: vec![text], running: Vec::new() }
        };
        let ReviewState { readiness, merge_checks, .. } = match state {
            _ if self.require.is_empty() => return UnmetRequirements::default(),
            Some(Ok(state)) => state,
            Some(Err(error)) => return unreadable(error.code()),
            None => return unreadable("not_read"),
        };

        let checks = self.own_checks(&readiness.checks);
        let ready = Readiness {
            is_approved: !readiness.approved_by.is_empty(),
            changes_requested: readiness.changes_requested,
            review_required: readiness.review_required,
            is_behind: readiness.is_behind,
            pending_checks: &[],
            failed_checks: if let Checks::Failed(names) = &checks { names } else { &[] },
        };
        let mut unmet =
            UnmetRequirements { missed: missing(&self.require, &ready, self.target_branch), running: Vec::new() };
        if let Checks::Pending(pending_checks) = &checks
            && self.require.contains(&Requirement::ChecksPassed)
        {
            unmet.running =
                missing(&[Requirement::ChecksPassed], &Readiness { pending_checks, ..ready }, self.target_branch);
        }

        if let Some(checks) = merge_checks.as_ref().filter(|_| self.counts_merge_checks()) {
            unmet.missed.extend(self.describe(checks, CheckState::Failed, "have failed"));
            unmet.running.extend(self.describe(checks, CheckState::Pending, "are pending"));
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
    fn describe(&self, checks: &[Check], state: CheckState, predicate: &str) -> Option<String> {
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
            true => {
                "All checks on the merged commit must pass. To require only some, list them in `pull_requests.merge_checks`."
            }
            false => "`pull_requests.merge_checks` requires them on the merged commit.",
        };
        (!names.is_empty()).then(|| format!("Checks {predicate}: {}. {why}", listed(&Vec::from_iter(names))))
    }
}
