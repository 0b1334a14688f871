//! Compares the redacted plans of two runs: whether they touch the same resources, and whether one reverts the other.

mod applied_values;
mod moves;
mod parsed;
mod reverts;
mod stopped_values;
mod touched;

pub use self::applied_values::AppliedPart;
pub(crate) use self::applied_values::replay_applies;
pub(crate) use self::moves::{Move, Moves};
pub(crate) use self::parsed::{ComparablePlan, PlanBytes};
pub(crate) use self::reverts::{is_carried_out, is_full, undoes};
pub use self::reverts::{keeps, reverts};
pub(crate) use self::stopped_values::{Likeness, StoppedPlan, StoppedSide};
pub(crate) use self::touched::Touched;
