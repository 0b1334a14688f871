//! Shadow mode: the reviewer examines what people decide on, and neither learns of the other.

use plangate_api::CancelRequest;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::automated_review::Cause;
use plangate_records::automated_review::verdict::Judgement;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::shadow_review::ShadowComparison;
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::review::{APPROVES, ESCALATES, StubReviewer};
use crate::actions::cancel::cancel;
use crate::documents;
use crate::runs::shadow_reviews::comparison;
use crate::steps::guard::Route;
use crate::tests::world::{CREATES, World, at};

fn shadow(spec: &mut Value) {
    spec["shadow_review"] = true.into();
    spec["reviewer"] = json!({ "binding": "bedrock", "model": "model-1" });
}

/// A fresh run that waits for a person.
async fn asked(world: &World, number: u8) -> RunId {
    world.dismisses_stops().await;
    let run = world.propose(Kind::Applicable, number).await;
    let guarded = world.to_judgement(&run, CREATES).await;
    assert_eq!((guarded.route, guarded.in_shadow), (Route::Ask, true), "nobody waits for the reviewer");
    world.ask(&run).await.unwrap();
    run
}

async fn compared(world: &World) -> ShadowComparison {
    let (_, spec) = documents::workspace(world, &world.workspace).await.unwrap();
    comparison(world, &world.workspace, &spec).await.unwrap()
}

#[tokio::test]
async fn a_verdict_has_no_effect_and_is_not_shown_before_the_decision() {
    let world = World::with(shadow).await;
    let run = asked(&world, 1).await;
    let (before, reviewer) = (world.run(&run).await, StubReviewer::text(APPROVES));
    for _ in 0..2 {
        assert_eq!(world.review_by(&reviewer, &run).await.unwrap().route, Route::Ask);
    }
    assert_eq!(reviewer.times_asked(), 1, "a repeated call does not ask again");
    assert_eq!(world.run(&run).await, before, "approvers read this record");
    let events = world.chain(Chain::Run(run.clone())).await;
    assert!(!events.iter().any(|event| matches!(event, EventKind::Reviewed { .. })));
    assert_eq!(compared(&world).await, ShadowComparison::default());

    world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap();
    let found = compared(&world).await;
    assert_eq!((found.compared, found.agreed), (1, 0));
    let [difference] = found.differences.try_into().unwrap();
    assert_eq!((&difference.run, difference.verdict, difference.decision), (&run, Judgement::Approve, Choice::Reject));
    assert_eq!(
        (difference.reasoning.as_deref(), difference.reason.as_deref()),
        (Some("One resource."), Some("as agreed"))
    );
}

#[tokio::test]
async fn only_verdicts_and_decisions_are_compared() {
    let world = World::with(shadow).await;
    let approves = StubReviewer::text(APPROVES);
    // Both approve. The verdict comes after the decision, and knows nothing of it.
    let run = asked(&world, 1).await;
    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    world.review_by(&approves, &run).await.unwrap();
    world.authorize(&run, at(7)).await.unwrap();
    world.runner_applies(&run, 0);
    world.conclude(&run, None).await.unwrap();
    // The reviewer asks for a person, who rejects.
    let run = asked(&world, 2).await;
    world.review_by(&StubReviewer::text(ESCALATES), &run).await.unwrap();
    world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap();
    // The reviewer fails.
    let run = asked(&world, 3).await;
    world.review_by(&StubReviewer::nothing(Cause::RequestRefused), &run).await.unwrap();
    world.decide("bob", &run, Choice::Reject, at(7)).await.unwrap();
    // The run is canceled, once before the review and once after an approval.
    for (number, approved) in [(4, false), (5, true)] {
        let run = asked(&world, number).await;
        if approved {
            world.review_by(&approves, &run).await.unwrap();
            world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
        }
        let caller = world.caller("bob").await;
        cancel(&world.context(at(8)), &caller, &run, &CancelRequest::default()).await.unwrap();
        assert_eq!(world.run(&run).await.status, Status::Canceled);
        world.review_by(&approves, &run).await.unwrap();
    }
    assert_eq!(approves.times_asked(), 2, "a run that ended without a decision is not reviewed");
    let found = compared(&world).await;
    assert_eq!((found.compared, found.agreed, found.differences.len()), (2, 2, 0));
    assert_eq!((found.without_verdict, found.last_cause), (1, Some(Cause::RequestRefused)));

    // Another reviewer has to earn trust of its own.
    let mut spec =
        documents::get(&world, DocumentKind::Workspace, world.workspace.as_str()).await.unwrap().unwrap().spec;
    spec["review_policy"] = "Look closely.".into();
    world.put(DocumentKind::Workspace, world.workspace.as_str(), spec).await;
    assert_eq!(compared(&world).await, ShadowComparison::default());
}
