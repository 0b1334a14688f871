//! What keeps a pull request from being applied in a workspace, and what people should know before. It only computes.

use plangate_base::ids::{Person, WorkspaceId};
use plangate_control::workspaces::branch_facts::Arrival;
use plangate_findings::Reason;
use plangate_records::advice::Adviser;
use plangate_records::config::pull_requests::{ApplyTime, Requirement};
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::lifecycle::Status;

use crate::merge_effect::MergeEffect;
use crate::requirements::{Requirements, UnmetRequirements};
use crate::situation::Situation;

impl Situation {
    pub(crate) fn requirements(&self, workspace: &WorkspaceId) -> Requirements<'_> {
        let counts_all_checks = self.survey.counting_all_checks.contains(workspace);
        self.rules(workspace)
            .map(|rules| Requirements::new(rules, &self.facts.target_branch, counts_all_checks))
            .unwrap_or_default()
    }

    pub(crate) fn requires_review(&self, workspace: &WorkspaceId) -> bool {
        self.rules(workspace).is_some_and(|rules| rules.require.contains(&Requirement::ApprovedReview))
    }

    /// All reasons against proposing an apply.
    pub(crate) fn obstacles(&self, workspace: &WorkspaceId) -> Vec<String> {
        [self.lasting_obstacles(workspace), self.unmet(&self.requirements(workspace)).running].concat()
    }

    /// Those that stay until somebody acts.
    pub(crate) fn lasting_obstacles(&self, workspace: &WorkspaceId) -> Vec<String> {
        let mut found = self.against(workspace, &self.requirements(workspace));
        found.extend(self.survey.lacks_approvers.get(workspace).map(|merge| {
            let why = match merge.unknown_person {
                true => "needs two approvers, because an unknown account or a bot that writes on request has contributed. Add that account or another approver",
                false => "too few people are allowed to approve. Add an approver",
            };
            format!("The apply includes {0}, which {why}, or revert {0}.", merge.name)
        }));
        found
    }

    /// Whether a missing review or a failed check is among these reasons.
    pub(crate) fn misses_requirement(&self, workspace: &WorkspaceId) -> bool {
        !self.unmet(&self.requirements(workspace)).missed.is_empty()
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
        (has_apply || self.is_unapplied(workspace))
            && (!unmet.missed.is_empty() || awaits_running && !unmet.running.is_empty())
    }

    /// Whether the newest commit has an approving review.
    pub(crate) fn is_reviewed(&self) -> bool {
        self.unmet(&Requirements { require: vec![Requirement::ApprovedReview], ..Requirements::default() })
            .missed
            .is_empty()
    }

    /// The reasons to end an apply that was proposed. Checks that run again, and merges elsewhere in the repository, are none.
    pub(crate) fn lapses(&self, workspace: &WorkspaceId) -> Vec<String> {
        if let Some(by) = self.survey.reverted.get(workspace) {
            return vec![format!("This change was reverted by {by}.")];
        }
        if let Some(other) = self.survey.applied_with.get(workspace) {
            return vec![format!(
                "This change is already live, because the apply of {} included it.",
                other.short_name()
            )];
        }
        // Slack and the command line renew a run without the forge, so the checks of a proposal come here.
        let is_renewal = self.newest_run(workspace).is_some_and(|run| run.renewal().is_some());
        let requirements = self.requirements(workspace);
        self.against(workspace, &if is_renewal { requirements } else { requirements.only(Requirement::ApprovedReview) })
    }

    fn against(&self, workspace: &WorkspaceId, requirements: &Requirements<'_>) -> Vec<String> {
        let Some(rules) = self.rules(workspace) else { return Vec::new() };
        let mut found = Vec::from_iter(self.other_target(workspace).filter(|_| self.insists_on_target(workspace)));
        if self.facts.is_draft && self.facts.is_open {
            found.push("The pull request is a draft. Mark it as ready.".to_owned());
        }
        if let Some(holder) =
            self.holder(workspace).filter(|_| !self.holds(workspace) && self.enforces_reservation(workspace))
        {
            let number = holder.number;
            found.push(format!("The workspace is reserved for #{number}, which is applied but not merged. Merge it, or comment `/plangate unlock` there."));
        }
        found.extend(self.unmet(requirements).missed);
        if self.facts.is_open && rules.apply == ApplyTime::BeforeMerge {
            found.extend(self.until_merge(&requirements.require));
        }
        found
    }

    /// The reasons against an apply that the merge takes away.
    fn until_merge(&self, require: &[Requirement]) -> Vec<String> {
        let mut found = Vec::from_iter(self.facts.stacked_on.iter().map(|below| {
            format!(
                "This pull request is stacked on {}, whose changes are not in its diff. Merge that first.",
                listed(&[below])
            )
        }));
        let is_unknown = matches!(&self.survey.reviews, Some(Ok(state)) if state.readiness.reviewers_unknown);
        if is_unknown && require.contains(&Requirement::ApprovedReview) {
            found.push(
                "A ruleset requires reviews from teams or code owners, which plangate cannot verify. They are enforced only at the \
                 merge, so an administrator has to set `pull_requests.apply` to `after-merge`."
                    .to_owned(),
            );
        }
        found
    }

    fn unmet(&self, requirements: &Requirements<'_>) -> UnmetRequirements {
        requirements.unmet(self.survey.reviews.as_ref())
    }

    /// What the comment says about a workspace besides its result.
    pub(crate) fn advice(&self, workspace: &WorkspaceId) -> Vec<String> {
        let (mut advice, stage) = (Vec::new(), self.stage());
        if let Some(ahead) = self.survey.ahead.get(workspace) {
            advice.push(format!("Waiting for {} by `{}`.", ahead.short_name(), ahead.proposer.person));
        }
        advice.extend(self.survey.awaited.get(workspace).map(|change| match change.arrival {
            Arrival::ChecksRunning => format!("The apply is waiting for the CI jobs of {change}."),
            Arrival::Pushed => {
                format!("The apply is waiting for the CI job of the later {change}, which may affect it.")
            }
            _ => format!("The apply is waiting for the plan of the later {change}, which may revert it."),
        }));
        if let Some(spec) = self.workspaces.get(workspace).filter(|_| self.survey.quarantined.contains(workspace)) {
            let inspect = Adviser::of(workspace, spec).inspect();
            advice.push(format!(
                "The workspace is quarantined, because the result of an apply is unknown. Next: {inspect}."
            ));
        }
        if self.holds(workspace) {
            advice.push(String::from(match (stage, self.outcome(workspace)) {
                (Stage::Closed, _) => {
                    "The applied change is still live, but is not on the target branch. Reopen and merge the pull request, or comment \
                     `/plangate unlock`: the next apply then undoes it."
                }
                (_, Outcome::Expected) => "An earlier commit of this pull request is applied in the workspace, so pipelines on release 0.3 \
                     plan the workspace again. If the job has finished, rerun it or comment `/plangate unlock`.",
                _ if !self.enforces_reservation(workspace) => "Until the merge, another apply can undo this change.",
                _ => "The workspace is reserved for this pull request until the merge or `/plangate unlock`.",
            }));
        }
        if stage == Stage::Closed || !self.is_unapplied(workspace) {
            return advice;
        }
        if let Some(number) = self.awaited_in_batch(workspace).filter(|_| self.withdrawn_by(workspace).is_none()) {
            advice.push(format!("#{number} was merged in the same push, and has the apply of this workspace."));
        }
        if let Some(by) = self.withdrawn_by(workspace) {
            advice.push(format!("`{by}` withdrew this merge."));
        }
        if stage == Stage::Merged && self.survey.undone_by.contains_key(workspace)
            || self.withdrawn_by(workspace).is_some()
        {
            advice.push("The branch still has this change. If it is not wanted, merge a revert.".to_owned());
        }
        if self.survey.overtaken.contains(workspace) {
            advice.push("An earlier merge was applied after this plan, so the plan may be out of date.".to_owned());
        }
        if let (Some(sources), Outcome::Run(plan)) = (self.survey.deferred.get(workspace), self.outcome(workspace))
            && plan.status == Status::NoChanges
        {
            advice.push(format!("The workspace reads outputs of {sources}, so its plan may change after that apply."));
        }
        let mut findings = self.newest_run(workspace).into_iter().flat_map(|run| run.findings());
        if self.is_new(workspace) && findings.any(|finding| finding.reason == Reason::DestroyRequested.code()) {
            advice.push(
                "This plan destroys every resource. Proposing the apply requires the `destroy` permission.".to_owned(),
            );
        }
        let obstacles = self.obstacles(workspace);
        let is_later = self.awaits_merge(workspace)
            && matches!(self.merge_effect(workspace), MergeEffect::Proposes | MergeEffect::NeedsCommand);
        let lacks_approvers = self.has_too_few_approvers(workspace);
        let first = if is_later && (lacks_approvers || !obstacles.is_empty()) { " Before you merge:" } else { "" };
        advice.extend(self.merge_sentence(workspace).map(|sentence| sentence + first));
        let is_stuck = stage == Stage::Merged && !self.against(workspace, &self.requirements(workspace)).is_empty();
        advice.extend(obstacles);
        advice.extend(is_stuck.then(|| "The apply of a later pull request also includes this one.".to_owned()));
        if let Some(text) = self.other_target(workspace).filter(|_| !self.insists_on_target(workspace)) {
            advice.push(format!("{text} To block such applies, set `pull_requests.branch` on the workspace."));
        }
        if let Some(holder) =
            self.holder(workspace).filter(|_| !self.holds(workspace) && !self.enforces_reservation(workspace))
        {
            advice.push(format!(
                "An apply can undo #{}, which is not merged. To block such applies, set `pull_requests.reserve` on the workspace.",
                holder.number
            ));
        }
        advice.extend(self.survey.second_approval.get(workspace).filter(|_| is_later && !lacks_approvers).cloned());
        advice.extend(self.lack_of_approvers(workspace));
        advice
    }

    /// Warns that too few people can approve, or could after a merge by the wrong person.
    fn lack_of_approvers(&self, workspace: &WorkspaceId) -> Option<String> {
        let expected = self.survey.approvals.get(workspace)?;
        let needs_people = self.needs_approver(workspace) || expected.needs_people();
        let apply = if needs_people { "the apply" } else { "the apply if it is not auto-approved" };
        let is_merged = self.stage() == Stage::Merged;
        let names = |people: &[&Person]| listed(&Vec::from_iter(people.iter().map(|person| person.as_str())));

        if expected.is_possible() {
            let needed = expected.must_not_merge(|_| true);
            let need = match needed.as_slice() {
                [] => return None,
                [one] if expected.approvers().len() == 1 => format!("Only `{one}` can approve {apply}"),
                needed => format!("{} must approve {apply}", names(needed)),
            };
            return Some(format!("{need}, so someone else must merge."));
        }
        let is_requested = self.survey.author.as_ref().is_some_and(|author| author.writes_on_request != Some(false));
        if is_requested && !expected.approvers().is_empty() {
            return Some(format!(
                "Too few people can approve {apply}: {} writes what a person asks for, so two different people must approve. Ask an \
                 administrator to add an approver, or to set `writes_on_request: false` if nobody can choose what this bot writes.",
                listed(&[&self.facts.author.login])
            ));
        }
        if expected.has_unknown_person() && !expected.approvers().is_empty() {
            let account = match self.survey.author {
                None => listed(&[&self.facts.author.login]),
                Some(_) => "someone who wrote, pushed or merged this change".to_owned(),
            };
            let then = if is_merged { "comment `/plangate apply`" } else { "run the CI job again" };
            return Some(format!(
                "Too few people can approve {apply}: plangate does not know {account}, so it needs two approvers besides the person who \
                 merges. Ask an administrator to register the account in `deploy.json`, a bot under `bots` and a person under `people`, \
                 and to run `plangate-install`. Then {then}."
            ));
        }

        let shortage = match expected.required_in_words().filter(|_| !expected.approvers().is_empty()) {
            Some(required) => format!("Too few people can approve {apply}: it needs {required}, besides those who"),
            None => format!("Nobody can approve {apply}: every approver"),
        };
        let revert = if is_merged { "merge a revert and " } else { "" };
        Some(format!(
            "{shortage} authored, pushed or merged this change. Ask an administrator to grant someone else the `approve` permission, or \
             {revert}open a new pull request that an approver only reviews."
        ))
    }
}
