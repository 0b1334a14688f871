//! What people see who open a link.

use std::io::Read as _;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::read::GzDecoder;
use plangate_base::digest::Digest;
use plangate_control::memory::{MemoryObjects, MemoryStore};
use plangate_control::ports::store::{Item, Write};
use plangate_control::runs::page_links::PageLinks;
use plangate_control::table::keys::run_key;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::*;
use crate::testing::Keys;

const PROJECTION: &str = concat!(
    r#"{"counts":{"create":1,"delete":0,"replace":0,"update":0},"format":1,"outputs":[],"resources":[{"actions":["create"],"#,
    r#""address":"terraform_data.greeting","attributes":{"input":{"after":{"sensitive":true}}},"type":"terraform_data"}]}"#
);

fn at(text: &str) -> Timestamp {
    text.parse().unwrap()
}

/// A run that waits for approval until 10:01:12, changed by `change`.
fn run(change: impl FnOnce(&mut Run)) -> Run {
    let examples = include_str!("../../../docs/schemas/examples/run.v1.json");
    let mut runs: Vec<Run> = serde_json::from_str(examples).unwrap();
    let mut run = runs.remove(0);
    (run.status, run.decision, run.apply, run.ended_at) = (Status::AwaitingApproval, None, None, None);
    let stored = &mut run.projection.as_mut().unwrap().object;
    (stored.digest, stored.bytes) = (Digest::of(PROJECTION.as_bytes()), PROJECTION.len() as u64);
    change(&mut run);
    run
}

/// The answer to somebody who opens `link` at `now`, and its text.
async fn opened(run: &Run, link: &str, now: &str, encodings: &str) -> (BrowserAnswer, String) {
    let (store, objects) = (MemoryStore::default(), MemoryObjects::default());
    objects.replace(&run.projection.as_ref().unwrap().object.key, PROJECTION.as_bytes());
    let item = Item {
        key: run_key(&run.id),
        version: 0,
        body: serde_json::to_string(run).unwrap(),
        attributes: Default::default(),
        lists: None,
        open: None,
        ttl: None,
    };
    store.transact(vec![Write::Put(item)]).await.unwrap();
    let (path, query) = link.strip_prefix("https://gate.example").unwrap().split_once('?').unwrap();
    let request = json!({
        "rawPath": path, "headers": {"accept-encoding": encodings}, "requestContext": {"http": {"method": "GET"}},
        "queryStringParameters": {"signature": query.strip_prefix("signature=").unwrap()}
    });
    let sources = Sources {
        store: &store,
        objects: &objects,
        key: &Keys,
        console: ConsoleUrls::new("https://console.example"),
        now: at(now),
    };
    let answer = answer(&sources, &serde_json::from_value(request).unwrap()).await.unwrap();
    let text = if answer.is_base64_encoded {
        let mut text = String::new();
        GzDecoder::new(STANDARD.decode(&answer.body).unwrap().as_slice()).read_to_string(&mut text).unwrap();
        text
    } else {
        answer.body.clone()
    };
    (answer, text)
}

async fn link(run: &Run, now: &str) -> Option<String> {
    PageLinks { key: &Keys, api: "https://gate.example" }.of(run, at(now)).await.unwrap()
}

#[tokio::test]
async fn a_link_shows_the_change_and_is_never_stored_or_indexed() {
    let run = run(|_| ());
    let link = link(&run, "2026-11-30T10:01:11Z").await.unwrap();
    let (answer, text) = opened(&run, &link, "2026-11-30T10:01:11Z", "gzip, br").await;
    assert_eq!((answer.status_code, answer.is_base64_encoded), (200, true));
    assert!(text.contains("payments-production") && text.contains("terraform_data.greeting"), "{text}");
    assert!(text.contains(&format!("href=\"https://console.example/runs/{}\"", run.id)), "{text}");
    let headers = &answer.headers;
    assert_eq!(headers["cache-control"], "no-store");
    assert_eq!(headers["x-robots-tag"], "noindex, nofollow");
    assert_eq!(headers["referrer-policy"], "no-referrer");
    assert_eq!(headers["content-encoding"], "gzip");
    assert!(headers["content-security-policy"].starts_with("default-src 'none';"), "{headers:?}");
    assert!(headers["content-security-policy"].ends_with("; frame-ancestors 'none'"), "{headers:?}");
    let (plain, same) = opened(&run, &link, "2026-11-30T10:01:11Z", "").await;
    assert_eq!((plain.is_base64_encoded, plain.headers.get("content-encoding"), same), (false, None, text));
}

#[tokio::test]
async fn a_link_ends_with_the_plan_or_with_the_run() {
    let waiting = run(|_| ());
    let link_of = link(&waiting, "2026-11-30T10:00:00Z").await.unwrap();
    let ended = |run: Run, now: &'static str| {
        let link_of = link_of.clone();
        async move {
            assert_eq!(link(&run, now).await, None);
            let (answer, text) = opened(&run, &link_of, now, "").await;
            assert!(text.contains("This link has expired") && !text.contains("terraform_data"), "{text}");
            assert!(text.contains(&format!("href=\"https://console.example/runs/{}\"", run.id)), "{text}");
            answer.status_code
        }
    };
    assert_eq!(ended(waiting.clone(), "2026-11-30T10:01:12Z").await, 410);
    for status in [Status::Applied, Status::Rejected, Status::Canceled, Status::Failed, Status::Expired] {
        assert_eq!(ended(run(|run| run.status = status), "2026-11-30T10:00:00Z").await, 410, "{status}");
    }
    // While it is applied, and after a plan that is never applied, people still read it.
    for status in [Status::Applying, Status::Planned] {
        let run = run(|run| run.status = status);
        assert_eq!(link(&run, "2026-11-30T10:00:00Z").await.as_ref(), Some(&link_of));
        assert_eq!(opened(&run, &link_of, "2026-11-30T10:00:00Z", "").await.0.status_code, 200, "{status}");
    }
}

#[tokio::test]
async fn no_other_link_shows_anything() {
    let run = run(|_| ());
    let now = "2026-11-30T10:00:00Z";
    let good = link(&run, now).await.unwrap();
    let other = good.replace("run-01kbv0h6y8", "run-01kbv0h6y9");
    let (head, signature) = good.split_once('=').unwrap();
    let last = if signature.ends_with('A') { "E" } else { "A" };
    let changed = format!("{head}={}{last}", &signature[..signature.len() - 1]);
    let links = [
        other,
        changed,
        format!("{head}="),
        format!("{head}=%00"),
        good.replace("/page/", "/page/x/"),
        good.replace("/page/", "/pages/"),
        good.replace(run.id.as_str(), "latest"),
    ];
    let mut answers = Vec::new();
    for link in links {
        let (answer, text) = opened(&run, &link, now, "").await;
        assert_eq!(answer.status_code, 404, "{link}");
        answers.push(text);
    }
    answers.dedup();
    assert_eq!(answers.len(), 1, "all of them look the same");
}

#[tokio::test]
async fn a_change_that_is_too_large_leads_to_the_command() {
    let run = run(|run| run.projection.as_mut().unwrap().object.bytes = PROJECTION_LIMIT + 1);
    let now = "2026-11-30T10:00:00Z";
    let (answer, text) = opened(&run, &link(&run, now).await.unwrap(), now, "").await;
    assert_eq!(answer.status_code, 413);
    assert!(text.contains(&format!("plangate show {} --html FILE", run.id)), "{text}");
}
