//! Messages of GitHub and GitLab, and what they leave in the table.

use std::sync::atomic::Ordering;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use plangate_control::memory::MemoryStore;
use plangate_control::pull_requests::events::presses;
use plangate_records::pull_request::PullRequestId;
use serde_json::{Value, json};

use super::{Secrets, Settings, Webhook, WebhookSecret};
use crate::events::api_gateway::{HttpAnswer, HttpRequest};
use crate::testing::{MemoryParameters, now};

const SECRET: &str = "s3cret";

struct World {
    store: MemoryStore,
    parameters: MemoryParameters,
    secrets: Secrets,
    settings: Settings,
}

fn id() -> PullRequestId {
    PullRequestId { repository: "github.com/acme/shop".parse().unwrap(), number: 42 }
}

impl World {
    fn new() -> Self {
        Self {
            store: MemoryStore::default(),
            parameters: MemoryParameters::holding(&[("/github", SECRET), ("/gitlab", SECRET)]),
            secrets: Secrets { github: WebhookSecret::new(), gitlab: WebhookSecret::new() },
            settings: Settings {
                github_host: "github.com".to_owned(),
                github_secret: "/github".to_owned(),
                gitlab_url: "https://gitlab.com".to_owned(),
                gitlab_secret: String::new(),
            },
        }
    }

    async fn send(&self, path: &str, headers: Value, body: &str, is_base64_encoded: bool) -> HttpAnswer {
        let body = if is_base64_encoded { STANDARD.encode(body) } else { body.to_owned() };
        let request = json!({
            "rawPath": path, "headers": headers, "body": body, "isBase64Encoded": is_base64_encoded,
            "requestContext": { "requestId": "request", "http": { "method": "POST" } }
        });
        let request: HttpRequest = serde_json::from_value(request).unwrap();
        let Self { store, parameters, secrets, settings } = self;
        Webhook { store, parameters, secrets, settings, now: now() }.answer(&request).await
    }

    async fn github(&self, event: &str, payload: &Value, secret: &str) -> u16 {
        let body = payload.to_string();
        let headers = json!({
            "X-GitHub-Event": event, "X-GitHub-Delivery": "72d3162e", "x-hub-signature-256": signature(secret, &body)
        });
        self.send("/github/events", headers, &body, true).await.status_code
    }

    /// The partitions of the items.
    fn partitions(&self) -> Vec<String> {
        self.store.items().into_iter().map(|item| item.key.pk).collect()
    }
}

fn signature(secret: &str, body: &str) -> String {
    let mut hmac = Hmac::<sha2::Sha256>::new_from_slice(secret.as_bytes()).unwrap();
    hmac.update(body.as_bytes());
    format!("sha256={}", hex::encode(hmac.finalize().into_bytes()))
}

fn payload(action: &str) -> Value {
    json!({
        "action": action, "repository": { "id": 1, "full_name": "Acme/shop" }, "pull_request": { "number": 42 },
        "sender": { "id": 5, "login": "ana", "type": "User" }
    })
}

#[tokio::test]
async fn a_verified_message_wakes_the_other_function() {
    let world = World::new();
    assert_eq!(world.github("pull_request", &payload("opened"), SECRET).await, 200);
    assert_eq!(world.github("pull_request", &payload("opened"), SECRET).await, 200);
    assert_eq!(world.partitions(), ["EVENT#github.com/acme/shop#42"]);
    assert_eq!(world.parameters.asked.load(Ordering::SeqCst), 1);
}

#[tokio::test]
async fn a_message_without_a_valid_signature_leaves_nothing() {
    let world = World::new();
    assert_eq!(world.github("pull_request", &payload("opened"), "guessed").await, 401);
    let body = payload("opened").to_string();
    assert_eq!(world.send("/github/events", json!({}), &body, false).await.status_code, 401);
    assert_eq!(world.parameters.asked.load(Ordering::SeqCst), 1, "random messages do not ask for the secret each");
    // GitLab is not connected.
    assert_eq!(world.send("/gitlab/events", json!({ "x-gitlab-token": "" }), &body, false).await.status_code, 404);
    assert_eq!(world.send("/other", json!({}), &body, false).await.status_code, 404);
    let form = "payload=%7B%7D";
    let answer =
        world.send("/github/events", json!({ "x-hub-signature-256": signature(SECRET, form) }), form, false).await;
    assert!(answer.status_code == 400 && answer.body.contains("application/json"), "{answer:?}");
    assert!(world.partitions().is_empty());
    world.parameters.put(&[]);
    let without = World { parameters: world.parameters, ..World::new() };
    assert_eq!(without.github("pull_request", &payload("opened"), SECRET).await, 503);
}

#[tokio::test]
async fn a_pressed_button_is_stored_once_under_any_id_of_its_delivery() {
    let world = World::new();
    let mut pressed = payload("requested_action");
    pressed["check_run"] = json!({ "name": "plangate/production", "head_sha": "a".repeat(40), "external_id": "42" });
    pressed["requested_action"] = json!({ "identifier": "apply" });
    let body = pressed.to_string();
    for delivery in ["one", "two"] {
        let headers = json!({
            "x-github-event": "check_run", "x-github-delivery": delivery, "x-hub-signature-256": signature(SECRET, &body)
        });
        assert_eq!(world.send("/github/events", headers, &body, false).await.status_code, 200);
    }
    let [press] = presses(&world.store, &id()).await.unwrap().try_into().unwrap();
    assert_eq!((press.user, press.status.as_str(), press.command.as_str()), (5, "plangate/production", "apply"));
}

#[tokio::test]
async fn a_message_of_gitlab_only_wakes() {
    let mut world = World::new();
    world.settings.gitlab_secret = "/gitlab".to_owned();
    let body = json!({
        "object_kind": "merge_request", "user": { "id": 1, "username": "ana" }, "object_attributes": { "iid": 7 },
        "project": { "id": 34, "path_with_namespace": "acme/platform/shop" }
    });
    let send = async |token: &str| {
        world.send("/gitlab/events", json!({ "X-Gitlab-Token": token }), &body.to_string(), false).await.status_code
    };
    assert_eq!((send("guessed").await, send(SECRET).await), (401, 200));
    assert_eq!(world.partitions(), ["EVENT#gitlab.com/acme/platform/shop#7"]);
}
