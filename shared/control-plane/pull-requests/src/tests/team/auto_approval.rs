//! The four conditions of auto-approval, each in both directions.

use plangate_auto_approval::is_auto_approved;
use plangate_base::digest::Digest;
use plangate_control::actions::acknowledge::acknowledge;
use plangate_control::memory::fixture::administrator;
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::cases::{has, shows};
use super::gate::{STAGING, Team, told};
use super::repository::{Method, Resources};
use crate::tests::world::{ANA, BOB, CLEO, DAN, workspace};

pub(super) fn auto_approval(is_on: bool) -> Value {
    json!({ "automatic_approval": is_on, "reviewer": { "binding": "rules" } })
}

/// A team whose releases are auto-approved. #1 is applied.
pub(super) async fn releasing_team(has_staging: bool) -> Team {
    let rules = json!({ "propose_on_merge": true });
    let mut team = Team::new(rules.clone()).await;
    team.has_service = true;
    team.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1", "protect": [] })).await;
    team.configures(1, auto_approval(true)).await;
    if has_staging {
        team.adds_staging(rules).await;
        team.configures(STAGING, auto_approval(true)).await;
    }
    team.release_is_auto_approved().await;
    team
}

pub(super) fn reasons(run: &Run) -> Vec<&str> {
    run.findings().iter().map(|finding| finding.reason.as_str()).collect()
}

impl Team {
    pub(super) async fn release_is_auto_approved(&mut self) {
        self.lands(ANA, BOB).await;
        assert_eq!(self.waiting().await.map(|run| told(&run)), None);
        assert!(self.has_applied_main() && is_auto_approved(&self.applies.last().unwrap().0));
    }

    pub(super) fn has_applied_main(&self) -> bool {
        let repository = self.host.get();
        self.estate == repository.configuration(&repository.tip(), false)
    }

    pub(super) fn resource_of(&self, number: u64) -> (u64, usize) {
        *self.host.get().pull(number).own.first().unwrap()
    }

    pub(super) fn last_production_run(&self) -> Run {
        self.world.applies().into_iter().rfind(|run| run.workspace == workspace(1)).unwrap()
    }

    pub(super) async fn reviewed_pull_request(&mut self, by: u64) -> u64 {
        let number = self.opens(by).await;
        self.reviews(number, DAN).await;
        number
    }

    pub(super) async fn rolls_back(&mut self, place: u8) {
        let former = self.before_last_apply(&workspace(place)).unwrap();
        let rollback = self.repeats(BOB, &former, true).await.unwrap();
        assert!(self.decides_on(DAN, self.run(&rollback).await, Choice::Approve).await);
    }

    /// Closes or opens the apply hours of production.
    pub(super) async fn sets_night(&mut self, is_night: bool) {
        if is_night {
            let hours = json!({ "time_zone": "UTC", "windows": [{ "days": ["mon"], "from": "23:00", "to": "23:30" }] });
            let policy = json!({ "schema": "plangate.policy.v1", "apply_hours": hours });
            self.world.put(DocumentKind::Policy, "night", policy).await;
        }
        self.configures(1, json!({ "policy": if is_night { "night" } else { "default" } })).await;
        self.waits(5).await;
    }

    /// Merges a release whose run is auto-approved, and then waits because the forge is unreachable.
    pub(super) async fn approved_release_waits(&mut self) -> u64 {
        self.goes_down_at_approval = true;
        let number = self.lands(ANA, BOB).await;
        assert_eq!(self.last_production_run().status, Status::Approved);
        number
    }

    pub(super) async fn forge_returns(&mut self) {
        self.host.get().is_down = false;
        self.waits(5).await;
    }

    #[track_caller]
    pub(super) fn assert_lapsed(&self, why: &str) {
        let failure = self.world.applies().into_iter().find_map(|run| run.failure).unwrap();
        assert_eq!((failure.reason, self.applies.len()), (FailureReason::ApprovalsLapsed, 1));
        has(&failure.detail, why);
    }
}

#[tokio::test]
async fn clean_merges_are_auto_approved_by_every_method_alone_and_in_a_queue() {
    for method in [Method::Merge, Method::Squash, Method::Rebase] {
        let mut team = releasing_team(true).await;
        for count in [1, 2] {
            team.pushes_readme(CLEO).await;
            let mut numbers = Vec::new();
            for _ in 0..count {
                let number = team.opens(ANA).await;
                team.pushes(number, BOB).await;
                team.reviews(number, DAN).await;
                numbers.push(number);
            }
            team.merges(&numbers, ANA, method).await;
            assert!(team.has_applied_main(), "{method:?}: {}", told(&team.last_production_run()));
        }
    }
}

#[tokio::test]
async fn a_break_glass_fix_is_undone_only_by_a_person() {
    let mut team = releasing_team(false).await;
    team.breaks_glass(BOB);
    team.lands(ANA, BOB).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["state-written-outside"]);

    // Neither the expiry of that run nor further plans make it known.
    team.waits(61).await;
    team.lands(ANA, BOB).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["state-written-outside"]);
    assert!(team.approves(DAN).await);
    team.release_is_auto_approved().await;
}

#[tokio::test]
async fn a_state_that_vanished_fails_the_plan_and_requires_a_person_once_that_is_accepted() {
    let mut team = releasing_team(false).await;
    let resources = std::mem::take(&mut team.estate);
    team.serials.clear();
    let refused = team.proposes(ANA, (&workspace(1), &resources), |_| {}).await.unwrap();
    assert_eq!(team.run(&refused).await.failure.unwrap().reason, FailureReason::StateNotAccepted);

    let request = json!({ "request_id": "accept-1", "accept_state": Digest::of(b""), "note": "it is all gone" });
    let (request, caller) = (serde_json::from_value(request).unwrap(), administrator(&team.world.store).await);
    Box::pin(acknowledge(&team.world.context(), &caller, &workspace(1), &request)).await.unwrap();
    team.proposes(ANA, (&workspace(1), &resources), |_| {}).await.unwrap();
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["state-written-outside"]);
}

#[tokio::test]
async fn a_rollback_in_staging_overnight_keeps_the_release_from_production() {
    let mut team = releasing_team(true).await;
    team.sets_night(true).await;
    team.lands(ANA, BOB).await;
    team.rolls_back(STAGING).await;
    team.sets_night(false).await;
    has(&told(&team.waiting().await.unwrap()), "the change was rolled back in");
    assert_eq!(team.estate.len(), 1);
}

#[tokio::test]
async fn a_rollback_in_staging_lapses_an_auto_approval_and_stops_the_change_in_production() {
    let mut team = releasing_team(true).await;
    team.approved_release_waits().await;
    team.rolls_back(STAGING).await;
    team.forge_returns().await;
    team.assert_lapsed("rolled back in");

    // Every third pull request affects only production.
    assert_eq!(team.lands(BOB, ANA).await, 3);
    has(&told(&team.waiting().await.unwrap()), "where it was rolled back");
}

#[tokio::test]
async fn a_waiting_approver_is_shown_a_rollback_in_staging_and_can_overrule_it() {
    let mut team = releasing_team(true).await;
    team.configures(1, auto_approval(false)).await;
    team.lands(ANA, BOB).await;
    assert!(team.waiting().await.unwrap().findings().is_empty());
    team.rolls_back(STAGING).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["upstream-changed"]);
    assert!(team.approves(DAN).await && team.has_applied_main());
}

#[tokio::test]
async fn later_clean_merges_do_not_hold_a_release_back() {
    let mut team = releasing_team(true).await;
    team.sets_night(true).await;
    for _ in 0..3 {
        team.lands(ANA, BOB).await;
        team.pushes_readme(BOB).await;
    }
    team.sets_night(false).await;
    assert!(team.has_applied_main(), "{}", told(&team.last_production_run()));
}

#[tokio::test]
async fn a_pushed_revert_is_noticed_behind_a_readme_whether_or_not_its_job_runs() {
    for runs_job in [true, false] {
        let mut team = releasing_team(false).await;
        let number = team.approved_release_waits().await;
        let revert = team.pushes_revert(BOB, team.resource_of(number));
        team.pushes_readme(BOB).await;
        if runs_job {
            team.repeats_job_of_merge(revert).await;
        }
        team.forge_returns().await;
        match runs_job {
            true => has(&team.host.get().status(number), "Dropped: reverted by commit"),
            false => {
                team.waits(31).await;
                team.assert_lapsed("was pushed without a pull request");
            }
        }
        assert_eq!(team.estate.len(), 1);
    }
}

#[tokio::test]
async fn a_force_push_that_drops_the_merge_lapses_its_approval() {
    let mut team = releasing_team(false).await;
    let before = team.host.get().tip();
    team.approved_release_waits().await;
    team.host.get().move_main(BOB, &before);
    team.forge_returns().await;
    team.assert_lapsed("cannot be compared");
}

#[tokio::test]
async fn an_apply_waits_for_the_plan_of_a_later_merge_and_goes_on_only_if_that_keeps_its_change() {
    for (reverts, runs_job) in [(false, true), (true, true), (false, false)] {
        let mut team = releasing_team(false).await;
        let later = team.reviewed_pull_request(BOB).await;
        let number = team.approved_release_waits().await;
        let removed = reverts.then(|| team.resource_of(number));
        team.host.get().removes = removed;
        team.host.get().merge(later, BOB, Method::Squash);
        team.forge_returns().await;
        team.webhook(later).await;
        shows(&team, number, "wait for the plan of the later");

        if !runs_job {
            team.waits(31).await;
            team.assert_lapsed("cannot be compared");
            continue;
        }
        let commit = team.host.get().tip();
        team.repeats_job_of_merge(commit).await;
        assert_eq!(team.applies.iter().any(|(_, _, after)| after.contains(&team.resource_of(number))), !reverts);
        assert!(team.has_applied_main());
    }
}

#[tokio::test]
async fn a_human_approval_lapses_if_a_push_was_not_shown() {
    let mut team = releasing_team(false).await;
    team.configures(1, auto_approval(false)).await;
    let number = team.lands(ANA, BOB).await;
    team.pushes_revert(BOB, team.resource_of(number));
    assert!(team.approves(DAN).await);
    team.waits(31).await;
    team.assert_lapsed("was pushed without a pull request");
}

#[tokio::test]
async fn a_direct_push_needs_an_approver_who_neither_pushed_nor_wrote_it() {
    for runs_job in [true, false] {
        let mut team = releasing_team(false).await;
        let commit = team.host.get().push_directly(BOB, [(CLEO, 900)].into());
        team.host.get().authors.insert(commit.clone(), CLEO);
        if runs_job {
            team.repeats_job_of_merge(commit).await;
        }
        team.lands(ANA, BOB).await;
        assert_eq!(reasons(&team.waiting().await.unwrap()), ["commit-unreviewed"]);
        assert!(!team.approves(BOB).await && !team.approves(CLEO).await && team.approves(ANA).await);
        team.release_is_auto_approved().await;
    }
}

#[tokio::test]
async fn a_direct_push_is_found_behind_the_second_parent_of_a_git_pull() {
    let mut team = releasing_team(false).await;
    {
        let mut repository = team.host.get();
        let base = repository.tip();
        let pushed = repository.push_directly(BOB, [(BOB, 900)].into());
        let pulled = repository.commit(&[base, pushed], Resources::new());
        repository.move_main(CLEO, &pulled);
    }
    team.reports_no_change().await;
    team.lands(ANA, BOB).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["commit-unreviewed"]);
}

#[tokio::test]
async fn a_merge_commit_that_somebody_pushed_is_a_direct_push() {
    let mut team = releasing_team(false).await;
    let number = team.reviewed_pull_request(ANA).await;
    team.host.get().merge(number, ANA, Method::Merge);
    team.host.get().updates.last_mut().unwrap().is_push = true;
    team.webhook(number).await;
    let commit = team.host.get().tip();
    team.repeats_job_of_merge(commit).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["commit-unreviewed"]);
}

#[tokio::test]
async fn commits_that_affect_other_workspaces_cost_one_request_for_each_hundred() {
    let mut costs = Vec::new();
    for commits in [15, 150] {
        let mut team = releasing_team(false).await;
        for _ in 0..commits {
            team.pushes_readme(BOB).await;
        }
        team.host.get().requests = 0;
        team.release_is_auto_approved().await;
        costs.push(team.host.get().requests);
    }
    assert_eq!(costs[0] + 1, costs[1]);
}

#[tokio::test]
async fn open_pull_requests_do_not_make_a_merge_cost_more_requests() {
    let mut costs = Vec::new();
    for open in [0, 50] {
        let mut team = releasing_team(false).await;
        for _ in 0..open {
            team.opens(BOB).await;
        }
        team.host.get().requests = 0;
        team.release_is_auto_approved().await;
        costs.push(team.host.get().requests);
    }
    assert!(costs[1] * 10 <= costs[0] * 13, "{costs:?}");
}
