//! Comparisons between workspaces use only the runs that the person may read.

use plangate_control::ports::store::{Item, Key, Write};
use plangate_records::run::EarlierRun;
use plangate_test_inputs::files::fifty_workspaces;

use super::*;

const PAGE: &str = "/pull-request?repository=github.com/acme/shop&number=42";

#[tokio::test]
async fn the_page_of_fifty_runs_begins_with_the_one_that_differs() {
    let world = World::new().await;
    let mut workspaces = Vec::new();
    for (number, (name, plan)) in (10..).zip(fifty_workspaces()) {
        let workspace = WorkspaceId::new([number; 10]);
        world.workspace(workspace.as_str(), name).await;
        let purpose = json!({ "pull_request": "https://github.com/acme/shop/pull/42" });
        let run = world.waiting(number, &workspace, |run| run.purpose = serde_json::from_value(purpose).unwrap()).await;
        let projection = Projection::from_plan(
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

    let page = world.page(&world.sign_in("bob").await, PAGE).await;
    let (first_screen, _) = page.split_once("</header>").unwrap();
    assert!(first_screen.contains("team-37 differs") && first_screen.contains("<code>600</code>"), "{first_screen}");
    assert_eq!((tokens(&page).len(), page.matches("<dt>retention_in_days").count()), (50, 1));

    let page = world.page(&world.sign_in("cleo").await, PAGE).await;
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
