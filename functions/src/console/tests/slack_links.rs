//! What a link from Slack's Review button reaches, and what it does not. The function `slack` is the real one.

use plangate_control::background::run_batches;
use plangate_control::slack_links::LinkKind;
use plangate_records::audit::Chain;
use plangate_records::run::Actor;
use plangate_records::run::batch::RunBatch;
use plangate_slack::{About, Target};

use super::*;
use crate::console::review::BROWSER_COOKIE;
use crate::console::token::Token;
use crate::review_decisions::{ReviewDecider as _, ReviewDecision, ShownRun};
use crate::secret::Secret;
use crate::testing::SLACK_TEAM;

/// A browser that has got a link.
pub(super) struct Browser {
    pub(super) cookie: String,
    pub(super) link: String,
}

impl Browser {
    pub(super) fn secrets(&self) -> (Secret, Secret) {
        let [browser, link] =
            [&self.cookie, &self.link].map(|text| Secret::parse(text.rsplit('=').next().unwrap()).unwrap());
        (browser.combined_with(&link), link)
    }

    fn decision(&self, fields: &[(&str, &str)]) -> Request {
        Request::post(&self.cookie, &self.link.replace("/review", "/review/decide"), fields)
    }
}

impl World {
    /// As the installer makes it: `dan` has only Slack, and the console itself takes no decisions. He may do everything in `payments`.
    pub(super) async fn with_review_links() -> Self {
        let mut world = Self::new().await;
        world.enabled = Enabled { decisions: false, actions: true, errors: true, logs: true };
        world.api.decisions.slack_review_links = true;
        let slack = json!([{ "team": SLACK_TEAM, "user": "U0DAN" }]);
        world.put(DocumentKind::Principal, "dan", json!({ "person": "dan", "iam": [], "slack": slack })).await;
        let actions = ["read", "propose", "approve", "read-logs", "read-outputs"];
        world
            .put(
                DocumentKind::Grant,
                "dan",
                json!({ "person": "dan", "workspaces": [workspace()], "actions": actions }),
            )
            .await;
        world
    }

    pub(super) fn slack(&self) -> SlackFunction<'_> {
        SlackFunction {
            context: self.context(),
            has_review_links: self.decisions.slack_review_links,
            has_failure_links: self.decisions.slack_failure_links,
        }
    }

    /// The place of the link that `dan` gets for the card of these runs.
    async fn review_link(&self, runs: &[&RunId]) -> String {
        let about = if let [run] = runs {
            About { target: Target::Run((*run).clone()), shown: Digest::of(b"") }
        } else {
            let records = futures_util::future::join_all(runs.iter().map(|run| self.record(run))).await;
            let batch = RunBatch::new("C0CHANGES", &records);
            run_batches::store(&self.store, &batch, self.now()).await.unwrap();
            About { target: Target::Batch, shown: batch.digest() }
        };
        self.slack().link("dan", about, LinkKind::Review).await.unwrap().strip_prefix(ORIGIN).unwrap().to_owned()
    }

    /// A new browser that has fetched the link, and not pressed its button.
    pub(super) async fn browser(&self, link: &str) -> Browser {
        let answer = self.send(Request::get("", link)).await;
        assert!(!answer.body.contains("terraform_data") && !answer.body.contains("payments"), "{}", content(&answer));
        Browser { cookie: cookie(&answer, BROWSER_COOKIE).unwrap(), link: link.to_owned() }
    }

    pub(super) async fn press_open(&self, browser: &Browser) -> u16 {
        self.send(Request::post(&browser.cookie, &browser.link, &[])).await.status_code
    }

    pub(super) async fn opened(&self, runs: &[&RunId]) -> Browser {
        let browser = self.browser(&self.review_link(runs).await).await;
        assert_eq!(self.press_open(&browser).await, 303);
        browser
    }

    async fn review_token(&self, browser: &Browser) -> String {
        tokens(&self.page(&browser.cookie, &browser.link).await).remove(0)
    }

    async fn approve_with(&self, browser: &Browser, token: &str) -> u16 {
        self.send(browser.decision(&[("action", "approve"), ("token", token)])).await.status_code
    }
}

/// Every place to which a page leads within the console.
pub(super) fn places(page: &str) -> Vec<&str> {
    let of = |attribute| page.split(attribute).skip(1).map(|rest| rest.split('"').next().unwrap());
    of("href=\"").chain(of("action=\"")).filter(|place| place.starts_with('/')).collect()
}

#[tokio::test]
async fn a_person_with_only_slack_reads_the_plan_and_slack_is_recorded_as_the_place_of_the_approval() {
    let world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), in_pull_request).await;
    let browser = world.opened(&[&run]).await;
    assert!(world.page(&browser.cookie, &browser.link).await.contains("terraform_data.run1"));

    let token = world.review_token(&browser).await;
    assert_eq!(world.approve_with(&browser, &token).await, 303);
    let record = world.record(&run).await;
    let decision = record.decision.unwrap();
    let dan = Actor::Slack { person: "dan".parse().unwrap(), team: SLACK_TEAM.to_owned(), user: "U0DAN".to_owned() };
    assert_eq!((record.status, decision.surface, decision.by), (Status::Approved, Surface::Slack, dan));
    assert_eq!(decision.projection, record.projection.unwrap().object.digest);

    let events = world.store.events(&Chain::Run(run.clone()), 1, 100).await.unwrap();
    assert_eq!(world.approve_with(&browser, &token).await, 303, "a form that is sent again gets its first result");
    assert_eq!(world.store.events(&Chain::Run(run), 1, 100).await.unwrap(), events);
    let (session, link) = browser.secrets();
    let stored = format!("{:?}{events:?}", world.store.items());
    assert!(!stored.contains(&link.reveal()) && !stored.contains(&session.reveal()));
}

#[tokio::test]
async fn previews_and_a_double_click_do_not_use_a_link_up() {
    let world = World::with_review_links().await;
    let link = world.review_link(&[&world.waiting(1, &workspace(), |_| ()).await]).await;
    let before = world.store.items();
    world.browser(&link).await;
    assert_eq!(world.send(Request::post("", &link, &[])).await.status_code, 403, "a browser without cookies");
    let browser = world.browser(&link).await;
    let from_elsewhere = Request { origin: None, ..Request::post(&browser.cookie, &link, &[]) };
    assert_eq!(world.send(from_elsewhere).await.status_code, 403);
    assert_eq!(world.store.items(), before);

    assert_eq!([world.press_open(&browser).await, world.press_open(&browser).await], [303; 2]);
    world.browser(&link).await;
    assert_eq!(world.approve_with(&browser, &world.review_token(&browser).await).await, 303);
}

#[tokio::test]
async fn a_second_browser_gets_nothing_and_can_end_the_session_of_the_first() {
    let world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let first = world.opened(&[&run]).await;
    let token = world.review_token(&first).await;

    let second = world.browser(&first.link).await;
    assert_eq!(world.status(&second.cookie, &second.link).await, 403);
    assert_eq!(world.approve_with(&second, &token).await, 403);
    assert_eq!(world.status(&first.cookie, &first.link).await, 200);

    assert_eq!([world.press_open(&second).await, world.press_open(&first).await], [403; 2]);
    for browser in [&first, &second] {
        assert_eq!(
            [world.status(&browser.cookie, &browser.link).await, world.approve_with(browser, &token).await],
            [403; 2]
        );
    }
    assert_eq!(world.record(&run).await.status, Status::AwaitingApproval);
}

#[tokio::test]
async fn a_link_opens_for_five_minutes_and_its_session_ends_after_an_hour() {
    let world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let early = world.browser(&world.review_link(&[&run]).await).await;
    let late = world.browser(&world.review_link(&[&run]).await).await;

    world.wait(299);
    assert_eq!(world.press_open(&early).await, 303);
    world.wait(1);
    assert_eq!(world.press_open(&late).await, 403);

    world.wait(3299);
    let token = world.review_token(&early).await;
    world.wait(1);
    assert_eq!([world.status(&early.cookie, &early.link).await, world.approve_with(&early, &token).await], [403; 2]);
    assert_eq!(world.record(&run).await.status, Status::AwaitingApproval);
}

#[tokio::test]
async fn one_browser_has_several_reviews_open_and_none_reaches_another_run_or_page() {
    let world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), in_pull_request).await;
    let shop = world.further_workspace(2, "shop", "dan", &["read", "approve"]).await;
    let other = world.waiting(2, &shop, in_pull_request).await;
    let browser = world.opened(&[&run]).await;
    let second_tab = Browser { cookie: browser.cookie.clone(), link: world.review_link(&[&other]).await };
    assert_eq!(world.press_open(&second_tab).await, 303);

    assert_eq!(world.status(&browser.cookie, &format!("{}&run={other}", browser.link)).await, 403);
    assert_eq!(world.status(&browser.cookie, &format!("{}&run={run}", browser.link)).await, 200);
    let (session, link) = browser.secrets();
    let query = format!("link={}", link.reveal());
    for place in [format!("/runs/{run}"), format!("/runs/{run}/log/plan"), "/".into(), "/workspaces/payments".into()] {
        for secret in
            [&browser.cookie.replace(BROWSER_COOKIE, SESSION_COOKIE), &format!("{SESSION_COOKIE}={}", session.reveal())]
        {
            assert_eq!(world.status(secret, &format!("{place}?{query}")).await, 401, "{place}");
        }
        assert_eq!(world.status(&browser.cookie, &format!("/review{place}/x?{query}")).await, 403, "{place}");
    }
    assert_eq!(world.status("", &format!("/sign-in?{query}")).await, 401);

    // A person knows the secret of the own session, and so can make a token for any run.
    let record = world.record(&other).await;
    let made_up = Token::issue(&session, &record, Some(record.projection.as_ref().unwrap().object.digest), 0).unwrap();
    assert_eq!(world.approve_with(&browser, &made_up).await, 403);
    assert_eq!(world.approve_with(&browser, &world.review_token(&second_tab).await).await, 400);
    assert_eq!(world.record(&other).await.status, Status::AwaitingApproval);
    assert_eq!(world.approve_with(&second_tab, &world.review_token(&second_tab).await).await, 303);
}

#[tokio::test]
async fn its_page_has_no_log_error_reason_or_action_although_the_person_has_those_permissions() {
    let world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), in_pull_request).await;
    let browser = world.opened(&[&run]).await;
    let page = world.page(&browser.cookie, &browser.link).await;
    assert_eq!(places(&page), [browser.link.replace("/review", "/review/decide")]);

    edit_run(&world.store, &run, |run| {
        begin_apply(run);
        fail(run, "apply-errored");
    })
    .await;
    let page = world.page(&browser.cookie, &browser.link).await;
    assert!(places(&page).is_empty() && !page.contains("main.tf line 17") && !page.contains("timeline"), "{page}");
    let ordinary = world.page(&world.sign_in("bob").await, &format!("/runs/{run}")).await;
    assert!(ordinary.contains("main.tf line 17") && ordinary.contains("timeline"));
}

#[tokio::test]
async fn a_person_who_is_removed_or_loses_a_permission_gets_nothing_from_an_open_link() {
    type Edit = fn(&mut Value);
    let changes: [(DocumentKind, Edit); 4] = [
        (DocumentKind::Grant, |grant| grant["actions"] = json!(["read"])),
        (DocumentKind::Grant, |grant| grant["actions"] = json!(["approve"])),
        (DocumentKind::Principal, |principal| principal["slack"][0]["user"] = json!("U0OTHER")),
        (DocumentKind::Principal, |principal| principal["person"] = json!("bob")),
    ];
    for (kind, edit) in changes {
        let world = World::with_review_links().await;
        let run = world.waiting(1, &workspace(), |_| ()).await;
        let (open, unopened) = (world.opened(&[&run]).await, world.browser(&world.review_link(&[&run]).await).await);
        let token = world.review_token(&open).await;

        world.change(kind, "dan", edit).await;
        let statuses = [
            world.status(&open.cookie, &open.link).await,
            world.approve_with(&open, &token).await,
            world.press_open(&unopened).await,
        ];
        assert_eq!((statuses, world.record(&run).await.status), ([403; 3], Status::AwaitingApproval));
    }
}

#[tokio::test]
async fn review_links_enable_no_other_decision_in_the_console_and_end_when_they_are_turned_off() {
    let mut world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let browser = world.opened(&[&run]).await;
    let token = world.review_token(&browser).await;

    let session = world.sign_in("bob").await;
    assert!(tokens(&world.page(&session, &format!("/runs/{run}")).await).is_empty());
    for cookie in [&session, &browser.cookie] {
        let request = Request::post(cookie, "/decide", &[("action", "approve"), ("token", &token)]);
        assert!(matches!(world.send(request).await.status_code, 401 | 403));
    }
    assert_eq!(world.send(browser.decision(&[("action", "renew"), ("token", &token)])).await.status_code, 403);

    world.api.decisions.slack_review_links = false;
    assert_eq!(
        [world.status(&browser.cookie, &browser.link).await, world.approve_with(&browser, &token).await],
        [403; 2]
    );
    assert_eq!(world.record(&run).await.status, Status::AwaitingApproval);
}

#[tokio::test]
async fn slack_believes_nothing_of_the_console_but_the_secrets_of_an_open_link() {
    let world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let other = world.waiting(2, &world.further_workspace(2, "shop", "dan", &["read", "approve"]).await, |_| ()).await;
    let (session, link) = world.opened(&[&run]).await.secrets();
    let (unopened_session, unopened) = world.browser(&world.review_link(&[&run]).await).await.secrets();

    let decide = async |slack: SlackFunction<'_>, link: String, session: String, run: &RunId| {
        let shown = world.record(run).await.projection.unwrap().object.digest;
        let runs = vec![ShownRun { id: run.clone(), shown, form: shown }];
        let refusals = slack
            .decide(&ReviewDecision { link, session, runs, rejection: None, approval_reason: None })
            .await
            .unwrap();
        (refusals[0].as_ref().map(|refusal| refusal.reason.code()), world.record(run).await.status)
    };
    for (slack, link, session, run) in [
        // The table has the digests.
        (world.slack(), link.digest().hex(), session.digest().hex(), &run),
        (world.slack(), link.reveal(), unopened_session.reveal(), &run),
        (world.slack(), unopened.reveal(), unopened_session.reveal(), &run),
        (world.slack(), link.reveal(), session.reveal(), &other),
        (SlackFunction { has_review_links: false, ..world.slack() }, link.reveal(), session.reveal(), &run),
    ] {
        assert_eq!(decide(slack, link, session, run).await, (Some("not-permitted"), Status::AwaitingApproval));
    }
    assert_eq!(decide(world.slack(), link.reveal(), session.reveal(), &run).await, (None, Status::Approved));
}

#[tokio::test]
async fn a_signed_run_and_the_own_run_can_only_be_rejected() {
    let edits: [fn(&mut Run); 2] = [
        |run| run.plan = Some(plan_to_sign(run.plan.as_ref().unwrap().expires_at)),
        |run| run.proposer.person = "dan".parse().unwrap(),
    ];
    for edit in edits {
        let world = World::with_review_links().await;
        let run = world.waiting(1, &workspace(), edit).await;
        let browser = world.opened(&[&run]).await;
        assert!(!world.page(&browser.cookie, &browser.link).await.contains(r#"value="approve""#));

        let token = world.review_token(&browser).await;
        assert!(world.approve_with(&browser, &token).await >= 400);
        assert_eq!(world.record(&run).await.status, Status::AwaitingApproval);
        world.send(browser.decision(&[("action", "reject"), ("reason", "not today"), ("token", &token)])).await;
        let decision = world.record(&run).await.decision.unwrap();
        assert_eq!((decision.surface, decision.reason.as_deref()), (Surface::Slack, Some("not today")));
    }
}

#[tokio::test]
async fn the_link_of_a_pull_request_covers_those_of_its_runs_that_the_person_may_decide() {
    let world = World::with_review_links().await;
    let mut runs = vec![world.waiting(1, &workspace(), in_pull_request).await];
    for (number, actions) in [(2, &["read", "approve"][..]), (3, &["read"]), (4, &["read", "approve"])] {
        let id = world.further_workspace(number, &format!("shop-{number}"), "dan", actions).await;
        runs.push(world.waiting(number, &id, in_pull_request).await);
    }
    let browser = world.opened(&Vec::from_iter(&runs[..3])).await;

    let page = world.page(&browser.cookie, &browser.link).await;
    assert_eq!(
        [1, 2, 3, 4].map(|number| page.contains(&format!("terraform_data.run{number}"))),
        [true, true, false, false]
    );
    assert!(places(&page).iter().all(|place| place.starts_with("/review")), "{:?}", places(&page));

    let tokens = tokens(&page);
    let answer = world.send(browser.decision(&[("action", "approve"), ("token", &tokens[0])])).await;
    assert_eq!(answer.headers["location"], format!("{ORIGIN}{}", browser.link), "the other run still waits");

    let fields = [("action", "approve")].into_iter().chain(tokens.iter().map(|token| ("token", token.as_str())));
    let answer = world.send(browser.decision(&Vec::from_iter(fields))).await;
    let after = world.page(&browser.cookie, &browser.link).await;
    assert!([content(&answer), &after].into_iter().flat_map(places).all(|place| place.starts_with("/review")));
    let records = futures_util::future::join_all(runs.iter().map(|run| world.record(run))).await;
    assert_eq!(Vec::from_iter(records.iter().map(|run| run.status == Status::Approved)), [true, true, false, false]);
}
