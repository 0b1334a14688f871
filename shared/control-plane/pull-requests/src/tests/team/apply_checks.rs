//! A plan that is older than ten minutes is applied only if a new one has the same changes.

use plangate_api::ErrorCode;
use plangate_base::types::Kind;
use plangate_control::Error;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::gate::{STAGING, Team};
use super::on_merge::on_merge_team;
use super::repository::Resources;
use super::variations::update;
use crate::tests::world::{ANA, BOB, CLEO, DAN, workspace};

impl Team {
    pub(super) fn checks_before_applies(&self) -> Vec<Run> {
        self.world.runs().into_iter().filter(|run| run.checked_run().is_some()).collect()
    }

    /// Bob approves the run that waits, an hour after its plan.
    async fn approves_late(&mut self, meanwhile: Option<Value>) -> Run {
        let run = self.waiting().await.unwrap();
        self.waits(60).await;
        self.service_change = meanwhile.or(self.service_change.take());
        assert!(self.approves(BOB).await);
        self.run(&run.id).await
    }
}

fn resource(kind: &str, actions: &[&str], before: Value, after: Value) -> Value {
    let change = json!({ "actions": actions, "before": before, "after": after, "after_unknown": {} });
    json!({ "address": format!("{kind}.other"), "mode": "managed", "type": kind, "change": change })
}

#[tokio::test]
async fn a_fix_by_hand_or_another_planned_value_stops_an_old_plan() {
    let changes =
        [update("old, with a Deny", "new", false), update("old", "newer", false), update("old", "newer", true)];
    for change in &changes {
        let mut team = on_merge_team(false, false).await;
        let is_secret = change["after_sensitive"]["input"] == true;
        team.service_change = Some(update("old", "new", is_secret));
        let number = team.approved_pull_request().await;
        team.waits(11).await;
        team.service_change = Some(change.clone());
        team.squashes(number).await;

        assert_eq!(
            (team.cause_of_fresh_run(number).await, team.applies.len()),
            (Outdated::OtherChanges, 1),
            "{change}"
        );
        assert!(team.plan_of(number).why_outdated().unwrap().ends_with("terraform_data.service"));
        let fresh = team.waiting().await.unwrap();
        assert_eq!(fresh.pull_request().unwrap().difference.as_ref().unwrap().total, 1, "also for a redacted value");
        assert!(!is_secret || team.world.store.table.items().iter().all(|item| !item.body.contains("newer")));
        assert!(team.approves(BOB).await && team.has_applied_main());
    }
}

#[tokio::test]
async fn a_recent_plan_has_no_check_and_an_old_one_is_applied_after_it() {
    for (minutes, checks) in [(9, 0), (11, 1)] {
        let mut team = on_merge_team(false, false).await;
        let number = team.approved_pull_request().await;
        let approved = team.plan_of(number).plan.unwrap().artifact;
        team.waits(minutes).await;
        team.squashes(number).await;

        let applied = team.plan_of(number);
        assert_eq!((applied.status, applied.plan.unwrap().artifact), (Status::Applied, approved));
        assert_eq!(team.checks_before_applies().len(), checks);
        assert!(team.checks_before_applies().iter().all(|check| check.kind == Kind::PlanOnly));
    }
}

#[tokio::test]
async fn drift_of_other_resources_stops_the_apply_only_with_a_new_severe_or_forbidden_finding() {
    let ssh = json!({ "cidr_ipv4": "0.0.0.0/0", "from_port": 22, "to_port": 22, "ip_protocol": "tcp" });
    let severe = resource("aws_vpc_security_group_ingress_rule", &["create"], Value::Null, ssh);
    let harmless = resource("aws_sqs_queue", &["update"], json!({ "delay_seconds": 5 }), json!({ "delay_seconds": 0 }));
    let forbid = |field: &str, value: &str| json!([{ "name": "no", "message": "not here", field: [value] }]);
    for (further, forbid, is_shown, is_applied) in [
        (&harmless, json!([]), false, true),
        (&harmless, forbid("reasons", "drift-present"), false, true),
        (&harmless, forbid("types", "aws_sqs_queue"), false, false),
        (&severe, json!([]), false, false),
        (&severe, json!([]), true, true),
    ] {
        let mut team = on_merge_team(false, false).await;
        team.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1", "forbid": forbid })).await;
        team.further_change = is_shown.then(|| further.clone());
        let number = team.approved_pull_request().await;
        team.waits(60).await;
        team.drifted_at = Some(team.world.now());
        team.further_change = Some(further.clone());
        team.squashes(number).await;

        let run = team.plan_of(number);
        assert_eq!(run.status == Status::Applied, is_applied, "{further} {forbid}");
        assert_eq!(run.fresh_run().is_some(), !is_applied, "{further} {forbid}");
    }
}

#[tokio::test]
async fn a_check_that_does_not_finish_applies_nothing() {
    let mut team = on_merge_team(false, false).await;
    let number = team.approved_pull_request().await;
    team.waits(60).await;
    team.holds_checks = true;
    team.squashes(number).await;
    team.waits(30).await;
    assert_eq!((team.plan_of(number).status, team.checks_before_applies().len()), (Status::Approved, 1));

    team.cancels_run(&team.checks_before_applies()[0]).await.unwrap();
    team.settle().await;
    assert_eq!((team.cause_of_fresh_run(number).await, team.applies.len()), (Outdated::OtherChanges, 1));
}

#[tokio::test]
async fn a_passed_check_lasts_ten_minutes_from_its_end() {
    for (minutes, checks) in [(9, 1), (11, 2)] {
        let mut team = on_merge_team(false, false).await;
        let number = team.approved_pull_request().await;
        team.waits(60).await;
        team.holds_checks = true;
        team.squashes(number).await;
        team.waits(30).await;

        (team.holds_checks, team.host.get().is_down) = (false, true);
        team.settle().await;
        team.world.wait((minutes - 1) * 60);
        team.host.get().is_down = false;
        team.waits(1).await;
        assert_eq!((team.plan_of(number).status, team.checks_before_applies().len()), (Status::Applied, checks));
    }
}

#[tokio::test]
async fn a_fresh_run_is_checked_in_turn_and_only_a_planned_value_that_differed_before_is_ignored() {
    let stamped = |present: &str, image: &str, at: u8| json!({ "actions": ["update"], "before": { "image": present }, "after": { "image": image, "at": at }, "after_unknown": {} });
    for (last, is_applied) in
        [(stamped("a", "b", 4), true), (stamped("a", "c", 4), false), (stamped("x", "b", 4), false)]
    {
        let mut team = on_merge_team(false, true).await;
        team.service_change = Some(stamped("a", "b", 1));
        let number = team.approved_pull_request().await;
        team.waits(60).await;
        (team.service_change, team.holds_checks) = (Some(stamped("a", "b", 2)), true);
        team.squashes(number).await;
        (team.holds_checks, team.is_stepping) = (false, true);
        team.settle().await;
        (team.service_change, team.is_stepping) = (Some(stamped("a", "b", 3)), false);
        team.settle().await;

        let fresh = team.approves_late(Some(last.clone())).await;
        assert_eq!((&fresh.workspace, fresh.status == Status::Applied), (&workspace(STAGING), is_applied), "{last}");
        if !is_applied {
            // Production follows the whole chain of fresh runs, and a cancel finds its end.
            assert_eq!(team.plan_of(number).status, Status::Proposed);
            assert!(
                matches!(team.cancels_run(&fresh).await, Err(Error::Refused(one)) if one.reason == ErrorCode::RunEnded)
            );
        }
        while team.approves(BOB).await {}
        assert!(team.has_applied_main(), "{last}");
    }
}

#[tokio::test]
async fn a_run_from_the_command_line_is_checked_too_unless_it_is_urgent() {
    for (is_urgent, has_changed) in [(false, false), (false, true), (true, true)] {
        let mut team = on_merge_team(false, false).await;
        team.may_approve("ana", true).await;
        let wanted = &team.estate | &Resources::from([(ANA, 900)]);
        let urgent = is_urgent.then(|| "the shop is down".parse().unwrap());
        team.proposes(ANA, (&workspace(1), &wanted), |request| request.urgent = urgent).await.unwrap();

        let run = team.approves_late(has_changed.then(|| update("by hand", "wanted", false))).await;
        assert_eq!(team.checks_before_applies().len(), usize::from(!is_urgent));
        assert_eq!(run.status == Status::Applied, is_urgent || !has_changed);
        if run.status != Status::Applied {
            assert_eq!(run.fresh_run(), Some(&team.waiting().await.unwrap().id));
            assert!(!team.approves(ANA).await && team.approves(BOB).await);
        }
        assert_eq!(team.estate, wanted);
    }
}

#[tokio::test]
async fn a_workspace_that_plans_after_the_merge_has_no_check() {
    let mut team = Team::new(json!({ "propose_on_merge": true })).await;
    team.lands(CLEO, DAN).await;
    team.waits(30).await;
    assert!(team.decides(BOB, Choice::Approve).await && team.has_applied_main());
    assert_eq!(team.checks_before_applies(), []);
}
