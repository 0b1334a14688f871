//! What pauses a workspace, where else, and what resumes it.

use plangate_base::purpose::Purpose;
use plangate_base::types::Kind;
use plangate_control::table::keys::NEWS;
use plangate_control::workspaces::news::{News, NewsEvent};
use plangate_control::workspaces::pauses::WorkspacePause;
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use serde_json::json;

use super::auto_approval::{auto_approval, reasons, releasing_team};
use super::gate::{Mishap, STAGING, Team};
use super::repository::{Method, REVERT_IN_STAGING, Resources};
use crate::tests::world::{ANA, BOB, CLEO, DAN, World, workspace};

pub(super) const PAUSED: &str = "workspace-paused";

pub(super) async fn is_paused(world: &World, place: u8) -> bool {
    WorkspacePause::load(&world.store, &workspace(place)).await.unwrap().latest().is_some()
}

impl Team {
    /// Whether staging and production are paused.
    pub(super) async fn pauses(&self) -> [bool; 2] {
        [is_paused(&self.world, STAGING).await, is_paused(&self.world, 1).await]
    }

    /// The news that Slack gets.
    pub(super) fn news(&self) -> Vec<News> {
        let items = self.world.store.table.items().into_iter().filter(|item| item.key.sk.starts_with(NEWS));
        items.map(|item| serde_json::from_str(&item.body).unwrap()).collect()
    }

    pub(super) async fn adds_channel(&mut self, place: u8) {
        self.configures(place, json!({ "slack": { "channel": "C0123456789" } })).await;
    }

    /// Merges a release that waits for a person in `place`, and returns that run.
    pub(super) async fn release_waits_in(&mut self, place: u8) -> Run {
        self.configures(place, auto_approval(false)).await;
        self.lands(ANA, BOB).await;
        let run = self.waiting().await.unwrap();
        self.configures(place, auto_approval(true)).await;
        run
    }

    async fn fixes_urgently(&mut self, place: u8) {
        self.may_approve("bob", true).await;
        let fixed = self.estate_of(&workspace(place)) | &Resources::from([(BOB, 900)]);
        let id = workspace(place);
        let urgent = self.proposes(BOB, (&id, &fixed), |request| request.urgent = "it is down".parse().ok());
        let run = urgent.await.unwrap();
        assert!(self.decides_on(DAN, self.run(&run).await, Choice::Approve).await);
    }

    async fn proposes_head(&mut self, kind: Kind) {
        let commit = self.host.get().tip();
        let resources = self.host.get().resources(&commit);
        let purpose = Some(Purpose { commit: Some(commit), ..Purpose::default() });
        let production = workspace(1);
        let proposed = self.proposes(ANA, (&production, &resources), |request| {
            (request.purpose, request.kind) = (purpose, kind);
        });
        proposed.await.unwrap();
    }
}

pub(super) async fn two_environments() -> Team {
    let team = releasing_team(true).await;
    team.host.get().has_equal_environments = true;
    team
}

#[tokio::test]
async fn each_event_in_staging_pauses_both_environments_until_each_has_an_approved_head() {
    for event in ["reject", "cancel", "rollback", "urgent", "failure"] {
        let mut team = two_environments().await;
        match event {
            "reject" => {
                let run = team.release_waits_in(STAGING).await;
                assert!(team.decides_on(BOB, run, Choice::Reject).await);
            }
            "cancel" => {
                team.release_waits_in(STAGING).await;
                team.says(2, ANA, "cancel production").await;
            }
            "rollback" => {
                team.release_is_auto_approved().await;
                team.rolls_back(STAGING).await;
            }
            "urgent" => team.fixes_urgently(STAGING).await,
            _ => {
                team.mishaps.insert(workspace(STAGING), Mishap::Fails);
                team.lands(ANA, BOB).await;
            }
        }
        assert_eq!(team.pauses().await, [true, true], "{event}");

        team.lands(ANA, BOB).await;
        for expected in [[false, true], [false, false]] {
            assert!(reasons(&team.waiting().await.unwrap()).contains(&PAUSED), "{event}");
            assert!(team.approves(DAN).await);
            assert_eq!(team.pauses().await, expected, "{event}");
        }
        team.release_is_auto_approved().await;
    }
}

#[tokio::test]
async fn an_event_in_production_leaves_staging_following() {
    let mut team = two_environments().await;
    team.release_is_auto_approved().await;
    team.rolls_back(1).await;
    assert_eq!(team.pauses().await, [false, true]);
}

#[tokio::test]
async fn an_expiry_or_the_rejection_of_an_unmerged_change_pauses_nothing() {
    let mut team = two_environments().await;
    team.release_waits_in(STAGING).await;
    team.waits(61).await;

    team.configures(STAGING, auto_approval(false)).await;
    team.proposes(ANA, (&workspace(STAGING), &[(ANA, 900)].into()), |_| {}).await.unwrap();
    assert!(team.decides(BOB, Choice::Reject).await);
    assert_eq!(team.pauses().await, [false, false]);
}

#[tokio::test]
async fn a_rollback_in_staging_holds_back_a_run_that_never_waited_for_staging() {
    let mut team = two_environments().await;
    team.release_waits_in(1).await;
    team.configures(1, auto_approval(false)).await;
    team.approves_without_task(DAN).await;
    team.lands(ANA, BOB).await;
    team.lets_apply_begin().await;
    assert_eq!(team.waiting().await.unwrap().after, []);
    team.rolls_back(STAGING).await;

    let run = team.waiting().await.unwrap();
    assert_eq!(reasons(&run), ["upstream-changed"]);
    let comparisons = plangate_control::workspaces::upstream_comparisons::find(&team.world.store, &run).await;
    assert_eq!(comparisons.unwrap(), []);
}

#[tokio::test]
async fn a_change_that_is_reverted_in_staging_only_does_not_reach_production_with_the_next_release() {
    let mut team = two_environments().await;
    team.release_waits_in(1).await;
    team.waits(61).await;
    let revert = [(REVERT_IN_STAGING, team.resource_of(2).1)].into();
    let number = team.host.get().open_with(BOB, revert);
    team.reviews(number, DAN).await;
    team.merges(&[number], BOB, Method::Squash).await;

    team.lands(ANA, BOB).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["upstream-changed"]);
    assert_eq!(team.pauses().await, [false, false]);
}

#[tokio::test]
async fn a_pause_stops_a_run_during_its_review_and_after_its_auto_approval() {
    // The first run needs a person, so the later merge replaces it.
    for (steps, expected) in [(1, Status::Canceled), (2, Status::Failed)] {
        let mut team = releasing_team(false).await;
        team.is_stepping = true;
        team.lands(ANA, BOB).await;
        let later = team.lands(CLEO, BOB).await;
        for _ in 0..steps {
            assert!(team.step(vec![team.last_production_run()]).await);
        }
        team.says(later, CLEO, "cancel").await;
        team.is_stepping = false;
        team.settle().await;

        let run = team.last_production_run();
        assert_eq!((run.status, team.estate.len()), (expected, 1));
        assert!(run.failure.is_none_or(|failure| failure.reason == FailureReason::ApprovalsLapsed));
    }
}

#[tokio::test]
async fn only_the_pipelines_plan_of_the_head_without_changes_resumes() {
    for planner in ["pipeline", "ana"] {
        let mut team = releasing_team(false).await;
        let run = team.release_waits_in(1).await;
        assert!(team.decides_on(BOB, run, Choice::Reject).await);
        let revert = team.pushes_revert(BOB, team.resource_of(2));
        team.proposes_head(Kind::PlanOnly).await;
        assert!(is_paused(&team.world, 1).await, "a person's own plan");

        team.planner = planner;
        team.repeats_job_of_merge(revert).await;
        assert_eq!(is_paused(&team.world, 1).await, planner != "pipeline");
    }
}

#[tokio::test]
async fn a_plan_from_before_the_cause_does_not_resume_and_a_repeated_job_does_even_days_later() {
    let mut team = two_environments().await;
    let head = team.host.get().tip();
    team.repeats_job_of_merge(head.clone()).await;
    team.fixes_urgently(STAGING).await;
    team.webhook(1).await;
    assert_eq!(team.pauses().await, [true, true]);

    team.waits(3 * 24 * 60).await;
    team.repeats_job_of_merge(head).await;
    assert_eq!(team.pauses().await, [true, false]);
}

#[tokio::test]
async fn a_commit_from_before_the_revert_that_resumed_is_not_auto_approved() {
    let mut team = releasing_team(false).await;
    let rejected = team.release_waits_in(1).await;
    assert!(team.decides_on(BOB, rejected.clone(), Choice::Reject).await);
    let unwanted = team.resource_of(2);
    let revert = team.host.get().open_with(BOB, Resources::new());
    team.reviews(revert, DAN).await;
    team.host.get().removes = Some(unwanted);
    team.merges(&[revert], BOB, Method::Squash).await;
    assert!(!is_paused(&team.world, 1).await);

    let resources = team.resources_of(&rejected).await;
    let purpose = rejected.purpose.as_deref().cloned();
    team.proposes(ANA, (&workspace(1), &resources), |request| request.purpose = purpose).await.unwrap();
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["stopped-change", PAUSED]);
    team.waits(61).await;
    team.release_is_auto_approved().await;
}

#[tokio::test]
async fn an_approved_run_resumes_only_if_it_has_the_head_and_has_shown_the_latest_cause() {
    let mut team = two_environments().await;
    team.fixes_urgently(STAGING).await;
    team.lands(ANA, BOB).await;
    team.approves_without_task(DAN).await;
    team.lands(ANA, BOB).await;
    team.lets_apply_begin().await;
    assert_eq!(team.pauses().await, [true, true], "it was not the head");

    assert!(team.approves(DAN).await);
    team.is_stepping = true;
    assert!(team.approves(DAN).await && team.step(vec![team.last_production_run()]).await);
    team.may_approve("bob", true).await;
    let urgent = |request: &mut plangate_api::ProposeRequest| request.urgent = "it is down".parse().ok();
    let fix = team.proposes(BOB, (&workspace(STAGING), &[(BOB, 901)].into()), urgent).await.unwrap();
    while team.step(vec![team.run(&fix).await]).await || team.approves(DAN).await {}
    team.is_stepping = false;
    team.settle().await;
    assert!(team.has_applied_main());
    assert_eq!(team.pauses().await, [true, true], "the fix came after the approval");
}

#[tokio::test]
async fn the_head_resumes_also_from_the_cli() {
    let mut team = releasing_team(false).await;
    team.release_is_auto_approved().await;
    team.rolls_back(1).await;
    team.proposes_head(Kind::Applicable).await;
    assert!(team.approves(DAN).await);
    assert!(!is_paused(&team.world, 1).await);
}

#[tokio::test]
async fn without_a_branch_only_an_approved_ordinary_run_resumes() {
    let mut team = releasing_team(false).await;
    team.release_is_auto_approved().await;
    team.configures(1, json!({ "pull_requests": null })).await;
    team.rolls_back(1).await;
    team.fixes_urgently(1).await;
    let unchanged = team.estate.clone();
    team.proposes(ANA, (&workspace(1), &unchanged), |_| {}).await.unwrap();
    assert!(is_paused(&team.world, 1).await);

    for resource in [901, 902] {
        let resources = &team.estate | &Resources::from([(ANA, resource)]);
        team.proposes(ANA, (&workspace(1), &resources), |_| {}).await.unwrap();
        // The stop of the rollback outlives the pause.
        assert_eq!(reasons(&team.waiting().await.unwrap()).contains(&PAUSED), resource == 901);
        assert!(team.approves(DAN).await);
        assert_eq!((&team.estate, is_paused(&team.world, 1).await), (&resources, false));
    }
}

#[tokio::test]
async fn a_dismissal_ends_one_cause_in_one_workspace_and_not_for_those_behind_it() {
    let mut team = two_environments().await;
    team.release_is_auto_approved().await;
    team.rolls_back(STAGING).await;
    let steps = async |team: &Team, reader| {
        let problems = team.problems(reader).await.into_iter().filter(|problem| problem.state == "paused");
        Vec::from_iter(problems.flat_map(|problem| problem.steps))
    };
    let in_production = steps(&team, DAN).await.pop().unwrap();
    assert_eq!(in_production.workspace, workspace(1));

    for behind_it in [ANA, BOB] {
        assert_eq!(steps(&team, behind_it).await, []);
        assert!(team.takes(behind_it, &in_production).await.is_err());
    }
    team.takes(DAN, &in_production).await.unwrap();
    assert_eq!(team.pauses().await, [true, false]);
    assert!(team.world.store.table.all_events().iter().any(|event| event.bytes.contains("pause-cause-ended")));
}

#[tokio::test]
async fn slack_and_status_name_only_workspaces_with_auto_approval() {
    let mut team = two_environments().await;
    team.release_is_auto_approved().await;
    team.configures(STAGING, auto_approval(false)).await;
    team.adds_channel(STAGING).await;
    team.adds_channel(1).await;
    team.rolls_back(STAGING).await;

    let news = team.news();
    assert!(matches!(news[0].event, NewsEvent::Paused { .. }));
    assert!(news.iter().all(|one| one.workspaces == [workspace(1)] && one.topic == news[0].topic), "{news:?}");
    assert_eq!(team.problems(DAN).await.iter().filter(|problem| problem.state == "paused").count(), 1);

    team.lands(ANA, BOB).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["stopped-change"]);
    assert!(team.approves(DAN).await);
    assert_eq!(team.pauses().await, [false, true]);
}

#[tokio::test]
async fn a_change_without_a_report_pauses_what_comes_after_and_no_reader_of_outputs() {
    let mut team = two_environments().await;
    team.world.assign(3, json!({})).await;
    team.configures(STAGING, json!({ "output_readers": [workspace(3)] })).await;
    team.fixes_urgently(STAGING).await;
    assert_eq!([is_paused(&team.world, 1).await, is_paused(&team.world, 3).await], [true, false]);
}

#[tokio::test]
async fn the_rollback_of_a_change_for_staging_alone_leaves_production_following() {
    let mut team = two_environments().await;
    let revert = [(REVERT_IN_STAGING, team.resource_of(1).1)].into();
    let number = team.host.get().open_with(BOB, revert);
    team.reviews(number, CLEO).await;
    team.merges(&[number], BOB, Method::Squash).await;
    team.approves(DAN).await;
    team.rolls_back(STAGING).await;
    assert_eq!(team.pauses().await, [true, false]);
}
