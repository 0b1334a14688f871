//! What people have stopped is shown to a person before it comes back.

use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Choice, EarlierRun, Proposer};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::current_configuration::proposes;
use super::reviews::review::{APPROVES, StubReviewer, automatic};
use super::world::{BUCKET, CREATES, World, at};
use crate::actions::cancel::cancel_if_open;
use crate::actions::dismiss::dismiss;
use crate::actions::propose::propose;
use crate::error::Error;
use crate::ports::objects::{bundle_key, projection_key};
use crate::steps::guard::Route;
use crate::workspaces::stops::Stops;
use crate::workspaces::workspace_overview::statuses;

/// A workspace that approves automatically. Each run has a bundle of its own.
struct Shop {
    world: World,
    runs: u8,
}

/// A plan that creates the resources with these names.
fn changing(names: &str) -> String {
    let mut document: Value = serde_json::from_str(CREATES).unwrap();
    let row = document["resource_changes"][0].to_string();
    let rows = names.split(' ').map(|name| row.replace("terraform_data.a", &format!("terraform_data.{name}")));
    document["resource_changes"] = rows.map(|row| serde_json::from_str::<Value>(&row).unwrap()).collect();
    document.to_string()
}

impl Shop {
    async fn new() -> Self {
        Self { world: World::with(automatic).await, runs: 0 }
    }

    async fn proposes(&mut self, request: Value) -> RunId {
        self.runs += 1;
        proposes(&self.world, "ana", self.runs, &format!("bundle {}", self.runs), request).await.unwrap()
    }

    async fn waiting(&mut self, names: &str, request: Value) -> RunId {
        let run = self.proposes(request).await;
        self.world.plans_to_approval(&run, &changing(names)).await;
        run
    }

    async fn rejected(&mut self, names: &str) -> RunId {
        let run = self.waiting(names, json!({})).await;
        self.world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap();
        run
    }

    async fn ordered(&mut self, names: &str, request: Value) -> RunId {
        let run = self.waiting(names, request).await;
        self.world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
        self.world.authorize(&run, at(7)).await.unwrap();
        run
    }

    async fn applied(&mut self, names: &str, request: Value) -> RunId {
        let run = self.ordered(names, request).await;
        self.world.runner_applies(&run, 0);
        assert_eq!(self.world.conclude(&run, None).await.unwrap().status, Status::Applied);
        run
    }

    async fn canceled_by(&self, person: &str, run: &RunId) {
        let caller = self.world.caller(person).await;
        cancel_if_open(&self.world.context(at(7)), caller.actor(), run, "not now").await.unwrap();
    }

    /// The stops that a run with these changes shows. Only a run without any may be approved automatically.
    async fn shown_by(&mut self, names: &str) -> Vec<String> {
        let run = self.proposes(json!({})).await;
        let route = self.world.to_judgement(&run, &changing(names)).await.route;
        let record = self.world.run(&run).await;
        let stops = Vec::from_iter(record.findings().iter().filter(|finding| finding.reason != "workspace-paused"));
        assert!(stops.iter().all(|finding| finding.reason == "stopped-change"), "{stops:?}");
        assert_eq!(route, if record.findings().is_empty() { Route::Review } else { Route::Ask });
        cancel_if_open(&self.world.context(at(7)), &Actor::gate("pull-requests"), &run, "replaced").await.unwrap();
        stops.iter().map(|finding| finding.path.clone().unwrap()).collect()
    }

    async fn open(&self) -> usize {
        Stops::load(&self.world, &self.world.workspace).await.unwrap().open().len()
    }
}

#[tokio::test]
async fn each_kind_of_stop_is_shown_by_the_runs_that_change_its_resources() {
    for (kind, words) in [
        ("rejected", "a change by ana, which bob rejected"),
        ("rejected late", "a change by ana, which cleo rejected"),
        ("canceled", "a change by ana, which cleo canceled"),
        ("interrupted", "a change by ana, which was interrupted"),
        ("rollback", "a change by ana, which ana rolled back"),
        ("urgent", "what an urgent fix by ana replaced"),
    ] {
        let mut shop = Shop::new().await;
        let stop = match kind {
            "rejected" => shop.rejected("app").await,
            "rejected late" => {
                let run = shop.waiting("app", json!({})).await;
                for (person, choice) in [("bob", Choice::Approve), ("cleo", Choice::Reject)] {
                    shop.world.decide(person, &run, choice, at(7)).await.unwrap();
                }
                run
            }
            "canceled" => {
                let run = shop.waiting("app", json!({})).await;
                shop.canceled_by("cleo", &run).await;
                run
            }
            "interrupted" => {
                let run = shop.waiting("app", json!({})).await;
                shop.world.conclude(&run, None).await.unwrap();
                run
            }
            "rollback" => shop.applied("app", json!({ "rollback": true })).await,
            _ => shop.applied("app", json!({ "urgent": "the shop is down" })).await,
        };
        assert_eq!(shop.shown_by("logs").await, [""; 0], "{kind}");
        assert_eq!(shop.shown_by("app logs").await, [format!("{words} (2026-11-30, {stop})")]);
        shop.applied("logs", json!({})).await;
        assert_eq!(shop.open().await, 1, "a run that has not shown the stop does not end it");
        shop.applied("app logs", json!({})).await;
        assert_eq!((shop.open().await, shop.shown_by("app").await.len()), (0, 0), "{kind}");
    }
}

#[tokio::test]
async fn undoing_drift_with_the_bundle_of_a_rollback_is_no_further_stop() {
    let mut shop = Shop::new().await;
    let rollback = shop.applied("app", json!({ "rollback": true })).await;
    let request = json!({ "undo_drift": true, "derived_from": rollback });
    let undo = proposes(&shop.world, "ana", 2, "bundle 1", request).await.unwrap();
    shop.world.to_applying(&undo).await;
    shop.world.runner_applies(&undo, 0);
    assert!(shop.world.conclude(&undo, None).await.unwrap().is_rollback());
    assert_eq!(shop.open().await, 1);
}

#[tokio::test]
async fn in_doubt_every_run_shows_the_stop() {
    let mut shop = Shop::new().await;
    let unplanned = shop.proposes(json!({})).await;
    shop.canceled_by("ana", &unplanned).await;
    assert_eq!(shop.shown_by("logs").await.len(), 1);

    let mut shop = Shop::new().await;
    let run = shop.rejected("app").await;
    shop.world.objects.replace(&projection_key(&shop.world.workspace, &run), b"something else");
    assert_eq!(shop.shown_by("logs").await.len(), 1);
}

#[tokio::test]
async fn a_run_that_waited_in_vain_for_an_earlier_workspace_is_a_stop() {
    let mut shop = Shop::new().await;
    let staging = shop.proposes(json!({})).await;
    cancel_if_open(&shop.world.context(at(7)), &Actor::gate("pull-requests"), &staging, "replaced").await.unwrap();
    let (world, digest) = (&shop.world, Digest::of(b"later"));
    world.objects.replace(&bundle_key(&world.workspace, &digest), b"later");
    let request =
        json!({ "request_id": "request-later", "workspace": world.workspace, "kind": "applicable", "bundle": digest });
    let (request, later) = (serde_json::from_value(request).unwrap(), RunId::new(at(1), [99; 10]));
    let after = [EarlierRun { run: staging, name: "staging".to_owned() }];
    propose(&world.context(at(1)), BUCKET, &request, &Proposer::drift(), &after, &later).await.unwrap();
    world.admit(&later).await.unwrap();
    assert!(shop.shown_by("app").await[0].contains("which did not succeed in `staging`"));
}

#[tokio::test]
async fn the_approval_of_a_part_does_not_free_the_rest() {
    let mut shop = Shop::new().await;
    shop.applied("app queue", json!({ "rollback": true })).await;
    assert!(shop.shown_by("app").await[0].starts_with("a part of a change by ana"));
    shop.applied("app", json!({})).await;
    assert_eq!(shop.shown_by("queue").await.len(), 1);

    // The same holds for a rejected proposal: its whole folder can be proposed again.
    let mut shop = Shop::new().await;
    shop.rejected("app queue").await;
    shop.applied("app", json!({})).await;
    assert_eq!(shop.shown_by("queue").await.len(), 1);
}

#[tokio::test]
async fn an_automatic_approval_is_checked_again_before_the_apply() {
    for is_stopped in [false, true] {
        let mut shop = Shop::new().await;
        let run = shop.proposes(json!({})).await;
        shop.world.to_judgement(&run, CREATES).await;
        assert_eq!(shop.world.review_by(&StubReviewer::text(APPROVES), &run).await.unwrap().route, Route::Approved);
        let queued = shop.proposes(json!({})).await;
        if is_stopped {
            shop.canceled_by("bob", &queued).await;
        }
        assert_eq!(shop.world.authorize(&run, at(8)).await.is_err(), is_stopped);
        let failure = shop.world.run(&run).await.failure;
        let names_stop = failure
            .is_some_and(|one| one.reason == FailureReason::ApprovalsLapsed && one.detail.contains(queued.as_str()));
        assert_eq!(names_stop, is_stopped);
    }
}

#[tokio::test]
async fn an_automatic_approval_is_checked_again_after_a_wait_for_capacity() {
    for (is_stopped, stays_on) in [(false, true), (true, true), (false, false)] {
        let mut shop = Shop::new().await;
        let run = shop.proposes(json!({})).await;
        shop.world.to_judgement(&run, CREATES).await;
        shop.world.review_by(&StubReviewer::text(APPROVES), &run).await.unwrap();
        let queued = shop.proposes(json!({})).await;
        shop.world.authorize(&run, at(7)).await.unwrap();

        if is_stopped {
            shop.canceled_by("bob", &queued).await;
        }
        let (_, mut spec) = crate::documents::workspace(&shop.world.store, &shop.world.workspace).await.unwrap();
        spec.automatic_approval = stays_on;
        shop.world.put(DocumentKind::Workspace, shop.world.workspace.as_str(), json!(spec)).await;

        let has_lapsed = matches!(shop.world.authorize(&run, at(8)).await, Err(Error::Ended { .. }));
        assert_eq!(shop.world.runner_claims(&run), !has_lapsed);
        assert_eq!(has_lapsed, is_stopped || !stays_on);
    }
}

#[tokio::test]
async fn only_an_approver_who_is_not_behind_the_change_dismisses_its_stop() {
    let mut shop = Shop::new().await;
    let run = shop.rejected("app").await;
    let world = &shop.world;
    let dismisses = async |person: &str, reason: &str| {
        let caller = world.caller(person).await;
        let status = statuses(world, &caller, std::slice::from_ref(&world.workspace)).await.unwrap();
        let is_offered = status[&world.workspace].stops.iter().any(|stop| stop.run == run && stop.can_dismiss);
        let answer = match dismiss(&world.context(at(8)), &caller, &run, reason).await {
            Err(Error::Refused(refusal)) => Err(refusal.reason),
            other => Ok(other.unwrap()),
        };
        (is_offered, answer)
    };
    assert_eq!(dismisses("ana", "mine").await, (false, Err(ErrorCode::NotPermitted)));
    let grant = json!({ "person": "ana", "workspaces": ["*"], "actions": ["approve"] });
    world.put(DocumentKind::Grant, "more", grant).await;
    assert_eq!(dismisses("ana", "mine").await, (false, Err(ErrorCode::DistinctApproverRequired)));
    assert_eq!(dismisses("cleo", "").await, (true, Err(ErrorCode::InvalidRequest)));
    assert_eq!(dismisses("cleo", "it was a test").await, (true, Ok(true)));
    assert_eq!(dismisses("cleo", "it was a test").await, (false, Ok(false)));
    let ledger = world.chain(Chain::Workspace(world.workspace.clone())).await;
    assert_eq!(ledger.last(), Some(&EventKind::StopEnded { run, note: "it was a test".to_owned() }));
    assert_eq!(shop.shown_by("app").await, [""; 0]);
}

#[tokio::test]
async fn beyond_the_limit_the_oldest_stops_concern_every_resource() {
    let mut shop = Shop::new().await;
    for number in 0..20 {
        shop.rejected(&format!("r{number}")).await;
    }
    assert_eq!(shop.shown_by("logs").await, [""; 0]);
    shop.rejected("r20").await;
    assert_eq!(shop.open().await, 20);
    assert!(matches!(&shop.shown_by("r0").await[..], [text] if text.ends_with("and older stops")));
}
