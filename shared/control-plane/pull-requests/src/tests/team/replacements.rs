//! A later merge replaces the runs that wait for a person, and a command in a merged pull request runs the newest files.

use std::time::{Duration, Instant};

use plangate_api::{ChangeState, ErrorCode, StepCode};
use plangate_control::Error;
use plangate_control::actions::replace::replace_unapproved;
use plangate_control::workspaces::pauses::WorkspacePause;
use plangate_control::workspaces::stops::Stops;
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use serde_json::json;

use super::auto_approval::{reasons, releasing_team};
use super::cases::{has, shows};
use super::gate::{Mishap, STAGING, Team, has_stop};
use super::repository::Method;
use super::shop::shop_team;
use crate::Worker;
use crate::tests::world::{ANA, APP, BILLING, BOB, CLEO, DAN, NETWORK, name, workspace};

/// A team in which a person approves each merge. #1 is applied.
async fn approving_team(has_staging: bool) -> Team {
    let rules = json!({ "propose_on_merge": true });
    let mut team = Team::new(rules.clone()).await;
    team.host.get().has_equal_environments = true;
    if has_staging {
        team.adds_staging(rules).await;
    }
    team.lands(ANA, BOB).await;
    while team.approves(DAN).await {}
    team
}

fn number_of(run: &Run) -> u64 {
    run.pull_request().unwrap().id.number
}

impl Team {
    /// `by` approves the waiting run, and its apply waits for a task until [`Self::lets_apply_begin`]. No later merge replaces it.
    pub(super) async fn approves_without_task(&mut self, by: u64) {
        self.lacks_capacity = true;
        assert!(self.approves(by).await);
    }

    pub(super) async fn lets_apply_begin(&mut self) {
        self.lacks_capacity = false;
        self.waits(1).await;
    }

    async fn assert_nothing_is_stopped(&self) {
        for place in self.places() {
            assert_eq!(Stops::load(&self.world.store, &place).await.unwrap().open(), []);
            assert!(WorkspacePause::load(&self.world.store, &place).await.unwrap().latest().is_none());
        }
    }

    /// Merges a reviewed pull request whose job does not report.
    async fn lands_without_job(&mut self, by: u64) -> u64 {
        let number = self.reviewed_pull_request(by).await;
        self.host.get().merge(number, by, Method::Squash);
        self.webhook(number).await;
        self.waits(5).await;
        number
    }
}

#[tokio::test]
async fn the_merge_of_a_hotfix_replaces_the_run_that_would_undo_it() {
    for trusts_reviews in [false, true] {
        let mut team = shop_team(trusts_reviews).await;
        let earlier = team.opens_change(ANA, &[(BILLING, "alarm", "on")]).await;
        team.reviews(earlier, BOB).await;
        team.applies_from_laptop((BILLING, "budget", "950"));
        team.squashes(earlier).await;
        let old = team.waiting_in(BILLING).await.unwrap();

        let hotfix = team.lands_change(CLEO, &[(BILLING, "budget", "950")]).await;
        assert!(team.run(&old.id).await.was_replaced());
        assert!(!team.decides_on(DAN, old, Choice::Approve).await);
        assert_eq!(team.open_steps(earlier).await, [StepCode::Wait]);
        assert_eq!(team.open_steps(hotfix).await, [StepCode::Approve]);
        shows(&team, earlier, &format!("#{hotfix}"));
        let card = team.card(earlier).await;
        has(&card, &format!("#{hotfix}"));
        assert!(!card.contains("Reject") && !card.contains('❌'), "{card}");
        team.assert_nothing_is_stopped().await;

        assert!(!has_stop(&team.waiting_in(BILLING).await.unwrap()));
        assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
        team.assert_equal_to_main();
        assert!(team.moves_away_from_main().is_empty() && team.witness.breach.is_none());
        assert_eq!(team.checklist(earlier).await.state, ChangeState::Applied);
    }
}

#[tokio::test]
async fn a_merge_or_push_elsewhere_replaces_nothing() {
    let mut team = shop_team(false).await;
    team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
    let run = team.waiting_in(BILLING).await.unwrap();
    team.lands_change(CLEO, &[(APP, "image", "v2")]).await;
    assert!(team.decides_on(DAN, run, Choice::Approve).await);

    let mut team = approving_team(false).await;
    team.lands(ANA, BOB).await;
    let run = team.waiting().await.unwrap();
    team.pushes_readme(CLEO).await;
    assert_eq!(team.waiting().await.unwrap().id, run.id);
}

#[tokio::test]
async fn an_approved_run_goes_on_and_the_later_one_follows_it() {
    let mut team = approving_team(false).await;
    let earlier = team.lands(ANA, BOB).await;
    team.approves_without_task(DAN).await;
    let later = team.lands(CLEO, BOB).await;
    assert_eq!(team.open_steps(later).await, [StepCode::Wait]);

    team.lets_apply_begin().await;
    assert!(team.estate.contains(&team.resource_of(earlier)) && !team.has_applied_main());
    // Her change is applied, so Ana may approve what is left.
    assert!(team.approves(ANA).await && team.has_applied_main());
}

#[tokio::test]
async fn an_approval_that_the_reconciler_has_not_seen_wins() {
    let mut team = approving_team(false).await;
    team.lands(ANA, BOB).await;
    let seen = team.waiting().await.unwrap();
    team.is_stepping = true;
    assert!(team.approves(DAN).await);

    let run = Box::pin(replace_unapproved(&team.world.context(), &seen.id, "#3")).await.unwrap();
    assert_eq!((run.status, run.cancel), (Status::Approved, None));
}

#[tokio::test]
async fn no_approval_moves_and_no_author_approves_her_own_merge() {
    let mut team = approving_team(false).await;
    team.lands(ANA, BOB).await;
    team.lands(BOB, ANA).await;
    assert!(!team.approves(ANA).await);
    let half_approved = team.waiting().await.unwrap();
    assert_eq!(half_approved.agreements.len(), 1);

    let last = team.lands(CLEO, DAN).await;
    let run = team.waiting().await.unwrap();
    assert!(team.run(&half_approved.id).await.was_replaced());
    assert_eq!((number_of(&run), run.agreements.len(), run.merges().len()), (last, 0, 3));
    assert!(!team.approves(BOB).await);
    assert!(team.approves(CLEO).await && team.has_applied_main());
}

#[tokio::test]
async fn two_people_approve_each_others_merges_in_one_run() {
    let mut team = approving_team(false).await;
    for person in ["cleo", "dan"] {
        team.may_approve(person, false).await;
    }
    team.lands(ANA, BOB).await;
    team.lands(BOB, ANA).await;
    assert!(!team.approves(ANA).await);
    assert!(team.approves(BOB).await && team.has_applied_main());
    assert_eq!(team.applies.len(), 2);
}

#[tokio::test]
async fn each_merge_keeps_its_run_if_nobody_could_approve_one_for_both() {
    let mut team = releasing_team(false).await;
    for person in ["cleo", "dan"] {
        team.may_approve(person, false).await;
    }
    team.is_routine = |(by, _)| *by == BOB;
    let earlier = team.lands(ANA, BOB).await;
    let of_both = team.opens(BOB).await;
    team.reviews(of_both, ANA).await;
    team.merges(&[of_both], ANA, Method::Squash).await;

    assert_eq!(number_of(&team.waiting().await.unwrap()), earlier);
    assert!(team.approves(BOB).await && team.has_applied_main());
}

#[tokio::test]
async fn a_revert_of_the_merge_that_nobody_can_approve_frees_the_earlier_one() {
    let mut team = approving_team(false).await;
    for person in ["cleo", "dan"] {
        team.may_approve(person, false).await;
    }
    let earlier = team.lands(ANA, BOB).await;
    team.waits(61).await;
    let of_both = team.opens(BOB).await;
    team.reviews(of_both, ANA).await;
    team.merges(&[of_both], ANA, Method::Squash).await;
    assert_eq!(team.open_steps(earlier).await, [StepCode::AddApprover]);

    let revert = team.host.get().open_with(BOB, Default::default());
    team.reviews(revert, ANA).await;
    let unwanted = team.resource_of(of_both);
    team.host.get().removes = Some(unwanted);
    team.merges(&[revert], BOB, Method::Squash).await;
    team.says(earlier, ANA, "apply").await;
    assert!(team.approves(BOB).await && team.has_applied_main());
}

#[tokio::test]
async fn older_files_are_not_offered_while_the_later_job_is_missing() {
    let mut team = approving_team(false).await;
    let earlier = team.lands(ANA, BOB).await;
    let later = team.lands_without_job(CLEO).await;
    team.says(earlier, ANA, "apply").await;
    assert!(team.waiting().await.is_none());
    assert_eq!(team.open_steps(earlier).await, [StepCode::Wait]);

    let commit = team.host.get().tip();
    team.repeats_job_of_merge(commit).await;
    assert_eq!(number_of(&team.waiting().await.unwrap()), later);
    assert!(team.approves(DAN).await && team.has_applied_main());
}

#[tokio::test]
async fn after_a_direct_push_the_command_has_its_files_people_and_finding() {
    let mut team = approving_team(false).await;
    let number = team.lands(ANA, BOB).await;
    team.pushes_directly(CLEO).await;
    assert!(team.waiting().await.is_none());
    assert_eq!(team.open_steps(number).await, [StepCode::Apply]);

    team.says(number, ANA, "apply").await;
    let run = team.waiting().await.unwrap();
    assert_eq!((number_of(&run), run.commit()), (number, Some(&team.host.get().tip())));
    assert_eq!(reasons(&run), ["commit-unreviewed"]);
    assert!(!team.approves(CLEO).await);
    assert!(team.approves(DAN).await && team.has_applied_main());
    assert_eq!(team.checklist(number).await.state, ChangeState::Applied);
}

#[tokio::test]
async fn every_command_in_an_older_merge_has_the_newest_files_and_the_later_merge_follows() {
    for verb in ["apply", "renew"] {
        let mut team = approving_team(false).await;
        let earlier = team.lands(ANA, BOB).await;
        team.waits(61).await;
        let later = team.lands(CLEO, BOB).await;
        team.says(earlier, ANA, verb).await;
        assert_eq!(number_of(&team.waiting().await.unwrap()), later, "one run is enough");
        team.mishaps.insert(workspace(1), Mishap::Fails);
        assert!(team.approves(DAN).await);

        let newest = team.last_production_run().bundle.digest;
        if verb == "apply" {
            team.says(earlier, ANA, "plan").await;
            let plan = team.world.runs().pop().unwrap();
            assert!(plan.is_preview() && plan.bundle.digest == newest);
        }
        team.says(earlier, ANA, verb).await;
        team.says(later, CLEO, "apply").await;
        let run = team.last_production_run();
        assert_eq!((number_of(&run), run.bundle.digest, run.status), (earlier, newest, Status::AwaitingApproval));
        assert_eq!(team.open_steps(later).await, [StepCode::Wait]);

        assert!(!team.approves(CLEO).await);
        assert!(team.approves(DAN).await && team.has_applied_main());
        for number in [earlier, later] {
            assert_eq!(team.checklist(number).await.state, ChangeState::Applied);
        }
    }
}

#[tokio::test]
async fn naming_a_workspace_in_an_applied_merge_brings_it_back_to_the_branch() {
    for has_later_merge in [false, true] {
        let mut team = shop_team(true).await;
        let number = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
        if has_later_merge {
            team.lands_change(CLEO, &[(BILLING, "alarm", "on")]).await;
        }
        while team.approves(DAN).await {}
        team.changes_by_hand((BILLING, "budget", "900"));
        team.says(number, ANA, "apply").await;
        assert!(team.waiting().await.is_none());

        team.says(number, ANA, "apply billing").await;
        assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
        team.assert_equal_to_main();
        assert_eq!(team.checklist(number).await.state, ChangeState::Applied);
    }
}

#[tokio::test]
async fn a_stopped_change_stays_stopped_whichever_pull_request_runs_it() {
    for stops_later in [false, true] {
        let mut team = approving_team(false).await;
        let earlier = team.lands(ANA, BOB).await;
        let old = team.waiting().await.unwrap();
        team.lands(CLEO, BOB).await;
        if stops_later {
            assert!(team.decides(DAN, Choice::Reject).await);
            team.says(earlier, ANA, "apply").await;
        } else {
            let refused = team.cancels_run(&old).await;
            assert!(matches!(refused, Err(Error::Refused(one)) if one.reason == ErrorCode::RunEnded));
            assert!(team.cancels(earlier, ANA).await.done);
            assert_eq!(team.open_steps(earlier).await, [StepCode::Correct]);
        }
        assert!(has_stop(&team.waiting().await.unwrap()));
    }
}

#[tokio::test]
async fn a_downstream_run_waits_for_the_successor_of_a_replaced_one() {
    let mut team = shop_team(false).await;
    let earlier = team.lands_change(ANA, &[(NETWORK, "size", "2"), (APP, "image", "v2")]).await;
    let later = team.lands_change(CLEO, &[(NETWORK, "zones", "3")]).await;
    team.waits(10).await;
    assert_eq!(number_of(&team.waiting_in(NETWORK).await.unwrap()), later);
    assert_eq!(team.run_for_merge(earlier, &workspace(APP)).status, Status::Proposed);
    team.assert_nothing_is_stopped().await;

    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    let run = team.waiting_in(APP).await.unwrap();
    // `zones` is an output.
    assert_eq!((number_of(&run), reasons(&run)), (earlier, vec!["upstream-changed"]));
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    team.assert_equal_to_main();
}

#[tokio::test]
async fn a_downstream_run_fails_if_the_successor_of_a_replaced_one_is_rejected() {
    let mut team = shop_team(false).await;
    let earlier = team.lands_change(ANA, &[(NETWORK, "size", "2"), (APP, "image", "v2")]).await;
    team.lands_change(CLEO, &[(NETWORK, "zones", "3")]).await;
    assert!(team.decides_in(NETWORK, DAN, Choice::Reject).await);

    let failure = team.run_for_merge(earlier, &workspace(APP)).failure;
    assert_eq!(failure.map(|one| one.reason), Some(FailureReason::EarlierRunFailed));
    assert_eq!(team.value(APP, "image"), "v1");
}

#[tokio::test]
async fn after_a_push_to_the_upstream_workspace_one_command_proposes_both_again() {
    let mut team = shop_team(false).await;
    let number = team.lands_change(ANA, &[(NETWORK, "size", "2"), (APP, "image", "v2")]).await;
    let edits = team.host.get().edit(CLEO, &[(NETWORK, "size", "3")]);
    let commit = team.host.get().push_directly(CLEO, edits);
    team.repeats_job_of_merge(commit).await;
    assert!(team.open_runs().await.is_empty());
    assert_eq!(team.open_steps(number).await.first(), Some(&StepCode::Apply));

    team.says(number, ANA, "apply").await;
    assert!(team.waiting_in(APP).await.is_none());
    while team.approves(DAN).await {}
    team.assert_equal_to_main();
}

#[tokio::test]
async fn a_later_merge_does_not_overtake_the_upstream_run_of_an_earlier_one() {
    let mut team = shop_team(false).await;
    team.lands_change(ANA, &[(NETWORK, "size", "2"), (APP, "image", "v2")]).await;
    let later = team.lands_change(CLEO, &[(APP, "replicas", "3")]).await;
    assert!(team.waiting_in(APP).await.is_none());

    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    assert_eq!(number_of(&team.waiting_in(APP).await.unwrap()), later);
    team.assert_nothing_is_stopped().await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    team.assert_equal_to_main();
}

#[tokio::test]
async fn a_merge_in_both_workspaces_replaces_both_runs_and_keeps_their_order() {
    let mut team = approving_team(true).await;
    team.lands(ANA, BOB).await;
    let later = team.lands(CLEO, BOB).await;
    team.assert_nothing_is_stopped().await;

    for place in [STAGING, 1] {
        let run = team.waiting().await.unwrap();
        assert_eq!((number_of(&run), &run.workspace, reasons(&run)), (later, &workspace(place), vec![]));
        assert!(team.approves(DAN).await);
    }
    assert!(team.has_applied_main());
}

#[tokio::test]
async fn an_older_merge_is_no_way_around_the_order_of_a_later_one() {
    let mut team = approving_team(true).await;
    team.mishaps.insert(workspace(1), Mishap::Fails);
    let earlier = team.lands(ANA, BOB).await;
    while team.approves(DAN).await {}
    team.mishaps.insert(workspace(STAGING), Mishap::Fails);
    team.lands(CLEO, BOB).await;
    assert!(team.approves(DAN).await);

    team.says(earlier, ANA, &format!("apply {}", name(1))).await;
    assert!(team.waiting().await.is_none());
    team.says(earlier, ANA, &format!("apply {} {}", name(STAGING), name(1))).await;
    for place in [STAGING, 1] {
        assert_eq!(team.waiting().await.unwrap().workspace, workspace(place));
        assert!(team.approves(DAN).await);
    }
    assert!(team.has_applied_main());
}

#[tokio::test]
async fn a_crash_during_a_replacement_leaves_one_waiting_run() {
    for call in (1..).step_by(11) {
        let mut team = approving_team(false).await;
        team.lands(ANA, BOB).await;
        let later = team.reviewed_pull_request(CLEO).await;
        team.plans_once = false;
        team.host.get().is_down = true;
        team.merges(&[later], CLEO, Method::Squash).await;
        team.host.get().is_down = false;
        team.world.wait(120);

        team.world.store.fuse.arm(call, call % 2 == 0);
        let deadline = Instant::now() + Duration::from_secs(3600);
        Box::pin(team.world.with_worker(async |worker| {
            // The later merge may come first, and then needs a second look.
            for _ in 0..2 {
                let _ = Worker { forges: &team.host, ..*worker }.reconcile_due(team.world.now(), deadline).await;
            }
        }))
        .await;
        let has_died = team.world.store.fuse.renew();
        team.waits(6).await;

        let statuses = Vec::from_iter(team.world.applies().iter().map(|run| run.status));
        assert_eq!(statuses, [Status::Applied, Status::Canceled, Status::AwaitingApproval], "call {call}");
        team.assert_nothing_is_stopped().await;
        if !has_died {
            assert!(call > 30, "{call}");
            break;
        }
    }
}
