//! The requests and the time of each page in a large control plane. `make bench-growth` has 1,000 workspaces, 100,000 resources and 100,000 runs.

use std::time::{Duration, Instant};

use plangate_control::memory::counted::{Counted, Meter};
use plangate_control::memory::large_gate::fill;
use plangate_control::workspaces::search_index;

use super::*;

/// The most requests of a page. States of workspaces are read a hundred at a time, and runs never all.
const MOST_REQUESTS: u64 = 250;

/// How much longer a page may take with ten times the workspaces and runs.
const MOST_SLOWDOWN: f64 = 20.0;

const RESOURCES: u32 = 100;

#[derive(Debug)]
struct Measured {
    name: String,
    requests: u64,
    time: Duration,
}

/// Each page, for a reader of all workspaces and for a reader of half of them.
async fn measure(workspaces: u32, runs: u32) -> Vec<Measured> {
    let world = World::new().await;
    let first = StepContext { now: world.now().minus_seconds(1_000 * 86_400), ..world.context() };
    assert_eq!(world.ask_through(&first, "administrator", "GET", "/v1/runs", None).await.0, 200);
    let gate = fill(&world.store, &world.objects, &world.workflow, workspaces, runs, world.now()).await.unwrap();
    let half = Vec::from_iter(gate.workspaces.iter().step_by(2));
    for (number, some) in half.chunks(100).enumerate() {
        let grant = json!({ "person": "eve", "workspaces": some, "actions": ["read", "approve", "read-outputs"] });
        world.put(DocumentKind::Grant, &format!("eve-{number}"), grant).await;
    }
    for (number, workspace) in gate.workspaces.iter().enumerate() {
        let resource = |index| {
            let id = format!("sg-{number:08}{index:09}");
            json!({ "address": format!("aws_security_group.app[{index}]"), "arn": format!("arn:aws:ec2:eu-west-1:111122223333:security-group/{id}"), "id": id })
        };
        world.publish(workspace, &gate.ended, &json!(Vec::from_iter((0..RESOURCES).map(resource)))).await;
    }
    let (busy, queued) = (&gate.workspaces[0], &gate.last_queued);
    edit_run(&world.store, queued, in_pull_request).await;
    let meter = Meter::default();
    let (store, objects) = (Counted::new(&world.store, &meter), Counted::new(&world.objects, &meter));
    let context = StepContext { store: &store, objects: &objects, ..world.context() };
    let mut measured = Vec::new();
    for role in ["administrator", "eve"] {
        let session = world.sign_in(role).await;
        let resource = ("a resource", format!("/resource?workspace={busy}&address=aws_security_group.app[7]"));
        let people = ("people", "/people".to_owned());
        for (name, place) in [if role == "eve" { resource } else { people }].into_iter().chain([
            ("a search", "/search?q=security_group".to_owned()),
            ("a search without a result", "/search?q=sg-nowhere".to_owned()),
            ("inbox", "/".to_owned()),
            ("workspaces", "/workspaces".to_owned()),
            ("their order", "/dependencies".to_owned()),
            ("a workspace", format!("/workspaces/{busy}")),
            ("its settings", format!("/workspaces/{busy}/settings")),
            ("a run", format!("/runs/{queued}")),
            ("runs", "/runs".to_owned()),
            ("runs of a person without any", "/runs?mine=on".to_owned()),
            ("critical runs", "/runs?severity=critical".to_owned()),
            ("failed runs of a workspace", format!("/runs?status=failed&workspace={busy}")),
            ("a pull request", format!("{PULL_REQUEST}&run={queued}")),
            ("decisions", "/decisions".to_owned()),
            ("decisions of a person without any", "/decisions?person=zoe".to_owned()),
        ]) {
            meter.take();
            let start = Instant::now();
            let answer = world.send_through(&context, Request::get(&session, &place)).await;
            let time = start.elapsed();
            assert_eq!(answer.status_code, 200, "{place}: {}", content(&answer));
            measured.push(Measured { name: format!("{name}, for {role}"), requests: meter.take().requests, time });
        }

        let start = Instant::now();
        assert_eq!(world.ask_through(&context, role, "GET", "/v1/workspaces?status=true", None).await.0, 200);
        let name = format!("a page of `plangate status`, for {role}");
        measured.push(Measured { name, requests: meter.take().requests, time: start.elapsed() });
    }
    measured
}

#[tokio::test]
async fn no_page_makes_a_request_for_each_workspace() {
    let measured = measure(300, 300).await;
    assert!(measured.iter().all(|page| page.requests < 100), "{measured:#?}");
}

#[tokio::test]
#[ignore = "`make bench-growth` runs it"]
async fn bench() {
    let (small, few, many) = (measure(100, 1_000).await, measure(1_000, 10_000).await, measure(1_000, 100_000).await);
    println!("{:<56}{:>20}{:>20}{:>20}", "workspaces, runs", "100, 1,000", "1,000, 10,000", "1,000, 100,000");
    let mut grown = Vec::new();
    for ((small, few), many) in small.iter().zip(&few).zip(&many) {
        let cells = [small, few, many].map(|page| format!("{:>5} calls{:>6} ms", page.requests, page.time.as_millis()));
        println!("{:<56}{}", small.name, cells.concat());
        if many.requests > MOST_REQUESTS.min(few.requests + few.requests / 10)
            || few.time.div_duration_f64(small.time) > MOST_SLOWDOWN
        {
            grown.push(&small.name);
        }
    }
    assert!(grown.is_empty(), "these pages grow faster than the installation: {grown:?}");
}

#[tokio::test]
async fn a_search_reads_100_000_resources_of_1_000_workspaces_in_a_few_requests() {
    let world = World::new().await;
    let (run, ids) = (
        RunId::new(world.now(), [1; 10]),
        Vec::from_iter((0..1000_u16).map(|number| {
            let [high, low] = number.to_be_bytes();
            WorkspaceId::new([9, 9, 9, 9, 9, 9, 9, 9, high, low])
        })),
    );
    for (number, workspace) in ids.iter().enumerate() {
        let resource =
            |index| json!({ "address": format!("aws_instance.app[{index}]"), "id": format!("i-{number}-{index}-x") });
        world.publish(workspace, &run, &json!(Vec::from_iter((0..RESOURCES).map(resource)))).await;
    }

    let meter = Meter::default();
    let (store, objects) = (Counted::new(&world.store, &meter), Counted::new(&world.objects, &meter));
    let found = search_index::search(&store, &objects, &ids, "i-999-99-x").await.unwrap();
    assert_eq!((found.total, &found.resources[0].0, found.stopped_at, meter.take().requests), (1, &ids[999], None, 10));
}
