//! The edge of the API: answers get the shapes of the release that the client understands.

use plangate_api::{ErrorCode, RELEASE_HEADER, Release, Shapes};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_control::access::Caller;
use plangate_control::ports::store::StoredEvent;
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, Refusal};
use plangate_records::audit::{self, Chain};
use plangate_records::settings::grant::Action;
use serde_json::Value;

use crate::api::context::RequestContext;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

impl HttpRequest {
    /// The release that the client states, or else `unstated`.
    pub(crate) fn release(&self, unstated: Release) -> Release {
        self.header(RELEASE_HEADER).and_then(Release::parse).unwrap_or(unstated)
    }
}

impl HttpAnswer {
    /// The answer as the client of `request` can read it.
    pub(crate) fn fitted(mut self, request: &HttpRequest, unstated: Release) -> Self {
        let (release, path) = (request.release(unstated), request.path());
        // Digests cover the exact bytes of these.
        let is_exact = self.status_code == 200 && matches!(path.as_slice(), ["v1", "runs", _, "projection" | "audit"]);
        if is_exact || release >= Release::CURRENT {
            return self;
        }
        let Ok(mut body) = serde_json::from_str::<Value>(&self.body) else { return self };
        if release < Release::V0_2
            && let Some(refusal) = refusal_for_first_release(request, &body)
        {
            return Self::refusal(refusal);
        }
        if Shapes::back_to(release).flat_map(|shapes| shapes.fit_answer(request.method(), &path, &mut body)).count() > 0
        {
            let reason = body.pointer("/error/reason").and_then(Value::as_str).and_then(ErrorCode::of_code);
            self.status_code = reason.map_or(self.status_code, ErrorCode::status);
            self.body = body.to_string();
        }
        self
    }
}

/// Refuses `action` on a partial run for a client before 0.4, which gets runs without these options.
pub(crate) async fn require_sight_of_options(
    context: &RequestContext<'_>,
    request: &HttpRequest,
    caller: &Caller,
    action: Action,
    run: &RunId,
) -> Result<(), Error> {
    if request.release(context.oldest_client) >= Release::V0_4 {
        return Ok(());
    }
    let Some(RunRow { run, .. }) = RunRow::find(context.store, run).await? else { return Ok(()) };
    // Without the right, the caller gets the usual refusal, which reveals nothing about the run.
    if !run.options.is_partial() || !caller.may(action, Some(&run.workspace)) {
        return Ok(());
    }
    let message = format!(
        "the plan of {} is partial, which this client cannot show: use CLI 0.4 or newer, or send `{RELEASE_HEADER}: 0.4`",
        run.id
    );
    Err(Refusal::new(ErrorCode::InvalidRequest, message).into())
}

/// The refusal in place of an answer that would mislead in the shapes of 0.1.
fn refusal_for_first_release(request: &HttpRequest, answer: &Value) -> Option<Refusal> {
    let text = |pointer| answer.pointer(pointer).and_then(Value::as_str);
    if text("/error/reason") == Some(ErrorCode::SignatureRequired.code()) {
        let message = "signature-required: this workspace requires signed approvals, and while the parameter OldestClient is \
             0.1, only CLI 0.3 or newer can sign";
        return Some(Refusal::new(ErrorCode::InvalidRequest, message));
    }
    // Its command line would take a write that waits for a successful dry run.
    let change = text("/change").filter(|_| request.method() == "PUT")?;
    let message = format!(
        "the configuration document is not written yet: a second administrator must accept the change `{change}`"
    );
    Some(Refusal::new(ErrorCode::DistinctApproverRequired, message).with(serde_json::json!({ "change": change })))
}

/// Fits the events of a chain, from its first one, and links them again: the command lines of 0.1 and 0.2 take an event with
/// anything unknown for tampering. A broken chain stays as it is, so that they still report it.
pub(crate) fn fit_chain(chain: &Chain, events: &mut [StoredEvent], release: Release) {
    if audit::verify(chain, events.iter().map(|event| (event.bytes.as_str(), event.digest))).is_err() {
        return;
    }
    let mut previous = Value::Null;
    for stored in events {
        let mut event: Value = serde_json::from_str(&stored.bytes).unwrap_or_default();
        for shapes in Shapes::back_to(release) {
            shapes.fit_document("audit-event", &mut event);
        }
        if let Some(link) = event.get_mut("previous") {
            *link = previous;
        }
        stored.bytes = event.to_string();
        stored.digest = Digest::of(stored.bytes.as_bytes());
        previous = stored.digest.to_string().into();
    }
}

#[cfg(test)]
mod tests {
    use plangate_records::audit::{EventKind, SealedEvent};
    use plangate_records::run::Actor;
    use serde_json::json;

    use super::*;

    /// Three events. Release 0.1 does not know the actor of the second.
    fn events() -> Vec<StoredEvent> {
        let forge = Actor::Forge { person: "bob".parse().unwrap(), host: "github.com".to_owned(), user: 7 };
        sealed([Actor::Automatic, forge, Actor::Automatic].map(|actor| (actor, EventKind::RunQueued { place: 1 })))
    }

    fn sealed(story: impl IntoIterator<Item = (Actor, EventKind)>) -> Vec<StoredEvent> {
        let (mut head, at) = (None, "2026-11-30T05:00:00Z".parse().unwrap());
        let seal = |(actor, what)| {
            let event = SealedEvent::next(Chain::Gate, head.as_ref(), at, actor, what).unwrap();
            head = Some(event.head());
            StoredEvent { seq: event.seq, bytes: event.bytes, digest: event.digest }
        };
        story.into_iter().map(seal).collect()
    }

    fn fitted(mut events: Vec<StoredEvent>, release: Release) -> Vec<StoredEvent> {
        fit_chain(&Chain::Gate, &mut events, release);
        events
    }

    #[test]
    fn a_chain_keeps_its_digests_until_an_event_is_fitted() {
        assert_eq!(fitted(events(), Release::V0_2), events());
        let old = fitted(events(), Release::V0_1);
        assert!(old[0] == events()[0] && !old[1].bytes.contains("github.com"));
        audit::verify(&Chain::Gate, old.iter().map(|event| (event.bytes.as_str(), event.digest))).unwrap();
    }

    #[test]
    fn the_first_release_learns_of_a_write_that_waits_and_of_what_can_sign() {
        let request =
            serde_json::json!({ "rawPath": "/v1/grants/ana", "requestContext": { "http": { "method": "PUT" } } });
        let request: HttpRequest = serde_json::from_value(request).unwrap();
        let held = || HttpAnswer::of(200, &serde_json::json!({ "committed": false, "change": "chg-1" })).unwrap();
        assert_eq!(held().fitted(&request, Release::V0_2), held());
        let refused = held().fitted(&request, Release::V0_1);
        assert!(refused.status_code == 403 && refused.body.contains("must accept the change `chg-1`"), "{refused:?}");
        let unsigned = HttpAnswer::refusal(Refusal::new(ErrorCode::SignatureRequired, "sign"));
        assert!(unsigned.fitted(&request, Release::V0_1).body.contains("CLI 0.3"));
    }

    #[test]
    fn the_events_of_a_merged_plan_reach_the_first_releases_as_notes() {
        let (proposer, bundle) = (json!({ "person": "ana", "arn": "arn" }), Digest::of(b""));
        let id = json!({ "repository": "github.com/acme/shop", "number": 42 });
        let source = json!({ "id": id, "commit": "b".repeat(40), "branch": "main", "merged": true, "includes": [] });
        let story = [
            json!({ "type": "run-proposed", "kind": "applicable", "bundle": bundle, "proposer": proposer, "origin": "ci", "on_merge": true }),
            json!({ "type": "reviews-recorded", "reviews": [] }),
            json!({ "type": "merge-proposed", "proposer": proposer, "pull_request": source, "uploaded_by": "ci" }),
            json!({ "type": "approvals-counted", "approvals": [] }),
        ];
        let events = sealed(story.map(|what| (Actor::Automatic, serde_json::from_value(what).unwrap())));

        for release in [Release::V0_1, Release::V0_2] {
            let old = fitted(events.clone(), release);
            audit::verify(&Chain::Gate, old.iter().map(|event| (event.bytes.as_str(), event.digest))).unwrap();
            let is_note = Vec::from_iter(old.iter().map(|event| event.bytes.contains("run-annotated")));
            assert!(is_note == [false, true, true, true] && !old[0].bytes.contains("on_merge"), "{old:?}");
        }
    }

    #[test]
    fn a_changed_event_gets_no_new_digest() {
        let mut changed = events();
        changed[1].bytes = changed[1].bytes.replace("bob", "eve");
        assert_eq!(fitted(changed.clone(), Release::V0_1), changed);
    }
}
