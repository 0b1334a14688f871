//! Comparisons between workspaces use only the runs that the person may read.

use plangate_api::ChangeState;
use plangate_control::ports::store::{Item, Key, Write};
use plangate_control::pull_requests::checklists::Checklists;
use plangate_records::run::EarlierRun;
use plangate_test_inputs::files::fifty_workspaces;

use super::*;

#[tokio::test]
async fn the_page_of_fifty_runs_begins_with_the_one_that_differs() {
    let world = World::new().await;
    let mut workspaces = Vec::new();
    for (number, (name, plan)) in (10..).zip(fifty_workspaces()) {
        let workspace = WorkspaceId::new([number; 10]);
        world.workspace(workspace.as_str(), name).await;
        let purpose = json!({ "pull_request": "https://github.com/acme/shop/pull/42" });
        let run = world.waiting(number, &workspace, |run| run.purpose = serde_json::from_value(purpose).unwrap()).await;
        let projection = RedactedPlan::from_plan(
            &PlanDocument::parse_untrusted(plan.as_bytes()).unwrap(),
            &RedactionPolicy::default(),
        );
        world.project(&world.record(&run).await, projection.bytes()).await;
        workspaces.push(workspace);
    }
    for (person, readable) in [("bob", &workspaces[..]), ("cleo", &workspaces[..5])] {
        let grant = json!({ "person": person, "workspaces": readable, "actions": ["read", "approve"] });
        world.put(DocumentKind::Grant, &format!("{person}-teams"), grant).await;
    }

    let page = world.page(&world.sign_in("bob").await, PULL_REQUEST).await;
    let (first_screen, _) = page.split_once("class=\"changes\"").unwrap();
    assert!(first_screen.contains("team-37 differs") && first_screen.contains("<code>600</code>"), "{first_screen}");
    assert_eq!((tokens(&page).len(), page.matches("<dt>retention_in_days").count()), (50, 1));

    let page = world.page(&world.sign_in("cleo").await, PULL_REQUEST).await;
    assert!(page.contains("Same change in 5 workspaces") && !page.contains("team-37"), "{page}");
}

#[tokio::test]
async fn only_a_reader_of_staging_sees_the_comparison_with_it() {
    let world = World::new().await;
    let staging = world.further_workspace(9, "staging", "bob", &["read"]).await;
    let earlier = EarlierRun { run: world.waiting(9, &staging, |_| {}).await, name: "staging".to_owned() };
    let comparison = json!([{
        "workspace": staging, "name": "staging", "runs": [earlier.run], "from_same_repository": true,
        "differences": ["a value of staging"], "differences_total": 1,
    }]);
    let run = world.waiting(1, &workspace(), |run| run.after = vec![earlier]).await;
    let item = Item::new(Key::new(format!("CHAIN#run/{run}"), "UPSTREAM"), comparison.to_string());
    world.store.transact(vec![Write::Put(item)]).await.unwrap();

    for (person, is_shown) in [("bob", true), ("cleo", false)] {
        let page = world.page(&world.sign_in(person).await, &format!("/runs/{run}")).await;
        assert_eq!(page.contains("a value of staging"), is_shown, "{person}");
    }
}

#[tokio::test]
async fn plan_only_runs_are_grouped_and_those_of_an_older_commit_are_left_out() {
    let world = World::new().await;
    for (number, commit) in [(1, "a"), (2, "b"), (3, "b")] {
        let workspace = world.further_workspace(number, &format!("shop-{number}"), "bob", &["read", "approve"]).await;
        let run = world
            .waiting(number, &workspace, |run| {
                in_pull_request(run);
                run.purpose.as_mut().unwrap().commit = commit.repeat(40).parse().ok();
                (run.kind, run.status) = (plangate_base::types::Kind::PlanOnly, Status::Planned);
            })
            .await;
        let change = json!({ "actions": ["create"], "after": { "input": "x" } });
        world
            .plan(&run, json!([{ "address": "terraform_data.cache", "type": "terraform_data", "change": change }]))
            .await;
    }

    let page = world.page(&world.sign_in("bob").await, PULL_REQUEST).await;
    assert!(page.contains("Same change in 2 workspaces") && !page.contains("shop-1"), "{page}");
    assert!(tokens(&page).is_empty());
    assert_eq!(world.status(&world.sign_in("cleo").await, PULL_REQUEST).await, 403);
}

#[tokio::test]
async fn the_heading_counts_and_names_no_workspace_that_the_person_may_not_read() {
    let world = World::new().await;
    let staging = world.further_workspace(9, "staging", "bob", &["read"]).await;
    let mut runs = Vec::new();
    for (number, workspace, status) in [(1, &workspace(), Status::Applied), (9, &staging, Status::Expired)] {
        let run = world.waiting(number, workspace, in_pull_request).await;
        edit_run(&world.store, &run, |run| run.status = status).await;
        runs.push(world.record(&run).await);
    }
    let states = [(&workspace(), ChangeState::Applied, &[][..]), (&staging, ChangeState::Expired, &[][..])];
    let id = runs[0].pull_request_id().unwrap();
    Checklists::default().with_workspaces(&states).store(&world.store, &id, runs[0].updated_at).await.unwrap();

    for (person, rest) in [("bob", ", expired in "), ("cleo", ", not applied in 1 other workspace<")] {
        let page = world.page(&world.sign_in(person).await, PULL_REQUEST).await;
        assert!(page.contains(&format!(">applied in payments{rest}")), "{page}");
        assert_eq!(page.contains("staging"), person == "bob");
    }
}

#[tokio::test]
async fn a_reverted_change_names_its_revert_in_place_of_its_diff() {
    let world = World::new().await;
    let staging = world.further_workspace(9, "staging", "bob", &["read"]).await;
    let mut runs = Vec::new();
    for (number, workspace) in [(1, &workspace()), (9, &staging)] {
        let run = world
            .waiting(number, workspace, |run| {
                in_pull_request(run);
                (run.kind, run.status) = (plangate_base::types::Kind::PlanOnly, Status::Planned);
            })
            .await;
        let change = json!({ "actions": ["create"], "after": { "input": "x" } });
        let address = format!("terraform_data.cache{number}");
        world.plan(&run, json!([{ "address": address, "type": "terraform_data", "change": change }])).await;
        runs.push(world.record(&run).await);
    }
    let stored = Checklists::default().with_endings([(&staging, "reverted by #43 before it was applied".to_owned())]);
    stored.store(&world.store, &runs[0].pull_request_id().unwrap(), runs[0].updated_at).await.unwrap();

    let page = world.page(&world.sign_in("bob").await, PULL_REQUEST).await;
    let (first_screen, changes) = page.split_once("class=\"changes\"").unwrap();
    assert!(first_screen.contains("Reverted by #43 before it was applied in staging."), "{page}");
    assert!(changes.contains("cache1") && !changes.contains("cache9"), "{page}");
    assert!(changes.contains(&format!("/runs/{}", runs[1].id)), "the run still has the diff");
    assert!(!world.page(&world.sign_in("cleo").await, PULL_REQUEST).await.contains("#43"));
}
