//! Approving, rejecting and renewing.

use plangate_base::digest::Digest;
use plangate_records::audit::Chain;
use plangate_records::run::Choice;

use super::*;

impl World {
    /// A session of `role`, and the token of its form for a run.
    async fn form(&self, role: &str, run: &RunId) -> (String, String) {
        let session = self.sign_in(role).await;
        let token = tokens(&self.page(&session, &format!("/runs/{run}")).await).remove(0);
        (session, token)
    }

    pub(super) async fn decide_as(&self, role: &str, run: &RunId, action: &str, reason: &str) -> BrowserAnswer {
        let (session, token) = self.form(role, run).await;
        self.send(Request::post(&session, "/decide", &[("action", action), ("reason", reason), ("token", &token)]))
            .await
    }
}

fn approval(session: &str, token: &str) -> Request {
    Request::post(session, "/decide", &[("action", "approve"), ("reason", ""), ("token", token)])
}

#[tokio::test]
async fn a_rejection_without_a_workspace_says_so_and_gives_the_reason_back_as_text() {
    let world = World::new().await;
    let form = [("action", "reject"), ("reason", "keep <b>the ledger")];
    let answer = world.send(Request::post(&world.sign_in("bob").await, "/decide", &form)).await;
    let page = content(&answer);
    assert_eq!(answer.status_code, 400);
    assert!(
        page.contains("No workspace is selected") && page.contains("the ledger") && !page.contains("<b>"),
        "{page}"
    );
}

#[tokio::test]
async fn an_approval_names_the_shown_digest_and_the_surface_and_its_form_works_once() {
    let world = World::new().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let (session, token) = world.form("bob", &run).await;
    let answer = world.send(approval(&session, &token)).await;
    assert_eq!(answer.headers["location"], format!("{ORIGIN}/runs/{run}"));
    let record = world.record(&run).await;
    let decision = record.decision.unwrap();
    assert_eq!((record.status, decision.surface, decision.by.name()), (Status::Approved, Surface::Console, "bob"));
    assert_eq!(decision.projection, record.projection.unwrap().object.digest);
    let events = world.store.events(&Chain::Run(run.clone()), 1, 100).await.unwrap();
    assert!(events.last().unwrap().bytes.contains(r#""surface":"console""#));

    let (content_of_token, signature) = token.rsplit_once('.').unwrap();
    for replayed in [token.clone(), format!("{content_of_token}.{}", signature.to_uppercase())] {
        let answer = world.send(approval(&session, &replayed)).await;
        assert_eq!(answer.headers["location"], format!("{ORIGIN}/runs/{run}"));
    }
    assert_eq!(world.store.events(&Chain::Run(run), 1, 100).await.unwrap(), events);
}

#[tokio::test]
async fn a_form_counts_only_for_its_origin_its_session_its_run_and_its_digest() {
    let world = World::new().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let other = world.waiting(2, &world.further_workspace(2, "shop", "bob", &["read", "approve"]).await, |_| ()).await;
    let (session, token) = world.form("bob", &run).await;
    let digest = token.split('.').nth(1).unwrap();
    for (request, status) in [
        (Request { origin: Some("https://console.example.other.example"), ..approval(&session, &token) }, 403),
        (Request { origin: Some("null"), ..approval(&session, &token) }, 403),
        (Request { origin: None, ..approval(&session, &token) }, 403),
        (Request::get(&session, &format!("/decide?action=approve&token={token}")), 404),
        (approval("", &token), 401),
        (approval(&world.sign_in("cleo").await, &token), 400),
        (approval(&world.sign_in("bob").await, &token), 400),
        (approval(&session, &token.replace(run.as_str(), other.as_str())), 400),
        (approval(&session, &token.replace(digest, &Digest::of(b"").to_string())), 400),
    ] {
        assert_eq!(world.send(request).await.status_code, status);
    }
    assert_eq!((world.record(&run).await.decision, world.record(&other).await.decision), (None, None));

    edit_run(&world.store, &run, |run| run.projection.as_mut().unwrap().object.digest = Digest::of(b"other")).await;
    assert_eq!(world.send(approval(&session, &token)).await.status_code, 409);
    assert_eq!(world.record(&run).await.decision, None);
}

#[tokio::test]
async fn a_form_is_checked_against_the_rights_of_the_moment_in_which_it_arrives() {
    let world = World::new().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let (session, token) = world.form("bob", &run).await;
    world.change(DocumentKind::Grant, "bob", |grant| grant["actions"] = json!(["read"])).await;
    assert_eq!(world.send(approval(&session, &token)).await.status_code, 403);
    assert!(tokens(&world.page(&session, &format!("/runs/{run}")).await).is_empty());

    world.change(DocumentKind::Grant, "ana", |grant| grant["actions"] = json!(["read", "propose", "approve"])).await;
    let (session, token) = world.form("ana", &run).await;
    assert!(!world.page(&session, &format!("/runs/{run}")).await.contains("value=\"approve\""));
    assert!(content(&world.send(approval(&session, &token)).await).contains("requires another approver"));
    assert_eq!(world.record(&run).await.decision, None);
}

#[tokio::test]
async fn a_rejection_needs_a_reason_and_enter_decides_nothing() {
    let world = World::new().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let page = world.page(&world.sign_in("bob").await, &format!("/runs/{run}")).await;
    let form = page.split("action=\"/decide\"").nth(1).unwrap();
    assert!(form.split("<button").nth(1).unwrap().starts_with(" disabled"));
    assert_eq!(world.decide_as("bob", &run, "reject", "  ").await.status_code, 400);
    assert_eq!(world.decide_as("bob", &run, "reject", " not + now, Müller & co ").await.status_code, 303);
    let decision = world.record(&run).await.decision.unwrap();
    assert_eq!((decision.choice, decision.reason.as_deref()), (Choice::Reject, Some("not + now, Müller & co")));
}

#[tokio::test]
async fn without_decisions_or_with_signatures_the_page_has_the_command_and_a_form_is_refused() {
    for case in ["switched off", "signed"] {
        let mut world = World::new().await;
        let run = world.waiting(1, &workspace(), |_| ()).await;
        let forms = [("approve", world.form("bob", &run).await), ("reject", world.form("bob", &run).await)];
        match case {
            "switched off" => world.enabled.decisions = false,
            _ => edit_run(&world.store, &run, |run| run.plan = Some(plan_to_sign(world.now().plus_seconds(600)))).await,
        }
        for (action, (session, token)) in forms {
            let page = world.page(&session, &format!("/runs/{run}")).await;
            assert!(
                tokens(&page).is_empty() && page.contains(&format!("plangate approve {run} --projection sha256:")),
                "{case}: {page}"
            );
            let answer = world
                .send(Request::post(&session, "/decide", &[("action", action), ("reason", "no"), ("token", &token)]))
                .await;
            assert!(answer.status_code >= 400, "{case} {action}");
        }
        assert_eq!(world.record(&run).await.decision, None, "{case}");
    }
}

#[tokio::test]
async fn an_approval_that_needs_further_people_is_recorded_and_shown() {
    let world = World::new().await;
    let two = serde_json::from_value(json!([{ "people": 2, "reasons": [] }])).unwrap();
    let run = world.waiting(1, &workspace(), |run| run.required_approvals = two).await;
    assert_eq!(world.decide_as("bob", &run, "approve", "").await.status_code, 303);
    let session = world.sign_in("bob").await;
    assert!(world.page(&session, &format!("/runs/{run}")).await.contains("You have approved this run"));
    assert!(world.page(&session, "/").await.contains("Nothing needs your decision"));
    world.decide_as("cleo", &run, "approve", "").await;
    assert_eq!(world.record(&run).await.status, Status::Approved);
    assert_eq!(world.send(Request::get(&session, "/decisions.csv")).await.body.matches("\"approve\"").count(), 2);
}

#[tokio::test]
async fn the_runs_of_a_pull_request_are_decided_together_and_each_by_its_own_digest() {
    let world = World::new().await;
    let of_pull_request = |number: u64| {
        move |run: &mut Run| {
            run.purpose =
                serde_json::from_value(json!({ "pull_request": format!("https://github.com/acme/shop/pull/{number}") }))
                    .unwrap()
        }
    };
    let mut runs = Vec::new();
    for (number, person, pull_request) in
        [(1, "bob", 42), (2, "bob", 42), (3, "bob", 42), (4, "bob", 43), (6, "cleo", 42)]
    {
        let id = world.further_workspace(number, &format!("shop-{number}"), person, &["read", "approve"]).await;
        runs.push(world.waiting(number, &id, of_pull_request(pull_request)).await);
    }
    let session = world.sign_in("bob").await;
    assert!(world.page(&session, "/").await.contains("3 of these runs belong to #42"));
    let page = world.page(&session, "/pull-request?repository=github.com%2FAcme%2Fshop&number=42").await;
    let shown = [1, 2, 3, 4, 6].map(|number| page.contains(&format!("terraform_data.run{number}")));
    assert_eq!(shown, [true, true, true, false, false]);
    let token_of = |run: &RunId| tokens(&page).into_iter().find(|token| token.starts_with(run.as_str())).unwrap();

    edit_run(&world.store, &runs[1], |run| run.projection.as_mut().unwrap().object.digest = Digest::of(b"other")).await;
    let form = [("action", "approve"), ("token", &token_of(&runs[0])), ("token", &token_of(&runs[1]))];
    assert!(content(&world.send(Request::post(&session, "/decide", &form)).await).contains("Partly done"));
    for (place, run) in runs.iter().enumerate() {
        assert_eq!(world.record(run).await.decision.is_some(), place == 0, "{place}");
    }
    assert_eq!(
        world.status(&world.sign_in("eve").await, "/pull-request?repository=github.com/acme/shop&number=42").await,
        403
    );
}

#[tokio::test]
async fn an_approver_renews_an_expired_run_and_its_token_approves_nothing() {
    let world = World::new().await;
    let run = world
        .waiting(1, &workspace(), |run| (run.status, run.ended_at) = (Status::Expired, Some(run.proposed_at)))
        .await;
    assert!(content(&world.decide_as("bob", &run, "approve", "").await).contains("page did not show the run"));
    world.wait(1);
    let answer = world.decide_as("bob", &run, "renew", "").await;
    assert_eq!(answer.status_code, 303, "{}", content(&answer));
    let renewal = world.record(&world.record(&run).await.renewed_as.unwrap()).await;
    assert_eq!(answer.headers["location"], format!("{ORIGIN}/runs/{}", renewal.id));
    assert_eq!((renewal.proposer.person.as_str(), renewal.renewal().unwrap().by.as_str()), ("ana", "bob"));
}

#[tokio::test]
async fn each_button_records_only_its_own_reason() {
    for (action, typed, recorded) in
        [("approve", "<b>INC-7", Some("<b>INC-7")), ("approve", " ", None), ("reject", "yes", Some("no"))]
    {
        let world = World::new().await;
        let run = world.waiting(1, &workspace(), |_| ()).await;
        let (session, token) = world.form("bob", &run).await;
        assert!(world.page(&session, &format!("/runs/{run}")).await.contains("name=\"approval_reason\""));
        let fields = [("action", action), ("reason", "no"), ("approval_reason", typed), ("token", &token)];
        world.send(Request::post(&session, "/decide", &fields)).await;
        assert_eq!(world.record(&run).await.decision.unwrap().reason.as_deref(), recorded);
        assert!(!world.page(&session, &format!("/runs/{run}")).await.contains("<b>INC"));
    }
}
