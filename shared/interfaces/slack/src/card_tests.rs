//! Which buttons a card has with and without review links, how long it is, and what it says.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::{OnMerge, Outdated};
use serde_json::json;

use super::*;
use crate::message::tests::{actions, all, projection, run, within_limits};
use crate::message::{Message, Subject, Surroundings};
use crate::{ListedRun, PullRequestRuns};

const ROUTES: [ApprovalRoute; 3] = [ApprovalRoute::ReviewLink, ApprovalRoute::Console, ApprovalRoute::Cli];

/// Each resource has a value of its own.
fn plan(resources: usize) -> Vec<u8> {
    let pairs =
        Vec::from_iter((0..resources).map(|number| (format!("terraform_data.r{number}"), format!("value-{number}."))));
    projection(&Vec::from_iter(pairs.iter().map(|(address, value)| (address.as_str(), value.as_str()))))
}

/// The card of a merged pull request with a run for each plan.
fn card(plans: &[Vec<u8>], status: Status, route: ApprovalRoute, edit: impl Fn(&mut Run)) -> Message {
    let runs = Vec::from_iter(plans.iter().zip(0..).map(|(plan, number)| {
        let mut run = json!(run(status, plan));
        run["purpose"] = json!({"message": "Key the ledger by entry", "pull_request": "https://github.com/acme/infrastructure/pull/203"});
        let id = json!({"repository": "github.com/acme/infrastructure", "number": 203});
        let source = json!({"id": id, "commit": "a".repeat(40), "branch": "main", "merged": true, "includes": [], "difference": {"named": [], "total": 0}});
        run["provenance"] = json!({"pull_request": source});
        run["severities"] = json!({"critical": 0, "high": 0, "medium": 1, "low": 0});
        let mut run: Run = serde_json::from_value(run).unwrap();
        run.id = RunId::new(run.proposed_at, [number; 10]);
        edit(&mut run);
        (format!("payments-{number}"), run, plan)
    }));

    let console = Some("https://console.example/x");
    let surroundings = &Surroundings { route, console: console.map(str::to_owned), ..Surroundings::default() };
    let listed = Vec::from_iter(runs.iter().map(|(workspace, run, plan)| ListedRun {
        subject: Subject { run, workspace, projection: Some(plan), limits: None, next: &[] },
        surroundings,
        is_held: false,
    }));
    let message = PullRequestRuns { number: Some(203), channel: "C1", console, runs: &listed }.to_message().message;
    within_limits(&message);
    message
}

fn waiting(plans: &[Vec<u8>], route: ApprovalRoute) -> Message {
    card(plans, Status::AwaitingApproval, route, |_| {})
}

/// The lines above the buttons.
fn lines(message: &Message) -> usize {
    message.blocks.iter().filter(|block| block["type"] != "actions").map(lines_on_phone).sum()
}

#[test]
fn every_plan_has_review_and_reject_on_one_screen_and_approve_only_with_all_its_values() {
    for workspaces in [1, 3, 120] {
        let mut outcomes = Vec::new();
        for resources in [1, 2, 5, 24, 200] {
            let message = waiting(&vec![plan(resources); workspaces], ApprovalRoute::ReviewLink);
            let (text, buttons) = (all(&message), actions(&message));
            let has_approve = buttons.first() == Some(&"approve");

            assert_eq!(buttons[usize::from(has_approve)..], ["review", "reject"]);
            assert!(
                (0..resources).all(|number| text.contains(&format!("\"value-{number}.\""))) == has_approve,
                "{text}"
            );
            assert!(lines(&message) <= MAX_PHONE_LINES + 8 && !text.contains("plangate "), "{text}");
            outcomes.push(has_approve);
        }
        assert_eq!((outcomes[0], outcomes[3]), (workspaces < 100, false), "{workspaces}");
    }
}

#[test]
fn without_review_links_a_card_keeps_approve_for_all_that_slack_accepts_and_always_has_reject() {
    for route in [ApprovalRoute::Console, ApprovalRoute::Cli] {
        for workspaces in [1, 3] {
            assert_eq!(actions(&waiting(&vec![plan(24); workspaces], route)), ["approve", "reject"]);

            let long = projection(&[("terraform_data.x", &"x".repeat(3000))]);
            let message = waiting(&vec![long; workspaces], route);
            assert_eq!(actions(&message), ["reject"]);
            assert_eq!(all(&message).contains("plangate approve"), route == ApprovalRoute::Cli);
        }
    }
}

#[test]
fn with_review_links_approve_covers_no_part_of_a_pull_request() {
    let plans = [plan(1), projection(&[("terraform_data.x", &"x".repeat(3000))])];
    assert_eq!(actions(&waiting(&plans, ApprovalRoute::ReviewLink)), ["review", "reject"]);
    assert_eq!(actions(&waiting(&plans, ApprovalRoute::Cli)), ["approve", "reject"]);
}

#[test]
fn a_signed_run_has_no_approve_and_names_the_command() {
    let sign = |run: &mut Run| {
        let list = json!({"version": 1, "digest": Digest::of(b"list"), "required": 1, "approvers": []});
        run.plan.as_mut().unwrap().approvers = Some(serde_json::from_value(list).unwrap());
    };
    for workspaces in [1, 2] {
        let message = card(&vec![plan(1); workspaces], Status::AwaitingApproval, ApprovalRoute::ReviewLink, sign);
        assert_eq!(actions(&message), ["review", "reject"]);
        assert!(all(&message).contains("plangate approve"));
    }
}

#[test]
fn a_card_on_which_nobody_can_decide_has_two_lines_its_next_step_and_nothing_of_the_plan() {
    let statuses = Status::ALL.iter().filter(|status| **status > Status::AwaitingApproval);
    for (&status, route) in statuses.flat_map(|status| ROUTES.map(|route| (status, route))) {
        for workspaces in [1, 20] {
            let message = card(&vec![plan(1); workspaces], status, route, |_| {});
            let text = all(&Message { blocks: message.blocks[..1].to_vec(), ..message.clone() });

            let lines = text.lines().filter(|line| !line.starts_with("Next: ") || !status.is_terminal());
            assert!(lines.count() == 2 && message.blocks.len() == 1 + actions(&message).len(), "{text}");
            assert!(actions(&message).iter().all(|action| *action == "renew"));
            assert!(
                ["terraform_data", "own prose", "a line of the engine's"].iter().all(|part| !text.contains(part)),
                "{text}"
            );
        }
    }
}

#[test]
fn a_notification_has_the_worst_severity_and_the_title_as_text() {
    let hostile = |run: &mut Run| run.purpose = serde_json::from_value(json!({"message": "<!channel> R&D"})).unwrap();
    for workspaces in [1, 2] {
        let message = card(&vec![plan(1); workspaces], Status::AwaitingApproval, ApprovalRoute::ReviewLink, hostile);
        assert!(message.text.starts_with("🟡 Medium: &lt;!channel&gt; R&amp;D · "), "{}", message.text);
    }
}

#[test]
fn a_summary_that_cuts_warnings_has_no_lesser_rows_and_counts_the_rest() {
    let row = |kind, weight, number| Fact {
        finding_count: u64::from(matches!(kind, FactKind::Finding(_))),
        ..Fact::new("row", format!("{kind:?} {number}."), weight).with_kind(kind)
    };
    let kinds = [
        (FactKind::Finding(Severity::Critical), Weight::Danger),
        (FactKind::Unchecked, Weight::Notice),
        (FactKind::Unreviewable, Weight::Notice),
        (FactKind::Lock, Weight::Notice),
    ];
    let facts =
        Vec::from_iter(kinds.iter().flat_map(|&(kind, weight)| (0..9).map(move |number| row(kind, weight, number))));
    let text = json!(summary(&facts, ApprovalRoute::Cli)).to_string();

    let shown = kinds.map(|(kind, _)| (0..9).filter(|number| text.contains(&format!("{kind:?} {number}."))).count());
    assert_eq!(shown, [9, 0, 6, 0]);
    assert!(text.contains("21 lines"), "{text}");
}

#[test]
fn the_words_of_cards() {
    let link = ApprovalRoute::ReviewLink;
    let cards = [
        waiting(&[plan(1)], link),
        waiting(&[plan(24)], link),
        waiting(&[plan(24), plan(30)], link),
        waiting(&[plan(200)], ApprovalRoute::Cli),
        card(&[plan(1)], Status::Applied, link, |_| {}),
        card(&[plan(1), plan(2)], Status::Applied, link, |_| {}),
        card(&[plan(1)], Status::Rejected, link, |_| {}),
        card(&[plan(1)], Status::Failed, link, |_| {}),
    ];
    insta::assert_snapshot!(words(&cards));
}

fn words(cards: &[Message]) -> String {
    let shown = cards.iter().map(|card| {
        let blocks = card.blocks.iter().filter(|block| block["type"] != "actions").cloned().collect();
        format!("[{}]\n{}{:?}\n", card.text, all(&Message { blocks, ..card.clone() }), actions(card))
    });
    Vec::from_iter(shown).join("\n")
}

/// Makes it the plan of the pull request, which `cleo` has written.
fn plan_for_merge(run: &mut Run) {
    let source = run.pull_request().unwrap();
    run.on_merge = Some(Box::new(OnMerge::new(source.id.clone(), source.commit.clone(), "ci".parse().unwrap())));
    run.proposer.changed_by = vec!["cleo".parse().unwrap()];
}

fn open(workspaces: usize, status: Status, edit: impl Fn(&mut Run)) -> Message {
    card(&vec![plan(1); workspaces], status, ApprovalRoute::ReviewLink, |run| {
        plan_for_merge(run);
        (run.provenance, run.decision) = (None, None);
        edit(run);
    })
}

fn review(reviewed: &mut Run) {
    let approval = json!([{"decision": run(Status::Applied, &plan(1)).decision, "groups": []}]);
    reviewed.on_merge.as_mut().unwrap().reviews = serde_json::from_value(approval).unwrap();
}

#[test]
fn the_card_of_an_open_pull_request_links_to_no_other_place() {
    for (url, is_linked) in [
        ("https://github.com/acme/infrastructure/pull/203", true),
        ("https://github.com/acme/infrastructure/pull/204", false),
        ("https://example.com/acme/infrastructure/pull/203", false),
    ] {
        let claim = |run: &mut Run| run.purpose = serde_json::from_value(json!({"pull_request": url})).unwrap();
        let message = open(1, Status::AwaitingApproval, claim);
        assert_eq!(json!(message).to_string().contains(url), is_linked);
        assert!(all(&message).contains("acme/infrastructure#203"));
    }
}

#[test]
fn the_words_of_cards_before_and_at_the_merge() {
    let (asks, link) = (Status::AwaitingApproval, ApprovalRoute::ReviewLink);
    let outdated = |cause| move |run: &mut Run| run.on_merge.as_mut().unwrap().outdated = Some(cause);
    let is_first = |run: &Run| run.id == RunId::new(run.proposed_at, [0; 10]);
    let cards = [
        open(1, asks, |_| {}),
        open(2, asks, |run| {
            if is_first(run) {
                review(run);
            }
        }),
        open(1, asks, review),
        open(2, asks, review),
        open(2, asks, |run| if is_first(run) { review(run) } else { run.status = Status::Planning }),
        open(1, Status::Planned, outdated(Outdated::Replaced)),
        open(2, Status::Planned, outdated(Outdated::Expired)),
        card(&[plan(1)], Status::Proposed, link, |run| {
            plan_for_merge(run);
            run.decision = None;
        }),
        card(&[plan(1)], Status::Failed, link, |run| {
            plan_for_merge(run);
            outdated(Outdated::OtherState)(run);
        }),
        card(&[plan(1)], Status::Planning, link, |run| {
            run.decision = None;
            run.pull_request_mut().unwrap().outdated = Some(Outdated::OtherState);
        }),
    ];
    let confirmation = &cards[0].blocks.last().unwrap()["elements"][0]["confirm"];
    let confirmation = format!("{} {}", confirmation["text"]["text"], confirmation["confirm"]["text"]);
    insta::assert_snapshot!(format!("{confirmation}\n\n{}", words(&cards)));
}

#[test]
fn severe_headlines_are_cut_last() {
    let card = |severe: usize| {
        let headline = |number| {
            Fact::new("HIGH", format!("headline-{number}."), Weight::Danger)
                .with_kind(FactKind::Finding(Severity::High))
        };
        let unchecked = Fact::new("not checked", "minor-row", Weight::Notice).with_kind(FactKind::Unchecked);
        let text = json!(summary(&Vec::from_iter((0..severe).map(headline).chain([unchecked])), ApprovalRoute::Cli))
            .to_string();
        (text.matches("headline-").count(), text.contains("minor-row"))
    };
    assert_eq!(card(20), (20, true));
    assert_eq!(card(200), (MAX_SEVERE_ROWS, false));
}
