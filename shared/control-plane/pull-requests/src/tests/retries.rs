//! The console's Retry button on the run of a pull request.

use plangate_base::ids::RunId;
use plangate_control::Error;
use plangate_control::access::CallerIdentity;
use plangate_control::pull_requests::retries::RetryRequest;
use plangate_control::retry_run::{Retried, retry};
use plangate_control::sessions::Session;
use plangate_control::table::keys::pull_request_key;

use super::*;

async fn presses_retry(world: &World, person: &str, run: &RunId) -> Result<Retried, Error> {
    world.wait(60);
    let identity = CallerIdentity::parse(&format!("arn:aws:sts::111122223333:assumed-role/{person}/1"), None);
    let session = json!({ "identity": { "iam": identity }, "person": person, "until": world.now() });
    let session: Session = serde_json::from_value(session).unwrap();
    let caller = session.caller(&world.store, "", world.now()).await.unwrap().unwrap();

    let request = RetryRequest {
        id: format!("press-{}", world.now().unix_seconds()),
        run: run.clone(),
        session,
        at: world.now(),
    };
    retry(&world.context(), &caller, &request, &RunId::new(world.now(), [7; 10])).await
}

/// ana's pull request affects two workspaces. bob has applied one, and that has failed.
async fn failed_apply() -> (World, RunId) {
    let world = World::new(2, before_merge()).await;
    world.reports(&commit('a'), 2, 2).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.wait(60);
    world.forge.says(BOB, "/plangate apply test", world.now());
    world.reconcile().await.unwrap();
    world.all_become(Kind::Applicable, Status::Failed).await;
    world.reconcile().await.unwrap();

    let run = world.applies().remove(0).id;
    (world, run)
}

#[tokio::test]
async fn each_retry_applies_its_workspace_once_and_keeps_all_proposers() {
    let (world, mut failed) = failed_apply().await;
    let comment = world.forge.page().own_comments.values().next().cloned().unwrap();
    assert!(comment.contains(&format!("(https://console.example/runs/{failed})")), "{comment}");
    assert!(
        comment.contains("(https://console.example/pull-request?repository=github.com/acme/shop&number=42)"),
        "{comment}"
    );

    for (count, person) in [(2, "cleo"), (3, "ana")] {
        presses_retry(&world, person, &failed).await.unwrap();
        world.reconcile().await.unwrap();
        world.all_become(Kind::Applicable, Status::Failed).await;
        world.reconcile().await.unwrap();

        assert_eq!(world.applies().len(), count, "{:?}", world.answer().await);
        let run = world.applies().pop().unwrap();
        assert!(run.is_from_forge() && run.workspace == workspace(1) && !run.proposer.unknown_person);
        assert!(
            ["ana", "bob", "cleo"].iter().all(|name| run.proposer.includes(&name.parse().unwrap())),
            "{}",
            run.proposer
        );
        assert!(presses_retry(&world, person, &failed).await.is_err(), "the run is not the newest any more");
        failed = run.id;
    }
    assert_eq!(world.store.get(&pull_request_key(&id())).await.unwrap().unwrap().ttl, None);
}

#[tokio::test]
async fn a_retry_has_the_checks_of_the_comment() {
    for case in ["closed", "pushed", "late"] {
        let (world, failed) = failed_apply().await;
        assert!(presses_retry(&world, "eve", &failed).await.is_err());
        presses_retry(&world, "cleo", &failed).await.unwrap();

        match case {
            "closed" => world.forge.page().facts.is_open = false,
            "pushed" => {
                world.forge.page().facts.head = commit('b');
                world.reports(&commit('b'), 2, 2).await;
                world.all_become(Kind::PlanOnly, Status::Planned).await;
            }
            _ => world.wait(16 * 60),
        }
        world.reconcile().await.unwrap();
        assert_eq!(world.applies().len(), 1, "{case}");
    }
}

#[tokio::test]
async fn the_retry_of_a_failed_plan_only_plans() {
    let world = World::new(1, before_merge()).await;
    world.reports(&commit('a'), 1, 1).await;
    world.all_become(Kind::PlanOnly, Status::Failed).await;
    world.reconcile().await.unwrap();

    presses_retry(&world, "ana", &world.runs()[0].id).await.unwrap();
    world.reconcile().await.unwrap();

    assert_eq!((world.runs().len(), world.applies().len()), (2, 0));
    assert_eq!(world.record().await.runs[&workspace(1)], world.runs()[1].id);
}

#[tokio::test]
async fn two_presses_that_are_read_together_start_one_run() {
    let (applying, failed) = failed_apply().await;
    let planning = World::new(1, before_merge()).await;
    planning.reports(&commit('a'), 1, 1).await;
    planning.all_become(Kind::PlanOnly, Status::Failed).await;
    planning.reconcile().await.unwrap();
    let plan = planning.runs()[0].id.clone();

    for (world, run) in [(applying, failed), (planning, plan)] {
        let before = world.runs().len();
        for _ in 0..2 {
            presses_retry(&world, "cleo", &run).await.unwrap();
        }
        for _ in 0..2 {
            world.reconcile().await.unwrap();
            assert_eq!(world.runs().len(), before + 1);
        }
    }
}

#[test]
fn a_stored_press_cannot_approve() {
    for (command, counts) in [("apply", true), ("approve", false), ("reject", false)] {
        let press = json!({ "delivery": "1", "user": BOB, "login": "bob", "status": "plangate/test", "command": command, "commit": commit('a'), "at": "2026-11-30T10:00:00Z" });
        assert_eq!(crate::inbox::from_press(serde_json::from_value(press).unwrap()).is_some(), counts);
    }
}

#[tokio::test]
async fn the_runs_that_failed_because_of_the_retried_one_follow_it() {
    let world = World::new(3, before_merge()).await;
    let mut reported = Vec::new();
    for (number, after) in [(1, Vec::new()), (2, vec![workspace(1)]), (3, Vec::new())] {
        let result = plangate_api::ReportedResult::Planned { run: world.proposes(number, &commit('a')).await };
        let (workspace, folder) = (workspace(number), String::new());
        reported.push(plangate_api::ReportedWorkspace { workspace, folder, result, after });
    }
    world.report(&commit('a'), reported).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.wait(60);
    world.forge.says(BOB, "/plangate apply", world.now());
    world.reconcile().await.unwrap();
    let first = |number| world.applies().into_iter().find(|run| run.workspace == workspace(number)).unwrap().id;
    world.all_become(Kind::Applicable, Status::Failed).await;
    let failure = plangate_records::run::failure(plangate_records::failure::FailureReason::EarlierRunFailed, "");
    plangate_control::memory::fixture::edit_run(&world.store, &first(2), |run| run.failure = Some(failure)).await;
    world.reconcile().await.unwrap();

    presses_retry(&world, "cleo", &first(1)).await.unwrap();
    world.reconcile().await.unwrap();
    let open = |number| {
        world.applies().into_iter().find(|run| run.workspace == workspace(number) && !run.status.is_terminal())
    };
    assert_eq!(open(2).unwrap().after[0].run, open(1).unwrap().id);
    assert_eq!(open(3), None);
}

#[tokio::test]
async fn the_runs_of_the_cli_follow_a_retry_too() {
    let world = World::new(2, before_merge()).await;
    let [staging, production] = [1, 2].map(|number| RunId::new(world.now(), [number; 10]));
    world.propose("ana", &world.proposal(1, workspace(1), b"bundle"), &staging, world.now()).await;
    world.propose("ana", &world.proposal(2, workspace(2), b"bundle"), &production, world.now()).await;
    let after = vec![plangate_records::run::EarlierRun { run: staging.clone(), name: "test".to_owned() }];
    plangate_control::memory::fixture::edit_run(&world.store, &production, |run| run.after = after).await;
    let admit = async || plangate_control::steps::admit::admit(&world.context(), &production, "token").await.unwrap();
    admit().await;
    plangate_control::memory::fixture::edit_run(&world.store, &staging, |run| run.status = Status::Failed).await;
    admit().await;

    let Retried::Proposed(new) = presses_retry(&world, "cleo", &staging).await.unwrap() else { panic!() };
    let follower = world.applies().into_iter().rfind(|run| run.workspace == workspace(2)).unwrap();
    assert_eq!((follower.status, &follower.after[0].run), (Status::Proposed, &new));
}
