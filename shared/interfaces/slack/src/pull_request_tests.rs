//! Which runs the buttons of a pull request's message cover.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;

use serde_json::json;

use super::*;
use crate::interaction::APPROVE;
use crate::message::tests::{all, projection, run, within_limits};

/// Builds the message about runs that each create a resource with their `value`.
fn built(count: u8, value: impl Fn(u8) -> String, edit: impl Fn(u8, &mut Run)) -> (String, Vec<Vec<u8>>) {
    let runs = Vec::from_iter((0..count).map(|number| {
        let plan = projection(&[("terraform_data.x", &value(number))]);
        let mut run = run(Status::AwaitingApproval, &plan);
        run.id = RunId::new(run.proposed_at, [number; 10]);
        edit(number, &mut run);
        (format!("orders-team-{number:03}"), run, plan)
    }));
    let surroundings =
        &Surroundings { page: Some(format!("https://pages.example/{}", "x".repeat(150))), ..Default::default() };
    let listed = Vec::from_iter(runs.iter().map(|(workspace, run, plan)| ListedRun {
        subject: Subject { run, workspace, projection: Some(plan), limits: None, next: &[] },
        surroundings,
        is_held: false,
    }));

    let request = PullRequestRuns { number: Some(42), channel: "C1", console: None, runs: &listed };
    assert!(!json!(request.to_short_message().message).to_string().contains(APPROVE));
    let PullRequestMessage { message, batches } = request.to_message();
    within_limits(&message);
    assert!(
        batches[0]
            .runs
            .iter()
            .all(|one| runs.iter().any(|(name, run, _)| run.id == one.id && all(&message).contains(name)))
    );

    let numbers = |batch: &RunBatch| {
        Vec::from_iter((0..count).filter(|n| batch.runs.iter().any(|one| one.id == runs[usize::from(*n)].1.id)))
    };
    (all(&message), batches.iter().map(numbers).collect())
}

#[test]
fn one_button_covers_a_hundred_equal_runs_and_no_more() {
    let (text, batches) = built(101, |_| "equal".to_owned(), |_, _| {});

    assert_eq!(batches, [Vec::from_iter(0..100), Vec::from_iter(0..100)]);
    assert_eq!(text.matches("\"equal\"").count(), 1, "{text}");
    assert!(text.contains("1 run cannot be approved here"), "{text}");
}

#[test]
fn approve_leaves_out_a_long_change_a_signed_run_and_a_plan_with_another_digest() {
    let value = |number| if number == 1 { "a word ".repeat(3000) } else { "short".to_owned() };
    let (text, batches) = built(5, value, |number, run| match number {
        2 => {
            let list = json!({"version": 1, "digest": Digest::of(b"list"), "required": 1, "approvers": []});
            run.plan.as_mut().unwrap().approvers = Some(serde_json::from_value(list).unwrap());
        }
        3 => run.projection.as_mut().unwrap().object.digest = Digest::of(b"other"),
        _ => {}
    });

    assert_eq!(batches, [vec![0, 4], vec![0, 1, 2, 3, 4]]);
    assert!(
        text.contains("Needs a signed approval: orders-team-002") && text.contains("approve --pull-request 42"),
        "{text}"
    );
}

#[test]
fn of_many_different_runs_approve_covers_exactly_those_whose_value_is_shown() {
    let value = |number| format!("{} <!channel> end-{number}.", "long ".repeat(60));
    let (text, batches) = built(60, value, |_, _| {});

    let shown = Vec::from_iter((0..60).filter(|number| text.contains(&value(*number))));
    assert!((5..60).contains(&shown.len()));
    assert_eq!(batches[0], shown);
}
