//! A run stores which changes are routine. That decides nothing.

use std::sync::Mutex;

use plangate_auto_approval::rules::{Acceptance, AcceptanceEngine};
use plangate_base::types::{Kind, PlanExit};
use plangate_policy::CustomRules;
use plangate_policy_checks::{RuleEngine, RuleResult};
use plangate_records::rule_sets::{NamedSet, ReviewRules};
use plangate_records::run::Run;
use serde_json::json;

use crate::steps::guard::guard;
use crate::tests::world::{CREATES, World, at, installation};

/// Accepts the plan's resource, or has no result. It keeps the rules that it gets.
#[derive(Debug, Default)]
struct Engine {
    fails: bool,
    programs: Mutex<Vec<CustomRules>>,
}

impl RuleEngine for Engine {
    fn evaluate(&self, _: &CustomRules, _: &[u8]) -> Option<RuleResult> {
        None
    }
}

impl AcceptanceEngine for Engine {
    fn accepted(&self, rules: &CustomRules, _: &[u8]) -> Option<Vec<Acceptance>> {
        self.programs.lock().unwrap().push(rules.clone());
        (!self.fails)
            .then(|| vec![Acceptance { address: Some("terraform_data.a".to_owned()), ..Acceptance::default() }])
    }
}

async fn judged(world: &World, engine: &Engine) -> Run {
    let run = world.propose(Kind::Applicable, 1).await;
    world.admit(&run).await.unwrap();
    world.prepare(&run).await.unwrap();
    world.runner_plans(&run, CREATES, PlanExit::Changes);
    world.intake(&run).await.unwrap();
    world.project(&run).await.unwrap();
    guard(&world.context(at(6)), engine, &installation(), &run).await.unwrap();
    world.run(&run).await
}

#[tokio::test]
async fn verdicts_are_stored_and_change_no_eligibility() {
    for (fails, expected) in [(false, Some((1, 0))), (true, Some((0, 1)))] {
        let run = judged(&World::new().await, &Engine { fails, ..Engine::default() }).await;

        assert_eq!(run.verdicts.map(|verdicts| (verdicts.routine, verdicts.unchecked_total)), expected);
        assert!(run.guardrails.unwrap().eligible);
    }
}

#[tokio::test]
async fn a_run_uses_the_sets_of_its_workspace_if_it_has_any() {
    for (reviewer, set) in [
        (json!({ "binding": "rules", "sets": ["releases"] }), NamedSet::Releases),
        (json!({ "binding": "rules" }), NamedSet::ModuleDefaults),
    ] {
        let engine = Engine::default();
        judged(&World::with(|spec| spec["reviewer"] = reviewer).await, &engine).await;
        assert_eq!(engine.programs.into_inner().unwrap(), ReviewRules::new(&[set], &Default::default()).programs());
    }
}
