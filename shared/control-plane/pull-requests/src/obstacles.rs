//! What keeps a pull request from being applied in a workspace, each with the step that removes it. It only computes.

use std::collections::BTreeMap;

use plangate_api::{Step, StepCode};
use plangate_base::ids::WorkspaceId;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::pull_requests::{ApplyTime, Requirement};

use crate::requirements::{Requirements, UnmetRequirements};
use crate::situation::Situation;

impl Situation {
    pub(crate) fn requirements(&self, workspace: &WorkspaceId) -> Requirements<'_> {
        self.rules(workspace).map(|rules| Requirements::new(rules, &self.facts.target_branch)).unwrap_or_default()
    }

    pub(crate) fn requires_review(&self, workspace: &WorkspaceId) -> bool {
        self.rules(workspace).is_some_and(|rules| rules.require.contains(&Requirement::ApprovedReview))
    }

    /// All reasons against proposing an apply.
    pub(crate) fn obstacles(&self, workspace: &WorkspaceId) -> Vec<Step> {
        [self.lasting_obstacles(workspace), self.unmet(&self.requirements(workspace)).running].concat()
    }

    /// Those that stay until somebody acts.
    pub(crate) fn lasting_obstacles(&self, workspace: &WorkspaceId) -> Vec<Step> {
        let mut found = self.against(workspace, &self.requirements(workspace));
        found.extend(self.survey.lacks_approvers.get(workspace).map(|merge| {
            let (why, remedy) = match merge.unknown_person {
                true => (
                    "needs two approvers, because an unknown account or a bot that writes on request has contributed",
                    "that account or another",
                ),
                false => ("too few people are allowed to approve", "an"),
            };
            Step::new(
                StepCode::AddApprover,
                format!("ask an administrator to add {remedy} approver, or revert {}.", merge.name),
            )
            .with_detail(format!("The apply includes {}, which {why}.", merge.name))
        }));
        found
    }

    /// Whether the pull request itself is among their causes.
    pub(crate) fn is_refused(&self, workspace: &WorkspaceId) -> bool {
        !self.against(workspace, &self.requirements(workspace)).is_empty()
    }

    /// Whether the workspace applies nothing from the target branch.
    pub(crate) fn is_for_other_branch(&self, workspace: &WorkspaceId) -> bool {
        self.other_target(workspace).is_some()
    }

    /// Whether a missing review or a failed check is among these reasons.
    pub(crate) fn misses_requirement(&self, workspace: &WorkspaceId) -> bool {
        !self.unmet(&self.requirements(workspace)).missed.is_empty()
    }

    /// The workspaces in which an open pull request has no changes, although its merge has to meet requirements.
    pub(crate) fn unchanged_with_requirements(&self) -> impl Iterator<Item = &WorkspaceId> {
        self.newest.keys().filter(|id| {
            self.stage() == Stage::Open
                && !self.requirements(id).require.is_empty()
                && self.newest_run(id).is_some_and(|run| run.status == Status::NoChanges)
                && !self.is_beside(id)
                && !self.is_unapplied(id)
        })
    }

    /// The requirements that are missed in those. Such a merge would count as unreviewed in the next apply, because its files
    /// can still change what a later plan does.
    pub(crate) fn find_missed_without_changes(&self) -> BTreeMap<WorkspaceId, Vec<Step>> {
        let is_for_branch = |id: &&WorkspaceId| !self.is_for_other_branch(id);
        let missed = |id: &WorkspaceId| self.unmet(&self.requirements(id).without(Requirement::UpToDate)).missed;
        let changed = self.newest.keys().filter(is_for_branch).filter(|id| self.is_unapplied(id));
        let mut asked: Vec<Step> = changed.flat_map(missed).collect();
        asked.dedup();

        let why = "The plan has no changes, but otherwise the next merge would need a manual approval.";
        let explained = |step: Step| if step.detail.is_some() { step } else { step.with_detail(why) };
        let mut found = BTreeMap::new();
        for id in self.unchanged_with_requirements().filter(is_for_branch) {
            let steps: Vec<Step> = missed(id).into_iter().filter(|step| !asked.contains(step)).map(explained).collect();
            if !steps.is_empty() {
                found.insert(id.clone(), steps);
            }
        }
        found
    }

    /// Whether a running check is among them.
    pub(crate) fn has_running_checks(&self, workspace: &WorkspaceId) -> bool {
        !self.unmet(&self.requirements(workspace)).running.is_empty()
    }

    /// Whether the end of a check can allow an apply or change a status. An open pull request gets an event when its whole suite ends.
    pub(crate) fn depends_on_checks(&self, workspace: &WorkspaceId) -> bool {
        let unmet = self.unmet(&self.requirements(workspace).only(Requirement::ChecksPassed));
        let has_apply = self.pending_apply(workspace).is_some();
        let awaits_running = has_apply || self.stage() == Stage::Merged;
        (has_apply || self.is_unapplied(workspace) || self.survey.missed_without_changes.contains_key(workspace))
            && (!unmet.missed.is_empty() || awaits_running && !unmet.running.is_empty())
    }

    /// Whether the newest commit has an approving review.
    pub(crate) fn is_reviewed(&self) -> bool {
        self.unmet(&Requirements { require: vec![Requirement::ApprovedReview], ..Requirements::default() })
            .missed
            .is_empty()
    }

    /// Why an apply that was proposed has to end. Checks that run again, and merges elsewhere in the repository, are no reason.
    pub(crate) fn lapse(&self, workspace: &WorkspaceId) -> Option<String> {
        if let Some(by) = self.survey.reverted.get(workspace) {
            return Some(format!("This change was reverted by {by}."));
        }
        if let Some(other) = self.survey.applied_with.get(workspace) {
            return Some(format!(
                "This change is already live, because the apply of {} included it.",
                other.short_name()
            ));
        }
        // Slack and the command line renew a run without the forge, so the checks of a proposal come here.
        let is_renewal = self.newest_run(workspace).is_some_and(|run| run.renewal().is_some());
        let requirements = self.requirements(workspace);
        let steps = self.against(
            workspace,
            &if is_renewal { requirements } else { requirements.only(Requirement::ApprovedReview) },
        );
        (!steps.is_empty()).then(|| Step::to_refusal(&steps))
    }

    fn against(&self, workspace: &WorkspaceId, requirements: &Requirements<'_>) -> Vec<Step> {
        let Some(rules) = self.rules(workspace) else { return Vec::new() };
        let other_target = self.other_target(workspace);
        let mut found = Vec::from_iter(
            other_target.map(|why| Step::new(StepCode::ChangeTarget, "change the target branch.").with_detail(why)),
        );
        if self.facts.is_draft && self.facts.is_open {
            found.push(
                Step::new(StepCode::MarkReady, "mark the pull request as ready.")
                    .with_detail("plangate does not apply a draft."),
            );
        }
        found.extend(self.reservation(workspace));
        found.extend(self.unmet(requirements).missed);
        if self.facts.is_open && rules.apply == ApplyTime::BeforeMerge {
            found.extend(self.until_merge(&requirements.require));
        }
        found
    }

    /// The step if the workspace is reserved for another pull request.
    pub(crate) fn reservation(&self, workspace: &WorkspaceId) -> Option<Step> {
        let holder = self.holder(workspace)?;
        if self.holds(workspace) || !self.enforces_reservation(workspace) {
            return None;
        }
        let number = holder.number;
        let why = format!("The workspace is reserved for #{number}, which is applied but not merged.");
        Some(Step::merge_holder(holder).with_detail(why))
    }

    /// The reasons against an apply that the merge takes away.
    fn until_merge(&self, require: &[Requirement]) -> Vec<Step> {
        let mut found = Vec::from_iter(self.facts.stacked_on.iter().map(|below| {
            let below = listed(&[below]);
            let why = format!("This pull request is stacked on {below}, whose changes are not in its diff.");
            Step::new(StepCode::MergeOther, format!("merge {below} first.")).with_detail(why)
        }));
        let is_unknown = matches!(&self.survey.reviews, Some(Ok(state)) if state.readiness.reviewers_unknown);
        if is_unknown && require.contains(&Requirement::ApprovedReview) {
            let why = "A ruleset requires reviews from teams or code owners, which plangate cannot verify and only the merge enforces.";
            found.push(
                Step::new(StepCode::Configure, "ask an administrator to set `pull_requests.apply` to `after-merge`.")
                    .with_detail(why),
            );
        }
        found
    }

    fn unmet(&self, requirements: &Requirements<'_>) -> UnmetRequirements {
        requirements.unmet(self.survey.reviews.as_ref())
    }

    /// The step if too few people can approve.
    pub(crate) fn lack_of_approvers(&self, workspace: &WorkspaceId) -> Option<Step> {
        let expected = self.survey.approvals.get(workspace).filter(|expected| !expected.is_possible())?;
        let is_merged = self.stage() == Stage::Merged;
        let author = listed(&[&self.facts.author.login]);
        let is_requested = self.survey.author.as_ref().is_some_and(|author| author.writes_on_request != Some(false));
        let has_approver = !expected.approvers().is_empty();

        let (remedy, why) = if is_requested && has_approver {
            (
                "add an approver, or to set `writes_on_request: false` if nobody can choose what this bot writes"
                    .to_owned(),
                format!(
                    "Too few people can approve: {author} writes what a person asks for, so two different people must approve."
                ),
            )
        } else if expected.has_unknown_person() && has_approver {
            let account =
                if self.survey.author.is_none() { &author } else { "someone who wrote, pushed or merged this change" };
            let then = if is_merged { "comment `/plangate apply`" } else { "run the CI job again" };
            (
                format!(
                    "register the account in `deploy.json`, a bot under `bots` and a person under `people`, and to run `plangate-install`; then {then}"
                ),
                format!(
                    "Too few people can approve: plangate does not know {account}, so it needs two approvers besides the person who merges."
                ),
            )
        } else {
            let shortage = match expected.required_in_words() {
                Some(required) if has_approver => {
                    format!("Too few people can approve: it needs {required}, besides those who")
                }
                _ => "Nobody can approve: every approver".to_owned(),
            };
            let revert = if is_merged { "merge a revert and " } else { "" };
            (
                format!(
                    "grant someone else the `approve` permission, or {revert}open a new pull request that an approver only reviews"
                ),
                format!("{shortage} authored, pushed or merged this change."),
            )
        };
        Some(Step::new(StepCode::AddApprover, format!("ask an administrator to {remedy}.")).with_detail(why))
    }
}
