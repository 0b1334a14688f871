//! Who reads why a run failed.

use plangate_api::{ChangeState, UnfinishedApply};
use plangate_base::types::Phase;
use plangate_control::ports::objects::log_part_key;
use plangate_control::ports::store::Key;
use plangate_control::pull_requests::checklists::Checklists;
use plangate_records::protocol::log_parts::next_part_line;

use super::*;

const ERROR: &str = "Error: expected <b>one</b> of [1 3 5], got 45\n  on main.tf line 17\n";

#[tokio::test]
async fn the_error_needs_read_logs_and_the_parameter_and_is_only_on_the_page_of_its_run() {
    let mut world = World::new().await;
    let run = world.waiting(1, &workspace(), in_pull_request).await;
    edit_run(&world.store, &run, |run| fail(run, "plan-errored")).await;
    let log = format!("other output\n{ERROR}other output\n");
    world.objects.replace(&log_part_key(&workspace(), &run, Phase::Plan, 1), log.as_bytes());

    for (role, is_enabled, is_shown) in
        [("ana", true, true), ("bob", true, false), ("administrator", true, false), ("ana", false, false)]
    {
        world.enabled.errors = is_enabled;
        let session = world.sign_in(role).await;

        let page = world.page(&session, &format!("/runs/{run}")).await;
        assert_eq!(page.contains("got 45\n  on main.tf line 17"), is_shown, "{role}: {page}");
        assert!(page.contains("Nothing was applied") && !page.contains("other output") && !page.contains("<b>one"));
        for place in ["/", "/runs", "/workspaces/payments", PULL_REQUEST] {
            assert!(!world.page(&session, place).await.contains("got 45"), "{place}");
        }
    }
}

#[tokio::test]
async fn a_failed_apply_shows_what_was_applied_also_from_a_log_in_parts() {
    let mut world = World::new().await;
    let run = world.waiting(1, &workspace(), begin_apply).await;
    edit_run(&world.store, &run, |run| fail(run, "apply-errored")).await;
    let change = json!({ "actions": ["create"], "after": {} });
    world
        .plan(
            &run,
            json!(["a", "b", "c"].map(|name| json!({ "address": format!("x.{name}"), "type": "x", "change": change }))),
        )
        .await;
    let parts = [
        format!("x.a: Creating...\nx.a: Creation complete after 1s\n{}", next_part_line(2, None)),
        format!("x.b: Creating...\n{ERROR}{}", next_part_line(3, None)),
        "  other output\n".to_owned(),
    ];
    for (number, part) in (1..).zip(parts) {
        world.objects.replace(&log_part_key(&workspace(), &run, Phase::Apply, number), part.as_bytes());
    }

    let session = world.sign_in("ana").await;
    for is_enabled in [true, false] {
        world.enabled.errors = is_enabled;
        let page = world.page(&session, &format!("/runs/{run}")).await;
        assert!(
            page.contains("1 of 3 done") && page.contains("not started") && !page.contains("other output"),
            "{page}"
        );
        assert_eq!(page.contains("got 45"), is_enabled);
    }
}

#[tokio::test]
async fn a_failed_retry_shows_what_the_apply_before_it_has_done() {
    let world = World::new().await;
    // It stays in a workspace of its own, because nothing here releases a lock.
    let other = world.further_workspace(9, "staging", "bob", &["read"]).await;
    let first = world.waiting(1, &other, begin_apply).await;
    edit_run(&world.store, &first, |run| {
        fail(run, "apply-errored");
        run.failure.as_mut().unwrap().progress =
            serde_json::from_value(json!({ "done": 1, "not_begun": 1, "total": 3 })).ok();
    })
    .await;
    let first = world.record(&first).await;
    let history = json!({ "applies": [{ "run": first.id, "bundle": first.bundle.digest }] });
    let item = Item::new(Key::new(lock_key(&workspace()).pk, "APPLIES"), history.to_string());
    world.store.transact(vec![Write::Put(item)]).await.unwrap();

    let retry = world.waiting(2, &workspace(), in_pull_request).await;
    edit_run(&world.store, &retry, |run| fail(run, "init-failed")).await;
    let id = world.record(&retry).await.pull_request_id().unwrap();
    let unfinished = [UnfinishedApply::from_run(&first).unwrap()];
    let stored = Checklists::default().with_workspaces(&[(&workspace(), ChangeState::PlanFailed, &unfinished)]);
    stored.store(&world.store, &id, first.updated_at).await.unwrap();

    let session = world.sign_in("ana").await;
    for place in [&format!("/runs/{retry}"), PULL_REQUEST] {
        let page = world.page(&session, place).await;
        assert!(page.contains("1 of 3 done") && !page.contains("Nothing was applied"), "{page}");
    }
}
