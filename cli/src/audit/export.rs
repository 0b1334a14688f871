//! `plangate audit export`: copies the audit table, its archive and its witnesses, with the auditor's own credentials.
//!
//! The stores change during an export. They are read in an order in which new events cannot look like missing ones:
//! copies of witnesses, witnesses, archive, table. Each store therefore has at least what the previous ones have. The heads of the
//! chains are read last, with the events that were added until then.

use std::collections::{BTreeMap, HashMap};

use aws_sdk_dynamodb::types::AttributeValue;
use plangate_records::audit::archive::{
    EVENTS, TAMPERING, WITNESSES, parse_event_key, parse_place, parse_witness_key, place_key,
};
use plangate_records::audit::history::{ArchivedEvent, TableEvent};
use plangate_records::audit::{AuditEvent, Chain, ChainHead, EVENT_LIMIT, EventKind, witness};

use super::export_folder::{
    ExportFolder, ExportSchema, Head, NoticedRecord, PreviousExport, Store, StrayEntry, Summary, Version,
};
use super::objects::{self, CONCURRENCY};
use super::{signed_approvals, signed_receipts};
use crate::api::credentials;
use crate::args::audit::{AuditExport, Stores};
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::runs::stored_secrets;

/// How often the events after the last one are read, while the head of the chain is ahead of them.
const HEAD_ATTEMPTS: usize = 5;

/// The name of the files with the copies of the witnesses.
const WITNESS_COPIES: &str = "witness-copies";

/// Exports the stores to a new folder.
pub(crate) fn export(console: &Console, args: &AuditExport) -> Result<Exit, CliError> {
    let summary = export_to_keep(&ExportFolder::create(&args.folder)?, &args.stores, console)?;
    if console.json {
        console.out_json(&summary)?;
    } else {
        let place = inert(&args.folder.to_string_lossy());
        let (events, witnesses) = (count(summary.table, "event"), count(summary.witnesses, "checkpoint"));
        console.out(&format!("exported to {place}: {events} from the table, {witnesses}\n"))?;
    }
    Ok(Exit::Success)
}

/// As [`export_to`], for a folder that people get.
pub(super) fn export_to_keep(folder: &ExportFolder, stores: &Stores, console: &Console) -> Result<Summary, CliError> {
    let summary = export_to(folder, stores, console)?;
    if let Some(warning) = warn_of_stored_secrets(folder)? {
        console.note(&warning);
    }
    Ok(summary)
}

/// Lists the runs of release 0.2 in the export itself, so that the warning reaches whoever gets the folder.
fn warn_of_stored_secrets(folder: &ExportFolder) -> Result<Option<String>, CliError> {
    let mut warnings = Vec::new();
    for chain in folder.chains()? {
        let Chain::Run(run) = &chain else { continue };
        // What cannot be read is a matter for `audit verify`.
        let lines = folder.table(&chain)?.map_while(Result::ok);
        let mut events = lines.filter_map(|line| serde_json::from_str::<AuditEvent>(&line.event).ok());
        if events.any(|event| matches!(&event.what, EventKind::GuardrailsEvaluated { outcome, .. } if stored_secrets::is_affected(outcome))) {
            warnings.push(serde_json::json!({"run": run, "warning": stored_secrets::WARNING}));
        }
    }
    if warnings.is_empty() {
        return Ok(None);
    }
    folder.append("warnings.jsonl", &warnings)?;
    Ok(Some(format!(
        "warning: warnings.jsonl lists {} {}",
        count(warnings.len() as u64, "run"),
        stored_secrets::WARNING
    )))
}

/// Exports the stores to `folder`.
pub(super) fn export_to(folder: &ExportFolder, stores: &Stores, console: &Console) -> Result<Summary, CliError> {
    let bucket = archive_bucket(stores.archive.as_deref())?;
    let earlier = |prefix| stores.previous.as_deref().map(|path| ExportFolder::earlier(path, prefix)).transpose();
    let (witnesses, events) = (earlier(WITNESSES)?, earlier(EVENTS)?);
    if let Some(previous) = &stores.previous {
        folder.append("former-approvers.jsonl", &ExportFolder::earlier_approvers(previous)?.concat())?;
    }
    let copies = match named(stores.witnesses.as_deref(), "PLANGATE_WITNESSES") {
        Some(bucket) => Some((bucket, earlier(WITNESS_COPIES)?)),
        None => None,
    };
    let (runtime, config) = credentials::load(None)?;
    runtime.block_on(async {
        let clients = Clients::new(&config, &stores.gate, bucket.clone(), console);
        let summary = clients.export(folder, copies, witnesses, events).await?;
        // After the events, so that no applied run looks like one without signatures.
        let stores = (stores.gate.as_str(), bucket.as_str());
        let approvals = signed_approvals::export(folder, &config, stores).await;
        let receipts = signed_receipts::export(folder, &config, stores, console).await;
        folder.describe(&summary)?;
        let approvals = objects::report_missing(approvals, "signed approvals", console);
        approvals.and(objects::report_missing(receipts, "signed receipts", console))?;
        Ok(summary)
    })
}

fn named(argument: Option<&str>, variable: &str) -> Option<String> {
    argument.map(str::to_owned).or_else(|| std::env::var(variable).ok()).filter(|name| !name.is_empty())
}

/// The bucket of the archive, by its argument or else its variable.
///
/// # Errors
/// Neither names it.
pub(super) fn archive_bucket(argument: Option<&str>) -> Result<String, CliError> {
    named(argument, "PLANGATE_ARCHIVE").ok_or_else(|| {
        CliError::Usage(
            "no audit archive bucket is configured: set PLANGATE_ARCHIVE or --archive to the ArchiveBucket output of the plangate stack"
                .to_owned(),
        )
    })
}

/// Exports only the table to `folder`.
pub(super) fn export_table(folder: &ExportFolder, gate: &str, console: &Console) -> Result<(), CliError> {
    let (runtime, config) = credentials::load(None)?;
    runtime.block_on(Clients::new(&config, gate, String::new(), console).events(folder, Chains::new())).map(drop)
}

#[derive(Clone)]
struct Clients<'a> {
    dynamodb: aws_sdk_dynamodb::Client,
    s3: aws_sdk_s3::Client,
    table: String,
    audit_table: String,
    bucket: String,
    console: &'a Console,
}

/// The versions of an S3 object. An event is written once, so only the oldest version counts.
#[derive(Debug, Clone, Default)]
struct Versions {
    oldest: Option<String>,
    count: u64,
    delete_markers: u64,
}

/// An S3 object with the bytes of its oldest version.
struct FetchedObject {
    key: String,
    versions: Versions,
    bytes: String,
}

type Chains = BTreeMap<(bool, String), (Chain, u64)>;

impl<'a> Clients<'a> {
    fn new(config: &aws_config::SdkConfig, gate: &str, bucket: String, console: &'a Console) -> Self {
        if !console.json {
            console.note(&format!("reading the audit log of the installation `{}`", inert(gate)));
        }
        Self {
            dynamodb: aws_sdk_dynamodb::Client::new(config),
            s3: aws_sdk_s3::Client::new(config),
            table: gate.to_owned(),
            audit_table: format!("{gate}-audit"),
            bucket,
            console,
        }
    }

    async fn export(
        &self,
        folder: &ExportFolder,
        copies: Option<(String, Option<PreviousExport>)>,
        earlier_witnesses: Option<PreviousExport>,
        earlier_events: Option<PreviousExport>,
    ) -> Result<Summary, CliError> {
        let began_at = clock::now()?;
        if let Some((bucket, earlier)) = copies {
            let there = Self { bucket, ..self.clone() };
            there.witnesses(folder, WITNESS_COPIES, Store::WitnessCopies, earlier).await?;
        }
        let witnesses = self.witnesses(folder, "witnesses", Store::Archive, earlier_witnesses).await?;
        self.noticed(folder).await?;
        let mut chains = Chains::new();
        let archive = self.archive(folder, earlier_events, &mut chains).await?;
        let table = self.events(folder, chains).await?;
        Ok(Summary {
            schema: ExportSchema::V1,
            began_at,
            audit_table: self.audit_table.clone(),
            archive_bucket: self.bucket.clone(),
            table,
            archive,
            witnesses,
        })
    }

    /// The events in the table with the ends of their chains, and of the `chains` that are already known.
    async fn events(&self, folder: &ExportFolder, mut chains: Chains) -> Result<u64, CliError> {
        let mut table = self.table(folder, &mut chains).await?;
        // Ledgers first: an event of a ledger about a run is then also in the chain of the run, which is read later.
        let (runs, ledgers): (Vec<_>, Vec<_>) = chains.into_iter().partition(|((is_run, _), _)| *is_run);
        for piece in ledgers.chunks(CONCURRENCY).chain(runs.chunks(CONCURRENCY)) {
            let heads: Vec<_> = piece.iter().map(|(_, (chain, _))| tokio::spawn(self.read_head(chain))).collect();
            for ((_, (chain, last)), head) in piece.iter().zip(heads) {
                let head = head.await.map_err(|error| CliError::Machine(error.to_string()))??;
                table += self.head(folder, chain, *last, head).await?;
            }
        }
        Ok(table)
    }

    /// Exports the witnesses of the bucket to the files with this name.
    async fn witnesses(
        &self,
        folder: &ExportFolder,
        name: &str,
        source: Store,
        mut earlier: Option<PreviousExport>,
    ) -> Result<u64, CliError> {
        let file = format!("{name}.jsonl");
        // The file shows that the bucket was read, even if it is empty.
        folder.append::<ArchivedEvent>(&file, &[])?;
        let mut number = 0;
        let mut pages = Pages::new(WITNESSES);
        while let Some(page) = self.page(&mut pages).await? {
            for piece in page.chunks(CONCURRENCY) {
                let known =
                    |key: &str, version: &str| earlier.as_mut()?.bytes(key, version, &file, parse_witness_key(key)?);
                for FetchedObject { key, versions, bytes } in
                    self.fetch(piece, witness::WITNESS_LIMIT as u64, known).await?
                {
                    match parse_witness_key(&key) {
                        Some(seq) => {
                            number += 1;
                            folder.append(&file, &[archived(seq, &versions, bytes)])?;
                        }
                        None => folder.append("strays.jsonl", &[StrayEntry { source, key }])?,
                    }
                }
                folder.append(&ExportFolder::versions_of(name), &versions(piece))?;
            }
        }
        Ok(number)
    }

    async fn noticed(&self, folder: &ExportFolder) -> Result<(), CliError> {
        let mut pages = Pages::new(TAMPERING);
        while let Some(page) = self.page(&mut pages).await? {
            for piece in page.chunks(CONCURRENCY) {
                for object in self.fetch(piece, 4 * EVENT_LIMIT as u64, |_, _| None).await? {
                    folder.append("noticed.jsonl", &[NoticedRecord { key: object.key, record: object.bytes }])?;
                }
            }
        }
        Ok(())
    }

    async fn archive(
        &self,
        folder: &ExportFolder,
        mut earlier: Option<PreviousExport>,
        chains: &mut Chains,
    ) -> Result<u64, CliError> {
        let mut number = 0;
        let mut pages = Pages::new(EVENTS);
        while let Some(page) = self.page(&mut pages).await? {
            for piece in page.chunks(CONCURRENCY) {
                let known = |key: &str, version: &str| {
                    let (chain, seq) = parse_event_key(key)?;
                    earlier.as_mut()?.bytes(key, version, &ExportFolder::file_of("archive", &chain), seq)
                };
                let mut lines: BTreeMap<String, Vec<ArchivedEvent>> = BTreeMap::new();
                for FetchedObject { key, versions, bytes } in self.fetch(piece, EVENT_LIMIT as u64, known).await? {
                    let Some((chain, seq)) = parse_event_key(&key) else {
                        folder.append("strays.jsonl", &[StrayEntry { source: Store::Archive, key }])?;
                        continue;
                    };
                    number += 1;
                    lines
                        .entry(ExportFolder::file_of("archive", &chain))
                        .or_default()
                        .push(archived(seq, &versions, bytes));
                    chains.entry((matches!(chain, Chain::Run(_)), chain.to_string())).or_insert((chain, 0));
                }
                for (file, lines) in lines {
                    folder.append(&file, &lines)?;
                }
                // After the events, so that an interrupted export has the events of all versions that it names.
                folder.append(&ExportFolder::versions_of(EVENTS), &versions(piece))?;
                self.console.status(&format!("archive: {number} events"));
            }
        }
        Ok(number)
    }

    /// The next page of keys with their versions, in order.
    async fn page(&self, pages: &mut Pages) -> Result<Option<Vec<(String, Versions)>>, CliError> {
        loop {
            if pages.done {
                let rest: Vec<_> = std::mem::take(&mut pages.pending).into_iter().collect();
                return Ok(if rest.is_empty() { None } else { Some(rest) });
            }
            let answer = self
                .s3
                .list_object_versions()
                .bucket(&self.bucket)
                .prefix(pages.prefix)
                .set_key_marker(pages.key.take())
                .set_version_id_marker(pages.version.take())
                .send()
                .await
                .map_err(|error| CliError::store(&self.bucket, &error))?;
            for version in answer.versions.unwrap_or_default() {
                let versions = pages.pending.entry(version.key.unwrap_or_default()).or_default();
                // S3 lists the newest version first.
                versions.oldest = version.version_id;
                versions.count += 1;
            }
            for marker in answer.delete_markers.unwrap_or_default() {
                pages.pending.entry(marker.key.unwrap_or_default()).or_default().delete_markers += 1;
            }
            pages.done = !answer.is_truncated.unwrap_or_default();
            pages.key = answer.next_key_marker;
            pages.version = answer.next_version_id_marker;
            // The last key may have more versions on the next page.
            let last = pages.pending.pop_last();
            let page: Vec<_> = std::mem::take(&mut pages.pending).into_iter().collect();
            pages.pending.extend(last);
            if !page.is_empty() {
                return Ok(Some(page));
            }
        }
    }

    /// Downloads the oldest version of each object, unless it is `known`. An object with delete markers only is empty.
    async fn fetch(
        &self,
        piece: &[(String, Versions)],
        limit: u64,
        mut known: impl FnMut(&str, &str) -> Option<String>,
    ) -> Result<Vec<FetchedObject>, CliError> {
        let mut handles: Vec<tokio::task::JoinHandle<Result<String, CliError>>> = Vec::new();
        for (key, versions) in piece {
            let request = self.s3.get_object().key(key).set_version_id(versions.oldest.clone());
            let (bucket, there) = (self.bucket.clone(), versions.count > 0);
            let known = versions.oldest.as_deref().and_then(|version| known(key, version));
            handles.push(tokio::spawn(async move {
                if let Some(bytes) = known {
                    return Ok(bytes);
                }
                if !there {
                    return Ok(String::new());
                }
                objects::get(request, &bucket, limit).await
            }));
        }
        let mut fetched = Vec::new();
        for ((key, versions), handle) in piece.iter().zip(handles) {
            let bytes = handle.await.map_err(|error| CliError::Machine(error.to_string()))??;
            fetched.push(FetchedObject { key: key.clone(), versions: versions.clone(), bytes });
        }
        Ok(fetched)
    }

    async fn table(&self, folder: &ExportFolder, chains: &mut Chains) -> Result<u64, CliError> {
        let mut number = 0;
        let mut start = None;
        loop {
            let scan = self.dynamodb.scan().table_name(&self.audit_table).consistent_read(true);
            let answer = scan
                .set_exclusive_start_key(start)
                .send()
                .await
                .map_err(|error| CliError::store(&self.audit_table, &error))?;
            let mut lines: BTreeMap<String, Vec<TableEvent>> = BTreeMap::new();
            for item in answer.items.unwrap_or_default() {
                let (pk, sk) = (text(&item, "pk"), text(&item, "sk"));
                let (Ok(chain), Some(event)) = (pk.parse::<Chain>(), table_event(&item)) else {
                    folder.append("strays.jsonl", &[StrayEntry { source: Store::Table, key: format!("{pk} {sk}") }])?;
                    continue;
                };
                number += 1;
                let place = (matches!(chain, Chain::Run(_)), pk);
                lines.entry(ExportFolder::file_of("table", &chain)).or_default().push(event.clone());
                chains.entry(place).or_insert((chain, 0)).1 = event.seq;
            }
            for (file, lines) in lines {
                folder.append(&file, &lines)?;
            }
            self.console.status(&format!("table: {number} events"));
            start = answer.last_evaluated_key;
            if start.is_none() {
                return Ok(number);
            }
        }
    }

    /// Reads the head of a chain.
    fn read_head(&self, chain: &Chain) -> impl Future<Output = Result<Option<String>, CliError>> + Send + use<> {
        let key = |value: String| AttributeValue::S(value);
        let request = self
            .dynamodb
            .get_item()
            .table_name(&self.table)
            .key("pk", key(format!("CHAIN#{chain}")))
            .key("sk", key("HEAD".to_owned()))
            .consistent_read(true);
        let table = self.table.clone();
        async move {
            let answer = request.send().await.map_err(|error| CliError::store(&table, &error))?;
            Ok(answer.item.map(|item| text(&item, "body")))
        }
    }

    /// Exports the head of a chain, which was just read, and the events that were added after the chain was read. Returns their number.
    async fn head(
        &self,
        folder: &ExportFolder,
        chain: &Chain,
        mut last: u64,
        mut head: Option<String>,
    ) -> Result<u64, CliError> {
        let mut number = 0;
        for attempt in 0..HEAD_ATTEMPTS {
            if attempt > 0 {
                head = self.read_head(chain).await?;
            }
            let key = |value: String| AttributeValue::S(value);
            let end = head.as_deref().and_then(|body| serde_json::from_str::<ChainHead>(body).ok());
            if end.is_none_or(|end| end.seq <= last) {
                break;
            }
            let answer = self
                .dynamodb
                .query()
                .table_name(&self.audit_table)
                .consistent_read(true)
                .key_condition_expression("pk = :chain AND sk > :last")
                .expression_attribute_values(":chain", key(chain.to_string()))
                .expression_attribute_values(":last", key(place_key(last)))
                .send()
                .await
                .map_err(|error| CliError::store(&self.audit_table, &error))?;
            let events: Vec<TableEvent> = answer.items.unwrap_or_default().iter().filter_map(table_event).collect();
            let Some(event) = events.last() else { break };
            last = event.seq;
            number += events.len() as u64;
            folder.append(&ExportFolder::file_of("table", chain), &events)?;
        }
        if let Some(head) = head {
            folder.append("heads.jsonl", &[Head { chain: chain.to_string(), head }])?;
        }
        Ok(number)
    }
}

/// The state of a listing of object versions.
struct Pages {
    prefix: &'static str,
    key: Option<String>,
    version: Option<String>,
    pending: BTreeMap<String, Versions>,
    done: bool,
}

impl Pages {
    const fn new(prefix: &'static str) -> Self {
        Self { prefix, key: None, version: None, pending: BTreeMap::new(), done: false }
    }
}

/// The lines that name the versions of objects.
fn versions(piece: &[(String, Versions)]) -> Vec<Version> {
    let line =
        |(key, versions): &(String, Versions)| Some(Version { key: key.clone(), version: versions.oldest.clone()? });
    piece.iter().filter_map(line).collect()
}

fn archived(seq: u64, versions: &Versions, event: String) -> ArchivedEvent {
    ArchivedEvent { seq, later_versions: versions.count.saturating_sub(1) + versions.delete_markers, event }
}

fn text(item: &HashMap<String, AttributeValue>, name: &str) -> String {
    item.get(name).and_then(|value| value.as_s().ok()).cloned().unwrap_or_default()
}

/// An item of the table as an event, if it has the key of an event. The verification checks its content.
fn table_event(item: &HashMap<String, AttributeValue>) -> Option<TableEvent> {
    let seq = parse_place(&text(item, "sk"))?;
    Some(TableEvent { seq, digest: text(item, "digest"), event: text(item, "event") })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_export_warns_of_the_runs_of_0_2_only() {
        let examples: Vec<serde_json::Value> =
            serde_json::from_str(include_str!("../../../docs/schemas/examples/audit-event.v1.json")).unwrap();
        let mut event = examples.into_iter().find(|event| event["what"]["type"] == "guardrails-evaluated").unwrap();
        let chain: Chain = serde_json::from_value(event["chain"].clone()).unwrap();
        let today = plangate_policy_checks::PolicyChecks::rule_set().version;
        for (version, warns) in [("3", false), ("6", true), (today, false)] {
            let place = tempfile::tempdir().unwrap();
            let folder = ExportFolder::create(&place.path().join("export")).unwrap();
            event["what"]["outcome"]["rule_set"]["version"] = version.into();
            let line = TableEvent { seq: 1, digest: String::new(), event: event.to_string() };
            folder.append(&ExportFolder::file_of("table", &chain), &[line]).unwrap();
            assert_eq!(warn_of_stored_secrets(&folder).unwrap().is_some(), warns, "{version}");
            assert_eq!(place.path().join("export/warnings.jsonl").exists(), warns);
        }
    }
}
