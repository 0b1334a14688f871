//! A move brings no stopped change back, and the stop follows it.

use plangate_api::ChangeState;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use serde_json::{Value, json};

use super::gate::{Team, has_stop};
use super::on_merge::on_merge_team;
use super::variations::update;
use crate::tests::world::{ANA, BOB, CLEO, DAN, workspace};

fn resource(name: &str, previous: Option<&str>, change: Value) -> Value {
    let address = |name| format!("terraform_data.{name}");
    let mut row = json!({ "address": address(name), "mode": "managed", "type": "terraform_data", "change": change });
    if let Some(previous) = previous {
        row["previous_address"] = json!(address(previous));
    }
    row
}

fn moved(from: &str, to: &str) -> Value {
    let mut unchanged = update("good", "good", false);
    unchanged["actions"] = json!(["no-op"]);
    resource(to, Some(from), unchanged)
}

impl Team {
    async fn plan_with(&mut self, change: Value) -> Run {
        self.further_change = Some(change);
        let number = self.opens(CLEO).await;
        self.plan_of(number)
    }

    /// Applies a change from a directory, and returns its run.
    async fn applies_with(&mut self, change: Value) -> Run {
        self.further_change = Some(change);
        let wanted = &self.estate | &[(CLEO, 900 + self.applies.len())].into();
        let id = self.proposes(CLEO, (&workspace(1), &wanted), |_| {}).await.unwrap();
        assert!(self.decides_on(DAN, self.run(&id).await, Choice::Approve).await);
        let run = self.run(&id).await;
        assert_eq!(run.status, Status::Applied);
        run
    }
}

#[tokio::test]
async fn a_rejection_follows_its_resource_through_moves_that_get_no_finding() {
    let mut team = on_merge_team(false, false).await;
    team.has_service = false;
    team.further_change = Some(resource("web", None, update("good", "bad", false)));
    let rejected = team.opens(ANA).await;
    team.decides_before_merge(rejected, BOB, Choice::Reject).await;

    assert!(!has_stop(&team.applies_with(moved("web", "shop")).await));
    assert!(!has_stop(&team.applies_with(moved("shop", "store")).await));

    let deletion = json!({ "actions": ["delete"], "before": { "input": "good" }, "after": null });
    for (name, change, may_return) in [
        ("store", update("good", "bad", false), true),
        ("store", update("good", "other", true), true),
        ("store", update("good", "better", false), false),
        ("store", deletion, false),
        ("other", update("good", "bad", false), false),
    ] {
        let plan = team.plan_with(resource(name, None, change.clone())).await;
        assert_eq!(has_stop(&plan), may_return, "{name} {change}");
    }
}

#[tokio::test]
async fn an_open_stop_outlasts_a_move_and_still_names_a_rejected_deletion() {
    let mut team = on_merge_team(false, false).await;
    team.has_service = false;
    let deletion = || json!({ "actions": ["delete"], "before": { "input": "good" }, "after": null });
    team.further_change = Some(resource("web", None, deletion()));
    let wanted = &team.estate | &[(ANA, 800)].into();
    team.proposes(ANA, (&workspace(1), &wanted), |_| {}).await.unwrap();
    assert!(team.decides(BOB, Choice::Reject).await);

    assert!(!has_stop(&team.applies_with(moved("web", "shop")).await));
    assert_ne!(team.listed_stops().await, "");
    assert!(has_stop(&team.plan_with(resource("shop", None, deletion())).await));
}

#[tokio::test]
async fn a_rejection_follows_the_moves_since_its_plan_and_no_earlier_one() {
    for is_planned_first in [true, false] {
        let mut team = on_merge_team(false, false).await;
        team.has_service = false;
        if !is_planned_first {
            team.further_change = Some(moved("web", "shop"));
            team.lands(CLEO, DAN).await;
            while team.approves(DAN).await {}
            assert!(team.has_applied_main());
        }
        team.further_change = Some(resource("web", None, update("good", "bad", false)));
        let number = team.opens(ANA).await;
        let plan = team.plan_of(number);
        // An overtaken plan can be rejected until the reconciler sets it aside.
        team.host.get().is_down = true;
        if is_planned_first {
            team.applies_with(moved("web", "shop")).await;
        }
        assert!(team.decides_on(BOB, plan, Choice::Reject).await);
        team.host.get().is_down = false;

        for (value, may_return) in [("bad", is_planned_first), ("better", false)] {
            let plan = team.plan_with(resource("shop", None, update("good", value, false))).await;
            assert_eq!(has_stop(&plan), may_return, "{value}, planned first: {is_planned_first}");
        }
    }
}

#[tokio::test]
async fn a_rejected_merge_is_applied_when_its_values_are_at_the_new_address() {
    for (value, state) in [("bad", ChangeState::Applied), ("better", ChangeState::Rejected)] {
        let mut team = on_merge_team(false, false).await;
        team.has_service = false;
        team.further_change = Some(resource("web", None, update("good", "bad", false)));
        let number = team.lands(ANA, DAN).await;
        assert!(team.decides(BOB, Choice::Reject).await);

        for change in [moved("web", "shop"), resource("shop", None, update("good", value, false))] {
            assert_eq!(team.checklist(number).await.state, ChangeState::Rejected);
            team.further_change = Some(change);
            team.lands(CLEO, DAN).await;
            while team.approves(DAN).await {}
            team.webhook(number).await;
        }
        assert!(team.has_applied_main());
        assert_eq!(team.checklist(number).await.state, state);
    }
}
