//! What belongs to a run besides its record: orders, receipts, logs, pages and its end. And lists of runs.

pub mod claims;
pub mod confirmations;
pub mod direct_messages;
pub mod judgements;
pub(crate) mod open;
pub(crate) mod open_runs;
pub mod orders;
pub mod page_links;
pub mod phase_logs;
pub mod projections;
pub(crate) mod receipts;
mod revoked_approvals;
pub mod run_lists;
pub mod shadow_reviews;
pub mod task_ahead;
pub(crate) mod terminate;
pub mod unmerged;
