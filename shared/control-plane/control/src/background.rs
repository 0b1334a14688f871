//! The work beside the runs: the sweeper, the drift schedule, the confirmation of applies, the archive, announcements, witnesses, messages in
//! Slack, and trials of policies and reviewers.

pub mod announce;
pub mod archive;
pub mod confirm;
pub mod drift;
pub mod expire_bundles;
pub mod notices;
pub(crate) mod open_run_stats;
pub mod readers;
pub mod reviewer_test;
pub mod run_batches;
pub mod sweep;
pub mod trial;
pub mod witness;
pub mod witness_copies;
