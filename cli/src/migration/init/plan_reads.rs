//! Fills the setting `plan_reads` with the objects, tables and foreign states that the state and the files of a workspace name.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::data_reads::{DataKind, DataRead, entries, includes, of_state};
use plangate_plan::provider_target::partition_of;
use plangate_plan::state::State;
use plangate_records::settings::plan_reads::{added, validate};
use plangate_records::settings::reads::RemoteState;
use plangate_secrets::find_credentials;

use super::survey::Inputs;
use crate::api::parallel::in_parallel;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, read_file};
use crate::migration::local_workspace::LocalWorkspace;
use crate::migration::location::location;
use crate::migration::readers::Readers;
use crate::migration::s3_backend::S3Backend;
use crate::repository::shown;

const GUIDE: &str = "docs/guides/permissions.md#let-plans-read-data";

/// Returns the whole setting of each workspace that needs further entries. What cannot be filled in becomes a note of `readers`.
pub(super) fn fill(
    inputs: &Inputs<'_>,
    workspaces: &[&LocalWorkspace],
    readers: &mut Readers,
) -> BTreeMap<String, Vec<String>> {
    let recorded = inputs.deployment.locations().into_values().map(|recorded| recorded.url());
    let own = workspaces.iter().filter_map(|workspace| workspace.location().ok());
    let states: Vec<DataRead> = recorded.chain(own).filter_map(|url| state_at(&url)).collect();

    let chosen: Vec<&LocalWorkspace> =
        workspaces.iter().copied().filter(|workspace| inputs.selection.covers(&workspace.folder)).collect();
    let top = inputs.top;
    let stored = in_parallel(&chosen, |workspace| stored_reads(top, workspace));

    let mut filled = BTreeMap::new();
    for (workspace, stored) in chosen.into_iter().zip(stored) {
        let name = workspace.name();
        let remote = |state: &RemoteState| state_at(&location(state, &workspace.folder));
        let blocks = workspace.root.remote_states.iter();
        let named: Vec<DataRead> = blocks.flat_map(|block| block.states.iter().flatten()).filter_map(remote).collect();
        // A workspace in `reads` gives its outputs, and not its state.
        let mapped = readers.reads.get(name).into_iter().flatten().filter_map(|read| read.remote_state.as_ref());
        let mapped: Vec<DataRead> = mapped.chain(inputs.deployment.mapped_states(name)).filter_map(remote).collect();

        let mut reads = with_configured(workspace, stored.as_deref().unwrap_or_default());
        // Only the files can ask for another workspace's state. A stored block may be one that they map, or have dropped.
        reads.retain(|read| read.kind != DataKind::State || !states.iter().any(|state| state.is_same(read)));
        reads.extend(named.iter().cloned());
        reads.retain(|read| read.kind != DataKind::State || !mapped.iter().any(|state| state.is_same(read)));

        let region = inputs.deployment.region().or(workspace.root.backend.text("region"));
        let partition = partition_of(region.unwrap_or_default());
        let known: Vec<DataRead> = states.iter().chain(&named).cloned().collect();
        let needed = entries(&reads, &known, partition);

        let present = inputs.deployment.plan_reads(name);
        let mut setting = present.to_vec();
        setting.extend(added(present, &needed).into_iter().map(str::to_owned));
        if let Err(error) = validate(&setting) {
            let note = format!("{error}. Write the setting yourself ({GUIDE})");
            readers.notes.insert((shown(&workspace.folder).to_owned(), note));
            continue;
        }

        let is_allowed = |read: &DataRead| setting.iter().any(|entry| includes(entry, &read.arn(partition)));
        let has_stored = stored.as_ref().is_ok_and(|stored| stored.iter().any(|read| read.kind != DataKind::State));
        for block in &workspace.root.data_blocks {
            let is_open = !block.is_complete || !block.reads.iter().all(is_allowed);
            if is_open && !has_stored && present.is_empty() {
                let cause = stored.as_ref().err().map_or("the state does not have it yet", String::as_str);
                let note = format!(
                    "the files do not tell what this block reads, and {cause}: add it to `plan_reads` ({GUIDE})"
                );
                readers.notes.insert((block.place.clone(), note));
            }
        }
        if setting != present {
            filled.insert(name.to_owned(), setting);
        }
    }
    filled
}

fn state_at(url: &str) -> Option<DataRead> {
    let (bucket, key) = url.strip_prefix("s3://")?.split_once('/')?;
    Some(DataRead::state(bucket, key))
}

/// The state is exact, so the files add only what it says nothing about.
fn with_configured(workspace: &LocalWorkspace, stored: &[DataRead]) -> Vec<DataRead> {
    let is_stored = |read: &DataRead| {
        stored
            .iter()
            .any(|one| one.container == read.container && (one.key == read.key || includes(&read.key, &one.key)))
    };
    let configured = workspace.root.data_blocks.iter().flat_map(|block| &block.reads);
    let all: BTreeSet<&DataRead> = stored.iter().chain(configured.filter(|read| !is_stored(read))).collect();
    all.into_iter().cloned().collect()
}

/// What the state names. It is not fetched if the files are all at hand, and read nothing.
fn stored_reads(top: &std::path::Path, workspace: &LocalWorkspace) -> Result<Vec<DataRead>, String> {
    let root = &workspace.root;
    let has_unknown_state = root.remote_states.iter().flat_map(|block| &block.states).any(Result::is_err);
    if root.data_blocks.is_empty() && !root.has_absent_module && !has_unknown_state {
        return Ok(Vec::new());
    }

    let unreadable = |cause: String| format!("the state cannot be read ({cause})");
    let bytes = match workspace.location() {
        Ok(path) if root.backend.kind == "local" => {
            let file = top.join(path);
            let read = file.exists().then(|| read_file(&file, PLAN_DOCUMENT_LIMIT));
            read.transpose().map_err(|error| unreadable(error.to_string()))?
        }
        _ => S3Backend::open(workspace)
            .and_then(|backend| backend.read())
            .map_err(unreadable)?
            .map(|object| object.bytes),
    };

    let bytes = bytes.unwrap_or_default();
    let state = State::parse(&bytes);
    if state.is_encrypted() {
        return Err("the state is encrypted".to_owned());
    }
    Ok(of_state(&state, |text| find_credentials(text).is_empty()).into_iter().map(|(_, read)| read).collect())
}
