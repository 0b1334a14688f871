//! The folder of an audit export: text files with one JSON value on each line, readable without this program.
//!
//! | file | content |
//! |---|---|
//! | `export.json` | start time, names of the stores, number of events |
//! | `table/`, `archive/` | the events of the two stores, one file for each chain |
//! | `heads.jsonl` | the head of each chain, from the table |
//! | `witnesses.jsonl` | the witnesses |
//! | `witness-copies.jsonl` | their copies in another account |
//! | `noticed.jsonl` | tampering that the control plane detected |
//! | `strays.jsonl` | items of a store that belong to no chain |
//! | `approvers.jsonl` | the lists of approvers of all workspaces |
//! | `former-approvers.jsonl` | the lists of earlier exports |
//! | `approvals.jsonl` | the signed approvals of runs |
//! | `receipt-keys.jsonl` | the keys that sign receipts, of the workspaces that have them |
//! | `receipts.jsonl` | the receipts of their runs, with their signatures |
//! | `versions/` | the versions of the archive's objects, for [`PreviousExport`] |
//! | `evidence.json`, `index.html`, `runs/`, `projections/` | what `audit evidence` adds |

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{BufRead, BufReader, ErrorKind, Read as _, Write as _};
use std::iter::Peekable;
use std::path::{Path, PathBuf};

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::schema;
use plangate_base::schema::catalog::{Catalog, Side};
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::audit::history::{ArchivedEvent, Source, TableEvent};
use plangate_records::audit::{Chain, EVENT_LIMIT, witness};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::error::CliError;
use crate::format::inert;

/// The maximum length of a line with an escaped event, in bytes.
const LINE_LIMIT: u64 = 8 * EVENT_LIMIT as u64;

/// The maximum length of a line with a witness, in bytes.
const WITNESS_LINE_LIMIT: u64 = 2 * witness::WITNESS_LIMIT as u64;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub(super) enum ExportSchema {
    /// Version 1.
    #[serde(rename = "plangate.audit-export.v1")]
    V1,
}

/// The output of `plangate audit export`. This schema describes `export.json`; the other files contain one JSON value per line,
/// each as defined below.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-export.v1", title = "An export of the audit")]
pub(super) struct Summary {
    /// Always `plangate.audit-export.v1`.
    pub(super) schema: ExportSchema,
    /// When the export started, before any data was read.
    pub(super) began_at: Timestamp,
    /// The name of the audit table.
    pub(super) audit_table: String,
    pub(super) archive_bucket: String,
    /// The number of events in the table.
    pub(super) table: u64,
    /// The number of events in the archive.
    pub(super) archive: u64,
    /// The number of audit checkpoints (witnesses).
    pub(super) witnesses: u64,
}

/// A line of `heads.jsonl`: an audit hash chain and its latest event (head), as recorded in the table.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-export.v1.head")]
pub(super) struct Head {
    pub(super) chain: String,
    pub(super) head: String,
}

/// A line of `noticed.jsonl`: tampering that plangate detected.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-export.v1.noticed")]
pub(super) struct NoticedRecord {
    pub(super) key: String,
    pub(super) record: String,
}

/// Where an item that belongs to no hash chain was found.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Store {
    Table,
    Archive,
    WitnessCopies,
}

impl From<Store> for Source {
    fn from(store: Store) -> Self {
        match store {
            Store::Table => Self::Table,
            Store::Archive => Self::Archive,
            Store::WitnessCopies => Self::WitnessCopies,
        }
    }
}

/// A line of `strays.jsonl`: an item that belongs to no audit hash chain.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-export.v1.stray")]
pub(super) struct StrayEntry {
    pub(super) source: Store,
    pub(super) key: String,
}

/// A line of a file in `versions`: an object in the archive and its oldest version, which S3 Object Lock protects.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Version {
    pub(super) key: String,
    pub(super) version: String,
}

/// A line of `approvers.jsonl`: one version of an approver list, as stored in the workspace's SSM parameter.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-export.v1.approvers")]
pub(super) struct ListVersion {
    pub(super) workspace: WorkspaceId,
    pub(super) version: u32,
    pub(super) written_at: Timestamp,
    pub(super) value: String,
}

impl ListVersion {
    fn is_same(&self, other: &Self) -> bool {
        (&self.workspace, &self.value) == (&other.workspace, &other.value)
    }
}

/// Puts the versions of each list together. They follow each other.
fn lists(lines: impl Iterator<Item = Result<ListVersion, CliError>>) -> Result<Vec<Vec<ListVersion>>, CliError> {
    let versions: Vec<ListVersion> = lines.collect::<Result<_, _>>()?;
    let is_next = |one: &ListVersion, next: &ListVersion| one.workspace == next.workspace && one.version < next.version;
    Ok(versions.chunk_by(is_next).map(<[ListVersion]>::to_vec).collect())
}

/// A line of `approvals.jsonl`: the signed approvals that the runner has checked.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-export.v1.approvals")]
pub(super) struct RunApprovals {
    pub(super) workspace: WorkspaceId,
    pub(super) run: RunId,
    pub(super) approvals: String,
}

/// A line of `receipt-keys.jsonl`: the keys that sign the runner's receipts for a workspace, as stored in the workspace's SSM parameter.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-export.v1.receipt_keys")]
pub(super) struct WorkspaceReceiptKeys {
    pub(super) workspace: WorkspaceId,
    pub(super) value: String,
}

/// A line of `receipts.jsonl`: the runner's receipt (its report of a plan or apply), with any signature.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-export.v1.receipts")]
pub(super) struct RunReceipt {
    pub(super) workspace: WorkspaceId,
    pub(super) run: RunId,
    pub(super) phase: Phase,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "schema::Nullable<String>")]
    pub(super) signature: Option<String>,
    pub(super) receipt: String,
}

#[derive(Debug)]
pub(super) struct ExportFolder {
    path: PathBuf,
}

fn shown(path: &Path) -> String {
    inert(&path.to_string_lossy())
}

fn invalid(path: &Path, detail: impl Into<String>) -> CliError {
    CliError::File { path: shown(path), detail: detail.into() }
}

/// Whether a file manager leaves a file with this name in a folder that it shows.
fn is_of_file_manager(path: &Path) -> bool {
    [".DS_Store", ".directory", "Thumbs.db", "desktop.ini"].iter().any(|name| path.ends_with(name))
}

impl ExportFolder {
    /// Creates the folder, which must not exist yet. Only its owner can read it.
    pub(super) fn create(path: &Path) -> Result<Self, CliError> {
        let mut builder = fs::DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        builder.create(path).map_err(|source| CliError::Write { path: shown(path), source })?;
        Ok(Self { path: path.to_owned() })
    }

    /// Opens the folder of an earlier export.
    pub(super) fn open(path: &Path) -> Result<Self, CliError> {
        let folder = Self { path: path.to_owned() };
        folder.began().map(|_| folder)
    }

    /// The objects of an earlier export with keys that begin with `prefix`. The export may have been interrupted.
    pub(super) fn earlier(path: &Path, prefix: &str) -> Result<PreviousExport, CliError> {
        fs::read_dir(path).map_err(|source| CliError::read(shown(path), source))?;
        let folder = Self { path: path.to_owned() };
        let versions = folder.lines(&Self::versions_of(prefix), LINE_LIMIT)?.peekable();
        Ok(PreviousExport { folder, versions, file: String::new(), events: None })
    }

    /// The file with the versions of the objects below `prefix`.
    pub(super) fn versions_of(prefix: &str) -> String {
        format!("versions/{}.jsonl", prefix.trim_end_matches('/'))
    }

    /// The start time of the export.
    pub(super) fn began(&self) -> Result<Timestamp, CliError> {
        self.summary().map(|summary| summary.began_at)
    }

    /// Reads `export.json`.
    pub(super) fn summary(&self) -> Result<Summary, CliError> {
        let path = self.path.join("export.json");
        let text = fs::read(&path).map_err(|source| CliError::read(shown(&path), source))?;
        serde_json::from_slice(&text).map_err(|_| invalid(&path, "this file is not the summary of an audit export"))
    }

    /// The place of a file of the folder.
    pub(super) fn path(&self, file: &str) -> PathBuf {
        self.path.join(file)
    }

    /// The bytes of a file. `None` if it does not exist.
    pub(super) fn read(&self, file: &str) -> Result<Option<Vec<u8>>, CliError> {
        let path = self.path(file);
        match fs::read(&path) {
            Ok(bytes) => Ok(Some(bytes)),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(source) => Err(CliError::read(shown(&path), source)),
        }
    }

    /// The names of all files at any depth, without those of file managers. A link counts as a file.
    pub(super) fn files(&self) -> Result<BTreeSet<String>, CliError> {
        let (mut files, mut open) = (BTreeSet::new(), vec![(self.path.clone(), String::new())]);
        while let Some((folder, prefix)) = open.pop() {
            let unread = |source: std::io::Error| CliError::read(shown(&folder), source);
            for entry in fs::read_dir(&folder).map_err(unread)? {
                let entry = entry.map_err(unread)?;
                let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
                if entry.file_type().map_err(unread)?.is_dir() {
                    open.push((entry.path(), name + "/"));
                } else if !is_of_file_manager(&entry.path()) {
                    files.insert(name);
                }
            }
        }
        Ok(files)
    }

    /// Writes a file as a whole, or not at all.
    pub(super) fn write(&self, file: &str, bytes: &[u8]) -> Result<(), CliError> {
        let (path, unfinished) = (self.path(file), self.path(".unfinished"));
        let folder = path.parent().map_or(Ok(()), fs::create_dir_all);
        let written = folder.and_then(|()| fs::write(&unfinished, bytes)).and_then(|()| fs::rename(&unfinished, &path));
        written.map_err(|source| CliError::Write { path: shown(&path), source })
    }

    /// Writes `export.json`.
    pub(super) fn describe(&self, summary: &Summary) -> Result<(), CliError> {
        let path = self.path.join("export.json");
        let unwritten = |source| CliError::Write { path: shown(&path), source };
        let text = serde_json::to_string_pretty(summary).map_err(|error| unwritten(error.into()))?;
        fs::write(&path, text + "\n").map_err(unwritten)
    }

    /// The file of a chain in `table` or `archive`.
    pub(super) fn file_of(store: &str, chain: &Chain) -> String {
        format!("{store}/{chain}.jsonl")
    }

    /// Adds lines to a file.
    pub(super) fn append<T: Serialize>(&self, file: &str, lines: &[T]) -> Result<(), CliError> {
        let path = self.path.join(file);
        let unwritten = |source| CliError::Write { path: shown(&path), source };
        let mut text = Vec::new();
        for line in lines {
            serde_json::to_writer(&mut text, line).map_err(|error| unwritten(error.into()))?;
            text.push(b'\n');
        }
        if let Some(parent) = path.parent() {
            fs::create_dir_all(parent).map_err(unwritten)?;
        }
        let mut opened = File::options().create(true).append(true).open(&path).map_err(unwritten)?;
        opened.write_all(&text).map_err(unwritten)
    }

    /// All chains of table and archive. The chains of runs are last, because the ledgers refer to them.
    pub(super) fn chains(&self) -> Result<Vec<Chain>, CliError> {
        let mut found = BTreeMap::new();
        for store in ["table", "archive"] {
            for kind in ["", "ws", "run"] {
                let folder = self.path.join(store).join(kind);
                let entries = match fs::read_dir(&folder) {
                    Ok(entries) => entries,
                    Err(error) if error.kind() == ErrorKind::NotFound => continue,
                    Err(source) => return Err(CliError::read(shown(&folder), source)),
                };
                for entry in entries {
                    let path = entry.map_err(|source| CliError::read(shown(&folder), source))?.path();
                    if path.is_dir() || is_of_file_manager(&path) {
                        continue;
                    }
                    let stem = path.file_name().and_then(|name| name.to_str()).and_then(|n| n.strip_suffix(".jsonl"));
                    let stem = stem.unwrap_or_default();
                    let name = if kind.is_empty() { stem.to_owned() } else { format!("{kind}/{stem}") };
                    let chain: Chain = name
                        .parse()
                        .map_err(|_| invalid(&path, "this file name does not belong to an audit hash chain"))?;
                    found.insert((matches!(chain, Chain::Run(_)), name), chain);
                }
            }
        }
        Ok(found.into_values().collect())
    }

    /// The workspaces that have events.
    pub(super) fn workspaces(&self) -> Result<Vec<WorkspaceId>, CliError> {
        let workspaces = self.chains()?.into_iter().filter_map(|chain| match chain {
            Chain::Workspace(workspace) => Some(workspace),
            _ => None,
        });
        Ok(workspaces.collect())
    }

    /// The events of a chain in the table.
    pub(super) fn table(&self, chain: &Chain) -> Result<Lines<TableEvent>, CliError> {
        self.lines(&Self::file_of("table", chain), LINE_LIMIT)
    }

    /// The events of a chain in the archive.
    pub(super) fn archive(&self, chain: &Chain) -> Result<Lines<ArchivedEvent>, CliError> {
        self.lines(&Self::file_of("archive", chain), LINE_LIMIT)
    }

    pub(super) fn witnesses(&self) -> Result<Lines<ArchivedEvent>, CliError> {
        self.lines("witnesses.jsonl", WITNESS_LINE_LIMIT)
    }

    /// The copies of the witnesses. `None` in an export that was made without them.
    pub(super) fn witness_copies(&self) -> Result<Option<Lines<ArchivedEvent>>, CliError> {
        self.optional_lines("witness-copies.jsonl", WITNESS_LINE_LIMIT)
    }

    /// Items that belong to no chain.
    pub(super) fn strays(&self) -> Result<Lines<StrayEntry>, CliError> {
        self.lines("strays.jsonl", LINE_LIMIT)
    }

    /// Tampering that the control plane detected.
    pub(super) fn noticed(&self) -> Result<Lines<NoticedRecord>, CliError> {
        self.lines("noticed.jsonl", LINE_LIMIT)
    }

    /// The lists of approvers. `None` in an export that was made without them.
    pub(super) fn approvers(&self) -> Result<Option<Lines<ListVersion>>, CliError> {
        self.optional_lines("approvers.jsonl", LINE_LIMIT)
    }

    /// The lists of approvers of earlier exports, each with all its versions.
    pub(super) fn former_approvers(&self) -> Result<Vec<Vec<ListVersion>>, CliError> {
        lists(self.lines("former-approvers.jsonl", LINE_LIMIT)?)
    }

    /// All lists of approvers that an earlier export has, because a workspace may have replaced its list since.
    pub(super) fn earlier_approvers(earlier: &Path) -> Result<Vec<Vec<ListVersion>>, CliError> {
        fs::read_dir(earlier).map_err(|source| CliError::read(shown(earlier), source))?;
        let earlier = Self { path: earlier.to_owned() };
        let mut kept = earlier.former_approvers()?;
        // The last line of an interrupted export can be incomplete.
        for list in lists(earlier.approvers()?.into_iter().flatten().take_while(Result::is_ok))? {
            // The same list with fewer versions.
            let is_part = |known: &[ListVersion]| {
                let same = known.iter().zip(&list).filter(|(one, other)| one.is_same(other)).count();
                same == known.len()
            };
            kept.retain(|known| !is_part(known));
            kept.push(list);
        }
        Ok(kept)
    }

    /// The signed approvals.
    pub(super) fn approvals(&self) -> Result<Lines<RunApprovals>, CliError> {
        self.lines("approvals.jsonl", LINE_LIMIT)
    }

    /// The keys that sign receipts. `None` in an export that was made without them.
    pub(super) fn receipt_keys(&self) -> Result<Option<Lines<WorkspaceReceiptKeys>>, CliError> {
        self.optional_lines("receipt-keys.jsonl", LINE_LIMIT)
    }

    pub(super) fn receipts(&self) -> Result<Lines<RunReceipt>, CliError> {
        self.lines("receipts.jsonl", LINE_LIMIT)
    }

    /// The heads by chain.
    pub(super) fn heads(&self) -> Result<BTreeMap<String, String>, CliError> {
        let lines: Lines<Head> = self.lines("heads.jsonl", LINE_LIMIT)?;
        lines.map(|line| line.map(|line| (line.chain, line.head))).collect()
    }

    /// The lines of a file. `None` if it does not exist.
    fn optional_lines<T>(&self, file: &str, limit: u64) -> Result<Option<Lines<T>>, CliError> {
        let lines = self.lines(file, limit)?;
        Ok(lines.reader.is_some().then_some(lines))
    }

    fn lines<T>(&self, file: &str, limit: u64) -> Result<Lines<T>, CliError> {
        let path = self.path.join(file);
        let reader = match File::open(&path) {
            Ok(file) => Some(BufReader::new(file)),
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(source) => return Err(CliError::read(shown(&path), source)),
        };
        Ok(Lines { path, reader, limit, number: 0, kind: std::marker::PhantomData })
    }
}

/// The objects of an earlier export, read once from the first to the last key, as S3 lists them. A version of an object never changes,
/// so its bytes need not be downloaded again.
#[derive(Debug)]
pub(super) struct PreviousExport {
    folder: ExportFolder,
    versions: Peekable<Lines<Version>>,
    file: String,
    events: Option<Lines<ArchivedEvent>>,
}

impl PreviousExport {
    /// The bytes of this version of an object, if the export has them. `file` has the objects of its chain, and `seq` is its number.
    pub(super) fn bytes(&mut self, key: &str, version: &str, file: &str, seq: u64) -> Option<String> {
        // The last line of an interrupted export can be incomplete.
        while self.versions.next_if(|line| line.as_ref().is_ok_and(|line| line.key.as_str() < key)).is_some() {}
        let is_unchanged = |line: &Version| line.key == key && line.version == version;
        self.versions.next_if(|line| line.as_ref().is_ok_and(is_unchanged))?.ok()?;
        if self.file != file {
            file.clone_into(&mut self.file);
            self.events = self.folder.lines(file, WITNESS_LINE_LIMIT).ok();
        }
        let events = self.events.as_mut()?;
        events
            .map_while(Result::ok)
            .find(|event| event.seq >= seq)
            .filter(|event| event.seq == seq)
            .map(|event| event.event)
    }
}

/// The parsed lines of a file, read one at a time. A missing file has no lines.
#[derive(Debug)]
pub(super) struct Lines<T> {
    path: PathBuf,
    reader: Option<BufReader<File>>,
    limit: u64,
    number: u64,
    kind: std::marker::PhantomData<T>,
}

impl<T: DeserializeOwned> Iterator for Lines<T> {
    type Item = Result<T, CliError>;

    fn next(&mut self) -> Option<Self::Item> {
        let mut line = Vec::new();
        let read = self.reader.as_mut()?.take(self.limit).read_until(b'\n', &mut line);
        self.number += 1;
        match read {
            Ok(0) => None,
            Err(source) => Some(Err(CliError::read(shown(&self.path), source))),
            Ok(_) if line.last() != Some(&b'\n') => {
                Some(Err(invalid(&self.path, format!("line {} is too long or incomplete", self.number))))
            }
            Ok(_) => {
                let unreadable = |_| invalid(&self.path, format!("line {} is invalid", self.number));
                Some(serde_json::from_slice(&line).map_err(unreadable))
            }
        }
    }
}

pub(super) fn add_schemas(catalog: &mut Catalog) {
    catalog.add::<Summary>(Side::Output);
    catalog.add::<TableEvent>(Side::Output);
    catalog.add::<ArchivedEvent>(Side::Output);
    catalog.add::<Head>(Side::Output);
    catalog.add::<NoticedRecord>(Side::Output);
    catalog.add::<StrayEntry>(Side::Output);
    catalog.add::<ListVersion>(Side::Output);
    catalog.add::<RunApprovals>(Side::Output);
    catalog.add::<WorkspaceReceiptKeys>(Side::Output);
    catalog.add::<RunReceipt>(Side::Output);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_earlier_export_has_the_bytes_of_unchanged_versions_and_no_others() {
        let temporary = tempfile::tempdir().unwrap();
        let path = temporary.path().join("export");
        let folder = ExportFolder::create(&path).unwrap();
        let prefix = "events/";
        for (chain, seqs) in [("a", 1..=4), ("b", 1..=2)] {
            for seq in seqs {
                let (key, version) = (format!("{prefix}{chain}/{seq}"), format!("{chain}{seq}"));
                folder.append(&ExportFolder::versions_of(prefix), &[Version { key, version }]).unwrap();
                let event = ArchivedEvent { seq, later_versions: 0, event: format!("event {chain}{seq}") };
                folder.append(&format!("archive/{chain}.jsonl"), &[event]).unwrap();
            }
        }
        // As a power cut leaves it.
        let mut versions = File::options().append(true).open(path.join("versions/events.jsonl")).unwrap();
        versions.write_all(b"{\"key\":\"events/b/").unwrap();

        let mut earlier = ExportFolder::earlier(&path, prefix).unwrap();
        let mut read = |key: &str, version: &str| {
            let (chain, seq) = key.split_once('/').unwrap();
            earlier.bytes(&format!("{prefix}{key}"), version, &format!("archive/{chain}.jsonl"), seq.parse().unwrap())
        };
        assert_eq!(read("a/1", "a1").as_deref(), Some("event a1"));
        assert_eq!(read("a/2", "replaced"), None);
        assert_eq!(read("a/4", "a4").as_deref(), Some("event a4"));
        assert_eq!(read("a/5", "a5"), None, "it is new");
        assert_eq!(read("b/2", "b2").as_deref(), Some("event b2"));
        assert_eq!(read("b/3", "b3"), None, "its line is incomplete");
        assert!(ExportFolder::earlier(&path.join("missing"), prefix).is_err());
    }
}
