//! Fills the setting `plan_reads` with the objects, tables and foreign states that the state and the files of a workspace name.

use std::collections::BTreeMap;
use std::path::Path;

use plangate_bundle::Git;
use plangate_plan::data_reads::{DataKind, DataRead, entries, includes, of_state};
use plangate_plan::provider_target::partition_of;
use plangate_plan::state::State;
use plangate_records::settings::plan_reads::{added, validate};
use plangate_records::settings::reads::RemoteState;
use plangate_secrets::find_credentials;

use super::survey::Inputs;
use crate::api::parallel::in_parallel;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, read_file};
use crate::migration::local_workspace::{LocalWorkspace, listed};
use crate::migration::location::location;
use crate::migration::readers::Readers;
use crate::migration::s3_backend::S3Backend;
use crate::repository::shown;

const GUIDE: &str = "docs/guides/permissions.md#let-plans-read-data";
const CONFIGURATION_FILES: [&str; 7] =
    ["*.tf", "*.tofu", "*.tfvars", "*.hcl", "*.tf.json", "*.tofu.json", "*.tfvars.json"];

/// Returns the whole setting of each workspace in which that changes. What cannot be filled in becomes a note of `readers`.
pub(super) fn fill(
    inputs: &Inputs<'_>,
    workspaces: &[&LocalWorkspace],
    readers: &mut Readers,
) -> BTreeMap<String, Vec<String>> {
    let recorded = inputs.deployment.locations().into_values().map(|recorded| recorded.url());
    let own = workspaces.iter().filter_map(|workspace| workspace.location().ok());
    let managed: Vec<DataRead> = recorded.chain(own).filter_map(|url| state_at(&url)).collect();

    let (top, selection) = (inputs.top, inputs.selection);
    let stored =
        in_parallel(workspaces, |workspace| selection.covers(&workspace.folder).then(|| stored_reads(top, workspace)));

    let mut filled = BTreeMap::new();
    for (workspace, stored) in workspaces.iter().copied().zip(stored) {
        let (name, place) = (workspace.name(), shown(&workspace.folder));
        let region = inputs.deployment.region().or(workspace.root.backend.text("region"));
        let partition = partition_of(region.unwrap_or_default());
        let found = stored.as_ref().and_then(|stored| stored.as_deref().ok()).unwrap_or_default();
        let reads = Reads::new(inputs, workspace, readers, found, &managed);

        let present = inputs.deployment.plan_reads(name);
        // Once `reads` maps a state, the plan gets its outputs, and the entry from before would keep its secrets open.
        let is_mapped = |entry: &String| reads.mapped.iter().any(|state| state.arn(partition) == *entry);
        let kept: Vec<String> = present.iter().filter(|entry| !is_mapped(entry)).cloned().collect();
        // A directory that the command does not name gets no new entry.
        let Some(stored) = stored else {
            filled.extend((kept != present).then(|| (name.to_owned(), kept)));
            continue;
        };
        let with = |reads_of_files: &[DataRead]| {
            let needed = entries(&[reads.stored.as_slice(), reads_of_files].concat(), &reads.states, partition);
            let new = added(&kept, &needed).into_iter().map(str::to_owned);
            kept.iter().cloned().chain(new).collect::<Vec<String>>()
        };
        let (mut setting, of_state) = (with(&reads.configured), with(&[]));
        let mut notes =
            if present.is_empty() { open_blocks(workspace, &stored, &setting, partition) } else { Vec::new() };

        if setting != of_state && has_unmerged_changes(top, inputs.deployment.branch(name)) {
            let left_out = listed(added(&of_state, &setting));
            let note = format!(
                "these files are not merged, so `plan_reads` does not get {left_out}: add what you have reviewed ({GUIDE})"
            );
            notes.push((place.to_owned(), note));
            setting = of_state;
        }
        let sources = new_sources(inputs, name, readers);
        if !sources.is_empty() && has_unmerged_changes(top, inputs.deployment.branch(name)) {
            let sources = listed(sources);
            let note = format!(
                "these files are not merged, and `reads` now gives their plans the outputs of {sources}: review that before you install"
            );
            notes.push((place.to_owned(), note));
        }
        match validate(&setting) {
            Err(error) => notes.push((place.to_owned(), format!("{error}. Write the setting yourself ({GUIDE})"))),
            Ok(()) if setting != present => filled.extend([(name.to_owned(), setting)]),
            Ok(()) => {}
        }
        readers.notes.extend(notes);
    }
    filled
}

/// What the plans of a workspace read, besides the states that `reads` maps.
struct Reads {
    stored: Vec<DataRead>,
    /// What the files add to the state, which is exact.
    configured: Vec<DataRead>,
    mapped: Vec<DataRead>,
    /// All states that are known to exist.
    states: Vec<DataRead>,
}

impl Reads {
    /// `managed` are the states of all workspaces.
    fn new(
        inputs: &Inputs<'_>,
        workspace: &LocalWorkspace,
        readers: &Readers,
        stored: &[DataRead],
        managed: &[DataRead],
    ) -> Self {
        let remote = |state: &RemoteState| state_at(&location(state, &workspace.folder));
        let blocks = workspace.root.remote_states.iter();
        let named: Vec<DataRead> = blocks.flat_map(|block| block.states.iter().flatten()).filter_map(remote).collect();
        let mapped =
            readers.reads.get(workspace.name()).into_iter().flatten().filter_map(|read| read.remote_state.as_ref());
        let mapped: Vec<DataRead> =
            mapped.chain(inputs.deployment.mapped_states(workspace.name())).filter_map(remote).collect();
        let is_among = |states: &[DataRead], read: &DataRead| {
            read.kind == DataKind::State && states.iter().any(|state| state.is_same(read))
        };

        let is_stored = |read: &DataRead| {
            stored
                .iter()
                .any(|one| one.container == read.container && (one.key == read.key || includes(&read.key, &one.key)))
        };
        let objects = workspace.root.data_blocks.iter().flat_map(|block| &block.reads).filter(|read| !is_stored(read));
        let configured = objects.chain(named.iter().filter(|read| !is_among(&mapped, read))).cloned().collect();
        // Only the files can ask for another workspace's state: they may have dropped a stored block.
        let stored =
            stored.iter().filter(|read| !is_among(&mapped, read) && !is_among(managed, read)).cloned().collect();
        Self { stored, configured, mapped, states: [managed, named.as_slice()].concat() }
    }
}

/// The notes for the blocks that neither the files nor the state give an entry.
fn open_blocks(
    workspace: &LocalWorkspace,
    stored: &Result<Vec<DataRead>, String>,
    setting: &[String],
    partition: &str,
) -> Vec<(String, String)> {
    let cause = match stored {
        Ok(stored) if stored.iter().any(|read| read.kind != DataKind::State) => return Vec::new(),
        Ok(_) => "the state does not have it yet",
        Err(cause) => cause.as_str(),
    };
    let note = format!("the files do not tell what this block reads, and {cause}: add it to `plan_reads` ({GUIDE})");

    let is_allowed = |read: &DataRead| setting.iter().any(|entry| includes(entry, &read.arn(partition)));
    let open =
        workspace.root.data_blocks.iter().filter(|block| !block.is_complete || !block.reads.iter().all(is_allowed));
    open.map(|block| (block.place.clone(), note.clone())).collect()
}

/// The workspaces whose states `reads` is about to map.
fn new_sources<'r>(inputs: &Inputs<'_>, name: &str, readers: &'r Readers) -> Vec<&'r str> {
    let mapped = inputs.deployment.mapped_states(name);
    let reads = readers.reads.get(name).into_iter().flatten();
    let new = reads.filter(|read| read.remote_state.as_ref().is_some_and(|state| !mapped.contains(&state)));
    new.map(|read| read.workspace.as_str()).collect()
}

/// Whether the checkout has commits with configuration that the main branch of `origin` lacks, as that of a pull request does.
fn has_unmerged_changes(top: &Path, branch: Option<&str>) -> bool {
    let git = Git::new(top);
    let names = branch.into_iter().chain(["HEAD", "main", "master"]);
    let mut commits = names
        .filter_map(|name| git.text(&["rev-parse", "--quiet", "--verify", &format!("refs/remotes/origin/{name}")]));
    let Some(main) = commits.next() else { return false };

    let range = format!("{main}..HEAD");
    let arguments = [["rev-list", "--count", range.as_str(), "--"].as_slice(), &CONFIGURATION_FILES].concat();
    git.text(&arguments).is_none_or(|count| count != "0")
}

fn state_at(url: &str) -> Option<DataRead> {
    let (bucket, key) = url.strip_prefix("s3://")?.split_once('/')?;
    Some(DataRead::state(bucket, key))
}

/// What the state names. It is not fetched if the files are all at hand, and read nothing.
fn stored_reads(top: &Path, workspace: &LocalWorkspace) -> Result<Vec<DataRead>, String> {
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
