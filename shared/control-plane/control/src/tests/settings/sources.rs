//! Sources: a document changes only where it is managed, until it gets another source.

use plangate_api::{ErrorCode, TransferRequest};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::source::Source;
use serde_json::json;

use crate::documents::get;
use crate::error::{Error, Refusal};
use crate::settings::configure::{WriteMode, transfer, write};
use crate::settings::document_write::{ConfigurationRules, Content, DocumentWrite, Outcome, Writer};
use crate::tests::world::{World, at};

const RULES: ConfigurationRules = ConfigurationRules { second_person: false };

/// Writes the policy `default` from a source.
async fn from(world: &World, source: &Source, take_over: bool, largest: u32) -> Result<Outcome, Refusal> {
    let etag = get(world, DocumentKind::Policy, "default").await.unwrap().map(|document| document.etag);
    let spec = json!({ "schema": "plangate.policy.v1", "max_changes": { "total": largest } });
    let content = Content { namespace: "default".into(), owner: "platform".into(), spec };
    let (kind, id, source) = (DocumentKind::Policy, "default".to_owned(), source.clone());
    let wanted =
        DocumentWrite { kind, id, etag, content: Some(content), source, take_over, whole_spec: None, baseline: None };
    let administrator = world.caller("administrator").await;
    match write(&world.context(at(5)), &RULES, Writer::Caller(&administrator), &wanted, WriteMode::Commit, None).await {
        Ok(outcome) => Ok(outcome),
        Err(Error::Refused(refusal)) => Err(refusal),
        Err(other) => panic!("{other}"),
    }
}

#[tokio::test]
async fn a_document_changes_only_where_it_is_managed() {
    let world = World::new().await;
    let repository = Source::folder("github.com/acme/gate").unwrap();
    let (default, other) = (Source::default(), Source::folder("github.com/acme/other").unwrap());
    let refused = from(&world, &repository, false, 1).await.unwrap_err();
    assert_eq!((refused.reason, refused.message.contains("source `default`")), (ErrorCode::OwnedElsewhere, true));
    from(&world, &repository, true, 1).await.unwrap();
    from(&world, &repository, false, 2).await.unwrap();
    for elsewhere in [&default, &other] {
        let refused = from(&world, elsewhere, false, 3).await.unwrap_err();
        assert_eq!(refused.reason, ErrorCode::OwnedElsewhere);
        assert!(refused.message.contains("github.com/acme/gate"), "{refused}");
        assert_eq!(refused.details["source"], json!({ "channel": "folder", "name": "github.com/acme/gate" }));
    }
    let events = world.chain(Chain::Gate).await;
    let transfers = events.iter().filter_map(|event| match event {
        EventKind::DocumentTransferred { from, to, .. } => Some((from, to)),
        _ => None,
    });
    assert_eq!(transfers.collect::<Vec<_>>(), [(&default, &repository)]);
}

#[tokio::test]
async fn a_transfer_changes_only_the_source() {
    let world = World::new().await;
    let before = get(&world, DocumentKind::Grant, "bob").await.unwrap().unwrap();
    let source = Source::folder("github.com/acme/gate").unwrap();
    let request =
        TransferRequest { etag: before.etag.clone(), request_id: "request-t".parse().unwrap(), source: source.clone() };
    let (administrator, bob) = (world.caller("administrator").await, world.caller("bob").await);
    let context = world.context(at(5));
    let ask = async |context, caller, request| {
        transfer(context, &RULES, caller, DocumentKind::Grant, "bob", request).await.map_err(|error| match error {
            Error::Refused(refusal) => refusal.reason,
            other => panic!("{other}"),
        })
    };
    assert_eq!(ask(&context, &bob, &request).await.unwrap_err(), ErrorCode::NotPermitted);
    let nameless = Source { name: String::new(), ..source.clone() };
    let invalid = TransferRequest { source: nameless, ..request.clone() };
    assert_eq!(ask(&context, &administrator, &invalid).await.unwrap_err(), ErrorCode::InvalidRequest);
    let after = ask(&context, &administrator, &request).await.unwrap();
    assert_eq!((&after.source, &after.spec, &after.owner), (&Some(source), &before.spec, &before.owner));
    assert_eq!(ask(&context, &administrator, &request).await.unwrap(), after, "the first answer again");
    let stale = TransferRequest { request_id: "request-u".parse().unwrap(), ..request.clone() };
    assert_eq!(ask(&context, &administrator, &stale).await.unwrap_err(), ErrorCode::EtagMismatch);
    let events = world.chain(Chain::Gate).await;
    assert!(matches!(events.last(), Some(EventKind::DocumentTransferred { id, .. }) if id == "bob"));
}
