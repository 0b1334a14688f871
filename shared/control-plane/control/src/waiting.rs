//! What a run can wait for before it begins or is applied: earlier runs, the queue of its workspace, a freeze, the hours of applies,
//! the check of an old plan, Fargate.

pub(crate) mod apply_check;
pub mod apply_hours;
pub(crate) mod approved_run;
pub mod capacity;
pub mod decision;
pub(crate) mod earlier_runs;
pub(crate) mod former_freezes;
pub mod freeze_state;
pub mod queue;
