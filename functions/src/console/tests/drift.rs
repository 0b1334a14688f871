//! How pages label drift checks, and writes from outside.

use plangate_base::types::Kind;
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::{Origin, Proposer};

use super::pages::with_findings;
use super::*;

/// A plan-only run without findings.
async fn plan_only(number: u8, world: &World, edit: impl FnOnce(&mut Run)) -> RunId {
    let id = world.further_workspace(number, &format!("shop-{number}"), "bob", &["read"]).await;
    let end = |run: &mut Run| {
        with_findings(&[])(run);
        (run.kind, run.status, run.ended_at) = (Kind::PlanOnly, Status::Planned, Some(run.updated_at));
        edit(run);
    };
    world.waiting(number, &id, end).await
}

fn find_drift(run: &mut Run) {
    (run.origin, run.proposer) = (Origin::Drift, Proposer::drift());
    run.started_by = "ana".parse().ok();
    run.drift = Some(DriftStatus::Found { previous: None });
}

#[tokio::test]
async fn a_check_names_who_started_it_and_keeps_saying_that_it_found_drift() {
    let world = World::new().await;
    let (check, plain) = (plan_only(1, &world, find_drift).await, plan_only(2, &world, |_| ()).await);
    let session = world.sign_in("bob").await;

    let page = world.page(&session, &format!("/runs/{check}")).await;
    assert!(page.contains("Started by ana") && !page.contains("Proposed by plangate"), "{page}");
    assert!(page.contains("\"waits\">drift found<") && !page.contains("No findings"), "{page}");
    assert!(world.page(&session, &format!("/runs/{plain}")).await.contains("No findings"));
    let list = world.page(&session, "/workspaces/shop-1").await;
    assert!(list.contains("ana, <time") && list.contains("\"waits\">drift found<"), "{list}");

    for (status, expected) in [("drift-found", [true, false]), ("planned", [false, true]), ("", [true, true])] {
        let page = world.page(&session, &format!("/runs?status={status}")).await;
        assert_eq!([&check, &plain].map(|run| page.contains(run.as_str())), expected, "{status}");
    }
}

#[tokio::test]
async fn an_outside_write_is_listed_as_such_and_never_as_routine() {
    use plangate_overview::{VerdictCounts, VerdictLine};
    use plangate_records::run::state_tracker::{ExternalChange, ObservedState, StateComparison};
    use plangate_records::state::StateIdentity;

    let world = World::new().await;
    let write_outside = |run: &mut Run| {
        let (phase, at) = (plangate_base::types::Phase::Plan, run.updated_at);
        let seen = ObservedState { state: StateIdentity::None, run: run.id.clone(), phase, from: at, to: at };
        let change = ExternalChange { before: seen.clone(), after: seen };
        run.compared = Some(StateComparison::ChangedOutside { change: change.into() });
    };
    let runs = [plan_only(1, &world, write_outside).await, plan_only(2, &world, |_| ()).await];

    let resources = Some(VerdictCounts { routine: 1, ..VerdictCounts::default() });
    let routine = VerdictLine { resources, ..VerdictLine::default() };
    let session = world.sign_in("bob").await;
    for (run, name, is_written) in [(&runs[0], "shop-1", true), (&runs[1], "shop-2", false)] {
        let page = world.page(&session, &format!("/runs?workspace={name}")).await;
        assert_eq!(page.contains("written outside plangate"), is_written, "{page}");
        let verdict = crate::console::pages::run_facts::telling_verdict(&world.record(run).await, routine);
        assert_eq!(verdict.is_none(), is_written);
    }
}
