//! Findings: their links, the confirmation of critical ones, and the filters of the Runs page.

use plangate_overview::SeverityCounts;

use super::pages::with_findings;
use super::*;

const TABLE: &str = "aws_dynamodb_table.ledger";

/// A run in `payments` that deletes a table, and a harmless one of the same pull request in `shop`.
pub(super) async fn two_runs(world: &World) -> [RunId; 2] {
    two_runs_for(world, "bob").await
}

/// The same, with `approver` as the approver of `shop`.
pub(super) async fn two_runs_for(world: &World, approver: &str) -> [RunId; 2] {
    let critical = world
        .waiting(1, &workspace(), |run| {
            in_pull_request(run);
            with_findings(&["protected-resource-deleted"])(run);
            run.guardrails.as_mut().unwrap().findings[0].address = Some(TABLE.to_owned());
        })
        .await;
    let before = json!({ "name": "ledger", "point_in_time_recovery": [{ "enabled": false }] });
    let change = json!({ "actions": ["delete"], "before": before, "after": null });
    world.plan(&critical, json!([{ "address": TABLE, "type": "aws_dynamodb_table", "change": change }])).await;

    let shop = world.further_workspace(2, "shop", approver, &["read", "approve"]).await;
    [critical, world.waiting(2, &shop, in_pull_request).await]
}

#[tokio::test]
async fn a_finding_links_to_its_resource() {
    let world = World::new().await;
    let [critical, harmless] = two_runs(&world).await;
    let session = world.sign_in("bob").await;

    let page = world.page(&session, &format!("/runs/{critical}")).await;
    for part in [
        format!("<a href=\"#resource-0\"><code>{TABLE}"),
        format!("<b id=resource-0>{TABLE}"),
        "I accept 1 critical finding<".to_owned(),
    ] {
        assert!(page.contains(&part), "{part}: {page}");
    }
    assert!(!world.page(&session, &format!("/runs/{harmless}")).await.contains("I accept"));
}

#[tokio::test]
async fn a_critical_finding_is_approved_only_with_its_confirmation_alone_or_among_others() {
    use Status::{Approved, AwaitingApproval as Waits, Rejected};
    let cases: [(&[usize], &str, &str, [Status; 2]); 5] = [
        (&[0], "approve", "", [Waits, Waits]),
        (&[1, 0], "approve", "", [Waits, Waits]),
        (&[1, 0], "approve", "accepted", [Approved, Approved]),
        (&[1], "approve", "", [Waits, Approved]),
        (&[0], "reject", "", [Rejected, Waits]),
    ];
    for (selected, action, critical, expected) in cases {
        let world = World::new().await;
        let runs = two_runs(&world).await;
        assert_eq!(world.decide_as("bob", &runs[0], "approve", "").await.status_code, 400);
        let session = world.sign_in("bob").await;
        let tokens = tokens(&world.page(&session, PULL_REQUEST).await);

        let mut form = vec![("action", action), ("reason", "why not"), ("critical", critical)];
        form.extend(selected.iter().map(|one| {
            ("token", tokens.iter().find(|token| token.starts_with(runs[*one].as_str())).unwrap().as_str())
        }));
        world.send(Request::post(&session, "/decide", &form)).await;

        assert_eq!(
            [world.record(&runs[0]).await.status, world.record(&runs[1]).await.status],
            expected,
            "{selected:?} {action} {critical}"
        );
    }
}

#[tokio::test]
async fn runs_are_filtered_by_proposer_status_workspace_and_severity() {
    let world = World::new().await;
    let runs = two_runs(&world).await;
    edit_run(&world.store, &runs[0], |run| run.severities = Some(SeverityCounts { high: 1, ..Default::default() }))
        .await;
    edit_run(&world.store, &runs[1], |run| {
        run.proposer.changed_by = vec!["bob".parse().unwrap()];
        fail(run, "plan-errored");
    })
    .await;

    for (role, query, expected) in [
        ("bob", "", [true, true]),
        ("cleo", "", [true, false]),
        ("bob", "mine=on", [false, true]),
        ("bob", "status=failed", [false, true]),
        ("bob", "status=open", [true, false]),
        ("bob", "status=nonsense", [false, false]),
        ("bob", "workspace=+Shop", [false, true]),
        ("cleo", "workspace=shop", [false, false]),
        ("bob", "severity=medium", [true, false]),
        ("bob", "severity=critical", [false, false]),
        ("bob", "severity=high&mine=on", [false, false]),
    ] {
        let page = world.page(&world.sign_in(role).await, &format!("/runs?{query}")).await;
        assert_eq!(runs.each_ref().map(|run| page.contains(run.as_str())), expected, "{role} {query}");
    }
}

#[tokio::test]
async fn the_search_finds_the_headline_of_an_older_run_only_for_its_readers() {
    let world = World::new().await;
    let [critical, harmless] = two_runs(&world).await;

    let session = world.sign_in("bob").await;
    let page = world.page(&session, "/search?q=Ledger").await;
    assert!(page.contains(critical.as_str()) && !page.contains(harmless.as_str()), "{page}");
    assert!(!world.page(&session, "/search?q=invoices").await.contains(critical.as_str()));

    world.allow("ana", &["propose"]).await;
    assert!(!world.page(&world.sign_in("ana").await, "/search?q=ledger").await.contains(critical.as_str()));
}

#[tokio::test]
async fn the_search_counts_the_runs_that_it_does_not_list() {
    let world = World::new().await;
    let session = world.sign_in("bob").await;
    for number in 1..=12 {
        let id = world.further_workspace(100 + number, &format!("shop-{number}"), "bob", &["read"]).await;
        let purpose = serde_json::from_value(json!({ "message": "Rotate the keys" })).unwrap();
        world.waiting(number, &id, |run| run.purpose = purpose).await;

        let page = world.page(&session, "/search?q=rotate").await;
        assert_eq!(page.matches("Rotate the keys").count(), usize::from(number.min(10)), "{page}");
        assert_eq!(page.contains(&format!(">{} more run", number.saturating_sub(10))), number > 10, "{page}");
    }
}
