//! What a link from Slack's See why reaches, and what it does not. `slack_links.rs` has what both kinds of link share.

use plangate_base::types::Phase;
use plangate_slack::{About, Target};

use super::slack_links::{Browser, places};
use super::*;
use crate::console::token::Token;
use crate::slack::tests::review::url;

const LOG: &str = "begun\nError: First typo\n  in a.tf\nError: Second <b>typo</b>\n  in b.tf\n";

impl World {
    async fn with_failed_run() -> (Self, RunId) {
        let mut world = Self::with_review_links().await;
        world.api.decisions.slack_failure_links = true;
        let run = world.waiting(1, &workspace(), |run| fail(run, "plan-errored")).await;
        world.archive(&run, Phase::Plan, LOG);
        (world, run)
    }

    async fn waiting_in_shop(&self) -> RunId {
        let shop = self.further_workspace(2, "shop", "dan", &["read", "approve", "read-logs"]).await;
        self.waiting(2, &shop, |_| ()).await
    }

    /// `dan` presses See why.
    async fn failure_link(&self, run: &RunId) -> Option<String> {
        let about = About { target: Target::Run(run.clone()), shown: Digest::of(b"") };
        Some(url(&self.slack().ask_for_link("dan", "see-why", &about).await?).strip_prefix(ORIGIN)?.to_owned())
    }

    async fn opened_failure(&self, run: &RunId) -> Browser {
        let browser = self.browser(&self.failure_link(run).await.unwrap()).await;
        assert_eq!(self.press_open(&browser).await, 303);
        browser
    }
}

#[tokio::test]
async fn it_shows_the_errors_and_the_log_as_far_as_the_console_would() {
    let (mut world, run) = World::with_failed_run().await;
    world.change(DocumentKind::Grant, "dan", |grant| grant["actions"] = json!(["read", "read-logs"])).await;
    let browser = world.opened_failure(&run).await;

    for (logs, errors, shown) in
        [(true, true, [true; 3]), (false, true, [true, false, false]), (false, false, [false; 3])]
    {
        (world.enabled.logs, world.enabled.errors) = (logs, errors);
        let page = world.page(&browser.cookie, &browser.link).await;
        assert_eq!(["First typo", "Second", "begun"].map(|text| page.contains(text)), shown, "{page}");
        assert!(places(&page).is_empty() && !page.contains("<b>") && !page.contains("<form"), "{page}");
    }

    (world.enabled.logs, world.enabled.errors) = (true, true);
    world.withhold_in(&run).await;
    assert!(!world.page(&browser.cookie, &browser.link).await.contains("typo"));
}

#[tokio::test]
async fn it_says_what_comes_next_and_sets_names_as_code() {
    let (world, run) = World::with_failed_run().await;
    edit_run(&world.store, &run, |run| run.failure.as_mut().unwrap().detail = "`tofu plan` failed".to_owned()).await;
    let browser = world.opened_failure(&run).await;
    let page = world.page(&browser.cookie, &browser.link).await;
    assert!(page.contains(r#"id="next""#) && page.contains("<code>tofu plan</code>") && !page.contains('`'), "{page}");
}

#[tokio::test]
async fn it_needs_the_parameter_and_read_logs_when_it_is_made_and_whenever_it_is_used() {
    for is_turned_off in [true, false] {
        let (mut world, run) = World::with_failed_run().await;
        let browser = world.opened_failure(&run).await;
        match is_turned_off {
            true => world.api.decisions.slack_failure_links = false,
            false => {
                world.change(DocumentKind::Grant, "dan", |grant| grant["actions"] = json!(["read", "approve"])).await
            }
        }
        let answer = world.send(Request::get(&browser.cookie, &browser.link)).await;
        assert_eq!((answer.status_code, answer.body.contains("typo")), (403, false));
        assert_eq!(world.failure_link(&run).await, None);
    }
}

#[tokio::test]
async fn it_decides_nothing_and_reaches_no_other_run() {
    let (world, failed) = World::with_failed_run().await;
    let waiting = world.waiting_in_shop().await;
    assert_eq!(world.failure_link(&waiting).await, None);
    let browser = world.opened_failure(&failed).await;
    assert_eq!(world.status(&browser.cookie, &format!("{}&run={waiting}", browser.link)).await, 403);

    let (session, _) = browser.secrets();
    let record = world.record(&waiting).await;
    let shown = record.projection.as_ref().unwrap().object.digest;
    let token = Token::issue(&session, &record, Some(shown), 0).unwrap();
    for route in ["/failure/decide", "/review/decide", "/review"] {
        let place = browser.link.replace("/failure", route);
        let answer =
            world.send(Request::post(&browser.cookie, &place, &[("action", "approve"), ("token", &token)])).await;
        assert_eq!(answer.status_code, 403, "{route}");
    }
    assert_eq!(world.record(&waiting).await.status, Status::AwaitingApproval);
}

#[tokio::test]
async fn a_review_link_does_not_become_one_for_the_failure() {
    let (world, _) = World::with_failed_run().await;
    let run = world.waiting_in_shop().await;
    let browser = world.opened(&[&run]).await;
    edit_run(&world.store, &run, |run| fail(run, "plan-errored")).await;
    assert_eq!(world.status(&browser.cookie, &browser.link.replace("/review", "/failure")).await, 403);
}
