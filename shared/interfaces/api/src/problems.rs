//! What needs attention in a workspace, each with its next steps.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_base::types::Kind;
use plangate_records::advice::{Adviser, NextStep};
use plangate_records::migration::MigrationStatus;
use plangate_records::pull_request::Unapplied;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;
use plangate_records::settings::pull_requests::PullRequestRules;
use serde::Deserialize;

use crate::{
    Checklist, Document, FreezeScope, LockStatus, ProblemKind, StopKind, StopOrigin, UnappliedMerge, WorkspaceStatus,
};

/// The text of a freeze.
const FROZEN: &str = "frozen: no run can be planned or applied until an administrator lifts the freeze";

/// What advice needs of the document of a workspace. A client can read this much also from a newer release.
#[derive(Debug, Clone)]
pub struct AdvisedWorkspace {
    id: WorkspaceId,
    name: String,
    rules: Option<PullRequestRules>,
    has_auto_approval: bool,
}

impl AdvisedWorkspace {
    /// `None` if the document is none of a workspace.
    pub fn of(document: &Document) -> Option<Self> {
        let name = document.name().to_owned();
        let rules = document.spec.get("pull_requests").and_then(|rules| PullRequestRules::deserialize(rules).ok());
        let has_auto_approval = document.spec.get("automatic_approval").is_some_and(|value| value == true);
        Some(Self { id: document.id.parse().ok()?, name, rules, has_auto_approval })
    }

    /// Whether a problem of this kind holds anything back. A stopped change only prevents auto-approval.
    pub(crate) fn is_held_back_by(&self, kind: ProblemKind) -> bool {
        kind != ProblemKind::Stop || self.has_auto_approval
    }

    /// Its adviser.
    pub fn adviser(&self) -> Adviser<'_> {
        Adviser::new(&self.id, &self.name, self.rules.as_ref())
    }
}

/// Something that needs attention.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Problem {
    /// Its kind.
    pub kind: ProblemKind,
    /// The stable word for its kind. Several kinds can share one.
    pub state: &'static str,
    /// The run that shows it.
    pub run: Option<RunId>,
    /// The pull request of the change that it is about.
    pub pull_request: Option<PullRequestId>,
    /// What has led to it, if it is a stopped change or a pause.
    pub origin: Option<StopOrigin>,
    /// Whether it only follows from a problem of an upstream workspace.
    pub is_downstream: bool,
    /// What is wrong. It is not escaped.
    pub text: String,
    /// What the reader can do.
    pub steps: Vec<NextStep>,
    /// What its pull request needs, if it is about a merge that is not applied.
    pub checklist: Option<Checklist>,
}

impl Problem {
    fn new(kind: ProblemKind, run: Option<&RunId>, text: impl Into<String>, steps: Vec<NextStep>) -> Self {
        Self {
            checklist: None,
            kind,
            state: kind.code(),
            run: run.cloned(),
            pull_request: None,
            origin: None,
            is_downstream: false,
            text: text.into(),
            steps,
        }
    }

    /// A problem whose first step is to read its run.
    fn of_run(kind: ProblemKind, run: &RunId, text: &str, adviser: &Adviser<'_>, further: Vec<NextStep>) -> Self {
        Self::new(kind, Some(run), text, [vec![adviser.show(run)], further].concat())
    }
}

/// A problem, and where it is.
#[derive(Debug, Clone)]
pub struct PlacedProblem<'a> {
    /// `None` for a problem of the whole installation.
    pub workspace: Option<&'a Document>,
    /// The problem.
    pub problem: Problem,
}

impl<'a> PlacedProblem<'a> {
    /// The name of the workspace, or what else has the problem.
    pub fn place(&self) -> &'a str {
        match self.workspace {
            Some(workspace) => workspace.name(),
            None if self.problem.kind == ProblemKind::AllFrozen => "all workspaces",
            None => "plangate",
        }
    }
}

/// The problems of the installation, then those of `workspaces` by their names. `open` are the runs in progress, and `may` has the
/// permissions of `reader`.
pub fn find_problems<'a>(
    workspaces: &'a [Document],
    open: &[&Run],
    reader: Option<&Person>,
    may: impl Fn(Action, &Document) -> bool,
) -> Vec<PlacedProblem<'a>> {
    let statuses = || workspaces.iter().filter_map(|one| one.status.as_ref());
    let is_frozen = statuses().any(|status| status.frozen.contains(&FreezeScope::Gate));
    let freeze = is_frozen.then(|| Problem::new(ProblemKind::AllFrozen, None, FROZEN, Vec::new()));
    let general = freeze.into_iter().chain(service_problems(statuses()));
    let mut found = Vec::from_iter(general.map(|problem| PlacedProblem { workspace: None, problem }));

    let mut runs = BTreeMap::<&str, Vec<&Run>>::new();
    for run in open {
        runs.entry(run.workspace.as_str()).or_default().push(run);
    }
    for document in workspaces {
        let Some(workspace) = AdvisedWorkspace::of(document) else { continue };
        let adviser = workspace.adviser().for_reader(reader, |action| may(action, document));
        let problems = match &document.status {
            Some(status) => status.problems(&adviser, &runs.remove(document.id.as_str()).unwrap_or_default()),
            None => vec![Problem::new(ProblemKind::Unknown, None, "the status is unknown", vec![adviser.inspect()])],
        };
        found.extend(problems.into_iter().map(|problem| PlacedProblem { workspace: Some(document), problem }));
    }
    found.sort_by_key(|one| one.workspace.map(Document::name));
    found
}

/// One problem for each credential that is refused, and each rate limit, in any of these workspaces.
pub fn service_problems<'a>(statuses: impl Iterator<Item = &'a WorkspaceStatus>) -> Vec<Problem> {
    let mut found = BTreeSet::new();
    for status in statuses {
        for one in &status.refused_credentials {
            let kind = if one.is_untrusted_certificate() {
                ProblemKind::CertificateUntrusted
            } else {
                ProblemKind::CredentialRefused
            };
            found.insert((kind, one.to_string()));
        }
        found.extend(status.rate_limited.iter().map(|one| (ProblemKind::RateLimited, one.to_string())));
    }
    found.into_iter().map(|(kind, text)| Problem::new(kind, None, text, Vec::new())).collect()
}

impl WorkspaceStatus {
    /// The problems of the workspace. `open` are its runs in progress.
    pub fn problems(&self, adviser: &Adviser<'_>, open: &[&Run]) -> Vec<Problem> {
        // An open pull request says nothing about the workspace.
        let open = Vec::from_iter(open.iter().filter(|run| !run.awaits_merge()));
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
            found.push(Problem::new(ProblemKind::Quarantined, self.run.as_ref(), text, vec![adviser.inspect()]));
        }
        if let Some(run) = self.run.as_ref().filter(|_| !is_quarantined && self.holder_has_ended == Some(true)) {
            found.push(Problem::new(
                ProblemKind::Locked,
                Some(run),
                format!("locked by {run}, which has finished"),
                vec![adviser.inspect()],
            ));
        }
        // A freeze keeps an emptied workspace, such as that of `make try-out`, from being used.
        let is_retired = self.destroyed && open.is_empty();
        let is_frozen = self.frozen.contains(&FreezeScope::Workspace);
        if is_frozen && !is_retired {
            found.push(Problem::new(ProblemKind::Frozen, None, FROZEN, adviser.frozen()));
        }
        if let Some(run) = self.failed_apply.as_ref().filter(|_| !is_quarantined) {
            let back = if self.cannot_roll_back { "" } else { ", or roll back" };
            let text = format!("the last apply has failed; propose a fix{back}");
            let steps = unless_proposed(Run::is_rollback, adviser.failed_apply(!self.cannot_roll_back));
            found.push(Problem::of_run(ProblemKind::ApplyFailed, run, &text, adviser, steps));
        }
        if let Some(run) = &self.partial_apply {
            let text = "the last apply was partial (`--target` or `--exclude`); propose the whole configuration";
            found.push(Problem::of_run(ProblemKind::Partial, run, text, adviser, Vec::new()));
        }
        let is_merge = |run: &RunId| self.unapplied.iter().any(|merge| merge.run == *run);
        let failed = self
            .last_run
            .as_ref()
            .filter(|last| last.status == Status::Failed && !last.is_obsolete && !(is_frozen && is_retired))
            .map(|last| &last.id);
        if let Some(run) = failed.filter(|run| self.failed_apply.as_ref() != Some(*run) && !is_merge(run)) {
            found.push(Problem::of_run(ProblemKind::Failed, run, "the last run has failed", adviser, Vec::new()));
        }
        if let Some(run) = self.renewable.as_ref().filter(|run| !is_merge(run) && failed != Some(*run)) {
            let text = "the last plan expired before it was approved or rejected";
            found.push(Problem::of_run(ProblemKind::Expired, run, text, adviser, adviser.renewable(run)));
        }
        if let Some(holder) = &self.reserved_for {
            let text = format!(
                "reserved for #{}, which was applied but is not merged; merge it, or unlock the workspace",
                holder.number
            );
            let problem = Problem::new(ProblemKind::Reserved, None, text, adviser.reserved(holder));
            found.push(Problem { pull_request: Some(holder.clone()), ..problem });
        }
        found.extend(self.unapplied.iter().map(|merge| self.unapplied(merge, adviser)));
        if let Some(run) = &self.drift {
            let undo = adviser.undo_drift(self.current_pull_request.as_ref());
            let mut steps = unless_proposed(Run::undoes_drift, adviser.spare(self.last_approver.as_ref(), undo));
            steps.extend(adviser.accept_drift());
            steps.dedup();
            found.push(Problem::of_run(
                ProblemKind::Drifted,
                run,
                "has drifted; undo the drift, or accept it",
                adviser,
                steps,
            ));
        }
        if self.stops_unreadable {
            let text = "the record of stopped (rejected, canceled or rolled-back) changes is damaged; an administrator \
                 has to restore the DynamoDB item `STOPS` or `PAUSE`";
            found.push(Problem::new(ProblemKind::Damaged, None, text, Vec::new()));
        }
        for cause in &self.paused {
            let text = format!(
                "auto-approval is paused since {}; to resume, approve a full run of the newest commit, or revert",
                cause.text
            );
            let dismiss = adviser.dismiss_cause(cause.run.as_ref(), cause.pull_request.as_ref());
            let steps = Vec::from_iter(dismiss.filter(|_| cause.can_dismiss));
            let problem = Problem::new(ProblemKind::Paused, cause.run.as_ref(), text, steps);
            found.push(Problem {
                pull_request: cause.pull_request.clone(),
                origin: Some(cause.origin.clone()),
                ..problem
            });
        }
        for stop in &self.stops {
            let text = format!("each later run gets a finding if it may bring back {}", stop.text);
            let dismiss = Vec::from_iter(stop.can_dismiss.then(|| adviser.dismiss(&stop.run)));
            let problem = Problem::of_run(ProblemKind::Stop, &stop.run, &text, adviser, dismiss);
            found.push(Problem {
                pull_request: stop.pull_request.clone(),
                origin: Some(stop.origin.clone()),
                ..problem
            });
        }
        if let Some(run) = &self.failed_check {
            found.push(Problem::of_run(
                ProblemKind::DriftCheckFailed,
                run,
                "drift checks are failing",
                adviser,
                Vec::new(),
            ));
        }

        for stop in self.stops.iter().filter(|stop| stop.origin.kind == StopKind::Upstream) {
            let of_run = found.iter_mut().filter(|one| one.run.as_ref() == Some(&stop.run));
            // A merge knows by itself whether it still waits for an upstream workspace.
            for problem in of_run.filter(|one| matches!(one.kind, ProblemKind::Failed | ProblemKind::Stop)) {
                problem.is_downstream = true;
            }
        }
        found
    }

    /// Whether a person has canceled the pull request, and nobody has dismissed that.
    fn is_canceled(&self, id: &PullRequestId) -> bool {
        let stops = self.stops.iter().map(|stop| (&stop.origin, &stop.pull_request));
        let mut all = stops.chain(self.paused.iter().map(|cause| (&cause.origin, &cause.pull_request)));
        all.any(|(origin, of)| origin.kind == StopKind::Canceled && of.as_ref().is_some_and(|of| of.is_same(id)))
    }

    fn unapplied(&self, merge: &UnappliedMerge, adviser: &Adviser<'_>) -> Problem {
        let UnappliedMerge { pull_request, run, why, is_unplanned, was_rolled_back, was_rejected, checklist } = merge;
        // An expired run was proposed after the cancel, so someone wants the change again.
        let is_canceled = self.is_canceled(pull_request) && self.renewable.as_ref() != Some(run);
        let canceled = match self.last_run.as_ref().is_some_and(|last| last.id == *run && last.status == Status::Failed)
        {
            true => ", because its run has failed; it was also canceled, so revert or correct it",
            false => ", because it was canceled; revert or correct it",
        };
        let (kind, remark, steps) = match why {
            Unapplied::HeldBack {} if is_canceled => {
                (ProblemKind::MergeCanceled, canceled.to_owned(), vec![adviser.open_pull_request()])
            }
            _ if *is_unplanned => (
                ProblemKind::MergeUnplanned,
                ", because its CI job has not planned it; run that job again".to_owned(),
                Vec::new(),
            ),
            Unapplied::Ready { is_later, last_approver } if *was_rolled_back => {
                // A later merge may be the revert.
                let mut steps =
                    Vec::from_iter((self.unapplied.last() == Some(merge)).then(|| adviser.open_pull_request()));
                steps.extend(adviser.spare(last_approver.as_ref(), adviser.unapplied(pull_request, !is_later)));
                (
                    ProblemKind::MergeRolledBack,
                    ", because it was rolled back; revert it, or apply it again".to_owned(),
                    steps,
                )
            }
            Unapplied::Ready { .. } if *was_rejected => (
                ProblemKind::MergeRejected,
                ", because it was rejected; revert or correct it".to_owned(),
                vec![adviser.open_pull_request()],
            ),
            Unapplied::Ready { is_later, last_approver } if is_canceled => {
                let apply = adviser.spare(last_approver.as_ref(), adviser.unapplied(pull_request, !is_later));
                (ProblemKind::MergeCanceled, canceled.to_owned(), [vec![adviser.open_pull_request()], apply].concat())
            }
            // A later merge that waits for this one would send people in a circle.
            Unapplied::MissesRequirement {} => match self.unapplied.last().filter(|last| can_be_applied(&last.why)) {
                Some(last) => (
                    ProblemKind::MergeWaiting,
                    format!("; the apply of #{} includes it", last.pull_request.number),
                    Vec::new(),
                ),
                None => (
                    ProblemKind::MergeMissesRequirement,
                    ", because a required review or check is missing".to_owned(),
                    vec![adviser.open_pull_request()],
                ),
            },
            Unapplied::HeldBack {} => (
                ProblemKind::MergeHeldBack,
                "; plangate's comment on the pull request gives the reason".to_owned(),
                Vec::new(),
            ),
            _ if self.renewable.as_ref() == Some(run) => {
                (ProblemKind::MergeExpired, ", because its plan has expired".to_owned(), adviser.renewable(run))
            }
            Unapplied::Ready { is_later, last_approver } => (
                ProblemKind::MergeReady,
                String::new(),
                adviser.spare(last_approver.as_ref(), adviser.unapplied(pull_request, !is_later)),
            ),
            Unapplied::Behind { number } => {
                (ProblemKind::MergeWaiting, format!("; #{number} has to be applied first"), Vec::new())
            }
            Unapplied::InProgress {} => (ProblemKind::MergeWaiting, String::new(), Vec::new()),
        };
        let text = format!("#{} is merged but not applied{remark}", pull_request.number);
        Problem {
            pull_request: Some(pull_request.clone()),
            checklist: checklist.clone(),
            is_downstream: matches!(why, Unapplied::Ready { is_later: true, .. }) && !kind.is_withdrawn_merge(),
            ..Problem::of_run(kind, run, &text, adviser, steps)
        }
    }
}

fn migration_problem(status: MigrationStatus) -> Option<Problem> {
    let (kind, text) = match status {
        MigrationStatus::Beside | MigrationStatus::Retired => return None,
        MigrationStatus::AwaitingState => (
            ProblemKind::AwaitingState,
            "awaiting its state, so no run can be applied; an administrator must run `plangate repo adopt --verify`",
        ),
        MigrationStatus::Adopted => (
            ProblemKind::Adopted,
            "its state is adopted but not verified; an administrator can continue with `plangate repo adopt --verify`",
        ),
        MigrationStatus::Verified => (
            ProblemKind::Verified,
            "the old tool can still use the old state; an administrator can finish with `plangate repo retire`, or record that with `plangate state retire`",
        ),
        MigrationStatus::Left => (
            ProblemKind::Left,
            "has left plangate; once `plangate repo leave` has succeeded, an administrator can delete it, or come back with `plangate repo adopt --replace --verify`",
        ),
    };
    Some(Problem::new(kind, None, text, Vec::new()))
}

const fn can_be_applied(why: &Unapplied) -> bool {
    matches!(why, Unapplied::Ready { .. } | Unapplied::InProgress {})
}
