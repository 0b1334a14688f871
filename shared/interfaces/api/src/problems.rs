//! What needs attention in a workspace. Each problem is a fact, and takes its step from the checklist's.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::PullRequestId;
use plangate_base::types::Kind;
use plangate_records::migration::MigrationStatus;
use plangate_records::pull_request::Unapplied;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;

use crate::{
    AdvisedWorkspace, BehindCause, Checklist, Document, FreezeScope, LastRun, LockStatus, NextStep, ProblemKind,
    Standing, Step, StepCode, StepKind, StepReader, StopKind, StopOrigin, UnappliedMerge, UnfinishedApply,
    WorkspaceStatus,
};

/// The text of a freeze.
const FROZEN: &str = "frozen: no run can be planned or applied";

/// Something that needs attention.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Problem {
    /// Its kind.
    pub kind: ProblemKind,
    /// The stable word for its kind. Several kinds can share one.
    pub state: &'static str,
    /// The run that shows it.
    pub run: Option<RunId>,
    /// The run that was to complete a failed apply, and has applied nothing.
    pub failed_retry: Option<RunId>,
    /// The pull request of the change that it is about.
    pub pull_request: Option<PullRequestId>,
    /// What has led to it, if it is a stopped change or a pause.
    pub origin: Option<StopOrigin>,
    /// Whether it only follows from a problem of an upstream workspace.
    pub is_downstream: bool,
    /// What is wrong. It is not escaped.
    pub fact: String,
    /// What is wrong, and the action of `next` unless there is a `checklist`. It is not escaped.
    pub text: String,
    /// The step whose action `text` has.
    pub(crate) step_in_text: Option<StepCode>,
    /// The step that comes next.
    pub next: Option<Step>,
    /// The commands that the reader can run for it.
    pub steps: Vec<NextStep>,
    /// The checklist that `next` belongs to, if the problem is about a merge or a failed apply.
    pub checklist: Option<Checklist>,
}

impl Problem {
    fn new(kind: ProblemKind, run: Option<&RunId>, text: impl Into<String>) -> Self {
        let text = text.into();
        Self {
            checklist: None,
            kind,
            state: kind.code(),
            run: run.cloned(),
            failed_retry: None,
            pull_request: None,
            origin: None,
            is_downstream: false,
            fact: text.clone(),
            text,
            step_in_text: None,
            next: None,
            steps: Vec::new(),
        }
    }

    /// A problem whose first command shows its run.
    fn of_run(kind: ProblemKind, run: &RunId, text: &str, workspace: &AdvisedWorkspace) -> Self {
        Self { steps: vec![workspace.on_run(StepKind::Show, run)], ..Self::new(kind, Some(run), text) }
    }

    fn with_step(mut self, step: Step, reader: &StepReader<'_>) -> Self {
        self.text = format!("{}; {}", self.text, step.action.trim_end_matches('.'));
        self.step_in_text = Some(step.code);
        self.with_steps(&[step], reader)
    }

    fn with_steps(mut self, steps: &[Step], reader: &StepReader<'_>) -> Self {
        self.steps.extend(reader.commands(steps));
        Self { next: steps.first().cloned(), ..self }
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
    let freeze = is_frozen.then(|| {
        Problem::new(ProblemKind::AllFrozen, None, FROZEN).with_step(Step::lift_freeze(), &StepReader::anybody())
    });
    let general = freeze.into_iter().chain(service_problems(statuses()));
    let mut found = Vec::from_iter(general.map(|problem| PlacedProblem { workspace: None, problem }));

    let mut runs = BTreeMap::<&str, Vec<&Run>>::new();
    for run in open {
        runs.entry(run.workspace.as_str()).or_default().push(run);
    }
    for document in workspaces {
        let Some(workspace) = AdvisedWorkspace::of(document) else { continue };
        let reader = StepReader::new(reader, |action| may(action, document));
        let problems = match &document.status {
            Some(status) => {
                status.problems(&workspace, &reader, &runs.remove(document.id.as_str()).unwrap_or_default())
            }
            None => {
                let unknown = Problem::new(ProblemKind::Unknown, None, "the status is unknown");
                vec![Problem { steps: vec![workspace.inspect()], ..unknown }]
            }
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
    found.into_iter().map(|(kind, text)| Problem::new(kind, None, text)).collect()
}

impl WorkspaceStatus {
    /// The problems of the workspace. `open` are its runs in progress.
    pub fn problems(&self, workspace: &AdvisedWorkspace, reader: &StepReader<'_>, open: &[&Run]) -> Vec<Problem> {
        // An open pull request says nothing about the workspace.
        let open: Vec<&Run> = open.iter().copied().filter(|run| !run.awaits_merge()).collect();
        let of_run = |kind, run, text| Problem::of_run(kind, run, text, workspace);
        let mut found = Vec::from_iter(self.migration.and_then(|status| migration_problem(status, reader)));
        // Nothing else matters any more, and lifting the freeze is no remedy.
        if self.migration == Some(MigrationStatus::Left) {
            return found;
        }
        let is_quarantined = self.lock == LockStatus::Quarantined;
        if is_quarantined {
            let text = "quarantined, because the result of an apply is unknown";
            let problem = Problem::new(ProblemKind::Quarantined, self.run.as_ref(), text);
            found.push(problem.with_step(workspace.lift_quarantine(), reader));
        }
        if !is_quarantined
            && self.holder_has_ended == Some(true)
            && let Some(run) = &self.run
        {
            let problem = Problem::new(ProblemKind::Locked, Some(run), format!("locked by {run}, which has finished"));
            found.push(problem.with_step(workspace.release_lock(), reader));
        }
        // A freeze keeps an emptied workspace, such as that of `make try-out`, from being used.
        let is_retired = self.destroyed && open.is_empty();
        let is_frozen = self.frozen.contains(&FreezeScope::Workspace);
        if is_frozen && !is_retired {
            found.push(Problem::new(ProblemKind::Frozen, None, FROZEN).with_step(workspace.lift_freeze(), reader));
        }
        if !is_quarantined && let Some(run) = &self.failed_apply {
            let steps = self.checklist.as_ref().map(|checklist| checklist.steps.as_slice()).unwrap_or_default();
            let problem = Problem::of_run(ProblemKind::ApplyFailed, run, &self.describe_failed_apply(run), workspace);
            found.push(Problem {
                checklist: self.checklist.clone(),
                failed_retry: self.failed_retry.clone(),
                ..problem.with_steps(steps, reader)
            });
        }
        if let Some(run) = &self.partial_apply {
            let problem = of_run(ProblemKind::Partial, run, "the last apply was partial (`--target` or `--exclude`)");
            found.push(problem.with_step(workspace.apply_whole(), reader));
        }
        let is_merge = |run: &RunId| self.unapplied.iter().any(|merge| merge.run == *run);
        let failed = self
            .last_run
            .as_ref()
            .filter(|last| last.status == Status::Failed && !last.is_obsolete && !(is_frozen && is_retired))
            .map(|last| &last.id);
        if let Some(run) = failed.filter(|run| self.failed_apply.as_ref() != Some(*run) && !is_merge(run)) {
            found.push(of_run(ProblemKind::Failed, run, "the last run has failed"));
        }
        let has_reader_run = self.checklist.is_some()
            && matches!(self.standing, Some(Standing::Behind { cause: BehindCause::ChangedOutputs, .. }));
        if let Some(run) =
            self.renewable.as_ref().filter(|run| !is_merge(run) && failed != Some(*run) && !has_reader_run)
        {
            let problem = of_run(ProblemKind::Expired, run, "the last plan expired before it was approved or rejected");
            found.push(problem.with_step(workspace.renew(run), reader));
        }
        if let Some(holder) = &self.reserved_for {
            let text = format!("reserved for #{}, which was applied but is not merged", holder.number);
            let problem =
                Problem::new(ProblemKind::Reserved, None, text).with_step(workspace.end_reservation(holder), reader);
            found.push(Problem { pull_request: Some(holder.clone()), ..problem });
        }
        found.extend(self.unapplied.iter().map(|merge| self.unapplied(merge, workspace, reader)));
        found.extend(self.standing_problem(&found, workspace, reader, &open));
        // A failed apply, an open run or the standing has the next step already.
        let is_told = self.failed_apply.is_some()
            || open.iter().any(|run| run.kind == Kind::Applicable)
            || self.standing.as_ref().is_some_and(|standing| *standing != Standing::UpToDate);
        if !is_told && let Some(run) = &self.changed_inputs {
            found.push(of_run(ProblemKind::ChangedInputs, run, "has changes to apply, which are no drift"));
        }
        if let Some(run) = &self.drift {
            let problem = of_run(ProblemKind::Drifted, run, "has drifted");
            found.push(problem.with_step(self.drift_step(workspace, &open), reader));
        }
        if self.stops_unreadable {
            let text = "the record of stopped (rejected, canceled or rolled-back) changes is damaged";
            let step =
                Step::new(StepCode::Configure, "an administrator has to restore the DynamoDB item `STOPS` or `PAUSE`.");
            found.push(Problem::new(ProblemKind::Damaged, None, text).with_step(step, reader));
        }
        for cause in &self.paused {
            let text = format!("auto-approval is paused since {}", cause.text);
            let step = workspace.resume(cause.run.as_ref(), cause.pull_request.as_ref(), cause.can_dismiss);
            found.push(Problem {
                pull_request: cause.pull_request.clone(),
                origin: Some(cause.origin.clone()),
                ..Problem::new(ProblemKind::Paused, cause.run.as_ref(), text).with_step(step, reader)
            });
        }
        for stop in &self.stops {
            let text = format!("each later run gets a finding if it may bring back {}", stop.text);
            let problem = Problem::of_run(ProblemKind::Stop, &stop.run, &text, workspace);
            found.push(Problem {
                pull_request: stop.pull_request.clone(),
                origin: Some(stop.origin.clone()),
                ..problem.with_steps(&[workspace.end_stop(&stop.run, stop.can_dismiss)], reader)
            });
        }
        if let Some(run) = &self.failed_check {
            found.push(of_run(ProblemKind::DriftCheckFailed, run, "drift checks are failing"));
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

    fn describe_failed_apply(&self, run: &RunId) -> String {
        let progress = self.unfinished_applies.iter().find(|one| one.run == *run).and_then(|one| one.progress);
        let progress = progress.map(|counts| format!(" with {counts}")).unwrap_or_default();

        let mut clauses = vec![format!("the last apply has failed{progress}")];
        clauses.extend(UnfinishedApply::describe(&self.unfinished_applies, Some(run)));
        clauses.extend(self.failed_retry.as_ref().map(|retry| format!("the later run {retry} has applied nothing")));
        clauses.join("; ")
    }

    /// Whether a person has canceled the pull request, and nobody has dismissed that.
    fn is_canceled(&self, id: &PullRequestId) -> bool {
        let stops = self.stops.iter().map(|stop| (&stop.origin, &stop.pull_request));
        let mut all = stops.chain(self.paused.iter().map(|cause| (&cause.origin, &cause.pull_request)));
        all.any(|(origin, of)| origin.kind == StopKind::Canceled && of.as_ref().is_some_and(|of| of.is_same(id)))
    }

    /// That the workspace is behind or ahead, unless a run is on its way or one of the `found` problems has the step already.
    fn standing_problem(
        &self,
        found: &[Problem],
        workspace: &AdvisedWorkspace,
        reader: &StepReader<'_>,
        open: &[&Run],
    ) -> Option<Problem> {
        use ProblemKind::{ApplyFailed, Expired, MergeRolledBack, Partial, Quarantined, Reserved};
        let standing = self.standing.as_ref()?;
        if self.lock == LockStatus::Held || open.iter().any(|run| run.kind == Kind::Applicable) {
            return None;
        }
        let has = |kinds: &[ProblemKind]| found.iter().any(|problem| kinds.contains(&problem.kind));
        let mut step = workspace.follow_branch(standing)?;

        let (kind, run, pull_request) = match standing {
            Standing::Ahead { run, pull_request, .. } if !has(&[Quarantined, Reserved, MergeRolledBack]) => {
                (ProblemKind::Ahead, Some(run), pull_request)
            }
            Standing::Behind { cause, run, pull_request, .. } => {
                // A merge that needs a person is among the unapplied ones. Any other continues by itself.
                let is_merge = pull_request.is_some() && *cause != BehindCause::ChangedOutputs;
                if is_merge || !self.unapplied.is_empty() || has(&[Quarantined, ApplyFailed, Partial, Expired]) {
                    return None;
                }
                let is_withdrawn = |last: &LastRun| {
                    last.status == Status::Rejected || self.stops.iter().any(|stop| stop.run == last.id)
                };
                if self.last_run.as_ref().is_some_and(is_withdrawn) {
                    step = workspace.correct();
                }
                (ProblemKind::Behind, run.as_ref(), pull_request)
            }
            _ => return None,
        };
        let problem = Problem { pull_request: pull_request.clone(), ..Problem::new(kind, run, standing.to_string()) };
        Some(match (kind, &self.checklist, pull_request) {
            (ProblemKind::Behind, Some(checklist), Some(id)) => {
                let steps = workspace.in_pull_request(checklist, id, true, self.renewable.as_ref());
                Problem { checklist: Some(checklist.clone()), ..problem.with_steps(&steps, reader) }
            }
            (_, Some(checklist), _) if self.failed_apply.is_none() => {
                Problem { checklist: Some(checklist.clone()), ..problem.with_steps(&checklist.steps, reader) }
            }
            _ => problem.with_step(step, reader),
        })
    }

    fn drift_step(&self, workspace: &AdvisedWorkspace, open: &[&Run]) -> Step {
        if let Some(failed) = &self.failed_apply {
            return workspace.fix_failed_apply_first(failed);
        }
        // A second proposal would only queue behind the first.
        if let Some(undo) = open.iter().find(|run| run.kind == Kind::Applicable && run.undoes_drift()) {
            return workspace.continue_with(&undo.id);
        }
        let ahead = self.standing.as_ref().filter(|standing| standing.is_ahead());
        let step = ahead.and_then(|standing| workspace.follow_branch(standing));
        step.unwrap_or_else(|| workspace.resolve_drift(self.current_pull_request.as_ref(), self.last_approver.as_ref()))
    }

    fn unapplied(&self, merge: &UnappliedMerge, workspace: &AdvisedWorkspace, reader: &StepReader<'_>) -> Problem {
        let (kind, remark) = self.why_unapplied(merge);
        let text = format!("#{} is merged but not applied{remark}", merge.pull_request.number);
        let problem = Problem::of_run(kind, &merge.run, &text, workspace);
        let problem = match &merge.checklist {
            _ if kind == ProblemKind::MergeWaiting => problem,
            _ if kind == ProblemKind::MergeUnplanned => {
                problem.with_step(Step::new(StepCode::RunJob, "run that job again."), reader)
            }
            Some(checklist) => {
                let renewable = self.renewable.as_ref().filter(|run| **run == merge.run);
                let steps = workspace.in_pull_request(checklist, &merge.pull_request, true, renewable);
                Problem { checklist: Some(checklist.clone()), ..problem.with_steps(&steps, reader) }
            }
            None => problem.with_step(Step::see_comment(), reader),
        };
        Problem {
            pull_request: Some(merge.pull_request.clone()),
            is_downstream: matches!(merge.why, Unapplied::Ready { is_later: true, .. }) && !kind.is_withdrawn_merge(),
            ..problem
        }
    }

    fn why_unapplied(&self, merge: &UnappliedMerge) -> (ProblemKind, String) {
        let because = |kind, why: &str| (kind, format!(", because {why}"));
        let is_renewable = self.renewable.as_ref() == Some(&merge.run);
        // An expired run was proposed after the cancel, so someone wants the change again.
        let is_canceled = self.is_canceled(&merge.pull_request) && !is_renewable;
        let has_failed =
            self.last_run.as_ref().is_some_and(|last| last.id == merge.run && last.status == Status::Failed);
        let canceled = if has_failed { "its run has failed; it was also canceled" } else { "it was canceled" };

        match &merge.why {
            Unapplied::HeldBack {} | Unapplied::Ready { .. } if merge.was_rejected => {
                because(ProblemKind::MergeRejected, "it was rejected")
            }
            Unapplied::HeldBack {} if is_canceled => because(ProblemKind::MergeCanceled, canceled),
            _ if merge.is_unplanned => because(ProblemKind::MergeUnplanned, "its CI job has not planned it"),
            Unapplied::Ready { .. } if merge.was_rolled_back => {
                because(ProblemKind::MergeRolledBack, "it was rolled back")
            }
            Unapplied::Ready { .. } if is_canceled => because(ProblemKind::MergeCanceled, canceled),
            // A later merge that waits for this one would send people in a circle.
            Unapplied::MissesRequirement {} => match self.unapplied.last().filter(|last| can_be_applied(&last.why)) {
                Some(last) => {
                    (ProblemKind::MergeWaiting, format!("; the apply of #{} includes it", last.pull_request.number))
                }
                None => because(ProblemKind::MergeMissesRequirement, "a required review or check is missing"),
            },
            Unapplied::HeldBack {} => (ProblemKind::MergeHeldBack, String::new()),
            _ if is_renewable => because(ProblemKind::MergeExpired, "its plan has expired"),
            Unapplied::Ready { .. } => (ProblemKind::MergeReady, String::new()),
            Unapplied::Behind { number } => (ProblemKind::MergeWaiting, format!("; #{number} has to be applied first")),
            Unapplied::InProgress {} => (ProblemKind::MergeWaiting, String::new()),
        }
    }
}

fn migration_problem(status: MigrationStatus, reader: &StepReader<'_>) -> Option<Problem> {
    let (kind, text, action) = match status {
        MigrationStatus::Beside | MigrationStatus::Retired => return None,
        MigrationStatus::AwaitingState => (
            ProblemKind::AwaitingState,
            "awaiting its state, so no run can be applied",
            "an administrator must run `plangate repo adopt --verify`.",
        ),
        MigrationStatus::Adopted => (
            ProblemKind::Adopted,
            "its state is adopted but not verified",
            "an administrator can continue with `plangate repo adopt --verify`.",
        ),
        MigrationStatus::Verified => (
            ProblemKind::Verified,
            "the old tool can still use the old state",
            "an administrator can finish with `plangate repo retire`, or record that with `plangate state retire`.",
        ),
        MigrationStatus::Left => (
            ProblemKind::Left,
            "has left plangate",
            "once `plangate repo leave` has succeeded, an administrator can delete it, or come back with `plangate repo adopt --replace --verify`.",
        ),
    };
    Some(Problem::new(kind, None, text).with_step(Step::new(StepCode::Configure, action), reader))
}

const fn can_be_applied(why: &Unapplied) -> bool {
    matches!(why, Unapplied::Ready { .. } | Unapplied::InProgress {})
}
