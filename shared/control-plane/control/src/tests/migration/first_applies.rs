//! A committed root module without a backend may keep its state elsewhere.

use plangate_base::types::PlanExit;
use plangate_findings::Severity;
use plangate_policy_checks::NoRuleEngine;
use serde_json::Value;

use super::*;
use crate::steps::guard::guard;
use crate::tests::world::installation;

fn committed() -> Value {
    json!({ "purpose": { "commit": "a".repeat(40) } })
}

impl World {
    /// Plans and applies a creation. Returns the severities that its approver saw.
    async fn creates(&self, number: u8, request: Value, lacks_backend: bool) -> Vec<Severity> {
        let mut document: Value = serde_json::from_str(CREATES).unwrap();
        document["plangate_setup"] = json!({ "lacks_backend": lacks_backend });
        let run = proposes(self, "ana", number, "bundle", request).await.unwrap();
        self.admit(&run).await.unwrap();
        self.prepare(&run).await.unwrap();
        self.runner_plans(&run, &document.to_string(), PlanExit::Changes);
        self.intake(&run).await.unwrap();
        self.project(&run).await.unwrap();
        guard(&self.context(at(6)), &NoRuleEngine, &installation(), &run).await.unwrap();
        self.ask(&run).await.unwrap();

        self.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
        self.authorize(&run, at(7)).await.unwrap();
        self.runner_applies(&run, 0);
        let run = self.conclude(&run, None).await.unwrap();
        assert_eq!(run.status, Status::Applied);
        explain(run.findings(), &Judged::default()).iter().map(|line| line.severity).collect()
    }
}

#[tokio::test]
async fn only_the_first_apply_has_the_high_finding() {
    let world = World::new().await;
    assert_eq!(world.creates(1, committed(), true).await, [Severity::High]);
    assert_eq!(world.creates(2, committed(), true).await, []);
}

#[tokio::test]
async fn a_root_module_with_a_backend_or_without_a_commit_has_none() {
    assert_eq!(World::new().await.creates(1, committed(), false).await, []);
    assert_eq!(World::new().await.creates(1, json!({}), true).await, []);
}

#[tokio::test]
async fn only_an_administrator_says_that_it_is_new() {
    for (role, expected) in [("bob", &[Severity::High][..]), ("administrator", &[])] {
        let world = World::new().await;
        world.records(role, "1", MigrationStep::StartEmpty {}).await;
        let answer = migrate::read(&world, &world.caller("ana").await, &world.workspace).await.unwrap();
        assert_eq!(answer.undecided, role == "bob");
        assert_eq!(world.creates(1, committed(), true).await, expected);
    }
}
