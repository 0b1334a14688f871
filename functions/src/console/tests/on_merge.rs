//! What the console and the API say of a run that only its merge applies.

use plangate_api::{Document, WorkspaceCondition};
use plangate_base::types::Kind;
use plangate_records::migration::MigrationStep;

use super::*;

fn pull_request() -> Value {
    json!({ "repository": "github.com/acme/shop", "number": 42 })
}

fn rules() -> Value {
    json!({ "repository": "github.com/acme/shop", "apply": "on-merge", "decide": true })
}

fn source() -> Value {
    json!({ "id": pull_request(), "commit": "b".repeat(40), "branch": "main", "merged": true, "includes": [] })
}

impl World {
    /// A workspace with `on-merge`, whose lock is free, and the run of its open pull request.
    pub(super) async fn with_open_pull_request() -> (Self, RunId) {
        Self::with_edited_pull_request(|_| ()).await
    }

    async fn with_edited_pull_request(change: impl FnOnce(&mut Run)) -> (Self, RunId) {
        let world = Self::new().await;
        world.change(DocumentKind::Workspace, workspace().as_str(), |spec| spec["pull_requests"] = rules()).await;
        let on_merge = json!({ "pull_request": pull_request(), "commit": "a".repeat(40), "uploaded_by": "ana" });
        let edit = |run: &mut Run| {
            (run.on_merge, run.fence) = (serde_json::from_value(on_merge).unwrap(), 0);
            change(run);
        };
        let run = world.waiting(1, &workspace(), edit).await;

        let lock = world.store.get(&lock_key(&workspace())).await.unwrap().unwrap();
        world.store.transact(vec![Write::Delete(lock.key, lock.version)]).await.unwrap();
        (world, run)
    }

    async fn read(&self, role: &str, path: &str) -> Value {
        let (status, body) = self.ask(role, "GET", path, None).await;
        assert_eq!(status, 200, "{body}");
        serde_json::from_str(&body).unwrap()
    }
}

#[tokio::test]
async fn an_approval_in_the_console_is_collected_and_its_plan_stays_on_the_page() {
    let (world, run) = World::with_open_pull_request().await;
    let (session, place) = (world.sign_in("bob").await, format!("/runs/{run}"));
    for place in [&place, PULL_REQUEST] {
        let page = world.page(&session, place).await;
        assert!(page.contains(">Approve</button>") && !page.contains("bypasses"), "{page}");
    }

    assert_eq!(world.decide_as("bob", &run, "approve", "").await.status_code, 303);
    assert!(world.record(&run).await.is_ready_for_merge());
    for place in [&place, PULL_REQUEST] {
        let page = world.page(&session, place).await;
        let offered = ["approve", "reject"].map(|action| page.contains(&format!("value=\"{action}\"")));
        assert!(offered == [false, true] && page.contains("terraform_data.run1"), "{page}");
    }
    assert!(world.page(&session, "/decisions").await.contains(run.as_str()));
    assert!(world.page(&world.sign_in("cleo").await, "/").await.contains("<strong>0</strong> to decide"));
}

#[tokio::test]
async fn after_the_merge_an_approval_applies() {
    let (world, run) = World::with_open_pull_request().await;
    let provenance = serde_json::from_value(json!({ "pull_request": source() })).unwrap();
    edit_run(&world.store, &run, |run| run.provenance = provenance).await;
    for place in [&format!("/runs/{run}"), PULL_REQUEST] {
        assert!(world.page(&world.sign_in("bob").await, place).await.contains(">Approve and apply</button>"));
    }
}

#[tokio::test]
async fn an_open_pull_request_neither_waits_for_the_lock_nor_is_the_condition_of_its_workspace() {
    let (world, run) = World::with_open_pull_request().await;
    let document = world.read("ana", "/v1/workspaces?status=true").await["documents"][0].take();
    let document: Document = serde_json::from_value(document).unwrap();
    assert_eq!(document.status.as_ref().unwrap().last_run.as_ref().unwrap().status, Status::AwaitingApproval);
    assert_eq!(WorkspaceCondition::from_document(&document).run, None);

    let holder = world.waiting(2, &workspace(), |_| ()).await;
    let queued = world.run(3).await.id;
    let holder_of =
        async |run: &RunId| world.read("ana", &format!("/v1/runs/{run}")).await["run"]["queue"]["holder"]["run"].take();
    assert_eq!((holder_of(&run).await, holder_of(&queued).await), (Value::Null, json!(holder)));
}

#[tokio::test]
async fn a_failed_plan_is_planned_again_and_never_becomes_an_apply() {
    let (world, run) = World::with_edited_pull_request(|run| fail(run, "plan-errored")).await;
    assert!(world.page(&world.sign_in("ana").await, "/").await.contains("<strong>0</strong> problems"));
    let steps = world.read("ana", &format!("/v1/runs/{run}")).await["run"]["next_steps"].take();
    assert_eq!(steps[0]["command"], "/plangate plan payments");

    // The pull request has no record, so the console proposes the run itself.
    let request = world.button("ana", &format!("/runs/{run}"), "retry").await.unwrap();
    let answer = world.send(request).await;
    let new = answer.headers["location"].rsplit('/').next().unwrap().parse().unwrap();
    assert_eq!(world.record(&new).await.kind, Kind::PlanOnly);
}

#[tokio::test]
async fn leaving_ends_the_plan_without_withdrawing_its_commit() {
    let (world, run) = World::with_open_pull_request().await;
    let other = world.run(2).await.id;
    let request = json!({ "request_id": "leave-request", "step": MigrationStep::Leave { exported: None } });
    let path = format!("/v1/workspaces/{}/migration", workspace());
    let (status, body) = world.ask("administrator", "POST", &path, Some(request)).await;
    assert_eq!(status, 200, "{body}");

    let ended = world.record(&run).await;
    assert_eq!((ended.status, ended.withdrawn_before_merge_by()), (Status::Canceled, None));
    assert_eq!(world.record(&other).await.cancel.unwrap().by.name(), "administrator");
}

#[tokio::test]
async fn a_person_with_an_account_can_approve_in_the_open_pull_request() {
    let (mut world, run) = World::with_open_pull_request().await;
    world.api.decisions.pull_requests = true;
    world
        .change(DocumentKind::Principal, "bob", |spec| spec["forge"] = json!([{ "host": "github.com", "user": 7 }]))
        .await;

    let approvers = world.read("ana", &format!("/v1/runs/{run}/approvers")).await["approvers"].take();
    assert_eq!([&approvers[0]["places"], &approvers[1]["places"]], [&json!(["pull-request", "cli"]), &json!(["cli"])]);
}

#[tokio::test]
async fn only_a_run_that_can_still_use_a_former_state_keeps_it_from_another_workspace() {
    for is_open_pull_request in [true, false] {
        let (world, run) = World::with_open_pull_request().await;
        world
            .change(DocumentKind::Workspace, workspace().as_str(), |spec| {
                spec["state"]["key"] = json!("state/other.tfstate")
            })
            .await;
        edit_run(&world.store, &run, |run| {
            if !is_open_pull_request {
                run.on_merge = None;
            }
        })
        .await;

        let other = WorkspaceId::new([9; 10]);
        let mut spec = crate::testing::workspace_spec(other.as_str(), "payments");
        spec["name"] = json!("successor");
        spec["sealed_bucket"] = json!("successor");
        let put = json!({ "request_id": "successor-1", "namespace": "default", "owner": "platform", "spec": spec });
        let (status, body) = world.ask("administrator", "PUT", &format!("/v1/workspaces/{other}"), Some(put)).await;
        assert_eq!(
            (status < 300, body.contains(run.as_str())),
            (is_open_pull_request, !is_open_pull_request),
            "{body}"
        );
    }
}

#[tokio::test]
async fn a_list_names_the_author_of_an_open_pull_request_and_not_its_job() {
    let (world, _) = World::with_edited_pull_request(|run| {
        (run.proposer.person, run.proposer.changed_by) = ("ci-shop".parse().unwrap(), vec!["zoe".parse().unwrap()]);
    })
    .await;
    let page = world.page(&world.sign_in("bob").await, "/runs").await;
    assert!(page.contains("zoe") && !page.contains("ci-shop"), "{page}");
}
