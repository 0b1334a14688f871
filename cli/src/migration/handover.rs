//! How a state passes between its old backend and plangate: what `adopt`, `retire` and `leave` do at each stage.
//!
//! Each function can be interrupted after any write and then repeated. None overwrites a state that has something the other side
//! lacks. Both sides are traits, so that the tests can try every order of commands and accidents.

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_records::migration::{MigrationRecord, MigrationStatus, MigrationStep};

use super::differences::Differences;
use crate::files::state_file::StateFile;

/// plangate's side of one workspace.
pub(super) trait NewHolder {
    fn migration(&self) -> Result<MigrationRecord, Obstacle>;
    fn record(&self, step: MigrationStep) -> Result<(), Obstacle>;
    /// Whether a run has seen a state.
    fn has_state(&self) -> bool;
    /// Reads the state, under the break-glass role.
    fn read(&self) -> Result<Option<Vec<u8>>, Obstacle>;
    /// Records an adoption and creates the state. Returns false if there is a state already.
    fn create(&self, state: &StateFile) -> Result<bool, Obstacle>;
    /// Records an adoption and overwrites exactly the `present` state, under the break-glass role.
    fn replace(&self, state: &StateFile, present: Option<&[u8]>) -> Result<(), Obstacle>;
    fn record_by_hand(&self, state: &StateFile) -> Result<(), Obstacle>;
    /// Returns once nothing writes the state.
    fn wait_for_apply(&self) -> Result<(), Obstacle>;
}

/// The backend of the other tool.
pub(super) trait OldHolder {
    /// Reads the state, unless it is locked.
    fn read(&self) -> Result<OldState, Obstacle>;
    /// Whether `state` is the one with this digest. The digest can also be that of the output of `state pull`.
    fn has_digest(&self, state: &StateFile, digest: Option<Digest>) -> bool;
    /// Holds the backend's lock while it reads the state, and writes what `decide` returns. A replaced state gets a backup.
    fn update(&self, decide: &dyn Fn(&OldState) -> Result<OldWrite, Obstacle>) -> Result<(), Obstacle>;
}

/// What the old backend has.
pub(super) enum OldState {
    Missing,
    /// The retirement marker of this workspace.
    Marker,
    Present(StateFile),
}

/// What the old backend gets.
pub(super) enum OldWrite {
    Nothing,
    Marker,
    State(Vec<u8>),
}

/// Why a command cannot go on. `advice` has the way out of each.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Obstacle {
    Beside,
    /// The old tool holds the lock.
    Locked,
    NoOldState,
    /// The old state has neither resources nor outputs.
    EmptyOldState,
    /// The old state cannot be read, for this reason.
    Unreadable(String),
    /// The old state was retired for another workspace.
    ForeignMarker(WorkspaceId),
    /// plangate cannot write to this backend.
    Unsupported,
    /// plangate has stopped applying, but only its state has everything.
    NotGivenBack,
    NoOwnState,
    /// plangate's state is not a copy of the present old state.
    OutOfDate,
    HasLeft,
    NotVerified,
    /// Each state may have something that the other lacks.
    Diverged(Differences),
    /// A run or a quarantine keeps the control plane from recording an adoption.
    Refused(String),
    Failed(String),
}

impl From<String> for Obstacle {
    fn from(cause: String) -> Self {
        Self::Failed(cause)
    }
}

/// How plangate gets the old state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    Create,
    Replace,
    /// An administrator has brought the resources of the old state with this serial into plangate's state.
    ByHand {
        serial: u64,
    },
}

/// What `adopt` has found or done.
pub(super) enum Adoption {
    Copied(StateFile),
    RecordedByHand,
    /// It was adopted before. `unchecked` says why it could not be compared with the old state.
    Unverified {
        unchecked: Option<String>,
    },
    Verified {
        unchecked: Option<String>,
    },
    /// The workspace has a state, and never had another tool.
    NothingToCopy,
}

pub(super) fn adopt(new: &impl NewHolder, old: &impl OldHolder, mode: Mode) -> Result<Adoption, Obstacle> {
    let migration = not_beside(new.migration()?)?;
    let as_before = |unchecked: Option<String>| match migration.status {
        Some(MigrationStatus::Retired) => Adoption::Verified { unchecked: None },
        Some(MigrationStatus::Verified) => Adoption::Verified { unchecked },
        _ => Adoption::Unverified { unchecked },
    };
    let is_adopted = migration.is(MigrationStatus::Adopted) || migration.is_verified();

    let state = match old.read() {
        Ok(OldState::Present(state)) => state,
        Ok(OldState::Marker) if is_adopted => return Ok(as_before(None)),
        Ok(OldState::Marker) => return Err(Obstacle::NotGivenBack),
        Ok(OldState::Missing) if migration.is_verified() => return Ok(as_before(Some("it is gone".to_owned()))),
        Ok(OldState::Missing) if migration.status.is_none() && new.has_state() => return Ok(Adoption::NothingToCopy),
        Ok(OldState::Missing) => return Err(Obstacle::NoOldState),
        Err(Obstacle::Unreadable(cause)) if is_adopted && mode == Mode::Create => return Ok(as_before(Some(cause))),
        Err(obstacle) => return Err(obstacle),
    };

    let is_current = is_adopted && old.has_digest(&state, migration.adopted);
    // Until a run has been applied, the copy can be missing or overwritten.
    let may_lack_copy = migration.is(MigrationStatus::Adopted) && migration.expected == migration.adopted;
    match mode {
        // The command is repeated until the run is approved, and must not accept what the old tool has applied meanwhile.
        Mode::ByHand { serial } if serial != state.serial => Err(Obstacle::OutOfDate),
        Mode::ByHand { .. } if is_current && migration.expected.is_none() => Ok(as_before(None)),
        Mode::ByHand { .. } => new.record_by_hand(&state).map(|()| Adoption::RecordedByHand),
        _ if is_current && !may_lack_copy => Ok(as_before(None)),
        Mode::Replace => match replace(new, &migration, &state) {
            Ok(true) => Ok(Adoption::Copied(state)),
            Ok(false) => Ok(as_before(None)),
            Err(Obstacle::Diverged(_)) if is_only_behind(old, &state, &migration) => Err(Obstacle::NotGivenBack),
            Err(obstacle) => Err(obstacle),
        },
        Mode::Create if new.has_state() && is_current => Ok(as_before(None)),
        Mode::Create if new.has_state() && migration.is(MigrationStatus::Left) => Err(Obstacle::HasLeft),
        Mode::Create if new.has_state() => Err(Obstacle::OutOfDate),
        Mode::Create => match new.create(&state) {
            Ok(true) => Ok(Adoption::Copied(state)),
            Ok(false) if migration.adopted.is_some() && !is_current => Err(Obstacle::OutOfDate),
            // An interrupted or simultaneous command may have copied it. The verifying run finds out.
            Ok(false) => Ok(Adoption::Unverified { unchecked: None }),
            Err(Obstacle::Refused(_)) if old.has_digest(&state, new.migration()?.expected) => {
                Ok(Adoption::Unverified { unchecked: None })
            }
            Err(obstacle) => Err(obstacle),
        },
    }
}

/// Whether the workspace has left, and only plangate has changed anything since the verification.
fn is_only_behind(old: &impl OldHolder, state: &StateFile, migration: &MigrationRecord) -> bool {
    let was_verified = !migration.by_hand && migration.expected.is_none();
    migration.is(MigrationStatus::Left) && was_verified && old.has_digest(state, migration.adopted)
}

/// Makes `state` plangate's state, if that loses nothing. Returns false if it is the adopted state already.
pub(super) fn replace(new: &impl NewHolder, migration: &MigrationRecord, state: &StateFile) -> Result<bool, Obstacle> {
    let present = new.read()?;
    match present.as_deref() {
        Some(own) if own == state.bytes => {
            if migration.is(MigrationStatus::Adopted) && migration.expected == Some(Digest::of(own)) {
                return Ok(false);
            }
        }
        Some(own) if !supersedes(state, own, migration) => {
            return Err(Obstacle::Diverged(Differences::between(&state.bytes, own)));
        }
        Some(_) | None => {}
    }
    new.replace(state, present.as_deref()).map(|()| true)
}

/// Reads the old state again. Returns why it could not be compared with the adopted one, if so.
pub(super) fn confirm(new: &impl NewHolder, old: &impl OldHolder) -> Result<Option<String>, Obstacle> {
    let migration = new.migration()?;
    match old.read() {
        _ if migration.is(MigrationStatus::Left) => Err(Obstacle::HasLeft),
        _ if !migration.is_verified() => Err(Obstacle::NotVerified),
        Ok(OldState::Present(state)) if !old.has_digest(&state, migration.adopted) => Err(Obstacle::OutOfDate),
        Ok(OldState::Present(_) | OldState::Marker) => Ok(None),
        Ok(OldState::Missing) => Ok(Some("it is gone".to_owned())),
        Err(Obstacle::Unreadable(cause)) => Ok(Some(cause)),
        Err(obstacle) => Err(obstacle),
    }
}

/// Requires that the old state of a workspace may be retired, if it is unchanged.
pub(super) fn check_retirement(migration: &MigrationRecord) -> Result<(), Obstacle> {
    match migration.status {
        Some(MigrationStatus::Verified | MigrationStatus::Retired) => Ok(()),
        Some(MigrationStatus::Left) => Err(Obstacle::HasLeft),
        Some(MigrationStatus::Beside) => Err(Obstacle::Beside),
        Some(MigrationStatus::AwaitingState | MigrationStatus::Adopted) | None => Err(Obstacle::NotVerified),
    }
}

pub(super) fn retire(new: &impl NewHolder, old: &impl OldHolder) -> Result<(), Obstacle> {
    let migration = new.migration()?;
    check_retirement(&migration)?;

    old.update(&|found| match found {
        OldState::Missing if migration.is(MigrationStatus::Retired) => Ok(OldWrite::Nothing),
        OldState::Missing => Err(Obstacle::NoOldState),
        OldState::Present(state) if !old.has_digest(state, migration.adopted) => Err(Obstacle::OutOfDate),
        OldState::Present(_) | OldState::Marker => Ok(OldWrite::Marker),
    })?;
    new.record(MigrationStep::Retire {})
}

/// Stops plangate from applying, unless it is already clear that the state cannot be given back.
pub(super) fn begin_leave(new: &impl NewHolder, old: &impl OldHolder) -> Result<(), Obstacle> {
    let migration = not_beside(new.migration()?)?;
    export(new, old, &migration, new.read()?.as_deref(), &old.read()?)?;
    new.record(MigrationStep::Leave { exported: None })
}

/// Gives the state back.
pub(super) fn finish_leave(new: &impl NewHolder, old: &impl OldHolder) -> Result<(), Obstacle> {
    new.wait_for_apply()?;
    let migration = new.migration()?;
    if !migration.is(MigrationStatus::Left) {
        return Err(Obstacle::Failed("someone adopted the state again during this command".to_owned()));
    }

    let own = new.read()?;
    old.update(&|found| export(new, old, &migration, own.as_deref(), found))?;
    // Only now may a later adoption overwrite plangate's state.
    new.record(MigrationStep::Leave { exported: own.as_deref().map(Digest::of) })
}

/// What the old backend needs in order to have everything that is in plangate's state `own`.
fn export(
    new: &impl NewHolder,
    old: &impl OldHolder,
    migration: &MigrationRecord,
    own: Option<&[u8]>,
    found: &OldState,
) -> Result<OldWrite, Obstacle> {
    let Some(own) = own else {
        let is_lost = new.has_state() || matches!(found, OldState::Marker);
        return if is_lost { Err(Obstacle::NoOwnState) } else { Ok(OldWrite::Nothing) };
    };
    let OldState::Present(state) = found else { return Ok(OldWrite::State(own.to_vec())) };

    let digest = Digest::of(own);
    let is_from_copy = !migration.by_hand && migration.expected.is_none_or(|expected| expected == digest);
    if state.bytes == own {
        // An interrupted command may not have written the digest in the lock table.
        Ok(OldWrite::State(own.to_vec()))
    } else if supersedes(state, own, migration) {
        Ok(OldWrite::Nothing)
    } else if is_from_copy && old.has_digest(state, migration.adopted) {
        Ok(OldWrite::State(own.to_vec()))
    } else {
        Err(Obstacle::Diverged(Differences::between(&state.bytes, own)))
    }
}

/// Whether nothing is lost if the `old` state takes the place of plangate's state `own`.
fn supersedes(old: &StateFile, own: &[u8], migration: &MigrationRecord) -> bool {
    // After an export, somebody may have restored an earlier backup. But `state push` can also change the lineage and the serial.
    let has_exported_changes = || {
        old.succeeds(own) || {
            let differences = Differences::between(&old.bytes, own);
            !differences.unreadable && differences.only_in_plangate.is_empty()
        }
    };
    migration.replaceable.contains(&Digest::of(own)) && (!migration.has_changes || has_exported_changes())
}

fn not_beside(migration: MigrationRecord) -> Result<MigrationRecord, Obstacle> {
    if migration.is(MigrationStatus::Beside) { Err(Obstacle::Beside) } else { Ok(migration) }
}

#[cfg(test)]
mod tests;
