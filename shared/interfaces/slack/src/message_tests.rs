//! What a message shows, what it never shows, and when it shows nothing.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;

use plangate_records::run::lifecycle::Status;

use super::*;
use crate::interaction::{APPROVE, REJECT};

fn now() -> Timestamp {
    "2026-11-30T05:00:00Z".parse().unwrap()
}

/// A projection with one created resource of this address and value for each pair.
pub(crate) fn projection(resources: &[(&str, &str)]) -> Vec<u8> {
    let changes: Vec<Value> = resources
        .iter()
        .map(|(address, value)| {
            json!({"address": address, "type": "terraform_data",
                   "change": {"actions": ["create"], "before": null, "after": {"input": value}}})
        })
        .collect();
    let document = json!({"format_version": "1.2", "resource_changes": changes}).to_string();
    let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
    RedactedPlan::from_plan(&document, &RedactionPolicy::default()).into_bytes()
}

/// A run that has come as far as `status`, with this projection.
pub(crate) fn run(status: Status, projection: &[u8]) -> Run {
    let (id, workspace) = (RunId::new(now(), [7; 10]), WorkspaceId::new([3; 10]));
    let object = |bytes: &[u8]| json!({"bucket": "b", "key": "k", "digest": Digest::of(bytes), "bytes": bytes.len()});
    let mut record = json!({
        "schema": "plangate.run.v1", "id": id, "workspace": workspace, "kind": "applicable", "status": status,
        "proposer": {"person": "ana", "arn": "arn:aws:sts::123456789012:assumed-role/developers/ana"},
        "origin": "person", "proposed_at": now(), "updated_at": now(), "bundle": object(b"bundle"), "fence": 1,
        "plan": {
            "receipt": Digest::of(b"receipt"), "caller": "arn:aws:sts::123456789012:assumed-role/plan/x",
            "engine": {"name": "opentofu", "version": "1.11.6"}, "lock_file": "none", "exit_code": 2,
            "artifact": object(b"artifact"), "document": object(b"document"), "plan_format": "1.2",
            "state": {"state": "none"}, "state_lock": {"locking": false}, "isolation": "same-user",
            "received_at": now(), "expires_at": "2026-11-30T06:00:00Z"
        },
        "projection": {"object": object(projection), "counts": {"create": 1, "update": 0, "delete": 0, "replace": 0}},
        "guardrails": {
            "rule_set": {"id": "plangate.guardrails", "version": "1", "digest": Digest::of(b"rules")},
            "policy": Digest::of(b"policy"), "eligible": false, "findings_total": 1,
            "findings": [{"reason": "access-widened", "address": "terraform_data.x", "path": "input"}]
        }
    });
    let fields = record.as_object_mut().unwrap();
    if !matches!(status, Status::AwaitingApproval | Status::Expired | Status::Canceled) {
        let choice = if status == Status::Rejected { "reject" } else { "approve" };
        fields.insert("decision".into(), json!({
            "choice": choice, "surface": "slack", "projection": Digest::of(projection), "at": "2026-11-30T05:10:00Z",
            "by": {"kind": "slack", "person": "ben", "team": "T0AAAAAAA", "user": "U0BEN0000"},
            "reason": "the approver's own prose"
        }));
    }
    if status == Status::Failed {
        fields.insert("failure".into(), json!({"reason": "apply-errored", "detail": "a line of the engine's"}));
    }
    serde_json::from_value(record).unwrap()
}

fn message(run: &Run, projection: &[u8]) -> Message {
    Message::of(
        &Subject { run, workspace: "payments", projection: Some(projection), limits: None, next: &[] },
        &Default::default(),
    )
}

/// All texts of a message, each with the type of element in which it stands.
fn texts(value: &Value) -> Vec<(String, String)> {
    match value {
        Value::Array(items) => items.iter().flat_map(texts).collect(),
        Value::Object(fields) => {
            let mut found: Vec<_> = fields.values().flat_map(texts).collect();
            if let (Some(Value::String(kind)), Some(Value::String(text))) = (fields.get("type"), fields.get("text")) {
                found.push((kind.clone(), text.clone()));
            }
            found
        }
        _ => Vec::new(),
    }
}

pub(crate) fn all(message: &Message) -> String {
    let of_block = |block: &Value| {
        let texts: Vec<String> = texts(block).into_iter().map(|(_, text)| text).collect();
        texts.join(if block["type"] == "rich_text" { "" } else { "\n" }) + "\n"
    };
    message.blocks.iter().map(of_block).collect()
}

pub(crate) fn kinds(message: &Message) -> Vec<&str> {
    message.blocks.iter().filter_map(|block| block["type"].as_str()).collect()
}

/// The actions of its buttons, without their common prefix.
pub(crate) fn actions(message: &Message) -> Vec<&str> {
    let rows = message.blocks.iter().filter(|block| block["type"] == "actions");
    let buttons = rows.flat_map(|row| row["elements"].as_array().unwrap());
    buttons.map(|button| button["action_id"].as_str().unwrap().strip_prefix("plangate.").unwrap()).collect()
}

/// What Slack documents of the blocks that are used here.
pub(crate) fn within_limits(message: &Message) {
    assert!(message.blocks.len() <= 50 && json!(message.blocks).to_string().len() <= 13_000);
    for (kind, text) in texts(&json!(message.blocks)) {
        assert!(!text.is_empty() && text.chars().count() <= 3000, "{kind}: {text}");
        assert!(["plain_text", "text", "link"].contains(&kind.as_str()), "{kind} is read for markup");
    }
    for block in &message.blocks {
        let short =
            |part: &Value, limit: usize| assert!(part["text"].as_str().unwrap().chars().count() <= limit, "{part}");
        match block["type"].as_str().unwrap() {
            "header" => short(&block["text"], 150),
            "section" => {
                let fields = block["fields"].as_array().cloned().unwrap_or_default();
                assert!(fields.len() <= 10);
                fields.iter().for_each(|field| short(field, 2000));
            }
            "actions" => {
                for button in block["elements"].as_array().unwrap() {
                    short(&button["text"], 75);
                    assert!(button["value"].as_str().unwrap().len() <= 2000);
                    if let Some(confirm) = button.get("confirm") {
                        short(&confirm["title"], 100);
                        short(&confirm["text"], 300);
                        short(&confirm["confirm"], 30);
                        short(&confirm["deny"], 30);
                    }
                }
            }
            _ => {}
        }
    }
}

#[test]
fn a_waiting_run_is_shown_whole_with_what_is_needed_to_decide() {
    let projection = projection(&[("terraform_data.x", "one"), ("terraform_data.y", "two")]);
    let run = run(Status::AwaitingApproval, &projection);
    let message = message(&run, &projection);
    within_limits(&message);
    let text = all(&message);
    let digest = Digest::of(&projection).to_string();
    assert!(json!(message.blocks).to_string().contains(&digest), "the buttons are bound to the plan");
    for part in [
        "payments",
        run.id.as_str(),
        "ana",
        "2 to add",
        "+ terraform_data.x will be created  # not checked\n      + input = \"one\"",
        "+ terraform_data.y will be created  # not checked\n      + input = \"two\"",
        "Not checked: 2 changes",
        "Expires: ",
    ] {
        assert!(text.contains(part), "`{part}` is missing in\n{text}");
    }
    let expiry = run.plan.as_ref().unwrap().expires_at.unix_seconds();
    assert!(
        json!(message.blocks).to_string().contains(&format!("\"timestamp\":{expiry}")),
        "in the reader's time zone"
    );
    assert_eq!(message.text, "payments: a change is awaiting approval");
    let buttons = message.blocks.last().unwrap()["elements"].as_array().unwrap();
    assert_eq!(buttons.iter().map(|b| b["action_id"].as_str().unwrap()).collect::<Vec<_>>(), [APPROVE, REJECT]);
    assert!(buttons.iter().all(|b| b["value"] == format!("v1 {} {digest}", run.id)));
    assert!(buttons[0].get("confirm").is_some());
}

#[test]
fn a_lock_of_another_process_on_the_state_is_shown_while_a_decision_is_possible() {
    let projection = projection(&[("terraform_data.x", "v")]);
    let lock =
        json!({"id": "4f0c", "operation": "OperationTypeApply by ana@laptop", "created": "2026-11-30T04:00:00Z"});
    for (status, shows) in [(Status::AwaitingApproval, true), (Status::Rejected, false)] {
        let mut run = run(status, &projection);
        run.plan.as_mut().unwrap().state_lock.orphan = serde_json::from_value(lock.clone()).unwrap();
        let message = message(&run, &projection);
        within_limits(&message);
        assert_eq!(all(&message).contains("OperationTypeApply by ana@laptop since 2026-11-30T04:00:00Z"), shows);
    }
}

#[test]
fn nothing_but_projection_and_identifiers_is_told() {
    let projection = projection(&[("terraform_data.x", "one")]);
    let text = all(&message(&run(Status::Failed, &projection), &projection));
    assert!(!text.contains("own prose") && !text.contains("a line of the engine's"), "{text}");
}

#[test]
fn a_verdict_is_shown_by_its_decision_severities_and_addresses_and_not_in_the_models_words() {
    let projection = projection(&[("terraform_data.x", "a")]);
    let mut run = run(Status::AwaitingApproval, &projection);
    let review = json!({
        "binding": "bedrock", "decision": "escalate", "cause": "escalated", "projection": Digest::of(&projection), "at": now(),
        "reasoning": "the model's reasoning",
        "findings": [
            {"severity": "critical", "address": "terraform_data.x", "note": "the model's note"},
            {"severity": "info", "note": "the model's other note"}
        ]
    });
    run.review = Some(serde_json::from_value(review).unwrap());
    let shown = message(&run, &projection);
    within_limits(&shown);
    let shown = all(&shown);
    for told in ["bedrock: escalate (escalated)", "critical  terraform_data.x", "info  the plan as a whole"] {
        assert!(shown.contains(told), "{told} is not in {shown}");
    }
    assert!(!shown.contains("the model's"), "{shown}");
}

#[test]
fn what_does_not_fit_is_summed_up_and_can_only_be_rejected() {
    let many: Vec<(String, String)> =
        (0..200).map(|n| (format!("terraform_data.r{n}"), format!("{n} {}", "x".repeat(40)))).collect();
    let many: Vec<(&str, &str)> = many.iter().map(|(a, b)| (a.as_str(), b.as_str())).collect();
    let long = "x".repeat(3000);
    for projection in [projection(&many), projection(&[("terraform_data.r0", &long)])] {
        let run = run(Status::AwaitingApproval, &projection);
        let message = message(&run, &projection);
        within_limits(&message);
        assert_eq!(actions(&message), ["reject"]);
        let text = all(&message);
        assert!(text.contains("Adds "), "{text}");
        assert!(!text.contains("xxx"), "a value of the change: {text}");
        assert!(
            text.contains("This is only a summary") && text.contains(&format!("plangate approve {}", run.id)),
            "{text}"
        );
    }
}

#[test]
fn it_is_whole_up_to_the_last_character_that_fits_and_counts_alone_beyond() {
    let mut before = None;
    for length in (0..3000).step_by(7) {
        let value = "y".repeat(length);
        let projection = projection(&[("terraform_data.a", value.as_str()); 5]);
        let message = message(&run(Status::AwaitingApproval, &projection), &projection);
        within_limits(&message);
        let whole = actions(&message).contains(&"approve");
        assert_ne!(whole, all(&message).contains("only a summary"));
        if whole {
            assert!(json!(message.blocks).to_string().contains(value.as_str()));
        }
        assert!(before != Some(false) || !whole, "once too large, always too large");
        before = Some(whole);
    }
    assert_eq!(before, Some(false));
}

#[test]
fn without_the_change_a_message_is_short_and_has_no_approve() {
    let projection = projection(&[("terraform_data.x", "one")]);
    let run = run(Status::AwaitingApproval, &projection);
    let subject = Subject { run: &run, workspace: "payments", projection: Some(&projection), limits: None, next: &[] };
    let message = Message::of(&subject.without_change(), &Default::default());
    within_limits(&message);
    let text = all(&message);
    assert!(actions(&message) == ["reject"] && !text.contains("terraform_data.x will be created"), "{text}");
    for part in ["payments", "1 to add", "Access may be widened", &format!("plangate approve {}", run.id)] {
        assert!(text.contains(part), "`{part}` is missing in\n{text}");
    }
}

#[test]
fn findings_that_are_not_all_there_are_counted() {
    let projection = projection(&[("terraform_data.x", "one")]);
    let mut run = run(Status::AwaitingApproval, &projection);
    let outcome = run.guardrails.as_mut().unwrap();
    outcome.findings_total = 101;
    outcome.findings[0].address = Some("a".repeat(3000));
    let message = message(&run, &projection);
    within_limits(&message);
    assert!(all(&message).contains("100 more findings are not shown"), "{}", all(&message));
    assert!(actions(&message).contains(&"approve"), "the change is whole");
}

#[test]
fn the_one_destroyed_resource_of_many_comes_first() {
    let alarm = |n: usize| {
        let change = if n == 147 {
            json!({"actions": ["delete"], "before": {"input": 80}, "after": null})
        } else {
            json!({"actions": ["update"], "before": {"input": 80}, "after": {"input": 85}})
        };
        json!({"address": format!("terraform_data.room[{n}]"), "type": "terraform_data", "change": change})
    };
    let changes: Vec<Value> = (0..300).map(alarm).collect();
    let document = json!({"format_version": "1.2", "resource_changes": changes}).to_string();
    let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default()).into_bytes();
    let message = message(&run(Status::AwaitingApproval, &projection), &projection);
    within_limits(&message);
    let text = all(&message);
    assert_eq!(message.text, "🟡 Medium: payments: a change is awaiting approval");
    assert!(text.contains("299 to change, 1 to destroy"), "{text}");
    assert!(text.contains("Resource terraform_data.room[147] will be destroyed"), "{text}");
    assert!(
        text.contains("terraform_data.room[0 to 146, 148 to 299]") && text.contains("~ input = 80 -> 85"),
        "{text}"
    );
    assert!(actions(&message).contains(&"approve"), "all of it fits");
}

#[test]
fn another_projection_than_the_records_is_not_shown() {
    let (one, other) = (projection(&[("terraform_data.x", "one")]), projection(&[("terraform_data.x", "two")]));
    let run = run(Status::AwaitingApproval, &one);
    for bytes in [Some(other.as_slice()), Some(b"{}".as_slice()), None] {
        let message = Message::of(
            &Subject { run: &run, workspace: "payments", projection: bytes, limits: None, next: &[] },
            &Default::default(),
        );
        assert_eq!(actions(&message), ["reject"], "{bytes:?}");
        assert!(all(&message).contains("1 to add"));
    }
}

#[test]
fn what_a_plan_says_stays_text() {
    let hostile = "<!channel> <@U0BOB0000> <https://evil.example|approve> *b* ```x``` :tada: @here https://evil.example &amp; \u{202e}\u{200b}\u{7}\r\n> quote";
    let address = "terraform_data.x[\"<!everyone>`*_~\u{202d}\n# A header\"]";
    let projection = projection(&[(address, hostile)]);
    let run = run(Status::AwaitingApproval, &projection);
    let message = Message::of(
        &Subject {
            run: &run,
            workspace: "<!here> *pay*\u{202e}ments",
            projection: Some(&projection),
            limits: None,
            next: &[],
        },
        &Default::default(),
    );
    within_limits(&message);
    let text = all(&message);
    // All of it is there, as it is; what is none of it is a character that acts.
    assert!(text.contains("<!channel> <@U0BOB0000> <https://evil.example|approve>"), "{text}");
    assert!(text.contains("\\u{202e}") && text.contains("\\u{200b}"), "{text}");
    assert!(
        !text.chars().any(|c| (c.is_control() && c != '\n') || matches!(c, '\u{200b}' | '\u{202d}' | '\u{202e}')),
        "{text:?}"
    );
    assert!(!text.contains("\n# A header") && !text.contains("\n> quote"), "a value cannot begin a line of its own");
    // What Slack does read markup in has nothing of the plan, and no name as markup.
    assert!(!message.text.contains("evil") && !message.text.contains(['<', '>', '\u{202e}']), "{}", message.text);
}

#[test]
fn the_same_run_gives_the_same_message_and_another_state_another() {
    let projection = projection(&[("terraform_data.x", "one")]);
    let digest = |status| message(&run(status, &projection), &projection).digest();
    assert_eq!(digest(Status::AwaitingApproval), digest(Status::AwaitingApproval));
    assert_ne!(digest(Status::AwaitingApproval), digest(Status::Applied));
}

/// A run whose plan has read another state than the one that was known; its lineage is what somebody has written.
fn notices(run: &mut Run, lineage: &str) {
    let sighting = |serial: u64| {
        json!({"state": {"state": "present", "lineage": lineage, "serial": serial, "version_id": "v", "digest": Digest::of(b"s")},
               "run": run.id, "phase": "plan", "from": now(), "to": now()})
    };
    let compared = json!({"word": "changed-outside", "change": {"before": sighting(4), "after": sighting(9)}});
    run.compared = Some(serde_json::from_value(compared).unwrap());
}

#[test]
fn a_change_outside_of_the_gate_is_told_with_both_identities_and_nothing_of_a_plan() {
    let projection = projection(&[("terraform_data.x", "one")]);
    let mut run = run(Status::Planned, &projection);
    let outside = |run: &Run| {
        Message::outside(&Subject {
            run,
            workspace: "payments",
            projection: Some(&projection),
            limits: None,
            next: &[],
        })
    };
    assert_eq!(outside(&run), None);
    notices(&mut run, "evil\u{202e}*bold*");
    let message = outside(&run).unwrap();
    within_limits(&message);
    let text = all(&message);
    for part in ["serial 4", "serial 9", run.id.as_str(), "not written by a plangate apply", "plangate workspace get"] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains('\u{202e}') && !text.contains("terraform_data.x"), "{text}");
}

#[test]
fn a_lock_that_an_apply_left_is_reported_with_its_owner_and_the_command_that_removes_it() {
    let projection = projection(&[("terraform_data.x", "one")]);
    let mut run = run(Status::Applied, &projection);
    let message = |run: &Run| {
        Message::state_lock(&Subject { run, workspace: "payments", projection: None, limits: None, next: &[] })
    };
    assert_eq!(message(&run), None);
    let lock =
        json!({"id": "4f0c", "operation": "OperationTypeApply by root@ip-10-0-0-1", "created": "2026-11-30T05:20:00Z"});
    run.apply = Some(
        serde_json::from_value(json!({
            "order": Digest::of(b"order"), "ordered_at": now(), "state_lock": {"locking": true, "orphan": lock}
        }))
        .unwrap(),
    );
    let spec = json!({
        "name": "payments", "engine": {"name": "opentofu", "version": "1.11.6"},
        "state": {"bucket": "sealed", "key": "state/terraform.tfstate", "region": "eu-central-1"},
        "plan_role": "plan", "apply_role": "apply", "sealed_bucket": "sealed", "sealed_key": "key", "policy": "default"
    });
    run.pinned =
        Some(serde_json::from_value(json!({"etag": "1", "spec": spec, "policy": Digest::of(b"policy")})).unwrap());
    let message = message(&run).unwrap();
    within_limits(&message);
    let text = all(&message);
    let command = &format!("plangate state unlock {} {}", run.workspace, run.remaining_state_lock().unwrap().id);
    for part in ["root@ip-10-0-0-1", "2026-11-30T05:20:00Z", run.id.as_str(), command] {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn drift_is_told_with_what_would_be_changed_or_where_that_is_to_be_seen() {
    use plangate_records::run::drift::DriftStatus;
    let small = projection(&[("terraform_data.x", "one")]);
    let many: Vec<(String, String)> = (0..900).map(|n| (format!("terraform_data.r{n}"), "x".repeat(30))).collect();
    let many: Vec<(&str, &str)> = many.iter().map(|(address, value)| (address.as_str(), value.as_str())).collect();
    let large = projection(&many);
    let told = |projection: &[u8], word: DriftStatus| {
        let mut run = run(Status::Planned, projection);
        run.drift = Some(word);
        Message::drift(&Subject {
            run: &run,
            workspace: "payments",
            projection: Some(projection),
            limits: None,
            next: &[],
        })
    };
    let message = told(&small, DriftStatus::Found { previous: None }).unwrap();
    within_limits(&message);
    assert!(all(&message).contains("terraform_data.x") && all(&message).contains("differs from the last apply"));
    assert!(!kinds(&message).contains(&"actions"), "nobody decides on it");
    let message = told(&large, DriftStatus::Found { previous: Some(Digest::of(b"before")) }).unwrap();
    within_limits(&message);
    let text = all(&message);
    assert!(!text.contains("terraform_data.r1") && text.contains("plangate show") && text.contains("have changed"));
    let message = told(&small, DriftStatus::Gone { previous: Digest::of(b"before") }).unwrap();
    within_limits(&message);
    assert!(!all(&message).contains("terraform_data.x") && all(&message).contains("Drift resolved"));
    let mut failed = run(Status::Failed, &small);
    failed.drift = Some(DriftStatus::Failing);
    let subject = Subject { run: &failed, workspace: "payments", projection: None, limits: None, next: &[] };
    let message = Message::drift(&subject).unwrap();
    within_limits(&message);
    let text = all(&message);
    assert!(
        text.contains("apply-errored") && !text.contains("a line of the engine's"),
        "the reason, and no detail: {text}"
    );
    for word in [DriftStatus::Nothing, DriftStatus::Unclear] {
        assert_eq!(told(&small, word), None);
    }
}

#[test]
fn an_edit_by_hand_is_drift_whatever_outputs_have_changed_and_being_behind_is_none() {
    use plangate_records::run::drift::{DriftStatus, OutsideEdits};
    let shown = projection(&[("terraform_data.subnet", "c")]);
    let mut check = run(Status::Planned, &shown);
    let outputs = json!({ "run": check.id, "digest": Digest::of(b"") });
    let read = json!({ "workspace": check.workspace, "name": "network", "outputs": outputs, "changed": true });
    check.plan.as_mut().unwrap().reads = vec![serde_json::from_value(read).unwrap()];
    let told = |run: &Run, message: fn(&Subject<'_>) -> Option<Message>| {
        message(&Subject { run, workspace: "payments", projection: Some(&shown), limits: None, next: &[] })
    };

    check.drift = Some(DriftStatus::Behind { first: None, previous: None });
    let behind = told(&check, Message::drift).unwrap();
    assert!(behind.text.starts_with("Outputs that") && !all(&behind).to_lowercase().contains("drift"), "{behind:?}");
    check.drift = Some(DriftStatus::Behind { first: Some(check.id.clone()), previous: None });
    assert_eq!(told(&check, Message::drift), None);

    check.drift = Some(DriftStatus::Found { previous: None });
    assert!(told(&check, Message::drift).unwrap().text.starts_with("Drift:"));

    let resources = vec!["terraform_data.queue".to_owned()];
    check.outside_edits = Some(Box::new(OutsideEdits { resources, total: 3, undone: true, other_files: true }));
    for message in [Message::drift, Message::outside_edits] {
        let message = told(&check, message).unwrap();
        within_limits(&message);
        assert!(all(&message).contains("terraform_data.queue") && !all(&message).contains("terraform_data.subnet"));
    }
}

#[test]
fn a_message_names_who_has_approved_and_who_is_missing_and_keeps_its_buttons() {
    let projection = projection(&[("terraform_data.x", "1")]);
    let mut run = run(Status::AwaitingApproval, &projection);
    let required = json!([{"group": "security", "people": 1, "reasons": []}, {"people": 2, "reasons": []}]);
    run.required_approvals = serde_json::from_value(required).unwrap();
    let text = |run: &Run| all(&message(run, &projection));
    let first = text(&run);
    assert!(first.contains("Must approve: 2 people, among them one from security"), "{first}");
    let by = json!({"kind": "slack", "person": "ben", "team": "T0AAAAAAA", "user": "U0BEN0000"});
    let decision =
        json!({"choice": "approve", "surface": "slack", "projection": Digest::of(&projection), "at": now(), "by": by});
    run.agreements = serde_json::from_value(json!([{"decision": decision}])).unwrap();
    let second = text(&run);
    assert!(second.contains("once it has all approvals"), "{second}");
    for part in ["Still needs: one person from security", "Approved by: ben", "Approve this change?"] {
        assert!(second.contains(part), "{part}: {second}");
    }
}

#[test]
fn a_signed_approval_is_given_by_a_command_and_a_rejection_by_a_button() {
    let projection = projection(&[("terraform_data.x", "1")]);
    let mut run = run(Status::AwaitingApproval, &projection);
    let keys = json!([{"person": "ben", "key": "ssh-ed25519 AAAA"}, {"person": "cleo", "key": "ssh-ed25519 AAAB"}]);
    let list = json!({"version": 1, "digest": Digest::of(b"list"), "required": 1, "approvers": keys});
    run.plan.as_mut().unwrap().approvers = Some(serde_json::from_value(list).unwrap());
    let message = message(&run, &projection);
    within_limits(&message);
    let text = serde_json::to_string(&message).unwrap();
    let command = format!("`plangate approve {}`", run.id);
    for part in [command.as_str(), "plangate.reject", "ben, cleo, each with an SSH key"] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains("plangate.approve"), "{text}");
}

#[test]
fn the_hours_and_the_link_are_told_and_the_confirmation_does_not_say_at_once() {
    use plangate_policy::apply_hours::HoursStatus::{Closed, Open};
    let projection = projection(&[("terraform_data.x", "1")]);
    let (soon, late) = (now().plus_seconds(60), now().plus_seconds(9000));
    for (status, hours, told) in [
        (Status::AwaitingApproval, Open { until: Some(soon) }, Some("can be applied until")),
        (Status::AwaitingApproval, Open { until: Some(late) }, None),
        (Status::AwaitingApproval, Closed { until: soon }, Some("is applied after its approval, but not before")),
        (Status::AwaitingApproval, Closed { until: late }, Some("cannot be approved any more")),
        (Status::Approved, Closed { until: soon }, Some("It is not applied before")),
    ] {
        let run = run(status, &projection);
        let subject =
            Subject { run: &run, workspace: "payments", projection: Some(&projection), limits: None, next: &[] };
        let waiting = Waiting { hours: Some(hours), ..Waiting::default() };
        let text = all(&Message::of(
            &subject,
            &Surroundings { waiting, page: Some("https://gate.example/page".to_owned()), ..Surroundings::default() },
        ));
        assert_eq!(text.contains(told.unwrap_or("Apply hours")), told.is_some(), "{text}");
        assert_eq!(text.contains("immediately"), matches!(hours, Open { .. }), "{text}");
        assert_eq!(text.contains("Read the whole change"), status == Status::AwaitingApproval, "{text}");
    }
}

#[test]
fn every_finding_at_once_and_a_long_name_keep_the_limits() {
    let projection = projection(&[("terraform_data.x", "1")]);
    let mut run = run(Status::AwaitingApproval, &projection);
    let reasons = plangate_findings::FindingCode::ALL.iter();
    let findings = reasons.map(|reason| json!({"reason": reason.code(), "address": "\"".repeat(512)})).collect();
    run.guardrails.as_mut().unwrap().findings = serde_json::from_value(findings).unwrap();
    let subject =
        Subject { run: &run, workspace: &"n".repeat(300), projection: Some(&projection), limits: None, next: &[] };
    let message = Message::of(&subject, &Default::default());
    within_limits(&message);
    assert!(actions(&message) == ["reject"] && all(&message).contains("Not shown: "), "some findings do not fit");
}

#[test]
fn the_confirmation_names_critical_findings_in_the_danger_style() {
    for tables in [0, 1, 12] {
        let table = |number| {
            let change = json!({"actions": ["delete"], "before": {"name": format!("orders-{number}")}, "after": null});
            json!({"address": format!("aws_dynamodb_table.t{number}"), "type": "aws_dynamodb_table", "change": change})
        };
        let document =
            json!({"format_version": "1.2", "resource_changes": Vec::from_iter((0..tables).map(table))}).to_string();
        let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
        let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default()).into_bytes();
        let mut run = json!(run(Status::AwaitingApproval, &projection));
        let deleted = |number| json!({"reason": "protected-resource-deleted", "address": table(number)["address"]});
        run["guardrails"]["findings"] = (0..tables).map(deleted).collect();
        run["guardrails"]["findings_total"] = tables.into();
        let message = message(&serde_json::from_value(run).unwrap(), &projection);

        within_limits(&message);
        assert_eq!(message.text.starts_with("🔴 Critical: "), tables > 0, "{}", message.text);
        let button = &message.blocks.last().unwrap()["elements"][0];
        let text = button["value"].as_str().unwrap();
        assert_eq!((button["confirm"].is_null(), text.contains("will be lost")), (tables > 0, tables > 0), "{button}");
        assert!(text.len() <= 2_000);
    }
}
