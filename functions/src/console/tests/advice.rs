//! Pages and the API name only what the installation offers, and what their reader can do.

use plangate_api::DecisionSettings;
use plangate_records::settings::workspace::SlackChannel;

use super::id_tokens::{Login, signed};
use super::*;

impl World {
    /// The places of each approver, by name.
    async fn places(&self, run: &RunId) -> Value {
        let (status, body) = self.ask("ana", "GET", &format!("/v1/runs/{run}/approvers"), None).await;
        assert_eq!(status, 200, "{body}");
        let answer: plangate_api::ApproversAnswer = serde_json::from_str(&body).unwrap();
        Value::Object(answer.approvers.iter().map(|one| (one.person.to_string(), json!(one.places))).collect())
    }
}

/// `bob` has a role, `cleo` only single sign-on, and `dan` only Slack and GitHub. `ana` may approve too, but proposes.
async fn with_three_approvers(edit: impl FnOnce(&mut Run)) -> (World, RunId) {
    let world = World::new().await;
    world.allow("ana", &["read", "propose", "approve"]).await;
    world.change(DocumentKind::Principal, "cleo", |spec| spec["iam"] = json!([])).await;
    let (slack, forge) = (json!([{ "team": "T123", "user": "U123" }]), json!([{ "host": "github.com", "user": 7 }]));
    world.put(DocumentKind::Principal, "dan", json!({ "person": "dan", "slack": slack, "forge": forge })).await;
    let grant = json!({ "person": "dan", "workspaces": [workspace()], "actions": ["read", "approve"] });
    world.put(DocumentKind::Grant, "dan", grant).await;
    let run = world.waiting(1, &workspace(), edit).await;
    (world, run)
}

const EVERYWHERE: DecisionSettings<'static> = DecisionSettings {
    slack: true,
    slack_review_links: true,
    slack_failure_links: true,
    pull_requests: true,
    console: true,
    issuer: ISSUER,
};

#[tokio::test]
async fn a_place_needs_the_installation_the_workspace_and_an_identity() {
    let (mut world, run) = with_three_approvers(|_| ()).await;
    assert_eq!(world.places(&run).await, json!({ "bob": ["cli"], "cleo": [], "dan": [] }));

    world.api.decisions = EVERYWHERE;
    assert_eq!(world.places(&run).await, json!({ "bob": ["console", "cli"], "cleo": ["console"], "dan": [] }));

    let channel = SlackChannel { channel: "C123".to_owned(), private_messages: false };
    world.change(DocumentKind::Workspace, workspace().as_str(), |spec| spec["slack"] = json!(channel)).await;
    assert_eq!(world.places(&run).await["dan"], json!(["slack"]));

    world.api.decisions = DecisionSettings { slack_review_links: false, issuer: "https://other.example", ..EVERYWHERE };
    assert_eq!(world.places(&run).await, json!({ "bob": ["console", "cli"], "cleo": [], "dan": ["slack-message"] }));

    assert_eq!(world.ask("eve", "GET", &format!("/v1/runs/{run}/approvers"), None).await.0, 403);
    world.decide_as("bob", &run, "reject", "no").await;
    assert_eq!(world.places(&run).await, json!({}));
}

#[tokio::test]
async fn a_comment_needs_the_parameter_and_the_setting_and_a_run_of_the_pull_request() {
    let (mut world, run) = with_three_approvers(|_| ()).await;
    world.api.decisions = EVERYWHERE;
    let decide = async |world: &World, decide: bool| {
        let rules = json!({ "repository": "github.com/acme/shop", "decide": decide });
        world.change(DocumentKind::Workspace, workspace().as_str(), |spec| spec["pull_requests"] = rules).await;
    };
    decide(&world, true).await;
    assert_eq!(world.places(&run).await["dan"], json!([]));

    let id = json!({ "repository": "github.com/acme/shop", "number": 42 });
    let source = json!({ "pull_request": { "id": id, "commit": "a".repeat(40), "branch": "main", "merged": true, "includes": [] } });
    edit_run(&world.store, &run, |run| run.provenance = serde_json::from_value(source).unwrap()).await;
    assert_eq!(world.places(&run).await["dan"], json!(["pull-request"]));

    world.api.decisions.pull_requests = false;
    assert_eq!(world.places(&run).await["dan"], json!([]));
    world.api.decisions.pull_requests = true;
    decide(&world, false).await;
    assert_eq!(world.places(&run).await["dan"], json!([]));
}

#[tokio::test]
async fn a_signed_approval_needs_the_cli() {
    let (mut world, run) =
        with_three_approvers(|run| run.plan = Some(plan_to_sign(run.updated_at.plus_seconds(7200)))).await;
    world.api.decisions = EVERYWHERE;
    assert_eq!(world.places(&run).await, json!({ "bob": ["cli"], "cleo": [] }));
}

#[tokio::test]
async fn a_reader_without_an_iam_role_is_not_told_to_run_a_command() {
    let mut login = Login::new().await;
    login.world.enabled = Enabled { actions: false, errors: false, ..login.world.enabled };
    let world = &login.world;
    world.allow("dan", &["read", "read-logs", "propose", "administer"]).await;
    let run = world.waiting(1, &workspace(), |run| fail(run, "plan-errored")).await;
    let session = cookie(&login.with("/", |claims| signed(&claims)).await, SESSION_COOKIE).unwrap();

    for has_role in [false, true] {
        if has_role {
            let iam = json!([{ "account": "111122223333", "role": "dan" }]);
            world.change(DocumentKind::Principal, "dan", |spec| spec["iam"] = iam).await;
        }
        let page = world.page(&session, &format!("/runs/{run}")).await;
        assert!(page.contains("plangate propose --again"), "{page}");
        assert_eq!((page.contains("plangate log"), page.contains("ask someone")), (has_role, !has_role), "{page}");
        let settings = world.page(&session, "/workspaces/payments/settings").await;
        assert_eq!(settings.contains("plangate workspace edit"), has_role);
    }
    let settings = world.page(&world.sign_in("bob").await, "/workspaces/payments/settings").await;
    assert!(!settings.contains("plangate workspace edit"), "bob may not edit the workspace");
}

#[tokio::test]
async fn the_sign_in_page_names_the_review_button_only_if_slack_has_it() {
    let mut world = World::new().await;
    for has_button in [false, true] {
        world.api.decisions.slack_review_links = has_button;
        assert_eq!(content(&world.send(Request::get("", "/")).await).contains("Slack"), has_button);
    }
}

#[tokio::test]
async fn retry_is_the_main_button_only_if_the_configuration_is_not_the_likely_cause() {
    for (reason, is_main) in [("plan-errored", false), ("init-failed", false), ("plan-task-failed", true)] {
        let world = World::new().await;
        let run = world.waiting(1, &workspace(), |run| fail(run, reason)).await;
        let page = world.page(&world.sign_in("ana").await, &format!("/runs/{run}")).await;
        assert_eq!((page.contains(">Retry<"), page.contains("primary\">Retry<")), (true, is_main), "{reason}");
    }
}
