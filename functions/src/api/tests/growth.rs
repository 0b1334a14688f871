//! What operations read and write in a large gate: requests and bytes, as DynamoDB, S3 and Step Functions count them.
//!
//! Each gate has as many workspaces as runs in one queue, and as many recorded runs or more. From the smallest to the largest gate, requests
//! and bytes may grow little more than the result of an operation. `make bench-growth` prints the table for gates of 100 to 10,000, the
//! largest also with 100,000 recorded runs; the ordinary tests compare two small gates.

use std::fmt::Write as _;

use plangate_api::{CancelRequest, DocumentsAnswer, RunsAnswer};
use plangate_control::actions::cancel::cancel;
use plangate_control::background::archive::backfill;
use plangate_control::background::drift::propose_drift_checks;
use plangate_control::background::notices::{self, Lease, Topic};
use plangate_control::background::sweep::sweep;
use plangate_control::background::witness::witness;
use plangate_control::memory::MemoryTasks;
use plangate_control::memory::counted::{Counted, Meter, Usage};
use plangate_control::memory::large_gate::{LargeGate, fill, workspace_name};
use plangate_control::steps::admit::admit;

use super::*;

/// How much more than the result requests and bytes may grow, over all sizes.
const MOST_GROWTH: f64 = 3.0;

/// An operation in a gate of one size.
#[derive(Clone, Copy)]
struct Measured {
    /// How many runs, workspaces or other things it returns or processes.
    result: u64,
    usage: Usage,
}

/// Measures all operations in a gate with so many workspaces, and with so many recorded runs.
async fn measure((size, recorded): (u32, u32)) -> Vec<(&'static str, Measured)> {
    let world = World::new().await;
    // The first list of a gate notes from when on the lists by status are complete.
    let first = StepContext { now: now().minus_seconds(1_000 * 86_400), ..world.context() };
    assert_eq!(world.ask_through(&first, "administrator", "GET", "/v1/runs", None).await.0, 200);
    let gate = fill(&world.store, &world.objects, &world.workflow, size, recorded, now()).await.unwrap();
    let few: Vec<String> = gate.workspaces.iter().rev().take(3).map(ToString::to_string).collect();
    let grant = json!({ "person": "eve", "workspaces": few, "actions": ["read"] });
    world.put(DocumentKind::Grant, "eve-reads", grant).await;
    let mut measured = requests(&world, &gate).await;
    measured.extend(steps(&world, &gate).await);
    measured.extend(schedules(&world, &gate).await);
    measured
}

/// The requests of people.
async fn requests(world: &World, gate: &LargeGate) -> Vec<(&'static str, Measured)> {
    let meter = Meter::default();
    let (store, objects) = (Counted::new(&world.store, &meter), Counted::new(&world.objects, &meter));
    let workflow = Counted::new(&world.workflow, &meter);
    let context = StepContext { store: &store, objects: &objects, workflow: &workflow, now: now() };
    let ask = async |role: &str, path: &str| {
        let (status, body) = world.ask_through(&context, role, "GET", path, None).await;
        assert_eq!(status, 200, "{path}: {body}");
        let result = match path.split(['?', '/']).nth(2) {
            Some("runs") if !path.contains("/run-") => serde_json::from_str::<RunsAnswer>(&body).unwrap().runs.len(),
            Some("workspaces") if !path.contains("/ws-") => {
                serde_json::from_str::<DocumentsAnswer>(&body).unwrap().documents.len()
            }
            _ => 1,
        };
        (result as u64, body)
    };
    let newest = ask("administrator", "/v1/runs").await.1;
    let cursor = serde_json::from_str::<RunsAnswer>(&newest).unwrap().cursor.unwrap();
    let LargeGate { workspaces, holder, last_queued, ended } = gate;
    let (_, queued) = ask("administrator", &format!("/v1/runs/{last_queued}")).await;
    let queue = serde_json::from_str::<plangate_api::RunAnswer>(&queued).unwrap().run.queue.unwrap();
    assert_eq!((queue.position, queue.length), (Some(workspaces.len() as u64), workspaces.len() as u64));
    let (busy, other) = (&workspaces[0], &workspaces[workspaces.len() - 1]);
    let mut measured = Vec::new();
    for (name, role, path) in [
        ("runs", "administrator", "/v1/runs".to_owned()),
        ("runs, the second page", "administrator", format!("/v1/runs?cursor={cursor}")),
        ("runs --workspace", "administrator", format!("/v1/runs?workspace={busy}")),
        ("runs --waiting", "administrator", "/v1/runs?status=awaiting_approval".to_owned()),
        ("runs --status failed", "administrator", "/v1/runs?status=failed&limit=5".to_owned()),
        ("runs --mine", "administrator", "/v1/runs?proposer=person-7&limit=2".to_owned()),
        ("runs, by a reader of 3 workspaces", "eve", "/v1/runs".to_owned()),
        ("show, of an ended run", "administrator", format!("/v1/runs/{ended}")),
        ("show, of the last in the queue", "administrator", format!("/v1/runs/{last_queued}")),
        ("show, of the lock's holder", "administrator", format!("/v1/runs/{holder}")),
        ("audit, of a run", "administrator", format!("/v1/runs/{ended}/audit")),
        ("workspace list, a page", "administrator", "/v1/workspaces".to_owned()),
        ("workspace list, with status", "administrator", "/v1/workspaces?status=true".to_owned()),
        ("workspace list, one name", "administrator", format!("/v1/workspaces?name={}", workspace_name(7))),
        ("workspace list, by a reader of 3", "eve", "/v1/workspaces".to_owned()),
        ("workspace get, with the queue", "administrator", format!("/v1/workspaces/{busy}")),
        ("workspace get, of another", "administrator", format!("/v1/workspaces/{other}")),
    ] {
        meter.take();
        let (result, _) = ask(role, &path).await;
        measured.push((name, Measured { result, usage: meter.take() }));
    }
    measured
}

/// The steps of runs in the workspace with the queue.
async fn steps(world: &World, gate: &LargeGate) -> Vec<(&'static str, Measured)> {
    let meter = Meter::default();
    let (store, objects) = (Counted::new(&world.store, &meter), Counted::new(&world.objects, &meter));
    let workflow = Counted::new(&world.workflow, &meter);
    let context = StepContext { store: &store, objects: &objects, workflow: &workflow, now: now() };
    let mut measured = Vec::new();
    let mut add = |name| measured.push((name, Measured { result: 1, usage: meter.take() }));
    let bundle = Digest::of(b"bundle");
    let proposal =
        json!({ "request_id": "one-more", "workspace": gate.workspaces[0], "kind": "applicable", "bundle": bundle });
    let grant = json!({ "person": "ana", "workspaces": [gate.workspaces[0]], "actions": ["read", "propose"] });
    world.put(DocumentKind::Grant, "ana-proposes", grant).await;

    let (status, body) = world.ask_through(&context, "ana", "POST", "/v1/runs", Some(proposal)).await;
    assert_eq!(status, 201, "{body}");
    add("propose, behind the queue");
    let run = serde_json::from_str::<plangate_api::RunAnswer>(&body).unwrap().run.run.id;
    admit(&context, &run, "token").await.unwrap();
    add("admit, into the queue");
    let lease = Lease { by: "notify", at: now(), seconds: 60 };
    let leased = notices::acquire(&store, Topic::Run(&gate.holder), "C1", lease).await.unwrap();
    notices::release(&store, leased, None, now()).await.unwrap();
    add("a message about a run");
    let caller = administrator(&world.store).await;
    cancel(&context, &caller, &gate.holder, &CancelRequest::default()).await.unwrap();
    add("cancel, and the lock goes to the next");
    measured
}

/// The work on schedules.
async fn schedules(world: &World, gate: &LargeGate) -> Vec<(&'static str, Measured)> {
    let meter = Meter::default();
    let (store, objects) = (Counted::new(&world.store, &meter), Counted::new(&world.objects, &meter));
    let workflow = Counted::new(&world.workflow, &meter);
    let context = StepContext { store: &store, objects: &objects, workflow: &workflow, now: now() };
    let mut measured = Vec::new();
    let mut add = |name, result| measured.push((name, Measured { result, usage: meter.take() }));

    let (swept, ended) = sweep(&context, &MemoryTasks::default()).await.unwrap();
    assert_eq!((ended.len(), swept.failed), (0, 0), "{swept:?}");
    add("sweep, by open run", swept.seen);

    let archive = MemoryObjects::default();
    // The first witness has all chains, and the next one reads it.
    for hours in [2, 1] {
        witness(&world.store, &archive, now().minus_seconds(hours * 3_600)).await.unwrap();
    }
    backfill(&world.store, &archive, now().minus_seconds(86_400), now()).await.unwrap();
    let archive = Counted::new(&archive, &meter);
    let witnessed = witness(&store, &archive, now()).await.unwrap();
    add("witness, by changed chain", witnessed.heads as u64);
    let archived = backfill(&store, &archive, now().minus_seconds(86_400), now()).await.unwrap();
    assert_eq!((archived.written, archived.tampering), (0, 0));
    add("archive, by event of the last day", archived.present);

    let mut drawn = 0_u8;
    let random = || {
        drawn += 1;
        Some([drawn; 10])
    };
    let schedule = propose_drift_checks(&context, "exchange", random).await.unwrap();
    assert_eq!((schedule.failed, schedule.seen), (0, gate.workspaces.len() as u64 + 1), "{schedule:?}");
    add("drift, by workspace", schedule.seen);
    measured
}

/// The table, and the operations that grow too much.
async fn compared(sizes: &[(u32, u32)]) -> (String, Vec<String>) {
    let mut all = Vec::new();
    for size in sizes {
        all.push(measure(*size).await);
    }
    let mut table = format!("{:<40}", "workspaces, queued runs");
    sizes.iter().for_each(|(size, _)| write!(table, "{size:>26}").unwrap());
    write!(table, "\n{:<40}", "recorded runs").unwrap();
    sizes.iter().for_each(|(_, recorded)| write!(table, "{recorded:>26}").unwrap());
    write!(table, "\n{:<40}", "").unwrap();
    sizes.iter().for_each(|_| write!(table, "{:>10}{:>7}{:>9}", "result", "calls", "KB").unwrap());
    let mut grown = Vec::new();
    for (row, (name, first)) in all[0].iter().enumerate() {
        write!(table, "\n{name:<40}").unwrap();
        for measured in &all {
            let Measured { result, usage } = measured[row].1;
            write!(table, "{result:>10}{:>7}{:>9.1}", usage.requests, usage.bytes as f64 / 1024.0).unwrap();
        }
        let last = all[all.len() - 1][row].1;
        let growth = |first: u64, last: u64| last.max(1) as f64 / first.max(1) as f64;
        let allowed = MOST_GROWTH * growth(first.result, last.result).max(1.0);
        let requests = growth(first.usage.requests, last.usage.requests);
        let bytes = growth(first.usage.bytes, last.usage.bytes);
        if requests.max(bytes) > allowed {
            grown.push(format!(
                "{name}: {requests:.1} times the requests, {bytes:.1} times the bytes; at most {allowed:.1}"
            ));
        }
    }
    (table, grown)
}

#[tokio::test]
async fn operations_read_what_they_need_and_not_the_whole_gate() {
    let (table, grown) = compared(&[(100, 100), (1_000, 1_000)]).await;
    assert!(grown.is_empty(), "these operations read too much in a large gate:\n{}\n\n{table}", grown.join("\n"));
}

#[tokio::test]
#[ignore = "`make bench-growth` runs it"]
async fn bench() {
    let (table, grown) = compared(&[(100, 100), (1_000, 1_000), (10_000, 10_000), (10_000, 100_000)]).await;
    println!("{table}");
    assert!(grown.is_empty(), "these operations grow faster than their results:\n{}", grown.join("\n"));
}
