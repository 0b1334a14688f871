//! Who reads logs, and which ones.

use plangate_base::types::Phase;
use plangate_control::ports::objects::log_part_key;
use plangate_records::protocol::keys::inventory_key;

use super::*;
use crate::api::tests::Printed;

const TYPOS: &str =
    "begun\nError: First typo\n  in a.tf\nError: Second typo\n  in b.tf\nError: Third typo\n  in c.tf\n";

async fn with_logs() -> World {
    let mut world = World::new().await;
    world.enabled.logs = true;
    world
}

impl World {
    pub(super) fn archive(&self, run: &RunId, phase: Phase, text: &str) {
        self.objects.replace(&log_part_key(&workspace(), run, phase, 1), text.as_bytes());
    }

    pub(super) async fn withhold_in(&self, run: &RunId) {
        let policy = self.pin(json!({ "withhold": [{ "types": ["*"], "paths": ["id"] }] })).await;
        edit_run(&self.store, run, |run| run.pinned.as_mut().unwrap().policy = policy).await;
    }
}

fn log_text(page: &str) -> &str {
    page.split_once("data-followed>").unwrap().1.split_once("</pre>").unwrap().0
}

#[tokio::test]
async fn all_errors_and_the_log_need_read_logs_and_their_own_parameter() {
    let mut world = with_logs().await;
    let run = world.waiting(1, &workspace(), |run| fail(run, "plan-errored")).await;
    world.archive(&run, Phase::Plan, TYPOS);

    for (role, logs, errors, shown) in
        [("ana", true, false, 3), ("ana", false, true, 1), ("ana", false, false, 0), ("bob", true, true, 0)]
    {
        (world.enabled.logs, world.enabled.errors) = (logs, errors);
        let session = world.sign_in(role).await;
        assert_eq!(world.page(&session, &format!("/runs/{run}")).await.matches(" typo").count(), shown, "{role}");

        let log = world.send(Request::get(&session, &format!("/runs/{run}/log/plan"))).await;
        assert_eq!((log.status_code == 403, log.body.contains("typo")), (role == "bob", shown == 3), "{role}");
    }
    assert_eq!(world.status(&world.sign_in("eve").await, &format!("/runs/{run}/log/plan")).await, 403);
}

#[tokio::test]
async fn a_log_that_grows_is_followed_and_stays_text() {
    let mut world = with_logs().await;
    let run = world.waiting(1, &workspace(), begin_apply).await;
    world.api.logs = Printed(vec!["x.a (local-exec): \u{1b}[2J<script>alert(1)</script>\u{202e}".to_owned()]);

    let session = world.sign_in("ana").await;
    for place in [format!("/runs/{run}"), format!("/runs/{run}/log/apply")] {
        let answer = world.send(Request::get(&session, &place)).await;
        let page = content(&answer);
        assert!(
            page.contains("alert(1)") && !page.contains("<script>") && !page.contains(['\u{1b}', '\u{202e}']),
            "{page}"
        );
        assert!(answer.body.contains("<body data-live>"));
    }
}

#[tokio::test]
async fn the_pages_of_a_long_log_lose_nothing() {
    let world = with_logs().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let text = (0..2500).map(|number| format!("line {number}\n")).collect::<String>() + &"é".repeat(300_000);
    world.archive(&run, Phase::Plan, &text);

    let (session, mut pages) = (world.sign_in("ana").await, Vec::new());
    for number in 1..=6 {
        pages.push(log_text(&world.page(&session, &format!("/runs/{run}/log/plan?page={number}")).await).to_owned());
    }
    assert_eq!(pages[0].lines().count(), 1000);
    assert!(pages.iter().all(|page| page.len() < 210_000));
    assert_eq!(pages.concat().replace('\n', ""), text.replace('\n', ""));
    for query in ["", "?page=99", "?page=x"] {
        assert_eq!(log_text(&world.page(&session, &format!("/runs/{run}/log/plan{query}")).await), pages[5], "{query}");
    }
}

#[tokio::test]
async fn with_withheld_values_only_the_log_of_an_apply_that_has_masked_them_is_shown() {
    let mut world = with_logs().await;
    let session = world.sign_in("ana").await;
    let shows = async |world: &World, run: &RunId, phase: &str| {
        let log = world.page(&session, &format!("/runs/{run}/log/{phase}")).await;
        assert_eq!(log.contains("typo"), !log.contains("withhold"), "{log}");
        assert_eq!(world.page(&session, &format!("/runs/{run}")).await.contains("typo"), log.contains("typo"));
        log.contains("typo")
    };

    let run = world.waiting(1, &workspace(), |run| fail(run, "plan-errored")).await;
    world.archive(&run, Phase::Plan, TYPOS);
    assert!(shows(&world, &run, "plan").await);
    world.withhold_in(&run).await;
    assert!(!shows(&world, &run, "plan").await);

    world.api.logs = Printed(vec![TYPOS.to_owned()]);
    edit_run(&world.store, &run, |run| (run.failure, run.ended_at) = (None, None)).await;
    edit_run(&world.store, &run, begin_apply).await;
    assert!(!shows(&world, &run, "apply").await, "while it runs");

    edit_run(&world.store, &run, |run| fail(run, "apply-errored")).await;
    world.archive(&run, Phase::Apply, TYPOS);
    world.objects.replace(&inventory_key(&workspace(), &run), b"[]");
    assert!(!shows(&world, &run, "apply").await, "a copy from CloudWatch");
    edit_run(&world.store, &run, |run| run.apply.as_mut().unwrap().log = Some(run.bundle.clone())).await;
    assert!(shows(&world, &run, "apply").await);
}

#[tokio::test]
async fn a_stored_log_loses_the_ids_of_random_resources() {
    let world = with_logs().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    world.archive(
        &run,
        Phase::Plan,
        "random_id.a: Refreshing state... [id=walnut]\nx.a: Refreshing state... [id=kettle]\n",
    );

    let page = world.page(&world.sign_in("ana").await, &format!("/runs/{run}/log/plan")).await;
    assert!(page.contains("kettle") && !page.contains("walnut"), "{page}");
}
