//! The reviewer without a model, and tests of a reviewer.

use plangate_api::{ErrorCode, ReviewerTest};
use plangate_auto_approval::rules::{Acceptance, AcceptanceEngine};
use plangate_auto_approval::sample::largest_sample;
use plangate_automated_reviewer::{AlwaysEscalate, Reviewer, Rules};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_policy::CustomRules;
use plangate_records::automated_review::Cause;
use plangate_records::automated_review::verdict::Judgement;
use plangate_records::rule_sets::ReviewRules;
use plangate_records::settings::reviewer::ReviewerBinding;

use super::review::{automatic, reviewing};
use crate::background::reviewer_test::test_reviewer;
use crate::error::Error;
use crate::ports::reviewers::Reviewers;
use crate::steps::guard::Route;
use crate::tests::world::{World, at};

/// An engine whose rules accept these resources, or have no result.
#[derive(Debug)]
struct Accepts(Option<&'static [&'static str]>);

impl AcceptanceEngine for Accepts {
    fn accepted(&self, _: &CustomRules, _: &[u8]) -> Option<Vec<Acceptance>> {
        let member = |address: &&str| Acceptance { address: Some((*address).to_owned()), ..Acceptance::default() };
        self.0.map(|addresses| addresses.iter().map(member).collect())
    }
}

impl Reviewers for Accepts {
    fn of<'a>(&'a self, _: &WorkspaceId, _: &RunId, binding: &ReviewerBinding) -> Box<dyn Reviewer + 'a> {
        match binding.rules() {
            Some(rules) => Box::new(Rules { engine: self, rules }),
            None => Box::new(AlwaysEscalate),
        }
    }
}

#[tokio::test]
async fn rules_give_a_verdict_like_any_other_reviewer() {
    for (engine, route, cause) in [
        (Accepts(Some(&["terraform_data.a"])), Route::Approved, None),
        (Accepts(Some(&["terraform_data.b"])), Route::Ask, Some(Cause::Escalated)),
        (Accepts(Some(&[])), Route::Ask, Some(Cause::Escalated)),
        (Accepts(None), Route::Ask, Some(Cause::RulesFailed)),
    ] {
        let world = World::with(|spec| {
            automatic(spec);
            spec["reviewer"] = serde_json::json!({ "binding": "rules" });
        })
        .await;
        let run = reviewing(&world).await;
        assert_eq!(world.review_by(&engine, &run).await.unwrap().route, route, "{engine:?}");
        let review = world.run(&run).await.review.unwrap();
        assert_eq!((review.binding.as_str(), review.cause), ("rules", cause));
        assert_eq!(review.rules, Some(ReviewRules::default().digest()));
        assert_eq!(review.decision == Judgement::Approve, cause.is_none());
    }
}

async fn tested(world: &World, role: &str) -> Result<ReviewerTest, Error> {
    let caller = world.caller(role).await;
    let (engine, id) = (Accepts(Some(&["aws_s3_bucket.example"])), RunId::new(at(1), [9; 10]));
    test_reviewer(world, &engine, &caller, &world.workspace, &id, false, at(1)).await
}

#[tokio::test]
async fn an_administrator_learns_whether_a_reviewer_works() {
    let world = World::with(|spec| spec["reviewer"] = serde_json::json!({ "binding": "rules" })).await;
    let test = tested(&world, "administrator").await.unwrap();
    assert!(test.works && test.next_step.is_none() && test.review.decision == Judgement::Approve);
    let world = World::new().await;
    let test = tested(&world, "administrator").await.unwrap();
    assert_eq!((test.works, test.review.cause), (false, Some(Cause::AlwaysEscalate)));
    assert!(test.next_step.unwrap().contains("reviewer"));
    for role in ["ana", "bob"] {
        let refused = tested(&world, role).await.map_err(|error| match error {
            Error::Refused(refusal) => refusal.reason,
            other => panic!("{other}"),
        });
        assert_eq!(refused.unwrap_err(), ErrorCode::NotPermitted, "{role}: it costs money and uses a secret");
    }
}

#[tokio::test]
async fn a_reviewer_can_be_tested_with_the_largest_plan() {
    let world = World::with(|spec| spec["reviewer"] = serde_json::json!({ "binding": "rules" })).await;
    let (caller, id) = (world.caller("administrator").await, RunId::new(at(1), [9; 10]));
    let test = test_reviewer(&world, &Accepts(Some(&[])), &caller, &world.workspace, &id, true, at(1)).await.unwrap();
    assert!(test.works && test.largest);
    assert_eq!(test.review.projection, largest_sample().unwrap().0.digest());
}
