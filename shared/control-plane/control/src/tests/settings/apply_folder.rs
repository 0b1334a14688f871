//! Applying a folder: everything is checked first, and an apply that is interrupted continues.

mod effects;
mod interrupted;

use std::time::Duration;

use plangate_api::{
    ChangeChoice, ChangeDecisionRequest, ConfigurationAnswer, ConfigurationRequest, Document, DocumentAction,
    DocumentProgress, ErrorCode, FolderDocument,
};
use plangate_base::ids::WorkspaceId;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};
use tokio::time::Instant;

use super::pending_changes::make_live;
use crate::context::StepContext;
use crate::documents::{all, get, workspace_named};
use crate::error::{Error, Refusal};
use crate::memory::counted::{Counted, Meter};
use crate::ports::store::Item;
use crate::settings::apply_folder::apply;
use crate::settings::document_write::ConfigurationRules;
use crate::settings::pending_changes;
use crate::tests::world::{Faults, World, at};

const SOURCE: &str = "github.com/acme/plangate-config";
const RULES: ConfigurationRules = ConfigurationRules { second_person: false };

pub(crate) fn document(kind: DocumentKind, id: &str, namespace: &str, spec: Value) -> FolderDocument {
    FolderDocument { kind, id: id.to_owned(), namespace: namespace.to_owned(), owner: "platform".to_owned(), spec }
}

fn policy(id: &str) -> FolderDocument {
    document(DocumentKind::Policy, id, "platform", json!({ "schema": "plangate.policy.v1" }))
}

fn workspace(number: u16, policy: &str) -> FolderDocument {
    let [high, low] = number.to_be_bytes();
    let id = WorkspaceId::new([9, 9, 9, 9, 9, 9, 9, 9, high, low]).to_string();
    let name = format!("app-{number}");
    let mut spec = World::spec(&id, &name, &name);
    spec["policy"] = policy.into();
    document(DocumentKind::Workspace, &id, &format!("team-{}", number % 20), spec)
}

/// A folder with a policy for each of some teams, and workspaces that use them.
fn folder(teams: u16, workspaces: u16) -> Vec<FolderDocument> {
    let policies = (0..teams).map(|team| policy(&format!("team-{team}")));
    // The order of the files does not matter.
    (0..workspaces).map(|number| workspace(number, &format!("team-{}", number % teams))).chain(policies).collect()
}

pub(crate) fn request(documents: Vec<FolderDocument>) -> ConfigurationRequest {
    let source = SOURCE.to_owned();
    ConfigurationRequest { source, validate_only: false, take_over: false, on_behalf_of: None, digest: None, documents }
}

pub(crate) async fn send(
    world: &World,
    request: &ConfigurationRequest,
    time: Duration,
) -> Result<ConfigurationAnswer, Error> {
    send_through(world, &world.context(at(5)), request, time).await
}

async fn send_through(
    world: &World,
    context: &StepContext<'_>,
    request: &ConfigurationRequest,
    time: Duration,
) -> Result<ConfigurationAnswer, Error> {
    let caller = world.caller("administrator").await;
    let check = |document: &Document, _: Option<&Value>| match document.owner.as_str() {
        "nobody" => Err(Refusal::new(ErrorCode::InvalidDocument, "a rule can never match").into()),
        _ => Ok(Vec::new()),
    };
    apply(context, &RULES, &caller, request, &check, Instant::now() + time).await
}

pub(crate) async fn applied(world: &World, documents: Vec<FolderDocument>) -> ConfigurationAnswer {
    let answer = send(world, &request(documents), Duration::from_secs(60)).await.unwrap();
    assert!(answer.complete, "{answer:?}");
    answer
}

/// What the table has of the configuration, without versions.
fn configuration(world: &World) -> Vec<(String, String, String)> {
    let is_configuration = |item: &Item| {
        ["DOC#", "UNIQUE#", "WORKSPACES", "GRANTED#", "IDENTITY#"].iter().any(|kind| item.key.pk.starts_with(kind))
    };
    let items = world.store.items().into_iter().filter(is_configuration);
    items.map(|item| (item.key.pk, item.key.sk, item.body)).collect()
}

#[tokio::test]
async fn two_hundred_workspaces_need_few_requests() {
    let world = World::new().await;
    let documents = folder(20, 200);
    let meter = Meter::default();
    let store = Counted::new(&world.store, &meter);
    let context = StepContext { store: &store, ..world.context(at(5)) };
    let time = Duration::from_secs(60);
    let answer = send_through(&world, &context, &request(documents.clone()), time).await.unwrap();
    assert!(answer.complete && answer.results.len() == 220, "{answer:?}");
    let first = meter.take().requests;
    assert!(first < 110, "{first} requests");
    let written = get(&world.store, DocumentKind::Workspace, &documents[7].id).await.unwrap().unwrap();
    assert_eq!((&written.spec["name"], &written.namespace), (&documents[7].spec["name"], &documents[7].namespace));
    assert_eq!(written.source.unwrap().name, SOURCE);

    let answer = send_through(&world, &context, &request(documents), time).await.unwrap();
    assert_eq!((answer.results.len(), answer.unchanged, answer.complete), (0, 220, true));
    let again = meter.take().requests;
    assert!(again < 15, "{again} requests");
}

#[tokio::test]
async fn all_problems_are_found_before_anything_is_written() {
    let world = World::new().await;
    let before = configuration(&world);
    let mut documents = folder(2, 4);
    documents[0].spec["policy"] = "absent".into();
    documents[1].spec["name"] = "payments".into();
    documents[2].spec["plan_expiry_seconds"] = 1.into();
    documents[3].owner = "nobody".to_owned();
    documents.push(document(DocumentKind::Group, "team", "team", json!({ "members": 1 })));
    let answer = send(&world, &request(documents.clone()), Duration::from_secs(60)).await.unwrap();
    let reasons: Vec<(&str, &str)> =
        answer.problems.iter().map(|problem| (problem.id.as_str(), problem.reason.as_str())).collect();
    assert_eq!(
        reasons,
        [
            ("team", "invalid-document"),
            (documents[0].id.as_str(), "missing-reference"),
            (documents[1].id.as_str(), "not-unique"),
            (documents[2].id.as_str(), "invalid-document"),
            (documents[3].id.as_str(), "invalid-document"),
        ]
    );
    assert!(!answer.complete);
    assert_eq!(configuration(&world), before);
}

#[tokio::test]
async fn each_request_writes_something_even_without_time() {
    let world = World::new().await;
    let mut request = request(folder(3, 30));
    let mut left = 33;
    while left > 0 {
        let answer = send(&world, &request, Duration::ZERO).await.unwrap();
        assert_eq!(answer.results.len(), left);
        let planned = answer.results.iter().filter(|result| result.progress == DocumentProgress::Planned).count();
        assert!(planned < left, "{planned} of {left}");
        assert_eq!(answer.complete, planned == 0);
        left = planned;
    }
    request.validate_only = true;
    assert_eq!(send(&world, &request, Duration::ZERO).await.unwrap().unchanged, 33);
}

#[tokio::test]
async fn a_document_can_take_what_another_one_gives_up() {
    let world = World::new().await;
    let mut documents = folder(1, 5);
    applied(&world, documents.clone()).await;
    // Each workspace takes the name of the next one, which is written later.
    for (number, workspace) in (1..).zip(&mut documents).take(5) {
        workspace.spec["name"] = format!("app-{number}").into();
    }
    let answer = applied(&world, documents.clone()).await;
    assert!(answer.results.iter().all(|result| result.action == DocumentAction::Update));
    assert_eq!(answer.results.len(), 5);
}

#[tokio::test]
async fn documents_that_are_gone_from_the_folder_are_deleted_and_others_stay() {
    let world = World::new().await;
    applied(&world, folder(3, 30)).await;
    // Without the last team: its workspaces are deleted before its policy.
    let documents: Vec<FolderDocument> = folder(3, 30)
        .into_iter()
        .filter(|document| !document.spec.to_string().contains("team-2") && document.id != "team-2")
        .collect();
    let answer = applied(&world, documents.clone()).await;
    assert!(answer.results.iter().all(|result| result.action == DocumentAction::Delete));
    assert_eq!((answer.results.len(), answer.results.last().unwrap().id.as_str()), (11, "team-2"));
    assert_eq!(answer.unchanged, 22);
    assert!(get(&world, DocumentKind::Policy, "team-2").await.unwrap().is_none());
    assert!(get(&world, DocumentKind::Policy, "default").await.unwrap().is_some(), "it has another source");
    // The same ids can come back.
    assert_eq!(applied(&world, folder(3, 30)).await.results.len(), 11);

    let mut used = folder(3, 30);
    used.retain(|document| document.id != "team-1");
    let answer = send(&world, &request(used), Duration::from_secs(60)).await.unwrap();
    let [problem] = &answer.problems[..] else { panic!("{answer:?}") };
    assert_eq!((problem.id.as_str(), problem.reason.as_str()), ("team-1", "in-use"));
}

#[tokio::test]
async fn a_document_of_another_source_is_taken_over_only_on_request() {
    let world = World::new().await;
    let mut request = request(vec![policy("default")]);
    request.documents[0].namespace = "default".to_owned();
    let answer = send(&world, &request, Duration::from_secs(60)).await.unwrap();
    assert_eq!(answer.problems[0].reason, "owned-elsewhere");
    request.take_over = true;
    let answer = send(&world, &request, Duration::from_secs(60)).await.unwrap();
    assert_eq!((answer.results[0].action, answer.complete), (DocumentAction::TakeOver, true));
    request.take_over = false;
    assert_eq!(send(&world, &request, Duration::from_secs(60)).await.unwrap().unchanged, 1);
}

#[tokio::test]
async fn what_a_person_must_accept_waits_as_one_change_and_the_rest_is_written() {
    let world = World::new().await;
    let bot = json!({ "person": "ci", "bot": true, "iam": [{ "account": "111122223333", "role": "ci" }] });
    let limits = json!({ "kinds": ["workspace", "policy"], "names": ["*"], "workspaces": 10 });
    let grant =
        json!({ "person": "ci", "namespaces": ["team-0", "platform"], "actions": ["configure"], "limits": limits });
    let documents = vec![
        document(DocumentKind::Principal, "ci", "platform", bot),
        document(DocumentKind::Grant, "ci", "platform", grant),
    ];
    let pipeline = ConfigurationRequest { source: "pipelines".to_owned(), ..request(documents) };
    assert!(send(&world, &pipeline, Duration::from_secs(60)).await.unwrap().complete);
    let caller = world.caller("ci").await;
    // A policy of a pipeline waits for a person, and so does the workspace that needs it.
    let documents = vec![policy("team-0"), workspace(0, "team-0"), workspace(20, "default")];
    let request = ConfigurationRequest { on_behalf_of: "ana".parse().ok(), ..request(documents.clone()) };
    let until = Instant::now() + Duration::from_secs(60);
    let answer = apply(&world.context(at(5)), &RULES, &caller, &request, &|_, _| Ok(Vec::new()), until).await.unwrap();
    assert!(answer.complete, "{answer:?}");
    let progress: Vec<(&str, bool)> = answer
        .results
        .iter()
        .map(|result| (result.id.as_str(), matches!(result.progress, DocumentProgress::Waiting { .. })))
        .collect();
    let ids: Vec<&str> = documents.iter().map(|document| document.id.as_str()).collect();
    assert_eq!(progress, [(ids[2], false), (ids[0], true), (ids[1], true)]);
    let written = world.chain(Chain::Workspace(ids[2].parse().unwrap())).await;
    assert!(
        matches!(written.first(), Some(EventKind::DocumentChanged { on_behalf_of, .. }) if *on_behalf_of == request.on_behalf_of),
        "{written:?}"
    );
    let seen = ConfigurationRequest { digest: answer.digest, ..request.clone() };
    let again = apply(&world.context(at(6)), &RULES, &caller, &seen, &|_, _| Ok(Vec::new()), until).await.unwrap();
    assert_eq!(again.results, answer.results[1..], "the same change waits");

    let DocumentProgress::Waiting { change } = &answer.results[1].progress else { panic!("{answer:?}") };
    let context = world.context(at(7));
    let view = pending_changes::find(&context, change).await.unwrap().unwrap();
    let decision = ChangeDecisionRequest { decision: ChangeChoice::Accept, digest: view.digest, reason: None };
    pending_changes::decide(&context, &RULES, &world.caller("administrator").await, change, &decision).await.unwrap();
    pending_changes::carry_out(&context, &RULES, change).await.unwrap();
    let last = apply(&world.context(at(8)), &RULES, &caller, &request, &|_, _| Ok(Vec::new()), until).await.unwrap();
    assert_eq!((last.unchanged, last.complete), (3, true), "{last:?}");
}

#[tokio::test]
async fn a_plan_shows_what_would_change_and_writes_nothing() {
    let world = World::new().await;
    let mut documents = folder(1, 2);
    applied(&world, documents.clone()).await;
    let before = configuration(&world);
    let old = documents[0].clone();
    documents[0].spec["plan_expiry_seconds"] = 120.into();
    let mut request = request(documents.clone());
    request.validate_only = true;
    let answer = send(&world, &request, Duration::from_secs(60)).await.unwrap();
    let [result] = &answer.results[..] else { panic!("{answer:?}") };
    assert_eq!((result.action, &result.progress), (DocumentAction::Update, &DocumentProgress::Planned));
    assert_eq!((result.before.as_ref(), answer.unchanged, answer.complete), (Some(&old), 2, false));
    assert_eq!(configuration(&world), before);
}

#[tokio::test]
async fn a_folder_is_applied_only_as_its_plan_has_shown_it() {
    let world = World::new().await;
    make_live(&world, &world.workspace).await;
    let planned = async |documents| {
        let mut request = ConfigurationRequest { validate_only: true, ..request(documents) };
        let answer = send(&world, &request, Duration::ZERO).await.unwrap();
        request.digest = answer.digest;
        (ConfigurationRequest { validate_only: false, ..request }, answer.results)
    };
    let everywhere = json!({ "person": "bob", "workspaces": ["*"], "actions": ["approve"] });
    let grant = document(DocumentKind::Grant, "bob-everywhere", "platform", everywhere);
    let (mut large, results) = planned([folder(3, 30), vec![grant]].concat()).await;
    assert!(results.iter().any(|result| !result.effects.is_empty()), "{results:?}");
    let mut requests = 0;
    loop {
        // Changes that do not concern the folder do not stop it.
        let id = format!("other-{requests}");
        let other = ConfigurationRequest { source: id.clone(), ..request(vec![policy(&id)]) };
        assert!(send(&world, &other, Duration::ZERO).await.unwrap().complete);
        let answer = send(&world, &large, Duration::ZERO).await.unwrap();
        (large.digest, requests) = (answer.digest, requests + 1);
        if answer.complete {
            break;
        }
    }
    assert!(requests > 2, "the folder is written by several requests");

    let (smaller, _) = planned(folder(3, 29)).await;
    applied(&world, folder(3, 32)).await;
    let before = configuration(&world);
    let answer = send(&world, &smaller, Duration::from_secs(60)).await;
    assert!(matches!(answer, Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::ChangeMoved));
    assert_eq!(configuration(&world), before, "two workspaces were added that the plan did not delete");
}

#[tokio::test]
async fn somebody_without_rights_learns_nothing_about_a_source() {
    let world = World::new().await;
    applied(&world, folder(1, 1)).await;
    let caller = world.caller("ana").await;
    for documents in [folder(1, 1), Vec::new()] {
        let request = request(documents);
        let answer =
            apply(&world.context(at(5)), &RULES, &caller, &request, &|_, _| Ok(Vec::new()), Instant::now()).await;
        assert!(matches!(answer, Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::NotPermitted));
    }
}
