//! What is known of each workspace besides its documents: its last recorded state, its drift, its outputs and their readers, its objects, its stops, its pause, and an overview for lists.

pub mod apply_history;
pub mod baseline;
pub mod branch_facts;
pub(crate) mod ci_jobs;
pub(crate) mod dependency_order;
pub mod dismissal;
pub mod drift_results;
pub mod inventory;
pub mod kept_backend;
pub mod last_applied;
pub mod migration;
pub mod news;
pub(crate) mod only_copy;
pub mod outputs;
pub mod owned_objects;
pub mod pauses;
pub mod plan_comparison;
pub(crate) mod readers;
pub mod search_index;
pub(crate) mod state_origin;
mod state_refusal;
pub mod state_tracker;
pub mod stops;
pub mod upstream;
pub mod upstream_changes;
pub mod upstream_comparisons;
pub mod workspace_overview;
