//! The configuration to which a rollback returns: the newest one that matched the infrastructure before the apply that is undone.
//!
//! That is not always an applied one. A provider upgrade without changes is never applied, but the next apply writes the state
//! with the new provider, and the former provider may be unable to read it.

use std::collections::BTreeSet;

use plangate_base::version;
use plangate_plan::setup::ProviderVersion;

use crate::failure::FailureReason;
use crate::run::lifecycle::Status;
use crate::run::{Origin, Run};
use crate::state::StateIdentity;

/// What people are told if [`Run::returns_to_unreviewed`].
pub const UNREVIEWED: &str = "plangate knows of no approval or review of the configuration that this returns to, so whoever proposed that configuration cannot approve the rollback";

/// How many runs are read at once, and among how many applied and failed ones the default is searched.
pub const PAGE: usize = 100;
/// Drift checks can leave many runs without changes between two applies.
pub const MAX_PAGES_WITHOUT_CHANGES: usize = 20;

/// The applies around a rollback.
#[derive(Debug, Clone, Copy)]
pub struct Applies<'r> {
    /// The last one, which may have failed.
    pub last: &'r Run,
    /// The first one with the configuration of `last`.
    pub undone: &'r Run,
    /// The last successful one with another configuration.
    pub former: Option<&'r Run>,
}

impl<'r> Applies<'r> {
    /// Finds them among the runs of a workspace. `None` if no run was applied.
    pub fn among(runs: &'r [Run]) -> Option<Self> {
        let applies = runs.iter().filter(|run| run.has_begun_apply() && !run.options.refresh_only && !run.unlocks());
        let mut applies = Vec::from_iter(applies);
        // An urgent run is applied before older ones.
        applies.sort_by_key(|run| run.fence);

        let last = applies.pop()?;
        let is_other = |run: &Run| last.options.destroy || !run.has_configuration_of(last);
        let former = applies.iter().copied().rfind(|run| run.has_set_configuration() && is_other(run));
        let is_after_former = |run: &Run| former.is_none_or(|former| former.fence < run.fence);
        let undone = applies.iter().copied().find(|run| is_after_former(run) && !is_other(run)).unwrap_or(last);
        Some(Self { last, undone, former })
    }

    /// The runs to which a rollback can return by default, the best first: the newest configuration that matched, and among those one
    /// whose providers can certainly read the state. `without_changes` are the runs with that status, newest first.
    pub fn candidates(&self, without_changes: &'r [Run]) -> Vec<&'r Run> {
        // Only the last plan of a pull request can be what was merged.
        let mut pull_requests = BTreeSet::new();
        let matched = without_changes.iter().filter(|run| {
            self.has_matched_between(run) && run.pull_request_id().is_none_or(|id| pull_requests.insert(id))
        });

        // The apply itself has an approval.
        let applied_or = |run| self.former.filter(|former| former.has_configuration_of(run)).unwrap_or(run);
        let mut candidates = Vec::from_iter(matched.map(applied_or).chain(self.former));
        candidates.sort_by_key(|run| run.providers_older_than(self.last).next().is_some());
        candidates
    }

    /// Whether the runs without changes are known as far back as they matter, if `oldest` is the last that was read.
    pub fn is_reached_by(&self, oldest: Option<&Run>) -> bool {
        self.former.zip(oldest).is_some_and(|(former, oldest)| oldest.id < former.id)
    }

    /// Whether `run` has found no changes in a state between the former apply and the one that is undone.
    pub fn has_matched_between(&self, run: &Run) -> bool {
        let (Some((lineage, serial)), Some((undone_lineage, undone_serial))) =
            (planned_state(run), planned_state(self.undone))
        else {
            return false;
        };
        let former = self.former.and_then(|former| position(former.apply.as_ref()?.state_after.as_ref()?));
        let is_after_former = former.is_none_or(|(former_lineage, first)| former_lineage != lineage || first <= serial);
        let is_other = self.last.options.destroy || !run.has_configuration_of(self.last);

        run.has_matched_without_apply()
            && is_other
            && is_after_former
            && lineage == undone_lineage
            && serial <= undone_serial
    }
}

fn planned_state(run: &Run) -> Option<(&str, u64)> {
    position(&run.plan.as_ref()?.state)
}

fn position(state: &StateIdentity) -> Option<(&str, u64)> {
    match state {
        StateIdentity::Present { lineage, serial, .. } => Some((lineage, *serial)),
        StateIdentity::None => None,
    }
}

/// Orders `5.10.0` after `5.9.0`. A pre-release counts as its release.
fn version_numbers(version: &str) -> Vec<u64> {
    version::leading_numbers(version::without_suffix(version))
}

impl Run {
    /// Whether the run's apply has made its configuration the current one.
    pub fn has_set_configuration(&self) -> bool {
        self.status == Status::Applied && self.options.applies_configuration()
    }

    /// Whether a person or a pipeline proposed the configuration, and its whole plan had no changes.
    pub fn has_matched_without_apply(&self) -> bool {
        let is_proposed = matches!(self.origin, Origin::Person | Origin::Ci);
        self.status == Status::NoChanges && self.options.is_default() && is_proposed && !self.is_beside()
    }

    /// Whether one of the [`Applies::candidates`] may be chosen. `merged` is whether its pull request was, if that is known.
    pub fn can_be_default_of_rollback(&self, merged: Option<bool>, is_purged: bool) -> bool {
        match self.status {
            Status::Applied => merged != Some(false),
            _ => merged.unwrap_or(self.pull_request_id().is_none()) && !is_purged,
        }
    }

    /// What people are told if the branch has newer files. The text is not escaped.
    pub fn branch_notice(&self) -> Option<String> {
        let branch = self.differing_branch()?;
        Some(format!(
            "{branch} differs from these older files. Next, revert its newer changes in a pull request, or a later merge applies them"
        ))
    }

    /// Whether the run is a rollback to a configuration that was neither applied nor reviewed.
    pub fn returns_to_unreviewed(&self) -> bool {
        let is_unreviewed = self.repeats().is_some_and(|first| first.status == Status::NoChanges && !first.reviewed);
        self.is_proposed_as_rollback() && is_unreviewed
    }

    /// Returns the providers that `other` has in a newer version, each with that version.
    pub fn providers_older_than<'r>(&'r self, other: &'r Self) -> impl Iterator<Item = (&'r ProviderVersion, &'r str)> {
        self.provider_versions.iter().filter_map(|own| {
            let newer = &other.provider_versions.iter().find(|one| one.provider == own.provider)?.version;
            (version_numbers(&own.version) < version_numbers(newer)).then_some((own, newer.as_str()))
        })
    }

    /// A run that failed before its engine began has changed nothing.
    fn has_begun_apply(&self) -> bool {
        let has_result = self.applied_state().is_some();
        has_result || self.failure.as_ref().is_some_and(|failure| failure.reason == FailureReason::ApplyOutcomeUnknown)
    }
}
