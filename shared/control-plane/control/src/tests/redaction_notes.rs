//! A run explains why its values are redacted.

use plangate_base::types::{Kind, PlanExit};
use plangate_overview::{Overview, TextStyle};
use plangate_redacted_plan::RedactedPlanView;
use serde_json::json;

use super::world::{World, at};
use crate::ports::objects::read_to_compare;
use crate::steps::project::project;

#[tokio::test]
async fn a_run_records_the_reasons_without_the_values() {
    let change = json!({"actions": ["create"], "after": {"pin": "walnut7-kettle", "url": "db/walnut7-kettle"}, "after_sensitive": {"pin": true}});
    let plan = json!({"format_version": "1.2", "plangate_plan": {"projection": 5}, "resource_changes": [{"address": "a.b", "type": "a", "change": change}]});

    let world = World::new().await;
    let id = world.propose(Kind::Applicable, 1).await;
    world.admit(&id).await.unwrap();
    world.prepare(&id).await.unwrap();
    world.runner_plans(&id, &plan.to_string(), PlanExit::Changes);
    world.intake(&id).await.unwrap();
    project(&world.context(at(5)), &id).await.unwrap();

    let run = world.run(&id).await;
    let bytes =
        read_to_compare(world.context(run.updated_at).objects, &run.projection.as_ref().unwrap().object).await.unwrap();

    let text = Overview::from_run(&RedactedPlanView::parse(&bytes).unwrap(), &run).text(&TextStyle::default());
    let explains =
        text.contains("a.b (url) contains a.b.pin, which is marked as sensitive.") && text.contains("public_values");
    assert!(explains, "{text}");
    assert!(!json!(run).to_string().contains("walnut"));
}
