//! A workspace is following or paused. While it is paused, nothing is auto-approved there. See docs/guides/pause.md.
//!
//! A merged change often has no run yet, so protection that belongs to runs depends on timing. The pause belongs to the workspace.
//!
//! `events` says which runs pause, and `downstream` where else. `begin` and `end` write the `record`, and `gate` says what it means
//! for a run.

mod begin;
mod cause;
mod downstream;
mod end;
mod events;
mod gate;
mod record;

pub(crate) use self::begin::{PauseEvent, begin};
pub use self::cause::PauseCause;
pub(crate) use self::cause::PauseKind;
pub(crate) use self::downstream::AffectedWorkspaces;
pub use self::end::{merges_to_reconcile, resume_by_plan};
pub(crate) use self::end::{resume_by_cli_run, resume_by_ended_run};
pub(crate) use self::events::{event_of_ended_run, event_of_ordered_apply};
pub(crate) use self::gate::{finding_of_new_cause, finding_of_older_commit, why_not_applied, why_not_auto_approved};
pub use self::record::WorkspacePause;
