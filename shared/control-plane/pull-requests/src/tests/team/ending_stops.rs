//! A stop ends when its reason ends, and not before.

use plangate_base::purpose::Purpose;
use plangate_records::run::Choice;

use super::auto_approval::{auto_approval, reasons, releasing_team};
use super::cases::has;
use super::gate::{Mishap, STAGING, Team};
use super::pauses::PAUSED;
use super::repository::{Method, Resources};
use crate::tests::world::{ANA, BOB, DAN, workspace};

impl Team {
    /// The stops that `plangate status` lists.
    pub(super) async fn listed_stops(&self) -> String {
        self.problems(DAN)
            .await
            .into_iter()
            .filter(|problem| problem.state == "stop")
            .map(|problem| problem.text)
            .collect()
    }

    /// Merges a release that is rejected, and then its correction, whose run waits.
    async fn rejects_and_corrects(&mut self) {
        self.configures(1, auto_approval(false)).await;
        let rejected = self.lands(ANA, BOB).await;
        assert!(self.decides(BOB, Choice::Reject).await);
        self.configures(1, auto_approval(true)).await;

        let unwanted = self.resource_of(rejected);
        self.host.get().removes = Some(unwanted);
        self.lands(ANA, BOB).await;
        assert_eq!(reasons(&self.waiting().await.unwrap()), ["stopped-change", PAUSED]);
    }
}

#[tokio::test]
async fn approving_the_correction_of_a_rejected_merge_ends_its_stop() {
    let mut team = releasing_team(false).await;
    team.rejects_and_corrects().await;
    team.pushes_readme(ANA).await;
    assert!(team.approves(BOB).await);
    assert_eq!(team.listed_stops().await, "");
    team.release_is_auto_approved().await;
}

#[tokio::test]
async fn approving_an_older_commit_does_not_end_it() {
    let mut team = releasing_team(false).await;
    team.rejects_and_corrects().await;
    team.approves_without_task(BOB).await;
    team.lands(ANA, BOB).await;
    team.lets_apply_begin().await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["stopped-change", PAUSED]);
}

#[tokio::test]
async fn approving_the_head_of_the_branch_from_the_cli_ends_it_too() {
    let mut team = releasing_team(false).await;
    team.rejects_and_corrects().await;
    team.waits(61).await;
    let commit = team.host.get().tip();
    let resources = team.host.get().resources(&commit);
    let purpose = Some(Purpose { commit: Some(commit), ..Purpose::default() });
    team.proposes(ANA, (&workspace(1), &resources), |request| request.purpose = purpose).await.unwrap();
    assert!(team.approves(BOB).await);
    team.release_is_auto_approved().await;
}

#[tokio::test]
async fn an_approved_correction_from_the_cli_leaves_only_the_typo_stopped() {
    let mut team = releasing_team(false).await;
    let proposes = async |team: &mut Team, resource: usize| {
        let resources = &team.estate | &Resources::from([(ANA, resource)]);
        team.proposes(ANA, (&workspace(1), &resources), |_| {}).await.unwrap();
    };
    team.configures(1, auto_approval(false)).await;
    proposes(&mut team, 900).await;
    assert!(team.decides(BOB, Choice::Reject).await);
    team.configures(1, auto_approval(true)).await;
    proposes(&mut team, 901).await;
    assert!(team.approves(BOB).await);

    proposes(&mut team, 902).await;
    assert_eq!((team.estate.len(), team.listed_stops().await.as_str()), (3, ""));
    proposes(&mut team, 900).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["stopped-change"]);
}

#[tokio::test]
async fn a_merge_after_a_hotfix_is_a_rollback_only_if_the_branch_lacks_the_hotfix() {
    for is_merged in [true, false] {
        let mut team = releasing_team(false).await;
        team.may_approve("ana", true).await;
        let number = team.reviewed_pull_request(ANA).await;
        let fixed = &team.estate | &Resources::from([team.resource_of(number)]);
        team.proposes(ANA, (&workspace(1), &fixed), |request| request.urgent = "the shop is down".parse().ok())
            .await
            .unwrap();
        assert!(team.approves(BOB).await);

        if is_merged {
            team.merges(&[number], ANA, Method::Squash).await;
            team.release_is_auto_approved().await;
        } else {
            team.lands(BOB, ANA).await;
            assert!(team.waiting().await.unwrap().is_rollback());
        }
    }
}

#[tokio::test]
async fn a_later_apply_in_staging_ends_the_stop_in_production() {
    for is_repeated in [true, false] {
        let mut team = releasing_team(true).await;
        team.mishaps.insert(workspace(STAGING), Mishap::Fails);
        let number = team.lands(ANA, BOB).await;
        has(&team.listed_stops().await, "did not succeed in");

        if is_repeated {
            team.says(number, ANA, "apply").await;
        } else {
            // The third pull request would not affect staging.
            team.opens(BOB).await;
            team.lands(ANA, BOB).await;
        }
        // The failed apply has paused both workspaces, but production shows no stop.
        while let Some(run) = team.waiting().await {
            assert!(run.workspace == workspace(STAGING) || reasons(&run) == [PAUSED], "{:?}", reasons(&run));
            assert!(team.approves(DAN).await);
        }
        assert!(team.has_applied_main());
        assert_eq!(team.listed_stops().await, "");
    }
}
