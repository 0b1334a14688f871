//! Lists of runs with filters, and what a waiting run waits for.

use plangate_api::{QueueView, RunAnswer, RunsAnswer};
use plangate_control::ports::store::Key;
use plangate_control::steps::admit::admit;
use plangate_control::table::keys::{lock_key, runs_list, status_list};
use plangate_records::run::lifecycle::Status;

use super::*;

impl World {
    /// Changes the record of a run, as a step does.
    async fn change(&self, run: &RunId, change: impl FnOnce(&mut Run)) {
        let mut item = self.store.get(&run_key(run)).await.unwrap().unwrap();
        let mut record: Run = serde_json::from_str(&item.body).unwrap();
        change(&mut record);
        item.body = serde_json::to_string(&record).unwrap();
        if record.status.is_terminal() {
            item.open = None;
        }
        let mut head = self.store.get(&head_key(run)).await.unwrap().unwrap();
        if let Some((list, _)) = &mut head.open {
            *list = status_list(record.status);
            head.attributes.insert("status".to_owned(), record.status.to_string());
            head.attributes.insert("proposer".to_owned(), record.proposer.person.to_string());
            let behind = record.proposer.on_behalf_of.map(|person| ("on_behalf_of".to_owned(), person.to_string()));
            head.attributes.extend(behind);
        }
        self.store.transact(vec![Write::Put(item), Write::Put(head)]).await.unwrap();
    }

    async fn page(&self, query: &str) -> RunsAnswer {
        let (status, body) = self.ask("ana", "GET", &format!("/v1/runs?{query}"), None).await;
        assert_eq!(status, 200, "{query}: {body}");
        serde_json::from_str(&body).unwrap()
    }

    async fn listed(&self, query: &str) -> Vec<RunId> {
        let page = self.page(query).await;
        assert_eq!(page.cursor, None, "{query}");
        page.runs.into_iter().map(|view| view.run.id).collect()
    }

    async fn queue_of(&self, run: &RunId) -> Option<QueueView> {
        let (_, body) = self.ask("ana", "GET", &format!("/v1/runs/{run}"), None).await;
        serde_json::from_str::<RunAnswer>(&body).unwrap().run.queue
    }
}

#[tokio::test]
async fn runs_are_listed_by_status_and_by_proposer() {
    let world = World::new().await;
    let mut runs = Vec::new();
    for number in 1..=4 {
        runs.push(world.run(number).await.id);
    }
    let [proposed, waiting, failed, of_bot] = runs.try_into().unwrap();
    world.change(&waiting, |run| run.status = Status::AwaitingApproval).await;
    world.change(&failed, |run| run.status = Status::Failed).await;
    let pipeline = Proposer {
        unknown_person: false,
        changed_by: Vec::new(),
        person: "ci".parse().unwrap(),
        arn: "arn".into(),
        on_behalf_of: "ben".parse().ok(),
    };
    world.change(&of_bot, |run| run.proposer = pipeline).await;
    let id = workspace();
    for (query, expected) in [
        ("status=awaiting_approval".to_owned(), vec![&waiting]),
        (format!("status=awaiting_approval&workspace={id}"), vec![&waiting]),
        ("status=failed".to_owned(), vec![&failed]),
        ("status=failed,awaiting_approval".to_owned(), vec![&failed, &waiting]),
        ("status=expired".to_owned(), vec![]),
        ("proposer=me".to_owned(), vec![&failed, &waiting, &proposed]),
        ("proposer=me&status=proposed".to_owned(), vec![&proposed]),
        (format!("id={proposed},{failed}&limit=1"), vec![&failed, &proposed]),
        (format!("id={proposed},{failed}&status=failed"), vec![&failed]),
        ("proposer=ci".to_owned(), vec![&of_bot]),
        ("proposer=ben&status=proposed,queued".to_owned(), vec![&of_bot]),
    ] {
        assert_eq!(world.listed(&query).await.iter().collect::<Vec<_>>(), expected, "{query}");
    }
    for query in ["status=waiting", "proposer=Ana B", "id=run-1"] {
        let reason = world.reason("ana", "GET", &format!("/v1/runs?{query}"), None).await;
        assert_eq!(reason, "invalid-request", "{query}");
    }
    assert_eq!(
        world.reason("eve", "GET", &format!("/v1/runs?status=proposed&workspace={id}"), None).await,
        "not-permitted"
    );
    for query in ["status=proposed".to_owned(), format!("id={proposed}")] {
        let (_, body) = world.ask("eve", "GET", &format!("/v1/runs?{query}"), None).await;
        assert_eq!(body, r#"{"runs":[]}"#);
    }
}

#[tokio::test]
async fn a_rare_status_is_found_among_many_old_runs_with_few_requests() {
    const RUNS: u32 = 2_500;
    let world = World::new().await;
    let first = world.run(1).await;
    let item = world.store.get(&run_key(&first.id)).await.unwrap().unwrap();
    let mut writes = Vec::new();
    for age in 1..RUNS {
        let id = RunId::new(now().plus_seconds(age), [1; 10]);
        let run = Run { id: id.clone(), status: Status::Applied, ..first.clone() };
        let body = serde_json::to_string(&run).unwrap();
        let lists = Some((runs_list(&workspace()), id.to_string()));
        writes.push(Write::Put(Item {
            key: Key::new(run_key(&id).pk, "RUN"),
            version: 0,
            body,
            lists,
            open: None,
            ..item.clone()
        }));
    }
    for writes in writes.chunks(100) {
        world.store.transact(writes.to_vec()).await.unwrap();
    }

    // All of them are older than the lists by status, whose beginning this request notes.
    unlist(&world, &first.id).await;
    let later = StepContext { now: now().plus_seconds(RUNS), ..world.context() };
    world.ask_through(&later, "administrator", "GET", "/v1/runs", None).await;

    world.change(&first.id, |run| run.status = Status::AwaitingApproval).await;
    assert_eq!(world.listed("status=awaiting_approval").await, std::slice::from_ref(&first.id), "in one request");

    world.change(&first.id, |run| run.status = Status::Rejected).await;
    let (mut found, mut requests, mut cursor) = (Vec::new(), 0, String::new());
    loop {
        let page = world.page(&format!("status=rejected{cursor}")).await;
        requests += 1;
        found.extend(page.runs.into_iter().map(|view| view.run.id));
        let Some(next) = page.cursor else { break };
        cursor = format!("&cursor={next}");
    }
    assert_eq!((found, requests), (vec![first.id], 3));
}

fn head_key(run: &RunId) -> Key {
    Key::new(format!("CHAIN#run/{run}"), "HEAD")
}

/// A release without lists by status has written the head of this run's chain.
async fn unlist(world: &World, run: &RunId) {
    let head = world.store.get(&head_key(run)).await.unwrap().unwrap();
    let head = Item { open: None, attributes: Default::default(), ..head };
    world.store.transact(vec![Write::Put(head)]).await.unwrap();
}

#[tokio::test]
async fn runs_of_a_release_without_lists_by_status_are_listed_too() {
    let world = World::new().await;
    let (first, second) = (world.run(1).await.id, world.run(2).await.id);
    unlist(&world, &first).await;
    unlist(&world, &second).await;
    let page = async |seconds: u32, query: &str| -> RunsAnswer {
        let context = StepContext { now: now().plus_seconds(seconds), ..world.context() };
        let path = format!("/v1/runs?{query}");
        let (status, body) = world.ask_through(&context, "administrator", "GET", &path, None).await;
        assert_eq!(status, 200, "{query}: {body}");
        serde_json::from_str(&body).unwrap()
    };
    let listed =
        async |query: &str| -> Vec<RunId> { page(60, query).await.runs.into_iter().map(|view| view.run.id).collect() };
    assert_eq!(page(10, "").await.runs.len(), 2, "this request notes the time");
    let third = world.run_at(3, now().plus_seconds(20)).await.id;
    assert_eq!(listed("").await, [&third, &second, &first].map(Clone::clone));
    assert_eq!(listed("status=proposed&proposer=ana").await, [&third, &second, &first].map(Clone::clone));

    let canceled = world.ask("administrator", "POST", &format!("/v1/runs/{second}/cancel"), Some(json!({}))).await;
    assert_eq!(canceled.0, 200, "{}", canceled.1);
    assert_eq!(listed("status=canceled").await, std::slice::from_ref(&second));
    assert_eq!(listed("status=proposed").await, [&third, &first].map(Clone::clone));
    assert_eq!(listed("status=canceled,proposed").await, [&third, &second, &first].map(Clone::clone));
    let (mut found, mut cursor) = (Vec::new(), String::new());
    loop {
        let page = page(60, &format!("limit=1{cursor}")).await;
        found.extend(page.runs.into_iter().map(|view| view.run.id));
        let Some(next) = page.cursor else { break };
        cursor = format!("&cursor={next}");
    }
    assert_eq!(found, [third, second, first]);
}

#[tokio::test]
async fn a_queued_run_names_the_run_that_it_waits_for_and_its_position() {
    let world = World::new().await;
    let mut runs = Vec::new();
    for number in 1..=4 {
        let run = world.run(number).await.id;
        admit(&world.context(), &run, &format!("token {number}")).await.unwrap();
        runs.push(run);
    }
    // The second leaves the queue, so the ticket of the others is no longer their position.
    let canceled = world.ask("ana", "POST", &format!("/v1/runs/{}/cancel", runs[1]), Some(json!({}))).await;
    assert_eq!(canceled.0, 200, "{}", canceled.1);
    let queue = world.queue_of(&runs[3]).await.unwrap();
    assert_eq!((queue.position, queue.length, &queue.quarantine), (Some(2), 2, &None));
    let holder = queue.holder.unwrap();
    assert_eq!((&holder.run, holder.proposer.as_str(), holder.status), (&runs[0], "ana", Status::Planning));
    assert_eq!(world.queue_of(&runs[0]).await, None, "it is planned");

    world.change(&runs[0], |run| run.status = Status::AwaitingApproval).await;
    let queue = world.queue_of(&runs[0]).await.unwrap();
    assert_eq!(queue, QueueView { length: 2, ..QueueView::default() }, "two runs wait for this one");

    let mut lock = world.store.get(&lock_key(&workspace())).await.unwrap().unwrap();
    let mut body: Value = serde_json::from_str(&lock.body).unwrap();
    body["lock"] = json!({ "state": "quarantined", "run": runs[0], "since": now() });
    lock.body = body.to_string();
    world.store.transact(vec![Write::Put(lock)]).await.unwrap();
    let quarantine = world.queue_of(&runs[2]).await.unwrap().quarantine.unwrap();
    assert_eq!(quarantine.command, format!("plangate workspace get {}", workspace()));

    // A new proposal learns at once that no run can get the lock.
    let bundle = Digest::of(b"bundle");
    let proposal =
        json!({ "request_id": "request-9", "workspace": workspace(), "kind": "applicable", "bundle": bundle });
    let (status, body) = world.ask("ana", "POST", "/v1/runs", Some(proposal)).await;
    let answer: RunAnswer = serde_json::from_str(&body).unwrap();
    assert_eq!((status, answer.run.queue.unwrap().quarantine.unwrap()), (201, quarantine));
}

#[tokio::test]
async fn the_purpose_is_recorded_without_credentials() {
    let world = World::new().await;
    world.run(1).await;
    let proposal = |number: u8, purpose: Value| {
        let (id, bundle) = (format!("proposal-{number}"), Digest::of(b"bundle"));
        Some(
            json!({ "request_id": id, "workspace": workspace(), "kind": "applicable", "bundle": bundle, "purpose": purpose }),
        )
    };
    let purpose =
        json!({ "message": "Open port 443\r\n", "repository": "https://ana:hunter2@github.com/acme/infra.git" });
    let (status, body) = world.ask("ana", "POST", "/v1/runs", proposal(4, purpose)).await;
    let answer: Value = serde_json::from_str(&body).unwrap();
    let expected = json!({ "message": "Open port 443", "repository": "github.com/acme/infra" });
    assert_eq!((status, &answer["run"]["purpose"]), (201, &expected));
    let events = world.store.all_events().into_iter().map(|event| event.bytes).collect::<String>();
    assert!(events.contains("Open port 443") && !events.contains("hunter2"));

    let long = json!({ "message": "x".repeat(4_001) });
    assert_eq!(world.reason("ana", "POST", "/v1/runs", proposal(5, long)).await, "invalid-request");
}
