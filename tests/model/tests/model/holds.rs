//! The protocols hold: every state within the bounds is visited, and every property is true of it.

use std::time::Instant;

use plangate_model::bounds;
use plangate_model::{Bounds, Protocols, check};

fn holds(name: &str, bounds: Bounds, limit: usize) {
    let begun = Instant::now();
    let report = check(&Protocols::new(bounds), limit);
    println!(
        "{name}: {} states, {} steps, {} deep, in {:.1} s",
        report.states,
        report.steps,
        report.depth,
        begun.elapsed().as_secs_f32()
    );
    if let Some(broken) = report.broken {
        panic!("{name}: {broken}");
    }
}

macro_rules! explored {
    ($($name:ident: $bounds:ident;)*) => { $(#[test] fn $name() { holds(stringify!($name), bounds::$bounds, 4_000_000); })* };
}

explored! {
    one_run: ONE;
    one_run_and_its_tasks: TASKS;
    one_run_and_its_functions: FUNCTIONS;
    one_run_and_everybody_who_decides: SURFACES;
    one_run_that_two_people_approve: PEOPLE;
    one_run_of_a_pull_request: TEAM;
    two_runs: TWO;
    two_runs_in_line: TWO_IN_LINE;
    three_runs_in_line: THREE_IN_LINE;
    a_run_beside_a_plan_only_one: BESIDE;
    one_run_that_is_redriven: REDRIVEN;
    one_run_that_is_interrupted: INTERRUPTED;
    one_run_that_is_frozen: FROZEN;
    a_line_that_is_frozen: FROZEN_LINE;
    a_plan_only_run_that_is_frozen: FROZEN_BESIDE;
    one_run_and_the_hours: HOURS;
    a_waiting_run_that_is_frozen_and_canceled: WAITING;
    a_waiting_run_keeps_its_approval: WAITING_CALM;
    a_waiting_run_of_a_pull_request: WAITING_TEAM;
    a_waiting_run_and_a_stray_task: WAITING_STRAY;
    a_waiting_run_and_a_given_up_function: WAITING_ZOMBIE;
    a_waiting_run_that_is_redriven: WAITING_REDRIVEN;
    a_frozen_run_and_a_given_up_function: FROZEN_ZOMBIE;
    a_frozen_run_and_a_stray_task: FROZEN_STRAY;
    a_line_and_the_hours: HOURS_LINE;
    one_urgent_run: URGENT;
    urgent_runs_in_line: URGENT_LINE;
    urgent_runs_that_are_frozen: URGENT_FROZEN;
    an_urgent_run_and_a_routine_one_at_night: URGENT_NIGHT;
    an_urgent_run_that_cancels: CANCELING;
    an_urgent_run_that_cancels_behind_an_urgent_one: CANCELING_URGENT;
    an_urgent_run_that_cancels_in_front_of_a_line: CANCELING_LINE;
    an_urgent_run_that_cancels_under_a_freeze: CANCELING_FROZEN;
    a_run_that_two_people_renew: RENEWED_TWICE;
    a_renewal_beside_another_proposal: RENEWED_BESIDE;
    the_renewal_of_an_urgent_run: RENEWED_URGENT;
    a_renewal_that_two_people_approve: RENEWED_PEOPLE;
}

#[test]
#[ignore = "takes minutes and gigabytes: `make test-deep` runs it"]
fn one_run_and_more() {
    holds("one_run_and_more", bounds::ONE_AND_MORE, 20_000_000);
}

#[test]
#[ignore = "takes minutes and gigabytes: `make test-deep` runs it"]
fn two_runs_and_more() {
    holds("two_runs_and_more", bounds::TWO_AND_MORE, 20_000_000);
}

#[test]
#[ignore = "takes minutes and gigabytes: `make test-deep` runs it"]
fn one_run_and_more_waits() {
    holds("one_run_and_more_waits", bounds::WAITING_AND_MORE, 20_000_000);
}
