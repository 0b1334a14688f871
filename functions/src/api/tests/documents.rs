//! Lists of configuration documents, and the identity of a caller.

use plangate_api::{DocumentsAnswer, FreezeScope, LockStatus, WhoamiAnswer, WorkspaceStatus};
use plangate_control::memory::large_gate::fill;
use plangate_control::table::keys::lock_key;
use plangate_records::run::lifecycle::Status;

use super::*;

impl World {
    async fn documents(&self, role: &str, query: &str) -> DocumentsAnswer {
        let (status, body) = self.ask(role, "GET", &format!("/v1/workspaces?{query}"), None).await;
        assert_eq!(status, 200, "{body}");
        serde_json::from_str(&body).unwrap()
    }

    async fn whoami(&self, role: &str) -> WhoamiAnswer {
        let (status, body) = self.ask(role, "GET", "/v1/whoami", None).await;
        assert_eq!(status, 200, "{body}");
        serde_json::from_str(&body).unwrap()
    }
}

#[tokio::test]
async fn a_listing_has_what_its_reader_may_read_and_nothing_else() {
    let world = World::new().await;
    fill(&world.store, &world.objects, &world.workflow, 1_010, 1_010, now()).await.unwrap();
    for (role, readable) in [("eve", 0), ("ana", 1)] {
        let page = world.documents(role, "").await;
        assert_eq!((page.documents.len(), page.cursor), (readable, None), "{role}");
    }
    let first = world.documents("administrator", "").await;
    assert_eq!((first.documents.len(), &first.cursor), (1_000, &first.documents.last().map(|last| last.id.clone())));
    let next = format!("cursor={}", first.cursor.unwrap());
    let last = world.documents("administrator", &next).await;
    assert_eq!((last.documents.len(), last.cursor), (11, None));
    assert!(first.revision.is_some() && first.revision == last.revision);
}

#[tokio::test]
async fn a_list_shows_lock_freezes_and_last_run() {
    let world = World::new().await;
    let status = async || -> WorkspaceStatus {
        let mut page = world.documents("ana", "status=true").await;
        page.documents.remove(0).status.unwrap()
    };
    let quiet = WorkspaceStatus {
        has_ci_job: false,
        standing: None,
        refused_credentials: Vec::new(),
        rate_limited: None,
        paused: Vec::new(),
        stops_unreadable: false,
        renewable: None,
        last_approver: None,
        holder_has_ended: None,
        holder_status: None,
        reserved_for: None,
        unapplied: Vec::new(),
        current_pull_request: None,
        cannot_roll_back: false,
        checklist: None,
        migration: None,
        destroyed: false,
        failed_apply: None,
        unfinished_applies: Vec::new(),
        failed_retry: None,
        partial_apply: None,
        last_apply: None,
        changed_inputs: None,
        drift_checked_at: None,
        drift: None,
        failed_check: None,
        stops: Vec::new(),
        lock: LockStatus::Free,
        run: None,
        frozen: Vec::new(),
        last_run: None,
    };
    assert_eq!(status().await, quiet);
    assert_eq!(world.documents("ana", "").await.documents[0].status, None);
    let run = world.run(1).await;
    let last = status().await.last_run.unwrap();
    assert_eq!((&last.id, last.status, last.proposed_at), (&run.id, Status::Proposed, now()));

    for (number, path) in [format!("/v1/workspaces/{}/freeze", workspace()), "/v1/freeze".to_owned()].iter().enumerate()
    {
        let freeze = json!({ "request_id": format!("freeze-{number}"), "reason": "an incident" });
        assert_eq!(world.ask("administrator", "POST", path, Some(freeze)).await.0, 200);
    }
    let mut lock = world.store.get(&lock_key(&workspace())).await.unwrap().unwrap();
    let mut body: Value = serde_json::from_str(&lock.body).unwrap();
    body["lock"] = json!({ "state": "quarantined", "run": run.id, "since": now() });
    lock.body = body.to_string();
    world.store.transact(vec![Write::Put(lock)]).await.unwrap();
    let found = status().await;
    assert_eq!((found.lock, found.run), (LockStatus::Quarantined, Some(run.id)));
    assert_eq!(found.frozen, [FreezeScope::Workspace, FreezeScope::Gate]);
    assert_eq!(world.reason("ana", "GET", "/v1/workspaces?status=yes", None).await, "invalid-request");
}

#[tokio::test]
async fn a_pipeline_that_exceeds_its_limits_in_a_folder_is_recorded_once_for_each_request() {
    let world = World::new().await;
    let put = async |kind: &str, id: &str, spec: Value| {
        let body =
            json!({ "request_id": format!("{kind}-{id}"), "namespace": "default", "owner": "platform", "spec": spec });
        let (status, body) = world.ask("administrator", "PUT", &format!("/v1/{kind}/{id}"), Some(body)).await;
        assert_eq!(status, 200, "{body}");
    };
    put(
        "principals",
        "ci",
        json!({ "person": "ci", "bot": true, "iam": [{ "account": "111122223333", "role": "ci" }] }),
    )
    .await;
    let limits = json!({ "kinds": ["group"], "names": ["team-*"], "workspaces": 1 });
    put("grants", "ci", json!({ "person": "ci", "namespaces": ["team"], "actions": ["configure"], "limits": limits }))
        .await;
    let group = |id: &str, namespace: &str| json!({ "kind": "group", "id": id, "namespace": namespace, "owner": "team", "spec": { "members": ["ana"] } });
    for (documents, recorded) in
        [(vec![group("team-a", "team")], 0), (vec![group("team-a", "other"), group("admins", "team")], 1)]
    {
        let folder = json!({ "source": "ci", "validate_only": true, "documents": documents });
        let (status, body) = world.ask("ci", "POST", "/v1/configuration", Some(folder)).await;
        assert_eq!((status, body.matches("not-permitted").count()), (200, 2 * recorded), "{body}");
        let events = world.store.events(&Chain::RefusedCallers, 1, 10).await.unwrap();
        assert_eq!(events.len(), recorded);
        assert!(
            events
                .iter()
                .all(|event| event.bytes.contains("role/ci/") && event.bytes.contains("POST:v1/configuration"))
        );
    }
}

#[tokio::test]
async fn whoami_answers_callers_without_a_principal() {
    let world = World::new().await;
    let ana = world.whoami("ana").await;
    assert_eq!((ana.person.unwrap().as_str(), ana.grants.len(), ana.first_administrator), ("ana", 1, false));
    let nobody = world.whoami("nobody").await;
    let entry = nobody.iam.unwrap();
    assert_eq!((nobody.person, nobody.grants), (None, Vec::new()));
    assert_eq!((entry.account.as_str(), entry.role.as_str(), entry.session), ("111122223333", "nobody", None));
    let employee = world.whoami("AWSReservedSSO_Engineer_0123456789abcdef").await.iam.unwrap();
    assert_eq!(employee.session.as_deref(), Some("session"));
    assert!(world.whoami("administrator").await.first_administrator);
}

#[tokio::test]
async fn a_document_comes_with_the_values_that_it_leaves_out() {
    let world = World::new().await;
    let (_, body) = world.ask("ana", "GET", &format!("/v1/workspaces/{}", workspace()), None).await;
    let answer: Value = serde_json::from_str(&body).unwrap();
    assert_eq!(
        (&answer["effective"]["plan_expiry_seconds"], &answer["effective"]["name"]),
        (&json!(3600), &json!("payments"))
    );
    assert_eq!(answer["document"]["spec"].get("plan_expiry_seconds"), None);
}
