//! The workspace's default region is context, and no part of the diff.

use plangate_overview::{RunContext, RunSummary};
use plangate_plan::provider_target::{ProviderTarget, Setting};
use plangate_policy::Policy;
use serde_json::json;

use crate::planned_run::{PlannedRun, update};

/// The variables of the diff, and whether a fact names the region.
fn shown(planned: &PlannedRun) -> (Vec<String>, bool) {
    let view = planned.projection.view().unwrap();
    let summary = RunSummary::new(&planned.run, Some(view), RunContext::default());
    let names = summary.overview.unwrap().variables.into_iter().map(|variable| variable.path).collect();
    (names, summary.facts.iter().any(|fact| fact.label == "region" && fact.text.contains("eu-west-1")))
}

#[test]
fn the_region_leaves_the_diff_unless_the_plan_has_another_one() {
    let setting = |name: &str, value: &str| json!({ "name": name, "source": "workspace", "value": { "value": value } });
    let variables =
        [setting("environment.VAULT_ADDR", "https://vault.example"), setting("environment.AWS_REGION", "eu-west-1")];
    let change = update("terraform_data.a", json!({ "input": 1 }), json!({ "input": 2 }));
    let plan =
        json!({ "format_version": "1.2", "resource_changes": [change], "plangate_plan": { "variables": variables } });
    let mut planned = PlannedRun::new("shop", &plan.to_string(), &Policy::default());
    planned.run.plan.as_mut().unwrap().approvers = None;
    let set_region = |planned: &mut PlannedRun, region: &str| {
        planned.run.pinned.as_mut().unwrap().spec.default_region = Some(region.to_owned());
    };

    set_region(&mut planned, "us-east-1");
    assert_eq!(shown(&planned).0.len(), 2);

    set_region(&mut planned, "eu-west-1");
    assert_eq!(shown(&planned), (vec!["environment.VAULT_ADDR".to_owned()], true));

    let (account, role, region) = (Setting::Workspace, Setting::Workspace, Setting::Known("us-west-2".to_owned()));
    planned.run.providers = vec![ProviderTarget { provider: "aws".to_owned(), account, role, region }];
    assert_eq!(shown(&planned), (vec!["environment.VAULT_ADDR".to_owned()], false));
}
