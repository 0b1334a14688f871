//! The signed receipts of an audit, verified offline.

use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_base::digest::Digest;
use plangate_base::types::Phase;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::order::Roles;
use plangate_records::protocol::public_key::P256_PREFIX;
use plangate_records::protocol::receipt::{
    Applied, Isolation, PhaseFailure, Planned, Receipt, ReceiptAudience, ReceiptSchema, StateLockEvidence,
};
use plangate_records::run::Run;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, KeyPair as _};
use serde_json::{Value, json};

use crate::audit::approvals::{Stores, verify};
use crate::runs::workspace_id;

/// The receipt of an applied run.
pub(crate) fn receipt(run: &Run, phase: Phase) -> Receipt {
    let (plan, apply) = (run.plan.clone().unwrap(), run.apply.clone().unwrap());
    let planned = Planned {
        refresh_skipped: false,
        state_resources: None,
        baselines: Vec::new(),
        live_outputs: std::collections::BTreeMap::new(),
        exit_code: plan.exit_code,
        artifact: plan.artifact,
        document: plan.document,
        plan_format: plan.plan_format,
        lock_file: plan.lock_file,
        state: plan.state,
        approvers: plan.approvers,
        reads: Vec::new(),
        token: None,
        unsaved: None,
    };
    let applied = Applied {
        exit_code: apply.exit_code.unwrap(),
        state_before: apply.state_before.unwrap(),
        state_after: apply.state_after.unwrap(),
        errored_state: None,
        outside_write: None,
    };
    let is_plan = phase == Phase::Plan;
    Receipt {
        schema: ReceiptSchema::V1,
        audience: ReceiptAudience::Gate,
        run: run.id.clone(),
        workspace: run.workspace.clone(),
        kind: run.kind,
        phase,
        attempt: 1,
        fence: run.fence,
        order: if is_plan { Digest::of(b"plan order") } else { apply.order },
        roles: Roles { plan: "plan".to_owned(), apply: "apply".to_owned() },
        caller: if is_plan { plan.caller } else { apply.caller.unwrap() },
        estate_caller: None,
        engine: plan.engine,
        bundle: run.bundle.digest,
        isolation: Isolation::SameUser,
        state_lock: StateLockEvidence { locking: !is_plan, orphan: None },
        started_at: run.proposed_at,
        finished_at: run.proposed_at,
        log: None,
        planned: is_plan.then_some(planned),
        applied: (!is_plan).then_some(applied),
        failure: None,
        lock_file: None,
        state: None,
    }
}

fn key() -> EcdsaKeyPair {
    let random = SystemRandom::new();
    let pkcs8 = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_ASN1_SIGNING, &random).unwrap();
    EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_ASN1_SIGNING, pkcs8.as_ref(), &random).unwrap()
}

/// A line of `receipts.jsonl`.
fn line(receipt: &Receipt, key: Option<&EcdsaKeyPair>) -> Value {
    let text = serde_json::to_string(receipt).unwrap();
    let signature = key.map(|key| STANDARD.encode(key.sign(&SystemRandom::new(), text.as_bytes()).unwrap()));
    let (run, phase) = (&receipt.run, receipt.phase);
    let mut line = json!({"workspace": receipt.workspace, "run": run, "phase": phase, "receipt": text});
    line.as_object_mut().unwrap().extend(signature.map(|signature| ("signature".to_owned(), signature.into())));
    line
}

fn write(folder: &Path, file: &str, lines: &[Value]) {
    let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
    std::fs::write(folder.join(file), text).unwrap();
}

/// The events of a run without the identity of the runner. The control plane records none if the result comes from another object than the receipt.
fn without_caller(events: &str) -> String {
    let lines = events.lines().map(|line| {
        let mut line: Value = serde_json::from_str(line).unwrap();
        let mut event: Value = serde_json::from_str(line["event"].as_str().unwrap()).unwrap();
        if let Some(apply) = event["what"]["apply"].as_object_mut() {
            apply.remove("caller");
        }
        line["event"] = event.to_string().into();
        format!("{line}\n")
    });
    lines.collect()
}

#[test]
fn receipts_are_verified_with_the_keys_of_their_phases_and_compared_with_the_events() {
    let stores = Stores::new();
    let [before, run] = stores.runs.clone();
    let (_temporary, folder) = stores.export();
    // Runs after the beginning of an export can have no events in it.
    let summary = std::fs::read_to_string(folder.join("export.json")).unwrap();
    let mut summary: Value = serde_json::from_str(&summary).unwrap();
    summary["began_at"] = "2026-12-01T00:00:00Z".into();
    std::fs::write(folder.join("export.json"), summary.to_string()).unwrap();
    let [plan_key, apply_key] = [key(), key()];
    let stored = |phase: &str, key: &EcdsaKeyPair| {
        let public_key = STANDARD.encode([&P256_PREFIX[..], key.public_key().as_ref()].concat());
        json!({"phase": phase, "arn": "arn", "public_key": public_key, "since": "2025-06-01T00:00:00Z"})
    };
    let keys =
        json!({"schema": "plangate.receipt-keys.v1", "keys": [stored("plan", &plan_key), stored("apply", &apply_key)]});
    write(&folder, "receipt-keys.jsonl", &[json!({"workspace": workspace_id(), "value": keys.to_string()})]);

    let (plan, apply) = (receipt(&run, Phase::Plan), receipt(&run, Phase::Apply));
    // The first run was applied before the workspace had keys.
    let good = [
        line(&receipt(&before, Phase::Plan), None),
        line(&receipt(&before, Phase::Apply), None),
        line(&plan, Some(&plan_key)),
        line(&apply, Some(&apply_key)),
    ];
    write(&folder, "receipts.jsonl", &good);
    let said = verify(&folder, &[]);
    assert!(
        said.code == 0 && said.out.contains("\n2 receipts, each signed by the IAM role that ran the plan or apply\n"),
        "{said:?}"
    );
    assert_eq!(verify(&folder, &["--json"]).json()["receipts"], 2);

    // A second task of the run was refused, and the result of the first one is in another object.
    let mut refused = receipt(&run, Phase::Apply);
    refused.applied = None;
    let detail = "another state".to_owned();
    refused.failure = Some(PhaseFailure {
        reason: FailureReason::StateIdentityMismatch,
        detail,
        file: None,
        cause: None,
        progress: None,
        denied: Vec::new(),
    });
    write(&folder, "receipts.jsonl", &[&good[..3], &[line(&refused, Some(&apply_key))]].concat());
    assert!(verify(&folder, &[]).out.contains("receipt for the apply and the audit events disagree on the result"));
    let chain = folder.join(format!("table/run/{}.jsonl", run.id));
    let events = std::fs::read_to_string(&chain).unwrap();
    std::fs::write(&chain, without_caller(&events)).unwrap();
    let out = verify(&folder, &[]).out;
    assert!(!out.contains("receipt for the apply") && !out.contains("receipt of the apply"), "{out}");
    std::fs::write(&chain, events).unwrap();

    let changed = |number: usize, change: &dyn Fn(&mut Value)| {
        let mut lines = good.to_vec();
        change(&mut lines[number]);
        lines
    };
    let other = |change: &dyn Fn(&mut Receipt), number: usize, key: &EcdsaKeyPair| {
        let mut receipt = if number == 2 { plan.clone() } else { apply.clone() };
        change(&mut receipt);
        changed(number, &|old| *old = line(&receipt, Some(key)))
    };
    let edit = |old: &mut Value| *old = old.as_str().unwrap().replace("1.11.6", "1.11.7").into();
    let cases = [
        ("not-signed", "invalid signature of the plan", changed(2, &|line| edit(&mut line["receipt"]))),
        ("not-signed", "no signature of the plan", changed(2, &|old| *old = line(&plan, None))),
        ("not-signed", "invalid signature of the plan", other(&|_| {}, 2, &apply_key)),
        ("not-signed", "invalid signature of the apply", other(&|_| {}, 3, &plan_key)),
        (
            "not-signed",
            "a different receipt is stored in place of the receipt of the apply",
            changed(2, &|line| line["phase"] = "apply".into()),
        ),
        ("not-signed", "the runner's receipt of the apply is missing", good[..3].to_vec()),
        (
            "contradicts",
            "disagree on the work order",
            other(&|apply| apply.order = Digest::of(b"other"), 3, &apply_key),
        ),
        ("contradicts", "disagree on the engine", other(&|plan| plan.engine.version = "2".to_owned(), 2, &plan_key)),
        ("contradicts", "disagree on the digest", other(&|plan| plan.fence += 1, 2, &plan_key)),
        (
            "contradicts",
            "disagree on the state after the apply",
            other(
                &|apply| {
                    let applied = apply.applied.as_mut().unwrap();
                    applied.state_after = applied.state_before.clone();
                },
                3,
                &apply_key,
            ),
        ),
        (
            "contradicts",
            "no events",
            other(&|plan| plan.run = "run-00000000000000000000000001".parse().unwrap(), 2, &plan_key),
        ),
    ];
    for (code, why, lines) in cases {
        write(&folder, "receipts.jsonl", &lines);
        let report = verify(&folder, &["--json"]).json();
        let finding = &report["findings"][0];
        assert_eq!(
            (&finding["source"], &finding["fault"]["code"]),
            (&"receipts".into(), &format!("receipt-{code}").into()),
            "{why}: {report}"
        );
        assert!(finding["fault"]["why"].as_str().unwrap().contains(why), "{why}: {finding}");
    }

    write(&folder, "receipt-keys.jsonl", &[json!({"workspace": workspace_id(), "value": "{}"})]);
    assert!(verify(&folder, &[]).out.contains(&format!("`ws/{}` has a runner receipt", workspace_id())));
    // As release 0.1 has exported it.
    std::fs::remove_file(folder.join("receipt-keys.jsonl")).unwrap();
    let said = verify(&folder, &["--json"]);
    assert_eq!((said.code, &said.json()["receipts"]), (0, &Value::Null));
}
