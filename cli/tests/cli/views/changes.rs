//! `config changes`, `accept` and `reject`: changes of the configuration that need a second person.

use plangate_api::{
    ChangeAnswer, ChangeChoice, ChangeDecisionRequest, ChangeStatus, ChangeView, ChangedDocumentView, ChangesAnswer,
    DocumentAction, ErrorCode, FolderDocument,
};
use plangate_base::digest::Digest;
use plangate_records::run::Actor;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::{Effect, EffectKind};
use plangate_records::settings::source::Source;
use serde_json::{Value, json};

use crate::gate::{Gate, Reply, ok, refuse};
use crate::runs::workspace_id;
use crate::terminal::Terminal;

const CHANGE: &str = "chg-0123456789abcdef";

fn document(kind: DocumentKind, id: &str, spec: Value) -> FolderDocument {
    FolderDocument { kind, id: id.to_owned(), namespace: "shop".to_owned(), owner: "platform".to_owned(), spec }
}

fn changed(
    action: DocumentAction,
    before: Option<FolderDocument>,
    after: Option<FolderDocument>,
) -> ChangedDocumentView {
    let FolderDocument { kind, id, .. } = after.clone().or(before.clone()).unwrap();
    ChangedDocumentView { kind, id, action, before, after }
}

fn change(status: ChangeStatus) -> ChangeView {
    let effect = |text: &str| Effect { workspace: Some(workspace_id()), ..Effect::new(EffectKind::NewRight, text) };
    let policy =
        |total: u32| document(DocumentKind::Policy, "strict", json!({ "deny_drift": true, "max_changes": total }));
    let grant = document(DocumentKind::Grant, "bob-in-shop", json!({ "person": "bob" }));
    let arn = "arn:aws:sts::111122223333:assumed-role/ana/ana".to_owned();
    ChangeView {
        id: CHANGE.parse().unwrap(),
        status,
        by: Actor::Person { person: "ana".parse().unwrap(), arn },
        on_behalf_of: None,
        at: "2026-11-30T05:00:00Z".parse().unwrap(),
        until: "2026-12-07T05:00:00Z".parse().unwrap(),
        source: Source::default(),
        effects: vec![effect("`bob` can approve runs of `payments`\u{1b}[2J"), effect("`bob` can cancel runs")],
        documents: vec![
            changed(DocumentAction::Update, Some(policy(5)), Some(policy(10))),
            changed(DocumentAction::Create, None, Some(grant)),
            changed(DocumentAction::Delete, Some(document(DocumentKind::Group, "former", json!({}))), None),
        ],
        digest: Digest::of(b"change"),
        alone_at: None,
        decided_by: None,
        reason: None,
    }
}

/// A gate with one change that waits. A decision gives it the status `then`.
fn gate(then: ChangeStatus) -> Gate {
    let path = format!("/v1/configuration/changes/{CHANGE}");
    Gate::answering(move |request, _| -> Reply {
        match (request.method.as_str(), request.path()) {
            ("GET", "/v1/configuration/changes") => ok(&ChangesAnswer { changes: vec![change(ChangeStatus::Waiting)] }),
            ("GET", at) if at == path => ok(&ChangeAnswer { change: change(ChangeStatus::Waiting) }),
            ("POST", at) if at == format!("{path}/decision") => {
                let asked: ChangeDecisionRequest = serde_json::from_slice(&request.body).unwrap();
                if asked.digest != Digest::of(b"change") {
                    return refuse(ErrorCode::ChangeMoved, "the change is another one");
                }
                let reason = (then == ChangeStatus::Lapsed).then(|| "the policy `strict` was refused".to_owned());
                ok(&ChangeAnswer { change: ChangeView { reason, ..change(then) } })
            }
            other => panic!("{other:?}"),
        }
    })
}

fn decision(gate: &Gate) -> Option<ChangeDecisionRequest> {
    gate.seen().iter().find(|request| request.method == "POST").map(|sent| serde_json::from_slice(&sent.body).unwrap())
}

#[test]
fn a_change_is_shown_with_its_effects_and_changed_lines() {
    let gate = gate(ChangeStatus::Written);
    let said = gate.run(&["config", "changes", CHANGE]);
    assert_eq!(said.code, 0, "{said:?}");
    for part in [
        "chg-0123456789abcdef  waiting for a second administrator\n",
        "by      ana (arn:aws:sts::111122223333:assumed-role/ana/ana), ",
        "\nEffects:\n  `bob` can approve runs of `payments`",
        "~ policy strict\n",
        "  -   max_changes: 5\n  +   max_changes: 10\n",
        "+ grant bob-in-shop\n  + namespace: shop\n",
        "- group former\n",
    ] {
        assert!(said.out.contains(part), "{part:?} is missing in\n{}", said.out);
    }
    assert!(!said.out.contains('\u{1b}'), "{said:?}");
    let said = gate.run(&["config", "changes"]);
    assert!(said.out.contains("CHANGE") && said.out.contains(", and 1 more effect\n"), "{said:?}");
    assert_eq!(gate.run(&["config", "changes", "--json"]).json()["changes"][0]["id"], CHANGE);
}

#[test]
fn a_change_is_accepted_by_its_digest_or_after_it_was_shown() {
    let digest = Digest::of(b"change").to_string();
    let written = gate(ChangeStatus::Written);
    let said = written.run(&["config", "accept", CHANGE, "--digest", &digest]);
    assert!(said.code == 0 && said.err.contains("accepted; 3 documents changed"), "{said:?}");
    assert_eq!(written.seen().len(), 1, "who names the digest has read the change");

    let asking = gate(ChangeStatus::Written);
    let said = asking.run(&["config", "accept", CHANGE]);
    assert!(said.code == 2 && said.err.contains("--digest") && asking.seen().is_empty(), "{said:?}");
    let said = asking.run(&["config", "accept", CHANGE, "--yes"]);
    assert!(said.code == 0 && said.err.contains("+ grant bob-in-shop"), "{said:?}");
    let sent = decision(&asking).unwrap();
    assert_eq!((sent.decision, sent.digest), (ChangeChoice::Accept, Digest::of(b"change")));

    let other = Digest::of(b"another change").to_string();
    let said = written.run(&["config", "accept", CHANGE, "--digest", &other]);
    assert!(said.code == 3 && said.err.contains("read the change again"), "{said:?}");
    let lapsed = gate(ChangeStatus::Lapsed);
    let said = lapsed.run(&["config", "accept", CHANGE, "--yes"]);
    assert!(said.code == 3 && said.err.contains("not carried out: the policy `strict` was refused"), "{said:?}");
}

#[test]
fn a_person_decides_after_a_question() {
    for (answer, code, sends) in [("y", 0, true), ("", 8, false)] {
        let gate = gate(ChangeStatus::Written);
        let mut terminal = Terminal::start(&gate, &["config", "accept", CHANGE]);
        terminal.wait_for("Accept this change? [y/N]");
        terminal.enter(answer);
        let (screen, ended) = terminal.end();
        assert_eq!((ended, decision(&gate).is_some()), (Some(code), sends), "{screen}");
    }
}

#[test]
fn a_rejection_has_a_reason() {
    let gate = gate(ChangeStatus::Rejected);
    assert_eq!(gate.run(&["config", "reject", CHANGE]).code, 2);
    let said = gate.run(&["config", "reject", CHANGE, "--reason", "not before the audit"]);
    assert!(said.code == 0 && said.err.contains("rejected"), "{said:?}");
    let sent = decision(&gate).unwrap();
    assert_eq!((sent.decision, sent.reason.as_deref()), (ChangeChoice::Reject, Some("not before the audit")));
}
