//! Reports about pull requests.

use plangate_api::ReportedResult;
use plangate_control::table::reports::find_report;
use plangate_records::pull_request::PullRequestId;

use super::*;

const COMMIT: &str = "0123456789abcdef0123456789abcdef01234567";

/// A workspace that names the repository.
async fn workspace_of(world: &World, number: u8, repository: &str) -> WorkspaceId {
    let id = WorkspaceId::new([number; 10]);
    let (name, text) = (format!("shop-{number}"), id.to_string());
    let spec = json!({
        "name": name, "engine": { "name": "opentofu", "version": "1.11.6" },
        "state": { "bucket": name, "key": "state/terraform.tfstate", "region": "eu-central-1" },
        "plan_role": format!("arn:aws:iam::111122223333:role/plangate/plan/{id}-plan"),
        "apply_role": format!("arn:aws:iam::111122223333:role/plangate/apply/{id}-apply"),
        "sealed_bucket": name, "sealed_key": "arn:aws:kms:eu-central-1:111122223333:key/1", "policy": "default",
        "pull_requests": { "repository": repository },
    });
    world.put(DocumentKind::Workspace, &text, spec).await;
    let grant = json!({ "person": "ana", "workspaces": [text], "actions": ["read", "propose"] });
    world.put(DocumentKind::Grant, &format!("ana-{number}"), grant).await;
    id
}

fn report(repository: &str, workspaces: &Value) -> Value {
    json!({
        "pull_request": { "repository": repository, "number": 42 }, "commit": COMMIT, "workspaces": workspaces,
    })
}

fn waiting(id: &WorkspaceId) -> Value {
    json!({ "workspace": id, "folder": "environments/test", "result": { "kind": "waiting" } })
}

#[tokio::test]
async fn a_report_is_stored_and_the_answer_tells_who_shows_it() {
    let world = World::new().await;
    for (number, host, published) in
        [(11, "github.com", true), (12, "gitlab.example.com", true), (13, "git.example.com", false)]
    {
        let id = workspace_of(&world, number, &format!("{host}/Acme/Shop")).await;
        let given = report(&format!("{host}/acme/shop"), &json!([waiting(&id)]));
        let (status, body) = world.ask("ana", "PUT", "/v1/pull-requests", Some(given)).await;
        assert_eq!((status, body), (200, json!({ "published": published }).to_string()), "{host}");
        let pull_request = PullRequestId { repository: format!("{host}/ACME/shop").parse().unwrap(), number: 42 };
        let found = find_report(&world.store, &pull_request, &COMMIT.parse().unwrap()).await.unwrap().unwrap();
        assert_eq!(found.workspaces[0].result, ReportedResult::Waiting {});
    }
}

#[tokio::test]
async fn a_report_names_the_workspaces_for_which_it_is_refused() {
    let world = World::new().await;
    let good = workspace_of(&world, 11, "github.com/acme/shop").await;
    let other = workspace_of(&world, 12, "github.com/acme/other").await;
    let absent = WorkspaceId::new([99; 10]);
    let ask = async |role: &str, workspaces: Value| {
        let given = report("github.com/acme/shop", &workspaces);
        let (status, body) = world.ask(role, "PUT", "/v1/pull-requests", Some(given)).await;
        (status, serde_json::from_str::<Value>(&body).unwrap()["error"].clone())
    };
    let (status, error) = ask("ana", json!([waiting(&good), waiting(&other), waiting(&workspace())])).await;
    assert_eq!((status, &error["reason"]), (400, &json!("invalid-document")));
    let message = error["message"].as_str().unwrap();
    assert!(
        message.contains("`shop-12`") && message.contains("`payments`") && !message.contains("shop-11"),
        "{message}"
    );
    assert_eq!(error["details"]["workspaces"].as_array().unwrap().len(), 2);

    let (status, error) = ask("ana", json!([waiting(&good), waiting(&absent)])).await;
    assert_eq!((status, &error["details"]["workspaces"]), (403, &json!([absent])));
    let (status, error) = ask("eve", json!([waiting(&good)])).await;
    assert_eq!((status, &error["details"]["workspaces"]), (403, &json!([good])));
}

#[tokio::test]
async fn a_large_report_is_taken() {
    let world = World::new().await;
    let grant = json!({ "person": "eve", "workspaces": ["*"], "actions": ["propose"] });
    world.put(DocumentKind::Grant, "eve", grant).await;
    let mut workspaces = Vec::new();
    for number in 20..220 {
        let id = workspace_of(&world, number, "github.com/acme/shop").await;
        let result = json!({ "kind": "failed", "message": "module not found\r\n".repeat(110) });
        workspaces.push(json!({ "workspace": id, "folder": format!("environments/{number}"), "result": result }));
    }
    let given = report("github.com/acme/shop", &workspaces.into());
    assert!(given.to_string().len() > 256 * 1024);
    assert_eq!(world.ask("eve", "PUT", "/v1/pull-requests", Some(given)).await.0, 200);
}

/// A workspace whose merges apply their plans, and the bot `job`, which can only plan pull requests.
async fn on_merge_world() -> (World, WorkspaceId) {
    let (world, id) = (World::new().await, WorkspaceId::new([11; 10]));
    let mut spec = workspace_spec(id.as_str(), "shop");
    spec["pull_requests"] = json!({ "repository": "github.com/acme/shop", "apply": "on-merge", "only": true });
    world.put(DocumentKind::Workspace, id.as_str(), spec).await;
    for (person, is_bot, action) in [("job", true, "plan-pull-request"), ("bob", false, "propose")] {
        let iam = json!([{ "account": "111122223333", "role": person }]);
        world.put(DocumentKind::Principal, person, json!({ "person": person, "bot": is_bot, "iam": iam })).await;
        let grant = json!({ "person": person, "workspaces": ["*"], "actions": ["read", action] });
        world.put(DocumentKind::Grant, person, grant).await;
    }
    (world, id)
}

#[tokio::test]
async fn only_the_ordinary_plan_of_a_job_can_await_a_merge() {
    let (world, id) = on_merge_world().await;
    let commit =
        |repository: &str| json!({ "pull_request": { "repository": repository, "number": 42 }, "commit": COMMIT });
    let cases = [
        ("job", &id, json!({}), 201),
        ("job", &id, json!({ "on_merge": null }), 403),
        ("job", &id, json!({ "kind": "plan-only" }), 400),
        ("job", &id, json!({ "options": { "destroy": true } }), 400),
        ("job", &id, json!({ "urgent": "now" }), 400),
        ("job", &id, json!({ "rollback": true }), 400),
        ("job", &id, json!({ "on_merge": commit("github.com/acme/other") }), 400),
        ("job", &workspace(), json!({}), 400),
        ("bob", &id, json!({}), 400),
        ("eve", &id, json!({}), 403),
    ];
    for (number, (role, workspace, fields, expected)) in (1..).zip(cases) {
        let mut request = json!(world.proposal(number, workspace.clone(), b"bundle"));
        request["on_merge"] = commit("github.com/acme/shop");
        request.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        let (status, body) = world.ask(role, "POST", "/v1/runs", Some(request)).await;
        assert_eq!(status, expected, "{role} {fields}: {body}");
    }
}

#[tokio::test]
async fn a_job_learns_where_the_merge_applies_its_plan_and_reports_it_for_that_commit_alone() {
    let (world, id) = on_merge_world().await;
    let given = report("github.com/acme/shop", &json!([waiting(&id)]));
    let (_, body) = world.ask("job", "PUT", "/v1/pull-requests", Some(given.clone())).await;
    assert_eq!(serde_json::from_str::<Value>(&body).unwrap()["on_merge"], json!([id]));

    let mut request = json!(world.proposal(1, id.clone(), b"bundle"));
    request["on_merge"] = json!({ "pull_request": given["pull_request"], "commit": COMMIT });
    let (_, body) = world.ask("job", "POST", "/v1/runs", Some(request)).await;
    let run = serde_json::from_str::<Value>(&body).unwrap()["run"]["id"].clone();
    for (pointer, value, expected) in [
        ("/commit", json!(COMMIT), 200),
        ("/commit", json!("f".repeat(40)), 400),
        ("/pull_request/number", json!(43), 400),
    ] {
        let mut planned = given.clone();
        planned["workspaces"][0]["result"] = json!({ "kind": "planned", "run": run });
        *planned.pointer_mut(pointer).unwrap() = value;
        assert_eq!(world.ask("job", "PUT", "/v1/pull-requests", Some(planned)).await.0, expected, "{pointer}");
    }
}
