//! `plangate repo retire`: replaces each old S3 state with a marker, so that only one state is live.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_base::digest::Digest;
use plangate_records::state::StateIdentity;

use super::local_workspace::LocalWorkspace;
use super::location::location;
use super::marker::RetirementMarker;
use super::migration::{Migration, Workspace};
use super::old_state::pull_with_engine;
use super::outcome::{Status, confirm, summarize};
use super::s3_backend::S3Backend;
use super::shared_outputs::{in_any_workspace, own_state, read_roots};
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::api::s3_object::S3Object;
use crate::args::repo::RepoRetire;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::repository::shown;
use crate::runs::run_list::{self, RunFilter};

const BY_HAND: &str = "Retire the old state manually: 1. save the output of `state pull` as a backup; 2. stop every job that applies or reads the \
 state; 3. overwrite the state with `{\"version\": 9999}`, or in HCP Terraform lock the workspace and turn off its state \
 sharing. Do not delete or empty the state: the old tool would plan to create everything again";

/// Retires the old states of the verified workspaces.
///
/// # Errors
/// The repository assigns no workspace, or nobody can confirm. A workspace that fails is a part of the result.
pub(crate) fn retire(api: &Api<'_>, console: &Console, args: &RepoRetire) -> Result<Exit, CliError> {
    let migration = Migration::read(api, console, &args.folders)?;
    let mut outcomes = migration.failures.clone();
    let mut ready = Vec::new();
    for workspace in migration.chosen() {
        let result = if !is_migrated(workspace) {
            Err("the workspace's migrated state is not verified yet: run `plangate repo adopt --verify` first"
                .to_owned())
        } else if !workspace.remote.lock.frozen.is_empty() {
            // After `repo leave`, the old backend has the live state.
            Err("the workspace is frozen, so neither plangate nor the old tool could apply after the old state is retired: the old state was not retired. `plangate workspace get` shows who froze the workspace, and why".to_owned())
        } else if let Err(cause) = S3Backend::new(&workspace.local) {
            Ok((Status::Manual, format!("{cause}. {BY_HAND}")))
        } else {
            ready.push(workspace);
            continue;
        };
        outcomes.push(workspace.report(console, result));
    }

    if !ready.is_empty() {
        console.note(&preview(&migration, &ready));
        if !confirm(console, &format!("Retire {}?", count(ready.len() as u64, "state")), args.yes)? {
            return Ok(Exit::Canceled);
        }
    }
    outcomes.extend(in_parallel(&ready, |workspace| {
        workspace.report(console, retire_one(api, &migration.repository.top, workspace))
    }));
    summarize(
        console,
        &outcomes,
        (Status::Retired, "retired"),
        "Only plangate can use these states now. To move them back, run `plangate repo leave`.",
    )
}

fn is_migrated(workspace: &Workspace) -> bool {
    workspace.is_verified() && workspace.remote.spec.beside.is_none()
}

fn preview(migration: &Migration, ready: &[&Workspace]) -> String {
    let readers = unmigrated_readers(migration, ready);
    let mut text = match readers.is_empty() {
        true => "No unmigrated root module in this repository reads these states.".to_owned(),
        false => "These root modules read the old states and are not migrated, so their plans will fail afterwards:"
            .to_owned(),
    };
    text.extend(readers.iter().map(|reader| format!("\n  {}", inert(reader))));
    text += "\nOther repositories and remote modules that read these states were not checked.\n\nEach of these states will be backed up, \
     and then made unreadable:";
    text.extend(
        ready
            .iter()
            .filter_map(|workspace| workspace.local.location().ok())
            .map(|state| format!("\n  {}", inert(&state))),
    );
    text
}

fn unmigrated_readers(migration: &Migration, ready: &[&Workspace]) -> BTreeSet<String> {
    let repository = &migration.repository;
    let assigned = BTreeSet::from_iter(migration.workspaces.iter().map(|workspace| &workspace.local.folder));
    let others = repository.folders.iter().filter(|folder| !assigned.contains(folder));
    let others = Vec::from_iter(others.flat_map(|folder| read_roots(&repository.top, &repository.settings, folder)));
    let exact = BTreeMap::from_iter(ready.iter().filter_map(|one| Some((one.local.location().ok()?, *one))));
    let loose = BTreeMap::from_iter(ready.iter().filter_map(|one| Some((own_state(&one.local)?, *one))));

    let mut lines = BTreeSet::new();
    let mut add = |reader: &LocalWorkspace, workspace: Option<&Workspace>| {
        let states = || reader.root.remote_states.iter().flat_map(|block| &block.states);
        let by_block = states().flatten().filter_map(|state| match workspace {
            Some(_) => exact.get(&location(state, &reader.folder)),
            None => loose.get(&in_any_workspace(state, reader)),
        });
        let by_unit = ready
            .iter()
            .filter(|source| reader.unit_sources.as_ref().is_some_and(|all| all.contains(&source.local.folder)));
        let mapped = workspace.filter(|one| is_migrated(one)).map_or(&[][..], |one| &one.remote.spec.reads);

        for source in
            by_block.chain(by_unit).filter(|source| mapped.iter().all(|read| read.workspace != source.remote.id))
        {
            lines.insert(format!("{} reads `{}`", shown(&reader.folder), source.name()));
        }
        if states().any(Result::is_err) && reader.root.backend.kind != "local" {
            lines.insert(format!(
                "{} may be affected: it reads a state whose location is not known",
                shown(&reader.folder)
            ));
        }
    };
    migration.workspaces.iter().for_each(|workspace| add(&workspace.local, Some(workspace)));
    others.iter().for_each(|root| add(root, None));
    lines
}

fn retire_one(api: &Api<'_>, top: &Path, workspace: &Workspace) -> Result<(Status, String), String> {
    let backend = S3Backend::new(&workspace.local)?;
    let url = backend.url();
    let copies = applied_states(api, workspace).map_err(|error| error.to_string())?;
    let is_copied = |bytes: &[u8]| copies.contains(&Digest::of(bytes));

    let backup = backend.with_lock(|| {
        let old = backend.read()?.ok_or_else(|| {
            format!("there is no state at `{url}`, so there is nothing to retire: check the backend settings")
        })?;
        let marker = match RetirementMarker::parse(&old.bytes) {
            Some(marker) if marker.plangate_workspace == workspace.remote.id => marker,
            Some(marker) => {
                return Err(format!("`{url}` was retired for another workspace, {}", marker.plangate_workspace));
            }
            // A copy can also be the output of `state pull`.
            None if is_copied(&old.bytes)
                || pull_with_engine(top, workspace).ok().flatten().is_some_and(|pulled| is_copied(&pulled)) =>
            {
                RetirementMarker::new(&workspace.remote.id, back_up(&backend, &old)?)
            }
            None => {
                return Err(format!(
                    "the state `{url}` has changed since it was copied to plangate, so it was not retired \
                     (docs/guides/migrating.md#if-the-old-tool-applies-again)"
                ));
            }
        };
        backend.write(&marker.to_bytes(), Some(&old)).map(|()| marker.backup)
    })?;
    Ok((Status::Retired, format!("retired `{url}`; its backup is `{}`", backend.bucket.url(&backup))))
}

/// Returns the digests of the states on which the workspace has applied a run. The first one is the copy.
fn applied_states(api: &Api<'_>, workspace: &Workspace) -> Result<BTreeSet<Digest>, CliError> {
    let statuses = vec!["applied".to_owned(), "failed".to_owned()];
    let filter = RunFilter { workspace: Some(workspace.remote.id.clone()), statuses, ..RunFilter::default() };
    let runs = run_list::list(api, &filter, usize::MAX)?.runs;

    let states = runs.into_iter().filter(|view| !view.run.unlocks()).filter_map(|view| view.run.apply?.state_before);
    Ok(states
        .filter_map(|state| if let StateIdentity::Present { digest, .. } = state { Some(digest) } else { None })
        .collect())
}

/// Writes a backup, reads it again, and returns its key.
fn back_up(backend: &S3Backend, state: &S3Object) -> Result<String, String> {
    let key = format!("{}.plangate-backup-{:.12}", backend.key, Digest::of(&state.bytes).hex());
    backend.bucket.put(&key, &state.bytes, None, &state.encryption)?;

    // S3 now encrypts every new object, also the backup of one from before 2023.
    let has_same_encryption =
        |backup: &S3Object| state.encryption.algorithm.is_none() || backup.encryption == state.encryption;
    match backend.bucket.get(&key)? {
        Some(backup) if backup.bytes == state.bytes && has_same_encryption(&backup) => Ok(key),
        _ => Err(format!(
            "the backup `{}` differs from the state, so the state was not retired",
            backend.bucket.url(&key)
        )),
    }
}
