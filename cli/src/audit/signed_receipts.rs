//! The signed receipts of runs in an export. The key of each phase can only be used by the role of that phase, so a valid signature proves what the
//! runner has reported, whatever the control plane has recorded of it.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_aws::PARAMETERS_AT_ONCE;
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::audit::history::{Fault, Finding, Source};
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::protocol::keys::{receipt_key, receipt_keys_parameter, receipt_of_key};
use plangate_records::protocol::public_key::p256_point;
use plangate_records::protocol::receipt::{RECEIPT_LIMIT, Receipt};
use plangate_records::protocol::receipt_keys::{RECEIPT_SIGNATURE, ReceiptKeys};
use ring::signature::{ECDSA_P256_SHA256_ASN1, UnparsedPublicKey};

use super::export_folder::{ExportFolder, RunReceipt, WorkspaceReceiptKeys};
use super::objects::{self, CONCURRENCY};
use super::receipt_comparison::RunEvents;
use crate::api::parameters;
use crate::error::CliError;
use crate::output::console::Console;

/// How many seconds after the first key a run can be proposed without it, because clocks differ.
const TOLERANCE: u32 = 300;

/// Exports the keys of all workspaces, and the receipts of those that have some. `archive` is the archive of the control plane `gate`.
pub(super) async fn export(
    folder: &ExportFolder,
    config: &aws_config::SdkConfig,
    (gate, archive): (&str, &str),
    console: &Console,
) -> Result<(), CliError> {
    let (ssm, s3) = (aws_sdk_ssm::Client::new(config), aws_sdk_s3::Client::new(config));
    let mut keys = Vec::new();
    for workspaces in folder.workspaces()?.chunks(PARAMETERS_AT_ONCE) {
        keys.extend(read_keys(&ssm, workspaces).await?);
    }
    let mut number = 0;
    for WorkspaceReceiptKeys { workspace, .. } in &keys {
        let (bucket, prefix) = (&objects::exchange_bucket(gate, archive)?, format!("receipts/{workspace}/"));
        let mut pages = s3.list_objects_v2().bucket(bucket).prefix(prefix).into_paginator().send();
        while let Some(page) = pages.next().await {
            let page = page.map_err(|error| CliError::store(bucket, &error))?;
            let receipts: Vec<_> = page.contents().iter().filter_map(|object| receipt_of_key(object.key()?)).collect();
            for piece in receipts.chunks(CONCURRENCY) {
                folder.append("receipts.jsonl", &read_receipts(&s3, bucket, workspace, piece).await?)?;
                number += piece.len();
                console.status(&format!("receipts: {number}"));
            }
        }
    }
    // Last, because an export without this file is one without receipts.
    folder.append("receipt-keys.jsonl", &keys)
}

/// Reads the keys of at most [`PARAMETERS_AT_ONCE`] workspaces.
async fn read_keys(
    client: &aws_sdk_ssm::Client,
    workspaces: &[WorkspaceId],
) -> Result<Vec<WorkspaceReceiptKeys>, CliError> {
    let names: Vec<String> = workspaces.iter().map(receipt_keys_parameter).collect();
    let found = parameters::read(client, &names).await?;
    let value = |name: &String| found.iter().find(|found| found.name() == Some(name))?.value().map(str::to_owned);
    let keys = workspaces.iter().zip(&names).filter_map(|(workspace, name)| {
        Some(WorkspaceReceiptKeys { workspace: workspace.clone(), value: value(name)? })
    });
    Ok(keys.collect())
}

async fn read_receipts(
    client: &aws_sdk_s3::Client,
    bucket: &str,
    workspace: &WorkspaceId,
    receipts: &[(RunId, Phase)],
) -> Result<Vec<RunReceipt>, CliError> {
    let get = |(run, phase): &(RunId, Phase)| {
        let (request, bucket) = (client.get_object().key(receipt_key(workspace, run, *phase)), bucket.to_owned());
        tokio::spawn(async move { objects::get_with_metadata(request, &bucket, RECEIPT_LIMIT as u64).await })
    };
    let objects: Vec<_> = receipts.iter().map(get).collect();
    let mut lines = Vec::new();
    for ((run, phase), object) in receipts.iter().zip(objects) {
        let (receipt, mut metadata) = object.await.map_err(|error| CliError::Machine(error.to_string()))??;
        let signature = metadata.remove(RECEIPT_SIGNATURE);
        lines.push(RunReceipt { workspace: workspace.clone(), run: run.clone(), phase: *phase, signature, receipt });
    }
    Ok(lines)
}

/// The result of [`check`].
pub(super) struct ReceiptCheck {
    /// How many receipts have a valid signature.
    pub(super) signed: u64,
    pub(super) findings: Vec<Finding>,
}

/// Checks the receipts of an export, and compares them with its events. `None` if the export has no receipts.
pub(super) fn check(folder: &ExportFolder) -> Result<Option<ReceiptCheck>, CliError> {
    let Some(lines) = folder.receipt_keys()? else { return Ok(None) };
    let (mut signed, mut findings, mut keys) = (0, Vec::new(), BTreeMap::new());
    for line in lines {
        let WorkspaceReceiptKeys { workspace, value } = line?;
        match serde_json::from_str::<ReceiptKeys>(&value) {
            Ok(found) => drop(keys.insert(workspace, found)),
            Err(_) => {
                let why = "the parameter `receipt-keys` of the workspace is invalid".to_owned();
                findings.push(finding(&Chain::Workspace(workspace), Fault::ReceiptNotSigned { why }));
            }
        }
    }
    let began_at = folder.began()?;
    let mut found = BTreeSet::new();
    // The receipts of a run follow each other.
    let mut of_run: Option<(RunId, RunEvents)> = None;
    for line in folder.receipts()? {
        let line = line?;
        let Some(keys) = keys.get(&line.workspace) else { continue };
        found.insert((line.run.clone(), line.phase.as_str()));
        let (_, events) = match of_run.take().filter(|(run, _)| *run == line.run) {
            Some(known) => of_run.insert(known),
            None => of_run.insert((line.run.clone(), RunEvents::read(folder, &line.run)?)),
        };
        match examine(&line, keys, events, began_at) {
            Ok(is_signed) => signed += u64::from(is_signed),
            Err(fault) => findings.push(finding(&Chain::Run(line.run), fault)),
        }
    }
    for workspace in keys.keys() {
        for line in folder.table(&Chain::Workspace(workspace.clone()))? {
            let event = serde_json::from_str::<AuditEvent>(&line?.event).map(|event| event.what);
            let Ok(EventKind::RunClosed { run, .. }) = event else { continue };
            let missing = |phase: &Phase| !found.contains(&(run.clone(), phase.as_str()));
            let missing: Vec<Phase> = [Phase::Plan, Phase::Apply].into_iter().filter(missing).collect();
            if missing.is_empty() {
                continue;
            }
            let events = RunEvents::read(folder, &run)?;
            if let Some(phase) = missing.into_iter().find(|phase| events.need_receipt(*phase)) {
                let why = format!("the runner's receipt of the {phase} is missing");
                findings.push(finding(&Chain::Run(run), Fault::ReceiptNotSigned { why }));
            }
        }
    }
    Ok(Some(ReceiptCheck { signed, findings }))
}

fn finding(chain: &Chain, fault: Fault) -> Finding {
    Finding { chain: chain.to_string(), seq: 0, source: Source::Receipts, fault }
}

/// Whether a receipt is signed, or what is wrong with it. `began_at` is the start of the export.
fn examine(line: &RunReceipt, keys: &ReceiptKeys, events: &RunEvents, began_at: Timestamp) -> Result<bool, Fault> {
    let phase = line.phase;
    let unsigned = |what: &str| Err(Fault::ReceiptNotSigned { why: format!("{what} of the {phase}") });
    let Ok(receipt) = Receipt::parse_untrusted(line.receipt.as_bytes()) else { return unsigned("invalid receipt") };
    if (&receipt.workspace, &receipt.run, receipt.phase) != (&line.workspace, &line.run, phase) {
        return unsigned("a different receipt is stored in place of the receipt");
    }
    let Some(signature) = &line.signature else {
        // A run keeps the runner that it began with, which may be of release 0.1. The unsigned receipt cannot prove its own time.
        let first = keys.of(phase).map(|key| key.since).min();
        let is_older = first.zip(events.proposed_at).is_none_or(|(since, at)| at < since.plus_seconds(TOLERANCE));
        return if is_older { Ok(false) } else { unsigned("no signature") };
    };
    if !keys.of(phase).any(|key| is_valid(&key.public_key, signature, &line.receipt)) {
        return unsigned("invalid signature");
    }
    let (digest, is_recent) =
        (Digest::of(line.receipt.as_bytes()), receipt.started_at.plus_seconds(TOLERANCE) >= began_at);
    let contradiction = events.contradiction(&receipt, digest, is_recent);
    contradiction.map_or(Ok(true), |why| Err(Fault::ReceiptContradicts { why }))
}

/// Whether the signature of a text belongs to this key. All are encoded as KMS returns them, in Base64.
fn is_valid(public_key: &str, signature: &str, text: &str) -> bool {
    let (Ok(der), Ok(signature)) = (STANDARD.decode(public_key), STANDARD.decode(signature)) else { return false };
    let Some(point) = p256_point(&der) else { return false };
    UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, point).verify(text.as_bytes(), &signature).is_ok()
}
