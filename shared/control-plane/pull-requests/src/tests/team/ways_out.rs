//! Stories in which a team was stuck. Each takes the steps that plangate offers.

use plangate_api::{AdvisedWorkspace, NextStep, Problem, StepKind};
use plangate_control::documents::known_workspace;
use plangate_control::renewals::renew;
use plangate_control::table::keys::run_key;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use serde_json::{Value, json};

use super::cases::{has, shows};
use super::gate::{Mishap, STAGING, Team, has_stop, told};
use super::repository::Method;
use crate::tests::world::{ANA, BOB, CLEO, DAN, EVE, workspace};
use crate::wakes::concerned;

/// Only `ana` and `bob` may propose and approve.
async fn team_of_two(rules: Value) -> Team {
    let mut team = Team::new(rules).await;
    for (person, may) in [("ana", true), ("bob", true), ("cleo", false), ("dan", false)] {
        team.may_approve(person, may).await;
    }
    team
}

fn on_merge() -> Value {
    json!({ "propose_on_merge": true })
}

fn only() -> Value {
    json!({ "propose_on_merge": true, "only": true })
}

/// The plan of `ana`'s merge has expired.
async fn expired(rules: Value) -> (Team, Run) {
    let mut team = team_of_two(rules).await;
    team.lands(ANA, BOB).await;
    let run = team.waiting().await.unwrap();
    team.waits(61).await;
    assert_eq!(team.run(&run.id).await.status, Status::Expired);
    (team, run)
}

async fn problem(team: &Team, reader: u64, state: &str) -> Problem {
    let problems = team.problems(reader).await;
    problems.iter().find(|one| one.state == state).unwrap_or_else(|| panic!("no `{state}` in {problems:#?}")).clone()
}

fn last(problem: &Problem) -> &NextStep {
    problem.steps.last().unwrap()
}

#[tokio::test]
async fn the_approver_renews_both_environments_in_the_morning_and_approves_alone() {
    for is_comment in [false, true] {
        let mut team = team_of_two(only()).await;
        team.adds_staging(only()).await;
        team.lands(ANA, BOB).await;
        let staging = team.waiting().await.unwrap();
        team.waits(61).await;
        let unapplied = problem(&team, BOB, "unapplied").await;
        assert_eq!(unapplied.text, "#1 is merged but not applied, because its plan has expired");
        assert_eq!(last(&unapplied).line(), format!("plangate renew {}", staging.id));
        assert_eq!(unapplied.steps[1].line(), "`/plangate renew` in #1");
        assert_eq!(team.steps_of(BOB, &staging.id).await, unapplied.steps[1..]);
        shows(&team, 1, "`/plangate renew`");
        match is_comment {
            true => team.says(1, BOB, "renew").await,
            false => team.takes(BOB, last(&unapplied)).await.unwrap(),
        }
        for place in [STAGING, 1] {
            let run = team.waiting().await.unwrap();
            assert_eq!((&run.workspace, &run.proposer), (&workspace(place), &staging.proposer));
            assert!(!has_stop(&run));
            assert!(team.estate.is_empty() && !team.approves(ANA).await && team.approves(BOB).await);
        }
        assert_eq!((team.estate.len(), team.staging.as_ref()), (1, Some(&team.estate)));
        assert_eq!(team.problems(BOB).await, []);
        shows(&team, 1, "Approved by bob");
    }
}

#[tokio::test]
async fn a_later_environment_is_not_renewed_before_the_earlier_one_or_after_its_rejection() {
    for is_rejected in [false, true] {
        let mut team = team_of_two(on_merge()).await;
        team.adds_staging(on_merge()).await;
        team.lands(ANA, BOB).await;
        if is_rejected {
            assert!(team.decides(BOB, Choice::Reject).await);
        }
        team.waits(61).await;
        let production = team.world.applies().into_iter().find(|run| run.workspace == workspace(1)).unwrap();
        let refusal = renew(&team.world.context(), &team.caller(BOB).await, &production.id).await.unwrap_err();
        has(&refusal.to_string(), "depends on the workspace `production`");
    }
}

#[tokio::test]
async fn a_renewal_from_elsewhere_meets_the_requirements_of_its_pull_request() {
    let (mut team, run) = expired(on_merge()).await;
    team.host.get().pull(1).changes_requested = true;
    let renewal = renew(&team.world.context(), &team.caller(BOB).await, &run.id).await.unwrap().run;
    team.settle().await;
    assert_eq!(team.run(&renewal.id).await.status, Status::Canceled);
}

#[tokio::test]
async fn the_run_of_an_older_commit_is_not_renewed() {
    let mut team = team_of_two(json!({ "apply": "before-merge" })).await;
    let number = team.opens(ANA).await;
    team.reviews(number, BOB).await;
    team.says(number, ANA, "apply").await;
    let run = team.waiting().await.unwrap();
    team.waits(61).await;
    team.pushes(number, ANA).await;
    let refusal = renew(&team.world.context(), &team.caller(BOB).await, &run.id).await.unwrap_err();
    has(&refusal.to_string(), "#1 has a newer commit");
}

#[tokio::test]
async fn renewing_in_a_comment_needs_a_right() {
    let (mut team, _) = expired(on_merge()).await;
    team.says(1, EVE, "renew").await;
    shows(&team, 1, "You do not have permission to do this");
    assert!(team.waiting().await.is_none());
}

#[tokio::test]
async fn a_team_of_two_applies_an_expired_merge_with_the_next_one() {
    let (mut team, _) = expired(only()).await;
    team.lands(BOB, ANA).await;
    assert!(!team.approves(BOB).await && team.approves(ANA).await);
    assert_eq!((team.estate.len(), team.problems(ANA).await), (2, Vec::new()));
}

#[tokio::test]
async fn the_only_approver_is_not_told_to_give_the_command() {
    let mut team = team_of_two(json!({})).await;
    team.lands(ANA, BOB).await;
    let offered = |problem: Problem| last(&problem).line();
    assert_eq!(
        offered(problem(&team, BOB, "unapplied").await),
        "`/plangate apply test` in #1, by somebody other than `bob`"
    );
    assert_eq!(offered(problem(&team, ANA, "unapplied").await), "`/plangate apply test` in #1");
    assert_eq!(problem(&team, DAN, "unapplied").await.steps.len(), 1, "who may not propose can only read it");
}

#[tokio::test]
async fn a_waiting_run_whose_merge_is_reverted_is_canceled() {
    for loses_webhooks in [false, true] {
        let mut team = Team::new(on_merge()).await;
        team.lands(ANA, DAN).await;
        let run = team.waiting().await.unwrap();
        (team.host.get().reverts, team.loses_webhooks) = (true, loses_webhooks);
        team.lands(BOB, DAN).await;
        let run = team.run(&run.id).await;
        assert_eq!(run.status, Status::Canceled);
        shows(&team, 1, "Reverted by `#2`");
        assert_eq!(team.problems(DAN).await, []);
        team.loses_webhooks = false;
        team.says(1, ANA, "apply").await;
        assert!(team.waiting().await.is_none() && team.estate.is_empty());
    }
}

#[tokio::test]
async fn a_revert_is_noticed_although_another_commit_follows_before_it_is_planned() {
    let mut team = Team::new(on_merge()).await;
    team.lands(ANA, DAN).await;
    let run = team.waiting().await.unwrap();
    team.host.get().reverts = true;
    let (revert, next) = (team.opens(BOB).await, team.opens(CLEO).await);
    team.reviews(revert, DAN).await;
    team.host.get().merge(revert, BOB, Method::Squash);
    team.webhook(revert).await;
    let reverting = team.host.get().tip();
    // Nothing plans this one, as if it concerned other workspaces.
    team.host.get().merge(next, CLEO, Method::Squash);
    team.repeats_job_of_merge(reverting).await;
    assert_eq!(team.run(&run.id).await.status, Status::Canceled);
    shows(&team, 1, "Reverted by `#2`");
}

#[tokio::test]
async fn a_merge_that_waits_hears_of_a_plan_that_names_another_pull_request() {
    let mut team = Team::new(on_merge()).await;
    team.lands(ANA, DAN).await;
    team.opens(BOB).await;
    let is_of_second = |run: &Run| run.pull_request_id().is_some_and(|id| id.number == 2);
    let key = run_key(&team.world.runs().into_iter().find(is_of_second).unwrap().id);
    let woken = concerned(&team.world.store, [(0, key.pk.as_str())].into_iter()).await.unwrap();
    assert_eq!(Vec::from_iter(woken.pull_requests.iter().map(|(_, id)| id.number)), [1, 2]);
}

#[tokio::test]
async fn a_part_that_a_later_merge_reverts_is_never_applied() {
    let mut team = Team::new(on_merge()).await;
    let first = team.opens(ANA).await;
    team.pushes(first, ANA).await;
    team.reviews(first, DAN).await;
    team.merges(&[first], ANA, Method::Squash).await;
    team.lands(CLEO, DAN).await;
    let taken = team.host.get().pull(first).own.first().copied();
    team.host.get().removes = taken;
    team.lands(BOB, DAN).await;
    assert!(team.approves(DAN).await && team.has_applied_main());
    assert!(team.applies.len() == 1 && !team.estate.contains(&taken.unwrap()));
}

#[tokio::test]
async fn an_urgent_comment_needs_the_right_and_a_second_person_and_can_cancel_the_holder() {
    let mut team = Team::new(json!({ "only": true })).await;
    team.configures(1, json!({ "automatic_approval": false, "distinct_approver": false })).await;
    team.lands(ANA, DAN).await;
    team.says(1, ANA, "apply").await;
    let holder = team.waiting().await.unwrap();
    team.approves_without_task(DAN).await;
    team.lands(BOB, DAN).await;
    team.says(2, BOB, "apply --urgent the shop is down").await;
    shows(&team, 2, "requires the `urgent` permission");

    team.may_approve("bob", true).await;
    team.says(2, BOB, "apply test --urgent the shop is down --cancel-waiting").await;
    let urgent = team.waiting().await.unwrap();
    assert_eq!(urgent.urgent().unwrap().as_str(), "the shop is down");
    shows(&team, 1, "follow `#2`");
    assert!(team.run(&holder.id).await.has_made_way());
    team.lacks_capacity = false;
    assert!(!team.approves(BOB).await && team.approves(DAN).await);
    assert_eq!(team.estate.len(), 2);

    // A later merge contains the fix, so it may change the same resources.
    let fixed = team.host.get().pull(2).own.first().copied();
    team.host.get().removes = fixed;
    team.lands(CLEO, DAN).await;
    team.says(3, CLEO, "apply").await;
    assert!(!has_stop(&team.waiting().await.unwrap()));
}

#[tokio::test]
async fn a_workspace_of_pull_requests_is_offered_no_rollback() {
    for (rules, taken) in [(on_merge(), 1), (on_merge(), 2), (only(), 1), (only(), 2)] {
        let mut team = Team::new(rules).await;
        team.lands(ANA, DAN).await;
        assert!(team.approves(DAN).await);
        team.mishaps.insert(workspace(1), Mishap::Fails);
        team.lands(BOB, DAN).await;
        assert!(team.approves(DAN).await);
        let failed = problem(&team, CLEO, "apply-failed").await;
        let offered: Vec<StepKind> = failed.steps.iter().map(|step| step.action).collect();
        assert_eq!(offered, [StepKind::Show, StepKind::Comment, StepKind::OpenPullRequest]);
        team.takes(CLEO, &failed.steps[taken]).await.unwrap();
        while team.approves(DAN).await {}
        assert!(team.problems(CLEO).await.iter().all(|one| one.state != "apply-failed"));
    }
}

#[tokio::test]
async fn a_failed_first_apply_is_offered_no_rollback() {
    let mut team = Team::new(on_merge()).await;
    team.mishaps.insert(workspace(1), Mishap::Fails);
    team.lands(ANA, DAN).await;
    assert!(team.approves(DAN).await);
    let failed = problem(&team, BOB, "apply-failed").await;
    assert!(failed.steps.iter().all(|step| step.action != StepKind::RollBack));
}

#[tokio::test]
async fn status_shows_a_reservation_with_the_command_that_ends_it() {
    let mut team = Team::new(json!({ "apply": "before-merge" })).await;
    let number = team.opens(ANA).await;
    team.reviews(number, DAN).await;
    team.says(number, ANA, "apply").await;
    assert!(team.approves(DAN).await);
    let reserved = problem(&team, BOB, "reserved").await;
    assert_eq!(last(&reserved).line(), "`/plangate unlock test` in #1");
    team.takes(BOB, last(&reserved)).await.unwrap();
    assert_eq!(team.problems(BOB).await, []);
}

#[tokio::test]
async fn a_later_environment_names_what_it_waits_for() {
    let mut team = Team::new(on_merge()).await;
    team.adds_staging(on_merge()).await;
    team.lands(ANA, DAN).await;
    has(&team.host.get().status(1), "wait for `production`");
}

#[tokio::test]
async fn a_comment_names_the_quarantine() {
    let mut team = Team::new(on_merge()).await;
    team.mishaps.insert(workspace(1), Mishap::KilledEarly);
    team.lands(ANA, DAN).await;
    assert!(team.approves(DAN).await);
    team.says(1, ANA, "apply").await;
    shows(&team, 1, "The workspace is quarantined");
    team.takes(ANA, last(&problem(&team, ANA, "quarantined").await)).await.unwrap();
    assert!(team.approves(DAN).await && team.estate.len() == 1);
}

#[tokio::test]
async fn the_steps_against_drift_work_in_a_workspace_of_pull_requests() {
    let mut team = Team::new(only()).await;
    team.lands(ANA, DAN).await;
    let applied = team.waiting().await.unwrap();
    assert!(team.approves(DAN).await);
    let wanted = std::mem::take(&mut team.estate);
    let spec = known_workspace(&team.world.store, &applied.workspace).await.unwrap();
    let step = AdvisedWorkspace::new(&applied.workspace, &spec).resolve_drift(applied.pull_request_id().as_ref(), None);
    let undo = step.commands.last().unwrap();
    assert_eq!(undo.line(), "`/plangate apply test` in #1");
    team.takes(BOB, undo).await.unwrap();
    assert!(team.approves(DAN).await);
    assert_eq!(team.estate, wanted);
}

#[tokio::test]
async fn a_pull_request_that_follows_a_failed_apply_still_shows_what_it_undoes() {
    let mut team = Team::new(json!({ "apply": "before-merge" })).await;
    for (author, mishap) in [(ANA, None), (BOB, Some(Mishap::Fails))] {
        let number = team.opens(author).await;
        team.reviews(number, DAN).await;
        team.mishaps.extend(mishap.map(|mishap| (workspace(1), mishap)));
        team.says(number, author, "apply").await;
        assert!(team.approves(DAN).await);
        team.says(number, author, "unlock").await;
    }
    team.says(2, BOB, "apply").await;
    has(&told(&team.waiting().await.unwrap()), "This is a rollback");
}

#[tokio::test]
async fn an_apply_wakes_an_open_pull_request_only_until_its_plan_is_shown_as_out_of_date() {
    let mut team = super::on_merge::on_merge_team(true, false).await;
    let open = team.opens(ANA).await;
    let landed = team.lands(ANA, BOB).await;
    assert_eq!(team.checklist(open).await.state, plangate_api::ChangeState::OutOfDate);

    let key = run_key(&team.plan_of(landed).id);
    let written = [(0, key.pk.as_str())].into_iter();
    let woken = concerned(&team.world.store, written).await.unwrap();
    assert!(woken.pull_requests.iter().all(|(_, id)| id.number != open));
}
