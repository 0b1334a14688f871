//! An outside change is what a refresh has found, in any run. Being behind is none.

use plangate_base::ids::RunId;
use plangate_base::types::{Kind, PlanExit};
use plangate_records::audit::outside_changes::{OutsideChange, OutsideKind};
use plangate_records::audit::{AuditEvent, Chain};
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::{Choice, Run};
use serde_json::{Value, json};

use super::drift::{finds, watched};
use crate::advice::statuses;
use crate::ports::store::Store as _;
use crate::table::rows::RunRow;
use crate::tests::world::{CREATES, World, at};

const DAY: u32 = 86_400;
const QUEUE: &str = "terraform_data.queue";

/// The plan JSON of a refresh.
#[derive(Clone, Default)]
pub(super) struct Refresh {
    drift: Vec<Value>,
    changes: Vec<Value>,
    /// The arguments of each block, if the plan has its configuration.
    blocks: Vec<Value>,
    ignored: Vec<String>,
}

fn row(address: &str, action: &str, before: &Value, after: &Value) -> Value {
    let (kind, name) = address.split_once('.').unwrap();
    let change = json!({
        "actions": [action], "before": before, "after": after, "after_unknown": {}, "before_sensitive": {}, "after_sensitive": {},
    });
    json!({ "address": address, "mode": "managed", "type": kind, "name": name, "change": change })
}

impl Refresh {
    /// The refresh reads another value than the state has, and the plan leaves it.
    fn reads(mut self, address: &str, stored: Value, read: Value) -> Self {
        self.drift.push(row(address, if read.is_null() { "delete" } else { "update" }, &stored, &read));
        self
    }

    fn plans(mut self, address: &str, before: Value, after: Value) -> Self {
        self.changes.push(row(address, if before.is_null() { "create" } else { "update" }, &before, &after));
        self
    }

    /// The plan undoes what the refresh reads.
    pub(super) fn edited(self, address: &str, stored: Value, read: Value) -> Self {
        self.reads(address, stored.clone(), read.clone()).plans(address, read, stored)
    }

    fn configured(mut self, address: &str, arguments: Value) -> Self {
        let (kind, name) = address.split_once('.').unwrap();
        self.blocks.push(
            json!({ "address": address, "mode": "managed", "type": kind, "name": name, "expressions": arguments }),
        );
        self
    }

    pub(super) fn document(&self) -> String {
        let setup = json!({ "dynamic_blocks": self.ignored });
        let configuration = json!({ "root_module": { "resources": self.blocks } });
        json!({
            "plangate_plan": { "projection": 2 }, "plangate_setup": setup, "format_version": "1.2", "resource_drift": self.drift,
            "resource_changes": self.changes, "configuration": configuration,
        })
        .to_string()
    }
}

fn seconds(number: u32) -> Value {
    json!({ "timeout": number, "retention": 4 })
}

impl World {
    /// What the audit report lists.
    async fn listed(&self) -> Vec<OutsideChange> {
        let stored = self.store.events(&Chain::Workspace(self.workspace.clone()), 1, 1000).await.unwrap();
        let events: Vec<AuditEvent> = stored.iter().map(|one| serde_json::from_str(&one.bytes).unwrap()).collect();
        OutsideChange::all_in(&events)
    }

    /// The steps of this world have fixed times.
    async fn has_ended_first(&self, run: &RunId) {
        let mut row = RunRow::load(self, run).await.unwrap();
        row.run.ended_at = Some(at(0));
        self.transact(vec![row.put().unwrap()]).await.unwrap();
    }

    async fn finders(&self) -> Vec<(RunId, bool)> {
        self.listed().await.into_iter().map(|one| (one.found_by, one.certain)).collect()
    }

    async fn previews(&self, number: u8, refresh: &Refresh) -> Run {
        let run = self.looking(number).await;
        let exit = if refresh.changes.is_empty() { PlanExit::NoChanges } else { PlanExit::Changes };
        self.runner_plans(&run, &refresh.document(), exit);
        self.ends_planned(&run).await
    }

    async fn applies_refresh(&self, number: u8, refresh: &Refresh, exit_code: i32) -> RunId {
        let run = self.propose(Kind::Applicable, number).await;
        self.plans_to_approval(&run, &refresh.document()).await;
        self.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
        self.authorize(&run, at(7)).await.unwrap();
        self.runner_applies(&run, exit_code);
        self.conclude(&run, None).await.unwrap();
        run
    }
}

#[tokio::test]
async fn a_check_with_changes_that_no_refresh_explains_is_behind_and_no_outside_change() {
    let (world, applied) = watched().await;
    world.has_ended_first(&applied).await;
    let first = finds(&world, at(100), Some(CREATES)).await;
    assert_eq!(first.drift, Some(DriftStatus::Behind { first: None, previous: None }));
    let again = finds(&world, at(100 + DAY), Some(CREATES)).await.drift.unwrap();
    assert_eq!(again, DriftStatus::Behind { first: Some(first.id.clone()), previous: None });
    assert!(!again.is_news());

    let all = statuses(&world, &world.caller("bob").await, std::slice::from_ref(&world.workspace)).await.unwrap();
    assert_eq!((&all[&world.workspace].drift, &all[&world.workspace].changed_inputs), (&None, &Some(first.id)));
    assert_eq!(world.listed().await, []);
}

#[tokio::test]
async fn an_edit_by_hand_is_drift_also_in_a_workspace_that_is_behind() {
    let (world, _) = watched().await;
    let behind = Refresh::default().plans("terraform_data.subnet", Value::Null, json!({ "input": "c" }));
    let both = behind.clone().edited(QUEUE, seconds(30), seconds(60));
    let check = finds(&world, at(100), Some(&both.document())).await;
    assert_eq!(check.drift, Some(DriftStatus::Found { previous: None }));
    assert_eq!(check.edits_to_announce(), None, "the message about the drift shows it");

    let [listed] = &world.listed().await[..] else { panic!("{:?}", world.listed().await) };
    assert_eq!((listed.kind, listed.certain, &listed.found_by), (OutsideKind::Resources, true, &check.id));
    assert_eq!(listed.resources, [QUEUE]);

    let later = finds(&world, at(100 + DAY), Some(&behind.document())).await;
    assert!(matches!(later.drift, Some(DriftStatus::Behind { first: None, previous: Some(_) })));
}

#[tokio::test]
async fn any_run_records_an_edit_once_until_it_changes_or_is_made_again() {
    let (world, _) = watched().await;
    let edit = |number| Refresh::default().edited(QUEUE, seconds(30), seconds(number));
    let first = world.previews(2, &edit(60)).await;
    assert_eq!(first.edits_to_announce().unwrap().resources, [QUEUE]);
    assert_eq!(world.previews(3, &edit(60)).await.edits_to_announce(), None);
    let other = world.previews(4, &edit(90)).await;
    world.applies_refresh(5, &edit(90), 0).await;
    let repeated = world.applies_refresh(6, &edit(90), 0).await;
    assert_eq!(world.finders().await, [(first.id, true), (other.id, true), (repeated, true)]);
}

#[tokio::test]
async fn a_plan_without_changes_records_what_its_refresh_has_found() {
    let (world, _) = watched().await;
    let accepted = Refresh::default().reads(QUEUE, seconds(30), seconds(60));
    let run = world.previews(2, &accepted.configured(QUEUE, json!({ "timeout": { "constant_value": 60 } }))).await;
    assert!(run.projection.is_none() && !run.edits_to_announce().unwrap().undone);
    let deleted = world.previews(3, &Refresh::default().edited("terraform_data.topic", seconds(1), Value::Null)).await;
    assert_eq!(world.finders().await, [(run.id, true), (deleted.id, true)]);
}

#[tokio::test]
async fn a_value_that_the_provider_fills_in_is_nobodys_change_and_one_that_it_may_compute_is_unclear() {
    let (world, _) = watched().await;
    let reads = |stored, read| {
        Refresh::default()
            .reads(QUEUE, json!({ "status": stored }), json!({ "status": read }))
            .configured(QUEUE, json!({}))
    };
    world.previews(2, &reads(Value::Null, json!("PENDING"))).await;
    world.previews(3, &reads(json!(""), json!("PENDING"))).await;
    assert_eq!(world.listed().await, []);

    let computed = world.previews(4, &reads(json!("PENDING"), json!("ISSUED"))).await;
    assert_eq!(computed.edits_to_announce(), None);
    let set_by_hand = Refresh::default().edited(QUEUE, json!({ "delay": null }), json!({ "delay": 5 }));
    let set_by_hand = world.previews(5, &set_by_hand.configured(QUEUE, json!({}))).await;
    assert_eq!(world.finders().await, [(computed.id, false), (set_by_hand.id, true)]);
}

#[tokio::test]
async fn a_change_of_a_resource_whose_block_is_removed_is_unclear() {
    let (world, _) = watched().await;
    let mut removal = Refresh::default().reads(QUEUE, seconds(1), seconds(2));
    removal.changes.push(row(QUEUE, "delete", &seconds(2), &Value::Null));
    let run = world.previews(2, &removal).await;
    assert_eq!(world.finders().await, [(run.id, false)]);
}

#[tokio::test]
async fn a_port_that_was_opened_by_hand_is_certain_although_no_plan_closes_it() {
    const GROUP: &str = "aws_security_group.web";
    let (world, _) = watched().await;
    let rule = json!({ "from_port": 22, "to_port": 22, "protocol": "tcp", "cidr_blocks": ["0.0.0.0/0"] });
    let opened = Refresh::default().reads(GROUP, json!({ "ingress": [] }), json!({ "ingress": [rule] }));
    let run = world.previews(2, &opened.configured(GROUP, json!({}))).await;
    assert_eq!(world.finders().await, [(run.id, true)]);
}

#[tokio::test]
async fn an_ignored_attribute_is_listed_once_and_not_announced() {
    let (world, _) = watched().await;
    for number in [2, 3] {
        let mut scaled =
            Refresh::default().reads(QUEUE, seconds(1), seconds(number.into())).configured(QUEUE, json!({}));
        scaled.ignored.push(format!("{QUEUE}.lifecycle.timeout"));
        assert_eq!(world.previews(number, &scaled).await.edits_to_announce(), None);
    }
    assert_eq!(world.listed().await.len(), 1);
}

#[tokio::test]
async fn what_a_failed_apply_has_left_is_no_outside_change_but_a_third_value_is() {
    let (world, _) = watched().await;
    world.applies_refresh(2, &Refresh::default().plans(QUEUE, seconds(30), seconds(60)), 1).await;
    // The provider has stored the new value, although its call has failed.
    world.previews(3, &Refresh::default().edited(QUEUE, seconds(60), seconds(30))).await;
    assert_eq!(world.listed().await, []);

    let third = world.previews(4, &Refresh::default().edited(QUEUE, seconds(60), seconds(45))).await;
    let beside = Refresh::default().edited(QUEUE, seconds(60), json!({ "timeout": 30, "retention": 7 }));
    let beside = world.previews(5, &beside).await;
    world.applied_run(6).await;
    let later = world.previews(7, &Refresh::default().edited(QUEUE, seconds(60), seconds(30))).await;
    assert_eq!(world.finders().await, [(third.id, true), (beside.id, true), (later.id, true)]);
}

#[tokio::test]
async fn a_plan_during_an_apply_blames_nobody() {
    let (world, _) = watched().await;
    let applying = world.propose(Kind::Applicable, 2).await;
    world.to_applying(&applying).await;
    world.previews(3, &Refresh::default().edited(QUEUE, seconds(30), seconds(60))).await;
    assert_eq!(world.listed().await, []);
}

#[tokio::test]
async fn a_check_that_would_undo_a_write_to_the_state_has_drift_and_the_write_is_listed_once() {
    let (world, applied) = watched().await;
    world.has_ended_first(&applied).await;
    world.write_state(&world.workspace, "from a laptop");

    assert_eq!(finds(&world, at(100), Some(CREATES)).await.drift, Some(DriftStatus::Found { previous: None }));
    assert_eq!(Vec::from_iter(world.listed().await.iter().map(|one| one.kind)), [OutsideKind::State]);
}
