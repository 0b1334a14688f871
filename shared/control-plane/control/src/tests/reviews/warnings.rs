//! A model's guess at what will fail: when it is asked for, and that it decides nothing.

use plangate_api::RunView;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_overview::{RunContext, RunSummary};
use plangate_records::automated_review::Cause;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use serde_json::{Value, json};

use super::review::{APPROVES, DESTROYS, StubReviewer};
use crate::steps::ask_reviewer::warning::ask_for_warning;
use crate::tests::world::{CREATES, World, at};

const WARNS: &str = r#"{"cause":"The input is too short.","address":"terraform_data.a"}"#;

fn warning(spec: &mut Value) {
    spec["warning_model"] = json!({ "binding": "bedrock", "model": "model-1" });
    spec["review_policy"] = "Small things may change.".into();
}

async fn asks(world: &World, model: &StubReviewer, run: &RunId) -> Run {
    ask_for_warning(&world.context(at(6)), model, run).await.unwrap();
    world.run(run).await
}

async fn waiting(world: &World) -> Run {
    let run = world.propose(Kind::Applicable, 1).await;
    assert!(world.to_judgement(&run, CREATES).await.warns);
    world.ask(&run).await.unwrap();
    world.run(&run).await
}

#[tokio::test]
async fn the_model_is_asked_once_with_the_redacted_plan_alone_and_only_its_warning_is_added() {
    let (world, model) = (World::with(warning).await, StubReviewer::text(WARNS));
    let before = waiting(&world).await;
    asks(&world, &model, &before.id).await;
    let after = asks(&world, &model, &before.id).await;

    assert_eq!(after.model_warning.as_ref().unwrap().address, "terraform_data.a");
    assert_eq!(Run { model_warning: None, ..after }, before);
    let [(sent, policy)] = model.asked.into_inner().unwrap().try_into().unwrap();
    assert_eq!((Digest::of(&sent), policy.as_str()), (before.projection.unwrap().object.digest, ""));
}

#[tokio::test]
async fn an_approval_holds_before_and_after_a_warning() {
    for warns_first in [true, false] {
        let (world, model) = (World::with(warning).await, StubReviewer::text(WARNS));
        let run = waiting(&world).await.id;
        if warns_first {
            asks(&world, &model, &run).await;
        }
        world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
        assert!(asks(&world, &model, &run).await.model_warning.is_some());

        world.authorize(&run, at(8)).await.unwrap();
        world.runner_applies(&run, 0);
        world.conclude(&run, None).await.unwrap();
        assert_eq!(world.check_ended(&run).await.status, Status::Applied);
    }
}

#[tokio::test]
async fn silence_and_failures_leave_no_trace() {
    for model in [
        StubReviewer::text(r#"{"cause":"All is well.","address":null}"#),
        StubReviewer::text(r#"{"cause":"It fails.","address":"terraform_data.other"}"#),
        StubReviewer::text(APPROVES),
        StubReviewer::nothing(Cause::TimedOut),
    ] {
        let world = World::with(warning).await;
        let before = waiting(&world).await;
        assert_eq!(asks(&world, &model, &before.id).await, before);
    }
}

#[tokio::test]
async fn no_model_is_asked_by_default_in_shadow_mode_about_findings_or_about_a_plain_plan() {
    let shadow = |spec: &mut Value| {
        warning(spec);
        spec["shadow_review"] = true.into();
        spec["reviewer"] = json!({ "binding": "rules" });
    };
    for (world, kind, plan) in [
        (World::new().await, Kind::Applicable, CREATES),
        (World::with(shadow).await, Kind::Applicable, CREATES),
        (World::with(warning).await, Kind::Applicable, DESTROYS),
        (World::with(warning).await, Kind::PlanOnly, CREATES),
    ] {
        let (run, model) = (world.propose(kind, 1).await, StubReviewer::text(WARNS));
        assert!(!world.to_judgement(&run, plan).await.warns);
        asks(&world, &model, &run).await;
        assert_eq!(model.times_asked(), 0);
    }
}

#[tokio::test]
async fn only_readers_of_the_run_get_the_models_own_words() {
    let world = World::with(warning).await;
    let run = asks(&world, &StubReviewer::text(WARNS), &waiting(&world).await.id).await;

    let public = format!("{:?}", RunSummary::new(&run, None, RunContext::default()).facts);
    assert!(public.contains("ModelWarning") && !public.contains("too short"));
    assert!(format!("{:?}", RunView::from(run).summary(None).facts).contains("too short"));
}
