//! What the pages show, and to whom.

use plangate_base::types::Phase;
use plangate_control::actions::freeze;
use plangate_control::ports::objects::log_part_key;
use plangate_records::run::ApplyRecord;

use super::*;
use crate::testing::administrator;

const MARKUP: &str = "<img src=x>\"'&";

pub(super) fn with_findings(reasons: &'static [&'static str]) -> impl FnOnce(&mut Run) {
    move |run| {
        let examples: Vec<Run> =
            serde_json::from_str(include_str!("../../../../docs/schemas/examples/run.v1.json")).unwrap();
        let mut outcome = examples.into_iter().find_map(|run| run.guardrails).unwrap();
        outcome.findings = reasons
            .iter()
            .map(|reason| serde_json::from_value(json!({ "reason": reason, "address": "a.b" })).unwrap())
            .collect();
        (outcome.eligible, outcome.findings_total) = (reasons.is_empty(), reasons.len() as u64);
        run.guardrails = Some(outcome);
    }
}

#[tokio::test]
async fn a_page_is_refused_exactly_where_the_api_refuses() {
    let world = World::new().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    world.decide_as("bob", &run, "approve", "").await;
    let (id, missing) = (workspace(), RunId::new(world.now(), [9; 10]));
    for role in ["ana", "eve", "administrator"] {
        let session = world.sign_in(role).await;
        for (place, route) in [
            (format!("/runs/{run}"), format!("/v1/runs/{run}")),
            (format!("/runs/{missing}"), format!("/v1/runs/{missing}")),
            (format!("/workspaces/{id}"), format!("/v1/workspaces/{id}")),
            (format!("/workspaces/{id}/settings"), format!("/v1/workspaces/{id}")),
            (format!("/workspaces/{id}/outputs"), format!("/v1/workspaces/{id}")),
        ] {
            assert_eq!(
                world.status(&session, &place).await,
                world.ask(role, "GET", &route, None).await.0,
                "{role} {place}"
            );
        }
        for list in ["/", "/runs", "/workspaces", "/decisions", "/decisions.csv", "/decisions.csv?workspace=payments"] {
            let body = world.send(Request::get(&session, list)).await.body;
            assert_eq!(body.contains("payments") || body.contains(run.as_str()), role != "eve", "{role} {list}");
        }
        assert!(
            role == "eve"
                || world
                    .page(&session, &format!("/workspaces/{id}/outputs"))
                    .await
                    .contains("you need the read-outputs permission")
        );
    }
}

#[tokio::test]
async fn the_gravest_run_comes_first_and_only_what_the_person_can_approve_waits() {
    let world = World::new().await;
    let mut runs = Vec::new();
    let cases: [(&[&str], &[&str]); 4] = [
        (&["protected-resource-deleted"], &["read", "approve"]),
        (&["change-count-exceeded"], &["read", "approve"]),
        (&[], &["read", "approve"]),
        (&[], &["read"]),
    ];
    for (number, (reasons, actions)) in (1..).zip(cases) {
        let id = world.further_workspace(number, &format!("shop-{number}"), "bob", actions).await;
        runs.push(world.waiting(number, &id, with_findings(reasons)).await);
    }
    let page = world.page(&world.sign_in("bob").await, "/").await;
    let places = Vec::from_iter(runs.iter().map(|run| page.find(run.as_str()).unwrap()));
    let end_of_waiting = page.find("id=\"attention\"").unwrap();
    assert!(places.is_sorted() && places[2] < end_of_waiting && end_of_waiting < places[3], "{page}");
}

#[tokio::test]
async fn workspaces_are_searched_filtered_and_drawn_in_their_order() {
    let world = World::new().await;
    let network = world.further_workspace(1, "Network", "bob", &["read"]).await;
    let hidden = world.further_workspace(2, "hidden", "cleo", &["read"]).await;
    world.further_workspace(3, "alone", "bob", &["read"]).await;
    let reads = json!([{ "workspace": network }, { "workspace": hidden }]);
    world.change(DocumentKind::Workspace, workspace().as_str(), |spec| spec["reads"] = reads).await;
    world.waiting(1, &workspace(), |_| ()).await;
    let request = serde_json::from_value(json!({ "request_id": "freeze-it", "reason": "an incident" })).unwrap();
    freeze::freeze(&world.context(), &administrator(&world.store).await, Some(&network), &request).await.unwrap();
    let session = world.sign_in("bob").await;
    for (place, expected) in [
        ("/workspaces", "alone Network payments"),
        ("/workspaces?search=+NET+platform", "Network"),
        ("/workspaces?only=locked", "payments"),
        ("/workspaces?only=frozen", "Network"),
        ("/workspaces?only=drifted", ""),
        ("/dependencies", "Network payments"),
    ] {
        let page = world.page(&session, place).await;
        let found =
            ["alone", "hidden", "Network", "payments"].into_iter().filter(|name| page.contains(&format!(">{name}<")));
        assert_eq!(Vec::from_iter(found).join(" "), expected, "{place}");
    }
    let drawing = world.page(&session, "/dependencies").await;
    assert!(
        drawing.contains("payments: awaiting approval, after Network<")
            && drawing.matches("class=\"arrow\"").count() == 1,
        "{drawing}"
    );
    assert!(world.page(&session, "/").await.contains("ask an administrator to lift the freeze"));
    assert!(world.page(&session, &format!("/workspaces/{}/settings", workspace())).await.contains("bob, cleo"));
}

#[tokio::test]
async fn progress_has_addresses_of_the_projection_and_no_text_of_the_log() {
    let mut world = World::new().await;
    let apply: ApplyRecord =
        serde_json::from_value(json!({ "order": Digest::of(b""), "ordered_at": world.now() })).unwrap();
    let run = world.waiting(1, &workspace(), |run| (run.status, run.apply) = (Status::Applying, Some(apply))).await;
    let log = [
        "terraform_data.run1: Creating...",
        "leaked: Creating...",
        "terraform_data.run1: Still creating... [id=leaked, 1m10s elapsed]",
    ];
    world.api.logs.0 = log.map(str::to_owned).to_vec();
    let (ana, place) = (world.sign_in("ana").await, format!("/runs/{run}"));
    let answer = world.send(Request::get(&ana, &place)).await;
    assert!(
        ["0 of 1 done", "in progress", "70 s", "<body data-live>", "<noscript><meta"]
            .iter()
            .all(|part| answer.body.contains(part)),
        "{}",
        answer.body
    );
    assert!(!answer.body.contains("leaked"));
    let without_logs = world.page(&world.sign_in("bob").await, &place).await;
    assert!(without_logs.contains("you need the read-logs permission") && !without_logs.contains("70 s"));

    let archived = format!("{}\nterraform_data.run1: Creation complete after 1m15s [id=leaked]\n", log.join("\n"));
    world.objects.replace(&log_part_key(&workspace(), &run, Phase::Apply, 1), archived.as_bytes());
    edit_run(&world.store, &run, |run| run.status = Status::Applied).await;
    let body = world.send(Request::get(&ana, &place)).await.body;
    assert!(
        body.contains("1 of 1 done")
            && body.contains("75 s")
            && !body.contains("leaked")
            && !body.contains("<body data-live")
    );
}

#[tokio::test]
async fn markup_in_names_and_messages_stays_text() {
    let world = World::new().await;
    let id = workspace();
    let source = world.further_workspace(1, "network", "bob", &["read"]).await;
    let edit = |spec: &mut Value| {
        (spec["name"], spec["variables"], spec["reads"]) =
            (json!(MARKUP), json!({ "a": MARKUP }), json!([{ "workspace": source }]));
        // So that the inbox lists the rejection.
        spec["automatic_approval"] = json!(true);
    };
    world.change(DocumentKind::Workspace, id.as_str(), edit).await;
    let purpose = json!({ "message": format!("={MARKUP}"), "pull_request": "https://github.com/acme/shop/pull/1" });
    let run = world.waiting(1, &id, |run| run.purpose = serde_json::from_value(purpose).unwrap()).await;
    let session = world.sign_in("bob").await;
    let encoded = plangate_http::address::encoded(MARKUP);
    let places = [
        format!("/runs/{run}"),
        "/pull-request?repository=github.com/acme/shop&number=1".to_owned(),
        format!("/workspaces?search={encoded}"),
        "/dependencies".to_owned(),
        format!("/workspaces/{id}"),
        format!("/workspaces/{id}/settings"),
        format!("/decisions?workspace={encoded}"),
        format!("/runs?workspace={encoded}"),
        "/".to_owned(),
    ];
    for is_decided in [false, true] {
        for place in &places {
            let body = world.send(Request::get(&session, place)).await.body;
            assert!(
                body.contains("img src=x") && !body.contains("<img") && !body.contains("<script>value"),
                "{place}: {body}"
            );
        }
        if !is_decided {
            world.decide_as("bob", &run, "reject", MARKUP).await;
        }
    }
    assert!(world.send(Request::get(&session, "/decisions.csv")).await.body.contains("\"'=<img"));
}

#[tokio::test]
async fn decisions_are_filtered_and_paged_and_the_file_has_them_all() {
    let world = World::new().await;
    for number in 1..=60 {
        let run = world.waiting(number, &workspace(), |_| ()).await;
        let reject = json!({ "decision": "reject", "projection": world.record(&run).await.projection.unwrap().object.digest, "reason": "no" });
        let by = if number % 10 == 0 { "cleo" } else { "bob" };
        assert_eq!(world.ask(by, "POST", &format!("/v1/runs/{run}/decision"), Some(reject)).await.0, 200);
        world.wait(3600);
    }
    let session = world.sign_in("ana").await;
    // The first run is proposed on 2026-11-30 at 05:00.
    for (query, expected) in [
        ("", 60),
        ("person=Cleo", 6),
        ("choice=approve", 0),
        ("until=2026-11-30", 19),
        ("from=2026-12-01&until=2026-12-01", 24),
        ("workspace=payments", 60),
    ] {
        let file = world.send(Request::get(&session, &format!("/decisions.csv?{query}"))).await;
        assert_eq!(file.body.lines().count() - 1, expected, "{query}");
    }
    let first = world.page(&session, "/decisions?choice=reject").await;
    let older = first
        .split("href=\"")
        .find(|link| link.contains("Older runs"))
        .unwrap()
        .split('"')
        .next()
        .unwrap()
        .replace("&#38;", "&");
    let second = world.page(&session, &older).await;
    assert_eq!([&first, &second].map(|page| page.matches("href=\"/runs/").count()), [50, 10]);
    assert!(!second.contains("Older runs"));
    assert!(world.page(&session, "/decisions?from=30.11.2026").await.contains("Enter a date such as"));
}

#[tokio::test]
async fn a_pending_change_of_the_configuration_shows_its_old_and_new_values() {
    let world = World::new().await;
    crate::testing::held_change(&world.context()).await;
    world
        .put(
            DocumentKind::Grant,
            "cleo-administers",
            json!({ "person": "cleo", "workspaces": ["*"], "actions": ["read", "administer"] }),
        )
        .await;

    let page = world.page(&world.sign_in("cleo").await, "/").await.replace("&#34;", "'");
    assert!(
        page.contains("person <del>not set</del> → <ins>'ben'</ins>") && page.contains("plangate config accept chg-"),
        "{page}"
    );
    assert!(!world.page(&world.sign_in("bob").await, "/").await.contains("chg-"));
}
