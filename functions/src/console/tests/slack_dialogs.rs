//! Deciding in Slack's dialogs on what a review link has shown. The functions `slack` and `console` are the real ones.

use plangate_control::table::keys::run_key;
use plangate_overview::SeverityCounts;
use plangate_records::audit::Chain;
use plangate_records::run::Actor;
use plangate_records::run::on_merge::Outdated;
use plangate_slack::Message;

use super::findings::two_runs_for;
use super::pages::with_findings;
use super::slack_links::{Browser, place};
use super::*;
use crate::slack::tests::review::{Input, input};
use crate::testing::{SLACK_TEAM, claim_for_merge};

const ACCEPTING: Input<'_> = Input { chosen: None, accepts_critical: true, reason: None };

impl World {
    /// `dan` presses Review, then the button of the link, and reads its first page.
    async fn read_review(&self, runs: &[&RunId]) -> (Message, Browser) {
        let message = self.press_review(runs).await;
        self.slack().press_in("dan", &message, "open-link").await;
        let browser = self.follow(&message).await;
        (message, browser)
    }

    /// Somebody opens the link of a message in a new browser.
    async fn follow(&self, message: &Message) -> Browser {
        let browser = self.browser(&place(message)).await;
        assert_eq!(self.press_open(&browser).await, 303);
        self.page(&browser.cookie, &browser.link).await;
        browser
    }

    async fn dialog(&self, message: &Message, button: &str) -> Value {
        self.slack().press_in("dan", message, button).await.unwrap()
    }

    /// The input beside which a submission of `dan` is refused.
    async fn refusal(&self, dialog: &Value, typed: Input<'_>) -> Option<String> {
        self.slack().submit("dan", dialog, typed).await.err().map(|(block, _)| block)
    }

    /// Submits an approval that no dialog has offered.
    async fn insist(&self, person: &str, dialog: &Value, run: &RunId) -> bool {
        let record = self.record(run).await;
        let shown = plangate_records::run::approval_digest::approval_digest(
            record.projection.as_ref().unwrap().object.digest,
            record.findings_total(),
        );
        let option = json!(format!("v1 {run} {shown}"));
        let result = self.slack().submit(person, dialog, Input { chosen: Some(&[&option]), ..ACCEPTING }).await;
        let is_approved = self.record(run).await.status == Status::Approved;
        assert_eq!(result.is_ok(), is_approved);
        is_approved
    }

    async fn statuses(&self, [one, other]: &[RunId; 2]) -> [Status; 2] {
        [self.record(one).await.status, self.record(other).await.status]
    }

    fn private_replies(&self) -> Vec<String> {
        self.store.items().into_iter().filter(|item| item.key.pk.starts_with("WORD#")).map(|item| item.body).collect()
    }
}

/// The values of the workspaces that a dialog offers.
fn options(dialog: &Value) -> Vec<&Value> {
    let options = input(dialog, "workspaces")["element"]["options"].as_array();
    let options: Vec<_> = options.into_iter().flatten().map(|option| &option["value"]).collect();
    assert_eq!(options.is_empty(), dialog["submit"].is_null());
    options
}

#[tokio::test]
async fn a_person_with_only_slack_reads_the_plan_and_approves_it_once() {
    let world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), in_pull_request).await;
    let (message, _) = world.read_review(&[&run]).await;
    let dialog = world.dialog(&message, "approve").await;
    assert!(input(&dialog, "critical").is_null());
    assert_eq!(world.record(&run).await.status, Status::AwaitingApproval);

    let before = world.store.events(&Chain::Run(run.clone()), 1, 100).await.unwrap().len();
    assert_eq!(world.refusal(&dialog, Input { reason: Some("as agreed"), ..Input::default() }).await, None);
    let record = world.record(&run).await;
    let decision = record.decision.unwrap();
    let dan = Actor::Slack { person: "dan".parse().unwrap(), team: SLACK_TEAM.to_owned(), user: "U0DAN".to_owned() };
    assert_eq!((record.status, decision.surface, decision.by), (Status::Approved, Surface::Slack, dan));
    assert_eq!(decision.projection, record.projection.unwrap().object.digest);
    assert_eq!(decision.reason.as_deref(), Some("as agreed"));
    assert_eq!(world.store.events(&Chain::Run(run), 1, 100).await.unwrap().len(), before + 1);

    let [reply] = world.private_replies().try_into().unwrap();
    assert!(reply.contains("Approved payments") && reply.contains("C0CHANGES"), "{reply}");
}

#[tokio::test]
async fn only_the_persons_own_press_and_then_the_opened_page_unlock_the_approval() {
    let cases: [(&[&str], bool); 9] = [
        (&[], false),
        (&["press"], false),
        (&["open", "read"], false),
        // Somebody else has got the link, and reloads its page after its person has pressed the button.
        (&["open", "read", "press", "read"], false),
        (&["another presses", "open", "read"], false),
        (&["press", "open"], false),
        (&["press", "open", "read", "end"], false),
        (&["press", "open", "read", "expire"], false),
        (&["press", "open", "read", "press"], true),
    ];
    for (steps, is_unlocked) in cases {
        let world = World::with_review_links().await;
        world
            .change(DocumentKind::Principal, "bob", |bob| {
                bob["slack"] = json!([{ "team": SLACK_TEAM, "user": "U0BOB" }])
            })
            .await;
        let run = world.waiting(1, &workspace(), |_| ()).await;
        let message = world.press_review(&[&run]).await;
        let browser = world.browser(&place(&message)).await;
        for step in steps {
            match *step {
                "press" => assert_eq!(world.slack().press_in("dan", &message, "open-link").await, None),
                "another presses" => assert_eq!(world.slack().press_in("bob", &message, "open-link").await, None),
                "open" => assert_eq!(world.press_open(&browser).await, 303),
                "read" => assert_eq!(world.status(&browser.cookie, &browser.link).await, 200),
                "end" => assert_eq!(world.press_open(&world.browser(&browser.link).await).await, 403),
                _ => world.wait(3600),
            }
        }

        let dialog = world.dialog(&message, "approve").await;
        assert_eq!(options(&dialog).len(), usize::from(is_unlocked), "{steps:?}");
        assert!(options(&world.slack().press_in("bob", &message, "approve").await.unwrap()).is_empty());
        assert!(!world.insist("bob", &dialog, &run).await, "it is not bob's link");
        assert_eq!(world.insist("dan", &dialog, &run).await, is_unlocked, "{steps:?}");
    }
}

#[tokio::test]
async fn it_approves_no_run_that_the_link_has_not_shown() {
    let world = World::with_review_links().await;
    let runs = two_runs_for(&world, "dan").await;
    let other = world.waiting(3, &world.further_workspace(3, "blog", "dan", &["read", "approve"]).await, |_| ()).await;
    let message = world.press_review(&[&runs[0], &runs[1]]).await;
    world.slack().press_in("dan", &message, "open-link").await;
    let browser = world.browser(&place(&message)).await;
    world.press_open(&browser).await;
    world.page(&browser.cookie, &format!("{}&run={}", browser.link, runs[1])).await;

    let dialog = world.dialog(&message, "approve").await;
    assert_eq!(options(&dialog).len(), 1);
    for (run, is_approved) in [(&runs[0], false), (&other, false), (&runs[1], true)] {
        assert_eq!(world.insist("dan", &dialog, run).await, is_approved);
    }
}

#[tokio::test]
async fn a_plan_that_is_too_large_for_a_page_or_whose_findings_are_not_all_listed_is_left_to_the_cli() {
    let edits: [fn(&mut Run); 2] = [
        |run| run.projection.as_mut().unwrap().object.bytes = u64::from(u32::MAX),
        |run| run.severities = Some(SeverityCounts { critical: 500, ..SeverityCounts::default() }),
    ];
    for edit in edits {
        let world = World::with_review_links().await;
        let run = world.waiting(1, &workspace(), edit).await;
        let dialog = world.dialog(&world.read_review(&[&run]).await.0, "approve").await;
        assert!(options(&dialog).is_empty() && dialog.to_string().contains("plangate approve"), "{dialog}");
        assert!(!world.insist("dan", &dialog, &run).await);
    }
}

#[tokio::test]
async fn a_late_finding_is_approved_only_after_both_the_page_and_the_dialog_have_shown_it() {
    let world = World::with_review_links().await;
    let run = world.waiting(1, &workspace(), with_findings(&[])).await;
    let (message, browser) = world.read_review(&[&run]).await;
    let early = world.dialog(&message, "approve").await;
    edit_run(&world.store, &run, with_findings(&["stopped-change"])).await;
    let mut item = world.store.get(&run_key(&run)).await.unwrap().unwrap();
    item.attributes.insert("late_findings".to_owned(), "1".to_owned());
    world.store.transact(vec![Write::Put(item)]).await.unwrap();
    assert_eq!(world.record(&run).await.late_findings, Some(1));

    assert_eq!(world.refusal(&early, ACCEPTING).await.as_deref(), Some("workspaces"));
    assert!(options(&world.dialog(&message, "approve").await).is_empty());
    assert!(!world.insist("dan", &early, &run).await);

    world.page(&browser.cookie, &browser.link).await;
    assert_eq!(world.refusal(&early, ACCEPTING).await.as_deref(), Some("workspaces"));
    assert_eq!(world.refusal(&world.dialog(&message, "approve").await, ACCEPTING).await, None);
    assert_eq!(world.record(&run).await.status, Status::Approved);
}

#[tokio::test]
async fn after_a_push_the_dialog_and_the_console_say_that_a_newer_plan_has_replaced_it() {
    let mut world = World::with_review_links().await;
    world.enabled.decisions = true;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let dialog = world.dialog(&world.read_review(&[&run]).await.0, "approve").await;
    let session = world.sign_in("bob").await;
    let token = tokens(&world.page(&session, &format!("/runs/{run}")).await).remove(0);
    edit_run(&world.store, &run, |run| {
        let mut on_merge = claim_for_merge('a');
        on_merge.outdated = Some(Outdated::Replaced);
        (run.on_merge, run.status, run.ended_at) = (Some(on_merge), Status::Planned, Some(run.updated_at));
    })
    .await;

    let (_, in_slack) = world.slack().submit("dan", &dialog, Input::default()).await.unwrap_err();
    let answer = world.send(Request::post(&session, "/decide", &[("action", "approve"), ("token", &token)])).await;
    for text in [in_slack.as_str(), content(&answer)] {
        assert!(text.contains("newer plan has replaced"), "{text}");
    }
    assert_eq!(world.record(&run).await.agreed().count(), 0);
}

#[tokio::test]
async fn critical_findings_stand_above_the_checkbox_which_only_their_workspaces_need() {
    use Status::{Approved, AwaitingApproval as Waits};
    let cases: [(&[usize], _, _, _); 5] = [
        (&[], true, Some("workspaces"), [Waits, Waits]),
        (&[0], false, Some("critical"), [Waits, Waits]),
        (&[1, 0], false, Some("critical"), [Waits, Waits]),
        (&[1], false, None, [Waits, Approved]),
        (&[0, 1], true, None, [Approved, Approved]),
    ];
    for (chosen, accepts_critical, refusal, expected) in cases {
        let world = World::with_review_links().await;
        let runs = two_runs_for(&world, "dan").await;
        let dialog = world.dialog(&world.read_review(&[&runs[0], &runs[1]]).await.0, "approve").await;
        assert!(dialog["blocks"][0]["text"]["text"].as_str().unwrap().contains("ledger"), "{dialog}");
        assert_eq!(dialog["blocks"][1]["block_id"], "critical");

        let chosen: Vec<_> = chosen.iter().map(|position| options(&dialog)[*position]).collect();
        let typed = Input { chosen: Some(&chosen), accepts_critical, reason: None };
        assert_eq!((world.refusal(&dialog, typed).await.as_deref(), world.statuses(&runs).await), (refusal, expected));
    }
}

#[tokio::test]
async fn the_dialog_has_all_that_is_severe_in_a_critical_finding() {
    let world = World::with_review_links().await;
    let group = "aws_security_group.web";
    let run = world
        .waiting(1, &workspace(), |run| {
            with_findings(&["access-widened"])(run);
            let record = &mut run.guardrails.as_mut().unwrap().findings[0];
            (record.address, record.path) = (Some(group.to_owned()), Some("ingress".to_owned()));
        })
        .await;
    let rule = |port| json!({ "from_port": port, "to_port": port, "protocol": "tcp", "cidr_blocks": ["0.0.0.0/0"] });
    let after = json!({ "name": "web", "ingress": [rule(22), rule(3389), rule(5432)] });
    let change = json!({ "actions": ["create"], "before": null, "after": after });
    world.plan(&run, json!([{ "address": group, "type": "aws_security_group", "change": change }])).await;

    let dialog = world.dialog(&world.read_review(&[&run]).await.0, "approve").await;
    let listed = dialog["blocks"][0]["text"]["text"].as_str().unwrap();
    assert!(["22", "3389", "5432"].iter().all(|port| listed.contains(port)), "{listed}");
}

#[tokio::test]
async fn one_workspace_of_several_is_rejected_with_a_reason_and_without_reading() {
    let world = World::with_review_links().await;
    let runs = two_runs_for(&world, "dan").await;
    let dialog = world.dialog(&world.press_review(&[&runs[0], &runs[1]]).await, "reject").await;
    let first = [options(&dialog)[0]];

    let typed = Input { reason: Some("keep the ledger"), ..Input::default() };
    assert_eq!(world.refusal(&dialog, typed).await.as_deref(), Some("workspaces"), "none is selected at first");
    let typed = Input { chosen: Some(&first), ..typed };
    assert_eq!(world.refusal(&dialog, Input { reason: Some(" "), ..typed }).await.as_deref(), Some("reason"));
    assert_eq!(world.statuses(&runs).await, [Status::AwaitingApproval; 2]);

    assert_eq!(world.refusal(&dialog, typed).await, None);
    assert_eq!(world.statuses(&runs).await, [Status::Rejected, Status::AwaitingApproval]);
    assert_eq!(world.record(&runs[0]).await.decision.unwrap().reason.as_deref(), Some("keep the ledger"));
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
        let (message, _) = world.read_review(&[&run]).await;
        let dialog = world.dialog(&message, "approve").await;
        assert!(options(&dialog).is_empty() && !world.insist("dan", &dialog, &run).await);

        let typed = Input { reason: Some("not today"), ..Input::default() };
        assert_eq!(world.refusal(&world.dialog(&message, "reject").await, typed).await, None);
        assert_eq!(world.record(&run).await.status, Status::Rejected);
    }
}

#[tokio::test]
async fn an_open_dialog_decides_nothing_after_a_permission_or_the_parameter_is_gone() {
    for actions in [Some(["read"]), Some(["approve"]), None] {
        let mut world = World::with_review_links().await;
        let run = world.waiting(1, &workspace(), |_| ()).await;
        let dialog = world.dialog(&world.read_review(&[&run]).await.0, "approve").await;
        match actions {
            Some(actions) => world.change(DocumentKind::Grant, "dan", |grant| grant["actions"] = json!(actions)).await,
            None => world.api.decisions.slack_review_links = false,
        }
        assert!(!world.insist("dan", &dialog, &run).await);
    }
}

#[tokio::test]
async fn one_dialog_approves_a_hundred_workspaces() {
    let world = World::with_review_links().await;
    world.change(DocumentKind::Grant, "dan", |grant| grant["workspaces"] = json!(["*"])).await;
    let mut runs = Vec::new();
    for number in 10..110 {
        let id = WorkspaceId::new([number; 10]);
        world.workspace(id.as_str(), &format!("shop-{number}")).await;
        runs.push(world.waiting(number, &id, in_pull_request).await);
    }

    let dialog = world.dialog(&world.read_review(&runs.iter().collect::<Vec<_>>()).await.0, "approve").await;
    assert_eq!(world.refusal(&dialog, Input::default()).await, None);
    for run in &runs {
        assert_eq!(world.record(run).await.status, Status::Approved);
    }
}
