//! Compares the redacted plans of two runs: whether they touch the same resources, and whether one reverts the other.

mod moves;
mod reverts;
mod stopped_values;
mod touched;

pub(crate) use self::moves::{Move, Moves};
pub(crate) use self::reverts::{is_carried_out, is_full, undoes};
pub use self::reverts::{keeps, reverts};
pub use self::stopped_values::may_repeat;
pub(crate) use self::stopped_values::{Likeness, StoppedSide, likeness};
pub(crate) use self::touched::Touched;
