use plangate_records::failure::FailureReason;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::*;
use crate::RunView;

fn example() -> Run {
    let examples: Vec<Run> =
        serde_json::from_str(include_str!("../../../../../docs/schemas/examples/run.v1.json")).unwrap();
    examples.into_iter().find(|run| run.projection.is_some() && run.failure.is_none()).unwrap()
}

fn checklist(codes: &[StepCode]) -> Checklist {
    Checklist::from_steps(codes.iter().map(|code| Step::new(*code, format!("{code}."))).collect(), ChangeState::Applied)
}

fn scopes(checklist: &Checklist) -> Vec<(StepCode, String)> {
    checklist.steps.iter().map(|step| (step.code, step.workspaces.join(" "))).collect()
}

#[test]
fn the_most_urgent_workspace_leads_and_equal_steps_merge() {
    use StepCode::{Approve, Merge, MergeThenApprove, Review};
    let (plain, critical) = (checklist(&[Review, Merge]), checklist(&[Approve, Review, MergeThenApprove]));
    let all = Checklist::combine([("a", &plain), ("b", &plain), ("c", &critical), ("d", &checklist(&[]))]);

    assert_eq!(all.state, ChangeState::NeedsApproval);
    let wanted = [(Approve, "c"), (Review, ""), (MergeThenApprove, "c"), (Merge, "a b")];
    assert_eq!(scopes(&all), wanted.map(|(code, names)| (code, names.to_owned())));
}

#[test]
fn the_critical_findings_of_one_workspace_do_not_pass_for_those_of_all() {
    let approval = |critical| {
        let mut run = example();
        run.severities.get_or_insert_default().critical = critical;
        Checklist::from_steps(vec![Step::approval(&run, None)], ChangeState::Applied)
    };
    let (none, one, two) = (approval(0), approval(1), approval(2));
    let named = |all: &[(&str, &Checklist)]| -> Vec<String> {
        scopes(&Checklist::combine(all.iter().copied())).into_iter().map(|(_, names)| names).collect()
    };

    assert_eq!(named(&[("a", &one), ("b", &one)]), ["a b"]);
    assert_eq!(named(&[("a", &one), ("b", &two)]), ["a", "b"]);
    assert_eq!(named(&[("a", &one)]), [""]);
    assert_eq!(named(&[("a", &none), ("b", &none)]), [""]);

    let shared = Checklist::combine([("a", &one), ("b", &one)]).steps.remove(0);
    assert_ne!(shared.scoped_action(), Step { accepts_critical: false, ..shared }.scoped_action());
}

#[test]
fn a_pull_request_is_ready_only_if_each_workspace_is() {
    let ready = checklist(&[StepCode::Merge]);
    for code in StepCode::ALL {
        let all = Checklist::combine([("a", &ready), ("b", &checklist(&[*code]))]);
        assert_eq!(
            (all.is_ready(), all.state == ChangeState::ReadyToMerge),
            (code.is_merge(), code.is_merge()),
            "{code}"
        );
    }
}

#[test]
fn the_record_of_a_run_never_says_that_its_pull_request_is_ready() {
    for status in Status::ALL {
        let checklist = Checklist::from_run(&Run { status: *status, ..example() }, &[]);
        assert!(
            checklist.state != ChangeState::ReadyToMerge && (status.is_terminal() || !checklist.is_ready()),
            "{status}"
        );
    }
}

#[test]
fn each_failure_has_one_sentence_of_advice_without_the_runners_text() {
    for reason in FailureReason::ALL {
        let failure = serde_json::from_value(json!({ "reason": reason, "detail": "planted-secret" })).unwrap();
        let next = Checklist::from_run(&Run { status: Status::Failed, failure, ..example() }, &[]).next().unwrap();
        assert!(!next.contains(". ") && !next.contains("planted-secret"), "{reason}: {next}");
    }
}

#[test]
fn a_run_with_the_checklist_of_a_later_release_can_be_read() {
    let known = RunView { checklist: Some(checklist(&[StepCode::Review])), ..example().into() };
    let mut answer = serde_json::to_value(&known).unwrap();
    assert_eq!(serde_json::from_value::<RunView>(answer.clone()).unwrap().checklist, known.checklist);

    answer["checklist"]["steps"][0]["code"] = json!("a-later-step");
    assert_eq!(serde_json::from_value::<RunView>(answer).unwrap().checklist, None);
}

fn heading(states: &[ChangeState]) -> Heading {
    let names: Vec<String> = (0..states.len()).map(|number| format!("w{number}")).collect();
    let each: Vec<_> = states.iter().map(|state| Checklist { state: *state, steps: Vec::new() }).collect();
    let all = Checklist::combine(names.iter().map(String::as_str).zip(&each));
    Heading::new(all.state, names.iter().map(String::as_str).zip(states.iter().copied()))
}

#[test]
fn a_heading_names_one_state_only_if_it_holds_everywhere() {
    use ChangeState::{Applied, Draft, NeedsReview, NoChanges, ReadyToMerge, Waiting};
    for pair in ChangeState::ALL.iter().flat_map(|one| ChangeState::ALL.iter().map(|other| [*one, *other])) {
        let heading = heading(&pair);
        let is_alike = matches!(
            [pair[0].min(pair[1]), pair[0].max(pair[1])],
            [Draft | NeedsReview | ReadyToMerge, NoChanges] | [Waiting, ReadyToMerge]
        );
        assert_eq!(heading.is_mixed(), pair[0] != pair[1] && !is_alike, "{pair:?}");
        assert_eq!(heading.state().is_up_to_date(), pair.iter().all(|one| one.is_up_to_date()), "{pair:?}");
    }

    let beside = |applied, unapplied| heading(&[Applied]).beside(UnshownWorkspaces { applied, unapplied });
    assert_eq!((beside(2, 0).is_mixed(), beside(2, 0).state()), (false, Applied));
    assert_eq!((beside(1, 1).is_mixed(), beside(1, 1).state()), (true, ChangeState::NotApplied));
}

#[test]
fn a_heading_counts_many_workspaces_and_leaves_room_in_a_status() {
    use ChangeState::{Applied, Rejected};
    let words = |states: &[ChangeState]| heading(states).to_words(str::to_owned);
    assert_eq!(words(&[Rejected, Applied]), "Applied in w1, rejected in w0");
    assert_eq!(words(&[[Rejected; 3], [Applied; 3], [Applied; 3]].concat()), "Applied in 6 workspaces, rejected in 3");

    let long = ["a".repeat(64), "b".repeat(64)];
    let with_long_names = Heading::new(Rejected, long.iter().map(String::as_str).zip([Applied, Rejected]));
    for text in [words(&ChangeState::ALL.repeat(100)), with_long_names.to_words(str::to_owned)] {
        assert!(text.starts_with("Applied in 1") && text.len() < 90, "{text}");
    }
}
