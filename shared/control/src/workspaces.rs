//! What is known of each workspace besides its documents: its last recorded state, its drift, its outputs and their readers, its objects, its stops, and an overview for lists.

pub mod apply_history;
pub mod drift_results;
pub mod last_applied;
pub mod outputs;
pub mod owned_objects;
pub(crate) mod readers;
pub mod state_tracker;
pub mod stops;
pub mod workspace_overview;
