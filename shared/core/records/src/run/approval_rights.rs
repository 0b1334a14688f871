//! The right to approve a run, for the API, Slack, pull requests and the command line.
//!
//! A person needs a grant for `approve` in the workspace, and there must be no [`Obstacle`]. For example, alice has the grant
//! and has proposed the run: she may approve it only if the workspace required no second person when the run was planned,
//! requires none now, and the run is not urgent.

use plangate_base::ids::{DocumentId, Person};

use crate::run::approvers::{MissingApproval, missing_for_merges, missing_for_run};
use crate::run::lifecycle::Status;
use crate::run::merges::IncludedMerge;
use crate::run::{Choice, Run};
use crate::settings::workspace::WorkspaceSpec;

/// A principal with a grant for `approve` in the workspace of the run.
#[derive(Debug, Clone, Copy)]
pub struct Approver<'a> {
    /// The person.
    pub person: &'a Person,
    /// Whether the principal is a bot.
    pub is_bot: bool,
}

impl<'a> Approver<'a> {
    /// An approver that is no bot.
    pub const fn human(person: &'a Person) -> Self {
        Self { person, is_bot: false }
    }
}

/// Why an approver may not approve a run in spite of a grant.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Obstacle {
    /// Only people approve.
    Bot,
    /// The person is behind the proposal, and the run needs a second person.
    Proposer,
    /// Approvals of the run are signed, and the person has no key in its list.
    NoSigningKey,
}

/// The rights to approve one run.
#[derive(Debug, Clone, Copy)]
pub struct ApprovalRights<'a> {
    run: &'a Run,
    excludes_proposers: bool,
}

impl<'a> ApprovalRights<'a> {
    /// The rights under the present settings of the run's workspace. Settings that are not known exclude the proposers.
    pub fn of(run: &'a Run, workspace: Option<&WorkspaceSpec>) -> Self {
        let needs_second_person = workspace.is_none_or(|workspace| workspace.distinct_approver);
        Self { run, excludes_proposers: needs_second_person || Self::recorded(run).excludes_proposers }
    }

    /// The rights as far as the record of the run shows them. The present settings can take some away, and never add any.
    pub fn recorded(run: &'a Run) -> Self {
        let needed_second_person = run.pinned.as_ref().is_some_and(|pinned| pinned.spec.distinct_approver);
        Self { run, excludes_proposers: needed_second_person || run.urgent().is_some() }
    }

    /// Whether the people behind the proposal may not approve it.
    pub const fn excludes_proposers(&self) -> bool {
        self.excludes_proposers
    }

    /// Why `approver` may not approve the run. `None` if they may.
    pub fn obstacle(&self, approver: Approver<'_>) -> Option<Obstacle> {
        if approver.is_bot {
            return Some(Obstacle::Bot);
        }
        let is_behind_all = self.run.proposer.includes(approver.person)
            && self.run.merges().iter().all(|merge| merge.people.contains(approver.person));
        if self.excludes_proposers && is_behind_all {
            return Some(Obstacle::Proposer);
        }
        if self.run.approvers().is_some_and(|signers| !signers.people().contains(approver.person)) {
            return Some(Obstacle::NoSigningKey);
        }
        None
    }

    /// Whether `approver` may approve the run.
    pub fn allow(&self, approver: Approver<'_>) -> bool {
        self.obstacle(approver).is_none()
    }

    /// The obstacle of `approver` as a sentence for them. `None` if there is none.
    pub fn refusal(&self, approver: Approver<'_>) -> Option<String> {
        let person = approver.person;
        let message = match self.obstacle(approver)? {
            Obstacle::Bot => format!("`{person}` is a bot, and only a person may approve"),
            Obstacle::Proposer if self.run.urgent().is_some() => {
                format!("`{person}` is a proposer of this urgent run, which always requires another approver")
            }
            Obstacle::Proposer => {
                let part = self.run.proposer.part_of(person);
                format!("`{person}` {part}, and this workspace requires another approver")
            }
            Obstacle::NoSigningKey => format!("`{person}` has no SSH key in this workspace's approver list"),
        };
        Some(message)
    }

    /// Whether the run still needs an approval that `approver` can give as a member of `groups`.
    pub fn awaits(&self, approver: Approver<'_>, groups: &[DocumentId]) -> bool {
        let has_approved = self.run.agreed().any(|name| name == approver.person.as_str());
        if has_approved || !self.allow(approver) || self.run.awaits_merge() && self.run.has_enough_approvals() {
            return false;
        }
        let given = self.run.approving_people();
        let lacks_approval = |merge: &&IncludedMerge| {
            let given = given.iter().map(|(person, groups)| (person, groups.as_slice())).collect::<Vec<_>>();
            !missing_for_merges(&self.run.required_approvals, std::slice::from_ref(merge), &given, true).is_empty()
        };
        let mut open = self.run.merges().iter().filter(lacks_approval).peekable();
        if self.excludes_proposers && open.peek().is_some() && open.all(|merge| merge.people.contains(approver.person))
        {
            return false;
        }
        match self.run.missing_approvals() {
            Some(missing) => missing.iter().any(|one| one.group.as_ref().is_none_or(|group| groups.contains(group))),
            None => true,
        }
    }

    /// Whether the run would be approved if all these people agreed. Each comes with their groups.
    pub fn are_enough(&self, people: &[(Person, Vec<DocumentId>)]) -> bool {
        let allowed = || people.iter().filter(|(person, _)| self.allow(Approver::human(person)));
        let approvals = allowed().map(|(person, groups)| (person, groups.as_slice()));
        allowed().next().is_some() && self.missing(approvals).is_empty()
    }

    /// Who is missing after the persons in `given` have approved. Each comes with their groups.
    pub fn missing<'p>(&self, given: impl Iterator<Item = (&'p Person, &'p [DocumentId])>) -> Vec<MissingApproval> {
        missing_for_run(self.run, &Vec::from_iter(given), self.excludes_proposers)
    }
}

impl Run {
    /// Who has to approve the run, as far as its record shows: the groups of a person are those at the time of the last approval.
    /// `None` if one person decides, or if the run does not wait for a decision.
    pub fn missing_approvals(&self) -> Option<Vec<MissingApproval>> {
        if !self.counts_approvals() || self.status != Status::AwaitingApproval {
            return None;
        }
        let given = self.approving_people();
        Some(ApprovalRights::recorded(self).missing(given.iter().map(|(person, groups)| (person, groups.as_slice()))))
    }

    /// Whether the approvals so far would decide the run, as far as its record shows.
    #[must_use]
    pub fn has_enough_approvals(&self) -> bool {
        ApprovalRights::recorded(self).are_enough(&self.approving_people())
    }

    fn approving_people(&self) -> Vec<(Person, Vec<DocumentId>)> {
        let rights = ApprovalRights::recorded(self);
        let given = self.approvals().filter(|one| one.decision.choice == Choice::Approve);
        let given = given.filter_map(|one| Some((one.decision.by.person()?.clone(), one.groups.clone())));
        // Before the merge, an approver can turn out to be an author.
        given.filter(|(person, _)| !self.awaits_merge() || rights.allow(Approver::human(person))).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn person(name: &str) -> Person {
        name.parse().unwrap()
    }

    /// A run of alice that waits for one unsigned approval.
    fn waiting(needed_second_person: bool) -> Run {
        let examples = include_str!("../../../../../docs/schemas/examples/run.v1.json");
        let examples: Vec<Run> = serde_json::from_str(examples).unwrap();
        let mut run = examples.into_iter().find(|run| run.plan.is_some() && run.pinned.is_some()).unwrap();
        run.status = Status::AwaitingApproval;
        run.proposer = serde_json::from_value(json!({ "person": "alice", "arn": "arn" })).unwrap();
        run.pinned.as_mut().unwrap().spec.distinct_approver = needed_second_person;
        run.plan.as_mut().unwrap().approvers = None;
        run.provenance = None;
        run.required_approvals.clear();
        run.agreements.clear();
        run
    }

    fn with(run: &Run, field: &str, value: Value) -> Run {
        let mut record = json!(run);
        record[field] = value;
        serde_json::from_value(record).unwrap()
    }

    fn settings(run: &Run, distinct_approver: bool) -> WorkspaceSpec {
        WorkspaceSpec { distinct_approver, ..run.pinned.clone().unwrap().spec.into_current() }
    }

    #[test]
    fn a_proposer_approves_only_if_no_settings_of_then_or_now_ask_for_a_second_person() {
        let alice = person("alice");
        for then in [false, true] {
            for now in [Some(false), Some(true), None] {
                let run = waiting(then);
                let workspace = now.map(|now| settings(&run, now));
                let rights = ApprovalRights::of(&run, workspace.as_ref());
                let expected = if !then && now == Some(false) { None } else { Some(Obstacle::Proposer) };
                assert_eq!(rights.obstacle(Approver::human(&alice)), expected, "{then} {now:?}");
                assert!(rights.allow(Approver::human(&person("bob"))));
            }
        }
    }

    #[test]
    fn an_urgent_run_always_needs_a_second_person() {
        let run = with(&waiting(false), "provenance", json!({ "urgent": "the shop is down" }));
        let rights = ApprovalRights::of(&run, Some(&settings(&run, false)));
        assert!(rights.refusal(Approver::human(&person("alice"))).unwrap().contains("urgent run"));
    }

    #[test]
    fn a_bot_never_approves() {
        let run = waiting(false);
        let bot = Approver { person: &person("pipeline"), is_bot: true };
        assert_eq!(ApprovalRights::recorded(&run).obstacle(bot), Some(Obstacle::Bot));
        assert!(!ApprovalRights::recorded(&run).awaits(bot, &[]));
    }

    #[test]
    fn a_run_awaits_and_counts_only_people_who_fit_its_rules() {
        let rule = json!([{ "group": "security", "people": 1, "reasons": [] }]);
        let run = with(&waiting(true), "required_approvals", rule);
        let rights = ApprovalRights::recorded(&run);
        let security: Vec<DocumentId> = vec!["security".parse().unwrap()];
        assert!(rights.awaits(Approver::human(&person("bob")), &security));
        assert!(!rights.awaits(Approver::human(&person("bob")), &[]));
        assert!(!rights.awaits(Approver::human(&person("alice")), &security));
        assert!(rights.are_enough(&[(person("bob"), security.clone())]));
        assert!(!rights.are_enough(&[(person("alice"), security), (person("bob"), Vec::new())]));
        assert!(!ApprovalRights::recorded(&waiting(true)).are_enough(&[(person("alice"), Vec::new())]));
    }
}
