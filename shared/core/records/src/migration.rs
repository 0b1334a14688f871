//! Who holds a workspace's live state while it moves between another tool and plangate.
//!
//! The control plane can read neither state. It records the digests that the CLI and the runner report, and decides by them whether a
//! run can be applied and whether plangate's state can be overwritten.

use plangate_base::digest::Digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::settings::workspace::EngineName;

/// The `old_state` of a workspace whose backend does not show where the state is.
pub const UNKNOWN_LOCATION: &str = "unknown";

/// Each interrupted adoption adds a digest.
const MAX_REPLACEABLE: usize = 8;

/// Whether `location` means the same state in every repository. A path on a disk or in Consul does not.
pub fn is_unique_location(location: &str) -> bool {
    location != UNKNOWN_LOCATION && !location.starts_with("local:") && !location.starts_with("consul:")
}

/// The stage of a workspace's migration.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "common.v1.migration_status")]
pub enum MigrationStatus {
    /// Side-by-side mode: the other tool applies, and plangate only plans.
    Beside,
    /// The other tool may have a state, which is not adopted yet. No run can be applied.
    AwaitingState,
    /// plangate has a copy of the state. The next run requires manual approval.
    Adopted,
    /// A full run was applied to the copy. The other tool can still use the old state.
    Verified,
    /// Only plangate's state can be used.
    Retired,
    /// The other tool has the state again. No run can be applied until a new adoption.
    Left,
}

impl MigrationStatus {
    /// The status in words.
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Beside => "side-by-side mode",
            Self::AwaitingState => "awaiting its state",
            Self::Adopted => "adopted",
            Self::Verified => "verified",
            Self::Retired => "retired",
            Self::Left => "left",
        }
    }
}

/// The migration of a workspace's state.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Migration")]
pub struct MigrationRecord {
    /// The stage. Absent if the workspace has never had another tool, or was started empty.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<MigrationStatus>,
    /// The location of the old state.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub source: Option<String>,
    /// The digest of the old state when it was adopted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub adopted: Option<Digest>,
    /// Until the verification: the digest that plangate's state must have, if it is known.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub expected: Option<Digest>,
    /// Until the verification: whether the adoption was recorded by hand. The verifying run may still import resources.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub by_hand: bool,
    /// The versions of plangate's state that can be overwritten: a copy to which no change was applied, or an exported state.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub replaceable: Vec<Digest>,
    /// Whether plangate's state may have changes that the adopted state did not have.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub has_changes: bool,
    /// Whether plangate has stopped applying while it had the only current copy, and has not given that back yet.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub awaits_export: bool,
    /// The engine that wrote the adopted state, if it is known and is not the workspace's.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub other_engine: Option<EngineName>,
}

/// A step of a migration that an administrator records.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "type", rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "api.MigrationStep")]
pub enum MigrationStep {
    /// The workspace starts without the old state.
    StartEmpty {},
    /// The old state can no longer be used.
    Retire {},
    /// plangate stops applying. This also freezes the workspace and cancels its unfinished runs.
    Leave {
        /// The digest of plangate's state, once the old backend has everything that is in it.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        exported: Option<Digest>,
    },
}

/// An apply whose engine was started.
#[derive(Debug, Clone, Copy)]
pub struct FinishedApply {
    /// The digest of the state before it, if there was one.
    pub before: Option<Digest>,
    /// The digest of the state after it, if that is known.
    pub after: Option<Digest>,
    /// Whether its plan had changes.
    pub has_changes: bool,
    /// Whether it has applied the whole configuration successfully.
    pub is_complete: bool,
}

/// Why the migration does not allow an apply or a step.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MigrationError {
    /// The workspace is in side-by-side mode.
    #[error("the workspace is in side-by-side mode, so the other tool has its state")]
    Beside,
    /// Nobody has adopted the old state. It has its location, if that is known.
    #[error(
        "{} has not been copied, so this run would create everything again. An administrator must run `plangate repo adopt --verify`",
        .0.as_ref().map_or("the old state".to_owned(), |url| format!("the state at `{url}`"))
    )]
    AwaitingState(Option<String>),
    /// The workspace has left.
    #[error("the workspace has left plangate, and the other tool has its live state")]
    Left,
    /// The copy is missing, or somebody has written it.
    #[error("the workspace's state is missing, or is not the one that was adopted")]
    NotTheAdoptedState,
    /// Overwriting plangate's state could lose something.
    #[error("the workspace's state has changed since it was migrated, so plangate does not replace it")]
    NotReplaceable,
    /// Only a verified state can be retired.
    #[error("the workspace's migrated state is not verified yet: run `plangate repo adopt --verify` first")]
    NotVerified,
    /// The workspace cannot start empty.
    #[error("the workspace is not awaiting a state, or already has one")]
    NotAwaitingState,
}

impl MigrationRecord {
    /// Whether the status is this one.
    pub fn is(&self, status: MigrationStatus) -> bool {
        self.status == Some(status)
    }

    /// Whether a full run was applied to the adopted state.
    pub const fn is_verified(&self) -> bool {
        matches!(self.status, Some(MigrationStatus::Verified | MigrationStatus::Retired))
    }

    /// Requires that a run that can be applied may start.
    ///
    /// # Errors
    /// The other tool has the live state.
    pub fn admit(&self) -> Result<(), MigrationError> {
        match self.status {
            Some(MigrationStatus::Beside) => Err(MigrationError::Beside),
            Some(MigrationStatus::AwaitingState) => {
                Err(MigrationError::AwaitingState(self.source.clone().filter(|source| source != UNKNOWN_LOCATION)))
            }
            Some(MigrationStatus::Left) => Err(MigrationError::Left),
            Some(MigrationStatus::Adopted | MigrationStatus::Verified | MigrationStatus::Retired) | None => Ok(()),
        }
    }

    /// Requires that a plan of the state with the digest `planned` may be applied. `None` is a plan that found no state.
    ///
    /// # Errors
    /// As [`admit`](Self::admit), or the run would verify another state than the adopted one.
    pub fn permit_apply(&self, planned: Option<Digest>) -> Result<(), MigrationError> {
        self.admit()?;
        // An adoption is recorded before its upload, which can fail.
        let is_copy = planned.is_some() && self.expected.is_none_or(|expected| planned == Some(expected));
        if self.is(MigrationStatus::Adopted) && !is_copy { Err(MigrationError::NotTheAdoptedState) } else { Ok(()) }
    }

    /// Whether plangate may hold the only current copy of a migrated state. The workspace must then be neither deleted, nor
    /// uninstalled, nor put into side-by-side mode. `is_empty` is whether plangate's state has no resources.
    pub fn holds_only_copy(&self, is_empty: bool) -> bool {
        let has_unexported_changes = self.adopted.is_some() && self.has_changes && self.replaceable.is_empty();
        !is_empty
            && match self.status {
                None => false,
                // A retirement replaces the old state before it is recorded, and one by hand may never be recorded.
                Some(MigrationStatus::Verified | MigrationStatus::Retired) => true,
                Some(MigrationStatus::Adopted) => self.has_changes,
                Some(MigrationStatus::Beside | MigrationStatus::AwaitingState | MigrationStatus::Left) => {
                    self.awaits_export || has_unexported_changes
                }
            }
    }

    /// Whether `location` belongs to this workspace, whose settings name `configured`. An adopted state stays its own, whatever
    /// they name later.
    pub fn claims(&self, configured: Option<&str>, location: &str) -> bool {
        [configured, self.source.as_deref()].contains(&Some(location))
    }

    /// Records that the settings name `source` as the old state. A workspace that has a state keeps its status.
    pub fn await_state(&mut self, source: String, has_state: bool) {
        if self.is(MigrationStatus::AwaitingState) || self.status.is_none() && !has_state {
            self.source = Some(source);
            self.status = Some(MigrationStatus::AwaitingState);
        }
    }

    /// Records that the workspace no longer reads the state at `source` where it is, side by side or in place.
    pub fn end_beside(&mut self, source: String) {
        // Release 0.6 let the mode begin after a migration.
        self.awaits_export = self.holds_only_copy(false);
        self.source = Some(source);
        if !self.is(MigrationStatus::Left) {
            self.status = Some(MigrationStatus::AwaitingState);
        }
    }

    /// Records that the workspace applies in the team's own backend, so that no migration is under way.
    pub fn keep_in_place(&mut self) {
        // A later adoption has to overwrite the copy that an earlier one has left.
        *self = Self { replaceable: std::mem::take(&mut self.replaceable), ..Self::default() };
    }

    /// Records that the state with this `digest` is about to be copied, over the one that `replaces` names.
    ///
    /// # Errors
    /// That one may have something that the old backend has never had.
    pub fn adopt(&mut self, digest: Digest, replaces: Option<Digest>) -> Result<(), MigrationError> {
        if replaces.is_some_and(|present| present != digest && !self.replaceable.contains(&present)) {
            return Err(MigrationError::NotReplaceable);
        }

        // The upload can fail, so the present state stays replaceable.
        self.replaceable.retain(|known| *known != digest && Some(*known) != replaces);
        self.replaceable.splice(..0, replaces.filter(|present| *present != digest).into_iter().chain([digest]));
        self.replaceable.truncate(MAX_REPLACEABLE);
        self.status = Some(MigrationStatus::Adopted);
        self.adopted = Some(digest);
        self.expected = Some(digest);
        self.by_hand = false;
        self.has_changes = false;
        self.awaits_export = false;
        Ok(())
    }

    /// Records an administrator's word that plangate's state accounts for the old state with this `digest`.
    pub fn adopt_by_hand(&mut self, digest: Digest) {
        self.status = Some(MigrationStatus::Adopted);
        self.adopted = Some(digest);
        self.expected = None;
        self.by_hand = true;
        self.replaceable.clear();
        self.has_changes = true;
        self.awaits_export = false;
    }

    /// Records an apply of plangate.
    pub fn record_apply(&mut self, apply: FinishedApply) {
        // The engine rewrites a state also without changes.
        let is_still_copy = !apply.has_changes && apply.before.is_some_and(|before| self.replaceable.contains(&before));
        self.replaceable = if is_still_copy { apply.after.or(apply.before).into_iter().collect() } else { Vec::new() };
        self.has_changes |= apply.has_changes;

        if self.is(MigrationStatus::Adopted) && self.permit_apply(apply.before).is_ok() {
            self.expected = if apply.is_complete { None } else { apply.after };
            if apply.is_complete {
                self.status = Some(MigrationStatus::Verified);
                self.by_hand = false;
            }
        }
    }

    /// Records a step. `has_state` is whether a run has seen a state in the workspace.
    ///
    /// # Errors
    /// The step is not possible at this stage.
    pub fn record(&mut self, step: MigrationStep, has_state: bool) -> Result<(), MigrationError> {
        if self.is(MigrationStatus::Beside) {
            return Err(MigrationError::Beside);
        }
        match step {
            MigrationStep::Leave { exported } => {
                self.awaits_export = exported.is_none() && self.holds_only_copy(!has_state);
                self.status = Some(MigrationStatus::Left);
                self.replaceable = exported.map_or_else(|| std::mem::take(&mut self.replaceable), |state| vec![state]);
            }
            _ if self.is(MigrationStatus::Left) => return Err(MigrationError::Left),
            MigrationStep::Retire {} if self.is_verified() => self.status = Some(MigrationStatus::Retired),
            MigrationStep::Retire {} => return Err(MigrationError::NotVerified),
            MigrationStep::StartEmpty {} if has_state || self.is_verified() => {
                return Err(MigrationError::NotAwaitingState);
            }
            MigrationStep::StartEmpty {} => *self = Self::default(),
        }
        Ok(())
    }
}
