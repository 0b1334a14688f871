//! The page of a resource, the search, and the pages for administrators.

use plangate_base::outputs::{Head, Publication};
use plangate_base::time::Timestamp;
use plangate_control::background::readers;
use plangate_records::protocol::keys::{inventory_key, outputs_head_key, resources_key};

use super::*;

const GROUP: &str = "aws_security_group.db";

impl World {
    /// Publishes resources, and indexes them as the end of an apply does.
    pub(super) async fn publish(&self, workspace: &WorkspaceId, run: &RunId, resources: &Value) {
        let head =
            Head { current: Publication { run: run.clone(), digest: Digest::of(b"") }, changing: None, state: None };
        self.objects.replace(&inventory_key(workspace, run), resources.to_string().as_bytes());
        self.objects.replace(&outputs_head_key(workspace), &serde_json::to_vec(&head).unwrap());
        readers::index_publication(&self.context(), workspace).await.unwrap();
    }

    /// A run of `ana` with these changes, which `bob` has approved.
    pub(super) async fn applied(&self, number: u8, message: &str, changes: Value) -> RunId {
        let at: Timestamp = self.now().minus_seconds(1000 - u32::from(number));
        let (id, bundle) = (RunId::new(at, [number; 10]), [number]);
        self.propose("ana", &self.proposal(number.into(), workspace(), &bundle), &id, at).await;
        self.plan(&id, changes).await;
        edit_run(&self.store, &id, |run| {
            begin_apply(run);
            let state = |serial: u8| json!({ "state": "present", "version_id": "v", "lineage": "l", "serial": serial, "digest": run.bundle.digest });
            let apply = run.apply.as_mut().unwrap();
            apply.state_before = serde_json::from_value(state(number - 1)).unwrap();
            apply.state_after = serde_json::from_value(state(number)).unwrap();
            (run.status, run.ended_at, run.fence) = (Status::Applied, Some(at), number.into());
            run.purpose = serde_json::from_value(json!({ "message": message })).unwrap();
            let by = json!({ "kind": "person", "person": "bob", "arn": "arn:aws:sts::111122223333:assumed-role/bob/bob" });
            let decision = json!({ "choice": "approve", "by": by, "surface": "api", "projection": run.bundle.digest, "at": at });
            run.decision = serde_json::from_value(decision).unwrap();
        })
        .await;
        id
    }
}

fn update(address: &str, from: u16, to: u16) -> Value {
    let change = json!({ "actions": ["update"], "before": { "port": from }, "after": { "port": to } });
    json!({ "address": address, "type": "aws_security_group", "change": change })
}

fn place(address: &str) -> String {
    format!("/resource?workspace={}&address={address}", workspace())
}

async fn with_reader() -> (World, String) {
    let world = World::new().await;
    world.allow("ana", &["read", "propose", "read-outputs"]).await;
    let session = world.sign_in("ana").await;
    (world, session)
}

#[tokio::test]
async fn a_resource_has_its_id_its_users_and_only_its_own_changes_also_under_its_former_address() {
    let (world, session) = with_reader().await;
    let first = world
        .applied(1, "Open SSH", json!([update("aws_security_group.old", 443, 22), update("x.other", 1, 4711)]))
        .await;
    let unrelated = world.applied(2, "Other", json!([update("x.other", 4711, 4712)])).await;
    let mut moved = update(GROUP, 22, 2222);
    moved["previous_address"] = json!("aws_security_group.old");
    let last = world.applied(3, "Rename", json!([moved])).await;
    world
        .publish(
            &workspace(),
            &last,
            &json!([{ "address": GROUP, "id": "sg-0123abcd", "used_by": ["aws_instance.web"] }]),
        )
        .await;

    let page = world.page(&session, &place(GROUP)).await;
    for part in [
        "sg-0123abcd",
        "aws_instance.web",
        "2222",
        "443",
        "Open SSH",
        "Proposed by ana",
        "approved by bob",
        first.as_str(),
    ] {
        assert!(page.contains(part), "{part}: {page}");
    }
    assert!(!page.contains("4711") && !page.contains(unrelated.as_str()));

    assert!(world.page(&session, &place("x.other")).await.contains("4712"), "it has left the state");
    assert_eq!(world.status(&session, &place("x.never")).await, 404);
    assert_eq!(world.status(&world.sign_in("bob").await, &place(GROUP)).await, 403);
}

#[tokio::test]
async fn the_pages_of_a_history_lose_no_change() {
    let (world, _) = with_reader().await;
    let mut changed = Vec::new();
    for number in 1..=130 {
        let address = if number % 5 == 0 || number > 105 { GROUP } else { "x.other" };
        let run = world.applied(number, "A change", json!([update(address, 1, 2)])).await;
        changed.extend((address == GROUP).then(|| json!(run)));
    }

    let (mut found, mut cursor) = (Vec::new(), Some(String::new()));
    while let Some(from) = cursor {
        let path = format!("/v1/workspaces/{}/resource?address={GROUP}&cursor={from}", workspace());
        let (status, body) = world.ask("ana", "GET", path.trim_end_matches("&cursor="), None).await;
        assert_eq!(status, 200, "{body}");
        let answer: Value = serde_json::from_str(&body).unwrap();
        found.extend(answer["changes"].as_array().unwrap().iter().map(|change| change["run"].clone()));
        cursor = answer["cursor"].as_str().map(str::to_owned);
    }
    changed.reverse();
    assert_eq!(found, changed);
}

#[tokio::test]
async fn the_search_finds_by_address_id_arn_and_message() {
    let (world, session) = with_reader().await;
    let run = world.applied(1, "Open SSH for the vendor", json!([])).await;
    let many = (0..3000).map(
        |number| json!({ "address": format!("aws_sqs_queue.q[{number}]"), "id": format!("queue-{number}-of-many") }),
    );
    let group =
        json!({ "address": GROUP, "id": "sg-0123abcd", "arn": "arn:aws:ec2:eu-west-1:1:security-group/sg-0123abcd" });
    world.publish(&workspace(), &run, &json!(Vec::from_iter(many.chain([group])))).await;

    let search = async |text: &str| world.page(&session, &format!("/search?q={text}")).await;
    for text in ["security+GROUP", "sg-0123", "arn%3Aaws%3Aec2%3Aeu-west-1"] {
        let page = search(text).await;
        assert!(
            page.contains(&format!("address={GROUP}"))
                && !page.contains("aws_sqs_queue")
                && !page.contains(run.as_str()),
            "{text}"
        );
    }
    assert_eq!(search("aws_sqs_queue").await.matches("/resource?").count(), 100);
    assert!(search("vendor+ssh").await.contains(run.as_str()) && search(run.as_str()).await.contains("Open SSH"));

    world.publish(&workspace(), &RunId::new(world.now(), [9; 10]), &json!([])).await;
    assert!(!search("sg-0123").await.contains(GROUP));
}

#[tokio::test]
async fn what_an_earlier_release_has_published_is_found_by_its_address() {
    let (world, session) = with_reader().await;
    let run = world.applied(1, "A change", json!([])).await;
    let head = Head { current: Publication { run: run.clone(), digest: Digest::of(b"") }, changing: None, state: None };
    world.objects.replace(&outputs_head_key(&workspace()), &serde_json::to_vec(&head).unwrap());
    world.objects.replace(&resources_key(&workspace(), &run), json!([GROUP]).to_string().as_bytes());

    assert!(world.page(&session, "/search?q=group.db").await.contains(&format!("address={GROUP}")));
    assert!(world.page(&session, &place(GROUP)).await.contains("not published"));
}

#[tokio::test]
async fn a_search_is_the_same_whatever_a_workspace_has_that_the_person_cannot_read() {
    let world = World::new().await;
    world.further_workspace(2, "other", "eve", &["read", "read-outputs"]).await;
    let (eve, bob) = (world.sign_in("eve").await, world.sign_in("bob").await);
    let search = async |session: &str| {
        let mut pages = Vec::new();
        for text in ["sg-0123abcd", "payments", "vendor", "a"] {
            pages.push(world.page(session, &format!("/search?q={text}")).await);
        }
        pages
    };

    let (before, of_bob) = (search(&eve).await, search(&bob).await);
    let run = world.applied(1, "For the vendor", json!([])).await;
    world.publish(&workspace(), &run, &json!([{ "address": GROUP, "id": "sg-0123abcd" }])).await;
    assert_eq!(search(&eve).await, before);
    assert!(!world.page(&eve, &format!("/search?q={run}")).await.contains("vendor"));
    assert_eq!(search(&bob).await[0], of_bob[0], "without read-outputs");
}

#[tokio::test]
async fn policies_and_people_are_pages_without_a_form_that_only_administrators_read() {
    let world = World::new().await;
    let (administrator, bob) = (world.sign_in("administrator").await, world.sign_in("bob").await);
    for (place, part) in [
        ("/policies", "/policies/default"),
        ("/policies/default", "payments"),
        ("/people", "read, approve in payments"),
    ] {
        let page = world.page(&administrator, place).await;
        assert!(page.contains(part) && !page.contains("method=\"post\""), "{place}: {page}");
        assert_eq!(world.status(&bob, place).await, 403);
    }

    let other = world.further_workspace(2, "billing", "bob", &["read"]).await;
    world.change(DocumentKind::Workspace, workspace().as_str(), |spec| spec["output_readers"] = json!([other])).await;
    let settings = world.page(&bob, "/workspaces/payments/settings").await;
    assert!(
        settings.contains("<dd>billing</dd>") && settings.contains("<dt>engine.name</dt>") && !settings.contains('{'),
        "{settings}"
    );
}

#[tokio::test]
async fn the_id_of_a_random_resource_that_an_earlier_release_has_stored_is_on_no_page() {
    let (world, session) = with_reader().await;
    let values = |id| json!({ "id": id, "b64_url": id, "byte_length": 24 });
    let change =
        json!({ "actions": ["delete", "create"], "before": values("walnut-old"), "after": values("walnut-new") });
    let run =
        world.applied(1, "Rotate", json!([{ "address": "random_id.a", "type": "random_id", "change": change }])).await;
    let resources = json!([{ "address": "random_id.a", "id": "walnut-new" }, { "address": "aws_s3_bucket.random_name", "id": "logs-4f2a" }]);
    world.publish(&workspace(), &run, &resources).await;

    let search = world.page(&session, "/search?q=random").await;
    let page = world.page(&session, &place("random_id.a")).await;
    assert!(search.contains("random_id.a") && search.contains("logs-4f2a") && page.contains("Rotate"));
    assert!(!(search + &page).contains("walnut"));
}
