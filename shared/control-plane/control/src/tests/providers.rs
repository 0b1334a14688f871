//! Where providers act is recorded, shown, and compared with the last applied run.

use plangate_base::types::Kind;
use plangate_overview::{Waiting, facts};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::{Choice, Run};
use serde_json::{Value, json};

use super::world::{CREATES, World, at};
use crate::workspaces::last_applied::offered_paths;

const DEPLOY: &str = "arn:aws:iam::444455556666:role/deploy";

fn document(role: Option<&str>) -> String {
    let mut document: Value = serde_json::from_str(CREATES).unwrap();
    let roles = Vec::from_iter(role.map(|arn| json!({"role_arn": {"constant_value": arn}})));
    let expressions = json!({"assume_role": roles, "region": {"constant_value": "eu-west-1"}});
    document["configuration"] = json!({"provider_config": {"aws": {"name": "aws", "expressions": expressions}}});
    document.to_string()
}

fn accounts(run: &Run) -> Vec<String> {
    let facts = facts(run, None, &Default::default(), Waiting::default()).into_iter();
    facts.filter(|fact| fact.label == "account").map(|fact| fact.text).collect()
}

#[tokio::test]
async fn another_account_is_a_finding_until_a_run_with_it_is_applied() {
    let world = World::new().await;
    let (own, other) =
        ("111122223333 as the workspace's role in eu-west-1", "444455556666 as role/deploy in eu-west-1");
    for (number, role, account, reasons, choice) in [
        (1, Some(DEPLOY), other, &["provider-role-unconfirmed"][..], Choice::Reject),
        (2, None, own, &[], Choice::Approve),
        (3, Some(DEPLOY), other, &["provider-changed"], Choice::Reject),
        (4, Some(DEPLOY), other, &["provider-changed"], Choice::Approve),
        (5, Some(DEPLOY), other, &[], Choice::Reject),
    ] {
        let id = world.propose(Kind::Applicable, number).await;
        world.plans_to_approval(&id, &document(role)).await;
        let run = world.run(&id).await;
        assert_eq!(run.findings().iter().map(|one| one.reason.as_str()).collect::<Vec<_>>(), reasons, "{number}");
        assert_eq!(accounts(&run), [account]);
        let event = EventKind::ProvidersRecorded { providers: run.providers };
        assert!(world.chain(Chain::Run(id.clone())).await.contains(&event));
        world.decide("bob", &id, choice, at(7)).await.unwrap();
        if choice == Choice::Approve {
            world.authorize(&id, at(7)).await.unwrap();
            world.runner_applies(&id, 0);
        }
        world.conclude(&id, None).await.unwrap();
        world.dismisses_stops().await;
    }
}

/// Applies a plan with this section of the runner, and gives the run as its approver saw it.
async fn applied_with(world: &World, number: u8, setup: Option<Value>) -> Run {
    let mut document: Value = serde_json::from_str(CREATES).unwrap();
    document.as_object_mut().unwrap().extend(setup.map(|setup| ("plangate_setup".to_owned(), setup)));
    let id = world.propose(Kind::Applicable, number).await;
    world.plans_to_approval(&id, &document.to_string()).await;
    let run = world.run(&id).await;
    world.decide("bob", &id, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&id, at(7)).await.unwrap();
    world.runner_applies(&id, 0);
    world.conclude(&id, None).await.unwrap();
    run
}

#[tokio::test]
async fn a_new_version_is_shown_and_needs_a_person_unless_a_commit_chose_it() {
    let world = World::new().await;
    for (number, version, committed, shown, asks) in [
        (1, "1.0", false, Some("a/b 1.0, new"), true),
        (2, "1.0", false, None, false),
        (3, "1.1", true, Some("a/b 1.1, was 1.0"), false),
        (4, "1.2", false, Some("a/b 1.2, was 1.1"), true),
    ] {
        let providers = json!([{"provider": "registry.opentofu.org/a/b", "version": version, "committed": committed}]);
        let setup = json!({"providers": providers, "warnings": {"count": 2, "places": ["a.tf line 3"]}});
        let run = applied_with(&world, number, Some(setup)).await;
        let facts = facts(&run, None, &Default::default(), Waiting::default());
        let fact = |label: &str| facts.iter().find(|fact| fact.label == label).map(|fact| fact.text.as_str());
        assert_eq!(fact("providers"), shown);
        assert_eq!(fact("warnings"), Some("2 from OpenTofu/Terraform, in a.tf line 3 (see the plan log)"));
        assert_eq!(run.findings().iter().any(|one| one.reason == "provider-version-unlocked"), asks, "{number}");
    }
}

#[tokio::test]
async fn a_workspace_keeps_its_paths_until_an_administrator_switches() {
    let named = |name: &str| Some(json!({"top_folder": name, "reads_own_path": true}));
    let new = World::new().await;
    assert_eq!(json!(applied_with(&new, 1, Some(json!({}))).await.paths), json!({}));
    for (number, setup) in [(2, named("payments")), (3, Some(json!({}))), (4, named("clone"))] {
        assert_eq!(json!(applied_with(&new, number, setup).await.paths), json!({"top_folder": "payments"}));
    }
    let old = World::new().await;
    applied_with(&old, 1, None).await;
    let run = applied_with(&old, 2, Some(json!({}))).await;
    let mut spec = run.pinned.clone().unwrap().spec;
    assert_eq!(offered_paths(&spec, Some(&run)), None);
    spec.top_folder = Some("shop".to_owned());
    assert_eq!(json!(offered_paths(&spec, Some(&run))), json!({"top_folder": "shop"}));
}
