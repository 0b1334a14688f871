//! What the dialogs list, and their size. `local/tests/test_slack.py` gives the snapshot `largest` to Slack's own SDK.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;

use super::*;
use crate::{Message, Target};

fn dialog(choice: Choice) -> Dialog {
    let about = About { target: Target::Link, shown: Digest::of(b"link") };
    Dialog { choice, id: Digest::of(b"press"), metadata: format!("{about}|C0CHANGES") }
}

fn run(number: u8, workspace: &str, critical: impl IntoIterator<Item = String>) -> OfferedRun {
    let id = RunId::new(Timestamp::from_unix_seconds(1_800_000_000).unwrap(), [number; 10]);
    OfferedRun {
        workspace: workspace.to_owned(),
        about: About { target: Target::Run(id), shown: Digest::of(&[number]) },
        critical: critical.into_iter().collect(),
        awaits_merge: true,
    }
}

fn lost(table: impl std::fmt::Display) -> String {
    format!("All data in table `ledger-{table}` will be lost")
}

#[test]
fn a_hundred_workspaces_with_thirty_critical_findings_fit_and_every_headline_is_above_the_checkbox() {
    let name = |number| if number < 2 { format!("{}-{number}", "long".repeat(30)) } else { format!("shop-{number}") };
    let runs = (0..100).map(|number| run(number, &name(number), (0..30).map(lost)));
    let (runs, unlisted) = split_by_room(runs.collect());
    assert_eq!((runs.len(), unlisted.len()), (100, 0));
    assert_ne!(label(&runs[0].workspace), label(&runs[1].workspace));

    let obstacles = BTreeMap::from([("You have approved this plan.".to_owned(), vec!["blog".to_owned()])]);
    let offer = Offer { runs, obstacles };
    let approval = dialog(Choice::Approve).form(&offer);
    let above = approval["blocks"].as_array().unwrap().iter().take_while(|block| block["block_id"] != CRITICAL);
    let above: String = above.map(Value::to_string).collect();
    assert!((0..30).all(|table| above.contains(&readable(&lost(table)))), "{above}");

    let link = Message::review_link("https://console.example/review?link=1", Digest::of(b"link"), &[name(0)], 5);
    let views = [dialog(Choice::Approve).notice("Loading…"), approval, dialog(Choice::Reject).form(&offer)];
    let lines = views.iter().chain([&json!(link)]).map(Value::to_string).collect::<Vec<_>>();
    insta::assert_snapshot!("largest", lines.join("\n"));
}

#[test]
fn a_run_whose_headlines_have_no_room_is_not_offered_and_the_rest_keeps_slacks_limits() {
    let name = |number| format!("{}-{number}", "n".repeat(200));
    for length in [10, 1_200, 2_500] {
        let wide = |number: u8| format!("{}{number}", "語".repeat(length));
        let runs = (0..100).map(|number| run(number, &name(number), [wide(number), wide(number + 100)]));
        let (runs, unlisted) = split_by_room(runs.collect());
        assert!(!runs.is_empty() && !unlisted.is_empty(), "{length}");

        let view = dialog(Choice::Approve).form(&Offer { runs: runs.clone(), ..Offer::default() });
        let text = view.to_string();
        assert!(text.len() < 250_000 && view["blocks"].as_array().unwrap().len() <= 100, "{length}");
        assert!(runs.iter().flat_map(|run| &run.critical).all(|headline| text.contains(headline)), "{length}");
    }

    let (runs, unlisted) = split_by_room(vec![run(1, "first", ["x".repeat(TEXT_LIMIT)]), run(2, "second", [lost(1)])]);
    assert_eq!((runs[0].workspace.as_str(), unlisted[0].workspace.as_str()), ("second", "first"));
}
