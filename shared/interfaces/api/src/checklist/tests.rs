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
