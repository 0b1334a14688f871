//! Compares the states that root modules read with the backends of the others.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ordering::Graph;
use plangate_records::settings::reads::RemoteState;
use serde::Serialize;

use super::local_workspace::{LocalWorkspace, by_location, listed};
use super::location::location;

/// An entry of `reads` in the settings of a deployment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(super) struct Read {
    /// By name or id.
    pub(super) workspace: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) remote_state: Option<RemoteState>,
}

/// What became of the `terraform_remote_state` blocks. A block counts for each workspace that has it.
#[derive(Debug, Default, Serialize)]
pub(super) struct Blocks {
    /// All states of these have a workspace.
    pub(super) mapped: usize,
    pub(super) unmapped: usize,
    /// These have no instance.
    pub(super) unused: usize,
}

/// Who reads whom.
#[derive(Debug, Default)]
pub(super) struct Readers {
    /// By the name of the reader.
    pub(super) reads: BTreeMap<String, Vec<Read>>,
    pub(super) blocks: Blocks,
    /// What could not be worked out, each with its place.
    pub(super) notes: BTreeSet<(String, String)>,
}

impl Readers {
    /// `keeps_state` tells whether a workspace applies in its own backend.
    pub(super) fn of(workspaces: &[LocalWorkspace], keeps_state: impl Fn(&LocalWorkspace) -> bool) -> Self {
        let (mut found, owners) = (Self::default(), by_location(workspaces));
        for workspace in workspaces {
            let mut reads = Vec::new();
            for block in &workspace.root.remote_states {
                let mut is_mapped = true;
                // A state that is kept stays current, and its own plans can read it.
                let is_own = |state: &RemoteState| workspace.location() == Ok(location(state, &workspace.folder));
                for state in &block.states {
                    if keeps_state(workspace) && state.as_ref().is_ok_and(is_own) {
                        continue;
                    }
                    let state = state.as_ref().map_err(|cause| {
                        format!("{cause}: provide the values under `var_files` in `plangate.yaml`, or add the `reads` entry to `deploy.json` yourself")
                    });
                    match state.and_then(|state| read(workspace, state, &owners)) {
                        Ok(read) => reads.extend((!reads.contains(&read)).then_some(read)),
                        Err(note) => {
                            found.notes.insert((block.place.clone(), note));
                            is_mapped = false;
                        }
                    }
                }
                let Blocks { mapped, unmapped, unused } = &mut found.blocks;
                *match (block.states.is_empty(), is_mapped) {
                    (true, _) => unused,
                    (_, true) => mapped,
                    (_, false) => unmapped,
                } += 1;
            }
            for folder in workspace.unit_sources.iter().flatten() {
                match Vec::from_iter(workspaces.iter().filter(|source| source.folder == *folder)).as_slice() {
                    [source] => reads.push(Read { workspace: source.name().to_owned(), remote_state: None }),
                    _ => {
                        let note = format!(
                            "the Terragrunt dependency `{folder}` needs exactly one workspace in `plangate.yaml`"
                        );
                        found.notes.insert((workspace.folder.clone(), note));
                    }
                }
            }
            found.reads.insert(workspace.name().to_owned(), reads);
        }
        found
    }

    /// Each workspace with those that it reads.
    pub(super) fn graph(&self) -> Graph<String> {
        let sources = |reads: &[Read]| reads.iter().map(|read| read.workspace.clone()).collect();
        self.reads.iter().map(|(name, reads)| (name.clone(), sources(reads))).collect()
    }
}

fn read(
    reader: &LocalWorkspace,
    state: &RemoteState,
    owners: &BTreeMap<String, Vec<&LocalWorkspace>>,
) -> Result<Read, String> {
    let place = location(state, &reader.folder);
    let owner = match owners.get(&place).map(Vec::as_slice).unwrap_or_default() {
        [] => {
            return Err(format!(
                "no workspace here has the state `{place}`, so this `terraform_remote_state` block keeps reading that location directly"
            ));
        }
        [owner] if owner.name() == reader.name() => {
            return Err(format!(
                "the root module reads its own state `{place}`, which will be out of date after the migration: reference the resources directly instead"
            ));
        }
        [owner] => owner,
        several => {
            return Err(format!(
                "{} have the same state `{place}`, so plangate cannot tell which of these workspaces the root module reads: correct their backends",
                listed(several.iter().map(|one| one.name()))
            ));
        }
    };
    // An entry fits each block that has at least its settings.
    let is_caught = |other: &RemoteState| {
        (&other.backend, &other.workspace) == (&state.backend, &state.workspace)
            && state.config.iter().all(|(name, value)| other.config.get(name) == Some(value))
            && location(other, &reader.folder) != place
    };
    if reader.root.remote_states.iter().flat_map(|block| block.states.iter().flatten()).any(is_caught) {
        return Err(
            "another `terraform_remote_state` block has the same settings plus additional ones, so plangate cannot tell the two apart: add \
             those settings to this block with their default values".to_owned()
        );
    }
    Ok(Read { workspace: owner.name().to_owned(), remote_state: Some(state.clone()) })
}
