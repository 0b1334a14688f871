//! Runs that need several approvers: who has agreed, and who is missing.
//!
//! Each person counts for every required approval that they fit, so one person can be enough for several.

use std::collections::BTreeMap;

use plangate_base::ids::{DocumentId, Person};
use plangate_findings::RequiredApproval;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::protocol::approvers::ApproversSummary;
use crate::run::Run;
use crate::run::merges::IncludedMerge;

/// People who still have to approve a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.missing_approval")]
pub struct MissingApproval {
    /// The group that the approvers must belong to. If absent, anyone who is allowed to approve counts.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub group: Option<DocumentId>,
    /// How many people.
    #[schemars(range(min = 1, max = 20))]
    pub people: u8,
}

/// How many people must approve if somebody behind the pull request has no principal: the first one may be that person.
const FOR_UNKNOWN_AUTHOR: u8 = 2;

/// How many people must approve a run, whatever its policy says.
fn least_people(run: &Run) -> u8 {
    // Among several merges, only that of the unknown author needs the second person.
    let for_author = if run.proposer.has_unknown_author() && run.merges().is_empty() { FOR_UNKNOWN_AUTHOR } else { 1 };
    run.approvers().map_or(for_author, |approvers| approvers.required.max(for_author))
}

/// Adds the people whom a run needs for another reason than its policy: its pull request has an unknown author, or several people must sign.
pub fn add_people(required: &mut Vec<RequiredApproval>, run: &Run) {
    if has_enough_people(required, run) {
        return;
    }
    let people = least_people(run);
    match required.iter_mut().find(|one| one.group.is_none()) {
        Some(anybody) => anybody.people = people,
        None => required.push(RequiredApproval { group: None, people, reasons: Vec::new() }),
    }
}

/// Whether the approvals include the people of [`add_people`].
#[must_use]
pub fn has_enough_people(required: &[RequiredApproval], run: &Run) -> bool {
    let people = least_people(run);
    people <= 1 || required.iter().any(|one| one.people >= people)
}

/// Who is missing after the persons in `given` have approved. Each comes with their groups. The list is empty if nobody is missing.
pub fn missing<'a>(
    required: &[RequiredApproval],
    given: impl Iterator<Item = (&'a Person, &'a [DocumentId])>,
) -> Vec<MissingApproval> {
    let given: BTreeMap<&Person, &[DocumentId]> = given.collect();
    let mut missing: Vec<MissingApproval> = Vec::new();
    for one in required {
        let fits = |groups: &&&[DocumentId]| one.group.as_ref().is_none_or(|group| groups.contains(group));
        let count = u8::try_from(given.values().filter(fits).count()).unwrap_or(u8::MAX);
        let people = one.people.saturating_sub(count);
        if people > 0 {
            missing.push(MissingApproval { group: one.group.clone(), people });
        }
    }
    // The missing people of a group are also the people that are missing without a group.
    let of_a_group = missing.iter().filter(|one| one.group.is_some()).map(|one| one.people).max().unwrap_or(0);
    missing.retain(|one| one.group.is_some() || one.people > of_a_group);
    missing
}

/// Who is missing for each of `merges`, taken together. Without `excludes_authors`, people may approve their own merges.
pub(super) fn missing_for_merges(
    required: &[RequiredApproval],
    merges: &[IncludedMerge],
    given: &[(&Person, &[DocumentId])],
    excludes_authors: bool,
) -> Vec<MissingApproval> {
    let mut by_group = BTreeMap::new();
    for merge in merges {
        let people = if merge.unknown_person { FOR_UNKNOWN_AUTHOR } else { 1 };
        let required = [required, &[RequiredApproval { group: None, people, reasons: Vec::new() }]].concat();
        let counted = given.iter().copied().filter(|(person, _)| !excludes_authors || !merge.people.contains(person));
        for MissingApproval { group, people } in missing(&required, counted) {
            let most = by_group.entry(group).or_insert(people);
            *most = people.max(*most);
        }
    }
    by_group.into_iter().map(|(group, people)| MissingApproval { group, people }).collect()
}

/// Who is missing for `run` after the persons in `given` have approved.
pub(super) fn missing_for_run(
    run: &Run,
    given: &[(&Person, &[DocumentId])],
    excludes_authors: bool,
) -> Vec<MissingApproval> {
    match run.merges() {
        [] => missing(&run.required_approvals, given.iter().copied()),
        merges => missing_for_merges(&run.required_approvals, merges, given, excludes_authors),
    }
}

/// The missing people in words: `2 people, among them one from security`.
pub fn in_words(missing: &[MissingApproval]) -> String {
    let number = |people: u8| if people == 1 { "one".to_owned() } else { people.to_string() };
    let people = |count: u8| format!("{} {}", number(count), if count == 1 { "person" } else { "people" });
    let of_groups = |count: &dyn Fn(u8) -> String| -> String {
        let of = |one: &MissingApproval| Some(format!("{} from {}", count(one.people), one.group.as_ref()?));
        missing.iter().filter_map(of).collect::<Vec<_>>().join(" and ")
    };
    match missing.iter().find(|one| one.group.is_none()) {
        None => of_groups(&people),
        Some(anybody) if missing.len() == 1 => people(anybody.people),
        Some(anybody) => format!("{}, among them {}", people(anybody.people), of_groups(&number)),
    }
}

impl Run {
    /// The people who can sign approvals of the run. `None` if its approvals need no signature.
    ///
    /// Only the command line can sign. So wherever else people decide, they can reject such a run, and see the command that approves it.
    pub fn approvers(&self) -> Option<&ApproversSummary> {
        self.plan.as_ref()?.approvers.as_ref()
    }

    /// Who is `missing`, in words. Where each merge needs its own approvals, one person may not be enough for all.
    pub fn missing_in_words(&self, missing: &[MissingApproval]) -> String {
        let is_open = |merge: &&IncludedMerge| {
            self.agreements
                .iter()
                .filter_map(|one| one.decision.by.person())
                .all(|person| merge.people.contains(person))
        };
        match self.merges().iter().filter(is_open).count() {
            0 | 1 => in_words(missing),
            merges => format!("{} for each of {merges} merges, other than that merge's authors", in_words(missing)),
        }
    }

    /// The persons who have approved the run, without the one whose approval was the decision.
    pub fn agreed(&self) -> impl Iterator<Item = &str> {
        self.approvals().map(|one| one.decision.by.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GROUPS: [&str; 3] = ["data", "network", "security"];

    fn id(group: &str) -> DocumentId {
        group.parse().unwrap()
    }

    fn person(number: usize) -> Person {
        format!("person-{number}").parse().unwrap()
    }

    fn required(rules: &[(Option<&str>, u8)]) -> Vec<RequiredApproval> {
        let of = |(group, people): &(Option<&str>, u8)| RequiredApproval {
            group: group.map(id),
            people: *people,
            reasons: Vec::new(),
        };
        rules.iter().map(of).collect()
    }

    fn words(rules: &[(Option<&str>, u8)], given: &[&[&str]]) -> String {
        let given: Vec<(Person, Vec<DocumentId>)> = given
            .iter()
            .enumerate()
            .map(|(number, groups)| (person(number), groups.iter().map(|group| id(group)).collect()))
            .collect();
        let missing = missing(&required(rules), given.iter().map(|(person, groups)| (person, groups.as_slice())));
        in_words(&missing)
    }

    #[test]
    fn missing_people_are_named_in_few_words() {
        let both = &[(Some("security"), 1), (None, 2)];
        assert_eq!(words(both, &[]), "2 people, among them one from security");
        assert_eq!(words(both, &[&[]]), "one person from security");
        assert_eq!(words(both, &[&["security"]]), "one person");
        assert_eq!(words(both, &[&["security"], &[]]), "");
        let groups = &[(Some("data"), 1), (Some("security"), 2)];
        assert_eq!(words(groups, &[]), "one person from data and 2 people from security");
        assert_eq!(words(groups, &[&["data", "security"]]), "one person from security", "one person fits both");
    }

    #[test]
    fn a_run_needs_as_many_people_as_must_sign() {
        let examples = include_str!("../../../../../docs/schemas/examples/run.v1.json");
        let examples: Vec<Run> = serde_json::from_str(examples).unwrap();
        let mut run = examples.into_iter().find(|run| run.plan.is_some()).unwrap();
        let (security, anybody) = (Some("security"), None);
        for (signatures, of_policy, all) in [
            (1, &[][..], &[][..]),
            (2, &[], &[(anybody, 2)]),
            (3, &[(anybody, 2)], &[(anybody, 3)]),
            (2, &[(security, 1)], &[(security, 1), (anybody, 2)]),
            (2, &[(security, 3)], &[(security, 3)]),
        ] {
            let list =
                ApproversSummary { version: 1, digest: run.bundle.digest, required: signatures, approvers: vec![] };
            run.plan.as_mut().unwrap().approvers = Some(list);
            let mut found = required(of_policy);
            assert_eq!(has_enough_people(&found, &run), of_policy == all);
            add_people(&mut found, &run);
            assert_eq!(found, required(all), "{signatures} signatures");
            assert!(has_enough_people(&found, &run));
        }
    }

    /// Every combination of three people in any of three groups, and of rules with up to three people.
    #[test]
    fn nobody_is_missing_exactly_if_enough_people_fit_each_rule() {
        let groups_of = |bits: usize| -> Vec<DocumentId> {
            GROUPS.iter().enumerate().filter(|(at, _)| bits >> at & 1 == 1).map(|(_, group)| id(group)).collect()
        };
        let mut complete = 0;
        for people in 0..8_usize.pow(3) {
            let all: Vec<(Person, Vec<DocumentId>)> =
                (0..3).map(|at| (person(at), groups_of(people >> (3 * at) & 7))).collect();
            for rules in 0..4_usize.pow(4) {
                let number = |at: usize| u8::try_from(rules >> (2 * at) & 3).unwrap();
                let kinds = [Some("data"), Some("network"), Some("security"), None];
                let rules: Vec<_> =
                    kinds.iter().enumerate().map(|(at, group)| (*group, number(at))).filter(|(_, n)| *n > 0).collect();
                let required = required(&rules);
                let mut before = u8::MAX;
                for present in 0..=3 {
                    let given = || all.iter().take(present).map(|(person, groups)| (person, groups.as_slice()));
                    let enough = |(group, people): &(Option<&str>, u8)| {
                        let fit = given().filter(|(_, groups)| group.is_none_or(|group| groups.contains(&id(group))));
                        fit.count() >= usize::from(*people)
                    };
                    // The same person twice is one person.
                    let missing = missing(&required, given().chain(given()));
                    assert_eq!(missing.is_empty(), rules.iter().all(enough), "{rules:?} {all:?}");
                    assert_eq!(in_words(&missing).is_empty(), missing.is_empty());
                    let left = missing.iter().map(|one| one.people).max().unwrap_or(0);
                    assert!(left <= before, "another person never makes more people necessary");
                    before = left;
                    complete += u32::from(missing.is_empty());
                }
            }
        }
        assert!(complete > 1000, "{complete}");
    }
}
