//! The old tool's side of a migration: the backend of a root module, used with the caller's credentials.

use std::path::Path;
use std::sync::{Once, OnceLock};

use plangate_base::digest::Digest;
use plangate_bundle::Unlocated;
use plangate_plan::state::State;

use super::handover::{Obstacle, OldHolder, OldState, OldWrite};
use super::local_workspace::listed;
use super::marker::RetirementMarker;
use super::pull::pull;
use super::s3_backend::S3Backend;
use super::workspaces::Workspace;
use crate::api::s3_object::S3Object;
use crate::files::state_file::StateFile;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, read_file};
use crate::format::inert;
use crate::output::console::Console;
use crate::proposals::engine::local_engine;

pub(super) struct OldBackend<'a> {
    console: &'a Console,
    top: &'a Path,
    workspace: &'a Workspace,
    lock_note: Once,
    /// The URL of the backup that an update has written, or that the marker names.
    pub(super) backup: OnceLock<String>,
}

impl<'a> OldBackend<'a> {
    pub(super) const fn new(console: &'a Console, top: &'a Path, workspace: &'a Workspace) -> Self {
        Self { console, top, workspace, lock_note: Once::new(), backup: OnceLock::new() }
    }

    fn read_bytes(&self) -> Result<Option<Vec<u8>>, Obstacle> {
        let local = &self.workspace.local;
        match local.location() {
            Ok(path) if local.root.backend.kind == "local" => return read_local(&self.top.join(path)),
            Ok(_) | Err(Unlocated::Kind(_)) => {}
            Err(cause) => {
                let list = if matches!(cause, Unlocated::Variable { .. }) { "var_files" } else { "backend_config" };
                return Err(Obstacle::Unreadable(format!(
                    "cannot locate the root module's state, because {cause}: add it under `{list}` in `plangate.yaml`"
                )));
            }
        }
        if S3Backend::supported_object(local).is_err() {
            self.note_unchecked_lock("only OpenTofu/Terraform can use this backend");
            return self.pull();
        }

        // The exact bytes stay encrypted, and show later whether the state has changed.
        let found = S3Backend::open(local).and_then(|backend| Ok((backend.read()?, backend.is_locked())));
        match found {
            Ok((_, Ok(true))) => Err(Obstacle::Locked),
            Ok((object, is_locked)) => {
                is_locked.err().iter().for_each(|cause| self.note_unchecked_lock(cause));
                Ok(object.map(|object| object.bytes))
            }
            // The engine knows more ways to get credentials. But it takes a workspace that it may not list for a missing one.
            Err(cause) => match self.pull() {
                Ok(Some(bytes)) => {
                    self.note_unchecked_lock(&cause);
                    Ok(Some(bytes))
                }
                Ok(None) | Err(_) => Err(Obstacle::Unreadable(cause)),
            },
        }
    }

    fn pull(&self) -> Result<Option<Vec<u8>>, Obstacle> {
        pull_with_engine(self.top, self.workspace).map_err(Obstacle::Unreadable)
    }

    fn note_unchecked_lock(&self, cause: &str) {
        self.lock_note.call_once(|| {
            let note = format!("{}: the lock of the old state was not checked: {cause}", self.workspace.name());
            self.console.note(&inert(&note));
        });
    }

    fn interpret(&self, bytes: Option<Vec<u8>>) -> Result<OldState, Obstacle> {
        let Some(bytes) = bytes else { return Ok(OldState::Missing) };
        match RetirementMarker::parse(&bytes) {
            Some(marker) if marker.plangate_workspace != self.workspace.remote.id => {
                return Err(Obstacle::ForeignMarker(marker.plangate_workspace));
            }
            _ if RetirementMarker::is_any(&bytes) => return Ok(OldState::Marker),
            _ => {}
        }

        let state = State::parse(&bytes);
        if state.is_encrypted() && !self.workspace.local.root.has_encryption {
            return Err(Obstacle::Failed(format!(
                "`{}` is encrypted, but the configuration has no `encryption` block (docs/guides/migrate-by-hand.md#migrate-an-encrypted-state)",
                self.workspace.old_location()
            )));
        }
        // The engine converts an older format.
        let is_outdated =
            state.version.is_some_and(|version| version < 4) && self.workspace.local.s3_object().is_some();
        let bytes = if is_outdated { self.pull()?.unwrap_or(bytes) } else { bytes };
        Ok(OldState::Present(StateFile::parse(bytes, true)?))
    }

    fn write(&self, backend: &S3Backend, present: Option<&S3Object>, content: OldWrite) -> Result<(), String> {
        let marker = present.filter(|object| RetirementMarker::is_any(&object.bytes));
        match (content, present) {
            (OldWrite::Nothing, _) | (OldWrite::Marker, None) => Ok(()),
            (OldWrite::Marker, Some(present)) => {
                let marker = match marker {
                    // An interrupted command may not have written the digest in the lock table.
                    Some(marker) => marker.bytes.clone(),
                    None => RetirementMarker::new(&self.workspace.remote.id, back_up(backend, present)?).to_bytes(),
                };
                if let Some(RetirementMarker { backup, .. }) = RetirementMarker::parse(&marker) {
                    self.backup.get_or_init(|| backend.bucket.url(&backup));
                }
                backend.write(&marker, Some(present))
            }
            (OldWrite::State(bytes), _) => {
                if let Some(state) = present.filter(|present| marker.is_none() && present.bytes != bytes) {
                    back_up(backend, state)?;
                }
                backend.write(&bytes, present)
            }
        }
    }
}

impl OldHolder for OldBackend<'_> {
    fn read(&self) -> Result<OldState, Obstacle> {
        self.interpret(self.read_bytes()?)
    }

    fn has_digest(&self, state: &StateFile, digest: Option<Digest>) -> bool {
        let is_same = |bytes: &[u8]| digest == Some(Digest::of(bytes));
        is_same(&state.bytes) || digest.is_some() && self.pull().ok().flatten().is_some_and(|pulled| is_same(&pulled))
    }

    fn update(&self, decide: &dyn Fn(&OldState) -> Result<OldWrite, Obstacle>) -> Result<(), Obstacle> {
        if S3Backend::supported_object(&self.workspace.local).is_err() {
            let found = match self.read() {
                Err(Obstacle::Unreadable(_)) => return Err(Obstacle::Unsupported),
                found => found?,
            };
            return match (decide(&found)?, found) {
                (OldWrite::Nothing, _) | (OldWrite::Marker, OldState::Marker) => Ok(()),
                _ => Err(Obstacle::Unsupported),
            };
        }

        let backend = S3Backend::open(&self.workspace.local)?;
        let update = || {
            let present = backend.read()?;
            let content = decide(&self.interpret(present.as_ref().map(|object| object.bytes.clone()))?)?;
            Ok(self.write(&backend, present.as_ref(), content)?)
        };
        backend.with_lock(|| Ok(update()))?
    }
}

fn read_local(file: &Path) -> Result<Option<Vec<u8>>, Obstacle> {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    if file.with_file_name(format!(".{name}.lock.info")).exists() {
        return Err(Obstacle::Locked);
    }
    let read = file.exists().then(|| read_file(file, PLAN_DOCUMENT_LIMIT));
    read.transpose().map_err(|error| Obstacle::Unreadable(error.to_string()))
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
            "the backup `{}` differs from the state, so the state was not overwritten",
            backend.bucket.url(&key)
        )),
    }
}

fn pull_with_engine(top: &Path, workspace: &Workspace) -> Result<Option<Vec<u8>>, String> {
    let local = &workspace.local;
    let backend = &local.root.backend;
    if !backend.unknown.is_empty() {
        return Err(format!(
            "cannot determine the backend settings {}",
            listed(backend.unknown.iter().map(String::as_str))
        ));
    }

    let program = local_engine(Some(workspace.remote.spec.engine.name)).ok_or(
        "OpenTofu or Terraform is needed to read this backend: install `tofu` or `terraform`, or set PLANGATE_ENGINE",
    )?;
    pull(&program, &top.join(&local.folder), backend, local.engine_workspace())
}
