//! Reads the chains of an export for a report, and notes the broken ones.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_base::digest::Digest;
use plangate_records::audit::history::TableEvent;
use plangate_records::audit::{self, AuditEvent, Chain, ChainHead};

use super::export::export_table;
use super::export_folder::ExportFolder;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::count;
use crate::output::console::Console;
use crate::runs::run_events;

/// How many broken chains a message names.
const NAMED_CHAINS: usize = 5;

/// Calls `read` with the export at `path`, or without one with a temporary copy of the table of the control plane `gate`.
///
/// # Errors
/// The folder is no export, the table does not respond, or `read` fails.
pub(super) fn with_export<T>(
    path: Option<&Path>,
    gate: &str,
    console: &Console,
    read: impl FnOnce(&ExportFolder) -> Result<T, CliError>,
) -> Result<T, CliError> {
    if let Some(path) = path {
        return read(&ExportFolder::open(path)?);
    }
    let temporary = tempfile::tempdir()
        .map_err(|error| CliError::Machine(format!("cannot create a temporary directory: {error}")))?;
    let folder = ExportFolder::create(&temporary.path().join("export"))?;
    export_table(&folder, gate, console)?;
    read(&folder)
}

/// The chains of an export, as the table has them.
pub(super) struct Chains<'a> {
    pub(super) folder: &'a ExportFolder,
    heads: BTreeMap<String, String>,
    /// The chains that were read, and have changed or missing events.
    pub(super) broken: Vec<Chain>,
}

impl<'a> Chains<'a> {
    pub(super) fn open(folder: &'a ExportFolder) -> Result<Self, CliError> {
        Ok(Self { folder, heads: folder.heads()?, broken: Vec::new() })
    }

    /// The chains that have events or a head.
    pub(super) fn all(&self) -> Result<Vec<Chain>, CliError> {
        let mut chains = self.folder.chains()?;
        let present: BTreeSet<String> = chains.iter().map(ToString::to_string).collect();
        let lost = self.heads.keys().filter(|name| !present.contains(*name));
        chains.extend(lost.filter_map(|name| name.parse::<Chain>().ok()));
        Ok(chains)
    }

    /// The readable events of a chain.
    pub(super) fn events(&mut self, chain: &Chain) -> Result<Vec<AuditEvent>, CliError> {
        let lines: Vec<TableEvent> = self.folder.table(chain)?.collect::<Result<_, _>>()?;
        if !is_intact(chain, &lines, self.heads.get(&chain.to_string())) && !self.broken.contains(chain) {
            self.broken.push(chain.clone());
        }
        Ok(lines.iter().filter_map(|line| run_events::parse(&line.event).ok()).collect())
    }
}

/// Whether the events are a complete chain that ends with `head`, as the table has recorded it.
fn is_intact(chain: &Chain, lines: &[TableEvent], head: Option<&String>) -> bool {
    let pairs: Result<Vec<(&str, Digest)>, _> =
        lines.iter().map(|line| line.digest.parse().map(|digest| (line.event.as_str(), digest))).collect();
    let head = head.and_then(|head| serde_json::from_str::<ChainHead>(head).ok());
    head.is_some() && pairs.is_ok_and(|pairs| audit::verify(chain, pairs).is_ok_and(|end| end == head))
}

/// Warns of broken chains behind a report, and returns its exit code.
pub(super) fn warn_of_broken(console: &Console, broken: &[Chain]) -> Exit {
    if broken.is_empty() {
        return Exit::Success;
    }
    let named: Vec<String> = broken.iter().take(NAMED_CHAINS).map(ToString::to_string).collect();
    let more = if broken.len() > named.len() { " and more" } else { "" };
    console.note(&format!(
        "audit events were changed or are missing in {}: {}{more}; the report may be wrong for these hash chains. Run `plangate audit verify`",
        count(broken.len() as u64, "chain"),
        named.join(", ")
    ));
    Exit::Error
}
