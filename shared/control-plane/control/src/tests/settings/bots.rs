//! `writes_on_request`: its default, what it says about an account, and which changes need a second administrator.

use std::time::Duration;

use plangate_api::{ConfigurationRequest, Document, DocumentPut, FolderDocument};
use plangate_base::ids::RequestId;
use plangate_records::settings::DocumentKind::Principal;
use serde_json::{Value, json};
use tokio::time::Instant;

use super::pending_changes::make_live;
use crate::access::account_owner;
use crate::documents::get;
use crate::error::Error;
use crate::settings::apply_folder::apply;
use crate::settings::configure::WriteMode;
use crate::settings::document_write::{ConfigurationRules, DocumentWrite, Outcome, Writer};
use crate::settings::{change_document, configure, revocation};
use crate::tests::world::{World, at};

const DEPENDABOT: u64 = 49_699_333;
const RENOVATE: u64 = 29_139_614;
const SECOND_PERSON: ConfigurationRules = ConfigurationRules { second_person: true };

fn bot(name: &str, accounts: &[u64], answer: Option<bool>) -> Value {
    let forge: Vec<Value> = accounts.iter().map(|user| json!({ "host": "github.com", "user": user })).collect();
    let iam = json!([{ "account": "111122223333", "role": "bot" }]);
    let mut spec = json!({ "person": name, "bot": true, "iam": iam, "forge": forge });
    if let Some(answer) = answer {
        spec["writes_on_request"] = answer.into();
    }
    spec
}

async fn answer(world: &World, account: u64) -> Option<bool> {
    account_owner(world, "GitHub.com", account).await.unwrap().unwrap().writes_on_request
}

async fn request(world: &World, spec: Value) -> DocumentPut {
    let etag = get(world, Principal, "bot").await.unwrap().map(|document| document.etag);
    let request_id: RequestId = format!("request-{}", etag.as_deref().unwrap_or("new")).parse().unwrap();
    DocumentPut { etag, request_id, validate_only: false, namespace: "default".into(), owner: "platform".into(), spec }
}

/// Writes the principal `bot` as the API does.
async fn put(world: &World, spec: Value) -> Result<Outcome, Error> {
    let (context, caller) = (world.context(at(5)), world.caller("administrator").await);
    let rules = ConfigurationRules::default();
    change_document::put(&context, &rules, &caller, Principal, "bot", &request(world, spec).await).await
}

/// Stores the principal `bot` as releases before 0.8 did, which gave no answer by default.
async fn put_without_default(world: &World, spec: Value) {
    world.put(Principal, "bot", spec).await;
}

/// Changes or deletes the principal `bot` as one administrator, and returns the codes of the effects.
async fn alone(world: &World, spec: Option<Value>) -> Vec<String> {
    let mut write = DocumentWrite::put(Principal, "bot", &request(world, spec.clone().unwrap_or_default()).await);
    write.content = spec.and(write.content);
    let (context, caller) = (world.context(at(60)), world.caller("administrator").await);
    let outcome =
        configure::write(&context, &SECOND_PERSON, Writer::Caller(&caller), &write, WriteMode::Commit, None).await;
    let outcome = outcome.unwrap();
    assert_eq!(outcome.committed, outcome.effects.is_empty());
    outcome.effects.into_iter().filter_map(|effect| effect.code).collect()
}

#[tokio::test]
async fn a_new_bot_writes_on_request_unless_it_updates_dependencies() {
    for (name, account, given, expected) in [
        ("coder", 7, None, true),
        ("coder", 7, Some(false), false),
        ("renovate-agent", 7, None, true),
        ("renovate-bot", 7, None, false),
        ("dependabot", 7, None, false),
        ("renovate", 7, Some(true), true),
        ("updates", DEPENDABOT, None, false),
        ("updates", RENOVATE, None, false),
    ] {
        let world = World::new().await;
        for time in ["first", "second"] {
            put(&world, bot(name, &[account], given)).await.unwrap();
            assert_eq!(answer(&world, account).await, Some(expected), "{time}: {name} {given:?}");
        }
    }
}

#[tokio::test]
async fn a_bot_that_was_stored_without_an_answer_gets_none_from_the_same_file() {
    let world = World::new().await;
    put_without_default(&world, bot("coder", &[7], None)).await;
    put(&world, bot("coder", &[7], None)).await.unwrap();
    assert_eq!(answer(&world, 7).await, None);
}

#[tokio::test]
async fn a_directory_gives_a_new_bot_the_default_and_is_then_unchanged() {
    let world = World::new().await;
    let (id, namespace, owner) = ("bot".to_owned(), "default".to_owned(), "platform".to_owned());
    let documents = vec![FolderDocument { kind: Principal, id, namespace, owner, spec: bot("coder", &[7], None) }];
    let source = "github.com/acme/gate".to_owned();
    let request = ConfigurationRequest {
        source,
        validate_only: false,
        take_over: false,
        on_behalf_of: None,
        digest: None,
        documents,
    };
    let (context, caller) = (world.context(at(5)), world.caller("administrator").await);
    let check = |_: &Document, _: Option<&Value>| Ok(Vec::new());
    for unchanged in [0, 1] {
        let until = Instant::now() + Duration::from_secs(60);
        let applied = apply(&context, &ConfigurationRules::default(), &caller, &request, &check, until).await.unwrap();
        assert_eq!((applied.unchanged, answer(&world, 7).await), (unchanged, Some(true)));
    }
}

#[tokio::test]
async fn only_a_bot_has_the_field() {
    let world = World::new().await;
    let mut person = bot("coder", &[7], Some(false));
    person["bot"] = false.into();
    let refused = put(&world, person.clone()).await.unwrap_err();
    assert!(format!("{refused:?}").contains("only allowed for a bot"), "{refused:?}");

    person.as_object_mut().unwrap().remove("writes_on_request");
    assert_eq!(put(&world, person.clone()).await.unwrap().document.unwrap().spec, person);
    assert_eq!(answer(&world, 7).await, Some(false));

    let job = bot("job", &[], None);
    assert_eq!(put(&world, job.clone()).await.unwrap().document.unwrap().spec, job);
}

#[tokio::test]
async fn an_answer_holds_only_for_the_accounts_that_the_bot_has() {
    let world = World::new().await;
    put_without_default(&world, bot("updates", &[DEPENDABOT, 7], None)).await;
    assert_eq!((answer(&world, DEPENDABOT).await, answer(&world, 7).await), (Some(false), None));

    put(&world, bot("updates", &[8], Some(false))).await.unwrap();
    assert_eq!((answer(&world, 7).await, answer(&world, 8).await), (None, Some(false)));

    assert!(alone(&world, None).await.is_empty());
    assert_eq!(answer(&world, 8).await, None);
}

#[tokio::test]
async fn fewer_approvers_for_a_bot_need_a_second_administrator() {
    let coder = |answer| bot("coder", &[7], answer);
    let cases: [(Value, Option<Value>, &[&str]); 14] = [
        (coder(Some(true)), Some(coder(Some(false))), &["bot-not-on-request"]),
        (coder(None), Some(coder(Some(false))), &["bot-not-on-request"]),
        (coder(Some(true)), Some(coder(None)), &["bot-no-longer-on-request"]),
        (coder(Some(true)), Some(bot("coder", &[], Some(true))), &["bot-no-longer-on-request"]),
        (coder(Some(true)), None, &["bot-no-longer-on-request"]),
        (bot("renovate", &[7], Some(true)), Some(bot("renovate", &[7], None)), &["bot-no-longer-on-request"]),
        (coder(None), Some(bot("renovate", &[7], None)), &["iam-identity", "forge-identity"]),
        (coder(Some(false)), Some(bot("coder", &[7, 8], Some(false))), &["forge-identity", "bot-not-on-request"]),
        (coder(None), Some(coder(Some(true))), &[]),
        (coder(Some(false)), Some(coder(Some(true))), &[]),
        (coder(Some(false)), Some(coder(None)), &[]),
        (bot("renovate", &[7], None), Some(bot("renovate", &[7], Some(false))), &[]),
        (coder(Some(false)), None, &[]),
        (coder(None), None, &[]),
    ];
    for (before, after, codes) in cases {
        let world = World::new().await;
        world.put(Principal, "bot", before.clone()).await;
        make_live(&world, &world.workspace).await;
        assert_eq!(alone(&world, after.clone()).await, codes, "{before} {after:?}");
    }
}

#[tokio::test]
async fn a_bot_loses_its_role_at_once_while_its_answer_waits() {
    let world = World::new().await;
    world.put(Principal, "bot", bot("coder", &[7, 8], Some(true))).await;
    make_live(&world, &world.workspace).await;
    let mut spec = bot("coder", &[7], Some(false));
    spec["iam"] = json!([]);
    let wanted = DocumentWrite::put(Principal, "bot", &request(&world, spec).await);
    let caller = world.caller("administrator").await;
    revocation::write_first(&world.context(at(60)), &SECOND_PERSON, &caller, &wanted).await.unwrap().unwrap();
    assert_eq!(get(&world, Principal, "bot").await.unwrap().unwrap().spec["iam"], json!([]));
    assert_eq!((answer(&world, 7).await, answer(&world, 8).await), (Some(true), Some(true)));
}
