//! What pages say about the configuration: pending changes, grants, settings, and deleted workspaces.

use plangate_control::access::identify_slack;
use plangate_control::settings::document_write::{Content, DocumentWrite};
use plangate_control::settings::pending_changes;
use plangate_records::settings::effect::{Effect, EffectKind};
use plangate_records::settings::source::Source;

use super::*;
use crate::testing::{SECOND_PERSON, SLACK_TEAM, held_change, workspace_spec};

#[tokio::test]
async fn a_pending_change_lists_every_effect_and_the_default_in_force_also_for_its_author() {
    let world = World::new().await;
    held_change(&world.context()).await;
    let id = workspace();
    let (_, body) = world.ask("administrator", "GET", &format!("/v1/workspaces/{id}"), None).await;
    let plangate_api::DocumentAnswer { document, .. } = serde_json::from_str(&body).unwrap();
    let mut spec = document.spec;
    assert!(spec.get("distinct_approver").is_none());
    spec["distinct_approver"] = json!(false);
    let write = DocumentWrite {
        kind: DocumentKind::Workspace,
        id: id.to_string(),
        etag: Some(document.etag),
        content: Some(Content { namespace: "default".to_owned(), owner: "platform".to_owned(), spec }),
        source: Source::default(),
        take_over: false,
        whole_spec: None,
        baseline: None,
    };
    let effects = (0..400).map(|number| Effect::new(EffectKind::NewRight, format!("weakens team-{number}"))).collect();
    let olga = identify_slack(&world.store, SLACK_TEAM, "U0OLGA", world.now()).await.unwrap();
    pending_changes::hold(&world.context(), &SECOND_PERSON, &olga, None, vec![(write, effects)]).await.unwrap();

    for (role, to_decide) in [("otto", 2), ("olga", 0)] {
        let page = world.page(&world.sign_in(role).await, "/").await;
        assert_eq!(page.matches("weakens team-").count(), 400);
        assert!(page.contains("payments: distinct_approver <del>true</del> → <ins>false</ins>"), "{page}");
        assert!(page.contains(&format!("<strong>{to_decide}</strong> to decide")), "{page}");
        assert_eq!(page.matches("waits for a second administrator").count(), 2 - to_decide);
        assert_eq!(page.matches("plangate config accept").count(), to_decide);
    }
}

#[tokio::test]
async fn a_grant_looks_expired_from_its_end_on() {
    let world = World::new().await;
    let until = world.now().plus_seconds(60);
    world.change(DocumentKind::Grant, "bob", |spec| spec["until"] = json!(until)).await;
    let session = world.sign_in("administrator").await;
    for expected in [0, 1] {
        assert_eq!(world.page(&session, "/people").await.matches(">expired<").count(), expected);
        world.wait(60);
    }
}

#[tokio::test]
async fn the_settings_name_one_place_of_the_state() {
    let world = World::new().await;
    let id = WorkspaceId::new([7; 10]);
    let mut spec = workspace_spec(id.as_str(), "kept");
    spec["backend"] = json!({ "bucket": "states", "key": "shop", "region": "eu-central-1", "use_lockfile": true });
    world.put(DocumentKind::Workspace, id.as_str(), spec).await;

    let session = world.sign_in("administrator").await;
    for (name, is_kept) in [("kept", true), ("payments", false)] {
        let page = world.page(&session, &format!("/workspaces/{name}/settings")).await;
        assert_eq!((page.contains("<dt>backend.key"), page.contains("<dt>state.key")), (is_kept, !is_kept), "{page}");
    }
}

#[tokio::test]
async fn runs_keep_the_name_of_a_deleted_workspace_with_or_without_a_plan() {
    let world = World::new().await;
    let (planned, unplanned) = (world.waiting(1, &workspace(), |_| ()).await, world.run(2).await.id);
    for run in [&planned, &unplanned] {
        edit_run(&world.store, run, |run| (run.status, run.ended_at) = (Status::Canceled, Some(run.updated_at))).await;
    }
    let session = world.sign_in("bob").await;
    assert_eq!(world.page(&session, "/runs").await.matches(">payments</a>").count(), 2);

    let mut item = world.store.get(&config_key(DocumentKind::Workspace, workspace().as_str())).await.unwrap().unwrap();
    let mut document: Value = serde_json::from_str(&item.body).unwrap();
    document["retired"] = json!(true);
    item.body = document.to_string();
    world.store.transact(vec![Write::Put(item)]).await.unwrap();
    let page = world.page(&session, "/runs").await;
    assert!(page.matches("payments (deleted)").count() == 2 && !page.contains("href=\"/workspaces/"), "{page}");
}

#[tokio::test]
async fn the_search_counts_the_workspaces_that_it_does_not_list() {
    let world = World::new().await;
    for number in 10..23 {
        world.further_workspace(number, &format!("shop-{number}"), "bob", &["read"]).await;
    }
    let session = world.sign_in("bob").await;
    assert!(world.page(&session, "/search?q=shop").await.contains(">3 more<"));
    assert!(!world.page(&session, "/search?q=shop-1").await.contains(" more</a>"));
}
