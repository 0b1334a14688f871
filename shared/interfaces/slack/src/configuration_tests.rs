//! What the message about a change of the configuration shows, and when it has buttons.

use super::*;
use crate::message::tests::{all, kinds, within_limits};

/// A change by `ana` that gives `ben` a right and makes a policy weaker.
fn change(status: ChangeStatus) -> ChangeView {
    let grant = |actions: Value| {
        let spec = json!({ "person": "ben", "workspaces": ["*"], "actions": actions });
        json!({ "kind": "grant", "id": "ben", "namespace": "default", "owner": "platform", "spec": spec })
    };
    let decided_by = match status {
        ChangeStatus::Waiting | ChangeStatus::Lapsed => Value::Null,
        _ => json!({ "kind": "slack", "person": "cleo", "team": "T0AAAAAAA", "user": "U0CLEO000" }),
    };
    serde_json::from_value(json!({
        "id": "chg-0123456789abcdef", "status": status, "at": "2026-11-30T05:00:00Z", "until": "2026-12-07T05:00:00Z",
        "by": { "kind": "person", "person": "ana", "arn": "arn:aws:sts::111122223333:assumed-role/ana/1" },
        "source": { "channel": "folder", "name": "github.com/acme/gate" },
        "effects": [{ "kind": "new-right", "text": "`ben` can approve runs of `payments`" }],
        "documents": [
            { "kind": "grant", "id": "ben", "action": "update", "before": grant(json!(["read"])), "after": grant(json!(["read", "approve"])) }
        ],
        "digest": format!("sha256:{}", "a".repeat(64)), "decided_by": decided_by, "reason": "somebody's own prose"
    }))
    .unwrap()
}

fn buttons_of(message: &Message) -> Option<&Value> {
    message.blocks.iter().find(|block| block["type"] == "actions")
}

#[test]
fn a_change_that_waits_shows_its_effect_and_all_that_it_changes() {
    let message = Message::of_change(&change(ChangeStatus::Waiting));
    within_limits(&message);
    let text = all(&message);
    for part in [
        "Configuration: a change needs a second administrator",
        "Author\nana",
        "Source\ngithub.com/acme/gate",
        "`ben` can approve runs of `payments`",
        "grant (ben): changed\n  + spec.actions: \"approve\"",
        "lapses on",
    ] {
        assert!(text.contains(part), "{part} is not in {text}");
    }
    let buttons = buttons_of(&message).unwrap();
    for button in buttons["elements"].as_array().unwrap() {
        assert_eq!(button["value"], format!("v1 chg-0123456789abcdef sha256:{}", "a".repeat(64)));
    }
    let mut alone = change(ChangeStatus::Waiting);
    alone.alone_at = Some("2026-12-01T05:00:00Z".parse().unwrap());
    assert!(all(&Message::of_change(&alone)).contains("There is no second administrator"));
}

#[test]
fn a_decided_change_names_who_has_decided_and_has_no_buttons() {
    for (status, part) in [
        (ChangeStatus::Accepted, "Accepted by cleo."),
        (ChangeStatus::Written, "Accepted by cleo."),
        (ChangeStatus::Rejected, "Rejected by cleo. `plangate config changes chg-0123456789abcdef` shows the reason."),
        (ChangeStatus::Lapsed, "Reason: somebody's own prose"),
    ] {
        let message = Message::of_change(&change(status));
        within_limits(&message);
        assert!(all(&message).contains(part), "{status:?}");
        assert!(buttons_of(&message).is_none());
        // What a person has written as a reason may be about the plan, or a secret.
        assert_eq!(all(&message).contains("prose"), status == ChangeStatus::Lapsed);
    }
    let mut own = change(ChangeStatus::Rejected);
    own.decided_by = Some(own.by.clone());
    assert!(all(&Message::of_change(&own)).contains("Withdrawn by ana"));
    own.status = ChangeStatus::Written;
    own.decided_by = None;
    assert!(all(&Message::of_change(&own)).contains("without a second administrator"));
}

#[test]
fn a_change_that_does_not_fit_has_nothing_to_press() {
    let mut many = change(ChangeStatus::Waiting);
    many.documents = vec![many.documents[0].clone(); 300];
    many.effects = vec![many.effects[0].clone(); 300];
    let mut long = change(ChangeStatus::Waiting);
    long.documents[0].after.as_mut().unwrap().spec["note"] = json!("x".repeat(4000));
    for change in [many, long] {
        let message = Message::of_change(&change);
        within_limits(&message);
        assert!(buttons_of(&message).is_none(), "{:?}", kinds(&message));
        let text = all(&message);
        assert!(text.contains("`ben` can approve runs"), "the effects come first");
        assert!(text.contains("`plangate config accept chg-0123456789abcdef`"), "{text}");
        assert_eq!(message, Message::of_change_in_short(&change));
    }
}

#[test]
fn names_cannot_change_what_people_read() {
    let mut change = change(ChangeStatus::Waiting);
    change.effects[0].text = "\u{202e}`ben` can <!channel>".to_owned();
    change.documents[0].after.as_mut().unwrap().spec["name"] = json!("pay\nments\u{200b}");
    let message = Message::of_change(&change);
    within_limits(&message);
    let text = all(&message);
    assert!(text.contains(r"\u{202e}`ben`") && text.contains(r"grant pay\u{a}ments\u{200b} (ben)"), "{text}");
}
