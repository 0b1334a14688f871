//! No sequence of changes by one person gets a run applied that needs two, and each mistake in the comparison makes one possible.

use plangate_model::check;
use plangate_model::settings::{
    ADMINISTRATORS, Configuration, ConfigurationMistake, INFRASTRUCTURE, NOT_ALONE, PEOPLE, RULES, Scenario, TOGETHER,
};

const LIMIT: usize = 1_000_000;

fn holds(name: &str, scenario: Scenario) {
    let report = check(&Configuration::new(scenario, None), LIMIT);
    println!("{name}: {} states, {} steps, {} deep", report.states, report.steps, report.depth);
    if let Some(broken) = report.broken {
        panic!("{name}: {broken}");
    }
}

#[test]
fn one_person_gets_nothing_applied_alone() {
    holds("people", PEOPLE);
    holds("rules", RULES);
    holds("infrastructure", INFRASTRUCTURE);
    holds("administrators", ADMINISTRATORS);
}

#[test]
#[ignore = "a large search: `make test-deep` runs it"]
fn changes_of_all_kinds_together_get_nothing_applied_alone() {
    holds("together", TOGETHER);
}

fn breaks(scenario: Scenario, mistake: ConfigurationMistake) {
    let report = check(&Configuration::new(scenario, Some(mistake)), LIMIT);
    let broken = report.broken.unwrap_or_else(|| panic!("{mistake:?} breaks nothing in {} states", report.states));
    println!("{mistake:?}, after {} states: {broken}", report.states);
    assert_eq!(broken.property, NOT_ALONE, "{mistake:?}: {broken}");
}

#[test]
fn each_mistake_lets_one_person_apply_alone() {
    use ConfigurationMistake::*;
    for (scenario, mistakes) in [
        (
            PEOPLE,
            &[PeopleWithoutRightsAreHarmless, LostRolesAreNobodys, EndedGrantsCount, RepeatedRightsAreHarmless][..],
        ),
        (RULES, &[GroupsAreHarmless, PoliciesAreNotCompared, AcceptedIsNotComparedAgain]),
        (
            INFRASTRUCTURE,
            &[NamespacesAreNotCompared, DeletedWorkspacesAreForgotten, ReturnIsHarmless, StatesAreForgotten],
        ),
        (
            ADMINISTRATORS,
            &[
                RemovedAdministratorsAreForgotten,
                TheOnlyAdministratorIsForgotten,
                AnybodyIsMadeAnAuthor,
                TheRoleIsASecondPerson,
            ],
        ),
    ] {
        mistakes.iter().for_each(|mistake| breaks(scenario, *mistake));
    }
}
