//! What a link from Slack's Review button reaches, and what it does not. The function `slack` is the real one.

use plangate_control::background::run_batches;
use plangate_records::run::batch::RunBatch;
use plangate_slack::{About, Message, Target};

use super::*;
use crate::console::review::BROWSER_COOKIE;
use crate::console::token::Token;
use crate::secret::Secret;
use crate::slack::tests::review::url;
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
        place(&self.press_review(runs).await)
    }

    /// The message with that link.
    pub(super) async fn press_review(&self, runs: &[&RunId]) -> Message {
        let about = if let [run] = runs {
            About { target: Target::Run((*run).clone()), shown: Digest::of(b"") }
        } else {
            let records = futures_util::future::join_all(runs.iter().map(|run| self.record(run))).await;
            let batch = RunBatch::new("C0CHANGES", &records);
            run_batches::store(&self.store, &batch, self.now()).await.unwrap();
            About { target: Target::Batch, shown: batch.digest() }
        };
        self.slack().ask_for_link("dan", "review", &about).await.unwrap()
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
}

pub(super) fn place(message: &Message) -> String {
    url(message).strip_prefix(ORIGIN).unwrap().to_owned()
}

/// Every place to which a page leads within the console.
pub(super) fn places(page: &str) -> Vec<&str> {
    let of = |attribute| page.split(attribute).skip(1).map(|rest| rest.split('"').next().unwrap());
    of("href=\"").chain(of("action=\"")).filter(|place| place.starts_with('/')).collect()
}

#[tokio::test]
async fn a_link_decides_nothing_on_any_route_opened_or_not_whatever_the_console_allows() {
    let mut world = World::with_review_links().await;
    world.enabled.decisions = true;
    let run = world.waiting(1, &workspace(), in_pull_request).await;
    let record = world.record(&run).await;
    let (opened, unopened) = (world.opened(&[&run]).await, world.browser(&world.review_link(&[&run]).await).await);

    let page = world.page(&opened.cookie, &opened.link).await;
    assert!(
        page.contains("terraform_data.run1") && page.contains(r#"id="in-slack""#) && !page.contains("method="),
        "{page}"
    );
    for browser in [&opened, &unopened] {
        // Whoever has a link knows the secret of its session, and so can make a token.
        let (session, link) = browser.secrets();
        let token =
            Token::issue(&session, &record, Some(record.projection.as_ref().unwrap().object.digest), 0).unwrap();
        for route in ["/review/decide", "/review/act", "/failure/decide", "/decide", "/act"] {
            for action in ["approve", "reject", "renew", "cancel"] {
                let fields = [("action", action), ("reason", "because"), ("token", token.as_str())];
                let request = Request::post(&browser.cookie, &browser.link.replace("/review", route), &fields);
                assert!(matches!(world.send(request).await.status_code, 401 | 403), "{route} {action}");
            }
        }
        let stored = format!("{:?}", world.store.items());
        assert!(!stored.contains(&link.reveal()) && !stored.contains(&session.reveal()));
    }
    assert_eq!(world.record(&run).await, record);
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
    assert_eq!(world.status(&browser.cookie, &browser.link).await, 200);
}

#[tokio::test]
async fn a_second_browser_gets_nothing_and_can_end_the_session_of_the_first() {
    let world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let first = world.opened(&[&run]).await;

    let second = world.browser(&first.link).await;
    assert_eq!(world.status(&second.cookie, &second.link).await, 403);
    assert_eq!(world.status(&first.cookie, &first.link).await, 200);

    assert_eq!([world.press_open(&second).await, world.press_open(&first).await], [403; 2]);
    for browser in [&first, &second] {
        assert_eq!(world.status(&browser.cookie, &browser.link).await, 403);
    }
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
    assert_eq!(world.status(&early.cookie, &early.link).await, 200);
    world.wait(1);
    assert_eq!(world.status(&early.cookie, &early.link).await, 403);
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
    assert_eq!(world.status(&second_tab.cookie, &second_tab.link).await, 200);
}

#[tokio::test]
async fn its_page_has_no_log_error_reason_or_action_although_the_person_has_those_permissions() {
    let world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), in_pull_request).await;
    let browser = world.opened(&[&run]).await;
    let page = world.page(&browser.cookie, &browser.link).await;
    assert!(places(&page).is_empty(), "{page}");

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

        world.change(kind, "dan", edit).await;
        assert_eq!([world.status(&open.cookie, &open.link).await, world.press_open(&unopened).await], [403; 2]);
    }
}

#[tokio::test]
async fn a_link_ends_when_review_links_are_turned_off() {
    let mut world = World::with_review_links().await;
    let browser = world.opened(&[&world.waiting(1, &workspace(), |_| ()).await]).await;
    world.api.decisions.slack_review_links = false;
    assert_eq!(world.status(&browser.cookie, &browser.link).await, 403);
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
    assert!(page.contains(r#"id="in-slack""#) && !page.contains("method=") && tokens(&page).is_empty(), "{page}");
}
