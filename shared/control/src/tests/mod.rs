//! The protocols over the stores in memory: every story, every crash point, every race that can be told apart.

mod annotate;
mod apply;
mod apply_hours;
mod approvals;
mod background;
mod bundles;
mod busy;
mod capacity;
mod configuration;
mod crashes;
mod current_configuration;
mod freeze;
mod layer;
mod limits;
mod logs;
mod metered;
mod providers;
mod pull_requests;
mod queue;
mod races;
mod refused_callers;
mod reviews;
pub(crate) mod schedule;
mod state_tracker;
mod task_ahead;
mod urgent;
pub(crate) mod world;
