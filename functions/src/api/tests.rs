//! The API over stores in memory: what IAM identity may see what, and how large things are answered.

mod client_releases;
mod documents;
mod growth;
mod lists;
mod policies;
mod projections;
mod pull_requests;
mod signed_approvals;

use async_trait::async_trait;
use plangate_api::TrialAnswer;
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_base::types::{Counts, Phase, RedactedPlanRecord, StoredObject};
use plangate_control::StepContext;
use plangate_control::background::trial;
use plangate_control::memory::MemoryObjects;
use plangate_control::ports::logs::{LiveLogs, LogPage};
use plangate_control::ports::objects::{ObjectError, Presigned, Presigner, bundle_key, projection_key};
use plangate_control::ports::store::{Item, Store, Write};
use plangate_control::ports::trials::Trials;
use plangate_control::ports::workflow::WorkflowError;
use plangate_control::refused_callers::RefusedCallers;
use plangate_control::runs::page_links::PageLinks;
use plangate_control::settings::document_write::ConfigurationRules;
use plangate_control::table::keys::{config_key, run_key};
use plangate_policy::Policy;
use plangate_policy_checks::{Installation, NoRuleEngine};
use plangate_records::audit::Chain;
use plangate_records::run::{Proposer, Run, Surface};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use crate::api::context::RequestContext;
use crate::api::routes;
use crate::testing::{ADMINISTRATOR, Fixture, Keys, administrator, now, workspace, workspace_spec};

/// Signs nothing, and says what it was asked to sign.
struct Addresses;

#[async_trait]
impl Presigner for Addresses {
    async fn put(&self, key: &str, digest: &Digest, bytes: u64) -> Result<Presigned, ObjectError> {
        Ok(Presigned { url: format!("https://put/{key}"), headers: vec![(digest.to_string(), bytes.to_string())] })
    }
    async fn get(&self, key: &str) -> Result<Presigned, ObjectError> {
        Ok(Presigned { url: format!("https://get/{key}"), headers: Vec::new() })
    }
}

/// What the task of each run has printed.
#[derive(Default)]
pub(crate) struct Printed(pub(crate) Vec<String>);

#[async_trait]
impl LiveLogs for Printed {
    async fn page(&self, _: &RunId, _: Phase, _: Option<&str>) -> Result<LogPage, WorkflowError> {
        Ok(LogPage { lines: self.0.clone(), next: None })
    }
}

#[derive(Default)]
pub(crate) struct World {
    fixture: Fixture,
    pub(crate) logs: Printed,
    refused_callers: RefusedCallers,
    pub(crate) decisions: plangate_api::DecisionSettings<'static>,
}

/// The function `guard`, without custom rules.
#[async_trait]
impl Trials for World {
    async fn try_policy(&self, run: &RunId, policy: &Policy) -> Result<TrialAnswer, WorkflowError> {
        let installation = Installation::new("plangate", &[]);
        let answer = trial::try_policy(&self.context(), &NoRuleEngine, &installation, run, policy).await;
        answer.map_err(|error| WorkflowError { call: "Invoke", error: error.to_string() })
    }
}

impl std::ops::Deref for World {
    type Target = Fixture;

    fn deref(&self) -> &Self::Target {
        &self.fixture
    }
}

/// What API Gateway passes on for a request of this IAM role.
fn event(role: &str, method: &str, path: &str, body: Option<Value>) -> Value {
    let arn = format!("arn:aws:sts::111122223333:assumed-role/{role}/session");
    let (raw_path, query) = path.split_once('?').unwrap_or((path, ""));
    let query: serde_json::Map<String, Value> =
        query.split('&').filter_map(|p| p.split_once('=')).map(|(k, v)| (k.to_owned(), v.into())).collect();
    json!({
        "version": "2.0", "rawPath": raw_path, "queryStringParameters": query,
        "requestContext": {
            "requestId": "r", "http": { "method": method, "path": raw_path },
            "authorizer": { "iam": { "userArn": arn, "userId": "AROAEXAMPLEEXAMPLE:session", "accountId": "111122223333" } },
        },
        "body": body.map(|body| body.to_string()), "isBase64Encoded": false,
    })
}

impl World {
    /// `ana` may read and propose in one workspace; `eve` is known and may do nothing.
    pub(crate) async fn new() -> Self {
        let world = Self::default();
        let id = workspace().to_string();
        world.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1" })).await;
        world.workspace(&id, "payments").await;
        for person in ["ana", "eve"] {
            let iam = json!([{ "account": "111122223333", "role": person }]);
            world.put(DocumentKind::Principal, person, json!({ "person": person, "iam": iam })).await;
        }
        let grant = json!({ "person": "ana", "workspaces": [id], "actions": ["read", "read-logs", "propose"] });
        world.put(DocumentKind::Grant, "ana", grant).await;
        world
    }

    pub(crate) async fn workspace(&self, id: &str, name: &str) {
        self.put(DocumentKind::Workspace, id, workspace_spec(id, name)).await;
    }

    pub(crate) async fn run(&self, number: u8) -> Run {
        self.run_at(number, now()).await
    }

    async fn run_at(&self, number: u8, now: Timestamp) -> Run {
        self.propose("ana", &self.proposal(number.into(), workspace(), b"bundle"), &RunId::new(now, [number; 10]), now)
            .await
    }

    /// Gives a run a projection of these bytes, as `project` does.
    pub(crate) async fn project(&self, run: &Run, bytes: &[u8]) {
        let key = projection_key(&run.workspace, &run.id);
        self.objects.replace(&key, bytes);
        let digest = Digest::of(bytes);
        let object =
            StoredObject { bucket: "exchange".into(), key, version_id: None, digest, bytes: bytes.len() as u64 };
        let projection =
            Some(RedactedPlanRecord { object, counts: Counts::default(), format: Some(2), format_1: None });
        let stored = self.store.get(&run_key(&run.id)).await.unwrap().unwrap();
        let body = serde_json::to_string(&Run { projection, ..run.clone() }).unwrap();
        self.store.transact(vec![Write::Put(Item { body, ..stored })]).await.unwrap();
    }

    pub(crate) async fn ask(&self, role: &str, method: &str, path: &str, body: Option<Value>) -> (u16, String) {
        self.ask_through(&self.context(), role, method, path, body).await
    }

    /// A request that uses these interfaces to AWS.
    pub(crate) async fn ask_through(
        &self,
        step: &StepContext<'_>,
        role: &str,
        method: &str,
        path: &str,
        body: Option<Value>,
    ) -> (u16, String) {
        let event = event(role, method, path, body);
        let answer = routes::answer(&self.request_context(step), &serde_json::from_value(event).unwrap()).await;
        (answer.status_code, answer.body)
    }

    pub(crate) fn request_context<'a>(&'a self, step: &StepContext<'a>) -> RequestContext<'a> {
        RequestContext {
            store: step.store,
            objects: step.objects,
            presigner: &Addresses,
            workflow: step.workflow,
            logs: &self.logs,
            trials: self,
            refused_callers: &self.refused_callers,
            bucket: "exchange",
            administrator: ADMINISTRATOR,
            engines: "opentofu 1.11.4,terraform 1.11.4",
            platform: "linux_arm64",
            forges: "GitHub.com, https://gitlab.example.com:8443",
            longest_plan_expiry: 7200,
            rules: ConfigurationRules { second_person: false },
            console: "https://console.example",
            decisions: self.decisions,
            surface: Surface::Api,
            pages: Some(PageLinks { key: &Keys, api: "https://gate.example" }),
            now: step.now,
        }
    }

    async fn reason(&self, role: &str, method: &str, path: &str, body: Option<Value>) -> String {
        let (_, body) = self.ask(role, method, path, body).await;
        let body: Value = serde_json::from_str(&body).unwrap();
        body["error"]["reason"].as_str().unwrap_or("none").to_owned()
    }
}

#[tokio::test]
async fn who_may_not_learns_nothing_of_what_exists() {
    let world = World::new().await;
    let run = world.run(1).await.id;
    let absent = RunId::new(now(), [9; 10]);
    let elsewhere = WorkspaceId::new([9; 10]);
    for role in ["eve", "nobody"] {
        let mut answers = Vec::new();
        for id in [run.as_str(), absent.as_str(), "run-nonsense"] {
            answers.push(world.ask(role, "GET", &format!("/v1/runs/{id}"), None).await);
            answers.push(world.ask(role, "GET", &format!("/v1/runs/{id}/audit"), None).await);
            answers.push(world.ask(role, "POST", &format!("/v1/runs/{id}/cancel"), Some(json!({}))).await);
            let note = json!({ "request_id": "request-1", "note": "a word" });
            answers.push(world.ask(role, "POST", &format!("/v1/runs/{id}/annotations"), Some(note)).await);
        }
        for id in [workspace(), elsewhere.clone()] {
            answers.push(world.ask(role, "GET", &format!("/v1/workspaces/{id}"), None).await);
            let bundle = json!({ "workspace": id, "digest": Digest::of(b"x"), "bytes": 1 });
            answers.push(world.ask(role, "POST", "/v1/bundles", Some(bundle)).await);
        }
        answers.dedup();
        assert_eq!(answers.len(), 1, "{role} could tell: {answers:?}");
        assert_eq!(answers[0].0, 403);
    }
    assert_eq!(world.ask("ana", "GET", &format!("/v1/runs/{run}"), None).await.0, 200);
}

#[tokio::test]
async fn unknown_caller_gets_not_permitted_for_a_corrupt_item() {
    let world = World::new().await;
    let run = world.run(1).await.id;
    world.store.corrupt(run_key(&run));
    for (method, path) in [("GET", format!("/v1/runs/{run}")), ("POST", format!("/v1/runs/{run}/decision"))] {
        assert_eq!(world.reason("nobody", method, &path, None).await, "not-permitted");
    }
    assert_eq!(world.reason("ana", "GET", &format!("/v1/runs/{run}"), None).await, "internal");
}

#[tokio::test]
async fn a_small_projection_is_answered_to_the_byte_and_a_large_one_by_its_address() {
    let world = World::new().await;
    let (small, large) = (world.run(1).await, world.run(2).await);
    let path = |run: &Run| format!("/v1/runs/{}/projection", run.id);
    assert_eq!(world.reason("ana", "GET", &path(&small), None).await, "not-there-yet");

    // Digits and escapes that a reader and writer of JSON would not keep.
    let exact = br#"{"format":1,"n":1.50000000000000000000,"s":"\u0041"}"#;
    world.project(&small, exact).await;
    let (status, body) = world.ask("ana", "GET", &path(&small), None).await;
    assert_eq!(status, 200);
    assert!(body.contains(std::str::from_utf8(exact).unwrap()), "{body}");

    let many = format!("{{\"format\":1,\"s\":\"{}\"}}", "x".repeat(5_000_000));
    world.project(&large, many.as_bytes()).await;
    let (status, body) = world.ask("ana", "GET", &path(&large), None).await;
    let answer: plangate_api::RedactedPlanAnswer = serde_json::from_str(&body).unwrap();
    assert_eq!((status, answer.bytes, answer.digest), (200, many.len() as u64, Digest::of(many.as_bytes())));
    assert!(answer.projection.is_none() && answer.url.unwrap().starts_with("https://get/projections/"));

    world.project(&world.run(3).await, exact).await;
    world.objects.replace(&projection_key(&workspace(), &world.run(3).await.id), b"{}");
    assert_eq!(world.reason("ana", "GET", &path(&world.run(3).await), None).await, "internal", "another is not shown");
}

#[tokio::test]
async fn a_request_says_what_its_schema_says_and_nothing_else() {
    let world = World::new().await;
    let digest = Digest::of(b"x");
    let cases = [
        (
            "POST",
            "/v1/bundles",
            json!({ "workspace": workspace(), "digest": digest, "bytes": 1, "force": true }),
            "invalid-request",
        ),
        ("POST", "/v1/bundles", json!({ "workspace": workspace(), "digest": "sha1:x", "bytes": 1 }), "invalid-request"),
        (
            "POST",
            "/v1/bundles",
            json!({ "workspace": workspace(), "digest": digest, "bytes": 1_u64 << 40 }),
            "bundle-too-large",
        ),
        (
            "POST",
            "/v1/runs",
            json!({ "request_id": "request-1", "workspace": workspace(), "kind": "applicable", "bundle": digest }),
            "bundle-missing",
        ),
        (
            "POST",
            "/v1/runs",
            json!({ "request_id": "request-1", "workspace": workspace(), "kind": "forced", "bundle": digest }),
            "invalid-request",
        ),
        (
            "POST",
            "/v1/runs",
            json!({ "request_id": "request-1", "workspace": workspace(), "kind": "applicable", "bundle": digest, "on_behalf_of": "cleo" }),
            "invalid-request",
        ),
        ("DELETE", "/v1/runs", json!({}), "no-such-route"),
        ("GET", "/v2/runs", json!({}), "no-such-route"),
        ("GET", "/v1/runs?limit=0", json!({}), "invalid-request"),
        ("GET", "/v1/runs?sort=age", json!({}), "invalid-request"),
        ("GET", "/v1/runs?cursor=1", json!({}), "invalid-request"),
        ("GET", "/v1/workspaces?cursor=", json!({}), "invalid-request"),
        ("GET", "/v1/workspaces?cursor=default", json!({}), "invalid-request"),
        ("GET", "/v1/policies?cursor=", json!({}), "invalid-request"),
    ];
    for (method, path, body, expected) in cases {
        assert_eq!(world.reason("ana", method, path, Some(body.clone())).await, expected, "{method} {path} {body}");
    }
}

#[tokio::test]
async fn destroying_everything_needs_a_permission_of_its_own() {
    let world = World::new().await;
    let bundle = Digest::of(b"bundle");
    world.objects.replace(&bundle_key(&workspace(), &bundle), b"bundle");
    let proposal = |number: u8, options: Value| {
        let request_id = format!("request-{number}");
        json!({ "request_id": request_id, "workspace": workspace(), "kind": "applicable", "bundle": bundle, "options": options })
    };
    let destroy = || Some(proposal(1, json!({ "destroy": true })));
    let (status, body) = world.ask("ana", "POST", "/v1/runs", destroy()).await;
    assert!(status == 403 && body.contains("requires the `destroy` permission"), "{body}");
    let replace = Some(proposal(2, json!({ "replace": ["a.b"] })));
    assert_eq!(world.ask("ana", "POST", "/v1/runs", replace).await.0, 201);
    let both = Some(proposal(3, json!({ "replace": ["a.b"], "refresh_only": true })));
    assert_eq!(world.reason("ana", "POST", "/v1/runs", both).await, "invalid-request");

    let grant = |person: &str, actions| json!({ "person": person, "workspaces": ["*"], "actions": actions });
    world.put(DocumentKind::Grant, "ana-destroys", grant("ana", json!(["destroy"]))).await;
    world.put(DocumentKind::Grant, "eve-destroys", grant("eve", json!(["destroy"]))).await;
    let (status, body) = world.ask("ana", "POST", "/v1/runs", destroy()).await;
    assert!(status == 201 && body.contains(r#""options":{"destroy":true}"#), "{body}");
    assert_eq!(world.reason("eve", "POST", "/v1/runs", destroy()).await, "not-permitted", "she may not propose");
}

#[tokio::test]
async fn a_partial_plan_needs_its_own_permission_and_an_engine_with_the_option() {
    let world = World::new().await;
    let bundle = Digest::of(b"bundle");
    world.objects.replace(&bundle_key(&workspace(), &bundle), b"bundle");
    let old_engines = [("terraform", "1.15.5"), ("opentofu", "1.8.9")];
    let proposes = async |world: &World, id: &WorkspaceId, option: &str, address: &str| {
        let request = json!({
            "request_id": format!("request-{option}"), "workspace": id, "kind": "plan-only", "bundle": bundle, "options": { option: [address] },
        });
        world.ask("ana", "POST", "/v1/runs", Some(request)).await
    };
    for option in ["target", "exclude"] {
        let (status, body) = proposes(&world, &workspace(), option, "a.b").await;
        assert!(status == 403 && body.contains("requires the `target` permission"), "{body}");
    }
    let grant = json!({ "person": "ana", "workspaces": ["*"], "actions": ["propose", "target"] });
    world.put(DocumentKind::Grant, "ana-targets", grant).await;
    for (number, (name, version)) in (8..).zip(old_engines) {
        let id = WorkspaceId::new([number; 10]);
        let mut spec = workspace_spec(id.as_str(), name);
        spec["engine"] = json!({ "name": name, "version": version });
        world.put(DocumentKind::Workspace, id.as_str(), spec).await;
        let (status, body) = proposes(&world, &id, "exclude", "a.b").await;
        assert!(status == 400 && body.contains("needs OpenTofu 1.9"), "{body}");
    }
    assert_eq!(proposes(&world, &workspace(), "target", "a.b -destroy").await.0, 400);
    for option in ["target", "exclude", "replace"] {
        let (status, body) = proposes(&world, &workspace(), option, r#"a.b["postgres://app:Zs6Kd3Hf5Jg0@db"]"#).await;
        assert!(status == 400 && body.contains("looks like a credential") && !body.contains("Zs6K"), "{body}");
    }
    for option in ["target", "exclude"] {
        assert_eq!(proposes(&world, &workspace(), option, "a.b").await.0, 201);
    }
}

#[tokio::test]
async fn runs_come_newest_first_in_pages_that_lose_none() {
    let world = World::new().await;
    let mut all = Vec::new();
    for number in 1..=5 {
        all.insert(0, world.run(number).await.id.to_string());
    }
    let mut seen = Vec::new();
    let mut path = "/v1/runs?limit=2".to_owned();
    loop {
        let (_, body) = world.ask("ana", "GET", &path, None).await;
        let page: plangate_api::RunsAnswer = serde_json::from_str(&body).unwrap();
        seen.extend(page.runs.iter().map(|view| view.run.id.to_string()));
        let Some(cursor) = page.cursor else { break };
        path = format!("/v1/runs?limit=2&cursor={cursor}");
    }
    assert_eq!(seen, all);
    let (_, body) = world.ask("eve", "GET", "/v1/runs", None).await;
    assert_eq!(body, r#"{"runs":[]}"#);
}

#[test]
fn a_page_fits_into_an_answer_and_is_never_empty() {
    let items: Vec<String> = (0..5).map(|_| "x".repeat(1_500_000)).collect();
    assert_eq!(crate::api::reading::within(&items, 100), 2);
    assert_eq!(crate::api::reading::within(&items, 1), 1);
    assert_eq!(
        crate::api::reading::within(&["x".repeat(9_000_000)], 100),
        1,
        "one that is too large is not lost in silence"
    );
    assert_eq!(crate::api::reading::within(&Vec::<String>::new(), 100), 0);
}

#[tokio::test]
async fn a_bot_names_the_person_it_speaks_for() {
    let world = World::new().await;
    let iam = json!([{ "account": "111122223333", "role": "pipeline" }]);
    world.put(DocumentKind::Principal, "pipeline", json!({ "person": "pipeline", "bot": true, "iam": iam })).await;
    let grant = json!({ "person": "pipeline", "workspaces": [workspace()], "actions": ["propose", "approve"] });
    world.put(DocumentKind::Grant, "pipeline", grant).await;
    let bundle = Digest::of(b"bundle");
    world.objects.replace(&bundle_key(&workspace(), &bundle), b"bundle");
    let mut proposal = json!({ "request_id": "request-1", "workspace": workspace(), "kind": "applicable", "bundle": bundle, "origin": "ci" });
    assert_eq!(world.reason("pipeline", "POST", "/v1/runs", Some(proposal.clone())).await, "invalid-request");
    proposal["on_behalf_of"] = "ana".into();
    let (status, body) = world.ask("pipeline", "POST", "/v1/runs", Some(proposal)).await;
    assert_eq!(status, 201, "{body}");
    let answer: plangate_api::RunAnswer = serde_json::from_str(&body).unwrap();
    assert_eq!(answer.run.run.proposer.on_behalf_of.unwrap().as_str(), "ana");
}

#[tokio::test]
async fn the_person_behind_a_bot_is_looked_up_among_the_principals() {
    let world = World::new().await;
    let role = "AWSReservedSSO_Deployers_0123456789abcdef";
    let session = |name: &str| json!([{ "account": "111122223333", "role": role, "session": name }]);
    world
        .put(DocumentKind::Principal, "cleo-m", json!({ "person": "cleo", "iam": session("Cleo.M@example.com") }))
        .await;
    let iam = json!([{ "account": "111122223333", "role": "pipeline" }]);
    world.put(DocumentKind::Principal, "pipeline", json!({ "person": "pipeline", "bot": true, "iam": iam })).await;
    let grant = json!({ "person": "pipeline", "workspaces": [workspace()], "actions": ["propose"] });
    world.put(DocumentKind::Grant, "pipeline", grant).await;
    let bundle = Digest::of(b"bundle");
    world.objects.replace(&bundle_key(&workspace(), &bundle), b"bundle");
    let proposal = |name: &str| {
        json!({ "request_id": format!("request-for-{}", name.replace(['.', '@'], "_")),
        "workspace": workspace(), "kind": "applicable", "bundle": bundle, "origin": "ci", "on_behalf_of": name })
    };
    for (name, person, is_unknown) in [
        ("cleo", "cleo", false),
        ("cleo-m", "cleo", false),
        ("cleo.m", "cleo", false),
        ("cleo.m@example.com", "cleo", false),
        ("dora", "dora", true),
        ("pipeline", "pipeline", true),
    ] {
        let (status, body) = world.ask("pipeline", "POST", "/v1/runs", Some(proposal(name))).await;
        assert_eq!(status, 201, "{body}");
        let proposer = serde_json::from_str::<plangate_api::RunAnswer>(&body).unwrap().run.run.proposer;
        assert_eq!((proposer.on_behalf_of.unwrap().as_str(), proposer.unknown_person), (person, is_unknown), "{name}");
    }
}

#[tokio::test]
async fn a_note_is_taken_from_who_approves_or_administers_and_answered_as_it_stands_in_the_chain() {
    let world = World::new().await;
    let run = world.run(1).await.id;
    let path = format!("/v1/runs/{run}/annotations");
    let note = |more: Value| {
        let mut body = json!({ "request_id": "request-1", "note": "the ticket was 17" });
        body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        Some(body)
    };
    // The proposer may not; the first administrator may.
    assert_eq!(world.reason("ana", "POST", &path, note(json!({}))).await, "not-permitted");
    for wrong in
        [json!({ "force": true }), json!({ "corrects": -1 }), json!({ "corrects": "1" }), json!({ "note": null })]
    {
        assert_eq!(world.reason("administrator", "POST", &path, note(wrong)).await, "invalid-request");
    }
    let (status, body) = world.ask("administrator", "POST", &path, note(json!({ "corrects": 1 }))).await;
    let answer: plangate_api::AnnotationAnswer = serde_json::from_str(&body).unwrap();
    let (seq, corrects) = (answer.annotation.seq, answer.annotation.corrects);
    assert_eq!((status, answer.run, seq, corrects), (201, run.clone(), 2, Some(1)));
    assert_eq!(world.ask("administrator", "POST", &path, note(json!({ "corrects": 1 }))).await, (201, body));
    let (_, chain) = world.ask("ana", "GET", &format!("/v1/runs/{run}/audit"), None).await;
    assert_eq!(chain.matches("the ticket was 17").count(), 1, "{chain}");
}

#[tokio::test]
async fn a_run_outside_of_the_hours_names_the_time_at_which_it_is_planned() {
    let world = World::new().await;
    let hours =
        json!({ "time_zone": "Europe/Berlin", "windows": [{ "days": ["mon"], "from": "09:00", "to": "17:00" }] });
    world.put(DocumentKind::Policy, "monday", json!({ "schema": "plangate.policy.v1", "apply_hours": hours })).await;
    let id = world.run(1).await.id;
    let shown = async |path: &str, place: &str| {
        let body: Value = serde_json::from_str(&world.ask("ana", "GET", path, None).await.1).unwrap();
        body.pointer(place).cloned()
    };
    let (run, workspace) = (format!("/v1/runs/{id}"), format!("/v1/workspaces/{}", workspace()));
    assert_eq!(shown(&run, "/run/apply_hours").await, None, "without limits");
    let stored =
        world.store.get(&config_key(DocumentKind::Workspace, self::workspace().as_str())).await.unwrap().unwrap();
    let body = stored.body.replace(r#""policy":"default""#, r#""policy":"monday""#);
    world.store.transact(vec![Write::Put(Item { body, ..stored })]).await.unwrap();
    let closed = json!({ "open": false, "until": "2026-11-30T08:00:00Z", "plans_from": "2026-11-30T08:00:00Z" });
    assert_eq!(shown(&run, "/run/apply_hours").await, Some(closed.clone()));
    assert_eq!(shown(&workspace, "/document/lock/apply_hours").await, Some(closed.clone()));
    assert_eq!(shown("/v1/runs", "/runs/0/apply_hours").await, None, "it is not queued yet");
    let stored = world.store.get(&run_key(&id)).await.unwrap().unwrap();
    let body = stored.body.replace(r#""status":"proposed""#, r#""status":"queued""#);
    world.store.transact(vec![Write::Put(Item { body, ..stored })]).await.unwrap();
    assert_eq!(shown("/v1/runs", "/runs/0/apply_hours").await, Some(closed));
}

#[tokio::test]
async fn a_freeze_is_shown_to_who_may_read_and_made_by_who_may_administer() {
    let world = World::new().await;
    let run = world.run(1).await.id;
    let id = workspace();
    let request = |number: u8| Some(json!({ "request_id": format!("request-{number}"), "reason": "an incident" }));
    let (own, whole) = (format!("/v1/workspaces/{id}"), "/v1".to_owned());
    for place in [&own, &whole] {
        for verb in ["freeze", "unfreeze"] {
            for role in ["ana", "eve", "nobody"] {
                let reason = world.reason(role, "POST", &format!("{place}/{verb}"), request(1)).await;
                assert_eq!(reason, "not-permitted", "{role} {verb}");
            }
        }
    }
    assert_eq!(world.reason("ana", "GET", "/v1/gate", None).await, "not-permitted");
    let more = Some(json!({ "request_id": "request-1", "reason": "x", "force": true }));
    assert_eq!(world.reason("administrator", "POST", "/v1/freeze", more).await, "invalid-request");

    let frozen = |body: &str, place: &str| -> Vec<String> {
        let body: Value = serde_json::from_str(body).unwrap();
        let shown = body.pointer(place).and_then(Value::as_array).cloned().unwrap_or_default();
        shown.iter().map(|each| format!("{} {}", each["scope"].as_str().unwrap(), each["reason"])).collect()
    };
    let (status, body) = world.ask("administrator", "POST", &format!("{own}/freeze"), request(2)).await;
    assert_eq!((status, frozen(&body, "/frozen")), (200, vec!["workspace \"an incident\"".to_owned()]));
    let (status, body) = world.ask("administrator", "POST", "/v1/freeze", request(3)).await;
    assert_eq!(status, 200, "{body}");
    assert_eq!(world.ask("administrator", "GET", "/v1/gate", None).await.1, body);
    let both = ["workspace \"an incident\"", "gate \"an incident\""];
    assert_eq!(frozen(&world.ask("ana", "GET", &own, None).await.1, "/document/lock/frozen"), both);
    assert_eq!(frozen(&world.ask("ana", "GET", &format!("/v1/runs/{run}"), None).await.1, "/run/frozen"), both);

    assert_eq!(world.ask("administrator", "POST", "/v1/unfreeze", request(4)).await, (200, "{}".to_owned()));
    let (_, body) = world.ask("administrator", "POST", &format!("{own}/unfreeze"), request(5)).await;
    assert_eq!(frozen(&body, "/frozen"), [""; 0]);
    let again = world.reason("administrator", "POST", &format!("{own}/unfreeze"), request(6)).await;
    assert_eq!(again, "not-frozen");
}

#[tokio::test]
async fn who_is_refused_because_they_may_not_is_recorded_apart_and_nobody_else_is() {
    let world = World::new().await;
    let run = world.run(1).await.id;
    let path = format!("/v1/runs/{run}");
    assert_eq!(world.reason("nobody", "GET", &path, None).await, "not-permitted");
    assert_eq!(world.reason("eve", "GET", &path, None).await, "not-permitted");
    assert_eq!(world.reason("ana", "GET", "/v1/nothing/here/at/all", None).await, "no-such-route");
    let events = world.store.events(&Chain::RefusedCallers, 1, 10).await.unwrap();
    let told: Vec<Value> = events.iter().map(|event| serde_json::from_str(&event.bytes).unwrap()).collect();
    let told: Vec<(&Value, &Value)> = told.iter().map(|e| (&e["what"]["identity"], &e["what"]["asked"])).collect();
    let asked = json!(format!("GET:v1/runs/{run}"));
    let nobody = json!("arn:aws:sts::111122223333:assumed-role/nobody/session");
    let eve = json!("arn:aws:sts::111122223333:assumed-role/eve/session");
    assert_eq!(told, [(&nobody, &asked), (&eve, &asked)]);
}

#[tokio::test]
async fn a_lock_that_an_ended_run_still_holds_says_so_and_how_it_is_opened() {
    let world = World::new().await;
    let run = world.run(1).await;
    let hold = |version: u64| {
        let body = json!({
            "schema": "plangate.lock.v1", "workspace": workspace(), "lock": { "state": "held", "run": run.id }, "fence": 1, "tail": 0
        });
        let mut item = Item::new(plangate_control::table::keys::lock_key(&workspace()), body.to_string());
        item.version = version;
        Write::Put(item)
    };
    world.store.transact(vec![hold(0)]).await.unwrap();
    let lock = async || -> Value {
        let (status, body) = world.ask("ana", "GET", &format!("/v1/workspaces/{}", workspace()), None).await;
        assert_eq!(status, 200, "{body}");
        serde_json::from_str::<Value>(&body).unwrap()["document"]["lock"].clone()
    };
    let held = lock().await;
    assert_eq!((&held["state"], &held["reason"], &held["steps"]), (&json!("held"), &Value::Null, &Value::Null));

    let stored = world.store.get(&run_key(&run.id)).await.unwrap().unwrap();
    let ended = Run { status: plangate_records::run::lifecycle::Status::Failed, ended_at: Some(now()), ..run.clone() };
    let body = serde_json::to_string(&ended).unwrap();
    world.store.transact(vec![Write::Put(Item { body, ..stored })]).await.unwrap();
    let held = lock().await;
    assert_eq!((&held["reason"], &held["since"]), (&json!("held-by-an-ended-run"), &json!(now())));
    let commands: Vec<&str> =
        held["steps"].as_array().unwrap().iter().map(|step| step["command"].as_str().unwrap()).collect();
    let id = workspace();
    assert_eq!(commands.last().unwrap(), &format!("plangate workspace acknowledge {id} --run RUN --note TEXT"));
    assert!(commands[2].contains("--plan-only"), "first somebody looks, then it is opened: {commands:?}");
}

#[tokio::test]
async fn only_the_schedule_looks_for_drift() {
    let world = World::new().await;
    let run = world.run(1).await;
    let proposal = |origin: &str| {
        json!({
            "request_id": format!("request-{origin}"), "workspace": workspace(), "kind": "plan-only",
            "bundle": run.bundle.digest, "origin": origin
        })
    };
    assert_eq!(world.reason("ana", "POST", "/v1/runs", Some(proposal("drift"))).await, "invalid-request");
    assert_eq!(world.reason("ana", "POST", "/v1/runs", Some(proposal("ci"))).await, "none");
}

#[tokio::test]
async fn a_principal_of_another_account_gets_a_warning() {
    let world = World::new().await;
    for (account, warns) in [("111122223333", false), ("444455556666", true)] {
        let put = json!({ "etag": null, "request_id": format!("request-{account}"), "namespace": "default", "owner": "platform",
                          "spec": {"person": "zoe", "iam": [{"account": account, "role": "zoe"}]}, "validate_only": true });
        let (status, body) = world.ask("administrator", "PUT", "/v1/principals/zoe", Some(put)).await;
        assert!(status < 300 && body.contains("API Gateway rejects") == warns, "{body}");
    }
}

#[tokio::test]
async fn a_workspace_whose_engine_the_image_lacks_gets_a_warning() {
    let world = World::new().await;
    let path = format!("/v1/workspaces/{}", workspace());
    let (_, body) = world.ask("administrator", "GET", &path, None).await;
    let document = serde_json::from_str::<Value>(&body).unwrap()["document"].take();
    for (version, warnings) in [
        (
            "1.11.6",
            json!([
                "the runner image does not include opentofu 1.11.6, so runs will fail; it includes opentofu 1.11.4, terraform 1.11.4"
            ]),
        ),
        ("1.11.4", Value::Null),
    ] {
        let mut spec = document["spec"].clone();
        spec["engine"]["version"] = version.into();
        let put = json!({ "etag": document["etag"], "request_id": format!("engine-{}", version.replace('.', "-")), "namespace": "default",
                          "owner": "platform", "spec": spec, "validate_only": true });
        let (_, body) = world.ask("administrator", "PUT", &path, Some(put)).await;
        assert_eq!(serde_json::from_str::<Value>(&body).unwrap()["warnings"], warnings, "{body}");
    }
}

#[tokio::test]
async fn automatic_approval_without_a_reviewer_that_can_approve_gets_a_warning() {
    let world = World::new().await;
    let path = format!("/v1/workspaces/{}", workspace());
    let (_, body) = world.ask("administrator", "GET", &path, None).await;
    let document = serde_json::from_str::<Value>(&body).unwrap()["document"].take();
    for (number, (reviewer, automatic, warns)) in [
        (json!({ "binding": "always-escalate" }), true, true),
        (json!({ "binding": "always-escalate" }), false, false),
        (json!({ "binding": "rules" }), true, false),
        (json!({ "binding": "bedrock", "model": "m" }), true, false),
    ]
    .into_iter()
    .enumerate()
    {
        let mut spec = document["spec"].clone();
        spec["engine"]["version"] = "1.11.4".into();
        (spec["reviewer"], spec["automatic_approval"]) = (reviewer, automatic.into());
        let put = json!({ "etag": document["etag"], "request_id": format!("reviewer-{number}"), "namespace": "default",
                          "owner": "platform", "spec": spec, "validate_only": true });
        let (_, body) = world.ask("administrator", "PUT", &path, Some(put)).await;
        assert_eq!(body.contains("never approves"), warns, "{body}");
    }
}

#[tokio::test]
async fn no_workspace_asks_for_a_longer_life_of_its_plans_than_the_gate_gives() {
    let world = World::new().await;
    let path = format!("/v1/workspaces/{}", workspace());
    let (_, body) = world.ask("administrator", "GET", &path, None).await;
    let document = serde_json::from_str::<Value>(&body).unwrap()["document"].take();
    for (number, (seconds, reason)) in [(7201, "invalid-document"), (7200, "none")].into_iter().enumerate() {
        let mut spec = document["spec"].clone();
        spec["plan_expiry_seconds"] = seconds.into();
        let put = json!({ "etag": document["etag"], "request_id": format!("longer-life-{number}"), "namespace": "default",
                          "owner": "platform", "spec": spec });
        assert_eq!(world.reason("administrator", "PUT", &path, Some(put)).await, reason, "{seconds}");
    }
}

#[tokio::test]
async fn a_group_is_a_document_and_a_policy_without_enough_approvers_gets_a_warning() {
    let world = World::new().await;
    let put = |number: u32, etag: &Value, spec: Value| json!({ "etag": etag, "request_id": format!("approvers-{number}"), "namespace": "default", "owner": "platform", "spec": spec });
    let group = put(1, &Value::Null, json!({ "members": ["cleo"] }));
    assert_eq!(world.reason("ana", "PUT", "/v1/groups/security", Some(group.clone())).await, "not-permitted");
    let (status, _) = world.ask("administrator", "PUT", "/v1/groups/security", Some(group)).await;
    assert_eq!(status, 200);
    let (_, body) = world.ask("administrator", "GET", "/v1/groups", None).await;
    assert_eq!(serde_json::from_str::<Value>(&body).unwrap()["documents"][0]["spec"]["members"], json!(["cleo"]));

    let (_, body) = world.ask("administrator", "GET", "/v1/policies/default", None).await;
    let etag = serde_json::from_str::<Value>(&body).unwrap()["document"]["etag"].take();
    let policy = json!({ "schema": "plangate.policy.v1", "approvals": [{ "group": "security" }] });
    let (status, body) = world.ask("administrator", "PUT", "/v1/policies/default", Some(put(2, &etag, policy))).await;
    let warnings = serde_json::from_str::<Value>(&body).unwrap()["warnings"].take();
    assert_eq!((status, warnings.as_array().unwrap().len()), (200, 1), "{body}");
    assert!(warnings[0].as_str().unwrap().contains("0 may approve runs of `payments`"), "{warnings}");
}
