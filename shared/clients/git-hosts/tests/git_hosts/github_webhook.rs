//! Messages of GitHub: <https://docs.github.com/en/webhooks/webhook-events-and-payloads>.

use hmac::{KeyInit as _, Mac as _};
use plangate_git_hosts::webhook::{BODY_LIMIT, Event, GitHubMessage, Press, Secret, WebhookError};
use plangate_records::pull_request::PullRequestId;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use crate::account;

const SECRET: &str = "It's a Secret to Everybody";

fn signature(secret: &str, body: &[u8]) -> String {
    let mut hmac = hmac::Hmac::<sha2::Sha256>::new_from_slice(secret.as_bytes()).unwrap();
    hmac.update(body);
    format!("sha256={}", hex::encode(hmac.finalize().into_bytes()))
}

fn read_bytes(event: &str, body: &[u8]) -> Result<Event, WebhookError> {
    let signature = signature(SECRET, body);
    let (event, delivery, app) = (Some(event), Some("72d3162e"), Some("123"));
    let message = GitHubMessage { event, delivery, app, signature: Some(&signature), body };
    message.read(&Secret::new(SECRET).unwrap(), "github.com")
}

/// Reads a payload with the fields that all events have.
fn read(event: &str, payload: &Value) -> Result<Event, WebhookError> {
    let mut whole = json!({
        "repository": { "id": 1, "full_name": "acme/shop" }, "installation": { "id": 77 },
        "sender": { "id": 5, "login": "ana", "type": "User" }
    });
    whole.as_object_mut().unwrap().extend(payload.as_object().unwrap().clone());
    read_bytes(event, whole.to_string().as_bytes())
}

fn pull_request(number: u64) -> PullRequestId {
    PullRequestId { repository: "github.com/acme/shop".parse().unwrap(), number }
}

fn changed(numbers: &[u64]) -> Result<Event, WebhookError> {
    Ok(Event::Changed(numbers.iter().copied().map(pull_request).collect()))
}

fn check_run() -> Value {
    json!({ "name": "plangate/production", "head_sha": "a".repeat(40), "external_id": "42", "pull_requests": [] })
}

/// The example of GitHub's documentation.
#[test]
fn a_signature_is_verified_as_documented() {
    let expected = "sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17";
    assert_eq!(signature(SECRET, b"Hello, World!"), expected);
    let secret = Secret::new(&format!("{SECRET}\n")).unwrap();
    let message =
        |signature| GitHubMessage { event: Some("ping"), delivery: None, app: None, signature, body: b"Hello, World!" };
    assert_eq!(message(Some(expected)).read(&secret, "github.com"), changed(&[]));
    let other = signature("another secret", b"Hello, World!");
    for wrong in [None, Some(""), Some("sha256="), Some(&expected[7..]), Some(&expected[..70]), Some(other.as_str())] {
        assert_eq!(message(wrong).read(&secret, "github.com"), Err(WebhookError::NotVerified), "{wrong:?}");
    }
    assert!(Secret::new(" \n").is_none());
}

#[test]
fn events_name_the_pull_requests_that_they_concern() {
    let bot = json!({ "id": 9, "login": "plangate[bot]", "type": "Bot" });
    let suite = |app: u64| {
        let matching =
            |number: u64, repository: u64| json!({ "number": number, "base": { "repo": { "id": repository } } });
        json!({ "app": { "id": app }, "pull_requests": [matching(42, 1), matching(43, 1), matching(7, 2)] })
    };
    for (event, payload, expected) in [
        ("pull_request", json!({ "action": "synchronize", "pull_request": { "number": 42 } }), changed(&[42])),
        ("pull_request", json!({ "action": "labeled", "pull_request": { "number": 42 } }), changed(&[])),
        ("pull_request", json!({ "action": "opened" }), Err(WebhookError::Invalid)),
        ("pull_request", json!({ "action": "opened", "pull_request": { "number": "42" } }), Err(WebhookError::Invalid)),
        ("pull_request_review", json!({ "action": "submitted", "pull_request": { "number": 42 } }), changed(&[42])),
        (
            "issue_comment",
            json!({ "action": "created", "issue": { "number": 42, "pull_request": {} } }),
            changed(&[42]),
        ),
        ("issue_comment", json!({ "action": "created", "issue": { "number": 42 } }), changed(&[])),
        (
            "issue_comment",
            json!({ "action": "edited", "issue": { "number": 42, "pull_request": {} }, "sender": bot }),
            changed(&[]),
        ),
        ("check_suite", json!({ "action": "completed", "check_suite": suite(15_368) }), changed(&[42, 43])),
        ("check_suite", json!({ "action": "completed", "check_suite": suite(123) }), changed(&[])),
        ("check_run", json!({ "action": "created", "check_run": check_run() }), changed(&[])),
        (
            "check_run",
            json!({ "action": "completed", "check_run": check_run() }),
            Ok(Event::CheckEnded(crate::commit('a'))),
        ),
        ("status", json!({ "sha": "a".repeat(40), "state": "failure" }), Ok(Event::CheckEnded(crate::commit('a')))),
        ("status", json!({ "sha": "a".repeat(40), "state": "pending" }), changed(&[])),
        ("star", json!({ "action": "created" }), changed(&[])),
    ] {
        assert_eq!(read(event, &payload), expected, "{event} {payload}");
    }
}

#[test]
fn a_pressed_button_has_its_sender() {
    let pressed = |payload| match read("check_run", &payload).unwrap() {
        Event::Pressed { pull_request, press } => (pull_request, press),
        event => panic!("{event:?}"),
    };
    let action = json!({ "identifier": "apply" });
    let (id, press) =
        pressed(json!({ "action": "requested_action", "check_run": check_run(), "requested_action": action }));
    assert_eq!(id, pull_request(42));
    let expected = Press {
        delivery: "72d3162e".to_owned(),
        sender: account(5, "ana"),
        status: "plangate/production".to_owned(),
        command: "apply".to_owned(),
        commit: "a".repeat(40).parse().unwrap(),
    };
    assert_eq!(press, expected);
    // The link `Re-run` of GitHub.
    let (_, press) = pressed(json!({ "action": "rerequested", "check_run": check_run() }));
    assert_eq!(press, Press { command: "plan".to_owned(), ..expected });

    let unknown = json!({ "identifier": "approve" });
    let payload = json!({ "action": "requested_action", "check_run": check_run(), "requested_action": unknown });
    assert_eq!(read("check_run", &payload), Err(WebhookError::Invalid));
}

#[test]
fn a_form_names_the_setting_to_change() {
    assert_eq!(read_bytes("pull_request", b"payload=%7B%22action%22%3A%22opened%22%7D"), Err(WebhookError::Form));
    assert_eq!(read_bytes("pull_request", &vec![b' '; BODY_LIMIT + 1]), Err(WebhookError::TooLarge));
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, rng_seed: RngSeed::Fixed(42), ..ProptestConfig::default() })]

    /// A body that differs from the signed one in a single byte is refused before it is read.
    #[test]
    fn a_changed_message_is_refused(body in prop::collection::vec(any::<u8>(), 1..200), place: usize, change in 1..=u8::MAX) {
        let signature = signature(SECRET, &body);
        let mut other = body.clone();
        other[place % body.len()] ^= change;
        let message = |body| GitHubMessage {
            event: Some("star"),
            delivery: None,
            app: None,
            signature: Some(&signature),
            body,
        };
        let secret = Secret::new(SECRET).unwrap();
        prop_assert!(message(&body).read(&secret, "github.com").is_ok() || body.starts_with(b"payload="));
        prop_assert_eq!(message(&other).read(&secret, "github.com"), Err(WebhookError::NotVerified));
    }

    /// A payload that lacks a part is refused or of no interest, and never about another pull request.
    #[test]
    fn a_cut_message_is_never_misread(length in 0_usize..400) {
        let whole = json!({
            "action": "synchronize", "pull_request": { "number": 421 }, "sender": { "id": 5, "login": "ana", "type": "User" },
            "repository": { "id": 1, "full_name": "acme/shop" }
        }).to_string();
        let cut = whole.get(..length).unwrap_or(&whole);
        let expected = if cut == whole { changed(&[421]) } else { Err(WebhookError::Invalid) };
        prop_assert_eq!(read_bytes("pull_request", cut.as_bytes()), expected);
    }
}
