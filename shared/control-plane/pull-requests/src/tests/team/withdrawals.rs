//! `/plangate cancel` on a merged pull request, and the workspaces that it pauses downstream.

use plangate_api::{ReportedResult, ReportedWorkspace};
use plangate_base::types::Kind;
use plangate_control::pull_requests::records;
use plangate_records::failure::FailureReason;
use plangate_records::pull_request::{CommandAnswer, PullRequestId};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::auto_approval::{auto_approval, reasons, releasing_team};
use super::cases::has;
use super::gate::Team;
use super::pauses::{PAUSED, is_paused, two_environments};
use super::repository::{Method, Resources};
use crate::tests::fake_git_host::commit;
use crate::tests::world::{ANA, BOB, CLEO, DAN, EVE, World, id, spec, workspace};

impl Team {
    pub(super) async fn cancels(&mut self, number: u64, by: u64) -> CommandAnswer {
        self.says(number, by, "cancel").await;
        records::find(&self.world.store, &PullRequestId { number, ..id() }).await.unwrap().answers.pop().unwrap()
    }
}

#[tokio::test]
async fn a_merge_that_waits_for_its_turn_is_withdrawn_and_stays_a_stopped_change() {
    let mut team = releasing_team(false).await;
    team.sets_night(true).await;
    let earlier = team.lands(CLEO, BOB).await;
    let withdrawn = team.lands(ANA, BOB).await;
    assert!(team.cancels(withdrawn, ANA).await.done);
    assert!(!team.host.get().passes(withdrawn));

    team.sets_night(false).await;
    assert!(team.last_production_run().was_replaced());
    assert!([earlier, withdrawn].iter().all(|number| !team.estate.contains(&team.resource_of(*number))));
    assert_eq!(team.waiting().await, None);

    team.lands(CLEO, BOB).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["stopped-change", PAUSED]);
}

#[tokio::test]
async fn a_command_in_an_earlier_merge_shows_that_the_later_one_is_stopped() {
    for is_reviewed in [true, false] {
        let mut team = releasing_team(false).await;
        team.configures(1, auto_approval(false)).await;
        let first = team.opens(CLEO).await;
        team.pushes(first, CLEO).await;
        team.reviews(first, DAN).await;
        team.merges(&[first], CLEO, Method::Squash).await;
        let earlier = team.waiting().await.unwrap().id;

        // Its plan has one of the two resources of the earlier run, and nothing else.
        let later = team.host.get().open_with(ANA, Resources::new());
        team.reviews(later, BOB).await;
        team.host.get().pull(later).changes_requested = !is_reviewed;
        let removed = team.resource_of(first);
        team.host.get().removes = Some(removed);
        team.merges(&[later], ANA, Method::Squash).await;
        assert!(team.cancels(later, ANA).await.done);
        team.webhook(first).await;

        has(&team.listed_stops().await, "which ana canceled");
        assert!(team.run(&earlier).await.was_replaced());
        team.says(first, CLEO, "apply").await;
        assert!(reasons(&team.waiting().await.unwrap()).contains(&"stopped-change"));
    }
}

#[tokio::test]
async fn a_merge_without_any_plan_is_withdrawn_shown_to_approvers_and_can_be_dismissed() {
    for is_automatic in [true, false] {
        let mut team = releasing_team(false).await;
        team.configures(1, auto_approval(is_automatic)).await;
        let number = team.host.get().open_with(ANA, [(ANA, 900)].into());
        team.reviews(number, BOB).await;
        team.host.get().merge(number, ANA, Method::Squash);
        assert!(team.cancels(number, ANA).await.done);
        let merged = team.host.get().tip();
        team.repeats_job_of_merge(merged).await;
        assert_eq!(team.world.applies().len(), 1);

        if is_automatic {
            let problem = team.problems(DAN).await.into_iter().find(|problem| problem.state == "paused").unwrap();
            assert_eq!(problem.steps[0].line(), "plangate dismiss --pull-request 2 --workspace test --reason TEXT");
            team.takes(DAN, &problem.steps[0]).await.unwrap();
            team.release_is_auto_approved().await;
        } else {
            team.lands(CLEO, BOB).await;
            assert_eq!(reasons(&team.waiting().await.unwrap()), [PAUSED]);
        }
    }
}

#[tokio::test]
async fn the_reply_says_where_it_was_too_late() {
    let mut team = two_environments().await;
    team.release_waits_in(1).await;
    let answer = team.cancels(2, ANA).await;
    assert!(answer.done);
    has(&answer.text, "`test`: The merge was withdrawn");
    has(&answer.text, "`production`: Not withdrawn, because it is already applied");
    assert_eq!((team.last_production_run().status, team.pauses().await), (Status::Canceled, [false, true]));

    let mut team = releasing_team(false).await;
    team.holds_applies = true;
    let number = team.lands(ANA, BOB).await;
    assert!(!team.cancels(number, ANA).await.done && !is_paused(&team.world, 1).await);
}

#[tokio::test]
async fn the_author_the_merger_and_approvers_may_withdraw_and_nobody_else() {
    for (by, may) in [(ANA, true), (CLEO, true), (DAN, true), (EVE, false)] {
        for has_run in [true, false] {
            let mut team = Team::new(json!({ "propose_on_merge": has_run })).await;
            let number = team.reviewed_pull_request(ANA).await;
            team.merges(&[number], CLEO, Method::Squash).await;
            team.may_approve("ana", false).await;
            team.may_approve("cleo", false).await;

            assert_eq!(team.cancels(number, by).await.done, may);
            assert_eq!(is_paused(&team.world, 1).await, may);
            assert_eq!(team.waiting().await.is_some(), has_run && !may);
        }
    }
}

#[tokio::test]
async fn a_manual_approval_lapses_if_a_merge_in_the_run_is_withdrawn_afterwards() {
    let mut team = releasing_team(false).await;
    team.release_waits_in(1).await;
    team.configures(1, auto_approval(false)).await;
    team.waits(61).await;
    team.lands(CLEO, BOB).await;
    team.is_stepping = true;
    assert!(team.approves(DAN).await);

    assert!(team.cancels(2, ANA).await.done);
    team.is_stepping = false;
    team.settle().await;
    assert_eq!(team.last_production_run().failure.unwrap().reason, FailureReason::ApprovalsLapsed);
}

#[tokio::test]
async fn a_cancellation_that_waits_in_the_forge_comes_before_the_apply() {
    let mut team = releasing_team(false).await;
    let number = team.approved_release_waits().await;
    team.says(number, ANA, "cancel").await;
    team.forge_returns().await;
    assert_eq!(team.last_production_run().status, Status::Canceled);
}

#[tokio::test]
async fn the_pause_goes_through_all_layers_to_the_workspaces_that_the_change_affects() {
    // 2 comes after 1, and 3 after 2. 4 and 5 read the outputs of 1. 6 is unrelated. The others come after 3: more than a transaction holds.
    const ALL: u8 = 45;
    let rules = json!({ "require": [] });
    let world = World::new(0, json!({})).await;
    for number in 1..=ALL {
        let mut spec = spec(number, &rules);
        if number == 1 {
            spec["output_readers"] = json!([workspace(4), workspace(5)]);
        }
        world.put(DocumentKind::Workspace, workspace(number).as_str(), spec).await;
    }
    let mut reported = Vec::new();
    for number in 1..=ALL {
        let after = match number {
            2 | 3 => vec![workspace(number - 1)],
            7.. => vec![workspace(3)],
            _ => Vec::new(),
        };
        let result = match number {
            2 | 4 => ReportedResult::Unaffected {},
            _ => ReportedResult::Planned { run: world.proposes(number, &commit('a')).await },
        };
        reported.push(ReportedWorkspace { workspace: workspace(number), folder: String::new(), result, after });
    }
    world.report(&commit('a'), reported).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.forge.page().facts.is_open = false;
    world.forge.page().facts.merged_as = Some(commit('a'));
    world.forge.says(ANA, "/plangate cancel test", world.now());
    world.reconcile().await.unwrap();

    for number in 1..=ALL {
        assert_eq!(is_paused(&world, number).await, ![2, 4, 6].contains(&number), "{number}");
    }
}
