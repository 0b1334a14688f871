//! A workspace whose outputs others read: who is named before a decision, and what keeps it from being deleted.

use plangate_api::{DocumentDelete, ErrorCode};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outputs::{Head, Offered, Output, Outputs, Publication, Withheld};
use plangate_base::types::Kind;
use plangate_overview::{Waiting, Weight, facts};
use plangate_records::protocol::keys::{outputs_head_key, outputs_key};
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::reviews::review::automatic;
use super::world::{BUCKET, CREATES, World, at};
use crate::background::readers::check;
use crate::documents::{find_workspace, get};
use crate::error::Error;
use crate::ports::store::{Store, Write};
use crate::settings::change_document;
use crate::settings::document_write::ConfigurationRules;
use crate::steps::guard::Route;
use crate::table::keys::{config_key, readers_key};
use crate::table::rows::RunRow;
use crate::workspaces::outputs::offers;

fn id(number: u8) -> WorkspaceId {
    WorkspaceId::new([100 + number; 10])
}

/// Writes the workspace `app-NUMBER`.
async fn put_app(world: &World, number: u8, reads: bool) {
    let name = format!("app-{number:02}");
    let mut spec = World::spec(id(number).as_str(), &name, &name);
    if reads {
        spec["reads"] = json!([{ "workspace": world.workspace }]);
    }
    world.put(DocumentKind::Workspace, id(number).as_str(), spec).await;
}

/// A workspace that approves automatically, and is read by this many apps.
pub(super) async fn network(readers: u8) -> World {
    let world = World::with(|spec| {
        automatic(spec);
        spec["output_readers"] = (0..readers).map(|number| json!(id(number))).collect();
    })
    .await;
    for number in 0..readers {
        put_app(&world, number, true).await;
    }
    world
}

/// Publishes `vpc` and withholds `password`, as the runner of `run` does. `changing` is a later apply.
pub(super) fn publish(world: &World, run: &RunId, changing: Option<&RunId>) -> Publication {
    let values = [("vpc".to_owned(), Output { value: json!("one"), kind: json!("string") })].into();
    let outputs = Outputs { salt: "s".into(), values, withheld: [("password".into(), Withheld::Sensitive)].into() };
    let current = Publication { run: run.clone(), digest: outputs.digest() };
    let head = Head { current: current.clone(), changing: changing.cloned(), state: None };
    world.objects.replace(&outputs_key(&world.workspace, run), &outputs.bytes());
    world.objects.replace(&outputs_head_key(&world.workspace), &serde_json::to_vec(&head).unwrap());
    current
}

async fn published(readers: u8) -> World {
    let world = network(readers).await;
    publish(&world, &world.applied_run(1).await, None);
    world
}

fn output(action: &str, before: Value, after: Value, sensitive: bool) -> Value {
    json!({ "actions": [action], "before": before, "after": after, "after_unknown": false, "before_sensitive": sensitive,
        "after_sensitive": sensitive })
}

fn vpc(action: &str, after: Value) -> Value {
    json!({ "vpc": output(action, json!("one"), after, false) })
}

fn plan(outputs: Value) -> String {
    let mut document: Value = serde_json::from_str(CREATES).unwrap();
    document["output_changes"] = outputs;
    document.to_string()
}

async fn judged(world: &World, outputs: Value) -> (Route, Run) {
    let run = world.propose(Kind::Applicable, 2).await;
    (world.to_judgement(&run, &plan(outputs)).await.route, world.run(&run).await)
}

/// What every place of a decision says about readers.
pub(super) fn told(run: &Run) -> Option<(String, Weight)> {
    let facts = facts(run, None, &Default::default(), Waiting::default());
    facts.into_iter().find(|fact| fact.label == "read by").map(|fact| (fact.text, fact.weight))
}

fn findings(run: &Run) -> Vec<String> {
    run.findings().iter().map(plangate_overview::finding).collect()
}

async fn delete(world: &World, id: &WorkspaceId) -> Result<(), Error> {
    let etag = get(world, DocumentKind::Workspace, id.as_str()).await?.unwrap().etag;
    let request =
        DocumentDelete { request_id: format!("delete-{id}-{etag}").parse().unwrap(), etag, validate_only: false };
    let (context, caller) = (world.context(at(20)), world.caller("administrator").await);
    let rules = ConfigurationRules { second_person: false };
    change_document::delete(&context, &rules, &caller, DocumentKind::Workspace, id.as_str(), &request).await.map(drop)
}

#[tokio::test]
async fn a_person_decides_on_every_way_in_which_readers_lose_an_output() {
    let new = output("create", Value::Null, json!("one"), false);
    for outputs in [
        json!({ "vpc": vpc("delete", Value::Null)["vpc"], "vpc_id": new }),
        vpc("update", Value::Null),
        json!({ "vpc": output("update", json!("one"), json!("one"), true) }),
        // The state has lost it already.
        json!({ "vpc_id": new }),
    ] {
        let (route, run) = judged(&published(2).await, outputs.clone()).await;
        assert_eq!((route, findings(&run)), (Route::Ask, vec!["output-removed  vpc".to_owned()]), "{outputs}");
        let text = "app-00, app-01. Their plans will fail if they use an output that this run removes";
        assert_eq!(told(&run), Some((text.to_owned(), Weight::Danger)));
    }
}

#[tokio::test]
async fn other_changes_of_outputs_name_the_readers_and_stay_eligible() {
    let same = &vpc("no-op", json!("one"))["vpc"];
    for outputs in [
        vpc("update", json!("two")),
        json!({ "vpc": same, "password": output("update", json!("former-secret"), json!("another-secret"), true) }),
        json!({ "vpc": same, "password": output("delete", json!("former-secret"), Value::Null, true) }),
    ] {
        let (route, run) = judged(&published(1).await, outputs.clone()).await;
        let text = "app-00. This run changes outputs that they can read".to_owned();
        assert_eq!((route, told(&run)), (Route::Review, Some((text, Weight::Notice))), "{outputs}");
    }
}

#[tokio::test]
async fn unchanged_outputs_name_readers_only_if_the_state_is_not_the_published_one() {
    assert_eq!(told(&judged(&published(1).await, vpc("no-op", json!("one"))).await.1), None);
    let world = published(1).await;
    world.write_state(&world.workspace, "break-glass");
    let (text, _) = told(&judged(&world, vpc("no-op", json!("two"))).await.1).unwrap();
    assert_eq!(text, "app-00. The next full apply publishes this workspace's outputs for them");
}

#[tokio::test]
async fn only_a_workspace_that_is_permitted_and_asks_is_a_reader() {
    let world = published(2).await;
    put_app(&world, 0, false).await;
    delete(&world, &id(1)).await.unwrap();
    put_app(&world, 2, true).await;
    let (route, run) = judged(&world, vpc("delete", Value::Null)).await;
    assert_eq!((route, told(&run)), (Route::Review, None));
    delete(&world, &world.workspace).await.unwrap();
}

#[tokio::test]
async fn many_readers_are_counted() {
    let (text, _) = told(&judged(&published(120).await, vpc("update", json!("two"))).await.1).unwrap();
    assert!(text.starts_with("app-00, app-01, ") && text.contains("app-09 and 110 more."), "{text}");
}

#[tokio::test]
async fn a_corrupt_reader_or_publication_fails_no_run_and_hides_no_removal() {
    let world = published(1).await;
    let mut item = world.store.get(&config_key(DocumentKind::Workspace, id(0).as_str())).await.unwrap().unwrap();
    item.body = "{".to_owned();
    world.store.transact(vec![Write::Put(item)]).await.unwrap();
    world.objects.replace(&outputs_head_key(&world.workspace), b"{");
    let (route, run) = judged(&world, vpc("delete", Value::Null)).await;
    assert!(route == Route::Ask && told(&run).unwrap().0.starts_with(id(0).as_str()));
}

#[tokio::test]
async fn a_workspace_is_deleted_after_its_readers_and_then_serves_nothing() {
    let world = published(1).await;
    let offered = async || {
        let spec = find_workspace(&world, &id(0)).await.unwrap().unwrap();
        offers(&world, &world, &id(0), &spec).await.unwrap().remove(0).outputs
    };
    assert!(matches!(offered().await, Offered::Published(_)));
    let Err(Error::Refused(refusal)) = delete(&world, &world.workspace).await else { panic!("it was deleted") };
    assert_eq!(refusal.message, "the workspace `payments` is still used by the workspace `app-00`, under `reads`");
    assert_eq!((refusal.reason, &refusal.details["used_by"][0]["id"]), (ErrorCode::InUse, &json!(id(0))));

    delete(&world, &id(0)).await.unwrap();
    delete(&world, &world.workspace).await.unwrap();
    put_app(&world, 0, true).await;
    assert_eq!(offered().await, Offered::NotPermitted);
}

#[tokio::test]
async fn a_deleted_reader_does_not_keep_its_check_waiting() {
    let mut world = network(1).await;
    let source = world.applied_run(1).await;
    let current = publish(&world, &source, None);
    let network = std::mem::replace(&mut world.workspace, id(0));
    let grant = json!({ "person": "bob", "workspaces": [id(0)], "actions": ["read", "approve"] });
    world.put(DocumentKind::Grant, "app", grant).await;
    let run = world.propose(Kind::Applicable, 2).await;
    world.to_approval(&run).await;
    let mut row = RunRow::load(&world, &run).await.unwrap();
    let former = Publication { digest: Outputs::default().digest(), ..current };
    row.run.plan.as_mut().unwrap().reads =
        serde_json::from_value(json!([{ "workspace": network, "name": "payments", "outputs": former }])).unwrap();
    world.store.transact(vec![row.put().unwrap()]).await.unwrap();
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&run, at(7)).await.unwrap();
    world.runner_applies(&run, 0);
    world.conclude(&run, None).await.unwrap();

    delete(&world, &id(0)).await.unwrap();
    assert_eq!(check(&world.context(at(30)), BUCKET, &source, || Some([9; 10])).await.unwrap(), 0);
    assert_eq!(world.store.get(&readers_key(&source)).await.unwrap().unwrap().lists, None);
}
