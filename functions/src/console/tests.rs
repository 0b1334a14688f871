//! The console over stores in memory. `tests/e2e/console/test_console.py` has the browser and a real provider.

mod actions;
mod advice;
mod configuration;
mod decisions;
mod dismissals;
mod drift;
mod failure_links;
mod failures;
mod findings;
mod grouping;
mod growth;
mod id_tokens;
mod linking;
mod logs;
mod next_step;
mod on_merge;
mod pages;
mod recovery;
mod resources;
mod signing_in;
mod slack_dialogs;
mod slack_links;
mod urls;

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::StepContext;
use plangate_control::ports::store::{Item, Store as _, Write};
use plangate_control::table::keys::{config_key, lock_key, policy_key};
use plangate_control::table::rows::RunRow;
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{PinnedWorkspace, PlanRecord, Run, Surface};
use plangate_records::settings::DocumentKind;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;
use serde_json::{Value, json};

use super::provider::Provider;
use super::routes;
use super::sign_in::SESSION_COOKIE;
use super::visit::{Console, Enabled};
use crate::api::context::RequestContext;
use crate::browser::BrowserAnswer;
use crate::slack::tests::review::SlackFunction;
use crate::testing::{edit_run, plan_to_sign, workspace};

const ORIGIN: &str = "https://console.example";
const ISSUER: &str = "https://login.example";

/// In `payments`, `ana` reads and proposes, `bob` and `cleo` read and approve, and `eve` may do nothing.
struct World {
    api: crate::api::tests::World,
    enabled: Enabled,
    provider: Option<Box<dyn Provider>>,
}

impl std::ops::Deref for World {
    type Target = crate::api::tests::World;

    fn deref(&self) -> &Self::Target {
        &self.api
    }
}

/// A request of a browser.
#[derive(Clone, Default)]
struct Request {
    place: String,
    form: Option<String>,
    cookies: Vec<String>,
    origin: Option<&'static str>,
}

impl Request {
    fn get(session: &str, place: &str) -> Self {
        Self { place: place.to_owned(), cookies: vec!["other=1".to_owned(), session.to_owned()], ..Self::default() }
    }

    fn post(session: &str, place: &str, fields: &[(&str, &str)]) -> Self {
        let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
        Self { form: Some(form), origin: Some(ORIGIN), ..Self::get(session, place) }
    }
}

impl World {
    async fn new() -> Self {
        let api = crate::api::tests::World::new().await;
        for person in ["bob", "cleo"] {
            let (iam, oidc) = (
                json!([{ "account": "111122223333", "role": person }]),
                json!([{ "issuer": ISSUER, "subject": format!("id-{person}") }]),
            );
            api.put(DocumentKind::Principal, person, json!({ "person": person, "iam": iam, "oidc": oidc })).await;
            let grant = json!({ "person": person, "workspaces": [workspace()], "actions": ["read", "approve"] });
            api.put(DocumentKind::Grant, person, grant).await;
        }
        Self { api, enabled: Enabled { decisions: true, actions: true, errors: true, logs: false }, provider: None }
    }

    async fn send(&self, request: Request) -> BrowserAnswer {
        self.send_through(&self.context(), request).await
    }

    async fn send_through(&self, step: &StepContext<'_>, request: Request) -> BrowserAnswer {
        let (path, query) = request.place.split_once('?').unwrap_or((&request.place, ""));
        let event = json!({
            "rawPath": path, "rawQueryString": query, "cookies": request.cookies, "body": request.form,
            "headers": request.origin.map_or(json!({}), |origin| json!({ "origin": origin })),
            "requestContext": { "requestId": "r", "http": { "method": if request.form.is_some() { "POST" } else { "GET" } } },
        });
        let api = RequestContext { surface: Surface::Console, pages: None, ..self.request_context(step) };
        let console = Console { api, enabled: self.enabled, provider: self.provider.as_deref() };
        routes::answer(&console, &serde_json::from_value(event).unwrap()).await
    }

    /// The place of a new link for a role.
    async fn link(&self, role: &str) -> String {
        let (status, body) = self.ask(role, "POST", "/v1/sign-in-links", None).await;
        assert_eq!(status, 201, "{body}");
        serde_json::from_str::<Value>(&body).unwrap()["url"].as_str().unwrap().strip_prefix(ORIGIN).unwrap().to_owned()
    }

    /// The cookie of a new session.
    async fn sign_in(&self, role: &str) -> String {
        cookie(&self.send(Request::get("", &self.link(role).await)).await, SESSION_COOKIE).unwrap()
    }

    async fn status(&self, session: &str, place: &str) -> u16 {
        self.send(Request::get(session, place)).await.status_code
    }

    /// The content of a page that is shown.
    async fn page(&self, session: &str, place: &str) -> String {
        let answer = self.send(Request::get(session, place)).await;
        assert_eq!(answer.status_code, 200, "{place}: {}", content(&answer));
        content(&answer).to_owned()
    }

    /// Writes a document again as the administrator.
    async fn change(&self, kind: DocumentKind, id: &str, edit: impl FnOnce(&mut Value)) {
        let path = format!("/v1/{}/{id}", kind.plural());
        let read: Value = serde_json::from_str(&self.ask("administrator", "GET", &path, None).await.1).unwrap();
        let mut spec = read["document"]["spec"].clone();
        edit(&mut spec);
        let version = self.store.get(&config_key(kind, id)).await.unwrap().unwrap().version;
        let request_id = format!("change-{}-{id}-{version}", kind.as_str());
        let put = json!({ "etag": read["document"]["etag"], "request_id": request_id, "namespace": "default", "owner": "platform", "spec": spec });
        let (status, body) = self.ask("administrator", "PUT", &path, Some(put)).await;
        assert_eq!(status, 200, "{body}");
    }

    /// A further workspace, in which `person` has these actions.
    async fn further_workspace(&self, number: u8, name: &str, person: &str, actions: &[&str]) -> WorkspaceId {
        let id = WorkspaceId::new([number; 10]);
        self.workspace(id.as_str(), name).await;
        let grant = json!({ "person": person, "workspaces": [id], "actions": actions });
        self.put(DocumentKind::Grant, &format!("{person}-{number}"), grant).await;
        id
    }

    /// A run of `ana` that holds the lock and waits for approval. It creates `terraform_data.runNUMBER`.
    async fn waiting(&self, number: u8, workspace: &WorkspaceId, edit: impl FnOnce(&mut Run)) -> RunId {
        let id = RunId::new(self.now(), [number; 10]);
        let run =
            self.propose("ana", &self.proposal(number.into(), workspace.clone(), b"bundle"), &id, self.now()).await;
        plangate_control::steps::admit::admit(&self.context(), &id, "token").await.unwrap();
        assert!(self.store.get(&lock_key(workspace)).await.unwrap().unwrap().body.contains(id.as_str()));
        let change = json!({ "actions": ["create"], "before": null, "after": { "input": "<script>value</script>" } });
        let resource =
            json!({ "address": format!("terraform_data.run{number}"), "type": "terraform_data", "change": change });
        self.plan(&run.id, json!([resource])).await;
        let spec = plangate_control::documents::known_workspace(&self.store, workspace).await.unwrap();
        let policy = self.pin(json!({})).await;
        let plan = PlanRecord { approvers: None, ..plan_to_sign(self.now().plus_seconds(7200)) };
        edit_run(&self.store, &id, |run| {
            run.pinned = Some(PinnedWorkspace { etag: "1".to_owned(), spec: spec.into(), policy });
            (run.status, run.plan) = (Status::AwaitingApproval, Some(plan));
            edit(run);
        })
        .await;

        self.list_status(&id).await;
        id
    }

    /// Lists read the status from the head of the run's chain.
    async fn list_status(&self, id: &RunId) {
        let is_head = |item: &Item| item.key.pk.contains(id.as_str()) && item.key.sk == "HEAD";
        let mut head = self.store.items().into_iter().find(is_head).unwrap();
        head.attributes.insert("status".to_owned(), self.record(id).await.status.as_str().to_owned());
        self.store.transact(vec![Write::Put(head)]).await.unwrap();
    }

    /// Stores a policy with these fields as a run's step does, and returns its digest.
    async fn pin(&self, mut fields: Value) -> Digest {
        fields["schema"] = json!("plangate.policy.v1");
        let policy = Policy::parse_untrusted(fields.to_string().as_bytes()).unwrap();
        let key = policy_key(&policy.digest());
        if self.store.get(&key).await.unwrap().is_none() {
            let body = String::from_utf8(policy.to_bytes().unwrap()).unwrap();
            self.store.transact(vec![Write::Put(Item::new(key, body))]).await.unwrap();
        }
        policy.digest()
    }

    /// Gives a run the redacted plan of these resource changes.
    async fn plan(&self, run: &RunId, changes: Value) {
        let document = json!({ "format_version": "1.2", "resource_changes": changes }).to_string();
        let projection = RedactedPlan::from_plan(
            &PlanDocument::parse_untrusted(document.as_bytes()).unwrap(),
            &RedactionPolicy::default(),
        );
        self.project(&self.record(run).await, projection.bytes()).await;
    }

    async fn record(&self, id: &RunId) -> Run {
        RunRow::load(&self.store, id).await.unwrap().run
    }
}

/// `name=value` of a cookie that an answer sets.
fn cookie(answer: &BrowserAnswer, name: &str) -> Option<String> {
    Some(answer.cookies.iter().find(|cookie| cookie.starts_with(name))?.split(';').next()?.to_owned())
}

/// A page without its frame.
fn content(answer: &BrowserAnswer) -> &str {
    answer
        .body
        .split_once("<main id=\"content\">")
        .and_then(|(_, rest)| rest.rsplit_once("</main>"))
        .map_or("", |(content, _)| content)
}

/// The tokens of the forms on a page.
fn tokens(page: &str) -> Vec<String> {
    page.split("name=\"token\" value=\"").skip(1).map(|rest| rest.split('"').next().unwrap().to_owned()).collect()
}

/// Ends a run as its steps would after an error of the engine.
fn fail(run: &mut Run, reason: &str) {
    run.status = Status::Failed;
    run.ended_at = Some(run.updated_at);
    run.failure = serde_json::from_value(json!({ "reason": reason, "detail": "error in main.tf line 17" })).unwrap();
}

fn begin_apply(run: &mut Run) {
    run.status = Status::Applying;
    run.interruptible = true;
    run.apply = serde_json::from_value(json!({ "order": run.bundle.digest, "ordered_at": run.updated_at })).unwrap();
}

const PULL_REQUEST: &str = "/pull-request?repository=github.com/acme/shop&number=42";

fn in_pull_request(run: &mut Run) {
    run.purpose = serde_json::from_value(json!({ "pull_request": "https://github.com/acme/shop/pull/42" })).unwrap();
}
