//! An approver's review is one approval of the plan that the merge applies. Each test breaks one condition of that.

use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::{Outdated, ReviewGap};
use plangate_records::run::{Choice, Surface};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::auto_approval::{auto_approval, reasons};
use super::gate::{Mishap, Team};
use super::on_merge::{DAY, on_merge_team};
use super::repository::Method;
use super::variations::update;
use crate::tests::world::{ANA, BOB, CLEO, DAN, EVE, workspace};

impl Team {
    /// Ana merges. Returns whether the pull request's own plan was applied, without another decision.
    async fn is_applied_by_merge(&mut self, number: u64) -> bool {
        self.squashes(number).await;
        self.plan_of(number).status == Status::Applied
    }

    fn review_gap(&self, number: u64) -> Option<ReviewGap> {
        self.plan_of(number).on_merge.unwrap().review_gap
    }
}

#[tokio::test]
async fn one_review_approves_staging_and_production_whoever_merges() {
    for merger in [ANA, BOB] {
        let mut team = on_merge_team(true, true).await;
        let before = team.world.runs().len();
        let number = team.opens(ANA).await;
        team.reviews(number, BOB).await;
        assert!(team.plan_of(number).has_enough_approvals());
        team.merges(&[number], merger, Method::Squash).await;

        let decision = team.plan_of(number).decision.unwrap();
        assert_eq!((decision.by.name(), decision.surface), ("bob", Surface::PullRequest));
        // A plan and a check in each workspace.
        assert!(team.has_applied_main() && team.world.runs().len() == before + 4);
    }
}

#[tokio::test]
async fn a_review_covers_a_finding_about_the_change() {
    let mut team = on_merge_team(true, false).await;
    team.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1", "max_changes": { "total": 0 } }))
        .await;
    let number = team.reviewed_pull_request(ANA).await;
    assert_eq!(reasons(&team.plan_of(number)), ["change-count-exceeded"]);
    assert!(team.is_applied_by_merge(number).await);
}

#[tokio::test]
async fn a_review_needs_the_installation_the_workspace_and_an_approver() {
    let mut team = on_merge_team(false, false).await;
    let number = team.reviewed_pull_request(ANA).await;
    assert!(!team.is_applied_by_merge(number).await);

    let mut team = on_merge_team(true, false).await;
    team.world.decisions.pull_requests = false;
    let number = team.reviewed_pull_request(ANA).await;
    assert!(!team.is_applied_by_merge(number).await);

    let mut team = on_merge_team(true, false).await;
    let number = team.opens(ANA).await;
    team.reviews(number, EVE).await;
    assert!(!team.is_applied_by_merge(number).await && team.waiting().await.is_some());
}

#[tokio::test]
async fn a_review_counts_only_after_the_unedited_comment_showed_that_plan() {
    for event in ["same plan before", "same plan after", "other plan before", "edit"] {
        let mut team = on_merge_team(true, false).await;
        let number = team.opens(ANA).await;
        if event.ends_with("before") {
            team.service_change = event.starts_with("other").then(|| update("a", "b", false));
            team.says(number, ANA, "plan").await;
        }
        team.reviews(number, BOB).await;
        match event {
            "same plan after" => team.reruns_job(number).await,
            "edit" => team.edits_comment(number),
            _ => {}
        }
        assert_eq!(team.is_applied_by_merge(number).await, event.starts_with("same"), "{event}");
        team.approves(BOB).await;
        assert_eq!(team.plan_of(number).status, Status::Applied, "{event}");
    }
}

#[tokio::test]
async fn a_review_in_the_same_second_as_the_plan_is_too_early() {
    for seconds in [0, 1] {
        let mut team = on_merge_team(true, false).await;
        let number = team.opens(ANA).await;
        let shown_at = team.host.get().pull(number).last_edit.unwrap().at;
        team.reviews(number, BOB).await;
        team.host.get().pull(number).approved_at = Some(shown_at.plus_seconds(seconds));
        assert_eq!(team.is_applied_by_merge(number).await, seconds == 1);
    }
}

#[tokio::test]
async fn a_review_does_not_count_for_a_plan_that_the_comment_has_no_room_for() {
    let mut team = on_merge_team(true, false).await;
    let lines = Vec::from_iter((0..2_500).map(|line| format!("line {line} of a long list of settings")));
    team.service_change = Some(update("", &lines.join("\n"), false));
    let number = team.reviewed_pull_request(ANA).await;
    assert!(!team.is_applied_by_merge(number).await);
}

#[tokio::test]
async fn a_review_does_not_count_for_a_commit_whose_plans_were_not_all_recorded() {
    for event in ["nothing", "the setting was off", "the commit came back"] {
        let mut team = on_merge_team(true, false).await;
        let number = team.opens(ANA).await;
        if event == "the setting was off" {
            for apply in ["after-merge", "on-merge"] {
                let rules = json!({ "repository": "github.com/Acme/shop", "apply": apply, "decide": true });
                team.configures(1, json!({ "pull_requests": rules })).await;
                team.webhook(number).await;
            }
        } else if event == "the commit came back" {
            let first = team.host.get().pull(number).clone();
            team.pushes(number, ANA).await;
            *team.host.get().pull(number) = first;
        }
        team.reruns_job(number).await;
        team.reviews(number, BOB).await;
        assert_eq!(team.is_applied_by_merge(number).await, event == "nothing", "{event}");
    }
}

#[tokio::test]
async fn a_dismissed_review_is_no_approval_before_or_after_the_decision() {
    for is_decided in [false, true] {
        let mut team = on_merge_team(true, false).await;
        let rules = json!({ "repository": "github.com/Acme/shop", "apply": "on-merge", "decide": true, "require": [] });
        team.configures(1, json!({ "pull_requests": rules })).await;
        let number = team.reviewed_pull_request(ANA).await;
        if is_decided {
            team.is_stepping = true;
            team.squashes(number).await;
            team.host.get().is_down = true;
            assert!(team.step(vec![team.plan_of(number)]).await);
            assert_eq!(team.plan_of(number).status, Status::Approved);
        }

        team.host.get().pull(number).approval = None;
        team.is_stepping = false;
        if is_decided {
            team.forge_returns().await;
            assert_eq!(team.cause_of_fresh_run(number).await, Outdated::ReviewLapsed);
        } else {
            assert!(!team.is_applied_by_merge(number).await);
        }
        assert!(team.applies.len() == 1 && team.approves(BOB).await && team.has_applied_main());
    }
}

#[tokio::test]
async fn the_counts_and_groups_of_the_policy_hold() {
    for (second, is_enough) in [(None, false), (Some(DAN), false), (Some(BOB), false), (Some(CLEO), true)] {
        let mut team = on_merge_team(true, false).await;
        team.world.put(DocumentKind::Group, "security", json!({ "members": ["cleo"] })).await;
        let reasons = ["change-count-exceeded"];
        let approvals = json!([{ "reasons": reasons, "people": 2 }, { "reasons": reasons, "group": "security" }]);
        let policy = json!({ "schema": "plangate.policy.v1", "max_changes": { "total": 0 }, "approvals": approvals });
        team.put(DocumentKind::Policy, "default", policy).await;
        let number = team.reviewed_pull_request(ANA).await;
        if let Some(second) = second {
            team.decides_before_merge(number, second, Choice::Approve).await;
        }
        assert_eq!(team.is_applied_by_merge(number).await, is_enough, "{second:?}");

        // The review still counts for what is missing.
        team.approves(CLEO).await;
        assert_eq!(team.plan_of(number).status, Status::Applied, "{second:?}");
    }
}

#[tokio::test]
async fn what_a_review_never_covers_can_be_approved_before_the_merge() {
    for gap in [ReviewGap::ManagesGate, ReviewGap::Critical, ReviewGap::Paused] {
        for is_approved in [false, true] {
            let mut team = on_merge_team(true, false).await;
            match gap {
                ReviewGap::ManagesGate => team.configures(1, json!({ "manages_gate": true })).await,
                ReviewGap::Critical => team.opens_ssh(),
                _ => team.fails_an_apply().await,
            }
            let number = team.reviewed_pull_request(ANA).await;
            assert_eq!(team.review_gap(number), Some(gap));
            if is_approved {
                team.decides_before_merge(number, BOB, Choice::Approve).await;
            }
            assert_eq!(
                team.is_applied_by_merge(number).await,
                is_approved,
                "{gap}: {:?}",
                team.plan_of(number).findings()
            );
        }
    }
}

#[tokio::test]
async fn a_review_covers_no_signature() {
    for gap in [None, Some(ReviewGap::Signed)] {
        let mut team = on_merge_team(true, false).await;
        team.changes_an_instance(false);
        if gap == Some(ReviewGap::Signed) {
            team.requires_signatures();
        }
        let number = team.reviewed_pull_request(ANA).await;
        assert_eq!(team.review_gap(number), gap);
        assert_eq!(team.is_applied_by_merge(number).await, gap.is_none());
    }
}

#[tokio::test]
async fn a_review_covers_redacted_values_if_the_comment_said_that_there_are_some() {
    for case in ["none", "value", "key"] {
        let mut team = on_merge_team(true, false).await;
        team.changes_an_instance(case == "key");
        if case != "key" {
            team.service_change = Some(update("old secret", "new secret", case != "none"));
        }
        let number = team.reviewed_pull_request(ANA).await;
        assert_eq!(team.host.get().pull(number).shown.contains("values are redacted"), case != "none", "{case}");
        assert!(team.is_applied_by_merge(number).await, "{case}");
    }
}

impl Team {
    /// From now on, each plan opens port 22 to the internet.
    pub(super) fn opens_ssh(&mut self) {
        self.further_change = Some(json!({
            "address": "aws_vpc_security_group_ingress_rule.ssh", "mode": "managed", "type": "aws_vpc_security_group_ingress_rule",
            "change": { "actions": ["create"], "before": null, "after_unknown": {},
                "after": { "cidr_ipv4": "0.0.0.0/0", "from_port": 22, "to_port": 22, "ip_protocol": "tcp" } },
        }));
    }

    async fn fails_an_apply(&mut self) {
        self.mishaps.insert(workspace(1), Mishap::Fails);
        self.lands(ANA, BOB).await;
    }
}

#[tokio::test]
async fn a_review_does_not_cover_another_unapplied_merge() {
    let mut team = on_merge_team(true, false).await;
    team.world.decisions.pull_requests = false;
    team.lands(CLEO, BOB).await;
    team.waits(DAY + 1).await;
    team.world.decisions.pull_requests = true;

    let number = team.reviewed_pull_request(ANA).await;
    assert!(!team.is_applied_by_merge(number).await);
    assert_eq!((team.review_gap(number), team.applies.len()), (Some(ReviewGap::OtherMerge), 1));
}

#[tokio::test]
async fn a_review_from_before_a_withdrawal_does_not_bring_the_change_back() {
    let mut team = on_merge_team(true, false).await;
    team.configures(1, auto_approval(true)).await;
    let canceled = team.opens(CLEO).await;
    let own = team.host.get().pull(canceled).own.clone();
    let number = team.host.get().open_with(ANA, own);
    team.reruns_job(number).await;
    team.reviews(number, BOB).await;
    team.decides_before_merge(canceled, DAN, Choice::Reject).await;

    assert!(!team.is_applied_by_merge(number).await);
    assert!(reasons(&team.waiting().await.unwrap()).contains(&"stopped-change"));
}
