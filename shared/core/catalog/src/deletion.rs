//! What the deletion of a resource does. All conditions are about the values before the change.

use serde::Deserialize;

use crate::terms::Clauses;

/// What the deletion of a resource does.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Deletion {
    /// The flag with which the object only leaves the state. `fails` and `remains` then do not apply.
    pub skipped_by: Option<String>,
    /// Whether it holds no data, serves no traffic and grants nothing, so that the configuration can create it again.
    pub disposable: bool,
    /// The attribute that names the series of which it is one revision. A replacement that keeps it loses nothing, because the
    /// service keeps the former revision.
    pub revision_of: Option<String>,
    /// Whether it has a secret that no import can read back.
    pub secret_only_in_state: bool,
    /// When the deletion fails during the apply.
    pub fails: Vec<DeletionFailure>,
    /// What remains of its data, if it holds any. The first case whose conditions hold wins. If none holds, or a value is
    /// redacted, the plan cannot tell. A case speaks of what the resource itself keeps, because a plan shows no other backup.
    pub remains: Vec<RemainsCase>,
}

/// A replacement that loses nothing.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RoutineReplacement {
    pub of: Routine,
    /// The attribute that names its series, or what it belongs to. It must stay. A type that exists only in the state has none.
    #[serde(default)]
    pub keeps: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Routine {
    /// AWS never changes such an object, and registers the next one under the same name. The policy's `allow_revisions` covers it.
    Revision,
    /// Each release of an application replaces it by design. The policy's `allow_release_replacements` covers it.
    Release,
}

/// A cause for which a deletion fails.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeletionFailure {
    /// The cause.
    pub because: Obstacle,
    /// When it applies. The finding names the attribute of the first condition.
    #[serde(rename = "if")]
    pub conditions: Clauses,
}

/// Why a deletion fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Obstacle {
    /// Deletion protection is on.
    Protected,
    /// The final snapshot has no name.
    SnapshotName,
    /// The object must be empty.
    Contents,
    /// The deletion succeeds, but its replacement cannot get the same `name`.
    ReservedName,
}

/// What remains of the data under some conditions.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RemainsCase {
    /// When it applies.
    #[serde(default, rename = "if")]
    pub conditions: Clauses,
    /// What happens to the data. This decides the severity.
    pub data: Fate,
    /// What remains, or for `lost` why nothing does. `{attribute}` inserts a value.
    #[serde(default)]
    pub text: String,
}

/// What happens to the data of a deleted resource, the gravest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fate {
    /// Critical: all of it is lost.
    Lost,
    /// Critical: some of it is lost, or all of it later.
    PartlyLost,
    /// Critical: the plan cannot tell.
    Unknown,
    /// High: there is a copy, or time to undo the deletion.
    Recoverable,
    /// High: there is a snapshot with a chosen name, unless another deletion takes that name.
    NamedSnapshot,
    /// Medium: nothing is lost.
    Kept,
}
