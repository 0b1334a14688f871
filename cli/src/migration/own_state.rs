//! plangate's side of a migration: the control plane, and the workspace's bucket under its adopt or break-glass role.

use std::sync::OnceLock;
use std::time::Duration;

use http::Method;
use plangate_api::{AdoptAnswer, AdoptRequest, ErrorCode, LockStatus, MigrationAnswer, MigrationRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_records::migration::{MigrationRecord, MigrationStep};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::workspace::EngineName;

use super::handover::{NewHolder, Obstacle};
use crate::api::s3_object::{Bucket, Encryption, PutOutcome};
use crate::api::settings::proposed_workspace;
use crate::api::{Api, RetryPolicy, random_ids};
use crate::error::CliError;
use crate::files::state_file::StateFile;
use crate::format::inert;
use crate::operations::state::RemoteWorkspace;
use crate::operations::state_roles;
use crate::operations::state_roles::BreakGlassUser;
use crate::output::console::Console;

pub(super) const NOTHING_TO_ADOPT: &str = "the state has no resources, so there is nothing to adopt";

pub(super) struct OwnState<'a> {
    pub(super) api: &'a Api<'a>,
    pub(super) console: &'a Console,
    pub(super) workspace: &'a RemoteWorkspace,
    /// Needed to read or replace the state.
    pub(super) user: Option<&'a BreakGlassUser>,
    /// Tells which engine wrote a state.
    pub(super) writer: &'a (dyn Fn(&StateFile) -> Option<EngineName> + Sync),
    /// The time between two reads of a running apply.
    pub(super) interval: Duration,
    /// The S3 version that was written.
    pub(super) version: OnceLock<Option<String>>,
}

impl<'a> OwnState<'a> {
    pub(super) fn new(api: &'a Api<'a>, console: &'a Console, workspace: &'a RemoteWorkspace) -> Self {
        let interval = Duration::from_secs(2);
        Self { api, console, workspace, user: None, writer: &|state| state.engine, interval, version: OnceLock::new() }
    }

    fn bucket(&self) -> Result<Bucket, String> {
        self.user.ok_or("this needs the break-glass role")?.open(&self.workspace.id, &self.workspace.spec)
    }

    fn announcement(&self, state: &StateFile) -> Result<AdoptRequest, Obstacle> {
        if is_empty(self.api, &self.workspace.id, state)? {
            return Err(Obstacle::EmptyOldState);
        }
        let engine = (self.writer)(state).filter(|engine| *engine != self.workspace.spec.engine.name);
        Ok(AdoptRequest { engine, ..announcement(state)? })
    }
}

impl From<CliError> for Obstacle {
    fn from(error: CliError) -> Self {
        if error.is(ErrorCode::NotAdoptable) {
            Self::Refused(error.to_string())
        } else {
            Self::Failed(error.to_string())
        }
    }
}

impl NewHolder for OwnState<'_> {
    fn migration(&self) -> Result<MigrationRecord, Obstacle> {
        Ok(migration(self.api, &self.workspace.id)?)
    }

    fn record(&self, step: MigrationStep) -> Result<(), Obstacle> {
        Ok(record(self.api, &self.workspace.id, step).map(drop)?)
    }

    fn has_state(&self) -> bool {
        self.workspace.seen_digest().is_some()
    }

    fn read(&self) -> Result<Option<Vec<u8>>, Obstacle> {
        Ok(self.bucket()?.get(&self.workspace.spec.state.key)?.map(|object| object.bytes))
    }

    fn create(&self, state: &StateFile) -> Result<bool, Obstacle> {
        let written = create(self.api, &self.workspace.id, state, &self.announcement(state)?)?;
        Ok(written != PutOutcome::ConditionFailed)
    }

    fn replace(&self, state: &StateFile, present: Option<&[u8]>) -> Result<(), Obstacle> {
        let has_changed = || Obstacle::Failed("the workspace's state changed during this command".to_owned());
        let (bucket, key) = (self.bucket()?, &self.workspace.spec.state.key);
        let object = bucket.get(key)?;
        if object.as_ref().map(|object| object.bytes.as_slice()) != present {
            return Err(has_changed());
        }

        // An administrator may have deleted the copy that a run has seen.
        let replaces = present.map(Digest::of).or(self.workspace.seen_digest());
        let answer = announce(self.api, &self.workspace.id, &AdoptRequest { replaces, ..self.announcement(state)? })?;
        // The bucket keeps the former version.
        match bucket.put(
            key,
            &state.bytes,
            object.as_ref().map(|one| one.etag.as_str()),
            &Encryption::with_key(answer.kms_key),
        )? {
            PutOutcome::ConditionFailed => Err(has_changed()),
            PutOutcome::Written(version) => {
                self.version.get_or_init(|| version);
                Ok(())
            }
        }
    }

    fn record_by_hand(&self, state: &StateFile) -> Result<(), Obstacle> {
        let request = AdoptRequest { by_hand: true, ..announcement(state)? };
        Ok(announce(self.api, &self.workspace.id, &request).map(drop)?)
    }

    fn wait_for_apply(&self) -> Result<(), Obstacle> {
        let id = self.workspace.id.as_str();
        if let Some(holder) = RemoteWorkspace::read(self.api, id)?.lock.run {
            let is_applying = || self.api.run(&holder).map(|view| view.run.status == Status::Applying);
            if is_applying()? {
                self.console.note(&format!("{}: waiting for the apply of {holder}", inert(&self.workspace.spec.name)));
            }
            while is_applying()? {
                std::thread::sleep(self.interval);
            }
        }

        // That apply can have ended in a quarantine.
        refuse_quarantined(&RemoteWorkspace::read(self.api, id)?)?;
        if self.user.is_some() && self.bucket()?.get(&self.workspace.spec.state.lock_key())?.is_some() {
            let cause = "the workspace's state is locked, so someone may be applying manually \
                (docs/operate/state-lock.md)";
            return Err(Obstacle::Failed(cause.to_owned()));
        }
        Ok(())
    }
}

pub(super) fn refuse_quarantined(workspace: &RemoteWorkspace) -> Result<(), String> {
    if workspace.lock.state == LockStatus::Quarantined {
        return Err(format!(
            "the workspace is quarantined, so its state may be missing resources from an unfinished apply: see `plangate workspace get {}`",
            workspace.id
        ));
    }
    Ok(())
}

pub(super) fn migration(api: &Api<'_>, id: &WorkspaceId) -> Result<MigrationRecord, CliError> {
    Ok(holder(api, id)?.migration)
}

/// Returns the migration, and whether plangate may hold the only current copy of its state.
pub(super) fn holder(api: &Api<'_>, id: &WorkspaceId) -> Result<MigrationAnswer, CliError> {
    api.get(&["v1", "workspaces", id.as_str(), "migration"], &[])
}

pub(super) fn record(api: &Api<'_>, id: &WorkspaceId, step: MigrationStep) -> Result<MigrationAnswer, CliError> {
    let request = MigrationRequest { request_id: random_ids::request_id()?, step };
    api.send(&Method::POST, &["v1", "workspaces", id.as_str(), "migration"], &request, RetryPolicy::Idempotent)
}

/// Whether adopting `state` would be pointless. An engine workspace cannot be planned without a state, and readers need the outputs
/// of a root module without resources.
pub(super) fn is_empty(api: &Api<'_>, id: &WorkspaceId, state: &StateFile) -> Result<bool, CliError> {
    Ok(state.is_empty() && proposed_workspace(api, id.as_str())?.engine_workspace.is_none())
}

/// The request that identifies a state.
pub(super) fn announcement(state: &StateFile) -> Result<AdoptRequest, CliError> {
    Ok(AdoptRequest {
        request_id: random_ids::request_id()?,
        lineage: state.lineage.clone(),
        serial: state.serial,
        digest: Digest::of(&state.bytes),
        replaces: None,
        by_hand: false,
        engine: None,
    })
}

pub(super) fn announce(api: &Api<'_>, id: &WorkspaceId, request: &AdoptRequest) -> Result<AdoptAnswer, CliError> {
    api.send(&Method::POST, &["v1", "workspaces", id.as_str(), "adopt"], request, RetryPolicy::Idempotent)
}

/// Records the adoption, and creates the state unless there is one.
pub(super) fn create(
    api: &Api<'_>,
    id: &WorkspaceId,
    state: &StateFile,
    request: &AdoptRequest,
) -> Result<PutOutcome, CliError> {
    let AdoptAnswer { role, state: location, kms_key } = announce(api, id, request)?;
    let bucket = state_roles::open_to_adopt(&role, &location).map_err(not_written)?;

    bucket.put(&location.key, &state.bytes, None, &Encryption::with_key(kms_key)).map_err(|cause| {
        let remedy = format!(
            ": `plangate-install` sets the parameter StateKey of the workspace's stack, which has to be `{}`",
            location.key
        );
        not_written(if cause.contains("(AccessDenied)") { cause + &remedy } else { cause })
    })
}

pub(super) fn not_written(cause: String) -> CliError {
    CliError::StateNotWritten(inert(&cause))
}
