//! The folder of an export, written event by event.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_records::audit::{Chain, ChainHead, SealedEvent};
use plangate_redacted_plan::RedactedPlanView;
use serde_json::{Value, json};

use crate::gate::{Said, run, write};

pub(super) const WORKSPACE: &str = "ws-0123456789abcdef";

pub(super) struct Export {
    folder: tempfile::TempDir,
    heads: BTreeMap<String, ChainHead>,
    /// The time of the next events.
    pub(super) at: String,
    /// Further fields of the next decisions, and what their events record as shown.
    pub(super) decision: Value,
    pub(super) shown: Value,
}

pub(super) fn person(name: &str) -> Value {
    json!({"kind": "person", "person": name, "arn": format!("arn:aws:iam::1:user/{name}")})
}

pub(super) fn run_id(number: u8) -> RunId {
    RunId::new("2026-11-29T05:00:00Z".parse().unwrap(), [number; 10])
}

/// `value` with further fields.
pub(super) fn with(mut value: Value, more: Value) -> Value {
    value.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    value
}

/// An entry of a projection. `before` is the id of the object, if one exists.
pub(super) fn resource(address: &str, actions: &[&str], before: Option<&str>) -> Value {
    let id = match (before, actions.contains(&"create")) {
        (None, _) => json!({"after": {"unknown": true}}),
        (Some(id), true) => json!({"before": {"known": id}, "after": {"unknown": true}}),
        (Some(id), false) => json!({"before": {"known": id}, "after": {"known": id}}),
    };
    json!({"address": address, "type": "aws_instance", "actions": actions, "attributes": {"id": id}})
}

impl Export {
    pub(super) fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let summary = json!({"schema": "plangate.audit-export.v1", "began_at": "2026-12-01T00:00:00Z", "audit_table": "gate-audit",
            "archive_bucket": "gate-audit-1-eu", "table": 0, "archive": 0, "witnesses": 0});
        write(folder.path(), "export.json", &summary.to_string());
        Self {
            folder,
            heads: BTreeMap::new(),
            at: "2026-11-29T05:00:00Z".to_owned(),
            decision: json!({}),
            shown: Value::Null,
        }
    }

    pub(super) fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Runs `plangate audit COMMAND FOLDER ARGUMENTS`.
    pub(super) fn audit(&self, command: &str, arguments: &[&str]) -> Said {
        run(None, &[&["audit", command, Path::to_str(self.folder.path()).unwrap()], arguments].concat(), &[])
    }

    /// Appends an event to a chain in both stores.
    pub(super) fn event(&mut self, chain: &str, actor: Value, what: Value) -> ChainHead {
        let (actor, what) = (serde_json::from_value(actor).unwrap(), serde_json::from_value(what).unwrap());
        let name: Chain = chain.parse().unwrap();
        let event = SealedEvent::next(name, self.heads.get(chain), self.at.parse().unwrap(), actor, what).unwrap();
        for (store, more) in [("table", json!({"digest": event.digest})), ("archive", json!({"later_versions": 0}))] {
            let file = self.file(&format!("{store}/{chain}.jsonl"));
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            let mut file = std::fs::File::options().create(true).append(true).open(file).unwrap();
            writeln!(file, "{}", with(json!({"seq": event.seq, "event": event.bytes}), more)).unwrap();
        }
        self.heads.insert(chain.to_owned(), event.head());
        let line = |(chain, head)| format!("{}\n", json!({"chain": chain, "head": json!(head).to_string()}));
        write(self.folder.path(), "heads.jsonl", &self.heads.iter().map(line).collect::<String>());
        event.head()
    }

    /// Records a new version of a document. `more` has the namespaces.
    pub(super) fn document(&mut self, kind: &str, id: &str, spec: Value, more: Value) {
        let chain = if kind == "workspace" { format!("ws/{id}") } else { "gate".to_owned() };
        let changed = json!({"type": "document-changed", "document": kind, "id": id, "after": "e", "spec_after": spec});
        self.event(&chain, person("ana"), with(changed, more));
    }

    pub(super) fn principal(&mut self, name: &str, bot: bool) {
        let iam = json!([{"account": "111122223333", "role": name}]);
        self.document("principal", name, json!({"person": name, "bot": bot, "iam": iam}), json!({}));
    }

    /// Records a run of `ana` that `ben` has decided, with its projection. `proposal` are further fields of its first event.
    pub(super) fn run(&mut self, number: u8, status: &str, resources: &[Value], proposal: Value) {
        let (run, ledger) = (run_id(number), format!("ws/{WORKSPACE}"));
        let having = |actions: Value| resources.iter().filter(|one| one["actions"] == actions).count();
        let counts = json!({"create": having(json!(["create"])), "update": having(json!(["update"])), "delete": having(json!(["delete"])),
            "replace": having(json!(["delete", "create"]))});
        let projection = json!({"counts": counts, "format": 2, "outputs": [], "resources": resources}).to_string();
        RedactedPlanView::parse(projection.as_bytes()).unwrap();
        write(self.folder.path(), &format!("projections/{WORKSPACE}/{run}.json"), &projection);
        let (digest, other) = (Digest::of(projection.as_bytes()), Digest::of(b"other"));
        let choice = if status == "rejected" { "reject" } else { "approve" };
        let findings = ["a.one", "a.two"].map(|address| json!({"reason": "access-widened", "address": address}));
        let outcome = json!({"rule_set": {"id": "r", "version": "7", "digest": other}, "policy": other, "eligible": false, "findings": findings,
            "findings_total": 2});
        let proposer = json!({"person": "ana", "arn": "arn:aws:iam::1:user/ana"});
        let decision =
            json!({"choice": choice, "by": person("ben"), "surface": "api", "projection": digest, "at": self.at});
        let mut story = vec![
            with(
                json!({"type": "run-proposed", "kind": "applicable", "bundle": other, "proposer": proposer, "origin": "person"}),
                proposal,
            ),
            json!({"type": "plan-projected", "projection": digest, "bytes": projection.len(), "counts": counts}),
            json!({"type": "guardrails-evaluated", "outcome": outcome}),
            json!({"type": "approval-requested", "projection": digest, "expires_at": "2026-12-24T00:00:00Z"}),
            json!({"type": "decided", "decision": with(decision, self.decision.clone()), "shown": self.shown}),
        ];
        story.extend(
            (choice == "approve")
                .then(|| json!({"type": "apply-ordered", "order": other, "artifact": other, "projection": digest})),
        );
        self.event(&ledger, person("ana"), json!({"type": "run-opened", "run": run}));
        for what in story {
            self.event(&format!("run/{run}"), person("ana"), what);
        }
        self.at = self.at.parse::<plangate_base::time::Timestamp>().unwrap().plus_seconds(60).to_string();
        let ended = json!({"type": "run-ended", "status": status, "guardrails": "ineligible"});
        let head = self.event(&format!("run/{run}"), person("ana"), ended);
        self.event(&ledger, person("ana"), json!({"type": "run-closed", "run": run, "status": status, "chain": head}));
    }
}

/// The last cells of the report for a run with findings whose severities are not recorded.
pub(super) const OF_OLDER_RUN: &str =
    r#","not recorded","not recorded","not recorded","not recorded","","","","","not-recorded""#;
