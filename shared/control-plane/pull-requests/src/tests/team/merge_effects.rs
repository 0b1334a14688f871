//! The comment and the statuses say truly what a merge starts.

use plangate_control::actions::report::put_report;
use plangate_records::pull_request::PullRequestId;
use serde_json::json;

use super::cases::{has, shows};
use super::gate::Team;
use super::repository::Method;
use crate::tests::world::{ANA, BOB, id, workspace};

#[tokio::test]
async fn only_a_merge_that_proposes_the_apply_promises_it_and_none_is_green_until_it_is_applied() {
    for (propose_on_merge, is_canceled) in [(true, false), (false, false), (true, true)] {
        let mut team = Team::new(json!({ "propose_on_merge": propose_on_merge })).await;
        let number = team.reviewed_pull_request(ANA).await;
        if is_canceled {
            team.says(number, ANA, "cancel").await;
        }
        let proposes = propose_on_merge && !is_canceled;
        {
            let repository = team.host.get();
            let comment = &repository.pulls[&number].shown;
            assert!(repository.passes(number));
            assert_eq!(comment.contains("The merge makes a new plan"), proposes, "{comment}");
            assert_eq!(comment.contains("starts no apply"), !proposes, "{comment}");
            for status in [&repository.status(number), &repository.overall(number).summary] {
                assert_eq!(status.contains("starts no apply"), !proposes, "{status}");
            }
        }

        team.merges(&[number], ANA, Method::Squash).await;
        assert_eq!((team.waiting().await.is_some(), team.host.get().passes(number)), (proposes, false));
        if !propose_on_merge {
            has(&team.host.get().status(number), "`/plangate apply test`");
            shows(&team, number, "The merge has started no apply");
        }
        if !proposes {
            assert!(team.offers_apply(number));
            team.says(number, ANA, "apply test").await;
        }
        assert!(team.approves(BOB).await && team.has_applied_main() && team.host.get().passes(number));
    }
}

#[tokio::test]
async fn a_merge_into_another_branch_promises_nothing() {
    let mut team = Team::new(json!({ "propose_on_merge": true })).await;
    let number = team.opens(ANA).await;
    team.host.get().pull(number).facts.target_branch = "develop".to_owned();
    team.pushes(number, ANA).await;
    let comment = team.host.get().pull(number).shown.clone();
    assert!(comment.contains("starts no apply") && !comment.contains("Next"), "{comment}");
    has(&team.host.get().status(number), "Plan only");
}

#[tokio::test]
async fn after_side_by_side_mode_only_new_merges_are_proposed() {
    let mut team = Team::new(json!({ "propose_on_merge": true })).await;
    team.configures(1, json!({ "beside": { "bucket": "states", "key": "a.tfstate", "region": "us-west-2" } })).await;
    let earlier = team.lands(ANA, BOB).await;
    assert!(team.host.get().passes(earlier) && team.world.applies().is_empty());

    team.configures(1, json!({ "beside": null })).await;
    team.webhook(earlier).await;
    assert!(team.world.applies().is_empty() && !team.host.get().pull(earlier).shown.contains("Newest commands"));
    let later = team.lands(ANA, BOB).await;
    shows(&team, later, "Newest commands");
}

#[tokio::test]
async fn the_check_of_the_pull_request_that_adds_the_settings_ends_with_its_job() {
    for (on_main, on_head) in [(false, true), (true, true), (false, false)] {
        let mut team = Team::new(json!({})).await;
        let number = team.host.get().open(ANA);
        team.host.get().push(number, ANA);
        let head = team.host.get().pull(number).facts.head.clone();
        let revisions = on_main.then(|| "main".to_owned()).into_iter().chain(on_head.then(|| head.to_string()));
        team.host.get().with_settings.extend(revisions);
        team.webhook(number).await;
        assert!(!team.host.get().passes(number));

        let workspaces = json!([{ "workspace": workspace(1), "folder": "", "result": { "kind": "unaffected" } }]);
        let report =
            json!({ "pull_request": PullRequestId { number, ..id() }, "commit": head, "workspaces": workspaces });
        let report = serde_json::from_value(report).unwrap();
        put_report(&team.world.context(), &team.world.pipeline().await, &report).await.unwrap();
        team.waits(20).await;
        let repository = team.host.get();
        assert!(repository.passes(number) && repository.pulls[&number].shown.is_empty());
        assert_eq!(repository.overall(number).summary.contains("Plans begin after this merge"), on_head && !on_main);
    }
}
