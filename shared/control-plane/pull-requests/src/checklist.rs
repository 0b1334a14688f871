//! The checklist of a pull request: its state in each workspace, and the steps that it needs there. It only computes.

mod before_merge;
mod causes;
mod ended;
mod newer_files;
mod notes;
mod side;
mod whole;

use plangate_api::{AdvisedWorkspace, ChangeState, Checklist, DecisionPlace, Step, StepCode};
use plangate_base::ids::WorkspaceId;
use plangate_control::workspaces::branch_facts::Arrival;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::approval_places::ApprovalPlaces;
use crate::next_steps::PossibleComment;
use crate::side::Side;
use crate::situation::{Situation, is_open};

/// What the installation offers, so that no step names anything else.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Offers<'a> {
    pub(crate) decisions: bool,
    /// Whether the card of a failure has *See why*.
    pub(crate) failure_links: bool,
    /// Whether there is a console in which everybody can sign in.
    pub(crate) open_console: bool,
    /// Whether the CLI and the console need AWS credentials that some people do not have.
    pub(crate) some_lack_credentials: bool,
    pub(crate) places: &'a ApprovalPlaces,
}

/// Lists the steps of one workspace.
#[derive(Clone, Copy)]
pub(crate) struct Lister<'a> {
    pub(crate) situation: &'a Situation,
    pub(crate) workspace: &'a WorkspaceId,
    pub(crate) offers: Offers<'a>,
    /// The command that proposes the change, if that is possible now.
    pub(crate) next: Option<&'a PossibleComment>,
}

const fn without_steps(state: ChangeState) -> Checklist {
    Checklist { state, steps: Vec::new() }
}

fn only(step: Step) -> Checklist {
    Checklist { state: step.code.state(), steps: vec![step] }
}

impl Lister<'_> {
    pub(crate) fn checklist(&self) -> Checklist {
        let mut checklist = self.with_causes(self.of_outcome());
        if let Some(next) = self.next {
            for step in checklist.steps.iter_mut().filter(|step| step.comment.as_ref() == Some(&next.text)) {
                step.excluded.extend(next.last_approver.clone());
            }
        }
        checklist
    }

    fn of_outcome(&self) -> Checklist {
        let Self { situation, workspace, .. } = *self;
        let run = match situation.outcome(workspace) {
            Outcome::Run(run) if !run.is_preview() && !run.status.is_terminal() => return self.of_open_apply(run),
            outcome if situation.stage() == Stage::Closed => return self.of_closed(outcome),
            Outcome::Unaffected | Outcome::Unassigned => return without_steps(ChangeState::NoChanges),
            Outcome::Expected => return only(Step::new(StepCode::WaitForPlan, "wait for the pipeline.")),
            Outcome::NotPlanned(_) if situation.removes(workspace) => return only(Step::remove_root()),
            Outcome::NotPlanned(_) => return only(Step::fix_pipeline()),
            Outcome::AppliedWith(_) | Outcome::Reverted(_)
                if situation.survey.settled_rejections.contains_key(workspace) =>
            {
                return without_steps(ChangeState::Rejected);
            }
            Outcome::AppliedWith(_) => return without_steps(ChangeState::Applied),
            Outcome::Reverted(_) => return without_steps(ChangeState::Dropped),
            Outcome::Undone(_) | Outcome::Deferred(_) | Outcome::IncludedIn(_) => return self.of_unapplied(),
            Outcome::Run(run) => run,
        };

        if self.step_of_newer_files().is_some() {
            return self.of_unapplied();
        }
        if let Some(step) = situation.missing_lock(workspace) {
            return only(step);
        }
        match run.status {
            _ if run.forbidden_by().is_some() => Checklist::from_run(run, &[]),
            _ if is_open(run) && !run.collects_approvals() => only(Step::wait_for_plan()),
            Status::Failed if run.fresh_run().is_none() => self.of_failure(run),
            _ if situation.is_unapplied(workspace) => self.of_unapplied(),
            _ if situation.survey.outdated_previews.contains(workspace) => only(self.update_branch()),
            Status::Applied => self.of_applied(),
            Status::NoChanges => {
                let missed = situation.survey.missed_without_changes.get(workspace);
                Checklist::from_steps(missed.cloned().unwrap_or_default(), ChangeState::NoChanges)
            }
            _ if run.has_preview() => without_steps(ChangeState::PlanOnly),
            _ => Checklist { state: ChangeState::Canceled, steps: vec![self.plan_again()] },
        }
    }

    fn of_open_apply(&self, run: &Run) -> Checklist {
        let Self { situation, workspace, .. } = *self;
        let survey = &situation.survey;
        if survey.quarantined.contains(workspace)
            && let Some(spec) = situation.workspaces.get(workspace)
        {
            let why = "The workspace is quarantined, because the result of an apply is unknown.";
            return only(AdvisedWorkspace::new(workspace, spec).lift_quarantine().with_detail(why));
        }
        if survey.frozen.contains(workspace) {
            return only(Step::lift_freeze().with_detail("The run then continues by itself."));
        }
        if run.status == Status::AwaitingApproval {
            let (run, approvers) = self.offers.places.of(run);
            let mut approval = Step::approval(run, approvers);
            let trusts_reviews = situation.workspaces.get(workspace).is_some_and(|spec| spec.trusts_reviews());
            if trusts_reviews
                && approval.detail.is_none()
                && let Some(gap) = run.review_gap_clause()
            {
                approval.detail = Some(format!("The review does not count as an approval, because {gap}."));
            }
            return Checklist::from_steps(
                Step::approved(run).into_iter().chain([approval]).collect(),
                ChangeState::Waiting,
            );
        }
        match self.wait() {
            Some(step) => only(step),
            // The record does not tell whether that lock is still there.
            None if run.state_lock_wait().is_some() => only(Step::new(StepCode::WaitForApply, "wait for the apply.")),
            None => Checklist::from_run(run, &[]),
        }
    }

    /// What comes first, and ends by itself.
    fn wait(&self) -> Option<Step> {
        let Self { situation, workspace, .. } = *self;
        let ahead =
            situation.survey.ahead.get(workspace).map(|run| format!("{} by {}", run.short_name(), run.proposer.person));
        let awaited = situation.survey.awaited.get(workspace).map(|change| match change.arrival {
            Arrival::ChecksRunning => format!("the CI jobs of {change}"),
            Arrival::Pushed => format!("the CI job of the later {change}, which may affect this apply"),
            _ => format!("the plan of the later {change}, which may revert this change"),
        });
        let in_batch = situation
            .awaited_in_batch(workspace)
            .map(|number| format!("#{number}, which was merged in the same push and has this apply"));
        let turn = situation.survey.awaits_turn.contains(workspace).then(|| "the other workspaces".to_owned());
        ahead.or(awaited).or(in_batch).or(turn).map(|what| Step::new(StepCode::Wait, format!("wait for {what}.")))
    }

    fn of_applied(&self) -> Checklist {
        let Self { situation, workspace, .. } = *self;
        let merge = Step::new(StepCode::Merge, "merge this pull request.");
        let merge = if situation.holds(workspace) { merge.with_detail(self.reservation()) } else { merge };
        Checklist {
            state: ChangeState::Applied,
            steps: Vec::from_iter((situation.stage() == Stage::Open).then_some(merge)),
        }
    }

    /// For a pull request that is applied, and not merged.
    fn reservation(&self) -> &'static str {
        match self.situation.enforces_reservation(self.workspace) {
            true => "The workspace is reserved for this pull request until the merge or `/plangate unlock`.",
            false => "Until the merge, another apply can undo what this pull request has applied.",
        }
    }

    /// For a change that the workspace lacks, while no apply is on its way.
    fn of_unapplied(&self) -> Checklist {
        let Self { situation, workspace, .. } = *self;
        if let Some(checklist) = self.of_withdrawn() {
            return checklist;
        }
        if let Some(step) = self.step_of_newer_files() {
            return only(step);
        }
        if let Some(plan) = situation.newest_run(workspace)
            && situation.has_plan_with_options(workspace)
        {
            let step = self.plan_again().with_detail(match plan.options.is_partial() {
                true => "This plan is partial, and a full one is still required.",
                false => {
                    "Neither a merge nor a review applies this plan. To apply it, repeat its command with `apply`."
                }
            });
            return Checklist { state: ChangeState::NotApplied, steps: vec![step] };
        }
        if situation.awaits_merge(workspace) {
            return self.before_merge();
        }
        if situation.stage() == Stage::Merged && situation.is_for_other_branch(workspace) {
            return without_steps(ChangeState::Dropped);
        }

        let is_outdated = situation.survey.outdated_previews.contains(workspace);
        let mut steps = Vec::from_iter(is_outdated.then(|| self.update_branch()));
        steps.extend(self.obstacles());
        steps.extend(self.wait());
        let is_free = steps.is_empty();
        steps.extend(self.apply());
        if steps.is_empty() {
            steps.push(self.step_of_stalled_upstream().unwrap_or_else(Step::wait_for_upstream));
        }

        let ended = situation.newest_run(workspace).filter(|run| !run.is_preview() && !run.was_replaced());
        match ended.map(|run| run.status) {
            Some(Status::Expired) if is_free => Checklist { state: ChangeState::Expired, steps },
            Some(Status::Canceled) if is_free => Checklist { state: ChangeState::Canceled, steps },
            _ => Checklist::from_steps(steps, ChangeState::NotApplied),
        }
    }

    /// All that keeps an apply from being proposed or approved.
    fn obstacles(&self) -> Vec<Step> {
        let Self { situation, workspace, .. } = *self;
        if situation.shown_side(workspace).is_some() {
            return Vec::from_iter(situation.reservation(workspace));
        }
        let mut steps = Vec::new();
        if let Some(shortage) = situation.lack_of_approvers(workspace)
            && situation.has_too_few_approvers(workspace)
        {
            steps.push(shortage);
        }
        steps.extend(situation.obstacles(workspace));
        steps
    }

    /// The comment that proposes the apply, and who must write it.
    fn apply_comment(&self) -> Option<(&str, String)> {
        if let Some(Side { apply_command, .. }) = self.situation.shown_side(self.workspace) {
            return Some((apply_command, format!("comment {}", listed(&[apply_command]))));
        }
        let PossibleComment { text, last_approver } = self.next?;
        let who = last_approver.as_ref().map(|person| format!("have somebody other than `{person}` "));
        Some((text, format!("{}comment {}", who.unwrap_or_default(), listed(&[text]))))
    }

    fn apply(&self) -> Option<Step> {
        let Self { situation, workspace, .. } = *self;
        if situation.survey.awaits_turn.contains(workspace) {
            return None;
        }
        let (command, words) = self.apply_comment()?;
        let newer = situation.superseded_by(workspace).map(|newer| format!("They include the later {}.", newer.name));
        let (aim, why) = match situation.newest_run(workspace) {
            _ if newer.is_some() => ("apply the newest files", newer.as_deref()),
            Some(run) if !run.options.is_default() => ("apply the whole change", None),
            Some(run) if !run.is_preview() => ("try again", None),
            _ if situation.survey.overtaken.contains(workspace) => {
                ("apply", Some("An earlier merge was applied after this plan."))
            }
            _ if situation.stage() == Stage::Merged && !situation.proposes_on_merge(workspace) => {
                ("apply", Some("The merge has started no apply."))
            }
            _ => ("apply", None),
        };
        let step = Step::new(StepCode::Apply, format!("{words} to {aim}.")).with_comment(Some(command));
        Some(Step { detail: why.map(str::to_owned), ..step })
    }

    fn update_branch(&self) -> Step {
        let branch = listed(&[&self.situation.facts.target_branch]);
        let why = format!("{branch} has changed this workspace, and this plan can seem to undo that.");
        Step::new(StepCode::UpdateBranch, "update the branch.").with_detail(why)
    }

    fn plan_again(&self) -> Step {
        let comment = match self.situation.shown_side(self.workspace) {
            Some(side) => format!("/plangate plan {}", side.spec.name),
            None => "/plangate plan".to_owned(),
        };
        Step::new(StepCode::PlanAgain, format!("comment {}.", listed(&[&comment]))).with_comment(Some(&comment))
    }

    /// Where people read why a run has failed.
    fn log_place(&self) -> DecisionPlace {
        let has_channel = self.situation.workspaces.get(self.workspace).is_some_and(|spec| spec.slack.is_some());
        match self.offers {
            Offers { failure_links: true, .. } if has_channel => DecisionPlace::Slack,
            Offers { open_console: true, .. } => DecisionPlace::Console,
            _ => DecisionPlace::Cli,
        }
    }
}
