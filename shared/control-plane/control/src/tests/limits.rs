//! The limits of documents and open runs, through the actions of people.

use plangate_api::{CancelRequest, DocumentPut, ErrorCode};
use plangate_base::types::Kind;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::world::{World, at};
use crate::actions::cancel::cancel;
use crate::error::Error;
use crate::limits::OPEN_RUNS_OF_PERSON;
use crate::ports::store::{Item, Store, Write};
use crate::settings::configure::put;
use crate::table::keys::{config_key, config_list, revision_key};

#[tokio::test]
async fn no_kind_has_more_than_ten_thousand_documents() {
    let world = World::new().await;
    let group = json!({ "members": ["ana"] });
    world.put(DocumentKind::Group, "group-1", group.clone()).await;
    let first = world.store.get(&config_key(DocumentKind::Group, "group-1")).await.unwrap().unwrap();
    let copy = |number: u64| {
        let id = format!("group-{number}");
        let (key, lists) = (config_key(DocumentKind::Group, &id), (config_list(DocumentKind::Group), id.clone()));
        Write::Put(Item {
            key,
            version: 0,
            body: first.body.replace("group-1", &id),
            lists: Some(lists),
            ..first.clone()
        })
    };
    let revision = world.store.get(&revision_key()).await.unwrap().unwrap();
    // Without a revision, the next write counts the documents.
    let writes: Vec<Write> = (2..plangate_api::DOCUMENTS_OF_A_KIND)
        .map(copy)
        .chain([Write::Delete(revision.key, revision.version)])
        .collect();
    for writes in writes.chunks(100) {
        world.store.transact(writes.to_vec()).await.unwrap();
    }
    world.put(DocumentKind::Group, "the-last-one", group.clone()).await;
    let request = DocumentPut {
        etag: None,
        request_id: "one-too-many".parse().unwrap(),
        validate_only: false,
        namespace: "default".to_owned(),
        owner: "platform".to_owned(),
        spec: group,
    };
    let administrator = world.caller("administrator").await;
    let refused = put(&world.context(at(5)), &administrator, DocumentKind::Group, "one-too-many", &request).await;
    assert!(matches!(refused, Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::LimitReached));
    world.put(DocumentKind::Policy, "another-kind", json!({ "schema": "plangate.policy.v1" })).await;
}

#[tokio::test]
async fn a_person_with_too_many_open_runs_proposes_again_after_one_has_ended() {
    let world = World::new().await;
    let propose = async |number: u32| {
        let [.., low] = (number % 250).to_be_bytes();
        world.try_propose_at(Kind::Applicable, low, at(1 + number / 250)).await
    };
    let first = propose(0).await.unwrap().id;
    for number in 1..OPEN_RUNS_OF_PERSON {
        propose(number).await.unwrap();
    }
    let refused = propose(OPEN_RUNS_OF_PERSON).await;
    assert!(matches!(refused, Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::LimitReached));
    cancel(&world.context(at(5)), &world.caller("ana").await, &first, &CancelRequest::default()).await.unwrap();
    propose(OPEN_RUNS_OF_PERSON).await.unwrap();
}
