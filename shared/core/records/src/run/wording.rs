//! The status of a run in words for people. Every surface uses these words, and adds its own details and markup.

use plangate_base::display::list_some;
use plangate_base::purpose::PullRequestId;

use crate::run::Run;
use crate::run::drift::DriftStatus;
use crate::run::lifecycle::Status;

/// The state of a run or a workspace, the most urgent first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    /// Something has failed, or was refused.
    Failed,
    /// A person has to do something first.
    Waiting,
    /// Work is in progress.
    Running,
    /// All is well.
    Passed,
}

impl Status {
    /// The status in a few words, in lower case. Programs get [`Self::as_str`].
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Queued => "queued",
            Self::Proposed | Self::Planning => "planning",
            Self::Evaluating | Self::Reviewing => "evaluating",
            Self::AwaitingApproval => "awaiting approval",
            Self::Approved => "approved",
            Self::Applying => "applying",
            Self::NoChanges => "no changes",
            Self::Planned => "plan only",
            Self::Applied => "applied",
            Self::Rejected => "rejected",
            Self::Expired => "expired",
            Self::Failed => "failed",
            Self::Canceled => "canceled",
        }
    }

    /// The state of a run with this status.
    pub const fn state(self) -> State {
        match self {
            Self::Failed | Self::Rejected | Self::Expired | Self::Canceled => State::Failed,
            Self::AwaitingApproval => State::Waiting,
            Self::Proposed
            | Self::Queued
            | Self::Planning
            | Self::Evaluating
            | Self::Reviewing
            | Self::Approved
            | Self::Applying => State::Running,
            Self::NoChanges | Self::Planned | Self::Applied => State::Passed,
        }
    }
}

impl Run {
    /// Whether an approval accepts a critical finding. Runs from before 0.7 have no severities, so any finding of theirs counts.
    #[must_use]
    pub fn may_have_critical_finding(&self) -> bool {
        self.severities.map_or(self.findings_total() > 0, |severities| severities.critical > 0)
    }

    /// Whose change it is, as lists say it. Until its merge, the proposer of a pull request's run is only the CI job.
    pub fn listed_author(&self) -> String {
        const MAX_NAMES: usize = 3;
        match self.expected_merges().map_or(&self.proposer.changed_by, |expected| &expected.authors).as_slice() {
            authors @ [_, ..] if self.awaits_merge() => list_some(authors.iter().map(ToString::to_string), MAX_NAMES),
            _ => self.started_by.as_ref().map_or_else(|| self.proposer.listed(), ToString::to_string),
        }
    }

    /// Who has caused the run, as a label and the names. The text is not escaped.
    pub fn attribution(&self) -> (&'static str, String) {
        match &self.started_by {
            Some(person) => ("started by", person.to_string()),
            None => ("proposed by", self.proposer.to_string()),
        }
    }

    /// Whether it is a rollback or undoes drift. Such a run has the purpose of the files that it restores.
    pub fn restores_earlier_files(&self) -> bool {
        (self.is_proposed_as_rollback() || self.undoes_drift()) && !self.is_from_forge()
    }

    /// The pull request under which people see the run.
    pub fn listed_pull_request(&self) -> Option<PullRequestId> {
        if self.restores_earlier_files() { None } else { self.pull_request_id() }
    }

    /// Whether it is a check that has found drift, whatever has become of that since.
    pub const fn has_found_drift(&self) -> bool {
        matches!(self.drift, Some(DriftStatus::Found { .. } | DriftStatus::Standing { .. }))
    }

    /// Words about the run, which begin with `partial: ` if its plan targets or excludes addresses.
    pub fn qualified(&self, words: &str) -> String {
        if self.options.is_partial() { format!("partial: {words}") } else { words.to_owned() }
    }

    /// What the run is for, in one line, if its proposer or its kind tells. The text is not escaped.
    pub fn title(&self) -> Option<&str> {
        if self.checked_run().is_some() {
            return Some("Check an approved plan before its apply");
        }
        if let Some(message) = self.urgent().or_else(|| self.purpose.as_ref()?.message.as_ref()) {
            return Some(message.subject());
        }
        match self {
            _ if self.looks_for_drift() => Some("Check for drift"),
            _ if self.unlocks() => Some("Unlock the state"),
            _ if self.options.destroy => Some("Destroy everything"),
            _ if self.is_known_rollback() => Some("Roll back"),
            _ if self.undoes_drift() => Some("Undo drift"),
            _ if self.options.refresh_only => Some("Refresh the state"),
            _ if !self.options.replace.is_empty() => Some("Replace resources"),
            _ => None,
        }
    }

    /// As [`Status::in_words`], except for a run that waits for capacity, earlier runs or its merge. The text is not escaped.
    pub fn status_in_words(&self) -> String {
        match self.status {
            Status::Planning | Status::Applying if self.waits_for_capacity.is_some() => {
                "waiting for Fargate capacity".to_owned()
            }
            Status::Approved if self.state_lock_wait().is_some() => "approved, waiting for the state lock".to_owned(),
            Status::Proposed if !self.after.is_empty() => format!("waiting for {}", self.earlier_names()),
            Status::Planned if self.has_found_drift() => "drift found".to_owned(),
            Status::Planned if matches!(self.drift, Some(DriftStatus::Behind { .. })) => {
                "no drift, but behind".to_owned()
            }
            Status::Planned if self.drift.is_some() && self.configuration_notes.only_recurring_changes => {
                "no drift".to_owned()
            }
            _ if self.rejected_by().is_some() => Status::Rejected.in_words().to_owned(),
            _ if self.pending_check().is_some() => "approved, being checked".to_owned(),
            // The record cannot tell what else the merge needs.
            _ if self.is_ready_for_merge() => "approved, not merged".to_owned(),
            _ if self.collects_approvals() => "awaiting approval and merge".to_owned(),
            _ if self.outdated().is_some() => "outdated".to_owned(),
            Status::Proposed | Status::Planning if self.has_merged_plan() => Status::Evaluating.in_words().to_owned(),
            status => status.in_words().to_owned(),
        }
    }

    /// The state that goes with [`Self::status_in_words`]. The plan of a pull request that became outdated is neither a
    /// failure nor a success.
    pub fn state(&self) -> State {
        match self.status.state() {
            _ if self.outdated().is_some() || self.is_ready_for_merge() => State::Running,
            State::Passed if self.has_found_drift() => State::Waiting,
            state => state,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_run_that_has_ended_has_passed_or_failed() {
        for status in Status::ALL {
            assert_eq!(matches!(status.state(), State::Passed | State::Failed), status.is_terminal(), "{status}");
        }
    }
}
