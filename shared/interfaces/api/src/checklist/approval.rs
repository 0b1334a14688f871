//! The steps by which a run is approved.

use std::collections::BTreeSet;

use plangate_base::display::{count, inert, list_some};
use plangate_base::ids::Person;
use plangate_records::run::merges::IncludedMerge;
use plangate_records::run::{DecisionRecord, Run};

use super::{Role, Step, StepCode};
use crate::decision_places::{MAX_NAMED_PEOPLE, series};
use crate::{ApproversAnswer, DecisionPlace, RunApprover};

impl Step {
    /// The approval that `run` still needs. Without `approvers`, it names nobody.
    pub fn approval(run: &Run, approvers: Option<&ApproversAnswer>) -> Self {
        let reachable =
            Vec::from_iter(approvers.iter().flat_map(|all| &all.approvers).filter(|one| !one.places.is_empty()));
        if reachable.is_empty()
            && let Some(all) = approvers
        {
            return Self::no_approver(all);
        }

        let people = Vec::from_iter(reachable.iter().map(|one| one.person.clone()));
        let critical = run.severities.map_or(0, |severities| severities.critical);
        let sentence = match critical {
            _ if run.unlocks() => who_does(run, &people, "approve", "the removal of the state lock"),
            0 => who_does(run, &people, "approve", "the plan"),
            _ => who_does(run, &people, "accept", &count(critical, "critical finding")),
        };
        let places = match run.approvers() {
            Some(_) => vec![DecisionPlace::Cli],
            None => best_places(&reachable),
        };
        let words = Vec::from_iter(places.iter().map(|place| match place {
            // "In the pull request" would read as a review.
            DecisionPlace::PullRequest => "with `/plangate approve`",
            // The card of the pull request names this step too, and its buttons are for the plan.
            DecisionPlace::Slack | DecisionPlace::SlackMessage if run.unlocks() => "on its own Slack card",
            place => place.in_words(),
        }));

        let action = format!("{}.", format!("{sentence} {}", series(&words, "or")).trim_end());
        let step = Self::new(StepCode::Approve, action);
        Self { people, places, detail: why_needed(run), accepts_critical: critical > 0, ..step }
    }

    /// The review that counts as the approval of `run`.
    pub fn approving_review(run: &Run, people: Vec<Person>) -> Self {
        let action = format!("{}.", who_does(run, &people, "approve", "this pull request"));
        let (role, places) = (Role::Approver, vec![DecisionPlace::PullRequest]);
        Self { role, people, places, detail: why_needed(run), ..Self::new(StepCode::Review, action) }
    }

    /// The approvals that `run` has, if any.
    pub fn approved(run: &Run) -> Option<Self> {
        let given = run.approvals().map(|one| &one.decision).chain(&run.decision);
        let people = Vec::from_iter(given.filter_map(|one: &DecisionRecord| one.by.person().cloned()));
        let text = format!("approved by {}", named(&people, "and"));
        (!people.is_empty()).then(|| Self { people, ..Self::done(StepCode::Approve, text) })
    }

    fn no_approver(all: &ApproversAnswer) -> Self {
        let people = Vec::from_iter(all.approvers.iter().map(|one| one.person.clone()));
        let action = match people.as_slice() {
            [] => "ask an administrator to grant someone else the `approve` permission.".to_owned(),
            _ => format!("ask an administrator to give {} a way to sign in.", named(&people, "or")),
        };
        Self::new(StepCode::AddApprover, action).with_detail("Nobody can approve this plan now.")
    }
}

/// `bob or carol approves the plan`. `people` are those whose approval the run can use.
fn who_does(run: &Run, people: &[Person], verb: &str, object: &str) -> String {
    let missing = run.missing_approvals().unwrap_or_default();
    let needed = missing.iter().map(|one| usize::from(one.people)).max().unwrap_or(1);
    let is_simple = needed <= 1 && missing.len() <= 1;
    let counts_for = |person: &Person, merge: &IncludedMerge| !merge.people.contains(person);
    let is_only_one_for = |person: &Person, merge: &IncludedMerge| {
        people.iter().all(|other| counts_for(other, merge) == (other == person))
    };
    let needs_all = people.len() <= needed
        || people.iter().all(|person| run.merges().iter().any(|merge| is_only_one_for(person, merge)));

    match people {
        [] if missing.is_empty() => format!("an approver {verb}s {object}"),
        [] => format!("{} must {verb} {object}", run.missing_in_words(&missing)),
        [only] if is_simple => format!("{only} {verb}s {object}"),
        [_, _, ..] if needs_all && people.len() >= needed => format!("{} {verb} {object}", named(people, "and")),
        _ if is_simple => format!("{} {verb}s {object}", named(people, "or")),
        _ => format!("{} ({}) must {verb} {object}", run.missing_in_words(&missing), named(people, "or")),
    }
}

fn named(people: &[Person], conjunction: &str) -> String {
    let names = Vec::from_iter(people.iter().map(Person::as_str));
    match names.len() {
        ..=MAX_NAMED_PEOPLE => series(&names, conjunction),
        _ => list_some(names, MAX_NAMED_PEOPLE),
    }
}

/// The fewest places in which each person can approve any plan. Some take only a plan that fits into a message.
fn best_places(approvers: &[&RunApprover]) -> Vec<DecisionPlace> {
    let has_limit = |place: &&DecisionPlace| matches!(place, DecisionPlace::SlackMessage | DecisionPlace::PullRequest);
    let of_each = approvers.iter().flat_map(|one| {
        one.places.first().into_iter().chain(one.places.iter().find(|place| !has_limit(place))).copied()
    });
    BTreeSet::from_iter(of_each).into_iter().collect()
}

/// Why people are asked again, or more of them than usual.
fn why_needed(run: &Run) -> Option<String> {
    if run.late_findings.is_some() {
        return Some("A finding was added after the plan was made, so earlier approvals do not count.".to_owned());
    }
    let own = run.pull_request_id().map(|id| format!("#{}", id.number));
    let counted = run.merges().iter().map(|merge| &merge.name).filter(|name| Some(*name) != own.as_ref());
    let others = run.expected_merges().map_or_else(|| counted.collect(), |expected| Vec::from_iter(&expected.names));
    if !others.is_empty() {
        let names = list_some(others.into_iter().map(|name| inert(name)), MAX_NAMED_PEOPLE);
        return Some(format!(
            "With {names} in it, a review is not enough, and each merge needs an approver who did not write it."
        ));
    }
    run.proposer.has_unknown_author().then(|| {
        "Two people must approve, because an unknown account or a bot that writes on request has contributed."
            .to_owned()
    })
}
