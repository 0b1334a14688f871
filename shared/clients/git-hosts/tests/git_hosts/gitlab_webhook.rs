//! Messages of GitLab: <https://docs.gitlab.com/user/project/integrations/webhook_events>.

use plangate_git_hosts::webhook::{Event, GitLabMessage, Secret, WebhookError};
use plangate_records::pull_request::PullRequestId;
use serde_json::{Value, json};

fn read(url: &str, token: Option<&str>, payload: &Value) -> Result<Event, WebhookError> {
    let body = payload.to_string();
    GitLabMessage { token, body: body.as_bytes() }.read(&Secret::new("a secret\n").unwrap(), url)
}

/// A payload with the fields that all events have.
fn payload(kind: &str, attributes: Value, merge_request: Value) -> Value {
    json!({
        "object_kind": kind, "user": { "id": 1, "username": "ana" }, "object_attributes": attributes,
        "project": { "id": 34, "path_with_namespace": "acme/platform/shop" }, "merge_request": merge_request
    })
}

fn changed(repository: &str) -> Result<Event, WebhookError> {
    Ok(Event::Changed(vec![PullRequestId { repository: repository.parse().unwrap(), number: 7 }]))
}

#[test]
fn only_the_secret_opens_a_message() {
    let message = payload("merge_request", json!({ "iid": 7 }), Value::Null);
    assert_eq!(read("https://gitlab.com", Some("a secret"), &message), changed("gitlab.com/acme/platform/shop"));
    for wrong in [None, Some(""), Some("a secre"), Some("a secret "), Some("A secret")] {
        assert_eq!(read("https://gitlab.com", wrong, &message), Err(WebhookError::NotVerified), "{wrong:?}");
    }
}

#[test]
fn events_name_the_merge_request_that_they_concern() {
    let about = json!({ "iid": 7 });
    let mut own = payload("note", json!({ "noteable_type": "MergeRequest" }), about.clone());
    own["user"]["username"] = json!("project_34_bot_0123456789abcdef");
    let (concerned, nothing) = (changed("gitlab.com/acme/platform/shop"), Ok(Event::Changed(Vec::new())));
    for (payload, expected) in [
        (payload("merge_request", json!({ "iid": 7, "action": "approved" }), Value::Null), &concerned),
        (payload("merge_request", json!({}), Value::Null), &Err(WebhookError::Invalid)),
        (payload("note", json!({ "noteable_type": "MergeRequest" }), about.clone()), &concerned),
        (payload("note", json!({ "noteable_type": "Issue" }), Value::Null), &nothing),
        (own, &nothing),
        (payload("pipeline", json!({ "iid": 3, "status": "success" }), about.clone()), &concerned),
        (payload("pipeline", json!({ "iid": 3, "status": "running" }), about), &nothing),
        (payload("pipeline", json!({ "iid": 3, "status": "success" }), Value::Null), &nothing),
        (json!({ "object_kind": "push", "ref": "refs/heads/main" }), &nothing),
        (json!({ "object_kind": "note" }), &Err(WebhookError::Invalid)),
        (json!([]), &Err(WebhookError::Invalid)),
    ] {
        assert_eq!(read("https://gitlab.com/", Some("a secret"), &payload), *expected, "{payload}");
    }
}

#[test]
fn a_gitlab_below_a_path_has_it_in_the_name_of_its_projects() {
    let message = payload("merge_request", json!({ "iid": 7 }), Value::Null);
    let read = |url| read(url, Some("a secret"), &message);
    assert_eq!(read("https://Example.com/gitlab/"), changed("example.com/gitlab/acme/platform/shop"));
    assert_eq!(read("https://git.example.com:8443"), changed("git.example.com/acme/platform/shop"));
}
