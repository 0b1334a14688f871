//! `/plangate plan NAME` and `/plangate apply NAME` in a workspace that the pull request does not affect.

use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use crate::tests::team::auto_approval::reasons;
use crate::tests::team::cases::shows;
use crate::tests::team::gate::{Team, has_stop};
use crate::tests::team::repository::Method;
use crate::tests::team::shop::shop_team;
use crate::tests::world::{ANA, APP, BILLING, BOB, CLEO, DAN, EVE, NETWORK, workspace};

impl Team {
    /// Pushes a value to the main branch, and runs the job. No apply follows.
    async fn pushes_budget(&mut self, by: u64, budget: &str) {
        let edits = self.host.get().edit(by, &[(BILLING, "budget", budget)]);
        let commit = self.host.get().push_directly(by, edits);
        self.repeats_job_of_merge(commit).await;
    }

    async fn was_done(&self, number: u64) -> bool {
        self.record_of(number).await.answers.last().unwrap().done
    }
}

#[tokio::test]
async fn an_open_pull_request_plans_and_applies_the_newest_files_of_another_workspace() {
    let mut team = shop_team(true).await;
    // Its own branch is older than the files.
    let number = team.opens_change(ANA, &[(NETWORK, "size", "2")]).await;
    team.host.get().pull(number).facts.title = "Resize the network".to_owned();
    team.pushes_budget(CLEO, "200").await;

    team.says(number, ANA, "plan billing").await;
    let plan = team.side_run(number, BILLING).await.unwrap();
    assert_eq!((plan.status, team.files_of(&plan).await["budget"].as_str()), (Status::Planned, "200"));
    shows(&team, number, plan.id.as_str());

    team.says(number, ANA, "apply billing").await;
    team.reviews(number, BOB).await;
    let run = team.side_run(number, BILLING).await.unwrap();
    assert_eq!((run.status, reasons(&run)), (Status::AwaitingApproval, vec!["commit-unreviewed"]));
    assert_ne!(run.purpose.as_ref().unwrap().message.as_ref().unwrap().subject(), "Resize the network");
    team.decides_on(CLEO, run, Choice::Approve).await;
    assert_eq!(team.value(BILLING, "budget"), "100");
    assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);

    let history = ApplyHistory::load(&team.world.store, &workspace(BILLING)).await.unwrap();
    let spec = plangate_control::documents::known_workspace(&team.world.store, &workspace(BILLING)).await.unwrap();
    assert_eq!((team.value(BILLING, "budget"), history.reserved_for(&spec)), ("200", None));

    // The pull request's own change goes its usual way.
    team.merges(&[number], ANA, Method::Squash).await;
    team.assert_all_is_well();
}

#[tokio::test]
async fn a_command_needs_the_permission_and_a_pull_request_that_is_not_closed() {
    let mut team = shop_team(false).await;
    let number = team.opens_change(ANA, &[(NETWORK, "size", "2")]).await;
    team.pushes_budget(CLEO, "200").await;
    team.grants("bob", &[NETWORK], &["read", "propose"]).await;
    for (by, command) in
        [(EVE, "plan billing"), (BOB, "plan billing"), (BOB, "apply billing"), (ANA, "apply billing --destroy")]
    {
        team.says(number, by, command).await;
        assert!(!team.was_done(number).await && team.side_run(number, BILLING).await.is_none(), "{command}");
    }

    team.says(number, ANA, "apply billing").await;
    team.pushes_change(number, ANA, &[(NETWORK, "size", "3")]).await;
    assert_eq!(team.side_run(number, BILLING).await.unwrap().status, Status::AwaitingApproval);
    team.host.get().pull(number).facts.is_open = false;
    team.webhook(number).await;
    team.says(number, ANA, "apply billing").await;
    assert_eq!(Vec::from_iter(team.side_applies(BILLING).iter().map(|run| run.status)), [Status::Canceled]);
}

#[tokio::test]
async fn a_stopped_merge_keeps_its_finding_and_its_author() {
    let mut team = shop_team(false).await;
    team.lands_change(CLEO, &[(BILLING, "budget", "200")]).await;
    assert!(team.decides_in(BILLING, DAN, Choice::Reject).await);

    let number = team.opens_change(ANA, &[(NETWORK, "size", "2")]).await;
    team.says(number, ANA, "apply billing").await;
    let run = team.side_run(number, BILLING).await.unwrap();
    assert!(has_stop(&run));
    team.decides_on(CLEO, run, Choice::Approve).await;
    assert_eq!(team.value(BILLING, "budget"), "100");
}

#[tokio::test]
async fn a_workspace_gets_no_merge_that_the_one_before_it_lacks() {
    let mut team = shop_team(false).await;
    team.lands_change(CLEO, &[(NETWORK, "size", "2"), (APP, "image", "v2")]).await;
    assert!(team.decides_in(NETWORK, DAN, Choice::Reject).await);

    let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
    team.says(number, ANA, "apply app").await;
    assert!(!team.was_done(number).await && team.side_applies(APP).is_empty());
}

#[tokio::test]
async fn a_reserved_workspace_is_not_applied_from_another_pull_request() {
    let mut team = shop_team(false).await;
    let rules = json!({ "repository": "github.com/Acme/shop", "apply": "before-merge", "require": [] });
    team.configures(BILLING, json!({ "pull_requests": rules })).await;
    let holder = team.opens_change(CLEO, &[(BILLING, "budget", "200")]).await;
    team.says(holder, CLEO, "apply").await;
    assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);

    let number = team.opens_change(ANA, &[(NETWORK, "size", "2")]).await;
    team.says(number, ANA, "apply billing").await;
    assert!(!team.was_done(number).await && team.side_applies(BILLING).is_empty());
    team.says(number, ANA, "plan billing").await;
    assert_eq!(team.files_of(&team.side_run(number, BILLING).await.unwrap()).await["budget"], "100");
}

#[tokio::test]
async fn newer_files_end_a_run_that_waits() {
    let mut team = shop_team(false).await;
    let number = team.opens_change(ANA, &[(NETWORK, "size", "2")]).await;
    team.pushes_budget(CLEO, "200").await;
    team.says(number, ANA, "apply billing").await;
    team.pushes_budget(CLEO, "300").await;
    assert!(team.side_run(number, BILLING).await.unwrap().was_replaced());

    team.says(number, ANA, "apply billing").await;
    assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
    assert_eq!(team.value(BILLING, "budget"), "300");
}
