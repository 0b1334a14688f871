//! A plan from before its merge, or one that is older than ten minutes, is applied only if a new one has the same changes.

use plangate_api::ErrorCode;
use plangate_base::types::{Kind, PlanOptions};
use plangate_control::Error;
use plangate_control::memory::MemoryTasks;
use plangate_control::steps::conclude::conclude;
use plangate_control::steps::request_approval::request_approval;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::cases::shows;
use super::gate::{STAGING, Team, told};
use super::on_merge::on_merge_team;
use super::repository::{Method, Resources};
use super::variations::update;
use crate::tests::world::{ANA, BOB, DAN, workspace};

impl Team {
    pub(super) fn checks_of(&self, run: &Run) -> Vec<Run> {
        self.world.runs().into_iter().filter(|check| check.checked_run() == Some(&run.id)).collect()
    }

    /// A workspace without pull requests, in which Ana's run waits for approval. No reconciler has a part in its check.
    async fn with_proposal(options: PlanOptions) -> (Self, Run) {
        let mut team = Self::new(json!({})).await;
        team.configures(1, json!({ "pull_requests": null, "plan_expiry_seconds": 7200 })).await;
        (team.has_service, team.longest_expiry) = (true, 7200);
        let actions = ["read", "propose", "destroy", "target"];
        team.put(DocumentKind::Grant, "ana", json!({ "person": "ana", "workspaces": ["*"], "actions": actions })).await;

        let wanted = Resources::from([(ANA, 900)]);
        let id = team.proposes(ANA, (&workspace(1), &wanted), |request| request.options = options).await.unwrap();
        let run = team.run(&id).await;
        (team, run)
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
    for (change, minutes) in changes.iter().flat_map(|change| [(change, 0), (change, 11)]) {
        let mut team = on_merge_team(false, false).await;
        let is_secret = change["after_sensitive"]["input"] == true;
        team.service_change = Some(update("old", "new", is_secret));
        let number = team.approved_pull_request().await;
        team.waits(minutes).await;
        team.service_change = Some(change.clone());
        team.squashes(number).await;

        assert_eq!(
            (team.cause_of_fresh_run(number).await, team.applies.len()),
            (Outdated::OtherChanges, 1),
            "{change}"
        );
        let why = team.plan_of(number).why_outdated().unwrap().to_owned();
        let fresh = team.waiting().await.unwrap();
        for text in [&why, &fresh.pull_request().unwrap().difference.as_ref().unwrap().named[0]] {
            let (_, cause) = text.split_once("terraform_data.service").unwrap();
            assert_eq!(cause.contains("input"), change["before"]["input"] != "old", "{text}");
        }
        assert_eq!(fresh.pull_request().unwrap().difference.as_ref().unwrap().total, 1, "also for a redacted value");
        assert!(!is_secret || team.world.store.table.items().iter().all(|item| !item.body.contains("newer")));
        assert!(team.approves(BOB).await && team.has_applied_main());
    }
}

#[tokio::test]
async fn a_plan_from_before_its_merge_is_applied_after_a_check_whatever_its_age() {
    for minutes in [0, 11] {
        let mut team = on_merge_team(false, false).await;
        let number = team.approved_pull_request().await;
        team.waits(minutes).await;
        let approved = team.plan_of(number);
        assert_eq!(team.checks_of(&approved), []);
        team.squashes(number).await;

        let applied = team.plan_of(number);
        let [check] = &team.checks_of(&applied)[..] else { panic!("not one check") };
        assert_eq!((check.kind, applied.recheck.as_ref()), (Kind::PlanOnly, Some(&check.id)));
        assert!(check.plan_ordered_at >= applied.on_merge.unwrap().evaluated_at);
        assert_eq!(
            (applied.status, applied.plan.unwrap().artifact),
            (Status::Applied, approved.plan.unwrap().artifact)
        );
    }
}

#[tokio::test]
async fn a_recent_plan_has_no_check_and_an_old_one_is_applied_after_it() {
    for (minutes, checks) in [(9, 0), (11, 1)] {
        let (mut team, run) = Team::with_proposal(PlanOptions::default()).await;
        team.waits(minutes).await;
        assert!(team.approves(BOB).await);

        let applied = team.run(&run.id).await;
        assert_eq!(
            (applied.status, applied.plan.unwrap().artifact),
            (Status::Applied, run.plan.clone().unwrap().artifact)
        );
        assert_eq!(team.checks_of(&run).len(), checks);
        let last_run = team.world.store.table.items().iter().find_map(|item| item.attributes.get("last_run").cloned());
        assert_eq!(last_run, Some(run.id.to_string()), "a check would hide the result of the apply");
    }
}

#[tokio::test]
async fn a_check_and_a_fresh_run_have_the_options_of_the_plan() {
    let addresses = vec!["terraform_data.service".to_owned()];
    let all = [
        PlanOptions { destroy: true, ..PlanOptions::default() },
        PlanOptions { refresh_only: true, ..PlanOptions::default() },
        PlanOptions { replace: addresses.clone(), ..PlanOptions::default() },
        PlanOptions { target: addresses.clone(), ..PlanOptions::default() },
        PlanOptions { exclude: addresses, ..PlanOptions::default() },
    ];
    for (options, has_changed) in all.iter().flat_map(|options| [(options, false), (options, true)]) {
        let (mut team, _) = Team::with_proposal(options.clone()).await;
        let mut run = team.approves_late(has_changed.then(|| update("by hand", "wanted", false))).await;
        assert_eq!(&team.checks_of(&run)[0].options, options);

        if has_changed {
            let fresh = team.waiting().await.unwrap();
            assert_eq!((run.fresh_run(), &fresh.options, team.applies.len()), (Some(&fresh.id), options, 0));
            assert!(told(&fresh).contains(Outdated::OtherChanges.clause()));
            assert!(team.world.workflow.executions.lock().unwrap().contains_key(&fresh.id));
            assert!(team.approves(BOB).await);
            run = team.run(&fresh.id).await;
        }
        assert_eq!(run.status, Status::Applied, "{options:?}");
    }
}

#[tokio::test]
async fn the_end_of_a_check_resumes_its_run_without_a_schedule() {
    for is_canceled in [false, true] {
        let (mut team, _) = Team::with_proposal(PlanOptions::default()).await;
        team.holds_checks = true;
        let run = team.approves_late(None).await;
        let check = team.checks_of(&run).remove(0);
        assert_eq!(run.pending_check(), Some(&check.id));
        assert!(team.world.workflow.executions.lock().unwrap().contains_key(&check.id));

        let resumed = |team: &Team| team.world.workflow.woken.lock().unwrap().iter().any(|token| token == "waits");
        request_approval(&team.world.context(), &run.id, "waits").await.unwrap();
        assert!(!resumed(&team));
        if is_canceled {
            team.cancels_run(&check).await.unwrap();
        } else {
            (team.holds_checks, team.is_stepping) = (false, true);
            team.settle().await;
            conclude(&team.world.context(), &MemoryTasks::default(), &check.id, None, "conclude").await.unwrap();
        }
        assert!(resumed(&team));
    }
}

#[tokio::test]
async fn a_run_that_is_frozen_after_its_check_waits_only_for_the_freeze() {
    let (mut team, _) = Team::with_proposal(PlanOptions::default()).await;
    team.holds_checks = true;
    let run = team.approves_late(None).await;
    request_approval(&team.world.context(), &run.id, "first").await.unwrap();
    assert!(team.run(&run.id).await.pending_check().is_some());

    // The check passes, and the freeze comes before the run's next step.
    (team.holds_checks, team.is_stepping) = (false, true);
    team.settle().await;
    team.freezes(true).await;
    team.is_stepping = false;
    request_approval(&team.world.context(), &run.id, "second").await.unwrap();
    let run = team.run(&run.id).await;
    assert_eq!((run.status, run.pending_check()), (Status::Approved, None));

    team.freezes(false).await;
    assert_eq!((team.run(&run.id).await.status, team.checks_of(&run).len()), (Status::Applied, 1));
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
    let run = team.plan_of(number);
    assert_eq!((run.status, team.checks_of(&run).len()), (Status::Approved, 1));

    team.cancels_run(&team.checks_of(&run)[0]).await.unwrap();
    team.settle().await;
    assert_eq!((team.cause_of_fresh_run(number).await, team.applies.len()), (Outdated::OtherChanges, 1));
}

#[tokio::test]
async fn a_passed_check_lasts_ten_minutes_from_its_start_and_a_slow_one_five_from_its_end() {
    for (duration, delay, checks) in [(2, 7, 1), (2, 9, 2), (30, 4, 1), (30, 6, 2)] {
        let mut team = on_merge_team(false, false).await;
        let number = team.approved_pull_request().await;
        team.holds_checks = true;
        team.squashes(number).await;
        team.waits(duration).await;

        (team.holds_checks, team.host.get().is_down) = (false, true);
        team.settle().await;
        team.world.wait((delay - 1) * 60);
        team.host.get().is_down = false;
        team.waits(1).await;
        let run = team.plan_of(number);
        assert_eq!(
            (run.status, team.checks_of(&run).len()),
            (Status::Applied, checks),
            "{duration} and {delay} minutes"
        );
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
        assert_eq!(team.checks_of(&run).len(), usize::from(!is_urgent));
        assert_eq!(run.status == Status::Applied, is_urgent || !has_changed);
        if run.status != Status::Applied {
            assert_eq!(run.fresh_run(), Some(&team.waiting().await.unwrap().id));
            assert!(!team.approves(ANA).await && team.approves(BOB).await);
        }
        assert_eq!(team.estate, wanted);
    }
}

#[tokio::test]
async fn the_apply_of_a_comment_is_checked_before_and_after_the_merge() {
    for (apply, has_changed) in ["before-merge", "after-merge"].into_iter().flat_map(|one| [(one, false), (one, true)])
    {
        let mut team = Team::new(json!({ "apply": apply })).await;
        team.has_service = true;
        let number = team.opens(ANA).await;
        team.reviews(number, DAN).await;
        if apply == "after-merge" {
            team.merges(&[number], ANA, Method::Squash).await;
        }
        team.says(number, ANA, "apply").await;
        let run = team.waiting().await.unwrap();
        team.waits(30).await;
        team.service_change = has_changed.then(|| update("by hand", "wanted", false));
        assert!(team.decides(BOB, Choice::Approve).await);
        assert_eq!((team.checks_of(&run).len(), team.applies.len()), (1, usize::from(!has_changed)), "{apply}");

        if has_changed {
            shows(&team, number, team.waiting().await.unwrap().id.as_str());
            assert!(team.approves(BOB).await);
        }
        assert_eq!(team.applies.len(), 1, "{apply}");
        shows(&team, number, "Applied");
    }
}
