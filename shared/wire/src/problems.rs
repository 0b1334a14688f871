//! What needs attention in a workspace, each with its next steps.

use std::collections::BTreeSet;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Kind;
use plangate_records::advice::{Adviser, NextStep};
use plangate_records::config::pull_requests::PullRequestRules;
use plangate_records::migration::MigrationStatus;
use plangate_records::pull_request::Unapplied;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde::Deserialize;

use crate::{Document, FreezeScope, LockStatus, UnappliedMerge, WorkspaceStatus};

/// The text of a freeze.
pub const FROZEN: &str = "frozen: no run can be planned or applied until an administrator lifts the freeze";

/// What advice needs of the document of a workspace. A client can read this much also from a newer release.
#[derive(Debug, Clone)]
pub struct AdvisedWorkspace {
    id: WorkspaceId,
    name: String,
    rules: Option<PullRequestRules>,
}

impl AdvisedWorkspace {
    /// `None` if the document is none of a workspace.
    #[must_use]
    pub fn of(document: &Document) -> Option<Self> {
        let name = document.name().to_owned();
        let rules = document.spec.get("pull_requests").and_then(|rules| PullRequestRules::deserialize(rules).ok());
        Some(Self { id: document.id.parse().ok()?, name, rules })
    }

    /// Its adviser.
    #[must_use]
    pub fn adviser(&self) -> Adviser<'_> {
        Adviser::new(&self.id, &self.name, self.rules.as_ref())
    }
}

/// Something that needs attention.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Problem {
    /// A stable word for its kind.
    pub state: &'static str,
    /// The run that shows it.
    pub run: Option<RunId>,
    /// What is wrong. It is not escaped.
    pub text: String,
    /// What the reader can do.
    pub steps: Vec<NextStep>,
}

impl Problem {
    fn new(state: &'static str, run: Option<&RunId>, text: impl Into<String>, steps: Vec<NextStep>) -> Self {
        Self { state, run: run.cloned(), text: text.into(), steps }
    }

    /// A problem whose first step is to read its run.
    fn of_run(state: &'static str, run: &RunId, text: &str, adviser: &Adviser<'_>, further: Vec<NextStep>) -> Self {
        Self::new(state, Some(run), text, [vec![adviser.show(run)], further].concat())
    }
}

/// One problem for each credential that is refused, and each rate limit, in any of these workspaces.
pub fn service_problems<'a>(statuses: impl Iterator<Item = &'a WorkspaceStatus>) -> Vec<Problem> {
    let mut found = BTreeSet::new();
    for status in statuses {
        for one in &status.refused_credentials {
            let code = if one.is_untrusted_certificate() { "certificate-untrusted" } else { "credential-refused" };
            found.insert((code, one.to_string()));
        }
        found.extend(status.rate_limited.iter().map(|one| ("rate-limited", one.to_string())));
    }
    found.into_iter().map(|(code, text)| Problem::new(code, None, text, Vec::new())).collect()
}

impl WorkspaceStatus {
    /// The problems of the workspace. `open` are its runs in progress.
    #[must_use]
    pub fn problems(&self, adviser: &Adviser<'_>, open: &[&Run]) -> Vec<Problem> {
        // A second proposal would only queue behind the first.
        let unless_proposed = |is_it: fn(&Run) -> bool, steps: Vec<NextStep>| {
            let proposed = open.iter().find(|run| run.kind == Kind::Applicable && is_it(run));
            proposed.map_or(steps, |run| vec![adviser.show(&run.id)])
        };
        let mut found = Vec::from_iter(self.migration.and_then(migration_problem));
        // Nothing else matters any more, and lifting the freeze is no remedy.
        if self.migration == Some(MigrationStatus::Left) {
            return found;
        }
        let is_quarantined = self.lock == LockStatus::Quarantined;
        if is_quarantined {
            let text = "quarantined, because the result of an apply is unknown";
            found.push(Problem::new("quarantined", self.run.as_ref(), text, vec![adviser.inspect()]));
        }
        // An older control plane does not report whether the holder has ended.
        let has_ended = |run: &&RunId| self.holder_has_ended.unwrap_or_else(|| open.iter().all(|one| one.id != **run));
        if let Some(run) = self.run.as_ref().filter(|_| !is_quarantined).filter(has_ended) {
            found.push(Problem::new(
                "locked",
                Some(run),
                format!("locked by {run}, which has finished"),
                vec![adviser.inspect()],
            ));
        }
        // A freeze keeps an emptied workspace, such as that of `make try-out`, from being used.
        let is_retired = self.destroyed && open.is_empty();
        let is_frozen = self.frozen.contains(&FreezeScope::Workspace);
        if is_frozen && !is_retired {
            found.push(Problem::new("frozen", None, FROZEN, adviser.frozen()));
        }
        if let Some(run) = self.failed_apply.as_ref().filter(|_| !is_quarantined) {
            let back = if self.cannot_roll_back { "" } else { ", or roll back" };
            let text = format!("the last apply has failed; propose a fix{back}");
            let steps = unless_proposed(Run::is_rollback, adviser.failed_apply(!self.cannot_roll_back));
            found.push(Problem::of_run("apply-failed", run, &text, adviser, steps));
        }
        if let Some(run) = &self.partial_apply {
            let text = "the last apply was partial (`--target` or `--exclude`); propose the whole configuration";
            found.push(Problem::of_run("partial", run, text, adviser, Vec::new()));
        }
        let is_merge = |run: &RunId| self.unapplied.iter().any(|merge| merge.run == *run);
        let failed = self
            .last_run
            .as_ref()
            .filter(|last| last.status == Status::Failed && !last.is_obsolete && !(is_frozen && is_retired))
            .map(|last| &last.id);
        if let Some(run) = failed.filter(|run| self.failed_apply.as_ref() != Some(*run) && !is_merge(run)) {
            found.push(Problem::of_run("failed", run, "the last run has failed", adviser, Vec::new()));
        }
        if let Some(run) = self.renewable.as_ref().filter(|run| !is_merge(run) && failed != Some(*run)) {
            let text = "the last plan expired before it was approved or rejected";
            found.push(Problem::of_run("expired", run, text, adviser, adviser.renewable(run)));
        }
        if let Some(holder) = &self.reserved_for {
            let text = format!(
                "reserved for #{}, which was applied but is not merged; merge it, or unlock the workspace",
                holder.number
            );
            found.push(Problem::new("reserved", None, text, adviser.reserved(holder)));
        }
        found.extend(self.unapplied.iter().map(|merge| self.unapplied(merge, adviser)));
        if let Some(run) = &self.drift {
            let undo = adviser.undo_drift(self.current_pull_request.as_ref());
            let mut steps = unless_proposed(Run::undoes_drift, adviser.spare(self.last_approver.as_ref(), undo));
            steps.extend(adviser.accept_drift());
            steps.dedup();
            found.push(Problem::of_run("drifted", run, "has drifted; undo the drift, or accept it", adviser, steps));
        }
        if self.stops_unreadable {
            let text = "the record of stopped (rejected, canceled or rolled-back) changes is damaged; an administrator \
                 has to restore the DynamoDB item `STOPS` or `PAUSE`";
            found.push(Problem::new("damaged", None, text, Vec::new()));
        }
        for cause in &self.paused {
            let text = format!(
                "auto-approval is paused since {}; to resume, approve a full run of the newest commit, or revert",
                cause.text
            );
            let dismiss = adviser.dismiss_cause(cause.run.as_ref(), cause.pull_request.as_ref());
            let steps = Vec::from_iter(dismiss.filter(|_| cause.can_dismiss));
            found.push(Problem::new("paused", cause.run.as_ref(), text, steps));
        }
        for stop in &self.stops {
            let text = format!("manual approval is required for each run that may bring back {}", stop.text);
            let dismiss = Vec::from_iter(stop.can_dismiss.then(|| adviser.dismiss(&stop.run)));
            found.push(Problem::of_run("stop", &stop.run, &text, adviser, dismiss));
        }
        if let Some(run) = &self.failed_check {
            found.push(Problem::of_run("drift-check-failed", run, "drift checks are failing", adviser, Vec::new()));
        }
        found
    }

    fn unapplied(&self, merge: &UnappliedMerge, adviser: &Adviser<'_>) -> Problem {
        let UnappliedMerge { pull_request, run, why, is_unplanned, was_rolled_back, was_rejected } = merge;
        let (remark, steps) = match why {
            _ if *is_unplanned => {
                (", because its CI job has not planned it; run that job again".to_owned(), Vec::new())
            }
            Unapplied::Ready { is_later, last_approver } if *was_rolled_back => {
                // A later merge may be the revert.
                let mut steps =
                    Vec::from_iter((self.unapplied.last() == Some(merge)).then(|| adviser.open_pull_request()));
                steps.extend(adviser.spare(last_approver.as_ref(), adviser.unapplied(pull_request, !is_later)));
                (", because it was rolled back; revert it, or apply it again".to_owned(), steps)
            }
            Unapplied::Ready { .. } if *was_rejected => {
                (", because it was rejected; revert or correct it".to_owned(), vec![adviser.open_pull_request()])
            }
            // A later merge that waits for this one would send people in a circle.
            Unapplied::MissesRequirement {} => match self.unapplied.last().filter(|last| can_be_applied(&last.why)) {
                Some(last) => (format!("; the apply of #{} includes it", last.pull_request.number), Vec::new()),
                None => {
                    (", because a required review or check is missing".to_owned(), vec![adviser.open_pull_request()])
                }
            },
            Unapplied::HeldBack {} => {
                ("; plangate's comment on the pull request gives the reason".to_owned(), Vec::new())
            }
            _ if self.renewable.as_ref() == Some(run) => {
                (", because its plan has expired".to_owned(), adviser.renewable(run))
            }
            Unapplied::Ready { is_later, last_approver } => {
                (String::new(), adviser.spare(last_approver.as_ref(), adviser.unapplied(pull_request, !is_later)))
            }
            Unapplied::Behind { number } => (format!("; #{number} has to be applied first"), Vec::new()),
            Unapplied::InProgress {} => (String::new(), Vec::new()),
        };
        let text = format!("#{} is merged but not applied{remark}", pull_request.number);
        Problem::of_run("unapplied", run, &text, adviser, steps)
    }
}

fn migration_problem(status: MigrationStatus) -> Option<Problem> {
    let (state, text) = match status {
        MigrationStatus::Beside | MigrationStatus::Retired => return None,
        MigrationStatus::AwaitingState => (
            "awaiting-state",
            "awaiting its state, so no run can be applied; an administrator must run `plangate repo adopt --verify`",
        ),
        MigrationStatus::Adopted => {
            ("adopted", "its state is adopted but not verified; continue with `plangate repo adopt --verify`")
        }
        MigrationStatus::Verified => (
            "verified",
            "the old tool can still use the old state; finish with `plangate repo retire`, or record that with `plangate state retire`",
        ),
        MigrationStatus::Left => (
            "left",
            "has left plangate; once `plangate repo leave` has succeeded, you can delete it, or come back with `plangate repo adopt --replace --verify`",
        ),
    };
    Some(Problem::new(state, None, text, Vec::new()))
}

const fn can_be_applied(why: &Unapplied) -> bool {
    matches!(why, Unapplied::Ready { .. } | Unapplied::InProgress {})
}
